//! A linearizable history of any length, as JSON lines.

pub(crate) mod appends;

use netsplit_base::random::{Draw, DrawKey, Entity, Purpose, Rng, Seed};

/// The timing of a client's operation, which takes effect between its invocation and its completion.
struct Timing {
    client: usize,
    invoked: f64,
    effect: f64,
    completed: f64,
}

/// A read or write of the register.
struct Operation {
    timing: Timing,
    /// The written value; `None` for a read.
    written: Option<u32>,
    /// The register's value after the operation; `None` before the first write.
    value_after: Option<u32>,
}

/// Generates a history. Each client is sequential, and the clients mostly overlap.
pub(crate) fn text(operations: u64, clients: usize) -> Vec<u8> {
    let mut free = vec![0.0; clients];
    let mut history: Vec<_> =
        (0..operations).map(|ordinal| operation(ordinal, &mut free)).collect();
    history.sort_by(|left, right| left.timing.effect.total_cmp(&right.timing.effect));
    let mut value_after = None;
    for operation in &mut history {
        value_after = operation.written.or(value_after);
        operation.value_after = value_after;
    }
    let mut lines: Vec<(f64, String)> = history.iter().flat_map(Operation::lines).collect();
    lines.sort_by(|(left, _), (right, _)| left.total_cmp(right));
    let lines: Vec<_> = lines.into_iter().map(|(_, line)| line).collect();
    lines.concat().into_bytes()
}

fn draw(purpose: Purpose, ordinal: u64) -> Draw {
    Rng::new(Seed(1)).draw(Entity::named("history"), purpose, DrawKey::ordinal(ordinal))
}

impl Timing {
    /// Schedules the next operation on the client that becomes idle first.
    fn next(ordinal: u64, free: &mut [f64]) -> Self {
        let client = (0..free.len())
            .min_by(|left, right| free[*left].total_cmp(&free[*right]))
            .unwrap_or_default();
        let invoked = free[client] + 0.2 * draw(Purpose::Think, ordinal).uniform();
        let length = draw(Purpose::Work, ordinal).uniform();
        free[client] = invoked + length;
        Self {
            client,
            invoked,
            effect: invoked + length * draw(Purpose::Latency, ordinal).uniform(),
            completed: invoked + length,
        }
    }
}

fn operation(ordinal: u64, free: &mut [f64]) -> Operation {
    let writes = draw(Purpose::Operation, ordinal).chance(0.5);
    Operation {
        timing: Timing::next(ordinal, free),
        written: writes.then(|| draw(Purpose::Key, ordinal).below(5)),
        value_after: None,
    }
}

impl Operation {
    fn lines(&self) -> [(f64, String); 2] {
        let client = self.timing.client;
        let function = if self.written.is_some() { "write" } else { "read" };
        let line = |kind: &str, value: Option<u32>| {
            let value = value.map_or("null".to_owned(), |value| value.to_string());
            format!(
                "{{\"process\": {client}, \"type\": \"{kind}\", \"f\": \"{function}\", \"value\": {value}}}\n"
            )
        };
        [
            (self.timing.invoked, line("invoke", self.written)),
            (self.timing.completed, line("ok", self.value_after)),
        ]
    }
}
