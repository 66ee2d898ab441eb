//! The figure and the setting that belong to a cause.

use netsplit_analysis::diagnosis::fix::mechanisms::mechanism_settings;
use netsplit_engine::plan::Plan;
use netsplit_engine::vocabulary::Outcome;
use netsplit_replay::figures::FigureName;
use netsplit_scenario::cause::{Cause, Delay, Family, Harm, Mechanism, Place};
use netsplit_scenario::scenario::part_slider::{PartSlider, fault_values};
use netsplit_scenario::scenario::{ControlState, Document, parameters};

use crate::session::simple_view::is_slider;

/// The keys of a fault's strength, and then of its duration.
const FAULT_SETTINGS: [&str; 4] = ["factor", "share", "add", "lasts"];

const STORE_FIGURES: &[&str] = &["consensus", "replicas"];
const PROTOCOL_FIGURES: &[&str] = &["transaction", "consensus", "replicas", "log", "request"];

/// A cause with the names of its node and call, which are valid in both runs of a comparison.
pub(super) struct CauseLocation<'a> {
    mechanism: Mechanism,
    node: &'a str,
    /// The call at which the cause arises, or else a call to its node.
    call: &'a str,
    caller: &'a str,
    spans_regions: bool,
}

impl<'a> CauseLocation<'a> {
    pub(super) fn of(cause: Cause, plan: &'a Plan) -> Self {
        let topology = &plan.shape.topology;
        let (node, route) = match cause.place {
            Place::Process(process) => {
                let node = topology.processes[process as usize].node;
                (node, topology.routes.iter().find(|route| route.to == node && route.from != node))
            }
            Place::Call(route) => {
                let route = &topology.routes[usize::from(route)];
                (route.to, Some(route))
            }
        };
        let processes = topology.processes.iter().filter(|process| process.node == node);
        let regions: Vec<_> = processes.map(|process| process.zone.split('/').next()).collect();
        Self {
            spans_regions: regions.windows(2).any(|pair| pair[0] != pair[1]),
            mechanism: cause.mechanism,
            node: &topology.nodes[node as usize].name,
            call: route.map_or("", |route| &route.name),
            caller: route.map_or("", |route| &topology.nodes[route.from as usize].name),
        }
    }

    /// The path of the first setting at this node or call that affects the mechanism.
    pub(super) fn relevant_setting_path(&self, document: &Document) -> Option<String> {
        let owner_paths = [format!("nodes.{}", self.node), format!("calls.{}", self.call)];
        let controls =
            owner_paths.each_ref().map(|owner| parameters(document, document, owner)).concat();
        let settings = mechanism_settings(self.mechanism, self.node, self.call);
        let mut paths = settings.into_iter().map(|(path, _)| path);
        paths.find(|path| has_slider(&controls, path))
    }
}

/// The path of a fault's strength, or else of its duration. The fault of a part's slider already has that slider.
pub(super) fn fault_setting_path(document: &Document, index: u32) -> Option<String> {
    let fault = fault_values(document).get(index as usize)?;
    let name = fault["name"].as_str().map_or_else(|| index.to_string(), str::to_owned);
    let owner = PartSlider::of_fault(fault).is_none().then(|| format!("faults.{name}"))?;
    let controls = parameters(document, document, &owner);
    let mut paths = FAULT_SETTINGS.iter().map(|key| format!("{owner}.{key}"));
    paths.find(|path| has_slider(&controls, path))
}

fn has_slider(controls: &[ControlState], path: &str) -> bool {
    let mut sliders = controls.iter().filter(|control| is_slider(control));
    sliders.any(|control| control.name == path && control.text != "none")
}

/// The figure families that can show a harm, the best first.
fn families_of_harm(harm: Harm) -> Option<&'static [&'static str]> {
    use Harm as H;
    Some(match harm {
        H::Backlog | H::LostEvents => &["log"],
        H::Compensations
        | H::TornSagas
        | H::AbandonedSagas
        | H::CommitAborts
        | H::InDoubt
        | H::SagaDuration
        | H::InconsistentOrders
        | H::LeakedReservations => &["transaction"],
        H::Duplicates
        | H::Anomalies
        | H::Aborts
        | H::UnpublishedRows
        | H::PhantomEvents
        | H::RepeatedEvents
        | H::LockWait
        | H::ExpiredLeases => &["request"],
        H::StaleReads
        | H::LostWrites
        | H::Leaderless
        | H::Elections
        | H::SplitMajorities
        | H::Conflicts
        | H::LostUpdates
        | H::ResurrectedItems => STORE_FIGURES,
        _ => return None,
    })
}

/// The figure families that can show a mechanism. The system figure is best for queues, calls and crashes.
fn families_of_mechanism(location: &CauseLocation<'_>) -> Option<&'static [&'static str]> {
    use Mechanism as M;
    let mechanism = location.mechanism;
    Some(match mechanism {
        M::LaggingProjection => &["log"],
        M::Vetoed | M::PresumedAbort | M::UnilateralDecision => &["transaction"],
        M::StaleHolder | M::Fenced | M::Deadlock | M::LostUpdate | M::WriteSkew => &["request"],
        M::Minority
        | M::PartialWrite
        | M::ReplicaDown
        | M::DisjointQuorums
        | M::LaggingReplica
        | M::Failed(Outcome::Unavailable) => STORE_FIGURES,
        _ => match mechanism.delay()? {
            Delay::Throttled | Delay::HedgeDelay => &["request"],
            // Only the system figure shows the distances between regions.
            Delay::Replication | Delay::Replica if location.spans_regions => return None,
            Delay::Leaderless(_)
            | Delay::NoQuorum
            | Delay::Replication
            | Delay::Replica
            | Delay::Preempted
            | Delay::BallotBackoff
            | Delay::Heartbeat
            | Delay::FollowerLag => STORE_FIGURES,
            _ => return None,
        },
    })
}

/// The id of the figure for a metric or verdict, if possible that of the node where its harm arises.
pub(super) fn figure_for_subject(
    names: &[FigureName],
    (subject, is_verdict): (&str, bool),
    diagnosed_harm: Option<Harm>,
    location: Option<&CauseLocation<'_>>,
) -> Option<String> {
    let families = Harm::of(subject)
        .or_else(|| Harm::behind(subject).first().copied())
        .and_then(families_of_harm)
        .or_else(|| families_of_mechanism(location?))
        .or_else(|| families_of_harm(diagnosed_harm?))
        .or((is_verdict && Family::of(subject) != Family::Resilience).then_some(PROTOCOL_FIGURES))?;
    // The figure of a saga belongs to the caller of its faulty step.
    let nodes = location.into_iter().flat_map(|location| [location.node, location.caller]);
    let node_figures =
        nodes.flat_map(|node| families.iter().map(move |family| format!("{family}:{node}")));
    let mut ids = node_figures.chain(families.iter().map(|family| (*family).to_owned()));
    ids.find_map(|id| Some(names.iter().find(|name| name.matches(&id))?.id.clone()))
}
