//! Transactional databases, see [`netsplit_machines::transactions::database`].
//!
//! ```text
//! service -- transaction "pay" of row 7 --> database: statement, statement, ... commit, log
//!         <-- success, declined, conflict --
//! ```
//!
//! A message cannot carry a program, so a transaction is declared by its database and invoked by number, like a stored procedure. Think
//! time between statements is itself a statement. A transaction's effects are observed when its commit is durable, so verdicts never see
//! work that a crash undid.

mod driver;
mod observer;
pub mod params;
mod plan;
mod settings;
#[cfg(test)]
mod tests;

pub(super) use observer::DATABASES;
