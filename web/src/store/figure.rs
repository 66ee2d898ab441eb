//! Keeps the worker's responses to figure requests.

use netsplit_base::params::{join_names, shorten};
use netsplit_replay::figures::drawing::Drawing;
use netsplit_replay::figures::{Figure, FigureName, drawing};
use netsplit_scenario::scenario::DIAGRAM;

use super::message::{Effects, ErrorsMessage, ViewMessage, effects};
use super::runs::Runs;
use crate::ui::shared::Shared;

/// The figures that a run offers, and the figure on screen.
#[derive(Clone, PartialEq, Debug, Default)]
pub(crate) struct Figures {
    /// The figures that the run offers.
    names: Shared<Vec<FigureName>>,
    /// The figure at the cursor; `None` while the architecture diagram is shown.
    current: Option<Shared<Figure>>,
    /// Number of the run that `names` and `current` belong to; 0 before the first response.
    run: u32,
}

/// A worker response: the run number, the run's figure names and the requested figure.
pub(super) struct FiguresMessage(pub u32, pub Vec<FigureName>, pub Option<Box<Figure>>);

impl Figures {
    /// `wanted` is the screen's figure, and `chosen` the view's.
    pub(super) fn update(
        &mut self,
        FiguresMessage(run, names, figure): FiguresMessage,
        (wanted, chosen): (&str, Option<&str>),
        runs: &Runs,
    ) -> Effects {
        if !self.accepts_response(run, figure.as_deref(), wanted, runs) {
            return Effects::new();
        }
        if *self.names != names {
            self.names = Shared::new(names);
        }
        self.current = figure.map(|figure| Shared::new(*figure));
        let is_first = std::mem::replace(&mut self.run, run) == 0;
        chosen
            .filter(|id| is_first && !self.may_offer(id))
            .map_or_else(Effects::new, |id| self.report_unknown(id))
    }

    /// True if a figure response should be shown. During a drag, a figure may arrive after the next run's result. It is still accepted, because
    /// otherwise the figure would freeze.
    fn accepts_response(
        &self,
        run: u32,
        figure: Option<&Figure>,
        wanted: &str,
        runs: &Runs,
    ) -> bool {
        // A run comes with the figure of its request, but the user may have chosen another figure since.
        let is_wanted =
            |figure: &Figure| self.run > 0 && figure.name.matches(self.first_offered(&[wanted]));
        run >= runs.first_id().max(self.run)
            && (run <= runs.shown_id() || figure.is_some_and(is_wanted))
    }

    /// Reports a figure that a link names and the run does not offer.
    fn report_unknown(&self, id: &str) -> Effects {
        let mut known_ids = vec![DIAGRAM];
        known_ids.extend(self.names.iter().map(|name| name.id.as_str()));
        let expected = join_names(known_ids);
        let found = shorten(id);
        let problem = format!("figure: expected one of {expected}, found \"{found}\"");
        effects![ViewMessage::Figure(None), ErrorsMessage::Report(problem)]
    }

    pub(crate) fn names(&self) -> &Shared<Vec<FigureName>> {
        &self.names
    }

    pub(crate) fn current(&self) -> Option<&Shared<Figure>> {
        self.current.as_ref()
    }

    pub(crate) fn run(&self) -> u32 {
        self.run
    }

    pub(super) fn find(&self, id: &str) -> Option<&FigureName> {
        self.names.iter().find(|name| name.matches(id))
    }

    /// True unless the run is known to lack this figure.
    pub(super) fn may_offer(&self, id: &str) -> bool {
        id == DIAGRAM || self.run == 0 || self.find(id).is_some()
    }

    /// The first of these ids that the run offers. If it lacks them all, as when a control replaces a protocol, this is its first (most specific) figure.
    pub(super) fn first_offered<'a>(&'a self, ids: &[&'a str]) -> &'a str {
        let offered = ids.iter().copied().find(|id| self.may_offer(id));
        offered.or(self.names.first().map(|name| name.id.as_str())).unwrap_or(DIAGRAM)
    }

    pub(super) fn drawing(&self) -> Option<&Drawing> {
        self.current().map(|figure| drawing::of(figure))
    }
}
