//! Connection pools: every attempt needs exclusive use of a connection, see [`netsplit_machines::resilience::ConnectionPool`].

#[cfg(test)]
mod handshake_tests;
pub(super) mod observer;
pub mod params;

use std::any::Any;
use std::collections::BTreeMap;
use std::sync::Arc;

use netsplit_base::params::{Issues, Path};
use netsplit_base::time::Instant;
use netsplit_engine::gate::{Admission, Caller, Connection, Gate, GateSettings, Notes, Ticket};
use netsplit_engine::packet::CallId;
use netsplit_engine::vocabulary::Outcome;
use netsplit_machines::resilience::{ConnectionPool, ConnectionSettings, Lease};

use crate::scenario::Call;
use params::Tls;

/// The live values of a pool.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) struct Settings {
    pub(crate) pool: ConnectionSettings,
    reuse: bool,
}

/// The pool of a call, if it has one.
pub(super) fn gate(call: &Call) -> Option<Arc<dyn GateSettings>> {
    let own = call.connections.as_ref()?;
    let pool = ConnectionSettings {
        size: own.size,
        initial: own.initial,
        least: own.least,
        idle: own.idle,
        wait: own.wait,
        pause: own.pause,
    };
    let reuse = own.reuse;
    Some(Arc::new(Settings { pool, reuse }))
}

/// Round trips that open a connection of a call.
pub(crate) fn round_trips(call: &Call) -> u16 {
    match call.connections.as_ref().map_or(Tls::Off, |own| own.tls) {
        Tls::Off => 1,
        Tls::Tls13 => 2,
        Tls::Tls12 => 3,
    }
}

/// Reports what contradicts the pool of a call.
pub(super) fn check(call: &Call, path: &Path, issues: &mut Issues) {
    let Some(own) = &call.connections else {
        return;
    };
    if call.bulkhead.is_some() {
        issues.add(
            &path.child("bulkhead"),
            "a bulkhead and a connection pool on the same call are not supported; remove the bulkhead, because the pool size already limits concurrency",
        );
    }
    let path = path.child("connections");
    for (name, found) in [("initial", own.initial), ("least", own.least)] {
        if found > own.size {
            let problem = format!(
                "expected at most the pool size ({}), found {found}",
                own.size
            );
            issues.add(&path.child(name), problem);
        }
    }
}

impl GateSettings for Settings {
    fn gate(&self, _: Instant) -> Box<dyn Gate> {
        Box::new(PoolGate {
            pool: ConnectionPool::new(self.pool),
            reuse: self.reuse,
            open: BTreeMap::new(),
            leases: Notes::default(),
            wakes_at: None,
            wakes: 0,
        })
    }

    fn holds_connections(&self) -> bool {
        true
    }

    fn as_any(&self) -> &dyn Any {
        self
    }
}

struct PoolGate {
    pool: ConnectionPool<CallId, CallId>,
    /// False if a connection is closed after one attempt.
    reuse: bool,
    /// The process of the callee that each open connection leads to.
    open: BTreeMap<CallId, u32>,
    /// The connection of each attempt.
    leases: Notes<CallId>,
    /// Time of its next wake-up.
    wakes_at: Option<Instant>,
    /// Number of wake-ups that it has asked for: only the last one counts.
    wakes: u32,
}

impl PoolGate {
    /// Opens what is missing, closes what has been idle for too long, and sees to it that this is done again in time.
    fn tend(&mut self, run: &mut dyn Caller) {
        let now = run.local_now();
        while let Some(call) = self.pool.close_idle(now) {
            self.close(call, run);
        }
        for _ in 0..self.pool.open_more(now) {
            run.connect();
        }
        if let Some(next) = self.pool.next_look()
            && self.wakes_at.is_none_or(|known| next < known)
        {
            self.wakes_at = Some(next);
            self.wakes += 1;
            run.wake_after(next - now, self.wakes);
        }
    }

    fn close(&mut self, call: CallId, run: &mut dyn Caller) {
        if let Some(callee) = self.open.remove(&call) {
            run.disconnect(Connection { call, callee });
        }
    }
}

/// True if the connection can be used again: whoever has not waited for the answer would read it in place of the next.
fn is_clean(outcome: Outcome) -> bool {
    !matches!(
        outcome,
        Outcome::Refused | Outcome::Timeout | Outcome::Cancelled
    )
}

impl Gate for PoolGate {
    fn configure(&mut self, settings: &dyn GateSettings) {
        if let Some(&Settings { pool, reuse }) = settings.as_any().downcast_ref::<Settings>() {
            self.pool.configure(pool);
            self.reuse = reuse;
        }
    }

    fn admit(&mut self, call: CallId, run: &mut dyn Caller) -> Admission {
        match self.pool.lease(call) {
            Lease::Connection(connection) => Admission::Passes(self.leases.keep(connection)),
            Lease::Queued(wait) => {
                self.tend(run);
                Admission::Waits(wait)
            }
        }
    }

    fn ended(&mut self, ticket: Ticket, outcome: Outcome, run: &mut dyn Caller) {
        let connection = self.leases.take(ticket);
        let is_open = self.reuse && self.open.contains_key(&connection) && is_clean(outcome);
        if !is_open {
            self.close(connection, run);
        }
        self.pool
            .give_back(is_open.then_some(connection), run.local_now());
        self.tend(run);
    }

    fn next(&mut self) -> Option<(CallId, Ticket)> {
        let (call, connection) = self.pool.lease_next()?;
        Some((call, self.leases.keep(connection)))
    }

    fn give_up(&mut self, call: CallId) -> Option<Outcome> {
        self.pool.give_up(&call).then_some(Outcome::NoConnection)
    }

    fn crash(&mut self, run: &mut dyn Caller) {
        for (call, callee) in std::mem::take(&mut self.open) {
            run.disconnect(Connection { call, callee });
        }
    }

    fn start(&mut self, run: &mut dyn Caller) {
        self.tend(run);
    }

    fn resume(&mut self, run: &mut dyn Caller) {
        let had = (0..self.pool.least()).map_while(|_| run.connected_before());
        self.open = had.map(|own| (own.call, own.callee)).collect();
        self.pool.resume(self.open.keys().copied(), run.local_now());
    }

    fn is_complete(&self) -> bool {
        self.pool.is_complete()
    }

    fn bound_to(&self, ticket: Ticket) -> Option<u32> {
        self.open.get(&self.leases.of(ticket)).copied()
    }

    fn connected(&mut self, connection: Connection, open: bool, run: &mut dyn Caller) {
        let now = run.local_now();
        if open {
            self.open.insert(connection.call, connection.callee);
            self.pool.opened(connection.call, now);
        } else {
            self.pool.refused(now);
        }
        self.tend(run);
    }

    fn disconnected(&mut self, connection: CallId, run: &mut dyn Caller) {
        if self.open.remove(&connection).is_some() {
            self.pool.lose(connection);
            self.tend(run);
        }
    }

    fn woken(&mut self, number: u32, run: &mut dyn Caller) {
        if number == self.wakes {
            self.wakes_at = None;
            self.tend(run);
        }
    }
}
