//! Store load: the number of concurrent requests.

use std::cmp::Reverse;
use std::collections::BinaryHeap;

use netsplit_base::time::Instant;
use netsplit_engine::observer::Facts;
use netsplit_engine::recording::StoreCall;

/// The peak number of concurrent calls to one store.
pub(super) fn peak(facts: &Facts<'_>) -> Option<f64> {
    let (from, to) = facts.window();
    let traits = facts.plan.shape.traits.iter().enumerate();
    let peaks = traits
        .filter(|(_, traits)| traits.is_store)
        .map(|(store, _)| {
            let calls = facts.calls_of(store).into_iter();
            let measured = calls.filter(|call| (from..to).contains(&call.invoked));
            at_once(measured)
        });
    peaks.max().map(f64::from)
}

/// The peak concurrency of calls sorted by start. A call that ends as another starts does not overlap it.
fn at_once<'a>(calls: impl Iterator<Item = &'a StoreCall>) -> u32 {
    let mut ends: BinaryHeap<Reverse<Instant>> = BinaryHeap::new();
    let mut most = 0;
    for call in calls.filter(|call| call.completed > call.invoked) {
        while ends.peek().is_some_and(|end| end.0 <= call.invoked) {
            ends.pop();
        }
        ends.push(Reverse(call.completed));
        most = most.max(ends.len());
    }
    most as u32
}

#[cfg(test)]
mod tests {
    use netsplit_engine::vocabulary::{Outcome, Verb};

    use super::*;

    #[test]
    fn calls_count_while_they_are_under_way() {
        let call = |(invoked, completed): (u64, u64)| StoreCall {
            store: 0,
            attempts: 1,
            request: 0,
            kind: Verb::Read,
            key: 0,
            value: 0,
            expected: 0,
            invoked: Instant(invoked),
            completed: Instant(completed),
            outcome: Some(Outcome::Success),
        };
        let most = |times: &[(u64, u64)]| {
            let calls: Vec<_> = times.iter().copied().map(call).collect();
            at_once(calls.iter())
        };
        assert_eq!(most(&[(0, 10), (5, 15), (10, 20), (30, 40)]), 2);
        assert_eq!(most(&[(5, 5), (6, 6)]), 0, "refused at once");
        assert_eq!(most(&[(0, u64::MAX), (5, 6), (5, 7)]), 3);
        assert_eq!(most(&[]), 0);
    }
}
