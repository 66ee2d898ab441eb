//! Draws the attempts of the requests that are being retried when the retry rate peaks.

use netsplit_base::time::Instant;
use netsplit_base::topology::NodeShape;
use netsplit_engine::observer::TimeAxis;
use netsplit_engine::plan::Plan;
use netsplit_engine::recording::Recording;
use netsplit_engine::vocabulary::Outcome;

use super::{HISTOGRAM_BINS, MAX_LANES, add_to_histogram, peak_count};
use crate::figures::axis::{Axis, linear_ticks};
use crate::figures::consensus::time_fraction;
use crate::figures::cursor::{Cursor, Focus};
use crate::figures::drawing::{Drawing, Lane, Style};
use crate::figures::episode::Episode;
use crate::figures::example::Partner;
use crate::figures::queue::attempts::{Attempt, Attempts};
use crate::figures::{Body, Source};

/// The part of the time axis that the attempts fill. The rest leaves room for the last label.
const AXIS_FILL_FRACTION: f64 = 0.92;

#[derive(Debug, Default)]
pub(super) struct RetryTimeline {
    drawing: Drawing,
    range: (Instant, Instant),
    /// The attempts in the time range that is drawn.
    attempts: Vec<Attempt>,
}

impl RetryTimeline {
    pub(super) fn new(plan: &Plan, recording: &Recording) -> Self {
        let mut route_attempts = Attempts::of(plan, recording).all;
        route_attempts.retain(|attempt| {
            !attempt.is_handshake() && (attempt.request as usize) < recording.operations.len()
        });
        let mut retries_per_route = vec![0; plan.shape.routes.len()];
        for attempt in &route_attempts {
            retries_per_route[usize::from(attempt.route)] += u32::from(attempt.number > 1);
        }
        let route =
            (0..retries_per_route.len()).max_by_key(|route| retries_per_route[*route]).unwrap_or(0);
        route_attempts.retain(|attempt| usize::from(attempt.route) == route);
        let (requests, range) = peak_requests(recording, &route_attempts);
        let mut figure = Self { range, ..Self::default() };
        if requests.is_empty() {
            figure.drawing.callout = Style::Good.label("No request is retried");
            figure.drawing.lanes = empty_client_lanes(plan);
            return figure;
        }
        let x = |at| 0.01 + AXIS_FILL_FRACTION * time_fraction(range.0, range.1, at);
        let mut retry_histogram = vec![(0, 0); HISTOGRAM_BINS];
        figure.drawing.histogram.clone_from(&retry_histogram);
        route_attempts.retain(|attempt| (range.0..=range.1).contains(&attempt.sent));
        for attempt in &route_attempts {
            add_to_histogram(
                &mut figure.drawing.histogram,
                x(attempt.sent),
                attempt.has_succeeded(),
            );
            add_to_histogram(&mut retry_histogram, x(attempt.sent), attempt.number > 1);
        }
        let topology = &plan.shape.topology;
        let caller = &topology.nodes[topology.routes[route].from as usize];
        let noun = if plan.shape.traits[topology.routes[route].from as usize].sends {
            "Client"
        } else {
            "Request"
        };

        let shown_requests = sample_evenly(recording, &requests, &route_attempts);
        for (request, rank) in shown_requests.iter().zip(0..) {
            let mut lane = Lane::new(&caller.name, &format!("{noun} {}", rank + 1));
            // Interleave the ranks, so that a figure with room for few lanes still covers the whole range.
            lane.rank = rank % 2 * 6 + rank / 2;
            let attempts: Vec<_> =
                route_attempts.iter().filter(|attempt| attempt.request == *request).collect();
            fill_lane(&mut lane, &attempts, &x, recording);
            figure.drawing.lanes.push(lane);
        }
        let axis_seconds = (range.1 - range.0).as_secs() / AXIS_FILL_FRACTION;
        figure.drawing.ticks =
            linear_ticks(range.0.as_secs() - 0.01 * axis_seconds, axis_seconds, false);
        figure.drawing.histogram_labels =
            ["Attempts".to_owned(), format!("max {}/bar", peak_count(&figure.drawing.histogram))];
        figure.drawing.callout = if has_waves(&retry_histogram) {
            Style::Repeat.label("Retries arrive together, in waves")
        } else {
            Style::Repeat.label("Retries are spread over time")
        };
        figure.attempts = route_attempts;
        figure
    }

    fn axis(&self) -> Axis {
        Axis::new(vec![self.range.0, self.range.1], (0.01, 0.99 - AXIS_FILL_FRACTION))
    }

    fn attempts_of(&self, request: u32) -> Option<Vec<&Attempt>> {
        let attempts: Vec<_> =
            self.attempts.iter().filter(|attempt| attempt.request == request).collect();
        (!attempts.is_empty()).then_some(attempts)
    }
}

/// An empty lane for each client.
fn empty_client_lanes(plan: &Plan) -> Vec<Lane> {
    let nodes = plan.shape.topology.nodes.iter().zip(&plan.shape.traits);
    let clients = nodes.filter(|(_, traits)| traits.sends).take(MAX_LANES);
    let lane = |(node, _): (&NodeShape, _)| Lane::new(&node.name, &node.label);
    clients.map(lane).collect()
}

/// The retried requests that are in flight in the time bin with the most retries, and the time range of their attempts.
fn peak_requests(recording: &Recording, attempts: &[Attempt]) -> (Vec<u32>, (Instant, Instant)) {
    let course = TimeAxis::of(recording);
    let retry_counts = course
        .count(attempts.iter().filter(|attempt| attempt.number > 1).map(|attempt| attempt.sent));
    let bin = (0..retry_counts.len()).max_by_key(|bin| (retry_counts[*bin], !*bin)).unwrap_or(0);
    // For each request, the send times of its first attempt and its last retry.
    let mut spans = vec![(Instant::NEVER, None); recording.operations.len()];
    for attempt in attempts {
        let span = &mut spans[attempt.request as usize];
        span.0 = span.0.min(attempt.sent);
        if attempt.number > 1 {
            span.1 = Some(attempt.sent);
        }
    }
    let mut requests = Vec::new();
    let mut range = (Instant::NEVER, Instant::ZERO);
    for (request, (first, last)) in (0..).zip(spans) {
        if let Some(last) =
            last.filter(|last| (course.bin_of(first)..=course.bin_of(*last)).contains(&bin))
        {
            requests.push(request);
            range = (range.0.min(first), range.1.max(last));
        }
    }
    (requests, range)
}

/// An evenly spaced sample of the requests. If the sample would show no failure, a failed request is inserted in third place, which even a small
/// figure shows.
fn sample_evenly(recording: &Recording, requests: &[u32], attempts: &[Attempt]) -> Vec<u32> {
    let mut sample: Vec<_> =
        requests.iter().copied().step_by(requests.len().div_ceil(MAX_LANES)).collect();
    let retried_requests =
        attempts.iter().filter(|attempt| attempt.number > 1).map(|attempt| &attempt.request);
    let failed_request =
        requests.iter().chain(retried_requests).find(|request| has_failed(recording, **request));
    if let Some(&failed) = failed_request
        .filter(|_| !sample.iter().skip(1).any(|request| has_failed(recording, *request)))
    {
        sample.retain(|request| *request != failed);
        sample.insert(sample.len().min(2), failed);
        sample.truncate(MAX_LANES);
    }
    sample
}

fn has_failed(recording: &Recording, request: u32) -> bool {
    let request = &recording.operations[request as usize];
    request.outcome.is_some() && !request.is_success()
}

fn fill_lane(
    lane: &mut Lane,
    attempts: &[&Attempt],
    x: &dyn Fn(Instant) -> f64,
    recording: &Recording,
) {
    let last = attempts[attempts.len() - 1];
    let backoffs = attempts.windows(2).filter(|pair| pair[0].ended < pair[1].sent);
    lane.strands = vec![
        backoffs
            .map(|pair| Style::Repeat.label("backoff").bar_over(x(pair[0].ended), x(pair[1].sent)))
            .collect(),
    ];
    for attempt in attempts {
        let sent = x(attempt.sent);
        let ended = x(attempt.ended);
        if ended - sent > 0.02 {
            lane.bars.push(Style::Waiting.label("waiting").bar_over(sent, ended));
        }
        let is_final = attempt.number == last.number
            && recording.operations[attempt.request as usize].completed <= attempt.ended;
        let shows_outcome = attempt.number + 1 == last.number && x(last.ended) - ended > 0.1;
        let label = match attempt.succeeded {
            _ if attempt.has_succeeded() => {
                Style::Good.label(if lane.rank < 2 { "done" } else { "" })
            }
            None if attempt.ended == Instant::NEVER => Style::Active.label(""),
            _ if is_final && has_failed(recording, attempt.request) => Style::Bad.label("gives up"),
            _ if !shows_outcome => Style::Bad.label(""),
            _ if attempt.ended >= attempt.expires => Style::Bad.label(Outcome::Timeout.word()),
            _ => Style::Bad.label(attempt.failure(recording).map_or("failed", Outcome::word)),
        };
        lane.bars.push(label.marker_at(ended));
    }
}

/// True if most retries fall into bins that stand out from their neighbours.
fn has_waves(bins: &[(u32, u32)]) -> bool {
    let mut retries_in_waves = 0;
    for (index, (count, _)) in bins.iter().enumerate() {
        let nearby_bins = &bins[index.saturating_sub(3)..bins.len().min(index + 4)];
        let quiet_bins = nearby_bins.iter().filter(|other| other.0 * 5 <= *count).count();
        retries_in_waves += count * u32::from(*count >= 5 && quiet_bins >= 3);
    }
    2 * retries_in_waves > bins.iter().map(|bin| bin.0).sum()
}

impl Source for RetryTimeline {
    fn at(&self, _: &Cursor<'_>) -> (Body, String) {
        (Body::Timeline, String::new())
    }

    /// Draws the lanes, with the focused request in the first lane.
    fn draw(&self, moment: &Cursor<'_>, _: &Body) -> Drawing {
        let mut drawing = self.drawing.clone();
        if self.attempts.is_empty() {
            drawing.now = time_fraction(Instant::ZERO, moment.recording.end, moment.at);
            return drawing;
        }
        let axis = self.axis();
        if let Some(attempts) =
            moment.focused_request().and_then(|request| self.attempts_of(request))
        {
            drawing.lanes[0].bars.clear();
            fill_lane(
                &mut drawing.lanes[0],
                &attempts,
                &|at| axis.x_at(at.min(self.range.1)),
                moment.recording,
            );
            drawing.focus = moment.focus;
        }
        axis.place_cursor(moment, &mut drawing);
        drawing
    }

    fn example_episode(
        &self,
        run: (&Plan, &Recording),
        focus: Focus,
        _: Option<Partner>,
    ) -> Option<Episode> {
        let whole = self.episode(run, Focus::instant(focus.at));
        Some(Episode { focus, ..whole.unwrap_or(Episode::at(focus, focus.at)) })
    }

    fn episode(&self, _: (&Plan, &Recording), focus: Focus) -> Option<Episode> {
        if self.attempts.is_empty()
            || focus.request.is_some_and(|request| self.attempts_of(request).is_none())
        {
            return None;
        }
        self.axis().episode(focus)
    }
}
