//! The faults of a design as the page lists them.

use netsplit_base::params::capitalize;
use netsplit_base::summary::{FaultSpan, Summary};
use netsplit_base::topology::Topology;
use netsplit_replay::figures::tags::Tag;
use netsplit_scenario::scenario::part_slider::PartSlider;
use netsplit_scenario::scenario::{ControlState, Widget, read_json};
use netsplit_session::finding::action::readers_fault;
use netsplit_session::message_fault::is_message_fault;
use netsplit_session::session::Design;
use serde_json::Value;

use super::State;

impl State {
    /// The reader's last fault in a few words, such as "Database 1 crashes".
    pub(crate) fn action_label(&self) -> Option<String> {
        let (at, _) = self.view.subject.fault()?;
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

    /// False if the fault is switched off.
    pub fn is_enabled(&self, index: usize) -> bool {
        self.0.get(index).is_some_and(|fault| fault["enabled"] != false)
    }

    /// The fault that the reader has started with the cursor at `at`.
    pub(super) fn started_at<'a>(&self, at: f64, summary: &'a Summary) -> Option<&'a FaultSpan> {
        readers_fault(summary, &self.0, at)
    }

    /// The index of a fault of the same kind on the same target, whatever its time and strength. A part's slider does not count.
    pub(crate) fn position_of(&self, fault: &Value) -> Option<u32> {
        let is_same = |other: &Value| {
            ["fault", "target", "from", "to"].iter().all(|key| other[key] == fault[key])
                && PartSlider::of_fault(other).is_none()
        };
        self.0.iter().position(is_same).map(|index| index as u32)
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
        self.0.last().and_then(PartSlider::of_fault).is_some()
    }

    /// The values of the sliders, as a diagram shows them.
    pub(crate) fn tags(&self, topology: &Topology) -> Vec<Tag> {
        Tag::all(PartSlider::raised(&self.0), topology)
    }

    fn index_of(&self, name: &str) -> Option<usize> {
        self.0.iter().position(|fault| fault["name"] == name)
    }
}

/// The slider of a part with its current value. A design lists only the sliders that it uses, so any other is at zero.
pub(crate) fn part_control(
    slider: &PartSlider,
    design: &Design,
    topology: &Topology,
) -> ControlState {
    let listed = design.control(&slider.name()).cloned();
    let mut control = listed.unwrap_or_else(|| slider.control(&[], &[], topology));
    // Only their names tell apart two nodes with one label.
    let has_namesake = |end: &str| {
        let node =
            design.nodes.iter().find(|(name, _)| end.split('/').next() == Some(name.as_str()));
        node.is_some_and(|node| {
            design.nodes.iter().any(|other| other.1 == node.1 && other.0 != node.0)
        })
    };
    if slider.ends().any(has_namesake) {
        control.label = format!("{} ({})", control.label, slider.part());
    }
    control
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
