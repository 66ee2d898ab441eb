//! The reader's changes to the stage: its pinned sliders.

use netsplit_scenario::scenario::part_slider::PartSlider;
use netsplit_session::session::OpenedLink;

use super::opening::linked_run;
use super::options::changed_controls;
use crate::ui::shared::Shared;

#[derive(Clone, PartialEq, Debug)]
pub(crate) struct Pins {
    /// The pins outlast the row, which depends on the lesson step.
    added: Shared<Vec<String>>,
    removed: Shared<Vec<String>>,
    /// The names of the controls that the opened link sets.
    linked_changes: Shared<Vec<String>>,
}

/// True adds to the stage and false removes.
pub(super) enum PinsMessage {
    Slider(String, bool),
}

impl Pins {
    pub(super) fn for_link(link: &OpenedLink) -> Self {
        Self {
            added: Shared::default(),
            removed: Shared::default(),
            linked_changes: Shared::new(changed_controls(&linked_run(link).0)),
        }
    }

    pub(super) fn update(&mut self, PinsMessage::Slider(name, is_pinned): PinsMessage) {
        let name = PartSlider::parse(&name).map_or(name, |slider| slider.name());
        let Self { added, removed, .. } = self;
        let [target, opposite] = if is_pinned { [added, removed] } else { [removed, added] };
        opposite.change().retain(|other| *other != name);
        if !target.contains(&name) {
            target.change().push(name);
        }
    }

    pub(crate) fn added_sliders(&self) -> &[String] {
        &self.added
    }

    pub(super) fn removed_sliders(&self) -> &[String] {
        &self.removed
    }

    pub(crate) fn linked_changes(&self) -> &[String] {
        &self.linked_changes
    }
}
