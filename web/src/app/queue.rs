//! The queue of changes to the settings. The worker applies one change at a time, in order.

use netsplit_base::params::{Issue, Issues};
use netsplit_session::internal::Move;
use netsplit_session::session::{Amended, Intention, Source};

use crate::store::{FieldInput, HistoryMode, LoadError, PendingChange, State, Step};
use crate::ui::shared::Shared;

impl State {
    pub(crate) fn request_change(&mut self, intention: Intention) {
        self.enqueue(PendingChange::Amend(intention, HistoryMode::Push));
    }

    /// Queues a change. Consecutive waiting changes of the same gesture are coalesced.
    pub(crate) fn enqueue(&mut self, change: PendingChange) {
        if let [_, .., last] = self.edits.queue.as_slice()
            && change.gesture().is_some()
            && last.gesture() == change.gesture()
        {
            self.edits.queue.pop();
        }
        self.edits.queue.push(Shared::new(change));
        if self.edits.queue.len() == 1 {
            self.process_queue();
        }
        self.sync_inputs();
    }

    /// The request for the first queued change together with its run, if it may need one.
    pub(crate) fn pending_move(&self) -> Option<Move> {
        let change = &**self.edits.queue.first()?;
        let at = match change {
            PendingChange::Approach(_)
            | PendingChange::Amend(Intention::Open(_) | Intention::Compare(..), _) => return None,
            PendingChange::Prepare(step, ..) => self.first_time(self.moment_of(*step)),
            PendingChange::Amend(Intention::Try(index), _)
                if !(self.lesson.is_linked && self.playback.is_held) =>
            {
                self.first_time(self.moment_of(Step::Try(*index)))
            }
            PendingChange::Amend(Intention::Set(..), _) => self.result_time(),
            _ => self.playback.cursor,
        };
        let is_drag = change.setting().and(change.gesture()).is_some();
        Some(Move {
            edit: self.pending_request()?,
            current: self.design().text().to_owned(),
            run: self.runs.newest + 1,
            at,
            takes_any_picture: self.view.is_calm && change.setting().is_some(),
            preview: self.preview_ratio().filter(|_| is_drag),
        })
    }

    /// Applies queued changes until one needs the worker.
    fn process_queue(&mut self) {
        while let Some(change) = self.edits.queue.first().cloned() {
            match &*change {
                PendingChange::Amend(..)
                | PendingChange::Reset
                | PendingChange::Step(_)
                | PendingChange::Approach(_)
                | PendingChange::Swap
                    if self.invalid_draft().is_some() && !change.opens() =>
                {
                    self.protect_draft();
                }
                PendingChange::Amend(..)
                | PendingChange::Approach(_)
                | PendingChange::Prepare(..)
                | PendingChange::Write(_, Ok(_)) => {
                    return self.edits.sent += 1;
                }
                PendingChange::Write(text, Err(error)) => {
                    self.record_text(text, Amended::Refused(Issue::whole(error).into()));
                }
                PendingChange::SetOwnership(ownership) => self.own(ownership),
                PendingChange::EndGesture => self.end_gesture(),
                PendingChange::Seed(seed) => self.edit(self.design().clone(), *seed, None),
                PendingChange::Reset => self.reset(),
                PendingChange::Rerun => self.rerun(),
                PendingChange::Step(step) => self.enter_default_step(*step),
                PendingChange::Undo => self.navigate_history(|state| state.history.undo()),
                PendingChange::Redo => self.navigate_history(|state| state.history.redo()),
                PendingChange::Swap => self.swap(),
                PendingChange::Study(topic) => self.study(topic.clone()),
            }
            self.edits.queue.remove(0);
        }
    }

    /// Handles the worker's response to the change at the head of the queue.
    pub(crate) fn amended(&mut self, amended: Amended) {
        let Some(change) = self.is_changing().then(|| self.edits.queue.remove(0)) else {
            return;
        };
        let is_refused = matches!(amended, Amended::Refused(_));
        match &*change {
            PendingChange::Amend(intention, mode) => {
                if !is_refused
                    && !change.opens()
                    && (self.workspace.editing.is_some() || self.lab.is_none())
                {
                    self.history.now().origin.is_own.set(true);
                }
                self.apply(amended, intention, *mode, change.gesture());
            }
            PendingChange::Write(text, _) => self.record_text(text, amended),
            PendingChange::Approach(index) => self
                .edits
                .queue
                .insert(0, Shared::new(Self::after_approach(*index, amended))),
            PendingChange::Prepare(step, described, _) => match amended {
                Amended::Changed(prepared) => {
                    self.enter_step(*step, prepared.into(), Some(described.clone()));
                }
                // A setting may need the target's value.
                _ => self
                    .edits
                    .queue
                    .insert(0, Shared::new(self.change_for(*step))),
            },
            _ => {}
        }
        if is_refused
            && self
                .edits
                .queue
                .first()
                .is_some_and(|next| matches!(**next, PendingChange::SetOwnership(_)))
        {
            self.edits.queue.remove(0);
        }
        self.process_queue();
        self.sync_inputs();
        self.continue_comparison();
    }

    fn apply(
        &mut self,
        amended: Amended,
        intention: &Intention,
        mode: HistoryMode,
        gesture: Option<&str>,
    ) {
        match (amended, intention) {
            (Amended::Refused(issues), _) => self.refuse(intention, &issues),
            (Amended::Opened(opened), _) => self.replace(&opened, mode),
            (Amended::Compared(a, b), _) => self.compare(a.into(), b.into()),
            (Amended::Edited { design, new, .. }, Intention::Set(name, _)) => {
                self.follow_key(name, design.into(), new.as_deref());
            }
            (
                Amended::Edited {
                    design,
                    new,
                    dropped,
                },
                _,
            ) => {
                self.edit_to(design.into());
                self.finish_edit(intention, new, &dropped);
            }
            (Amended::Changed(design), Intention::Try(index)) => {
                self.enter_step(Step::Try(*index), design.into(), None);
            }
            (Amended::Changed(design), Intention::Intervene(_, at)) => {
                self.playback.key_moment = *at;
                self.edit_to(design.into());
            }
            (Amended::Changed(design), _) => self.edit(design.into(), self.seed(), gesture),
        }
    }

    fn end_gesture(&mut self) {
        self.history.end_gesture();
        if self.runs.is_preview() {
            self.rerun();
        }
    }

    /// Reports a rejected change in the view that requested it.
    fn refuse(&mut self, intention: &Intention, issues: &Issues) {
        let mut problems = issues.0.iter().map(|issue| issue.problem.clone());
        match intention {
            Intention::Set(name, text) => self.record_input(name, text, problems.next()),
            Intention::Edit(_) => self.workspace.editing = Some(Shared::new(problems.collect())),
            Intention::Open(
                Source::Link {
                    query, fragment, ..
                }
                | Source::LinkWithRevisions {
                    query, fragment, ..
                },
            ) => self.load_failed(LoadError::unreadable(query, fragment, issues)),
            Intention::Open(Source::File { name, .. }) => {
                self.dialog = None;
                self.report_issues(&format!("{name}: "), issues);
            }
            _ => self.report_issues("", issues),
        }
    }

    fn report_issues(&mut self, before: &str, issues: &Issues) {
        let messages = issues.0.iter().map(|issue| format!("{before}{issue}"));
        self.errors.problems.change().extend(messages);
    }

    /// Shows queued values in their fields, so that a slider does not jump back while it waits for the worker.
    fn sync_inputs(&mut self) {
        self.edits
            .entries
            .change()
            .retain(|entry| entry.problem.is_some());
        for change in self.edits.queue.clone() {
            if let Some((name, text)) = change.setting() {
                self.record_input(name, text, None);
            }
        }
    }

    fn record_input(&mut self, name: &str, text: &str, problem: Option<String>) {
        let entries = self.edits.entries.change();
        entries.retain(|entry| entry.name != name);
        entries.push(FieldInput {
            name: name.to_owned(),
            text: text.to_owned(),
            problem,
        });
    }
}
