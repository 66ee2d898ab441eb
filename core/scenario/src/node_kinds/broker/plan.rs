//! Validates and plans a broker.

use std::sync::Arc;

use netsplit_base::params::{Issues, Path, is_name, join_names, shorten, unknown};
use netsplit_base::time::Span;
use netsplit_base::topology::Auxiliaries;
use netsplit_base::topology::Subtitle;
use netsplit_engine::driver::{Driver, MachineSettings};
use netsplit_engine::packet::Request;
use netsplit_engine::plan::{Capabilities, NodeSettings, Notice, Op, Program};
use netsplit_engine::vocabulary::{MessageKind, RequestKind, Verb};
use netsplit_machines::events::{DeliveryOrder, Rebalance, SubscriptionSettings};
use netsplit_machines::replication::in_sync::{self, InSyncSettings};
use serde_json::json;

use super::driver::BrokerDriver;
use super::params::{
    Acknowledge, Broker, Delivery, Group, PollingMode, ProducerAcks, RebalanceProtocol, Replicated,
    Retention, Topic,
};
use crate::node_kinds::OPERATIONS;
use crate::node_kinds::contract::{Guarantee, Hosting, NodeContext, NodeKind, Resolver, Weakness};
use crate::scenario::Call;

/// The maximum combined number of topics and request types in a scenario. A message identifies its topic or type with one byte.
const MAX_TOPICS: usize = 200;

/// The resolved settings of a broker.
#[derive(Clone, Debug)]
pub(super) struct Settings {
    /// True if an event is acknowledged only after the fsync.
    pub(super) durable: bool,
    /// True if retried publishes are deduplicated.
    pub(super) idempotent: bool,
    /// The replication settings, if the log is replicated.
    pub(super) replication: Option<InSyncSettings>,
    /// The subscriptions, grouped by topic. Each index is also the number of a background program.
    pub(super) subscriptions: Vec<SubscriptionPlan>,
}

/// One subscriber's subscription to a topic.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) struct SubscriptionPlan {
    pub(super) topic: RequestKind,
    /// The route to the subscriber.
    pub(super) route: u16,
    pub(super) settings: SubscriptionSettings,
    /// The jobs of a queue that one instance may hold; its threads if `None`.
    pub(super) prefetch: Option<u32>,
    /// The retention period; unlimited if `None`.
    pub(super) retention: Option<Span>,
    /// The subscriber's consumer group, if it has one.
    pub(super) group: Option<GroupPlan>,
}

/// The settings of a consumer group.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) struct GroupPlan {
    /// Index of the first member's process.
    pub(super) first_process: u32,
    /// Number of members.
    pub(super) member_count: u16,
    /// The number of members at the start of the run.
    pub(super) initial_members: u16,
    /// The session timeout.
    pub(super) session_timeout: Span,
    pub(super) rebalance: Rebalance,
    /// True for short polling.
    pub(super) short_polls: bool,
    /// True if a restart within the session causes no rebalance.
    pub(super) is_static: bool,
    /// The maximum time that a member may spend on one event.
    pub(super) max_poll_interval: Option<Span>,
}

impl Group {
    fn plan(&self, route: u16, resolver: &Resolver<'_>) -> GroupPlan {
        let node = resolver.shape.routes[route as usize].to;
        let initial_members = resolver.initial_replicas(node) as u16;
        let node = &resolver.shape.topology.nodes[node as usize];
        GroupPlan {
            first_process: node.first,
            member_count: node.replicas as u16,
            initial_members,
            session_timeout: self.session,
            rebalance: match self.rebalance {
                RebalanceProtocol::All => Rebalance::Eager,
                RebalanceProtocol::Moved => Rebalance::Cooperative,
            },
            short_polls: self.sends == PollingMode::Asked,
            is_static: self.static_membership,
            max_poll_interval: self.max_poll_interval,
        }
    }
}

impl Replicated {
    fn settings(&self) -> InSyncSettings {
        InSyncSettings {
            replicas: self.replicas,
            acknowledge: match self.acknowledge {
                ProducerAcks::None => in_sync::Acks::None,
                ProducerAcks::Leader => in_sync::Acks::Leader,
                ProducerAcks::All => in_sync::Acks::All,
            },
            minimum: self.minimum,
            unclean: self.unclean,
            lag: self.lag,
            heartbeat: self.heartbeat,
            timeout: self.timeout,
        }
    }

    fn check(&self, keeps: Retention, path: &Path, issues: &mut Issues) {
        if keeps == Retention::Memory {
            issues.add(path, "expected `keeps: disk` for a replicated log, found `keeps: memory`");
        }
        let replicas = self.replicas;
        let min_in_sync = self.minimum;
        if min_in_sync > replicas {
            let problem = format!(
                "expected min in-sync replicas of at most {replicas} (the number of replicas), found {min_in_sync}"
            );
            issues.add(&path.child("minimum"), problem);
        }
        let timeout = self.timeout;
        let heartbeat = self.heartbeat;
        if timeout < heartbeat + heartbeat {
            let problem = format!(
                "expected a failover timeout of at least twice the heartbeat interval of {heartbeat}, found {timeout}"
            );
            issues.add(&path.child("timeout"), problem);
        }
    }

    fn weakness(&self) -> Option<Weakness> {
        let can_lose_events = self.acknowledge != ProducerAcks::All || self.unclean;
        can_lose_events.then(|| {
            let reason =
                "a failover can lose acknowledged events, because the new leader may not have them";
            let fix =
                [("replicated.acknowledge", json!("all")), ("replicated.unclean", json!(false))];
            Weakness::new(Guarantee::Kept, reason, &fix)
        })
    }
}

impl Topic {
    fn subscription_settings(&self) -> SubscriptionSettings {
        let commits_first = self.acknowledge == Acknowledge::Before;
        let is_timed = self.delivery == Delivery::Queue && !commits_first;
        SubscriptionSettings {
            order: match self.delivery {
                Delivery::Log => DeliveryOrder::ByKey,
                Delivery::Queue => DeliveryOrder::Free,
            },
            parallel: self.parallel.unwrap_or(u32::MAX),
            commits_first,
            deliveries: self.deliveries,
            pause: self.pause,
            visibility_timeout: self.visibility_timeout.filter(|_| is_timed),
        }
    }
}

impl Broker {
    fn subscriptions(&self, resolver: &Resolver<'_>) -> Vec<SubscriptionPlan> {
        let shape = resolver.shape;
        let topic_subscriptions = |(name, topic): (&String, &Topic)| {
            let routes = topic.to.iter();
            let routes = routes.filter_map(|subscriber| shape.route(resolver.node, subscriber));
            let plan = |route| SubscriptionPlan {
                topic: shape.topic(name),
                route,
                settings: topic.subscription_settings(),
                prefetch: topic.prefetch,
                retention: topic.retention,
                group: topic.group.as_ref().map(|group| group.plan(route, resolver)),
            };
            routes.map(plan).collect::<Vec<_>>()
        };
        self.topics.iter().flat_map(topic_subscriptions).collect()
    }
}

impl NodeKind for Broker {
    fn traits(&self) -> Capabilities {
        Capabilities {
            keeps_writes: true,
            calls_later: true,
            is_led: self.replicated.is_some(),
            has_groups: self.topics.values().any(|topic| topic.group.is_some()),
            has_queues: self.topics.values().any(|topic| topic.delivery == Delivery::Queue),
            refuses_calls: Some("a broker only accepts events; use a `publish` step"),
            ..Capabilities::default()
        }
    }

    fn hosting(&self) -> Hosting<'_> {
        let Some(replication) = &self.replicated else {
            return Hosting::of(1, self.zones(), self.price);
        };
        Hosting {
            replicas: replication.replicas,
            auxiliaries: Auxiliaries { role: "controller".to_owned(), count: 1, take_calls: false },
            zones: if replication.zones.is_empty() { self.zones() } else { &replication.zones },
            price: self.price,
        }
    }

    fn has_failover_monitor(&self) -> bool {
        self.replicated.is_some()
    }

    fn detail(&self, processes: Option<String>) -> Subtitle {
        match self.topics.len() {
            1 => Subtitle::new(processes, &["broker", "1 topic"]),
            topics => Subtitle::new(processes, &["broker", &format!("{topics} topics")]),
        }
    }

    fn peer_messages(&self) -> &'static [MessageKind] {
        match self.replicated {
            None => &[],
            Some(_) => &[
                MessageKind::Heartbeat,
                MessageKind::Acknowledge,
                MessageKind::Digest,
                MessageKind::Entries,
                MessageKind::Mismatch,
            ],
        }
    }

    fn topics(&self) -> Vec<&str> {
        self.topics.keys().map(String::as_str).collect()
    }

    fn subscribers(&self, topic: &str) -> &[String] {
        let topic = self.topics.get(topic);
        topic.map_or(&[], |topic| &topic.to)
    }

    fn messages(&self) -> &'static [MessageKind] {
        &[MessageKind::Event, MessageKind::Success, MessageKind::Failure]
    }

    fn check(&self, site: NodeContext<'_>, path: &Path, issues: &mut Issues) {
        if let Some(replication) = &self.replicated {
            replication.check(self.keeps, &path.child("replicated"), issues);
        }
        let path = path.child("topics");
        let topics = site.topics();
        let types = &site.scenario.requests;
        if self.topics.is_empty() || topics.len() + types.len() > MAX_TOPICS {
            let topic_count = topics.len();
            let problem = format!(
                "expected at least 1 topic, and at most {MAX_TOPICS} topics and request types in total, found {topic_count} topics"
            );
            issues.add(&path, problem);
        }
        for (name, topic) in &self.topics {
            let path = path.child(name);
            check_topic_name(name, &topics, &path, issues);
            if types.contains_key(name) {
                issues.add(&path, "expected a unique topic name, found the name of a request type; rename the topic");
            }
            check_subscribers(site, &topic.to, &path.child("to"), issues);
            if topic.delivery == Delivery::Log && topic.parallel.is_none() {
                let problem = "expected the number of partitions of a log, found none; write a number, or set `delivery` to queue";
                issues.add(&path.child("parallel"), problem);
            }
            if topic.group.is_some() {
                check_group(site, topic, &path.child("group"), issues);
            }
        }
    }

    fn notices(&self, site: NodeContext<'_>, path: &Path) -> Vec<Notice> {
        self.topic_notices(site, path)
    }

    fn weaknesses(&self) -> Vec<Weakness> {
        let memory_weakness = (self.keeps == Retention::Memory).then(|| {
            let reason =
                "the broker stores events in memory, so a crash loses all unconsumed events";
            Weakness::new(Guarantee::Kept, reason, &[("keeps", json!("disk"))])
        });
        let topics = self.topics.iter();
        let at_most_once_topics =
            topics.filter(|(_, topic)| topic.acknowledge == Acknowledge::Before);
        let topic_weaknesses = at_most_once_topics.map(|(name, _)| {
            let reason = format!("topic {name} uses at-most-once delivery, so a consumer crash loses its in-flight events");
            let path = format!("topics.{name}.acknowledge");
            Weakness::new(Guarantee::Kept, reason, &[(&path, json!("after"))])
        });
        let replication_weakness = self.replicated.as_ref().and_then(Replicated::weakness);
        memory_weakness.into_iter().chain(topic_weaknesses).chain(replication_weakness).collect()
    }

    fn settings(&self, resolver: &mut Resolver<'_>) -> Result<NodeSettings, Issues> {
        let program = Program::of(vec![Op::Work(self.work.sampler()), Op::Act]);
        let subscriptions = self.subscriptions(resolver);
        let delivery_program =
            |subscription: &SubscriptionPlan| Program::of(vec![Op::HandOn(subscription.route)]);
        let mut handlers = NodeSettings::handled_by(&program);
        handlers.background = subscriptions.iter().map(delivery_program).collect();
        Ok(NodeSettings {
            pool: self.pool(),
            handlers,
            machine: Some(Arc::new(Settings {
                durable: self.keeps == Retention::Disk,
                idempotent: self.idempotent,
                replication: self.replicated.as_ref().map(Replicated::settings),
                subscriptions,
            })),
            fsync: Some(self.fsync.sampler()),
            ..NodeSettings::default()
        })
    }
}

fn check_topic_name(name: &str, topics: &[&str], path: &Path, issues: &mut Issues) {
    if !is_name(name) || OPERATIONS.contains(&name) {
        issues.add(
            path,
            "expected a topic name of 1 to 40 characters from a-z, 0-9, - and _, other than read, write and any",
        );
    }
    if topics.iter().filter(|other| **other == name).count() > 1 {
        issues.add(
            path,
            "expected a unique topic name, found the same topic in another broker; rename one of them",
        );
    }
}

fn check_subscribers(site: NodeContext<'_>, names: &[String], path: &Path, issues: &mut Issues) {
    let nodes = &site.scenario.nodes;
    let accepts_events =
        |name: &str| site.traits_of(name).is_some_and(|traits| traits.takes_events);
    let valid_names =
        || join_names(nodes.keys().map(String::as_str).filter(|name| accepts_events(name)));
    if names.is_empty() {
        let problem = format!("expected at least one subscriber ({}), found none", valid_names());
        issues.add(path, problem);
    }
    for (index, name) in names.iter().enumerate() {
        let path = path.child(&index.to_string());
        if !nodes.contains_key(name) {
            issues.add(
                &path,
                unknown(
                    "node",
                    name,
                    nodes.keys().map(String::as_str).filter(|name| accepts_events(name)),
                ),
            );
        } else if !accepts_events(name) {
            let found = shorten(name);
            let problem = format!("expected a service ({}), found \"{found}\"", valid_names());
            issues.add(&path, problem);
        }
        if names[..index].contains(name) {
            let problem = format!("expected each subscriber once, found {name} twice");
            issues.add(&path, problem);
        }
    }
}

/// Validates a consumer group: it needs a partitioned log, member heartbeats, and no call policy that picks the instance.
fn check_group(site: NodeContext<'_>, topic: &Topic, path: &Path, issues: &mut Issues) {
    if topic.delivery != Delivery::Log {
        issues.add(
            path,
            "consumer groups on a queue are not supported, because a queue has no partitions; set `delivery` to log",
        );
    }
    for name in &topic.to {
        if !site.registers(name, site.name) {
            let broker = site.name;
            let problem = format!(
                "expected heartbeats from every consumer group member, found none from {name}; add \"registers\": {{\"at\": \"{broker}\"}} to {name}"
            );
            issues.add(path, problem);
        }
        let route = format!("{}->{name}", site.name);
        if site.scenario.calls.get(&route).is_some_and(picks_instance) {
            let path = Path::root().child("calls").child(&route);
            let problem = "`dns`, `hedge`, `outlier_detection`, `health_check` and `discovery` are not supported on a call to a consumer group, because the broker redelivers each event to its partition's owner; remove them";
            issues.add(&path, problem);
        }
    }
}

/// True if the policies of a call choose the process.
fn picks_instance(call: &Call) -> bool {
    call.dns.is_some()
        || call.hedge.is_some()
        || call.eject.is_some()
        || call.health_check.is_some()
        || call.discovery.is_some()
}

impl MachineSettings for Settings {
    fn driver(&self, number: u32, _: u32) -> Box<dyn Driver> {
        Box::new(BrokerDriver::new(self.clone(), number))
    }

    /// Expects two simulation events for the fsyncs, plus six for each follower.
    fn expected_events(&self) -> f64 {
        let followers = self.replication.map_or(0, |replication| replication.replicas - 1);
        2.0 + 6.0 * f64::from(followers)
    }

    fn repeats(&self) -> bool {
        let mut subscriptions = self.subscriptions.iter();
        subscriptions.any(|subscription| !subscription.settings.commits_first)
    }

    fn changes_data(&self, write: &Request) -> bool {
        write.verb == Verb::Event
    }
}
