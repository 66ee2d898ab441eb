//! Resolves the settings after each `set` fault.

use std::sync::Arc;

use netsplit_base::params::{Field, Issue, Issues, Path, shorten};
use netsplit_base::sort;
use netsplit_base::time::Instant;
use netsplit_engine::plan::{Change, Settings, Shape};

use super::faults::scales;
use crate::node_kinds::contract::Tables;
use crate::scenario::{self, Document, Fault, FaultKind, Scenario, Set};

/// The maximum bytes that all `set` faults may parse in total. Each one resolves the whole scenario again.
const MAX_REPARSED_BYTES: usize = 20_000_000;

/// The bytes that each link profile counts towards that limit.
const BYTES_PER_PROFILE: usize = 100;

/// The `set` faults in time order, each with its index.
fn sets(scenario: &Scenario) -> Vec<(usize, &Fault, &Set)> {
    let faults = scenario.faults.iter().enumerate();
    let sets = faults.filter_map(|(index, fault)| match &fault.kind {
        FaultKind::Set(set) if fault.is_enabled() && !scales(scenario, fault) => {
            Some((index, fault, set))
        }
        _ => None,
    });
    let mut sets: Vec<_> = sets.collect();
    sort::by_key(&mut sets, |(_, fault, _)| fault.at());
    sets
}

/// Applies `set` interventions, if there are any.
pub(super) fn add_sets(
    scenario: &Scenario,
    shape: &Shape,
    settings: (&mut Vec<Arc<Settings>>, &mut Tables),
    changes: &mut Vec<(Instant, Change)>,
    issues: &mut Issues,
) {
    let sets = sets(scenario);
    if !sets.is_empty() {
        add_settings(scenario, shape, sets, settings, changes, issues);
    }
}

/// Applies `set` interventions, each on top of those before it.
fn add_settings(
    scenario: &Scenario,
    shape: &Shape,
    sets: Vec<(usize, &Fault, &Set)>,
    (settings, tables): (&mut Vec<Arc<Settings>>, &mut Tables),
    changes: &mut Vec<(Instant, Change)>,
    issues: &mut Issues,
) {
    let mut base = LiveScenario::new(scenario);
    if let Err(problem) = base.check_budget(sets.len(), shape) {
        return issues.add(&Path::root().child("faults"), problem);
    }
    for (index, fault, set) in sets {
        let path = fault.path(index);
        match base.change(set, shape, tables) {
            Ok(next) => {
                settings.push(Arc::new(next));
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
        Self(Document::of(Scenario {
            faults: Vec::new(),
            controls: Vec::new(),
            objectives: Vec::new(),
            claims: Vec::new(),
            story: crate::scenario::defaults(),
            ..scenario.clone()
        }))
    }

    /// Rejects a number of `set` faults that would exceed the parsing limit.
    fn check_budget(&self, sets: usize, shape: &Shape) -> Result<(), String> {
        let bytes_per_set = self.0.text().len() + shape.distances.len() * BYTES_PER_PROFILE;
        if sets * bytes_per_set <= MAX_REPARSED_BYTES {
            return Ok(());
        }
        let allowed = MAX_REPARSED_BYTES / bytes_per_set;
        Err(format!(
            "expected at most {allowed} parameter changes (`set` faults) in a scenario of this size, found {sets}"
        ))
    }

    /// Applies one `set` fault. A rejected change leaves the scenario unchanged.
    fn change(
        &mut self,
        set: &Set,
        shape: &Shape,
        tables: &mut Tables,
    ) -> Result<Settings, Issues> {
        let now = self.0.scenario()?;
        check_path(&now, &set.path)?;
        let mut changed = self.0.clone();
        changed.set(&set.path, set.value.clone())?;
        let next = changed.scenario()?;
        let mut issues = Issues::default();
        super::check::check(&next, &mut issues);
        issues.or(())?;
        // Links are fixed during a run, so a handler cannot change its callees.
        if super::calls::all(&next) != super::calls::all(&now) {
            let problem = "calls between nodes cannot be added or removed during a run";
            return Err(refused(&set.path, problem).into());
        }
        let mut workloads = now.workload.values();
        if next.global.load != now.global.load
            && workloads.any(|workload| matches!(workload, scenario::Workload::Closed(_)))
        {
            let problem = "the user count of a closed-loop workload cannot change during a run; change its think time instead";
            return Err(refused(&set.path, problem).into());
        }
        let settings = super::settings::resolve(&next, shape, tables)?;
        self.0 = changed;
        Ok(settings)
    }
}

/// Rejects a path unless it names a parameter that may change during a run.
pub(super) fn check_path(scenario: &Scenario, path: &str) -> Result<(), Issue> {
    let param = scenario.find(&path.split('.').collect::<Vec<_>>());
    let part = path.split('.').next().unwrap_or_default();
    match param {
        None => Err(refused(
            path,
            &crate::scenario::unknown_path(scenario, path),
        )),
        Some(param)
            if !param.live
                || !["nodes", "calls", "network", "workload", "global"].contains(&part) =>
        {
            let problem = "this parameter cannot change during a run";
            Err(refused(path, problem))
        }
        Some(_) => Ok(()),
    }
}

fn refused(path: &str, problem: &str) -> Issue {
    Issue {
        path: shorten(path),
        problem: problem.to_owned(),
    }
}
