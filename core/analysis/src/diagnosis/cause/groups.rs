//! Selects the requests to trace.

use netsplit_base::random::{DrawKey, Entity, Purpose, Rng, Seed};
use netsplit_base::sort;
use netsplit_base::time::{Instant, Span};
use netsplit_engine::observer::EvaluationContext;
use netsplit_engine::plan::Plan;
use netsplit_engine::recording::Recording;

use super::RequestQuery;
use super::events::EventSample;
use super::failures::FailureSample;

/// The maximum number of traced requests per group. A larger group is sampled at regular intervals.
const MAX_PER_GROUP: usize = 400;

/// The maximum number of waterfalls.
const MAX_WATERFALLS: usize = 8;

/// The client requests to trace in order to explain a run: samples of slow, typical and failed requests, and the requests that published a
/// sample of events.
#[derive(Clone, PartialEq, Debug, Default)]
pub struct RequestSample {
    /// The requests at or above p99, slowest first.
    pub(super) slow_requests: Vec<u32>,
    /// The 10 % of requests around the median.
    pub(super) typical_requests: Vec<u32>,
    /// The query that selected `waterfall_requests`.
    pub(super) query: RequestQuery,
    /// The requests to show as waterfalls.
    pub(super) waterfall_requests: Vec<u32>,
    /// Requests that failed.
    pub(super) failure_sample: FailureSample,
    /// Slow and typical deliveries of events.
    pub(super) event_sample: EventSample,
}

impl RequestSample {
    /// Samples the requests of the measurement window, and adds those that `wanted` selects.
    pub fn of(plan: &Plan, recording: &Recording, wanted: RequestQuery) -> Self {
        let (from, to) = EvaluationContext::new(plan, recording).window();
        let operations = &recording.operations;
        let count_before =
            |moment| operations.partition_point(|request| request.arrived < moment) as u32;
        let latency = |number: &u32| operations[*number as usize].latency_until(recording.end);
        let mut requests: Vec<u32> = (count_before(from)..count_before(to)).collect();
        sort::by_key(&mut requests, |number| (latency(number), *number));
        let count = requests.len();
        // The slow group starts at the nearest rank of p99.
        let slow_count = (count / 100 + 1).min(count);
        let typical_count = count.div_ceil(10);
        let typical_start = (count - typical_count) / 2;
        let slow_requests = downsample(requests[count - slow_count..].iter().rev(), MAX_PER_GROUP);
        let waterfall_requests = match wanted {
            RequestQuery::Slowest => slow_requests.iter().take(MAX_WATERFALLS).copied().collect(),
            RequestQuery::Took { from, to } => {
                let [first, last] = [from, to].map(|bound| {
                    requests.partition_point(|number| latency(number).as_secs() < bound)
                });
                downsample(requests[first..last.max(first)].iter().rev(), MAX_WATERFALLS)
            }
            RequestQuery::At(at) => slowest_at(recording, Instant::from_secs(at)),
            RequestQuery::One(number) => {
                let exists = (number as usize) < operations.len();
                exists.then_some(number).into_iter().collect()
            }
        };
        Self {
            slow_requests,
            typical_requests: downsample(
                requests[typical_start..typical_start + typical_count].iter(),
                MAX_PER_GROUP,
            ),
            query: wanted,
            waterfall_requests,
            failure_sample: FailureSample::of(recording, count_before(from)..count_before(to)),
            event_sample: EventSample::of(plan, recording, (from, to)),
        }
    }

    /// The ids of all requests to trace, possibly with duplicates.
    pub fn requests(&self) -> Vec<u32> {
        let events = self.event_sample.requests();
        [
            &self.slow_requests[..],
            &self.typical_requests,
            &self.waterfall_requests,
            self.failure_sample.traced_requests(),
            &events,
        ]
        .concat()
    }
}

/// The slowest requests in flight at an instant, slowest first.
fn slowest_at(recording: &Recording, at: Instant) -> Vec<u32> {
    let operations = recording.operations.iter().zip(0..);
    let mut in_flight: Vec<(Span, u32)> = operations
        .take_while(|(request, _)| request.arrived <= at)
        .filter(|(request, _)| request.completed >= at)
        .map(|(request, number)| (request.latency_until(recording.end), number))
        .collect();
    sort::by(&mut in_flight, |left, right| right.cmp(left));
    in_flight.truncate(MAX_WATERFALLS);
    in_flight.into_iter().map(|(_, number)| number).collect()
}

/// A stratified random sample of at most `max` items. A fixed stride would correlate with round robin.
pub(super) fn stratified_sample<T: Copy>(population: &[T], max: usize) -> Vec<T> {
    let count = population.len().min(max) as u64;
    let random = Rng::new(Seed(0));
    let pick = |range: u64| {
        let [from, to] = [range, range + 1].map(|range| range * population.len() as u64 / count);
        let draw = random.draw(Entity::named("why"), Purpose::Chaos, DrawKey::ordinal(range));
        population[from as usize + draw.below((to - from) as u32) as usize]
    };
    (0..count).map(pick).collect()
}

/// At most `max` requests, at regular intervals.
fn downsample<'a>(requests: impl ExactSizeIterator<Item = &'a u32>, max: usize) -> Vec<u32> {
    let step = requests.len().div_ceil(max).max(1);
    requests.step_by(step).copied().collect()
}
