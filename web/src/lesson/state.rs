//! State transitions for tries, which change settings, move the cursor and open views.

use netsplit_core::figures::DIAGRAM;
use netsplit_core::params::shorten;
use netsplit_core::scenario::Shown;
use netsplit_core::session::{Design, Offer};

use crate::store::history::Snapshot;
use crate::store::{EvidenceAction, OpenVerdict, Reveal, Selection, State, WANTED};
use crate::ui::shared::Shared;

impl State {
    /// For each try, true if it was done.
    pub(crate) fn done(&self) -> Vec<bool> {
        let done = &self.history.now().done;
        let tries = 0..self.outline.tries.len() as u32;
        tries.map(|index| done.contains(&index)).collect()
    }

    /// Applies the try with this index as one undo step.
    pub(crate) fn tried(&mut self, index: u32, design: Shared<Design>) {
        let outline = self.outline.clone();
        let mut edit = Snapshot {
            design,
            ..self.history.now().clone()
        };
        if !edit.done.contains(&index) {
            edit.done.push(index);
        }
        let (run, before) = (self.run, self.summary.clone());
        self.take(edit, None);
        if let Some(one) = outline.tries.get(index as usize) {
            self.show_all(one);
        }
        self.before_try = before.filter(|_| self.run != run);
    }

    fn show_all(&mut self, one: &Offer) {
        self.clear_highlights();
        self.reveal(Reveal::Results);
        if let Some(at) = one.at {
            self.seek(at);
        }
        for shown in &one.shows {
            match shown {
                Shown::Metric(id) => self.highlighted.change().push(id.clone()),
                Shown::Verdict(id) => self.pending_verdict = Some(id.clone()),
                Shown::Tab(tab) => {
                    self.open_tab(*tab);
                    self.reveal(Reveal::Panel);
                }
                Shown::Select(name) => {
                    self.selection = Some(Selection::named(name));
                    self.chosen_figure = Some(DIAGRAM.to_owned());
                }
            }
        }
        if let Some(id) = &one.figure {
            self.choose_figure(id.clone());
        }
        self.open_pending_verdict();
    }

    /// Reports an error if the link names an unknown chart.
    pub(crate) fn find_chart(&mut self) {
        let Some((id, summary)) = self.chart.as_ref().zip(self.summary.as_ref()) else {
            return;
        };
        let mut known = summary.charts.iter().map(|chart| &chart.id);
        if !known.any(|known| known == id) {
            let message = format!(
                "The link refers to the chart \"{}\", but this run has no such chart.",
                shorten(id)
            );
            self.problems.change().push(message);
            self.chart = None;
        }
    }

    /// Opens the verdict that a try shows, once the run that it is about is shown.
    pub(crate) fn open_pending_verdict(&mut self) {
        let is_shown = self.is_current() && self.pending_comparison.is_none();
        let Some(summary) = self.summary.clone().filter(|_| is_shown) else {
            return;
        };
        let Some(id) = self.pending_verdict.take() else {
            return;
        };
        let verdict = summary.verdict(&id);
        let mut objectives = summary.objectives.iter();
        let is_wanted = objectives.any(|objective| objective.want == id);
        if verdict.is_none() && !is_wanted {
            let problem = format!(
                "The link refers to the verdict \"{id}\", but this run has no such verdict or SLO."
            );
            return self.problems.change().push(problem);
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
