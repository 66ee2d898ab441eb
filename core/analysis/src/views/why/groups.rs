//! The requests that are compared, slow ones and usual ones, and those that are shown one by one.

use netsplit_base::luck::{DrawKey, Entity, Luck, Purpose, Seed};
use netsplit_base::time::{Instant, Span};
use netsplit_engine::observer::Facts;
use netsplit_engine::plan::Plan;
use netsplit_engine::recording::Recording;

use super::WantedRequests;
use super::events::EventSample;
use super::failures::FailureSample;

/// Most requests of a group that are followed; of more, one at regular intervals.
const MOST: usize = 400;

/// Most requests that are shown one by one.
const SHOWN: usize = 8;

/// Requests of a run that are followed, by number.
#[derive(Clone, PartialEq, Debug, Default)]
pub struct Groups {
    /// Those at or above p99, the slowest first.
    pub(super) slow: Vec<u32>,
    /// The tenth around the median.
    pub(super) usual: Vec<u32>,
    /// The requests that were asked for.
    pub(super) wanted: WantedRequests,
    /// Those that are shown one by one.
    pub(super) shown: Vec<u32>,
    /// Requests that failed.
    pub(super) failed: FailureSample,
    /// Slow and typical deliveries of events.
    pub(super) events: EventSample,
}

impl Groups {
    /// The groups of a run, from the requests of its measured window, and what is wanted besides.
    pub fn of(plan: &Plan, recording: &Recording, wanted: WantedRequests) -> Self {
        let (from, to) = Facts::new(plan, recording).window();
        let operations = &recording.operations;
        let before = |moment| operations.partition_point(|one| one.arrived < moment) as u32;
        let latency = |number: &u32| operations[*number as usize].latency_until(recording.end);
        let mut requests: Vec<u32> = (before(from)..before(to)).collect();
        requests.sort_unstable_by_key(|number| (latency(number), *number));
        let count = requests.len();
        // From the nearest rank of p99 on.
        let slow = (count / 100 + 1).min(count);
        let around = count.div_ceil(10);
        let first = (count - around) / 2;
        let slow = thinned(requests[count - slow..].iter().rev(), MOST);
        let shown = match wanted {
            WantedRequests::Slowest => slow.iter().take(SHOWN).copied().collect(),
            WantedRequests::Took { from, to } => {
                let [first, last] = [from, to].map(|bound| {
                    requests.partition_point(|number| latency(number).as_secs() < bound)
                });
                thinned(requests[first..last.max(first)].iter().rev(), SHOWN)
            }
            WantedRequests::At(at) => slowest_at(recording, Instant::from_secs(at)),
            WantedRequests::One(number) => {
                let known = (number as usize) < operations.len();
                known.then_some(number).into_iter().collect()
            }
        };
        Self {
            slow,
            usual: thinned(requests[first..first + around].iter(), MOST),
            wanted,
            shown,
            failed: FailureSample::of(recording, before(from)..before(to)),
            events: EventSample::of(plan, recording, (from, to)),
        }
    }

    /// All of them.
    pub fn requests(&self) -> Vec<u32> {
        let events = self.events.requests();
        [
            &self.slow[..],
            &self.usual,
            &self.shown,
            self.failed.requests(),
            &events,
        ]
        .concat()
    }
}

/// The slowest requests that were on their way at a moment, the slowest first.
fn slowest_at(recording: &Recording, at: Instant) -> Vec<u32> {
    let operations = recording.operations.iter().zip(0..);
    let mut here: Vec<(Span, u32)> = operations
        .take_while(|(one, _)| one.arrived <= at)
        .filter(|(one, _)| one.completed >= at)
        .map(|(one, number)| (one.latency_until(recording.end), number))
        .collect();
    here.sort_unstable_by(|one, other| other.cmp(one));
    here.truncate(SHOWN);
    here.into_iter().map(|(_, number)| number).collect()
}

/// At most `max` items, one at random from each of as many equal ranges. A fixed stride would resonate with round robin.
pub(super) fn stratified<T: Copy>(all: &[T], max: usize) -> Vec<T> {
    let (count, luck) = (all.len().min(max) as u64, Luck::new(Seed(0)));
    let pick = |range: u64| {
        let [from, to] = [range, range + 1].map(|range| range * all.len() as u64 / count);
        let draw = luck.draw(
            Entity::named("why"),
            Purpose::Chaos,
            DrawKey::ordinal(range),
        );
        all[from as usize + draw.below((to - from) as u32) as usize]
    };
    (0..count).map(pick).collect()
}

/// At most so many of a list, at regular intervals.
fn thinned<'a>(all: impl ExactSizeIterator<Item = &'a u32>, most: usize) -> Vec<u32> {
    let step = all.len().div_ceil(most).max(1);
    all.step_by(step).copied().collect()
}
