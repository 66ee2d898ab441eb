//! Candidate fixes for the symptoms of a run, most conventional first. The search simulates them to find which ones work.

mod calls;
mod leads;
mod nodes;
mod placement;

use netsplit_scenario::assumptions::is_cost;
use netsplit_scenario::internal::standard_path;
use netsplit_scenario::scenario::Document;
use serde_json::Value;

use super::symptoms::{FailedAttempts, Symptoms};
use crate::diagnosis::check::Check;
use crate::distinct::distinct;
use crate::guidance::advisor::resources::Resource;
use crate::guidance::advisor::system::System;
use crate::guidance::advisor::{Advice, Change, apply_rules, with_settings};
use crate::guidance::simulator::Run;
pub(crate) use leads::Leads;

/// The maximum number of failing calls, and of saturated nodes, for which fixes are proposed.
const MAX_SYMPTOMS: usize = 3;

/// A candidate change, and the lab that shows its pattern.
#[derive(Clone, PartialEq, Debug)]
pub(crate) struct CandidateFix {
    pub(crate) change: Change,
    pub(crate) lab: &'static str,
}

impl CandidateFix {
    fn new(lab: &'static str, remedy: String, fix: Vec<(String, Value)>) -> Self {
        Self { change: Change::new(remedy, fix), lab }
    }

    fn paths(&self) -> impl Iterator<Item = &str> {
        self.change.settings.iter().map(|(path, _)| path.as_str())
    }

    fn sets(&self, path: &str) -> bool {
        self.paths().any(|own_path| own_path == path)
    }

    /// True if this fix changes only the design. Faults, load, SLOs, service times and error rates state the problem.
    pub(crate) fn keeps_problem(&self) -> bool {
        self.paths().all(|path| match path.split('.').collect::<Vec<_>>()[..] {
            ["nodes", _, "read" | "write"] => false,
            ["nodes" | "calls", _, ref keys @ ..] => !keys
                .iter()
                .any(|key| matches!(*key, "work" | "wait" | "fail" | "refuse" | "fsync" | "lag")),
            _ => false,
        })
    }

    pub(crate) fn apply_to(&self, document: &Document) -> Option<Document> {
        with_settings(document, &self.change.settings).ok()
    }

    /// Appends this fix to `steps`, dropping any earlier fix whose settings it overwrites completely.
    pub(crate) fn appended_to(self, steps: &[Self]) -> Vec<Self> {
        let is_still_needed = |step: &&Self| !step.paths().all(|path| self.sets(path));
        let mut steps: Vec<_> = steps.iter().filter(is_still_needed).cloned().collect();
        steps.push(self);
        steps
    }

    /// True if this fix overwrites only some settings of `earlier`, so that their descriptions would conflict.
    pub(crate) fn contradicts(&self, earlier: &Self) -> bool {
        let is_overwritten = |path| self.sets(path);
        earlier.paths().any(is_overwritten) && !earlier.paths().all(is_overwritten)
    }

    /// Merges several fixes; `None` if `steps` is empty.
    pub(crate) fn merge_all(steps: &[Self]) -> Option<Self> {
        let lab = steps.first()?.lab;
        let changes = || steps.iter().map(|step| &step.change);
        let remedies = distinct(changes().map(|change| change.description.as_str()));
        let fix = changes().flat_map(|change| change.settings.clone());
        Some(Self::new(lab, remedies.join(". "), fix.collect()))
    }
}

/// The candidate fixes that add capacity to a saturated resource.
pub(crate) fn bottleneck_fixes(system: &System<'_>, resource: Resource) -> Vec<CandidateFix> {
    match resource {
        Resource::Cpu(node) => nodes::capacity_fixes(system, node),
        Resource::Threads(node) => {
            let mut fixes = nodes::capacity_fixes(system, node);
            fixes.retain(|cure| cure.lab != "cpu-throttling");
            fixes
        }
        Resource::Connections(route) => calls::raise_limit_fixes(
            system,
            &system.call(route),
            ["connections", "size"],
            "connection-stampede",
        ),
        Resource::Bulkhead(route) => calls::raise_limit_fixes(
            system,
            &system.call(route),
            ["bulkhead", "permits"],
            "bulkhead",
        ),
        Resource::Deliveries(_) => nodes::topic_partition_fixes(system),
    }
}

/// General-purpose lint rules. They produce many findings, which rarely fix a specific failure.
const GENERAL_RULES: [&str; 4] = ["no-timeout", "no-bulkhead", "no-breaker", "endless-queue"];

/// Returns the candidate fixes for a check that a run does not pass. `limit` is the exceeded latency threshold, in seconds. `leads` is `None` if a
/// stress test injected the fault; fixes for its symptoms then come before general advice.
pub(crate) fn candidate_fixes(
    system: &System<'_>,
    check: &Check,
    run: &Run,
    limit: Option<f64>,
    leads: Option<&Leads>,
) -> Vec<CandidateFix> {
    let is_injected = leads.is_none();
    let faulted_nodes = leads
        .map_or_else(|| system.faulted_nodes().collect(), |leads| leads.triggered_nodes(system));
    let cause_nodes = leads.map_or_else(Vec::new, |leads| leads.cause_nodes(system));
    let symptoms = Symptoms::of(system, run);
    let failures = || symptoms.failed_attempts.iter().take(MAX_SYMPTOMS);
    // Health checks are proposed later, after retries, because retries also save the requests that fail before detection.
    let mut advice = apply_rules(system);
    advice.retain(|advice| advice.rule != "no-health-check");
    let is_priority = |advice: &&Advice| {
        advice.rule == "deep-readiness" || !is_injected && !GENERAL_RULES.contains(&advice.rule)
    };
    let saturated_nodes = || symptoms.saturated_nodes.iter().take(MAX_SYMPTOMS).copied();
    let mut fixes = Vec::new();
    if check.is_about_data() {
        fixes = data_fixes(system, run, &symptoms, &advice);
    }
    if is_cost(check.id()) {
        fixes.extend(nodes::scale_in_fixes(system));
    }
    fixes.extend(placement::redundancy_fix(system, &faulted_nodes));
    fixes.extend(advice.iter().filter(is_priority).map(fix_from_advice));
    fixes.extend(
        symptoms.saturated_pools.iter().flat_map(|pool| bottleneck_fixes(system, pool.resource)),
    );
    // Extra capacity hides many mistakes, so propose it early only for a node with high mean utilisation.
    let is_overloaded = |node: &u16| run.nodes[*node as usize].utilisation >= Some(0.8);
    fixes.extend(
        saturated_nodes()
            .filter(is_overloaded)
            .flat_map(|node| nodes::capacity_fixes(system, node)),
    );
    fixes.extend(failures().flat_map(|attempts| attempt_fixes(system, run, attempts, is_injected)));
    let suspect_nodes = || cause_nodes.iter().chain(&faulted_nodes).copied().take(MAX_SYMPTOMS);
    let slow_calls =
        || suspect_nodes().flat_map(|node| system.calls_to(node)).filter(|_| limit.is_some());
    fixes.extend(slow_calls().flat_map(|call| calls::latency_fixes(system, &call, limit)));
    fixes.extend(saturated_nodes().flat_map(|node| nodes::capacity_fixes(system, node)));
    fixes.extend(nodes::topic_partition_fixes(system));
    fixes.extend(nodes::session_fixes(system));
    let switches = nodes::toggle_fixes(system, false);
    let general_fixes = advice.iter().map(fix_from_advice).chain(switches);
    // Load shedding drops requests and fallbacks degrade responses, so both follow the lossless fixes above.
    let shedding = saturated_nodes().filter_map(|node| nodes::load_shedding_fix(system, node));
    let bad_calls = failures().map(|attempts| system.call(attempts.route)).chain(slow_calls());
    let fallbacks = bad_calls.filter_map(|call| calls::fallback_fix(system, &call, limit));
    if let Some(leads) = leads {
        fixes = leads.prioritize(system, fixes.into_iter().chain(general_fixes).collect());
        fixes.extend(shedding.chain(fallbacks));
        fixes.retain(CandidateFix::keeps_problem);
    } else {
        fixes.extend(fallbacks.chain(general_fixes));
    }
    distinct_fixes(fixes)
}

/// Candidate fixes for a failed check of data correctness.
fn data_fixes(
    system: &System<'_>,
    run: &Run,
    symptoms: &Symptoms,
    advice: &[Advice],
) -> Vec<CandidateFix> {
    let failures = symptoms.failed_attempts.iter().take(MAX_SYMPTOMS);
    let mut fixes = Vec::new();
    fixes.extend(nodes::guarantee_fixes(system));
    fixes.extend(failures.flat_map(|attempts| calls::longer_timeout_fixes(system, run, attempts)));
    fixes.extend(advice.iter().map(fix_from_advice));
    fixes.extend(nodes::toggle_fixes(system, true));
    fixes.extend(nodes::longer_lease_fixes(system));
    fixes
}

/// Candidate fixes for failed attempts. In a stress test, skipping broken connections comes first: writes are scored separately, so retrying only
/// reads is not enough.
fn attempt_fixes(
    system: &System<'_>,
    run: &Run,
    failed: &FailedAttempts,
    is_injected: bool,
) -> Vec<CandidateFix> {
    let mut fixes = calls::failure_fixes(system, run, failed);
    let position = if is_injected { 0 } else { fixes.len() };
    fixes.splice(position..position, calls::skip_disconnected_fix(system, failed));
    fixes
}

fn fix_from_advice(advice: &Advice) -> CandidateFix {
    let remedy = format!("{} ({})", advice.remedy, standard_path(&advice.path));
    CandidateFix::new(advice.lab, remedy, advice.fix.clone())
}

fn distinct_fixes(cures: Vec<CandidateFix>) -> Vec<CandidateFix> {
    let mut distinct: Vec<CandidateFix> = Vec::new();
    for cure in cures {
        if distinct.iter().all(|other| other.change.settings != cure.change.settings) {
            distinct.push(cure);
        }
    }
    distinct
}
