//! Notes on the behaviour of mechanisms that a run has used. Several explain a result that is better than expected, and so has no cause.

use std::collections::BTreeSet;

use netsplit_core::experiment::Run;
use netsplit_core::kernel::Effect;
use netsplit_core::observer::Facts;
use netsplit_core::params::counted;
use netsplit_core::plan::{PlannedFault, RouteSettings};
use netsplit_core::recording::{RouteWindow, What};
use netsplit_core::summary::{RouteSummary, Summary};
use netsplit_core::topology::NodeShape;
use netsplit_core::unit::Unit;
use netsplit_core::vocabulary::{Feedback, Outcome};
use serde_json::Value;

use super::elections::election_notes;
use super::notes::value;
use super::overload::{overload_notes, slowdown_note};
use super::quorums::{clock_skew_note, fresh_quorum_note, late_duplicate_note, sloppy_quorum_note};
use super::settings::relies_on_call_policies;
use super::transactions::{
    abandoned_sagas_note, lock_backlog_note, resend_note, step_timeout_note,
};

/// The notes on each route.
fn call_notes(run: &Run, effective: &Value) -> Vec<String> {
    let (topology, mut notes) = (&run.summary.topology, Vec::new());
    for ((route, totals), series) in
        topology.routes.iter().zip(&run.summary.routes).zip(&run.recording.routes)
    {
        let (callee, repeats) =
            (&topology.nodes[route.to as usize], totals.attempts.saturating_sub(totals.originals));
        let call = &effective["calls"][&route.name];
        notes.extend(retry_note(run, callee, totals, series.window, call));
        notes.extend(slowdown_note(run, callee, totals, effective));
        let caller = &topology.nodes[route.from as usize];
        // Only a client has no upstream retries that multiply its attempts.
        if caller.kind == "client" && call["hedge"].is_null() {
            notes.extend(amplification_note(totals, series.window, call));
        }
        if caller.kind == "orchestrator"
            && totals.outcomes[Outcome::Conflict as usize] > 0
            && totals.outcomes[Outcome::Timeout as usize] > 0
        {
            notes.push(format!("A step that times out keeps running at {}. Until it ends, its retry or compensation fails as `conflict`, so a retry needs a `backoff` that outlasts it.", callee.name));
        }
        if callee.kind == "orchestrator" && repeats > 0 {
            notes.push(format!(
                "{} deduplicates retries: a retry joins the transaction of its first attempt. A real orchestrator needs an idempotency key for that.",
                callee.name
            ));
        }
        if callee.kind == "orchestrator" && totals.outcomes[Outcome::Timeout as usize] > 0 {
            notes.push(format!(
                "A transaction at {} continues after its caller's timeout, so a failed request may still take effect. `wasted` does not count it.",
                callee.name
            ));
        }
    }
    let calls = run.summary.routes.iter().zip(&run.plan.settings[0].routes);
    notes.extend(calls.filter_map(|(totals, settings)| final_failure_note(totals, settings)));
    notes.extend(
        (0..topology.routes.len()).filter_map(|route| closed_breaker_note(run, route, effective)),
    );
    notes
}

pub(super) fn behaviour_notes(run: &Run, effective: &Value) -> Vec<String> {
    let mut notes = call_notes(run, effective);
    for node in &run.summary.topology.nodes {
        notes.extend(resend_note(&run.summary, node, effective));
        notes.extend(fresh_quorum_note(run, node, effective));
        notes.extend(step_timeout_note(run, node, effective));
        notes.extend(election_notes(run, node, effective));
    }
    notes.extend(
        (0..run.summary.nodes.len()).flat_map(|index| overload_notes(run, index, effective)),
    );
    notes.extend(lock_backlog_note(&run.summary, effective));
    notes.extend(no_conflict_note(&run.summary));
    notes.extend(incident_cost_note(&run.summary));
    notes.extend(clock_skew_note(run));
    notes.extend(sloppy_quorum_note(run));
    notes.extend(late_duplicate_note(run));
    notes.extend(overlapping_faults_note(&run.summary));
    notes.extend(successive_faults_note(run));
    notes.extend(pause_note(run));
    notes.extend(run.plan.faults.iter().find_map(|fault| healed_partition_note(run, fault)));
    notes.extend(abandoned_sagas_note(run));
    notes.extend(paxos_note(&run.summary, effective));
    notes.extend(round_robin_note(run, effective));
    notes
}

fn retry_note(
    run: &Run,
    callee: &NodeShape,
    totals: &RouteSummary,
    window: RouteWindow,
    call: &Value,
) -> Option<String> {
    let summary = &run.summary;
    let repeats = totals.attempts.checked_sub(totals.originals).filter(|count| *count > 0)?;
    let count = |outcome: Outcome| totals.outcomes[outcome as usize];
    let fails_fast = count(Outcome::Refused) + count(Outcome::NotLeader) > count(Outcome::Timeout);
    // While another replica is up, the choice of replica matters, and waiting does not.
    let hits_all_replicas = |fault: &PlannedFault| {
        callee.member_processes().all(|process| fault.processes.contains(&process))
    };
    let is_full_outage =
        count(Outcome::NotLeader) > 0 || run.plan.faults.iter().any(hits_all_replicas);
    let is_immediate =
        call["retry"]["attempts"].as_u64() > Some(1) && call["retry"]["backoff"] == "none";
    let consequence = if window.attempts == window.originals {
        " None of them fell in the measurement window."
    } else if fails_fast
        && is_full_outage
        && is_immediate
        && value(summary, "availability").is_some_and(|ratio| 0.0 < ratio && ratio < 1.0)
    {
        " Without `backoff`, a retry follows at once, so even a short outage can use up all attempts. To wait, add `backoff: exponential, base: 100ms` to `retry`."
    } else if 2 * repeats > totals.originals
        && value(summary, "contested") < Some(0.5)
        && summary.nodes.iter().any(|node| node.queue_mean > 1.0)
        && 2 * totals.outcomes[Outcome::Timeout as usize] > totals.attempts
    {
        " Most attempts time out, and their retries multiply the load (a retry storm), which can sustain an overload after its trigger ends."
    } else {
        ""
    };
    let [repeats, attempts] =
        [repeats, totals.attempts].map(|count| Unit::Count.print(count as f64));
    Some(format!(
        "On {}, {repeats} of {attempts} attempts came from retries or hedges, there or upstream.{consequence}",
        totals.route
    ))
}

/// Names the failures that a call with retries does not retry.
fn final_failure_note(totals: &RouteSummary, settings: &RouteSettings) -> Option<String> {
    let counts = Outcome::ALL.iter().zip(&totals.outcomes);
    let failures = counts.filter(|(outcome, count)| {
        **count > 0
            && !outcome.is_success()
            && !matches!(outcome, Outcome::Cancelled | Outcome::Declined)
    });
    let (outcome, count) = failures
        .filter(|(outcome, _)| {
            !settings.retried.contain(**outcome) && **outcome != Outcome::NotLeader
        })
        .max_by_key(|(_, count)| **count)?;
    let rule = if *outcome == Outcome::Compensated {
        "It is the saga's final result, which `retry.on` cannot include."
    } else {
        "A call retries only the failures in its `retry.on`."
    };
    (settings.retry.attempts > 1).then(|| {
        format!(
            "On {}, {} ended as `{}`, which is not retried. {rule}",
            totals.route,
            counted(count, "attempt"),
            outcome.word()
        )
    })
}

/// Explains why a circuit breaker that counts consecutive failures never opened.
fn closed_breaker_note(run: &Run, route: usize, effective: &Value) -> Option<String> {
    let totals = &run.summary.routes[route];
    let breaker = &effective["calls"][&totals.route]["breaker"];
    let counts_only_failures =
        breaker["enabled"] == true && breaker["rate"].is_null() && breaker["slow"].is_null();
    let threshold = breaker["failures"]
        .as_u64()
        .filter(|_| counts_only_failures && run.recording.sampled == 0)?;
    let calls = run.recording.guarded.iter().filter(|call| usize::from(call.asked.route) == route);
    let mut results: Vec<_> =
        calls.filter_map(|call| Some((call.asked.process, call.told?))).collect();
    results.sort_by_key(|(caller, result)| (*caller, result.turn));
    let by_caller = results.chunk_by(|(left, _), (right, _)| left == right);
    let streaks = by_caller
        .flat_map(|results| results.split(|(_, result)| result.shows == Feedback::Success));
    let longest = streaks
        .map(|streak| {
            streak.iter().filter(|(_, result)| result.shows == Feedback::Failure).count() as u64
        })
        .max()?;
    ((1..threshold).contains(&longest) && totals.outcomes[Outcome::BreakerOpen as usize] == 0).then(|| format!(
        "The circuit breaker of {} stays closed: it needs {threshold} consecutive failures, and sees at most {longest}. It covers all replicas of the callee, so any success resets the count. \
         `outlier_detection` acts on each replica.",
        totals.route
    ))
}

fn no_conflict_note(summary: &Summary) -> Option<String> {
    (value(summary, "conflicts") == Some(0.0)).then(|| "No measured writes to the same key were concurrent. To test conflict resolution, use fewer `keys`, a replication `lag` or a partition.".to_owned())
}

fn incident_cost_note(summary: &Summary) -> Option<String> {
    (value(summary, "incident_cost") > Some(0.0)).then(|| "`incident_cost` is the extra failures divided by the request rate, so random arrivals can put it above or below the fault's duration.".to_owned())
}

/// Explains an amplification that exceeds a call's limit of attempts in the measurement window, but not over the whole run.
fn amplification_note(totals: &RouteSummary, window: RouteWindow, call: &Value) -> Option<String> {
    let limit = call["retry"]["attempts"].as_u64().filter(|_| window.originals > 0)?;
    (window.attempts > limit * window.originals && totals.attempts <= limit * totals.originals).then(|| format!(
        "On {}, `amplification` exceeds {limit} only in the measurement window, which includes the retries of earlier requests. Over the whole run it is {:.2}.",
        totals.route,
        totals.attempts as f64 / totals.originals as f64
    ))
}

fn overlapping_faults_note(summary: &Summary) -> Option<String> {
    let has_overlap = summary.faults.iter().enumerate().any(|(index, fault)| {
        summary.faults[..index]
            .iter()
            .any(|other| fault.from.max(other.from) < fault.to.min(other.to))
    });
    (has_overlap && value(summary, "availability") < Some(1.0)).then(|| "Each failed request has one cause, so a fault early on its path can mask a simultaneous fault later on it.".to_owned())
}

/// Counts the failed requests that lasted from one fault into the next.
fn successive_faults_note(run: &Run) -> Option<String> {
    let faults = || run.plan.faults.iter().filter(|fault| fault.does_something());
    let count = Facts::new(&run.plan, &run.recording)
        .measured()
        .iter()
        .filter(|request| {
            let ends = faults().map(|fault| fault.to).filter(|end| request.arrived < *end);
            request.outcome.is_some()
                && !request.is_success()
                && ends.min().is_some_and(|end| {
                    faults().any(|fault| (end..request.completed).contains(&fault.from))
                })
        })
        .count();
    (count > 0 && run.recording.sampled == 0).then(|| format!(
        "{} lasted from one fault into the next, so an attempt and its retry can meet different faults.",
        counted(count, "failed request")
    ))
}

fn pause_note(run: &Run) -> Option<String> {
    let mut faults = run.plan.faults.iter();
    faults.any(|fault| matches!(fault.effect, Some(Effect::Pause)) && fault.does_something()).then(|| "A request to a paused process enters its node only when the process resumes, so the node's queue and time exclude that wait.".to_owned())
}

/// Measures how long after a partition heals the messages of calls wait for their retransmission.
fn healed_partition_note(run: &Run, fault: &PlannedFault) -> Option<String> {
    fault.effect.filter(|effect| *effect == Effect::Cut)?;
    let (topology, mut blocked, mut last_arrival) =
        (&run.summary.topology, BTreeSet::new(), fault.to);
    let is_cut_call = |link: u32| {
        let route = &topology.routes[topology.links[link as usize].route as usize];
        let profile =
            &run.plan.settings[0].profiles[run.plan.shape.link_profiles[link as usize] as usize];
        profile.stream && relies_on_call_policies(&topology.nodes[route.from as usize])
    };
    let links: BTreeSet<_> =
        fault.links.iter().copied().filter(|link| is_cut_call(*link)).collect();
    if links.is_empty() {
        return None;
    }
    for entry in &run.recording.entries {
        match entry.what {
            What::Lost { link, request, attempt, .. }
                if (fault.from..fault.to).contains(&entry.at) && links.contains(&link) =>
            {
                blocked.insert((link, request, attempt));
            }
            What::Received { link, request, attempt, .. }
                if blocked.remove(&(link, request, attempt)) =>
            {
                last_arrival = entry.at
            }
            _ => {}
        }
    }
    (last_arrival > fault.to).then(|| format!(
        "A partition heals at {}, but messages that it blocked arrive up to {} later: as in TCP, each waits for its next retransmission, and that interval doubles from `network.retransmit`. \
         A caller without a timeout waits until then, and the causes count that wait as part of the partition.",
        Unit::Seconds.print(fault.to.as_secs()),
        Unit::Seconds.print((last_arrival - fault.to).as_secs())
    ))
}

fn paxos_note(summary: &Summary, effective: &Value) -> Option<String> {
    let mut nodes = summary.topology.nodes.iter();
    let store =
        nodes.find(|node| effective["nodes"][&node.name]["replication"]["mode"] == "paxos")?;
    let detail = match store.auxiliaries.count {
        0 => " Every replica proposes; `proposers: 1` or `mode: multi-paxos` removes the rivalry."
            .to_owned(),
        count => format!(" `cost` includes {}.", counted(count, "dedicated proposer")),
    };
    Some(format!(
        "A proposer of {} runs one ballot at a time, so a request may first wait for the previous batch. Reads and writes of all keys share one log, so proposers compete even for different keys.{detail}",
        store.name
    ))
}

/// Explains a round-robin call whose callee has a fault on some of its replicas.
fn round_robin_note(run: &Run, effective: &Value) -> Option<String> {
    let (plan, topology) = (&run.plan, &run.summary.topology);
    let mut routes = topology.routes.iter().zip(&run.summary.routes);
    // Only an immediate retry takes the very next turn.
    let has_retries = |totals: &RouteSummary| {
        let retry = &effective["calls"][&totals.route]["retry"];
        totals.outcomes[Outcome::Refused as usize] > totals.outcomes[Outcome::Timeout as usize]
            && retry["attempts"].as_u64() > Some(1)
            && retry["backoff"] == "none"
            && retry["host"] != "same"
    };
    let (route, totals) = routes.find(|(route, totals)| {
        let (call, callee) = (&effective["calls"][&route.name], &topology.nodes[route.to as usize]);
        let hits_some_replicas = |fault: &PlannedFault| {
            let hit_count = callee
                .endpoints()
                .filter(|replica| fault.processes.contains(&(callee.first + replica)))
                .count();
            fault.does_something() && (1..callee.endpoints().len()).contains(&hit_count)
        };
        let is_blind = ["health_check", "eject", "discovery", "dns", "reconnect"]
            .iter()
            .all(|key| call[key].is_null());
        let has_failures = [Outcome::Refused, Outcome::Timeout]
            .iter()
            .any(|outcome| totals.outcomes[*outcome as usize] > 0);
        (has_retries(totals) || is_blind && has_failures)
            && matches!(callee.kind.as_str(), "service" | "store" | "balancer" | "database")
            && topology.nodes[route.from as usize].kind != "broker"
            && (call.is_null() || call["balance"] == "round-robin")
            && call["connections"].is_null()
            && !plan.shape.traits[route.to as usize].is_led
            && plan.led_stores().all(|(store, _)| store.name != callee.name)
            && plan.faults.iter().any(hits_some_replicas)
    })?;
    if !has_retries(totals) {
        return Some(format!(
            "On {}, round robin without `health_check` or `outlier_detection` keeps sending a faulty replica its share of the requests.",
            route.name
        ));
    }
    Some(format!(
        "On {}, a retry takes a turn of the round robin, which spreads attempts evenly, not requests. \
         For example, with one of three replicas down, every second request retries; with two of three down and two attempts, every second request fails.",
        route.name
    ))
}
