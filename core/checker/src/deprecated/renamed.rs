//! The released names of renamed items, by the module that re-exports them.

pub(crate) mod root {
    pub use crate::CheckOutcome as Holds;
}

pub(crate) mod history {
    pub use crate::history::Timestamp as Moment;
}

pub(crate) mod history_workload {
    pub use crate::history::workload::WorkloadOperation as Step;
}

pub(crate) mod verdicts {
    pub use crate::verdicts::checker as judge;
}

pub(crate) mod verdicts_evidence {
    pub use crate::verdicts::evidence::{
        format_result as told, key_evidence as of_keys, parser_notes as remarks,
    };
}

pub(crate) mod verdicts_checker {
    pub use crate::verdicts::checker::{
        CheckOptions as Question, CheckedHistory as Judged, CheckedKeys as JudgedKeys,
        CheckedWorkload as JudgedWorkload, Checker as Judge, parse_and_check as judge,
    };
}

pub(crate) mod verdicts_workloads {
    pub use crate::verdicts::workloads::{
        CycleEdge as Link, WorkloadAnomaly as Fault, WorkloadVerdict as Judgement,
    };
}
