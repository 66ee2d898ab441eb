//! The queries that the reader worker evaluates. Each query carries its scenarios as text.

use netsplit_analysis::experiment::applicable_faults;
use netsplit_base::params::{Field, Issues, capitalize};
use netsplit_base::summary::Metric;
use netsplit_labs::path_control::path_control;
use netsplit_scenario::editing::apply;
use netsplit_scenario::editing::parts::part_controls;
use netsplit_scenario::evaluation::incident::is_incident_metric;
use netsplit_scenario::runner::summarise;
use netsplit_scenario::scenario::needs::inactive_parameters;
use netsplit_scenario::scenario::part_slider::{PartSetting, PartSlider};
use netsplit_scenario::scenario::{ControlState, Document, parameters};
use netsplit_session::editor::form::PartForm;
use netsplit_session::editor::operations::{OperationChoice, operation_choices};
use netsplit_session::editor::slo_choices::topic_metrics;
use netsplit_session::editor::{Edit, Zones, edit, fault_domains, provenance};
use netsplit_session::race::lineup::{Lineup, LineupRequest};
use netsplit_session::race::split::{Pair, SplitRequest};
use netsplit_session::race::trade_off::{TradeOff, TradeOffRequest};
use netsplit_session::session::Documents;
use netsplit_session::session::message::LinkedDesigns;
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

use super::primary;
use super::variables::Variables;
use crate::workers::protocol::Packed;

/// A read-only query.
pub trait Query: Clone + PartialEq + Into<AnyQuery> + 'static {
    /// The result type. An invalid scenario yields the default; the rejected run reports its errors.
    type Answer: Default + Serialize + DeserializeOwned;

    /// Evaluates the query.
    ///
    /// # Errors
    /// A scenario is invalid.
    fn answer(&self, documents: &Documents) -> Result<Self::Answer, Issues>;
}

macro_rules! queries {
    ($($name:ident),*) => {
        /// Any query, as sent to the worker.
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
    PathControls,
    FaultOptions,
    Policies,
    NodeZones,
    FaultDomains,
    MainSettings,
    SplitRequest,
    LineupRequest,
    TradeOffRequest,
    IncidentCost,
    TopicMetrics,
    EqualExcept,
    Addresses,
    Variables
);

/// Requests a control for each of the given parameters.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
pub struct PathControls {
    /// Paths of the parameters.
    pub paths: Vec<String>,
    /// The scenario.
    pub scenario: String,
    /// The scenario that changes are compared with.
    pub original: String,
}

impl Query for PathControls {
    type Answer = Vec<ControlState>;

    fn answer(&self, documents: &Documents) -> Result<Self::Answer, Issues> {
        let current = documents.read(&self.scenario)?;
        let original = documents.read(&self.original)?;
        Ok(self.paths.iter().filter_map(|path| path_control(&current, &original, path)).collect())
    }
}

/// Requests all parameters under the given paths.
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
        let current = documents.read(&self.scenario)?;
        let original = documents.read(&self.original)?;
        let groups = self.paths.iter().map(|path| parameters(&current, &original, path));
        let controls = current.get("controls").and_then(Value::as_array);
        let paths = controls.into_iter().flatten().map(|control| &control["path"]);
        let mut groups: Vec<_> = groups.filter(|group| !group.is_empty()).collect();
        let primary = primary::extract_primary(&mut groups, &self.calls, &current, &original);
        let inheritance = current.inheritance();
        let provenance_entry = |state: &ControlState| {
            if let Some(product) = inheritance.source_of(&state.name) {
                return Some((state.name.clone(), format!("{} default", product.name)));
            }
            let mark = provenance(&current, &state.name)?.write();
            Some((state.name.clone(), mark.as_str()?.to_owned()))
        };
        let states = || groups.iter().flatten().chain(&primary);
        let names = states().map(|state| state.name.clone());
        Ok(Listing {
            provenance: states().filter_map(provenance_entry).collect(),
            inherited: names.filter(|name| inheritance.source_of(name).is_some()).collect(),
            inactive: inactive_parameters(&current, self.paths.first().map_or("", String::as_str)),
            primary,
            groups,
            controls: paths.filter_map(Value::as_str).map(str::to_owned).collect(),
        })
    }
}

/// The answer to [`Parameters`].
#[derive(Debug, Default, Serialize, Deserialize)]
pub struct Listing {
    /// The path of each parameter that has no effect now, with the reason.
    pub inactive: Vec<(String, String)>,
    /// The parameters that most designs set.
    pub primary: Vec<ControlState>,
    /// The remaining parameters, grouped by requested path. Paths without parameters are omitted.
    pub groups: Vec<Vec<ControlState>>,
    /// Paths of the parameters that are controls.
    pub controls: Vec<String>,
    /// The paths of parameters, each with the product whose default it has, or with `measured`, `declared` or `assumed`.
    pub provenance: Vec<(String, String)>,
    /// Paths of the parameters whose value is the default of a named product.
    pub inherited: Vec<String>,
}

/// Lists the faults that can be injected into a node, process or call.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
pub struct FaultOptions {
    /// A node, one of its processes, or a call.
    pub part: String,
    /// The scenario.
    pub scenario: String,
}

impl Query for FaultOptions {
    type Answer = Vec<FaultOption>;

    fn answer(&self, documents: &Documents) -> Result<Self::Answer, Issues> {
        let is_call = self.part.contains("->");
        let document = documents.read(&self.scenario)?;
        let sliders = PartSetting::ALL.map(|setting| PartSlider::new(setting, &self.part));
        let valid = part_controls(&sliders, &document, &document);
        let option = |fault: Value| FaultOption {
            has_slider: sliders.iter().any(|slider| {
                fault["fault"] == slider.setting.word()
                    && valid.iter().any(|control| control.name == slider.name())
            }),
            kind: fault["fault"].as_str().unwrap_or_default().to_owned(),
            name: match fault["fault"].as_str().unwrap_or_default() {
                "restart" if fault["wipe_disk"] == true => "Restart with an empty disk".to_owned(),
                "cut" if is_call => "Partition".to_owned(),
                "cut" => "Isolate".to_owned(),
                "latency" if is_call => "Slow".to_owned(),
                kind => capitalize(kind),
            },
            fault: fault.to_string(),
        };
        let mut faults = applicable_faults(&document, &self.part);
        if let Some(index) = faults.iter().position(|fault| fault["fault"] == "restart") {
            let mut wipe = faults[index].clone();
            wipe["wipe_disk"] = json!(true);
            let mut with_wipe = Document::clone(&document);
            with_wipe.intervene(wipe.clone());
            if netsplit_scenario::runner::plan(&with_wipe).is_ok() {
                faults.insert(index + 1, wipe);
            }
        }
        Ok(faults.into_iter().map(option).collect())
    }
}

/// A kind of fault that can be injected into a node, process or call.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
pub struct FaultOption {
    /// The value of the `fault` key, such as `crash`.
    pub kind: String,
    /// True if the part also has a slider for this fault.
    pub has_slider: bool,
    /// The display name.
    pub name: String,
    /// The fault, as JSON.
    pub fault: String,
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

/// Lists the scenario's zones, and whether a node is in each.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
pub struct NodeZones {
    /// The node.
    pub node: String,
    /// The scenario.
    pub scenario: String,
}

impl Query for NodeZones {
    /// The zones, and the names of the zones that a challenge forbids toggling.
    type Answer = (Zones, Vec<String>);

    fn answer(&self, documents: &Documents) -> Result<Self::Answer, Issues> {
        let document = documents.read(&self.scenario)?;
        let zones = Zones::of(&document, &self.node).unwrap_or_default();
        let is_refused = |zone: &&String| {
            let node = self.node.clone();
            let zone = (*zone).clone();
            let edited = edit(&document, &Edit::Zone { node, zone });
            !edited.is_ok_and(|edited| document.check_solution(&edited.document).is_ok())
        };
        let candidates = zones.all.iter().map(|(zone, _)| zone).chain([&zones.next]);
        let is_challenge = document.challenge_seeds().is_some();
        let locked_zones =
            candidates.filter(|_| is_challenge).filter(is_refused).cloned().collect();
        Ok((zones, locked_zones))
    }
}

/// Lists the regions and zones that can fail, as fault targets.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
pub struct FaultDomains {
    /// The scenario.
    pub scenario: String,
}

impl Query for FaultDomains {
    type Answer = Vec<String>;

    fn answer(&self, documents: &Documents) -> Result<Self::Answer, Issues> {
        Ok(fault_domains(&*documents.read(&self.scenario)?))
    }
}

/// Requests the form of a node or call, and the options for which requests make that call.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
pub struct MainSettings {
    /// The node or call.
    pub part: String,
    /// The scenario.
    pub scenario: String,
}

impl Query for MainSettings {
    type Answer = (PartForm, Vec<OperationChoice>);

    fn answer(&self, documents: &Documents) -> Result<Self::Answer, Issues> {
        let document = documents.read(&self.scenario)?;
        Ok((PartForm::of(&document, &self.part)?, operation_choices(&document, &self.part)))
    }
}

impl Query for SplitRequest {
    type Answer = Option<Result<Pair, String>>;

    fn answer(&self, documents: &Documents) -> Result<Self::Answer, Issues> {
        Ok(Some(self.pair(documents).map_err(|issues| issues.to_string())))
    }
}

impl Query for LineupRequest {
    type Answer = Lineup;

    fn answer(&self, documents: &Documents) -> Result<Lineup, Issues> {
        Ok(self.lineup(documents))
    }
}

/// It simulates, so it must go to a worker of its own.
impl Query for TradeOffRequest {
    type Answer = TradeOff;

    fn answer(&self, documents: &Documents) -> Result<TradeOff, Issues> {
        self.trade_off(documents)
    }
}

/// Requests the metrics of a run that need a second run without faults.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
pub struct IncidentCost {
    /// The scenario.
    pub scenario: String,
    /// The seed.
    pub seed: u32,
}

impl Query for IncidentCost {
    type Answer = Vec<Metric>;

    fn answer(&self, documents: &Documents) -> Result<Self::Answer, Issues> {
        let mut metrics = summarise(&*documents.read(&self.scenario)?, self.seed)?.metrics;
        metrics.retain(|metric| is_incident_metric(&metric.id));
        Ok(metrics)
    }
}

/// Requests the metrics of each topic, which a run has only for its SLOs.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
pub struct TopicMetrics {
    /// The scenario.
    pub scenario: String,
    /// The seed.
    pub seed: u32,
}

impl Query for TopicMetrics {
    type Answer = Vec<Metric>;

    fn answer(&self, documents: &Documents) -> Result<Self::Answer, Issues> {
        topic_metrics(&*documents.read(&self.scenario)?, self.seed)
    }
}

/// Parses a scenario and removes its provenance, which changes with every edit but is not a design difference.
fn without_provenance(text: &str, documents: &Documents) -> Result<Document, Issues> {
    let mut document = Document::clone(&*documents.read(text)?);
    if document.get("provenance").is_some() {
        document.set("provenance", Value::Null)?;
    }
    Ok(document)
}

/// Tests whether two scenarios are equal apart from some controls.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
pub struct EqualExcept {
    /// The scenarios.
    pub scenarios: [String; 2],
    /// The controls to ignore, each with any valid value.
    pub except: Vec<(String, String)>,
}

impl Query for EqualExcept {
    type Answer = bool;

    fn answer(&self, documents: &Documents) -> Result<Self::Answer, Issues> {
        let normalized = |text: &String| {
            let mut document = without_provenance(text, documents)?;
            for (name, value) in &self.except {
                apply(&mut document, name, value)?;
            }
            Ok::<_, Issues>(document)
        };
        let [a, b] = self.scenarios.each_ref().map(normalized);
        Ok(a? == b?)
    }
}

/// Requests links to scenarios, relative to the site's base URL.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
pub struct Addresses {
    /// The scenarios.
    pub links: Vec<LinkedDesigns>,
    /// The seed for every link.
    pub seed: u32,
}

impl Query for Addresses {
    type Answer = Vec<String>;

    fn answer(&self, documents: &Documents) -> Result<Self::Answer, Issues> {
        let address = |link_request: &LinkedDesigns| {
            Ok(link_request.link(documents)?.stem().address(self.seed, None, &[]))
        };
        self.links.iter().map(address).collect()
    }
}
