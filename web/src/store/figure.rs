//! Selects the figure to show, and keeps the worker's responses to figure requests.

use netsplit_base::params::{listed, shorten};
use netsplit_model::figures::{DIAGRAM, Figure, FigureName};

use super::State;
use crate::ui::shared::Shared;

impl State {
    /// Id or family of the figure to show.
    pub fn wanted_figure(&self) -> &str {
        if self.editing.is_some() {
            return DIAGRAM;
        }
        let is_offered = |id: &&str| {
            let mut names = self.figures.iter();
            *id == DIAGRAM || self.figure_run == 0 || names.any(|name| name.matches(id))
        };
        let chosen = self.chosen_figure.as_deref().filter(is_offered);
        chosen.unwrap_or_else(|| self.default_figure())
    }

    /// The story's figure, or the architecture diagram in a comparison.
    fn default_figure(&self) -> &str {
        if self.baseline.is_some() || self.pending_comparison.is_some() {
            DIAGRAM
        } else {
            self.story_figure()
        }
    }

    /// The story's figure. If a control has replaced its mechanism, such as Raft by quorums, the most specific figure stands in.
    fn story_figure(&self) -> &str {
        let own = self.outline.figure.as_str();
        let exists = || self.figures.iter().any(|name| name.matches(own));
        match self.figures.first() {
            Some(first) if own != DIAGRAM && self.figure_run > 0 && !exists() => &first.id,
            _ => own,
        }
    }

    /// True if the wanted figure at the cursor has arrived with its run.
    pub fn has_current_figure(&self) -> bool {
        let id = self.wanted_figure();
        let wanted = self.figures.iter().find(|name| name.matches(id));
        let is_current = |figure: &Shared<Figure>| {
            wanted == Some(&figure.name) && (figure.at - self.cursor).abs() < 1e-9
        };
        self.figure_run == self.shown && self.figure.as_ref().is_some_and(is_current)
    }

    /// True if a figure takes the place of the architecture diagram, even while the figure is still in flight.
    pub fn shows_figure(&self) -> bool {
        let wanted = self.wanted_figure();
        let exists = || self.figures.iter().any(|name| name.matches(wanted));
        wanted != DIAGRAM && (self.figure_run == 0 || exists())
    }

    /// Number of the run that the figure or diagram on screen belongs to; 0 before the first.
    pub fn drawn_run(&self) -> u32 {
        if self.shows_figure() {
            self.figure_run.min(self.shown)
        } else {
            self.shown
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
        let first = self.figures.iter().find(|name| name.matches(default));
        let is_default = first.is_some_and(|name| name.id == id);
        self.chosen_figure = (!is_default).then_some(id);
    }

    /// Keeps a figure. During a drag it may arrive after the next run; dropping it would freeze the picture.
    pub(crate) fn receive_figure(
        &mut self,
        run: u32,
        names: Vec<FigureName>,
        figure: Option<Box<Figure>>,
    ) {
        // A link that compares runs A first, but the figure that it names belongs to B.
        let is_of_a = self.figure_run == 0 && self.baseline.is_some() && run < self.run;
        // The worker sends the last requested figure ahead of a run; another may be wanted by now.
        let is_wanted =
            |name: &FigureName| self.figure_run > 0 && name.matches(self.wanted_figure());
        let is_unwanted =
            run > self.shown && !figure.as_ref().is_some_and(|one| is_wanted(&one.name));
        if is_of_a || is_unwanted || run < self.first_run.max(self.figure_run) {
            return;
        }
        if self.figure_run == 0 {
            self.check_linked_figure(&names);
        }
        if *self.figures != names {
            self.figures = Shared::new(names);
        }
        self.figure_run = run;
        self.figure = figure.map(|figure| Shared::new(*figure));
    }

    /// Reports a figure that a link names and the run does not offer.
    fn check_linked_figure(&mut self, names: &[FigureName]) {
        let is_unknown =
            |id: &mut String| id != DIAGRAM && !names.iter().any(|name| name.matches(id));
        if let Some(id) = self.chosen_figure.take_if(is_unknown) {
            let mut known = vec![DIAGRAM];
            known.extend(names.iter().map(|name| name.id.as_str()));
            let (known, found) = (listed(known), shorten(&id));
            let problem = format!("figure: expected one of {known}, found \"{found}\"");
            self.problems.change().push(problem);
        }
    }
}
