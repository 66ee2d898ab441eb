//! Builds the waterfall of a request: each attempt, with its waits and work nested below it in time order.

use netsplit_base::panel::Tone;
use netsplit_base::sort;
use netsplit_base::time::Instant;
use netsplit_engine::plan::Shape;
use netsplit_engine::recording::Step;
use netsplit_scenario::cause::{Delay, Place};

use super::call_tree::{Attempt, Call, CallTree, Task};
use super::critical_path::TracedRun;
use super::{Waterfall, WaterfallSpan, breakdown};
use crate::views::Viewer;
use netsplit_replay::figures::request::latency_category::LatencyCategory;

/// The maximum number of rows. A request can make thousands of calls.
const MAX_ROWS: usize = 80;

impl Viewer {
    /// Builds a request's waterfall from traced `steps`; `None` if the request was not traced.
    pub fn request(&self, request: u32, steps: &[Step]) -> Option<Waterfall> {
        let traced_run = TracedRun::new(&self.plan, &self.recording, steps);
        self.waterfall(&traced_run, request)
    }

    pub(super) fn waterfall(&self, followed: &TracedRun<'_>, request: u32) -> Option<Waterfall> {
        let journey = followed.request_trace(request)?;
        let mut rows = RowBuilder {
            traced_run: followed,
            shape: &self.plan.shape,
            trace: journey,
            rows: Vec::new(),
        };
        rows.add_call(journey.calls.first()?, 0);
        journey.background().for_each(|call| rows.add_background_call(call));
        let mut rows = rows.rows;
        let omitted = rows.len().saturating_sub(MAX_ROWS) as u32;
        rows.truncate(MAX_ROWS);
        let (from, to) = followed.request_time_range(request);
        Some(Waterfall {
            request,
            from: from.as_secs(),
            to: to.as_secs(),
            failed: !self.recording.operations[request as usize].is_success(),
            says: self.operation_bar(None, request).says,
            rows,
            more: omitted,
        })
    }
}

/// Writes the rows of a request.
struct RowBuilder<'a> {
    traced_run: &'a TracedRun<'a>,
    shape: &'a Shape,
    trace: &'a CallTree,
    rows: Vec<WaterfallSpan>,
}

/// A child of a call or task in the waterfall.
enum RowItem<'a> {
    Time(LatencyCategory, Instant),
    /// A wait inside a task's process, until this time.
    Blocked(&'a Task, Instant),
    Attempt(&'a Attempt),
    Call(&'a Call),
}

impl RowBuilder<'_> {
    /// A call that the request did not wait for. It may end after the request.
    fn add_background_call(&mut self, call: &Call) {
        self.rows.push(WaterfallSpan {
            depth: 0,
            from: call.from.as_secs(),
            to: end_seconds(call.to),
            says: format!("background: {}", Place::Call(call.route).name(self.shape)),
            spent: None,
            outcome: String::new(),
            tone: Tone::Plain,
        });
        self.add_call(call, 1);
    }

    /// The attempts of a call, and the waits between them.
    fn add_call(&mut self, call: &Call, depth: u32) {
        let waits = call.waits.iter().map(|wait| (wait.from, RowItem::Time(wait.spent, wait.to)));
        let attempts =
            call.attempts.iter().map(|attempt| (attempt.sent, RowItem::Attempt(attempt)));
        self.add_rows(waits.chain(attempts).collect(), depth, Place::Call(call.route));
    }

    /// Waits, work and calls of a task.
    fn add_task(&mut self, task: &Task, depth: u32) {
        let phases = self.trace.phases(task).into_iter();
        let mut parts: Vec<_> = phases
            .map(|(from, to, spent)| match spent {
                LatencyCategory::Inside => (from, RowItem::Blocked(task, to)),
                _ => (from, RowItem::Time(spent, to)),
            })
            .collect();
        let calls = task.calls.iter().map(|place| &self.trace.calls[*place]);
        parts.extend(calls.map(|call| (call.from, RowItem::Call(call))));
        self.add_rows(parts, depth, Place::Process(task.process));
    }

    fn add_rows(&mut self, mut parts: Vec<(Instant, RowItem<'_>)>, depth: u32, place: Place) {
        sort::by_key(&mut parts, |(from, _)| *from);
        for (from, part) in parts {
            match part {
                RowItem::Time(_, to) if to == from => {}
                RowItem::Time(spent, to) => self.rows.push(WaterfallSpan {
                    depth,
                    from: from.as_secs(),
                    to: end_seconds(to),
                    says: spent.does(place, self.shape),
                    spent: Some(spent),
                    outcome: String::new(),
                    tone: Tone::Plain,
                }),
                RowItem::Blocked(task, to) => {
                    let mut path = self.traced_run.path_builder(self.trace);
                    path.add_blocked_time(task, from, to.min(self.traced_run.recording.end));
                    let dominant_delay = self
                        .traced_run
                        .dominant_delay(&path.segments)
                        .filter(|(delay, _)| *delay != Delay::Unknown);
                    let description = dominant_delay.map(|(delay, place)| {
                        format!("mostly {}", breakdown::label(delay, place, self.shape))
                    });
                    self.rows.push(WaterfallSpan {
                        depth,
                        from: from.as_secs(),
                        to: end_seconds(to),
                        says: description
                            .unwrap_or_else(|| LatencyCategory::Inside.does(place, self.shape)),
                        spent: Some(LatencyCategory::Inside),
                        outcome: String::new(),
                        tone: Tone::Plain,
                    });
                }
                RowItem::Attempt(attempt) => self.add_attempt(attempt, depth),
                RowItem::Call(call) => self.add_call(call, depth),
            }
        }
    }

    fn add_attempt(&mut self, attempt: &Attempt, depth: u32) {
        let callee_label =
            attempt.to.map(|to| self.shape.topology.processes[to as usize].label.as_str());
        let callee_label = callee_label.unwrap_or("not sent");
        let label = match attempt.number {
            1 => callee_label.to_owned(),
            number => format!("{callee_label}, attempt {number}"),
        };
        self.rows.push(WaterfallSpan {
            depth,
            from: attempt.sent.as_secs(),
            to: end_seconds(attempt.over),
            says: label,
            spent: None,
            outcome: attempt.outcome.map_or("unfinished", |outcome| outcome.word()).to_owned(),
            tone: match attempt.outcome {
                None => Tone::Busy,
                Some(outcome) if outcome.is_success() => Tone::Good,
                Some(outcome) if outcome.is_failure() => Tone::Bad,
                Some(_) => Tone::Plain,
            },
        });
        if let Some(task) = attempt.task {
            self.add_task(&self.trace.tasks[task], depth + 1);
        }
    }
}

fn end_seconds(moment: Instant) -> Option<f64> {
    (moment != Instant::NEVER).then(|| moment.as_secs())
}
