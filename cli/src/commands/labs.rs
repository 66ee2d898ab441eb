//! `labs`: lists the built-in scenarios.

use netsplit_base::params::{Issues, Kind};
use netsplit_labs::presets::{self, Preset};
use netsplit_scenario::scenario::{ControlState, Try, Widget, controls, standard_controls};
use serde::Serialize;

use crate::arguments::Labs;
use crate::output;
use crate::table::Table;

/// A lab's entry in the output.
#[derive(Serialize)]
struct LabListing {
    id: &'static str,
    family: &'static str,
    title: String,
    claim: String,
    controls: Vec<ControlListing>,
    objectives: Vec<String>,
    /// The standard sliders, except those that the lab overrides with its own control.
    #[serde(skip)]
    standard: Vec<ControlListing>,
    #[serde(skip)]
    tries: Vec<Try>,
}

/// A control's entry in the output.
#[derive(Serialize)]
struct ControlListing {
    name: String,
    label: String,
    help: String,
    value: String,
    /// Allowed values, in words.
    allowed: String,
    /// Minimum, if there is one.
    #[serde(skip_serializing_if = "Option::is_none")]
    min: Option<String>,
    /// Maximum, if there is one.
    #[serde(skip_serializing_if = "Option::is_none")]
    max: Option<String>,
    /// The options of a choice control.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    options: Vec<String>,
    /// Labels of special values, as `value: label`.
    #[serde(skip)]
    meanings: Vec<String>,
}

/// Lists the labs.
///
/// # Errors
/// If a lab cannot be read, or the list cannot be written.
pub(super) fn list_labs(labs: &Labs) -> Result<bool, Issues> {
    let listings: Vec<LabListing> =
        presets::all().iter().map(lab_listing).collect::<Result<_, _>>()?;
    if labs.json {
        output::print_json(&listings)?;
    } else {
        output::print(&format_labs(&listings, labs.verbose))?;
    }
    Ok(true)
}

fn lab_listing(preset: &Preset) -> Result<LabListing, Issues> {
    let document = preset.document();
    let scenario = document.scenario()?;
    let lab_controls = controls(&document, &document);
    let mut standard_sliders = standard_controls(&document, &document);
    standard_sliders.retain(|slider| lab_controls.iter().all(|state| state.name != slider.name));
    Ok(LabListing {
        standard: standard_sliders.into_iter().map(control_listing).collect(),
        tries: scenario.story.tries.0.clone(),
        id: preset.id,
        family: preset.family,
        title: scenario.title.clone(),
        claim: scenario.story.claim.clone(),
        controls: lab_controls.into_iter().map(control_listing).collect(),
        objectives: scenario.objectives.iter().map(|objective| objective.want.clone()).collect(),
    })
}

fn control_listing(control: ControlState) -> ControlListing {
    let (min, max) = slider_bounds(&control.editor);
    let options = editor_options(control.editor.clone());
    let values = options.iter().map(String::as_str).chain(control.optional.then_some("none"));
    let labelled_values = values.filter(|value| control.label_of(value) != *value);
    let value_labels =
        labelled_values.map(|value| format!("{value}: {}", control.label_of(value))).collect();
    let allowed_values = if options.is_empty() {
        range_text(min.as_deref(), max.as_deref())
    } else {
        format!("one of {}", options.join(", "))
    };
    let none_suffix = if control.optional { ", or none" } else { "" };
    ControlListing {
        name: control.name,
        label: control.label,
        help: control.help,
        value: control.text,
        allowed: allowed_values + none_suffix,
        min,
        max,
        options,
        meanings: value_labels,
    }
}

/// A slider's minimum and maximum as text; `None` for an unbounded end.
fn slider_bounds(editor: &Widget) -> (Option<String>, Option<String>) {
    let Widget::Slider { kind, min, max, .. } = editor else {
        return (None, None);
    };
    let format_bound =
        |magnitude: f64| is_bounded(magnitude).then(|| Kind::print(*kind, magnitude));
    (format_bound(*min), format_bound(*max))
}

/// True if a range limit is a real bound, not a placeholder for "unbounded".
fn is_bounded(magnitude: f64) -> bool {
    magnitude.is_finite() && magnitude.abs() < f64::MAX
}

fn editor_options(editor: Widget) -> Vec<String> {
    match editor {
        Widget::Choice { options } | Widget::Several { options } => options,
        Widget::Flag => ["true", "false"].map(str::to_owned).to_vec(),
        Widget::Slider { .. } | Widget::Text | Widget::Part => Vec::new(),
    }
}

fn range_text(min: Option<&str>, max: Option<&str>) -> String {
    match (min, max) {
        (Some(min), Some(max)) => format!("{min} to {max}"),
        (Some(min), None) => format!("{min} or more"),
        (None, Some(max)) => format!("{max} or less"),
        (None, None) => "a string or distribution".to_owned(),
    }
}

fn format_labs(labs: &[LabListing], verbose: bool) -> String {
    let mut table = Table::new(0..0);
    for lab in labs {
        table.add_row(&[lab.id, &lab.title]);
    }
    let mut lines = Vec::new();
    let mut current_family = "";
    for (lab, line) in labs.iter().zip(table.lines()) {
        if lab.family != current_family {
            current_family = lab.family;
            let separator = if lines.is_empty() || verbose { "" } else { "\n" };
            lines.push(format!("{separator}{current_family}\n"));
        }
        lines.push(line + "\n");
        if verbose {
            lines.push(format_details(lab));
        }
    }
    lines.concat()
}

fn format_details(lab: &LabListing) -> String {
    let mut table = Table::new(0..0);
    for control in lab.controls.iter().chain(&lab.standard) {
        let setting = format!("  {}={}", control.name, control.value);
        let allowed = if control.meanings.is_empty() {
            control.allowed.clone()
        } else {
            format!("{} ({})", control.allowed, control.meanings.join("; "))
        };
        table.add_row(&[setting.as_str(), &control.label, &allowed]);
    }
    let experiments: String = lab.tries.iter().map(format_experiment).collect();
    format!("{}{experiments}\n", table.text())
}

fn format_experiment(experiment: &Try) -> String {
    match experiment.answer.as_str() {
        "" => format!("    Try: {}\n", experiment.says),
        answer => format!("    Try: {}\n      Answer: {answer}\n", experiment.says),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn open_ended_ranges_are_described_in_words() {
        assert_eq!(range_text(Some("1"), Some("8")), "1 to 8");
        assert_eq!(range_text(Some("1"), None), "1 or more");
        let slider = Widget::Slider {
            kind: Kind::Count,
            min: 1.0,
            max: f64::MAX,
            magnitude: None,
            logarithmic: false,
            step: None,
        };
        assert_eq!(slider_bounds(&slider), (Some("1".to_owned()), None));
    }
}
