//! The slider row: its labels, the sliders of single parts in it, and the controls that can be added.

use netsplit_base::sort;
use netsplit_base::topology::Topology;
use netsplit_scenario::scenario::part_slider::PartSlider;
use netsplit_scenario::scenario::{ControlState, StandardSlider, Widget};
use netsplit_session::session::simple_view::{all_controls, slider_paths};
use netsplit_session::session::{control_name, has_part_slider};

use super::change::PendingChange;
use super::message::{EditsMessage, Effects, PinsMessage, RaceMessage};
use super::trial::Surface;
use super::{State, part_control};
use crate::ui::lock::is_locked;
use crate::ui::setting_name::setting_name;

/// Puts the sliders of parts last and in the order of their names, so that none changes its place when it reaches zero.
pub(super) fn sort_part_sliders(row: &mut [&ControlState]) {
    sort::by_key(row, |control| PartSlider::parse(&control.name).map(|_| control.name.clone()));
}

impl State {
    /// The controls of the row, with their current values. A control whose label is taken is named after its parameter.
    pub(crate) fn shown_controls(&self) -> Vec<ControlState> {
        let design = self.design();
        let declared = all_controls(design);
        let mut row: Vec<ControlState> = Vec::new();
        for mut control in self.own_controls() {
            if let Some((slider, summary)) =
                PartSlider::parse(&control.name).zip(self.shown_summaries().pop())
            {
                control = part_control(&slider, design, &summary.topology);
            }
            let earlier = declared.iter().copied().take_while(|other| other.name != control.name);
            // A step may set a field of a call policy, such as a bulkhead's "Queue".
            let is_ambiguous =
                self.settings.current_step().is_some() && control.name.starts_with("calls.");
            if is_ambiguous || earlier.chain(&row).any(|other| other.label == control.label) {
                control.label = setting_name(design, slider_paths(design, &control.name)[0]);
            }
            self.extend_to_breaking_point(&mut control);
            row.push(control);
        }
        row
    }

    /// The load slider reaches the load at which an SLO fails.
    fn extend_to_breaking_point(&self, control: &mut ControlState) {
        let table =
            self.weak_points.shown().filter(|_| control.name == StandardSlider::Load.path());
        let breaks = table.and_then(|table| table.load_limit()?.breaks);
        if let (Widget::Slider { max, .. }, Some(breaks)) = (&mut control.editor, breaks) {
            *max = max.max(breaks);
        }
    }

    /// The name and label of each of the design's controls that the row lacks; `None` in an embed, which keeps its author's choice.
    pub(crate) fn addable_controls(&self) -> Option<Vec<(String, String)>> {
        let row = (!self.view.is_embed).then(|| self.own_controls())?;
        let mut controls = all_controls(self.design());
        controls.retain(|control| {
            row.iter().all(|shown| shown.name != control.name)
                && !is_locked(self.design(), &control.name)
                && self.race.shares(&control.name)
        });
        Some(controls.iter().map(|control| (control.name.clone(), control.label.clone())).collect())
    }

    /// The sliders of parts that the link lists or the reader has moved, unless their parts are gone.
    pub(super) fn named_part_controls(&self) -> Vec<ControlState> {
        let design = self.design();
        let unknown = Topology::default();
        let summaries = self.shown_summaries();
        let topology = summaries.last().map_or(&unknown, |summary| &summary.topology);
        let names = self.view.controls.iter().flatten().chain(self.pins.added_sliders());
        names
            .filter_map(|name| {
                PartSlider::parse(name).filter(|slider| has_part_slider(design, slider))
            })
            .map(|slider| part_control(&slider, design, topology))
            .collect()
    }

    /// Sets a control. The slider of a part also joins the row.
    pub(super) fn set_control(&self, name: String, text: String, is_dragging: bool) -> Effects {
        let mut listed = self.view.controls.iter().flatten();
        let is_authors = self.view.is_embed && listed.any(|other| control_name(other) == name);
        let joining = PartSlider::parse(&name).filter(|_| !is_authors);
        let mut effects = Effects::new();
        let mut surface = Surface::Settings;
        if self.race.is_active() {
            let is_in_row = self.own_controls().iter().any(|control| control.name == name);
            if is_in_row || joining.is_some() {
                surface = Surface::Stage;
            }
            effects.push(RaceMessage::Scope(name.clone(), is_in_row).into());
        }
        let change = PendingChange::set(name, text, is_dragging, surface);
        effects.push(EditsMessage::Enqueue(change).into());
        effects.extend(joining.map(|slider| PinsMessage::Slider(slider.name(), true).into()));
        effects
    }
}
