//! The transaction figure: a sequence diagram of one two-phase commit or saga, with the locks that its participants hold.
//!
//! Transactions are too many and too short to watch individually. The figure's data follows the longest transaction of each second, which favours
//! blocked or compensating transactions. The drawing follows the focused request, or else a transaction that is open at the cursor.

mod callout;
mod caption;
mod contention;
mod drawing;
mod index;
mod record;
mod repeats;
mod replicas;
mod state;
mod torn;

use netsplit_base::panel::Tone;
use netsplit_base::time::Instant;
use netsplit_engine::observer::RunSnapshot;
use netsplit_engine::plan::Plan;
use netsplit_engine::recording::Recording;
use netsplit_machines::transactions::two_phase::CommitProtocol;

use super::consensus::{Caption, format_elapsed, outage_label, time_fraction};
use super::drawing::{Drawing, Style};
use super::{Body, FigureFamily, Source, Subject};
use crate::figures::cursor::{Cursor, Focus};
use crate::figures::episode::{Ending, Episode, FinalState};
use crate::figures::example::Partner;
use crate::figures::history::ProcessState;
use index::TransactionIndex;
use netsplit_scenario::node_kinds::LedgerSettings;
use netsplit_scenario::node_kinds::two_phase::settings::CoordinatorSettings;
use record::TransactionRecord;

pub(super) const FAMILY: FigureFamily = FigureFamily {
    id_prefix: "transaction",
    subjects,
    build_source: |plan, recording, subject| {
        Box::new(TransactionIndex::with_peers(plan, recording, subject.index))
    },
};

/// The number of recent transactions whose outcome is shown.
const RECENT_OUTCOMES: usize = 40;

/// The data of the transaction figure: a sequence diagram of one distributed commit or saga. Positions on its time axis run
/// from 0 to 1, and long waits are compressed.
#[derive(Clone, PartialEq, Debug, Default)]
#[non_exhaustive]
pub struct Transaction {
    /// The caption that explains the transaction's state at this instant.
    pub caption: Caption,
    /// A title that names the request shown, with its start time and age.
    pub title: String,
    /// One lane (lifeline) for the coordinator, orchestrator or broker, and one for each participant.
    pub lanes: Vec<Lane>,
    /// The messages exchanged between the lanes, up to the instant shown.
    pub arrows: Vec<Arrow>,
    /// The position of the current instant on the time axis, from 0 to 1; `None` unless the transaction is in progress.
    pub now: Option<f64>,
    /// The outcomes of the latest transactions, oldest first: `Good` if committed, `Busy` if in progress, `Plain` if rolled
    /// back, `Bad` if left inconsistent.
    pub recent: Vec<Tone>,
    /// The legend labels of committed and rolled-back transactions.
    pub outcomes: [String; 2],
}

/// A process that takes part in the transaction.
#[derive(Clone, PartialEq, Debug, Default)]
#[non_exhaustive]
pub struct Lane {
    /// The name of the lane's process or node, as used in fault targets.
    pub id: String,
    /// The process's display label.
    pub name: String,
    /// The process's fault status: `down`, `paused` or `partitioned`; empty if it is healthy.
    pub fault: String,
    /// Number of locks that the process holds, across all transactions of this coordinator.
    pub locks: u32,
    /// The process's protocol states during this transaction, in time order.
    pub states: Vec<Period>,
    /// The intervals in which the process was down or paused.
    pub outages: Vec<Period>,
}

/// An interval that a process spent in one state.
#[derive(Clone, PartialEq, Debug)]
#[non_exhaustive]
pub struct Period {
    /// The start position on the figure's time axis, from 0 to 1.
    pub from: f64,
    /// The end position on the figure's time axis, from 0 to 1.
    pub to: f64,
    /// The display name of the state.
    pub label: String,
    /// The severity, which selects the colour.
    pub tone: Tone,
}

/// A message between two processes in the transaction's sequence diagram.
#[derive(Clone, PartialEq, Debug)]
#[non_exhaustive]
pub struct Arrow {
    /// The sender's lane index, and the send time as a position from 0 to 1 on the time axis.
    pub from: (u32, f64),
    /// The receiver's lane index, and the arrival time as a position from 0 to 1 on the time axis.
    pub to: (u32, f64),
    /// The message's progress from sender (0) to receiver (1).
    pub progress: f64,
    /// True if the message was lost.
    pub is_lost: bool,
    /// The protocol's name for this message type.
    pub label: String,
    /// The display style: `Good` for a positive reply, `Bad` for a rejection.
    pub tone: Tone,
}

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
enum Protocol {
    Commit(CommitProtocol),
    Orchestration,
    Choreography,
}

impl Protocol {
    fn of(plan: &Plan, node: u32) -> Option<Self> {
        let first = plan.shape.topology.nodes[node as usize].first;
        let settings = &plan.settings[0].nodes[node as usize];
        if let Some(coordinator) = settings.machine_as::<CoordinatorSettings>() {
            return Some(Self::Commit(coordinator.phases));
        }
        if plan.orchestrator(first).is_some() {
            return Some(Self::Orchestration);
        }
        // All ledgers take part in every order, so the first stands for them all.
        matches!(*ledger_processes(plan), [ledger, _, ..] if ledger == first)
            .then_some(Self::Choreography)
    }
}

fn ledger_processes(plan: &Plan) -> Vec<u32> {
    let nodes = plan.nodes_with::<LedgerSettings>();
    nodes.map(|(node, _)| node.first).collect()
}

fn subjects(plan: &Plan) -> Vec<Subject> {
    let nodes = (0..).zip(&plan.shape.topology.nodes);
    let subjects = nodes.filter_map(|(index, node)| {
        let title = match Protocol::of(plan, index)? {
            Protocol::Commit(CommitProtocol::Three) => format!("3PC: {}", node.label),
            Protocol::Commit(_) => format!("2PC: {}", node.label),
            Protocol::Orchestration => format!("Saga: {}", node.label),
            Protocol::Choreography => "Choreographed saga".to_owned(),
        };
        let name = node.name.clone();
        Some(Subject { name, title, index })
    });
    subjects.collect()
}

impl Source for TransactionIndex {
    fn at(&self, moment: &Cursor<'_>) -> (Body, String) {
        let at = moment.at;
        let started = &self.records[..self.records.partition_point(|record| record.started <= at)];
        let recent = started[started.len().saturating_sub(RECENT_OUTCOMES)..].iter();
        let outcome_labels = match self.protocol {
            Protocol::Commit(_) => ["committed", "aborted"],
            Protocol::Orchestration | Protocol::Choreography => ["completed", "compensated"],
        };
        let mut figure = Transaction {
            recent: recent.map(|record| self.outcome_tone(record, at)).collect(),
            outcomes: outcome_labels.map(str::to_owned),
            ..Transaction::default()
        };
        if let Some(record) = self.featured_at(at) {
            self.fill_figure(&mut figure, moment, record);
            figure.caption = caption::stage_and_caption(self, record, &figure.lanes, at).1;
        } else {
            let reason = "The sequence diagram starts with the first write request.".to_owned();
            figure.caption = Caption::new(Tone::Plain, "No transaction yet".to_owned(), reason);
        }
        let description = figure.caption.description();
        (Body::Transaction(figure), description)
    }

    fn draw(&self, moment: &Cursor<'_>, _: &Body) -> Drawing {
        let focused = moment.focus.and_then(|focus| self.focused_record(focus));
        let Some(record) = focused.or_else(|| self.current_record(moment.example_time())) else {
            let callout = Style::Plain.label("No transaction yet");
            return Drawing { callout, ..Drawing::default() };
        };
        drawing::of(self, moment, record)
    }

    fn example_episode(
        &self,
        run: (&Plan, &Recording),
        focus: Focus,
        _: Option<Partner>,
    ) -> Option<Episode> {
        self.episode(run, focus)
    }

    fn episode(&self, _: (&Plan, &Recording), focus: Focus) -> Option<Episode> {
        let record = self.focused_record(focus)?;
        let axis = contention::axis(record, &self.lock_waiters(record, focus.request));
        let transaction = (focus.request == Some(record.request)).then(|| self.ending(record));
        Some(Episode { transaction, ..axis.episode(focus)? })
    }
}

impl TransactionIndex {
    fn ending(&self, record: &TransactionRecord) -> Ending {
        let (noun, success, rollback) = match self.protocol {
            Protocol::Commit(_) => ("transaction", FinalState::Committed, FinalState::Aborted),
            Protocol::Orchestration | Protocol::Choreography => {
                ("saga", FinalState::Completed, FinalState::RolledBack)
            }
        };
        let state = match self.outcome_tone(record, Instant::NEVER) {
            _ if record.ended == Instant::NEVER => None,
            Tone::Good => Some(success),
            Tone::Bad => Some(FinalState::Inconsistent),
            _ => Some(rollback),
        };
        Ending { noun, result: state.map(|state| (state, record.settled() - record.started)) }
    }

    fn fill_figure(
        &self,
        figure: &mut Transaction,
        moment: &RunSnapshot<'_>,
        record: &TransactionRecord,
    ) {
        let at = moment.at;
        let axis = record.axis(moment.at, Vec::new());
        let until = at.min(record.ended);
        let x = |time| axis.x_at(time).min(1.0);
        let age = format_elapsed(record.started, until);
        let start = record.started.as_secs();
        figure.title = format!("Request {}: {age} from {start:.3} s", record.request);
        figure.now = (at < record.ended).then(|| x(at));
        let period = |from, to: Option<Instant>, (label, tone): (&str, Tone)| Period {
            from: x(from),
            to: to.map_or(figure.now.unwrap_or(1.0), x),
            label: label.to_owned(),
            tone,
        };
        for process in record.lane_processes.iter().copied() {
            let mut lane = self.build_lane(moment, record, process);
            let process_changes = record.changes.iter().filter(|change| change.process == process);
            let mut changes = process_changes.filter(|change| change.at <= at).peekable();
            while let Some(change) = changes.next() {
                let end = changes.peek().map(|next| next.at);
                lane.states.push(period(change.at, end, change.state.label()));
            }
            let statuses = &self.status_history[process as usize];
            let first = statuses.partition_point(|state| state.since <= record.started);
            let last = statuses.partition_point(|state| state.since <= until);
            for index in first.saturating_sub(1)..last {
                let ProcessState { since: from, status, .. } = statuses[index];
                let end = statuses[..last].get(index + 1).map(|next| next.since);
                let outage_period =
                    outage_label(status).map(|word| period(from, end, (word, Tone::Bad)));
                lane.outages.extend(outage_period);
            }
            figure.lanes.push(lane);
        }
        for message in record.messages.iter().filter(|message| message.sent <= at) {
            let (label, tone) = state::message_label(message.kind, self.protocol);
            let topic = message.topic.map(|topic| moment.plan.shape.topic_name(topic));
            figure.arrows.push(Arrow {
                from: (record.lane_index(message.from), x(message.sent)),
                to: (record.lane_index(message.to), x(message.arrives)),
                progress: if message.arrives <= at {
                    1.0
                } else {
                    time_fraction(message.sent, message.arrives, at)
                },
                is_lost: message.is_lost && message.arrives <= at,
                label: topic.unwrap_or(label).to_owned(),
                tone,
            });
        }
    }

    fn build_lane(
        &self,
        moment: &RunSnapshot<'_>,
        record: &TransactionRecord,
        process: u32,
    ) -> Lane {
        let is_cut = callout::is_partitioned(moment, record, process);
        let fault = outage_label(moment.status(process)).or(is_cut.then_some("partitioned"));
        let locks = &self.lock_history[process as usize];
        let change_count = locks.partition_point(|(time, _)| *time <= moment.at);
        Lane {
            id: super::process_id(moment, process),
            name: moment.name(process).to_owned(),
            fault: fault.unwrap_or_default().to_owned(),
            locks: locks[..change_count].last().map_or(0, |(_, count)| *count),
            ..Lane::default()
        }
    }
}
