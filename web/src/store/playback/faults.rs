//! Playback around the reader's own faults.

use netsplit_labs::subject::{ReadersFault, Subject};
use netsplit_replay::figures::cursor::Focus;
use netsplit_session::finding::clip::Clip;
use netsplit_session::session::Design;

use super::{LoopState, Playback, PlaybackContext, provisional_clip};
use crate::store::FaultList;
use crate::store::comparison::PendingReference;
use crate::store::message::{ComparisonMessage, Effects};
use crate::ui::shared::Shared;

/// What the reader saw just before starting or ending a fault.
#[derive(Clone, PartialEq, Debug)]
pub(super) struct EarlierScreen {
    design: Shared<Design>,
    reference: Option<PendingReference>,
    fault: Option<ReadersFault>,
    cursor: f64,
    clip: Shared<Clip>,
    follow: Option<Focus>,
}

impl Playback {
    /// Makes a fault the subject, and remembers the screen and the run that it is compared with, for undo.
    pub(super) fn start_fault(
        &mut self,
        fault @ (at, drawn): ReadersFault,
        reference: Option<PendingReference>,
        context: &mut PlaybackContext<'_>,
    ) -> Effects {
        let screens = self.earlier_screens.change();
        screens.retain(|earlier| *earlier.design != **context.design);
        screens.push(EarlierScreen {
            design: context.design.clone(),
            reference,
            fault: context.view.subject.fault(),
            cursor: self.cursor,
            clip: self.clip.clone(),
            follow: context.view.follow,
        });
        let effects = self.scrub(at, context);
        (context.view.subject, context.view.follow) = (Subject::Action(fault, None), drawn);
        (self.gesture_count, self.loop_state) = (0, LoopState::Provisional);
        if drawn.is_none() || drawn != self.clip.focus {
            self.clip = provisional_clip(
                self.step,
                context.design,
                context.view,
                context.view.subject.clone(),
            );
        }
        effects
    }

    /// Restores the fault of a design that undo or redo has returned to. If a fault was undone, also restores the screen before it.
    pub(super) fn recall_fault(&mut self, context: &mut PlaybackContext<'_>) -> Effects {
        let (design, subject) = (context.design, &mut context.view.subject);
        let is_undone =
            |screen: &&EarlierScreen| *screen.design == **design && screen.fault != subject.fault();
        let Some(screen) = self.earlier_screens.iter().find(is_undone).cloned() else {
            let entry = self.earlier_faults.iter().find(|(list, _)| *list == design.fault_list);
            let fault = entry.map(|(_, fault)| *fault);
            if fault != subject.fault() {
                self.release_example(subject);
                *subject = Subject::of(fault, None);
            }
            return Effects::new();
        };
        self.release_example(subject);
        *subject = Subject::of(screen.fault, None);
        (self.clip, self.loop_state) = (screen.clip, LoopState::Provisional);
        let mut effects = self.seek(screen.cursor, context);
        context.view.follow = screen.follow.filter(|_| !self.is_playing);
        effects.push(
            screen
                .reference
                .map_or(ComparisonMessage::ForgetEarlier, ComparisonMessage::Fetch)
                .into(),
        );
        effects
    }

    pub(super) fn remember_fault(&mut self, context: &PlaybackContext<'_>) {
        let list = &context.design.fault_list;
        let history = self.earlier_faults.change();
        history.retain(|(other, _)| other != list);
        history.extend(context.view.subject.fault().map(|fault| (list.clone(), fault)));
    }

    /// Adopts the loop of the message that the reader's fault hits at time `at`. If a change has moved that message, the cursor moves with it.
    pub(super) fn follow_message(
        &mut self,
        clip: Clip,
        at: f64,
        context: &mut PlaybackContext<'_>,
    ) -> Effects {
        let has_moved = !self.awaits_loop() && self.clip.message_time != Some(at);
        let (from, to) = clip.range;
        self.clip = Shared::new(clip);
        self.loop_state = LoopState::Found;
        let is_inside = |cursor: f64| (from..=to).contains(&cursor);
        let effects = match self.is_playing {
            true if !is_inside(self.cursor) => self.seek(from, context),
            false if has_moved => self.seek(at, context),
            _ => Effects::new(),
        };
        if is_inside(self.cursor) {
            context.view.follow = self.clip.focus.filter(|_| !self.is_playing);
        }
        effects
    }

    /// The time at which the loop restarts. Unless the followed operation outlasts the reader's fault, playback shows the recovery, and stops at the
    /// next scripted fault.
    pub(super) fn loop_end(&self, context: &PlaybackContext<'_>) -> f64 {
        let Some(((at, _), summary)) = context.view.subject.fault().zip(context.runs.summary())
        else {
            return self.clip.range.1;
        };
        let fault_end =
            FaultList::of(context.design).started_at(at, summary).map_or(at, |span| span.to);
        if self.clip.follows_until(fault_end) {
            return self.clip.range.1;
        }
        let spans = summary.faults.iter().filter(|span| span.is_ever_active());
        let later_starts = spans.map(|span| span.from).filter(|from| *from > fault_end);
        later_starts.fold(f64::INFINITY, f64::min)
    }

    /// The subject for a link, in which the reader's fault has the present time of its message.
    pub(in crate::store) fn linked_subject(&self, subject: &Subject) -> Subject {
        match (subject, self.clip.message_time.filter(|_| !self.awaits_loop())) {
            (Subject::Action(..), Some(at)) => Subject::Action((at, self.clip.focus), None),
            _ => subject.clone(),
        }
    }
}
