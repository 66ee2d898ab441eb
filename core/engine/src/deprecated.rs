//! Deprecated methods of engine types, kept for compatibility. `docs/upgrading.md` lists the replacements.
//!
//! Four methods accept types from `netsplit-model`, which this crate cannot depend on. They are generic over traits that `netsplit-model` implements.
//! Each trait is also implemented through [`Deref`], so that arguments coerce as they would for a concrete type.

pub(crate) mod extensions;
pub(crate) mod renamed;

use std::ops::{Deref, Range};

use netsplit_base::params::Issues;
use netsplit_base::random::Sampler;
use netsplit_base::time::Instant;
use netsplit_base::topology::NodeShape;
use netsplit_machines::consensus::raft::Parameters;

use serde::{Serialize, Serializer};

use crate::plan::{Catalogue, NodeSettings, Notice, Plan, Program, ResolvedTarget, Shape, Slo};
use crate::recording::Recorder;
use crate::vocabulary::{BreakerState, MessageKind, Outcome, ReportName, Status};

/// Stands in for the `Document` type of `netsplit-model`, which this crate cannot name, in deprecated methods.
pub trait DocumentSource {
    fn to_plan(&self) -> Result<Plan, Issues>;
}

impl<T: Deref<Target: DocumentSource>> DocumentSource for T {
    fn to_plan(&self) -> Result<Plan, Issues> {
        (**self).to_plan()
    }
}

/// Stands in for the `Scenario` type of `netsplit-model`, which this crate cannot name, in deprecated methods.
pub trait ScenarioSource {
    fn to_plan(&self, catalogue: &Catalogue) -> Result<Plan, Issues>;

    fn to_goals(
        &self,
        catalogue: &Catalogue,
        notices: &mut Vec<Notice>,
    ) -> Result<Vec<(String, Slo)>, Issues>;
}

impl<T: Deref<Target: ScenarioSource>> ScenarioSource for T {
    fn to_plan(&self, catalogue: &Catalogue) -> Result<Plan, Issues> {
        (**self).to_plan(catalogue)
    }

    fn to_goals(
        &self,
        catalogue: &Catalogue,
        notices: &mut Vec<Notice>,
    ) -> Result<Vec<(String, Slo)>, Issues> {
        (**self).to_goals(catalogue, notices)
    }
}

/// Stands in for the `Resolver` type of `netsplit-model`, which this crate cannot name, in deprecated methods.
pub trait StepCompiler {
    type Step;

    fn to_program(&self, steps: &[Self::Step], writes: bool) -> Program;
}

impl<T: Deref<Target: StepCompiler>> StepCompiler for T {
    type Step = <T::Target as StepCompiler>::Step;

    fn to_program(&self, steps: &[Self::Step], writes: bool) -> Program {
        (**self).to_program(steps, writes)
    }
}

#[doc(hidden)]
impl Slo {
    pub fn resolve(
        scenario: &impl ScenarioSource,
        catalogue: &Catalogue,
        notices: &mut Vec<Notice>,
    ) -> Result<Vec<(String, Self)>, Issues> {
        scenario.to_goals(catalogue, notices)
    }
}

#[doc(hidden)]
impl Program {
    pub fn compile<C: StepCompiler>(resolver: &C, steps: &[C::Step], writes: bool) -> Self {
        resolver.to_program(steps, writes)
    }
}

#[doc(hidden)]
impl Plan {
    #[deprecated = "use `experiment::plan`"]
    pub fn of(document: &impl DocumentSource) -> Result<Self, Issues> {
        document.to_plan()
    }

    pub fn new(scenario: &impl ScenarioSource, catalogue: &Catalogue) -> Result<Self, Issues> {
        scenario.to_plan(catalogue)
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
    let mut snake_name = String::new();
    for letter in name.chars() {
        if letter.is_ascii_uppercase() && !snake_name.is_empty() {
            snake_name.push('_');
        }
        snake_name.push(letter.to_ascii_lowercase());
    }
    snake_name
}

impl crate::packet::Request {
    /// The verb and value of the downstream calls that this request causes.
    #[deprecated(note = "use `forwarded`")]
    pub fn passed_on(&self) -> (crate::vocabulary::Verb, u32) {
        let (verb, payload) = self.forwarded();
        (verb, payload.pack().1)
    }
}
