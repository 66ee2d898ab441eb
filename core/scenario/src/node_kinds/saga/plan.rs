//! Validates and plans saga orchestrators and participants.

use std::sync::Arc;

use netsplit_base::collections::SortedSet;
use netsplit_base::params::{Issues, Path, counted, join_names, shorten, unknown};
use netsplit_base::topology::Subtitle;
use netsplit_engine::driver::replicated_log;
use netsplit_engine::plan::{Capabilities, NodeSettings, Notice, Op, Program};
use netsplit_engine::protocols::saga::{BalanceChange, RemoteLog};
use netsplit_engine::vocabulary::MessageKind;
use netsplit_machines::transactions::saga::SagaSettings;

use super::params::{Orchestrator, Participant, Protocol, SagaStep};
use super::settings;
use crate::node_kinds::contract::{Hosting, NodeContext, NodeKind, Resolver};
use crate::node_kinds::two_phase::{self, CoordinatorSettings};
use crate::scenario::phrase::{Phrase, Role};
use crate::scenario::{Kind, Scenario};

/// The maximum number of steps of a saga.
const MAX_STEPS: usize = 20;

/// Why calls to participants have no policies.
const COMMAND_POLICY_REASON: &str =
    "an orchestrator retries commands using its own timeout and attempts";

/// Why calls between participants have no policies.
const PEER_POLICY_REASON: &str =
    "participants run the termination protocol using the coordinator's timeout";

impl NodeKind for Orchestrator {
    fn traits(&self) -> Capabilities {
        Capabilities {
            keeps_writes: true,
            // A retry joins the saga of its first attempt.
            remembers_requests: true,
            is_led: true,
            ..Capabilities::default()
        }
    }

    fn hosting(&self) -> Hosting<'_> {
        Hosting::of(self.replica_count(), self.zones(), self.price)
    }

    fn peer_messages(&self) -> &'static [MessageKind] {
        if self.replica_count() > 1 { replicated_log::MESSAGES } else { &[] }
    }

    fn concurrency(&self) -> Option<u32> {
        self.concurrency
    }

    fn role(&self, site: NodeContext<'_>) -> Role {
        let count = counted(self.steps.len() as u32, "step");
        let protocol = match self.protocol {
            Protocol::Saga => {
                let order = match self.steps.len() {
                    0 | 1 => "",
                    _ if self.at_once => " in parallel",
                    _ => " in order",
                };
                let long = [&count, order].concat();
                let short = Phrase::new(if self.at_once { &long } else { &count });
                let steps = self.steps.iter().map(|step| step.role(site.scenario)).collect();
                return Role { steps, ..Role::of(vec![Phrase::new(&long).or_short(short)]) };
            }
            Protocol::TwoPhase => "2PC",
            Protocol::ThreePhase => "3PC",
            Protocol::Cooperative => "cooperative 2PC",
        };
        Role::of(vec![Phrase::new(protocol), Phrase::new(&count)])
    }

    fn detail(&self, processes: Option<String>) -> Subtitle {
        let steps = match self.steps.len() {
            1 => "1 step".to_owned(),
            count => format!("{count} steps"),
        };
        match self.protocol {
            Protocol::Saga => Subtitle::new(processes, &["orchestrator", &steps]),
            Protocol::TwoPhase | Protocol::ThreePhase | Protocol::Cooperative => {
                Subtitle::new(processes, &["coordinator", &steps])
            }
        }
    }

    fn callees(&self, site: NodeContext<'_>) -> Vec<String> {
        let callees = site.scenario.callees(site.name).into_iter();
        callees.chain(self.routed_shards(site)).map(str::to_owned).collect()
    }

    fn endpoint_calls(&self) -> Vec<(&String, &String)> {
        self.steps.iter().flat_map(SagaStep::endpoint_calls).collect()
    }

    fn check(&self, site: NodeContext<'_>, path: &Path, issues: &mut Issues) {
        self.check_steps(site, &path.child("steps"), issues);
        self.check_replicas(path, issues);
        self.check_attempts(path, issues);
        for (name, is_set) in [("limit", self.limit.is_some()), ("at_once", self.at_once)] {
            if is_set && self.protocol != Protocol::Saga {
                let protocol = self.protocol.word();
                let problem = format!("`{name}` needs protocol saga; found {protocol}");
                issues.add(&path.child(name), problem);
            }
        }
        self.check_shards(site, &path.child("shards"), issues);
        let names: SortedSet<&str> = self.participants().chain(self.routed_shards(site)).collect();
        for participant in names {
            let kind = site.scenario.nodes.get(participant).map(|node| &node.kind);
            let takes_commands = matches!(kind, Some(Kind::Participant(_)));
            if takes_commands || self.protocol != Protocol::Saga {
                site.check_no_policies(participant, COMMAND_POLICY_REASON, issues);
            }
            if takes_commands {
                self.check_protocol(site, participant, &path.child("protocol"), issues);
            }
        }
    }

    fn notices(&self, site: NodeContext<'_>, path: &Path) -> Vec<Notice> {
        self.self_deadlock_notice(site, path).into_iter().collect()
    }

    fn settings(&self, resolver: &mut Resolver<'_>) -> Result<NodeSettings, Issues> {
        let program = Program::of(vec![Op::Work(self.work.sampler()), Op::Act]);
        Ok(NodeSettings {
            pool: self.pool(),
            handlers: NodeSettings::handled_by(&program),
            machine: Some(match self.protocol {
                Protocol::Saga => Arc::new(settings::orchestrator_settings(resolver, self)),
                Protocol::TwoPhase | Protocol::ThreePhase | Protocol::Cooperative => {
                    Arc::new(CoordinatorSettings::new(resolver, self))
                }
            }),
            fsync: Some(self.fsync.sampler()),
            ..NodeSettings::default()
        })
    }
}

impl NodeKind for Participant {
    fn traits(&self) -> Capabilities {
        Capabilities {
            refuses_calls: Some("a participant accepts commands only from orchestrators"),
            ..Capabilities::default()
        }
    }

    fn hosting(&self) -> Hosting<'_> {
        Hosting::of(1, self.zones(), self.price)
    }

    fn detail(&self, _: Option<String>) -> Subtitle {
        Subtitle::new(None, &["participant"])
    }

    fn messages(&self) -> &'static [MessageKind] {
        &[
            MessageKind::Act,
            MessageKind::Compensate,
            MessageKind::Acted,
            MessageKind::Refused,
            MessageKind::Compensated,
            MessageKind::Prepare,
            MessageKind::Promise,
            MessageKind::Commit,
            MessageKind::Abort,
            MessageKind::Inquiry,
            MessageKind::Acknowledge,
            MessageKind::PreCommit,
        ]
    }

    fn callees(&self, site: NodeContext<'_>) -> Vec<String> {
        peers(site).chain(site.scenario.callees(site.name)).map(str::to_owned).collect()
    }

    fn check(&self, site: NodeContext<'_>, path: &Path, issues: &mut Issues) {
        for peer in peers(site) {
            site.check_no_policies(peer, PEER_POLICY_REASON, issues);
        }
        if let Some(service) = &self.call {
            check_call(site, service, &path.child("call"), issues);
        }
        if let Some(store) = &self.store {
            check_kind(site.scenario, store, "store", &path.child("store"), issues);
            check_exclusive_store(site, store, &path.child("store"), issues);
        }
    }

    fn settings(&self, resolver: &mut Resolver<'_>) -> Result<NodeSettings, Issues> {
        let coordinators: Vec<_> = orchestrators(resolver.scenario, resolver.name).collect();
        let mut candidates = coordinators.iter();
        let commit_coordinator =
            candidates.find(|(_, orchestrator)| orchestrator.protocol != Protocol::Saga);
        let store = self.store.as_ref();
        let store = store.and_then(|name| resolver.shape.route(resolver.node, name));
        Ok(NodeSettings {
            machine: Some(match (commit_coordinator, store.zip(coordinators.first())) {
                (None, store) => {
                    let remote_log = store.map(|(route, (_, orchestrator))| RemoteLog {
                        route,
                        retry_delay: orchestrator.timeout,
                    });
                    Arc::new(settings::participant_settings(self, remote_log))
                }
                (Some((_, coordinator)), _) => Arc::new(two_phase::ParticipantSettings::new(
                    resolver,
                    self,
                    coordinator,
                    &coordinators,
                )),
            }),
            fsync: Some(self.fsync.sampler()),
            ..NodeSettings::default()
        })
    }
}

impl Orchestrator {
    /// The shards behind the routers that 2PC steps name. A saga has none, because its calls go through the router.
    fn routed_shards<'a>(&'a self, site: NodeContext<'a>) -> impl Iterator<Item = &'a str> {
        let steps = self.steps.iter().filter(|_| self.protocol != Protocol::Saga);
        let kinds = steps.filter_map(move |step| site.kind_of(step.participant()));
        kinds.flat_map(NodeKind::shards).map(String::as_str)
    }

    fn check_steps(&self, site: NodeContext<'_>, path: &Path, issues: &mut Issues) {
        let steps = &self.steps;
        if steps.is_empty() || steps.len() > MAX_STEPS {
            let step_count = steps.len();
            issues.add(path, format!("expected 2 to {MAX_STEPS} steps, found {step_count}"));
            return;
        }
        for (index, step) in steps.iter().enumerate() {
            let path = path.child(&index.to_string());
            step.check(site, self, &path, issues);
        }
        let count = |moves| steps.iter().filter(|step| step.moves() == moves).count();
        let debits = count(BalanceChange::Debit);
        let credits = count(BalanceChange::Credit);
        if debits != credits {
            issues.add(
            path,
            format!(
                "expected equal numbers of debits and credits, found {debits} and {credits}; a transfer must not create or destroy money"
            ),
        );
        }
    }

    fn check_replicas(&self, path: &Path, issues: &mut Issues) {
        let replicas = self.replica_count();
        let protocol = self.protocol.word();
        let path = path.child(self.replicas.map_or("copies", |_| "replicas"));
        if self.copies > 1 && self.copies != replicas {
            let copies = self.copies;
            let problem = format!(
                "expected `replicas` to equal its alias `copies` ({copies}), found {replicas}; remove `copies`"
            );
            issues.add(&path, problem);
        }
        if replicas > 1 && self.protocol.has_peers() {
            let problem = format!(
                "expected 1 coordinator replica with protocol {protocol}, found {replicas}; a replicated coordinator needs protocol two-phase or saga"
            );
            issues.add(&path, problem);
        }
    }

    /// Rejects `attempts` on a saga without participant steps, because the setting applies only to commands to participants.
    fn check_attempts(&self, path: &Path, issues: &mut Issues) {
        let only_calls = !self.steps.iter().any(SagaStep::is_command);
        if self.protocol == Protocol::Saga
            && only_calls
            && self.attempts != SagaSettings::default().attempts
        {
            issues.add(
                &path.child("attempts"),
                "`attempts` needs a step at a participant node, found only steps that call other nodes; set `retry.attempts` on these calls instead",
            );
        }
    }

    fn check_shards(&self, site: NodeContext<'_>, path: &Path, issues: &mut Issues) {
        if self.shards.is_empty() {
            return;
        }
        if self.protocol != Protocol::TwoPhase {
            let protocol = self.protocol.word();
            let problem = format!("`shards` needs protocol two-phase; found {protocol}");
            issues.add(path, problem);
        }
        let mut names = SortedSet::new();
        for (index, name) in self.shards.iter().enumerate() {
            let path = path.child(&index.to_string());
            check_kind(site.scenario, name, "participant", &path, issues);
            if !names.insert(name.as_str()) {
                issues.add(
                    &path,
                    format!("expected each shard only once, found {} twice", shorten(name)),
                );
            }
        }
        if !self.steps.iter().any(|step| names.contains(step.participant())) {
            issues.add(
                path,
                "expected a transaction step that uses one of the nodes in `shards`, found none; add such a step or remove `shards`",
            );
        }
    }

    /// Checks that a participant serves only one protocol, since different protocols would not see each other's locks.
    fn check_protocol(
        &self,
        site: NodeContext<'_>,
        participant: &str,
        path: &Path,
        issues: &mut Issues,
    ) {
        let others = orchestrators(site.scenario, participant);
        let mut others = others.filter(|(_, other)| other.protocol != self.protocol);
        if let Some((other_name, _)) = others.next() {
            let protocol = self.protocol.word();
            let participant = shorten(participant);
            let other = shorten(other_name);
            let problem = format!(
                "expected the same protocol as the orchestrator {other}, because both use the participant {participant}; found {protocol}"
            );
            issues.add(path, problem);
        }
    }
}

/// A participant's peers in the termination protocol. Each pair shares one route, which starts at the participant whose name sorts first.
fn peers(site: NodeContext<'_>) -> impl Iterator<Item = &str> {
    let coordinators = orchestrators(site.scenario, site.name);
    let peer_coordinators =
        coordinators.filter(|(_, orchestrator)| orchestrator.protocol.has_peers());
    let peers = peer_coordinators
        .flat_map(|(_, orchestrator)| orchestrator.steps.iter().map(SagaStep::participant));
    peers.filter(move |peer| *peer > site.name)
}

/// Reports a participant's `call` that names no service, or that would never be made.
fn check_call(site: NodeContext<'_>, name: &str, path: &Path, issues: &mut Issues) {
    check_kind(site.scenario, name, "service", path, issues);
    if orchestrators(site.scenario, site.name)
        .any(|(_, orchestrator)| orchestrator.protocol == Protocol::Saga)
    {
        let problem = "expected protocol two-phase, cooperative or three-phase, found saga; saga participants do not support this setting";
        issues.add(path, problem);
    }
}

/// Reports other callers of a participant's store, which would overwrite its log.
fn check_exclusive_store(site: NodeContext<'_>, store: &str, path: &Path, issues: &mut Issues) {
    if let Some(other_caller) = site.callers_of(store).find(|name| *name != site.name) {
        let store_name = shorten(store);
        let other_caller = shorten(other_caller);
        let problem = format!(
            "expected a store that only this participant uses, found {store_name}, which {other_caller} also calls; give this participant its own store"
        );
        issues.add(path, problem);
    }
}

/// The orchestrators that send commands to a participant, with their names.
fn orchestrators<'a>(
    scenario: &'a Scenario,
    participant: &'a str,
) -> impl Iterator<Item = (&'a str, &'a Orchestrator)> {
    let all_orchestrators = scenario.nodes.iter().filter_map(|(name, node)| match &node.kind {
        Kind::Orchestrator(orchestrator) => Some((name.as_str(), orchestrator)),
        _ => None,
    });
    all_orchestrators.filter(move |(_, orchestrator)| {
        orchestrator.participants().any(|name| name == participant)
    })
}

/// Reports a name that does not refer to a node of the expected kind.
pub(super) fn check_kind(
    scenario: &Scenario,
    name: &str,
    kind: &str,
    path: &Path,
    issues: &mut Issues,
) {
    let nodes = scenario.nodes.iter();
    let valid_names: Vec<_> =
        nodes.filter(|(_, node)| node.kind.word() == kind).map(|(name, _)| name.as_str()).collect();
    let expectation = if valid_names.is_empty() {
        format!("expected a {kind} (the scenario has none)")
    } else {
        format!("expected a {kind} ({})", join_names(valid_names.iter().copied()))
    };
    let node_name = shorten(name);
    match scenario.nodes.get(name) {
        Some(node) if node.kind.word() == kind => {}
        Some(other) => {
            let kind = other.kind.word();
            issues.add(path, format!("{expectation}, found the {kind} {node_name}"));
        }
        None => issues.add(path, unknown(kind, name, valid_names)),
    }
}
