//! The values of the sliders of single nodes, instances and links, which figures show on those parts.

use netsplit_base::time::Instant;
use netsplit_base::topology::Topology;
use netsplit_engine::kernel::Effect;
use netsplit_engine::observer::RunSnapshot;
use netsplit_scenario::assumptions::raised_sliders;
use netsplit_scenario::scenario::part_slider::{PartSetting, PartSlider};
use serde::{Deserialize, Serialize};

use super::drawing::{Card, Drawing, Emphasis, Style, Wire};

/// The values of one part's sliders.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct Tag {
    /// The node or instance, or both ends of the link.
    pub ends: Vec<String>,
    /// The display name of the part.
    pub part: String,
    /// The values, such as "+40 ms" and "5 % loss".
    pub values: Vec<String>,
    /// True if an error rate is among the values.
    pub has_errors: bool,
    /// In a figure with lanes, the indexes of the arrows that travel on the link.
    pub arrows: Vec<u32>,
}

/// True if `id` is the node or instance `part`, or an instance of it.
fn is_within(id: &str, part: &str) -> bool {
    id == part || id.split('/').next() == Some(part)
}

impl Tag {
    /// One tag for each part among these sliders and values.
    pub fn all(sliders: Vec<(PartSlider, f64)>, topology: &Topology) -> Vec<Self> {
        let mut tags: Vec<Self> = Vec::new();
        for (slider, value) in sliders {
            let percent = (value * 1e8).round() / 1e6;
            let text = match slider.setting {
                PartSetting::Latency if value >= 1.0 => format!("+{value} s"),
                PartSetting::Latency => format!("+{} ms", (value * 1e9).round() / 1e6),
                PartSetting::Errors => format!("{percent} % errors"),
                PartSetting::Loss => format!("{percent} % loss"),
            };
            let ends: Vec<_> = slider.ends().map(str::to_owned).collect();
            let has_errors = slider.setting == PartSetting::Errors;
            match tags.iter_mut().find(|tag| tag.ends == ends) {
                Some(tag) => {
                    tag.values.push(text);
                    tag.has_errors |= has_errors;
                }
                None => tags.push(Self {
                    ends,
                    part: slider.part_label(topology),
                    values: vec![text],
                    has_errors,
                    arrows: Vec::new(),
                }),
            }
        }
        tags
    }

    /// Adds a text to the tag of a part, given the name and the label of each of its ends. A part has at most one tag.
    pub(super) fn add(tags: &mut Vec<Self>, ends: &[(&str, &str)], text: &str) {
        let (names, labels): (Vec<_>, Vec<_>) =
            ends.iter().map(|(name, label)| ((*name).to_owned(), *label)).unzip();
        match tags.iter_mut().find(|tag| tag.ends == names) {
            Some(tag) => tag.values.push(text.to_owned()),
            None => tags.push(Self {
                ends: names,
                part: labels.join(" \u{2194} "),
                values: vec![text.to_owned()],
                arrows: Vec::new(),
                has_errors: false,
            }),
        }
    }

    /// The values as one text.
    pub fn text(&self) -> String {
        self.values.join(", ")
    }

    /// The part and its values, for a figure that does not draw the part itself.
    pub fn full_text(&self) -> String {
        format!("{}: {}", self.part, self.text())
    }

    /// True if the values apply to the whole card or wire with these ids.
    pub fn covers(&self, ids: &[&str]) -> bool {
        self.matches(ids, is_within)
    }

    /// True if the values apply to at least one process or link of the card or wire with these ids.
    pub fn touches(&self, ids: &[&str]) -> bool {
        self.matches(ids, |id, end| is_within(id, end) || is_within(end, id))
    }

    /// True if the values apply to a link of the wire with these ids, or to one of its ends.
    pub(super) fn affects_wire(&self, ids: &[&str]) -> bool {
        self.touches(ids) || ids.chunks(1).any(|id| self.touches(id))
    }

    /// True if the node or instance `id` has a process at either end.
    pub fn has_end(&self, id: &str) -> bool {
        self.ends.iter().any(|end| is_within(id, end) || is_within(end, id))
    }

    fn matches(&self, ids: &[&str], fits: fn(&str, &str) -> bool) -> bool {
        let is_pair = |(id, end): (&&str, &String)| fits(id, end);
        ids.len() == self.ends.len()
            && (ids.iter().zip(&self.ends).all(is_pair)
                || ids.iter().rev().zip(&self.ends).all(is_pair))
    }
}

/// A tag goes on a message of its link, or else on the lane of an end. A part with neither is listed below the figure.
fn add_to_lanes(tags: Vec<Tag>, topology: &Topology, drawing: &mut Drawing) {
    for mut tag in tags {
        for (index, arrow) in (0..).zip(&drawing.arrows) {
            let ids = match &arrow.message {
                Some(message) => message.ends.map(|end| &*topology.processes[end as usize].name),
                None => arrow
                    .lanes
                    .map(|lane| drawing.lanes.get(lane as usize).map_or("", |lane| &lane.id)),
            };
            if tag.covers(&ids) {
                tag.arrows.push(index);
            }
        }
        if tag.arrows.is_empty() && !drawing.lanes.iter().any(|lane| tag.has_end(&lane.id)) {
            drawing.latencies.push(tag.full_text());
        } else {
            drawing.tags.push(tag);
        }
    }
}

/// Adds the tags of a run, and removes the labels of wires that would repeat them.
pub(super) fn add_to_drawing(moment: &RunSnapshot<'_>, drawing: &mut Drawing) {
    let mut sliders = raised_sliders(moment.plan);
    // The status of a card gives its error rate already.
    sliders.retain(|(slider, _)| {
        let has_status = |card: &Card| {
            is_within(&card.id, &slider.part()) && !card.is_small && !card.status.text.is_empty()
        };
        slider.setting != PartSetting::Errors
            || drawing.is_cluster
            || !drawing.cards.iter().any(has_status)
    });
    let mut tags = Tag::all(sliders, &moment.plan.shape.topology);
    let slider_count = tags.len();
    for figure_tag in std::mem::take(&mut drawing.tags) {
        Tag::add(&mut tags, &[(&figure_tag.ends[0], &figure_tag.part)], &figure_tag.text());
    }
    super::marks::add(moment, drawing, &mut tags);
    if tags.is_empty() || drawing.cards.is_empty() {
        return add_to_lanes(tags, &moment.plan.shape.topology, drawing);
    }
    let has_other_cause = moment.plan.faults.iter().any(|fault| {
        matches!(fault.effect, Some(Effect::Latency(_) | Effect::Loss { .. }))
            && (fault.from > Instant::ZERO || fault.to < Instant::NEVER)
            && (fault.from..fault.to).contains(&moment.at)
    });
    let states_link = |wire: &Wire| match wire.label.style {
        Style::Waiting => {
            wire.gate.as_ref().is_none_or(|gate| gate.style != Style::Waiting)
                || drawing.design.is_none()
        }
        // An idle wire's label is a harmless partition.
        Style::Idle => wire.emphasis != Emphasis::Idle,
        _ => false,
    };
    for wire in drawing.wires.iter_mut().filter(|wire| states_link(wire)) {
        let ids = wire.ends.map(|card| drawing.cards[card as usize].id.as_str());
        if !has_other_cause && tags[..slider_count].iter().any(|tag| tag.affects_wire(&ids)) {
            wire.label.text.clear();
        }
    }
    // A design has the values in its own labels.
    if drawing.design.is_none() {
        drawing.tags = tags;
    }
}
