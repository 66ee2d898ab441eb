//! The clauses for threads and connections that fill up: which work holds them, and what it waits for.

use netsplit_engine::plan::timetable::settings_at;
use netsplit_engine::vocabulary::Outcome;
use netsplit_scenario::cause::words::{self, Site};
use netsplit_scenario::cause::{Cause, Delay, Mechanism, Place, Witness};
use netsplit_scenario::sentence;
use netsplit_scenario::sentence::{Piece, Quantity, Sentence};

use super::super::profile::Profile;
use super::barriers::{typical_time, waiting_limit};
use super::story::Role;
use crate::diagnosis::cause::holders::Holding;

/// The resources that a chain has filled so far. Threads that fill up one node after another are one clause.
#[derive(Default)]
pub(super) struct Spread {
    /// A process stands for the threads of its node, and a call for its connections.
    resources: Vec<Place>,
    /// The position and the text of the first clause on held threads.
    first: Option<(usize, Sentence)>,
    /// The call that closes a deadlock, until a clause has stated it.
    cycle: Option<Place>,
}

impl Spread {
    /// Adds the clause for a link that fills a resource. Returns true if the link needs no other clause.
    pub(super) fn absorbs(
        &mut self,
        run: &Profile,
        (cause, holding): (Cause, Option<&Holding>),
        witnesses: &[Witness],
        clauses: &mut Vec<(Role, Sentence)>,
    ) -> bool {
        let shape = &run.plan.shape;
        let resource = match (cause.mechanism, cause.mechanism.delay(), cause.place) {
            (Mechanism::WaitCycle, ..) => {
                self.cycle = Some(cause.place);
                return true;
            }
            (Mechanism::HeldThreads, _, Place::Call(route)) => Place::Process(
                shape.topology.nodes[usize::from(shape.routes[usize::from(route)].from)].first,
            ),
            (Mechanism::BusyThreads | Mechanism::HeldConnections, _, place) => place.of_node(shape),
            (Mechanism::Failed(Outcome::NoConnection), _, place)
            | (_, Some(Delay::Queue | Delay::Connection), place) => {
                return self.resources.contains(&place.of_node(shape));
            }
            _ => return false,
        };
        let Some(holding) = holding.filter(|_| !self.resources.contains(&resource)) else {
            return true;
        };
        self.resources.push(resource);
        let at = Site::new(shape, cause.place, false);
        if let (Some((position, first)), Mechanism::HeldThreads) = (&self.first, cause.mechanism) {
            clauses[*position].1 =
                sentence![first, ", and those of", at.caller(), "fill up behind them"];
        } else if let (Mechanism::BusyThreads, place) = (cause.mechanism, cause.place) {
            let work = Cause { mechanism: Mechanism::Spent(Delay::Work), place };
            let slowdown = run.slowdown_clause(work, witnesses).filter(|_| clauses.is_empty());
            let busy = run.busy_clause(holding, witnesses, slowdown.is_some());
            clauses.extend(slowdown.map(|clause| (Role::Result, clause)));
            clauses.push((Role::Threads, busy));
        } else {
            let mut clause = run.held_clause(holding, resource, clauses, witnesses);
            if let Some(place) = self.cycle.take() {
                let at = Site::new(shape, place, false);
                let call =
                    sentence!["a call from", at.caller(), "to", at.node(), "gets one of them"];
                clause = sentence![
                    clause,
                    ", but cannot finish until",
                    call,
                    Piece::Detail,
                    "a deadlock"
                ];
            } else if cause.mechanism == Mechanism::HeldThreads {
                self.first = Some((clauses.len(), clause.clone()));
            }
            clauses.push((Role::Threads, clause));
        }
        true
    }
}

impl Profile {
    /// The noun phrase for the threads of a node, or of its saturated replicas. `is_named` is true if a pronoun can stand for the node.
    fn threads(
        &self,
        cause: Cause,
        is_whole: bool,
        witnesses: &[Witness],
        is_named: bool,
    ) -> Sentence {
        let index = usize::from(cause.place.node(&self.plan.shape));
        let is_single = self.plan.shape.topology.nodes[index].members() == 1;
        let count = settings_at(&self.plan, typical_time(witnesses)).nodes[index].pool.slots;
        let threads = match count.filter(|count| is_single && *count > 1) {
            Some(count) => sentence![Quantity::count(count.into(), "thread")],
            None => "threads".into(),
        };
        if is_named && self.saturated_replicas(cause).is_none() {
            return sentence![if is_whole { "all of its" } else { "most of its" }, threads];
        }
        let owner = self.site((cause, false), witnesses).node();
        sentence![if is_whole { "all" } else { "most of the" }, threads, "of", owner]
    }

    /// The clause for the threads that a node occupies itself.
    pub(super) fn busy_clause(
        &self,
        holding: &Holding,
        witnesses: &[Witness],
        is_named: bool,
    ) -> Sentence {
        let threads = self.threads(holding.cause, holding.is_whole, witnesses, is_named);
        match words::work(&holding.work) {
            Some(holders) => sentence![holders, "keep", threads, "busy"],
            None => sentence![threads, "are busy"],
        }
    }

    /// The clause for the calls on a route that hold its connections, or the threads of its caller. It follows the clauses `earlier`.
    fn held_clause(
        &self,
        holding: &Holding,
        resource: Place,
        earlier: &[(Role, Sentence)],
        witnesses: &[Witness],
    ) -> Sentence {
        let shape = &self.plan.shape;
        let at = Site::new(shape, holding.cause.place, false);
        let callee = &shape.topology.nodes[usize::from(holding.cause.place.node(shape))].name;
        let named: Vec<_> = earlier.last().into_iter().flat_map(|(_, it)| it.nodes()).collect();
        let is_about_callee = matches!(named[..], [only] if only.key == *callee);
        let holders = words::work(&holding.work);
        let wait = match (earlier, holding.cause.place) {
            ([.., (Role::Threads, _)], _) => Some("wait for them and".into()),
            ([_], Place::Call(route)) if is_about_callee => {
                let call =
                    &settings_at(&self.plan, typical_time(witnesses)).routes[usize::from(route)];
                Some(sentence!["wait for it", waiting_limit(call), "and"])
            }
            ([_], _) if named.len() == 1 => Some("wait for it and".into()),
            _ if holders.is_none() || resource == holding.cause.place => None,
            _ => Some(sentence!["wait for", at.node(), "and"]),
        };
        let (calls, held) = match resource {
            Place::Call(_) => {
                ("calls".into(), sentence!["all connections from", at.caller(), "to", at.node()])
            }
            Place::Process(process) => (
                if is_about_callee && wait.is_some() {
                    "calls".into()
                } else {
                    sentence!["calls to", at.node()]
                },
                self.threads(
                    Mechanism::HeldThreads.at(process),
                    holding.is_whole,
                    witnesses,
                    false,
                ),
            ),
        };
        sentence![holders.unwrap_or(calls), wait, "hold", held]
    }
}
