//! Atomic commit metrics and verdicts: outcomes, time in doubt and atomicity.

pub mod fold;
pub mod guarantees;
mod in_doubt;
mod money;
mod table;

pub(in crate::node_kinds) use in_doubt::requests_in_doubt;
pub(in crate::node_kinds) use money::{check_money_conserved, has_transfers};

use fold::{InDoubtPeriod, Transaction, transactions};

use netsplit_base::collections::SortedMap;
use netsplit_base::summary::{CheckOutcome, Line, Polarity};
use netsplit_base::time::{Instant, Span};
use netsplit_base::unit::Unit;
use netsplit_engine::observer::{
    ChartDefinition, Derived, DisplayPriority, EvaluationContext, MetricDefinition, Observer,
    TimeAxis, checked_ratio, no_note,
};
use netsplit_engine::plan::Plan;
use netsplit_engine::recording::Observation;
use netsplit_engine::vocabulary::{CommitmentChange, Observed};
use netsplit_machines::transactions::two_phase::{BranchState, CommitProtocol, Decision};

use super::settings::{CoordinatorSettings, coordinator_settings};
use crate::cause::{Mechanism, Part, divide_by_total};
use crate::censoring::{is_worst_case, overrun};

/// The observer of atomic commit.
pub(in crate::node_kinds) const TRANSACTIONS: Observer = Observer {
    metrics: &METRICS,
    verdicts: &guarantees::VERDICTS,
    charts: &[ChartDefinition {
        id: "in_doubt",
        title: "Locks held in doubt",
        unit: Unit::Count,
        applies: has_transactions,
        lines: in_doubt_lines,
    }],
    tables: &[table::node_table],
    tells: &[log_line],
    ..Observer::NONE
};

const METRICS: [MetricDefinition; 7] = [
    MetricDefinition {
        id: "cross_shard",
        name: "Cross-shard transactions",
        unit: Unit::Share,
        better: Polarity::Lower,
        shown: DisplayPriority::First,
        line: None,
        text: "Percentage of the transactions started in the measurement window that involve more than one participant.",
        applies: has_shards,
        measure: cross_shard_ratio,
        note: no_note,
    },
    MetricDefinition {
        id: "in_doubt",
        name: "Longest time in doubt",
        unit: Unit::Seconds,
        better: Polarity::Lower,
        shown: DisplayPriority::First,
        line: Some(("in_doubt", "in doubt")),
        text: "In-doubt time: the longest time that a participant held a lock between voting yes and learning the commit or abort decision. If a participant never learns the decision, its in-doubt time is measured until the run ends.",
        applies: has_transactions,
        measure: |facts| {
            longest_in_doubt(facts).map(|part| part.amount + time_still_in_doubt(facts))
        },
        note: no_note,
    },
    MetricDefinition {
        id: "left_in_doubt",
        name: "Blocked transactions",
        unit: Unit::Count,
        better: Polarity::Lower,
        shown: DisplayPriority::First,
        line: None,
        text: "Blocked transactions: the number of transactions in which a participant waited longer than the coordinator's timeout for the commit or abort decision.",
        applies: has_transactions,
        measure: |facts| Some(blocked_count(facts) as f64),
        note: no_note,
    },
    MetricDefinition {
        id: "locked",
        name: "Total time in doubt",
        unit: Unit::Seconds,
        better: Polarity::Lower,
        shown: DisplayPriority::Later,
        line: None,
        text: "Total in-doubt time: how long participants held locks between voting yes and learning the commit or abort decision, summed over all participants.",
        applies: has_transactions,
        measure: |facts| {
            let transactions = facts.get::<AllTransactions>();
            let times =
                transactions.in_doubt_periods().map(|doubt| doubt.duration(facts).as_secs());
            Some(times.sum::<f64>() + time_still_in_doubt(facts))
        },
        note: no_note,
    },
    MetricDefinition {
        id: "transactions_aborted",
        name: "Abort rate",
        unit: Unit::Share,
        better: Polarity::Lower,
        shown: DisplayPriority::First,
        line: None,
        text: "Abort rate: aborted transactions as a percentage of committed plus aborted transactions, counting only those started in the measurement window.",
        applies: has_transactions,
        measure: abort_rate,
        note: no_note,
    },
    MetricDefinition {
        id: "transaction_messages",
        name: "Messages per transaction",
        unit: Unit::Times,
        better: Polarity::Lower,
        shown: DisplayPriority::Later,
        line: None,
        text: "Mean number of messages between the coordinator and all participants, per fully committed transaction.",
        applies: has_transactions,
        measure: |facts| mean_message_count(facts, |_| 1),
        note: no_note,
    },
    MetricDefinition {
        id: "transaction_round_trips",
        name: "Round trips per transaction",
        unit: Unit::Times,
        better: Polarity::Lower,
        shown: DisplayPriority::Later,
        line: None,
        text: "Mean number of round trips between the coordinator and each participant, per fully committed transaction.",
        applies: has_transactions,
        measure: |facts| mean_message_count(facts, |settings| 2 * settings.parts.len() as u64),
        note: no_note,
    },
];

fn has_transactions(plan: &Plan) -> bool {
    plan.nodes_with::<CoordinatorSettings>().next().is_some()
}

fn has_shards(plan: &Plan) -> bool {
    let mut coordinators = plan.nodes_with::<CoordinatorSettings>();
    coordinators.any(|(_, settings)| !settings.shards.is_empty())
}

/// Every transaction of a run, as it was at the end.
struct AllTransactions(Vec<Transaction>);

impl Derived for AllTransactions {
    fn of(facts: &EvaluationContext<'_>) -> Self {
        Self(transactions(facts.plan, facts.recording, Instant::NEVER))
    }
}

impl AllTransactions {
    /// The in-doubt periods of all branches.
    fn in_doubt_periods(&self) -> impl Iterator<Item = InDoubtPeriod> + '_ {
        self.0.iter().flat_map(Transaction::doubts)
    }
}

impl InDoubtPeriod {
    fn duration(self, facts: &EvaluationContext<'_>) -> Span {
        self.until.min(facts.recording.end) - self.since
    }
}

/// The final state of a transaction's last attempt, which is the only attempt that can commit.
pub(in crate::node_kinds) fn last_attempt(
    facts: &EvaluationContext<'_>,
    id: u64,
) -> Option<Transaction> {
    let transactions = facts.get::<AllTransactions>();
    let end = transactions.0.partition_point(|attempt| attempt.number <= id);
    transactions.0[..end].last().filter(|attempt| attempt.number == id).cloned()
}

/// The transaction id of each committed branch, by client request and node.
pub(in crate::node_kinds) fn committed_branches(
    facts: &EvaluationContext<'_>,
) -> SortedMap<(u32, u16), Vec<u64>> {
    let mut branches: SortedMap<_, Vec<_>> = SortedMap::new();
    let transactions = facts.get::<AllTransactions>();
    for attempt in transactions.0.iter().filter(|known| known.decision == Some(Decision::Committed))
    {
        for part in &attempt.parts {
            let node = facts.plan.shape.processes[part.participant as usize].node;
            branches.entry((attempt.request(), node)).or_default().push(attempt.number);
        }
    }
    branches
}

/// The time and process of each loss of a committed transaction's branch, by client request and node.
pub(crate) fn lost_branches(
    facts: &EvaluationContext<'_>,
) -> SortedMap<(u32, u16), (Instant, u32)> {
    let mut losses = SortedMap::new();
    if !has_transactions(facts.plan) {
        return losses;
    }
    let transactions = facts.get::<AllTransactions>();
    for transaction in
        transactions.0.iter().filter(|known| known.decision == Some(Decision::Committed))
    {
        for part in &transaction.parts {
            let node = facts.plan.shape.processes[part.participant as usize].node;
            losses.extend(
                part.lost.map(|at| ((transaction.request(), node), (at, part.participant))),
            );
        }
    }
    losses
}

fn blocked_count(facts: &EvaluationContext<'_>) -> usize {
    let transactions = facts.get::<AllTransactions>();
    let is_blocked = |transaction: &&Transaction| {
        let timeout = coordinator_settings(facts.plan, transaction.process)
            .map(|settings| settings.timeouts.timeout);
        let mut doubts = transaction.doubts();
        doubts.any(|doubt| Some(doubt.duration(facts)) > timeout)
    };
    transactions.0.iter().filter(is_blocked).count()
}

/// The [`overrun`] of the periods in doubt, in seconds. A healthy run also ends with some open, so one counts only if it has outlasted every
/// finished period, or its participant is blocked.
fn time_still_in_doubt(facts: &EvaluationContext<'_>) -> f64 {
    if !is_worst_case(facts) {
        return 0.0;
    }
    let transactions = facts.get::<AllTransactions>();
    let longest = longest_period(facts, &transactions);
    let is_longest_open = longest.is_some_and(|(_, doubt)| doubt.until > facts.recording.end);
    overrun(facts, is_longest_open || has_blocked_participant(facts)).as_secs()
}

fn has_blocked_participant(facts: &EvaluationContext<'_>) -> bool {
    in_doubt::check(facts).holds == CheckOutcome::No
}

/// The longest period in doubt. A transaction of the cool-down need not finish, so its open periods count only if a participant is blocked.
fn longest_period<'a>(
    facts: &EvaluationContext<'_>,
    transactions: &'a AllTransactions,
) -> Option<(&'a Transaction, InDoubtPeriod)> {
    let is_blocked = has_blocked_participant(facts);
    let (_, cool_down) = facts.window();
    (transactions.0.iter())
        .flat_map(|transaction| transaction.doubts().map(move |doubt| (transaction, doubt)))
        .filter(|(transaction, doubt)| {
            is_blocked || transaction.begun < cool_down || doubt.until <= facts.recording.end
        })
        .max_by_key(|(_, doubt)| doubt.duration(facts))
}

fn abort_rate(facts: &EvaluationContext<'_>) -> Option<f64> {
    let (from, to) = facts.window();
    let transactions = facts.get::<AllTransactions>();
    let in_window =
        transactions.0.iter().filter(|transaction| (from..to).contains(&transaction.begun));
    let decisions: Vec<_> = in_window.filter_map(Transaction::outcome).collect();
    let aborts = decisions.iter().filter(|decision| **decision == Decision::Aborted);
    checked_ratio(aborts.count() as u64, decisions.len() as u64)
}

fn cross_shard_ratio(facts: &EvaluationContext<'_>) -> Option<f64> {
    let (from, to) = facts.window();
    let transactions = facts.get::<AllTransactions>();
    let in_window =
        transactions.0.iter().filter(|transaction| (from..to).contains(&transaction.begun));
    let multi_shard = in_window.clone().filter(|transaction| {
        let mut pairs = transaction.parts.windows(2);
        pairs.any(|pair| pair[0].participant != pair[1].participant)
    });
    checked_ratio(multi_shard.count() as u64, in_window.count() as u64)
}

/// The number of messages of all ended transactions, divided by the sum of `weight_of` over those transactions.
fn mean_message_count(
    facts: &EvaluationContext<'_>,
    weight_of: fn(&CoordinatorSettings) -> u64,
) -> Option<f64> {
    let samples =
        facts.recording.observations.iter().filter_map(|observation| match observation.what {
            Observed::Commitment { change: CommitmentChange::Ended { messages }, .. } => Some((
                u64::from(messages),
                weight_of(coordinator_settings(facts.plan, observation.process)?),
            )),
            _ => None,
        });
    let (sum, count) =
        samples.fold((0, 0), |(sum, count), (messages, weight)| (sum + messages, count + weight));
    checked_ratio(sum, count)
}

/// The number of branches in doubt at the end of each time bin.
fn in_doubt_lines(facts: &EvaluationContext<'_>) -> Vec<Line> {
    let time_axis = TimeAxis::of(facts.recording);
    let transactions = facts.get::<AllTransactions>();
    let mut changes = vec![0_i64; time_axis.bins() + 1];
    for InDoubtPeriod { since, until } in transactions.in_doubt_periods() {
        changes[time_axis.bin_of(since)] += 1;
        if until < facts.recording.end {
            changes[time_axis.bin_of(until)] -= 1;
        }
    }
    let mut in_doubt_count = 0;
    let in_doubt = time_axis.moments().map(|moment| {
        if let Some(bin) = moment.checked_sub(1) {
            in_doubt_count += changes[bin];
        }
        in_doubt_count as f64
    });
    vec![Line::new("in doubt", in_doubt.collect())]
}

/// The log line for a coordinator's decision.
fn log_line(_: &EvaluationContext<'_>, observation: &Observation) -> Option<(String, bool)> {
    let Observed::Commitment { transaction, change: CommitmentChange::Decided(decision) } =
        observation.what
    else {
        return None;
    };
    let (verb, is_problem) = match decision {
        Decision::Committed => ("commits", false),
        Decision::Aborted => ("aborts", true),
    };
    let request = transaction as u32;
    Some((format!("{verb} the transaction of request {request}"), is_problem))
}

/// The aborted transactions, each attributed to its coordinator.
pub(crate) fn aborted_transactions(facts: &EvaluationContext<'_>) -> Vec<Part> {
    let (from, to) = facts.window();
    let transactions = facts.get::<AllTransactions>();
    let decided_transactions = transactions.0.iter().filter(|transaction| {
        (from..to).contains(&transaction.begun) && transaction.outcome().is_some()
    });
    let aborts = decided_transactions
        .clone()
        .filter(|transaction| transaction.outcome() == Some(Decision::Aborted));
    let parts = aborts.map(|transaction| {
        let mechanism =
            transaction.decision.map_or(Mechanism::PresumedAbort, |_| Mechanism::Unknown);
        mechanism.at(transaction.process).hits(transaction.request(), transaction.begun)
    });
    divide_by_total(decided_transactions.count(), parts.collect())
}

/// The 3PC transactions that are not atomic, each attributed to the first participant whose decision cannot have come from the coordinator.
pub(crate) fn mixed_outcomes(facts: &EvaluationContext<'_>) -> Vec<Part> {
    let transactions = facts.get::<AllTransactions>();
    let parts = transactions.0.iter().filter_map(|transaction| {
        let settings = coordinator_settings(facts.plan, transaction.process)?;
        if settings.phases != CommitProtocol::Three || !guarantees::is_torn(transaction) {
            return None;
        }
        let unilateral_state = match transaction.decision {
            Some(Decision::Aborted) => BranchState::Committed,
            _ => BranchState::Aborted,
        };
        let decisions = transaction.parts.iter().filter_map(|part| {
            let (state, at) = part.end?;
            (state == unilateral_state).then_some((at, part.participant))
        });
        let (at, participant) = decisions.min()?;
        Some(Mechanism::UnilateralDecision.at(participant).hits(transaction.request(), at))
    });
    parts.collect()
}

/// The longest in-doubt period, attributed to the coordinator whose decision was awaited.
pub(crate) fn longest_in_doubt(facts: &EvaluationContext<'_>) -> Option<Part> {
    let transactions = facts.get::<AllTransactions>();
    let (transaction, doubt) = longest_period(facts, &transactions)?;
    let cause = Mechanism::Unknown.at(transaction.process);
    Some(Part {
        amount: doubt.duration(facts).as_secs(),
        ..cause.hits(transaction.request(), doubt.since)
    })
}
