//! Handlers as small programs: steps compiled to flat instructions with jumps.

use std::collections::BTreeMap;
use std::ops::Range;

use netsplit_base::random::Sampler;
use netsplit_base::time::Span;

use crate::driver::{CacheOperation, FanOut};
use crate::vocabulary::{Outcome, RequestKind, Verb};

/// One instruction of a compiled request handler.
#[derive(Clone, Debug)]
pub enum Op {
    /// Keeps the thread busy for a sampled service time.
    Work(Sampler),
    /// Makes parallel calls on these routes (caller-to-callee edges) and waits for all responses.
    Calls(Vec<u16>),
    /// Makes calls on these routes (caller-to-callee edges) without waiting for the responses.
    Async(Vec<u16>),
    /// Sends a read of the request's key on this route (caller-to-callee edge).
    Read(u16),
    /// Sends a compare-and-set on this route (caller-to-callee edge): the write succeeds only if the key still has the value read earlier.
    CompareAndSet(u16),
    /// Runs a named transaction on a database.
    Transaction {
        /// Index of the route (caller-to-callee edge) to the database.
        route: u16,
        /// Index of the transaction in the database's list.
        number: u32,
        /// A read if any replica may run the transaction; otherwise a write.
        verb: Verb,
    },
    /// Acquires the key's lock from the lock service on this route (caller-to-callee edge).
    Lock(u16),
    /// Releases the key's lock without waiting for a response.
    Unlock(u16),
    /// Fails again with the outcome of the most recent failed instruction, like rethrowing an exception.
    Raise,
    /// Puts a value into the cache on this route (caller-to-callee edge).
    Put {
        /// Index of the route (caller-to-callee edge) to the cache.
        route: u16,
        /// Which value to store, or an invalidation.
        what: Put,
        /// True if the handler waits for the cache's response.
        waits: bool,
    },
    /// Publishes an event on this route (caller-to-callee edge).
    Publish {
        /// Index of the route (caller-to-callee edge) to the broker.
        route: u16,
        /// The id of the topic to publish to.
        topic: RequestKind,
        /// True if the handler waits for the broker's acknowledgement.
        waits: bool,
    },
    /// A transactional publish: emits an event to this topic atomically with the acknowledgement of the event being consumed.
    Enclose(RequestKind),
    /// Forwards the request unchanged on this route (caller-to-callee edge).
    #[doc(alias = "forward")]
    HandOn(u16),
    /// Calls these routes (caller-to-callee edges) in parallel and waits until enough have succeeded (scatter-gather).
    Gather {
        /// Indices of the routes (caller-to-callee edges) to call.
        routes: Vec<u16>,
        /// The number of successful responses required.
        need: u16,
        /// How long to wait for all responses before settling for `need`.
        within: Option<Span>,
    },
    /// Fails the request at random, with the given outcomes and probabilities.
    Fail(Failures),
    /// Passes the request to the process's driver (stateful component), which replies.
    Act,
    /// Passes the request to the process's driver (stateful component), which forwards it and replies.
    Pass {
        /// Indices of the routes (caller-to-callee edges) on which the request may be forwarded.
        routes: Vec<u16>,
        /// The fan-out: one shard, two shards or all shards.
        reach: FanOut,
    },
    /// Runs a cache operation on the process's driver (stateful component), then continues.
    Consult(CacheOperation),
    /// Jumps to another instruction.
    Jump(u16),
    /// Calls a named endpoint on this route (caller-to-callee edge).
    Endpoint {
        /// Index of the route (caller-to-callee edge) on which the call is made.
        route: u16,
        /// The id of the callee's API endpoint; see [`super::Shape::endpoint`].
        endpoint: u16,
    },
    /// Takes a sampled amount of time. Unlike [`Self::Work`], the time can be spent waiting off the CPU, and can be correlated with the
    /// request's other durations.
    Timed {
        /// The distribution of the duration.
        time: Sampler,
        /// Correlation with the other durations of the same client request, from 0 to 1.
        correlation: f64,
        /// True if the time is CPU work; false if the thread only waits.
        uses_cpu: bool,
    },
    /// Jumps to a randomly chosen branch arm. Each arm is a `(cumulative probability, index of its first instruction)` pair.
    Branch(Vec<(f64, u16)>),
    /// Ends an arm of a branch, and jumps to the instruction after the last arm.
    EndArm(u16),
    /// Starts the subtasks of a `repeat`, `parallel` or `async` step.
    Fork(Fork),
    /// Ends a subtask.
    EndSubtask,
    /// Treats this fraction of client requests as poison messages, which crash the process.
    Poison(f64),
}

/// The subtasks of a `repeat`, `parallel` or `async` step.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Fork {
    /// Index of the first instruction of each subtask body. Subtask `i` runs body `i % bodies.len()`.
    pub bodies: Vec<u16>,
    /// Number of subtasks.
    pub count: u32,
    /// Maximum number of subtasks that run at once.
    pub concurrency: u32,
    /// True if the handler waits for the subtasks; false if it continues at once and ignores their results.
    pub waits: bool,
    /// Index of the instruction at which the parent handler continues.
    pub next: u16,
}

/// The random failures of a `fail` step.
#[derive(Clone, PartialEq, Debug, Default)]
pub struct Failures {
    /// Permanent failures, which recur on every attempt of a request, each with its cumulative probability.
    pub lasting: Vec<(Outcome, f64)>,
    /// Transient failures, as `(outcome, cumulative probability)` pairs. Each attempt is decided independently, so a retry may succeed.
    pub passing: Vec<(Outcome, f64)>,
}

/// The HTTP status codes that map to a dedicated [`Outcome`].
pub const STATUSES: [(&str, Outcome); 10] = [
    ("400", Outcome::BadRequest),
    ("401", Outcome::Unauthorized),
    ("403", Outcome::Forbidden),
    ("404", Outcome::NotFound),
    ("409", Outcome::Conflict),
    ("429", Outcome::TooManyRequests),
    ("500", Outcome::Error),
    ("502", Outcome::BadGateway),
    ("503", Outcome::ServiceUnavailable),
    ("504", Outcome::GatewayTimeout),
];

/// True if the failure is permanent: the request itself causes it, so every retry fails too.
pub fn is_permanent(outcome: Outcome) -> bool {
    let failure = outcome.failure();
    outcome != Outcome::Error && failure.is_some_and(|failure| !failure.is_transient())
}

/// A value that is put into a cache.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Put {
    /// The value that the preceding steps loaded.
    Found,
    /// The value that the request writes.
    Written,
    /// No value: the key is invalidated.
    Nothing,
}

impl Op {
    /// The id of the named API endpoint that this instruction calls, if any.
    pub fn endpoint(&self) -> Option<u16> {
        match self {
            Self::Endpoint { endpoint, .. } => Some(*endpoint),
            _ => None,
        }
    }

    /// Indices of the routes (caller-to-callee edges) on which this instruction makes calls.
    pub fn routes(&self) -> &[u16] {
        match self {
            Self::Work(_)
            | Self::Act
            | Self::Consult(_)
            | Self::Jump(_)
            | Self::Fail(_)
            | Self::Enclose(_)
            | Self::Timed { .. }
            | Self::Branch(_)
            | Self::EndArm(_)
            | Self::Fork(_)
            | Self::EndSubtask
            | Self::Poison(_)
            | Self::Raise => &[],
            Self::Calls(routes)
            | Self::Async(routes)
            | Self::Gather { routes, .. }
            | Self::Pass { routes, .. } => routes,
            Self::Read(route)
            | Self::CompareAndSet(route)
            | Self::Lock(route)
            | Self::Unlock(route)
            | Self::Transaction { route, .. }
            | Self::Publish { route, .. }
            | Self::HandOn(route)
            | Self::Endpoint { route, .. }
            | Self::Put { route, .. } => std::slice::from_ref(route),
        }
    }
}

/// A handler compiled to flat instructions with jumps. The response is sent after the last instruction.
///
/// ```text
/// work 5ms                    0  work 5ms
/// try [ call a, call b ]      1  call a          fails -> 4
/// else [ call c ]             2  call b          fails -> 4
///                             3  jump 5
///                             4  call c
///                             5  (end: send the response)
///
/// cached c, load [ call d ]   0  read c          fails -> 2
///                             1  jump 4
///                             2  call d
///                             3  put into c      fails -> 4
///                             4  (end: send the response)
///
/// locked l, do [ call d ]     0  lock l
///                             1  call d          fails -> 4
///                             2  unlock l
///                             3  jump 6
///                             4  unlock l
///                             5  rethrow the failure of 1
///                             6  (end: send the response)
///
/// branch [ a ] or [ b ]       0  branch 1 or 3
///                             1  a
///                             2  end of the arm -> 5
///                             3  b
///                             4  end of the arm -> 5
///
/// parallel [ a ], [ b ]       0  fork subtasks at 1 and 3, then -> 5
///                             1  a
///                             2  end of the subtask
///                             3  b
///                             4  end of the subtask
/// ```
///
/// An instruction's random numbers derive from its index, so appending steps does not change the random numbers of earlier steps.
#[derive(Clone, Debug, Default)]
pub struct Program {
    ops: Vec<Op>,
    /// Each instruction's jump target on failure; with `None`, the handler fails.
    failure_targets: Vec<Option<u16>>,
    /// The instruction ranges of the `try` blocks whose fallback gives a degraded response.
    degrading_try_blocks: Vec<Range<u16>>,
    /// The execution counts of each instruction; empty if all have the default.
    usage: Vec<Usage>,
}

/// How often a request executes an instruction, given the branches and forks around it.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct Usage {
    /// Mean number of executions.
    pub mean: f64,
    /// Maximum number of executions.
    pub max: u32,
    /// True if the instruction is inside an `async` step, which the handler does not wait for.
    pub is_async: bool,
}

impl Default for Usage {
    fn default() -> Self {
        Self { mean: 1.0, max: 1, is_async: false }
    }
}

/// The fallback path of a failed instruction.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Alternative {
    /// The first instruction of the fallback path.
    pub next: u16,
    /// True if the fallback gives a degraded response.
    pub is_partial: bool,
}

/// True if a failure of the instruction at `index` may end in the degraded response of a `try` step.
pub fn is_in_degrading_try(program: &Program, index: u16) -> bool {
    program.degrading_try_blocks.iter().any(|block| block.contains(&index))
}

impl Program {
    /// Creates a program without fallback paths.
    pub fn of(ops: Vec<Op>) -> Self {
        let failure_targets = vec![None; ops.len()];
        Self { ops, failure_targets, degrading_try_blocks: Vec::new(), usage: Vec::new() }
    }

    /// Makes the instruction at index `index` jump to `alternative` if it fails.
    #[must_use]
    pub fn with_alternative(mut self, index: u16, alternative: u16) -> Self {
        self.failure_targets[index as usize] = Some(alternative);
        self
    }

    /// The instruction at index `index`, if any.
    #[inline]
    pub fn op(&self, index: u16) -> Option<&Op> {
        self.ops.get(index as usize)
    }

    /// The fallback path of the instruction at index `index`, if it has one.
    pub fn on_failure(&self, index: u16) -> Option<Alternative> {
        let next = self.failure_targets.get(index as usize).copied().flatten()?;
        let mut try_blocks = self.degrading_try_blocks.iter();
        // A `try` block's fallback starts after the block and the jump that skips the fallback.
        let is_partial = try_blocks.any(|block| block.contains(&index) && block.end + 1 == next);
        Some(Alternative { next, is_partial })
    }

    /// The fallback path if the call at `index` ends with `outcome`. A cache miss is not an error, so it skips an [`Op::Raise`] at the
    /// start of the alternative.
    pub(crate) fn fallback_for(&self, index: u16, outcome: Outcome) -> Option<Alternative> {
        let mut alternative = self.on_failure(index)?;
        if outcome == Outcome::Miss && matches!(self.op(alternative.next), Some(Op::Raise)) {
            alternative.next += 1;
        }
        Some(alternative)
    }

    /// True if the program calls no other node.
    pub fn is_leaf(&self) -> bool {
        self.ops.iter().all(|op| op.routes().is_empty())
    }

    /// The handler's instructions, in program order.
    pub fn ops(&self) -> &[Op] {
        &self.ops
    }

    /// Creates a program from compiled instructions.
    ///
    /// `handlers[i]` is the index to jump to if instruction `i` fails. `tried` holds the instruction ranges of the `try` blocks whose
    /// fallback gives a degraded response.
    pub fn compiled(ops: Vec<Op>, handlers: Vec<Option<u16>>, tried: Vec<Range<u16>>) -> Self {
        Self { ops, failure_targets: handlers, degrading_try_blocks: tried, usage: Vec::new() }
    }

    /// Attaches the per-request execution counts ([`Usage`]) of the instructions, in program order.
    #[must_use]
    pub fn with_usage(self, usage: Vec<Usage>) -> Self {
        Self { usage, ..self }
    }

    /// How often a request executes the instruction at index `index`.
    pub fn usage(&self, index: usize) -> Usage {
        self.usage.get(index).copied().unwrap_or_default()
    }

    /// Iterates over the instructions, each with how often one request executes it.
    pub fn used_ops(&self) -> impl Iterator<Item = (&Op, Usage)> {
        let ops = self.ops.iter().enumerate();
        ops.map(|(index, op)| (op, self.usage(index)))
    }
}

/// The compiled request handlers of a node, selected by operation, request type or API endpoint.
#[derive(Clone, Debug, Default)]
pub struct Handlers {
    by_verb: [Program; Verb::COUNT],
    /// The background handlers, which the node's driver (stateful component) starts without an incoming request.
    pub background: Vec<Program>,
    /// The programs of the request types that have their own handler.
    by_request_type: BTreeMap<RequestKind, Program>,
    /// The read and write handlers of each endpoint, by id.
    endpoints: BTreeMap<u16, [Program; 2]>,
    /// The request types that the node rejects. They run their type's handler instead of any endpoint handler.
    rejected_types: Vec<RequestKind>,
}

impl Handlers {
    /// Creates the default handlers by calling `handler_for` for each operation (read, write and so on).
    pub fn each(handler_for: impl FnMut(Verb) -> Program) -> Self {
        Self {
            by_verb: Verb::ALL.map(handler_for),
            background: Vec::new(),
            by_request_type: BTreeMap::new(),
            endpoints: BTreeMap::new(),
            rejected_types: Vec::new(),
        }
    }

    /// Sets the handlers of specific request types, which override the default handlers.
    #[must_use]
    pub fn with_types(self, types: BTreeMap<RequestKind, Program>) -> Self {
        Self { by_request_type: types, ..self }
    }

    /// Sets the `[read, write]` handlers of named API endpoints, by endpoint id.
    ///
    /// Requests of the types in `rejected` bypass these handlers and run the handler of their request type.
    #[must_use]
    pub fn with_endpoints(
        self,
        endpoints: BTreeMap<u16, [Program; 2]>,
        rejected: Vec<RequestKind>,
    ) -> Self {
        Self { endpoints, rejected_types: rejected, ..self }
    }

    /// The handler for a request to a named API endpoint. Falls back to [`Self::of`] if `endpoint` is 0 or has no handler for the request.
    #[inline]
    pub fn at(&self, endpoint: u16, verb: Verb, kind: RequestKind) -> &Program {
        if endpoint == 0 { self.of(verb, kind) } else { self.of_endpoint(endpoint, verb, kind) }
    }

    #[inline(never)]
    fn of_endpoint(&self, endpoint: u16, verb: Verb, kind: RequestKind) -> &Program {
        match self.endpoints.get(&endpoint) {
            Some(programs) if !self.rejected_types.contains(&kind) => {
                &programs[usize::from(verb.mutates())]
            }
            Some(_) | None => self.of(verb, kind),
        }
    }

    /// The programs that calls to an endpoint may run, and the background programs.
    pub(crate) fn endpoint_programs(&self, endpoint: u16) -> impl Iterator<Item = &Program> {
        let endpoint_handlers = self.endpoints.get(&endpoint);
        let default_handlers = self.by_verb.iter().chain(self.by_request_type.values());
        let default_handlers = default_handlers.filter(move |_| endpoint_handlers.is_none());
        let endpoint_handlers = endpoint_handlers.into_iter().flatten();
        endpoint_handlers.chain(default_handlers).chain(&self.background)
    }

    /// The handler that each named API endpoint runs for the operation `verb`.
    pub fn endpoints(&self, verb: Verb) -> impl Iterator<Item = &Program> {
        let handlers = self.endpoints.values();
        handlers.map(move |programs| &programs[usize::from(verb.mutates())])
    }

    /// Makes `program` the default handler of every operation (read, write and so on).
    #[must_use]
    pub fn with_all_verbs(self, program: &Program) -> Self {
        let verbs = Verb::ALL.map(|_| program.clone());
        Self { by_verb: verbs, ..self }
    }

    /// Sets the handler of a request type.
    pub fn add_type(&mut self, kind: RequestKind, program: Program) {
        self.by_request_type.insert(kind, program);
    }

    /// The handler specific to a request type, if there is one.
    pub fn of_type(&self, kind: RequestKind) -> Option<&Program> {
        self.by_request_type.get(&kind)
    }

    /// The handler for the request type `kind`. Falls back to the default handler for `verb`.
    #[inline]
    pub fn of(&self, verb: Verb, kind: RequestKind) -> &Program {
        let type_handler =
            if self.by_request_type.is_empty() { None } else { self.by_request_type.get(&kind) };
        type_handler.unwrap_or(&self.by_verb[verb as usize])
    }

    /// True if any handler has a poison-message instruction, which can crash the process.
    pub fn has_poison(&self) -> bool {
        let mut ops = self.all().flat_map(Program::ops);
        ops.any(|op| matches!(op, Op::Poison(_)))
    }

    /// Iterates over all handlers, including background and endpoint handlers.
    pub fn all(&self) -> impl Iterator<Item = &Program> {
        let request_handlers = self.by_verb.iter().chain(self.by_request_type.values());
        request_handlers.chain(&self.background).chain(self.endpoints.values().flatten())
    }
}
