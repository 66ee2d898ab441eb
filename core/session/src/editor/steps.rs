//! Orders, names and compensates the steps of a saga.

use netsplit_base::params::{Field, Issues};
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

use super::{DraftDesign, edit_error};

/// One of the two calls of a step.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub enum StepCall {
    /// The step itself.
    Action,
    /// Its compensation.
    Undo,
}

impl StepCall {
    /// The keys of its callee and of its endpoint.
    pub(super) fn keys(self) -> [&'static str; 2] {
        match self {
            Self::Action => ["call", "endpoint"],
            Self::Undo => ["compensate", "compensate_endpoint"],
        }
    }
}

impl DraftDesign {
    fn step_mut(&mut self, saga: &str, index: u32) -> Result<&mut Value, Issues> {
        let step = self.value["nodes"][saga]["steps"].get_mut(index as usize);
        step.ok_or_else(|| edit_error("this step no longer exists"))
    }

    pub(super) fn swap_steps(mut self, saga: &str, index: u32) -> Result<Self, Issues> {
        let first = self.step_mut(saga, index)?.take();
        let second = std::mem::replace(self.step_mut(saga, index + 1)?, first);
        *self.step_mut(saga, index)? = second;
        Ok(self)
    }

    /// A new compensation calls the step's own service. If the step names its endpoint, the compensation gets one too.
    pub(super) fn toggle_undo(mut self, saga: &str, index: u32) -> Result<Self, Issues> {
        let step = self.step_mut(saga, index)?;
        if step["compensate"].is_string() {
            for key in StepCall::Undo.keys() {
                step.as_object_mut().map(|fields| fields.remove(key));
            }
            return Ok(self);
        }
        step["compensate"] = step["call"].clone();
        let name = step["endpoint"].as_str().map(|action| format!("cancel-{action}"));
        self.name_endpoint(saga, index, StepCall::Undo, &name.unwrap_or_default())
    }

    /// Sets an endpoint, or removes it if the name is empty. A service that lacks the endpoint gets a copy of the handler that has served the call.
    pub(super) fn name_endpoint(
        mut self,
        saga: &str,
        index: u32,
        call: StepCall,
        name: &str,
    ) -> Result<Self, Issues> {
        let [callee_key, key] = call.keys();
        let name = name.split_whitespace().collect::<Vec<_>>().join("-");
        let step = self.step_mut(saga, index)?;
        let old = step.as_object_mut().and_then(|fields| fields.remove(key)).unwrap_or_default();
        if name.is_empty() {
            return Ok(self);
        }
        step[key] = name.as_str().into();
        let callee = step[callee_key].as_str().unwrap_or_default().to_owned();
        let services = if self.node_kind(&callee)? == "balancer" {
            self.callees(&callee)?
        } else {
            vec![callee]
        };
        let scenario = self.original.scenario()?;
        for (service, node) in scenario.nodes.iter().filter(|(key, _)| services.contains(key)) {
            let handlers = &mut self.value["nodes"][service]["handlers"];
            if handlers.is_null() {
                *handlers = node.write()["handlers"].take();
            }
            let mut sources = [&name, old.as_str().unwrap_or_default(), "write", "any"].into_iter();
            let steps = sources.find_map(|source| handlers.get(source)).cloned();
            handlers[&name] = steps.unwrap_or_else(|| json!([{ "work": "exp(5ms)" }]));
        }
        Ok(self)
    }
}
