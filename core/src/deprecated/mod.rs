//! Released paths of items that have moved or been renamed. `docs/upgrading.md` lists the replacements.
//!
//! Each module here is named after the module that re-exports it, in one hidden line. Nothing else in core may use it.
//!
//! Only aliases and wrappers produce a deprecation warning: the compiler ignores `#[deprecated]` on a re-export. Two cases
//! are re-exports nevertheless. Variants cannot be imported through a type alias (`use Holds::*`), and an alias with the name
//! of its target would be ambiguous in a program that glob-imports both modules.

pub mod metrics;

#[deprecated = "use `summary`"]
pub mod outcome {
    pub use netsplit_base::summary::{Better, Holds};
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

pub mod plan {
    pub use netsplit_engine::plan::*;
    pub use netsplit_model::node_kinds::contract::*;

    use netsplit_machines::consensus::raft::Parameters;
    use netsplit_machines::replication::quorum::QuorumSettings;

    pub use netsplit_engine::plan::{Load as Demand, Op as StepPlan};
    pub use netsplit_model::node_kinds::saga::{
        OrchestratorSettings, OrderPlan, ParticipantSettings,
    };

    #[deprecated = "use `plan::DynamicTarget`"]
    pub type Aim = crate::plan::DynamicTarget;
    #[deprecated = "use `plan::ResolvedTarget`"]
    pub type Aimed = crate::plan::ResolvedTarget;
    #[deprecated = "use `plan::MessageTimes`"]
    pub type Kinds = crate::plan::MessageTimes;

    #[deprecated = "use `plan::Program`"]
    pub type Handler = Vec<StepPlan>;

    /// The kind of a node. A plan does not contain it.
    #[deprecated = "use `Shape::traits` or `NodeShape::kind`"]
    #[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
    pub enum Role {
        Client,
        Balancer,
        Service,
        Store,
        Orchestrator,
        Participant,
    }

    /// The replication mode of a store. A plan does not contain it.
    #[deprecated = "use `NodeSettings::machine_as`"]
    #[derive(Clone, Copy, PartialEq, Eq, Debug)]
    pub enum ReplicationSettings {
        Single { durable: bool },
        Raft(Parameters),
        Quorum(QuorumSettings),
    }
}

pub mod recording {
    pub use netsplit_engine::recording::*;

    pub use netsplit_engine::vocabulary::{
        BreakerState, Cause, MessageKind, NO_REQUEST, Observed, ReplicaRole as Standing,
        ReportName, SagaChange, Status, Verb as OperationKind, written_by,
    };
    pub use netsplit_model::node_kinds::saga::observer::{Saga, SagaStep, sagas};
    pub use netsplit_model::replay::Replay;
    pub use netsplit_model::stores::leadership::{LogEntry, ReplicaLog};

    #[deprecated = "use `recording::ClientRequest`"]
    pub type Operation = crate::recording::ClientRequest;
}

pub(crate) mod session {
    pub use crate::session::{Request as Ask, Response as Answer};
    pub use netsplit_base::panel::LogLine;
}

pub mod verdicts {
    pub use netsplit_checker::verdicts::*;

    use netsplit_base::summary::Verdict;
    use netsplit_engine::observer::Facts;
    use netsplit_engine::plan::Plan;
    use netsplit_engine::recording::Recording;

    /// The verdicts of the first release.
    #[deprecated = "use `observers::verdicts`, which lists all"]
    pub const IDS: [&str; 11] = [
        "linearizable",
        "election-safety",
        "log-matching",
        "leader-completeness",
        "state-machine-safety",
        "all-or-compensated",
        "money-conserved",
        "nothing-stuck",
        "breaker-legal",
        "conservation",
        "littles-law",
    ];

    #[deprecated = "use `observers::check`"]
    pub fn verdicts(plan: &Plan, recording: &Recording) -> Vec<Verdict> {
        netsplit_model::evaluation::check(&Facts::new(plan, recording))
    }
}
