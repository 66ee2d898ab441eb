//! The latency and failure-rate sliders of one node, instance or link, such as `latency@app/1->db`.
//!
//! A slider above zero is an entry of `faults` that lasts for the whole run and has `slider: true`. It belongs to the system, and is no incident.

mod list;
pub(super) mod migration;

use std::iter::once;

use netsplit_base::params::{Field, Kind, shorten, unknown};
use netsplit_base::topology::Topology;
use serde_json::{Value, json};

use super::typed::check_in_range;
use super::{ControlState, Document, Scenario, Widget};
pub(crate) use list::SliderIndex;
pub use list::{differing_sliders, remove_sliders};

/// The key that marks an entry of `faults` as a slider.
const MARK: &str = "slider";

/// The value of an entry that omits it: 100 ms or 10 %, as for the faults.
const DEFAULT_VALUE: f64 = 0.1;

/// The arrows that join the ends of a link in a name. The page prints the last two.
const ARROWS: [&str; 4] = ["<->", "->", "\u{2192}", "\u{2194}"];

/// The quantity that a part's slider sets.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub enum PartSetting {
    /// Added one-way latency.
    Latency,
    /// The error rate of a server.
    Errors,
    /// Packet loss.
    Loss,
}

impl PartSetting {
    /// Latency, and then the failure rates in order of preference.
    pub const ALL: [Self; 3] = [Self::Latency, Self::Errors, Self::Loss];

    /// The type of its fault, which also starts the slider's name.
    pub fn word(self) -> &'static str {
        match self {
            Self::Latency => "latency",
            Self::Errors => "errors",
            Self::Loss => "loss",
        }
    }

    /// The end of the slider's label.
    pub fn noun(self) -> &'static str {
        match self {
            Self::Latency => "latency",
            Self::Errors => "error rate",
            Self::Loss => "packet loss",
        }
    }

    fn named(word: &str) -> Option<Self> {
        Self::ALL.into_iter().find(|setting| setting.word() == word)
    }

    /// The fault's key for the value.
    pub(crate) fn key(self) -> &'static str {
        if self == Self::Latency { "add" } else { "share" }
    }

    pub(crate) fn kind(self) -> Kind {
        if self == Self::Latency { Kind::Time } else { Kind::Share }
    }

    /// Parses a value within the fault's limits, which exceed the slider's range.
    pub(crate) fn parse_value(self, text: &str) -> Result<f64, String> {
        let text = text.trim();
        let number = text.strip_prefix('+').unwrap_or(text);
        let value = if number == "0" { 0.0 } else { self.kind().parse(number)? };
        let max = if self == Self::Latency { 3600.0 } else { 1.0 };
        check_in_range(self.kind(), (0.0, max), value, text).map(|()| value)
    }
}

/// A slider of one node, instance or link.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub struct PartSlider {
    /// The quantity that it sets.
    pub setting: PartSetting,
    first: String,
    /// The other end of a link. The slider affects both directions, so the ends are sorted.
    second: Option<String>,
}

impl PartSlider {
    /// The slider of a part such as `app`, `app/2` or `app/2->db`.
    pub fn new(setting: PartSetting, part: &str) -> Self {
        match ARROWS.iter().find_map(|arrow| part.split_once(arrow)) {
            Some((from, to)) => Self::between(setting, from.trim(), Some(to.trim())),
            None => Self::between(setting, part, None),
        }
    }

    fn between(setting: PartSetting, from: &str, to: Option<&str>) -> Self {
        let first = to.map_or(from, |to| from.min(to)).to_owned();
        Self { setting, first, second: to.map(|to| from.max(to).to_owned()) }
    }

    /// Parses a name such as `latency@app`. The part need not exist.
    pub fn parse(name: &str) -> Option<Self> {
        Self::try_parse(name)?.ok()
    }

    /// `None` for the name of any other control, and for a path.
    pub(crate) fn try_parse(name: &str) -> Option<Result<Self, String>> {
        let (word, part) = name.split_once('@').filter(|(word, _)| !word.contains('.'))?;
        let error = || unknown("slider", word, PartSetting::ALL.map(PartSetting::word));
        Some(PartSetting::named(word).map(|setting| Self::new(setting, part)).ok_or_else(error))
    }

    /// The slider that an entry of `faults` is, if any.
    pub fn of_fault(fault: &Value) -> Option<Self> {
        if fault[MARK] == true { Self::with_shape_of(fault) } else { None }
    }

    /// Like [`Self::of_fault`], for the entry with this index.
    pub fn at(scenario: &Scenario, index: usize) -> Option<Self> {
        let fault = scenario.faults.get(index).filter(|fault| fault.kind.is_marked_slider())?;
        Self::with_shape_of(&fault.write())
    }

    /// The slider that could be this fault: it acts on one part, in both directions and for the whole run.
    fn with_shape_of(fault: &Value) -> Option<Self> {
        let setting = PartSetting::named(fault["fault"].as_str()?)?;
        let is_constant = Kind::Time.magnitude(&fault["at"])? <= 0.0 && fault["lasts"].is_null();
        let is_one_part = fault["from"][1].is_null() && fault["to"][1].is_null();
        let from = fault["target"].as_str().or(fault["from"][0].as_str())?;
        let slider = Self::between(setting, from, fault["to"][0].as_str());
        // A zone, a region or a leader is no part.
        let has_fixed_ends = slider.ends().all(|end| !end.contains(':'));
        (is_constant && is_one_part && has_fixed_ends && fault["one_way"] != true).then_some(slider)
    }

    /// The slider whose value is the parameter at `path`.
    pub fn of_path(document: &Document, path: &str) -> Option<Self> {
        let path = super::canonical_path(document.value(), path);
        let (owner, key) = path.rsplit_once('.').filter(|_| path.starts_with("faults."))?;
        Self::of_fault(document.get(owner)?).filter(|slider| slider.setting.key() == key)
    }

    /// The sliders that are above zero, with their values.
    pub fn raised(faults: &[Value]) -> Vec<(Self, f64)> {
        let with_value = |fault: &[Value]| {
            let slider = Self::of_fault(&fault[0])?;
            let value = slider.value(fault);
            (value > 0.0).then_some((slider, value))
        };
        faults.chunks(1).filter_map(with_value).collect()
    }

    /// The slider's name in links, blocks and `--set`.
    pub fn name(&self) -> String {
        format!("{}@{}", self.setting.word(), self.part())
    }

    /// The node, instance or link.
    pub fn part(&self) -> String {
        self.ends().collect::<Vec<_>>().join("->")
    }

    /// The node or instance, or both ends of the link.
    pub fn ends(&self) -> impl Iterator<Item = &str> {
        once(self.first.as_str()).chain(self.second.as_deref())
    }

    /// The value in seconds or as a ratio; zero unless the slider has an enabled entry.
    pub fn value(&self, faults: &[Value]) -> f64 {
        let fault = faults.iter().find(|fault| Self::of_fault(fault).as_ref() == Some(self));
        fault.filter(|fault| fault["enabled"] != false).map_or(0.0, |fault| {
            self.setting.kind().magnitude(&fault[self.setting.key()]).unwrap_or(DEFAULT_VALUE)
        })
    }

    /// The value as a setting's text.
    pub fn text(&self, faults: &[Value]) -> String {
        self.setting.kind().print(self.value(faults))
    }

    /// The entry of `faults` for a value.
    pub(crate) fn fault(&self, value: f64) -> Value {
        let mut fault = match &self.second {
            Some(second) => json!({ "from": [self.first], "to": [second] }),
            None if self.setting == PartSetting::Errors => json!({ "target": self.first }),
            None => json!({ "from": [self.first] }),
        };
        fault["fault"] = self.setting.word().into();
        fault[MARK] = true.into();
        fault["at"] = "0s".into();
        fault[self.setting.key()] = self.setting.kind().value(value);
        fault
    }

    /// The label on the page, such as "App 1 ↔ Database latency".
    pub fn label(&self, topology: &Topology) -> String {
        format!("{} {}", self.part_label(topology), self.setting.noun())
    }

    /// The display name of the part, such as "App 1 ↔ Database". A caller precedes its callee.
    pub fn part_label(&self, topology: &Topology) -> String {
        let mut labels: Vec<_> = self.ends().map(|end| end_label(end, topology)).collect();
        let nodes: Vec<_> = self.ends().filter_map(|end| end.split('/').next()).collect();
        if !topology.has(&nodes.join("->")) {
            labels.reverse();
        }
        labels.join(" \u{2194} ")
    }

    /// The slider with its values in the current and the original faults.
    pub fn control(
        &self,
        faults: &[Value],
        original: &[Value],
        topology: &Topology,
    ) -> ControlState {
        let kind = self.setting.kind();
        let value = self.value(faults);
        let part = self.part_label(topology);
        let scope = if self.second.is_some() { "on the link" } else { "to and from" };
        let help = match self.setting {
            PartSetting::Latency => format!("One-way latency added to each message {scope} {part}"),
            PartSetting::Errors => format!("Percentage of requests that fail at {part}"),
            PartSetting::Loss => format!("Percentage of packets lost {scope} {part}"),
        };
        ControlState {
            name: self.name(),
            label: self.label(topology),
            help: help + ", for the whole run.",
            editor: Widget::Slider {
                kind,
                min: 0.0,
                max: if self.setting == PartSetting::Errors { 1.0 } else { 0.5 },
                magnitude: Some(value),
                logarithmic: true,
                step: None,
            },
            text: kind.print(value),
            original: self.text(original),
            optional: false,
            live: false,
            standard: None,
            labels: Vec::new(),
        }
    }
}

/// The label of a node or instance. The instance may be gone, or be the only one of its node.
fn end_label(end: &str, topology: &Topology) -> String {
    if let Some(process) = topology.processes.iter().find(|process| process.name == end) {
        return process.label.clone();
    }
    let (name, number) = end.split_once('/').unwrap_or((end, ""));
    let node = topology.nodes.iter().find(|node| node.name == name);
    node.map_or_else(
        || shorten(end),
        |node| format!("{} {number}", node.label).trim_end().to_owned(),
    )
}

/// The faults of a document, as JSON.
pub fn fault_values(document: &Document) -> &[Value] {
    document.value()["faults"].as_array().map_or(&[], Vec::as_slice)
}
