//! Released names of items that have moved or been renamed. `docs/upgrading.md` lists the replacements.

pub(crate) mod renamed;

use netsplit_base::time::Instant;

use crate::traffic::{Dequeued, PoolSettings, ThreadPool};
use crate::transactions::saga::{Orchestrator, SagaState};

pub(crate) mod key_value {
    pub use crate::consensus::key_value::CommandResult as Answer;
}

pub(crate) mod quorum {
    pub use crate::replication::quorum::{QuorumMessage as Message, QuorumReply as Answer};

    #[deprecated = "use `replication::quorum::QuorumSettings`"]
    pub type Settings = crate::replication::quorum::QuorumSettings;
}

pub(crate) mod raft {
    use crate::consensus::key_value::KeyValue;
    use crate::consensus::raft::RaftMessage;

    pub use crate::consensus::{ClientCommand, ClientReply as Answer};

    #[deprecated = "use `RaftMessage`, which also names the state machine"]
    pub type Message<C, S = KeyValue> = RaftMessage<C, S>;
}

pub(crate) mod replication {
    pub use crate::replication::SingleReply as Answer;
}

pub(crate) mod resilience {
    #[deprecated = "use `resilience::CallKind`"]
    pub type Operation = crate::resilience::CallKind;
}

pub(crate) mod saga {
    pub use crate::transactions::saga::{SagaOutcome as Outcome, SagaReply as Answer};

    #[deprecated = "use `transactions::saga::SagaSettings`"]
    pub type Settings = crate::transactions::saga::SagaSettings;
    #[deprecated = "use `transactions::saga::SagaState`"]
    pub type Standing = crate::transactions::saga::SagaState;
}

pub(crate) mod traffic {
    #[deprecated = "use `traffic::LoadBalancer`"]
    pub type Chooser = crate::traffic::LoadBalancer;
}

#[doc(hidden)]
impl<T> ThreadPool<T> {
    #[deprecated = "use `next`"]
    pub fn start_next(&mut self, slots: Option<u32>) -> Option<T> {
        // A FIFO queue without CoDel ignores the time and sheds nothing.
        let fifo = PoolSettings { slots, ..PoolSettings::default() };
        match self.next(Instant::ZERO, &fifo)? {
            Dequeued::Starts(request) => Some(request),
            Dequeued::Shed(_) => None,
        }
    }
}

#[doc(hidden)]
impl<C: Clone, T> Orchestrator<C, T> {
    #[deprecated = "use `state`"]
    pub fn standing(&self, saga: u64) -> SagaState {
        self.state(saga)
    }
}
