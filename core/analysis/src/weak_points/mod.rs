//! The table of weak points: what each failure of each part does to a design, and how much load the design takes.
//!
//! This module only generates incidents. Each is an ordinary run, whose harms and cause come from `diagnosis`.
//!
//! | module | job |
//! |---|---|
//! | `incident`, `timing` | list the incidents of a design, each longer than the timers that it starts |
//! | `survey` | runs one incident against the calm run |
//! | `usage` | finds the parts that each request type and topic uses |
//! | `untested` | says why a run proves nothing |
//! | `suffering`, `cell` | rank the harms of one incident |
//! | `words` | states them |
//! | `explanation` | traces the cause of one cell |
//! | `load` | raises the load until an SLO fails |
//! | `table` | lays out finished cells, without a run |
//!
//! A [`Survey`] is shared between threads, or built once in each worker. Its cells and its load are independent calls, and keep no recording.

mod cell;
mod explanation;
mod incident;
mod load;
mod suffering;
mod survey;
mod table;
mod timing;
mod untested;
mod usage;
mod words;

pub use cell::{Cell, CellHarm, Rank, State, Weakness};
pub use explanation::Explanation;
pub use incident::{CellKey, FailureMode, Incident, Part, without_incidents};
pub use load::LoadLimit;
pub use survey::Survey;
pub use table::{Row, Table};
pub use timing::Timing;
pub use untested::Untested;
