//! Selects the figure to show, and keeps the worker's responses to figure requests.

use netsplit_base::params::{join_names, shorten};
use netsplit_model::figures::{DIAGRAM, Figure, FigureName};
use netsplit_model::internal::View;
use netsplit_session::internal::simple_figure;
use netsplit_session::session::OpenedLink;

use super::finding::Findings;
use super::message::{Effects, ErrorsMessage, effects};
use super::runs::Runs;
use super::settings::Settings;
use super::workspace::Workspace;
use crate::ui::shared::Shared;

/// The figures that a run offers, and the figure on screen.
#[derive(Clone, PartialEq, Debug, Default)]
pub(crate) struct Figures {
    /// The figure that the user or a link chose instead of the story's.
    chosen_id: Option<String>,
    /// True if `chosen_id` comes from the link. Only then is an unknown figure an error, because a step may choose a figure that exists only after the
    /// step's change.
    is_linked: bool,
    /// The figures that the run offers.
    names: Shared<Vec<FigureName>>,
    /// The figure at the cursor; `None` while the architecture diagram is shown.
    current: Option<Shared<Figure>>,
    /// Number of the run that `names` and `current` belong to; 0 before the first response.
    run: u32,
}

/// The facts outside [`Figures`] that decide which figure is shown.
#[derive(Clone, Copy)]
pub(super) struct FigureRules<'a> {
    /// The story's figure.
    default_figure: &'a str,
    /// True while the workspace is open, which always shows the architecture diagram.
    is_editing: bool,
}

impl<'a> FigureRules<'a> {
    pub(super) fn new(
        settings: &'a Settings,
        workspace: &Workspace,
        findings: &'a Findings,
    ) -> Self {
        let of_page = settings.page().and_then(|page| page.figure.as_deref());
        let default = of_page
            .or(findings.suggested_figure(settings))
            .unwrap_or(simple_figure(settings.design()));
        Self { default_figure: default, is_editing: workspace.is_open() }
    }
}

pub(super) enum FiguresMessage {
    /// Chooses a figure. Choosing the default figure clears the choice, so that links need no `figure` parameter.
    Choose(String),
    /// Chooses a figure, unless one is chosen already.
    Suggest(String),
    /// Returns to the default figure.
    Reset,
    /// Returns to the default figure if the chosen figure's id is in this list.
    ResetIfAmong(Vec<String>),
    /// Delivers a worker response: the run number, the run's figure names and the requested figure.
    Received(u32, Vec<FigureName>, Option<Box<Figure>>),
}

impl Figures {
    pub(super) fn for_link(link: &OpenedLink) -> Self {
        let view = View::read(&link.view);
        Self {
            chosen_id: view.figure.or(view.select.map(|_| DIAGRAM.to_owned())),
            is_linked: true,
            ..Self::default()
        }
    }

    pub(super) fn update(
        &mut self,
        message: FiguresMessage,
        rules: FigureRules<'_>,
        runs: &Runs,
    ) -> Effects {
        match message {
            FiguresMessage::Suggest(_) if self.chosen_id.is_some() => {}
            FiguresMessage::Choose(id) | FiguresMessage::Suggest(id) => {
                let is_default =
                    self.find(self.default_id(rules)).is_some_and(|name| name.id == id);
                (self.chosen_id, self.is_linked) = ((!is_default).then_some(id), false);
            }
            FiguresMessage::Reset => self.chosen_id = None,
            FiguresMessage::ResetIfAmong(ids) => {
                drop(self.chosen_id.take_if(|id| ids.contains(id)));
            }
            FiguresMessage::Received(run, names, figure) => {
                if self.accepts_response(run, figure.as_deref(), rules, runs) {
                    if *self.names != names {
                        self.names = Shared::new(names);
                    }
                    self.current = figure.map(|figure| Shared::new(*figure));
                    if std::mem::replace(&mut self.run, run) == 0 && self.is_linked {
                        return self.check_linked_figure();
                    }
                }
            }
        }
        Effects::new()
    }

    /// True if a figure response should be shown. During a drag, a figure may arrive after the next run's result. It is still accepted, because
    /// otherwise the figure would freeze.
    fn accepts_response(
        &self,
        run: u32,
        figure: Option<&Figure>,
        rules: FigureRules<'_>,
        runs: &Runs,
    ) -> bool {
        // The worker sends the last requested figure before a run's result, but the user may have chosen another figure since.
        let is_wanted =
            |figure: &Figure| self.run > 0 && figure.name.matches(self.wanted_id(rules));
        run >= runs.first_id().max(self.run)
            && (run <= runs.shown_id() || figure.is_some_and(is_wanted))
    }

    /// Reports a figure that a link names and the run does not offer.
    fn check_linked_figure(&mut self) -> Effects {
        let Some(id) = self.chosen_id.as_ref().filter(|id| !self.may_offer(id)) else {
            return Effects::new();
        };
        let mut known_ids = vec![DIAGRAM];
        known_ids.extend(self.names.iter().map(|name| name.id.as_str()));
        let expected = join_names(known_ids);
        let found = shorten(id);
        let problem = format!("figure: expected one of {expected}, found \"{found}\"");
        self.chosen_id = None;
        effects![ErrorsMessage::Report(problem)]
    }

    pub(super) fn chosen_id(&self) -> Option<&str> {
        self.chosen_id.as_deref()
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

    /// True while it is unknown whether the run offers the figure that a step has chosen.
    pub(super) fn is_tentative(&self) -> bool {
        self.run == 0 && self.chosen_id.is_some() && !self.is_linked
    }

    /// Id or family of the figure to show.
    pub(super) fn wanted_id<'a>(&'a self, rules: FigureRules<'a>) -> &'a str {
        if rules.is_editing {
            return DIAGRAM;
        }
        let chosen = self.chosen_id.as_deref().filter(|id| self.may_offer(id));
        chosen.unwrap_or_else(|| self.default_id(rules))
    }

    /// The id of the default figure. If the run lacks the story's figure, as when a control replaces Raft with quorums, this is the run's first (most
    /// specific) figure.
    pub(super) fn default_id<'a>(&'a self, rules: FigureRules<'a>) -> &'a str {
        match self.names.first() {
            Some(fallback) if !self.may_offer(rules.default_figure) => &fallback.id,
            _ => rules.default_figure,
        }
    }
}
