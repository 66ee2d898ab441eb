//! Quorum reads and writes (N = 3, W = 2, R = 2) over TCP on loopback, with a thread and a log for each replica.
//!
//! One replica misses a write. A read through that replica still returns the value, and read repair then updates the replica.
//!
//! Run it with `cargo run -p netsplit-machines --features serde --example quorum`.

#[path = "io/network.rs"]
mod network;
#[path = "io/timers.rs"]
mod timers;
#[path = "io/wal.rs"]
mod wal;

use netsplit_base::time::Span;
use netsplit_machines::replication::quorum::{
    Input, Output, Quorum, QuorumMessage, QuorumReply, QuorumSettings, Versioned,
};
use network::{Caller, Peers};
use serde::{Deserialize, Serialize};
use std::path::Path;
use std::{io, thread};
use timers::{Event, Timers};
use wal::Wal;

type Result<T = ()> = std::result::Result<T, Box<dyn std::error::Error>>;

const KEY: u32 = 1;

#[derive(Serialize, Deserialize)]
enum Packet {
    Peer(u32, QuorumMessage),
    Write { key: u32, value: u32 },
    Read { key: u32 },
    ReadLocal { key: u32 },
}

#[derive(Serialize, Deserialize)]
enum LogRecord {
    /// Logged on every start. The number of these records keeps a restarted coordinator from reusing an operation's identifier.
    Started,
    Quorum(netsplit_machines::replication::quorum::Record),
}

fn recover(folder: &Path, replica_id: u32) -> Result<(Wal, Quorum<Caller>)> {
    let settings = QuorumSettings {
        // The replicas' clocks have different origins, so timestamps alone cannot order writes.
        read_before_write: true,
        timeout: Span::from_secs(20.0),
        ..QuorumSettings::default()
    };
    let (mut wal, log) = Wal::open(folder, replica_id)?;
    let mut incarnation = 0;
    let mut records = Vec::new();
    for record in log {
        match record {
            LogRecord::Started => incarnation += 1,
            LogRecord::Quorum(record) => records.push(record),
        }
    }
    wal.append(&LogRecord::Started)?;
    Ok((wal, Quorum::recover(settings, replica_id, incarnation, &records)))
}

/// Runs the event loop of one replica.
fn serve(folder: &Path, replica_id: u32) -> Result {
    let (mut wal, mut quorum) = recover(folder, replica_id)?;
    let mut timers = Timers::new();
    let mut peers = Peers::default();
    let mut out = Vec::new();
    let inbox = network::listen(folder, replica_id)?;
    quorum.start(&mut out);
    loop {
        for output in out.drain(..) {
            match output {
                Output::Persist(record) => wal.append(&LogRecord::Quorum(record))?,
                Output::Send { to, message } => {
                    peers.send(folder, to, &Packet::Peer(replica_id, message));
                }
                Output::Reply { request, answer } => request.reply(&answer),
                Output::SetTimer { timer, min, max } => timers.set(timer, min, max),
                Output::CancelTimer(timer) => timers.cancel(timer),
            }
        }
        // The clients have no sessions, so they report no previously seen version.
        let seen = 0;
        let input = match timers.wait(&inbox)? {
            Event::Timer(timer) => Input::Timer(timer),
            Event::Message((packet, request)) => match packet {
                Packet::Peer(from, message) => Input::Received { from, message },
                Packet::Write { key, value } => Input::Write { request, key, value, seen },
                Packet::Read { key } => Input::Read { request, key, seen },
                Packet::ReadLocal { key } => {
                    request.reply(&quorum.copy(key));
                    continue;
                }
            },
        };
        quorum.step(timers.now(), input, &mut out);
    }
}

/// Starts a replica, and returns its local version of the key.
fn start(folder: &Path, replica_id: u32) -> io::Result<Option<Versioned>> {
    let owned_folder = folder.to_owned();
    thread::spawn(move || serve(&owned_folder, replica_id).expect("the replica failed"));
    network::poll("a replica to start", || {
        network::call(folder, replica_id, &Packet::ReadLocal { key: KEY }).ok()
    })
}

/// Retries a request until it reaches a quorum.
fn request(folder: &Path, coordinator: u32, packet: &Packet) -> io::Result<QuorumReply> {
    network::poll("a quorum", || {
        let reply = network::call(folder, coordinator, packet).ok();
        reply.filter(|reply| !matches!(reply, QuorumReply::Unavailable { .. }))
    })
}

fn main() -> Result {
    let folder = tempfile::tempdir()?;
    let folder = folder.path();
    let key = KEY;
    let value = 42;
    start(folder, 0)?;
    start(folder, 1)?;
    let QuorumReply::Written(version) = request(folder, 0, &Packet::Write { key, value })? else {
        return Err("expected the write to be acknowledged".into());
    };
    let written_value = Versioned { version, value };
    println!("wrote {value} while replica 2 was down");

    assert_eq!(start(folder, 2)?, None);
    println!("replica 2 started without the value");

    let repaired_value: Versioned = network::poll("read repair", || {
        let reply = request(folder, 2, &Packet::Read { key }).ok()?;
        assert_eq!(reply, QuorumReply::Value(Some(written_value)));
        network::call(folder, 2, &Packet::ReadLocal { key }).ok()?
    })?;
    assert_eq!(repaired_value, written_value);
    println!("a quorum read returned {value} and repaired replica 2");
    Ok(())
}

#[test]
fn end_to_end() -> Result {
    main()
}
