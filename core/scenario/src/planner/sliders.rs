//! Checks the entries of `faults` that are the sliders of single parts.

use netsplit_base::collections::SortedMap;
use netsplit_engine::plan::Notice;

use crate::scenario::Scenario;
use crate::scenario::part_slider::PartSlider;

/// A notice for each marked entry that is no slider, and for each slider with two entries.
pub(super) fn notices(scenario: &Scenario) -> Vec<Notice> {
    let mut first_paths = SortedMap::new();
    let mut notices = Vec::new();
    for (index, fault) in scenario.faults.iter().enumerate() {
        if !fault.kind.is_marked_slider() {
            continue;
        }
        let path = fault.path(index);
        let Some(slider) = PartSlider::at(scenario, index) else {
            let problem = "a slider acts on one part, in both directions and for the whole run, so this entry is a fault";
            notices.push(Notice::new(&path.child("slider"), problem.to_owned(), "remove the key"));
            continue;
        };
        if let Some(first) = first_paths.insert(slider.name(), path.clone()) {
            let problem = format!(
                "{} is the same slider, {}, so both values apply",
                first.as_str(),
                slider.name()
            );
            notices.push(Notice::new(&path, problem, "keep one entry"));
        }
    }
    notices
}
