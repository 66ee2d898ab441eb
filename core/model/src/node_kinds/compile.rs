//! Compiles the steps of a handler to a [`Program`].

use std::collections::BTreeMap;
use std::ops::Range;

use netsplit_base::params::Share;
use netsplit_engine::plan::{Failures, Op, Program, Put, STATUSES, lasts};

use super::contract::Resolver;
use crate::scenario::{Cached, Locked, OnWrite, Step, Transaction, TryElse};

/// Compiles a handler for requests that write, or for those that do not. The planner has checked that every callee has a route.
pub(crate) fn compile(resolver: &Resolver<'_>, steps: &[Step], writes: bool) -> Program {
    let mut builder = Builder::default();
    builder.add_all(&Compiler { resolver, writes }, steps, None);
    Program::compiled(builder.ops, builder.handlers, builder.tried)
}

/// The parts of a program so far: see [`Program::compiled`].
#[derive(Default)]
struct Builder {
    ops: Vec<Op>,
    handlers: Vec<Option<u16>>,
    tried: Vec<Range<u16>>,
}

impl Builder {
    fn add(&mut self, op: Op, on_failure: Option<u16>) -> usize {
        self.ops.push(op);
        self.handlers.push(on_failure);
        self.ops.len() - 1
    }

    fn add_all(&mut self, compiler: &Compiler<'_>, steps: &[Step], on_failure: Option<u16>) {
        for step in steps {
            match step {
                Step::Try(guarded) => self.add_try(compiler, guarded, on_failure),
                Step::Cached(cached) => self.add_cached(compiler, cached, on_failure),
                Step::Locked(locked) => self.add_locked(compiler, locked, on_failure),
                _ => {
                    if let Some(op) = compiler.op(step) {
                        self.add(op, on_failure);
                    }
                }
            }
        }
    }

    /// Adds steps that are tried: a failure leads to the alternative, and success passes it by.
    fn add_try(&mut self, compiler: &Compiler<'_>, guarded: &TryElse, on_failure: Option<u16>) {
        let first = self.ops.len();
        self.add_all(compiler, &guarded.r#try.0, None);
        let jump = self.add(Op::Jump(0), None);
        let alternative = self.ops.len() as u16;
        if guarded.degraded {
            self.tried.push(first as u16..jump as u16);
        }
        for handler in &mut self.handlers[first..jump] {
            handler.get_or_insert(alternative);
        }
        self.add_all(compiler, &guarded.r#else.0, on_failure);
        self.ops[jump] = Op::Jump(self.ops.len() as u16);
    }

    /// A read asks the cache first, and loads where that has nothing or does not answer. After a write the cache learns of it.
    fn add_cached(&mut self, compiler: &Compiler<'_>, cached: &Cached, on_failure: Option<u16>) {
        let Some(route) = compiler.route(&cached.cached) else {
            return;
        };
        let lookup = (!compiler.writes).then(|| {
            let read = self.add(Op::Read(route), None);
            self.handlers[read] = Some(read as u16 + 2);
            self.add(Op::Jump(0), None)
        });
        self.add_all(compiler, &cached.load.0, on_failure);
        if let Some((what, waits)) = compiler.put(cached.on_write) {
            let put = self.add(Op::Put { route, what, waits }, None);
            // The request is done, whatever the cache says.
            self.handlers[put] = Some(put as u16 + 1);
        }
        if let Some(jump) = lookup {
            self.ops[jump] = Op::Jump(self.ops.len() as u16);
        }
    }

    /// The lock is given back on both ways out; on the second the failure goes on.
    fn add_locked(&mut self, compiler: &Compiler<'_>, locked: &Locked, on_failure: Option<u16>) {
        let Some(route) = compiler.route(&locked.locked) else {
            return;
        };
        self.add(Op::Lock(route), on_failure);
        let first = self.ops.len();
        self.add_all(compiler, &locked.r#do.0, None);
        let unlock = self.add(Op::Unlock(route), None);
        let jump = self.add(Op::Jump(0), None);
        for handler in &mut self.handlers[first..unlock] {
            handler.get_or_insert(jump as u16 + 1);
        }
        self.add(Op::Unlock(route), None);
        self.add(Op::Raise, on_failure);
        self.ops[jump] = Op::Jump(self.ops.len() as u16);
    }
}

/// Context in which steps are compiled.
struct Compiler<'a> {
    resolver: &'a Resolver<'a>,
    /// True if the requests write.
    writes: bool,
}

impl Compiler<'_> {
    fn route(&self, callee: &str) -> Option<u16> {
        self.resolver.shape.route(self.resolver.node, callee)
    }

    /// A transaction by its place, since messages have no room for names.
    fn transaction(&self, step: &Transaction) -> Option<Op> {
        let known = self.resolver.site.transactions_of(&step.at)?;
        let number = known.iter().position(|name| *name == step.transaction)?;
        Some(Op::Transaction {
            route: self.route(&step.at)?,
            number: number as u32,
        })
    }

    /// The value for the cache after the steps that load or write, and whether anybody waits until it is put there.
    fn put(&self, on_write: OnWrite) -> Option<(Put, bool)> {
        match on_write {
            _ if !self.writes => Some((Put::Found, true)),
            OnWrite::Invalidate => Some((Put::Nothing, true)),
            OnWrite::Event => Some((Put::Nothing, false)),
            OnWrite::Update => Some((Put::Written, true)),
            OnWrite::Nothing => None,
        }
    }

    fn op(&self, step: &Step) -> Option<Op> {
        let callees = step.callees();
        let mut routes = callees.into_iter().filter_map(|callee| self.route(callee));
        match step {
            Step::Work(time) => Some(Op::Work(time.sampler())),
            Step::Call(_) | Step::Parallel(_) => Some(Op::Calls(routes.collect())),
            Step::Async(_) => Some(Op::Async(routes.collect())),
            Step::Read(_) => routes.next().map(Op::Read),
            Step::CompareAndSet(_) => routes.next().map(Op::CompareAndSet),
            Step::FanOut(own) => routes.next().map(|route| Op::Gather {
                routes: vec![route; own.calls as usize],
                need: own.need.unwrap_or(own.calls).min(own.calls) as u16,
                within: own.within,
            }),
            Step::Transaction(own) => self.transaction(own),
            Step::Fail(shares) => Some(Op::Fail(failures(shares))),
            Step::Publish(own) if own.transactional => {
                Some(Op::Enclose(self.resolver.shape.topic(&own.publish)))
            }
            Step::Publish(own) => routes.next().map(|route| Op::Publish {
                route,
                topic: self.resolver.shape.topic(&own.publish),
                waits: own.confirmed,
            }),
            Step::Try(_) | Step::Cached(_) | Step::Locked(_) => None,
        }
    }
}

fn failures(shares: &BTreeMap<String, Share>) -> Failures {
    let mut failures = Failures::default();
    for (status, share) in shares {
        let Some((_, outcome)) = STATUSES.iter().find(|(known, _)| known == status) else {
            continue;
        };
        let all = if lasts(*outcome) {
            &mut failures.lasting
        } else {
            &mut failures.passing
        };
        let before = all.last().map_or(0.0, |(_, up_to)| *up_to);
        all.push((*outcome, before + share.0));
    }
    failures
}
