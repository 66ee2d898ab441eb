//! The places of an own design's sliders, and its fourth slider. Both stay through drags, edits and fixes.

use netsplit_scenario::scenario::ControlState;
use netsplit_session::session::Design;
use netsplit_session::session::simple_view::slider_paths;

use super::State;
use super::options::SLOT_COUNT;
use crate::ui::shared::Shared;

#[derive(Clone, PartialEq, Debug, Default)]
pub(super) struct SliderSlots {
    /// The names in the row, as it was last shown outside a race.
    names: Shared<Vec<String>>,
    /// The path of the setting that the first finding has offered.
    fourth: Option<String>,
    /// That path, once it has had a place. From then on, standard sliders give way to it.
    shown_fourth: Option<String>,
}

impl SliderSlots {
    pub(super) fn fourth(&self) -> Option<&String> {
        self.fourth.as_ref()
    }

    pub(super) fn has(&self, name: &String) -> bool {
        self.names.contains(name)
    }

    pub(super) fn has_shown_fourth(&self) -> bool {
        self.shown_fourth == self.fourth
    }

    /// Puts each slider of `row` into its earlier place, and the new ones into free places. A `spare` slider keeps a place that nothing else needs.
    pub(super) fn arrange<'a>(
        &self,
        row: &[&'a ControlState],
        spare: &[&'a ControlState],
        design: &Design,
    ) -> Vec<&'a ControlState> {
        // Another design, as after a paste, starts with its own order.
        let kept_count = row.iter().filter(|control| self.names.contains(&control.name)).count();
        if 2 * kept_count < self.names.len().min(row.len()) {
            return row.to_vec();
        }
        let mut unplaced = row.to_vec();
        let mut take = |is_wanted: &dyn Fn(&ControlState) -> bool| {
            let index = unplaced.iter().position(|control| is_wanted(control))?;
            Some(unplaced.remove(index))
        };
        let mut places: Vec<_> =
            self.names.iter().map(|name| take(&|control| control.name == *name)).collect();
        // A fix gives its setting a control, which replaces the slider of that path.
        for (place, name) in places.iter_mut().zip(self.names.iter()) {
            let sets_path =
                |control: &ControlState| slider_paths(design, &control.name).contains(&&**name);
            *place = place.or_else(|| take(&sets_path));
        }
        let mut room = SLOT_COUNT.saturating_sub(row.len());
        for (place, name) in places.iter_mut().zip(self.names.iter()) {
            let earlier = spare.iter().find(|control| control.name == *name);
            if place.is_none() && earlier.is_some() && room > 0 {
                (*place, room) = (earlier.copied(), room - 1);
            }
            *place = place.or_else(|| take(&|_| true));
        }
        places.into_iter().flatten().chain(unplaced).collect()
    }

    /// The slots after an action. The fourth slider is chosen again only if an edit has removed its setting.
    pub(super) fn next(&self, state: &State) -> Self {
        let place = state.place();
        if !place.shows_scorecard() {
            return Self::default();
        }
        let mut slots = self.clone();
        if state.race.is_active() {
            return slots;
        }
        let exists = |path: &String| !state.sliders.lacks_path(path, state.design());
        let offered = state
            .findings
            .offered_setting(&place)
            .filter(|_| !state.sliders.is_sliding(&state.settings));
        slots.fourth = slots.fourth.filter(exists).or_else(|| offered.cloned().filter(exists));
        let names: Vec<_> =
            state.sliders().chosen().into_iter().map(|control| control.name).collect();
        if slots.fourth.as_ref().is_some_and(|path| names.contains(path)) {
            slots.shown_fourth.clone_from(&slots.fourth);
        }
        if names != *slots.names {
            slots.names = Shared::new(names);
        }
        slots
    }
}
