//! The table of weak points: what each failure of each part does to a design, and how much load the design takes.
//!
//! This module only generates incidents. Each is an ordinary run, whose harms and cause come from `diagnosis`.
//!
//! | module | job |
//! |---|---|
//! | `incident`, `timing` | list the incidents of a design, each longer than the timers that it starts |
//! | `survey` | runs one incident against the calm run |
//! | `further_seeds` | repeats one that may harm data by chance |
//! | `tasks` | passes such runs to an executor |
//! | `usage` | finds the parts that each request type and topic uses |
//! | `untested` | says why a run proves nothing |
//! | `suffering`, `cell` | rank the harms of one incident |
//! | `words` | states them |
//! | `explanation` | traces the cause of one cell |
//! | `load`, `load_steps` | raise the load until an SLO fails |
//! | `table` | lays out finished cells, without a run |
//! | `comparison` | finds what is worse in a cell than before |
//! | `retest` | runs the same incidents on a changed design |
//! | `own_incident` | finds what a change costs under the author's own incidents |
//! | `remedies`, `changes` | get proposals from the fix search, and choose those that clear most of the table |
//!
//! A [`Survey`] is shared between threads, or built once in each worker. Its cells and its load are independent calls, and keep no recording.

mod cell;
mod changes;
mod comparison;
mod explanation;
mod further_seeds;
mod incident;
mod load;
mod load_steps;
mod own_incident;
mod remedies;
mod retest;
mod suffering;
mod survey;
mod table;
mod tasks;
mod timing;
mod untested;
mod usage;
mod words;

pub use cell::{Cell, CellHarm, Rank, State, Weakness};
pub use changes::{Change, DEFAULT_CHANGES, changes};
pub use comparison::{CellRecord, HarmRecord, Regression};
pub use explanation::Explanation;
pub(crate) use incident::incident_of;
pub use incident::{CellKey, FailureMode, Incident, Part, has_incidents, without_incidents};
pub use load::LoadLimit;
pub(crate) use retest::{cost_in_rows, worsens_cell};
pub(crate) use survey::CalmRun;
pub use survey::Survey;
pub use table::{Row, Table};
pub(crate) use tasks::SurveyTask;
pub use timing::Timing;
pub use untested::Untested;
