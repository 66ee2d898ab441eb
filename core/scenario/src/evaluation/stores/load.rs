//! Store load: the number of concurrent requests.

use std::cmp::Reverse;
use std::collections::BinaryHeap;

use netsplit_base::time::Instant;
use netsplit_engine::observer::EvaluationContext;
use netsplit_engine::recording::StoreCall;

/// The peak number of concurrent calls to one store.
pub(super) fn peak_concurrent_calls(facts: &EvaluationContext<'_>) -> Option<f64> {
    let (from, to) = facts.window();
    let traits = facts.plan.shape.traits.iter().enumerate();
    let peaks =
        traits.filter(|(_, traits)| traits.is_store && !traits.is_router).map(|(store, _)| {
            let calls = facts.calls_of(store).into_iter();
            let measured = calls.filter(|call| call.invoked < to && call.completed > from);
            peak_concurrency(measured)
        });
    peaks.max().map(f64::from)
}

/// A note that the peak includes calls waiting in a connection pool, if there is a pool.
pub(super) fn connection_pool_note(facts: &EvaluationContext<'_>) -> Option<String> {
    let shape = &facts.plan.shape;
    let mut routes = shape.routes.iter().zip(&facts.plan.settings[0].routes);
    routes
        .any(|(route, settings)| shape.traits[route.to as usize].is_store && settings.has_pool)
        .then(|| "This includes calls that wait for a connection.".to_owned())
}

/// The peak concurrency of calls sorted by start. A call that ends as another starts does not overlap it.
pub fn peak_concurrency<'a>(calls: impl Iterator<Item = &'a StoreCall>) -> u32 {
    let mut end_times: BinaryHeap<Reverse<Instant>> = BinaryHeap::new();
    let mut max_concurrency = 0;
    for call in calls.filter(|call| call.completed > call.invoked) {
        while end_times.peek().is_some_and(|end| end.0 <= call.invoked) {
            end_times.pop();
        }
        end_times.push(Reverse(call.completed));
        max_concurrency = max_concurrency.max(end_times.len());
    }
    max_concurrency as u32
}
