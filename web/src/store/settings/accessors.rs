//! What the other features and the components read from the settings.

use netsplit_labs::link::DEFAULT_SEED;
use netsplit_scenario::scenario::scenario_text::ScenarioText;
use netsplit_session::screen::lesson::{Lesson, Step, Venue};
use netsplit_session::session::StepScene;
use netsplit_session::session::message::LinkedDesigns;
use netsplit_session::session::{Design, LabStep};

use super::Settings;
use crate::store::SourceText;
use crate::store::message::PlaybackMessage;
use crate::store::mode::Mode;
use crate::store::position::LessonPosition;
use crate::store::race::{RaceSetup, Seeded, is_same_run};
use crate::store::runs::Runs;
use crate::store::version::{DesignOrigin, Version};
use crate::ui::shared::Shared;

impl Settings {
    pub(crate) fn mode(&self) -> &Mode {
        &self.modes.current
    }

    pub(in crate::store) fn version(&self) -> &Version {
        &self.versions.current
    }

    /// The design and the seed on the stage.
    pub(in crate::store) fn run(&self) -> &Seeded {
        self.mode().trial().map_or(&self.version().run, |trial| &trial.overlay)
    }

    pub(in crate::store) fn design(&self) -> &Shared<Design> {
        &self.run().0
    }

    /// The only design that is ever saved.
    pub(crate) fn authored(&self) -> &Shared<Design> {
        &self.version().run.0
    }

    /// True if the stage shows something other than the author's design.
    pub(crate) fn is_testing(&self) -> bool {
        **self.design() != **self.authored()
    }

    /// True for a lab that the reader has not made their own. It has nothing to lose, so it keeps what a trial has changed.
    pub(in crate::store) fn is_scratch(&self) -> bool {
        self.lab().is_some() && !self.is_saved()
    }

    /// True once the design is in "My designs".
    pub(crate) fn is_saved(&self) -> bool {
        self.origin().is_user_design.get()
    }

    /// The design from which the steps start. The steps of a lab describe that lab, whatever the reader has made of it.
    pub(in crate::store) fn story_base(&self) -> &Shared<Design> {
        let is_own_story = self.is_saved() && self.lab().is_none();
        if is_own_story { self.authored() } else { &self.lesson_position().base }
    }

    /// The design from which a step starts. Reset takes back the drags at the question.
    pub(in crate::store) fn base_of(&self, step: Step) -> &Shared<Design> {
        let position = self.lesson_position();
        let stays_at_question = step.step_index().or(position.step.step_index()).is_none();
        if stays_at_question { &position.base } else { self.story_base() }
    }

    pub(in crate::store) fn seed(&self) -> u32 {
        self.run().1
    }

    pub(in crate::store) fn race(&self) -> &Shared<RaceSetup> {
        self.mode().race().unwrap_or(&self.authors_race)
    }

    /// The runs that were on the stage in this step of this design, newest first, and whether that includes its first run.
    fn earlier_runs(&self) -> (Vec<&Seeded>, bool) {
        let trials = self.modes.earlier().filter(|mode| mode.trial().is_some());
        let trials = trials.filter_map(|mode| Some((self.version(), mode, &mode.trial()?.overlay)));
        let behind = self.mode().trial().map(|_| self.version());
        let versions = behind.into_iter().chain(self.versions.earlier());
        let mut runs = Vec::new();
        for (version, mode, run) in trials.chain(versions.map(|it| (it, &Mode::Viewing, &it.run))) {
            let step = mode.lesson().unwrap_or(&version.question).step;
            if version.is_other_design(self.version())
                || step != self.lesson_position().step
                || mode.replaces_incidents() != self.mode().replaces_incidents()
            {
                return (runs, false);
            }
            runs.push(run);
        }
        (runs, true)
    }

    /// The texts of the design's earlier versions, newest first: those of this step, then `unseen`, and outside a lesson the original.
    pub(in crate::store) fn earlier_versions(
        &self,
        unseen: Option<&Shared<Design>>,
    ) -> Vec<ScenarioText> {
        let (runs, is_complete) = self.earlier_runs();
        let original = (is_complete && self.step_index().is_none()).then(|| self.defaults());
        runs.into_iter()
            .map(|run| &run.0)
            .chain(unseen)
            .chain(original)
            .map(Shared::scenario)
            .collect()
    }

    /// The seed before the last change, if that change was a new seed.
    pub(crate) fn replaced_seed(&self) -> Option<u32> {
        let before = self.earlier_runs().0.into_iter().find(|old| !is_same_run(old, self.run()))?;
        (*before.0 == **self.design()).then_some(before.1)
    }

    pub(crate) fn origin(&self) -> &DesignOrigin {
        &self.version().origin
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
        self.earlier_runs().0.last().map_or(self.design(), |run| &run.0)
    }

    /// The mode with which the innermost trial began.
    pub(super) fn trial_start(&self) -> &Mode {
        let steps = self.modes.earlier().take_while(|mode| mode.is_in_trial_of(self.mode()));
        steps.last().unwrap_or(self.mode())
    }

    /// Length of the run in seconds, as the scenario says.
    pub(crate) fn duration(&self) -> f64 {
        self.design().outline.duration
    }

    /// True during a gesture: a drag, or typing.
    pub(crate) fn is_dragging(&self) -> bool {
        self.gesture.is_some()
    }

    pub(crate) fn can_undo(&self) -> bool {
        self.modes.can_undo() || self.mode().trial().is_none() && self.versions.can_undo()
    }

    pub(crate) fn can_redo(&self) -> bool {
        self.modes.can_redo() || self.mode().trial().is_none() && self.versions.can_redo()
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
        self.mode().lesson().unwrap_or(&self.version().question)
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
            venue: if self.mode().is_editing() { Venue::Editor } else { Venue::Lesson },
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
        self.version().source.as_deref()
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
