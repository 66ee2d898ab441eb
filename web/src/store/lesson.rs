//! The story: its steps change the settings, move the cursor and open views.

use netsplit_model::internal::View;
use netsplit_model::link::{DEFAULT_LAB, DEFAULT_SEED};
use netsplit_model::replay::narration;
use netsplit_model::scenario::StepTarget;
use netsplit_session::internal::{home_edit, question};
use netsplit_session::session::{Design, EditCommand, LabStep, OpenedLink, Outline};

use super::change::PendingChange;
use super::message::{
    ComparisonMessage, EditsMessage, Effects, FiguresMessage, InspectorMessage, PanelMessage,
    PlaybackMessage, ScreenMessage, SettingsMessage, effects,
};
use super::opening::linked_run;
use super::position::LessonPosition;
use super::runs::Runs;
use super::screen::Screen;
use super::settings::Settings;
use super::target::{asks_for_click, preparation_edit};
use super::{HistoryMode, Playback, Section, Selection, Step};
use crate::ui::shared::Shared;

/// How the reader opened the scenario.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub(crate) struct EntryContext {
    /// True on the home page, whose URL names no scenario.
    pub is_home: bool,
    /// True in an embed that shows the story's steps.
    pub embeds_steps: bool,
    /// True if the link's `step` discards the link's other settings, as it does in an embed element that is configured by attributes.
    pub step_replaces_settings: bool,
}

/// The state of the story that undo does not restore.
#[derive(Clone, PartialEq, Debug)]
pub(crate) struct Lesson {
    /// The title and the story, with the cues of the displayed run. The value is replaced only when it changes, to avoid needless re-rendering.
    outline: Shared<Outline>,
    /// Ids of the metrics and verdicts that the current step highlights.
    highlighted: Shared<Vec<String>>,
    /// The step that the link names, until it is entered.
    linked_step: Option<Step>,
    /// The seed of the runs that the story describes.
    story_seed: u32,
    /// True in an embed that shows the story's steps.
    embeds_steps: bool,
    /// True if the lab was opened as the home page.
    is_home: bool,
}

pub(super) enum LessonMessage {
    /// Queues the first step of a scenario that has just opened.
    Begin(EntryContext),
    /// Goes to a step, but leaves its main change for the user to make. An embed does so only if that change is a click in the figure.
    Approach(Step),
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
}

impl Lesson {
    pub(super) fn for_link(link: &OpenedLink) -> Self {
        Self {
            outline: linked_run(link).0.outline.clone().into(),
            highlighted: Shared::default(),
            linked_step: View::read(&link.view).step.map(|step| Step::Try(step.index)),
            story_seed: if link.lab.is_some() { DEFAULT_SEED } else { linked_run(link).1 },
            embeds_steps: false,
            is_home: false,
        }
    }

    pub(super) fn reopened(&self, link: &OpenedLink) -> Self {
        Self { embeds_steps: self.embeds_steps, ..Self::for_link(link) }
    }

    pub(super) fn update(
        &mut self,
        message: LessonMessage,
        settings: &Settings,
        runs: &Runs,
        playback: &Playback,
        view: &Screen,
    ) -> Effects {
        match message {
            LessonMessage::Begin(entry) => {
                self.embeds_steps |= entry.embeds_steps;
                self.is_home = entry.is_home && settings.lab() == Some(DEFAULT_LAB);
                let change = self.first_change(entry, settings, view);
                Effects::from_iter(change.map(|change| EditsMessage::Prepend(change).into()))
            }
            LessonMessage::Approach(step) => {
                let waits_for_user = if view.is_embed() {
                    view.options().allows_figure() && asks_for_click(settings.design(), step)
                } else {
                    step.has_settings(settings.design())
                };
                effects![EditsMessage::Enqueue(match step {
                    Step::Try(index) if waits_for_user => PendingChange::Approach(index),
                    _ => PendingChange::go_to_step(step, settings.design()),
                })]
            }
            LessonMessage::Enter(step, design, goal) => {
                let position = settings.lesson_position().entering(step, &design, goal);
                self.enter_step(position, design, playback, view)
            }
            LessonMessage::Resume(step, step_design) => {
                let design = settings.design();
                let has_sender_change = view.options().shows_change();
                let mut position = settings.lesson_position().entering(step, &step_design, None);
                // The sender's step began with the link's settings, unless the sender has changed something since.
                let start_design = if has_sender_change { &position.base } else { design };
                position.prepared =
                    (!view.is_embed() && **design != *step_design).then(|| start_design.clone());
                self.enter_step(position, design.clone(), playback, view)
            }
            LessonMessage::EnterDefault(step) => match (settings.lesson_position().step, step) {
                (Step::Introduction(from), Step::Introduction(to)) if from != to => {
                    effects![SettingsMessage::TurnPage(step)]
                }
                (_, Step::Page(_)) | (Step::Page(_), Step::Introduction(_)) => {
                    self.visit(step, settings, view)
                }
                _ => effects![LessonMessage::Enter(
                    step,
                    settings.lesson_position().base.clone(),
                    None
                )],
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
        }
    }

    /// Goes to a page of the introduction, or from there to the question.
    fn visit(&self, step: Step, settings: &Settings, view: &Screen) -> Effects {
        let mut effects = effects![SettingsMessage::Visit(settings.position_at(step))];
        effects.extend(self.close_views(view));
        effects.extend(settings.present(step));
        effects
    }

    fn first_change(
        &mut self,
        entry: EntryContext,
        settings: &Settings,
        view: &Screen,
    ) -> Option<PendingChange> {
        if let Some(Step::Try(index)) = self.linked_step {
            return Some(
                if entry.step_replaces_settings && view.options().applied_step().is_some() {
                    PendingChange::Amend(EditCommand::Try(index), HistoryMode::Push)
                } else {
                    PendingChange::Resume(index)
                },
            );
        }
        // An empty introduction is skipped, unless the first step would discard a setting.
        let has_no_introduction =
            self.outline.claim.is_empty() && question(settings.design()).is_empty();
        if entry.embeds_steps
            && has_no_introduction
            && !self.outline.tries.is_empty()
            && !settings.is_changed()
        {
            self.linked_step = Some(Step::Try(0));
            return Some(PendingChange::go_to_step(Step::Try(0), settings.design()));
        }
        // The home page is the first lab with its first fault disabled, which the reader then causes.
        let base = settings.lesson_position().base.clone();
        self.is_home.then(|| PendingChange::Prepare(Step::Introduction(0), base, home_edit()))
    }

    /// Enters a step, and applies its playback time and views. A time or view that the link specifies takes precedence.
    fn enter_step(
        &mut self,
        position: LessonPosition,
        design: Shared<Design>,
        playback: &Playback,
        view: &Screen,
    ) -> Effects {
        let entered_step = position.step;
        let is_linked = self.linked_step.take().is_some();
        let index = position.step.step_index();
        let step = index.and_then(|index| self.outline.tries.get(index as usize)).cloned();
        self.set_highlights(step.as_ref());
        let has_no_settings = index.is_some() && !position.step.has_settings(&design);
        let reference_edit =
            preparation_edit(&design, position.step).filter(|_| *design == *position.described);
        let is_home = index.is_none() && position.prepared.is_some();
        let mut effects = effects![if is_linked || is_home {
            SettingsMessage::OpenAtStep(position, design)
        } else {
            SettingsMessage::EnterStep(position, design)
        }];
        effects.extend(reference_edit.map(|edit| ComparisonMessage::StepDone(edit).into()));
        // A step without settings restores the defaults. That change is not the step's subject, so do not compare with the previous run.
        if !is_linked && !view.is_embed() && has_no_settings {
            effects.push(ComparisonMessage::ForgetEarlier.into());
        }
        if !is_linked {
            effects.extend(self.close_views(view));
        }
        // A shared screen names its own figure and views.
        let opens_all = view.is_embed() && !(is_linked && view.options().describes_step());
        let views = step.map_or_else(Effects::new, |step| open_views(step, opens_all));
        if !(is_linked && playback.is_held()) {
            effects.push(PlaybackMessage::Present(entered_step).into());
        }
        effects.extend(views);
        effects
    }

    /// Closes the open views, so that a step looks the same whether it is reached with Next or Back. An embed keeps the figure that its author chose.
    fn close_views(&self, view: &Screen) -> Effects {
        let figures = if view.is_embed() {
            let steps = self.outline.tries.iter();
            FiguresMessage::ResetIfAmong(steps.filter_map(|step| step.figure.clone()).collect())
        } else {
            FiguresMessage::Reset
        };
        effects![
            figures,
            InspectorMessage::Select(None),
            PanelMessage::Close,
            LessonMessage::Refresh
        ]
    }

    fn set_highlights(&mut self, step: Option<&LabStep>) {
        let mut ids = Vec::new();
        for shown in step.iter().flat_map(|step| &step.shows) {
            if let StepTarget::Metric(id) | StepTarget::Verdict(id) = shown {
                ids.push(id.clone());
            }
        }
        if *self.highlighted != ids {
            self.highlighted = Shared::new(ids);
        }
    }

    /// Copies the outline from the design, but keeps the old cues, because the previous run is still on screen.
    fn refresh_outline(&mut self, settings: &Settings) {
        let mut outline = (*settings.design().outline).clone();
        outline.cues.clone_from(&self.outline.cues);
        outline.slow_motion.clone_from(&self.outline.slow_motion);
        self.set_outline(outline);
        self.set_highlights(settings.current_step());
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

    pub(crate) fn highlighted(&self) -> &Shared<Vec<String>> {
        &self.highlighted
    }

    pub(crate) fn story_seed(&self) -> u32 {
        self.story_seed
    }

    /// True on the home page, until the reader goes on to a step or to another scenario.
    pub(crate) fn is_home(&self, settings: &Settings) -> bool {
        self.is_home && settings.step_index().is_none()
    }

    pub(super) fn embeds_steps(&self) -> bool {
        self.embeds_steps
    }

    /// True while the step that the link names is pending.
    pub(super) fn has_linked_step(&self) -> bool {
        self.linked_step.is_some()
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

/// The effects that show a step's figure. An embed has no links to the step's other views, so there they are opened too.
fn open_views(step: LabStep, opens_all: bool) -> Effects {
    let (figure_message, other_views): (fn(_) -> _, _) = if opens_all {
        (FiguresMessage::Choose, step.shows)
    } else {
        (FiguresMessage::Suggest, Vec::new())
    };
    let figure = step.figure.map(|id| figure_message(id).into());
    figure.into_iter().chain(other_views.into_iter().flat_map(effects_to_show)).collect()
}

fn effects_to_show(shown: StepTarget) -> Effects {
    match shown {
        StepTarget::Metric(_) => Effects::new(),
        StepTarget::Verdict(id) => effects![
            PanelMessage::AwaitVerdict(Some(id)),
            ScreenMessage::Explore(Some(Section::Metrics))
        ],
        StepTarget::Tab(tab) => {
            effects![
                PanelMessage::OpenTab(tab),
                ScreenMessage::Explore(Some(Section::listing(tab)))
            ]
        }
        StepTarget::Select(name) => {
            effects![
                InspectorMessage::Select(Some(Selection::named(&name))),
                ScreenMessage::Explore(Some(Section::Settings))
            ]
        }
    }
}
