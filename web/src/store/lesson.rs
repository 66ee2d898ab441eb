//! The story: its steps change the settings, move the cursor and open views.

use netsplit_labs::link::{DEFAULT_LAB, DEFAULT_SEED};
use netsplit_labs::view::View;
use netsplit_replay::replay::narration;
use netsplit_scenario::scenario::StepTarget;
use netsplit_session::finding::clip::Clip;
use netsplit_session::screen::target::{Target, preparation_edit, target_setting};
use netsplit_session::session::curves::home_edit;
use netsplit_session::session::simple_view::question;
use netsplit_session::session::{Design, EditCommand, OpenedLink, Outline};

use super::change::PendingChange;
use super::message::{
    ComparisonMessage, EditsMessage, Effects, InspectorMessage, LayoutMessage, PanelMessage,
    PlaybackMessage, SettingsMessage, ViewMessage, effects,
};
use super::opening::linked_run;
use super::position::LessonPosition;
use super::runs::Runs;
use super::settings::Settings;
use super::target::has_settings;
use super::{HistoryMode, Playback, Section, Selection};
use crate::ui::shared::Shared;
use netsplit_session::screen::lesson::{Step, Venue};

/// How the reader opened the scenario.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub(crate) struct EntryContext {
    /// True on the home page, whose URL names no scenario.
    pub is_home: bool,
    /// How an embed shows the story's steps, if it does.
    pub steps: Option<Venue>,
    /// True if the link's `step` discards the link's other settings, as it does in an embed element that is configured by attributes.
    pub step_replaces_settings: bool,
}

/// The state of the story that undo does not restore.
#[derive(Clone, PartialEq, Debug)]
pub(crate) struct Lesson {
    /// The title and the story, with the cues of the displayed run. The value is replaced only when it changes, to avoid needless re-rendering.
    outline: Shared<Outline>,
    /// The step that the link names, until it is entered.
    linked_step: Option<Step>,
    /// The seed of the runs that the story describes.
    story_seed: u32,
    /// How an embed shows the story's steps, if it does.
    steps: Option<Venue>,
    /// True if the lab was opened as the home page.
    is_home: bool,
}

pub(super) enum LessonMessage {
    /// Queues the first step of a scenario that has just opened.
    Begin(EntryContext),
    /// Goes to a step, but leaves its main change for the user to make. An embed does so only if that change is a click in the figure.
    Approach(Step),
    /// Returns to the start of the current step.
    Restart,
    /// Enters a step with this design. If the step waits for the user's change, the last field is the design after that change.
    Enter(Step, Shared<Design>, Option<Shared<Design>>),
    /// Enters a step that describes the default settings.
    EnterDefault(Step),
    /// Enters a step that describes this design, and keeps the link's settings.
    Resume(Step, Shared<Design>),
    /// Opens a view that a step refers to, without changing the figure.
    Show(StepTarget),
    /// Updates the outline after a change of the settings.
    Refresh,
    RunArrived,
    /// Turns to the page of the same run that the cursor has reached.
    FollowCursor,
}

impl Lesson {
    pub(super) fn for_link(link: &OpenedLink) -> Self {
        Self {
            outline: linked_run(link).0.outline.clone().into(),
            linked_step: View::read(&link.view).step.map(|step| Step::Try(step.index)),
            story_seed: if link.lab.is_some() { DEFAULT_SEED } else { link.first.1 },
            steps: None,
            is_home: false,
        }
    }

    pub(super) fn reopened(&self, link: &OpenedLink) -> Self {
        Self { steps: self.steps, ..Self::for_link(link) }
    }

    pub(super) fn update(
        &mut self,
        message: LessonMessage,
        settings: &Settings,
        runs: &Runs,
        playback: &Playback,
        view: &View,
    ) -> Effects {
        match message {
            LessonMessage::Begin(entry) => {
                self.steps = self.steps.or(entry.steps);
                self.is_home = entry.is_home && settings.lab() == Some(DEFAULT_LAB);
                let change = self.first_change(entry, settings, view);
                Effects::from_iter(change.map(|change| EditsMessage::Prepend(change).into()))
            }
            LessonMessage::Approach(step) => {
                effects![EditsMessage::Enqueue(approach(step, settings.design(), view))]
            }
            LessonMessage::Restart => match settings.lesson_position().step {
                Step::Introduction(0) if self.is_home && !settings.is_saved() => {
                    effects![EditsMessage::Prepend(home_page(settings))]
                }
                step => effects![EditsMessage::Prepend(approach(step, settings.design(), view))],
            },
            LessonMessage::Enter(step, design, goal) => {
                let position =
                    LessonPosition::entering(step, settings.base_of(step), &design, goal);
                self.enter_step(position, design, settings, view)
            }
            LessonMessage::Resume(step, step_design) => {
                let design = settings.design();
                let has_sender_change = view.shows_change();
                let mut position =
                    LessonPosition::entering(step, settings.base_of(step), &step_design, None);
                // The sender's step began with the link's settings, unless the sender has changed something since.
                let start_design = if has_sender_change { &position.base } else { design };
                position.prepared =
                    (!view.is_embed && **design != *step_design).then(|| start_design.clone());
                self.enter_step(position, design.clone(), settings, view)
            }
            LessonMessage::EnterDefault(step) => match (settings.lesson_position().step, step) {
                (Step::Introduction(from), Step::Introduction(to))
                    if from != to && settings.mode().trial().is_none() =>
                {
                    effects![SettingsMessage::TurnPage(step)]
                }
                (_, Step::Page(_)) | (Step::Page(_), Step::Introduction(_)) => {
                    Self::visit(step, settings, view)
                }
                _ => effects![LessonMessage::Enter(step, settings.base_of(step).clone(), None)],
            },
            LessonMessage::Show(shown) => effects_to_show(shown),
            LessonMessage::Refresh => {
                self.refresh_outline(settings);
                effects![PanelMessage::AwaitVerdict(None)]
            }
            LessonMessage::RunArrived => {
                self.refresh_cues(settings, runs);
                Effects::new()
            }
            LessonMessage::FollowCursor => {
                self.turn_page(settings, playback, view).unwrap_or_default()
            }
        }
    }

    /// Goes to a page of the introduction, or from there to the question.
    fn visit(step: Step, settings: &Settings, view: &View) -> Effects {
        let mut effects = effects![SettingsMessage::Visit(settings.position_at(step))];
        effects.extend(close_views(view));
        effects.push(settings.present(step).into());
        effects
    }

    fn turn_page(&self, settings: &Settings, playback: &Playback, view: &View) -> Option<Effects> {
        let place = settings.place(self.story_seed);
        let is_away = |clip: &Clip| !clip.includes(playback.cursor());
        let left = place
            .page()
            .filter(|page| page.clip.range == playback.clip().range && is_away(&page.clip))?;
        let is_untouched = view.figure.is_none() && view.subject.fault().is_none();
        let has_caption = is_untouched && place.is_described_run() && !settings.race().is_active();
        let mut pages = (0..).map(Step::Page).zip(place.pages).filter(|_| has_caption);
        let (step, page) =
            pages.find(|(_, page)| page.design == left.design && !is_away(&page.clip))?;
        Some(effects![
            SettingsMessage::TurnPage(step),
            PlaybackMessage::TurnPage(step, page.clip.clone())
        ])
    }

    fn first_change(
        &mut self,
        entry: EntryContext,
        settings: &Settings,
        view: &View,
    ) -> Option<PendingChange> {
        if let Some(Step::Try(index)) = self.linked_step {
            return Some(if entry.step_replaces_settings && view.applied_step().is_some() {
                PendingChange::of(EditCommand::Try(index))
            } else {
                PendingChange::Resume(index)
            });
        }
        // An empty introduction is skipped, unless the first step would discard a setting.
        let has_no_introduction =
            self.outline.claim.is_empty() && question(settings.design()).is_empty();
        if entry.steps == Some(Venue::Quiz)
            && has_no_introduction
            && !self.outline.tries.is_empty()
            && !settings.is_changed()
        {
            self.linked_step = Some(Step::Try(0));
            return Some(PendingChange::go_to_step(Step::Try(0), settings.design()));
        }
        self.is_home.then(|| home_page(settings))
    }

    /// Enters a step, and applies its playback time and views. A time or view that the link specifies takes precedence.
    fn enter_step(
        &mut self,
        position: LessonPosition,
        design: Shared<Design>,
        settings: &Settings,
        view: &View,
    ) -> Effects {
        let entered_step = position.step;
        let is_linked = self.linked_step.take().is_some();
        let index = position.step.step_index();
        let step = index.and_then(|index| self.outline.tries.get(index as usize)).cloned();
        let has_no_settings = index.is_some() && !has_settings(&design, position.step);
        let reference_edit =
            preparation_edit(&design, position.step).filter(|_| *design == *position.described);
        let opens_home = index.is_none() && position.prepared.is_some() && !settings.can_undo();
        let history = HistoryMode::pushing_if(!is_linked && !opens_home);
        let mut effects = effects![SettingsMessage::EnterStep(position, design, history)];
        effects.extend(reference_edit.map(|edit| ComparisonMessage::StepDone(edit).into()));
        // A step without settings restores the defaults. That change is not the step's subject, so do not compare with the previous run.
        if !is_linked && !view.is_embed && has_no_settings {
            effects.push(ComparisonMessage::ForgetEarlier.into());
        }
        if !is_linked {
            effects.extend(close_views(view));
        }
        // A shared screen names its own figure and views.
        let opens_all = view.is_embed && !(is_linked && view.describes_step());
        let has_own_time = is_linked && view.at.is_some();
        if !has_own_time {
            effects.push(PlaybackMessage::Present(entered_step, None).into());
        }
        // An embed has no links to the step's other views, so it opens them.
        if let Some(step) = step.filter(|_| opens_all) {
            effects.extend(step.figure.map(|_| ViewMessage::Figure(None).into()));
            // A verdict's evidence would move the cursor.
            let stays =
                |shown: &StepTarget| !has_own_time || !matches!(shown, StepTarget::Verdict(_));
            effects.extend(step.shows.into_iter().filter(stays).flat_map(effects_to_show));
        }
        effects
    }

    /// Copies the outline from the design, but keeps the old cues, because the previous run is still on screen.
    fn refresh_outline(&mut self, settings: &Settings) {
        let mut outline = (*settings.design().outline).clone();
        outline.cues.clone_from(&self.outline.cues);
        outline.slow_motion.clone_from(&self.outline.slow_motion);
        self.set_outline(outline);
    }

    /// Updates the cues for a run that has just arrived.
    fn refresh_cues(&mut self, settings: &Settings, runs: &Runs) {
        let mut outline = (*settings.design().outline).clone();
        let uses_story_cues =
            !outline.cues.is_empty() && runs.is_current() && is_story_run(settings);
        if let Some(summary) = runs.summary()
            && (!uses_story_cues || summary.truncated.is_some())
        {
            let cues = narration::cues(summary).iter();
            let interval_cues = cues.clone().filter(|cue| cue.to > cue.from);
            outline.slow_motion = interval_cues.map(|cue| (cue.from, cue.to - cue.from)).collect();
            outline.cues = cues.map(|cue| (cue.from, cue.says.clone())).collect();
        }
        self.set_outline(outline);
    }

    fn set_outline(&mut self, outline: Outline) {
        if *self.outline != outline {
            self.outline = Shared::new(outline);
        }
    }

    pub(crate) fn outline(&self) -> &Shared<Outline> {
        &self.outline
    }

    pub(crate) fn story_seed(&self) -> u32 {
        self.story_seed
    }

    /// True on the home page, until the reader goes on to a step or to another scenario.
    pub(crate) fn is_home(&self, settings: &Settings) -> bool {
        self.is_home && settings.step_index().is_none()
    }

    pub(super) fn is_quiz(&self) -> bool {
        self.steps == Some(Venue::Quiz) && !self.outline.tries.is_empty()
    }

    /// True while the step that the link names is pending.
    pub(super) fn has_linked_step(&self) -> bool {
        self.linked_step.is_some()
    }
}

/// The home page is the first lab with its first fault disabled, which the reader then causes.
fn home_page(settings: &Settings) -> PendingChange {
    PendingChange::Prepare(Step::Introduction(0), settings.story_base().clone(), home_edit())
}

fn approach(step: Step, design: &Design, view: &View) -> PendingChange {
    let is_click = || matches!(target_setting(design, step), Some((_, Target::Part(_))));
    let waits_for_user =
        if view.is_embed { view.allows_figure() && is_click() } else { has_settings(design, step) };
    match step {
        Step::Try(index) if waits_for_user => PendingChange::Approach(index),
        _ => PendingChange::go_to_step(step, design),
    }
}

/// True for the run that `story.cues` describes: the scenario as its author wrote it, with the default seed.
fn is_story_run(settings: &Settings) -> bool {
    let design = settings.design();
    let mut controls = design.controls.iter().chain(&design.standard);
    let has_edited_cues = design.outline.cues != settings.original().outline.cues
        && controls.all(|control| !control.is_changed());
    settings.seed() == DEFAULT_SEED && (**design == **settings.original() || has_edited_cues)
}

/// Closes the open views, so that a step looks the same whether it is reached with Next or Back. An embed keeps the figure that its author chose.
fn close_views(view: &View) -> Effects {
    let mut effects =
        effects![InspectorMessage::Select(None), PanelMessage::Close, LessonMessage::Refresh];
    effects.extend((!view.is_embed).then(|| ViewMessage::Figure(None).into()));
    effects
}

fn effects_to_show(shown: StepTarget) -> Effects {
    match shown {
        StepTarget::Metric(_) => Effects::new(),
        StepTarget::Verdict(id) => effects![
            PanelMessage::AwaitVerdict(Some(id)),
            LayoutMessage::Explore(Some(Section::Metrics))
        ],
        StepTarget::Tab(tab) => {
            effects![
                PanelMessage::OpenTab(tab),
                LayoutMessage::Explore(Some(Section::listing(tab)))
            ]
        }
        StepTarget::Select(name) => {
            effects![
                InspectorMessage::Select(Some(Selection::named(&name))),
                LayoutMessage::Explore(Some(Section::Settings))
            ]
        }
    }
}
