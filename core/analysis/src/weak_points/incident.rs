//! The incidents of a design: each way in which each of its parts can fail.

use netsplit_base::collections::SortedMap;
use netsplit_base::params::{Field, Issues};
use netsplit_base::time::Span;
use netsplit_engine::plan::Plan;
use netsplit_scenario::scenario::only_instance::Instance;
use netsplit_scenario::scenario::part_slider::{PartSlider, fault_values};
use netsplit_scenario::scenario::{Document, FaultKind};
use netsplit_scenario::sentence::{Names, Sentence};
use netsplit_scenario::{runner, sentence};
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

use super::timing::{Timers, Timing, failover};
use crate::distinct::distinct;
use crate::guidance::simulator::without_lesson;

/// The factor by which a slow part is slower.
pub(super) const SLOWDOWN_FACTOR: u32 = 10;

/// Something that can fail.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub enum Part {
    /// The node with this key.
    Node(String),
    /// A zone, such as `eu/a`.
    Zone(String),
    /// A region.
    Region(String),
}

/// How a part fails.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum FailureMode {
    /// One instance is down, and refuses connections. The hosts of a zone do not respond at all.
    Crash,
    /// One instance is paused.
    Hang,
    /// Every instance is ten times slower.
    Slow,
    /// A third party or a managed service fails every call.
    Errors,
    /// Every instance of a replicated node is down.
    Outage,
}

/// Identifies a cell, also after the design has changed.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct CellKey {
    /// The row.
    pub part: Part,
    /// The column.
    pub failure: FailureMode,
}

/// One failure of one part.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct Incident {
    /// The part and its failure.
    pub key: CellKey,
    /// The heading of its row, such as `Orders DB (leader)`.
    pub label: String,
    /// The indices of the nodes that it hits.
    pub nodes: Vec<u16>,
    /// When it happens, and how long the run is.
    pub timing: Timing,
    /// The part in prose.
    pub(super) name: Sentence,
    pub(super) redundancy: Redundancy,
}

/// What stands by when one instance of a part fails.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub(super) enum Redundancy {
    None,
    Replicas,
    Followers,
}

impl Part {
    /// The target of a fault that hits the whole part, such as `db` or `zone:eu/a`.
    pub fn target(&self) -> String {
        match self {
            Self::Node(key) => key.clone(),
            Self::Zone(zone) => format!("zone:{zone}"),
            Self::Region(region) => format!("region:{region}"),
        }
    }
}

impl FailureMode {
    /// The failures that every part has, in the order of the columns.
    pub const COLUMNS: [Self; 3] = [Self::Crash, Self::Hang, Self::Slow];

    /// The heading of its column.
    pub fn heading(self) -> &'static str {
        match self {
            Self::Crash | Self::Outage => "crashes",
            Self::Hang => "hangs",
            Self::Slow => "10x slower",
            Self::Errors => "returns errors",
        }
    }
}

impl Incident {
    /// The entry of `faults`, with its start and length.
    pub fn fault(&self) -> Value {
        let CellKey { part, failure } = &self.key;
        let whole = part.target();
        let target = self.instance().map_or(whole.clone(), |instance| instance.target(&whole));
        let mut fault = match (failure, part) {
            (FailureMode::Crash | FailureMode::Outage, Part::Node(_)) => {
                json!({ "fault": "crash" })
            }
            (FailureMode::Crash | FailureMode::Outage, _) => {
                json!({ "fault": "crash", "scope": "host" })
            }
            (FailureMode::Hang, _) => json!({ "fault": "pause" }),
            (FailureMode::Slow, _) => json!({ "fault": "slow", "factor": SLOWDOWN_FACTOR }),
            (FailureMode::Errors, _) => json!({ "fault": "errors", "share": "100%" }),
        };
        fault["target"] = target.into();
        fault["at"] = self.timing.start.to_string().into();
        fault["lasts"] = self.timing.length.to_string().into();
        fault
    }

    /// A copy of `design` with this incident as its last fault, and a run that is long enough.
    pub fn scenario(&self, design: &Document) -> Document {
        let mut scenario = with_duration(design, self.timing.duration);
        scenario.intervene(self.fault());
        scenario
    }

    /// The machine that it hits, if it spares others of the same node.
    pub(super) fn instance(&self) -> Option<Instance> {
        let hits_one = matches!(self.key.failure, FailureMode::Crash | FailureMode::Hang);
        match self.redundancy {
            Redundancy::Replicas if hits_one => Some(Instance::Replica),
            Redundancy::Followers if hits_one => Some(Instance::Leader),
            _ => None,
        }
    }
}

pub(super) fn with_duration(design: &Document, duration: Span) -> Document {
    let mut scenario = design.clone();
    if design.scenario().is_ok_and(|design| design.duration != duration) {
        // Cannot fail: the key is at the top level.
        let _ = scenario.set("duration", duration.to_string().into());
    }
    scenario
}

/// A design without its lesson, its faults and its changes of load. It keeps the sliders of parts and constant error rates.
///
/// # Errors
/// If the document is invalid.
pub fn without_incidents(document: &Document) -> Result<Document, Issues> {
    let scenario = document.scenario()?;
    let is_background = |index: &usize| {
        let fault = &scenario.faults[*index];
        PartSlider::at(&scenario, *index).is_some()
            || fault.occasion.at.0 == 0
                && matches!(&fault.kind, FaultKind::Errors(errors) if errors.lasts.is_none())
    };
    let kept = (0..scenario.faults.len()).filter(is_background);
    let kept: Vec<_> = kept.map(|index| fault_values(document)[index].clone()).collect();
    // A fresh document is no lab, so its runs get an Impact.
    let mut design = Document::from_value(without_lesson(document).value().clone())?
        .with_limits(document.limits());
    design.set("faults", if kept.is_empty() { Value::Null } else { kept.into() })?;
    for client in scenario.workload.keys() {
        for key in ["spike", "ramp"] {
            design.set(&format!("workload.{client}.{key}"), Value::Null)?;
        }
    }
    crate::experiment::drop_unplannable_items(&mut design);
    Ok(design)
}

/// True if `design` has incidents. `calm` must be the result of [`without_incidents`] for it.
pub fn has_incidents(design: &Document, calm: &Document) -> bool {
    ["faults", "workload"].iter().any(|key| calm.value()[key] != design.value()[key])
}

/// The incident of a cell, without running the design. The outage of a node with one instance is its crash.
pub(crate) fn incident_of(design: &Document, key: &CellKey) -> Option<Incident> {
    let Incidents { usual, total_outages } = Incidents::of_design(design);
    let failure = if key.failure == FailureMode::Outage { FailureMode::Crash } else { key.failure };
    let mut all = total_outages.into_iter().chain(usual);
    all.find(|it| it.key.part == key.part && [key.failure, failure].contains(&it.key.failure))
}

/// The hangs of leaders that `design` sits out, but that `changed` answers with a failover.
pub(super) fn brief_hangs(design: &Document, changed: &Document) -> Vec<Incident> {
    let expanded = [design, changed].map(|it| it.scenario().map_or(Value::Null, |it| it.write()));
    let brief = |hang: Incident| {
        let [old, new] =
            expanded.each_ref().map(|it| failover(&it["nodes"][hang.key.part.target()]));
        let (old, new) = old.zip(new).filter(|(old, new)| new < old)?;
        let length = Span::from_millis((new * 2).min((new + old).scaled(0.5)).as_millis() as u64);
        Some(Incident { timing: Timing { length, ..hang.timing }, ..hang })
    };
    let hangs = Incidents::of_design(design)
        .usual
        .into_iter()
        .filter(|it| it.key.failure == FailureMode::Hang);
    hangs.filter_map(brief).collect()
}

/// The indices of the nodes in each zone or region.
type NodesByArea<'a> = SortedMap<&'a str, Vec<u16>>;

fn region_of(zone: &str) -> &str {
    zone.split('/').next().unwrap_or(zone)
}

/// The incidents of a design.
#[derive(Default)]
pub(super) struct Incidents {
    pub(super) usual: Vec<Incident>,
    /// Those that break nearly every design: the loss of a lone zone, or of all instances of a node.
    pub(super) total_outages: Vec<Incident>,
}

impl Incidents {
    /// An invalid design has none.
    fn of_design(design: &Document) -> Self {
        let planned = runner::plan(design).ok().zip(design.scenario().ok());
        planned.map_or_default(|(plan, scenario)| Self::of(&plan, &scenario.write()))
    }

    /// `expanded` is the scenario with its defaults.
    pub(super) fn of(plan: &Plan, expanded: &Value) -> Self {
        let timers = Timers { plan, expanded };
        let mut incidents = Self::default();
        let servers = (0..plan.shape.traits.len() as u16).filter(|it| !plan.shape.is_client(*it));
        let mut zones = NodesByArea::new();
        let mut managed = NodesByArea::new();
        for node in servers {
            let key = &plan.shape.topology.nodes[usize::from(node)].name;
            let is_external = expanded["nodes"][key]["external"] == true;
            incidents.add_node(&timers, node, is_external);
            for process in plan.initial_processes(node).filter(|_| !is_external) {
                let zone = &plan.shape.topology.processes[process as usize].zone;
                if plan.shape.traits[usize::from(node)].is_managed {
                    managed.entry(region_of(zone)).or_default().push(node);
                } else {
                    zones.entry(zone).or_default().push(node);
                }
            }
        }
        incidents.add_areas(&timers, &zones, &managed);
        incidents
    }

    fn add_node(&mut self, timers: &Timers<'_>, node: u16, is_external: bool) {
        let (shape, index) = (&timers.plan.shape, usize::from(node));
        let name = sentence![Names(&shape.topology).node(index)];
        let members = shape.topology.nodes[index].members() as usize;
        let key = &shape.topology.nodes[index].name;
        let is_managed = shape.traits[index].is_managed;
        let has_leader = timers.plan.led_stores().any(|(store, _)| store.name == *key);
        let redundancy = match timers.plan.initial_processes(node).len().min(members) {
            0 | 1 => Redundancy::None,
            _ if is_managed => Redundancy::None,
            _ if shape.traits[index].is_led || has_leader => Redundancy::Followers,
            _ => Redundancy::Replicas,
        };
        let timing = timers.timing(&[node]);
        let incident = |failure, suffix: &str| Incident {
            key: CellKey { part: Part::Node(key.clone()), failure },
            label: name.clause() + suffix,
            nodes: vec![node],
            timing,
            name: name.clone(),
            redundancy,
        };
        let suffix = if redundancy == Redundancy::Followers { " (leader)" } else { "" };
        let failures =
            FailureMode::COLUMNS.into_iter().filter(|it| !is_managed || *it != FailureMode::Crash);
        self.usual.extend(failures.map(|failure| incident(failure, suffix)));
        self.usual.extend(
            (is_external || is_managed).then(|| incident(FailureMode::Errors, " (errors)")),
        );
        if redundancy != Redundancy::None {
            self.total_outages.push(incident(FailureMode::Outage, " (all instances)"));
        }
    }

    /// Adds the zones and regions of the user's own servers. A region of one zone has only that zone's row, unless it has `managed` nodes.
    fn add_areas(
        &mut self,
        timers: &Timers<'_>,
        zones: &NodesByArea<'_>,
        managed: &NodesByArea<'_>,
    ) {
        let row = |part: Part, label: String, nodes: &[u16]| {
            let nodes = distinct(nodes.iter().copied());
            let timing = timers.timing(&nodes);
            FailureMode::COLUMNS.map(|failure| Incident {
                key: CellKey { part: part.clone(), failure },
                label: label.clone(),
                nodes: nodes.clone(),
                timing,
                name: label.clone().into(),
                redundancy: Redundancy::None,
            })
        };
        let mut regions = SortedMap::<&str, Vec<&[u16]>>::new();
        for (zone, nodes) in zones {
            regions.entry(region_of(zone)).or_default().push(nodes);
            let [crash, others @ ..] =
                row(Part::Zone((*zone).to_owned()), format!("zone {zone}"), nodes);
            if zones.len() == 1 {
                self.total_outages.push(crash);
            } else {
                self.usual.extend([crash].into_iter().chain(others));
            }
        }
        for (region, nodes) in managed {
            regions.entry(region).or_default().push(nodes);
        }
        let has_row = |region, zones: &Vec<_>| zones.len() > 1 || managed.contains_key(region);
        for (region, zones) in
            regions.iter().filter(|(name, it)| regions.len() > 1 && has_row(*name, it))
        {
            let part = Part::Region((*region).to_owned());
            self.usual.extend(row(part, format!("region {region}"), &zones.concat()));
        }
    }
}
