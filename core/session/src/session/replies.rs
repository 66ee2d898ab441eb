//! Turns stored runs into the session's responses.

use std::sync::Arc;

use netsplit_analysis::experiment::other_seeds::SeedFindings;
use netsplit_analysis::experiment::store::{StoredRun, View};
use netsplit_base::summary::{Summary, Verdict};

use netsplit_engine::plan::Plan;
use netsplit_engine::simulation::Simulation;
use netsplit_replay::figures;
use netsplit_replay::replay::Replay;
use netsplit_scenario::evaluation;

use super::{EarlyFrame, Response};

/// An early frame is worth drawing only if at least this many events remain: it costs a second figure index, and a second render of the page.
const MIN_REMAINING_EVENTS: f64 = 60_000.0;

/// No early frame is sent after this fraction of the run is simulated, because the full result will follow soon.
const EARLY_FRAME_MAX_PROGRESS: f64 = 0.7;

/// The replies to a run request: the figure, if the page shows it, and then the summary. `None` unless the run has a picture.
pub(super) fn result(
    run: u32,
    plan: &Plan,
    stored: &StoredRun,
    view: &View,
    seeds: &SeedFindings,
) -> Option<Vec<Response>> {
    let picture = stored.picture.as_ref()?;
    let mut summary = Box::new(stored.summary.clone()?);
    seeds.amend(&mut summary);
    add_inapplicable_verdicts(&mut summary);
    let mut replies = Vec::new();
    if picture.figure.is_some() && picture.view.figure == view.figure {
        let figure = picture.figure.clone().map(Box::new);
        replies.push(Response::Figure { run, names: figures::names(plan), figure });
    }
    replies.push(Response::Ran { run, summary, frame: picture.frame.clone() });
    Some(replies)
}

/// Adds a verdict for each check that an SLO requires but that does not apply to the scenario, so that the page can show the check's name.
fn add_inapplicable_verdicts(summary: &mut Summary) {
    for slo in &summary.objectives {
        let check = evaluation::verdicts()
            .find(|check| netsplit_base::result_names::names_verdict(&slo.want, check.id));
        if let Some(check) = check.filter(|check| summary.verdict(check.id).is_none()) {
            summary.verdicts.push(Verdict {
                id: check.id.to_owned(),
                name: check.name.to_owned(),
                holds: slo.holds,
                says: slo.says.clone(),
                evidence: None,
            });
        }
    }
}

/// The picture of an unfinished run, if its simulation has passed the cursor after `events` events and enough work remains.
pub(super) fn early_frame(
    run: u32,
    plan: &Arc<Plan>,
    (simulation, events): (&Simulation, u64),
    view: &View,
) -> Option<Response> {
    let progress = simulation.progress();
    let is_useful = progress * plan.duration.as_secs() > view.at.as_secs()
        && progress <= EARLY_FRAME_MAX_PROGRESS
        && events as f64 * (1.0 - progress) >= MIN_REMAINING_EVENTS * progress;
    let prefix = is_useful.then(|| Arc::new(simulation.snapshot()))?;
    let (frame, figure) = Replay::first_picture(plan, &prefix, view.at, &view.figure);
    let topology = plan.shape.topology.clone();
    Some(Response::EarlyFrame(Box::new(EarlyFrame { run, topology, frame, figure })))
}
