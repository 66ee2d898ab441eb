//! The page's view of a scenario: its text, which the page never parses, and the data that the worker extracted from it.

use std::sync::{Arc, OnceLock};

use netsplit_analysis::distinct::distinct;
use netsplit_base::params::Issues;
use netsplit_labs::link::Link;
use netsplit_labs::link::completeness::check_complete;
use netsplit_labs::view::View;
use netsplit_replay::figures::architecture::blueprint::Blueprint;
use netsplit_replay::figures::opening::opening_figure;
use netsplit_scenario::challenge::Locks;
use netsplit_scenario::editing::parts::{SliderParts, part_controls};
use netsplit_scenario::runner;
use netsplit_scenario::scenario::fault_starts;
use netsplit_scenario::scenario::introduction::ResolvedPage;
use netsplit_scenario::scenario::part_slider::{PartSlider, fault_values};
use netsplit_scenario::scenario::question::{
    IMMUNE_TO, SLIDERS, opening_text, question, slider_names,
};
use netsplit_scenario::scenario::scenario_text::ScenarioText;
use netsplit_scenario::scenario::{
    ControlState, Document, Scenario, controls, global_controls, located, standard_among,
};
use serde::{Deserialize, Serialize};
use serde_json::Value;

use super::Outline;
use super::edit_command::matching_step_document;
use super::introduction::{Page, can_show_pages, is_respelling, page_document, pages_of};
use super::steps::{self, StepScene, TrySetting};
use crate::message_fault::opening::retimed_link;

/// The first engine version whose links may open on the map of weak points.
const WEAK_POINTS_ENGINE: u32 = 10;

/// A scenario's JSON text with the derived data that the UI displays. The UI thread stores it, so a Web Worker crash loses no edits.
#[derive(Clone, Debug, Serialize, Deserialize)]
#[expect(clippy::struct_excessive_bools, reason = "they are unrelated facts")]
pub struct Design {
    text: Arc<str>,
    is_lab: bool,
    /// The scenario's title, duration and tutorial text.
    pub outline: Arc<Outline>,
    /// The scenario's UI controls, such as sliders, with their current and original values.
    pub controls: Vec<ControlState>,
    /// The sliders for latency, packet loss, error rate and load. If the scenario defines its own control for one of these, that
    /// control is listed both here and in `controls`.
    pub standard: Vec<ControlState>,
    /// The sliders of all `global` settings, including sliders that one of the scenario's own controls replaces.
    global: Vec<ControlState>,
    /// The sliders of single parts that the scenario or its original sets or names.
    #[serde(default)]
    pub(super) parts: Vec<ControlState>,
    /// The name of each control, paired with each path that it sets.
    pub(super) control_paths: Vec<(String, String)>,
    try_settings: Vec<TrySetting>,
    #[serde(default)]
    pub(crate) step_scenes: Vec<StepScene>,
    /// Number of faults in the scenario.
    pub faults: u32,
    /// The number of workloads with a spike or a ramp.
    #[serde(default)]
    pub(crate) load_changes: u32,
    /// The scenario's fault definitions, as a JSON array.
    pub fault_list: String,
    /// The `(name, display label)` of each node.
    pub nodes: Vec<(String, String)>,
    /// True if any node is positioned manually in the diagram.
    pub has_places: bool,
    positions: Vec<(String, [f64; 2])>,
    pub(super) blueprint: Blueprint,
    locks: Option<Locks>,
    assumed_slos: Vec<String>,
    pub(super) question: String,
    pub(super) sliders: Vec<String>,
    pub(super) immune_to: Vec<String>,
    pub(crate) opening_figure: String,
    pub(super) opening_text: String,
    pub(super) page_count: u32,
    pub(super) introduction: Vec<Page>,
    pub(crate) fault_starts: Vec<f64>,
    pub(crate) first_moment: f64,
    /// True if the story sets the initial playback time.
    pub(crate) has_opening_time: bool,
    #[serde(default)]
    pub(super) side_effects: Vec<String>,
    /// True if the slider that made this design has moved other settings too, as N does with R.
    #[serde(default)]
    pub has_followers: bool,
    #[serde(skip)]
    slider_parts: OnceLock<Option<Arc<SliderParts>>>,
}

impl PartialEq for Design {
    fn eq(&self, other: &Self) -> bool {
        ScenarioText::from(self) == ScenarioText::from(other)
    }
}

impl Design {
    /// Extracts the design of a document. If a link's values conflict, the outline comes from the original and the run is refused later.
    pub(crate) fn of(document: &Document, original: &Document) -> Result<Arc<Self>, Issues> {
        Self::with_text(document, document.into(), original)
    }

    /// Like [`Self::of`], for a document that is printed already.
    pub(super) fn with_text(
        document: &Document,
        text: ScenarioText,
        original: &Document,
    ) -> Result<Arc<Self>, Issues> {
        let scenario = document.scenario().or_else(|_| original.scenario())?;
        let nodes = document.get("nodes").and_then(Value::as_object);
        let nodes = || nodes.into_iter().flatten();
        let name_and_label = |(name, node): (&String, &Value)| {
            let label = node["label"].as_str().unwrap_or(name);
            (name.clone(), label.to_owned())
        };
        let faults = document.get("faults").and_then(Value::as_array);
        let controls = controls(document, original);
        let global = with_distinct_labels(global_controls(document, original), &controls);
        let mut control_paths = Vec::new();
        for control in &scenario.controls {
            for path in control.path.iter().chain(&control.also) {
                control_paths.push((control.name.clone(), path.clone()));
            }
        }
        let pages = document.get("introduction.pages").and_then(Value::as_array);
        let positions = document.positions();
        let has_zones =
            nodes().any(|(_, node)| !node["zone"].is_null() || !node["zones"].is_null());
        let plan = has_zones.then(|| runner::plan(document).ok()).flatten();
        Ok(Arc::new(Self {
            text: text.json,
            is_lab: text.is_lab,
            outline: Arc::new(Outline::of(&scenario)),
            standard: standard_among(&controls, &global),
            controls,
            global,
            parts: part_controls(&part_sliders(&scenario, document, original), document, original),
            control_paths,
            try_settings: steps::step_settings(&scenario.story.tries.0, document, original),
            step_scenes: steps::step_scenes(&scenario, document),
            faults: faults.map_or(0, Vec::len) as u32,
            load_changes: scenario
                .workload
                .keys()
                .filter(|client| {
                    let workload = &document.value()["workload"][*client];
                    workload["spike"].is_object() || workload["ramp"].is_object()
                })
                .count() as u32,
            fault_list: document.get("faults").map_or_else(String::new, Value::to_string),
            nodes: nodes().map(name_and_label).collect(),
            has_places: !positions.is_empty() || nodes().any(|(_, node)| !node["place"].is_null()),
            positions,
            blueprint: Blueprint::of_parsed(document, &scenario, plan.as_ref()),
            locks: Locks::of(document),
            assumed_slos: document.assumed_slos(),
            question: question(document).to_owned(),
            sliders: slider_names(document, SLIDERS),
            immune_to: slider_names(document, IMMUNE_TO),
            opening_figure: opening_figure(document).to_owned(),
            opening_text: opening_text(document).to_owned(),
            page_count: pages.map_or(0, Vec::len) as u32,
            introduction: Vec::new(),
            fault_starts: fault_starts(&scenario).collect(),
            first_moment: scenario.first_moment(),
            has_opening_time: scenario.story.opens_at.is_some(),
            side_effects: Vec::new(),
            has_followers: false,
            slider_parts: OnceLock::new(),
        }))
    }

    /// The SLOs that the importer chose, as they are written in the scenario.
    pub fn assumed_slos(&self) -> &[String] {
        &self.assumed_slos
    }

    /// Looks up a UI control by its URL parameter name: first among the scenario's controls, then among all `global` settings and the
    /// sliders of parts that the scenario uses.
    pub fn control(&self, name: &str) -> Option<&ControlState> {
        let name = control_name(name);
        let mut controls = self.controls.iter().chain(&self.global).chain(&self.parts);
        controls.find(|control| control.name == name)
    }

    /// The `(name, [x, y])` centre of each manually positioned node, in diagram pixels, sorted by name.
    pub fn positions(&self) -> &[(String, [f64; 2])] {
        &self.positions
    }

    /// The settings that the user may not change, if the scenario is a challenge (a design exercise).
    pub fn locks(&self) -> Option<&Locks> {
        self.locks.as_ref()
    }

    /// The parameter assignments of all tutorial steps (tries) in the scenario.
    pub(crate) fn try_settings(&self) -> &[TrySetting] {
        &self.try_settings
    }

    /// The scenario as compact JSON.
    pub fn text(&self) -> &str {
        &self.text
    }
}

impl From<&Design> for ScenarioText {
    fn from(design: &Design) -> Self {
        Self { json: Arc::clone(&design.text), is_lab: design.is_lab }
    }
}

/// Extends the label of each standard slider that another control has too.
fn with_distinct_labels(
    mut global: Vec<ControlState>,
    declared: &[ControlState],
) -> Vec<ControlState> {
    for slider in &mut global {
        if declared
            .iter()
            .any(|control| control.label == slider.label && control.name != slider.name)
        {
            slider.label += " everywhere";
        }
    }
    global
}

/// The one spelling of a control's name. A link's slider may name its ends in either order.
pub fn control_name(name: &str) -> String {
    PartSlider::parse(name).map_or_else(|| name.to_owned(), |slider| slider.name())
}

/// The sliders of parts that have a fault in either document, or that the scenario's steps and lists of controls name.
fn part_sliders(scenario: &Scenario, document: &Document, original: &Document) -> Vec<PartSlider> {
    let mut defaults = slider_names(document, SLIDERS);
    for mut page in ResolvedPage::all(document) {
        defaults.append(&mut page.controls);
    }
    let of_steps = scenario.story.tries.0.iter().flat_map(|step| step.set.keys());
    let names = of_steps.chain(&scenario.story.embed_controls).chain(&defaults);
    let faults = fault_values(original).iter().chain(fault_values(document));
    let named = names.filter_map(|name| PartSlider::parse(name));
    distinct(faults.filter_map(PartSlider::of_fault).chain(named))
}

/// True if the design has this slider. For one that the scenario neither sets nor names, the first call parses the scenario.
pub fn has_part_slider(design: &Design, slider: &PartSlider) -> bool {
    let read = || SliderParts::of(&ScenarioText::from(design).parse().ok()?).ok().map(Arc::new);
    let parts = || design.slider_parts.get_or_init(read).as_ref();
    design.control(&slider.name()).is_some()
        || parts().is_some_and(|parts| parts.check(slider).is_ok())
}

/// What the diagram edit that made this design did beyond what was asked, as sentences.
pub fn side_effects(design: &Design) -> &[String] {
    &design.side_effects
}

/// True if the design is a built-in lab, with no changes but those that the lab offers.
pub fn is_lab_design(design: &Design) -> bool {
    design.is_lab
}

/// A URL or file from which to load a scenario.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
pub enum Source {
    /// A shared URL that names or encodes a scenario.
    Link {
        /// The query string, after `?`.
        query: String,
        /// The fragment, after `#`.
        fragment: String,
        /// JSON text of the lab (example scenario) that the URL names, or the lookup error; `None` if the lab is built into the binary.
        lab: Option<Result<String, String>>,
        /// The `(engine version, scenario text)` of each revision that [`Link::revisions_of`] lists.
        revisions: Vec<(u32, String)>,
    },
    /// A scenario file. Opening fails unless the scenario is runnable.
    File {
        /// The file name, for error messages.
        name: String,
        /// The file's contents.
        text: String,
    },
}

impl Source {
    /// A link that needs no fetched lab.
    pub fn link(query: &str, fragment: &str) -> Self {
        let (query, fragment) = (query.to_owned(), fragment.to_owned());
        Self::Link { query, fragment, lab: None, revisions: Vec::new() }
    }

    /// Parses the link or file.
    ///
    /// # Errors
    /// Every validation error in the file or the lab.
    pub fn open(&self) -> Result<OpenedLink, Issues> {
        OpenedLink::of(&source_link(self)?)
    }
}

/// The link behind [`Source::open`].
///
/// # Errors
/// Every validation error in the file or the lab, or that the link was cut off.
pub fn source_link(source: &Source) -> Result<Link, Issues> {
    match source {
        Source::Link { query, fragment, lab, revisions } => {
            check_complete(query, fragment)?;
            let mut parsed_revisions = Vec::new();
            for (engine, text) in revisions {
                parsed_revisions.push((*engine, Document::parse(text)?));
            }
            let open = |lab| Link::open_with(query, fragment, |_| lab, &parsed_revisions);
            let link = match lab {
                None => Link::open(query, fragment),
                Some(Ok(text)) => open(Ok(Document::parse(text)?)),
                Some(Err(message)) => open(Err(message.clone())),
            };
            Ok(retimed_link(link, query))
        }
        Source::File { text, .. } => {
            Ok(Link::to(parse_runnable(text).map_err(|issues| located(text, issues))?))
        }
    }
}

/// Parses a scenario and checks that it can be planned.
pub(super) fn parse_runnable(text: &str) -> Result<Document, Issues> {
    let document = Document::parse(text)?;
    runner::plan(&document)?;
    Ok(document)
}

/// The scenarios and view settings loaded from a shared URL ([`Link`]) or a file, in the form that the UI stores.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
pub struct OpenedLink {
    /// Name of the lab (example scenario) that the URL is based on, if any.
    ///
    /// An earlier revision of a lab has no name here, so URLs made from it contain the whole scenario.
    pub lab: Option<String>,
    /// The base scenario, before the URL's overrides are applied.
    pub original: Arc<Design>,
    /// The scenario to run first, and its seed. In an A/B comparison, this is A.
    pub first: (Arc<Design>, u32),
    /// Scenario B and its seed, if the URL describes an A/B comparison.
    pub second: Option<(Arc<Design>, u32)>,
    /// The playback position given in the URL, in seconds.
    pub at: Option<f64>,
    /// The playback position to use if the URL gives none, in seconds.
    pub first_moment: f64,
    /// The URL's view settings, as unparsed `(name, value)` pairs.
    pub view: Vec<(String, String)>,
    /// The visible time range, in seconds.
    pub stretch: Option<(f64, f64)>,
    /// The time range to play, in seconds.
    pub window: Option<(f64, f64)>,
    /// Error messages for the URL's invalid parameters, followed by warnings.
    pub problems: Vec<String>,
    /// The URL without its invalid parameters.
    pub address: String,
    /// True if the URL is older than the map of weak points.
    #[serde(default)]
    pub predates_weak_points: bool,
}

impl OpenedLink {
    /// Extracts the data that the UI displays from a parsed URL.
    ///
    /// # Errors
    /// If the link's original scenario is invalid.
    pub fn of(link: &Link) -> Result<Self, Issues> {
        let view = View::read(&link.view);
        let lab = link.lab.clone().filter(|_| link.revision().is_none());
        let mut original = Design::of(&link.original, &link.original)?;
        if lab.is_some() && can_show_pages(&view) {
            let pages = pages_of(&link.original, &original)?;
            Arc::make_mut(&mut original).introduction = pages;
        }
        let page = view.page_index().and_then(|index| {
            page_document(&link.original, ResolvedPage::all(&link.original).get(index as usize)?)
                .ok()
        });
        let design_of = |document: &Document| {
            let document =
                page.as_ref().filter(|page| is_respelling(document, page)).unwrap_or(document);
            Design::of(document, page.as_ref().unwrap_or(&link.original))
        };
        let current_run = (
            design_of(matching_step_document(link).as_ref().unwrap_or(&link.document))?,
            link.seed,
        );
        let baseline = netsplit_labs::link::baseline::reference_run(link);
        let (first, second) = match &baseline {
            Some((document, seed)) => ((design_of(document)?, *seed), Some(current_run)),
            None => (current_run, None),
        };
        let scenario = link.document.scenario();
        let problems = link.problems.iter().map(ToString::to_string);
        Ok(Self {
            lab,
            original,
            first,
            second,
            at: link.at,
            first_moment: scenario.map_or(0.0, |scenario| scenario.first_moment()),
            view: link.view.clone(),
            stretch: link.stretch(),
            window: link.window(),
            problems: problems.chain(link.notices()).collect(),
            address: link.address(),
            predates_weak_points: link.older_engine().is_some_and(|it| it < WEAK_POINTS_ENGINE),
        })
    }
}
