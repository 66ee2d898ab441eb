//! Released modules and names that have been replaced. `docs/upgrading.md` lists the replacements.
//!
//! Each crate keeps the released names of its own items in its `deprecated.rs`. The facade keeps the names that span crates: here, and as
//! hidden items of `plan`, `recording` and `verdicts`. Other modules may only re-export this one.
//!
//! Only aliases and wrappers produce a deprecation warning: the compiler ignores `#[deprecated]` on a re-export. Two cases
//! are re-exports nevertheless. Variants cannot be imported through a type alias (`use Holds::*`), and an alias with the name
//! of its target would be ambiguous in a program that glob-imports both modules.

pub mod metrics;
pub(crate) mod renamed;

#[deprecated = "use `summary`"]
pub mod outcome {
    pub use netsplit_base::summary::{CheckOutcome as Holds, Polarity as Better};
    pub use netsplit_base::unit::Unit;

    #[deprecated = "use `summary::Chart`"]
    pub type Chart = crate::summary::Chart;
    #[deprecated = "use `summary::Curve`"]
    pub type Curve = crate::summary::Curve;
    #[deprecated = "use `summary::Evidence`"]
    pub type Evidence = crate::summary::Evidence;
    #[deprecated = "use `summary::FaultSpan`"]
    pub type FaultSpan = crate::summary::FaultSpan;
    #[deprecated = "use `summary::Histogram`"]
    pub type Histogram = crate::summary::Histogram;
    #[deprecated = "use `summary::Line`"]
    pub type Line = crate::summary::Line;
    #[deprecated = "use `summary::Metric`"]
    pub type Metric = crate::summary::Metric;
    #[deprecated = "use `summary::NodeSummary`"]
    pub type NodeSummary = crate::summary::NodeSummary;
    #[deprecated = "use `summary::ObjectiveResult`"]
    pub type ObjectiveResult = crate::summary::ObjectiveResult;
    #[deprecated = "use `summary::Summary`"]
    pub type Outcome = crate::summary::Summary;
    #[deprecated = "use `summary::RouteSummary`"]
    pub type RouteSummary = crate::summary::RouteSummary;
    #[deprecated = "use `summary::Verdict`"]
    pub type Verdict = crate::summary::Verdict;
}

pub(crate) mod plan {
    pub use netsplit_model::node_kinds::saga::{
        OrchestratorSettings, ParticipantSettings, SagaStepPlan as OrderPlan,
    };
}

pub(crate) mod recording {
    pub use netsplit_model::node_kinds::saga::observer::{Saga, SagaStep, sagas};
    pub use netsplit_model::stores::leadership::{LogEntry, ReplicaLog};
}
