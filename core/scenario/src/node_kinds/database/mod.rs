//! Databases: plain reads and writes, with replication, transactions, idempotency keys, an outbox and two-phase commit as options.
//!
//! A database that uses only replication runs exactly as a [`store`](super::store). Every other option is a layer over the commit path in
//! `driver`. For isolation levels, see [`netsplit_machines::transactions::database`].
//!
//! ```text
//! service -- transaction "pay" of row 7 --> database: statement, statement, ... commit, log
//!         <-- success, declined, conflict --
//! ```
//!
//! A message cannot carry a program, so a transaction is declared by its database and invoked by number, like a stored procedure. Think
//! time between statements is itself a statement. A transaction's effects are observed when its commit is durable, so verdicts never see
//! work that a crash undid.

mod check;
pub mod driver;
pub mod observer;
pub mod params;
mod plan;
mod settings;

use netsplit_engine::plan::{NodeSettings, Plan};
use netsplit_machines::transactions::database::Isolation;

pub(crate) use observer::read_skew::split_read;
pub(super) use observer::{DATABASES, surviving_commits, surviving_writes};
pub(super) use settings::{nodes_with_rows, outboxes};

/// True for a database with serializable snapshot isolation, which real databases implement with predicate locks.
pub(crate) fn needs_predicate_locks(node: &NodeSettings) -> bool {
    node.machine_as::<settings::Settings>()
        .is_some_and(|database| database.isolation == Isolation::SerializableSnapshot)
}

/// True for a database that an orchestrator calls.
pub(crate) fn has_coordinators(node: &NodeSettings) -> bool {
    node.machine_as::<settings::Settings>()
        .is_some_and(|database| !database.coordinators.is_empty())
}

/// True for a database with transactions, which lock rows.
pub(crate) fn locks_rows(node: &NodeSettings) -> bool {
    node.machine_as::<settings::Settings>()
        .is_some_and(|database| !database.transactions.is_empty())
}

/// True if two transactions of a database leave the same row in either order, as increments do.
pub(super) fn transactions_commute(node: &NodeSettings, first: u32, second: u32) -> bool {
    node.machine_as::<settings::Settings>().is_none_or(|database| {
        database.dry_run(&[first, second]).0 == database.dry_run(&[second, first]).0
    })
}

/// True for a database whose outbox uses change data capture.
pub(crate) fn has_cdc(node: &NodeSettings) -> bool {
    let outbox = node.machine_as::<settings::Settings>().and_then(|database| database.outbox);
    outbox.is_some_and(|outbox| outbox.events_per_checkpoint.is_some())
}

/// The number of relays of an outbox that is polled; `None` for any other node.
pub(crate) fn polling_relays(node: &NodeSettings) -> Option<u16> {
    let outbox = node.machine_as::<settings::Settings>()?.outbox?;
    outbox.events_per_checkpoint.is_none().then_some(outbox.relay_count)
}

/// True for a node that keeps rows, whether plain writes or transactions change them. A router keeps none itself.
pub(super) fn is_database(plan: &Plan, node: u16) -> bool {
    let index = usize::from(node);
    crate::stores::holds_data(plan, node) && !plan.shape.traits[index].is_router
        || locks_rows(&plan.settings[0].nodes[index])
}
