//! Playback around the reader's own faults.

use netsplit_replay::internal::Focus;
use netsplit_session::internal::Clip;
use netsplit_session::session::Design;

use super::{ExampleState, InjectedFault, LoopState, Playback};
use crate::store::FaultList;
use crate::store::comparison::PendingReference;
use crate::store::message::{ComparisonMessage, Effects, effects};
use crate::store::runs::Runs;
use crate::ui::shared::Shared;

/// What the reader saw just before starting or ending a fault.
#[derive(Clone, PartialEq, Debug)]
pub(super) struct EarlierScreen {
    design: Design,
    reference: Option<PendingReference>,
    injected_fault: InjectedFault,
    cursor: f64,
    clip: Shared<Clip>,
    followed_request: Option<Focus>,
}

impl Playback {
    pub(super) fn save_screen(&mut self, reference: Option<PendingReference>, design: &Design) {
        let screen = EarlierScreen {
            design: design.clone(),
            reference,
            injected_fault: self.injected_fault,
            cursor: self.cursor,
            clip: self.clip.clone(),
            followed_request: self.followed_request,
        };
        let screens = self.earlier_screens.change();
        screens.retain(|earlier| earlier.design != *design);
        screens.push(screen);
    }

    pub(super) fn start_fault(
        &mut self,
        at: f64,
        drawn_request: Option<Focus>,
        design: &Design,
    ) -> Effects {
        // This seek is not a choice of time that should outlast the fault.
        self.seeks_at_rest += 1;
        let effects = self.seek(at, design);
        self.shown_check = None;
        self.example = ExampleState::default();
        (self.injected_fault, self.followed_request, self.loop_state) =
            (Some((at, drawn_request)), drawn_request, LoopState::Provisional);
        self.is_held = !self.is_playing;
        if drawn_request.is_none() || drawn_request != self.clip.focus {
            self.clip =
                Shared::new(Clip::provisional(design, &self.finding_constraints(self.step)));
        }
        effects
    }

    /// Restores the fault of a design that undo or redo has returned to. If a fault was undone, also restores the screen before it.
    pub(super) fn recall_fault(&mut self, design: &Design) -> Effects {
        let is_undone = |screen: &&EarlierScreen| {
            screen.design == *design && screen.injected_fault != self.injected_fault
        };
        let Some(screen) = self.earlier_screens.iter().find(is_undone).cloned() else {
            let entry = self.earlier_faults.iter().find(|(list, _)| *list == design.fault_list);
            self.injected_fault = entry.and_then(|(_, fault)| *fault);
            return Effects::new();
        };
        let mut effects = self.seek(screen.cursor, design);
        self.injected_fault = screen.injected_fault;
        self.clip = screen.clip;
        self.loop_state = LoopState::Provisional;
        self.followed_request = screen.followed_request.filter(|_| !self.is_playing);
        effects.extend(effects![
            screen.reference.map_or(ComparisonMessage::ForgetEarlier, ComparisonMessage::Fetch)
        ]);
        effects
    }

    pub(super) fn remember_fault(&mut self, design: &Design) {
        let history = self.earlier_faults.change();
        history.retain(|(list, _)| *list != design.fault_list);
        history
            .extend(self.injected_fault.map(|_| (design.fault_list.clone(), self.injected_fault)));
    }

    /// Adopts the loop of the message that the reader's fault hits at time `at`. If a change has moved that message, the cursor moves with it.
    pub(super) fn follow_message(&mut self, clip: Clip, at: f64, design: &Design) -> Effects {
        let has_moved = !self.is_loop_provisional() && self.clip.message_time != Some(at);
        let (from, to) = clip.range;
        self.clip = Shared::new(clip);
        self.loop_state = LoopState::Found;
        let is_inside = |cursor: f64| (from..=to).contains(&cursor);
        let effects = match self.is_playing {
            true if !is_inside(self.cursor) => self.seek(from, design),
            false if has_moved => self.seek(at, design),
            _ => Effects::new(),
        };
        if is_inside(self.cursor) {
            self.followed_request = self.clip.focus.filter(|_| !self.is_playing);
        }
        effects
    }

    /// The time at which the loop restarts. Unless the followed operation outlasts the reader's fault, playback shows the recovery, and stops at the
    /// next scripted fault.
    pub(super) fn loop_end(&self, design: &Design, runs: &Runs) -> f64 {
        let Some(((at, _), summary)) = self.injected_fault.zip(runs.summary()) else {
            return self.clip.range.1;
        };
        let fault_end = FaultList::of(design).started_at(at, summary).map_or(at, |span| span.to);
        if self.clip.follows_until(fault_end) {
            return self.clip.range.1;
        }
        let spans = summary.faults.iter().filter(|span| span.is_ever_active());
        let later_starts = spans.map(|span| span.from).filter(|from| *from > fault_end);
        later_starts.fold(f64::INFINITY, f64::min)
    }

    /// The reader's fault for a link, at the present time of its message.
    pub(crate) fn linked_fault(&self) -> InjectedFault {
        let moved = self.clip.message_time.filter(|_| !self.is_loop_provisional());
        self.injected_fault.map(|fault| moved.map_or(fault, |at| (at, self.clip.focus)))
    }
}
