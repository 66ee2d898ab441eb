//! Checks and sets the sliders of single nodes, instances and links.

use std::cell::OnceCell;
use std::slice::from_ref;

use netsplit_base::collections::SortedMap;
use netsplit_base::params::{Issue, Issues, join_names, shorten, unknown};
use netsplit_engine::plan::{Shape, Sides, links_between};
use serde_json::Value;

use crate::planner::check::MAX_FAULTS;
use crate::planner::target::{self, Lookup};
use crate::scenario::part_slider::{PartSetting, PartSlider, SliderIndex, fault_values};
use crate::scenario::{ControlState, Document};

/// Sets any number of sliders, and validates the scenario only once.
pub(super) struct SliderEdit<'a> {
    document: &'a mut Document,
    /// The edited list, with null in place of each removed entry.
    faults: Vec<Value>,
    index: SliderIndex,
    parts: OnceCell<Result<SliderParts, Issue>>,
}

impl<'a> SliderEdit<'a> {
    pub(super) fn new(document: &'a mut Document) -> Self {
        let faults = fault_values(document).to_vec();
        Self { document, index: SliderIndex::of(&faults), faults, parts: OnceCell::new() }
    }

    /// Adds, edits or removes a slider's entry. `name` is the slider's name as the user has written it.
    pub(super) fn assign(&mut self, name: &str, text: &str) -> Result<(), Issue> {
        let to_issue = |problem| Issue::new(name, problem);
        let Some(slider) = PartSlider::try_parse(name).transpose().map_err(to_issue)? else {
            return Err(to_issue("expected the name of a part's slider".to_owned()));
        };
        let value = slider.setting.parse_value(text).map_err(to_issue)?;
        match self.index.0.get(&slider).copied() {
            Some(index) if value > 0.0 => {
                self.faults[index][slider.setting.key()] = slider.setting.kind().value(value);
                if let Value::Object(fields) = &mut self.faults[index] {
                    fields.remove("enabled");
                }
            }
            Some(index) => {
                self.faults[index] = Value::Null;
                self.index.0.remove(&slider);
            }
            None => {
                let parts = self.parts.get_or_init(|| SliderParts::of(self.document));
                parts.as_ref().map_err(Issue::clone)?.check(&slider).map_err(to_issue)?;
                if value > 0.0 {
                    self.faults.push(slider.fault(value));
                    self.index.0.insert(slider, self.faults.len() - 1);
                }
            }
        }
        Ok(())
    }

    /// Writes the sliders to the document.
    pub(super) fn finish(mut self) -> Result<(), Issue> {
        self.faults.retain(|fault| !fault.is_null());
        let count = self.faults.len();
        if self.faults == fault_values(self.document) {
            Ok(())
        } else if count > MAX_FAULTS {
            let problem =
                format!("expected at most {MAX_FAULTS} faults and sliders, found {count}");
            Err(Issue::new("faults", problem))
        } else {
            self.document.set("faults", if count == 0 { Value::Null } else { self.faults.into() })
        }
    }
}

/// Reports each slider that has different values under two names, such as the two directions of a link.
pub(super) fn check_one_value(settings: &[(String, String)]) -> Result<(), Issues> {
    let mut first_settings = SortedMap::new();
    let mut issues = Issues::default();
    for (name, text) in settings {
        let Some(slider) = PartSlider::parse(name) else {
            continue;
        };
        let setting = slider.setting;
        let (other, other_text) = *first_settings.entry(slider).or_insert((name, text));
        if other != name && setting.parse_value(text) != setting.parse_value(other_text) {
            let problem = format!(
                "expected one value, found {} and {}; {} is the same slider, which acts in both directions",
                shorten(other_text),
                shorten(text),
                shorten(other)
            );
            issues.0.push(Issue::new(name.clone(), problem));
        }
    }
    issues.or(())
}

/// For each of `faults`, the name and value of the setting that adds exactly this entry to `document`, if there is one.
pub fn slider_settings(faults: &[Value], document: &Document) -> Vec<Option<(String, String)>> {
    let parts = OnceCell::new();
    let setting = |fault: &Value| {
        let (slider, value) = PartSlider::raised(from_ref(fault)).pop()?;
        parts.get_or_init(|| SliderParts::of(document)).as_ref().ok()?.check(&slider).ok()?;
        (slider.fault(value) == *fault).then(|| (slider.name(), slider.text(from_ref(fault))))
    };
    faults.iter().map(setting).collect()
}

/// The controls of those `sliders` that `document` has.
pub fn part_controls(
    sliders: &[PartSlider],
    document: &Document,
    original: &Document,
) -> Vec<ControlState> {
    let Some(parts) = sliders.first().and_then(|_| SliderParts::of(document).ok()) else {
        return Vec::new();
    };
    let lists = [document, original].map(fault_values);
    let indexes = lists.map(SliderIndex::of);
    let control = |slider: &PartSlider| {
        let [current, original] = [0, 1].map(|side| indexes[side].entry(slider, lists[side]));
        parts
            .check(slider)
            .is_ok()
            .then(|| slider.control(current, original, &parts.shape.topology))
    };
    sliders.iter().filter_map(control).collect()
}

/// Decides which sliders of parts a scenario has, for its settings, its links and the page's row.
#[derive(Debug)]
pub struct SliderParts {
    shape: Shape,
    index: SliderIndex,
}

impl SliderParts {
    /// Reads the parts of a scenario.
    ///
    /// # Errors
    /// The first issue of an invalid scenario.
    pub fn of(document: &Document) -> Result<Self, Issue> {
        let shape =
            document.scenario().and_then(|scenario| crate::planner::checked_shape(&scenario));
        let shape = shape.map_err(|issues| {
            issues
                .0
                .into_iter()
                .next()
                .unwrap_or_else(|| Issue::whole("this scenario cannot be read"))
        })?;
        Ok(Self { shape, index: SliderIndex::of(fault_values(document)) })
    }

    /// Checks that the slider has an entry in `faults`, or could get one.
    ///
    /// # Errors
    /// If its part does not exist, or does not have this slider.
    pub fn check(&self, slider: &PartSlider) -> Result<(), String> {
        if self.index.0.get(slider).is_some() { Ok(()) } else { check_part(slider, &self.shape) }
    }

    /// True if the slider lacks only a link between its ends, as after an edit has removed a call.
    pub fn lacks_link(&self, slider: &PartSlider) -> bool {
        slider.setting != PartSetting::Errors
            && slider.ends().all(|end| process_mask(end, &self.shape).is_ok())
            && self.check(slider).is_err()
    }
}

/// Checks that the part exists, and that the slider's fault would reach it.
fn check_part(slider: &PartSlider, shape: &Shape) -> Result<(), String> {
    let mut ends = slider.ends().map(|end| process_mask(end, shape));
    let from = ends.next().transpose()?;
    let to = ends.next().transpose()?;
    let part = shorten(&slider.part());
    if slider.setting == PartSetting::Errors {
        let first = from.iter().flatten().position(|is_member| *is_member);
        let found = match first {
            _ if to.is_some() => "link",
            Some(process) if target::is_client(shape, process as u32) => "client",
            _ => return Ok(()),
        };
        return Err(format!(
            "expected a node that serves requests, found the {found} {part}; use loss@{part}"
        ));
    }
    if links_between(shape, &Sides { from, to, one_way: false }).is_empty() {
        let routes = (0..).zip(&shape.topology.routes);
        let remote_routes = routes.filter(|(index, _)| !shape.is_in_process(*index));
        let links = join_names(remote_routes.map(|(_, route)| route.name.as_str()));
        return Err(format!("expected a network link ({links}) or one of its ends, found {part}"));
    }
    Ok(())
}

/// One flag per process, which is true if the process belongs to the node or instance `end`.
fn process_mask(end: &str, shape: &Shape) -> Result<Vec<bool>, String> {
    let topology = &shape.topology;
    let name = end.split('/').next().unwrap_or(end);
    let Some(node) = topology.nodes.iter().find(|node| node.name == name) else {
        return Err(unknown("node", name, topology.nodes.iter().map(|node| node.name.as_str())));
    };
    match target::find(shape, end) {
        // Another spelling of a number, such as `app/02`, would give the instance a second slider.
        Lookup::Processes(members) if topology.has(end) || end.ends_with("/1") => {
            Ok((0..topology.processes.len() as u32).map(|index| members.contains(&index)).collect())
        }
        _ => {
            let names = node.processes().map(|index| &*topology.processes[index as usize].name);
            let names = join_names(names);
            Err(format!("expected an instance of {name} ({names}), found {}", shorten(end)))
        }
    }
}
