//! Runs the same incidents on a changed design, to find what the change makes worse.

use netsplit_base::sort;
use netsplit_labs::link::DEFAULT_SEED;
use netsplit_scenario::scenario::Document;
use netsplit_scenario::sentence;
use netsplit_scenario::sentence::{Quantity, Sentence};

use super::cell::{Cell, State};
use super::comparison::Regression;
use super::incident::{CellKey, Incident, Part, brief_hangs, incident_of};
use super::survey::Survey;
use crate::executor::{map, map_in_memory};
use crate::guidance::Simulator;

/// The same incident in a changed design, unless that needs a longer one.
pub(super) fn same_incident(changed: &Survey, old: &Incident) -> Incident {
    let new = changed.incident(&old.key).unwrap_or(old);
    let timing = if new.timing.length > old.timing.length { new.timing } else { old.timing };
    Incident { timing, ..new.clone() }
}

/// True if a cell of `old` is certain to be the same in `new`.
pub(super) fn is_unaffected(cell: &Cell, [old, new]: [&Survey; 2]) -> bool {
    same_incident(new, &cell.incident) == cell.incident
        && cell.activity.is_unaffected(&old.plan, &new.plan)
}

/// What is worse in a cell than in an equally long run of `incident` on the unchanged design.
fn regressions(cell: &Cell, [old, new]: [&Survey; 2], incident: &Incident) -> Vec<Regression> {
    let incident = Incident { timing: cell.incident.timing, ..incident.clone() };
    if incident == cell.incident && cell.activity.is_unaffected(&new.plan, &old.plan) {
        return Vec::new();
    }
    cell.regressions(&old.cell_on_seed(&incident, cell.seed).record())
}

/// The harm to data in the hangs that `old` sits out, but that `new` answers with a failover.
pub(super) fn in_brief_hangs(old: &Survey, new: &Survey) -> Vec<Regression> {
    let mut found = Vec::new();
    for hang in brief_hangs(old.design(), new.design()) {
        let changed = Incident { timing: hang.timing, ..same_incident(new, &hang) };
        let condition = sentence![changed.condition(), "for", Quantity::exact(hang.timing.length)];
        let cell = new.cell(&changed);
        if cell.state > State::Fails {
            let regressions = cell.regressions_if(&condition, &old.cell(&hang).record());
            found.extend(regressions.into_iter().find(|it| it.state > State::Fails));
        }
    }
    found
}

/// The failures or the harm to data that a change adds to the rows of these nodes; `None` if it adds none.
pub(crate) fn cost_in_rows(
    designs: [&Document; 2],
    nodes: &[&str],
    seed: u32,
    simulator: &Simulator<'_>,
) -> Option<Sentence> {
    let recordings = simulator.recordings();
    let survey = |side: usize| Survey::for_comparison(designs[side], seed, &recordings);
    let [Some(old), Some(new)] = &map_in_memory(simulator.executor, 2, &survey)[..] else {
        return None;
    };
    let is_changed = |incident: &&Incident| matches!(&incident.key.part, Part::Node(key) if nodes.contains(&key.as_str()));
    let incidents: Vec<_> = old.incidents().iter().filter(is_changed).collect();
    let retest = |index: usize| {
        let Some(incident) = index.checked_sub(1).map(|index| incidents[index]) else {
            return in_brief_hangs(old, new);
        };
        let cell = new.cell_on_seed(&same_incident(new, incident), seed);
        let found = (cell.state >= State::Fails).then(|| regressions(&cell, [old, new], incident));
        found.into_iter().flatten().filter(Regression::is_severe).take(1).collect()
    };
    let mut worse = map(simulator.executor, incidents.len() + 1, &retest).concat();
    sort::by_key(&mut worse, |it| std::cmp::Reverse(it.state));
    regression_cost(&worse)
}

/// True if a change makes a cell worse on the first seed. Requests that fail instead of stalling are no worse off.
pub(crate) fn worsens_cell(
    designs: [&Document; 2],
    key: &CellKey,
    simulator: &Simulator<'_>,
) -> Option<bool> {
    let recordings = simulator.recordings();
    let [old, new] = designs.map(|it| Survey::for_comparison(it, DEFAULT_SEED, &recordings));
    let (old, new) = old.zip(new)?;
    let incident = incident_of(old.design(), key)?;
    let after = new.cell_on_seed(&same_incident(&new, &incident), DEFAULT_SEED);
    Some(regressions(&after, [&old, &new], &incident).iter().any(|it| !it.is_trade))
}

/// States the first regression, and counts those like it.
pub(super) fn regression_cost(regressions: &[Regression]) -> Option<Sentence> {
    let (worst, others) = regressions.split_first()?;
    let count = others.iter().filter(|other| other.is_trade == worst.is_trade).count();
    let others = (count > 0).then(|| {
        let verb = match (worst.is_trade, count) {
            (true, 1) => "changes likewise",
            (true, _) => "change likewise",
            (false, 1) => "gets worse",
            (false, _) => "get worse",
        };
        sentence![";", Quantity::count(count as u64, "more failure"), verb]
    });
    Some(sentence![worst.text, others].stop())
}
