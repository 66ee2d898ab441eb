//! Moves between the question of a story, which shows the author's design, and its pages and steps, which are a trial.

use netsplit_labs::link::DEFAULT_SEED;
use netsplit_session::screen::lesson::Step;
use netsplit_session::session::StepScene;

use super::Settings;
use crate::store::HistoryMode;
use crate::store::mode::{Activity, Mode};
use crate::store::position::LessonPosition;
use crate::store::race::{RaceSetup, Seeded, is_same_run};
use crate::store::version::Version;
use crate::ui::shared::Shared;

impl Settings {
    /// A step ends the reader's comparison, unless a link opens both.
    pub(super) fn enter_step(
        &mut self,
        position: LessonPosition,
        run: Seeded,
        history: HistoryMode,
    ) {
        let race = self.race().clone();
        if matches!(position.step, Step::Introduction(_)) {
            self.return_to_question(position, run, history);
        } else {
            self.follow(position, run, history);
        }
        if race.is_readers() && history == HistoryMode::Replace {
            let race = race.opened_with(self.design());
            self.enter(self.mode().trying(Activity::Comparing(race), self.run().clone()), history);
        } else if history == HistoryMode::Replace {
            self.authors_race = self.authors_race.opened_with(self.design());
        }
    }

    /// Only a lab takes on the settings of its question.
    fn return_to_question(&mut self, question: LessonPosition, run: Seeded, history: HistoryMode) {
        self.switch_to(self.mode().base());
        let run = if self.is_scratch() { run } else { self.version().run.clone() };
        let version = Version { run, question, ..self.version().clone() };
        if history == HistoryMode::Push {
            self.edit(version, None);
        } else {
            self.versions.current = version;
        }
    }

    fn follow(&mut self, position: LessonPosition, run: Seeded, mut history: HistoryMode) {
        let old = self.lesson_position();
        let is_same_screen = is_same_run(&run, self.run())
            && (old.step, old.prepared.is_some()) == (position.step, position.prepared.is_some());
        let scene = StepScene::of_race(&run.0, position.step.step_index());
        let race = scene.filter(|_| !self.authors_race.is_active()).map(RaceSetup::for_step);
        let is_following = matches!(self.mode().activity(), Some(Activity::FollowingLesson(..)));
        if is_following && is_same_screen && race.is_some() == self.mode().race().is_some() {
            history = HistoryMode::Replace;
        } else if !is_following {
            self.switch_to(Mode::Viewing);
            // The design of a link includes its step.
            if history == HistoryMode::Replace && !self.is_saved() {
                self.versions.current.run.0 = position.base.clone();
            }
        }
        let activity = Activity::FollowingLesson(position, Shared::new(race.unwrap_or_default()));
        self.enter(self.mode().trying(activity, run), history);
    }

    /// Adds an undo step only if it discards a change by the reader.
    pub(super) fn visit(&mut self, position: LessonPosition) {
        let is_changed = !self.has_step_settings()
            || self.seed() != DEFAULT_SEED
            || self.mode().race().is_some();
        let run = (position.described.clone(), DEFAULT_SEED);
        self.enter_step(position, run, HistoryMode::pushing_if(is_changed));
    }

    pub(super) fn turn_page(&mut self, step: Step) {
        if let Mode::Trying(trial) = &mut self.modes.current
            && let Activity::FollowingLesson(position, _) = &mut trial.activity
        {
            position.step = step;
        } else {
            self.versions.current.question.step = step;
        }
    }
}
