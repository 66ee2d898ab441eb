//! Released paths of items that have moved or been renamed. `docs/upgrading.md` lists the replacements.
//!
//! Each module here is named after the module that re-exports it, in one hidden line. Nothing else in core may use it.
//!
//! Only aliases and wrappers produce a deprecation warning: the compiler ignores `#[deprecated]` on a re-export. Two cases
//! are re-exports nevertheless. Variants cannot be imported through a type alias (`use Holds::*`), and an alias with the name
//! of its target would be ambiguous in a program that glob-imports both modules.

mod methods;
pub mod metrics;

/// Declares deprecated type aliases. Targets are paths from the crate root.
macro_rules! aliases {
    ($($old:ident = $first:ident $(:: $rest:ident)+;)+) => {$(
        #[deprecated = concat!("use `", stringify!($first), $("::", stringify!($rest),)+ "`")]
        pub type $old = crate::$first$(::$rest)+;
    )+};
}

#[deprecated = "use `summary`"]
pub mod outcome {
    pub use crate::summary::{Better, Holds};
    pub use crate::unit::Unit;

    aliases! {
        Chart = summary::Chart;
        Curve = summary::Curve;
        Evidence = summary::Evidence;
        FaultSpan = summary::FaultSpan;
        Histogram = summary::Histogram;
        Line = summary::Line;
        Metric = summary::Metric;
        NodeSummary = summary::NodeSummary;
        ObjectiveResult = summary::ObjectiveResult;
        Outcome = summary::Summary;
        RouteSummary = summary::RouteSummary;
        Verdict = summary::Verdict;
    }
}

pub(crate) mod experiment {
    use crate::experiment::{ClaimGroup, ClaimResult, claim_results};
    use crate::params::{Field, Issues};
    use crate::scenario::{Claim, Document};

    /// Tests a claim on the seeds from 1 to `seeds`, and calls `begins` before each run.
    #[deprecated = "use `ClaimGroup` and `claim_results`"]
    pub fn check_claim(
        document: &Document,
        claim: &Claim,
        seeds: u32,
        mut begins: impl FnMut(u32),
    ) -> Result<ClaimResult, Issues> {
        let mut document = document.clone();
        document.set("claims", vec![claim.write()].into())?;
        let mut runs = Vec::new();
        for group in ClaimGroup::all(&document, |_| seeds)? {
            for seed in group.seeds() {
                begins(seed);
                runs.extend(group.run(seed));
            }
        }
        Ok(claim_results(std::slice::from_ref(claim), &runs).remove(0))
    }
}

pub(crate) mod history {
    pub use crate::history::Completion as Outcome;
}

pub(crate) mod key_value {
    pub use crate::consensus::key_value::CommandResult as Answer;
}

pub(crate) mod panel {
    aliases! {
        BandRow = panel::StateTimelineRow;
        BandSpan = panel::StateTimelineSpan;
        Bands = panel::StateTimeline;
        Strip = panel::StateTable;
        StripRow = panel::StateTableRow;
    }
}

pub(crate) mod plan {
    use crate::consensus::raft::Parameters;
    use crate::replication::quorum::QuorumSettings;

    pub use crate::kinds::saga::{OrchestratorSettings, OrderPlan, ParticipantSettings};
    pub use crate::plan::{Load as Demand, Op as StepPlan};

    aliases! {
        Aim = plan::DynamicTarget;
        Aimed = plan::ResolvedTarget;
        Kinds = plan::MessageTimes;
    }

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

pub(crate) mod quorum {
    pub use crate::replication::quorum::{QuorumMessage as Message, QuorumReply as Answer};

    aliases! {
        Settings = replication::quorum::QuorumSettings;
    }
}

pub(crate) mod raft {
    use crate::consensus::key_value::KeyValue;
    use crate::consensus::raft::RaftMessage;

    pub use crate::consensus::{ClientCommand, ClientReply as Answer};

    #[deprecated = "use `RaftMessage`, which also names the state machine"]
    pub type Message<C, S = KeyValue> = RaftMessage<C, S>;
}

pub(crate) mod recording {
    pub use crate::kinds::saga::observer::{Saga, SagaStep, sagas};
    pub use crate::replay::Replay;
    pub use crate::stores::leadership::{LogEntry, ReplicaLog};
    pub use crate::vocabulary::{
        BreakerState, Cause, MessageKind, NO_REQUEST, Observed, ReplicaRole as Standing,
        ReportName, SagaChange, Status, Verb as OperationKind, written_by,
    };

    aliases! {
        Operation = recording::ClientRequest;
    }
}

pub(crate) mod replication {
    pub use crate::replication::SingleReply as Answer;
}

pub(crate) mod resilience {
    aliases! {
        Operation = resilience::CallKind;
    }
}

pub(crate) mod saga {
    pub use crate::transactions::saga::{SagaOutcome as Outcome, SagaReply as Answer};

    aliases! {
        Settings = transactions::saga::SagaSettings;
        Standing = transactions::saga::SagaState;
    }
}

pub(crate) mod scenario {
    pub use crate::kinds::balancer::params::Balancer;
    pub use crate::kinds::client::params::Client;
    pub use crate::kinds::saga::params::{Orchestrator, Participant, SagaStep};
    pub use crate::kinds::service::params::Service;
    pub use crate::kinds::store::params::Store;
    pub use crate::policies::breaker::params::{Breaker, FailureRate};
    pub use crate::stores::quorum::params::Quorum;
    pub use crate::stores::raft::params::{Raft, Reads};
    pub use crate::stores::single::params::{Durability, Single};
}

pub(crate) mod session {
    pub use crate::panel::LogLine;
    pub use crate::session::{Request as Ask, Response as Answer};
}

pub(crate) mod traffic {
    aliases! {
        Chooser = traffic::LoadBalancer;
    }
}

pub(crate) mod verdicts {
    use crate::observer::Facts;
    use crate::plan::Plan;
    use crate::recording::Recording;
    use crate::summary::Verdict;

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
        crate::observers::check(&Facts::new(plan, recording))
    }
}
