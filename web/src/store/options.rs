//! The options of the simple view that a link or a block sets.

use netsplit_base::summary::{Metric, Summary};
use netsplit_model::internal::CHANGED_FROM;
use netsplit_model::scenario::ControlState;
use netsplit_session::internal::{
    all_controls, default_controls, default_metrics, is_slider, named_controls, opening_controls,
};
use netsplit_session::session::{Design, OpenedLink};

use super::opening::{linked_run, view_param};
use crate::browser::theme::Theme;

/// The maximum number of scenario controls that an embed shows, unless its link lists the controls.
const MAX_SCENARIO_CONTROLS: usize = 3;

/// The view options of a link.
#[derive(Clone, PartialEq, Debug, Default)]
pub(crate) struct ViewOptions {
    /// True in an embed, which has no header and no Explore.
    pub is_embed: bool,
    /// Which of the figure, diagram and charts are shown.
    pub pictures: PictureLayout,
    /// Ids of the metrics to show; `None` for the defaults.
    pub tiles: Option<Vec<String>>,
    /// The index of the lesson step to apply on load.
    pub tried: Option<u32>,
    /// Names of the controls to show; `None` for the defaults.
    pub controls: Option<Vec<String>>,
    /// Overrides the stored theme.
    pub theme: Option<Theme>,
    /// Whether playback starts by itself; `None` if the link does not say.
    pub autoplay: Option<bool>,
    /// The part of the run that is played, in seconds.
    pub window: Option<(f64, f64)>,
    /// True if the link carries the run before the sender's last change.
    pub shows_change: bool,
    /// Names of the controls that the link sets.
    changed_controls: Vec<String>,
    /// True if the link has a `figure`.
    names_figure: bool,
}

#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub(crate) enum PictureLayout {
    /// The figure, or the diagram where the scenario has none.
    #[default]
    Figure,
    /// The figure and a chart.
    Both,
    Diagram,
    Charts,
}

impl ViewOptions {
    /// Reads the options from a link's view parameters.
    pub(crate) fn read(link: &OpenedLink) -> Self {
        let value = |name| view_param(link, name);
        let parse_names = |names: &str| {
            let names = names.split(',').filter(|name| !name.is_empty());
            names.map(ToOwned::to_owned).collect()
        };
        Self {
            is_embed: value("embed") == Some("1"),
            pictures: match value("view") {
                Some("diagram") => PictureLayout::Diagram,
                Some("charts") => PictureLayout::Charts,
                Some("both") => PictureLayout::Both,
                _ => PictureLayout::Figure,
            },
            tiles: value("tiles").map(parse_names),
            tried: value("step").and_then(|number| number.parse::<u32>().ok()?.checked_sub(1)),
            controls: value("controls").map(parse_names),
            theme: value("theme").and_then(Theme::named),
            autoplay: value("autoplay").map(|word| word == "1"),
            window: link.window,
            shows_change: value(CHANGED_FROM).is_some(),
            changed_controls: changed_controls(&linked_run(link).0),
            names_figure: value("figure").is_some(),
        }
    }

    /// The options for embedding a design whose link has no view settings.
    pub(crate) fn for_design(design: &Design) -> Self {
        Self { is_embed: true, changed_controls: changed_controls(design), ..Self::default() }
    }

    /// True if the link sets no control and no step, so that the scenario's question applies.
    pub(crate) fn is_unchanged(&self) -> bool {
        self.changed_controls.is_empty() && self.tried.is_none()
    }

    /// False if the link asks for the architecture diagram.
    pub(crate) fn allows_figure(&self) -> bool {
        self.pictures != PictureLayout::Diagram || self.names_figure
    }

    /// The controls to show: the step's controls in `shown`, followed by the controls that the link lists. If the link has no list, the controls that
    /// it sets and the default sliders follow instead.
    pub(crate) fn shown_controls<'a>(
        &self,
        design: &'a Design,
        mut shown: Vec<&'a ControlState>,
        by_path: &'a [ControlState],
        is_lab: bool,
    ) -> Vec<&'a ControlState> {
        let add_unique = |shown: &mut Vec<&'a ControlState>,
                          candidates: Vec<&'a ControlState>,
                          limit| {
            for control in candidates {
                if shown.len() < limit && shown.iter().all(|existing| existing.name != control.name)
                {
                    shown.push(control);
                }
            }
        };
        if let Some(names) = &self.controls {
            for name in names.chunks(1) {
                let mut matching_controls = named_controls(design, name);
                matching_controls.extend(by_path.iter().find(|control| control.name == name[0]));
                add_unique(&mut shown, matching_controls, usize::MAX);
            }
            return shown;
        }
        add_unique(&mut shown, by_path.iter().collect(), MAX_SCENARIO_CONTROLS);
        // An embedded custom design shows more of its own controls, because its author chose them for the reader.
        let is_custom_embed = self.is_embed && !is_lab;
        if shown.is_empty() || is_custom_embed {
            let link_controls = named_controls(design, &self.changed_controls);
            let mut initial_controls =
                opening_controls(design, if is_custom_embed { MAX_SCENARIO_CONTROLS } else { 1 });
            initial_controls.retain(|control| !link_controls.contains(control));
            initial_controls.truncate(MAX_SCENARIO_CONTROLS.saturating_sub(link_controls.len()));
            // Skip changed default sliders here, so that they are appended in their usual order below.
            let defaults = default_controls(design, Vec::new());
            initial_controls.extend(link_controls.into_iter().filter(|control| {
                is_custom_embed || !defaults[..defaults.len().min(2)].contains(control)
            }));
            add_unique(&mut shown, initial_controls, MAX_SCENARIO_CONTROLS);
        }
        // Leave room for at least one slider.
        if !shown.iter().any(|control| is_slider(control)) {
            shown.truncate(MAX_SCENARIO_CONTROLS - 1);
        }
        let mut shown = default_controls(design, shown);
        if is_custom_embed {
            shown.truncate(MAX_SCENARIO_CONTROLS);
        }
        shown
    }

    /// The metrics that the link lists, or else two default metrics, chosen first from `preferred`.
    pub(crate) fn shown_metrics<'a>(
        &self,
        summary: &'a Summary,
        preferred: &[String],
    ) -> Vec<&'a Metric> {
        match &self.tiles {
            Some(ids) => ids.iter().filter_map(|id| summary.metric(id)).collect(),
            None => default_metrics(summary, preferred),
        }
    }
}

fn changed_controls(design: &Design) -> Vec<String> {
    let mut controls = all_controls(design);
    controls.retain(|control| control.is_changed());
    controls.iter().map(|control| control.name.clone()).collect()
}

#[cfg(test)]
mod tests {
    use super::*;
    use netsplit_model::link::Link;

    fn shown_controls(query: &str) -> Vec<String> {
        let link = OpenedLink::of(&Link::open(&format!("lab=start&{query}"), "")).unwrap();
        let controls =
            ViewOptions::read(&link).shown_controls(&link.first.0, Vec::new(), &[], true);
        controls.iter().map(|control| control.name.clone()).collect()
    }

    #[test]
    fn a_control_that_the_link_sets_is_among_at_most_four() {
        for (name, value) in [("attempts", "2"), ("global.errors", "5%25")] {
            let names = shown_controls(&format!("{name}={value}"));
            assert!(names.len() <= 4 && names.contains(&name.to_owned()), "{names:?}");
        }
    }

    #[test]
    fn a_lab_opens_with_its_own_control_then_latency_and_packet_loss() {
        assert_eq!(shown_controls(""), ["attempts", "latency", "global.loss"]);
        assert_eq!(shown_controls("global.loss=5%25"), ["attempts", "latency", "global.loss"]);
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
        let embed = ViewOptions::read(&OpenedLink::of(&link).unwrap());
        assert!(embed.is_embed && embed.autoplay.is_none());
        assert_eq!(embed.pictures, PictureLayout::Charts);
        assert_eq!(embed.theme, Some(Theme::Dark));
        assert_eq!(embed.window, Some((10.0, f64::INFINITY)));
        assert_eq!((embed.tiles, embed.tried), (Some(vec!["p99".to_owned()]), Some(1)));
        let names = embed.controls.unwrap_or_default();
        assert_eq!(names, ["rate", "latency"]);
    }
}
