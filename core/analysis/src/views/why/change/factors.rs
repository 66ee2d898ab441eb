//! The circumstances that contribute to the main cause of one run's result.

use netsplit_engine::vocabulary::Outcome;
use netsplit_model::internal::cause::{Cause, Delay, Factor, Mechanism, Witness};

use super::super::attribution::awaited_calls;
use super::super::critical::TracedRun;
use super::super::words;
use super::Attribution;
use super::profile::Profile;
use super::tally::{CauseGrowth, CauseTotals};

impl Profile {
    /// The main cause of a metric or verdict, a factor that contributes to it, and the clause that states both.
    pub(crate) fn diagnose(&self, id: &str) -> Option<(Cause, Option<Factor>, String)> {
        let (main, clause) = self.attribution(id)?;
        let factor = self
            .duplicate_write_factor(id)
            .or_else(|| self.held_threads_factor(&main))
            .or_else(|| self.same_host_retry_factor(&main));
        Some(match factor {
            Some((factor, detail)) => (main.cause, Some(factor), format!("{clause}; {detail}")),
            None => (main.cause, None, clause),
        })
    }

    fn duplicate_write_factor(&self, id: &str) -> Option<(Factor, String)> {
        let mut verdicts = self.summary.verdicts.iter();
        let verdict = verdicts.find(|verdict| verdict.id == id && id == "linearizable")?;
        let requests = &verdict.evidence.as_ref()?.requests;
        self.duplicate_writes.iter().find_map(|part| {
            let request = part.witness.request.filter(|request| requests.contains(request))?;
            Some((
                Factor::DuplicateWrite(part.cause.place.node(&self.plan.shape)),
                format!("the write of request #{request} was sent again and executed more than once, which can undo a later write"),
            ))
        })
    }

    /// The activity outside a node that takes most of the time of its threads.
    fn held_threads_factor(&self, main: &Attribution) -> Option<(Factor, String)> {
        if !main.cause.mechanism.is_queueing() {
            return None;
        }
        let shape = &self.plan.shape;
        let node = main.cause.place.node(shape);
        let largest = |times: &[CauseTotals]| {
            let time = &times[usize::from(node)];
            time.largest_growth_since(&CauseTotals::default()).filter(|part| {
                2.0 * part.high_amount > time.total() && part.cause.place.node(shape) != node
            })
        };
        // A few stalled requests can hold every thread, and the uniform sample may miss them.
        let stall = largest(&self.stalled_thread_times).filter(|part| {
            let is_during = |witness: &&Witness| {
                self.stall_start.is_some_and(|start| {
                    (witness.at.as_secs() - start.as_secs()).abs() <= part.high_amount
                })
            };
            part.cause.mechanism.is_stall()
                && 2 * main.witnesses.iter().filter(is_during).count() > main.witnesses.len()
        });
        let single = stall.or_else(|| largest(&self.thread_times));
        let is_mixed = single.is_none();
        let holder = single.or_else(|| self.dominant_callee(node))?;
        let activity = match holder.cause.mechanism {
            _ if is_mixed => "waiting for @".to_owned(),
            Mechanism::Spent(Delay::Work | Delay::Queue) => "waiting for @".to_owned(),
            mechanism => words::activity(mechanism.delay()?),
        };
        Some((
            Factor::HeldThreads(holder.cause),
            format!("its threads spend their time {}", holder.fill_in_place(&activity, shape)),
        ))
    }

    /// The largest part of a node's thread time, if it is at a callee whose parts together take most of that time.
    fn dominant_callee(&self, node: u16) -> Option<CauseGrowth> {
        let (time, shape) = (&self.thread_times[usize::from(node)], &self.plan.shape);
        let largest = time.largest_growth_since(&CauseTotals::default())?;
        let callee = largest.cause.place.node(shape);
        (callee != node && 2.0 * time.total_at(callee, shape) > time.total()).then_some(largest)
    }

    fn same_host_retry_factor(&self, main: &Attribution) -> Option<(Factor, String)> {
        let node = main.cause.place.node(&self.plan.shape);
        let mut routes = main.witnesses.iter().filter_map(|witness| {
            let (_, route) = self
                .same_host_retries
                .iter()
                .find(|(request, _)| witness.request == Some(*request))?;
            (self.plan.shape.routes[usize::from(*route)].to == node).then_some(*route)
        });
        let route = routes.next()?;
        (2 * (routes.count() + 1) > main.witnesses.len()).then(|| {
            (
                Factor::RevisitedHost(route),
                "retries return to a replica that has already failed, although another is up"
                    .to_owned(),
            )
        })
    }
}

impl TracedRun<'_> {
    /// The route of a request's failed call that went back to a replica that was down or paused, and left a running replica untried.
    pub(super) fn same_host_retry_route(&self, request: u32) -> Option<u16> {
        let shape = &self.plan.shape;
        awaited_calls(self.request_trace(request)?).find_map(|call| {
            let route = &shape.routes[usize::from(call.route)];
            let callee = &shape.topology.nodes[usize::from(route.to)];
            let is_up = |process| self.downtime(process, call.from, call.to).0 == 0;
            let mut tried_replicas: Vec<_> =
                call.attempts.iter().filter_map(|attempt| attempt.to).collect();
            tried_replicas.dedup();
            let mut replicas = callee.first + route.endpoints.0..callee.first + route.endpoints.1;
            (call.attempts.last()?.outcome != Some(Outcome::Success)
                && (1..tried_replicas.len()).any(|index| {
                    tried_replicas[..index].contains(&tried_replicas[index])
                        && !is_up(tried_replicas[index])
                })
                && replicas.any(|process| !tried_replicas.contains(&process) && is_up(process))
                && !shape.traits[usize::from(route.to)].is_led
                && self.plan.led_stores().all(|(store, _)| store.name != callee.name))
            .then_some(call.route)
        })
    }
}
