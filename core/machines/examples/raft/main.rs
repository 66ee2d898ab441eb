//! A key-value store of three Raft processes, with TCP on loopback and a log on disk. `server.rs` is the driver.
//!
//! The program kills the leader under load, restarts it once it needs a snapshot, and then kills and restarts all three processes.
//! Finally it checks the clients' history for linearizability.
//!
//! Run it with `cargo run -p netsplit-machines --features serde --example raft`.

#[path = "../io/child.rs"]
mod child;
mod clients;
#[path = "../io/network.rs"]
mod network;
mod server;
#[path = "../io/timers.rs"]
mod timers;
#[path = "../io/wal.rs"]
mod wal;

use netsplit_base::summary::CheckOutcome;
use netsplit_checker::verdicts::checker::{CheckOptions, check};
use server::{Packet, Status};
use std::path::{Path, PathBuf};
use std::process::{self, Child, Stdio};
use std::sync::mpsc::{self, Sender};
use std::{fs, io, thread};

type Result<T = ()> = std::result::Result<T, Box<dyn std::error::Error>>;

const NODES: u32 = 3;

fn main() -> Result {
    if let Some((folder, node_id)) = child::settings::<(PathBuf, u32)>()? {
        // Standard input closes when the parent dies, so no server outlives it.
        thread::spawn(|| {
            let _ = io::copy(&mut io::stdin(), &mut io::sink());
            process::exit(0);
        });
        return server::serve(&folder, node_id);
    }

    let folder = tempfile::tempdir()?;
    let (history, events) = mpsc::channel();
    fail_over(folder.path(), &history)?;
    restart_all(folder.path(), &history)?;

    let history: String = events.try_iter().collect();
    let report = check(history.as_bytes(), &CheckOptions::default(), None, |_| {})?;
    assert_eq!(report.judged.holds(), CheckOutcome::Yes, "{history}");
    println!("{} operations are linearizable", history.lines().count() / 2);
    Ok(())
}

fn fail_over(folder: &Path, history: &Sender<String>) -> Result {
    let mut nodes = start_all(folder)?;
    let leader = thread::scope(|scope| -> Result<u32> {
        let client_thread = scope.spawn(|| clients::run(folder, history));
        let is_busy_leader = |status: Status| status.is_leader && status.applied >= 4;
        let find_leader = || nodes.iter().position(|node| node.status().is_ok_and(is_busy_leader));
        let leader = nodes.remove(network::poll("a leader", find_leader)?).id;
        println!("killed the leader, node {leader}");
        client_thread.join().expect("a client panicked")?;
        Ok(leader)
    })?;

    // Write until both survivors have compacted an entry that the old leader lacks.
    clients::run(folder, history)?;
    let missed_index = nodes[0].status()?.applied.max(nodes[1].status()?.applied);
    network::poll("log compaction", || {
        clients::run(folder, history).ok()?;
        let has_compacted =
            |node: &Node<'_>| node.status().is_ok_and(|status| status.compacted >= missed_index);
        nodes.iter().all(has_compacted).then_some(())
    })?;

    nodes.push(Node::start(folder, leader)?);
    converge(&nodes)?;
    assert!(nodes[2].status()?.has_received_snapshot);
    println!("node {leader} restarted and installed a snapshot");
    Ok(())
}

fn restart_all(folder: &Path, history: &Sender<String>) -> Result {
    let nodes = start_all(folder)?;
    clients::run(folder, history)?;
    converge(&nodes)?;
    println!("killed all nodes, and recovered them from their logs");
    Ok(())
}

/// Waits until all replicas have applied the same entries, and compares their states.
fn converge(nodes: &[Node<'_>]) -> Result {
    let statuses = network::poll("the replicas to catch up", || {
        let statuses: Vec<_> =
            nodes.iter().map(|node| node.status().ok()).collect::<Option<_>>()?;
        statuses.iter().all(|status| status.applied == statuses[0].applied).then_some(statuses)
    })?;
    assert!(statuses.iter().all(|status| status.state == statuses[0].state));
    Ok(())
}

fn start_all(folder: &Path) -> io::Result<Vec<Node<'_>>> {
    (0..NODES).map(|id| Node::start(folder, id)).collect()
}

/// A server process. Dropping it kills the process, with `SIGKILL` on Unix.
struct Node<'a> {
    folder: &'a Path,
    id: u32,
    process: Child,
}

impl<'a> Node<'a> {
    fn start(folder: &'a Path, id: u32) -> io::Result<Self> {
        let process = child::command(&(folder, id))?.stdin(Stdio::piped()).spawn()?;
        Ok(Self { folder, id, process })
    }

    fn status(&self) -> io::Result<Status> {
        network::poll("a node's status", || {
            network::call(self.folder, self.id, &Packet::Status).ok()
        })
    }
}

impl Drop for Node<'_> {
    fn drop(&mut self) {
        // Remove the port file first, because another program may reuse the port once the process is dead.
        let _ = fs::remove_file(network::port_file(self.folder, self.id));
        let _ = self.process.kill();
        let _ = self.process.wait();
    }
}

#[test]
fn end_to_end() -> Result {
    main()
}
