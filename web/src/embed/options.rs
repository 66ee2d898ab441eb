//! Embed options, and resize messages to the parent page.

use js_sys::{Object, Reflect};
use netsplit_base::summary::{Metric, Summary};
use netsplit_model::scenario::{ControlState, Editor};
use netsplit_session::session::{Design, Opened, Outline};
use wasm_bindgen::JsValue;

use crate::browser::theme::Theme;
use crate::browser::window;

/// The height that an embed asks for, in pixels, unless its content needs more. `embed.js` starts with the same.
pub(crate) const DEFAULT_HEIGHT: f64 = 560.0;

/// The number of controls, and of metrics, that an embed shows unless its link lists them.
const DEFAULT_COUNT: usize = 3;

/// The embed options of a link.
#[derive(Clone, PartialEq, Debug, Default)]
pub(crate) struct Embed {
    /// True to use the compact embed layout.
    pub on: bool,
    /// Pictures that are shown.
    pub pictures: Pictures,
    /// Ids of the metrics to show; `None` for the defaults.
    pub tiles: Option<Vec<String>>,
    /// Index of the try to apply on load.
    pub tried: Option<u32>,
    /// Names of the controls to show; `None` for the defaults.
    pub controls: Option<Vec<String>>,
    /// Overrides the stored theme.
    pub theme: Option<Theme>,
    /// True to start playback after the first run.
    pub autoplay: bool,
    /// The part of the run that is played, in seconds.
    pub window: Option<(f64, f64)>,
    /// Names of the controls that the link sets.
    changed: Vec<String>,
    /// True if the link has a `figure`.
    names_figure: bool,
}

#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub(crate) enum Pictures {
    /// The figure, or the diagram where the scenario has none.
    #[default]
    Figure,
    /// The figure and a chart.
    Both,
    Diagram,
    Charts,
}

impl Embed {
    /// Reads the options from a link's view parameters.
    pub(crate) fn read(link: &Opened) -> Self {
        let value = |name: &str| {
            let found = link.view.iter().find(|(key, _)| key == name);
            found.map(|(_, value)| value.as_str())
        };
        let list = |names: &str| {
            let names = names.split(',').filter(|name| !name.is_empty());
            names.map(ToOwned::to_owned).collect()
        };
        Self {
            on: value("embed") == Some("1"),
            pictures: match value("view") {
                Some("diagram") => Pictures::Diagram,
                Some("charts") => Pictures::Charts,
                Some("both") => Pictures::Both,
                _ => Pictures::Figure,
            },
            tiles: value("tiles").map(list),
            tried: value("step").and_then(|number| number.parse::<u32>().ok()?.checked_sub(1)),
            controls: value("controls").map(list),
            theme: value("theme").and_then(Theme::named),
            autoplay: value("autoplay") == Some("1"),
            window: link.window,
            changed: changed_controls(&link.second.as_ref().unwrap_or(&link.first).0),
            names_figure: value("figure").is_some(),
        }
    }

    /// The embed of a design whose link has no view settings.
    pub(crate) fn of(design: &Design) -> Self {
        Self {
            changed: changed_controls(design),
            ..Self::default()
        }
    }

    /// False if the link asks for the architecture diagram.
    pub(crate) fn allows_figure(&self) -> bool {
        self.pictures != Pictures::Diagram || self.names_figure
    }

    /// The controls that the link lists. Otherwise up to three: the story's, making room for those that the link sets.
    pub(crate) fn shown_controls<'a>(&self, design: &'a Design) -> Vec<&'a ControlState> {
        if let Some(names) = &self.controls {
            return named_controls(design, names);
        }
        let mut shown = named_controls(design, &design.outline.embed_controls);
        if shown.is_empty() {
            shown.extend(design.controls.iter().filter(|one| is_slider(one)));
        }
        if shown.is_empty() {
            shown.extend(&design.standard);
        }
        shown.truncate(DEFAULT_COUNT);
        for control in named_controls(design, &self.changed) {
            if shown.contains(&control) {
                continue;
            }
            // The first slider stays, so that there is always one to drag.
            let slider = shown.iter().position(|one| is_slider(one));
            let is_spare = |index: &usize| {
                Some(*index) != slider && !self.changed.contains(&shown[*index].name)
            };
            if shown.len() < DEFAULT_COUNT {
                shown.push(control);
            } else if let Some(index) = (0..DEFAULT_COUNT).rfind(is_spare) {
                shown[index] = control;
            }
        }
        shown
    }

    /// The metrics that the link lists. Otherwise three: those that a try points at, then the story's, then any with a value.
    pub(crate) fn shown_metrics<'a>(
        &self,
        outline: &Outline,
        summary: &'a Summary,
        highlighted: &[String],
    ) -> Vec<&'a Metric> {
        if let Some(ids) = &self.tiles {
            return ids.iter().filter_map(|id| summary.metric(id)).collect();
        }
        let named = highlighted.iter().chain(&outline.tiles);
        let measured = summary.metrics.iter().filter(|one| one.value.is_some());
        let mut shown: Vec<&Metric> = Vec::new();
        for metric in named.filter_map(|id| summary.metric(id)).chain(measured) {
            if shown.len() < DEFAULT_COUNT && shown.iter().all(|one| one.id != metric.id) {
                shown.push(metric);
            }
        }
        shown
    }
}

/// The lab's controls, then the standard sliders that none of them replaces.
pub(crate) fn all_controls(design: &Design) -> Vec<&ControlState> {
    let mut all: Vec<_> = design.controls.iter().collect();
    for control in &design.standard {
        if all.iter().all(|one| one.name != control.name) {
            all.push(control);
        }
    }
    all
}

/// Controls by name, each once. `global.latency` names the lab's own slider where that replaces the standard one.
fn named_controls<'a>(design: &'a Design, names: &[String]) -> Vec<&'a ControlState> {
    let mut found = Vec::new();
    for name in names {
        let slot = name.strip_prefix("global.");
        let is_named = |one: &&ControlState| {
            one.name == *name || one.standard.is_some_and(|own| Some(own.word()) == slot)
        };
        let control = all_controls(design).into_iter().find(is_named);
        found.extend(control.filter(|one| !found.contains(one)));
    }
    found
}

fn changed_controls(design: &Design) -> Vec<String> {
    let mut all = all_controls(design);
    all.retain(|control| control.is_changed());
    all.iter().map(|control| control.name.clone()).collect()
}

fn is_slider(control: &ControlState) -> bool {
    matches!(control.editor, Editor::Slider { .. })
}

/// Posts the preferred height to the parent page, in Netsplit's and Embedly's formats.
pub(crate) fn post_height(height: f64) {
    let Ok(Some(parent)) = window().parent() else {
        return;
    };
    let own = Object::new();
    // Cannot fail on a new plain object.
    let _ = Reflect::set(&own, &"netsplit".into(), &"resize".into());
    let _ = Reflect::set(&own, &"height".into(), &height.into());
    let embedly = Object::new();
    let _ = Reflect::set(&embedly, &"context".into(), &"iframe.resize".into());
    let _ = Reflect::set(&embedly, &"height".into(), &height.into());
    let words = js_sys::JSON::stringify(&embedly).map_or(JsValue::NULL, Into::into);
    // Any page may embed this one, and a height is no secret.
    let _ = parent.post_message(&own, "*");
    let _ = parent.post_message(&words, "*");
}

#[cfg(test)]
mod tests {
    use super::*;
    use netsplit_model::link::Link;

    fn shown_controls(query: &str) -> Vec<String> {
        let link = Opened::of(&Link::open(&format!("lab=start&{query}"), "")).unwrap();
        let shown = Embed::read(&link).shown_controls(&link.first.0);
        shown.iter().map(|one| one.name.clone()).collect()
    }

    #[test]
    fn a_control_that_the_link_sets_is_among_at_most_three() {
        for (name, value) in [("attempts", "2"), ("global.errors", "5%25")] {
            let shown = shown_controls(&format!("{name}={value}"));
            assert!(
                shown.len() <= 3 && shown.contains(&name.to_owned()),
                "{shown:?}"
            );
        }
    }

    #[test]
    fn a_list_of_controls_is_shown_as_given() {
        assert_eq!(
            shown_controls("controls=attempts,rate,attempts&global.errors=5%25"),
            ["attempts", "rate"]
        );
        assert!(shown_controls("controls=").is_empty());
    }

    #[test]
    fn embed_options_are_read_from_the_link() {
        let link = Link::open(
            "lab=start&embed=1&view=charts&controls=rate,latency&theme=dark&from=10s&tiles=p99&step=2",
            "",
        );
        let embed = Embed::read(&Opened::of(&link).unwrap());
        assert!(embed.on && !embed.autoplay);
        assert_eq!(embed.pictures, Pictures::Charts);
        assert_eq!(embed.theme, Some(Theme::Dark));
        assert_eq!(embed.window, Some((10.0, f64::INFINITY)));
        assert_eq!(
            (embed.tiles, embed.tried),
            (Some(vec!["p99".to_owned()]), Some(1))
        );
        let names = embed.controls.unwrap_or_default();
        assert_eq!(names, ["rate", "latency"]);
    }
}
