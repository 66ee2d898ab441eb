//! Shows when each replica was up, starting or down, on the same time axis as the clients' requests.

use netsplit_base::status::Status;
use netsplit_base::time::{Instant, Span};
use netsplit_engine::plan::Plan;
use netsplit_engine::recording::Recording;
use netsplit_engine::vocabulary::{HealthChange, Observed};
use netsplit_machines::detection::MemberStatus;
use netsplit_scenario::cause::Harm;
use netsplit_scenario::sentence::Names;

use super::{HISTOGRAM_BINS, MAX_LANES, add_to_histogram, peak_count};
use crate::figures::axis::{Axis, linear_ticks};
use crate::figures::causes::CauseKey;
use crate::figures::consensus::time_fraction;
use crate::figures::cursor::{Cursor, Focus};
use crate::figures::drawing::{Bar, Drawing, Label, Lane, Style};
use crate::figures::episode::Episode;
use crate::figures::history::{History, ProcessState};
use crate::figures::{Body, Source, requests_between};

/// The maximum number of outages on one time axis. Beyond it, the figure shows excerpts of about [`OUTAGES_PER_EXCERPT`] outages.
const MAX_OUTAGES: usize = 40;
const OUTAGES_PER_EXCERPT: f64 = 4.0;

#[derive(Debug)]
pub(super) struct ReplicaTimeline {
    history: History,
    processes: Vec<u32>,
    /// The length of an excerpt; `None` if the time axis covers the whole run.
    excerpt_length: Option<Span>,
    full_drawing: Drawing,
}

fn is_down(process_state: &ProcessState) -> bool {
    matches!(process_state.status, Status::Crashed | Status::HostDown)
}

impl ReplicaTimeline {
    pub(super) fn new(plan: &Plan, recording: &Recording) -> Self {
        let history = History::of(plan, recording);
        let processes = shown_processes(plan, &history);
        let process_states =
            processes.iter().flat_map(|process| &history.process_states[*process as usize]);
        let outage_count = process_states.filter(|process_state| is_down(process_state)).count();
        let excerpt_length = (outage_count > MAX_OUTAGES)
            .then(|| plan.duration.scaled(OUTAGES_PER_EXCERPT / outage_count as f64).max(Span(1)));
        let mut figure =
            Self { history, processes, excerpt_length, full_drawing: Drawing::default() };
        if excerpt_length.is_none() {
            figure.full_drawing = figure.draw_range(plan, recording, Instant::ZERO, recording.end);
        }
        figure
    }

    fn draw_range(
        &self,
        plan: &Plan,
        recording: &Recording,
        from: Instant,
        to: Instant,
    ) -> Drawing {
        let x = |at| time_fraction(from, to, at);
        let mut drawing = Drawing::default();
        self.add_lanes(plan, recording, &mut drawing, (from, to));
        self.add_detector_marks(recording, &mut drawing, (from, to));
        let requests = requests_between(recording, from, to);
        // An excerpt compares individual requests with individual outages, so it uses the finest bins.
        let is_excerpt = self.excerpt_length.is_some();
        drawing.histogram =
            vec![
                (0, 0);
                if is_excerpt { HISTOGRAM_BINS } else { requests.len().clamp(1, HISTOGRAM_BINS) }
            ];
        for request in requests.iter().filter(|request| request.outcome.is_some()) {
            let at = if is_excerpt && request.is_success() {
                request.completed
            } else {
                request.arrived
            };
            add_to_histogram(&mut drawing.histogram, x(at) + 1e-6, request.is_success());
        }
        let range_seconds = (to - from).max(Span(1)).as_secs();
        let peak_rate = f64::from(peak_count(&drawing.histogram)) * drawing.histogram.len() as f64
            / range_seconds;
        let peak_label = if peak_rate > 5.0 && requests.len() >= drawing.histogram.len() {
            format!("{:.0}/s", peak_rate * recording.times() as f64)
        } else {
            String::new()
        };
        drawing.histogram_labels = ["Requests".to_owned(), peak_label];
        drawing.ticks = linear_ticks(from.as_secs(), range_seconds, false);
        if is_excerpt {
            let failed_requests = requests
                .iter()
                .filter(|request| request.outcome.is_some() && !request.is_success());
            let failure_ranges: Vec<_> = failed_requests
                .map(|request| [request.arrived, request.completed].map(x))
                .collect();
            drawing.callout = highlight_outages(&mut drawing, &failure_ranges);
        }
        drawing
    }

    /// Adds a lane for each process, with its states in a time range.
    fn add_lanes(
        &self,
        plan: &Plan,
        recording: &Recording,
        drawing: &mut Drawing,
        (from, to): (Instant, Instant),
    ) {
        let x = |at| time_fraction(from, to, at);
        for (&process, rank) in self.processes.iter().zip(0..) {
            let process_info = &plan.shape.topology.processes[process as usize];
            let mut lane = Lane { rank, ..Lane::new(&process_info.name, &process_info.label) };
            let process_states = &self.history.process_states[process as usize];
            let end_times = process_states
                .iter()
                .skip(1)
                .map(|process_state| process_state.since)
                .chain([recording.end]);
            for (process_state, end) in process_states.iter().zip(end_times) {
                if process_state.status != Status::Absent
                    && process_state.since < to
                    && from < end
                    && process_state.since < end
                {
                    let since = process_state.since;
                    let outage = (process_state.status != Status::Up).then_some(since);
                    lane.bars.push(Bar {
                        outage,
                        ..state_label(process_state).bar_over(x(since), x(end))
                    });
                }
            }
            drawing.lanes.push(lane);
        }
    }

    /// Marks what failure detectors and liveness probes concluded.
    fn add_detector_marks(
        &self,
        recording: &Recording,
        drawing: &mut Drawing,
        (from, to): (Instant, Instant),
    ) {
        let observations = &recording.observations;
        let [first, last] =
            [from, to].map(|at| observations.partition_point(|observation| observation.at < at));
        for observation in &observations[first..last] {
            let (process, label) = match observation.what {
                Observed::Thinks { of, opinion: MemberStatus::Failed }
                    if of != observation.process
                        && self.history.process_state_at(of, observation.at).status
                            != Status::Up =>
                {
                    let is_really_down =
                        is_down(&self.history.process_state_at(of, observation.at));
                    (
                        of,
                        Style::Bad.label(if is_really_down {
                            "declared dead"
                        } else {
                            "declared dead, but alive"
                        }),
                    )
                }
                Observed::Health { of, change: HealthChange::Killed } => {
                    (of, Style::Bad.label("killed by liveness probe"))
                }
                _ => continue,
            };
            let x = time_fraction(from, to, observation.at);
            if let Some(lane) =
                self.processes.iter().position(|lane_process| *lane_process == process)
            {
                let bars = &mut drawing.lanes[lane].bars;
                if bars.last().is_none_or(|last| last.label != label || x - last.from > 0.06) {
                    bars.push(label.marker_at(x));
                }
            }
        }
    }

    /// A summary of the replicas' state at the cursor or, if recent requests have failed, the cause of the failures.
    fn callout(&self, moment: &Cursor<'_>) -> (Label, Option<CauseKey>) {
        let processes = &moment.plan.shape.processes;
        let is_sibling = |process: &u32| {
            self.history.ever_exists(*process)
                && self.processes.iter().any(|shown_process| {
                    processes[*shown_process as usize].node == processes[*process as usize].node
                })
        };
        let process_states: Vec<_> = (0..processes.len() as u32)
            .filter(is_sibling)
            .map(|process| (process, self.history.process_state_at(process, moment.at)))
            .collect();
        let count = |predicate: &dyn Fn(&ProcessState) -> bool| {
            process_states.iter().filter(|(_, replica)| predicate(replica)).count()
        };
        let node = |&(process, _): &(u32, ProcessState)| {
            moment.plan.shape.processes[process as usize].node
        };
        let mut leaders: Vec<_> = process_states
            .iter()
            .filter(|(_, replica)| replica.leads && !is_down(replica))
            .map(node)
            .collect();
        let leader_claims = leaders.len();
        leaders.dedup();
        let up = count(&|replica| replica.status == Status::Up);
        let starting = count(&|replica| replica.status == Status::Starting);
        let stopped_replica = process_states
            .iter()
            .find(|(_, replica)| is_down(replica) || replica.status == Status::Paused);
        let (style, text) = match (stopped_replica, count(&is_down)) {
            _ if leader_claims > leaders.len() => {
                (Style::Bad, "Two members claim to be the leader".to_owned())
            }
            (_, down @ 2..) => (Style::Bad, format!("{down} replicas are down")),
            (Some((process, replica)), _) => (
                state_label(replica).style,
                format!(
                    "{} is {}",
                    Names(&moment.plan.shape.topology).subject(*process),
                    state_label(replica).text
                ),
            ),
            _ if starting > 0 => (Style::Waiting, format!("{up} up, {starting} still starting")),
            _ if process_states.first().map(node) != process_states.last().map(node) => {
                (Style::Plain, "Every replica is up".to_owned())
            }
            _ => (Style::Plain, format!("{} up", netsplit_base::params::counted(up, "replica"))),
        };
        let (from, to) = moment.recent_time_range();
        if requests_between(moment.recording, from, to)
            .iter()
            .any(|request| request.completed <= to && !request.is_success())
        {
            let cause = moment.cause_and_callout(Harm::Failures, (from, to));
            let label = Style::Bad.label(cause.as_ref().map_or("Requests fail", |(_, text)| text));
            return (label, cause.map(|(cause, _)| CauseKey::of(cause, &moment.plan.shape)));
        }
        (style.label(text), None)
    }
}

/// The processes that get a lane: those whose state changes, plus the other replicas of a small node. If no state changes, all servers qualify.
fn shown_processes(plan: &Plan, history: &History) -> Vec<u32> {
    let changes_state = |process: u32| history.process_states[process as usize].len() > 1;
    let nodes = plan.shape.topology.nodes.iter().zip(&plan.shape.traits);
    let mut affected_processes = Vec::new();
    let mut servers = Vec::new();
    for (node, _) in nodes.filter(|(_, node)| !node.sends) {
        let is_elastic = node
            .member_processes()
            .any(|process| history.process_states[process as usize][0].status == Status::Absent);
        let shows_all_replicas = (is_elastic
            || affected_processes.is_empty() && node.members() <= 5)
            && node.member_processes().any(changes_state);
        for process in node.member_processes().filter(|process| history.ever_exists(*process)) {
            servers.push(process);
            affected_processes
                .extend((shows_all_replicas || changes_state(process)).then_some(process));
        }
    }
    let candidates = if affected_processes.is_empty() { servers } else { affected_processes };
    candidates.iter().copied().step_by(candidates.len().div_ceil(MAX_LANES).max(1)).collect()
}

fn state_label(process_state: &ProcessState) -> Label {
    match process_state.status {
        Status::Crashed | Status::HostDown => Style::Bad.label("down"),
        Status::Paused | Status::Starting => Style::Waiting.label(process_state.status.word()),
        Status::Terminating | Status::Absent => Style::Idle.label(""),
        Status::Up if process_state.leads => Style::Good.label("leader"),
        Status::Up if process_state.version > 1 => Style::Network.label("new version"),
        Status::Up => Style::Active.label("up"),
    }
}

/// For each failed request, highlights the time range shared by the outages active at its start or end. Returns a summary label.
fn highlight_outages(drawing: &mut Drawing, failures: &[[f64; 2]]) -> Label {
    let is_outage_at =
        |bar: &Bar, x: f64| bar.label.style == Style::Bad && (bar.from..bar.to).contains(&x);
    let overlap = |x: f64| {
        let bars = drawing.lanes.iter().flat_map(|lane| &lane.bars);
        bars.filter(|bar| is_outage_at(bar, x)).fold((0_u32, 0.0, 1.0), |(count, from, to), bar| {
            (count + 1, bar.from.max(from), bar.to.min(to))
        })
    };
    // The fewest outages that fail a request.
    let mut fewest = u32::MAX;
    for request_span in failures {
        let [start, end] = request_span.map(overlap);
        let (count, from, to) = if start.0 < end.0 { end } else { start };
        let band = Style::Bad.label("").bar_over(from, to);
        if count > 0 && !drawing.bands.contains(&band) {
            fewest = fewest.min(count);
            drawing.bands.push(band);
        }
    }
    match fewest {
        _ if failures.is_empty() => Style::Good.label("No outage here fails a request"),
        u32::MAX => Style::Bad.label("Requests fail between outages"),
        1 => Style::Bad.label("A single outage is enough to fail requests"),
        _ => Style::Bad.label("Requests fail when outages overlap"),
    }
}

/// The start time of the excerpt around the focused event.
fn excerpt_start(focus: Focus, length: Span) -> Instant {
    Instant(focus.at.0.saturating_sub(length.0 / 3))
}

fn linear_axis(from: Instant, length: Span) -> Axis {
    Axis::new(vec![from, from + length], (0.0, 0.0))
}

impl Source for ReplicaTimeline {
    fn at(&self, _: &Cursor<'_>) -> (Body, String) {
        (Body::Timeline, String::new())
    }

    fn draw(&self, moment: &Cursor<'_>, _: &Body) -> Drawing {
        let Some(length) = self.excerpt_length else {
            let (callout, callout_cause) = self.callout(moment);
            return Drawing {
                now: time_fraction(Instant::ZERO, moment.recording.end, moment.at),
                axis: linear_axis(Instant::ZERO, moment.recording.end.since(Instant::ZERO)),
                callout,
                callout_cause,
                ..self.full_drawing.clone()
            };
        };
        let page_start = Instant(moment.example_time().0.saturating_sub(1) / length.0 * length.0);
        let from = moment.focus.map_or(page_start, |focus| excerpt_start(focus, length));
        let mut drawing = self.draw_range(moment.plan, moment.recording, from, from + length);
        linear_axis(from, length).place_cursor(moment, &mut drawing);
        drawing
    }

    fn episode(&self, (_, recording): (&Plan, &Recording), focus: Focus) -> Option<Episode> {
        if let Some(length) = self.excerpt_length {
            return linear_axis(excerpt_start(focus, length), length).episode(focus);
        }
        let completed_at =
            focus.request.map(|request| recording.operations[request as usize].completed);
        Some(Episode::at(focus, completed_at.unwrap_or(focus.at).min(recording.end)))
    }
}
