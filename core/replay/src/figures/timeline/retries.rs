//! Draws the attempts of the requests that are being retried when the retry rate peaks. After a change, it keeps the requests of the earlier peak.

use std::sync::{Arc, Mutex, PoisonError};

use netsplit_base::time::Instant;
use netsplit_base::topology::NodeShape;
use netsplit_base::unit::Unit;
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

type TimeRange = (Instant, Instant);

#[derive(Debug)]
pub(super) struct RetryTimeline {
    /// The attempts on the route with the most retries.
    attempts: Vec<Attempt>,
    peak: Arc<Excerpt>,
    /// The excerpt of the last example that was asked for.
    kept: Mutex<Arc<Excerpt>>,
}

/// The requests that arrive in one time range.
#[derive(Debug, Default)]
struct Excerpt {
    drawing: Drawing,
    range: TimeRange,
    /// The attempts in the time range that is drawn.
    attempts: Vec<Attempt>,
}

impl RetryTimeline {
    pub(super) fn new(plan: &Plan, recording: &Recording) -> Self {
        let mut route_attempts = Attempts::of(plan, recording).all;
        route_attempts.retain(|attempt| {
            !attempt.is_handshake() && (attempt.request as usize) < recording.operations.len()
        });
        let mut retries_per_route = vec![None; plan.shape.routes.len()];
        for attempt in &route_attempts {
            *retries_per_route[usize::from(attempt.route)].get_or_insert(0) +=
                u32::from(attempt.number > 1);
        }
        let route =
            (0..retries_per_route.len()).max_by_key(|route| retries_per_route[*route]).unwrap_or(0);
        route_attempts.retain(|attempt| usize::from(attempt.route) == route);
        let peak = peak_arrivals(recording, &route_attempts)
            .and_then(|arrivals| Excerpt::new((plan, recording), &route_attempts, arrivals));
        let peak = Arc::new(peak.unwrap_or_else(|| Excerpt::without_retries(plan)));
        Self { attempts: route_attempts, kept: Mutex::new(Arc::clone(&peak)), peak }
    }

    /// The excerpt of an example, or else that of this run's peak.
    fn excerpt(&self, run: (&Plan, &Recording), partner: Option<Partner>) -> Arc<Excerpt> {
        let Some(Partner::Arrivals(first, last)) = partner else {
            return Arc::clone(&self.peak);
        };
        let mut kept = self.kept.lock().unwrap_or_else(PoisonError::into_inner);
        if kept.drawing.partner != partner {
            let excerpt = Excerpt::new(run, &self.attempts, (first, last));
            *kept = excerpt.map_or_else(|| Arc::clone(&self.peak), Arc::new);
        }
        Arc::clone(&kept)
    }
}

impl Excerpt {
    fn without_retries(plan: &Plan) -> Self {
        let callout = Style::Good.label("No request is retried");
        let drawing = Drawing { callout, lanes: empty_client_lanes(plan), ..Drawing::default() };
        Self { drawing, ..Self::default() }
    }

    /// `None` if no request with these arrivals has one of the `attempts`.
    fn new(
        (plan, recording): (&Plan, &Recording),
        attempts: &[Attempt],
        arrivals: TimeRange,
    ) -> Option<Self> {
        let (requests, range) = arriving_requests(recording, attempts, arrivals)?;
        let mut figure = Self { range, ..Self::default() };
        let x = |at| 0.01 + AXIS_FILL_FRACTION * time_fraction(range.0, range.1, at);
        let mut retry_histogram = vec![(0, 0); HISTOGRAM_BINS];
        figure.drawing.histogram.clone_from(&retry_histogram);
        let mut route_attempts = attempts.to_vec();
        route_attempts.retain(|attempt| (range.0..=range.1).contains(&attempt.sent));
        for attempt in &route_attempts {
            add_to_histogram(
                &mut figure.drawing.histogram,
                x(attempt.sent),
                attempt.has_succeeded(),
            );
            add_to_histogram(&mut retry_histogram, x(attempt.sent), attempt.number > 1);
        }
        let route = usize::from(attempts[0].route);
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
        let peak = f64::from(peak_count(&figure.drawing.histogram));
        let peak_rate = Unit::PerSecond.print(peak * HISTOGRAM_BINS as f64 / axis_seconds);
        figure.drawing.histogram_labels = ["Attempts".to_owned(), format!("peak: {peak_rate}")];
        figure.drawing.callout = if requests.iter().all(|(_, is_retried)| !is_retried) {
            Style::Plain.label("None of these requests is retried")
        } else if has_waves(&retry_histogram) {
            Style::Repeat.label("Retries arrive together, in waves")
        } else {
            Style::Repeat.label("Retries are spread over time")
        };
        figure.drawing.partner = Some(Partner::Arrivals(arrivals.0, arrivals.1));
        figure.attempts = route_attempts;
        Some(figure)
    }

    fn axis(&self) -> Axis {
        Axis::new(vec![self.range.0, self.range.1], (0.01, 0.99 - AXIS_FILL_FRACTION))
    }

    fn episode(&self, focus: Focus) -> Option<Episode> {
        if self.attempts.is_empty()
            || focus.request.is_some_and(|request| self.attempts_of(request).is_none())
        {
            return None;
        }
        self.axis().episode(focus)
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

/// The first and last arrival of the retried requests that are in flight in the time bin with the most retries.
fn peak_arrivals(recording: &Recording, attempts: &[Attempt]) -> Option<TimeRange> {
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
    let is_in_peak = |(first, last): &(Instant, Option<Instant>)| {
        last.is_some_and(|last| (course.bin_of(*first)..=course.bin_of(last)).contains(&bin))
    };
    let first = &recording.operations[spans.iter().position(is_in_peak)?];
    let last = &recording.operations[spans.iter().rposition(is_in_peak)?];
    Some((first.arrived, last.arrived))
}

/// The requests with these arrivals, each with whether it is retried, and the time range of their attempts.
fn arriving_requests(
    recording: &Recording,
    attempts: &[Attempt],
    (first, last): TimeRange,
) -> Option<(Vec<(u32, bool)>, TimeRange)> {
    let mut is_retried = vec![None; recording.operations.len()];
    let mut range = (Instant::NEVER, Instant::ZERO);
    let mut last_end = Instant::ZERO;
    for attempt in attempts {
        if (first..=last).contains(&recording.operations[attempt.request as usize].arrived) {
            *is_retried[attempt.request as usize].get_or_insert(false) |= attempt.number > 1;
            range = (range.0.min(attempt.sent), range.1.max(attempt.sent));
            last_end = last_end.max(attempt.ended);
        }
    }
    if !is_retried.contains(&Some(true)) {
        range.1 = last_end.min(recording.end);
    }
    let requests: Vec<_> =
        (0..).zip(is_retried).filter_map(|(id, flag)| Some((id, flag?))).collect();
    (!requests.is_empty()).then_some((requests, range))
}

/// One of each equal part of the requests, a retried one if possible. If they would show no failure, a failed request takes the third place, which
/// even a small figure shows.
fn sample_evenly(
    recording: &Recording,
    requests: &[(u32, bool)],
    attempts: &[Attempt],
) -> Vec<u32> {
    let pick = |part: &[(u32, bool)]| {
        part.iter().find(|(_, is_retried)| *is_retried).unwrap_or(&part[0]).0
    };
    let mut sample: Vec<_> =
        requests.chunks(requests.len().div_ceil(MAX_LANES)).map(pick).collect();
    let retried =
        attempts.iter().filter(|attempt| attempt.number > 1).map(|attempt| attempt.request);
    let mut candidates = requests.iter().map(|(id, _)| *id).chain(retried);
    if !sample.iter().skip(1).any(|request| has_failed(recording, *request))
        && let Some(failed) = candidates.find(|id| *id != sample[0] && has_failed(recording, *id))
    {
        match sample.get_mut(2) {
            Some(third) => *third = failed,
            None => sample.push(failed),
        }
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
        let excerpt = self.excerpt((moment.plan, moment.recording), moment.partner());
        let mut drawing = excerpt.drawing.clone();
        if excerpt.attempts.is_empty() {
            drawing.now = time_fraction(Instant::ZERO, moment.recording.end, moment.at);
            return drawing;
        }
        let axis = excerpt.axis();
        if let Some(attempts) =
            moment.focused_request().and_then(|request| excerpt.attempts_of(request))
        {
            drawing.lanes[0].bars.clear();
            fill_lane(
                &mut drawing.lanes[0],
                &attempts,
                &|at| axis.x_at(at.min(excerpt.range.1)),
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
        partner: Option<Partner>,
    ) -> Option<Episode> {
        let whole = self.excerpt(run, partner).episode(Focus::instant(focus.at));
        Some(Episode { focus, ..whole.unwrap_or(Episode::at(focus, focus.at)) })
    }

    fn episode(&self, _: (&Plan, &Recording), focus: Focus) -> Option<Episode> {
        self.peak.episode(focus)
    }
}
