//! An index of the transactions of one coordinator, or of the orders of all ledgers.

use netsplit_base::collections::SortedMap;
use netsplit_base::panel::Tone;
use netsplit_base::sort;
use netsplit_base::time::{Instant, SECOND, Span};
use netsplit_engine::plan::Plan;
use netsplit_engine::protocols::saga::ParticipantSettings;
use netsplit_engine::recording::{Observation, Recording, TraceEvent};
use netsplit_engine::vocabulary::{CommitmentChange, Observed, SagaChange};
use netsplit_machines::events::EventChange;

use super::record::{StateChange, TransactionRecord};
use super::state::State;
use super::{Protocol, ledger_processes};
use crate::figures::cursor::Focus;
use crate::figures::history::ProcessState;
use crate::figures::traffic::Transit;
use netsplit_scenario::node_kinds::two_phase::settings::CoordinatorSettings;

/// The maximum time for which an open transaction is shown in preference to newer transactions.
const MAX_FEATURED_AGE: Span = Span(10 * SECOND);

/// The corresponding limit for an order, which stays open for ever once an event is lost.
const MAX_ORDER_AGE: Span = Span(2 * SECOND);

#[derive(Debug)]
pub(super) struct TransactionIndex {
    pub(super) protocol: Protocol,
    /// The processes that take part in a transaction, by step, unless it is routed to shards.
    pub(super) participants: Vec<u32>,
    /// The other coordinators of the same participants.
    pub(super) peer_coordinators: Vec<TransactionIndex>,
    /// The transactions, ordered by start time.
    pub(super) records: Vec<TransactionRecord>,
    /// The position of the longest transaction of each second.
    featured_positions: Vec<usize>,
    /// By process: the number of locks from an instant on.
    pub(super) lock_history: Vec<Vec<(Instant, u32)>>,
    /// By process: its status from an instant on.
    pub(super) status_history: Vec<Vec<ProcessState>>,
}

impl TransactionIndex {
    pub(super) fn new(plan: &Plan, recording: &Recording, node: u32) -> Self {
        let protocol = Protocol::of(plan, node).unwrap_or(Protocol::Choreography);
        let coordinator = plan.settings[0].nodes[node as usize].machine_as::<CoordinatorSettings>();
        let orchestrator = plan.orchestrator(plan.shape.topology.nodes[node as usize].first);
        let steps = coordinator.map(|coordinator| &coordinator.parts);
        let participants = match steps.or(orchestrator.map(|orchestrator| &orchestrator.steps)) {
            Some(steps) => steps.iter().map(|step| plan.participant(*step)).collect(),
            None => ledger_processes(plan),
        };
        let mut index = Self {
            protocol,
            participants,
            peer_coordinators: Vec::new(),
            records: Vec::new(),
            featured_positions: Vec::new(),
            lock_history: vec![Vec::new(); plan.shape.processes.len()],
            status_history: vec![Vec::new(); plan.shape.processes.len()],
        };
        // The record of each transaction id, and of each event of a broker.
        let mut positions_by_id = SortedMap::new();
        let mut accounts = vec![Vec::new(); plan.shape.processes.len()];
        for seen in &recording.observations {
            let balance_change =
                apply_saga_step(plan, recording, seen, &mut accounts[seen.process as usize]);
            index.observe(plan, (seen, balance_change), (node, &mut positions_by_id));
        }
        if protocol == Protocol::Choreography {
            index.records.retain(|record| !record.changes.is_empty());
        } else if protocol == Protocol::Orchestration {
            super::torn::mark((plan, recording), &mut index.records, &positions_by_id);
        }
        index.select_featured();
        index.read_trace(plan, recording);
        index
    }

    /// The transaction of a request, or the featured one at an instant.
    pub(super) fn focused_record(&self, focus: Focus) -> Option<&TransactionRecord> {
        match focus.request {
            Some(request) => self
                .records
                .iter()
                .filter(|record| record.request == request)
                .max_by_key(|record| self.example_rank(record))
                .or_else(|| self.blocker_of(request)),
            None => self.featured_at(focus.at),
        }
    }

    /// The highest-ranked transaction that is open at an instant, or else the last to have ended.
    pub(super) fn current_record(&self, at: Instant) -> Option<&TransactionRecord> {
        let started = &self.records[..self.records.partition_point(|record| record.started <= at)];
        let recent =
            started.iter().rev().take_while(|record| at - record.started < self.max_featured_age());
        let open = recent.clone().filter(|record| at <= record.ended);
        open.max_by_key(|record| self.example_rank(record))
            .or(recent.max_by_key(|record| record.ended))
            .or(started.last())
    }

    /// The time after which an open transaction gives way to newer ones.
    fn max_featured_age(&self) -> Span {
        match self.protocol {
            Protocol::Choreography => MAX_ORDER_AGE,
            Protocol::Commit(_) | Protocol::Orchestration => MAX_FEATURED_AGE,
        }
    }

    fn observe(
        &mut self,
        plan: &Plan,
        (seen, money): (&Observation, Option<(i32, i64)>),
        (node, ids): (u32, &mut SortedMap<u64, usize>),
    ) {
        let is_order = self.protocol == Protocol::Choreography;
        if let Observed::Event { event, change } = seen.what
            && is_order
        {
            let broker = plan.shape.processes[seen.process as usize].node;
            let key = (u64::from(broker) + 1) << 32 | u64::from(event.0);
            let is_new = matches!(change, EventChange::Published { .. });
            if let EventChange::Published { request } = change {
                let record_index = self.find_or_start(seen, request.into(), ids);
                ids.insert(key, record_index);
            }
            if let Some(record) = ids.get(&key)
                && (is_new || matches!(change, EventChange::Delivered { .. }))
            {
                self.records[*record].events.push((seen.at, event.topic(), is_new));
            }
        }
        if let Observed::Commitment {
            transaction,
            change: CommitmentChange::Routed { part, route },
        } = seen.what
            && let Some(record) = ids.get(&transaction).filter(|_| !is_order)
        {
            let shard = plan.shape.routes[route as usize].to as usize;
            self.records[*record].participants[part as usize] =
                plan.shape.topology.nodes[shard].first;
        }
        let Some((id, state)) = State::of(seen.what) else {
            return;
        };
        let is_own = match seen.what {
            Observed::Order { .. } => is_order,
            _ => !is_order && id >> 32 == u64::from(node),
        };
        if is_own {
            if state == State::Voting {
                ids.remove(&id);
            }
            let record_index = self.find_or_start(seen, id, ids);
            self.record_change(record_index, seen, state, money);
        }
    }

    /// The position of a transaction, which starts now if it is new.
    fn find_or_start(
        &mut self,
        seen: &Observation,
        id: u64,
        ids: &mut SortedMap<u64, usize>,
    ) -> usize {
        let position = *ids.entry(id).or_insert(self.records.len());
        if position == self.records.len() {
            self.records.push(TransactionRecord {
                request: id as u32,
                started: seen.at,
                lane_processes: vec![seen.process],
                participants: self.participants.clone(),
                ..TransactionRecord::default()
            });
        }
        position
    }

    fn record_change(
        &mut self,
        mut position: usize,
        seen: &Observation,
        state: State,
        money: Option<(i32, i64)>,
    ) {
        let Observation { at, process, what } = *seen;
        if let Observed::Commitment { change, .. } = what {
            if let CommitmentChange::Begun { life } = change {
                self.records[position].coordinator_incarnation = life;
            }
            if let CommitmentChange::Part { life, part, .. }
            | CommitmentChange::Lost { life, part } = change
            {
                // A coordinator that has restarted may have begun the same request again.
                let request = self.records[position].request;
                let is_same_transaction = |record: &TransactionRecord| {
                    record.request == request && record.coordinator_incarnation == life
                };
                position = self.records[..=position]
                    .iter()
                    .rposition(is_same_transaction)
                    .unwrap_or(position);
                let locked = &mut self.records[position].locked_step_mask;
                if (*locked >> part & 1 == 1) != state.holds_lock() {
                    *locked ^= 1 << part;
                    let locks = &mut self.lock_history[process as usize];
                    let held = locks.last().map_or(0, |(_, held)| *held);
                    let new_count =
                        if state.holds_lock() { held + 1 } else { held.saturating_sub(1) };
                    locks.push((at, new_count));
                }
            }
        }
        let record = &mut self.records[position];
        let is_order = matches!(what, Observed::Order { .. });
        let state = if is_order { record.count_reservation(process, state) } else { state };
        let balance_change = money.map(|money| record.own_balance_change(process, money));
        if record.state_at(process, at) != Some(state) {
            record.changes.push(StateChange { at, process, state, balance_change });
        }
    }

    fn select_featured(&mut self) {
        for position in 0..self.records.len() {
            let is_open = self.outcome_tone(&self.records[position], Instant::NEVER) == Tone::Busy;
            let record = &mut self.records[position];
            let last_change_at = record.changes.last().map_or(record.started, |change| change.at);
            let stays_open = match self.protocol {
                Protocol::Commit(_) => record.locked_step_mask != 0,
                Protocol::Orchestration | Protocol::Choreography => is_open,
            };
            record.ended = if stays_open { Instant::NEVER } else { last_change_at };
            let record = &self.records[position];
            let last_featured = self.featured_positions.last().map(|last| &self.records[*last]);
            match last_featured
                .filter(|rival| rival.started.0 / SECOND == record.started.0 / SECOND)
            {
                Some(rival) if self.example_rank(rival) >= self.example_rank(record) => continue,
                Some(_) => drop(self.featured_positions.pop()),
                None => {}
            }
            self.featured_positions.push(position);
        }
    }

    /// Ranks a transaction as an example: inconsistent transactions first, then long ones.
    fn example_rank(&self, record: &TransactionRecord) -> (bool, Span) {
        let is_broken = self.outcome_tone(record, Instant::NEVER) == Tone::Bad;
        // An order that is reserved after its rejection has had its events out of order.
        let is_late = record.ended == Instant::NEVER
            && matches!(
                record.changes[..],
                [
                    StateChange { state: State::Refused, .. },
                    StateChange { state: State::Done, .. },
                    ..
                ]
            );
        (is_broken || is_late, record.ended.since(record.started))
    }

    fn read_trace(&mut self, plan: &Plan, recording: &Recording) {
        for record in &mut self.records {
            record.key =
                recording.operations.get(record.request as usize).map(|request| request.key);
            let changed_processes = record.changes.iter().map(|change| change.process);
            for process in record.participants.iter().copied().chain(changed_processes) {
                if !record.lane_processes.contains(&process) {
                    record.lane_processes.push(process);
                }
            }
        }
        // By request: its latest transaction so far.
        let mut requests = SortedMap::new();
        let mut next = 0;
        for entry in &recording.entries {
            while let Some(record) =
                self.records.get(next).filter(|record| record.started <= entry.at)
            {
                requests.insert(u64::from(record.request), next);
                next += 1;
            }
            if let TraceEvent::Status { process, status } = entry.what {
                let state = ProcessState { since: entry.at, status, ..ProcessState::default() };
                self.status_history[process as usize].push(state);
            } else if let Some(transit) = Transit::of(plan, recording, entry)
                && !transit.is_delivered
                && let Some(position) = requests.get(&transit.request.into())
            {
                if self.protocol == Protocol::Orchestration {
                    self.records[*position].note_callee(plan, transit);
                }
                self.records[*position].record_message(plan, transit, self.protocol);
            }
        }
        for record in &mut self.records {
            // An inquiry goes to every replica of the coordinator, but only one that responds has a lane.
            record.messages.retain(|message| record.lane_processes.contains(&message.to));
            if self.protocol == Protocol::Orchestration {
                record.group_lanes(plan);
            }
            sort::by_key(&mut record.changes, |change| change.at);
            let arrivals = record.messages.iter().map(|message| message.arrives);
            record.ended = arrivals.fold(record.ended, Instant::max);
        }
    }

    /// The oldest featured transaction that is open, or else the latest.
    pub(super) fn featured_at(&self, at: Instant) -> Option<&TransactionRecord> {
        let max = self.max_featured_age();
        let record = |position: &usize| &self.records[*position];
        let started =
            self.featured_positions.partition_point(|position| record(position).started <= at);
        let latest = self.featured_positions[..started].iter().rev().map(record);
        let recent = latest.clone().take_while(|record| at.since(record.started) < max);
        let open = recent.filter(|record| record.ended > at).last();
        open.or(latest.clone().next())
    }

    /// The tone of a transaction: `Good` if committed, `Busy` if open, `Plain` if rolled back, and `Bad` if inconsistent.
    pub(super) fn outcome_tone(&self, record: &TransactionRecord, at: Instant) -> Tone {
        let has = |state| record.has_reached(state, at);
        let all_in = |states: &[Option<State>]| {
            let mut steps = record.participants.iter();
            steps.all(|process| states.contains(&record.state_at(*process, at)))
        };
        let mut steps = record.participants.iter();
        let is_locked =
            steps.any(|process| record.state_at(*process, at).is_some_and(State::holds_lock));
        let rolled_back_states = [None, Some(State::Refused), Some(State::Compensated)];
        match self.protocol {
            Protocol::Commit(_)
                if has(State::Committed) && (has(State::Aborted) || has(State::Lost)) =>
            {
                Tone::Bad
            }
            Protocol::Commit(_) if is_locked => Tone::Busy,
            Protocol::Commit(_) if has(State::Committed) => Tone::Good,
            Protocol::Commit(_) if has(State::Aborted) || has(State::DecidedAbort) => Tone::Plain,
            Protocol::Orchestration
                if record.torn.is_some() && (has(State::Completed) || has(State::RolledBack)) =>
            {
                Tone::Bad
            }
            Protocol::Orchestration if has(State::Completed) => Tone::Good,
            Protocol::Orchestration if has(State::RolledBack) => Tone::Plain,
            Protocol::Orchestration if has(State::GivenUp) => Tone::Bad,
            Protocol::Choreography if all_in(&[Some(State::Done)]) => Tone::Good,
            Protocol::Choreography if has(State::Refused) && all_in(&rolled_back_states) => {
                Tone::Plain
            }
            _ => Tone::Busy,
        }
    }
}

/// Applies a saga step to the accounts of its participant. Returns the amount and the new balance, unless the participant holds no money.
fn apply_saga_step(
    plan: &Plan,
    recording: &Recording,
    seen: &Observation,
    accounts: &mut Vec<i64>,
) -> Option<(i32, i64)> {
    let Observed::Saga { saga, change: SagaChange::Step { change, .. } } = seen.what else {
        return None;
    };
    let node = usize::from(plan.shape.processes[seen.process as usize].node);
    let settings = plan.settings[0].nodes[node].machine_as::<ParticipantSettings>()?;
    accounts.resize(settings.accounts as usize, settings.balance.into());
    let key = recording.operations.get(saga as u32 as usize)?.key;
    let balance = accounts.get_mut((key % settings.accounts) as usize)?;
    *balance += i64::from(change);
    let is_refused = State::of(seen.what).is_some_and(|(_, state)| state == State::Refused);
    (change != 0 || is_refused).then_some((change, *balance))
}
