//! The released names of renamed items, by the module that re-exports them.

pub(crate) mod root {
    pub use crate::payload_store as letters;
}

pub(crate) mod driver {
    pub use crate::driver::{
        Address as Way, CacheOperation as Deed, ConsistencyLevel as ReadPromise, FanOut as Reach,
        OutboundCall as Errand, TransactionMessages as Conversation,
    };
}

pub(crate) mod driver_replicated_log {
    pub use crate::driver::replicated_log::{
        LeadershipChange as Turn, NoopStateMachine as Nothing,
    };
}

pub(crate) mod gate {
    pub use crate::gate::{GatePermit as Ticket, Slab as Notes};
}

pub(crate) mod kernel {
    pub use crate::kernel::MessageRng as MessageLuck;
}

pub(crate) mod payload_store {
    pub use crate::payload_store::{PayloadHandle as Letter, PayloadStore as Letters};
}

pub(crate) mod observer {
    pub use crate::observer::{
        CheckResult as Judgement, DisplayPriority as Shown, EvaluationContext as Facts,
        LogFormatter as Tell, RunSnapshot as Moment, TimeAxis as Course, checked_ratio as share,
    };
}

pub(crate) mod packet {
    pub use crate::packet::{
        LogPosition as Seen, RemainingDeadline as TimeLeft, SessionToken as Token,
        TransactionCall as Order,
    };
}

pub(crate) mod plan {
    pub use crate::plan::{
        Capabilities as Traits, FaultSchedule as Turns, SizeEstimate as Expected, Slo as Goal,
        TargetKind as Hits, is_permanent as lasts,
    };
}

pub(crate) mod protocols_saga {
    pub use crate::protocols::saga::{
        BalanceChange as Moves, SagaStepPlan as OrderPlan, keyed_timers as alarms,
    };
}

pub(crate) mod saga_keyed_timers {
    pub use crate::protocols::saga::keyed_timers::KeyedTimers as Alarms;
}

pub(crate) mod saga_commands {
    pub use crate::protocols::saga::commands::PendingCommands as Unanswered;
}

pub(crate) mod saga_waiting {
    pub use crate::protocols::saga::waiting::{DeferredEffect as Waiting, split_outputs as part};
}

pub(crate) mod recording {
    pub use crate::recording::{
        BreakerAdmission as Asked, BreakerCall as Guarded, BreakerResult as Told,
        StepEvent as Stepped, TraceEvent as What,
    };
}
