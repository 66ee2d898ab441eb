//! Databases: they carry out transactions, see [`netsplit_machines::transactions::database`].
//!
//! ```text
//! service -- transaction "pay" of row 7 --> database: statement, statement, ... commit, log
//!         <-- success, declined, conflict --
//! ```
//!
//! A transaction is declared by its database and sent as a whole, as a stored procedure is. Time between statements, such as
//! that of a caller who computes, is a statement of its own.

mod driver;
mod observer;
pub mod params;
mod plan;
mod settings;
#[cfg(test)]
mod tests;

pub(super) use observer::DATABASES;
