//! Things to try: a click on one sets what it sets, goes where it goes, and opens what it shows.

use netsplit_core::params::{Issues, shorten};
use netsplit_core::scenario::{Document, Shown, Try, changed};

use super::history::Edit;
use super::{Looking, Proof, Selection, State, WANTED};
use crate::shared::Shared;

impl State {
    /// For each try, true if it was done.
    pub fn done(&self) -> Vec<bool> {
        let done = &self.history.now().done;
        let tries = 0..self.scenario.story.tries.0.len();
        tries.map(|index| done.contains(&index)).collect()
    }

    /// Does a try, by its place; all that it sets is one step of undo.
    pub(super) fn try_out(&mut self, index: usize) {
        let scenario = self.scenario.clone();
        let Some(one) = scenario.story.tries.0.get(index) else {
            return;
        };
        match self.as_tried(one) {
            Ok(document) => {
                let now = self.history.now();
                let mut done = now.done.clone();
                done.insert(index);
                let seed = now.seed;
                let edit = Edit {
                    document,
                    seed,
                    done,
                };
                self.take(edit, None);
                self.show_all(one);
            }
            Err(issues) => {
                let said = issues.0.iter().map(ToString::to_string);
                self.problems.change().extend(said);
            }
        }
    }

    /// The document of a try. Its settings apply to the original, so that it shows what it says, whatever was done before.
    fn as_tried(&self, one: &Try) -> Result<Shared<Document>, Issues> {
        if one.set.is_empty() {
            return Ok(self.document().clone());
        }
        changed(&self.original, &one.set).map(Shared::new)
    }

    fn show_all(&mut self, one: &Try) {
        self.point_at_nothing();
        if let Some(at) = one.at {
            self.seek(at.as_secs());
        }
        for shown in &one.shows {
            match shown {
                Shown::Metric(id) => self.pointed.change().push(id.clone()),
                Shown::Verdict(id) => self.awaited = Some(id.clone()),
                Shown::Tab(tab) => self.open_tab(*tab),
                Shown::Select(name) => self.selection = Some(Selection::named(name)),
            }
        }
        self.open_awaited();
    }

    /// Points at nothing any more.
    pub(super) fn point_at_nothing(&mut self) {
        self.pointed = Shared::default();
        self.awaited = None;
    }

    /// Says so if the chart that a link leads to is not there.
    pub(super) fn find_chart(&mut self) {
        let Some((id, summary)) = self.chart.as_ref().zip(self.summary.as_ref()) else {
            return;
        };
        let mut known = summary.charts.iter().map(|chart| &chart.id);
        if !known.any(|known| known == id) {
            let says = format!("This run has no chart called {}.", shorten(id));
            self.problems.change().push(says);
            self.chart = None;
        }
    }

    /// Opens the verdict that a try shows, once the run that it is about is shown.
    pub(super) fn open_awaited(&mut self) {
        let is_shown = self.is_current() && self.following.is_none();
        let Some(summary) = self.summary.clone().filter(|_| is_shown) else {
            return;
        };
        let Some(id) = self.awaited.take() else {
            return;
        };
        let verdict = summary.verdict(&id);
        let mut objectives = summary.objectives.iter();
        let is_wanted = objectives.any(|objective| objective.want == id);
        if verdict.is_none() && !is_wanted {
            let problem = format!("This run is not judged by \"{id}\", which the link opens.");
            return self.problems.change().push(problem);
        }
        let badge = if is_wanted {
            format!("{WANTED}{id}")
        } else {
            id
        };
        let evidence = verdict.and_then(|verdict| verdict.evidence.clone());
        self.look(Looking::Proof(Some(Proof { badge, evidence })));
    }
}
