//! Generates small random histories: valid executions with occasional corrupted outcomes.

use super::*;

/// A portable random number generator: splitmix64 (Steele, Lea and Flood 2014).
pub(super) struct Rng(u64);

impl Rng {
    pub(super) fn new(seed: u64) -> Self {
        Self(seed)
    }

    pub(super) fn next_below(&mut self, bound: u64) -> u64 {
        self.0 = self.0.wrapping_add(0x9e37_79b9_7f4a_7c15);
        let mut z = self.0;
        z = (z ^ (z >> 30)).wrapping_mul(0xbf58_476d_1ce4_e5b9);
        z = (z ^ (z >> 27)).wrapping_mul(0x94d0_49bb_1331_11eb);
        (z ^ (z >> 31)) % bound
    }

    fn one_in(&mut self, times: u64) -> bool {
        self.next_below(times) == 0
    }
}

pub(super) fn options(rng: &mut Rng) -> Options {
    let models = [Model::Register, Model::CasRegister, Model::KeyValue];
    let model = models[rng.next_below(3) as usize];
    Options {
        model,
        initial: if rng.one_in(2) { Value::Nil } else { random_value(rng, model) },
        nil: if rng.one_in(3) { Nil::Unknown } else { Nil::Absent },
        failed_cas: if rng.one_in(3) { FailedCas::NoEffect } else { FailedCas::Observed },
        ..Options::default()
    }
}

pub(super) fn random_value(rng: &mut Rng, model: Model) -> Value {
    match model {
        Model::KeyValue => {
            Value::Text(["a", "b", "ab", "ba"][rng.next_below(4) as usize].to_owned())
        }
        _ => Value::Int(rng.next_below(3).cast_signed()),
    }
}

/// Generates a history of two to eight operations by three sequential clients.
pub(super) fn history(rng: &mut Rng, options: &Options) -> History {
    let operation_count = 2 + rng.next_below(7);
    let mut free_at = [0; 3];
    let mut schedule = Vec::new();
    for _ in 0..operation_count {
        let process = rng.next_below(3) as usize;
        let invoked_at = free_at[process] + rng.next_below(4);
        let completed_at = invoked_at + rng.next_below(6);
        free_at[process] = completed_at;
        let effect_time = invoked_at + rng.next_below(completed_at - invoked_at + 1);
        let is_indeterminate = rng.one_in(4);
        let effect_time =
            if is_indeterminate { invoked_at + rng.next_below(20) } else { effect_time };
        schedule.push((
            effect_time,
            is_indeterminate,
            operation(
                process as u32,
                random_call(rng, options.model),
                invoked_at,
                completed_at,
                Completion::Done,
            ),
        ));
    }
    schedule.sort_by_key(|(effect_time, ..)| *effect_time);
    let mut state = options.initial.clone();
    for (_, is_indeterminate, operation) in &mut schedule {
        if *is_indeterminate && rng.one_in(2) {
            operation.outcome = Completion::Unknown;
            continue;
        }
        let (next, outcome) = brute::apply(&state, &operation.call);
        state = next;
        operation.outcome = if *is_indeterminate { Completion::Unknown } else { outcome };
        if rng.one_in(8) {
            corrupt_outcome(rng, options.model, operation);
        }
    }
    let mut operations: Vec<_> = schedule.into_iter().map(|(.., operation)| operation).collect();
    operations.sort_by_key(|operation| (operation.invoked, operation.completed));
    super::single_key_history(operations)
}

fn random_call(rng: &mut Rng, model: Model) -> Call {
    let argument = random_value(rng, model);
    let new_value = random_value(rng, model);
    match (model, rng.next_below(4)) {
        (Model::Mutex, 0 | 1) => Call::Acquire,
        (Model::Mutex, _) => Call::Release,
        (_, 0 | 1) => Call::Read,
        (Model::CasRegister, 2) => Call::CompareAndSet { expected: argument, new: new_value },
        (Model::KeyValue, 2) => Call::Append(argument),
        _ => Call::Write(argument),
    }
}

fn corrupt_outcome(rng: &mut Rng, model: Model, operation: &mut Operation) {
    operation.outcome = match operation.outcome.clone() {
        Completion::Returned(_) if rng.one_in(4) => Completion::Returned(Value::Nil),
        Completion::Returned(_) => Completion::Returned(random_value(rng, model)),
        Completion::Mismatch => Completion::Done,
        Completion::Failed if model == Model::Mutex => Completion::Done,
        Completion::Done if matches!(operation.call, Call::CompareAndSet { .. }) => {
            Completion::Mismatch
        }
        Completion::Done if rng.one_in(2) => Completion::Failed,
        other => other,
    };
}
