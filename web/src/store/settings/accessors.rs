//! What the other features and the components read from the settings.

use netsplit_labs::link::DEFAULT_SEED;
use netsplit_scenario::scenario::scenario_text::ScenarioText;
use netsplit_session::screen::lesson::{Lesson, Step, Venue};
use netsplit_session::session::StepScene;
use netsplit_session::session::message::LinkedDesigns;
use netsplit_session::session::{Design, LabStep};

use super::Settings;
use crate::store::SourceText;
use crate::store::history::DesignOrigin;
use crate::store::message::PlaybackMessage;
use crate::store::position::LessonPosition;
use crate::store::race::RaceSetup;
use crate::store::runs::Runs;
use crate::store::trial::Designs;
use crate::ui::shared::Shared;

impl Settings {
    pub(in crate::store) fn design(&self) -> &Shared<Design> {
        self.history.current().design()
    }

    pub(crate) fn designs(&self) -> &Designs {
        &self.history.current().designs
    }

    /// True once the design is in "My designs".
    pub(crate) fn is_saved(&self) -> bool {
        self.origin().is_user_design.get()
    }

    /// The design from which the steps start. The steps of a lab describe that lab, whatever the reader has made of it.
    pub(in crate::store) fn story_base(&self) -> &Shared<Design> {
        let is_own_story = self.is_saved() && self.lab().is_none();
        if is_own_story { self.designs().authored() } else { &self.lesson_position().base }
    }

    /// The design from which a step starts. Reset takes back the drags at the question.
    pub(in crate::store) fn base_of(&self, step: Step) -> &Shared<Design> {
        let position = self.lesson_position();
        let stays_at_question = step.step_index().or(position.step.step_index()).is_none();
        if stays_at_question { &position.base } else { self.story_base() }
    }

    pub(in crate::store) fn seed(&self) -> u32 {
        self.history.current().seed
    }

    pub(in crate::store) fn race(&self) -> &Shared<RaceSetup> {
        &self.history.current().race
    }

    /// The texts of the design's earlier versions, newest first: those of this step, then `unseen`, and outside a lesson the original.
    pub(in crate::store) fn earlier_versions(
        &self,
        unseen: Option<&Shared<Design>>,
    ) -> Vec<ScenarioText> {
        let mut newer = self.history.current();
        let mut original = self.step_index().is_none().then(|| self.defaults());
        let mut versions = Vec::new();
        for snapshot in self.history.earlier() {
            if snapshot.is_other_design(newer)
                || snapshot.lesson_position.step != newer.lesson_position.step
            {
                original = None;
                break;
            }
            versions.push(snapshot.design());
            newer = snapshot;
        }
        versions.into_iter().chain(unseen).chain(original).map(Shared::scenario).collect()
    }

    /// The seed before the last change, if that change was a new seed.
    pub(crate) fn replaced_seed(&self) -> Option<u32> {
        let before = self.history.earlier().find(|old| !old.is_same_run(self.history.current()))?;
        (**before.design() == **self.design()).then_some(before.seed)
    }

    pub(crate) fn origin(&self) -> &DesignOrigin {
        &self.history.current().origin
    }

    /// The lab that the design started from.
    pub(crate) fn lab(&self) -> Option<&str> {
        self.origin().lab.as_deref()
    }

    /// The design that Reset returns to.
    pub(crate) fn original(&self) -> &Shared<Design> {
        &self.origin().original
    }

    /// The design with which the current step was entered.
    pub(in crate::store) fn step_start(&self) -> &Shared<Design> {
        self.history.step_start().design()
    }

    /// Length of the run in seconds, as the scenario says.
    pub(crate) fn duration(&self) -> f64 {
        self.design().outline.duration
    }

    /// True during a gesture: a drag, or typing.
    pub(crate) fn is_dragging(&self) -> bool {
        self.history.is_dragging()
    }

    pub(crate) fn can_undo(&self) -> bool {
        self.history.can_undo()
    }

    pub(crate) fn can_redo(&self) -> bool {
        self.history.can_redo()
    }

    /// True if the design differs from [`Self::defaults`].
    pub(crate) fn is_changed(&self) -> bool {
        **self.design() != **self.defaults()
    }

    /// The id of the lab, while its default run is shown.
    pub(crate) fn unchanged_lab(&self, runs: &Runs) -> Option<&str> {
        self.lab().filter(|_| self.page().is_none() && self.shows_default_run(runs))
    }

    /// True while the unchanged run of the lab or of its page is shown.
    pub(in crate::store) fn shows_default_run(&self, runs: &Runs) -> bool {
        runs.is_current() && !self.is_changed() && self.seed() == DEFAULT_SEED
    }

    pub(crate) fn is_challenge(&self) -> bool {
        self.original().locks().or(self.design().locks()).is_some()
    }

    pub(crate) fn lesson_position(&self) -> &LessonPosition {
        &self.history.current().lesson_position
    }

    /// The reader's place in a lesson whose texts describe runs with `story_seed`. To close the race of a step is to leave that step.
    pub(in crate::store) fn place(&self, story_seed: u32) -> Lesson<'_> {
        let position = self.lesson_position();
        let has_left = !self.race().is_active()
            && StepScene::of_race(self.design(), self.step_index()).is_some();
        Lesson {
            design: self.design(),
            step: if has_left { Step::Introduction(0) } else { position.step },
            pages: self.pages(),
            described: if has_left { &position.base } else { &position.described },
            prepared: position.prepared.as_deref().filter(|_| !has_left),
            has_story_seed: self.seed() == story_seed,
            is_shared_change: false,
            lab: self.lab().map(|_| &**self.original()),
            is_readers: self.is_saved(),
            venue: Venue::Lesson,
        }
    }

    /// The message that plays a step or page from its start.
    pub(in crate::store) fn present(&self, step: Step) -> PlaybackMessage {
        PlaybackMessage::Present(step, self.page_at(step).map(|page| page.clip.clone()))
    }

    /// The index of the current lesson step; `None` during the introduction.
    pub(crate) fn step_index(&self) -> Option<u32> {
        self.lesson_position().step.step_index()
    }

    pub(crate) fn current_step(&self) -> Option<&LabStep> {
        self.design().outline.tries.get(self.step_index()? as usize)
    }

    /// True if the current design is the one that the step describes.
    pub(crate) fn has_step_settings(&self) -> bool {
        **self.design() == *self.lesson_position().described
    }

    /// The last typed text that the worker has checked.
    pub(in crate::store) fn source(&self) -> Option<&SourceText> {
        self.history.current().source.as_deref()
    }

    pub(in crate::store) fn valid_text(&self) -> Option<&str> {
        self.source()?.last_valid.as_deref()
    }

    pub(crate) fn invalid_draft(&self) -> Option<&SourceText> {
        self.source().filter(|source| !source.issues.0.is_empty())
    }

    /// The link request for the design, without a baseline.
    pub(in crate::store) fn link_request(&self) -> LinkedDesigns {
        LinkedDesigns {
            lab: self.origin().lab.clone(),
            original: self.original().scenario(),
            scenario: self.design().scenario(),
            baseline: None,
        }
    }
}
