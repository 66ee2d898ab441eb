//! The advisor's traversal of handler steps. Matches are exhaustive: a new kind of step does not compile until it is described here.

use std::slice::from_ref;

use netsplit_scenario::scenario::Step;

/// The operation that a step requests from its callee.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum Operation<'a> {
    /// Forwards the operation of the incoming request, read or write.
    Forward,
    /// A read, a cache update or a lock request: repeating it has no further effect.
    Idempotent,
    /// A write, even if the incoming request is a read.
    Write,
    /// A transaction, identified by name.
    Transaction(&'a str),
    /// Publishing an event.
    Publish,
}

/// A list of steps that run in sequence: a handler, or the body of a step.
pub(super) struct StepBlock<'a> {
    /// Dotted path in the scenario.
    pub(super) path: String,
    pub(super) steps: &'a [Step],
    /// True inside `try` or `async`, where a failure does not fail the request.
    pub(super) is_guarded: bool,
}

/// The calls that a step makes directly, excluding those of its nested steps.
fn direct_calls(step: &Step) -> impl Iterator<Item = (&str, Operation<'_>)> {
    let (callees, operation): (&[String], _) = match step {
        Step::Work(_)
        | Step::Wait(_)
        | Step::CorrelatedWork(_)
        | Step::CorrelatedWait(_)
        | Step::Fail(_)
        | Step::Poison(_)
        | Step::Try(_)
        | Step::Branch(_)
        | Step::Repeat(_)
        | Step::ParallelSteps(_)
        | Step::AsyncSteps(_) => (&[], Operation::Idempotent),
        Step::Call(callee) => (from_ref(callee), Operation::Forward),
        Step::Endpoint(endpoint) => (from_ref(&endpoint.call), Operation::Forward),
        Step::Parallel(callees) | Step::Async(callees) => (callees, Operation::Forward),
        Step::FanOut(fan_out) => (from_ref(&fan_out.fan_out), Operation::Forward),
        Step::Read(store) => (from_ref(store), Operation::Idempotent),
        Step::CompareAndSet(store) => (from_ref(store), Operation::Write),
        Step::Transaction(step) => (from_ref(&step.at), Operation::Transaction(&step.transaction)),
        // A transactional event is sent with the acknowledgement, so it makes no separate call.
        Step::Publish(publish) if publish.transactional => (&[], Operation::Publish),
        Step::Publish(publish) => (from_ref(&publish.to), Operation::Publish),
        Step::Cached(step) => (from_ref(&step.cached), Operation::Idempotent),
        Step::Locked(step) => (from_ref(&step.locked), Operation::Idempotent),
    };
    callees.iter().map(move |callee| (callee.as_str(), operation))
}

/// A handler at `path` and every step list nested in it, outermost first.
pub(super) fn step_blocks(path: String, steps: &[Step]) -> Vec<StepBlock<'_>> {
    let mut blocks = vec![StepBlock { path, steps, is_guarded: false }];
    let mut next_index = 0;
    while let Some(parent) = blocks.get(next_index) {
        let mut nested = Vec::new();
        for (index, step) in parent.steps.iter().enumerate() {
            nested.extend(step.bodies().into_iter().map(|(field, steps)| StepBlock {
                path: format!("{}.{index}.{field}", parent.path),
                steps,
                is_guarded: parent.is_guarded || field == "try" || field.starts_with("async"),
            }));
        }
        blocks.append(&mut nested);
        next_index += 1;
    }
    blocks
}

/// The calls outside `try` and `async`, whose failure fails the whole request.
pub(super) fn awaited_calls(steps: &[Step]) -> Vec<(&str, Operation<'_>)> {
    let blocks = step_blocks(String::new(), steps).into_iter();
    let steps = blocks.filter(|block| !block.is_guarded).flat_map(|block| block.steps);
    let awaited_steps = steps.filter(|step| !matches!(step, Step::Async(_)));
    awaited_steps.flat_map(direct_calls).collect()
}

/// Every call that steps may make, at any depth: the callee and the operation.
pub(super) fn all_calls(steps: &[Step]) -> Vec<(&str, Operation<'_>)> {
    let blocks = step_blocks(String::new(), steps).into_iter();
    let steps = blocks.flat_map(|block| block.steps);
    steps.flat_map(direct_calls).collect()
}
