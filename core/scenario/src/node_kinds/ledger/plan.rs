//! Validates and plans a ledger.

use std::sync::Arc;

use netsplit_base::params::{Issues, Path};
use netsplit_base::time::Span;
use netsplit_base::topology::Subtitle;
use netsplit_engine::driver::{Driver, MachineSettings};
use netsplit_engine::plan::{Capabilities, NodeSettings, Notice, Op, Program};
use netsplit_engine::vocabulary::RequestKind;
use netsplit_machines::events::{self, Change, Transition};

use super::driver::LedgerDriver;
use super::params::{Effect, Ledger, LedgerEvents, Rule};
use super::states::{StateMachine, check_name};
use crate::node_kinds::contract::{Hosting, NodeContext, NodeKind, Resolver};

/// The resolved settings of a ledger.
#[derive(Clone, Debug)]
pub struct Settings {
    /// The topic of each event type of the state machine.
    pub(super) topics: Vec<RequestKind>,
    /// The topics that the ledger subscribes to.
    pub(super) subscribed_topics: Vec<RequestKind>,
    /// The index of the ledger's node.
    pub(super) node: u16,
    /// Names of the states of an order.
    pub(super) state_names: Vec<String>,
    pub(super) transitions: Vec<Transition>,
    /// How duplicate and early events are treated.
    pub rule: events::Rule,
    /// The fraction of orders that the ledger rejects.
    pub(super) reject_ratio: f64,
    /// The changes that are published, in the order of their background programs.
    pub(super) published_changes: Vec<Change>,
    /// The polling interval of the outbox relay.
    pub(super) poll_interval: Span,
}

impl LedgerEvents {
    /// The changes that are published, each with its topic.
    fn topics(&self) -> impl Iterator<Item = (Change, &str)> {
        let topics = [
            (Change::Taken, &self.taken),
            (Change::Refused, &self.refused),
            (Change::Returned, &self.returned),
        ];
        let topics = topics.into_iter();
        topics.filter_map(|(change, topic)| Some((change, topic.as_deref()?)))
    }
}

impl Ledger {
    /// The topics of the short form, each with its effect.
    fn shorthand_topics(&self) -> impl Iterator<Item = (&str, Effect)> {
        let reserve_topics = self.takes.iter().map(|topic| (topic, Effect::Take));
        let confirm_topics = self.confirms.iter().map(|topic| (topic, Effect::Nothing));
        let release_topics = self.returns.iter().map(|topic| (topic, Effect::Return));
        let topics = reserve_topics.chain(confirm_topics).chain(release_topics);
        topics.map(|(topic, effect)| (topic.as_str(), effect))
    }

    /// Describes the consequence if the shorthand topic with this effect never gets an event.
    fn missing_topic_consequence(&self, effect: Effect) -> Option<&'static str> {
        match effect {
            Effect::Take => Some("the ledger never makes a reservation"),
            Effect::Nothing => (self.rule == Rule::State)
                .then_some("the ledger waits for this confirmation and never makes a reservation"),
            Effect::Return => Some("the ledger never releases a reservation"),
        }
    }

    /// Checks that the ledger uses either explicit states or the shorthand, not both.
    fn check_state_definition(&self, site: NodeContext<'_>, path: &Path, issues: &mut Issues) {
        let has_state_machine = !self.states.is_empty() || !self.transitions.is_empty();
        if has_state_machine && self.shorthand_topics().next().is_some() {
            let problem = "expected either a state machine (`states`, `transitions`) or its shorthand (`reserve_on`, `confirm_on`, `release_on`), found both; keep one of the two forms";
            issues.add(path, problem);
        } else if has_state_machine {
            self.check_states(site, path, issues);
        } else if self.takes.is_none() {
            let problem = "expected the ledger to define either `reserve_on` or both `states` and `transitions`, found neither";
            issues.add(path, problem);
        }
        for (topic, _) in self.shorthand_topics() {
            check_name("topic", topic, &site.topics(), path, issues);
        }
    }

    fn rule(&self) -> events::Rule {
        match self.rule {
            Rule::Trust => events::Rule::Trust,
            Rule::Deduplicate => events::Rule::Deduplicate,
            Rule::Sequence => events::Rule::Sequence,
            Rule::State => events::Rule::State,
            Rule::Replay => events::Rule::Replay,
        }
    }
}

impl NodeKind for Ledger {
    fn traits(&self) -> Capabilities {
        Capabilities {
            takes_events: true,
            calls_later: true,
            remembers_requests: true,
            refuses_calls: Some("a ledger only consumes events"),
            ..Capabilities::default()
        }
    }

    fn hosting(&self) -> Hosting<'_> {
        Hosting::of(1, self.zones(), self.price)
    }

    fn concurrency(&self) -> Option<u32> {
        self.concurrency
    }

    fn detail(&self, _: Option<String>) -> Subtitle {
        Subtitle::new(None, &["ledger", &format!("rule {}", self.rule.word())])
    }

    fn publishes(&self) -> Vec<&str> {
        let topics = self.tells.iter().flat_map(LedgerEvents::topics);
        topics.map(|(_, topic)| topic).collect()
    }

    /// Warns about topics from which the ledger never receives an event.
    fn notices(&self, site: NodeContext<'_>, path: &Path) -> Vec<Notice> {
        let missing_topic_notice = |topic: &str, consequence: &str, path: &Path| {
            let problem = format!("this ledger receives no {topic} events, so {consequence}");
            let advice = format!("add the ledger to the subscribers of {topic}");
            (!site.hears_of(topic)).then(|| Notice::new(path, problem, advice))
        };
        let shorthand = self.shorthand_topics();
        let shorthand = shorthand.filter_map(|(topic, effect)| {
            missing_topic_notice(topic, self.missing_topic_consequence(effect)?, path)
        });
        let transitions = self.transitions.iter().enumerate();
        let transition_notices = transitions.filter_map(|(index, transition)| {
            let path = path.child("transitions").child(&index.to_string());
            missing_topic_notice(&transition.on, "this transition never runs", &path)
        });
        shorthand.chain(transition_notices).collect()
    }

    fn check(&self, site: NodeContext<'_>, path: &Path, issues: &mut Issues) {
        self.check_state_definition(site, path, issues);
        if let Some(outbox) = &self.tells {
            let path = path.child("tells");
            for (_, topic) in outbox.topics() {
                site.check_event(topic, &outbox.to, &path, issues);
            }
            if outbox.topics().next().is_none() {
                issues.add(
                    &path,
                    "expected at least one topic for the ledger to publish to, found none; set `taken`, `refused` or `returned`",
                );
            }
        }
    }

    fn settings(&self, resolver: &mut Resolver<'_>) -> Result<NodeSettings, Issues> {
        let shape = resolver.shape;
        let program = Program::of(vec![Op::Work(self.work.sampler()), Op::Act]);
        let mut handlers = NodeSettings::handled_by(&program);
        let mut published_changes = Vec::new();
        if let Some(outbox) = &self.tells {
            let route = shape.route(resolver.node, &outbox.to);
            for (change, topic) in outbox.topics() {
                let publish = route.map(|route| Op::Publish {
                    route,
                    topic: shape.topic(topic),
                    waits: true,
                });
                published_changes.push(change);
                let publish = Program::of(publish.into_iter().collect());
                handlers.background.push(publish);
            }
        }
        let states = StateMachine::of(self);
        let subscribed_topics = states.topics.iter().filter(|topic| resolver.site.hears_of(topic));
        Ok(NodeSettings {
            pool: self.pool(),
            handlers,
            machine: Some(Arc::new(Settings {
                topics: states.topics.iter().map(|topic| shape.topic(topic)).collect(),
                subscribed_topics: subscribed_topics.map(|topic| shape.topic(topic)).collect(),
                node: resolver.node,
                state_names: states.state_names.into_iter().map(str::to_owned).collect(),
                transitions: states.transitions,
                rule: self.rule(),
                reject_ratio: self.refuse.0,
                published_changes,
                poll_interval: self.tells.as_ref().map_or(Span::ZERO, |outbox| outbox.poll),
            })),
            fsync: Some(self.fsync.sampler()),
            ..NodeSettings::default()
        })
    }
}

impl MachineSettings for Settings {
    fn driver(&self, _: u32, _: u32) -> Box<dyn Driver> {
        Box::new(LedgerDriver::new(self.clone()))
    }

    /// At most two syncs and a poll.
    fn expected_events(&self) -> f64 {
        3.0
    }

    fn repeats(&self) -> bool {
        !self.published_changes.is_empty()
    }
}
