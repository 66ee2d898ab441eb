//! The reader's changes to the stage: pinned numbers and sliders, and the title of an embed.

use netsplit_model::internal::View;
use netsplit_scenario::internal::PartSlider;
use netsplit_session::session::OpenedLink;

use super::opening::linked_run;
use super::options::changed_controls;
use crate::ui::shared::Shared;

/// Changes to a list of names. They outlast the list, which depends on the lesson step.
#[derive(Clone, PartialEq, Debug, Default)]
pub(super) struct ListEdits {
    pub added: Vec<String>,
    pub removed: Vec<String>,
}

impl ListEdits {
    fn pin(&mut self, name: String, is_pinned: bool) {
        let Self { added, removed } = self;
        let [target, opposite] = if is_pinned { [added, removed] } else { [removed, added] };
        opposite.retain(|other| *other != name);
        if !target.contains(&name) {
            target.push(name);
        }
    }

    pub(super) fn is_empty(&self) -> bool {
        self.added.is_empty() && self.removed.is_empty()
    }
}

#[derive(Clone, PartialEq, Debug)]
pub(crate) struct Pins {
    numbers: Shared<ListEdits>,
    sliders: Shared<ListEdits>,
    /// The names of the controls that the opened link sets.
    linked_changes: Shared<Vec<String>>,
    title: Shared<String>,
}

/// In each pin, true adds to the stage and false removes.
pub(super) enum PinsMessage {
    Number(String, bool),
    Slider(String, bool),
    Title(String),
}

impl Pins {
    pub(super) fn for_link(link: &OpenedLink) -> Self {
        Self {
            numbers: Shared::default(),
            sliders: Shared::default(),
            linked_changes: Shared::new(changed_controls(&linked_run(link).0)),
            title: Shared::new(View::read(&link.view).title.unwrap_or_default()),
        }
    }

    pub(super) fn update(&mut self, message: PinsMessage) {
        match message {
            PinsMessage::Number(id, is_pinned) => self.numbers.change().pin(id, is_pinned),
            PinsMessage::Slider(name, is_pinned) => {
                let name = PartSlider::parse(&name).map_or(name, |slider| slider.name());
                self.sliders.change().pin(name, is_pinned);
            }
            PinsMessage::Title(title) => self.title = Shared::new(title),
        }
    }

    pub(super) fn numbers(&self) -> &ListEdits {
        &self.numbers
    }

    pub(crate) fn added_sliders(&self) -> &[String] {
        &self.sliders.added
    }

    pub(super) fn removed_sliders(&self) -> &[String] {
        &self.sliders.removed
    }

    pub(crate) fn linked_changes(&self) -> &[String] {
        &self.linked_changes
    }

    /// The title that the author has given an embed.
    pub(crate) fn title(&self) -> Option<&str> {
        Some(self.title.trim()).filter(|title| !title.is_empty())
    }
}
