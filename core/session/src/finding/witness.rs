//! Picks the occurrence of a cause that a figure shows best.

use netsplit_base::sort;
use netsplit_base::time::Instant;
use netsplit_engine::recording::Recording;
use netsplit_replay::figures::cursor::{Focus, Query};
use netsplit_replay::figures::drawing::{self, Style};
use netsplit_replay::figures::episode::Episode;
use netsplit_replay::replay::Replay;
use netsplit_scenario::cause::Witness;
use netsplit_scenario::scenario::DIAGRAM;

use super::clip::{Clip, ClipTiming, episode_time_range};

/// The maximum number of occurrences to try, and of misleading ones to draw. The request figure reruns the simulation for each.
const MAX_OCCURRENCES_TRIED: usize = 60;
const MAX_MISLEADING_EPISODES: usize = 6;

/// A figure of the run on screen, with the times that its loop must respect.
pub(super) struct WitnessPicker<'a> {
    pub replay: &'a Replay,
    pub figure: &'a str,
    pub timing: &'a ClipTiming<'a>,
}

/// The request of a witness in this run. The witness may come from a run with other arrivals, and then only its time counts.
pub(super) fn focus_of(recording: &Recording, witness: Witness, is_from_other_run: bool) -> Focus {
    let same_request = witness.request.and_then(|request| Focus::request(recording, request));
    let is_near =
        |focus: &Focus| focus.at <= witness.at && (witness.at - focus.at).0 < recording.end.0 / 4;
    let by_time = Focus { at: witness.at, request: witness.request };
    same_request
        .filter(|focus| !is_from_other_run || is_near(focus))
        .unwrap_or_else(|| by_time.within(recording))
}

impl WitnessPicker<'_> {
    pub(super) fn episode(&self, focus: Focus) -> Option<Episode> {
        if self.figure == DIAGRAM {
            return Some(Episode::at(focus, focus.at));
        }
        self.replay.episode(self.figure, focus).filter(|episode| {
            !episode.is_excerpt || self.timing.can_show(episode_time_range(episode))
        })
    }

    /// The loop of the clearest occurrence near the stated time. An operation whose callout has the `wrong` colour is a last resort.
    pub(super) fn best_clip(
        &self,
        mut occurrences: Vec<(Focus, Instant)>,
        wrong: Option<Style>,
    ) -> Option<Clip> {
        let requests = &self.replay.recording().operations;
        let time_range_of = |&(focus, observed): &(Focus, Instant)| {
            let completed = focus.request.map_or(observed, |id| requests[id as usize].completed);
            (focus.at.as_secs(), completed.max(observed).as_secs())
        };
        sort::by_key(&mut occurrences, |occurrence @ (focus, observed)| {
            // For a fixed cause, rank requests by their times in the earlier run, so that both runs show the same request.
            let times = match wrong {
                Some(Style::Bad) => (focus.at.as_secs(), observed.as_secs()),
                _ => time_range_of(occurrence),
            };
            (
                !self.timing.can_show(time_range_of(occurrence)),
                self.timing.distance_from_ideal(times),
            )
        });
        let mut ranked_episodes: Vec<((bool, bool, u64), Episode, Instant)> = Vec::new();
        let mut misses = 0;
        for occurrence @ &(focus, observed) in occurrences.iter().take(MAX_OCCURRENCES_TRIED) {
            // A transaction may stay open long after its request has ended.
            let is_admitted = self.timing.can_show(time_range_of(occurrence));
            misses += usize::from(!is_admitted);
            if let Some(episode) =
                self.episode(focus).filter(|episode| is_admitted || episode.is_excerpt)
            {
                let is_truncated =
                    self.timing.start.is_some_and(|start| episode_time_range(&episode).0 < start);
                // Drawing is slow, so it is skipped for an occurrence that cannot win.
                let may_win = ranked_episodes
                    .iter()
                    .all(|(rank, ..)| *rank > (false, is_truncated, episode.clutter));
                let is_misleading = may_win
                    && episode.is_excerpt
                    && wrong.is_some()
                    && self.callout_style(episode.focus, episode.still) == wrong;
                let rank = (is_misleading, is_truncated, episode.clutter);
                // A figure that grades its clutter finely is cheap to draw, and worth a longer search.
                misses += usize::from(is_admitted && episode.clutter <= 1);
                ranked_episodes.push((rank, episode, observed));
                if rank == (false, false, 0) {
                    break;
                }
            }
            if misses >= MAX_MISLEADING_EPISODES {
                break;
            }
        }
        let (_, episode, observed) = ranked_episodes.iter().min_by_key(|&&(rank, _, _)| rank)?;
        let mut clip = self.timing.clip_for_episode(episode, *observed);
        if wrong == Some(Style::Good) && !episode.is_excerpt {
            let (_, harmed_at) = time_range_of(&(episode.focus, *observed));
            self.move_still_to_harm(&mut clip, episode.focus, harmed_at);
        }
        Some(clip)
    }

    /// Replaces a still in which all is well by the instant of the witness's harm, if the loop shows that harm.
    fn move_still_to_harm(&self, clip: &mut Clip, focus: Focus, harmed_at: f64) {
        let style_at = |at| self.callout_style(focus, Instant::from_secs(at));
        if (clip.range.0..=clip.range.1).contains(&harmed_at)
            && matches!(style_at(clip.still), Some(Style::Good | Style::Plain))
            && style_at(harmed_at) == Some(Style::Bad)
        {
            clip.still = harmed_at;
        }
    }

    fn callout_style(&self, focus: Focus, at: Instant) -> Option<Style> {
        let query = Query::following(self.figure, Some(focus));
        let figure = self.replay.figure_for(&query, at)?;
        Some(drawing::of(&figure).callout.style)
    }

    /// The loop for a screen without a cause: whatever the figure shows at the stated time.
    pub(super) fn default_clip(&self) -> Clip {
        let at = Instant::from_secs(self.timing.moment);
        let recording = self.replay.recording();
        let first_request =
            recording.operations.partition_point(|request| request.arrived < at) as u32;
        let requests = (first_request..)
            .take(MAX_OCCURRENCES_TRIED)
            .filter_map(|request| Focus::request(recording, request));
        let mut candidates = [Focus::instant(at)].into_iter().chain(requests);
        let episode = candidates
            .find_map(|focus| self.episode(focus))
            .filter(|episode| !episode.pace.is_empty());
        episode.map_or_else(
            || self.timing.clip_without_witness(),
            |episode| self.timing.clip_for_episode(&episode, at),
        )
    }
}
