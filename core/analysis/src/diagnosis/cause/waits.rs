//! Splits a wait inside a store, a broker or a coordinator, by following the event that ended it back through its lineage.

use netsplit_base::time::Instant;
use netsplit_engine::driver::Leadership;
use netsplit_engine::simulation::lineage::{Activity, ActivityChain, Trigger};
use netsplit_scenario::cause::{Delay, Place};

use super::conditions::{node_of, outage_delay, paxos_parameters};
use super::critical_path::CriticalPathBuilder;

/// The most activities between two log records of one transaction. The chain of a client's arrivals, for one, is endless.
const MAX_HOPS: usize = 24;

/// The number of other transactions' fsyncs after which a chain has clearly left the request that waits.
const MAX_FOREIGN_SYNCS: u32 = 8;

impl<'a> CriticalPathBuilder<'a> {
    /// Adds the part from `from` to `to` of a wait that ends at `end`.
    pub(super) fn add_internal_wait(
        &mut self,
        process: u32,
        (from, mut to): (Instant, Instant),
        mut end: Instant,
    ) {
        let plan = self.run.plan;
        let journey = self.trace;
        let node = plan.shape.processes[process as usize].node;
        // No task waits for the calls of a saga's steps.
        while plan.orchestrator(process).is_some()
            && let Some(step) = journey
                .background()
                .filter(|call| {
                    plan.shape.routes[usize::from(call.route)].from == node
                        && (from..to).contains(&call.from)
                })
                .max_by_key(|call| call.to.min(to))
        {
            let first_segment = self.segments.len();
            self.add_lineage_segments(process, (step.to.min(to), to), end);
            // The lineage misses the retry timer if the run ends first, or if a group commit leads it to another saga.
            if step.has_failed() {
                let retry = self.saga_retry_delay(step.to);
                for segment in &mut self.segments[first_segment..] {
                    if segment.delay == Delay::Unknown && segment.place == Place::Process(process) {
                        segment.delay = retry;
                    }
                }
            }
            self.add_call(step, process, step.from, step.to.min(to));
            (to, end) = (step.from, step.from);
        }
        self.add_lineage_segments(process, (from, to), end);
    }

    fn add_lineage_segments(
        &mut self,
        process: u32,
        (from, mut to): (Instant, Instant),
        end: Instant,
    ) {
        if from >= to {
            return;
        }
        let run = self.run;
        let here = Place::Process(process);
        if run.plan.shape.traits[usize::from(here.node(&run.plan.shape))].grants_locks {
            return self.add_wait(process, (Delay::Lock, here), from, to);
        }
        let lag = run
            .lagging_follower(process, from)
            .map(|follower| (Delay::FollowerLag, Place::Process(follower)));
        let mut next_delay = Delay::Unknown;
        let mut vote = None;
        let locks = &run.observation_index.locks;
        let mut chain = run.lineage.chain(process, end);
        let mut foreign_syncs = 0;
        while let Some(mut activity) = chain.next() {
            if next_delay == Delay::Disk && self.is_group_commit(process, &activity) {
                match self.rejoin_transaction(process, from, &activity) {
                    Some(rejoined) => (activity.from, chain) = rejoined,
                    None if foreign_syncs < MAX_FOREIGN_SYNCS => foreign_syncs += 1,
                    None => {
                        return self.add_remaining_wait(process, (from, to), Instant::NEVER, lag);
                    }
                }
            }
            let mut cause = self.classify_activity(process, &activity, activity.from.max(from));
            let handler = activity.process.unwrap_or(process);
            vote = vote.or_else(|| self.vote_before(end, (handler, activity.to)));
            // The message that let a participant prepare was the decision of the lock's holder, so the rest of the chain is the holder's.
            if cause.0 != Delay::Replication
                && matches!(activity.trigger, Trigger::Message(_))
                && vote
                    .take()
                    .is_some_and(|vote| locks.is_holders_decision(vote, activity.from, activity.to))
            {
                let arrived = (from + (activity.to - activity.from)).min(to);
                self.add_wait(process, cause, from, arrived);
                return self.add_wait(process, (Delay::Lock, Place::Process(handler)), arrived, to);
            }
            let is_shipped = is_replication_step(next_delay);
            // A transaction resumes when the holder of its lock finishes a statement.
            let is_lock = cause == (Delay::Timer, here)
                && run.is_transactional(process)
                && activity.to < end
                && !is_shipped;
            let since = if is_lock { from } else { activity.from }.clamp(from, to);
            if is_lock {
                cause.0 = Delay::Lock;
            } else if cause.0 == Delay::Timer {
                let timer = (cause.1 == here).then_some(&activity);
                cause.0 =
                    self.timer_delay(process, timer, since..to, is_shipped, activity.to == end);
            }
            next_delay = cause.0;
            cause = lag.filter(|_| may_be_lag(next_delay)).unwrap_or(cause);
            self.add_wait(process, cause, since, to);
            to = since;
            if to == from {
                return;
            }
        }
        self.add_remaining_wait(process, (from, to), end, lag);
    }

    /// Classifies a wait for a timer. `local_timer` is `None` if the timer runs at another process.
    fn timer_delay(
        &self,
        process: u32,
        local_timer: Option<&Activity>,
        wait: std::ops::Range<Instant>,
        is_shipped: bool,
        is_last: bool,
    ) -> Delay {
        let middle = wait.start + (wait.end - wait.start).scaled(0.5);
        let known = local_timer.and_then(|timer| self.protocol_timer(process, timer, middle));
        known.unwrap_or_else(|| {
            self.classify_timer(process, is_shipped || local_timer.is_none(), is_last)
        })
    }

    /// True if an activity before an fsync is the previous fsync of a log that commits in groups.
    fn is_group_commit(&self, waiter: u32, activity: &Activity) -> bool {
        activity.trigger == Trigger::Sync
            && matches!(&*node_of(self.run.plan, waiter).kind, "orchestrator" | "participant")
    }

    /// Finds the event that queued this transaction's log record while `earlier_sync` was running, and returns its time and lineage.
    ///
    /// With group commit, an fsync starts when the previous fsync ends, so its lineage leads into another transaction. The queuing event
    /// is the latest that descends from this transaction's `start` or from an earlier fsync of this transaction.
    fn rejoin_transaction(
        &self,
        waiter: u32,
        start: Instant,
        earlier_sync: &Activity,
    ) -> Option<(Instant, ActivityChain<'a>)> {
        let run = self.run;
        let progress = run.observation_index.progress.get(&self.trace.request)?;
        let is_of_transaction = |activity: Activity| {
            let event = (activity.process, activity.to);
            event == (Some(waiter), start)
                || progress.iter().any(|seen| event == (Some(seen.process), seen.at))
        };
        let chain =
            run.lineage.chains_during(earlier_sync.process?, earlier_sync).find(|chain| {
                chain
                    .clone()
                    .take(MAX_HOPS)
                    .find(|activity| activity.trigger == Trigger::Sync || activity.to <= start)
                    .is_some_and(is_of_transaction)
            })?;
        let queued = chain.clone().next().filter(|activity| activity.trigger != Trigger::Sync)?;
        Some((queued.to, chain))
    }

    /// The participant and time of an event, if this request's transaction voted then, before the `end` of the wait.
    fn vote_before(&self, end: Instant, event: (u32, Instant)) -> Option<(u32, Instant)> {
        let index = &self.run.observation_index;
        if event.1 >= end || !index.locks.has_vote(event) {
            return None;
        }
        let mut progress = index.progress.get(&self.trace.request)?.iter();
        progress.any(|seen| (seen.process, seen.at) == event).then_some(event)
    }

    /// The kind of retry that the saga of this request waits for.
    fn saga_retry_delay(&self, at: Instant) -> Delay {
        if self.run.is_compensating_at(self.trace.request, at) {
            Delay::CompensationRetry
        } else {
            Delay::StepRetry
        }
    }

    /// Classifies the timer of a saga orchestrator, a Paxos proposer or a limiter.
    fn protocol_timer(&self, process: u32, timer: &Activity, at: Instant) -> Option<Delay> {
        let plan = self.run.plan;
        if plan.orchestrator(process).is_some() {
            return Some(self.saga_retry_delay(at));
        }
        if let Some(paxos) = paxos_parameters(plan, process, at) {
            let duration = timer.to - timer.from;
            return (duration <= paxos.backoff && duration != paxos.timeout)
                .then_some(Delay::BallotBackoff);
        }
        (node_of(plan, process).kind == "limiter").then_some(Delay::Permit)
    }

    /// Attributes the part of a wait that no recorded activity explains.
    fn add_remaining_wait(
        &mut self,
        process: u32,
        (from, to): (Instant, Instant),
        end: Instant,
        lag: Option<(Delay, Place)>,
    ) {
        let unreachable_dependency = self
            .unreachable_dependency(process, from + (to - from).scaled(0.5))
            .filter(|_| end >= self.run.recording.end);
        self.add_wait(
            process,
            unreachable_dependency.or(lag).unwrap_or((Delay::Unknown, Place::Process(process))),
            from,
            to,
        );
    }

    /// Classifies a timer that a process waits for. It may precede a message to a peer, or end the wait.
    fn classify_timer(&self, process: u32, is_for_peer: bool, is_last: bool) -> Delay {
        let plan = self.run.plan;
        let traits = &plan.shape.traits[usize::from(plan.shape.processes[process as usize].node)];
        let is_replicated = traits.keeps_writes && node_of(plan, process).members() > 1;
        let leadership = plan.led_stores().find_map(|(store, leadership)| {
            store.processes().contains(&process).then_some(leadership)
        });
        match (is_replicated, leadership) {
            (true, Some(Leadership::Appointed)) if is_for_peer => Delay::FollowerLag,
            (true, Some(_)) if is_for_peer => Delay::Heartbeat,
            // A coordinator has given up on its quorum.
            (true, None) if is_last => Delay::Replica,
            _ => Delay::Timer,
        }
    }

    fn classify_activity(
        &self,
        waiter: u32,
        activity: &Activity,
        since: Instant,
    ) -> (Delay, Place) {
        let plan = self.run.plan;
        let circumstances = &self.run.conditions;
        let process = activity.process.unwrap_or(waiter);
        let place = Place::Process(process);
        let middle = since + (activity.to - since).scaled(0.5);
        match activity.trigger {
            Trigger::Message(link) | Trigger::Retransmission(link) => {
                let route = plan.shape.topology.links[link as usize].route as u16;
                // A held message is rescheduled at the instant at which its partition heals.
                let delay = match circumstances.classify_transit(
                    link,
                    Instant(activity.from.0.saturating_sub(1)),
                    activity.to,
                ) {
                    Delay::Network if activity.trigger == Trigger::Retransmission(link) => {
                        Delay::Retransmission
                    }
                    Delay::Network if plan.shape.is_between_peers(route) => Delay::Replication,
                    delay => delay,
                };
                (delay, Place::Call(route))
            }
            Trigger::Sync => (Delay::Disk, place),
            Trigger::Work
                if node_of(plan, waiter).members() > 1
                    && node_of(plan, waiter).processes().contains(&process) =>
            {
                (Delay::Replica, place)
            }
            Trigger::Work => (Delay::Work, place),
            Trigger::Timer if self.run.is_projection(waiter) => {
                (Delay::ProjectionLag, Place::Process(waiter))
            }
            Trigger::Timer
                if process != waiter && !node_of(plan, waiter).processes().contains(&process) =>
            {
                (Delay::Unknown, place)
            }
            Trigger::Timer => self
                .unreachable_dependency(process, middle)
                .or_else(|| {
                    // A quorum coordinator does not resend to a replica that has since restarted.
                    plan.quorum_store(place.node(&plan.shape).into())?;
                    self.unreachable_dependency(process, activity.from)
                })
                .unwrap_or((Delay::Timer, place)),
            Trigger::Other => self
                .unreachable_dependency(waiter, middle)
                .unwrap_or((Delay::Unknown, Place::Process(waiter))),
        }
    }

    /// The unreachable peer or participant that this request needs at a process.
    fn unreachable_dependency(&self, process: u32, at: Instant) -> Option<(Delay, Place)> {
        let circumstances = &self.run.conditions;
        circumstances.unreachable_dependency(
            process,
            circumstances.ring_key(self.trace, process, at),
            at,
        )
    }

    /// Adds a wait at a process. Its downtime takes precedence, and then the stalls of its store.
    pub(super) fn add_wait(
        &mut self,
        process: u32,
        cause: (Delay, Place),
        mut from: Instant,
        to: Instant,
    ) {
        for outage in &self.run.conditions.outages[process as usize] {
            let begins = outage.from.max(from);
            let ends = outage.to.min(to);
            if begins < ends {
                self.add_unless_stalled(process, cause, from, begins);
                self.add_segment(outage_delay(outage), Place::Process(process), begins, ends);
                from = ends;
            }
        }
        self.add_unless_stalled(process, cause, from, to);
    }

    /// Adds an activity, except while the store of `process` is stalled.
    pub(super) fn add_unless_stalled(
        &mut self,
        process: u32,
        (delay, place): (Delay, Place),
        mut from: Instant,
        to: Instant,
    ) {
        let run = self.run;
        for (begins, ends, stall) in run.conditions.stalls_between(process, from, to) {
            self.add_segment(delay, place, from, begins);
            // Only the lineage shows a backoff that a rejection has started.
            let stall = if delay == Delay::BallotBackoff { delay } else { stall };
            self.add_segment(stall, Place::Process(process), begins, ends);
            from = ends;
        }
        self.add_segment(delay, place, from, to);
    }
}

/// True for a message to a peer, or for a timer that precedes such a message.
fn is_replication_step(delay: Delay) -> bool {
    matches!(delay, Delay::Replication | Delay::FollowerLag | Delay::Heartbeat)
}

/// True for a wait that a lagging follower accounts for, if there is one.
fn may_be_lag(delay: Delay) -> bool {
    matches!(delay, Delay::Replication | Delay::Heartbeat | Delay::Timer | Delay::Unknown)
}
