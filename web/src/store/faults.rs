//! The faults of a design as the page lists them, and the latency and failure sliders of a single node or call.
//!
//! Each of these sliders edits a named fault that lasts for the whole run. The fault exists only while the slider is above zero.

use netsplit_base::params::{Kind, capitalize};
use netsplit_base::summary::{FaultSpan, Summary};
use netsplit_model::scenario::{ControlState, Widget, read_json};
use netsplit_session::internal::{is_message_fault, readers_fault};
use netsplit_session::session::{Design, EditCommand};
use serde_json::{Value, json};

use super::State;

impl State {
    /// The reader's last fault in a few words, such as "Database 1 crashes".
    pub(crate) fn action_label(&self) -> Option<String> {
        let (at, _) = self.playback.injected_fault()?;
        let span = FaultList::of(self.design()).started_at(at, self.runs.summary()?)?;
        Some(capitalize(&span.label))
    }
}

/// The faults of a design, as raw JSON.
#[derive(Debug, Default)]
pub struct FaultList(Vec<Value>);

impl FaultList {
    /// The list that the worker sent with the design.
    pub fn of(design: &Design) -> Self {
        match read_json(design.fault_list.as_bytes()) {
            Ok(Value::Array(faults)) => Self(faults),
            _ => Self::default(),
        }
    }

    /// The node or process that the first fault targets.
    pub(crate) fn first_target(&self) -> Option<String> {
        Some(self.0.first()?["target"].as_str()?.to_owned())
    }

    /// False if the fault is switched off.
    pub fn is_enabled(&self, index: usize) -> bool {
        self.0.get(index).is_some_and(|fault| fault["enabled"] != false)
    }

    pub(crate) fn enabled_count(&self) -> usize {
        (0..self.0.len()).filter(|index| self.is_enabled(*index)).count()
    }

    /// The fault that the reader has started with the cursor at `at`.
    pub(super) fn started_at<'a>(&self, at: f64, summary: &'a Summary) -> Option<&'a FaultSpan> {
        readers_fault(summary, &self.0, at)
    }

    /// True if the worker must find a message again for another seed.
    pub(super) fn depends_on_seed(&self) -> bool {
        self.0.iter().any(is_message_fault)
    }

    pub(crate) fn is_partition(&self, index: usize) -> bool {
        self.0.get(index).is_some_and(|fault| fault["fault"] == "cut")
    }

    /// The scenario path of a fault, which uses the fault's name if it has one and its index otherwise.
    pub fn path(&self, index: usize) -> String {
        match self.0.get(index).and_then(|fault| fault["name"].as_str()) {
            Some(name) => format!("faults.{name}"),
            None => format!("faults.{index}"),
        }
    }

    /// The type of the fault at `index`, if the fault may affect `part`. A target can match by name, node, role or location.
    pub fn kind_if_targeting(&self, index: usize, part: &str) -> Option<&str> {
        let fault = self.0.get(index)?;
        let sides = ["from", "to"].into_iter().filter_map(|key| fault[key].as_array());
        let mut targets = sides.flatten().chain([&fault["target"]]).filter_map(Value::as_str);
        let may_match = |target: &str, endpoint: &str| {
            let node = endpoint.split('/').next();
            match target.split_once(':') {
                Some(("leader", store)) => store.split('+').next() == node,
                Some(_) => true,
                None => {
                    target == endpoint
                        || Some(target) == node
                        || target.split('/').next() == Some(endpoint)
                }
            }
        };
        let is_targeted = targets.any(|target| part.split("->").any(|end| may_match(target, end)));
        fault["fault"].as_str().filter(|_| is_targeted)
    }

    /// The reason why the parameter at `path` has no effect, if it belongs to a fault that is switched off or overridden.
    pub(crate) fn inactive_reason(&self, path: &str, summary: &Summary) -> Option<&'static str> {
        let (name, _) = path.strip_prefix("faults.")?.split_once('.')?;
        let index = self.index_of(name).or(name.parse().ok())?;
        if !self.is_enabled(index) {
            return Some("No effect: this fault is switched off");
        }
        let span = summary.faults.iter().find(|span| span.origin as usize == index)?;
        let mut others = summary.faults.iter();
        others
            .any(|other| self.overrides(other, span, summary))
            .then_some("Overridden by a longer crash")
    }

    /// True if `crash` keeps every process that `span` may hit down for all of `span`.
    fn overrides(&self, crash: &FaultSpan, span: &FaultSpan, summary: &Summary) -> bool {
        let field = |span: &FaultSpan, key: &str| {
            let fault = self.0.get(span.origin as usize);
            fault.and_then(|fault| fault[key].as_str()).unwrap_or_default()
        };
        let includes = |target: &str, process: &str| {
            process == target || process.split('/').next() == Some(target)
        };
        let target = field(span, "target").trim_start_matches("leader:");
        let mut victims =
            summary.topology.processes.iter().filter(|process| includes(target, &process.name));
        crash.origin != span.origin
            && field(crash, "fault") == "crash"
            && (crash.from..crash.to).contains(&span.from)
            && span.to <= crash.to
            && victims.clone().next().is_some()
            && victims.all(|process| includes(field(crash, "target"), &process.name))
    }

    /// True if the last fault was created by the slider of a node or call.
    pub fn ends_with_slider(&self) -> bool {
        let name = self.0.last().and_then(|fault| fault["name"].as_str());
        name.is_some_and(|name| name.starts_with(SLIDER_PREFIX))
    }

    fn index_of(&self, name: &str) -> Option<usize> {
        self.0.iter().position(|fault| fault["name"] == name)
    }
}

/// A slider of one node, instance or call.
#[derive(Debug)]
pub struct PartSlider {
    /// The kind of fault that it sets.
    pub fault: &'static str,
    key: &'static str,
    label: &'static str,
    kind: Kind,
}

/// The sliders for a single part: latency first, then the failure sliders in order of preference.
pub static PART_SLIDERS: [PartSlider; 3] = [
    PartSlider { fault: "latency", key: "add", label: "Added latency", kind: Kind::Time },
    PartSlider { fault: "errors", key: "share", label: "Error rate", kind: Kind::Share },
    PartSlider { fault: "loss", key: "share", label: "Packet loss", kind: Kind::Share },
];

/// The name prefix of the faults that sliders create.
const SLIDER_PREFIX: &str = "added-";

/// Maximum length of a name in a scenario.
const MAX_NAME_LENGTH: usize = 40;

/// The maximum of every slider: 500 ms or 50 %. Typed values may be larger.
const SLIDER_MAX: f64 = 0.5;

impl PartSlider {
    /// Parses a control name such as `latency@app` into its slider and its part.
    pub(crate) fn parse_control_name(name: &str) -> Option<(&'static Self, &str)> {
        let (fault, part) = name.split_once('@')?;
        let slider = PART_SLIDERS.iter().find(|slider| slider.fault == fault)?;
        Some((slider, part))
    }

    fn fault_name(&self, part: &str) -> String {
        let part = part.replace("->", "-to-").replace('/', "-");
        let name = format!("{SLIDER_PREFIX}{}-{part}", self.fault);
        if name.len() <= MAX_NAME_LENGTH {
            return name;
        }
        // Append a checksum, so that truncated names stay distinct.
        let hash_step = |sum: u32, byte| sum.wrapping_mul(31).wrapping_add(u32::from(byte));
        let prefix: String = name.chars().take(MAX_NAME_LENGTH - 9).collect();
        format!("{prefix}-{:08x}", name.bytes().fold(0, hash_step))
    }

    /// The slider of a part with its current value.
    pub fn control(&self, part: &str, faults: &FaultList) -> ControlState {
        let index = faults.index_of(&self.fault_name(part));
        let enabled_index = index.filter(|index| faults.is_enabled(*index));
        let value = enabled_index.and_then(|index| self.kind.magnitude(&faults.0[index][self.key]));
        let value = value.unwrap_or(0.0);
        let editor = Widget::Slider {
            kind: self.kind,
            min: 0.0,
            max: SLIDER_MAX,
            magnitude: Some(value),
            logarithmic: false,
            step: None,
        };
        let name = format!("{}@{part}", self.fault);
        ControlState {
            help: format!("This fault affects only {part} and lasts for the whole run."),
            original: self.kind.print(0.0),
            ..plain_control(name, self.label, editor, self.kind.print(value))
        }
    }

    /// The change that gives the slider a value: it adds, edits or removes the fault.
    pub(crate) fn edit_for_value(&self, part: &str, text: &str, faults: &FaultList) -> EditCommand {
        let name = self.fault_name(part);
        let magnitude = self.kind.parse(text);
        match (faults.index_of(&name), magnitude == Ok(0.0)) {
            (None, true) => EditCommand::Change(Vec::new()),
            (Some(index), true) => EditCommand::Remove(index as u32),
            (Some(index), false) => {
                let mut settings = vec![(format!("faults.{name}.{}", self.key), text.to_owned())];
                if !faults.is_enabled(index) {
                    settings.push((format!("faults.{name}.enabled"), "true".to_owned()));
                }
                EditCommand::Change(settings)
            }
            (None, false) => {
                let mut fault = match part.split_once("->") {
                    Some((from, to)) => json!({ "from": [from], "to": [to] }),
                    None if self.fault == "errors" => json!({ "target": part }),
                    None => json!({ "from": [part] }),
                };
                fault["fault"] = self.fault.into();
                fault["name"] = name.into();
                fault[self.key] =
                    magnitude.map_or_else(|_| text.into(), |value| self.kind.value(value));
                EditCommand::Intervene(fault.to_string(), 0.0)
            }
        }
    }
}

/// A control that the page defines itself.
pub fn plain_control(name: String, label: &str, editor: Widget, text: String) -> ControlState {
    ControlState {
        name,
        label: label.to_owned(),
        help: String::new(),
        editor,
        original: text.clone(),
        text,
        optional: false,
        live: false,
        standard: None,
        labels: Vec::new(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn long_part_names_give_valid_and_distinct_fault_names() {
        let [eu, us] = ["eu", "us"].map(|region| {
            PART_SLIDERS[0].fault_name(&format!("order-service->payment-gateway-{region}"))
        });
        assert_ne!(eu, us);
        assert!(netsplit_base::params::is_item_name(&eu), "{eu}");
    }
}
