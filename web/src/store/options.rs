//! Chooses the sliders of the stage: the link's list or else the defaults, and then the reader's pins.

use netsplit_base::sort;
use netsplit_base::topology::Topology;
use netsplit_labs::view::{View, ViewStep};
use netsplit_scenario::scenario::part_slider::PartSlider;
use netsplit_scenario::scenario::{ControlState, StandardSlider};
use netsplit_session::screen::lesson::Lesson;
use netsplit_session::session::Design;
use netsplit_session::session::control_name;
use netsplit_session::session::simple_view::{
    all_controls, default_controls, home_controls, is_slider, named_controls, opening_controls,
    raised_part_sliders, slider_paths,
};
use netsplit_session::weak_points::WeakPoints;

use super::State;
use super::pins::Pins;
use super::race::Race;
use super::settings::Settings;
use super::slider_row::sort_part_sliders;
use super::slider_slots::SliderSlots;
use super::sliders::Sliders;

/// The maximum number of the scenario's controls in a default row.
const MAX_SCENARIO_CONTROLS: usize = 3;

/// The number of sliders for which the row of an own design has room.
pub(super) const SLOT_COUNT: usize = 4;

pub(super) fn changed_controls(design: &Design) -> Vec<String> {
    let mut controls = all_controls(design);
    controls.retain(|control| control.is_changed());
    controls.iter().map(|control| control.name.clone()).collect()
}

fn add_unique<'a>(
    row: &mut Vec<&'a ControlState>,
    candidates: Vec<&'a ControlState>,
    limit: usize,
) {
    for control in candidates {
        if row.len() < limit && row.iter().all(|existing| existing.name != control.name) {
            row.push(control);
        }
    }
}

fn add_named<'a>(
    row: &mut Vec<&'a ControlState>,
    design: &'a Design,
    others: &'a [ControlState],
    names: &[String],
) {
    for name in names.chunks(1) {
        let mut controls = named_controls(design, name);
        controls.extend(others.iter().find(|control| control.name == control_name(&name[0])));
        add_unique(row, controls, usize::MAX);
    }
}

/// True in the link's `in-step` or `intro`, where its lists describe the whole stage.
fn is_in_shared_step(view: &View, settings: &Settings) -> bool {
    let step = settings.step_index().map(|index| ViewStep { index, is_applied: false });
    view.step == step && view.page_index() == settings.page_index()
}

/// A read-only view of everything that decides the row of sliders.
pub(crate) struct SliderRow<'a> {
    pub(super) settings: &'a Settings,
    pub(super) view: &'a View,
    pub(super) pins: &'a Pins,
    pub(super) race: &'a Race,
    pub(super) sliders: &'a Sliders,
    slots: &'a SliderSlots,
    place: Lesson<'a>,
    /// The parts of the last run on screen.
    pub(super) topology: Option<&'a Topology>,
    /// The last table of weak points.
    pub(super) table: Option<&'a WeakPoints>,
    /// True if the row has the fixed slots of an own design.
    has_slots: bool,
    is_home: bool,
    is_map: bool,
}

impl<'a> SliderRow<'a> {
    pub(super) fn of(state: &'a State) -> Self {
        let State { settings, view, pins, race, sliders, slots, .. } = state;
        let place = state.place();
        let has_slots =
            state.shows_own_design() || place.shows_scorecard() && view.controls.is_none();
        let (is_home, is_map) = (state.lesson.is_home(settings), state.shows_weak_points());
        let topology = state.shown_summaries().pop().map(|summary| &summary.topology);
        let table = state.weak_points.shown().map(|table| &**table);
        Self {
            settings,
            view,
            pins,
            race,
            sliders,
            slots,
            place,
            topology,
            table,
            has_slots,
            is_home,
            is_map,
        }
    }

    pub(super) fn design(&self) -> &'a Design {
        self.settings.design()
    }

    /// The controls that the step, the link, the scenario and the reader choose.
    pub(crate) fn chosen(&self) -> Vec<ControlState> {
        let options = self.view;
        let step_controls = self.settings.step_controls(2, self.view);
        let mut others = self.named_part_controls();
        others.extend_from_slice(self.sliders.by_path());
        let mut row: Vec<_> = step_controls.iter().collect();
        if let Some(names) = &options.controls {
            if is_in_shared_step(options, self.settings) {
                row.retain(|control| names.contains(&control.name));
            }
            add_named(&mut row, self.design(), &others, names);
        } else {
            row = self.default_row(row, self.pins.linked_changes(), options.is_embed);
        }
        add_named(&mut row, self.design(), &others, self.pins.added_sliders());
        if options.controls.is_none() || !options.is_embed {
            if !options.is_embed {
                add_unique(&mut row, raised_part_sliders(self.design()), usize::MAX);
            }
            if options.controls.is_none() || !self.has_slots {
                sort_part_sliders(&mut row);
            }
        }
        // Undo can raise a slider that the reader has removed.
        let raised = raised_part_sliders(self.design());
        let is_asked_for = |control: &ControlState| {
            self.place.awaits_target_change() && step_controls.first() == Some(control)
        };
        row.retain(|control| {
            is_asked_for(control)
                || raised.contains(control)
                || !self.pins.removed_sliders().contains(&control.name)
        });
        row.retain(|control| self.race.shares(&control.name));
        if let Some(trigger) = self.race.trigger() {
            sort::by_key(&mut row, |control| control.name != trigger.name);
        }
        if self.race.is_readers() && options.controls.is_none() {
            // The conditions take the place of the control that tells the sides apart.
            let mut conditions = Vec::from_iter(&self.design().standard);
            conditions.retain(|control| {
                self.race.shares(&control.name)
                    && !self.pins.removed_sliders().contains(&control.name)
            });
            add_unique(&mut row, conditions, MAX_SCENARIO_CONTROLS);
        }
        let load = self.design().standard.iter().filter(|control| self.keeps_load(control));
        add_unique(&mut row, load.collect(), usize::MAX);
        if self.has_slots {
            self.fit_to_slots(&mut row, &others);
        }
        row.into_iter().cloned().collect()
    }

    /// True for the load slider beside the weak points, and beyond the breaking point to which it has been dragged there.
    fn keeps_load(&self, control: &ControlState) -> bool {
        let is_moved = control.is_changed() && self.slots.has(&control.name);
        control.standard == Some(StandardSlider::Load)
            && (self.view.controls.is_none() || !self.view.is_embed)
            && (self.is_map || is_moved && !self.race.is_active())
    }

    /// Untouched standard sliders give way, the last first. The others keep their places.
    fn fit_to_slots<'b>(&'b self, row: &mut Vec<&'b ControlState>, others: &'b [ControlState]) {
        let gives_way = |control: &&ControlState| {
            control.standard.is_some()
                && !control.is_changed()
                && !self.keeps_load(control)
                && !self.pins.added_sliders().contains(&control.name)
                && self.sliders.last_moved() != Some(&control.name)
        };
        // A reference to a node is edited in the diagram.
        let names_node = |path: &String| {
            let control = others.iter().find(|control| control.name == *path);
            self.design().nodes.iter().any(|(name, _)| Some(name) == control.map(|it| &it.text))
        };
        let has_slider = |path: &String| {
            row.iter().any(|control| slider_paths(self.design(), &control.name).contains(&&**path))
        };
        let is_moved = |path: &String| {
            others.iter().any(|control| control.name == *path && control.is_changed())
        };
        let suggested = self.suggested_path().filter(|path| {
            (row.len() < SLOT_COUNT || is_moved(path) || self.slots.has_shown_fourth())
                && !has_slider(path)
                && !names_node(path)
                && !self.pins.removed_sliders().contains(path)
        });
        add_named(row, self.design(), others, suggested.cloned().as_slice());
        while let Some(index) = row.iter().rposition(gives_way).filter(|_| row.len() > SLOT_COUNT) {
            row.remove(index);
        }
        if !self.race.is_active() {
            let mut spare = Vec::from_iter(&self.design().standard);
            spare.retain(|control| !self.pins.removed_sliders().contains(&control.name));
            *row = self.slots.arrange(row, &spare, self.design());
        }
    }

    /// The setting of an own design's fourth slider, unless the link lists the sliders.
    pub(super) fn suggested_path(&self) -> Option<&String> {
        self.slots.fourth().filter(|_| self.view.controls.is_none() && !self.race.is_active())
    }

    /// The parameters that the stage shows although the design has no control for them.
    pub(crate) fn extra_parameter_paths(&self) -> Vec<String> {
        let listed = self.view.controls.iter().flatten();
        // The fourth slider stays loaded during a race, so that it is back in its place at once.
        let fourth = self.slots.fourth().filter(|_| self.view.controls.is_none());
        let names = listed.chain(fourth).chain(self.pins.added_sliders());
        let paths = names.filter(|name| PartSlider::parse(name).is_none());
        paths.filter(|name| self.design().control(name).is_none()).cloned().collect()
    }

    /// Completes the row of a link that lists no controls, and sets those in `changed`.
    pub(super) fn default_row<'b>(
        &'b self,
        mut row: Vec<&'b ControlState>,
        changed: &[String],
        is_embed: bool,
    ) -> Vec<&'b ControlState> {
        let design = self.design();
        if let Some(locks) = design.locks() {
            let mut editable = all_controls(design);
            editable.retain(|control| !locks.is_locked(&control.name));
            row.retain(|control| !locks.is_locked(&control.name));
            add_unique(&mut row, editable, usize::MAX);
            return row;
        }
        if self.settings.page().is_some() && !row.is_empty() {
            add_unique(&mut row, raised_part_sliders(design), usize::MAX);
            sort_part_sliders(&mut row);
            return row;
        }
        // An embedded custom design shows more of its own controls, because its author chose them for the reader.
        let is_custom_embed = is_embed && self.settings.lab().is_none();
        if row.is_empty() || is_custom_embed {
            let link_controls = named_controls(design, changed);
            let mut initial_controls =
                opening_controls(design, if is_custom_embed { MAX_SCENARIO_CONTROLS } else { 1 });
            initial_controls.retain(|control| !link_controls.contains(control));
            initial_controls.truncate(MAX_SCENARIO_CONTROLS.saturating_sub(link_controls.len()));
            // Skip changed default sliders here, so that they are appended in their usual order below.
            let defaults = default_controls(design, Vec::new());
            initial_controls.extend(link_controls.into_iter().filter(|control| {
                is_custom_embed || !defaults[..defaults.len().min(2)].contains(control)
            }));
            add_unique(&mut row, initial_controls, MAX_SCENARIO_CONTROLS);
        }
        // Leave room for at least one slider.
        if !row.iter().any(|control| is_slider(control)) {
            row.truncate(MAX_SCENARIO_CONTROLS - 1);
        }
        let mut row =
            if self.is_home { home_controls(design) } else { default_controls(design, row) };
        if is_custom_embed {
            row.truncate(MAX_SCENARIO_CONTROLS);
        }
        add_unique(&mut row, raised_part_sliders(design), usize::MAX);
        sort_part_sliders(&mut row);
        row
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use netsplit_labs::link::Link;
    use netsplit_session::session::OpenedLink;

    fn shown_controls(query: &str) -> Vec<String> {
        let link = OpenedLink::of(&Link::open(&format!("lab=start&{query}"), "")).unwrap();
        State::open(&link).sliders().chosen().into_iter().map(|control| control.name).collect()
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
        assert_eq!(shown_controls("controls="), [""; 0]);
    }
}
