//! The callout of a transaction: its stage, and the cause that holds it up or has ended it.

use netsplit_base::status::Status;
use netsplit_base::time::Instant;
use netsplit_engine::observer::RunSnapshot;
use netsplit_engine::vocabulary::MessageKind;
use netsplit_scenario::cause::{Cause, Delay, Mechanism};

use super::caption::{self, Stage};
use super::contention::LockWaiter;
use super::index::TransactionIndex;
use super::record::TransactionRecord;
use super::state::State;
use super::{Lane, Protocol, torn};
use crate::figures::causes::effect_with_cause;
use crate::figures::consensus::{Caption, outage_label};
use crate::figures::drawing::{Label, Style};

/// The callout, and the cause that it states. `at` is the instant within the transaction that is nearest to the cursor.
pub(super) fn build(
    index: &TransactionIndex,
    moment: &RunSnapshot<'_>,
    record: &TransactionRecord,
    waiters: &[Option<LockWaiter<'_>>],
    at: Instant,
) -> (Label, Option<Cause>) {
    let lanes = index.fault_lanes(record, at);
    let (stage, caption) = caption::stage_and_caption(index, record, &lanes, at);
    let unresponsive_at =
        |at: Instant| unavailable_participant(index, moment, record, at, |state| state.is_none());
    let holds_lock = |state: Option<State>| state.is_some_and(State::holds_lock);
    let change =
        |state| record.changes.iter().find(|change| change.state == state && change.at <= at);
    let veto = change(State::Refused)
        .or(change(State::VotedNo))
        .map(|change| Mechanism::Vetoed.at(change.process));
    let lock_wait_at = |at: Instant| {
        let wait = index.lock_wait_of(record).filter(|wait| wait.time_queued().contains(&at))?;
        Some(Mechanism::Spent(Delay::Lock).at(wait.prepare.to))
    };
    if let Some(vote) = change(State::VotedNo).filter(|_| stage == Stage::Aborted) {
        return (
            Style::Bad.label(format!("Aborted: {} voted no", moment.name(vote.process))),
            veto,
        );
    }
    let (style, effect, cause) = match stage {
        Stage::Preparing => match unresponsive_at(at) {
            None => (Style::Waiting, caption.headline.as_str(), lock_wait_at(at)),
            outage => (Style::Bad, "The transaction is stuck", outage),
        },
        Stage::Committing | Stage::Aborting => (
            Style::Bad,
            "The transaction is stuck",
            unavailable_participant(index, moment, record, at, holds_lock),
        ),
        Stage::Blocked => {
            let waiter = waiters.iter().flatten().find(|waiter| waiter.time_queued().contains(&at));
            (
                Style::Bad,
                "An in-doubt transaction blocks others",
                waiter.map(|waiter| Mechanism::Spent(Delay::Lock).at(waiter.prepare.from)),
            )
        }
        Stage::Aborted => (
            Style::Bad,
            "Aborted",
            veto.or_else(|| {
                let decided = change(State::DecidedAbort)?.at;
                unresponsive_at(decided).or_else(|| lock_wait_at(decided))
            }),
        ),
        Stage::PartlyApplied => (Style::Bad, "Saga partly applied", unresponsive_at(at)),
        Stage::Compensating => stuck_compensation(index, moment, record, at),
        // A participant of a choreography may still act on an order that another has rejected.
        Stage::Compensated if record.changes.iter().any(|change| at < change.at) => {
            (Style::Waiting, "The saga must be undone", veto)
        }
        Stage::Compensated => (Style::Plain, "The saga is undone", veto),
        _ => (Style::Plain, "", None),
    };
    if cause.is_some() {
        return (style.label(effect_with_cause(moment.plan, effect, cause)), cause);
    }
    let label = participant_label(moment, record, stage, at)
        .unwrap_or_else(|| stage_label(stage, caption, is_stuck_order(index, record, at)));
    (label, None)
}

/// The callout for a participant that tears its saga or holds a duplicate reservation, or whose missing vote has aborted the transaction.
fn participant_label(
    moment: &RunSnapshot<'_>,
    record: &TransactionRecord,
    stage: Stage,
    at: Instant,
) -> Option<Label> {
    if let Some((process, defect)) = record.torn.filter(|_| stage == Stage::Torn) {
        return Some(
            Style::Bad.label(format!("Saga torn: {}", torn::clause(defect, moment.name(process)))),
        );
    }
    let mut ledgers = record.participants.iter();
    if let Some(ledger) =
        ledgers.find(|ledger| record.state_at(**ledger, at) == Some(State::Duplicated))
    {
        return Some(
            Style::Bad.label(format!("{} reserved twice for one order", moment.name(*ledger))),
        );
    }
    let (silent, _) = record.missing_vote().filter(|_| stage == Stage::Aborted)?;
    Some(Style::Bad.label(format!("Aborted: {} did not vote in time", moment.name(silent))))
}

/// The callout of a stage without a known cause.
fn stage_label(stage: Stage, caption: Caption, is_stuck: bool) -> Label {
    match stage {
        Stage::Running if is_stuck => Style::Bad.label("Saga stuck: no further step follows"),
        Stage::PartlyApplied if is_stuck => {
            Style::Bad.label("Saga partly applied: no further step follows")
        }
        Stage::Preparing | Stage::PreCommitting | Stage::Committing | Stage::Running => {
            Style::Active.label(caption.headline)
        }
        _ => Style::from(caption.tone).label(caption.headline),
    }
}

/// True once an order that stays open until the end of the run has had its last step and message.
fn is_stuck_order(index: &TransactionIndex, record: &TransactionRecord, at: Instant) -> bool {
    index.protocol == Protocol::Choreography
        && record.ended == Instant::NEVER
        && record.changes.iter().all(|change| change.at <= at)
        && record
            .messages
            .iter()
            .all(|message| message.sent <= at && (message.is_lost || message.arrives <= at))
}

/// A participant that the transaction waits for at an instant, and the reason why it cannot respond.
fn unavailable_participant(
    index: &TransactionIndex,
    moment: &RunSnapshot<'_>,
    record: &TransactionRecord,
    at: Instant,
    is_awaited: fn(Option<State>) -> bool,
) -> Option<Cause> {
    let mut awaited =
        record.participants.iter().filter(|process| is_awaited(record.state_at(**process, at)));
    awaited.find_map(|&process| unavailability(index, moment, record, at, process))
}

/// The reason why a process cannot respond to the transaction's coordinator.
fn unavailability(
    index: &TransactionIndex,
    moment: &RunSnapshot<'_>,
    record: &TransactionRecord,
    at: Instant,
    process: u32,
) -> Option<Cause> {
    let is_cut = at == moment.at && is_partitioned(moment, record, process);
    let delay = index.outage_delay(process, at).or(is_cut.then_some(Delay::Partition))?;
    Some(Mechanism::Spent(delay).at(process))
}

/// Compensations run in reverse order, so an unavailable participant also holds up the refunds of earlier steps.
fn stuck_compensation(
    index: &TransactionIndex,
    moment: &RunSnapshot<'_>,
    record: &TransactionRecord,
    at: Instant,
) -> (Style, &'static str, Option<Cause>) {
    let awaited = record
        .messages
        .iter()
        .rfind(|message| message.kind == MessageKind::Compensate && message.sent <= at)
        .map(|message| message.to);
    let unrefunded_debit = record.changes.iter().rfind(|change| {
        change.is_debit() && record.state_at(change.process, at) == Some(State::Done)
    });
    let effect = match unrefunded_debit {
        Some(debit) if Some(debit.process) == awaited => "The refund is stuck",
        Some(_) => "The refund is stuck behind another compensation",
        None => "The compensation is stuck",
    };
    (
        Style::Bad,
        effect,
        awaited.and_then(|process| unavailability(index, moment, record, at, process)),
    )
}

/// True if a network partition separates a process from the transaction's coordinator.
pub(super) fn is_partitioned(
    moment: &RunSnapshot<'_>,
    record: &TransactionRecord,
    process: u32,
) -> bool {
    let mut links = moment.plan.shape.topology.links.iter().zip(&moment.conditions.links);
    let both_directions =
        [(record.lane_processes[0], process), (process, record.lane_processes[0])];
    links.any(|(link, state)| state.cut && both_directions.contains(&(link.from, link.to)))
}

impl TransactionIndex {
    /// The lanes of a transaction, each with only its fault at an instant.
    fn fault_lanes(&self, record: &TransactionRecord, at: Instant) -> Vec<Lane> {
        let lane = |process: &u32| Lane {
            fault: outage_label(self.status_at(*process, at)).unwrap_or_default().to_owned(),
            ..Lane::default()
        };
        record.lane_processes.iter().map(lane).collect()
    }

    fn status_at(&self, process: u32, at: Instant) -> Status {
        let last = self.status_history[process as usize].iter().rfind(|state| state.since <= at);
        last.map_or(Status::Up, |state| state.status)
    }

    /// The delay that a process causes while it is not running.
    pub(super) fn outage_delay(&self, process: u32, at: Instant) -> Option<Delay> {
        match self.status_at(process, at) {
            Status::Paused => Some(Delay::Pause),
            status => outage_label(status).map(|_| Delay::Downtime),
        }
    }
}
