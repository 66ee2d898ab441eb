//! Turns the responses of the workers into messages.

use netsplit_session::session::Response;
use netsplit_session::session::curves::Curve;

use super::State;
use super::link::LinkedRuns;
use super::message::{
    AddressMessage, ComparisonMessage, EditsMessage, Effects, FiguresMessage, FindingsMessage,
    InspectorMessage, Message, PanelMessage, PlaybackMessage, RunsMessage, SlidersMessage, effects,
};
use crate::ui::shared::Shared;
use crate::workers::session::RunResult;

pub(super) fn for_run(state: &State, result: RunResult) -> Effects {
    if state.comparison.is_fetching(result.run, &state.runs) {
        effects![ComparisonMessage::Fetched(Some(result))]
    } else {
        effects![RunsMessage::Completed(result)]
    }
}

/// Converts a worker response to messages, dropping frames and details that do not belong to the displayed run.
pub(super) fn for_response(state: &State, response: Response) -> Effects {
    let shown_run = state.runs.shown_id();
    let detail_effects = |run, message: Message| {
        let mut effects = effects![RunsMessage::DetailsArrived(run)];
        effects.extend((run == shown_run).then_some(message));
        effects
    };
    match response {
        Response::EarlyFrame(early) if state.comparison.is_fetching(early.run, &state.runs) => {
            Effects::new()
        }
        Response::Figure { run, .. } if state.comparison.is_fetching(run, &state.runs) => {
            Effects::new()
        }
        Response::Refused { run, .. } if state.comparison.is_fetching(run, &state.runs) => {
            effects![ComparisonMessage::Fetched(None)]
        }
        Response::EarlyFrame(early) => effects![RunsMessage::EarlyFrame(early)],
        Response::Refused { issues, .. } => effects![RunsMessage::Refused(issues)],
        Response::Frames { run, frames } if run == shown_run => {
            effects![PlaybackMessage::Frames(frames)]
        }
        Response::Stepped { run, frame, says } if run == shown_run => {
            effects![PlaybackMessage::Stepped(Shared::new(frame), says)]
        }
        Response::Log { run, lines } => detail_effects(run, PanelMessage::Log(lines).into()),
        Response::Inspected { run, node, state_tables, .. } => {
            detail_effects(run, InspectorMessage::Tables(node, state_tables).into())
        }
        Response::Operations { run, operations } => {
            detail_effects(run, PanelMessage::Operations(Shared::new(operations)).into())
        }
        Response::SpaceTime { run, diagram } => {
            detail_effects(run, PanelMessage::SpaceTime(Shared::new(diagram)).into())
        }
        Response::Explained { run, explanation } => {
            effects![PanelMessage::Breakdown(run, Shared::new(*explanation))]
        }
        Response::Figure { run, names, figure } => {
            effects![FiguresMessage(run, names, figure)]
        }
        Response::Point { run, control, text, point } => {
            effects![SlidersMessage::Points(run, Curve { control, points: vec![(text, point)] })]
        }
        Response::Found(finding) => effects![FindingsMessage::Received(Shared::new(*finding))],
        Response::Drafted(draft) => effects![FindingsMessage::Drafted(Shared::new(*draft))],
        Response::Settled(run, findings) => effects![RunsMessage::Settled(run, findings)],
        Response::Reviewed(run, review) => effects![RunsMessage::Reviewed(run, review)],
        Response::Amended(amended) => effects![EditsMessage::Amended(amended)],
        Response::Linked { run, stem: Some(stem) } => {
            effects![AddressMessage::Encoded(run, stem, LinkedRuns::of(state))]
        }
        Response::Linked { .. }
        | Response::Ran { .. }
        | Response::Frames { .. }
        | Response::Stepped { .. }
        | Response::Checkpoint(_)
        | Response::Delegate(..)
        | Response::Measured(..)
        | Response::Written { .. } => Effects::new(),
    }
}
