//! Verdict messages for the consistency guarantees.

use netsplit_base::sort;

use super::Guarantee;
use crate::history::{Call, Completion, History, Operation, Value};
use crate::verdicts::evidence::client;
use crate::verdicts::linearizability::failed_write;

/// The message for a passing history. `is_partial` is true if it has failed compare-and-sets, which weaker models do not check.
pub(super) fn pass_message(history: &History, guarantee: Guarantee, is_partial: bool) -> String {
    let how = match guarantee {
        Guarantee::Linearizable | Guarantee::Sequential => {
            "every read is consistent with a total order that preserves each client's program order"
        }
        Guarantee::Causal => "no client observed an effect without its causes",
        Guarantee::ReadYourWrites => "no client read a value older than its own last write",
        Guarantee::MonotonicReads => "no client read a value older than its previous read",
        Guarantee::MonotonicWrites => "no client observed another client's writes out of order",
        Guarantee::WritesFollowReads => {
            "no client observed a write without the writes that its author had read"
        }
    };
    let count = match history.operations.len() {
        1 => "1 operation".to_owned(),
        count => format!("{count} operations"),
    };
    let rest = if is_partial && guarantee != Guarantee::Sequential {
        " Failed compare-and-set operations were not checked."
    } else {
        ""
    };
    format!("{}: in {count}, {how}.{rest}", guarantee.verdict(true))
}

/// Maximum number of operations named in a message.
const MAX_LISTED: usize = 10;

/// The message for a violation: the operations by client, ending with the client that exposes it.
pub(super) fn violation_message(history: &History, operations: &[usize], last: usize) -> String {
    let process = |index: &usize| &history.processes[history.operations[*index].process as usize];
    let named = &operations[operations.len().saturating_sub(MAX_LISTED)..];
    let mut clients: Vec<&String> = Vec::new();
    for client in named.iter().map(process) {
        if !clients.contains(&client) {
            clients.push(client);
        }
    }
    sort::by_key(&mut clients, |client| *client == process(&last));
    let clauses = clients.iter().map(|client_id| {
        let accesses = named.iter().filter(|index| process(index) == *client_id);
        let accesses: Vec<String> = accesses
            .map(|index| access(history, &history.operations[*index]))
            .collect();
        let name = client(client_id);
        format!("{name} {}", accesses.join(", then "))
    });
    let mut clauses: Vec<String> = clauses.collect();
    if let [_, .., shows] = &mut clauses[..] {
        shows.insert_str(0, "but ");
    }
    let end = match operations.len() {
        1 => match failed_write(history, &history.operations[last]) {
            Some(index) => format!(
                ", but the write of that value by {} (line {}) was recorded as failed",
                client(process(&index)),
                history.operations[index].source
            ),
            None => ", but no operation wrote that value".to_owned(),
        },
        2..=MAX_LISTED => String::new(),
        count => format!("; the proof involves {count} operations"),
    };
    format!("{}{end}.", clauses.join("; "))
}

/// Describes an operation, with its position in the file.
fn access(history: &History, operation: &Operation) -> String {
    let key = &history.keys[operation.key as usize];
    let of_key = |word: &str| match key {
        Value::Nil => String::new(),
        key => format!(" {word} {key}"),
    };
    let action = match (&operation.call, &operation.outcome) {
        (Call::Read, Completion::Returned(value)) => {
            format!("read value {value}{}", of_key("from"))
        }
        (Call::Read, _) => format!("read{}", of_key("from")),
        (Call::Write(value) | Call::Append(value), _) => {
            format!("wrote value {value}{}", of_key("to"))
        }
        (call @ (Call::Acquire | Call::Release), _) => format!("{call}{}", of_key("of")),
        (Call::CompareAndSet { expected, .. }, Completion::Mismatch) => {
            format!(
                "failed a compare-and-set expecting value {expected}{}",
                of_key("in")
            )
        }
        (Call::CompareAndSet { expected, new }, _) => {
            format!("replaced value {expected} with {new}{}", of_key("in"))
        }
    };
    format!("{action} (line {})", operation.source)
}
