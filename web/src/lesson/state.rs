//! State transitions for steps, which change settings, move the cursor and open views.

use netsplit_base::params::shorten;
use netsplit_base::summary::Holds;
use netsplit_model::scenario::Shown;
use netsplit_session::session::{Amended, Design, Intention, Opened};

use crate::store::target::preparation;
use crate::store::{
    EvidenceAction, HistoryMode, OpenVerdict, PendingChange, Reveal, Selection, State, Step, Tab,
    WANTED,
};
use crate::ui::shared::Shared;

impl State {
    pub(super) fn has_settings(&self, index: u32) -> bool {
        let mut settings = self.design().try_settings().iter();
        settings.any(|setting| setting.index == index)
    }

    /// The change that goes to a step. Only a try with settings needs the worker.
    pub(crate) fn change_for(&self, step: Step) -> PendingChange {
        match step {
            Step::Try(index) if self.has_settings(index) => {
                PendingChange::Amend(Intention::Try(index), HistoryMode::Push)
            }
            _ => PendingChange::Step(step),
        }
    }

    /// The change that goes to a step and leaves its target to the reader. An embed applies all settings.
    pub(crate) fn approach(&self, step: Step) -> PendingChange {
        match step {
            Step::Try(index) if self.has_settings(index) && !self.view.is_embed() => {
                PendingChange::Approach(index)
            }
            _ => self.change_for(step),
        }
    }

    /// The change that follows once the design of a try is known.
    pub(crate) fn after_approach(index: u32, described: Amended) -> PendingChange {
        let step = Step::Try(index);
        if let Amended::Changed(described) = described
            && let Some(intention) = preparation(&described, step)
        {
            return PendingChange::Prepare(step, described.into(), intention);
        }
        PendingChange::Amend(Intention::Try(index), HistoryMode::Push)
    }

    /// The change that opens the home page: the lab without its first fault, which the reader then causes.
    pub(crate) fn welcome(&self) -> PendingChange {
        PendingChange::Prepare(
            Step::Introduction(0),
            self.position().base.clone(),
            Intention::Remove(0),
        )
    }

    /// The time that a step shows, in seconds.
    pub(crate) fn moment_of(&self, step: Step) -> f64 {
        let own = match step {
            Step::Try(index) => self
                .outline
                .tries
                .get(index as usize)
                .and_then(|one| one.at),
            Step::Introduction(_) => None,
        };
        own.unwrap_or(self.lesson.opens_at)
    }

    /// The change for a link's `step`. If that try has no settings, the link's own settings remain.
    pub(crate) fn linked_step(&mut self, link: &Opened) -> Option<PendingChange> {
        let (_, number) = link.view.iter().find(|(name, _)| name == "step")?;
        let index = number.parse::<u32>().ok()?.checked_sub(1)?;
        self.lesson.is_linked = true;
        Some(PendingChange::Amend(
            Intention::Try(index),
            HistoryMode::Push,
        ))
    }

    /// Goes to a step that describes the default settings. Turning a page of the introduction changes only the text.
    pub(crate) fn enter_default_step(&mut self, step: Step) {
        match (self.position().step, step) {
            (Step::Introduction(from), Step::Introduction(to)) if from != to => {
                self.history.now_mut().position.step = step;
                self.reveal(Reveal::Results);
            }
            _ => self.enter_step(step, self.position().base.clone(), None),
        }
    }

    /// Goes to a step with its design, as one undo step. A step that waits for the reader describes another design, its `goal`.
    pub(crate) fn enter_step(
        &mut self,
        step: Step,
        design: Shared<Design>,
        goal: Option<Shared<Design>>,
    ) {
        let mut edit = self.history.now().clone();
        edit.position.step = step;
        edit.position.prepared = goal.is_some().then(|| design.clone());
        edit.position.described = goal.unwrap_or_else(|| match step {
            Step::Try(index) if self.has_settings(index) => design.clone(),
            _ => edit.position.base.clone(),
        });
        edit.design = design;
        let (run, is_linked) = (self.runs.newest, std::mem::take(&mut self.lesson.is_linked));
        self.take(edit, None);
        if is_linked && self.runs.newest == run && self.playback.is_held {
            // A link that was copied during a step has the step's settings, and its own time and view.
            self.playback.key_moment = self.moment_of(step);
            return self.update_highlights();
        }
        let held = (is_linked && self.playback.is_held).then_some(self.playback.cursor);
        if !is_linked {
            self.close_views();
        }
        self.refresh_step();
        self.present(self.moment_of(step));
        self.show_step();
        if let Some(at) = held {
            self.playback.playing = false;
            self.scrub(at);
        }
    }

    /// Clears the view, so that a step looks the same from either direction. An embed keeps its author's figure.
    fn close_views(&mut self) {
        let mut figures = self.outline.tries.iter().map(|one| &one.figure);
        if !self.view.is_embed() || figures.any(|figure| *figure == self.figures.chosen) {
            self.figures.chosen = None;
        }
        (self.selection, self.panel.tab) = (None, Tab::Charts);
        self.open_verdict(None);
    }

    fn show_step(&mut self) {
        self.reveal(Reveal::Results);
        let Some(one) = self.current_try().cloned() else {
            return;
        };
        if let Some(id) = one.figure {
            self.choose_figure(id);
        }
        if self.view.is_embed() {
            one.shows.iter().for_each(|shown| self.show(shown));
        }
        self.lesson.awaits_evidence = Some(self.playback.seeks);
        self.update_step_results();
    }

    /// Opens a view that a step refers to. The figure stays.
    pub(crate) fn show(&mut self, shown: &Shown) {
        match shown {
            Shown::Metric(_) => {}
            Shown::Verdict(id) => {
                self.panel.pending_verdict = Some(id.clone());
                self.open_pending_verdict();
            }
            Shown::Tab(tab) => {
                self.open_tab(*tab);
                self.reveal(Reveal::Panel);
            }
            Shown::Select(name) => self.selection = Some(Selection::named(name)),
        }
    }

    /// Goes to the evidence of a failed verdict that the step highlights.
    pub(crate) fn update_step_results(&mut self) {
        let Some(summary) = self.summary.clone().filter(|_| self.is_current()) else {
            return;
        };
        if self.lesson.awaits_evidence.take() == Some(self.playback.seeks) {
            let verdicts = self
                .lesson
                .highlighted
                .iter()
                .filter_map(|id| summary.verdict(id));
            let mut failed = verdicts.filter(|verdict| verdict.holds == Holds::No);
            if let Some(evidence) = failed.find_map(|verdict| verdict.evidence.as_ref()) {
                self.present(evidence.at);
            }
        }
    }

    /// Reports an error if the link names an unknown chart.
    pub(crate) fn find_chart(&mut self) {
        let Some((id, summary)) = self.panel.chart.as_ref().zip(self.summary.as_ref()) else {
            return;
        };
        let mut known = summary.charts.iter().map(|chart| &chart.id);
        if !known.any(|known| known == id) {
            let message = format!(
                "The link refers to the chart \"{}\", but this run has no such chart.",
                shorten(id)
            );
            self.errors.problems.change().push(message);
            self.panel.chart = None;
        }
    }

    /// Opens the verdict that a try shows, once the run that it is about is shown.
    pub(crate) fn open_pending_verdict(&mut self) {
        let is_shown = self.is_current() && self.comparison.pending.is_none();
        let Some(summary) = self.summary.clone().filter(|_| is_shown) else {
            return;
        };
        let Some(id) = self.panel.pending_verdict.take() else {
            return;
        };
        let verdict = summary.verdict(&id);
        let mut objectives = summary.objectives.iter();
        let is_wanted = objectives.any(|objective| objective.want == id);
        if verdict.is_none() && !is_wanted {
            let problem = format!(
                "The link refers to the verdict \"{id}\", but this run has no such verdict or SLO."
            );
            return self.errors.problems.change().push(problem);
        }
        let badge = if is_wanted {
            format!("{WANTED}{id}")
        } else {
            id
        };
        let evidence = verdict.and_then(|verdict| verdict.evidence.clone());
        let has_view = evidence
            .as_ref()
            .is_some_and(|one| !one.requests.is_empty() || !one.processes.is_empty());
        self.reveal(if has_view {
            Reveal::Panel
        } else {
            Reveal::Verdict
        });
        self.update_evidence(EvidenceAction::Verdict(Some(OpenVerdict {
            badge,
            evidence,
        })));
    }
}
