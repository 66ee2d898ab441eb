//! Accounting checks for every run: each request ends exactly once, and Little's law holds to the nanosecond.

pub mod conservation;
pub mod little;

use netsplit_engine::observer::{Observer, VerdictDefinition, always};

/// The accounting checks that apply to every run.
pub(super) const ACCOUNTING: Observer = Observer {
    verdicts: &[
        VerdictDefinition {
            id: "conservation",
            name: "Request accounting",
            applies: always,
            check: conservation::check,
        },
        VerdictDefinition {
            id: "littles-law",
            name: "Little's law",
            applies: always,
            check: little::check,
        },
    ],
    ..Observer::NONE
};

/// True for a check of the simulator rather than of the design.
pub fn is_accounting(id: &str) -> bool {
    ACCOUNTING.verdicts.iter().any(|verdict| verdict.id == id)
}
