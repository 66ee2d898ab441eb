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
use super::tasks::SurveyTask;
use crate::executor::{Executor, map};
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

/// The regressions of each cell, against an equally long run of its incident on the unchanged design.
async fn regressions(
    cells: Vec<(Cell, &Incident)>,
    [old, new]: [&Survey; 2],
    executor: &dyn Executor,
) -> Vec<Vec<Regression>> {
    let (mut affected, mut tasks) = (Vec::new(), Vec::new());
    for (cell, incident) in cells {
        let incident = Incident { timing: cell.incident.timing, ..incident.clone() };
        if incident != cell.incident || !cell.activity.is_unaffected(&new.plan, &old.plan) {
            tasks.push(SurveyTask::CellOnSeed(incident, cell.seed));
            affected.push(cell);
        }
    }
    let pairs = affected.iter().zip(old.cells(tasks, executor).await);
    pairs.map(|(cell, before)| cell.regressions(&before.record())).collect()
}

/// The harm to data in the hangs that `old` sits out, but that `new` answers with a failover.
pub(super) async fn in_brief_hangs(
    [old, new]: [&Survey; 2],
    executor: &dyn Executor,
) -> Vec<Regression> {
    let hangs = brief_hangs(old.design(), new.design());
    let changed = |hang: &Incident| Incident { timing: hang.timing, ..same_incident(new, hang) };
    let tasks = hangs.iter().map(changed).map(SurveyTask::Cell).collect();
    let mut cells: Vec<_> = hangs.iter().zip(new.cells(tasks, executor).await).collect();
    cells.retain(|(_, cell)| cell.state > State::Fails);
    let tasks = cells.iter().map(|(hang, _)| SurveyTask::Cell((*hang).clone())).collect();
    let harm = |((hang, cell), before): (&(&Incident, Cell), Cell)| {
        let length = Quantity::exact(hang.timing.length);
        let condition = sentence![changed(hang).condition(), "for", length];
        let regressions = cell.regressions_if(&condition, &before.record());
        regressions.into_iter().find(|it| it.state > State::Fails)
    };
    cells.iter().zip(old.cells(tasks, executor).await).filter_map(harm).collect()
}

/// The failures or the harm to data that a change adds to the rows of these nodes; `None` if it adds none.
pub(crate) async fn cost_in_rows(
    designs: [&Document; 2],
    nodes: &[&str],
    seed: u32,
    simulator: &Simulator<'_>,
) -> Option<Sentence> {
    let recordings = simulator.recordings();
    let survey = |side: usize| Survey::for_comparison(designs[side], seed, &recordings);
    let [Some(old), Some(new)] = &map(simulator.executor, 2, &survey)[..] else {
        return None;
    };
    let is_changed = |incident: &&Incident| matches!(&incident.key.part, Part::Node(key) if nodes.contains(&key.as_str()));
    let incidents: Vec<_> = old.incidents().iter().filter(is_changed).collect();
    let (surveys, executor) = ([old, new], simulator.executor);
    let task = |it: &&Incident| SurveyTask::CellOnSeed(same_incident(new, it), seed);
    let cells = new.cells(incidents.iter().map(task).collect(), executor).await;
    let mut cells: Vec<_> = cells.into_iter().zip(incidents).collect();
    cells.retain(|(cell, _)| cell.state >= State::Fails);
    let mut worse = in_brief_hangs(surveys, executor).await;
    for found in regressions(cells, surveys, executor).await {
        worse.extend(found.into_iter().find(Regression::is_severe));
    }
    sort::by_key(&mut worse, |it| std::cmp::Reverse(it.state));
    regression_cost(&worse)
}

/// True if a change makes a cell worse on the first seed. Requests that fail instead of stalling are no worse off.
pub(crate) async fn worsens_cell(
    designs: [&Document; 2],
    key: &CellKey,
    simulator: &Simulator<'_>,
) -> Option<bool> {
    let recordings = simulator.recordings();
    let [old, new] = designs.map(|it| Survey::for_comparison(it, DEFAULT_SEED, &recordings));
    let (old, new) = old.zip(new)?;
    let incident = incident_of(old.design(), key)?;
    let after = new.cell_on_seed(&same_incident(&new, &incident), DEFAULT_SEED);
    let found = regressions(vec![(after, &incident)], [&old, &new], simulator.executor).await;
    Some(found.iter().flatten().any(|it| !it.is_trade))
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
