//! The advisor's traversal of handler steps. Matches are exhaustive: a new kind of step does not compile until it is described here.

use std::slice::from_ref;

use netsplit_model::scenario::Step;

/// What a step asks a node to do.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum Operation<'a> {
    /// The operation of the request being handled: a write if that is one.
    Forward,
    /// A read, a cache update or a lock request: repeating it has no further effect.
    Idempotent,
    /// A write, whatever the request does.
    Write,
    /// The transaction of that name.
    Transaction(&'a str),
    /// Publishing an event.
    Publish,
}

/// A list of steps that run in sequence: a handler, or the body of a step.
pub(super) struct Block<'a> {
    /// Dotted path in the scenario.
    pub(super) path: String,
    pub(super) steps: &'a [Step],
    /// True inside a `try`, where a failure does not fail the request.
    pub(super) is_guarded: bool,
}

/// The calls of a step, and its nested step lists by field name.
struct Parts<'a> {
    calls: Vec<(&'a str, Operation<'a>)>,
    bodies: Vec<(&'static str, &'a [Step])>,
}

fn parts(step: &Step) -> Parts<'_> {
    let (callees, operation, bodies): (&[String], _, _) = match step {
        Step::Work(_) | Step::Fail(_) => (&[], Operation::Idempotent, Vec::new()),
        Step::Call(callee) => (from_ref(callee), Operation::Forward, Vec::new()),
        Step::Parallel(callees) | Step::Async(callees) => (callees, Operation::Forward, Vec::new()),
        Step::FanOut(own) => (from_ref(&own.fan_out), Operation::Forward, Vec::new()),
        Step::Read(store) => (from_ref(store), Operation::Idempotent, Vec::new()),
        Step::CompareAndSet(store) => (from_ref(store), Operation::Write, Vec::new()),
        Step::Transaction(own) => {
            let operation = Operation::Transaction(&own.transaction);
            (from_ref(&own.at), operation, Vec::new())
        }
        // A transactional event travels with the acknowledgement, not as a call.
        Step::Publish(own) if own.transactional => (&[], Operation::Publish, Vec::new()),
        Step::Publish(own) => (from_ref(&own.to), Operation::Publish, Vec::new()),
        Step::Try(own) => {
            let bodies = vec![("try", &own.r#try.0[..]), ("else", &own.r#else.0[..])];
            (&[], Operation::Idempotent, bodies)
        }
        Step::Cached(own) => {
            let bodies = vec![("load", &own.load.0[..])];
            (from_ref(&own.cached), Operation::Idempotent, bodies)
        }
        Step::Locked(own) => {
            let bodies = vec![("do", &own.r#do.0[..])];
            (from_ref(&own.locked), Operation::Idempotent, bodies)
        }
    };
    let calls = callees.iter().map(|callee| (callee.as_str(), operation));
    Parts {
        calls: calls.collect(),
        bodies,
    }
}

/// A handler at `path` and every step list nested in it, outermost first.
pub(super) fn blocks(path: String, steps: &[Step]) -> Vec<Block<'_>> {
    let mut blocks = vec![Block {
        path,
        steps,
        is_guarded: false,
    }];
    let mut next = 0;
    while let Some(outer) = blocks.get(next) {
        let mut nested = Vec::new();
        for (index, step) in outer.steps.iter().enumerate() {
            nested.extend(parts(step).bodies.into_iter().map(|(field, steps)| Block {
                path: format!("{}.{index}.{field}", outer.path),
                steps,
                is_guarded: outer.is_guarded || field == "try",
            }));
        }
        blocks.append(&mut nested);
        next += 1;
    }
    blocks
}

/// Every call that steps may make, at any depth: the callee and the operation.
pub(super) fn calls(steps: &[Step]) -> Vec<(&str, Operation<'_>)> {
    let blocks = blocks(String::new(), steps).into_iter();
    let steps = blocks.flat_map(|block| block.steps);
    steps.flat_map(|step| parts(step).calls).collect()
}
