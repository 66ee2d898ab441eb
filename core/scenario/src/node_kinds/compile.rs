//! Compiles the steps of a handler to a [`Program`].

use std::collections::BTreeMap;
use std::ops::Range;

use netsplit_base::params::Ratio;
use netsplit_base::random::Distribution;
use netsplit_engine::plan::{Failures, Fork, Op, Program, Put, STATUSES, Usage, is_permanent};
use netsplit_engine::vocabulary::{Outcome, Verb};

use super::contract::Resolver;
use crate::scenario::{
    Arm, Cached, Locked, OnCacheError, OnWrite, Step, Steps, Transaction, TryElse,
};

/// Compiles a handler. `writes` is true if it handles write requests. The planner has already checked that every callee has a route.
pub(crate) fn compile(resolver: &Resolver<'_>, steps: &[Step], writes: bool) -> Program {
    let mut builder = ProgramBuilder::default();
    builder.add_steps(&Compiler { resolver, is_write: writes }, steps, None);
    Program::compiled(builder.ops, builder.failure_targets, builder.try_ranges)
        .with_usage(builder.usage)
}

/// A program under construction; see [`Program::compiled`].
#[derive(Default)]
struct ProgramBuilder {
    ops: Vec<Op>,
    failure_targets: Vec<Option<u16>>,
    try_ranges: Vec<Range<u16>>,
    usage: Vec<Usage>,
    /// How often the instructions that are being added run per request.
    current_usage: Usage,
    /// For each instruction, true if it belongs to an already compiled fork. A failure there ends the subtask, and enclosing steps see the failure at
    /// the fork instruction.
    is_forked: Vec<bool>,
}

impl ProgramBuilder {
    fn add_op(&mut self, op: Op, on_failure: Option<u16>) -> usize {
        self.ops.push(op);
        self.failure_targets.push(on_failure);
        self.usage.push(self.current_usage);
        self.is_forked.push(false);
        self.ops.len() - 1
    }

    /// Makes unhandled failures of the instructions in `indices` jump to `fallback`.
    fn set_fallback(&mut self, indices: Range<usize>, fallback: u16) {
        for index in indices.filter(|index| !self.is_forked[*index]) {
            self.failure_targets[index].get_or_insert(fallback);
        }
    }

    fn add_branch(&mut self, compiler: &Compiler<'_>, arms: &[Arm], on_failure: Option<u16>) {
        let branch = self.add_op(Op::Branch(Vec::new()), None);
        let outer_usage = self.current_usage;
        let total_weight: f64 = arms.iter().map(|arm| arm.weight).sum();
        let mut starts = Vec::new();
        let mut ends = Vec::new();
        let mut cumulative_weight = 0.0;
        for arm in arms {
            cumulative_weight += arm.weight;
            starts.push((cumulative_weight / total_weight, self.ops.len() as u16));
            self.current_usage.mean = outer_usage.mean * arm.weight / total_weight;
            self.add_steps(compiler, &arm.r#do.0, on_failure);
            ends.push(self.add_op(Op::EndArm(0), None));
        }
        self.current_usage = outer_usage;
        self.ops[branch] = Op::Branch(starts);
        for end in ends {
            self.ops[end] = Op::EndArm(self.ops.len() as u16);
        }
    }

    fn add_fork(
        &mut self,
        compiler: &Compiler<'_>,
        lists: &ForkedSteps<'_>,
        on_failure: Option<u16>,
    ) {
        let fork = self.add_op(Op::EndSubtask, on_failure);
        let outer_usage = self.current_usage;
        self.current_usage = Usage {
            mean: outer_usage.mean * f64::from(lists.repeat_count),
            max: outer_usage.max.saturating_mul(lists.repeat_count),
            is_async: outer_usage.is_async || !lists.is_awaited,
        };
        let mut bodies = Vec::new();
        for steps in lists.steps {
            bodies.push(self.ops.len() as u16);
            self.add_steps(compiler, &steps.0, None);
            self.add_op(Op::EndSubtask, None);
        }
        self.current_usage = outer_usage;
        self.is_forked[fork + 1..].fill(true);
        self.ops[fork] = Op::Fork(Fork {
            count: lists.repeat_count * bodies.len() as u32,
            bodies,
            concurrency: lists.concurrency,
            waits: lists.is_awaited,
            next: self.ops.len() as u16,
        });
    }

    fn add_steps(&mut self, compiler: &Compiler<'_>, steps: &[Step], on_failure: Option<u16>) {
        for step in steps {
            match step {
                Step::Try(try_step) => self.add_try(compiler, try_step, on_failure),
                Step::Cached(cached) => self.add_cached(compiler, cached, on_failure),
                Step::Locked(locked) => self.add_locked(compiler, locked, on_failure),
                Step::Branch(arms) => self.add_branch(compiler, arms, on_failure),
                _ => {
                    if let Some(lists) = ForkedSteps::of(step) {
                        self.add_fork(compiler, &lists, on_failure);
                    } else if let Some(op) = compiler.compile_step(step) {
                        self.add_op(op, on_failure);
                    }
                }
            }
        }
    }

    /// Compiles a `try` step: a failure jumps to the fallback steps, and success skips them.
    fn add_try(&mut self, compiler: &Compiler<'_>, try_step: &TryElse, on_failure: Option<u16>) {
        let body_start = self.ops.len();
        self.add_steps(compiler, &try_step.r#try.0, None);
        let jump = self.add_op(Op::Jump(0), None);
        let fallback = self.ops.len() as u16;
        if try_step.degraded {
            self.try_ranges.push(body_start as u16..jump as u16);
        }
        self.set_fallback(body_start..jump, fallback);
        self.add_steps(compiler, &try_step.r#else.0, on_failure);
        self.ops[jump] = Op::Jump(self.ops.len() as u16);
    }

    /// Compiles a cache-aside step: a read looks up the cache and loads on a miss; a write then updates or invalidates it.
    fn add_cached(&mut self, compiler: &Compiler<'_>, step: &Cached, on_failure: Option<u16>) {
        let Some(route) = compiler.route_to(&step.cached) else {
            return;
        };
        let lookup = (!compiler.is_write).then(|| {
            let read = self.add_op(Op::Read(route), None);
            self.failure_targets[read] = Some(read as u16 + 2);
            self.add_op(Op::Jump(0), None)
        });
        if lookup.is_some() && step.on_error == OnCacheError::Fail {
            // A cache miss skips this instruction.
            self.add_op(Op::Raise, on_failure);
        }
        self.add_steps(compiler, &step.load.0, on_failure);
        if let Some((update, waits)) = compiler.cache_update(step.on_write) {
            let put = self.add_op(Op::Put { route, what: update, waits }, None);
            // A failed cache update does not fail the request.
            self.failure_targets[put] = Some(put as u16 + 1);
        }
        if let Some(jump) = lookup {
            self.ops[jump] = Op::Jump(self.ops.len() as u16);
        }
    }

    /// Compiles a `locked` step. Both exits release the lock, and the failure path then raises the failure again.
    fn add_locked(&mut self, compiler: &Compiler<'_>, step: &Locked, on_failure: Option<u16>) {
        let Some(route) = compiler.route_to(&step.locked) else {
            return;
        };
        self.add_op(Op::Lock(route), on_failure);
        let body_start = self.ops.len();
        self.add_steps(compiler, &step.r#do.0, None);
        let unlock = self.add_op(Op::Unlock(route), None);
        let jump = self.add_op(Op::Jump(0), None);
        self.set_fallback(body_start..unlock, jump as u16 + 1);
        self.add_op(Op::Unlock(route), None);
        self.add_op(Op::Raise, on_failure);
        self.ops[jump] = Op::Jump(self.ops.len() as u16);
    }
}

/// Step lists that run as subtasks.
struct ForkedSteps<'a> {
    steps: &'a [Steps],
    /// Number of times that each list runs.
    repeat_count: u32,
    concurrency: u32,
    is_awaited: bool,
}

impl<'a> ForkedSteps<'a> {
    fn of(step: &'a Step) -> Option<Self> {
        let (steps, times, concurrency) = match step {
            Step::Repeat(repeat) => {
                (std::slice::from_ref(&repeat.r#do), repeat.repeat, repeat.concurrency)
            }
            Step::ParallelSteps(parallel) => (&parallel.parallel.0[..], 1, u32::MAX),
            Step::AsyncSteps(background) => (&background.r#async.0[..], 1, u32::MAX),
            _ => return None,
        };
        Some(Self {
            steps,
            repeat_count: times,
            concurrency,
            is_awaited: !matches!(step, Step::AsyncSteps(_)),
        })
    }
}

/// Context in which steps are compiled.
struct Compiler<'a> {
    resolver: &'a Resolver<'a>,
    /// True if the requests write.
    is_write: bool,
}

impl Compiler<'_> {
    fn route_to(&self, callee: &str) -> Option<u16> {
        self.resolver.shape.route(self.resolver.node, callee)
    }

    /// Compiles a transaction step, with the name resolved to an index.
    fn compile_transaction(&self, step: &Transaction) -> Option<Op> {
        let Resolver { site, shape, .. } = self.resolver;
        let database = site.kind_of(site.database_behind(&step.at))?;
        let is_store = shape.traits[shape.node(&step.at)? as usize].is_store;
        let is_read = is_store && database.is_read_only(&step.transaction);
        let names = database.transactions();
        let transaction_index = names.iter().position(|name| *name == step.transaction)?;
        Some(Op::Transaction {
            route: self.route_to(&step.at)?,
            number: transaction_index as u32,
            verb: if is_read { Verb::Read } else { Verb::Write },
        })
    }

    /// The cache update after the load or write steps, and whether the handler waits for it.
    fn cache_update(&self, on_write: OnWrite) -> Option<(Put, bool)> {
        match on_write {
            _ if !self.is_write => Some((Put::Found, true)),
            OnWrite::Invalidate => Some((Put::Nothing, true)),
            OnWrite::Event => Some((Put::Nothing, false)),
            OnWrite::Update => Some((Put::Written, true)),
            OnWrite::Nothing => None,
        }
    }

    fn compile_step(&self, step: &Step) -> Option<Op> {
        let callees = step.own_callees().iter();
        let mut routes = callees.filter_map(|callee| self.route_to(callee));
        let timed_op = |time: &Distribution, correlation, uses_cpu| Op::Timed {
            time: time.sampler(),
            correlation,
            uses_cpu,
        };
        match step {
            Step::Work(time) => Some(Op::Work(time.sampler())),
            Step::Call(_) | Step::Parallel(_) => Some(Op::Calls(routes.collect())),
            Step::Async(_) => Some(Op::Async(routes.collect())),
            Step::Read(_) => routes.next().map(Op::Read),
            Step::CompareAndSet(_) => routes.next().map(Op::CompareAndSet),
            Step::FanOut(fan_out) => routes.next().map(|route| Op::Gather {
                routes: vec![route; fan_out.calls as usize],
                need: fan_out.need.unwrap_or(fan_out.calls).min(fan_out.calls) as u16,
                within: fan_out.within,
            }),
            Step::Transaction(transaction) => self.compile_transaction(transaction),
            Step::Fail(rates) => Some(Op::Fail(compile_failure_rates(rates))),
            Step::Publish(publish) if publish.transactional => {
                Some(Op::Enclose(self.resolver.shape.topic(&publish.publish)))
            }
            Step::Publish(publish) => routes.next().map(|route| Op::Publish {
                route,
                topic: self.resolver.shape.topic(&publish.publish),
                waits: publish.confirmed,
            }),
            Step::Endpoint(call) => Some(Op::Endpoint {
                route: routes.next()?,
                endpoint: self.resolver.shape.endpoint(&call.endpoint)?,
            }),
            Step::Wait(time) => Some(timed_op(time, 0.0, false)),
            Step::CorrelatedWork(correlated) => {
                Some(timed_op(&correlated.work, correlated.correlation.0, true))
            }
            Step::CorrelatedWait(correlated) => {
                Some(timed_op(&correlated.wait, correlated.correlation.0, false))
            }
            Step::Poison(ratio) => Some(Op::Poison(ratio.0)),
            Step::Try(_)
            | Step::Cached(_)
            | Step::Locked(_)
            | Step::Branch(_)
            | Step::Repeat(_)
            | Step::ParallelSteps(_)
            | Step::AsyncSteps(_) => None,
        }
    }
}

/// The outcome of an HTTP error status. As in RFC 9110, an unrecognised 4xx or 5xx status is treated as 400 or 500.
pub(super) fn status_outcome(status: &str) -> Option<Outcome> {
    let entry = STATUSES.iter().find(|(code, _)| *code == status);
    entry.map(|(_, outcome)| *outcome).or(match status.as_bytes() {
        // A request timeout is transient, unlike the rest of its class.
        b"408" => Some(Outcome::GatewayTimeout),
        [b'4', b'0'..=b'9', b'0'..=b'9'] => Some(Outcome::BadRequest),
        [b'5', b'0'..=b'9', b'0'..=b'9'] => Some(Outcome::Error),
        _ => None,
    })
}

fn compile_failure_rates(rates: &BTreeMap<String, Ratio>) -> Failures {
    let mut failures = Failures::default();
    for (status, rate) in rates {
        let Some(outcome) = status_outcome(status) else {
            continue;
        };
        let outcomes =
            if is_permanent(outcome) { &mut failures.lasting } else { &mut failures.passing };
        let previous_total = outcomes.last().map_or(0.0, |(_, total)| *total);
        outcomes.push((outcome, previous_total + rate.0));
    }
    failures
}
