//! The part of the page's state that a link carries beside the settings: what is open, and where.

use netsplit_core::figures::DIAGRAM;
use netsplit_core::session::{Design, Reading, WantedLink};
use netsplit_core::time::Span;

use super::evidence::Window;
use super::{Reveal, Selection, State, Tab};
use crate::browser::address;

impl State {
    /// Opens what a link names; a verdict is opened as soon as the run is there.
    pub(crate) fn see(&mut self, stretch: Option<(f64, f64)>, view: &[(String, String)]) {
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

    /// A whole link to the present settings; to what is seen now if `at` says so.
    pub fn link(&self, at: bool, view: &[(&str, String)]) -> String {
        let is_diagram = view.contains(&("view", "diagram".to_owned()));
        let view = view
            .iter()
            .map(|(name, value)| ((*name).to_owned(), value.clone()));
        let mut seen = if at { self.seen() } else { Vec::new() };
        // A figure in the link would take the place of the diagram.
        seen.retain(|(name, _)| !(is_diagram && name == "figure"));
        address::base() + &self.address(at, view.chain(seen).collect())
    }

    /// The link that opens the present settings, with the baseline; with the moment if `at` says so.
    pub fn address(&self, at: bool, mut view: Vec<(String, String)>) -> String {
        // Rounded up, so that what happened at the cursor has happened there too.
        let at = at.then(|| (self.cursor * 1e6 - 1e-4).ceil() / 1e6);
        view.extend(self.named());
        self.stem.1.address(self.seed(), at, &view)
    }

    /// The question whose answer that link is made of.
    pub fn wanted_link(&self) -> Reading {
        let baseline = self.baseline.as_ref();
        let wanted = WantedLink {
            baseline: baseline.map(|baseline| (baseline.design.text().to_owned(), baseline.seed)),
            ..self.link_to(self.design())
        };
        Reading::Link {
            run: self.run,
            wanted,
        }
    }

    /// The link to a design that was made from the same lab, and to nothing else.
    pub(crate) fn link_to(&self, design: &Design) -> WantedLink {
        WantedLink {
            lab: self.lab.clone(),
            original: self.original.text().to_owned(),
            scenario: design.text().to_owned(),
            baseline: None,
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
