//! The candidates for one failing run: other values of the user's settings, and the cures of its measured cause, of its result's suspects, and of its triggers.

use std::cell::OnceCell;

use netsplit_base::result_names::split_metric_id;
use netsplit_engine::vocabulary::Outcome;
use netsplit_scenario::cause::{Cause, Delay, Mechanism, Place};
use netsplit_scenario::results::{Declaration, ResultKind};
use netsplit_scenario::scenario::settings::{Setting, Tuning};
use serde_json::Value;

use super::Candidate;
use super::candidate::Step;
use super::cures::{Class, Context, Cure, Site};
use super::mechanisms::cures_of;
use super::retune;
use super::suspects::cures_of_suspects;
use super::trials::Trials;
use crate::diagnosis::check::Check;
use crate::guidance::advisor::resources::Resource;
use crate::guidance::advisor::system::System;
use crate::guidance::simulator::Sample;

type Lead = (Cure, Site);

/// The candidates for a check that the first run of `sample` misses, in the order in which to try them.
///
/// If `bottleneck` is given, they only add more of that resource.
pub(super) fn candidates(
    trials: &Trials<'_>,
    check: &Check,
    sample: &Sample,
    bottleneck: Option<Resource>,
) -> Vec<Candidate> {
    let Ok(system) = System::new(&sample.document) else {
        return Vec::new();
    };
    let result = result_of(check);
    let causes = if bottleneck.is_some() { Vec::new() } else { causes(trials, check, sample) };
    let error = causes.iter().find_map(|cause| match cause.mechanism {
        Mechanism::Failed(outcome) => Some(outcome),
        _ => None,
    });
    let context = Context { error, ..context(trials, check, &system) };
    if let Some(resource) = bottleneck {
        return build(trials, &context, &of_bottleneck(&system, resource));
    }
    let mut leads = Vec::new();
    for cause in &causes {
        leads.extend(cures_of(cause.mechanism).map(|cure| (cure, Site::of(&system, cause.place))));
    }
    leads.extend(cures_of_suspects(result).map(|cure| (cure, Site::everywhere(&system))));
    if needs_guarantee(check) {
        leads.retain(|(cure, _)| cure.definition().class == Class::Guarantee);
        return with_combination(build(trials, &context, &leads));
    }
    leads.extend(of_triggers(trials, &context));
    // A noisy neighbour grows into any capacity, so only isolation or a redesign cures it.
    leads.retain(|(cure, site)| {
        cure.definition().class != Class::Capacity || !site.has_noisy_neighbour(&context)
    });
    let mut candidates = retune::candidates(trials, &system, &sample.runs[0], &causes);
    let mut cures = build(trials, &context, &leads);
    cures.retain(|cure| candidates.iter().all(|retuning| !retuning.equals(cure)));
    candidates.extend(cures);
    candidates.sort_by_key(|candidate| {
        let retuning = candidate.steps.iter().find_map(Step::retuning);
        // A setting of the measured mechanism is the suspect, however far it is from the fault.
        let distances = candidate.nodes().into_iter().map(|node| trials.distances.of(node));
        let distance = distances.min().filter(|_| retuning.is_none_or(|it| !it.is_relevant));
        let hastens_retries = retuning.is_some_and(|retuning| retuning.hastens_retries);
        (
            candidate.class().max(Class::Policy),
            hastens_retries,
            distance.filter(|_| trials.distances.origin_count() > 0).unwrap_or(0),
        )
    });
    candidates
}

/// The change that gives a node with one instance its best standby or second replica.
pub(super) fn spare(trials: &Trials<'_>, check: &Check, node: u16) -> Option<Candidate> {
    let system = System::new(trials.design()).ok()?;
    let leads =
        [Cure::ReplicatedLog, Cure::Redundancy].map(|cure| (cure, Site::at(&system, &[node])));
    let mut spares = build(trials, &context(trials, check, &system), &leads).into_iter();
    spares.rfind(|candidate| candidate.nodes().len() == 1)
}

/// Adds replicated acknowledgements to each store whose failover a candidate hastens; `None` if none lacks them.
///
/// An asynchronous leader would otherwise lose writes in a pause that it used to survive.
pub(super) fn with_safe_failover(trials: &Trials<'_>, candidate: &Candidate) -> Option<Candidate> {
    let hastened = candidate.steps.iter().filter(|step| step.lowers_own_setting());
    let keys = hastened.flat_map(Step::settings).filter_map(|(path, _)| {
        let tuning = Setting::in_design(&trials.original, path)?.tuning;
        path.split('.').nth(1).filter(|_| tuning == Tuning::Failover)
    });
    let nodes: Vec<_> = keys.filter_map(|key| trials.failing.plan.shape.node(key)).collect();
    nodes.first()?;
    let design = candidate.apply_to(trials.design())?;
    let system = System::new(&design).ok()?;
    let context = context(trials, &trials.goal.targets[0].check, &system);
    let acks = build(trials, &context, &[(Cure::ReplicatedAcks, Site::at(&system, &nodes))]);
    candidate.and(acks.first()?)
}

fn context<'a>(trials: &'a Trials<'_>, check: &'a Check, system: &'a System<'_>) -> Context<'a> {
    Context {
        system,
        original: &trials.original,
        result: result_of(check),
        victim: split_metric_id(check.id()).1,
        reviews_all_parts: trials.goal.triggers.is_some(),
        error: None,
        advice: OnceCell::new(),
    }
}

/// True if timing and capacity could only make the check's anomaly rare. A dead letter is no anomaly: it has used up its deliveries.
pub(super) fn needs_guarantee(check: &Check) -> bool {
    check.is_about_data() && check.id() != "dead_letters"
}

/// The id of the metric or verdict that a check rests on.
fn result_of(check: &Check) -> &str {
    match Declaration::of(check.id()) {
        Some(Declaration { kind: ResultKind::Violations(id), .. } | Declaration { id, .. }) => id,
        None => check.id(),
    }
}

/// The chain of causes, root first, but after any policy that makes the root matter.
pub(super) fn causes(trials: &Trials<'_>, check: &Check, sample: &Sample) -> Vec<Cause> {
    use Mechanism::{
        BlindBalancing, HeldThreads, RetryDenied, RetryLoad, RevisitedHost, SkewedBalancing,
    };
    let has_own_cures =
        check.is_about_data() || cures_of_suspects(result_of(check)).next().is_some();
    let chain = trials.reruns.cause(sample, check.id(), &[]);
    let chain = chain.or_else(|| (!has_own_cures).then(|| trials.reruns.cause_of_harm(sample))?);
    let (policies, others): (Vec<_>, Vec<_>) =
        chain.into_iter().flat_map(|chain| chain.causes).partition(|cause| {
            matches!(
                cause.mechanism,
                BlindBalancing
                    | SkewedBalancing
                    | HeldThreads
                    | RetryDenied
                    | RetryLoad
                    | RevisitedHost
            )
        });
    [policies, others].concat()
}

fn build(trials: &Trials<'_>, context: &Context<'_>, leads: &[Lead]) -> Vec<Candidate> {
    let mut candidates = Vec::new();
    for (cure, site) in leads {
        for changes in cure.definition().scope.alternatives(context, site) {
            let candidate = Candidate::of(*cure, changes);
            if trials.restraint.allows_values(&candidate) && !candidates.contains(&candidate) {
                candidates.push(candidate);
            }
        }
    }
    candidates
}

/// Adds all guarantees together, because a verdict may need several and show no progress from one.
fn with_combination(mut candidates: Vec<Candidate>) -> Vec<Candidate> {
    let all = candidates.iter().fold(Candidate::default(), |all, next| {
        let is_new = next.paths().all(|path| all.paths().all(|known| known != path));
        all.and(next).filter(|_| is_new).unwrap_or(all)
    });
    // Waiting for every replica makes each a single point of failure, so it comes last.
    let last: Vec<_> = candidates.extract_if(.., |it| it.applies(Cure::SyncReplication)).collect();
    candidates.extend((candidates.len() > 1).then_some(all));
    candidates.extend(last);
    candidates
}

fn of_bottleneck(system: &System<'_>, resource: Resource) -> Vec<Lead> {
    let at = |node| Place::Process(system.node(node).first);
    let (mechanism, place) = match resource {
        Resource::Threads(node) => (Mechanism::BusyThreads, at(node)),
        Resource::Cpu(node) => (Mechanism::CpuSaturated, at(node)),
        Resource::Connections(route) => {
            (Mechanism::Failed(Outcome::NoConnection), Place::Call(route))
        }
        Resource::Bulkhead(route) => (Mechanism::Failed(Outcome::BulkheadFull), Place::Call(route)),
        Resource::Deliveries(_) => return vec![(Cure::Partitions, Site::everywhere(system))],
    };
    let min_class = if matches!(place, Place::Call(_)) { Class::Headroom } else { Class::Capacity };
    let cures = cures_of(mechanism).filter(|cure| cure.definition().class >= min_class);
    cures.map(|cure| (cure, Site::of(system, place))).collect()
}

/// The cures at the nodes that the triggers hit, where the measured chain may not reach. The nodes of one fault change together, because one
/// remaining outage would hide the gain.
fn of_triggers(trials: &Trials<'_>, context: &Context<'_>) -> Vec<Lead> {
    let mut hits: Vec<(Mechanism, Vec<u16>)> = Vec::new();
    for (node, ..) in context.system.nodes() {
        let faults = context.node(node).faults().into_iter();
        let triggers = faults.filter(|(index, _)| trials.incident.is_trigger(*index));
        for mechanism in triggers.flat_map(|(_, fault)| mechanisms_of(fault)) {
            match hits.iter_mut().find(|(known, _)| known == mechanism) {
                Some((_, nodes)) if nodes.contains(&node) => {}
                Some((_, nodes)) => nodes.push(node),
                None => hits.push((*mechanism, vec![node])),
            }
        }
    }
    let leads = hits.iter().flat_map(|(mechanism, nodes)| {
        cures_of(*mechanism).map(|cure| (cure, Site::at(context.system, nodes)))
    });
    leads.collect()
}

/// The mechanisms by which a fault usually does harm.
fn mechanisms_of(fault: &Value) -> &'static [Mechanism] {
    match fault["fault"].as_str().unwrap_or_default() {
        "slow" => &[Mechanism::Spent(Delay::Replica), Mechanism::Spent(Delay::Work)],
        "errors" => &[Mechanism::Failed(Outcome::Error)],
        "crash" | "outages" | "restart" | "rollout" if fault["scope"] != "host" => {
            &[Mechanism::Down]
        }
        "crash" | "outages" | "pause" | "cut" => &[Mechanism::Spent(Delay::Downtime)],
        _ => &[],
    }
}
