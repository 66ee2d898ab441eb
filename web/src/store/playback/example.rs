//! Keeps the example of the loop while the settings change.

use netsplit_base::time::Instant;
use netsplit_replay::internal::{Example, LINK_PRECISION};
use netsplit_session::internal::Clip;
use netsplit_session::session::Design;

use super::{LoopState, Playback};
use crate::store::message::Effects;
use crate::ui::shared::Shared;

/// What the reader has done to the example.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub(super) struct ExampleState {
    /// The example that findings keep; `None` while they choose it.
    pub kept: Option<Example>,
    /// True from a click on "Show me" until the next change.
    pub wants_harm: bool,
    /// The number of drags and other changes since the example was chosen.
    pub gesture_count: u32,
}

pub(in crate::store) enum ExampleMessage {
    /// A change of the settings begins, while the figure shows this example.
    Keep(Example),
    /// Lets the next finding choose.
    Release,
    /// Asks for an example of the harm that the statement speaks of.
    ShowHarm,
}

impl Playback {
    pub(super) fn update_example(&mut self, message: &ExampleMessage, design: &Design) {
        match message {
            ExampleMessage::Keep(drawn) => self.keep_example(*drawn, design),
            ExampleMessage::Release => self.example = ExampleState::default(),
            ExampleMessage::ShowHarm => {
                self.example.wants_harm = true;
                self.loop_state = LoopState::Provisional;
            }
        }
    }

    fn keep_example(&mut self, drawn: Example, design: &Design) {
        let is_elsewhere = self.has_left_loop();
        self.example = ExampleState {
            kept: if is_elsewhere { Some(drawn) } else { self.clip.example() },
            wants_harm: false,
            gesture_count: self.example.gesture_count + 1,
        };
        if is_elsewhere {
            self.clip =
                Shared::new(Clip::provisional(design, &self.finding_constraints(self.step)));
        }
        if self.example.kept.is_some() {
            self.followed_request = self.clip.focus.filter(|_| !self.is_playing);
        }
    }

    /// True if the reader has gone to another operation or time than the loop's. After a fault, playback passes the loop's end by itself.
    fn has_left_loop(&self) -> bool {
        let follows_fault =
            self.clip.message_time.is_some() || self.is_playing && self.injected_fault.is_some();
        !follows_fault
            && match self.followed_request.filter(|_| self.step.page_index().is_none()) {
                Some(request) => Some(request) != self.clip.focus,
                None => !self.clip.covers(self.cursor, self.is_playing),
            }
    }

    /// Another operation or time has nothing to be compared with.
    pub(super) fn forget_gestures_outside_loop(&mut self) {
        if self.has_left_loop() {
            self.example.gesture_count = 0;
        }
    }

    /// Prepares for a loop with another example. After a change, it may move a paused figure, unless the reader or the link has chosen the time.
    pub(super) fn leave_example(&mut self) {
        let follows_change = std::mem::take(&mut self.example.gesture_count) > 0;
        if follows_change && self.injected_fault.is_none() && self.seeks_at_rest == self.seek_count
        {
            self.is_held = false;
            self.followed_request = None;
        }
    }

    /// True for the loop of the same example after a change, and for the answer to "Show me".
    pub(super) fn is_example_loop(&self, clip: &Clip) -> bool {
        let ExampleState { kept, wants_harm, gesture_count } = self.example;
        wants_harm && self.is_loop_provisional()
            || gesture_count > 0 && kept.is_some() && clip.example() == kept
    }

    /// Adopts such a loop. A cursor at the still frame moves with it, and any other stays.
    pub(super) fn follow_example(&mut self, mut clip: Clip, design: &Design) -> Effects {
        let [cursor, still] = [self.cursor, self.clip.still].map(|at| Instant::from_secs(at).0);
        let is_new = self.example.wants_harm;
        let is_following = is_new || !self.has_left_loop();
        clip.continue_from(&self.clip);
        let (from, to) = clip.range;
        let target = if self.is_playing && is_new {
            from
        } else if is_new || cursor.abs_diff(still) <= LINK_PRECISION {
            clip.still
        } else if self.is_playing
            && self.injected_fault.is_none()
            && !(from..to).contains(&self.cursor)
        {
            from
        } else {
            self.cursor
        };
        self.clip = Shared::new(clip);
        self.loop_state = LoopState::Found;
        if is_new {
            self.example.gesture_count = 0;
        }
        let mut effects = Effects::new();
        if is_following {
            if Instant::from_secs(target).0 != cursor {
                self.seeks_at_rest += 1;
                effects = self.seek(target, design);
            }
            self.followed_request = self.clip.focus.filter(|_| !self.is_playing);
        }
        effects
    }

    /// The example, unless the finding of the current settings has chosen it.
    pub(in crate::store) fn kept_example(&self) -> Option<Example> {
        self.example.kept.and(self.clip.example())
    }

    pub(in crate::store) fn gesture_count(&self) -> u32 {
        self.example.gesture_count
    }
}
