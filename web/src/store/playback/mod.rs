//! The playback state: the cursor, the speed and the stage's loop.

mod example;
mod faults;
mod marks;
mod page;

use netsplit_base::frame::Frame;
use netsplit_model::internal::View;
use netsplit_replay::internal::{Example, Focus};
use netsplit_session::internal::{Clip, FindingOptions};
use netsplit_session::session::{Design, OpenedLink, SpeedProfile};

use super::comparison::PendingReference;
use super::message::{Effects, PanelMessage, RunsMessage, effects};
use super::opening::linked_run;
use super::runs::Runs;
use super::screen::Screen;
use super::{MAX_SPEED, MIN_SPEED, Section, Step};
use crate::ui::shared::Shared;
pub(super) use example::ExampleMessage;
use example::ExampleState;
use faults::EarlierScreen;

/// The time of the last fault that the reader injected, and the request that the figure showed at that time.
type InjectedFault = Option<(f64, Option<Focus>)>;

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
    example: ExampleState,
    injected_fault: InjectedFault,
    /// The value of `injected_fault` for each earlier list of faults, for undo and redo.
    earlier_faults: Shared<Vec<(String, InjectedFault)>>,
    earlier_screens: Shared<Vec<EarlierScreen>>,
    /// The request that stays in the figure until the next seek, or until a finding's loop plays.
    followed_request: Option<Focus>,
    /// The metric or verdict of the failed check whose witness the reader has asked for in this run.
    shown_check: Option<String>,
    /// The value of `seek_count` when playback stopped or a paused view opened. Until the next seek, a finding may move the cursor to its evidence.
    seeks_at_rest: u32,
    /// True if the reader or the link has stopped playback at the cursor. Only then does a link include the time.
    is_held: bool,
    /// True if playback should continue from the frame of the next result, because a control has changed.
    follows_result: bool,
}

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
enum LoopState {
    /// A temporary loop around the time that the story specifies, used until the finding arrives.
    Provisional,
    Found,
}

pub(super) enum PlaybackMessage {
    /// Starts playback of a scenario that has just opened, if the view autoplays.
    Begin {
        is_inspecting: bool,
    },
    /// Shows a step: in a loop if the view autoplays, and otherwise as a still frame.
    Present(Step),
    /// Shows a page of the introduction from its start.
    OpenPage(Step, Clip),
    /// Changes the page without moving the cursor.
    TurnPage(Step, Clip),
    /// Adopts the playback loop of a finding.
    Loop {
        clip: Clip,
        moves_cursor: bool,
    },
    /// Remembers the screen and the run that it is compared with, for undoing the fault that follows.
    SaveScreen(Option<PendingReference>),
    /// The reader has started or ended a fault. The fields are the time and the request that the figure shows.
    Fault(f64, Option<Focus>),
    ForgetFault,
    Example(ExampleMessage),
    /// Asks for the finding of a failed check, and pauses at its witness.
    ShowCheck(String),
    /// Undo or redo has restored a design.
    RecallFault,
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
    /// Sets whether the loop continues from the frame that comes with the next result.
    FollowResult(bool),
    /// A run's result has arrived, with a frame for the time `at`.
    RunArrived {
        at: f64,
        duration: f64,
    },
}

impl Playback {
    pub(super) fn for_link(link: &OpenedLink) -> Self {
        let view = View::read(&link.view);
        let fault = view.acted;
        let (fault_time, drawn_request) = fault.filter(|_| link.at.is_none()).unzip();
        let example = view.example.as_deref().and_then(Example::parse);
        let brief =
            FindingOptions { window: link.window, fault, example, ..FindingOptions::default() };
        Self {
            cursor: link.at.or(fault_time).unwrap_or(link.first_moment),
            last_timeline_time: f64::INFINITY,
            stepped_event: None,
            seek_count: u32::from(link.at.is_some()),
            play_range: link.window,
            is_playing: false,
            chosen_speed: None,
            clip: Shared::new(Clip::provisional(&linked_run(link).0, &brief)),
            step: Step::Introduction(0),
            loop_state: LoopState::Provisional,
            example: ExampleState { kept: example, ..ExampleState::default() },
            injected_fault: fault,
            earlier_faults: Shared::default(),
            earlier_screens: Shared::default(),
            followed_request: view.follow.or(drawn_request.flatten()),
            shown_check: None,
            seeks_at_rest: 0,
            is_held: link.at.is_some(),
            follows_result: false,
        }
    }

    pub(super) fn reopened(&self, link: &OpenedLink) -> Self {
        Self { chosen_speed: self.chosen_speed, ..Self::for_link(link) }
    }

    pub(super) fn update(
        &mut self,
        message: PlaybackMessage,
        design: &Design,
        runs: &Runs,
        view: &Screen,
    ) -> Effects {
        match message {
            PlaybackMessage::Begin { is_inspecting } => {
                return self.begin(is_inspecting, design, view);
            }
            // Keep the fault from a link when the link's step opens, because `present_step` would clear it.
            PlaybackMessage::Present(step)
                if self.injected_fault.is_some() && runs.summary().is_none() =>
            {
                self.step = step;
            }
            PlaybackMessage::Present(step) => return self.present_step(step, design, view),
            PlaybackMessage::OpenPage(step, clip) => self.open_page(step, clip),
            PlaybackMessage::TurnPage(step, clip) => self.turn_page(step, clip),
            PlaybackMessage::Loop { clip, moves_cursor } => {
                return self.adopt_loop(clip, moves_cursor, design);
            }
            PlaybackMessage::Fault(at, request) => return self.start_fault(at, request, design),
            PlaybackMessage::SaveScreen(reference) => self.save_screen(reference, design),
            PlaybackMessage::RecallFault => return self.recall_fault(design),
            PlaybackMessage::Follow(request) => self.followed_request = request,
            PlaybackMessage::Example(message) => self.update_example(&message, design),
            PlaybackMessage::ForgetFault => self.injected_fault = None,
            PlaybackMessage::ShowCheck(subject) => self.show_check(subject),
            PlaybackMessage::Seek(at) => return self.seek(at, design),
            PlaybackMessage::Scrub(at) => return self.scrub(at, design),
            PlaybackMessage::Play(should_play) => {
                return self.set_playing(should_play, design, runs);
            }
            PlaybackMessage::Stop => self.is_playing = false,
            PlaybackMessage::Speed(speed) => {
                self.chosen_speed = Some(speed.clamp(MIN_SPEED, MAX_SPEED));
            }
            // A player runs until an effect replaces it, and must not undo a seek in the meantime.
            PlaybackMessage::Tick(_, seeks) if seeks != self.seek_count => {}
            PlaybackMessage::Tick(frame, _) => return self.tick(frame, design, runs, view),
            PlaybackMessage::Frames(mut frames) => {
                // During playback, the player schedules the frames.
                if let Some(frame) = frames.pop().filter(|_| !self.is_playing) {
                    return effects![RunsMessage::ShowFrame(Shared::new(frame))];
                }
            }
            PlaybackMessage::Stepped(frame, description) => {
                self.followed_request = None;
                self.stepped_event = description.map(|text| (frame.at, text));
                (self.cursor, self.is_playing, self.is_held) = (frame.at, false, true);
                return effects![RunsMessage::ShowFrame(frame), PanelMessage::FollowCursor];
            }
            PlaybackMessage::FollowResult(follows) => self.follows_result = follows,
            PlaybackMessage::RunArrived { at, duration } => {
                self.remember_fault(design);
                self.enter_run(at, duration);
            }
        }
        Effects::new()
    }

    fn enter_run(&mut self, frame_time: f64, duration: f64) {
        (self.cursor, self.shown_check) = (self.cursor.min(duration), None);
        if std::mem::take(&mut self.follows_result) && self.is_playing {
            let (from, to) = self.clip.range;
            self.cursor = if (from..to).contains(&frame_time) { frame_time } else { from };
        }
    }

    fn show_check(&mut self, subject: String) {
        self.example = ExampleState::default();
        (self.shown_check, self.loop_state) = (Some(subject), LoopState::Provisional);
        self.injected_fault = None;
        (self.is_playing, self.is_held) = (false, true);
    }

    fn begin(&mut self, is_inspecting: bool, design: &Design, view: &Screen) -> Effects {
        let (from, to) = self.bounds();
        self.cursor = self.cursor.min(to).max(from).min(design.outline.duration);
        if self.is_held {
            // A link with a time opens paused, unless it sets autoplay.
            self.is_playing = view.options().autoplay == Some(true) && view.autoplays();
        } else if self.injected_fault.is_some() {
            self.is_playing = view.autoplays() && !is_inspecting;
        } else if view.autoplays() && !is_inspecting {
            return self.present_step(self.step, design, view);
        }
        Effects::new()
    }

    fn present_step(&mut self, step: Step, design: &Design, view: &Screen) -> Effects {
        self.shown_check = None;
        let start = self.step_start_time(step, design, view);
        self.clip = self.initial_clip(step, design);
        (self.step, self.injected_fault, self.loop_state) = (step, None, LoopState::Provisional);
        (self.is_held, self.is_playing, self.seeks_at_rest) =
            (false, view.autoplays(), self.seek_count + 1);
        self.seek(start, design)
    }

    fn set_playing(&mut self, should_play: bool, design: &Design, runs: &Runs) -> Effects {
        if self.is_playing {
            self.seeks_at_rest = self.seek_count;
        }
        self.is_playing = should_play && runs.summary().is_some();
        self.is_held = !self.is_playing;
        self.unfollow_request();
        if self.is_playing && self.cursor >= self.end_time(design) {
            return self.seek(self.bounds().0, design);
        }
        Effects::new()
    }

    /// Stops following a fixed request once the loop plays, so that the loop chooses the request to show.
    fn unfollow_request(&mut self) {
        if self.is_playing && !self.awaits_fault_loop() {
            self.followed_request = None;
        }
    }

    /// Adopts a finding's loop. Playback continues without a seek if it is already showing the same event, or the effects of the reader's fault.
    fn adopt_loop(&mut self, clip: Clip, moves_cursor: bool, design: &Design) -> Effects {
        if let Some(at) = clip.message_time {
            return self.follow_message(clip, at, design);
        }
        if self.is_example_loop(&clip) {
            return self.follow_example(clip, design);
        }
        self.leave_example();
        let is_opening = self.is_loop_provisional() && self.step == Step::Introduction(0);
        let from = if is_opening { clip.opening_time(&design.outline) } else { clip.range.0 };
        let to = clip.range.1;
        let still_time = clip.still;
        let has_missed_rest = clip.rest_time() != self.clip.rest_time()
            && clip.rest_time().is_some_and(|at| at <= self.cursor);
        let can_continue = !has_missed_rest
            && (!clip.has_slow_motion()
                || clip.focus == self.clip.focus
                || clip.range == self.clip.range);
        let is_requested = self.shown_check.is_some() && self.is_loop_provisional() && self.is_held;
        (self.clip, self.loop_state) = (Shared::new(clip), LoopState::Found);
        if is_requested {
            let effects = self.seek(still_time, design);
            self.followed_request = self.clip.focus;
            return effects;
        }
        self.unfollow_request();
        let is_untouched_pause = !self.is_playing
            && self.seeks_at_rest == self.seek_count
            && self.followed_request.is_none();
        if self.is_held || self.injected_fault.is_some() || !moves_cursor {
            Effects::new()
        } else if self.is_playing && !(can_continue && (from..to).contains(&self.cursor)) {
            self.seek(from, design)
        } else if is_untouched_pause && (self.cursor - still_time).abs() > 1e-9 {
            self.seeks_at_rest += 1;
            self.seek(still_time, design)
        } else {
            Effects::new()
        }
    }

    fn scrub(&mut self, at: f64, design: &Design) -> Effects {
        self.is_held = !self.is_playing;
        let effects = self.seek(at, design);
        self.forget_gestures_outside_loop();
        effects
    }

    fn seek(&mut self, at: f64, design: &Design) -> Effects {
        self.cursor = at.clamp(0.0, design.outline.duration);
        self.seek_count += 1;
        self.followed_request = None;
        effects![PanelMessage::FollowCursor]
    }

    fn tick(
        &mut self,
        frame: Shared<Frame>,
        design: &Design,
        runs: &Runs,
        view: &Screen,
    ) -> Effects {
        if !self.is_playing {
            return Effects::new();
        }
        let previous_cursor = std::mem::replace(&mut self.cursor, frame.at);
        self.last_timeline_time = self.timeline_time(design);
        let has_ended = self.cursor >= self.end_time(design);
        let mut effects = effects![RunsMessage::ShowFrame(frame), PanelMessage::FollowCursor];
        // The Events tab is about the whole run, so it plays to the end.
        if view.section() == Some(Section::Events) {
            self.is_playing = !has_ended;
            return effects;
        }
        // After a seek beyond the loop, the run plays to its end.
        let (from, to) = (self.clip.range.0, self.loop_end(design, runs));
        if previous_cursor < to && self.cursor >= to || has_ended {
            self.is_playing = from < to.min(self.end_time(design));
            effects.push(PlaybackMessage::Seek(from).into());
        }
        effects
    }

    pub(crate) fn injected_fault(&self) -> InjectedFault {
        self.injected_fault
    }

    pub(super) fn followed_request(&self) -> Option<Focus> {
        self.followed_request
    }

    /// True if the reader has injected a fault, and the loop that shows its effect is not known yet.
    pub(crate) fn awaits_fault_loop(&self) -> bool {
        self.injected_fault.is_some() && self.is_loop_provisional()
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

    pub(crate) fn is_held(&self) -> bool {
        self.is_held
    }

    pub(crate) fn clip(&self) -> &Shared<Clip> {
        &self.clip
    }

    pub(crate) fn is_loop_provisional(&self) -> bool {
        self.loop_state == LoopState::Provisional
    }

    /// The query for a figure at the cursor.
    pub(crate) fn figure_query(&self, figure: &str) -> String {
        if self.followed_request.is_some() {
            return self.clip.query_following(figure, self.followed_request, self.is_playing);
        }
        self.clip.query(figure, self.cursor, self.is_playing)
    }

    /// The constraints on a step's finding: the playback range and the reader's fault.
    pub(super) fn finding_constraints(&self, step: Step) -> FindingOptions {
        FindingOptions {
            step: step.step_index(),
            page: step.page_index(),
            window: self.play_range,
            fault: self.injected_fault,
            check: self.shown_check.clone(),
            example: self.example.kept,
            wants_harm: self.example.wants_harm,
            ..FindingOptions::default()
        }
    }

    /// Simulated seconds per second of playback.
    pub(crate) fn speed(&self, design: &Design) -> f64 {
        self.chosen_speed.unwrap_or(SpeedProfile::default_speed(design.outline.duration))
    }

    fn bounds(&self) -> (f64, f64) {
        self.play_range.unwrap_or((0.0, f64::INFINITY))
    }

    /// The loop's rest, if it lies ahead. Play moves on from a paused still frame at once, unless the loop starts there.
    pub(crate) fn next_rest(&self) -> Option<f64> {
        self.clip
            .rest_time()
            .filter(|at| self.cursor + 1e-9 < *at || self.cursor <= self.clip.range.0)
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
    pub(super) fn step_start_time(&self, step: Step, design: &Design, view: &Screen) -> f64 {
        let clip = self.initial_clip(step, design);
        if view.autoplays() { clip.range.0 } else { clip.still }
    }

    /// The initial loop of a step. The current loop is kept when the reader makes the change that the step asks for.
    fn initial_clip(&self, step: Step, design: &Design) -> Shared<Clip> {
        if step == self.step && step.step_index().is_some() && self.injected_fault.is_none() {
            return self.clip.clone();
        }
        Shared::new(Clip::provisional(
            design,
            &FindingOptions { fault: None, example: None, ..self.finding_constraints(step) },
        ))
    }
}
