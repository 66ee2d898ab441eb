//! Resolves the settings after each `set` fault.

use std::sync::Arc;

use netsplit_base::params::{Field, Issue, Issues, Path, shorten};
use netsplit_base::sort;
use netsplit_base::time::Instant;
use netsplit_engine::plan::{Change, Settings, Shape};

use super::faults::sets_replica_count;
use crate::node_kinds::contract::Tables;
use crate::scenario::{self, Document, Fault, FaultKind, Scenario, Set};

/// The maximum number of bytes that all `set` faults together may parse. Each fault parses and resolves the whole scenario again.
const MAX_REPARSED_BYTES: usize = 20_000_000;

/// The number of bytes that each link profile counts towards `MAX_REPARSED_BYTES`.
const BYTES_PER_PROFILE: usize = 100;

/// The `set` faults in time order, each with its index.
fn sorted_set_faults(scenario: &Scenario) -> Vec<(usize, &Fault, &Set)> {
    let faults = scenario.faults.iter().enumerate();
    let sets = faults.filter_map(|(index, fault)| match &fault.kind {
        FaultKind::Set(set) if fault.is_enabled() && !sets_replica_count(scenario, fault) => {
            Some((index, fault, set))
        }
        _ => None,
    });
    let mut sets: Vec<_> = sets.collect();
    sort::by_key(&mut sets, |(_, fault, _)| fault.at());
    sets
}

/// Applies `set` interventions, if there are any.
pub(super) fn apply_set_faults(
    scenario: &Scenario,
    shape: &Shape,
    settings: (&mut Vec<Arc<Settings>>, &mut Tables),
    changes: &mut Vec<(Instant, Change)>,
    issues: &mut Issues,
) {
    let sets = sorted_set_faults(scenario);
    if !sets.is_empty() {
        apply_cumulatively(scenario, shape, sets, settings, changes, issues);
    }
}

/// Applies `set` interventions cumulatively, in time order.
fn apply_cumulatively(
    scenario: &Scenario,
    shape: &Shape,
    sets: Vec<(usize, &Fault, &Set)>,
    (settings, tables): (&mut Vec<Arc<Settings>>, &mut Tables),
    changes: &mut Vec<(Instant, Change)>,
    issues: &mut Issues,
) {
    let mut live_scenario = LiveScenario::new(scenario);
    if let Err(problem) = live_scenario.check_parse_limit(sets.len(), shape) {
        return issues.add(&Path::root().child("faults"), problem);
    }
    for (index, fault, set) in sets {
        let path = fault.path(index);
        match live_scenario.apply_set(set, shape, tables) {
            Ok(new_settings) => {
                settings.push(Arc::new(new_settings));
                let change = Change::Settings(index as u32, settings.len() as u32 - 1);
                changes.push((Instant::ZERO + fault.at(), change));
            }
            Err(problems) => {
                for issue in problems.0 {
                    issues.add(&path.child("set"), issue.to_string());
                }
            }
        }
    }
}

/// The parts of a scenario that determine its settings, with the `set` faults so far applied.
struct LiveScenario(Document);

impl LiveScenario {
    /// Copies the parts of a scenario that a `set` can change.
    fn new(scenario: &Scenario) -> Self {
        Self(Document::with_all_defaults(Scenario {
            controls: Vec::new(),
            objectives: Vec::new(),
            claims: Vec::new(),
            story: crate::scenario::defaults(),
            faults: Vec::new(),
            ..scenario.clone()
        }))
    }

    /// Rejects a number of `set` faults that would exceed the parsing limit.
    fn check_parse_limit(&self, sets: usize, shape: &Shape) -> Result<(), String> {
        let bytes_per_set = self.0.text().len() + shape.distances.len() * BYTES_PER_PROFILE;
        if sets * bytes_per_set <= MAX_REPARSED_BYTES {
            return Ok(());
        }
        let max_sets = MAX_REPARSED_BYTES / bytes_per_set;
        Err(format!(
            "expected at most {max_sets} parameter changes (`set` faults) in a scenario of this size, found {sets}"
        ))
    }

    /// Applies one `set` fault. A rejected change leaves the scenario unchanged.
    fn apply_set(
        &mut self,
        set: &Set,
        shape: &Shape,
        tables: &mut Tables,
    ) -> Result<Settings, Issues> {
        let old_scenario = self.0.scenario()?;
        check_path(&old_scenario, &set.path)?;
        let mut new_document = self.0.clone();
        new_document.set(&set.path, set.value.clone())?;
        let new_scenario = new_document.scenario()?;
        let mut issues = Issues::default();
        super::check::check(&new_scenario, &mut issues);
        issues.or(())?;
        // Links are fixed during a run, so a handler cannot change its callees.
        if super::calls::all(&new_scenario) != super::calls::all(&old_scenario) {
            let problem = "calls between nodes cannot be added or removed during a run";
            return Err(issue_at(&set.path, problem).into());
        }
        let mut workloads = old_scenario.workload.values();
        if new_scenario.global.load != old_scenario.global.load
            && workloads.any(|workload| matches!(workload, scenario::Workload::Closed(_)))
        {
            let problem = "the user count of a closed-loop workload cannot change during a run; change its think time instead";
            return Err(issue_at(&set.path, problem).into());
        }
        let settings = super::settings::resolve(&new_scenario, shape, tables)?;
        self.0 = new_document;
        Ok(settings)
    }
}

/// Rejects a path unless it names a parameter that may change during a run.
pub(super) fn check_path(scenario: &Scenario, path: &str) -> Result<(), Issue> {
    let param = scenario.find(&path.split('.').collect::<Vec<_>>());
    let section = path.split('.').next().unwrap_or_default();
    match param {
        None => Err(issue_at(path, &crate::scenario::unknown_path_error(scenario, path))),
        Some(param)
            if !param.live
                || !["nodes", "calls", "network", "workload", "global"].contains(&section) =>
        {
            let problem = "this parameter cannot change during a run";
            Err(issue_at(path, problem))
        }
        Some(_) => Ok(()),
    }
}

fn issue_at(path: &str, problem: &str) -> Issue {
    Issue::new(shorten(path), problem)
}
