//! Simulates a run again to trace its examples, and builds the figure of each on first use.

use std::sync::{Arc, Mutex, PoisonError};

use netsplit_base::time::Instant;
use netsplit_engine::observer::EvaluationContext;
use netsplit_engine::plan::Plan;
use netsplit_engine::recording::{Annotation, Level, Recording, Step, StepEvent};
use netsplit_engine::simulation::{Progress, Simulation};
use netsplit_scenario::cause::Harm;

use super::call_tree::{CallTree, call_trees, outages};
use super::caption::CaptionTopic;
use super::examples::{Candidates, Example, Finding, Selection};
use super::notes::{self, Note};
use super::traced::TracedRequest;
use super::{RequestTrace, caption, format_duration, lanes};
use crate::figures::causes::{CauseKey, RequestCause, cause_sentence, effect_with_cause};
use crate::figures::cursor::playback_second;
use crate::figures::cursor::{Cursor, Focus};
use crate::figures::drawing::{Drawing, Style};
use crate::figures::episode::Episode;
use crate::figures::example::Partner;
use crate::figures::{Body, Source};

/// The number of events that the rerun simulates between checks of the simulated time.
const EVENTS_PER_SLICE: u32 = 256;

/// The number of waterfalls that are cached.
const CACHE_CAPACITY: usize = 8;

#[derive(Debug)]
pub(super) struct WaterfallSource {
    candidates: Candidates,
    /// Recently built waterfalls, the newest last.
    cache: Mutex<Vec<Arc<Waterfall>>>,
}

#[derive(Debug)]
struct Waterfall {
    example: Example,
    trace: RequestTrace,
    topic: CaptionTopic,
    drawing: Drawing,
}

impl Waterfall {
    /// The measured cause of the harm that the waterfall shows.
    fn cause<'a>(&self, cursor: &'a Cursor<'_>) -> Option<&'a RequestCause> {
        let harms: &[Harm] = match self.example.finding {
            Finding::Duplicate(_) => &[Harm::Duplicates],
            Finding::MissingEvent => &[Harm::UnpublishedRows],
            Finding::PhantomEvent => &[Harm::PhantomEvents],
            _ if self.topic == CaptionTopic::Failure => &[Harm::Failures],
            Finding::Latency => &[Harm::LostEvents, Harm::StaleReads, Harm::StaleResponses],
            _ => &[Harm::LostEvents],
        };
        cursor.causes_of(self.example.request).iter().find(|known| harms.contains(&known.harm))
    }

    fn explained_trace(&self, cursor: &Cursor<'_>) -> RequestTrace {
        let mut trace = self.trace.clone();
        if let Some(known) = self.cause(cursor) {
            let sentence = cause_sentence(cursor.plan, known.harm, known.cause);
            trace.caption.reason = lanes::join_non_empty(&trace.caption.reason, " ", &sentence);
        }
        trace
    }
}

#[derive(Debug)]
struct Rerun {
    steps: Vec<Step>,
    annotations: Vec<(Instant, Annotation)>,
}

impl Source for WaterfallSource {
    fn at(&self, moment: &Cursor<'_>) -> (Body, String) {
        let (trace, description) = match self.at_cursor(moment) {
            Some(waterfall) => {
                (waterfall.explained_trace(moment), caption::description(&waterfall.trace))
            }
            None => caption::empty_figure(moment.recording, self.candidates.selection),
        };
        (Body::Request(trace), description)
    }

    fn draw(&self, moment: &Cursor<'_>, body: &Body) -> Drawing {
        let Body::Request(trace) = body else {
            return Drawing::default();
        };
        let Some((waterfall, axis)) = self.at_cursor(moment).zip(super::drawing::axis(trace))
        else {
            return super::drawing::empty(trace);
        };
        let focused_request =
            moment.focused_request().filter(|request| trace.requests.contains(request));
        let mut drawing = waterfall.drawing.clone();
        let request = focused_request.unwrap_or(waterfall.example.request);
        drawing.focus = Focus::request(moment.recording, request);
        drawing.partner =
            trace.requests.iter().copied().find(|other| *other != request).map(Partner::Rival);
        let cause = waterfall.cause(moment);
        let explained = |cause| effect_with_cause(moment.plan, &trace.caption.headline, cause);
        match waterfall.topic {
            CaptionTopic::Relay(published) if moment.at < published => {
                drawing.callout = Style::Waiting.label("Event not yet relayed");
            }
            CaptionTopic::Other => {
                if let Some(text) = cause.and_then(|known| known.silent_harm_text(moment.plan)) {
                    drawing.set_callout(
                        Style::Bad.label(text),
                        cause.map(|known| known.cause),
                        moment.plan,
                    );
                }
                if trace.requests.len() == 1
                    && cause.is_some_and(|known| {
                        matches!(known.harm, Harm::StaleReads | Harm::StaleResponses)
                    })
                {
                    super::drawing::mark_stale_response(&mut drawing);
                }
            }
            CaptionTopic::Delayed(cause) => {
                drawing.callout = Style::Waiting.label(explained(Some(cause)));
                drawing.callout_cause = Some(CauseKey::of(cause, &moment.plan.shape));
            }
            CaptionTopic::Failure => {
                drawing.callout.text = explained(cause.map(|known| known.cause));
                drawing.callout_cause =
                    cause.map(|known| CauseKey::of(known.cause, &moment.plan.shape));
            }
            _ => {}
        }
        axis.place_cursor(moment, &mut drawing);
        drawing
    }

    fn episode(&self, run: (&Plan, &Recording), focus: Focus) -> Option<Episode> {
        self.candidates.focused_example(run.1, focus)?;
        self.example_episode(run, focus, None)
    }

    fn example_episode(
        &self,
        (plan, recording): (&Plan, &Recording),
        focus: Focus,
        partner: Option<Partner>,
    ) -> Option<Episode> {
        let example = self.candidates.kept_example(recording, focus, partner)?;
        let axis = super::drawing::axis(
            &self.waterfall(&EvaluationContext::new(plan, recording), &example).trace,
        )?;
        Some(Episode { clutter: example.is_repeated_often().into(), ..axis.episode(focus)? })
    }
}

impl WaterfallSource {
    pub(super) fn of(plan: &Plan, recording: &Recording, selection: Selection) -> Self {
        Self {
            candidates: Candidates::of(&EvaluationContext::new(plan, recording), selection),
            cache: Mutex::default(),
        }
    }

    fn at_cursor(&self, cursor: &Cursor<'_>) -> Option<Arc<Waterfall>> {
        let example = self.candidates.example_at(cursor)?;
        Some(self.waterfall(&EvaluationContext::new(cursor.plan, cursor.recording), &example))
    }

    fn waterfall(&self, facts: &EvaluationContext<'_>, example: &Example) -> Arc<Waterfall> {
        let mut cache = self.cache.lock().unwrap_or_else(PoisonError::into_inner);
        if let Some(cached) = cache.iter().find(|cached| cached.example == *example) {
            return Arc::clone(cached);
        }
        if cache.len() == CACHE_CAPACITY {
            cache.remove(0);
        }
        let waterfall = Arc::new(self.build_waterfall(facts, example));
        cache.push(Arc::clone(&waterfall));
        waterfall
    }

    /// The list of examples, and the position of `shown`. It replaces the example for its part of the run.
    fn example_list(&self, shown: &Example, recording: &Recording) -> (Vec<(f64, String)>, u32) {
        let position = self.candidates.example_index_at(shown.from);
        let examples = self.candidates.best_per_range.iter().enumerate();
        let entries = examples.map(|(index, best)| {
            list_entry(if index == position { shown } else { best }, recording)
        });
        (entries.collect(), position as u32)
    }

    fn build_waterfall(&self, facts: &EvaluationContext<'_>, example: &Example) -> Waterfall {
        let plan = facts.plan;
        let recording = facts.recording;
        let mut requests: Vec<_> =
            example.racing_request.into_iter().chain([example.request]).collect();
        netsplit_base::sort::ascending(&mut requests);
        let notes: Vec<_> = requests
            .iter()
            .map(|request| notes::for_request(facts, *request, &example.finding))
            .collect();
        let completion_times =
            requests.iter().map(|request| recording.operations[*request as usize].completed);
        let last_event = completion_times.chain(notes.iter().flatten().map(|note| note.at)).max();
        let last_event = last_event.unwrap_or_default().min(recording.end);
        // Abandoned attempts and asynchronous calls outlast the request.
        let horizon = (last_event + playback_second(plan) * 2).min(recording.end);
        let rerun = Rerun::of(facts, &requests, horizon);
        let outages = outages(plan, recording);
        let throttles = rerun.throttled_ranges(horizon);
        let trace = |(&number, notes): (&u32, Vec<Note>)| {
            let kind = recording.kinds.get(number as usize);
            let kind =
                kind.and_then(|kind| plan.request_types.get(usize::from(kind.0).checked_sub(1)?));
            let mut journey = rerun.call_tree(plan, number, horizon);
            journey.cancel_orphans(&plan.shape, &outages);
            TracedRequest {
                plan,
                request_id: number,
                operation: &recording.operations[number as usize],
                type_name: kind.map_or("", String::as_str),
                call_tree: journey,
                notes,
                outages: &outages,
                throttled_ranges: &throttles,
                trace_end: horizon,
            }
        };
        let traced: Vec<_> = requests.iter().zip(notes).map(trace).collect();
        let (caption, topic) = caption::caption_and_topic(&traced, example);
        let (rows, omitted) = lanes::build_rows(&traced, example, last_event);
        let (examples, position) = self.example_list(example, recording);
        let figure = RequestTrace {
            caption,
            requests,
            lanes: rows.iter().map(|row| row.lane.clone()).collect(),
            omitted,
            examples,
            position,
        };
        let mut drawing = super::drawing::of(&figure, &rows, topic, &example.finding);
        if let [request] = &traced[..] {
            super::drawing::add_outages(&mut drawing, &figure, request);
        }
        Waterfall { example: example.clone(), trace: figure, topic, drawing }
    }
}

/// An example's entry in the list of examples, as `(playback time in seconds, description)`.
fn list_entry(example: &Example, recording: &Recording) -> (f64, String) {
    let request = &recording.operations[example.request as usize];
    let at = request.arrived.as_secs();
    let name = example.finding.name();
    let latency = format_duration(request.latency_until(recording.end));
    let text = format!("{at:.2} s: {name}, {latency}");
    (example.until.as_secs(), text)
}

impl Rerun {
    fn of(facts: &EvaluationContext<'_>, requests: &[u32], until: Instant) -> Self {
        let plan = facts.plan;
        let seed = facts.recording.seed.unwrap_or_default();
        let mut simulation = Simulation::at_level(Arc::new(plan.clone()), seed, Level::Totals)
            .with_budget(facts.recording.events)
            .following(requests);
        let target_progress = until.as_secs() / plan.duration.as_secs();
        while simulation.advance(EVENTS_PER_SLICE) == Progress::Running
            && simulation.progress() <= target_progress
        {}
        let recording = simulation.finish();
        Self { annotations: recording.annotations, steps: recording.steps }
    }

    fn annotations(&self, horizon: Instant) -> &[(Instant, Annotation)] {
        &self.annotations[..self.annotations.partition_point(|(at, _)| *at <= horizon)]
    }

    /// Builds the call tree of a request. Steps after `horizon` are ignored, so that a figure does not depend on the length of the rerun.
    fn call_tree(&self, plan: &Plan, request: u32, horizon: Instant) -> CallTree {
        let mut steps = self.steps.clone();
        steps.retain(|step| match step.what {
            _ if step.request != request => false,
            StepEvent::Works { until, .. } => until <= horizon,
            _ => step.at <= horizon,
        });
        let journey = call_trees(&plan.shape, &steps, horizon).into_values().next();
        let mut journey = journey.unwrap_or_default();
        journey.annotate(self.annotations(horizon));
        journey
    }

    fn throttled_ranges(&self, horizon: Instant) -> Vec<(u32, Instant, Instant)> {
        let mut throttles = Vec::new();
        for &(at, annotation) in self.annotations(horizon) {
            match annotation {
                Annotation::Throttled(process, true) => throttles.push((process, at, horizon)),
                Annotation::Throttled(process, false) => {
                    if let Some(open_range) =
                        throttles.iter_mut().rfind(|throttle| throttle.0 == process)
                    {
                        open_range.2 = at;
                    }
                }
                _ => {}
            }
        }
        throttles
    }
}
