//! How operations end, and the first operation whose ending a change has moved.

use netsplit_analysis::diagnosis::{Attribution, Profile};
use netsplit_base::sort;
use netsplit_engine::observer::EvaluationContext;
use netsplit_engine::plan::Plan;
use netsplit_replay::figures::cursor::Focus;
use netsplit_replay::figures::episode::{Ending, Episode, FinalState};
use netsplit_replay::figures::example::Example;
use netsplit_replay::replay::Replay;
use netsplit_scenario::evaluation::stores::stale_causes::stale_reads;

use super::clip::episode_time_range;
use super::witness::WitnessPicker;

/// An example whose times change by less than this factor looks the same.
const VISIBLE_FACTOR: f64 = 1.05;

/// Where no outcome changes, an operation counts as affected if its duration changes by this factor.
const CLEAR_FACTOR: f64 = 2.0;

/// The maximum number of affected operations that a figure tries to draw. The request figure reruns the simulation for each.
const MAX_OPERATIONS_TRIED: usize = 8;

/// The endings of the operations of one run.
pub(super) struct Endings<'a> {
    replay: &'a Replay,
    /// The sorted ids of the requests that have read stale data.
    stale: Vec<u32>,
}

impl<'a> Endings<'a> {
    /// A stale read is an outcome only if the run of `shown` measures stale reads.
    pub(super) fn of((plan, replay): (&Plan, &'a Replay), shown: &Profile) -> Self {
        let facts = EvaluationContext::new(plan, replay.recording());
        let mut stale = Vec::new();
        for (store, traits) in plan.shape.traits.iter().enumerate() {
            if traits.is_store && shown.summary().metric("stale_reads").is_some() {
                stale.extend(stale_reads(&facts, store).iter().map(|(read, _)| *read));
            }
        }
        sort::ascending(&mut stale);
        Self { replay, stale }
    }

    /// How a request ended; `None` if the run lacks it.
    fn of_request(&self, focus: Focus) -> Option<Ending> {
        let recording = self.replay.recording();
        let id = focus.request.filter(|id| Focus::request(recording, *id) == Some(focus))?;
        let request = &recording.operations[id as usize];
        let state = match self.stale.binary_search(&id) {
            _ if !request.is_success() => FinalState::Failed,
            Ok(_) => FinalState::Stale,
            Err(_) => FinalState::Succeeded,
        };
        Some(Ending {
            noun: request.kind.word(),
            result: request.latency().map(|span| (state, span)),
        })
    }

    /// How a request ended, or else the transaction that a figure draws for it.
    pub(super) fn in_figure(&self, figure: &str, focus: Focus) -> Option<Ending> {
        let current = self.of_request(focus)?;
        Some(
            self.replay
                .episode(figure, focus)
                .and_then(|drawn| drawn.transaction)
                .unwrap_or(current),
        )
    }
}

pub(super) fn final_state(ending: &Ending) -> Option<FinalState> {
    ending.result.map(|(state, _)| state)
}

fn differ_by(factor: f64, [a, b]: [f64; 2]) -> bool {
    a.max(b) > factor * a.min(b)
}

fn outcomes_differ([now, then]: &[Ending; 2]) -> bool {
    final_state(now) != final_state(then)
}

fn durations_differ(factor: f64, endings: &[Ending; 2]) -> bool {
    differ_by(factor, endings.map(|ending| ending.result.map_or(0.0, |(_, span)| span.as_secs())))
}

impl WitnessPicker<'_> {
    /// The first operation that ends differently in the `earlier` run; `None` unless `kept` is an operation that looks the same in both.
    /// If the statement speaks of a `harm` to some requests, it is one of those.
    pub(super) fn first_changed(
        &self,
        (kept, harm): (Example, Option<&Attribution>),
        shown: &Profile,
        earlier: (&Plan, &Replay),
    ) -> Option<Example> {
        kept.focus.request.filter(|_| kept.moment.is_none())?;
        let drawn = self.replay.occurrence(self.figure, kept)?.episode;
        let drawn_before = earlier.1.occurrence(self.figure, kept)?.episode;
        let runs = [(shown.plan(), self.replay), earlier].map(|run| Endings::of(run, shown));
        let endings_of = |focus| {
            let [now, then] = runs.each_ref().map(|run| match drawn.transaction {
                Some(_) => run.in_figure(self.figure, focus),
                None => run.of_request(focus),
            });
            Some([now?, then?])
        };
        let length = |episode: &Episode| {
            let (from, to) = episode_time_range(episode);
            to - from
        };
        endings_of(drawn.focus).filter(|current| {
            !outcomes_differ(current)
                && !durations_differ(VISIBLE_FACTOR, current)
                && !differ_by(VISIBLE_FACTOR, [&drawn, &drawn_before].map(length))
        })?;
        let recording = self.replay.recording();
        let requests = (0..).map_while(|id| Focus::request(recording, id));
        // The end of the run may cut off a late operation in only one of the runs.
        let last_start = recording.end.as_secs() - CLEAR_FACTOR * length(&drawn);
        let requests = requests.take_while(|focus| focus.at.as_secs() < last_start);
        let witnesses = harm.iter().flat_map(|harm| &harm.witnesses);
        let mut victims: Vec<_> = witnesses.filter_map(|witness| witness.request).collect();
        sort::by_key(&mut victims, |request| *request);
        let is_victim = |request| victims.is_empty() || victims.binary_search(&request).is_ok();
        let requests = requests.filter(|focus| focus.request.is_some_and(is_victim));
        let operations = requests.filter_map(|focus| Some((focus, endings_of(focus)?)));
        let first_where = |differs: &dyn Fn(&[Ending; 2]) -> bool| {
            let affected = operations.clone().filter(|(_, endings)| differs(endings));
            affected.take(MAX_OPERATIONS_TRIED).find_map(|(focus, _)| {
                let episode = self.episode(focus).filter(|episode| !episode.pace.is_empty())?;
                let example = self
                    .with_example(self.timing.clip_for_episode(&episode, episode.still))
                    .example();
                example.filter(|example| example.focus == focus)
            })
        };
        first_where(&outcomes_differ)
            .or_else(|| first_where(&|both| durations_differ(CLEAR_FACTOR, both)))
    }
}
