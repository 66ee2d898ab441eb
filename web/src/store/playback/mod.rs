//! The playback state: the cursor, the speed and the stage's loop. Playback also keeps the subject and the time of the page's view.

mod beats;
mod example;
mod faults;
mod marks;

use netsplit_base::frame::Frame;
use netsplit_labs::subject::{ReadersFault, Subject};
use netsplit_labs::view::View;
use netsplit_replay::figures::cursor::Focus;
use netsplit_replay::figures::example::Example;
use netsplit_session::finding::clip::Clip;
use netsplit_session::finding::{Finding, FindingOptions};
use netsplit_session::screen::lesson::{Lesson, Step};
use netsplit_session::session::explainer::FindingKey;
use netsplit_session::session::{Design, MAX_SPEED, MIN_SPEED, OpenedLink, SpeedProfile};

use super::comparison::PendingReference;
use super::layout::Layout;
use super::message::{Effects, LessonMessage, Message, PanelMessage, RunsMessage, effects};
use super::opening::linked_run;
use super::runs::Runs;
use super::{Destination, Section};
use crate::ui::shared::Shared;
use faults::EarlierScreen;

/// The state of playback. Times are simulated seconds.
#[derive(Clone, PartialEq, Debug)]
pub struct Playback {
    /// The displayed time.
    cursor: f64,
    /// The time that the timeline showed in the last frame of playback.
    last_timeline_time: f64,
    /// The time and description of the event last stepped to.
    stepped_event: Option<(f64, String)>,
    /// Number of seeks. Each one restarts the player.
    seek_count: u32,
    /// The part of the run that is played, if the link limits it.
    play_range: Option<(f64, f64)>,
    is_playing: bool,
    /// The user's playback speed, in simulated seconds per second.
    chosen_speed: Option<f64>,
    /// The time range that the stage plays in a loop.
    clip: Shared<Clip>,
    /// The lesson step that the loop belongs to.
    step: Step,
    loop_state: LoopState,
    /// The number of drags and other changes since the example was chosen.
    gesture_count: u32,
    /// The example that each design had when a change began, to which a drag back returns.
    earlier_examples: Shared<Vec<(Shared<Design>, Example)>>,
    /// The reader's fault for each earlier list of faults, for undo and redo.
    earlier_faults: Shared<Vec<(String, ReadersFault)>>,
    earlier_screens: Shared<Vec<EarlierScreen>>,
    /// True if playback should continue from the frame of the next result, because a control has changed.
    follows_result: bool,
}

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
enum LoopState {
    /// A temporary loop around the time that the story specifies, used until the finding arrives.
    Provisional,
    /// The reader has asked for another loop.
    Requested,
    Found,
}

/// The view that playback changes, and the features that it reads.
pub(super) struct PlaybackContext<'a> {
    pub view: &'a mut View,
    pub design: &'a Shared<Design>,
    pub runs: &'a Runs,
    pub layout: &'a Layout,
    pub is_editing: bool,
}

pub(super) enum PlaybackMessage {
    /// Starts playback of a scenario that has just opened, if the view autoplays.
    Begin {
        is_inspecting: bool,
    },
    /// Shows a step, or a page with its loop: in motion if the view autoplays, and otherwise as a still frame.
    Present(Step, Option<Clip>),
    /// Shows a link's page of the introduction.
    OpenPage(Step, Clip),
    /// Changes the page without moving the cursor.
    TurnPage(Step, Clip),
    /// Adopts the playback loop of a finding.
    Loop {
        found: Shared<(FindingKey, Finding)>,
        moves_cursor: bool,
    },
    /// The reader has started or ended a fault, on a screen that was compared with this run.
    Fault(ReadersFault, Option<PendingReference>),
    ForgetFault,
    /// Undo or redo has restored a design.
    RecallFault,
    /// A change of the settings begins, while the figure shows this example.
    Keep(Example),
    /// The reader has gone to another step, seed, figure or design, so the next finding chooses the example.
    Release,
    /// The design or the seed has changed.
    Changed {
        by_control: bool,
    },
    GoTo(Destination),
    ShowDiagnosis,
    /// Keeps a request in the paused figure.
    Follow(Option<Focus>),
    Seek(f64),
    /// Seeks on the reader's request.
    Scrub(f64),
    /// Plays or pauses on the reader's request.
    Play(bool),
    Stop,
    Speed(f64),
    /// The player has reached this frame. The number is the seek count at which it started.
    Tick(Shared<Frame>, u32),
    /// The frames that a seek has requested.
    Frames(Vec<Frame>),
    /// The frame and the description of the event that the reader has stepped to.
    Stepped(Shared<Frame>, Option<String>),
    /// A run's result has arrived, with a frame for the time `at`.
    RunArrived {
        at: f64,
        duration: f64,
    },
}

fn provisional_clip(step: Step, design: &Design, view: &View, subject: Subject) -> Shared<Clip> {
    let options = FindingOptions {
        step: step.step_index(),
        window: view.window(),
        ..FindingOptions::about(subject)
    };
    Shared::new(Clip::provisional(design, &options))
}

impl Playback {
    pub(super) fn for_link(link: &OpenedLink) -> Self {
        let view = View::read(&link.view);
        let step = Step::Introduction(0);
        Self {
            cursor: link.at.or(view.subject.fault().map(|(at, _)| at)).unwrap_or(link.first_moment),
            last_timeline_time: f64::INFINITY,
            stepped_event: None,
            seek_count: u32::from(link.at.is_some()),
            play_range: link.window,
            is_playing: false,
            chosen_speed: None,
            clip: provisional_clip(step, &linked_run(link).0, &view, view.subject.clone()),
            step,
            loop_state: LoopState::Provisional,
            gesture_count: 0,
            earlier_examples: Shared::default(),
            earlier_faults: Shared::default(),
            earlier_screens: Shared::default(),
            follows_result: false,
        }
    }

    pub(super) fn reopened(&self, link: &OpenedLink) -> Self {
        Self { chosen_speed: self.chosen_speed, ..Self::for_link(link) }
    }

    pub(super) fn update(
        &mut self,
        message: PlaybackMessage,
        context: &mut PlaybackContext<'_>,
    ) -> Effects {
        let subject = &mut context.view.subject;
        // A link's subject outlasts the opening of its step.
        let is_opening = context.runs.summary().is_none();
        match message {
            PlaybackMessage::Begin { is_inspecting } => return self.begin(is_inspecting, context),
            PlaybackMessage::Present(step, _) if is_opening && subject.fault().is_some() => {
                self.step = step;
            }
            PlaybackMessage::Present(step, page) => return self.present(step, page, context),
            PlaybackMessage::OpenPage(step, clip) => self.open_page(step, clip, context.view),
            PlaybackMessage::TurnPage(step, clip) => self.turn_page(step, clip),
            PlaybackMessage::Loop { found, moves_cursor } => {
                return self.adopt((&found.0.brief.subject, &found.1), moves_cursor, context);
            }
            PlaybackMessage::Fault(fault, reference) => {
                return self.start_fault(fault, reference, context);
            }
            PlaybackMessage::ForgetFault => *subject = Subject::of(None, subject.example()),
            PlaybackMessage::RecallFault => return self.recall_fault(context),
            PlaybackMessage::Keep(drawn) => self.keep_example(drawn, context),
            PlaybackMessage::Release | PlaybackMessage::Changed { .. } if is_opening => {}
            PlaybackMessage::Release => self.release_example(subject),
            PlaybackMessage::Changed { by_control } => self.follow_change(by_control, context),
            PlaybackMessage::GoTo(Destination::Example(example)) => {
                self.request_loop(Subject::of(subject.fault(), Some(example)), context);
            }
            PlaybackMessage::GoTo(Destination::Beat(index)) => {
                return self.show_beat(index, context);
            }
            PlaybackMessage::GoTo(Destination::Check(id)) => return self.show_check(id, context),
            PlaybackMessage::GoTo(Destination::Loop) => return self.return_to_loop(context),
            PlaybackMessage::ShowDiagnosis => self.request_loop(Subject::Diagnosis, context),
            PlaybackMessage::Follow(request) => context.view.follow = request,
            // The evidence that an embed's step opens does not keep the cursor from the loop.
            PlaybackMessage::Seek(at) if context.view.is_embed => return self.seek(at, context),
            PlaybackMessage::Seek(at) | PlaybackMessage::Scrub(at) => {
                return self.scrub(at, context);
            }
            PlaybackMessage::Play(should_play) => return self.set_playing(should_play, context),
            PlaybackMessage::Stop => self.is_playing = false,
            PlaybackMessage::Speed(speed) => {
                self.chosen_speed = Some(speed.clamp(MIN_SPEED, MAX_SPEED));
            }
            // A player runs until an effect replaces it, and must not undo a seek in the meantime.
            PlaybackMessage::Tick(_, seeks) if seeks != self.seek_count || !self.is_playing => {}
            PlaybackMessage::Tick(frame, _) => return self.tick(frame, context),
            PlaybackMessage::Frames(mut frames) => {
                // During playback, the player schedules the frames.
                if let Some(frame) = frames.pop().filter(|_| !self.is_playing) {
                    return effects![RunsMessage::ShowFrame(Shared::new(frame))];
                }
            }
            PlaybackMessage::Stepped(frame, description) => {
                self.stepped_event = description.map(|text| (frame.at, text));
                (self.is_playing, context.view.at, context.view.follow) =
                    (false, Some(frame.at), None);
                return self.show_frame(frame, context.view);
            }
            PlaybackMessage::RunArrived { at, duration } => {
                self.remember_fault(context);
                self.enter_run(at, duration, context.view);
            }
        }
        Effects::new()
    }

    fn show_check(&mut self, id: String, context: &mut PlaybackContext<'_>) -> Effects {
        self.request_loop(Subject::Check(id), context);
        (self.is_playing, context.view.at) = (false, Some(self.cursor));
        vec![Message::Adopt]
    }

    /// A check's witness belongs to one run. An edit of the workspace's diagram or text asks what still fails.
    fn follow_change(&mut self, is_by_control: bool, context: &mut PlaybackContext<'_>) {
        self.follows_result = is_by_control;
        let subject = &mut context.view.subject;
        if context.is_editing && !is_by_control {
            *subject = Subject::Diagnosis;
        } else if matches!(subject, Subject::Check(_) | Subject::Diagnosis) {
            *subject = Subject::default();
        }
    }

    fn enter_run(&mut self, frame_time: f64, duration: f64, view: &mut View) {
        let (from, to) = self.clip.range;
        let at = match std::mem::take(&mut self.follows_result) && self.is_playing {
            true if (from..to).contains(&frame_time) => frame_time,
            true => from,
            false => self.cursor.min(duration),
        };
        self.move_cursor(at, view);
    }

    fn begin(&mut self, is_inspecting: bool, context: &mut PlaybackContext<'_>) -> Effects {
        let (from, to) = self.bounds();
        self.move_cursor(
            self.cursor.min(to).max(from).min(context.design.outline.duration),
            context.view,
        );
        let autoplays = context.layout.autoplays();
        if context.view.at.is_some() {
            // A link with a time opens paused, unless it sets autoplay.
            self.is_playing = context.view.autoplay == Some(true) && autoplays;
        } else if context.view.subject.fault().is_some() {
            self.is_playing = autoplays && !is_inspecting;
        } else if autoplays && !is_inspecting {
            return self.present(self.step, None, context);
        }
        Effects::new()
    }

    fn present(
        &mut self,
        step: Step,
        page: Option<Clip>,
        context: &mut PlaybackContext<'_>,
    ) -> Effects {
        let is_at_still = self.completes_opening(step) && context.runs.summary().is_some();
        self.clip =
            page.map_or_else(|| self.initial_clip(step, context.design, context.view), Shared::new);
        if context.runs.summary().is_some() {
            context.view.subject = Subject::default();
            self.release_example(&mut context.view.subject);
        }
        (self.step, self.loop_state) = (step, LoopState::Provisional);
        (self.is_playing, context.view.at) = (context.layout.autoplays(), None);
        let mut effects = self.return_to_loop(context);
        if self.is_playing && is_at_still {
            effects.extend(self.seek(self.clip.still, context));
        }
        effects
    }

    /// A link's time, example or fault takes precedence over the page's.
    fn open_page(&mut self, step: Step, clip: Clip, view: &View) {
        self.step = step;
        if view.subject.fault().is_some() || view.at.is_some() && view.subject.example().is_some() {
            return;
        }
        if view.at.is_none() {
            self.cursor = if self.is_playing { clip.range.0 } else { clip.still };
        }
        self.turn_page(step, clip);
    }

    fn turn_page(&mut self, step: Step, clip: Clip) {
        (self.step, self.clip, self.loop_state) = (step, Shared::new(clip), LoopState::Provisional);
    }

    fn set_playing(&mut self, should_play: bool, context: &mut PlaybackContext<'_>) -> Effects {
        self.is_playing = should_play && context.runs.summary().is_some();
        context.view.at = (!self.is_playing).then_some(self.cursor);
        // Once the loop plays, it chooses the request to show.
        if self.is_playing && !self.awaits_fault_loop(context.view) {
            context.view.follow = None;
        }
        if self.is_playing && self.cursor >= self.end_time(context.design) {
            return self.seek(self.bounds().0, context);
        }
        Effects::new()
    }

    /// Seeks on the reader's request. Another operation or time has nothing to be compared with.
    fn scrub(&mut self, at: f64, context: &mut PlaybackContext<'_>) -> Effects {
        context.view.at = (!self.is_playing).then_some(at);
        let effects = self.seek(at, context);
        if self.has_left_loop(context) {
            self.gesture_count = 0;
        }
        effects
    }

    fn seek(&mut self, at: f64, context: &mut PlaybackContext<'_>) -> Effects {
        self.move_cursor(at.clamp(0.0, context.design.outline.duration), context.view);
        self.seek_count += 1;
        context.view.follow = None;
        effects![PanelMessage::FollowCursor, LessonMessage::FollowCursor]
    }

    /// The view has a time only if the reader or the link has stopped playback.
    fn move_cursor(&mut self, at: f64, view: &mut View) {
        (self.cursor, view.at) = (at, view.at.and(Some(at)));
    }

    fn show_frame(&mut self, frame: Shared<Frame>, view: &mut View) -> Effects {
        self.move_cursor(frame.at, view);
        effects![
            RunsMessage::ShowFrame(frame),
            PanelMessage::FollowCursor,
            LessonMessage::FollowCursor
        ]
    }

    fn tick(&mut self, frame: Shared<Frame>, context: &mut PlaybackContext<'_>) -> Effects {
        let previous_cursor = self.cursor;
        let mut effects = self.show_frame(frame, context.view);
        self.last_timeline_time = self.timeline_time(context.design);
        let end = self.end_time(context.design);
        // The Events tab is about the whole run, so it plays to the end.
        if context.layout.section() == Some(Section::Events) {
            self.is_playing = self.cursor < end;
            return effects;
        }
        // After a seek beyond the loop, the run plays to its end.
        let (from, to) = (self.clip.range.0, self.loop_end(context));
        if previous_cursor < to && self.cursor >= to || self.cursor >= end {
            self.is_playing = from < to.min(end);
            effects.extend(self.seek(from, context));
        }
        effects
    }

    /// True if the reader has injected a fault, and the loop that shows its effect is not known yet.
    pub(crate) fn awaits_fault_loop(&self, view: &View) -> bool {
        view.subject.fault().is_some() && self.awaits_loop()
    }

    pub(super) fn awaits_loop(&self) -> bool {
        self.loop_state != LoopState::Found
    }

    /// The loop, unless a finding is about to replace it. A page of the introduction has its own from the start.
    pub(super) fn known_loop(&self, place: &Lesson<'_>) -> Option<&Clip> {
        let is_of_page = place.page().is_some_and(|page| page.clip.range == self.clip.range);
        (!self.awaits_loop() || is_of_page && self.loop_state == LoopState::Provisional)
            .then_some(&self.clip)
    }

    /// The displayed time.
    pub fn cursor(&self) -> f64 {
        self.cursor
    }

    /// The time on the stage's timeline, which follows every third frame of playback. Without a GPU, a browser redraws the bounding box of
    /// all changes, so a frame that changes both the figure and the timeline costs much more.
    pub(crate) fn timeline_time(&self, design: &Design) -> f64 {
        const MAX_LAG_SECONDS: f64 = 0.1;
        let last = self.last_timeline_time;
        let profile = self.clip.speed(&design.outline);
        let lag = profile.distance(last, self.cursor) / self.speed(design);
        let is_recent = self.is_playing && last <= self.cursor && lag < MAX_LAG_SECONDS;
        if is_recent { last } else { self.cursor }
    }

    pub(crate) fn stepped_event(&self) -> Option<&(f64, String)> {
        self.stepped_event.as_ref()
    }

    pub(crate) fn seek_count(&self) -> u32 {
        self.seek_count
    }

    pub(crate) fn is_playing(&self) -> bool {
        self.is_playing
    }

    pub(crate) fn clip(&self) -> &Shared<Clip> {
        &self.clip
    }

    /// Simulated seconds per second of playback.
    pub(crate) fn speed(&self, design: &Design) -> f64 {
        self.chosen_speed.unwrap_or(SpeedProfile::default_speed(design.outline.duration))
    }

    fn bounds(&self) -> (f64, f64) {
        self.play_range.unwrap_or((0.0, f64::INFINITY))
    }

    /// The time at which playing ends.
    pub(crate) fn end_time(&self, design: &Design) -> f64 {
        self.bounds().1.min(design.outline.duration)
    }

    /// The time of the first frame to show after a control changes.
    pub(crate) fn result_time(&self) -> f64 {
        if self.is_playing { self.clip.still } else { self.cursor }
    }

    /// The time at which [`PlaybackMessage::Present`] begins.
    pub(super) fn step_start_time(
        &self,
        step: Step,
        design: &Design,
        view: &View,
        layout: &Layout,
    ) -> f64 {
        let clip = self.initial_clip(step, design, view);
        if layout.autoplays() && !self.completes_opening(step) { clip.range.0 } else { clip.still }
    }

    /// True if entering `step` starts the home page's crash. The numbers show it at once, so the figure skips the loop's healthy start.
    fn completes_opening(&self, step: Step) -> bool {
        step == self.step && step == Step::Introduction(0)
    }

    /// The initial loop of a step. The current loop is kept when the reader makes the change that the step asks for.
    fn initial_clip(&self, step: Step, design: &Design, view: &View) -> Shared<Clip> {
        if step == self.step && step.step_index().is_some() && view.subject.fault().is_none() {
            return self.clip.clone();
        }
        provisional_clip(step, design, view, Subject::default())
    }
}
