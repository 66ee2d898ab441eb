//! Parameters of a broker.

use std::collections::BTreeMap;

use netsplit_base::params::{choices, declare};
use netsplit_base::random::Distribution;
use netsplit_base::time::Span;

use crate::node_kinds::shared::node;

node! {
    /// A message broker, such as Kafka or SQS. It stores published events and delivers each to every subscriber of its topic.
    pub struct Broker {
        /// The broker's topics, keyed by name. Two brokers cannot use the same topic name.
        topics: BTreeMap<String, Topic>;
        /// Where the broker stores unconsumed events.
        keeps: Retention = Retention::Disk, @fixed;
        /// Time that the broker takes to process one published event.
        work: Distribution = Distribution::Constant(Span(100_000));
        /// Time to flush writes to disk (fsync). Writes that arrive during one fsync are flushed together by the next fsync (group
        /// commit).
        fsync: Distribution = Distribution::Constant(Span::from_millis(1));
        /// Idempotent producer: the broker detects a retried publish request and stores the event once. Enabling the idempotent producer also makes the broker keep consumed events in its log.
        idempotent: bool = false, @fixed;
        /// Replicates the broker's log from a leader to followers. Without replication, the broker is a single instance.
        replicated: Option<Replicated> = None, @fixed;
    }
    shared {
        /// Only publish requests occupy a broker thread; deliveries to subscribers do not.
        threads: 64;
        connections;
        zone;
        price: 200.0;
    }
}

declare! {
    /// Log replication. An event is delivered once every in-sync replica (ISR) has it on disk.
    pub struct Replicated {
        /// Replication factor: the number of broker replicas, including the leader. A separate controller process elects the leader
        /// replica.
        replicas: u32 = 3, in 2.0..=7.0, @fixed;
        /// Availability zones of the broker's replicas, each written `region/zone` and assigned round-robin. By default, all replicas
        /// run in the broker's `zone`. To run the broker's controller in its own zone, list one zone per replica and then one extra zone. By default, the broker's controller fails only if a majority of the replicas' zones fail.
        zones: Vec<String> = Vec::new(), @fixed;
        /// Producer acks: the replicas that must store an event before the broker acknowledges it.
        acknowledge: ProducerAcks = ProducerAcks::All;
        /// Min in-sync replicas: with `acknowledge: all`, the broker rejects events while the number of in-sync replicas is
        /// below this value.
        minimum: u32 = 2, in 1.0..=7.0;
        /// Unclean leader election: an out-of-sync replica may become leader if no in-sync replica is available. An unclean election
        /// loses the events that the new leader had not yet received.
        unclean: bool = false;
        /// Maximum replication lag: a follower that stays behind for longer than this is removed from the in-sync replicas (ISR). The leader checks for lagging followers twice per `lag` period.
        lag: Span = Span::from_millis(30_000), in 0.01..=3600.0;
        /// Heartbeat interval: how often the controller probes the replicas, and how often an idle leader contacts its followers.
        heartbeat: Span = Span::from_millis(500), in 0.001..=60.0;
        /// Failover timeout (`broker.session.timeout.ms`): the controller replaces a leader that has not responded for this long, and
        /// removes such a follower from the in-sync replicas (ISR).
        timeout: Span = Span::from_millis(6_000), in 0.002..=3600.0;
    }
}

choices! {
    /// Producer acks: the replicas that must store an event before the broker acknowledges it.
    pub enum ProducerAcks {
        /// acks=0: the broker acknowledges immediately. With acks=0, a leader crash loses events that are not yet on disk.
        None = "none",
        /// acks=1: the broker acknowledges once the event is on the leader's disk. With acks=1, a failover can lose an acknowledged
        /// event that no follower had received.
        Leader = "leader",
        /// acks=all: the broker acknowledges once the event is on the disk of every in-sync replica.
        All = "all",
    }
}

declare! {
    /// A topic and its delivery settings. A delivery fails if the subscriber fails or crashes, or if the broker's call to it times out.
    pub struct Topic {
        /// The services that subscribe to the topic. Each subscriber receives every event, independently of the other subscribers.
        to: Vec<String>, @fixed;
        /// Whether the topic is a partitioned log, which keeps each key's events in order, or an unordered queue.
        delivery: Delivery = Delivery::Log, @fixed;
        /// Number of partitions, if the topic is a partitioned log. For a queue topic, `partitions` is the maximum number of unacknowledged messages per
        /// subscriber, and is unlimited by default.
        parallel: Option<u32> = Some(8), in 1.0..=10_000.0, @fixed;
        /// Delivery guarantee: whether an event is acknowledged before or after it is processed.
        acknowledge: Acknowledge = Acknowledge::After;
        /// Maximum number of delivery attempts before an event moves to the dead-letter queue. Unlimited if omitted.
        deliveries: Option<u32> = None, in 1.0..=10_000.0;
        /// Time that the broker waits before it redelivers an unacknowledged event.
        pause: Span = Span::from_millis(1_000), in 0.000_1..=3600.0;
        /// Prefetch count: the jobs of a queue that one instance of a subscriber may hold. By default, it holds one for each thread.
        prefetch: Option<u32> = None, in 1.0..=1_000_000.0;
        /// Visibility timeout: the time after its delivery at which an unacknowledged job returns to its queue, even if a consumer still
        /// works on it. Without it, a job returns only when its delivery has failed, after the redelivery delay.
        visibility_timeout: Option<Span> = None, in 0.001..=43_200.0, @fixed;
        /// Retention period: the age at which the broker deletes an event, even if it was never consumed. Unlimited if omitted.
        retention: Option<Span> = None, in 0.001..=31_536_000.0, @fixed;
        /// Consumer group: each partition is assigned to one instance of the subscriber. To join the consumer group, the subscribing
        /// service must name this broker in its `registers` setting. Without a consumer group, the broker may deliver any event to any
        /// instance of the subscriber.
        group: Option<Group> = None, @fixed;
    }
}

declare! {
    /// A consumer group. Each partition is assigned to one consumer, and is reassigned when that consumer's session times out.
    pub struct Group {
        /// Session timeout: how long the broker waits for a consumer's heartbeat before it reassigns that consumer's partitions.
        session: Span = Span::from_millis(10_000), in 0.001..=86400.0;
        /// Rebalance protocol: which partitions pause during a rebalance.
        rebalance: RebalanceProtocol = RebalanceProtocol::All;
        /// Whether consumers fetch events by long polling or short polling.
        sends: PollingMode = PollingMode::AtOnce;
        /// Static membership (`group.instance.id`): a consumer that restarts within the session timeout keeps its partitions. Without
        /// static membership, a consumer restart causes a rebalance that waits for the consumer's old session to expire.
        static_membership: bool = false;
        /// Maximum poll interval (`max.poll.interval.ms`): the longest time that a consumer may spend on one event before it is
        /// removed from its consumer group. When a consumer is removed from its group, the broker redelivers that consumer's unacknowledged events. A consumer that exceeded the maximum poll interval rejoins its group when it finishes processing. Unlimited if omitted.
        max_poll_interval: Option<Span> = None, in 0.001..=86400.0;
    }
}

choices! {
    /// Rebalance protocol: which partitions pause during a rebalance.
    pub enum RebalanceProtocol {
        /// Eager rebalancing: all consumers give up their partitions until every consumer has rejoined the group.
        All = "all",
        /// Cooperative rebalancing: consumption pauses only on the partitions that move to another consumer.
        Moved = "moved",
    }
}

choices! {
    /// Whether consumers fetch events by long polling or short polling.
    pub enum PollingMode {
        /// Long polling: the broker sends events as soon as they arrive.
        AtOnce = "at once",
        /// Short polling: a consumer fetches the waiting events each time it sends a heartbeat.
        Asked = "when asked",
    }
}

choices! {
    /// Where the broker stores unconsumed events.
    pub enum Retention {
        /// The broker writes each event to disk before acknowledging it, so a crash loses no acknowledged event.
        Disk = "disk",
        /// The broker keeps events only in memory, so publishing is faster but a crash loses all unconsumed events.
        Memory = "memory",
    }
}

choices! {
    /// Whether the topic is a partitioned log, which keeps each key's events in order, or an unordered queue.
    pub enum Delivery {
        /// Partitioned log: events with the same key are delivered in order. An event that repeatedly fails processing (a poison message) blocks all later events in its partition (head-of-line blocking).
        Log = "log",
        /// Queue: events are delivered concurrently and in no fixed order, so a failing event does not block later events.
        Queue = "queue",
    }
}

choices! {
    /// Delivery guarantee: whether an event is acknowledged before or after it is processed.
    pub enum Acknowledge {
        /// At-most-once: the event is acknowledged on delivery, so it is lost if the consumer crashes while processing it. Even with at-most-once delivery, an event can be delivered twice if the broker crashes before saving the acknowledgement.
        Before = "before",
        /// At-least-once: the event is acknowledged after processing. With at-least-once delivery, a consumer crash loses no events, but an event may be processed twice.
        After = "after",
    }
}

impl Broker {
    /// Lets each selected queue deliver as many jobs as its consumers can take.
    pub(crate) fn remove_queue_limits(&mut self, is_selected: &dyn Fn(&str) -> bool) {
        for (name, topic) in &mut self.topics {
            topic.parallel.take_if(|_| topic.delivery == Delivery::Queue && is_selected(name));
        }
    }
}
