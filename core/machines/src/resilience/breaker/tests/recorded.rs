//! Cases recorded from three libraries: gobreaker, failsafe-go, resilience4j.

use super::*;
use serde_json::Value;

#[test]
#[ignore = "needs the shared data"]
fn shared_data_transitions_match_three_libraries() {
    let text =
        std::fs::read_to_string(crate::shared_data::path("vectors/circuit_breaker/cases.jsonl"))
            .unwrap();
    for line in text.lines().filter(|line| !line.is_empty()) {
        let case: Value = serde_json::from_str(line).expect("a case");
        let mut script = CaseReplay::new(&case);
        for step in case["steps"].as_array().expect("steps") {
            for (verb, value) in step.as_object().expect("a step") {
                script.run_step(verb, value);
            }
        }
    }
}

/// Replay of one recorded case.
struct CaseReplay {
    name: String,
    breaker: CircuitBreaker,
    now: Instant,
    held_permits: Vec<Permit>,
}

impl CaseReplay {
    fn new(case: &Value) -> Self {
        let config = &case["config"];
        let mut breaker = breaker(parse_settings(config));
        match config["start"].as_str() {
            None | Some("closed") => {}
            Some(state) => {
                assert_eq!(state, "half-open");
                breaker.force_open(START);
                breaker.force_half_open(START);
            }
        }
        let name = format!("{} {}", case["source"], case["case"]);
        Self { name, breaker, now: START, held_permits: Vec::new() }
    }

    fn run_step(&mut self, verb: &str, value: &Value) {
        let amount = value.as_u64().unwrap_or(0);
        match verb {
            "fail" => (0..amount).for_each(|_| self.record_call(true, 0)),
            "succeed" => (0..amount).for_each(|_| self.record_call(false, 0)),
            "alternate_succeed_fail" => (0..amount).for_each(|_| {
                self.record_call(false, 0);
                self.record_call(true, 0);
            }),
            "fail_taking_ms" => self.record_call(true, amount),
            "succeed_taking_ms" => self.record_call(false, amount),
            "advance_ms" => self.now += Span::from_millis(amount),
            "call_rejected" | "acquire_rejected" => {
                (0..amount)
                    .for_each(|_| assert!(self.breaker.allow(self.now).is_err(), "{}", self.name));
            }
            "acquire_ok" => (0..amount).for_each(|_| {
                let permit = self.breaker.allow(self.now).expect(&self.name);
                self.held_permits.push(permit);
            }),
            "release" => (0..amount).for_each(|_| {
                let permit = self.held_permits.pop().expect("held");
                self.breaker.release(self.now, permit);
            }),
            "force" if value == "open" => self.breaker.force_open(self.now),
            "force" if value == "half-open" => self.breaker.force_half_open(self.now),
            "expect" => self.assert_state(value),
            other => panic!("{}: no such step as {other}", self.name),
        }
    }

    /// Records a call that starts now and takes `millis`. The script's clock does not advance.
    fn record_call(&mut self, failed: bool, millis: u64) {
        let mut permit = self.breaker.allow(self.now).expect(&self.name);
        permit.issued_at = self.now;
        let end_time = self.now + Span::from_millis(millis);
        if failed {
            self.breaker.failure(end_time, permit);
        } else {
            self.breaker.success(end_time, permit);
        }
    }

    fn assert_state(&mut self, expected: &Value) {
        let state = match self.breaker.state(self.now) {
            State::Closed => "closed",
            State::Open => "open",
            State::HalfOpen => "half-open",
        };
        let counts = self.breaker.counts();
        let window = self.breaker.window();
        let percent = |rate: Option<f64>| rate.map_or(-1.0, |rate| rate * 100.0);
        for (field, value) in expected.as_object().expect("expectations") {
            let name = &self.name;
            match field.as_str() {
                "state" => assert_eq!(value, state, "{name}"),
                "counts" => assert_eq!(parse_counts(value), counts, "{name}"),
                "buffered" => assert_eq!(value, window.calls, "{name}"),
                "failed" => assert_eq!(value, window.failures, "{name}"),
                "slow" => assert_eq!(value, window.slow, "{name}"),
                "not_permitted" => assert_eq!(value, self.breaker.rejected(), "{name}"),
                "failure_rate" => {
                    assert_eq!(
                        value.as_f64(),
                        Some(percent(self.breaker.failure_rate())),
                        "{name}"
                    );
                }
                "slow_rate" => {
                    assert_eq!(value.as_f64(), Some(percent(self.breaker.slow_rate())), "{name}");
                }
                other => panic!("{name}: no such expectation as {other}"),
            }
        }
    }
}

fn parse_counts(value: &Value) -> Counts {
    let count = |name: &str| value[name].as_u64().expect("a count") as u32;
    Counts {
        requests: count("requests"),
        successes: count("successes"),
        failures: count("failures"),
        consecutive_successes: count("consec_success"),
        consecutive_failures: count("consec_failure"),
    }
}

/// Converts a recorded configuration, which uses its library's option names, to breaker settings.
fn parse_settings(config: &Value) -> BreakerSettings {
    if let Some(trip) = config["trip"].as_str() {
        return gobreaker_settings(config, trip);
    }
    if config["failure_rate_threshold_pct"].is_u64() {
        return resilience4j_settings(config);
    }
    let failure_threshold = parse_k_of_n(config["failure_threshold"].as_str().unwrap_or("1"));
    let count = failure_threshold.0;
    let window = Window::Calls(failure_threshold.1);
    let success_threshold = config["success_threshold"].as_str().map(parse_k_of_n);
    let trial = match success_threshold {
        Some((k, n)) => HalfOpenPolicy { probes: n, successes: k, failures: n - k + 1 },
        None => HalfOpenPolicy {
            probes: failure_threshold.1,
            successes: failure_threshold.1 - failure_threshold.0 + 1,
            failures: failure_threshold.0,
        },
    };
    BreakerSettings {
        trip: TripCondition::Failures { count, window },
        trial,
        ..BreakerSettings::default()
    }
}

/// Parses a threshold such as `1`, `3 consecutive` or `2 of 3` into `(k, n)`.
fn parse_k_of_n(text: &str) -> (u32, u32) {
    let numbers: Vec<u32> = text.split(' ').filter_map(|word| word.parse().ok()).collect();
    (numbers[0], *numbers.last().expect("a number"))
}

fn gobreaker_settings(config: &Value, trip: &str) -> BreakerSettings {
    let number = |name: &str| config[name].as_u64().expect("a number");
    let window = Window::Interval(Span::from_millis(1000 * number("interval_s")));
    let trip = match trip {
        "consecutive_failures>5" => TripCondition::consecutive(6),
        "requests>=3 and failures/requests>=0.6" => {
            TripCondition::Rate { failures: 600, slow: None, minimum_calls: 3, window }
        }
        other => panic!("no such trip as {other}"),
    };
    let probes = number("max_half_open_requests") as u32;
    BreakerSettings {
        trip,
        open_for: Span::from_millis(1000 * number("open_timeout_s")),
        trial: HalfOpenPolicy { probes, successes: probes, failures: 1 },
        ..BreakerSettings::default()
    }
}

fn resilience4j_settings(config: &Value) -> BreakerSettings {
    let number = |name: &str| config[name].as_u64().expect("a number") as u32;
    assert_eq!(config["window"], "time 20s");
    let percent = number("failure_rate_threshold_pct");
    let probes = number("half_open_permitted");
    let failures = (percent * probes).div_ceil(100);
    BreakerSettings {
        trip: TripCondition::Rate {
            failures: percent * 10,
            slow: Some(number("slow_call_rate_threshold_pct") * 10),
            minimum_calls: number("minimum_calls"),
            window: Window::Time(Span::from_millis(20_000)),
        },
        slow: Some(SlowCallPolicy {
            longer_than: Span::from_millis(u64::from(number("slow_call_threshold_ms"))),
            fails: false,
        }),
        open_for: Span::from_millis(1000 * u64::from(number("open_wait_s"))),
        trial: HalfOpenPolicy { probes, successes: probes - failures + 1, failures },
        ..BreakerSettings::default()
    }
}
