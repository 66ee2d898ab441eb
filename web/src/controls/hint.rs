//! Chooses the slider positions that the worker runs speculatively.

use netsplit_session::session::EditCommand;
use netsplit_session::session::curves::coarse_scale;
use netsplit_session::session::prefetch::{CurveQuery, Prefetch};

use crate::store::{ActiveSlider, State};
use netsplit_session::screen::target::Target;

/// The number of positions that are prefetched for a slider in Explore.
const PANEL_POSITIONS: usize = 48;
/// The number of positions whose pictures are prefetched for a slider on the stage. Other positions are only points of its curve.
const STAGE_POSITIONS: usize = 3;

/// The budget of simulated events for a slider's curve.
const CURVE_EVENT_BUDGET: u64 = 3_000_000;

/// The minimum number of points in a curve. Fewer points would be misleading.
const MIN_POINTS: usize = 5;

impl ActiveSlider {
    /// Returns up to `count` moves to nearby positions, most likely first.
    fn likely_moves(&self, count: usize) -> Vec<EditCommand> {
        let positions = positions_by_likelihood(self.position, self.scale.last(), self.last_move);
        let text = |position| self.kind.print(self.scale.value(position));
        let change = |position| EditCommand::Set(self.name.clone(), text(position));
        positions.take(count).map(change).collect()
    }
}

/// Returns every position in `0..=last` except `position`, most likely next position first.
///
/// For a stationary slider, the two directions alternate. After a move, the same move comes first, followed by three positions ahead for each one
/// behind.
fn positions_by_likelihood(position: u32, last: u32, last_move: i64) -> impl Iterator<Item = u32> {
    let (direction, steps_ahead) = if last_move == 0 { (1, 1) } else { (last_move.signum(), 3) };
    let outward_offsets = (0..i64::from(last)).flat_map(move |round| {
        let forwards = (1..=steps_ahead).map(move |step| (round * steps_ahead + step) * direction);
        forwards.chain([-(round + 1) * direction])
    });
    let repeated_move = (last_move != 0).then_some(last_move);
    let offsets =
        repeated_move.into_iter().chain(outward_offsets.filter(move |offset| *offset != last_move));
    offsets
        .filter_map(move |offset| u32::try_from(i64::from(position) + offset).ok())
        .filter(move |neighbour| *neighbour <= last)
}

/// Builds the worker's prefetch hint, with at most `limit` positions. Prefetches nothing if the page is off screen or the scenario is expensive.
pub(crate) fn prefetch_hint(state: &State, is_visible: bool, limit: usize) -> Prefetch {
    let wants_early_frame = is_visible && state.runs.summary().is_some();
    let run = (wants_early_frame && !state.runs.is_heavy())
        .then(|| (state.design().scenario(), state.seed()));
    let changes = run.iter().flat_map(|_| likely_changes(state)).take(limit).collect();
    let view = state.picture_at(state.playback.result_time());
    Prefetch { wants_early_frame, view, run, changes, ..Prefetch::default() }
}

/// Returns the active slider's nearest positions, and after the user's first action the lesson step's target.
fn likely_changes(state: &State) -> Vec<EditCommand> {
    let active = state.sliders.active();
    let mut changes = active.map_or_else(Vec::new, |slider| {
        let is_in_panel = state.layout.section().is_some()
            && state.sliders().shown().iter().all(|control| control.name != slider.name);
        slider.likely_moves(if is_in_panel { PANEL_POSITIONS } else { STAGE_POSITIONS })
    });
    if let Some(Target::Control(control)) =
        state.pending_target().filter(|_| state.layout.has_acted())
    {
        changes.push(EditCommand::Set(control.name, control.text));
    }
    changes
}

/// Returns the points that the stage's one curve lacks, from coarse to fine.
pub(crate) fn wanted_points(state: &State) -> CurveQuery {
    let run = state.runs.newest_id();
    let slider = state.slider_in_use().unwrap_or_default();
    let metrics = state.shown_metrics();
    let is_known = |text: &str| {
        let point = state.sliders.point(&slider, text);
        point.is_some_and(|point| metrics.iter().all(|metric| point.metric(&metric.id).is_some()))
    };
    CurveQuery { run, changes: missing_points(state, &is_known).unwrap_or_default() }
}

/// The positions of the slider in use whose value is not known.
pub(crate) fn missing_points(
    state: &State,
    is_known: &dyn Fn(&str) -> bool,
) -> Option<Vec<EditCommand>> {
    let max_points = (CURVE_EVENT_BUDGET / state.runs.event_count().max(1)) as usize;
    let is_wanted = state.layout.has_acted() || state.sliders.active().is_some();
    let name = state.slider_in_use().filter(|_| is_wanted && max_points >= MIN_POINTS)?;
    let controls = state.sliders().shown();
    let control = controls.iter().find(|control| control.name == name)?;
    let (kind, scale) = coarse_scale(state.design(), control)?;
    let mut changes = Vec::new();
    for position in scale.coarse_first().into_iter().take(max_points) {
        let text = kind.print(scale.value(position));
        if !is_known(&text) {
            changes.push(EditCommand::Set(name.clone(), text));
        }
    }
    Some(changes)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn first_neighbours(position: u32, last_move: i64) -> Vec<u32> {
        positions_by_likelihood(position, 100, last_move).take(6).collect()
    }

    #[test]
    fn a_slider_at_rest_alternates_directions() {
        assert_eq!(first_neighbours(50, 0), [51, 49, 52, 48, 53, 47]);
        assert_eq!(first_neighbours(100, 0), [99, 98, 97, 96, 95, 94]);
    }

    #[test]
    fn a_moving_slider_prefers_its_direction() {
        assert_eq!(first_neighbours(50, 1), [51, 52, 53, 49, 54, 55]);
        assert_eq!(first_neighbours(50, -10), [40, 49, 48, 47, 51, 46]);
        assert_eq!(first_neighbours(1, -1), [0, 2, 3, 4, 5, 6]);
    }

    #[test]
    fn every_other_position_comes_once() {
        for position in 0..=7 {
            for last_move in -7..=7 {
                let mut positions: Vec<_> =
                    positions_by_likelihood(position, 7, last_move).collect();
                positions.push(position);
                positions.sort_unstable();
                assert_eq!(positions, [0, 1, 2, 3, 4, 5, 6, 7], "{position}, {last_move}");
            }
        }
    }
}
