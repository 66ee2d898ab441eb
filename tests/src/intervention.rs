//! Every kind of fault and live setting that a user can inject in the playground.

use netsplit_base::params::Kind;
use netsplit_scenario::editing::apply;
use netsplit_scenario::scenario::{ControlState, Document, Scenario, Widget, parameters};
use serde_json::{Value, json};

/// A fault or setting change injected during a run.
#[derive(Clone, Debug)]
pub struct Intervention {
    /// A description for test failure messages.
    pub name: String,
    /// Fault to add to the scenario.
    pub fault: Value,
    /// True if the intervention always has a visible effect on a busy node.
    pub shows: bool,
}

/// Every kind of fault that can hit a node, at `at` seconds.
pub fn faults(node: &str, at: f64) -> Vec<Intervention> {
    let at = format!("{at}s");
    let case = |is_visible: bool, fault: Value| {
        let mut fault = fault;
        fault["at"] = json!(at);
        Intervention { name: fault.to_string(), fault, shows: is_visible }
    };
    vec![
        case(true, json!({ "fault": "crash", "target": node, "scope": "process" })),
        case(true, json!({ "fault": "crash", "target": node, "scope": "host", "lasts": "1s" })),
        case(true, json!({ "fault": "cut", "from": [node] })),
        case(true, json!({ "fault": "cut", "from": [node], "one_way": true, "lasts": "2s" })),
        case(true, json!({ "fault": "pause", "target": node, "lasts": "700ms" })),
        case(true, json!({ "fault": "restart", "target": node, "boot": "300ms" })),
        case(true, json!({ "fault": "outages", "target": node, "mttf": "10ms", "mttr": "200ms" })),
        case(true, json!({ "fault": "latency", "add": "40ms" })),
        case(true, json!({ "fault": "latency", "from": [node], "add": "1ms", "lasts": "500ms" })),
        case(true, json!({ "fault": "loss", "share": "80%" })),
        case(true, json!({ "fault": "errors", "target": node, "share": "90%" })),
        case(false, json!({ "fault": "slow", "target": node, "factor": 7 })),
        case(false, json!({ "fault": "clock", "target": node, "offset": "3s", "rate": 2 })),
    ]
}

/// The parameters that may change in the middle of a run.
///
/// # Panics
/// If the document is refused.
pub fn live(document: &Document) -> Vec<ControlState> {
    let scenario = document.scenario().expect("the document was accepted before");
    let group_paths = places(&scenario).into_iter();
    let states = group_paths.flat_map(|place| parameters(document, document, &place));
    states.filter(|parameter| parameter.live).collect()
}

/// The paths of the scenario sections whose parameters may change during a run.
pub fn places(scenario: &Scenario) -> Vec<String> {
    let nodes = scenario.nodes.keys().map(|name| format!("nodes.{name}"));
    let calls = scenario.calls.keys().map(|name| format!("calls.{name}"));
    let clients = scenario.workload.keys().map(|name| format!("workload.{name}"));
    nodes.chain(calls).chain(clients).chain(["network".to_owned()]).collect()
}

/// Creates an intervention that sets a parameter to another value offered by its editor. Returns `None` if there is no such value, or if it conflicts
/// with other settings.
///
/// # Panics
/// If the value is refused.
pub fn set(document: &Document, parameter: &ControlState, at: f64) -> Option<Intervention> {
    let text = another(parameter)?;
    let mut new_document = document.clone();
    apply(&mut new_document, &parameter.name, &text)
        .unwrap_or_else(|issue| panic!("an editor's own value is refused: {issue}"));
    // The value may conflict with other settings. For example, a spike may not overlap a ramp.
    crate::labs::plan(&new_document).ok()?;
    let value = new_document.get(&parameter.name).cloned();
    Some(Intervention {
        name: format!("set {} = {text} at {at} s", parameter.name),
        fault: json!({
            "fault": "set",
            "at": format!("{at}s"),
            "path": parameter.name,
            "value": value.unwrap_or_default(),
        }),
        shows: false,
    })
}

/// A value that a parameter's editor offers and that differs from the current value.
pub fn another(parameter: &ControlState) -> Option<String> {
    let candidates = match &parameter.editor {
        Widget::Slider { kind, min, max, .. } => {
            [0.3, 0.6].map(|position| slider(*kind, *min, *max, position)).to_vec()
        }
        Widget::Choice { options } | Widget::Several { options } => options.clone(),
        Widget::Flag => vec!["true".to_owned(), "false".to_owned()],
        Widget::Text => vec!["exp(20ms)".to_owned(), "3ms".to_owned()],
        Widget::Part if parameter.optional => vec!["none".to_owned(), "default".to_owned()],
        Widget::Part => Vec::new(),
    };
    candidates.into_iter().find(|text| *text != parameter.text)
}

/// The value of a slider at a `position` from 0 to 1. Raising the position to the fourth power approximates a logarithmic slider, which favours the
/// more common small values.
pub fn slider(kind: Kind, min: f64, max: f64, position: f64) -> String {
    let (min, max) = (min.max(-1e12), max.min(1e12));
    let square = position * position;
    let magnitude = min + (max - min) * square * square;
    let is_integer = kind == Kind::Count || kind == Kind::Bytes;
    kind.print(if is_integer { magnitude.round() } else { magnitude }.clamp(min, max))
}
