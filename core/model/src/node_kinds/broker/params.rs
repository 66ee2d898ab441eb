//! Parameters of a broker.

use std::collections::BTreeMap;

use netsplit_base::luck::Distribution;
use netsplit_base::params::{Money, choices, declare};
use netsplit_base::time::Span;

use crate::scenario::{Queueing, defaults};

declare! {
    /// Takes events and delivers each to all who subscribe to its topic.
    pub struct Broker {
        /// The topics, by name. No other broker has one of the same name.
        topics: BTreeMap<String, Topic>;
        /// Storage of events until they are done.
        keeps: Keeps = Keeps::Disk, @fixed;
        /// Time of work to take an event.
        work: Distribution = Distribution::Constant(Span(100_000));
        /// Time the disk takes to make events durable; those that come meanwhile share the next time.
        fsync: Distribution = Distribution::Constant(Span::from_millis(1));
        /// Events that it takes at once.
        concurrency: u32 = 64, in 1.0..=100_000.0;
        /// Events that may wait to be taken; without limit if left out.
        queue: Option<u32> = None, in 0.0..=10_000_000.0;
        /// Order of the queue, and whom it drops.
        queueing: Queueing = defaults();
        /// Zone of its host, written `region/zone`.
        zone: String = "home/a".to_owned(), @fixed;
        /// Price of one process a month.
        price: Money = Money(200.0), in 0.0..=1e6;
        /// It knows an event that is published again because its answer was lost, and takes it once (idempotent producers). For that it keeps
        /// all events that it ever had.
        idempotent: bool = false, @fixed;
        /// Several processes keep the log, one of which leads; a single process has it if left out.
        replicated: Option<Replicated> = None, @fixed;
    }
}

declare! {
    /// Copies of the log. An event is delivered once every replica that is in sync has it on disk.
    pub struct Replicated {
        /// Replicas, the leader included. A controller beside them decides who leads.
        replicas: u32 = 3, in 2.0..=7.0, @fixed;
        /// Zones of the processes, in turn, each written `region/zone`; that of the broker if there are none. The controller spans the
        /// zones of the replicas and is lost only with a majority of them, unless an entry after those of the replicas places it.
        zones: Vec<String> = Vec::new(), @fixed;
        /// Copies that an event must have before its publisher is told that it is kept.
        acknowledge: Copies = Copies::All;
        /// Replicas that must be in sync for an event to be taken, if all of them are to have it.
        minimum: u32 = 2, in 1.0..=7.0;
        /// Any replica may lead if none that is in sync is there. What it lacks is lost.
        unclean: bool = false;
        /// Time that a replica may be behind before it is out of sync, which is checked every half of it.
        lag: Span = Span::from_millis(30_000), in 0.01..=3600.0;
        /// Time between two questions of the controller, and between two messages of a leader that has nothing to send.
        heartbeat: Span = Span::from_millis(500), in 0.001..=60.0;
        /// Time that the leader may be silent before another one leads.
        timeout: Span = Span::from_millis(6_000), in 0.002..=3600.0;
    }
}

choices! {
    /// Copies that an event must have before its publisher is told that it is kept.
    pub enum Copies {
        /// None: it is told at once, and a crash of the leader loses what is not on its disk.
        None = "none",
        /// One, on the disk of the leader: who leads next may not have it.
        Leader = "leader",
        /// One on each replica that is in sync.
        All = "all",
    }
}

declare! {
    /// Events of one kind, and how they reach each subscriber. The timeout of the call to a subscriber says how long its
    /// acknowledgement is waited for; without one, only a connection that breaks tells of a crash.
    pub struct Topic {
        /// Services that subscribe. Each gets every event, whatever becomes of the others.
        to: Vec<String>, @fixed;
        /// Order of deliveries.
        delivery: Delivery = Delivery::Log, @fixed;
        /// Events that are under way to a subscriber at most: partitions of a log, or messages in flight of a queue.
        parallel: u32 = 8, in 1.0..=10_000.0, @fixed;
        /// Moment at which an event counts as done.
        acknowledge: Acknowledge = Acknowledge::After;
        /// Deliveries after which an event is put aside, among the dead letters; never if left out.
        deliveries: Option<u32> = None, in 1.0..=10_000.0;
        /// Pause before an event that was not acknowledged is delivered again.
        pause: Span = Span::from_millis(1_000), in 0.000_1..=3600.0;
        /// Time for which an event is kept. Who has not acknowledged it by then never gets it; without limit if left out.
        retention: Option<Span> = None, in 0.001..=31_536_000.0, @fixed;
        /// The processes of each subscriber share out the partitions of the log; any of them gets any event if left out. Each subscriber
        /// has `registers` with this broker, so that it knows who is up.
        group: Option<Group> = None, @fixed;
    }
}

declare! {
    /// Each partition belongs to one process of the subscriber, and goes to another one when that process is silent for too long.
    pub struct Group {
        /// Time after the last heartbeat of a process until its partitions go to others.
        session: Span = Span::from_millis(10_000), in 0.001..=86400.0;
        /// Partitions that stop while they are shared out anew.
        rebalance: Stops = Stops::All;
        /// Moment at which events are sent.
        sends: Sends = Sends::AtOnce;
    }
}

choices! {
    /// Partitions that stop while they are shared out anew.
    pub enum Stops {
        /// All: every process gives up what it has, and waits for the last to join (the eager protocol).
        All = "all",
        /// Only those that get another owner (the cooperative protocol).
        Moved = "moved",
    }
}

choices! {
    /// Moment at which events are sent.
    pub enum Sends {
        /// As soon as they come: the question of the process waits at the broker (long polling).
        AtOnce = "at once",
        /// When the process asks, at each of its heartbeats: it gets all that wait then (short polling).
        Asked = "when asked",
    }
}

choices! {
    /// Storage of events until they are done.
    pub enum Keeps {
        /// On disk, before the publisher gets an answer: a crash loses nothing.
        Disk = "disk",
        /// In memory: faster, and a crash loses all that wait.
        Memory = "memory",
    }
}

choices! {
    /// Order of deliveries.
    pub enum Delivery {
        /// Events of one key come one after the other. One that fails holds up those behind it.
        Log = "log",
        /// Each event comes as soon as there is room. One that fails lets the others pass.
        Queue = "queue",
    }
}

choices! {
    /// Moment at which an event counts as done.
    pub enum Acknowledge {
        /// As soon as it is sent, before the work: a crash of the subscriber loses it, and it comes twice only if the broker crashes before
        /// its disk knows of that (at most once).
        Before = "before",
        /// After the work: a crash loses nothing, and some events come twice (at least once).
        After = "after",
    }
}
