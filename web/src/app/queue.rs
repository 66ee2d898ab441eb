//! Steps that change the settings. The worker carries out intentions, one at a time; later steps wait, so that they keep their order.

use netsplit_core::params::{Issue, Issues};
use netsplit_core::session::{Amended, Intention, Source};

use crate::store::{Entry, Manner, Missing, State, Step};
use crate::ui::shared::Shared;

impl State {
    pub(crate) fn intend(&mut self, intention: Intention) {
        self.step(Step::Ask(intention, Manner::Own));
    }

    /// Takes a step, now or in its turn. Of the moves of one gesture that wait, only the last counts.
    pub(crate) fn step(&mut self, step: Step) {
        if let [_, .., last] = self.steps.as_slice()
            && step.gesture().is_some()
            && last.gesture() == step.gesture()
        {
            self.steps.pop();
        }
        self.steps.push(Shared::new(step));
        if self.steps.len() == 1 {
            self.go_on();
        }
        self.list_entries();
    }

    /// Takes steps up to the next one that needs the worker.
    fn go_on(&mut self) {
        while let Some(step) = self.steps.first().cloned() {
            match &*step {
                Step::Ask(..) | Step::Reset | Step::Swap
                    if self.invalid_draft().is_some() && !step.opens() =>
                {
                    self.protect_draft();
                }
                Step::Ask(..) | Step::Write(_, Ok(_)) => return self.asked += 1,
                Step::Write(text, Err(error)) => {
                    self.record_text(text, Amended::Refused(Issue::whole(error).into()));
                }
                Step::Own(ownership) => self.own(ownership),
                Step::Settle => self.settle(),
                Step::Seed(seed) => self.edit(self.design().clone(), *seed, None),
                Step::Reset => self.edit_to(self.original.clone()),
                Step::Undo => self.travel(|state| state.history.undo()),
                Step::Redo => self.travel(|state| state.history.redo()),
                Step::Swap => self.swap(),
                Step::Study(topic) => self.study(topic.clone()),
            }
            self.steps.remove(0);
        }
    }

    /// The worker has carried out the first step.
    pub(crate) fn amended(&mut self, amended: Amended) {
        let Some(step) = self.is_changing().then(|| self.steps.remove(0)) else {
            return;
        };
        let is_refused = matches!(amended, Amended::Refused(_));
        match &*step {
            Step::Ask(intention, manner) => {
                self.workspace.has_own_edits |=
                    !is_refused && (self.editing.is_some() || self.lab.is_none());
                self.apply(amended, intention, *manner, step.gesture());
            }
            Step::Write(text, _) => self.record_text(text, amended),
            _ => {}
        }
        if is_refused
            && self
                .steps
                .first()
                .is_some_and(|next| matches!(**next, Step::Own(_)))
        {
            self.steps.remove(0);
        }
        self.go_on();
        self.list_entries();
    }

    fn apply(
        &mut self,
        amended: Amended,
        intention: &Intention,
        manner: Manner,
        gesture: Option<&str>,
    ) {
        match (amended, intention) {
            (Amended::Refused(issues), _) => self.refuse(intention, &issues),
            (Amended::Opened(opened), _) => self.replace(&opened, manner),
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
                self.redesigned(intention, new, &dropped);
            }
            (Amended::Changed(design), Intention::Try(place)) => self.tried(*place, design.into()),
            (Amended::Changed(design), _) => self.edit(design.into(), self.seed(), gesture),
        }
    }

    fn settle(&mut self) {
        self.history.settle();
        if self.is_preview() {
            self.ask_again();
        }
    }

    /// Says why nothing has changed, at the place where it was asked for.
    fn refuse(&mut self, intention: &Intention, issues: &Issues) {
        let mut problems = issues.0.iter().map(|issue| issue.problem.clone());
        match intention {
            Intention::Set(name, text) => self.enter(name, text, problems.next()),
            Intention::Edit(_) => self.editing = Some(Shared::new(problems.collect())),
            Intention::Open(
                Source::Link {
                    query, fragment, ..
                }
                | Source::LinkWithRevisions {
                    query, fragment, ..
                },
            ) => self.miss(Missing::unreadable(query, fragment, issues)),
            Intention::Open(Source::File { name, .. }) => {
                self.dialog = None;
                self.complain(&format!("{name}: "), issues);
            }
            _ => self.complain("", issues),
        }
    }

    fn complain(&mut self, before: &str, issues: &Issues) {
        let said = issues.0.iter().map(|issue| format!("{before}{issue}"));
        self.problems.change().extend(said);
    }

    /// Values that wait stand in their fields already: a slider must not jump back meanwhile.
    fn list_entries(&mut self) {
        self.entries
            .change()
            .retain(|entry| entry.problem.is_some());
        for step in self.steps.clone() {
            if let Step::Ask(Intention::Set(name, text), _) = &*step {
                self.enter(name, text, None);
            }
        }
    }

    fn enter(&mut self, name: &str, text: &str, problem: Option<String>) {
        let entries = self.entries.change();
        entries.retain(|entry| entry.name != name);
        entries.push(Entry {
            name: name.to_owned(),
            text: text.to_owned(),
            problem,
        });
    }
}
