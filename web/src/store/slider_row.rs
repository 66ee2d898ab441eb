//! The slider row: its labels, the sliders of single parts in it, and the controls that can be added.

use netsplit_base::sort;
use netsplit_base::topology::Topology;
use netsplit_scenario::scenario::part_slider::PartSlider;
use netsplit_scenario::scenario::{ControlState, StandardSlider, Widget};
use netsplit_session::session::has_part_slider;
use netsplit_session::session::simple_view::{all_controls, slider_paths};

use super::options::SliderRow;
use super::part_control;
use crate::ui::lock::is_locked;
use crate::ui::setting_name::setting_name;

/// Puts the sliders of parts last and in the order of their names, so that none changes its place when it reaches zero.
pub(super) fn sort_part_sliders(row: &mut [&ControlState]) {
    sort::by_key(row, |control| PartSlider::parse(&control.name).map(|_| control.name.clone()));
}

impl SliderRow<'_> {
    /// The controls of the row, with their current values. A control whose label is taken is named after its parameter.
    pub(crate) fn shown(&self) -> Vec<ControlState> {
        let design = self.design();
        let declared = all_controls(design);
        let mut row: Vec<ControlState> = Vec::new();
        for mut control in self.chosen() {
            if let Some((slider, topology)) = PartSlider::parse(&control.name).zip(self.topology) {
                control = part_control(&slider, design, topology);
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
        let table = self.table.filter(|_| control.name == StandardSlider::Load.path());
        let breaks = table.and_then(|table| table.load_limit()?.breaks);
        if let (Widget::Slider { max, .. }, Some(breaks)) = (&mut control.editor, breaks) {
            *max = max.max(breaks);
        }
    }

    /// The name and label of each of the design's controls that the row lacks; `None` in an embed, which keeps its author's choice.
    pub(crate) fn addable(&self) -> Option<Vec<(String, String)>> {
        let row = (!self.view.is_embed).then(|| self.chosen())?;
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
        let topology = self.topology.unwrap_or(&unknown);
        let names = self.view.controls.iter().flatten().chain(self.pins.added_sliders());
        names
            .filter_map(|name| {
                PartSlider::parse(name).filter(|slider| has_part_slider(design, slider))
            })
            .map(|slider| part_control(&slider, design, topology))
            .collect()
    }
}
