//! Builds the control for a parameter that a link or an embedded block names by its path.

use std::cell::LazyCell;

use netsplit_base::params::Kind;
use netsplit_scenario::editing::apply;
use netsplit_scenario::editing::parts::{SliderParts, part_controls};
use netsplit_scenario::runner;
use netsplit_scenario::scenario::part_slider::PartSlider;
use netsplit_scenario::scenario::{ControlState, Document, Widget, canonical_path, parameters};

/// The slider runs from the original value divided by this factor to the value multiplied by it, within the parameter's range.
const SLIDER_RANGE_FACTOR: f64 = 10.0;

/// The control for the parameter at `path`, or for the part's slider of that name; `None` if there is none. The range lies around the value in `original`, so that a drag does not
/// change it, unless an edit has left that range.
pub fn path_control(document: &Document, original: &Document, path: &str) -> Option<ControlState> {
    if let Some(slider) = PartSlider::parse(path) {
        return part_controls(&[slider], document, original).pop();
    }
    let (parent, _) = path.rsplit_once('.')?;
    let canonical = canonical_path(document.value(), path);
    // A named fault is listed by its name, even if `path` has its index.
    let is_same = |name: &str| name.split('.').skip(2).eq(canonical.split('.').skip(2));
    let is_wanted = |name: &str| name == canonical || path.starts_with("faults.") && is_same(name);
    let mut siblings = parameters(document, original, parent).into_iter();
    let mut control =
        siblings.find(|sibling| is_wanted(&sibling.name) && sibling.editor != Widget::Part)?;
    path.clone_into(&mut control.name);
    if let Widget::Slider { kind, min, max, logarithmic, magnitude, .. } = &mut control.editor
        && let Ok(first) = kind.parse(&control.original)
        && first > 0.0
    {
        let reach = first / SLIDER_RANGE_FACTOR..=first * SLIDER_RANGE_FACTOR;
        let centre =
            magnitude.filter(|value| *value > 0.0 && !reach.contains(value)).unwrap_or(first);
        *min = min.max(centre / SLIDER_RANGE_FACTOR);
        *max = max.min(centre * SLIDER_RANGE_FACTOR).max(centre);
        if *kind == Kind::Count {
            *min = min.ceil();
            *max = largest_valid(document, path, magnitude.unwrap_or(*min).max(*min), *max);
            *logarithmic &= *max > *min * SLIDER_RANGE_FACTOR;
        }
    }
    Some(control)
}

/// Joins the names of controls with commas. The path of a slider's value becomes that slider's name, so that the page shows it once.
/// The slider of a call that an edit has removed is left out.
pub fn with_slider_names<'a>(document: &Document, names: impl Iterator<Item = &'a str>) -> String {
    let mut listed: Vec<String> = Vec::new();
    let parts = LazyCell::new(|| SliderParts::of(document));
    let is_dead = |slider| parts.as_ref().is_ok_and(|parts| parts.lacks_link(&slider));
    for name in names.filter(|name| !PartSlider::parse(name).is_some_and(is_dead)) {
        let slider = PartSlider::of_path(document, name);
        let name = slider.map_or_else(|| name.to_owned(), |slider| slider.name());
        if !listed.contains(&name) {
            listed.push(name);
        }
    }
    crate::view::write_list(&listed)
}

/// The error for the name of a part's slider whose part does not exist or does not have that slider. One that [`with_slider_names`] leaves out has none.
pub fn part_slider_problem(document: &Document, name: &str) -> Option<String> {
    let slider = PartSlider::parse(name)?;
    match SliderParts::of(document) {
        Ok(parts) => parts.check(&slider).err().filter(|_| !parts.lacks_link(&slider)),
        Err(issue) => Some(issue.problem),
    }
}

/// Bisects for the largest count that the scenario allows, such as the number of replicas for a quorum.
fn largest_valid(document: &Document, path: &str, mut valid: f64, limit: f64) -> f64 {
    let mut count = limit;
    let mut invalid = limit + 1.0;
    while count > valid {
        let mut candidate = document.clone();
        if apply(&mut candidate, path, &Kind::Count.print(count)).is_ok()
            && runner::plan(&candidate).is_ok()
        {
            valid = count;
        } else {
            invalid = count;
        }
        count = f64::midpoint(valid, invalid).floor();
    }
    valid
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn the_slider_of_a_quorum_ends_at_the_number_of_replicas() {
        let replication = json!({ "mode": "quorum", "replicas": 5, "read": 2, "write": 1 });
        let document = Document::from_value(json!({
            "v": 1,
            "nodes": { "users": { "kind": "client" }, "db": { "kind": "store", "replication": replication } },
            "workload": { "users": { "loop": "open", "to": "db", "rate": "10/s" } },
            "faults": [{ "name": "outage", "fault": "crash", "target": "db", "at": "1s", "duration": "2s" }],
        })).unwrap();
        let control = |path| path_control(&document, &document, path);
        let editor = control("nodes.db.replication.read").unwrap().editor;
        assert!(matches!(editor, Widget::Slider { min: 1.0, max: 5.0, .. }), "{editor:?}");
        for path in ["faults.0.lasts", "faults.outage.duration"] {
            assert_eq!(control(path).unwrap().text, "2s");
        }
        assert_eq!(control("nodes.db.colour"), None);
        assert_eq!(control("nodes.cache.concurrency"), None);
    }

    #[test]
    fn a_slider_goes_beyond_the_present_value_whatever_was_edited() {
        let design = |name: &str, threads: u32, replicas: u32| {
            let replication = json!({ "mode": "quorum", "replicas": replicas, "read": 3 });
            Document::from_value(json!({
                "v": 1,
                "nodes": { "users": { "kind": "client" }, name: { "kind": "store", "concurrency": threads, "replication": replication } },
                "workload": { "users": { "loop": "open", "to": name, "rate": "10/s" } },
            })).unwrap()
        };
        let end = |original: &Document, threads, key: &str| {
            let control =
                path_control(&design("db", threads, 7), original, &format!("nodes.db.{key}"));
            let Widget::Slider { max, .. } = control.unwrap().editor else { unreachable!() };
            max
        };
        let (opened, without_node) = (design("db", 4, 3), design("old", 4, 3));
        assert_eq!(
            [8, 40, 50].map(|threads| end(&opened, threads, "concurrency")),
            [40.0, 40.0, 500.0]
        );
        assert!(end(&without_node, 8, "concurrency") >= 80.0);
        assert_eq!(end(&opened, 4, "replication.read"), 7.0);
    }
}
