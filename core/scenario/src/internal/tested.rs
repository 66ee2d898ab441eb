//! Private items that the tests in `netsplit-model` check directly. They are no API.

pub mod timelines {
    pub use crate::node_kinds::database::driver::wal::timelines::Timelines;
}

pub mod wal {
    pub use crate::node_kinds::database::driver::wal::Lsn;
}

pub mod database_fold {
    pub use crate::node_kinds::database::observer::fold::EndedTransaction;
}

pub mod isolation {
    pub use crate::node_kinds::database::observer::isolation::history;
}

pub mod conservation {
    pub use crate::evaluation::accounting::conservation::check_counts;
}

pub mod little {
    pub use crate::evaluation::accounting::little::check;
}

pub mod freshness {
    pub use crate::evaluation::stores::freshness::{Ages, POINTS, by_versions};
}

pub mod staleness {
    pub use crate::evaluation::stores::staleness::{Read, between, reads, stale_ratio};
}

pub mod linearizable {
    pub use crate::evaluation::stores::linearizable::StoresVerdict;
}

pub mod load {
    pub use crate::evaluation::stores::load::peak_concurrency;
}

pub mod rules {
    pub use crate::policies::breaker::observer::rules::check;
}

pub mod pairs {
    pub use crate::node_kinds::router::observer::cross_shard::{History, Read};
}

pub mod saga_guarantees {
    pub use crate::node_kinds::saga::observer::guarantees::{
        all_or_compensated, dollars, money_conserved, nothing_stuck,
    };
}

pub mod service_observer {
    pub use crate::node_kinds::service::observer::{Start, Starts, starts};
}

pub mod two_phase_fold {
    pub use crate::node_kinds::two_phase::observer::fold::{
        BranchSnapshot, InDoubtPeriod, Transaction,
    };
}

pub mod two_phase_guarantees {
    pub use crate::node_kinds::two_phase::observer::guarantees::is_torn;
}

pub mod invariants {
    pub use crate::stores::leadership::invariants::{
        Finding, InvariantChecker, SafetyViolation, ViolationKind,
    };
}

pub mod table {
    pub use crate::scenario::aliases::table::{KEYS, Key};
}

pub mod pattern {
    pub use crate::scenario::pattern::{Pattern, Segment, each_schema, each_value};
}

pub mod history {
    pub use crate::evaluation::stores::history::{for_checker, value};
}

pub mod breaker_observer {
    pub use crate::policies::breaker::observer::has_breakers;
}

pub mod plan {
    pub use crate::node_kinds::cache::plan::Settings;
}

/// A path with the list items named, where they have names.
pub fn by_names(document: &crate::scenario::Document, path: &str) -> String {
    document.path_with_fault_names(path)
}

pub mod confidence {
    pub use crate::evaluation::confidence::{excludes, required_sample_size, upper_bound};
}
