//! Prepares the page's [`View`] for sharing: adds the runs, the step and the panel, and leaves out what the recipient gets by default.

use netsplit_labs::view::{Sides, View, ViewStep};
use netsplit_replay::figures::weak_points::WeakPointFigure;
use netsplit_scenario::scenario::part_slider::{PartSetting, PartSlider};
use netsplit_scenario::scenario::{DIAGRAM, Tab};
use netsplit_session::screen::statement::Statement;
use netsplit_session::session::Design;
use netsplit_session::session::has_part_slider;
use netsplit_session::session::introduction::has_introduction;
use netsplit_session::session::message::{LinkedDesigns, Reading};
use netsplit_session::session::simple_view::raised_part_sliders;

use super::options::changed_controls;
use super::race::Variant;
use super::weak_points::Fixes;
use super::{Section, State, Window};
use crate::ui::shared::Shared;
use netsplit_session::screen::lesson::{Lesson, Step};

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

/// Rounds a time up to a microsecond, so that a view includes the event at the cursor.
pub(crate) fn linked_time(at: f64) -> f64 {
    (at * 1e6 - 1e-4).ceil() / 1e6
}

impl LinkedRuns {
    pub(crate) fn of(state: &State) -> Self {
        let defaults = state.settings.defaults().clone();
        match linked_sides(state) {
            Some([first, second]) => Self {
                defaults,
                main: (second.design, second.seed),
                reference: Some((first.design, first.seed)),
            },
            None => Self {
                defaults,
                main: (state.design().clone(), state.seed()),
                reference: state
                    .comparison
                    .reference_run()
                    .map(|run| (run.design.clone(), run.seed)),
            },
        }
    }
}

impl State {
    /// The view, for the address bar and for links.
    pub(crate) fn linked_view(&self) -> View {
        view_for(self, false)
    }

    /// The same view as an embed.
    pub(crate) fn embedded_view(&self) -> View {
        view_for(self, true)
    }

    /// False until the worker has encoded the latest change. Until then, the screen's view has an older design.
    pub(crate) fn is_link_current(&self) -> bool {
        self.address.encodes(self.runs.newest_id(), &LinkedRuns::of(self))
            && self.comparison.pending_reference().is_none()
            && !self.edits.is_busy()
            && self.race.is_lined_up(&self.settings)
    }

    /// The worker request that encodes the linked runs.
    pub(crate) fn encode_request(&self) -> Reading {
        let original = self.settings.defaults().scenario();
        let wanted = LinkedDesigns { original, ..self.link_request() };
        Reading::Link(self.runs.newest_id(), wanted)
    }

    pub(crate) fn link_request(&self) -> LinkedDesigns {
        let LinkedRuns { main, reference, .. } = LinkedRuns::of(self);
        LinkedDesigns {
            scenario: main.0.scenario(),
            baseline: reference.map(|(design, seed)| (design.scenario(), seed)),
            ..self.settings.link_request()
        }
    }
}

fn view_for(state: &State, is_embed: bool) -> View {
    let State { playback, panel, settings, .. } = state;
    let shows_evidence = playback.seek_count() > 0 && panel.is_in_use();
    // The workspace has no loop, whose still frame the recipient would get.
    // An embed has no Explore to keep it still.
    let is_stopped =
        state.screen.statement != Statement::Pending && state.layout.would_autoplay(is_embed);
    let needs_time = shows_evidence || state.is_editing() || is_stopped;
    let at =
        state.view.at.or(needs_time.then(|| playback.cursor())).filter(|_| !playback.is_playing());
    let controls = listed_controls(state, is_embed);
    let proof = panel.evidence().proof.as_ref();
    let is_applied = settings.lab().is_some()
        && settings.has_step_settings()
        && controls.is_none()
        && !is_embed
        && (!state.race.is_active() || state.race.is_of_step());
    let mut view = View {
        step: state.place().step.step_index().map(|index| ViewStep { index, is_applied }),
        hides_answer: has_changed_own_step(&state.place()),
        intro: linked_page_number(state, is_embed),
        subject: playback.linked_subject(&state.screen.subject),
        figure: listed_figure(state),
        at: at.map(linked_time),
        follow: at.and(state.view.follow),
        tiles: listed_numbers(state, is_embed),
        tile: linked_tile(state),
        controls,
        chart: panel.linked_chart().filter(|_| panel.tab() == Tab::Charts).map(str::to_owned),
        tab: Some(panel.tab()).filter(|tab| *tab != Tab::Charts),
        // The evidence of an open check determines the time range.
        stretch: match panel.evidence().window {
            Window::Between(from, to) if proof.is_none() => Some((from, to)),
            _ => None,
        },
        proof: proof.map(|check| check.id().to_owned()),
        select: linked_selection(state),
        is_embed,
        title: state.title().filter(|title| *title != state.heading()).map(str::to_owned),
        ..view_of_runs(state, is_embed)
    };
    add_weak_points(state, &mut view);
    // The step opens its race again. An embed lists the sides, so that its host reserves their height.
    if state.race.is_of_step() && !is_embed {
        view = View { baseline: None, earlier: None, names: [None, None], ..view };
    }
    // The page appends every raised slider of a part, so a long link need not end in them.
    if !is_embed && view.controls.is_some() && view.address().len() > LONG_QUERY {
        let raised = raised_part_sliders(state.design());
        let names = view.controls.get_or_insert_default();
        while names.pop_if(|name| raised.iter().any(|slider| slider.name == *name)).is_some() {}
    }
    let has_panel = !is_embed && !state.view.is_embed;
    // An embed shows a chart or a proof without a panel, and never the settings of the selected part.
    let section = if has_panel {
        state.layout.section()
    } else {
        Section::of(&View { select: None, ..view.clone() }, None)
    };
    if section != Section::of(&view, None) {
        view.explore = Some(section.map_or("none", Section::word).to_owned());
    }
    // "Open in Netsplit" lifts the limits that an author has put on an embed.
    if !state.view.is_embed {
        let opened = &state.view;
        view = View { from: opened.from, to: opened.to, pictures: opened.pictures, ..view };
    }
    view
}

/// An untested design opens on its map, so its link names any other figure. An embed names the map.
fn add_weak_points(state: &State, view: &mut View) {
    let opens_on_map = state.screen.is_untested && !view.is_embed;
    let Some(figure) = state.screen.weak_points else {
        if opens_on_map && !state.race.is_active() {
            view.figure = Some(state.stage().wanted_figure().to_owned());
        }
        return;
    };
    // A selected part would imply the diagram.
    let is_implied = opens_on_map && figure == WeakPointFigure::Map && view.select.is_none();
    (view.figure, view.weak_points) = (None, (!is_implied).then_some(figure));
    (view.at, view.follow) = (None, None);
    view.cell.clone_from(&state.view.cell);
    view.changes.clone_from(&state.view.changes);
    view.proposed =
        state.settings.mode().fixes().filter(|_| !view.is_embed).and_then(Fixes::packed);
}

/// The tile that the reader chose, if it is still the selected one.
fn linked_tile(state: &State) -> Option<String> {
    let selected = state.screen.scorecard.as_ref()?.selected.as_ref();
    state.view.tile.clone().filter(|id| selected == Some(id))
}

/// The selected part, unless an edit, an undo or the linked side of a race lacks it.
fn linked_selection(state: &State) -> Option<String> {
    let name = state.inspector.selection()?.name();
    let (design, _) = LinkedRuns::of(state).main;
    let exists = |end: &str| {
        design.nodes.iter().any(|(node, _)| node == end)
            || has_part_slider(&design, &PartSlider::new(PartSetting::Latency, end))
    };
    name.split("->").all(exists).then(|| name.to_owned())
}

/// The design, the seed and the run to compare with.
fn view_of_runs(state: &State, is_embed: bool) -> View {
    let LinkedRuns { main: (design, seed), reference, .. } = LinkedRuns::of(state);
    let prefix = (**state.address.link_prefix()).clone();
    let mut view = View { design: prefix, seed: Some(seed), ..View::default() };
    let encoded = state.address.encoded_reference().map(str::to_owned);
    if let Some(sides) = linked_sides(state) {
        view.names = sides.map(|side| Some(side.name).filter(|name| !name.is_empty()));
        view.baseline = encoded;
        if state.race.is_experiment() && !is_embed {
            view.sides = Sides::Experiment;
        }
        view.fix = state.race.fix_statement().map(str::to_owned);
    } else if reference.is_some_and(|run| *run.0 != *design || run.1 != seed) {
        view.earlier = encoded.filter(|_| !state.hides_comparison());
    }
    view
}

/// The sides of the comparison; empty without one.
fn sides(state: &State) -> Vec<Side> {
    let side = |variant: &Variant| {
        let (design, seed) = variant.wanted.clone().ok()?;
        Some(Side { name: variant.name.clone(), design, seed })
    };
    state.race.variants().iter().filter_map(side).collect()
}

/// A link holds two sides.
fn linked_sides(state: &State) -> Option<[Side; 2]> {
    let mut sides = sides(state).into_iter();
    Some([sides.next()?, sides.next()?])
}

/// The value of a link's `intro`. The question needs one only where the link could open the introduction instead.
fn linked_page_number(state: &State, is_embed: bool) -> Option<u32> {
    let place = state.place();
    let is_skipped = !is_embed
        && state.layout.section().is_none()
        && has_introduction(state.design())
        && place.step == Step::Introduction(0)
        && place.lab == Some(place.design)
        && place.has_story_seed;
    place.step.page_index().map(|index| index + 1).or(is_skipped.then_some(0))
}

/// The figure, unless the rest of the view implies it.
fn listed_figure(state: &State) -> Option<String> {
    let stage = state.stage();
    let implied = if linked_selection(state).is_some() { DIAGRAM } else { stage.default_figure() };
    (stage.wanted_figure() != implied).then(|| stage.wanted_figure().to_owned())
}

/// The names of the sliders, unless the recipient gets them by default.
fn listed_controls(state: &State, is_embed: bool) -> Option<Vec<String>> {
    let row = state.sliders();
    let names: Vec<_> = row.shown().into_iter().map(|control| control.name).collect();
    let step_controls = state.settings.step_controls(2, &state.view);
    // A whole scenario includes its changes, so its recipient finds no changed control.
    let is_lab = state.address.link_prefix().is_lab();
    let changed = if is_lab { changed_controls(state.design()) } else { Vec::new() };
    let mut defaults = row.default_row(step_controls.iter().collect(), &changed, is_embed);
    defaults.retain(|control| !state.race.is_of_step() || state.race.shares(&control.name));
    // A block may have to spell out its lab, which then has other defaults. Only the home page has its own.
    let is_default = defaults.iter().map(|control| &control.name).eq(&names)
        && (!is_embed || is_plain_lab(state))
        && !state.lesson.is_home(&state.settings);
    let is_limited_embed = state.view.is_embed && names.is_empty();
    (!is_default && !is_limited_embed).then_some(names)
}

/// The ids of the numbers, unless the recipient gets them by default.
fn listed_numbers(state: &State, is_embed: bool) -> Option<Vec<String>> {
    state.runs.summary()?;
    let is_default = if state.screen.scorecard.is_some() {
        // The link of an edited lab may open as that lab, which has other numbers.
        state.settings.lab().is_none()
    } else if state.race.is_of_step() {
        let topics = state.place().topics();
        !is_embed
            && (state.settings.has_step_settings()
                || state.screen.numbers.iter().all(|id| topics.contains(id)))
    } else {
        (!is_embed && !state.race.is_active() || is_plain_lab(state))
            && state.wanted_key().is_none_or(|key| key.brief.metrics == state.preferred_metrics())
    };
    // The numbers of a race are chosen from its first results.
    ((state.view.tiles.is_some() || !is_default) && !state.race.is_starting())
        .then(|| state.screen.numbers.clone())
}

/// True for a lab or a page of its introduction as it opens.
fn is_plain_lab(state: &State) -> bool {
    state.settings.lab().is_some()
        && state.settings.shows_default_run(&state.runs)
        && state.settings.step_index().is_none()
        && !state.race.is_active()
        && state.comparison_run().is_none()
}

/// True if the run of an own story's step is neither the one that it describes nor the one that it starts with.
fn has_changed_own_step(place: &Lesson<'_>) -> bool {
    place.lab.is_none()
        && place.step.step_index().is_some()
        && !place.is_described_run()
        && place.prepared != Some(place.design)
}
