//! Released names of items that have moved or been renamed. `docs/upgrading.md` lists the replacements.

pub(crate) mod renamed;

use netsplit_base::params::{Issues, Money};
use netsplit_base::topology::Auxiliaries;
use netsplit_engine::deprecated::{DocumentSource, ScenarioSource, StepCompiler};
use netsplit_engine::plan::{Catalogue, Notice, Plan, Program, Slo};
use serde_json::Value;

use crate::node_kinds::contract::Resolver;
use crate::node_kinds::saga::params::{BalanceChange, SagaStep};
use crate::scenario::extension::WholeCall;
use crate::scenario::{Call, Document, Node, Place, Replication, Scenario, Step};
use crate::{node_kinds, planner, runner, stores};

fn coordinator_count(auxiliaries: &Auxiliaries) -> u32 {
    if auxiliaries.role == "coordinator" { auxiliaries.count } else { 0 }
}

#[doc(hidden)]
impl Node {
    #[deprecated = "use `node_kinds::of(node).hosting().processes()`"]
    pub fn replicas(&self) -> u32 {
        node_kinds::of(self).hosting().processes()
    }

    #[deprecated = "use `node_kinds::of(node).hosting().auxiliaries`"]
    pub fn coordinators(&self) -> u32 {
        coordinator_count(&node_kinds::of(self).hosting().auxiliaries)
    }

    #[deprecated = "use `node_kinds::of(node).hosting().zones`"]
    pub fn zones(&self) -> &[String] {
        node_kinds::of(self).hosting().zones
    }

    #[deprecated = "use `node_kinds::of(node).hosting().price`"]
    pub fn price(&self) -> Money {
        node_kinds::of(self).hosting().price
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
        coordinator_count(&stores::of(self).auxiliaries())
    }
}

#[doc(hidden)]
impl SagaStep {
    #[deprecated = "use `moves`"]
    pub fn is_debit(&self) -> bool {
        matches!(self.moves(), BalanceChange::Debit)
    }
}

impl DocumentSource for Document {
    fn to_plan(&self) -> Result<Plan, Issues> {
        runner::plan(self)
    }
}

impl ScenarioSource for Scenario {
    fn to_plan(&self, catalogue: &Catalogue) -> Result<Plan, Issues> {
        planner::plan(self, catalogue)
    }

    fn to_goals(
        &self,
        catalogue: &Catalogue,
        notices: &mut Vec<Notice>,
    ) -> Result<Vec<(String, Slo)>, Issues> {
        planner::slos::resolve(self, catalogue, notices)
    }
}

impl StepCompiler for Resolver<'_> {
    type Step = Step;

    fn to_program(&self, steps: &[Step], writes: bool) -> Program {
        node_kinds::compile::compile(self, steps, writes)
    }
}

#[doc(hidden)]
impl Call {
    #[deprecated = "read the call as part of a `Scenario`"]
    pub fn full_form(call: &Value) -> Value {
        WholeCall::read(call, &mut Issues::default()).map_or(Value::Null, |whole| whole.write())
    }

    #[deprecated = "read the call as part of a `Scenario`"]
    pub fn read_extended(value: &Value, issues: &mut Issues) -> Option<(Self, Vec<String>)> {
        let whole = WholeCall::read(value, issues)?;
        let paths = whole.extension_paths();
        Some((whole.call, paths))
    }
}
