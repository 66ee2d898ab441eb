//! Gathers the screen into a [`View`], which every format of sharing serialises.

use netsplit_model::figures::DIAGRAM;
use netsplit_model::internal::{View, ViewStep};
use netsplit_session::internal::raised_part_sliders;
use netsplit_session::session::{Design, LinkRequest, ScenarioRequest};

use super::finding::{comparison_run, preferred_metrics, wanted_key};
use super::options::changed_controls;
use super::race::Variant;
use super::{Section, State, Tab, Window};
use crate::ui::shared::Shared;

/// One side of a comparison in a link.
pub(crate) struct Side {
    pub name: String,
    pub design: Shared<Design>,
    pub seed: u32,
}

/// With the address of a site, a longer query may exceed 400 characters.
const LONG_QUERY: usize = 320;

/// The runs that a link encodes, each as a design and a seed.
#[derive(Clone, PartialEq, Debug)]
pub(crate) struct LinkedRuns {
    /// The design that the link lists the changes of.
    defaults: Shared<Design>,
    main: (Shared<Design>, u32),
    /// The first side of a comparison, or else the run before the last change.
    reference: Option<(Shared<Design>, u32)>,
}

impl State {
    /// The screen, for the address bar and for links.
    pub(crate) fn screen(&self) -> View {
        self.screen_for(false)
    }

    /// The same screen as an embed.
    pub(crate) fn embedded_screen(&self) -> View {
        self.screen_for(true)
    }

    fn screen_for(&self, is_embed: bool) -> View {
        let Self { playback, panel, settings, .. } = self;
        // Round up, so that the view includes the event at the cursor.
        let at = self.is_at_chosen_time().then(|| (playback.cursor() * 1e6 - 1e-4).ceil() / 1e6);
        let controls = self.listed_controls(is_embed);
        let proof = panel.evidence().proof.as_ref();
        let is_applied = settings.lab().is_some()
            && settings.has_step_settings()
            && controls.is_none()
            && !is_embed
            && (!self.race.is_active() || self.race.is_of_step());
        let step_index = settings.step_index().filter(|_| !settings.has_closed_step_race());
        let mut view = View {
            step: step_index.map(|index| ViewStep { index, is_applied }),
            intro: self.linked_page_number(is_embed),
            figure: self.listed_figure().map(str::to_owned),
            at,
            follow: at.and(playback.followed_request()),
            example: self.linked_example().map(String::from),
            acted: playback.linked_fault(),
            tiles: self.listed_numbers(is_embed),
            controls,
            chart: panel.linked_chart().filter(|_| panel.tab() == Tab::Charts).map(str::to_owned),
            tab: Some(panel.tab()).filter(|tab| *tab != Tab::Charts),
            // The evidence of an open check determines the time range.
            stretch: match panel.evidence().window {
                Window::Between(from, to) if proof.is_none() => Some((from, to)),
                _ => None,
            },
            proof: proof.map(|check| check.id().to_owned()),
            select: self.inspector.selection().map(|part| part.name().to_owned()),
            is_embed,
            title: self.pins.title().filter(|title| *title != self.heading()).map(str::to_owned),
            ..self.view_of_runs()
        };
        // The step opens its race again. An embed lists the sides, so that its host reserves their height.
        if self.race.is_of_step() && !is_embed {
            view = View { baseline: None, earlier: None, names: [None, None], ..view };
        }
        // The page shows every raised slider of a part, so a long link need not list it again.
        if !is_embed && view.controls.is_some() && view.address().len() > LONG_QUERY {
            let raised = raised_part_sliders(self.design());
            let names = view.controls.get_or_insert_default();
            names.retain(|name| raised.iter().all(|slider| slider.name != *name));
        }
        let section = self.view.section();
        let has_panel = !is_embed && !self.view.is_embed() && !self.workspace.is_open();
        if has_panel && section != Section::of(&view, None) {
            view.explore = Some(section.map_or("none", Section::word).to_owned());
        }
        // "Open in Netsplit" lifts the limits that an author has put on an embed.
        if !self.view.is_embed() {
            let opened = self.view.options();
            view = View { from: opened.from, to: opened.to, pictures: opened.pictures, ..view };
        }
        view
    }

    /// The design, the seed and the run to compare with.
    fn view_of_runs(&self) -> View {
        let LinkedRuns { main: (design, seed), reference, .. } = self.linked_runs();
        let prefix = (**self.address.link_prefix()).clone();
        let mut view = View { design: prefix, seed: Some(seed), ..View::default() };
        let encoded = self.address.encoded_reference().map(str::to_owned);
        if let Some(sides) = self.linked_sides() {
            view.names = sides.map(|side| Some(side.name).filter(|name| !name.is_empty()));
            view.baseline = encoded;
        } else if reference.is_some_and(|run| *run.0 != *design || run.1 != seed) {
            // An earlier draft that needs a whole scenario would double the length of the link.
            view.earlier = encoded.filter(|run| !(self.is_user_design() && run.starts_with("s1=")));
        }
        view
    }

    /// The sides of the comparison; empty without one.
    fn sides(&self) -> Vec<Side> {
        let side = |variant: &Variant| {
            let (design, seed) = variant.wanted.clone().ok()?;
            Some(Side { name: variant.name.clone(), design, seed })
        };
        self.race.variants().iter().filter_map(side).collect()
    }

    /// A link holds two sides.
    fn linked_sides(&self) -> Option<[Side; 2]> {
        let mut sides = self.sides().into_iter();
        Some([sides.next()?, sides.next()?])
    }

    pub(crate) fn linked_runs(&self) -> LinkedRuns {
        let defaults = self.settings.defaults().clone();
        match self.linked_sides() {
            Some([first, second]) => LinkedRuns {
                defaults,
                main: (second.design, second.seed),
                reference: Some((first.design, first.seed)),
            },
            None => LinkedRuns {
                defaults,
                main: (self.design().clone(), self.seed()),
                reference: self
                    .comparison
                    .reference_run()
                    .map(|run| (run.design.clone(), run.seed)),
            },
        }
    }

    /// True if the reader has paused, or evidence has moved the cursor.
    fn is_at_chosen_time(&self) -> bool {
        let playback = &self.playback;
        let shows_evidence = playback.seek_count() > 0 && self.panel.is_in_use();
        !playback.is_playing() && (playback.is_held() || shows_evidence)
    }

    /// The figure, unless the rest of the view implies it.
    fn listed_figure(&self) -> Option<&str> {
        // The workspace always shows the diagram, which is a choice only if the user has placed its nodes.
        if self.workspace.is_open() && self.design().positions().is_empty() {
            return None;
        }
        let stage = self.stage();
        let step_figure = self.settings.current_step().and_then(|step| step.figure.as_deref());
        match self.inspector.selection() {
            Some(_) => stage.linked_figure(Some(DIAGRAM)),
            None => stage.linked_figure(None).or(stage.linked_figure(step_figure)),
        }
    }

    /// The names of the sliders, unless the recipient gets them by default.
    fn listed_controls(&self, is_embed: bool) -> Option<Vec<String>> {
        let names: Vec<_> = self.shown_controls().into_iter().map(|control| control.name).collect();
        let step_controls = self.settings.step_controls(2, &self.view);
        let changed = changed_controls(self.design());
        let mut defaults = self.default_row(step_controls.iter().collect(), &changed, is_embed);
        defaults.retain(|control| !self.race.is_of_step() || self.race.shares(&control.name));
        // A block may have to spell out its lab, which then has other defaults.
        let is_default = defaults.iter().map(|control| &control.name).eq(&names)
            && (!is_embed || self.is_plain_lab());
        let is_limited_embed = self.view.is_embed() && names.is_empty();
        (!is_default && !is_limited_embed).then_some(names)
    }

    /// The ids of the numbers, unless the recipient gets them by default.
    fn listed_numbers(&self, is_embed: bool) -> Option<Vec<String>> {
        let summary = comparison_run(self).map(|run| &run.summary).or(self.runs.summary())?;
        let is_default = if self.race.is_of_step() {
            !is_embed
        } else if is_embed || self.race.is_active() {
            self.is_plain_lab()
        } else {
            let opening = preferred_metrics(self, summary);
            wanted_key(self).is_none_or(|key| key.brief.metrics == opening)
        };
        let ids = || self.drawn_metrics().iter().map(|metric| metric.id.clone()).collect();
        // The numbers of a race are chosen from its first results.
        ((self.has_chosen_numbers() || !is_default) && !self.race.is_starting()).then(ids)
    }

    /// True for a lab or a page of its introduction as it opens.
    fn is_plain_lab(&self) -> bool {
        self.settings.lab().is_some()
            && self.settings.shows_default_run(&self.runs)
            && self.settings.step_index().is_none()
            && !self.race.is_active()
            && comparison_run(self).is_none()
    }

    /// False until the worker has encoded the latest change. Until then, the screen's view has an older design.
    pub(crate) fn is_link_current(&self) -> bool {
        self.address.encodes(self.runs.newest_id(), &self.linked_runs())
            && self.comparison.pending_reference().is_none()
            && !self.edits.is_busy()
            && self.race.is_lined_up(&self.settings)
    }

    /// The worker request that encodes the linked runs.
    pub(crate) fn encode_request(&self) -> ScenarioRequest {
        let original = self.settings.defaults().text().to_owned();
        let wanted = LinkRequest { original, ..self.link_request() };
        ScenarioRequest::Link { run: self.runs.newest_id(), wanted }
    }

    pub(crate) fn link_request(&self) -> LinkRequest {
        let LinkedRuns { main, reference, .. } = self.linked_runs();
        LinkRequest {
            scenario: main.0.text().to_owned(),
            baseline: reference.map(|(design, seed)| (design.text().to_owned(), seed)),
            ..self.settings.link_request()
        }
    }
}
