//! The part of the page's state that a link carries beside the settings: what is open, and where.

use super::look::Window;
use super::{Reveal, Selection, State, Tab};
use netsplit_core::figures::DIAGRAM;
use netsplit_core::time::Span;

impl State {
    /// Opens what a link names; a verdict is opened as soon as the run is there.
    pub(super) fn see(&mut self, stretch: Option<(f64, f64)>, view: &[(String, String)]) {
        for (name, value) in view {
            match name.as_str() {
                "tab" => self.tab = Tab::named(value).unwrap_or(self.tab),
                "select" => self.selection = Some(Selection::named(value)),
                "name-a" => self.name(0, value),
                "name-b" => self.name(1, value),
                "proof" => self.awaited = Some(value.clone()),
                "chart" => self.chart = Some(value.clone()),
                "figure" => self.chosen_figure = Some(value.clone()),
                _ => {}
            }
        }
        if self.selection.is_some() && self.chosen_figure.is_none() {
            self.chosen_figure = Some(DIAGRAM.to_owned());
        }
        // A chart scrolls itself into sight.
        if self.tab != Tab::Charts {
            self.reveal(Reveal::Panel);
        }
        if let Some((from, to)) = stretch {
            self.look.window = Window::Between(from, to);
        }
    }

    /// Tab, selection, verdict and stretch that are open, as settings of a link; nothing of what opens by itself.
    pub fn seen(&self) -> Vec<(String, String)> {
        let tab = (self.tab != Tab::Charts).then(|| ("tab", self.tab.word().to_owned()));
        let selection = self.selection.as_ref();
        let selection = selection.map(|selection| ("select", selection.name().to_owned()));
        let proof = self.look.proof.as_ref();
        let proof = proof.map(|proof| ("proof", proof.id().to_owned()));
        // Evidence brings its own stretch.
        let stretch = match &self.look.window {
            Window::Between(from, to) if proof.is_none() => {
                let [from, to] = [*from, *to].map(Span::from_secs);
                Some(("stretch", format!("{from}-{to}")))
            }
            _ => None,
        };
        let chart = self.chart.clone().filter(|_| self.tab == Tab::Charts);
        let chart = chart.map(|chart| ("chart", chart));
        let figure = self.linked_figure().map(|id| ("figure", id));
        let all = [tab, selection, proof, stretch, chart, figure]
            .into_iter()
            .flatten();
        all.map(|(name, value)| (name.to_owned(), value)).collect()
    }
}
