//! Constructed circuit breaker histories: a legal history, and one violation of each invariant.

mod generated;

use netsplit_base::summary::CheckOutcome;
use netsplit_engine::recording::{BreakerAdmission, BreakerResult, Observation};
use netsplit_engine::vocabulary::{BreakerState, Feedback};
use netsplit_scenario::policies::breaker::observer::has_breakers;
use netsplit_scenario::policies::breaker::observer::rules::check;

use BreakerState::{Closed, HalfOpen, Open};
use netsplit_base::time::Instant;
use netsplit_engine::observer::{CheckResult, EvaluationContext};
use netsplit_engine::plan::Plan;
use netsplit_engine::recording::{BreakerCall, Recording};
use netsplit_engine::vocabulary::{Cause, Observed};
use netsplit_scenario::scenario::Document;

/// Builds a plan with one caller whose circuit breaker has the given settings.
fn breaker_plan(breaker: &serde_json::Value) -> Plan {
    plan_with_faults(breaker, &serde_json::json!([]))
}

fn plan_with_faults(breaker: &serde_json::Value, faults: &serde_json::Value) -> Plan {
    let scenario_json = serde_json::json!({
        "v": 1,
        "nodes": {
            "users": { "kind": "client" },
            "a": { "kind": "service", "handlers": { "any": [{ "work": "1ms" }] } }
        },
        "calls": { "users->a": { "breaker": breaker } },
        "workload": { "users": { "loop": "open", "to": "a", "rate": "1/s" } },
        "faults": faults
    });
    netsplit_scenario::runner::plan(&Document::from_value(scenario_json).unwrap()).unwrap()
}

fn check_recording(plan: &Plan, recording: &Recording) -> CheckResult {
    check(&EvaluationContext::new(plan, recording))
}

fn default_plan() -> Plan {
    breaker_plan(&serde_json::json!({ "failures": 2, "open": "10s" }))
}

fn at(seconds: u64) -> Instant {
    Instant(seconds * 1_000_000_000)
}

/// A history builder. Each recorded event gets the next sequence number.
#[derive(Default)]
struct History {
    recording: Recording,
    sequence_number: u32,
}

impl History {
    fn next_sequence_number(&mut self) -> u32 {
        self.sequence_number += 1;
        self.sequence_number
    }

    fn begin_call(&mut self, seconds: u64, is_admitted: bool) -> usize {
        let sequence_number = self.next_sequence_number();
        let admission = BreakerAdmission {
            process: 1,
            route: 0,
            request: sequence_number,
            at: at(seconds),
            local: at(seconds),
            passed: is_admitted,
        };
        self.recording.guarded.push(BreakerCall {
            asked: admission,
            turn: sequence_number,
            told: None,
        });
        self.recording.guarded.len() - 1
    }

    fn end_call(&mut self, seconds: u64, call: usize, success: bool) {
        let sequence_number = self.next_sequence_number();
        self.recording.guarded[call].told = Some(BreakerResult {
            at: at(seconds),
            local: at(seconds),
            turn: sequence_number,
            shows: if success { Feedback::Success } else { Feedback::Failure },
        });
    }

    fn record_call(&mut self, seconds: u64, success: bool) {
        let call = self.begin_call(seconds, true);
        self.end_call(seconds, call, success);
    }

    fn record_transition(&mut self, seconds: u64, to: BreakerState, cause: Cause) {
        let sequence_number = self.next_sequence_number();
        self.recording.observations.push(Observation {
            at: at(seconds),
            process: 1,
            what: Observed::Breaker {
                route: 0,
                to,
                cause,
                local: at(seconds),
                turn: sequence_number,
            },
        });
    }

    /// A legal history in which the breaker opened at 2 s.
    fn opened() -> Self {
        let mut history = Self::default();
        history.record_call(1, false);
        history.record_call(2, false);
        history.record_transition(2, Open, Cause::Calls);
        history
    }

    /// A legal history in which the breaker has been half-open since 12 s.
    fn half_open() -> Self {
        let mut history = Self::opened();
        history.record_transition(12, HalfOpen, Cause::Time);
        history
    }

    fn verdict(&self) -> CheckResult {
        check_recording(&default_plan(), &self.recording)
    }

    fn assert_violates(&self, rule: &str) {
        let verdict = self.verdict();
        assert_eq!(verdict.holds, CheckOutcome::No, "{rule}: {}", verdict.says);
        assert!(verdict.says.contains(rule), "{rule}: {}", verdict.says);
        let evidence = verdict.evidence.expect("what is wrong is shown");
        assert_eq!(evidence.processes, [1]);
    }
}

#[test]
fn a_legal_cycle_through_all_states_passes() {
    let mut history = History::default();
    let slow_call = history.begin_call(0, true);
    for (seconds, success) in [(1, false), (1, true), (1, false), (2, false)] {
        history.record_call(seconds, success);
    }
    history.record_transition(2, Open, Cause::Calls);
    history.begin_call(5, false);
    history.end_call(6, slow_call, true);
    history.record_transition(12, HalfOpen, Cause::Time);
    let probe = history.begin_call(12, true);
    history.begin_call(12, false);
    history.end_call(13, probe, false);
    history.record_transition(13, Open, Cause::Calls);
    history.record_transition(24, HalfOpen, Cause::Time);
    history.record_call(24, true);
    history.record_transition(24, Closed, Cause::Calls);
    history.record_call(25, false);
    history.record_transition(26, Closed, Cause::Crash);
    history.record_call(27, false);
    let verdict = history.verdict();
    assert_eq!(verdict.holds, CheckOutcome::Yes, "{}", verdict.says);
    assert_eq!(
        verdict.says,
        "Every state change of the circuit breaker was valid (5 in total). Calls admitted: 7 while closed, \
         2 while half-open, none while open. Calls rejected: 2."
    );
}

#[test]
fn a_plan_without_a_breaker_has_no_verdict() {
    assert!(!has_breakers(&breaker_plan(&serde_json::Value::Null)));
}

#[test]
fn the_breaker_must_open_exactly_at_its_threshold() {
    let mut opens_early = History::default();
    opens_early.record_call(1, false);
    opens_early.record_transition(1, Open, Cause::Calls);
    opens_early.assert_violates(
        "from closed to open although the condition for that transition was not met",
    );
    let mut opens_late = History::default();
    opens_late.record_call(1, false);
    opens_late.record_call(2, false);
    opens_late.begin_call(3, true);
    opens_late.record_transition(3, Open, Cause::Calls);
    opens_late.assert_violates("stayed closed when it should have become open");
    let mut never_opens = History::default();
    never_opens.record_call(1, false);
    never_opens.record_call(2, false);
    never_opens.assert_violates("stayed closed when it should have become open");
    never_opens.record_call(3, true);
    never_opens.assert_violates("stayed closed when it should have become open");
}

#[test]
fn an_open_breaker_rejects_calls_until_it_may_probe() {
    let mut admits_while_open = History::opened();
    admits_while_open.begin_call(3, true);
    admits_while_open.assert_violates("admitted a call while open");
    let mut probes_early = History::opened();
    probes_early.record_transition(11, HalfOpen, Cause::Time);
    probes_early.assert_violates("half-open before its open duration had elapsed");
    let mut stays_open = History::opened();
    stays_open.begin_call(13, false);
    stays_open.assert_violates("rejected a call that should have been a probe");
    let mut skips_half_open = History::opened();
    skips_half_open.record_transition(12, Closed, Cause::Time);
    skips_half_open.assert_violates(
        "from open to closed although the condition for that transition was not met",
    );
}

#[test]
fn a_half_open_breaker_admits_only_its_probes() {
    let mut too_many_probes = History::half_open();
    too_many_probes.begin_call(12, true);
    too_many_probes.begin_call(12, true);
    too_many_probes.assert_violates("admitted more probes than its limit");
    let mut rejects_probe = History::half_open();
    rejects_probe.begin_call(12, false);
    rejects_probe.assert_violates("rejected a call that should have been a probe");
    let mut closes_after_failure = History::half_open();
    closes_after_failure.record_call(12, false);
    closes_after_failure.record_transition(12, Closed, Cause::Calls);
    closes_after_failure.assert_violates(
        "from half open to closed although the condition for that transition was not met",
    );
    let mut closes_before_result = History::half_open();
    closes_before_result.begin_call(12, true);
    closes_before_result.record_transition(13, Closed, Cause::Calls);
    closes_before_result.assert_violates(
        "from half open to closed although the condition for that transition was not met",
    );
}

#[test]
fn a_closed_breaker_admits_every_call_and_transitions_are_ordered() {
    let mut rejects_while_closed = History::default();
    rejects_while_closed.begin_call(1, false);
    rejects_while_closed.assert_violates("rejected a call while closed");
    let mut skips_open = History::default();
    skips_open.record_transition(1, HalfOpen, Cause::Time);
    skips_open.assert_violates(
        "from closed to half open although the condition for that transition was not met",
    );
}

#[test]
fn failure_ratios_and_slow_calls_are_checked() {
    let ratio_plan = breaker_plan(&serde_json::json!({
        "open": "10s",
        "slow": "500ms",
        "rate": { "failures": "50%", "minimum": 4, "window": "10s" }
    }));
    let mut history = History::default();
    for (seconds, success) in [(1, true), (20, true), (21, false), (22, true)] {
        history.record_call(seconds, success);
    }
    // The last ten seconds contain four calls, of which one failed and one was slow.
    let slow_call = history.begin_call(22, true);
    history.end_call(23, slow_call, true);
    let verdict_of = |history: &History| check_recording(&ratio_plan, &history.recording).holds;
    assert_eq!(verdict_of(&history), CheckOutcome::No, "it had to open");
    history.record_transition(23, Open, Cause::Calls);
    assert_eq!(verdict_of(&history), CheckOutcome::Yes);
}

#[test]
fn changed_settings_apply_from_the_time_of_the_change() {
    let setting_change = serde_json::json!([
        { "fault": "set", "at": "5s", "path": "calls.users->a.breaker.open", "value": "1s" }
    ]);
    let plan =
        plan_with_faults(&serde_json::json!({ "failures": 2, "open": "10s" }), &setting_change);
    for (probe_time, expected) in
        [(4, CheckOutcome::No), (5, CheckOutcome::Yes), (6, CheckOutcome::Yes)]
    {
        let mut history = History::opened();
        history.record_transition(probe_time, HalfOpen, Cause::Time);
        let verdict = check_recording(&plan, &history.recording);
        assert_eq!(verdict.holds, expected, "half open at {probe_time} s");
    }
}
