//! Adds a client's request types, and chooses the calls that each type makes.

use netsplit_base::params::{Issues, is_item_name, shorten};
use netsplit_scenario::scenario::RequestOperation;
use serde_json::{Value, json};

use super::{DraftDesign, distinct, edit_error, references};

/// The handler names that stand for operations.
const RESERVED_NAMES: [&str; 3] = ["any", "read", "write"];

impl DraftDesign {
    /// The request types that a client sends.
    pub(super) fn request_types_of(&self, client: &str) -> Vec<String> {
        let names = self.value["workload"][client]["mix"]["requests"].as_array();
        names.into_iter().flatten().filter_map(Value::as_str).map(str::to_owned).collect()
    }

    /// The request types whose clients reach a node. Beyond a broker or a saga, work goes by other names.
    pub(super) fn request_types_at(&self, node: &str) -> Result<Vec<String>, Issues> {
        let routes = self.routes()?;
        let passes_types =
            |name: &str| !matches!(self.node_kind(name), Ok("broker" | "orchestrator"));
        let mut callers = vec![node];
        while let Some((caller, _)) = routes.iter().find(|(from, to)| {
            callers.contains(&&**to) && !callers.contains(&&**from) && passes_types(from)
        }) {
            callers.push(caller);
        }
        Ok(distinct(callers.into_iter().flat_map(|caller| self.request_types_of(caller))))
    }

    pub(super) fn is_write(&self, request_type: &str) -> bool {
        let scenario = self.document().and_then(|document| document.scenario());
        scenario.is_ok_and(|scenario| {
            let declared = scenario.requests.get(request_type);
            declared.is_some_and(|request| request.does == RequestOperation::Write)
        })
    }

    /// Makes a client send the type that `label` names. A new type is a read, unless the client has sent only writes.
    pub(super) fn add_request_type(mut self, client: &str, label: &str) -> Result<Self, Issues> {
        let name = label.to_lowercase().split_whitespace().collect::<Vec<_>>().join("-");
        let mut names = self.request_types_of(client);
        if !is_item_name(&name) || RESERVED_NAMES.contains(&&*name) || names.contains(&name) {
            let found = shorten(label);
            return Err(edit_error(format!(
                "expected a new name such as checkout, other than any, read and write, found \"{found}\""
            )));
        }
        let mix = self.value["workload"][client]["mix"].as_object_mut();
        let writes = mix.and_then(|mix| mix.remove("reads")).is_some_and(|reads| reads == "0%");
        if self.value["requests"].get(&name).is_none() {
            self.value["requests"][&name] =
                if writes { json!({ "does": "write" }) } else { json!({}) };
        }
        if names.is_empty() {
            let label = self.node_label(client);
            self.report(format!("All requests of {label} now have a type."));
        }
        names.push(name);
        self.value["workload"][client]["mix"]["requests"] = names.into();
        Ok(self)
    }

    /// A type that no client sends any more loses its declaration and its handlers.
    pub(super) fn remove_request_type(mut self, client: &str, name: &str) -> Self {
        let mut names = self.request_types_of(client);
        names.retain(|other| other != name);
        self.value["workload"][client]["mix"]["requests"] = names.into();
        let mut clients = self.value["workload"].as_object().into_iter().flat_map(|all| all.keys());
        if !clients.any(|other| self.request_types_of(other).iter().any(|sent| sent == name)) {
            self.value["requests"].as_object_mut().map(|types| types.remove(name));
            for (_, node) in self.value["nodes"].as_object_mut().into_iter().flatten() {
                let handlers = node.get_mut("handlers").and_then(Value::as_object_mut);
                handlers.map(|handlers| handlers.remove(name));
            }
        }
        self
    }

    pub(super) fn toggle_write(mut self, name: &str) -> Self {
        let operation = if self.is_write(name) { "read" } else { "write" };
        self.value["requests"][name]["does"] = operation.into();
        self
    }

    /// The steps that a service runs for a request type, and those that it would run without the type's own handler.
    fn steps_of_type(&self, service: &str, name: &str) -> [Value; 2] {
        let handlers = self.handlers_of(service);
        let operation = if self.is_write(name) { "write" } else { "read" };
        let shared = handlers.get(operation).or(handlers.get("any"));
        [handlers.get(name).or(shared), shared].map(|steps| steps.cloned().unwrap_or(json!([])))
    }

    pub(super) fn type_makes_call(&self, name: &str, (from, to): (&str, &str)) -> bool {
        let [steps, _] = self.steps_of_type(from, name);
        references::without(&steps, to) != steps
    }

    /// Adds a call to the handler of one request type, or removes it.
    pub(super) fn toggle_call_of_type(mut self, call: &str, name: &str) -> Result<Self, Issues> {
        let (from, to) = call.split_once("->").unwrap_or((call, ""));
        let [steps, shared] = self.steps_of_type(from, name);
        let steps = if self.type_makes_call(name, (from, to)) {
            references::without(&steps, to)
        } else {
            self.steps_with_call((from, to), &steps, &shared)?
        };
        let mut handlers = self.handlers_of(from).as_object().cloned().unwrap_or_default();
        if steps == shared && steps != json!([]) {
            handlers.remove(name);
        } else {
            handlers.insert(name.to_owned(), steps);
        }
        self.value["nodes"][from]["handlers"] = handlers.into();
        Ok(self)
    }
}
