//! Restricts a service's call to its reads or to its writes.

use netsplit_base::params::{Field, Issues};
use netsplit_scenario::scenario::Document;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

use super::{DraftDesign, references};

/// An option for which requests make a call: reads, writes or both.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct OperationChoice {
    /// The name of the choice.
    pub label: String,
    /// True if the design currently uses this option.
    pub is_current: bool,
    /// The path of the caller's handlers, and their JSON with this choice.
    pub setting: (String, String),
}

/// The read/write choices for a call `caller->callee`. The list is empty unless the caller's read or write handler makes the call, and gets no request types.
pub fn operation_choices(document: &Document, call: &str) -> Vec<OperationChoice> {
    let choices = |(from, to)| {
        DraftDesign::of(document).and_then(|design| design.operation_choices(from, to)).ok()
    };
    call.split_once("->").and_then(choices).unwrap_or_default()
}

impl DraftDesign {
    /// The handlers of a service, which may be its defaults.
    pub(super) fn handlers_of(&self, service: &str) -> Value {
        let default_handlers =
            || Some(self.original.scenario().ok()?.nodes.get(service)?.write()["handlers"].take());
        let written = self.value["nodes"][service].get("handlers").cloned();
        written.or_else(default_handlers).unwrap_or_default()
    }

    /// Adds a call to `steps`. It stands where `model` has it, if they have no other difference.
    pub(super) fn steps_with_call(
        &self,
        (from, to): (&str, &str),
        steps: &Value,
        model: &Value,
    ) -> Result<Value, Issues> {
        if model != steps && references::without(model, to) == *steps {
            return Ok(model.clone());
        }
        let mut design = self.clone();
        design.value["nodes"][from]["handlers"] = json!({ "any": steps });
        design.connect_unvalidated(from, to)?;
        Ok(design.value["nodes"][from]["handlers"]["any"].take())
    }

    fn operation_choices(&self, from: &str, to: &str) -> Result<Vec<OperationChoice>, Issues> {
        let handlers = self.handlers_of(from);
        let steps_for = |operation| {
            handlers.get(operation).or(handlers.get("any")).cloned().unwrap_or_else(|| json!([]))
        };
        let current_steps = ["read", "write"].map(steps_for);
        let without_call = current_steps.each_ref().map(|steps| references::without(steps, to));
        let makes_call = [0, 1].map(|index| current_steps[index] != without_call[index]);
        if makes_call == [false; 2] || !self.request_types_at(from)?.is_empty() {
            return Ok(Vec::new());
        }
        let mut with_call = current_steps.clone();
        for index in (0..2).filter(|index| !makes_call[*index]) {
            with_call[index] =
                self.steps_with_call((from, to), &current_steps[index], &current_steps[1 - index])?;
        }
        let build_choice = |(label, should_call): (&str, [bool; 2])| {
            let [read, write] = [0, 1].map(|index| {
                if should_call[index] { &with_call[index] } else { &without_call[index] }
            });
            let mut handlers = handlers.as_object().cloned().unwrap_or_default();
            handlers.retain(|name, _| !["read", "write", "any"].contains(&name.as_str()));
            let step_lists = if read == write {
                vec![("any", read)]
            } else {
                vec![("read", read), ("write", write)]
            };
            for (name, steps) in step_lists {
                handlers.insert(name.to_owned(), steps.clone());
            }
            OperationChoice {
                label: label.to_owned(),
                is_current: should_call == makes_call,
                setting: (format!("nodes.{from}.handlers"), Value::from(handlers).to_string()),
            }
        };
        let options = [
            ("Reads and writes", [true, true]),
            ("Reads only", [true, false]),
            ("Writes only", [false, true]),
        ];
        Ok(options.map(build_choice).into())
    }
}
