//! Selects the figure to show, and keeps the worker's responses to figure requests.

use netsplit_base::params::{listed, shorten};
use netsplit_model::figures::{DIAGRAM, Figure, FigureName};
use netsplit_session::internal::calm_figure;

use super::State;
use crate::ui::shared::Shared;

/// The figures of a run, and the one on screen.
#[derive(Clone, PartialEq, Debug, Default)]
pub(crate) struct Figures {
    /// The figure that the user or a link chose instead of the story's.
    pub chosen: Option<String>,
    /// The figures that the run offers.
    pub names: Shared<Vec<FigureName>>,
    /// The figure at the cursor; `None` while the architecture diagram is shown.
    pub current: Option<Shared<Figure>>,
    /// Number of the run that `names` and `current` belong to; 0 before the first response.
    pub run: u32,
}

impl State {
    /// Id or family of the figure to show.
    pub fn wanted_figure(&self) -> &str {
        if self.workspace.editing.is_some() {
            return DIAGRAM;
        }
        let is_offered = |id: &&str| {
            let mut names = self.figures.names.iter();
            *id == DIAGRAM || self.figures.run == 0 || names.any(|name| name.matches(id))
        };
        let chosen = self.figures.chosen.as_deref().filter(is_offered);
        chosen.unwrap_or_else(|| self.default_figure())
    }

    /// The story's figure, or the architecture diagram in a comparison.
    fn default_figure(&self) -> &str {
        if self.comparison.baseline.is_some() || self.comparison.pending.is_some() {
            DIAGRAM
        } else {
            self.story_figure()
        }
    }

    /// The story's figure. If a control has replaced its mechanism, such as Raft by quorums, the most specific figure stands in.
    fn story_figure(&self) -> &str {
        let own = if self.view.is_calm {
            calm_figure(self.design())
        } else {
            &self.outline.figure
        };
        let exists = || self.figures.names.iter().any(|name| name.matches(own));
        match self.figures.names.first() {
            Some(first) if own != DIAGRAM && self.figures.run > 0 && !exists() => &first.id,
            _ => own,
        }
    }

    /// True if the wanted figure at the cursor has arrived with its run.
    pub fn has_current_figure(&self) -> bool {
        let id = self.wanted_figure();
        let wanted = self.figures.names.iter().find(|name| name.matches(id));
        let is_current = |figure: &Shared<Figure>| {
            wanted == Some(&figure.name) && (figure.at - self.playback.cursor).abs() < 1e-9
        };
        self.figures.run == self.runs.shown && self.figures.current.as_ref().is_some_and(is_current)
    }

    /// True if a figure takes the place of the architecture diagram, even while the figure is still in flight.
    pub fn shows_figure(&self) -> bool {
        let wanted = self.wanted_figure();
        let exists = || self.figures.names.iter().any(|name| name.matches(wanted));
        wanted != DIAGRAM && (self.figures.run == 0 || exists())
    }

    /// Number of the run that the figure or diagram on screen belongs to; 0 before the first.
    pub fn drawn_run(&self) -> u32 {
        if self.shows_figure() {
            self.figures.run.min(self.runs.shown)
        } else {
            self.runs.shown
        }
    }

    /// The value of `figure=` in a link, unless the rest of the link implies it.
    pub(crate) fn linked_figure(&self) -> Option<String> {
        let implied = match self.selection {
            Some(_) => DIAGRAM,
            None => self.default_figure(),
        };
        let wanted = self.wanted_figure();
        let exists = wanted == DIAGRAM || self.shows_figure();
        (exists && wanted != implied).then(|| wanted.to_owned())
    }

    /// Chooses a figure. Choosing the default by its full id leaves the link as short as it is.
    pub(crate) fn choose_figure(&mut self, id: String) {
        let default = self.default_figure();
        let first = self.figures.names.iter().find(|name| name.matches(default));
        let is_default = first.is_some_and(|name| name.id == id);
        self.figures.chosen = (!is_default).then_some(id);
    }

    /// Keeps a figure. During a drag it may arrive after the next run; dropping it would freeze the picture.
    pub(crate) fn receive_figure(
        &mut self,
        run: u32,
        names: Vec<FigureName>,
        figure: Option<Box<Figure>>,
    ) {
        // A link that compares runs A first, but the figure that it names belongs to B.
        let is_of_a =
            self.figures.run == 0 && self.comparison.baseline.is_some() && run < self.runs.newest;
        // The worker sends the last requested figure ahead of a run; another may be wanted by now.
        let is_wanted =
            |name: &FigureName| self.figures.run > 0 && name.matches(self.wanted_figure());
        let is_unwanted =
            run > self.runs.shown && !figure.as_ref().is_some_and(|one| is_wanted(&one.name));
        if is_of_a || is_unwanted || run < self.runs.first.max(self.figures.run) {
            return;
        }
        if self.figures.run == 0 {
            self.check_linked_figure(&names);
        }
        if *self.figures.names != names {
            self.figures.names = Shared::new(names);
        }
        self.figures.run = run;
        self.figures.current = figure.map(|figure| Shared::new(*figure));
    }

    /// Reports a figure that a link names and the run does not offer.
    fn check_linked_figure(&mut self, names: &[FigureName]) {
        let is_unknown =
            |id: &mut String| id != DIAGRAM && !names.iter().any(|name| name.matches(id));
        if let Some(id) = self.figures.chosen.take_if(is_unknown) {
            let mut known = vec![DIAGRAM];
            known.extend(names.iter().map(|name| name.id.as_str()));
            let (known, found) = (listed(known), shorten(&id));
            let problem = format!("figure: expected one of {known}, found \"{found}\"");
            self.errors.problems.change().push(problem);
        }
    }
}
