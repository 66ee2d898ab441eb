//! Histories that the real breaker generates from random calls. Each is legal, and any mutation makes it illegal.

use netsplit_base::random::{Draw, DrawKey, Entity, Purpose, Rng, Seed};
use netsplit_machines::resilience::{CircuitBreaker, State};

use super::*;

const SEEDS: u64 = 12;
const STEPS: u64 = 150;

/// Returns a plan for each kind of breaker configuration.
fn breaker_plans() -> Vec<Plan> {
    let breakers = [
        serde_json::json!({ "failures": 2, "open": "10s" }),
        serde_json::json!({ "failures": 3, "open": "5s", "probes": 2, "successes": 3 }),
        serde_json::json!({ "failures": 2, "open": "4s", "probes": 3, "successes": 2, "slow": "2s" }),
        serde_json::json!({
            "open": "8s",
            "rate": { "failures": "40%", "minimum": 3, "window": "10s" }
        }),
        serde_json::json!({
            "open": "8s",
            "slow": "2s",
            "rate": { "failures": "90%", "slow": "60%", "minimum": 4, "window": "20s" }
        }),
    ];
    breakers.iter().map(breaker_plan).collect()
}

fn draw(seed: u64, key: u64) -> Draw {
    let key = DrawKey::ordinal(key);
    Rng::new(Seed(seed)).draw(Entity::named("calls"), Purpose::Error, key)
}

impl History {
    fn record_transitions(&mut self, breaker: &mut CircuitBreaker) {
        for change in breaker.take_transitions() {
            let cause = match change.from {
                State::Open => Cause::Time,
                State::Closed | State::HalfOpen => Cause::Calls,
            };
            let to = match change.to {
                State::Closed => Closed,
                State::Open => Open,
                State::HalfOpen => HalfOpen,
            };
            self.record_transition(change.at.0 / 1_000_000_000, to, cause);
        }
    }
}

/// Generates the history of a breaker whose calls begin and end at random.
fn random_history(plan: &Plan, seed: u64) -> History {
    let settings = *plan.settings[0].routes[0].gate_as().expect("there is a breaker");
    let mut breaker = CircuitBreaker::new(settings, at(0));
    let mut history = History::default();
    let mut in_flight = Vec::new();
    let mut now = 0;
    for step in 0..STEPS {
        let first_draw = draw(seed, 2 * step);
        let second_draw = draw(seed, 2 * step + 1);
        now += u64::from(first_draw.below(3));
        if in_flight.is_empty() || first_draw.second() < 0.5 {
            let permit = breaker.allow(at(now));
            history.record_transitions(&mut breaker);
            let call = history.begin_call(now, permit.is_ok());
            in_flight.extend(permit.ok().map(|permit| (call, permit)));
            continue;
        }
        let (call, permit) =
            in_flight.swap_remove(second_draw.below(in_flight.len() as u32) as usize);
        let success = second_draw.second() < 0.5;
        if success {
            breaker.success(at(now), permit);
        } else {
            breaker.failure(at(now), permit);
        }
        history.end_call(now, call, success);
        history.record_transitions(&mut breaker);
    }
    history
}

fn every_history() -> impl Iterator<Item = (Plan, History)> {
    let histories_for = |plan: Plan| {
        (0..SEEDS).map(move |seed| {
            let history = random_history(&plan, seed);
            (plan.clone(), history)
        })
    };
    breaker_plans().into_iter().flat_map(histories_for)
}

fn verdict_status(plan: &Plan, history: &History) -> CheckOutcome {
    check_recording(plan, &history.recording).holds
}

#[test]
fn generated_histories_are_legal() {
    let mut transition_count = 0;
    for (plan, history) in every_history() {
        let verdict = check_recording(&plan, &history.recording);
        assert_eq!(verdict.holds, CheckOutcome::Yes, "{}", verdict.says);
        transition_count += history.recording.observations.len();
    }
    assert!(transition_count > 500, "only {transition_count} changes of state");
}

#[test]
fn a_flipped_admission_is_detected() {
    for (plan, mut history) in every_history() {
        for call in 0..history.recording.guarded.len() {
            let flip_admission = |history: &mut History| {
                let admission = &mut history.recording.guarded[call].asked;
                admission.passed = !admission.passed;
            };
            flip_admission(&mut history);
            assert_eq!(verdict_status(&plan, &history), CheckOutcome::No, "call {call}");
            flip_admission(&mut history);
        }
    }
}

#[test]
fn a_missing_or_duplicate_transition_is_detected() {
    for (plan, mut history) in every_history() {
        let last_call_sequence = history.recording.guarded.last().map_or(0, |call| call.turn);
        for index in 0..history.recording.observations.len() {
            let transition = history.recording.observations.remove(index);
            let Observed::Breaker { turn, .. } = transition.what else {
                panic!("only breakers are observed here");
            };
            // A missing transition to half-open cannot be detected after the last call.
            if turn < last_call_sequence {
                assert_eq!(
                    verdict_status(&plan, &history),
                    CheckOutcome::No,
                    "without change {index}"
                );
            }
            history.recording.observations.insert(index, transition);
            history.recording.observations.insert(index, transition);
            assert_eq!(verdict_status(&plan, &history), CheckOutcome::No, "change {index} twice");
            history.recording.observations.remove(index);
        }
    }
}
