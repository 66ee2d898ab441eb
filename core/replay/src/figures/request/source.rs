//! Simulates a run again to trace its examples, and builds the figure of each on first use.

use std::sync::{Arc, OnceLock};

use netsplit_base::time::Instant;
use netsplit_engine::observer::{Facts, Moment};
use netsplit_engine::plan::Plan;
use netsplit_engine::recording::{Annotation, Level, Recording, Step, Stepped};
use netsplit_engine::simulation::{Progress, Simulation};

use super::examples::{self, Example, Selection};
use super::journey::{Journey, journeys, outages};
use super::notes::{self, Note};
use super::traced::Traced;
use super::{RequestTrace, caption, duration, lanes};
use crate::figures::drawing::Drawing;
use crate::figures::schedule::{Schedule, beat};
use crate::figures::{Body, Source};

/// The rerun looks at its clock after this many events.
const SLICE: u32 = 256;

#[derive(Debug)]
pub(super) struct Examples {
    selection: Selection,
    schedule: Schedule,
    all: Vec<Example>,
    figures: Vec<OnceLock<(RequestTrace, String, Drawing)>>,
    /// A rerun that follows all examples. A slider move needs only one, so the first figure has a shorter rerun of its own.
    complete: OnceLock<Rerun>,
}

#[derive(Debug)]
struct Rerun {
    steps: Vec<Step>,
    annotations: Vec<(Instant, Annotation)>,
}

impl Source for Examples {
    fn at(&self, moment: &Moment<'_>) -> (Body, String) {
        let started = self.all.partition_point(|own| own.shown_from <= moment.at);
        let index = started.saturating_sub(1);
        let build = || self.build(&Facts::new(moment.plan, moment.recording), index);
        let (figure, description) = match self.figures.get(index) {
            Some(figure) => {
                let (trace, description, _) = figure.get_or_init(build);
                (trace.clone(), description.clone())
            }
            None => caption::empty(moment.recording, self.selection),
        };
        (Body::Request(figure), description)
    }

    fn draw(&self, moment: &Moment<'_>, body: &Body) -> Drawing {
        let Body::Request(trace) = body else {
            return Drawing::default();
        };
        let built = self
            .figures
            .get(trace.position as usize)
            .and_then(OnceLock::get);
        Drawing {
            now: self.schedule.progress(moment.at),
            ..built.map_or_else(
                || super::drawing::empty(trace),
                |(.., drawing)| drawing.clone(),
            )
        }
    }
}

impl Examples {
    pub(super) fn of(plan: &Plan, recording: &Recording, selection: Selection) -> Self {
        let schedule = Schedule::of(plan);
        let all = examples::pick(&Facts::new(plan, recording), &schedule, selection);
        Self {
            selection,
            schedule,
            figures: all.iter().map(|_| OnceLock::new()).collect(),
            all,
            complete: OnceLock::new(),
        }
    }

    fn build(&self, facts: &Facts<'_>, index: usize) -> (RequestTrace, String, Drawing) {
        let (plan, recording, example) = (facts.plan, facts.recording, &self.all[index]);
        let mut requests: Vec<_> = example.rival.into_iter().chain([example.request]).collect();
        netsplit_base::sort::ascending(&mut requests);
        let notes: Vec<_> = requests
            .iter()
            .map(|request| notes::of(facts, *request, &example.finding))
            .collect();
        let completed = requests
            .iter()
            .map(|request| recording.operations[*request as usize].completed);
        let last = completed
            .chain(notes.iter().flatten().map(|note| note.at))
            .max();
        let last = last.unwrap_or_default().min(recording.end);
        // Abandoned attempts and asynchronous calls outlast the request.
        let horizon = (last + beat(plan) * 2).min(recording.end);
        let rerun = if self.figures.iter().all(|figure| figure.get().is_none()) {
            &Rerun::of(facts, &self.all[index..=index], horizon)
        } else {
            self.complete
                .get_or_init(|| Rerun::of(facts, &self.all, recording.end))
        };
        let (outages, throttles) = (outages(plan, recording), rerun.throttles(horizon));
        let trace = |(&number, notes): (&u32, Vec<Note>)| {
            let kind = recording.kinds.get(number as usize);
            let kind =
                kind.and_then(|kind| plan.request_types.get(usize::from(kind.0).checked_sub(1)?));
            let mut journey = rerun.journey(plan, number, horizon);
            journey.cancel_orphans(&outages);
            Traced {
                plan,
                number,
                operation: &recording.operations[number as usize],
                kind: kind.map_or("", String::as_str),
                journey,
                notes,
                outages: &outages,
                throttles: &throttles,
                horizon,
            }
        };
        let traced: Vec<_> = requests.iter().zip(notes).map(trace).collect();
        let (caption, topic) = caption::of(&traced, example);
        let (rows, omitted) = lanes::of(&traced, example, last);
        let figure = RequestTrace {
            caption,
            requests,
            lanes: rows.iter().map(|row| row.lane.clone()).collect(),
            omitted,
            examples: self.all.iter().map(|own| entry(own, recording)).collect(),
            position: index as u32,
        };
        let description = caption::description(&figure);
        let drawing = super::drawing::of(&figure, &rows, topic, &example.finding);
        (figure, description, drawing)
    }
}

/// An example in the list of all examples.
fn entry(example: &Example, recording: &Recording) -> (f64, String) {
    let own = &recording.operations[example.request as usize];
    let (at, name) = (own.arrived.as_secs(), example.finding.name());
    let latency = duration(own.latency_until(recording.end));
    let text = format!("{at:.2} s: {name} #{}, {latency}", example.request);
    (example.anchor.as_secs(), text)
}

impl Rerun {
    fn of(facts: &Facts<'_>, examples: &[Example], until: Instant) -> Self {
        let mut requests = Vec::new();
        for example in examples {
            requests.push(example.request);
            requests.extend(example.rival);
        }
        let (plan, seed) = (facts.plan, facts.recording.seed().unwrap_or_default());
        let mut simulation = Simulation::at_level(Arc::new(plan.clone()), seed, Level::Totals)
            .with_budget(facts.recording.events)
            .following(&requests);
        let enough = until.as_secs() / plan.duration.as_secs();
        while simulation.advance(SLICE) == Progress::Running && simulation.progress() <= enough {}
        let recording = simulation.finish();
        Self {
            annotations: recording.annotations().to_vec(),
            steps: recording.steps,
        }
    }

    fn annotations(&self, horizon: Instant) -> &[(Instant, Annotation)] {
        &self.annotations[..self.annotations.partition_point(|(at, _)| *at <= horizon)]
    }

    /// Later steps are ignored, so that a figure does not depend on the length of the rerun.
    fn journey(&self, plan: &Plan, request: u32, horizon: Instant) -> Journey {
        let mut steps = self.steps.clone();
        steps.retain(|step| match step.what {
            _ if step.request != request => false,
            Stepped::Works { until, .. } => until <= horizon,
            _ => step.at <= horizon,
        });
        let journey = journeys(&plan.shape, &steps, horizon).into_values().next();
        let mut journey = journey.unwrap_or_default();
        journey.annotate(self.annotations(horizon));
        journey
    }

    fn throttles(&self, horizon: Instant) -> Vec<(u32, Instant, Instant)> {
        let mut all = Vec::new();
        for &(at, annotation) in self.annotations(horizon) {
            match annotation {
                Annotation::Throttled(process, true) => all.push((process, at, horizon)),
                Annotation::Throttled(process, false) => {
                    if let Some(open) = all.iter_mut().rfind(|own| own.0 == process) {
                        open.2 = at;
                    }
                }
                _ => {}
            }
        }
        all
    }
}
