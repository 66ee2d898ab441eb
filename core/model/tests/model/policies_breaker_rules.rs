//! Constructed circuit breaker histories: a legal history, and one violation of each invariant.

mod generated;

use netsplit_base::summary::Holds;
use netsplit_engine::recording::{Asked, Observation, Told};
use netsplit_engine::vocabulary::{BreakerState, Feedback};
use netsplit_scenario::internal::tested::breaker_observer::has_breakers;
use netsplit_scenario::internal::tested::rules::check;

use BreakerState::{Closed, HalfOpen, Open};
use netsplit_base::time::Instant;
use netsplit_engine::observer::{Facts, Judgement};
use netsplit_engine::plan::Plan;
use netsplit_engine::recording::{Guarded, Recording};
use netsplit_engine::vocabulary::{Cause, Observed};
use netsplit_model::scenario::Document;

/// A caller whose breaker opens after two failures for ten seconds and then lets one probe pass.
fn plan(breaker: &serde_json::Value) -> Plan {
    plan_with(breaker, &serde_json::json!([]))
}

fn plan_with(breaker: &serde_json::Value, faults: &serde_json::Value) -> Plan {
    let value = serde_json::json!({
        "v": 1,
        "nodes": {
            "users": { "kind": "client" },
            "a": { "kind": "service", "handlers": { "any": [{ "work": "1ms" }] } }
        },
        "calls": { "users->a": { "breaker": breaker } },
        "workload": { "users": { "loop": "open", "to": "a", "rate": "1/s" } },
        "faults": faults
    });
    netsplit_model::runner::plan(&Document::from_value(value).unwrap()).unwrap()
}

fn judge(plan: &Plan, recording: &Recording) -> Judgement {
    check(&Facts::new(plan, recording))
}

fn default_plan() -> Plan {
    plan(&serde_json::json!({ "failures": 2, "open": "10s" }))
}

fn at(seconds: u64) -> Instant {
    Instant(seconds * 1_000_000_000)
}

/// A history builder. Each recorded event gets the next sequence number.
#[derive(Default)]
struct History {
    recording: Recording,
    turn: u32,
}

impl History {
    fn turn(&mut self) -> u32 {
        self.turn += 1;
        self.turn
    }

    fn begin_call(&mut self, seconds: u64, passed: bool) -> usize {
        let turn = self.turn();
        let asked = Asked {
            process: 1,
            route: 0,
            request: turn,
            at: at(seconds),
            local: at(seconds),
            passed,
        };
        self.recording.guarded.push(Guarded {
            asked,
            turn,
            told: None,
        });
        self.recording.guarded.len() - 1
    }

    fn end_call(&mut self, seconds: u64, call: usize, success: bool) {
        let turn = self.turn();
        self.recording.guarded[call].told = Some(Told {
            at: at(seconds),
            local: at(seconds),
            turn,
            shows: if success {
                Feedback::Success
            } else {
                Feedback::Failure
            },
        });
    }

    fn call(&mut self, seconds: u64, success: bool) {
        let call = self.begin_call(seconds, true);
        self.end_call(seconds, call, success);
    }

    fn change(&mut self, seconds: u64, to: BreakerState, cause: Cause) {
        let turn = self.turn();
        self.recording.observations.push(Observation {
            at: at(seconds),
            process: 1,
            what: Observed::Breaker {
                route: 0,
                to,
                cause,
                local: at(seconds),
                turn,
            },
        });
    }

    /// A legal history in which the breaker opened at 2 s.
    fn opened() -> Self {
        let mut history = Self::default();
        history.call(1, false);
        history.call(2, false);
        history.change(2, Open, Cause::Calls);
        history
    }

    /// A legal history in which the breaker has been half-open since 12 s.
    fn half_open() -> Self {
        let mut history = Self::opened();
        history.change(12, HalfOpen, Cause::Time);
        history
    }

    fn verdict(&self) -> Judgement {
        judge(&default_plan(), &self.recording)
    }

    fn assert_violates(&self, rule: &str) {
        let verdict = self.verdict();
        assert_eq!(verdict.holds, Holds::No, "{rule}: {}", verdict.says);
        assert!(verdict.says.contains(rule), "{rule}: {}", verdict.says);
        let evidence = verdict.evidence.expect("what is wrong is shown");
        assert_eq!(evidence.processes, [1]);
    }
}

#[test]
fn a_legal_cycle_through_all_states_passes() {
    let mut history = History::default();
    let late = history.begin_call(0, true);
    for (seconds, success) in [(1, false), (1, true), (1, false), (2, false)] {
        history.call(seconds, success);
    }
    history.change(2, Open, Cause::Calls);
    history.begin_call(5, false);
    history.end_call(6, late, true);
    history.change(12, HalfOpen, Cause::Time);
    let probe = history.begin_call(12, true);
    history.begin_call(12, false);
    history.end_call(13, probe, false);
    history.change(13, Open, Cause::Calls);
    history.change(24, HalfOpen, Cause::Time);
    history.call(24, true);
    history.change(24, Closed, Cause::Calls);
    history.call(25, false);
    history.change(26, Closed, Cause::Crash);
    history.call(27, false);
    let verdict = history.verdict();
    assert_eq!(verdict.holds, Holds::Yes, "{}", verdict.says);
    assert_eq!(
        verdict.says,
        "Every state change of the circuit breaker was valid (5 in total). Calls admitted: 7 while closed, \
         2 while half-open, none while open. Calls rejected: 2."
    );
}

#[test]
fn where_there_is_no_breaker_there_is_no_verdict() {
    assert!(!has_breakers(&plan(&serde_json::Value::Null)));
}

#[test]
fn the_breaker_must_open_exactly_at_its_threshold() {
    let mut early = History::default();
    early.call(1, false);
    early.change(1, Open, Cause::Calls);
    early.assert_violates(
        "from closed to open although the condition for that transition was not met",
    );
    let mut late = History::default();
    late.call(1, false);
    late.call(2, false);
    late.begin_call(3, true);
    late.change(3, Open, Cause::Calls);
    late.assert_violates("stayed closed when it should have become open");
    let mut never = History::default();
    never.call(1, false);
    never.call(2, false);
    never.assert_violates("stayed closed when it should have become open");
    never.call(3, true);
    never.assert_violates("stayed closed when it should have become open");
}

#[test]
fn while_open_no_call_passes_and_none_probes_early() {
    let mut leaky = History::opened();
    leaky.begin_call(3, true);
    leaky.assert_violates("admitted a call while open");
    let mut hasty = History::opened();
    hasty.change(11, HalfOpen, Cause::Time);
    hasty.assert_violates("half-open before its open duration had elapsed");
    let mut stubborn = History::opened();
    stubborn.begin_call(13, false);
    stubborn.assert_violates("rejected a call that should have been a probe");
    let mut jump = History::opened();
    jump.change(12, Closed, Cause::Time);
    jump.assert_violates(
        "from open to closed although the condition for that transition was not met",
    );
}

#[test]
fn half_open_lets_its_probes_pass_and_no_more() {
    let mut greedy = History::half_open();
    greedy.begin_call(12, true);
    greedy.begin_call(12, true);
    greedy.assert_violates("admitted more probes than its limit");
    let mut shy = History::half_open();
    shy.begin_call(12, false);
    shy.assert_violates("rejected a call that should have been a probe");
    let mut blind = History::half_open();
    blind.call(12, false);
    blind.change(12, Closed, Cause::Calls);
    blind.assert_violates(
        "from half open to closed although the condition for that transition was not met",
    );
    let mut hopeful = History::half_open();
    hopeful.begin_call(12, true);
    hopeful.change(13, Closed, Cause::Calls);
    hopeful.assert_violates(
        "from half open to closed although the condition for that transition was not met",
    );
}

#[test]
fn a_closed_breaker_admits_every_call_and_transitions_are_ordered() {
    let mut closed = History::default();
    closed.begin_call(1, false);
    closed.assert_violates("rejected a call while closed");
    let mut broken = History::default();
    broken.change(1, HalfOpen, Cause::Time);
    broken.assert_violates(
        "from closed to half open although the condition for that transition was not met",
    );
}

#[test]
fn failure_ratios_and_slow_calls_are_checked() {
    let by_share = plan(&serde_json::json!({
        "open": "10s",
        "slow": "500ms",
        "rate": { "failures": "50%", "minimum": 4, "window": "10s" }
    }));
    let mut history = History::default();
    for (seconds, success) in [(1, true), (20, true), (21, false), (22, true)] {
        history.call(seconds, success);
    }
    // Of the four calls of the last ten seconds one has failed and one was slow.
    let slow = history.begin_call(22, true);
    history.end_call(23, slow, true);
    let holds = |history: &History| judge(&by_share, &history.recording).holds;
    assert_eq!(holds(&history), Holds::No, "it had to open");
    history.change(23, Open, Cause::Calls);
    assert_eq!(holds(&history), Holds::Yes);
}

#[test]
fn changed_settings_apply_from_the_time_of_the_change() {
    let set = serde_json::json!([
        { "fault": "set", "at": "5s", "path": "calls.users->a.breaker.open", "value": "1s" }
    ]);
    let plan = plan_with(&serde_json::json!({ "failures": 2, "open": "10s" }), &set);
    for (probed, holds) in [(4, Holds::No), (5, Holds::Yes), (6, Holds::Yes)] {
        let mut history = History::opened();
        history.change(probed, HalfOpen, Cause::Time);
        let verdict = judge(&plan, &history.recording);
        assert_eq!(verdict.holds, holds, "half open at {probed} s");
    }
}
