//! Released methods and trait implementations, as wrappers around their replacements.

use std::ops::Range;

use serde::{Serialize, Serializer};

use crate::consensus::raft::Parameters;
use crate::kinds::saga::params::{Moves, SagaStep};
use crate::luck::Sampler;
use crate::panel::StateTable;
use crate::params::{Issues, Money};
use crate::plan::{NodeSettings, Plan, ResolvedTarget, Shape};
use crate::recording::Recorder;
use crate::replay::Replay;
use crate::scenario::{Document, Node, Place, Replication};
use crate::time::Instant;
use crate::topology::{Auxiliaries, NodeShape};
use crate::traffic::{Next, Pool, PoolSettings};
use crate::transactions::saga::{Orchestrator, SagaState};
use crate::vocabulary::{BreakerState, MessageKind, Outcome, ReportName, Status};
use crate::{experiment, kinds, stores};

#[doc(hidden)]
impl Plan {
    #[deprecated = "use `experiment::plan`"]
    pub fn of(document: &Document) -> Result<Self, Issues> {
        experiment::plan(document)
    }

    #[deprecated = "use `nodes_with::<raft::Parameters>`"]
    pub fn raft_groups(&self) -> impl Iterator<Item = &NodeShape> {
        self.nodes_with::<Parameters>().map(|(node, _)| node)
    }
}

#[doc(hidden)]
impl Shape {
    #[deprecated = "use `load_balancers`"]
    pub fn choosers(&self) -> impl Iterator<Item = Range<u32>> {
        self.load_balancers()
    }

    #[deprecated = "use `load_balancer`"]
    pub fn chooser(&self, process: u32, route: u16) -> usize {
        self.load_balancer(process, route)
    }
}

#[doc(hidden)]
impl NodeSettings {
    #[deprecated = "use `machine_as::<raft::Parameters>`"]
    pub fn is_raft(&self) -> bool {
        self.machine_as::<Parameters>().is_some()
    }

    #[deprecated = "use the field `pool.slots`"]
    pub fn slots(&self) -> Option<u32> {
        self.pool.slots
    }

    #[deprecated = "use the field `pool.queue`"]
    pub fn queue(&self) -> Option<u32> {
        self.pool.queue
    }

    #[deprecated = "use the field `fsync`"]
    pub fn fsync(&self) -> Option<&Sampler> {
        self.fsync.as_ref()
    }
}

#[doc(hidden)]
impl NodeShape {
    #[deprecated = "use `endpoints().start`"]
    pub fn first_taker(&self) -> u32 {
        self.endpoints().start
    }

    #[deprecated = "use `endpoints().len()`"]
    pub fn takers(&self) -> u32 {
        self.endpoints().len() as u32
    }
}

fn coordinators(auxiliaries: &Auxiliaries) -> u32 {
    if auxiliaries.role == "coordinator" {
        auxiliaries.count
    } else {
        0
    }
}

#[doc(hidden)]
impl Node {
    #[deprecated = "use `kinds::of(node).hosting().processes()`"]
    pub fn replicas(&self) -> u32 {
        kinds::of(self).hosting().processes()
    }

    #[deprecated = "use `kinds::of(node).hosting().auxiliaries`"]
    pub fn coordinators(&self) -> u32 {
        coordinators(&kinds::of(self).hosting().auxiliaries)
    }

    #[deprecated = "use `kinds::of(node).hosting().zones`"]
    pub fn zones(&self) -> &[String] {
        kinds::of(self).hosting().zones
    }

    #[deprecated = "use `kinds::of(node).hosting().price`"]
    pub fn price(&self) -> Money {
        kinds::of(self).hosting().price
    }

    #[deprecated = "use the field `common.label`"]
    pub fn label(&self) -> Option<&str> {
        self.common.label.as_deref()
    }

    #[deprecated = "use the field `common.place`"]
    pub fn place(&self) -> Option<&Place> {
        self.common.place.as_ref()
    }
}

#[doc(hidden)]
impl Replication {
    #[deprecated = "use `stores::of(replication).replicas()`"]
    pub fn replicas(&self) -> u32 {
        stores::of(self).replicas()
    }

    #[deprecated = "use `stores::of(replication).auxiliaries()`"]
    pub fn coordinators(&self) -> u32 {
        coordinators(&stores::of(self).auxiliaries())
    }
}

#[doc(hidden)]
impl SagaStep {
    #[deprecated = "use `moves`"]
    pub fn is_debit(&self) -> bool {
        matches!(self.moves(), Moves::Debit)
    }
}

#[doc(hidden)]
impl Recorder {
    #[deprecated = "use `sender_of`"]
    pub fn arrival_of(&self, request: u32) -> Instant {
        self.sender_of(request).2
    }

    #[deprecated = "use `resolve_target`"]
    pub fn aimed(&mut self, target: ResolvedTarget) {
        self.resolve_target(target);
    }

    #[deprecated = "use `resolved_targets`"]
    pub fn aims(&self) -> &[ResolvedTarget] {
        self.resolved_targets()
    }
}

#[doc(hidden)]
impl Replay {
    #[deprecated = "use `state_tables`"]
    pub fn strips(&self, at: Instant, node: u32) -> Vec<StateTable> {
        self.state_tables(at, node)
    }
}

#[doc(hidden)]
impl<T> Pool<T> {
    #[deprecated = "use `next`"]
    pub fn start_next(&mut self, slots: Option<u32>) -> Option<T> {
        // A FIFO queue without CoDel ignores the time and sheds nothing.
        let fifo = PoolSettings {
            slots,
            ..PoolSettings::default()
        };
        match self.next(Instant::ZERO, &fifo)? {
            Next::Starts(request) => Some(request),
            Next::Shed(_) => None,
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

#[doc(hidden)]
impl MessageKind {
    #[deprecated = "use `is_response`"]
    pub const fn is_answer(self) -> bool {
        self.is_response()
    }
}

#[doc(hidden)]
impl ReportName {
    #[deprecated = "use `word`"]
    pub const fn label(self) -> &'static str {
        self.word()
    }
}

/// Serializes fieldless enums as their variant names in snake case, which may differ from their `word`.
macro_rules! serialize_in_snake_case {
    ($($name:ty),+) => {$(
        #[doc(hidden)]
        impl Serialize for $name {
            fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
                serializer.serialize_str(&snake_case(&format!("{self:?}")))
            }
        }
    )+};
}

serialize_in_snake_case!(BreakerState, MessageKind, Outcome, ReportName, Status);

fn snake_case(name: &str) -> String {
    let mut snake = String::new();
    for letter in name.chars() {
        if letter.is_ascii_uppercase() && !snake.is_empty() {
            snake.push('_');
        }
        snake.push(letter.to_ascii_lowercase());
    }
    snake
}
