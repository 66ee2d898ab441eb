//! Directs the search for a fix to the places of the measured cause.

use netsplit_base::params::Rate;
use netsplit_base::time::Span;
use netsplit_engine::plan::Plan;
use netsplit_engine::vocabulary::Outcome;
use netsplit_scenario::internal::cause::{Cause, Delay, Mechanism, Place, Vacancy};
use netsplit_scenario::internal::standard_path;
use serde_json::{Value, json};

use super::{CandidateFix, bottleneck_fixes, calls, nodes};
use crate::diagnosis::trigger::Triggers;
use crate::guidance::advisor::nodes::describe_fix;
use crate::guidance::advisor::resources::Resource;
use crate::guidance::advisor::system::{Call, System, parameter_path, parse_parameter};

/// The rank of a candidate that changes nothing at or beside the places of the cause.
const UNRELATED_RANK: usize = 10;

/// What the diagnosis knows about a failure. Places are names, because a candidate fix can renumber processes and routes.
#[derive(Default)]
pub(crate) struct Leads {
    sites: Vec<Site>,
    /// The nodes that the triggers hit.
    triggered_nodes: Vec<String>,
}

/// One link of the cause's chain.
struct Site {
    mechanism: Mechanism,
    /// The node of a process, or the callee of a call.
    node: String,
    call: Option<String>,
}

impl Leads {
    pub(crate) fn new(plan: &Plan, causes: &[Cause], triggers: &Triggers) -> Self {
        let topology = &plan.shape.topology;
        let node_name =
            |place: Place| topology.nodes[usize::from(place.node(&plan.shape))].name.clone();
        let site = |cause: &Cause| Site {
            mechanism: cause.mechanism,
            node: node_name(cause.place),
            call: match cause.place {
                Place::Call(route) => Some(topology.routes[usize::from(route)].name.clone()),
                Place::Process(_) => None,
            },
        };
        let faults = plan.faults.iter();
        let faults =
            faults.filter(|fault| triggers.paths.iter().any(|path| path == fault.path.as_str()));
        let processes = faults.flat_map(|fault| &fault.processes);
        Self {
            sites: causes.iter().map(site).collect(),
            triggered_nodes: processes.map(|process| node_name(Place::Process(*process))).collect(),
        }
    }

    /// The nodes that the triggers hit and that requests reach.
    pub(super) fn triggered_nodes(&self, system: &System<'_>) -> Vec<u16> {
        let nodes = system.nodes().filter(|(index, node, _)| {
            self.triggered_nodes.contains(&node.name)
                && system
                    .plan
                    .shape
                    .routes
                    .iter()
                    .any(|route| route.to == *index && route.from != *index)
        });
        nodes.map(|(index, ..)| index).collect()
    }

    /// The nodes of the cause, root first.
    pub(super) fn cause_nodes(&self, system: &System<'_>) -> Vec<u16> {
        self.sites.iter().filter_map(|site| system.plan.shape.node(&site.node)).collect()
    }

    /// Adds the candidates that the cause's mechanisms suggest, and sorts all by their distance from its places.
    ///
    /// Each further value for the same setting ranks lower, so that a short search tries several settings.
    pub(super) fn prioritize(
        &self,
        system: &System<'_>,
        general_fixes: Vec<CandidateFix>,
    ) -> Vec<CandidateFix> {
        let direct_fixes = self.sites.iter().flat_map(|site| site.fixes(system));
        let general_fixes = general_fixes.into_iter().map(|fix| (self.rank(system, &fix), fix));
        let mut ranked: Vec<(usize, CandidateFix)> = Vec::new();
        for (rank, fix) in direct_fixes.map(|fix| (0, fix)).chain(general_fixes) {
            let earlier = ranked.iter().map(|(_, other)| other);
            if earlier.clone().all(|other| other.change.settings != fix.change.settings) {
                let repeats = earlier.filter(|other| other.paths().eq(fix.paths())).count();
                ranked.push((rank + repeats, fix));
            }
        }
        ranked.sort_by_key(|(rank, _)| *rank);
        ranked.into_iter().map(|(_, fix)| fix).collect()
    }

    /// 0 for a setting of a mechanism, 1 for any other at its place, and 2 for a setting of a caller or a triggered node.
    fn rank(&self, system: &System<'_>, fix: &CandidateFix) -> usize {
        let changes = |prefix: &str| {
            fix.paths().any(|path| {
                path.strip_prefix(prefix).is_some_and(|key| key.is_empty() || key.starts_with('.'))
            })
        };
        let changes_node = |name: &str| changes(&parameter_path("nodes", name, ""));
        let rank_at = |site: &Site| {
            let settings = crate::internal::mechanism_settings(
                site.mechanism,
                &site.node,
                site.call.as_deref().unwrap_or(""),
            );
            let inbound = || system.calls().filter(|call| system.node(call.to).name == site.node);
            let changes_caller = |call: Call<'_>| {
                changes_node(&system.node(call.from).name)
                    || system.calls().any(|up| up.to == call.from && changes(&up.policy_path("")))
            };
            if settings.iter().any(|(path, _)| changes(path)) {
                0
            } else if changes_node(&site.node)
                || inbound().any(|call| changes(&call.policy_path("")))
            {
                1
            } else if inbound().any(changes_caller)
                || self.triggered_nodes.iter().any(|name| changes_node(name))
            {
                2
            } else {
                UNRELATED_RANK
            }
        };
        self.sites.iter().map(rank_at).min().unwrap_or(0)
    }
}

impl Site {
    /// The changes that remove or shorten this mechanism.
    fn fixes(&self, system: &System<'_>) -> Vec<CandidateFix> {
        let Some(node) = system.plan.shape.node(&self.node) else {
            return Vec::new();
        };
        let call = system.calls().find(|call| Some(call.name) == self.call.as_deref());
        let on_call = |resource: fn(u16) -> Resource| {
            call.iter().flat_map(|call| bottleneck_fixes(system, resource(call.route))).collect()
        };
        match (self.mechanism, self.mechanism.delay()) {
            (Mechanism::CpuSaturated, _) | (_, Some(Delay::Throttled)) => {
                bottleneck_fixes(system, Resource::Cpu(node))
            }
            (
                Mechanism::Failed(Outcome::Rejected)
                | Mechanism::Shed
                | Mechanism::Burst
                | Mechanism::BusyThreads,
                _,
            )
            | (_, Some(Delay::Queue)) => bottleneck_fixes(system, Resource::Threads(node)),
            (Mechanism::Failed(Outcome::NoConnection), _) | (_, Some(Delay::Connection)) => {
                on_call(Resource::Connections)
            }
            (Mechanism::Failed(Outcome::BulkheadFull), _) | (_, Some(Delay::Admission)) => {
                on_call(Resource::Bulkhead)
            }
            (Mechanism::RetryDenied, _) => {
                call.iter().flat_map(|call| calls::retry_limit_fixes(system, call)).collect()
            }
            (Mechanism::RepeatedStep, _) => {
                call.iter().filter_map(|call| nodes::idempotent_step_fix(system, call)).collect()
            }
            (Mechanism::Down | Mechanism::Crashed, _) => {
                let inbound = system.calls_to(node);
                inbound.filter_map(|call| calls::second_attempt_fix(system, &call)).collect()
            }
            (Mechanism::RetryLoad, _) => call.iter().map(calls::cancellation_fix).collect(),
            (Mechanism::Failed(Outcome::BreakerOpen), _) => {
                self.scaling(system, &["breaker.open"], 0.1)
            }
            (Mechanism::RevisitedHost, _) => call.iter().map(calls::untried_host_fix).collect(),
            (_, Some(Delay::Leaderless(vacancy))) => self.election_fixes(system, node, vacancy),
            (Mechanism::ReplicaDown | Mechanism::Minority, _) | (_, Some(Delay::NoQuorum)) => {
                nodes::quorum_fixes(system, node)
            }
            (Mechanism::Failed(Outcome::TooManyRequests), _) | (_, Some(Delay::Permit)) => {
                self.scaling(system, &["limit.rate", "limit.limit"], 2.0)
            }
            (Mechanism::LaggingProjection | Mechanism::PollInterval, _)
            | (_, Some(Delay::ProjectionLag)) => self.scaling(system, &["poll"], 0.2),
            (Mechanism::CachedCopy, _) => self.scaling(system, &["ttl"], 0.1),
            (_, Some(Delay::Heartbeat)) => self.scaling(system, &["replication.heartbeat"], 0.25),
            (_, Some(Delay::Preempted)) => self.scaling(system, &["replication.backoff"], 4.0),
            (_, Some(Delay::LeaseExpiry)) => self.scaling(system, &["lease"], 0.25),
            (_, Some(Delay::Backoff)) => self.scaling(system, &["retry.base"], 0.25),
            (_, Some(Delay::HedgeDelay)) => self.scaling(system, &["hedge.after"], 0.5),
            _ => Vec::new(),
        }
    }

    fn election_fixes(
        &self,
        system: &System<'_>,
        node: u16,
        vacancy: Vacancy,
    ) -> Vec<CandidateFix> {
        const TIMERS: [&str; 4] = [
            "replication.election_timeout",
            "replication.election_spread",
            "replication.timeout",
            "replication.heartbeat",
        ];
        match vacancy {
            Vacancy::NoMajority | Vacancy::Partitioned | Vacancy::NoCommitQuorum => {
                nodes::quorum_fixes(system, node)
            }
            Vacancy::Unnoticed | Vacancy::Failover | Vacancy::Voting | Vacancy::LostElection => {
                self.scaling(system, &TIMERS, 0.25)
            }
            Vacancy::SlowVotes | Vacancy::RareHeartbeats | Vacancy::Deposed => {
                self.scaling(system, &TIMERS[..3], 4.0)
            }
            Vacancy::SplitVote => {
                let timeout = system.parameters(node)["replication"]["election_timeout"].clone();
                let spread = (parameter_path("nodes", &self.node, TIMERS[1]), timeout);
                vec![self.setting_fix(vec![spread])]
            }
            Vacancy::SelfFenced | Vacancy::Handover => Vec::new(),
        }
    }

    /// A candidate that multiplies those of `keys` that the site's node or call has.
    fn scaling(&self, system: &System<'_>, keys: &[&str], factor: f64) -> Vec<CandidateFix> {
        let owners = [("nodes", Some(&self.node)), ("calls", self.call.as_ref())];
        let mut settings = Vec::new();
        for (section, name) in
            owners.into_iter().filter_map(|(section, name)| Some((section, name?)))
        {
            settings.extend(keys.iter().filter_map(|key| {
                let owner = &system.expanded_json[section][name];
                let value = key.split('.').fold(owner, |value, part| &value[part]);
                Some((parameter_path(section, name, key), scaled(value, factor)?))
            }));
        }
        Vec::from_iter((!settings.is_empty()).then(|| self.setting_fix(settings)))
    }

    fn setting_fix(&self, settings: Vec<(String, Value)>) -> CandidateFix {
        let is_on_node = settings[0].0.starts_with("nodes.");
        let owner = self.call.as_ref().filter(|_| !is_on_node).unwrap_or(&self.node);
        let labelled = settings.iter().map(|(path, value)| (standard_path(path), value.clone()));
        let description = describe_fix(&labelled.collect::<Vec<_>>());
        CandidateFix::new("", format!("{description} at {owner}"), settings)
    }
}

/// Multiplies a count, a duration or a rate.
fn scaled(value: &Value, factor: f64) -> Option<Value> {
    let count = value.as_u64().map(|count| json!((count as f64 * factor).ceil() as u64));
    let duration = || parse_parameter::<Span>(value).map(|span| span.scaled(factor).to_string());
    let rate = || parse_parameter::<Rate>(value).map(|rate| Rate(rate.0 * factor).to_string());
    count.or_else(|| value.is_string().then(|| duration().or_else(rate))?.map(Value::from))
}
