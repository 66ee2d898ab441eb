//! Queries that the reader answers. Each brings its scenarios as the texts of their designs.

use netsplit_core::editor::{Zones, provenance};
use netsplit_core::experiment::mishaps;
use netsplit_core::params::{Field, Issues, capital};
use netsplit_core::scenario::{ControlState, Document, apply, differences, parameters};
use netsplit_core::session::{Documents, WantedLink};
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

use super::primary;
use super::variables::Variables;
use crate::workers::protocol::Packed;

/// A question about scenarios that changes nothing and takes no run.
pub trait Query: Clone + PartialEq + Into<AnyQuery> + 'static {
    /// Its answer. The default is that of a scenario that cannot be read, whose problems the refused run tells.
    type Answer: Default + Serialize + DeserializeOwned;

    /// Answers it.
    ///
    /// # Errors
    /// Problems of its scenarios.
    fn answer(&self, documents: &Documents) -> Result<Self::Answer, Issues>;
}

macro_rules! queries {
    ($($name:ident),*) => {
        /// A query on its way.
        #[derive(Debug, Serialize, Deserialize)]
        pub enum AnyQuery {
            $(#[doc = concat!("See [`", stringify!($name), "`].")] $name($name),)*
        }

        impl AnyQuery {
            pub(crate) fn answer(&self, documents: &Documents) -> Packed {
                match self {
                    $(Self::$name(query) => Packed::of(&query.answer(documents).unwrap_or_default()),)*
                }
            }
        }

        $(impl From<$name> for AnyQuery {
            fn from(query: $name) -> Self {
                Self::$name(query)
            }
        })*
    };
}

queries!(
    Parameters,
    Mishaps,
    Policies,
    Standing,
    Differences,
    Alike,
    Addresses,
    Variables
);

/// All parameters at some paths.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
pub struct Parameters {
    /// Paths of parts of the scenario.
    pub paths: Vec<String>,
    /// The name and label of each call whose timeout is listed too.
    pub calls: Vec<(String, String)>,
    /// The scenario.
    pub scenario: String,
    /// The scenario that changes are compared with.
    pub original: String,
}

impl Query for Parameters {
    type Answer = Listing;

    fn answer(&self, documents: &Documents) -> Result<Self::Answer, Issues> {
        let (now, then) = (
            documents.read(&self.scenario)?,
            documents.read(&self.original)?,
        );
        let groups = self.paths.iter().map(|path| parameters(&now, &then, path));
        let controls = now.get("controls").and_then(Value::as_array);
        let paths = controls
            .into_iter()
            .flatten()
            .map(|control| &control["path"]);
        let mut groups: Vec<_> = groups.filter(|group| !group.is_empty()).collect();
        let primary = primary::take(&mut groups, &self.calls, &now, &then);
        let source = |state: &ControlState| {
            let mark = provenance(&now, &state.name)?.write();
            Some((state.name.clone(), mark.as_str()?.to_owned()))
        };
        Ok(Listing {
            provenance: groups
                .iter()
                .flatten()
                .chain(&primary)
                .filter_map(source)
                .collect(),
            primary,
            groups,
            controls: paths.filter_map(Value::as_str).map(str::to_owned).collect(),
        })
    }
}

/// The answer to [`Parameters`].
#[derive(Debug, Default, Serialize, Deserialize)]
pub struct Listing {
    /// Replicas, service times and timeouts.
    pub primary: Vec<ControlState>,
    /// The other parameters at each path that has any.
    pub groups: Vec<Vec<ControlState>>,
    /// Paths of the parameters that are controls.
    pub controls: Vec<String>,
    /// Each parameter's path with `measured`, `declared` or `assumed`; empty if the scenario records no provenance.
    pub provenance: Vec<(String, String)>,
}

/// Everything that can go wrong with a part.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
pub struct Mishaps {
    /// A node, one of its processes, or a call.
    pub part: String,
    /// Durations that faults may have, as they are written; `None` is the rest of the run.
    pub durations: Vec<Option<String>>,
    /// The scenario.
    pub scenario: String,
}

impl Query for Mishaps {
    type Answer = Vec<Mishap>;

    fn answer(&self, documents: &Documents) -> Result<Self::Answer, Issues> {
        let mishap = |fault: Value| Mishap {
            name: match fault["fault"].as_str().unwrap_or_default() {
                "cut" => "Partition".to_owned(),
                kind => capital(kind),
            },
            faults: self
                .durations
                .iter()
                .map(|lasts| lasting(&fault, lasts.as_deref()))
                .collect(),
        };
        let document = documents.read(&self.scenario)?;
        Ok(mishaps(&document, &self.part)
            .into_iter()
            .map(mishap)
            .collect())
    }
}

/// A kind of fault that can hit a part.
#[derive(Debug, Serialize, Deserialize)]
pub struct Mishap {
    /// Its name, as a title.
    pub name: String,
    /// The fault with each of the durations, as JSON.
    pub faults: Vec<String>,
}

fn lasting(fault: &Value, duration: Option<&str>) -> String {
    let mut fault = fault.clone();
    // Some are over at once, or last as long as something else says.
    if let Some(lasts) = fault.get_mut("lasts") {
        *lasts = json!(duration);
    }
    fault.to_string()
}

/// The policies of a call, as JSON.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
pub struct Policies {
    /// The call, as `caller->callee`.
    pub call: String,
    /// The scenario.
    pub scenario: String,
}

impl Query for Policies {
    type Answer = String;

    fn answer(&self, documents: &Documents) -> Result<Self::Answer, Issues> {
        let scenario = documents.read(&self.scenario)?.scenario()?;
        let call = scenario.calls.get(&self.call);
        Ok(call.map_or_else(|| json!({}), Field::write).to_string())
    }
}

/// The zones of a scenario, as a node sees them.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
pub struct Standing {
    /// The node.
    pub node: String,
    /// The scenario.
    pub scenario: String,
}

impl Query for Standing {
    type Answer = Zones;

    fn answer(&self, documents: &Documents) -> Result<Self::Answer, Issues> {
        let document = documents.read(&self.scenario)?;
        Ok(Zones::of(&document, &self.node).unwrap_or_default())
    }
}

/// The parameters in which two scenarios differ, each with both values; none if parameters do not say it.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
pub struct Differences {
    /// The scenarios.
    pub scenarios: [String; 2],
}

impl Query for Differences {
    type Answer = Vec<(String, [String; 2])>;

    fn answer(&self, documents: &Documents) -> Result<Self::Answer, Issues> {
        let [a, b] = (self.scenarios.each_ref()).map(|text| without_provenance(text, documents));
        let (a, b) = (a?, b?);
        let back = differences(&b, &a).unwrap_or_default();
        let both = |(path, now)| {
            let (_, then) = back.iter().find(|(other, _)| *other == path)?;
            Some((path, [then.clone(), now]))
        };
        let there = differences(&a, &b).unwrap_or_default();
        Ok(there.into_iter().filter_map(both).collect())
    }
}

/// Editing a value changes its provenance too, which is no difference between two designs.
fn without_provenance(text: &str, documents: &Documents) -> Result<Document, Issues> {
    let mut document = Document::clone(&*documents.read(text)?);
    if document.get("provenance").is_some() {
        document.set("provenance", Value::Null)?;
    }
    Ok(document)
}

/// True if two scenarios differ by some controls at most.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
pub struct Alike {
    /// The scenarios.
    pub scenarios: [String; 2],
    /// The controls, each with any value that it allows.
    pub but: Vec<(String, String)>,
}

impl Query for Alike {
    type Answer = bool;

    fn answer(&self, documents: &Documents) -> Result<Self::Answer, Issues> {
        let levelled = |text: &String| {
            let mut document = without_provenance(text, documents)?;
            for (name, value) in &self.but {
                apply(&mut document, name, value)?;
            }
            Ok::<_, Issues>(document)
        };
        let [a, b] = self.scenarios.each_ref().map(levelled);
        Ok(a? == b?)
    }
}

/// Links to scenarios, without the address of the site.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
pub struct Addresses {
    /// The scenarios.
    pub links: Vec<WantedLink>,
    /// The seed of all.
    pub seed: u32,
}

impl Query for Addresses {
    type Answer = Vec<String>;

    fn answer(&self, documents: &Documents) -> Result<Self::Answer, Issues> {
        let address =
            |wanted: &WantedLink| Ok(wanted.link(documents)?.stem().address(self.seed, None, &[]));
        self.links.iter().map(address).collect()
    }
}
