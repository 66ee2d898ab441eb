//! Candidate fixes (`Cure`s) for the symptoms of a run, most conventional first. The search simulates them to find which ones work.

mod calls;
mod nodes;

use serde_json::Value;

use super::check::Check;
use super::symptoms::{FailedAttempts, Symptoms};
use crate::guidance::advisor::resources::Resource;
use crate::guidance::advisor::system::System;
use crate::guidance::advisor::{Advice, Change, apply_rules};
use crate::guidance::simulator::Run;

/// The maximum number of failing calls, and of saturated nodes, for which fixes are proposed.
const MAX_SYMPTOMS: usize = 3;

/// A candidate change, and the lab that shows its pattern.
#[derive(Clone, PartialEq, Debug)]
pub(super) struct Cure {
    pub(super) change: Change,
    pub(super) lab: &'static str,
}

impl Cure {
    fn new(lab: &'static str, remedy: String, fix: Vec<(String, Value)>) -> Self {
        let change = Change::new(remedy, fix);
        Self { change, lab }
    }

    /// Appends this fix to `steps`, dropping any earlier fix whose settings it overwrites completely.
    pub(super) fn after(self, steps: &[Self]) -> Vec<Self> {
        let overwrites =
            |path: &String| self.change.fix.iter().any(|(own_path, _)| own_path == path);
        let is_still_needed =
            |step: &&Self| !step.change.fix.iter().all(|(path, _)| overwrites(path));
        let mut steps: Vec<_> = steps.iter().filter(is_still_needed).cloned().collect();
        steps.push(self);
        steps
    }

    /// Merges several fixes; `None` if `steps` is empty.
    pub(super) fn combined(steps: &[Self]) -> Option<Self> {
        let lab = steps.first()?.lab;
        let changes = || steps.iter().map(|step| &step.change);
        let mut remedies = Vec::new();
        for change in changes() {
            if !remedies.contains(&change.remedy.as_str()) {
                remedies.push(change.remedy.as_str());
            }
        }
        let fix = changes().flat_map(|change| change.fix.clone());
        Some(Self::new(lab, remedies.join(". "), fix.collect()))
    }
}

/// The candidate fixes that add capacity to a saturated resource.
pub(super) fn relief(system: &System<'_>, resource: Resource) -> Vec<Cure> {
    match resource {
        Resource::Cpu(node) => nodes::capacity(system, node),
        Resource::Threads(node) => {
            let mut cures = nodes::capacity(system, node);
            cures.retain(|cure| cure.lab != "cpu-throttling");
            cures
        }
        Resource::Connections(route) => calls::larger(
            system,
            &system.call(route),
            ["connections", "size"],
            "connection-stampede",
        ),
        Resource::Bulkhead(route) => calls::larger(
            system,
            &system.call(route),
            ["bulkhead", "permits"],
            "bulkhead",
        ),
        Resource::Deliveries(_) => nodes::partitions(system),
    }
}

/// General-purpose lint rules. They produce many findings, which rarely fix a specific failure.
const GENERAL_RULES: [&str; 4] = ["no-timeout", "no-bulkhead", "no-breaker", "endless-queue"];

/// Returns the candidate fixes for a check that a run does not pass. `limit` is the exceeded latency threshold, in seconds. If a stress test injected
/// the fault, fixes for its symptoms come before general advice.
pub(super) fn candidates(
    system: &System<'_>,
    check: &Check,
    run: &Run,
    limit: Option<f64>,
    is_injected: bool,
) -> Vec<Cure> {
    let symptoms = Symptoms::of(system, run);
    let failures = || symptoms.failed.iter().take(MAX_SYMPTOMS);
    // Health checks are proposed later, after retries, because retries also save the requests that fail before detection.
    let mut advice = apply_rules(system);
    advice.retain(|advice| advice.rule != "no-health-check");
    let is_priority = |advice: &&Advice| {
        advice.rule == "deep-readiness" || !is_injected && !GENERAL_RULES.contains(&advice.rule)
    };
    let saturated = || symptoms.saturated.iter().take(MAX_SYMPTOMS).copied();
    let slowest = symptoms.slowest.map(|(node, _)| node);
    let mut cures = Vec::new();
    if check.is_about_data() {
        cures.extend(nodes::guarantees(system));
        cures.extend(failures().flat_map(|attempts| calls::longer_timeouts(system, run, attempts)));
        cures.extend(advice.iter().map(as_cure));
        cures.extend(nodes::switches(system, true));
        cures.extend(nodes::leases(system));
    }
    if check.id().starts_with("cost") {
        cures.extend(nodes::scale_in(system));
    }
    cures.extend(nodes::redundancy(system));
    cures.extend(advice.iter().filter(is_priority).map(as_cure));
    cures.extend(
        symptoms
            .pools
            .iter()
            .flat_map(|pool| relief(system, pool.resource)),
    );
    // Extra capacity hides many mistakes, so propose it early only for a node with high mean utilisation.
    let is_overloaded = |node: &u16| run.nodes[*node as usize].utilisation >= Some(0.8);
    cures.extend(
        saturated()
            .filter(is_overloaded)
            .flat_map(|node| nodes::capacity(system, node)),
    );
    cures.extend(failures().flat_map(|attempts| attempt_fixes(system, run, attempts, is_injected)));
    let suspects = || {
        slowest
            .into_iter()
            .chain(system.hit_by_faults())
            .take(MAX_SYMPTOMS)
    };
    let calls_to = |node: u16| system.calls().filter(move |call| call.to == node);
    let slow_calls = || suspects().flat_map(calls_to).filter(|_| limit.is_some());
    cures.extend(slow_calls().flat_map(|call| calls::for_latency(system, &call, limit)));
    cures.extend(saturated().flat_map(|node| nodes::capacity(system, node)));
    cures.extend(nodes::partitions(system));
    let switches = nodes::switches(system, false);
    let general_fixes = advice.iter().map(as_cure).chain(switches);
    // Load shedding drops requests and fallbacks degrade responses, so both follow the lossless fixes above.
    let shedding = saturated().filter_map(|node| nodes::load_shedding(system, node));
    let bad_calls = failures()
        .map(|attempts| system.call(attempts.route))
        .chain(slow_calls());
    let fallbacks = bad_calls.filter_map(|call| calls::fallback(system, &call, limit));
    if is_injected {
        cures.extend(fallbacks.chain(general_fixes));
    } else {
        cures.extend(general_fixes.chain(shedding).chain(fallbacks));
    }
    distinct(cures)
}

/// Candidate fixes for failed attempts. In a stress test, skipping broken connections comes first: writes are scored separately, so retrying only
/// reads is not enough.
fn attempt_fixes(
    system: &System<'_>,
    run: &Run,
    failed: &FailedAttempts,
    is_injected: bool,
) -> Vec<Cure> {
    let mut cures = calls::for_failures(system, run, failed);
    let position = if is_injected { 0 } else { cures.len() };
    cures.splice(position..position, calls::reconnection(system, failed));
    cures
}

fn as_cure(advice: &Advice) -> Cure {
    let remedy = format!("{} ({})", advice.remedy, advice.path);
    Cure::new(advice.lab, remedy, advice.fix.clone())
}

fn distinct(cures: Vec<Cure>) -> Vec<Cure> {
    let mut distinct: Vec<Cure> = Vec::new();
    for cure in cures {
        if distinct
            .iter()
            .all(|other| other.change.fix != cure.change.fix)
        {
            distinct.push(cure);
        }
    }
    distinct
}
