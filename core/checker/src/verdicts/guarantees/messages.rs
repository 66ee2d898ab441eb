//! Verdict messages for the consistency guarantees.

use netsplit_base::sort;

use super::Guarantee;
use crate::history::{Call, Completion, History, Operation, Value};
use crate::verdicts::evidence::client;
use crate::verdicts::linearizability::failed_write;

/// The message for a passing history. Models weaker than sequential consistency skip failed compare-and-sets, so the message says so if
/// `has_failed_cas` is true.
pub(super) fn pass_message(
    history: &History,
    guarantee: Guarantee,
    has_failed_cas: bool,
) -> String {
    let explanation = match guarantee {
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
    let caveat = if has_failed_cas && guarantee != Guarantee::Sequential {
        " Failed compare-and-set operations were not checked."
    } else {
        ""
    };
    format!("{}: in {count}, {explanation}.{caveat}", guarantee.verdict(true))
}

/// Maximum number of operations named in a message.
const MAX_LISTED_OPERATIONS: usize = 10;

/// Describes a violation by listing each client's operations. The client that exposes the violation comes last.
pub(super) fn violation_message(history: &History, operations: &[usize], last: usize) -> String {
    let process = |index: &usize| &history.processes[history.operations[*index].process as usize];
    let listed_operations = &operations[operations.len().saturating_sub(MAX_LISTED_OPERATIONS)..];
    let mut clients: Vec<&String> = Vec::new();
    for client in listed_operations.iter().map(process) {
        if !clients.contains(&client) {
            clients.push(client);
        }
    }
    sort::by_key(&mut clients, |client| *client == process(&last));
    let clauses = clients.iter().map(|client_id| {
        let accesses = listed_operations.iter().filter(|index| process(index) == *client_id);
        let descriptions: Vec<String> =
            accesses.map(|index| describe_access(history, &history.operations[*index])).collect();
        let name = client(client_id);
        format!("{name} {}", descriptions.join(", then "))
    });
    let mut clauses: Vec<String> = clauses.collect();
    if let [_, .., last_clause] = &mut clauses[..] {
        last_clause.insert_str(0, "but ");
    }
    let suffix = match operations.len() {
        1 => match failed_write(history, &history.operations[last]) {
            Some(index) => format!(
                ", but the write of that value by {} (line {}) was recorded as failed",
                client(process(&index)),
                history.operations[index].source
            ),
            None => ", but no operation wrote that value".to_owned(),
        },
        2..=MAX_LISTED_OPERATIONS => String::new(),
        count => format!("; the proof involves {count} operations"),
    };
    format!("{}{suffix}.", clauses.join("; "))
}

/// Describes an operation, with its position in the file.
fn describe_access(history: &History, operation: &Operation) -> String {
    let key = &history.keys[operation.key as usize];
    let key_phrase = |preposition: &str| match key {
        Value::Nil => String::new(),
        key => format!(" {preposition} {key}"),
    };
    let action = match (&operation.call, &operation.outcome) {
        (Call::Read, Completion::Returned(value)) => {
            format!("read value {value}{}", key_phrase("from"))
        }
        (Call::Read, _) => format!("read{}", key_phrase("from")),
        (Call::Write(value) | Call::Append(value), _) => {
            format!("wrote value {value}{}", key_phrase("to"))
        }
        (call @ (Call::Acquire | Call::Release), _) => format!("{call}{}", key_phrase("of")),
        (Call::CompareAndSet { expected, .. }, Completion::Mismatch) => {
            format!("failed a compare-and-set expecting value {expected}{}", key_phrase("in"))
        }
        (Call::CompareAndSet { expected, new }, _) => {
            format!("replaced value {expected} with {new}{}", key_phrase("in"))
        }
    };
    format!("{action} (line {})", operation.source)
}
