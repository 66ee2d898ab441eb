//! Generates a serializable list-append history as JSON Lines. Each transaction takes effect atomically.

use netsplit_base::random::Purpose;

use super::{Timing, draw};

/// The number of active keys, and the list length at which a key is retired, as in Jepsen's generator.
const KEYS: u32 = 10;
const MAX_LIST_LENGTH: usize = 32;

/// Maximum number of reads and writes in a transaction.
const MAX_OPERATIONS: u32 = 4;

/// Generates a history in which each client runs its transactions sequentially.
pub(crate) fn text(transactions: u64, clients: usize) -> Vec<u8> {
    let mut free = vec![0.0; clients];
    let mut timings: Vec<_> =
        (0..transactions).map(|ordinal| (Timing::next(ordinal, &mut free), ordinal)).collect();
    timings.sort_by(|(left, _), (right, _)| left.effect.total_cmp(&right.effect));
    let mut lists = Lists::new();
    let mut lines: Vec<_> =
        timings.iter().flat_map(|(timing, ordinal)| lists.execute(timing, *ordinal)).collect();
    lines.sort_by(|(left, _), (right, _)| left.total_cmp(right));
    let lines: Vec<_> = lines.into_iter().map(|(_, line)| line).collect();
    lines.concat().into_bytes()
}

/// The lists, each with its key.
struct Lists {
    open: Vec<(u32, Vec<u32>)>,
    keys: u32,
    elements: u32,
}

impl Lists {
    fn new() -> Self {
        let open = (0..KEYS).map(|key| (key, Vec::new())).collect();
        Self { open, keys: KEYS, elements: 0 }
    }

    /// Executes a transaction, and returns its invocation and completion lines with their times.
    fn execute(&mut self, timing: &Timing, ordinal: u64) -> [(f64, String); 2] {
        let length = 1 + draw(Purpose::Operation, ordinal).below(MAX_OPERATIONS);
        let indices =
            (0..length).map(|index| ordinal * u64::from(MAX_OPERATIONS) + u64::from(index));
        let (invoked, completed): (Vec<_>, Vec<_>) = indices.map(|index| self.step(index)).unzip();
        let line = |kind: &str, steps: &[String]| {
            let client = timing.client;
            let steps = steps.join(", ");
            format!(
                "{{\"process\": {client}, \"type\": \"{kind}\", \"f\": \"txn\", \"value\": [{steps}]}}\n"
            )
        };
        [(timing.invoked, line("invoke", &invoked)), (timing.completed, line("ok", &completed))]
    }

    /// Executes a read or an append, and returns its text in the invocation and in the completion.
    fn step(&mut self, index: u64) -> (String, String) {
        let open = draw(Purpose::Key, index).below(KEYS) as usize;
        let (key, list) = &mut self.open[open];
        if draw(Purpose::Work, index).chance(0.5) {
            return (format!("[\"r\", {key}, null]"), format!("[\"r\", {key}, {list:?}]"));
        }
        self.elements += 1;
        list.push(self.elements);
        let append = format!("[\"append\", {key}, {}]", self.elements);
        if list.len() == MAX_LIST_LENGTH {
            self.open[open] = (self.keys, Vec::new());
            self.keys += 1;
        }
        (append.clone(), append)
    }
}
