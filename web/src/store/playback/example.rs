//! Keeps the example of the loop while the settings change, and adopts the loop of a finding.

use netsplit_base::time::Instant;
use netsplit_labs::subject::Subject;
use netsplit_replay::figures::cursor::LINK_PRECISION;
use netsplit_replay::figures::example::Example;
use netsplit_session::finding::Finding;
use netsplit_session::finding::clip::Clip;

use super::{LoopState, Playback, PlaybackContext, provisional_clip};
use crate::store::message::Effects;
use crate::ui::shared::Shared;
use netsplit_session::screen::lesson::Step;

impl Playback {
    /// Begins a change of the settings, while the figure shows the example `drawn`.
    pub(super) fn keep_example(&mut self, drawn: Example, context: &mut PlaybackContext<'_>) {
        let is_elsewhere = self.has_left_loop(context);
        let kept = if is_elsewhere { Some(drawn) } else { self.clip.example() };
        let subject = &mut context.view.subject;
        *subject = match (subject.fault(), kept) {
            (None, Some(kept)) if is_elsewhere || matches!(subject, Subject::Instant(_)) => {
                Subject::Instant(kept)
            }
            (fault, kept) => Subject::of(fault, kept),
        };
        self.gesture_count += 1;
        if is_elsewhere {
            self.clip = provisional_clip(
                self.step,
                context.design,
                context.view,
                context.view.subject.clone(),
            );
        }
        if let Some(kept) = kept {
            context.view.follow = self.clip.focus.filter(|_| !self.is_playing);
            let examples = self.earlier_examples.change();
            examples.retain(|(design, _)| **design != **context.design);
            examples.push((context.design.clone(), kept));
        }
    }

    /// Lets the next finding choose the example.
    pub(super) fn release_example(&mut self, subject: &mut Subject) {
        *subject = Subject::of(subject.fault(), None);
        (self.gesture_count, self.earlier_examples) = (0, Shared::default());
    }

    /// Asks for the loop of another subject, to which the cursor will go.
    pub(super) fn request_loop(&mut self, subject: Subject, context: &mut PlaybackContext<'_>) {
        context.view.subject = subject;
        (self.gesture_count, self.loop_state) = (0, LoopState::Requested);
    }

    /// True if the reader has gone to another operation or time than the loop's. After a fault, playback passes the loop's end by itself.
    pub(super) fn has_left_loop(&self, context: &PlaybackContext<'_>) -> bool {
        let view = &*context.view;
        let follows_fault =
            self.clip.message_time.is_some() || self.is_playing && view.subject.fault().is_some();
        !follows_fault
            && match view.follow.filter(|_| self.step.page_index().is_none()) {
                Some(request) => Some(request) != self.clip.focus,
                None => !self.clip.covers(self.cursor, self.is_playing),
            }
    }

    /// Adopts the loop of a finding about `subject`. When a drag ends, it may ask for the example that this design had before,
    /// for a witness of the cause that the statement names, or for an operation that the drag has changed.
    pub(super) fn adopt(
        &mut self,
        (subject, finding): (&Subject, &Finding),
        moves_cursor: bool,
        context: &mut PlaybackContext<'_>,
    ) -> Effects {
        let clip = finding.clip.clone();
        if let Some(at) = clip.message_time {
            return self.follow_message(clip, at, context);
        }
        if let Subject::Example(kept) = *subject
            && self.gesture_count > 0
            && moves_cursor
        {
            let earlier =
                self.earlier_examples.iter().find(|(design, _)| **design == **context.design);
            // A page of an introduction is about its own example.
            let witness = finding.harm_example.filter(|_| self.step.page_index().is_none());
            let wanted =
                earlier.map(|(_, example)| *example).or(witness).or(finding.changed_example);
            if let Some(example) = wanted.filter(|example| *example != kept) {
                self.request_loop(Subject::Example(example), context);
                return Effects::new();
            }
        }
        let kept = context.view.subject.example();
        if self.gesture_count > 0 && kept.is_some() && clip.example() == kept {
            return self.follow_example(clip, context);
        }
        self.replace_loop(clip, moves_cursor, context)
    }

    /// Adopts the loop of the same example after a change. A cursor at the still frame moves with it, and any other stays.
    fn follow_example(&mut self, mut clip: Clip, context: &mut PlaybackContext<'_>) -> Effects {
        let [cursor, still] = [self.cursor, self.clip.still].map(|at| Instant::from_secs(at).0);
        let is_following = !self.has_left_loop(context);
        clip.continue_from(&self.clip);
        let (from, to) = clip.range;
        let is_outside =
            context.view.subject.fault().is_none() && !(from..to).contains(&self.cursor);
        let target = match self.is_playing {
            _ if cursor.abs_diff(still) <= LINK_PRECISION => clip.still,
            true if is_outside => from,
            false if is_outside && context.view.at.is_none() => clip.still,
            _ => self.cursor,
        };
        (self.clip, self.loop_state) = (Shared::new(clip), LoopState::Found);
        let mut effects = Effects::new();
        if is_following {
            if Instant::from_secs(target).0 != cursor {
                effects = self.seek(target, context);
            }
            context.view.follow = self.clip.focus.filter(|_| !self.is_playing);
        }
        effects
    }

    /// Adopts the loop of another example. Playback continues without a seek if it is already showing the same event, or the effects of the reader's fault.
    fn replace_loop(
        &mut self,
        clip: Clip,
        moves_cursor: bool,
        context: &mut PlaybackContext<'_>,
    ) -> Effects {
        let is_opening =
            self.loop_state == LoopState::Provisional && self.step == Step::Introduction(0);
        let from =
            if is_opening { clip.opening_time(&context.design.outline) } else { clip.range.0 };
        let has_missed_rest = clip.rests() != self.clip.rests()
            && clip.rests().first().is_some_and(|rest| rest.at <= self.cursor);
        let can_continue = !has_missed_rest
            && (from..clip.range.1).contains(&self.cursor)
            && (!clip.has_slow_motion()
                || clip.focus == self.clip.focus
                || clip.range == self.clip.range);
        self.clip = Shared::new(clip);
        if std::mem::replace(&mut self.loop_state, LoopState::Found) == LoopState::Requested {
            return self.return_to_loop(context);
        }
        let view = &mut *context.view;
        // After a change, another example takes the cursor with it, unless the reader has chosen the time.
        if std::mem::take(&mut self.gesture_count) > 0
            && matches!(view.subject, Subject::Example(_))
        {
            (view.at, view.follow) = (None, None);
        }
        view.follow.take_if(|_| self.is_playing);
        let stays = view.at.is_some()
            || view.follow.is_some()
            || view.subject.fault().is_some()
            || !moves_cursor;
        match self.is_playing {
            true if !stays && !can_continue => self.seek(from, context),
            false if !stays && (self.cursor - self.clip.still).abs() > 1e-9 => {
                self.seek(self.clip.still, context)
            }
            _ => Effects::new(),
        }
    }

    /// Goes to the start of the loop, or to its still frame if playback is paused.
    pub(super) fn return_to_loop(&mut self, context: &mut PlaybackContext<'_>) -> Effects {
        let effects =
            self.seek(if self.is_playing { self.clip.range.0 } else { self.clip.still }, context);
        context.view.follow =
            self.clip.focus.filter(|_| !self.is_playing && context.view.at.is_some());
        effects
    }

    pub(in crate::store) fn gesture_count(&self) -> u32 {
        self.gesture_count
    }
}
