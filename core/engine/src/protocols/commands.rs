//! Converts requests to state machine commands, and replies to outcomes, for every mode with a replicated log.

use netsplit_machines::consensus::key_value::{Command, CommandResult};
use netsplit_machines::consensus::{ClientCommand, ClientReply, CommandId, Payload};

use crate::packet::Request;
use crate::vocabulary::{Outcome, Verb};

/// Converts a request to a state machine command. Each call is its own client session, so its retries are deduplicated.
pub(super) fn command_of(request: &Request) -> ClientCommand<Command, u32> {
    let key = request.key;
    let value = request.written();
    let execute = |command| ClientCommand::Execute {
        stamp: Some(CommandId { session: request.random_key.as_u64(), sequence: 0, unanswered: 0 }),
        command,
    };
    match request.verb {
        Verb::Read => ClientCommand::Read(key),
        Verb::Write | Verb::Event => execute(Command::Write { key, value }),
        Verb::CompareAndSet => {
            execute(Command::CompareAndSet { key, expected: request.expected(), value })
        }
    }
}

/// Converts a reply to an outcome and a value. For `NotLeader` the value is the leader's index plus one, or 0 if unknown.
pub(super) fn outcome_of(reply: &ClientReply<CommandResult>) -> (Outcome, u32) {
    match reply {
        ClientReply::Done(CommandResult::Value(value)) => (Outcome::Success, value.unwrap_or(0)),
        ClientReply::Done(CommandResult::Written) => (Outcome::Success, 0),
        ClientReply::Done(CommandResult::Differs(_)) => (Outcome::Conflict, 0),
        ClientReply::NotLeader { hint } => {
            (Outcome::NotLeader, hint.map_or(0, |leader| leader + 1))
        }
        ClientReply::Deposed => (Outcome::Deposed, 0),
        ClientReply::Expired => (Outcome::Error, 0),
    }
}

/// The `(key, value)` that a log entry writes; `(0, 0)` for a no-op entry.
pub(super) fn written_key_value(payload: &Payload<Command>) -> (u32, u32) {
    match payload {
        Payload::Noop => (0, 0),
        Payload::Command {
            command: Command::Write { key, value } | Command::CompareAndSet { key, value, .. },
            ..
        } => (*key, *value),
    }
}
