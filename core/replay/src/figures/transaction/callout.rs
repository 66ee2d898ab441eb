//! The callout of a transaction: its stage, and the cause that holds it up or has ended it.

use netsplit_base::time::Instant;
use netsplit_engine::observer::Moment;
use netsplit_engine::vocabulary::Status;
use netsplit_scenario::internal::cause::{Cause, Delay, Mechanism};

use super::Lane;
use super::caption::{self, Stage};
use super::contention::Waiter;
use super::index::{Index, Record};
use super::state::State;
use crate::figures::consensus::outage;
use crate::figures::drawing::{Label, Style};
use crate::figures::victims::explained;

/// Builds the callout. `at` is the instant within the transaction that is nearest to the cursor.
pub(super) fn of(
    index: &Index,
    moment: &Moment<'_>,
    record: &Record,
    waiters: &[Option<Waiter<'_>>],
    at: Instant,
) -> Label {
    let lanes = index.faults(record, at);
    let (stage, caption) = caption::of(index, record, &lanes, at);
    let unresponsive_at =
        |at: Instant| unavailable(index, moment, record, at, |state| state.is_none());
    let holds_lock = |state: Option<State>| state.is_some_and(State::holds_lock);
    let change = |state| {
        record
            .changes
            .iter()
            .find(|change| change.state == state && change.at <= at)
    };
    let veto = change(State::Refused)
        .or(change(State::VotedNo))
        .map(|change| Mechanism::Vetoed.at(change.process));
    let (style, effect, cause) = match stage {
        Stage::Preparing => (Style::Bad, "The transaction is stuck", unresponsive_at(at)),
        Stage::Committing | Stage::Aborting => (
            Style::Bad,
            "The transaction is stuck",
            unavailable(index, moment, record, at, holds_lock),
        ),
        Stage::Blocked => {
            let waiter = waiters
                .iter()
                .flatten()
                .find(|waiter| waiter.prepare.arrives <= at);
            (
                Style::Bad,
                "Blocked in doubt, and blocking others",
                waiter.map(|waiter| Mechanism::Spent(Delay::Lock).at(waiter.prepare.from)),
            )
        }
        Stage::Aborted => (
            Style::Bad,
            "Aborted",
            veto.or_else(|| unresponsive_at(change(State::DecidedAbort)?.at)),
        ),
        Stage::PartlyApplied => (Style::Bad, "Saga partly applied", unresponsive_at(at)),
        Stage::Compensating => (
            Style::Bad,
            "The compensation is stuck",
            unavailable(index, moment, record, at, |state| {
                state == Some(State::Done)
            }),
        ),
        // A participant of a choreography may still act on an order that another has rejected.
        Stage::Compensated if record.changes.iter().any(|change| at < change.at) => {
            (Style::Waiting, "The saga must be undone", veto)
        }
        Stage::Compensated => (Style::Plain, "The saga is undone", veto),
        _ => (Style::Plain, "", None),
    };
    match (cause, stage) {
        (Some(_), _) => style.says(explained(moment.plan, effect, cause)),
        (None, Stage::Preparing | Stage::PreCommitting | Stage::Committing | Stage::Running) => {
            Style::Active.says(caption.headline)
        }
        (None, _) => Style::from(caption.tone).says(caption.headline),
    }
}

/// A participant that the transaction waits for at an instant, and the reason why it cannot respond.
fn unavailable(
    index: &Index,
    moment: &Moment<'_>,
    record: &Record,
    at: Instant,
    is_awaited: fn(Option<State>) -> bool,
) -> Option<Cause> {
    let mut awaited = record
        .participants
        .iter()
        .filter(|process| is_awaited(record.state(**process, at)));
    awaited.find_map(|&process| {
        let is_cut = at == moment.at && is_cut_off(moment, record, process);
        let delay = index
            .outage(process, at)
            .or(is_cut.then_some(Delay::Partition))?;
        Some(Mechanism::Spent(delay).at(process))
    })
}

/// True if a network partition separates a process from the transaction's coordinator.
pub(super) fn is_cut_off(moment: &Moment<'_>, record: &Record, process: u32) -> bool {
    let mut links = moment
        .plan
        .shape
        .topology
        .links
        .iter()
        .zip(&moment.conditions.links);
    let ends = [(record.lanes[0], process), (process, record.lanes[0])];
    links.any(|(link, state)| state.cut && ends.contains(&(link.from, link.to)))
}

impl Index {
    /// The lanes of a transaction, each with only its fault at an instant.
    fn faults(&self, record: &Record, at: Instant) -> Vec<Lane> {
        let lane = |process: &u32| Lane {
            fault: outage(self.status(*process, at))
                .unwrap_or_default()
                .to_owned(),
            ..Lane::default()
        };
        record.lanes.iter().map(lane).collect()
    }

    fn status(&self, process: u32, at: Instant) -> Status {
        let last = self.statuses[process as usize]
            .iter()
            .rfind(|(since, _)| *since <= at);
        last.map_or(Status::Up, |(_, status)| *status)
    }

    /// The delay that a process causes while it is not running.
    pub(super) fn outage(&self, process: u32, at: Instant) -> Option<Delay> {
        match self.status(process, at) {
            Status::Paused => Some(Delay::Pause),
            status => outage(status).map(|_| Delay::Downtime),
        }
    }
}
