//! Finds the services whose replicas change during a run, and the number of processes that each needs.

use netsplit_base::params::{Issues, Path, shorten};
use netsplit_engine::plan::{DeploymentPlan, PlannedFault, Release};
use netsplit_machines::traffic::{RolloutSettings, Strategy};

use crate::node_kinds::contract::{Hosting, NodeContext};
use crate::node_kinds::service::params::{Autoscale, RolloutPolicy, RolloutStrategy, Service};
use crate::node_kinds::{self};
use crate::scenario::{FaultKind, Kind, Node, Rollout, Scenario, Set};

/// The range of a service's `replicas`.
const REPLICA_RANGE: std::ops::RangeInclusive<u32> = 1..=1000;

/// The maximum number of instances that a service reserves for terminating replicas. Each instance adds links to all callers and callees.
const MAX_TERMINATING: u32 = 100;

fn service<'a>(scenario: &'a Scenario, name: &str) -> Option<&'a Service> {
    match &scenario.nodes.get(name)?.kind {
        Kind::Service(service) => Some(service),
        _ => None,
    }
}

/// True if the target service has its own rollout strategy, which overrides the fault's `min_available`.
pub(super) fn has_strategy(scenario: &Scenario, rollout: &Rollout) -> bool {
    service(scenario, &rollout.target).is_some_and(|service| service.rollout.is_some())
}

/// The name of the strategy by which a `rollout` fault replaces its target.
pub(super) fn strategy_name(scenario: &Scenario, rollout: &Rollout) -> &'static str {
    let policy = service(scenario, &rollout.target).and_then(|service| service.rollout.as_ref());
    match policy.map(|policy| policy.strategy) {
        None if rollout.serve == 0 => "recreate deployment",
        None | Some(RolloutStrategy::Rolling) => "rolling update",
        Some(RolloutStrategy::Recreate) => "recreate deployment",
        Some(RolloutStrategy::BlueGreen) => "blue-green deployment",
        Some(RolloutStrategy::Canary) => "canary release",
    }
}

/// The name of the service whose number of replicas a `set` changes.
pub(super) fn scaled_service<'a>(scenario: &Scenario, set: &'a Set) -> Option<&'a str> {
    let name = set.path.strip_prefix("nodes.")?.strip_suffix(".replicas")?;
    service(scenario, name).map(|_| name)
}

/// The replica count that a `set` fault assigns, if it is valid.
fn assigned_replica_count(set: &Set) -> Option<u32> {
    let count = netsplit_base::params::read(&set.value).ok();
    count.filter(|count| REPLICA_RANGE.contains(count))
}

/// The replica count to which a fault scales the service `name`, if it does.
fn target_replica_count(scenario: &Scenario, fault: &FaultKind, name: &str) -> Option<u32> {
    match fault {
        FaultKind::Set(set) if scaled_service(scenario, set) == Some(name) => {
            assigned_replica_count(set)
        }
        _ => None,
    }
}

/// The deployment of a node, with a process for every replica that can exist at once. An in-process cache shares its service's deployment.
pub fn hosting<'a>(scenario: &'a Scenario, name: &str, node: &'a Node) -> Hosting<'a> {
    if node_kinds::of(node).traits().is_in_process {
        let mut callers = NodeContext::new(scenario, name, node_kinds::of).callers_of(name);
        if let Some(owner) = callers.find(|caller| service(scenario, caller).is_some()) {
            return hosting(scenario, owner, &scenario.nodes[owner]);
        }
    }
    let mut hosting = node_kinds::of(node).hosting();
    if let Kind::Service(service) = &node.kind {
        let faults = scenario.faults.iter().filter(|fault| fault.is_enabled());
        let replica_counts =
            faults.filter_map(|fault| target_replica_count(scenario, &fault.kind, name));
        let replica_counts =
            replica_counts.chain(service.autoscale.as_ref().map(|autoscale| autoscale.max));
        let max = replica_counts.fold(service.replicas, u32::max);
        // A product brings a rollout strategy, which needs no room unless there is a release.
        let needs_spares = node.common.product.is_none() || releases(scenario, name) > 0;
        hosting.replicas =
            max + if needs_spares { spare_instances(scenario, name, service, max) } else { 0 };
    }
    hosting
}

/// The number of `rollout` faults of a service.
fn releases(scenario: &Scenario, name: &str) -> u32 {
    let faults = scenario.faults.iter().filter(|fault| fault.is_enabled());
    faults
        .filter(
            |fault| matches!(&fault.kind, FaultKind::Rollout(rollout) if rollout.target == name),
        )
        .count() as u32
}

/// The instances that rollouts need beyond `max` replicas: the surge, or a full set for each version that may still be terminating.
fn spare_instances(scenario: &Scenario, name: &str, service: &Service, max: u32) -> u32 {
    let Some(settings) = service.rollout.as_ref().map(RolloutPolicy::settings) else {
        return 0;
    };
    let surge = settings.surge(max);
    if settings.strategy == Strategy::Recreate || settings.waits_for_exit {
        return surge;
    }
    // Even a replica that is killed at once keeps its name until its endpoint has been removed.
    let delay = service.shutdown.as_ref().map(|shutdown| shutdown.delay);
    let outlasts_analysis =
        settings.analysis.is_some_and(|analysis| delay > Some(analysis.interval));
    let versions = (releases(scenario, name) * (1 + u32::from(outlasts_analysis))).min(2);
    (versions * max).clamp(surge, surge + MAX_TERMINATING)
}

/// Reports faults that cannot scale or roll out their target.
pub(super) fn check(scenario: &Scenario, issues: &mut Issues) {
    for (index, fault) in scenario.faults.iter().enumerate() {
        match &fault.kind {
            FaultKind::Set(set)
                if scaled_service(scenario, set).is_some()
                    && assigned_replica_count(set).is_none() =>
            {
                let problem = format!(
                    "expected a number of replicas from {} to {}, found {}",
                    REPLICA_RANGE.start(),
                    REPLICA_RANGE.end(),
                    shorten(&set.value.to_string())
                );
                issues.add(&fault.path(index).child("value"), problem);
            }
            FaultKind::Rollout(rollout) => {
                check_rollout(scenario, rollout, &fault.path(index), issues);
                if rollout.one_at_a_time {
                    check_serial(scenario, rollout, &fault.path(index), issues);
                }
            }
            _ => {}
        }
    }
}

fn check_serial(scenario: &Scenario, rollout: &Rollout, path: &Path, issues: &mut Issues) {
    let problem = if service(scenario, &rollout.target).is_some() {
        format!(
            "expected a target other than a whole service, found {}; set its `rollout.max_unavailable` to 1 instead",
            shorten(&rollout.target)
        )
    } else if rollout.serve != 1 {
        "expected either `one_at_a_time` or `min_available`, found both".to_owned()
    } else {
        return;
    };
    issues.add(&path.child("one_at_a_time"), problem);
}

fn has_defects(rollout: &Rollout) -> bool {
    rollout.errors.0 > 0.0 || rollout.slowdown != 1.0
}

fn check_rollout(scenario: &Scenario, rollout: &Rollout, path: &Path, issues: &mut Issues) {
    let target = shorten(&rollout.target);
    match service(scenario, &rollout.target) {
        None if has_defects(rollout) => {
            let problem = format!(
                "expected a service name as the rollout's target, found {target}; `errors` and `slowdown` apply only when a rollout deploys a new service version"
            );
            issues.add(&path.child("target"), problem);
        }
        Some(service) if service.rollout.is_some() && rollout.serve != 1 => {
            let problem = format!(
                "expected either a rollout strategy or `min_available`, found both ({} sets `min_available` to {}); use `max_unavailable` instead of `min_available`",
                path.as_str(),
                rollout.serve
            );
            let node_path = Path::root().child("nodes").child(&rollout.target);
            issues.add(&node_path.child("rollout"), problem);
        }
        None | Some(_) => {}
    }
}

/// The services that need a deployment controller.
pub(super) fn resolve(scenario: &Scenario, faults: &[PlannedFault]) -> Vec<DeploymentPlan> {
    let node_plan = |(node, name): (u16, &String)| {
        let service = service(scenario, name)?;
        let mut plan = DeploymentPlan::default();
        (plan.node, plan.replicas, plan.price) = (node, service.replicas, service.price.0);
        plan.autoscale = service.autoscale.as_ref().map(Autoscale::settings);
        plan.shutdown = service.shutdown.as_ref().map(|shutdown| (shutdown.delay, shutdown.grace));
        plan.target_lag = service.autoscale.as_ref().and_then(|autoscale| autoscale.lag);
        for (fault_index, planned_fault) in (0..).zip(faults) {
            let fault = &scenario.faults[planned_fault.origin as usize];
            if !fault.is_enabled() {
                continue;
            }
            if let Some(count) = target_replica_count(scenario, &fault.kind, name) {
                plan.scales.push((fault_index, count));
            } else if let FaultKind::Rollout(rollout) = &fault.kind
                && rollout.target == *name
            {
                plan.releases.push(plan_release(fault_index, rollout, service));
            }
        }
        let is_configured =
            plan.autoscale.is_some() || plan.shutdown.is_some() || service.rollout.is_some();
        (is_configured || !plan.scales.is_empty() || !plan.releases.is_empty()).then_some(plan)
    };
    (0..).zip(scenario.nodes.keys()).filter_map(node_plan).collect()
}

/// Plans the release of a `rollout` fault. A service without a strategy gets a rolling update that adds no extra replicas and keeps `min_available`
/// replicas available.
fn plan_release(fault: u32, rollout: &Rollout, service: &Service) -> Release {
    let in_place = RolloutSettings::in_place(rollout.serve);
    let settings = service.rollout.as_ref();
    let settings = settings.map_or(in_place, RolloutPolicy::settings);
    let mut release = Release::new(fault, settings, rollout.boot);
    (release.errors, release.slowdown) = (rollout.errors.0, rollout.slowdown);
    release
}
