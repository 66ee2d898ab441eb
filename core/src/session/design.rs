//! The page's view of a scenario: its text, which the page never parses, and the data that the worker extracted from it.

use std::sync::Arc;

use netsplit_analysis::experiment;
use netsplit_base::params::Issues;
use netsplit_model::link::Link;
use netsplit_model::scenario::{
    ControlState, Document, Locks, controls, global_controls, located, standard_among,
};
use serde::{Deserialize, Serialize};
use serde_json::Value;

use super::steps::{self, TrySetting};
use super::{Documents, Outline};

/// A scenario's text with the data that the page displays. The page stores designs, so a worker crash loses no edits.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Design {
    text: String,
    /// Its title, length and story.
    pub outline: Arc<Outline>,
    /// Its controls, with their current and original values.
    pub controls: Vec<ControlState>,
    /// The standard sliders. One that a control of the lab replaces is in `controls` too.
    pub standard: Vec<ControlState>,
    /// The sliders of all `global` settings, the replaced ones included.
    global: Vec<ControlState>,
    try_settings: Vec<TrySetting>,
    /// Number of its faults.
    pub faults: u32,
    /// Its faults as written, as a JSON list.
    pub fault_list: String,
    /// Name and label of each of its nodes.
    pub nodes: Vec<(String, String)>,
    /// True if a node has a `place` or a position.
    pub has_places: bool,
    positions: Vec<(String, [f64; 2])>,
    locks: Option<Locks>,
}

impl PartialEq for Design {
    fn eq(&self, other: &Self) -> bool {
        self.text == other.text
    }
}

impl Design {
    /// Extracts the design of a document. If a link's values conflict, the outline comes from the original and the run is refused later.
    pub(super) fn of(
        document: &Document,
        text: String,
        original: &Document,
    ) -> Result<Arc<Self>, Issues> {
        let scenario = document.scenario().or_else(|_| original.scenario())?;
        let nodes = document.get("nodes").and_then(Value::as_object);
        let nodes = || nodes.into_iter().flatten();
        let labelled = |(name, node): (&String, &Value)| {
            let label = node["label"].as_str().unwrap_or(name);
            (name.clone(), label.to_owned())
        };
        let faults = document.get("faults").and_then(Value::as_array);
        let (controls, global) = (
            controls(document, original),
            global_controls(document, original),
        );
        let positions = document.positions();
        Ok(Arc::new(Self {
            text,
            outline: Arc::new(Outline::of(&scenario)),
            standard: standard_among(&controls, &global),
            controls,
            global,
            try_settings: steps::settings(&scenario.story.tries.0, document, original),
            faults: faults.map_or(0, Vec::len) as u32,
            fault_list: document
                .get("faults")
                .map_or_else(String::new, Value::to_string),
            nodes: nodes().map(labelled).collect(),
            has_places: !positions.is_empty() || nodes().any(|(_, node)| !node["place"].is_null()),
            positions,
            locks: Locks::of(document),
        }))
    }

    /// A control by its name in links: one of the lab's, or a `global` setting even if the lab replaces its slider.
    pub fn control(&self, name: &str) -> Option<&ControlState> {
        let mut all = self.controls.iter().chain(&self.global);
        all.find(|control| control.name == name)
    }

    /// The centres of the positioned nodes in diagram pixels, sorted by name.
    pub fn positions(&self) -> &[(String, [f64; 2])] {
        &self.positions
    }

    /// The locked settings, if the scenario is a challenge.
    pub fn locks(&self) -> Option<&Locks> {
        self.locks.as_ref()
    }

    /// The settings of all tries of its story.
    #[doc(hidden)]
    pub fn try_settings(&self) -> &[TrySetting] {
        &self.try_settings
    }

    /// The scenario as compact JSON.
    pub fn text(&self) -> &str {
        &self.text
    }
}

/// A link or file to open.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
pub enum Source {
    /// A link.
    Link {
        /// The query string, after `?`.
        query: String,
        /// The fragment, after `#`.
        fragment: String,
        /// The text of the linked lab, or the error from looking it up; `None` if the lab is built into the binary.
        lab: Option<Result<String, String>>,
    },
    /// A link to a lab that has earlier revisions.
    LinkWithRevisions {
        /// The query string, after `?`.
        query: String,
        /// The fragment, after `#`.
        fragment: String,
        /// Text of the current lab.
        lab: String,
        /// Engine and text of each revision that [`Link::revisions_of`] lists.
        revisions: Vec<(u32, String)>,
    },
    /// A file. It is opened only if it can be run.
    File {
        /// The file name, for error messages.
        name: String,
        /// Its text.
        text: String,
    },
}

impl Source {
    /// Parses the link or file.
    ///
    /// # Errors
    /// Every validation error in the file or the lab.
    pub fn open(&self) -> Result<Opened, Issues> {
        let link = match self {
            Self::Link {
                query,
                fragment,
                lab,
            } => match lab {
                None => Link::open(query, fragment),
                Some(found) => {
                    let found = match found {
                        Ok(text) => Ok(Document::parse(text)?),
                        Err(says) => Err(says.clone()),
                    };
                    Link::open_with(query, fragment, |_| found)
                }
            },
            Self::LinkWithRevisions {
                query,
                fragment,
                lab,
                revisions,
            } => {
                let lab = Document::parse(lab)?;
                let mut parsed = Vec::new();
                for (engine, text) in revisions {
                    parsed.push((*engine, Document::parse(text)?));
                }
                Link::open_with_revisions(query, fragment, |_| Ok(lab), &parsed)
            }
            Self::File { text, .. } => {
                Link::to(runnable(text).map_err(|issues| located(text, issues))?)
            }
        };
        Opened::of(&link)
    }
}

/// Parses a scenario and checks that it can be planned.
pub(super) fn runnable(text: &str) -> Result<Document, Issues> {
    let document = Document::parse(text)?;
    experiment::plan(&document)?;
    Ok(document)
}

/// A parsed [`Link`], in the form that the page stores.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
pub struct Opened {
    /// The lab that it starts from, if it names one. An earlier revision counts as a scenario of its own, so that links
    /// made from it carry the whole scenario.
    pub lab: Option<String>,
    /// The scenario without changes.
    pub original: Arc<Design>,
    /// The scenario that is run first, and its seed: A, if the link compares.
    pub first: (Arc<Design>, u32),
    /// The scenario and the seed of B, if the link compares.
    pub second: Option<(Arc<Design>, u32)>,
    /// The link's cursor position, in seconds.
    pub at: Option<f64>,
    /// The cursor position if the link has none, in seconds.
    pub first_moment: f64,
    /// Settings of the view, as written.
    pub view: Vec<(String, String)>,
    /// The visible time range, in seconds.
    pub stretch: Option<(f64, f64)>,
    /// The time range to play, in seconds.
    pub window: Option<(f64, f64)>,
    /// Messages about the link's invalid parameters, followed by its notices.
    pub problems: Vec<String>,
    /// The link without its invalid parameters.
    pub address: String,
}

impl Opened {
    /// Extracts the data that the page displays from a link.
    ///
    /// # Errors
    /// If the link's original scenario is invalid.
    pub fn of(link: &Link) -> Result<Self, Issues> {
        let design = |document: &Document| Design::of(document, document.text(), &link.original);
        let own = (design(&link.document)?, link.seed);
        let baseline = link.baseline();
        let (first, second) = match &baseline {
            Some((document, seed)) => ((design(document)?, *seed), Some(own)),
            None => (own, None),
        };
        let scenario = link.document.scenario();
        let problems = link.problems.iter().map(ToString::to_string);
        let is_current = link.revision().is_none();
        Ok(Self {
            lab: link.lab.clone().filter(|_| is_current),
            original: design(&link.original)?,
            first,
            second,
            at: link.at,
            first_moment: scenario.map_or(0.0, |scenario| scenario.first_moment()),
            view: link.view.clone(),
            stretch: link.stretch(),
            window: link.window(),
            problems: problems.chain(link.notices()).collect(),
            address: link.address(),
        })
    }
}

/// A request for a link. Each scenario is the text of a [`Design`].
#[doc(alias = "LinkRequest")]
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
pub struct WantedLink {
    /// The lab that the scenarios derive from.
    pub lab: Option<String>,
    /// The scenario without changes.
    pub original: String,
    /// The scenario.
    pub scenario: String,
    /// Scenario and seed of the run that it is compared with.
    pub baseline: Option<(String, u32)>,
}

impl WantedLink {
    /// Builds the link, with the default seed.
    ///
    /// # Errors
    /// If a scenario text cannot be parsed.
    pub fn link(&self, documents: &Documents) -> Result<Link, Issues> {
        let read = |text| documents.read(text).map(Arc::unwrap_or_clone);
        let mut link = Link {
            lab: self.lab.clone(),
            original: read(&self.original)?,
            ..Link::to(read(&self.scenario)?)
        };
        if let Some((baseline, seed)) = &self.baseline {
            link = link.compared_with(&read(baseline)?, *seed);
        }
        Ok(link)
    }
}
