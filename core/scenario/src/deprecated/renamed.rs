//! The released names of renamed items, by the module that re-exports them.

pub(crate) mod node_kinds_contract {
    pub use crate::node_kinds::contract::{Guarantee as Promise, NodeContext as Site};
}

pub(crate) mod node_kinds_saga {
    pub use crate::node_kinds::saga::SagaStepPlan as OrderPlan;
}

pub(crate) mod saga_params {
    pub use crate::node_kinds::saga::params::BalanceChange as Moves;
}

pub(crate) mod runner {
    pub use crate::runner::evaluate_recording as judge;
}

pub(crate) mod scenario {
    pub use crate::scenario::{StepTarget as Shown, Widget as Editor};
}
