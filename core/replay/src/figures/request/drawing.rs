//! Draws a waterfall. A short call becomes a mark on its caller's lane, which keeps the number of lanes low.

use netsplit_base::panel::Tone;
use netsplit_base::status::Status;
use netsplit_base::time::Instant;
use netsplit_engine::vocabulary::Outcome;
use netsplit_scenario::node_kinds::RaceKind;

use super::caption::CaptionTopic;
use super::examples::Finding;
use super::row::{Row, RowEnding, RowKind};
use super::traced::TracedRequest;
use super::{LatencyCategory, RequestTrace};
use crate::figures::axis::{Axis, linear_ticks};
use crate::figures::drawing::{Bar, Drawing, Label, Lane, Style};

/// A call shorter than this fraction of the time axis gets no lane.
const MIN_LANE_FRACTION: f64 = 0.05;

/// Work that continues after its caller has timed out extends the axis by at most this factor.
const MAX_AXIS_EXTENSION: f64 = 1.2;

/// The drawing of a figure without rows.
pub(super) fn empty(trace: &RequestTrace) -> Drawing {
    Drawing {
        callout: Style::from(trace.caption.tone).label(&trace.caption.headline),
        ..Drawing::default()
    }
}

struct Painter<'a> {
    drawing: Drawing,
    trace: &'a RequestTrace,
    topic: CaptionTopic,
    finding: &'a Finding,
    /// The start and length of the time axis, in seconds.
    axis_extent: (f64, f64),
    has_duplicate: bool,
    /// True if the waterfall shows one request, and its client has timed out.
    has_timed_out: bool,
    /// The lanes on which a crash has interrupted work.
    interrupted_lanes: Vec<usize>,
    /// The lanes on which an event has been handled.
    handled_event_lanes: Vec<usize>,
}

/// The start and length of the time axis, in seconds.
fn axis_extent(trace: &RequestTrace) -> Option<(f64, f64)> {
    let start = trace.lanes.first()?.from;
    let last_row_end = trace.lanes.iter().map(|lane| lane.to).fold(start, f64::max);
    let segments = trace.lanes.iter().flat_map(|lane| &lane.segments);
    let end = segments.map(|segment| segment.1).fold(last_row_end, f64::max);
    Some((start, (end - start).min((last_row_end - start) * MAX_AXIS_EXTENSION).max(1e-6) / 0.97))
}

pub(super) fn axis(trace: &RequestTrace) -> Option<Axis> {
    let (start, length) = axis_extent(trace)?;
    Some(
        Axis::new([start, start + length].map(Instant::from_secs).to_vec(), (0.0, 0.08))
            .with_room(),
    )
}

pub(super) fn of(
    trace: &RequestTrace,
    rows: &[Row],
    topic: CaptionTopic,
    finding: &Finding,
) -> Drawing {
    let Some((start, length)) = axis_extent(trace) else {
        return empty(trace);
    };
    let mut painter = Painter {
        drawing: empty(trace),
        trace,
        topic,
        finding,
        axis_extent: (start, length),
        has_duplicate: rows
            .iter()
            .any(|row| matches!(row.ending, RowEnding::DuplicateWrite | RowEnding::DuplicateEvent)),
        has_timed_out: trace.requests.len() == 1
            && rows.first().is_some_and(|row| row.ending == RowEnding::Outcome(Outcome::Timeout)),
        interrupted_lanes: Vec::new(),
        handled_event_lanes: Vec::new(),
    };
    if let Finding::Evidence(check, _) = finding {
        painter.drawing.callout.text = format!("{}: {check}", finding.name());
    }
    painter.draw_rows(rows);
    let mut drawing = painter.drawing;
    drawing.lanes.retain(|lane| lane.bars.len() + lane.strands.len() > 0);
    if let (Finding::Race(RaceKind::LostUpdate(_) | RaceKind::WriteSkew), [_, _, _, _]) =
        (finding, &drawing.lanes[..])
    {
        // The requests only wait for their transactions, so each pair of lanes is merged under the request's name.
        let merged = drawing
            .lanes
            .chunks(2)
            .map(|pair| Lane { name: pair[0].name.clone(), ..pair[1].clone() });
        drawing.lanes = merged.collect();
    }
    drawing.ticks = linear_ticks(start, length, true);
    if let Some(axis) = axis(trace) {
        let fill = axis.x_at(Instant::from_secs(start + length));
        drawing.map_positions(&|position| position * fill);
        let requests = trace.lanes.iter().filter(|lane| lane.depth == 0);
        let end = requests.map(|lane| lane.to).fold(start, f64::max);
        drawing.time_map = axis.time_map(Instant::from_secs(end));
    }
    drawing
}

/// Adds the outages of the processes on which a request has had an effect. They explain a redelivery, although no call has met them.
pub(super) fn add_outages(
    drawing: &mut Drawing,
    trace: &RequestTrace,
    request: &TracedRequest<'_>,
) {
    let Some(axis) = axis(trace) else { return };
    for note in &request.notes {
        let process = &request.plan.shape.topology.processes[note.process as usize];
        for outage in &request.outages[note.process as usize] {
            let (mut from, to) = (axis.x_at(outage.from), axis.x_at(outage.to));
            if to - from < MIN_LANE_FRACTION
                || !matches!(outage.status, Status::Crashed | Status::HostDown)
            {
                continue;
            }
            let lanes = &mut drawing.lanes;
            let index =
                lanes.iter().position(|lane| lane.id == process.name).unwrap_or_else(|| {
                    lanes.push(Lane { rank: u32::MAX, ..Lane::new(&process.name, &process.label) });
                    lanes.len() - 1
                });
            let bars = &mut lanes[index].bars;
            let earlier = bars.iter().filter(|bar| bar.from < bar.to && bar.from < to);
            from = earlier.map(|bar| bar.to).fold(from, f64::max);
            if to - from >= MIN_LANE_FRACTION {
                let bar = Style::Bad.label("down").bar_over(from, to);
                bars.insert(0, Bar { outage: Some(outage.from), ..bar });
            }
        }
    }
}

/// Marks the response to a single request as stale, which its successful outcome does not show.
pub(super) fn mark_stale_response(drawing: &mut Drawing) {
    let bars = drawing.lanes.iter_mut().take(1).flat_map(|lane| &mut lane.bars);
    for mark in bars.filter(|bar| bar.from >= bar.to && bar.label.style == Style::Good) {
        mark.label = Style::Bad.label("stale");
    }
}

impl Painter<'_> {
    fn x_at(&self, at: f64) -> f64 {
        ((at - self.axis_extent.0) / self.axis_extent.1).clamp(0.0, 1.0)
    }

    fn draw_rows(&mut self, rows: &[Row]) {
        // `path` holds the lane index of each ancestor of the current row. `wait` is a backoff bar to draw before the next attempt.
        let mut path: Vec<usize> = Vec::new();
        let mut wait: Option<Bar> = None;
        for row @ Row { lane, .. } in rows {
            path.truncate(lane.depth as usize);
            let (from, to) = (self.x_at(lane.from), self.x_at(lane.to));
            let right_edge =
                lane.segments.iter().map(|segment| self.x_at(segment.1)).fold(to, f64::max);
            let mut index = path.last().copied().unwrap_or(0);
            if row.kind == RowKind::Backoff {
                // The bar lies between the attempts, in the callee's lane.
                let bar = Style::Repeat.label("caller's backoff").bar_over(from, to);
                wait = Some(Bar { short: "backoff".to_owned(), ..bar });
            } else if row.kind == RowKind::Throttling {
                let throttle_bars = lane.segments.iter().map(|segment| {
                    Style::Waiting
                        .label("CPU throttled")
                        .bar_over(self.x_at(segment.0), self.x_at(segment.1))
                });
                let throttle_bars: Vec<_> = throttle_bars.collect();
                let bars = &mut self.drawing.lanes[index].bars;
                for idle_bar in bars.iter_mut().filter(|bar| bar.label.style == Style::Plain) {
                    idle_bar.label.text.clear();
                }
                bars.extend(throttle_bars);
            } else if lane.depth > 0 && right_edge - from < MIN_LANE_FRACTION && !needs_lane(row) {
                if row.is_detached {
                    index = self.lane_for(row, 1.0);
                }
                // The losing attempt of a hedge may still commit, but marking that would distract from the hedge.
                if lane.calls.is_empty() && self.topic != CaptionTopic::Hedge {
                    self.mark_row_end(index, row, to);
                }
            } else {
                index = self.lane_for(row, wait.as_ref().map_or(from, |wait| wait.from));
                self.drawing.lanes[index].bars.extend(wait.take());
                self.fill_lane(index, row);
            }
            path.push(index);
        }
    }

    /// Returns the lane index for a row. Reuses the lane of the row's process if it is free from `start` on, and otherwise adds a lane.
    fn lane_for(&mut self, row: &Row, start: f64) -> usize {
        let id = row.lane.target.as_ref().map_or(&row.process_name, |target| &target.0);
        let lanes = &mut self.drawing.lanes;
        let new_lane = Lane { rank: row.lane.rank, ..Lane::new(id, &row.name) };
        let is_free = |other: &Lane| {
            (&other.id, &other.name) == (&new_lane.id, &new_lane.name)
                && other.strands.is_empty()
                && other.bars.iter().all(|bar| bar.to <= start + 0.002)
        };
        let free_lane = lanes
            .iter()
            .position(is_free)
            .filter(|_| row.lane.calls.is_empty() && row.lane.depth > 0);
        free_lane.unwrap_or_else(|| {
            lanes.push(new_lane);
            lanes.len() - 1
        })
    }

    fn fill_lane(&mut self, index: usize, row: &Row) {
        let lane = &row.lane;
        let is_single_request = self.trace.requests.len() == 1;
        let is_redelivery = is_single_request
            && lane.from > self.trace.lanes[0].to
            && self.interrupted_lanes.contains(&index);
        let bar = |&(from, to, spent): &(f64, f64, LatencyCategory)| {
            activity_label(row, spent, is_redelivery).bar_over(self.x_at(from), self.x_at(to))
        };
        let width =
            |segment: &(f64, f64, LatencyCategory)| self.x_at(segment.1) - self.x_at(segment.0);
        let mut bars = Vec::new();
        let end = self.x_at(lane.to);
        if lane.calls.is_empty() {
            let is_idle = lane.segments.iter().all(|segment| width(segment) < 0.1);
            bars.push(
                Style::Plain
                    .label(if is_idle { "waiting" } else { "" })
                    .bar_over(self.x_at(lane.from), end),
            );
        }
        bars.extend(lane.segments.iter().filter(|segment| width(segment) > 0.002).map(bar));
        if lane.depth == 0 && is_single_request && outcome_label(row).is_none() {
            bars.push(Style::Good.label(format!("took {}", row.short_text)).marker_at(end));
        }
        self.drawing.lanes[index].strands =
            lane.calls.iter().map(|call| call.iter().map(bar).collect()).collect();
        self.drawing.lanes[index].bars.append(&mut bars);
        // A transaction reads when it starts, so the read is marked at the start of the work.
        let read_segment = lane
            .segments
            .iter()
            .find(|segment| segment.2 == LatencyCategory::Work && row.ending == RowEnding::Read);
        self.mark_row_end(index, row, read_segment.map_or(end, |work| self.x_at(work.0)));
    }

    /// Marks the end of a row, and makes the callout more specific if that end is the waterfall's main event.
    fn mark_row_end(&mut self, index: usize, row: &Row, at: f64) {
        let Some(mut label) = outcome_label(row) else {
            return;
        };
        let Drawing { lanes, callout, .. } = &mut self.drawing;
        let name = &lanes[index].name.text;
        match row.ending {
            RowEnding::EventHandled
                if self.has_duplicate && self.handled_event_lanes.contains(&index) =>
            {
                label = Style::Bad.label("handled twice");
                *callout = Style::Bad.label(format!("{name} handled one request twice"));
            }
            RowEnding::EventHandled => self.handled_event_lanes.push(index),
            RowEnding::DuplicateWrite => {
                *callout = Style::Bad.label(format!("{name} executed one write more than once"));
            }
            RowEnding::Other
                if label.style == Style::Bad
                    && matches!(self.finding, Finding::Race(RaceKind::LostUpdate(_))) =>
            {
                label.text += ": overwrites the other";
            }
            // On the request's lane, a green mark would read as its outcome, and could hide the timeout.
            _ if self.has_timed_out && index == 0 && label.style == Style::Good => {
                label.style = Style::Idle;
                if row.lane.to > self.trace.lanes[0].to {
                    label.text += " too late";
                }
                let bars = &mut lanes[index].bars;
                return bars.insert(bars.len().saturating_sub(1), label.marker_at(at));
            }
            _ if is_interrupted(row) => self.interrupted_lanes.push(index),
            _ => {}
        }
        lanes[index].bars.push(label.marker_at(at));
    }
}

/// True for a call that gets a lane however short it is: a hedge, a retry, a call to a crashed process, or an event delivery.
fn needs_lane(row: &Row) -> bool {
    row.lane.target.is_some()
        && (matches!(row.kind, RowKind::Retry | RowKind::Hedge)
            || row.is_down
            || matches!(row.ending, RowEnding::EventHandled | RowEnding::DuplicateEvent))
}

/// True if a crash ended an attempt whose work had begun.
fn is_interrupted(row: &Row) -> bool {
    row.ending == RowEnding::Outcome(Outcome::Refused)
        && row.is_down
        && row.lane.segments.iter().any(|segment| segment.2 == LatencyCategory::Work)
}

fn activity_label(row: &Row, spent: LatencyCategory, is_redelivery: bool) -> Label {
    match spent {
        LatencyCategory::Work if row.kind == RowKind::Retry => Style::Repeat.label("retry"),
        LatencyCategory::Work if row.kind == RowKind::Hedge => Style::Repeat.label("hedge"),
        LatencyCategory::Work if is_redelivery => Style::Repeat.label("redelivered"),
        LatencyCategory::Work => Style::Active.label("work"),
        LatencyCategory::Inside if row.grants_locks => Style::Waiting.label("waits for the lock"),
        LatencyCategory::Inside => Style::Active.label(""),
        LatencyCategory::Travel => Style::Network.label("network"),
        LatencyCategory::Standstill if row.is_down => Style::Bad.label("down"),
        LatencyCategory::Standstill => Style::Waiting.label("paused"),
        LatencyCategory::Rest => Style::Good.label("lock held"),
        LatencyCategory::Queue => Style::Waiting.label("queued"),
        LatencyCategory::Gate => Style::Waiting.label("waits"),
        LatencyCategory::Backoff | LatencyCategory::InVain => Style::Plain.label(""),
    }
}

/// A short label for how a row ended; `None` if there is only a duration to report.
fn outcome_label(row: &Row) -> Option<Label> {
    let lane = &row.lane;
    let text = &row.short_text;
    Some(match row.ending {
        RowEnding::Outcome(Outcome::Timeout) => Style::Waiting.label("timed out"),
        RowEnding::Outcome(Outcome::Cancelled) | RowEnding::Released => Style::Idle.label(text),
        RowEnding::Outcome(Outcome::Success) if row.kind == RowKind::Hedge => {
            Style::Repeat.label("hedge answers")
        }
        RowEnding::Outcome(Outcome::Fallback) => Style::Degraded.label(text),
        RowEnding::Outcome(Outcome::Success) => return None,
        RowEnding::Retransmitted => Style::Repeat.label(text),
        RowEnding::PacketLost => Style::Bad.label(text),
        _ if is_interrupted(row) => Style::Bad.label("crashed"),
        _ if !lane.calls.is_empty() => Style::Plain.label(text),
        _ if lane.target.is_none() && lane.from < lane.to && lane.depth > 0 => return None,
        _ if lane.tone == Tone::Plain => Style::Active.label(text),
        _ => Style::from(lane.tone).label(text),
    })
}
