//! The advisor finds design weaknesses in a scenario. Each finding has a reason, a fix, and a lab that demonstrates it.
//!
//! A weakness is not an error, and a lab may have one on purpose, so the advisor runs only on request and never rejects a scenario.
//! [`super::assess`] measures the effect of a fix on the scenario at hand.
//!
//! A rule consists of a function from the system to findings, an entry in `RULES`, and a test case in `mistakes.json`.

pub(crate) mod calls;
mod chains;
mod cycles;
pub(crate) mod deployment;
mod evidence;
mod nodes;
pub(crate) mod paths;
pub(crate) mod resources;
mod sagas;
mod steps;
pub(crate) mod system;
#[cfg(test)]
mod tests;
pub(crate) mod words;

use netsplit_base::params::Issues;
use netsplit_scenario::scenario::Document;
use serde::Serialize;
use serde_json::Value;

pub use evidence::assumptions;
use system::System;

use crate::weak_points::CellKey;

/// The node that the importer adds to a topic without a traced consumer.
pub(crate) const UNTRACED_CONSUMERS: &str = "untraced_consumers";

/// A design mistake and its suggested fix.
#[derive(Clone, PartialEq, Debug, Serialize)]
pub struct Advice {
    /// Name of the lint rule that found the mistake, such as `no-timeout`.
    pub rule: &'static str,
    /// The location of the mistake in the scenario, as a dotted path.
    pub path: String,
    /// A description of the mistake and its consequences.
    pub problem: String,
    /// The fix, as an imperative sentence.
    pub remedy: String,
    /// The fix as scenario edits: `(dotted path, new value)` pairs. A `null` value removes the setting.
    pub fix: Vec<(String, Value)>,
    /// The id of the lab (built-in example scenario) that demonstrates the problem.
    pub lab: &'static str,
    /// A citation for the lint rule, such as a book chapter.
    pub source: &'static str,
    /// Other usual forms of the fix, tried in order if `fix` causes a regression.
    #[serde(skip)]
    pub(crate) milder: Vec<Change>,
    /// The failure that exposes the problem in an otherwise healthy run.
    #[serde(skip)]
    pub(crate) exposing_cell: Option<CellKey>,
    /// The metrics to report first.
    #[serde(skip)]
    pub(crate) key_metrics: &'static [&'static str],
}

/// A change to a scenario.
#[derive(Clone, PartialEq, Debug)]
pub(crate) struct Change {
    /// The change, as an imperative sentence.
    pub(crate) description: String,
    /// Paths and their new values.
    pub(crate) settings: Vec<(String, Value)>,
}

impl Change {
    pub(crate) fn new(remedy: String, fix: Vec<(String, Value)>) -> Self {
        Self { description: remedy, settings: fix }
    }
}

/// A lint rule, which detects one design mistake.
struct Rule {
    name: &'static str,
    lab: &'static str,
    source: &'static str,
    key_metrics: &'static [&'static str],
    find: fn(&System<'_>) -> Vec<Finding>,
}

/// The finding of a rule.
struct Finding {
    path: String,
    problem: String,
    remedy: String,
    fix: Vec<(String, Value)>,
    milder_alternatives: Vec<Change>,
    exposing_cell: Option<CellKey>,
}

impl Finding {
    /// Leaves out each fix that changes an external node; `None` if none is left.
    fn within_reach(mut self, system: &System<'_>) -> Option<Self> {
        let is_own = |settings: &[(String, Value)]| {
            !settings.iter().any(|(path, _)| system::is_external(&system.expanded_json, path))
        };
        self.milder_alternatives.retain(|change| is_own(&change.settings));
        if !is_own(&self.fix) {
            self.milder_alternatives.first()?;
            Change { description: self.remedy, settings: self.fix } =
                self.milder_alternatives.remove(0);
        }
        Some(self)
    }
}

/// All rules, most severe first.
const RULES: [Rule; 27] = [
    Rule {
        name: "money-eventual",
        lab: "flash-sale",
        source: "Kleppmann 2017, \"Designing Data-Intensive Applications\", chapter 9, \"Relying on Linearizability\"",
        key_metrics: &["stale_cost", "stale_reads", "writes_lost"],
        find: nodes::find_unsafe_critical_stores,
    },
    Rule {
        name: "stale-reads",
        lab: "quorum",
        source: "Kleppmann 2017, \"Designing Data-Intensive Applications\", chapter 5, \"Problems with Replication Lag\"",
        key_metrics: &["stale_reads"],
        find: nodes::find_stale_reads,
    },
    Rule {
        name: "writes-lost",
        lab: "leader-follower",
        source: "Kleppmann 2017, \"Designing Data-Intensive Applications\", chapter 5, \"Handling Node Outages\"",
        key_metrics: &["writes_lost", "events_lost"],
        find: nodes::find_lost_writes,
    },
    Rule {
        name: "no-majority",
        lab: "two-is-not-enough",
        source: "Ongaro and Ousterhout 2014, \"In Search of an Understandable Consensus Algorithm\", section 2",
        key_metrics: &["availability"],
        find: nodes::find_even_replica_counts,
    },
    Rule {
        name: "no-timeout",
        lab: "circuit-breaker",
        source: "Nygard 2018, \"Release It!\", section 5.1",
        key_metrics: &["availability", "p99"],
        find: calls::find_missing_timeouts,
    },
    Rule {
        name: "no-bulkhead",
        lab: "bulkhead",
        source: "Nygard 2018, \"Release It!\", section 5.3",
        key_metrics: &["availability", "p99"],
        find: calls::find_missing_bulkheads,
    },
    Rule {
        name: "no-breaker",
        lab: "circuit-breaker",
        source: "Nygard 2018, \"Release It!\", section 5.2",
        key_metrics: &["availability", "p99"],
        find: calls::find_missing_breakers,
    },
    Rule {
        name: "retry-twice",
        lab: "retry-rules",
        source: "RFC 9110, section 9.2.2",
        key_metrics: &["duplicates"],
        find: calls::find_non_idempotent_retries,
    },
    Rule {
        name: "retry-client-errors",
        lab: "retry-rules",
        source: "RFC 9110, section 15.5",
        key_metrics: &["amplification"],
        find: calls::find_retried_client_errors,
    },
    Rule {
        name: "retry-storm",
        lab: "metastable-retry",
        source: "Beyer et al. 2016, \"Site Reliability Engineering\", chapter 22, \"Retries\"",
        key_metrics: &["amplification", "peak"],
        find: calls::find_retry_amplification,
    },
    Rule {
        name: "retry-waves",
        lab: "retry-jitter",
        source: "Brooker 2015, \"Exponential Backoff And Jitter\"",
        key_metrics: &["peak", "availability"],
        find: calls::find_unjittered_retries,
    },
    Rule {
        name: "retry-unlimited",
        lab: "metastable-retry",
        source: "Beyer et al. 2016, \"Site Reliability Engineering\", chapter 21, \"Deciding to Retry\"",
        key_metrics: &["amplification", "peak"],
        find: calls::find_unbudgeted_retries,
    },
    Rule {
        name: "timeout-outlived",
        lab: "timeouts-and-deadlines",
        source: "Beyer et al. 2016, \"Site Reliability Engineering\", chapter 22, \"Latency and Deadlines\"",
        key_metrics: &["wasted"],
        find: calls::find_work_after_timeout,
    },
    Rule {
        name: "hedge-unlimited",
        lab: "hedged-requests",
        source: "Dean and Barroso 2013, \"The Tail at Scale\", CACM 56(2)",
        key_metrics: &["amplification", "peak"],
        find: calls::find_unbudgeted_hedges,
    },
    Rule {
        name: "endless-queue",
        lab: "backpressure",
        source: "Beyer et al. 2016, \"Site Reliability Engineering\", chapter 22, \"Queue Management\"",
        key_metrics: &["goodput", "p99"],
        find: nodes::find_unbounded_queues,
    },
    Rule {
        name: "no-health-check",
        lab: "failure-detection",
        source: "Beyer et al. 2016, \"Site Reliability Engineering\", chapter 20, \"Identifying Bad Tasks\"",
        key_metrics: &["availability"],
        find: deployment::find_missing_health_checks,
    },
    Rule {
        name: "fragile-liveness",
        lab: "liveness-cascade",
        source: "Kubernetes documentation, \"Configure Liveness, Readiness and Startup Probes\"",
        key_metrics: &["availability", "p99"],
        find: deployment::find_fragile_liveness_probes,
    },
    Rule {
        name: "deep-readiness",
        lab: "liveness-cascade",
        source: "Kubernetes documentation, \"Configure Liveness, Readiness and Startup Probes\"",
        key_metrics: &["availability"],
        find: deployment::find_deep_readiness_probes,
    },
    Rule {
        name: "eject-all",
        lab: "load-balancing",
        source: "Envoy documentation, \"Panic threshold\"",
        key_metrics: &["availability"],
        find: deployment::find_unlimited_ejection,
    },
    Rule {
        name: "connection-limit",
        lab: "connection-stampede",
        source: "HikariCP documentation, \"About Pool Sizing\"",
        key_metrics: &["availability", "p99"],
        find: deployment::find_exceeded_connection_limits,
    },
    Rule {
        name: "no-graceful-shutdown",
        lab: "rolling-deployment",
        source: "Kubernetes documentation, \"Pod Lifecycle\", \"Termination of Pods\"",
        key_metrics: &["availability"],
        find: deployment::find_abrupt_shutdowns,
    },
    Rule {
        name: "no-readiness",
        lab: "rolling-deployment",
        source: "Kubernetes documentation, \"Pod Lifecycle\", \"Container probes\"",
        key_metrics: &["availability"],
        find: deployment::find_missing_readiness_probes,
    },
    Rule {
        name: "cpu-throttling",
        lab: "cpu-throttling",
        source: "Linux kernel documentation, \"CFS Bandwidth Control\"",
        key_metrics: &["p99"],
        find: deployment::find_cpu_throttling,
    },
    Rule {
        name: "shared-database",
        lab: "shared-database",
        source: "Newman 2015, \"Building Microservices\", chapter 4, \"The Shared Database\"",
        key_metrics: &["availability", "p99"],
        find: nodes::find_shared_databases,
    },
    Rule {
        name: "calls-for-events",
        lab: "sync-or-events",
        source: "Hohpe and Woolf 2003, \"Enterprise Integration Patterns\", \"Publish-Subscribe Channel\"",
        key_metrics: &["availability", "p50", "p99"],
        find: chains::find_synchronous_notifications,
    },
    Rule {
        name: "calls-in-a-row",
        lab: "chatty-services",
        source: "Newman 2015, \"Pattern: Backends For Frontends\"",
        key_metrics: &["p50", "p99"],
        find: chains::find_sequential_calls,
    },
    Rule {
        name: "long-chain",
        lab: "distributed-monolith",
        source: "Treynor et al. 2017, \"The Calculus of Service Availability\", ACM Queue 15(2)",
        key_metrics: &["availability", "fallbacks"],
        find: chains::find_long_chains,
    },
];

/// Lists a scenario's design mistakes, most severe first, without simulating it. Omits findings that depend on settings guessed during import
/// (see [`assumptions`]).
///
/// # Errors
/// Every validation error in the scenario.
pub fn advise(document: &Document) -> Result<Vec<Advice>, Issues> {
    Ok(advice_with_evidence(&System::new(document)?))
}

fn advice_with_evidence(system: &System<'_>) -> Vec<Advice> {
    let mut advice = apply_rules(system);
    advice.retain(|advice| evidence::has_evidence_for(system, advice));
    for advice in &mut advice {
        advice.fix = paths::addressable(system.document, std::mem::take(&mut advice.fix));
    }
    advice
}

/// The minimum number of findings of one rule that form a group.
const MIN_GROUP_SIZE: usize = 3;

/// Groups the findings of [`advise`] by lint rule, as `(representative, other findings)` pairs.
///
/// If a rule has fewer than three findings, each forms its own group. The representative is a finding on a node that a fault targets, or else
/// on the busiest node.
///
/// # Errors
/// Every validation error in the scenario.
pub fn group_by_rule(document: &Document) -> Result<Vec<(Advice, Vec<Advice>)>, Issues> {
    let system = System::new(document)?;
    let priority = |advice: &Advice| {
        let node = system.plan.shape.node(&advice.exposing_cell.as_ref()?.part.target())?;
        let rate: f64 = system.inbound_flows(node).map(|(_, rate)| rate).sum();
        Some((system.faulted_nodes().any(|hit| hit == node), rate.round() as u64))
    };
    let mut groups = Vec::new();
    for same_rule in advice_with_evidence(&system).chunk_by(|left, right| left.rule == right.rule) {
        let mut findings = same_rule.to_vec();
        if findings.len() < MIN_GROUP_SIZE {
            groups.extend(findings.into_iter().map(|advice| (advice, Vec::new())));
        } else {
            let representative =
                (0..findings.len()).rev().max_by_key(|index| priority(&findings[*index]));
            groups.push((findings.remove(representative.unwrap_or(0)), findings));
        }
    }
    Ok(groups)
}

pub(crate) fn apply_rules(system: &System<'_>) -> Vec<Advice> {
    let apply_rule = |rule: &Rule| {
        let findings = (rule.find)(system).into_iter().filter_map(|it| it.within_reach(system));
        let to_advice = |finding: Finding| Advice {
            rule: rule.name,
            path: finding.path,
            problem: finding.problem,
            remedy: finding.remedy,
            fix: finding.fix,
            lab: rule.lab,
            source: rule.source,
            milder: finding.milder_alternatives,
            exposing_cell: finding.exposing_cell,
            key_metrics: rule.key_metrics,
        };
        findings.map(to_advice).collect::<Vec<_>>()
    };
    RULES.iter().flat_map(apply_rule).collect()
}

impl Advice {
    /// Returns a copy of the scenario with the fix applied. Removes any UI controls, suggested experiments and claims (expected results) that
    /// the fix invalidates.
    ///
    /// # Errors
    /// If the scenario has changed since the advice was given, so that a path no longer exists.
    #[doc(alias = "apply_fix")]
    pub fn mend(&self, document: &Document) -> Result<Document, Issues> {
        let mut fixed = document.clone();
        for (path, value) in &self.fix {
            fixed.set(path, value.clone())?;
        }
        crate::experiment::drop_dangling_items(&mut fixed);
        Ok(fixed)
    }

    /// Returns a copy of this advice for each of its less restrictive alternatives.
    pub(super) fn milder_alternatives(&self) -> impl Iterator<Item = Self> {
        self.milder.iter().map(|change| Self {
            remedy: change.description.clone(),
            fix: change.settings.clone(),
            ..self.clone()
        })
    }
}

/// A copy of a scenario with new settings, for simulation only: it may keep steps and claims that the settings invalidate.
pub(crate) fn with_settings<'a>(
    document: &Document,
    settings: impl IntoIterator<Item = &'a (String, Value)>,
) -> Result<Document, Issues> {
    let mut changed = document.clone();
    for (path, value) in settings {
        changed.set(path, value.clone())?;
    }
    crate::experiment::drop_unplannable_items(&mut changed);
    Ok(changed)
}
