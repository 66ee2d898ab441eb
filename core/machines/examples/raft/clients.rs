//! Concurrent clients that record a history in the checker's JSON format.

use crate::server::Packet;
use crate::{NODES, network};
use netsplit_machines::consensus::key_value::{Command, CommandResult};
use netsplit_machines::consensus::{ClientCommand, ClientReply, CommandId};
use serde_json::json;
use std::path::Path;
use std::sync::mpsc::Sender;
use std::{io, thread};

const CLIENTS: u32 = 3;
const KEYS: u32 = 2;
const WRITES_PER_CLIENT: u32 = 5;

/// Runs a few clients to completion.
pub(crate) fn run(folder: &Path, history: &Sender<String>) -> io::Result<()> {
    thread::scope(|scope| {
        let spawn_client = |process| scope.spawn(move || session(folder, process, history));
        let clients: Vec<_> = (0..CLIENTS).map(spawn_client).collect();
        clients.into_iter().try_for_each(|client| client.join().expect("a client panicked"))
    })
}

/// Reads each key before overwriting it, so that a lost write shows in the history.
fn session(folder: &Path, process: u32, history: &Sender<String>) -> io::Result<()> {
    let session = fastrand::u64(..);
    let mut leader = 0;
    for write_index in 0..WRITES_PER_CLIENT {
        let key = write_index % KEYS;
        let value = fastrand::u32(..);
        let record_event = |kind: &str, function: &str, value: Option<u32>| {
            let event = json!({ "process": process, "type": kind, "f": function, "key": key, "value": value });
            history.send(format!("{event}\n")).map_err(io::Error::other)
        };

        record_event("invoke", "read", None)?;
        let CommandResult::Value(read_value) =
            execute(folder, &mut leader, ClientCommand::Read(key))?
        else {
            return Err(io::Error::other("expected a value in reply to a read"));
        };
        record_event("ok", "read", read_value)?;

        // Every retry carries the same deduplication ID (`stamp`), so the write is applied once.
        let sequence = write_index.into();
        let stamp = Some(CommandId { session, sequence, unanswered: sequence });
        let command = Command::Write { key, value };
        record_event("invoke", "write", Some(value))?;
        execute(folder, &mut leader, ClientCommand::Execute { stamp, command })?;
        record_event("ok", "write", Some(value))?;
    }
    Ok(())
}

/// Retries a request until a leader has executed it.
fn execute(
    folder: &Path,
    leader: &mut u32,
    command: ClientCommand<Command, u32>,
) -> io::Result<CommandResult> {
    let packet = Packet::Client(command);
    network::poll("a leader's reply", || {
        *leader = match network::call(folder, *leader, &packet) {
            Ok(ClientReply::Done(result)) => return Some(result),
            Ok(ClientReply::NotLeader { hint: Some(hint) }) => hint,
            Ok(_) | Err(_) => (*leader + 1) % NODES,
        };
        None
    })
}
