//! The released names of renamed items, by the module that re-exports them.

pub(crate) mod experiment {
    pub use crate::experiment::{
        Probability as Chance, Reseed as OtherLuck, TracedRerun as Inquiry, TrialId as TrialNumber,
        applicable_faults as mishaps, causality as inevitable, evaluate_recording as judge,
        latency_breakdown as why,
    };
}

pub(crate) mod experiment_causality {
    pub use crate::experiment::causality::{
        BranchPoint as Turn, CausalityAnalysis as Inquest, CausalityOptions as Extent,
    };
}

pub(crate) mod experiment_search {
    pub use crate::experiment::search::{
        Counterexample as Finding, CounterexampleReport as Told, MAX_FAULTS as MOST_FAULTS,
        SearchOptions as Bounds,
    };
}

pub(crate) mod experiment_seeds {
    pub use crate::experiment::seeds::{
        PairedComparison as Compared, RunResults as Answers, check_names as judged,
    };
}

pub(crate) mod experiment_sweep {
    pub use crate::experiment::sweep::Threshold as Limit;
}

pub(crate) mod guidance {
    pub use crate::guidance::{
        FixReport as Fixed, FixTrial as Trial, PairedRuns as Runs, affordable_seeds as affordable,
        measure_fix as worth,
    };
}

pub(crate) mod guidance_advisor {
    pub use crate::guidance::advisor::{apply_all_fixes as mend, group_by_rule as grouped};
}

pub(crate) mod validation {
    pub use crate::validation::{FormattedRow as Shown, Quantity as Magnitude};
}

pub(crate) mod views {
    pub use crate::views::{
        CausalRelation as Tie, CausalSelection as Chosen, DeliveryStatus as Fate,
        DependencyEdge as Because, LatencyBreakdown as Why, LatencyCategory as Spent,
        LatencyComponent as Part, MessageArrow as Arrow, OperationsQuery as WantedOperations,
        ProcessEvent as Happening, RequestQuery as WantedRequests, RequestSample as Groups,
        SpaceTimeQuery as WantedSpaceTime, TimeRange as Stretch, WaterfallSpan as Row,
    };
}
