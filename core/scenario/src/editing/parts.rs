//! Checks and sets the sliders of single nodes, instances and links.

use netsplit_base::params::{Issue, join_names, shorten, unknown};
use netsplit_engine::plan::{Shape, Sides, links_between};
use serde_json::Value;

use crate::planner::target::{self, Lookup};
use crate::scenario::part_slider::{PartSetting, PartSlider, fault_values};
use crate::scenario::{ControlState, Document};

/// Adds, edits or removes the slider's fault. `name` is the slider's name as the user has written it.
pub(super) fn assign(
    document: &mut Document,
    slider: Result<PartSlider, String>,
    name: &str,
    text: &str,
) -> Result<(), Issue> {
    let to_issue = |problem| Issue { path: name.to_owned(), problem };
    let slider = slider.map_err(to_issue)?;
    let value = slider.setting.parse_value(text).map_err(to_issue)?;
    let mut faults = fault_values(document).to_vec();
    match slider.position(&faults) {
        Some(index) if value > 0.0 => {
            faults[index][slider.setting.key()] = slider.setting.kind().value(value);
            if let Value::Object(fields) = &mut faults[index] {
                fields.remove("enabled");
            }
        }
        Some(index) => drop(faults.remove(index)),
        None => {
            check_part(&slider, &shape_of(document)?).map_err(to_issue)?;
            if value <= 0.0 {
                return Ok(());
            }
            faults.push(slider.fault(value, &faults));
        }
    }
    document.set("faults", if faults.is_empty() { Value::Null } else { faults.into() })
}

/// The controls of those `sliders` that have a fault in either document, or whose parts exist.
pub fn part_controls(
    sliders: &[PartSlider],
    document: &Document,
    original: &Document,
) -> Vec<ControlState> {
    let Some(shape) = sliders.first().and_then(|_| shape_of(document).ok()) else {
        return Vec::new();
    };
    let faults = fault_values(document);
    let original = fault_values(original);
    let exists = |slider: &&PartSlider| {
        slider.position(faults).or(slider.position(original)).is_some()
            || check_part(slider, &shape).is_ok()
    };
    let control = |slider: &PartSlider| slider.control(faults, original, &shape.topology);
    sliders.iter().filter(exists).map(control).collect()
}

fn shape_of(document: &Document) -> Result<Shape, Issue> {
    let shape = document.scenario().and_then(|scenario| crate::planner::checked_shape(&scenario));
    shape.map_err(|issues| {
        issues.0.into_iter().next().unwrap_or_else(|| Issue::whole("this scenario cannot be read"))
    })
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
