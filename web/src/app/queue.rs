//! The queue of changes to the settings. The worker applies one change at a time, in order.

use netsplit_base::params::{Issue, Issues};
use netsplit_session::session::{Amended, Intention, Source};

use crate::store::{FieldInput, HistoryMode, LoadError, PendingChange, State, Step};
use crate::ui::shared::Shared;

impl State {
    pub(crate) fn request_change(&mut self, intention: Intention) {
        self.enqueue(PendingChange::Amend(intention, HistoryMode::Push));
    }

    /// Queues a change. Consecutive waiting changes of the same gesture are coalesced.
    pub(crate) fn enqueue(&mut self, change: PendingChange) {
        if let [_, .., last] = self.queue.as_slice()
            && change.gesture().is_some()
            && last.gesture() == change.gesture()
        {
            self.queue.pop();
        }
        self.queue.push(Shared::new(change));
        if self.queue.len() == 1 {
            self.process_queue();
        }
        self.sync_inputs();
    }

    /// Applies queued changes until one needs the worker.
    fn process_queue(&mut self) {
        while let Some(change) = self.queue.first().cloned() {
            match &*change {
                PendingChange::Amend(..)
                | PendingChange::Reset
                | PendingChange::Step(_)
                | PendingChange::Swap
                    if self.invalid_draft().is_some() && !change.opens() =>
                {
                    self.protect_draft();
                }
                PendingChange::Amend(..) | PendingChange::Write(_, Ok(_)) => {
                    return self.amend_count += 1;
                }
                PendingChange::Write(text, Err(error)) => {
                    self.record_text(text, Amended::Refused(Issue::whole(error).into()));
                }
                PendingChange::SetOwnership(ownership) => self.own(ownership),
                PendingChange::EndGesture => self.end_gesture(),
                PendingChange::Seed(seed) => self.edit(self.design().clone(), *seed, None),
                PendingChange::Reset => self.reset(),
                PendingChange::Step(step) => self.enter_default_step(*step),
                PendingChange::Undo => self.navigate_history(|state| state.history.undo()),
                PendingChange::Redo => self.navigate_history(|state| state.history.redo()),
                PendingChange::Swap => self.swap(),
                PendingChange::Study(topic) => self.study(topic.clone()),
            }
            self.queue.remove(0);
        }
    }

    /// Handles the worker's response to the change at the head of the queue.
    pub(crate) fn amended(&mut self, amended: Amended) {
        let Some(change) = self.is_changing().then(|| self.queue.remove(0)) else {
            return;
        };
        let is_refused = matches!(amended, Amended::Refused(_));
        match &*change {
            PendingChange::Amend(intention, mode) => {
                if !is_refused && !change.opens() && (self.editing.is_some() || self.lab.is_none())
                {
                    self.history.now().origin.is_own.set(true);
                }
                self.apply(amended, intention, *mode, change.gesture());
            }
            PendingChange::Write(text, _) => self.record_text(text, amended),
            _ => {}
        }
        if is_refused
            && self
                .queue
                .first()
                .is_some_and(|next| matches!(**next, PendingChange::SetOwnership(_)))
        {
            self.queue.remove(0);
        }
        self.process_queue();
        self.sync_inputs();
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
                self.enter_step(Step::Try(*index), design.into());
            }
            (Amended::Changed(design), _) => self.edit(design.into(), self.seed(), gesture),
        }
    }

    fn end_gesture(&mut self) {
        self.history.end_gesture();
        if self.is_preview() {
            self.rerun();
        }
    }

    /// Reports a rejected change in the view that requested it.
    fn refuse(&mut self, intention: &Intention, issues: &Issues) {
        let mut problems = issues.0.iter().map(|issue| issue.problem.clone());
        match intention {
            Intention::Set(name, text) => self.record_input(name, text, problems.next()),
            Intention::Edit(_) => self.editing = Some(Shared::new(problems.collect())),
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
        self.problems.change().extend(messages);
    }

    /// Shows queued values in their fields, so that a slider does not jump back while it waits for the worker.
    fn sync_inputs(&mut self) {
        self.entries
            .change()
            .retain(|entry| entry.problem.is_some());
        for change in self.queue.clone() {
            if let PendingChange::Amend(Intention::Set(name, text), _) = &*change {
                self.record_input(name, text, None);
            }
        }
    }

    fn record_input(&mut self, name: &str, text: &str, problem: Option<String>) {
        let entries = self.entries.change();
        entries.retain(|entry| entry.name != name);
        entries.push(FieldInput {
            name: name.to_owned(),
            text: text.to_owned(),
            problem,
        });
    }
}
