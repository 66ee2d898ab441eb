//! Timing and outcomes of concurrent operations, and their EDN form.

use netsplit_tests::dice::Dice;

/// The completion type of an operation.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum Outcome {
    Ok,
    Fail,
    Info,
}

/// The process, time range and outcome of an operation. Times are unique in a history.
#[derive(Clone, Copy, Debug)]
pub(super) struct Timing {
    pub(super) process: u32,
    pub(super) invoked_at: u32,
    pub(super) completed_at: u32,
    pub(super) outcome: Outcome,
}

impl Timing {
    pub(super) fn is_ok(self) -> bool {
        self.outcome == Outcome::Ok
    }

    /// Whether this operation precedes `other` in real time. An `info` operation precedes nothing, because it may take effect at any later time.
    pub(super) fn precedes(self, other: Self) -> bool {
        self.is_ok() && self.completed_at < other.invoked_at
    }

    /// True if `reader` can have observed an effect of this operation.
    pub(super) fn may_affect(self, reader: Self) -> bool {
        self.outcome != Outcome::Fail && self.invoked_at < reader.completed_at
    }

    /// Decides whether the operation takes effect in a correct system.
    pub(super) fn takes_effect(self, rng: &mut Dice) -> bool {
        self.is_ok() || self.outcome == Outcome::Info && rng.chance(0.6)
    }

    /// Picks a random linearization point between invocation and completion.
    pub(super) fn pick_linearization_point(self, rng: &mut Dice) -> u32 {
        rng.between(self.invoked_at, self.completed_at)
    }
}

/// Schedules operations on up to four clients. As in Jepsen, a client gets a new process after `info`.
pub(super) fn random_timings(rng: &mut Dice, count: u32) -> Vec<Timing> {
    const MAX_CLIENTS: u32 = 4;
    let clients = rng.pick(&[1, 2, 2, 3, 3, MAX_CLIENTS]);
    let mut client_states: Vec<(u32, u32)> = (0..clients).map(|process| (process, 0)).collect();
    let schedule_operation = |index| {
        let (process, tick) = &mut client_states[rng.between(0, clients - 1) as usize];
        let start = *tick + rng.between(1, 6);
        *tick = start + rng.between(1, 6);
        let timing = Timing {
            process: *process,
            invoked_at: start * count + index,
            completed_at: *tick * count + index,
            outcome: match rng.between(0, 9) {
                0 => Outcome::Fail,
                1 => Outcome::Info,
                _ => Outcome::Ok,
            },
        };
        if timing.outcome == Outcome::Info {
            *process += MAX_CLIENTS;
        }
        timing
    };
    (0..count).map(schedule_operation).collect()
}

/// An operation with its values in EDN.
pub(super) struct EdnOperation {
    pub(super) timing: Timing,
    pub(super) function: &'static str,
    pub(super) argument: String,
    /// The result, printed only if the operation is `ok`. Other completions repeat the argument.
    pub(super) result: String,
}

/// Formats a history as EDN, with one event per line.
pub(super) fn to_edn(entries: impl IntoIterator<Item = EdnOperation>) -> String {
    let mut events = Vec::new();
    for entry in entries {
        let timing = entry.timing;
        let function = entry.function;
        let line = |kind: &str, value: &str| {
            let process = timing.process;
            format!("{{:process {process}, :type :{kind}, :f :{function}, :value {value}}}\n")
        };
        let completion = match timing.outcome {
            Outcome::Ok => line("ok", &entry.result),
            Outcome::Fail => line("fail", &entry.argument),
            Outcome::Info => line("info", &entry.argument),
        };
        events.push((timing.invoked_at, line("invoke", &entry.argument)));
        events.push((timing.completed_at, completion));
    }
    events.sort();
    events.into_iter().map(|(_, line)| line).collect()
}

/// Joins items with spaces.
pub(super) fn join_with_spaces<T: ToString>(items: impl IntoIterator<Item = T>) -> String {
    let items: Vec<String> = items.into_iter().map(|item| item.to_string()).collect();
    items.join(" ")
}

/// All subsets of the items.
pub(super) fn subsets<T: Copy>(items: &[T]) -> impl Iterator<Item = Vec<T>> {
    (0..1_u32 << items.len()).map(move |mask| {
        let chosen = (0..items.len()).filter(|index| mask >> index & 1 == 1);
        chosen.map(|index| items[index]).collect()
    })
}

/// True if some permutation of the items has `accepts(prefix, rest)` for each of its non-empty prefixes.
pub(super) fn any_permutation<T: Copy>(items: &[T], accepts: &impl Fn(&[T], &[T]) -> bool) -> bool {
    fn extend_prefix<T: Copy>(
        items: &mut [T],
        placed: usize,
        accepts: &impl Fn(&[T], &[T]) -> bool,
    ) -> bool {
        placed == items.len()
            || (placed..items.len()).any(|next| {
                items.swap(placed, next);
                let (prefix, rest) = items.split_at(placed + 1);
                let is_accepted =
                    accepts(prefix, rest) && extend_prefix(items, placed + 1, accepts);
                items.swap(placed, next);
                is_accepted
            })
    }
    extend_prefix(&mut items.to_vec(), 0, accepts)
}
