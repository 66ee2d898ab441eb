//! Resolves the times and targets of faults.

use std::sync::Arc;

use netsplit_base::collections::SortedSet;
use netsplit_base::params::{Field, Issues, Path, is_item_name, shorten};
use netsplit_base::sort;
use netsplit_base::time::Instant;
use netsplit_engine::kernel::Effect;
use netsplit_engine::plan::{
    Change, DynamicTarget, FaultLabel, FaultSchedule, LeaderTarget, Notice, Outages, PlannedFault,
    Rollout, Settings, Shape, Sides, TargetKind, links_between,
};

use super::fault_label::label;
use super::sets::{apply_set_faults, check_path};
use super::target::{self, Lookup};
use super::{chaos, deployments, set_ranges};
use crate::node_kinds::contract::Tables;
use crate::scenario::part_slider::PartSlider;
use crate::scenario::{self, Fault, FaultKind, Scenario, Scope};

/// The maximum number of processes and links that all faults affect in total. Each is visited when its fault begins and ends.
const MAX_AFFECTED: usize = 500_000;

/// The planned faults and their schedule.
#[derive(Default)]
pub(super) struct ResolvedFaults {
    pub faults: Vec<PlannedFault>,
    pub changes: Vec<(Instant, Change)>,
    pub notices: Vec<Notice>,
    pub missing_target: Option<Notice>,
}

impl ResolvedFaults {
    /// Sorts the changes by time. At the same instant, faults end before others start; remaining ties keep their scenario order.
    fn sort_changes(&mut self) {
        sort::by_key(&mut self.changes, |(at, change)| (*at, matches!(change, Change::Begin(_))));
    }

    /// Adds the start of a fault, and its end if it has one.
    fn schedule(&mut self, position: u32, from: Instant, to: Instant) {
        self.changes.push((from, Change::Begin(position)));
        if to != Instant::NEVER {
            self.changes.push((to, Change::End(position)));
        }
    }
}

/// Resolves every fault, and appends the settings that result from `set` interventions.
///
/// # Errors
/// If a target or path does not exist, or a value is invalid.
pub(super) fn resolve(
    scenario: &Scenario,
    shape: &Shape,
    settings: &mut Vec<Arc<Settings>>,
    tables: &mut Tables,
) -> Result<ResolvedFaults, Issues> {
    let mut affected_count = 0;
    let mut issues = Issues::default();
    check_names(scenario, &mut issues);
    let mut resolved = ResolvedFaults::default();
    for (position, (index, fault)) in chaos::expand_faults(scenario, shape).iter().enumerate() {
        let path = scenario.faults[*index].path(*index);
        let from = Instant::ZERO + fault.at();
        let to = end_time(fault, from);
        let notice_count = resolved.notices.len();
        let mut resolver = TargetResolver {
            scenario,
            shape,
            settings: &settings[0],
            fault_end: to,
            path: &path,
            issues: &mut issues,
            notices: &mut resolved.notices,
            missing_target_notice: None,
            leader_targets: Vec::new(),
        };
        let (impact, label) = resolver.resolve_and_label(fault, *index);
        if fault.is_enabled() && resolved.missing_target.is_none() {
            resolved.missing_target = resolver.missing_target_notice;
        }
        let is_slider = PartSlider::at(scenario, *index).is_some();
        if !fault.is_enabled() {
            resolved.notices.truncate(notice_count);
            check_disabled(scenario, fault, &path, &mut issues);
            resolved.faults.push(disabled_fault(*index, path, label, is_slider));
            continue;
        }
        affected_count += impact.max_affected(shape);
        if affected_count > MAX_AFFECTED {
            issues.add(&path, affected_limit_error());
            break;
        }
        let notices = ineffective_notices(scenario, fault, *index, &path);
        resolved.notices.extend(notices.into_iter().flatten());
        if impact.effect.is_some() || sets_replica_count(scenario, fault) {
            resolved.schedule(position as u32, from, to);
        }
        resolved.faults.push(PlannedFault {
            origin: *index as u32,
            path,
            label,
            from,
            to,
            replaced: Instant::NEVER,
            effect: impact.effect,
            processes: impact.processes,
            links: impact.links,
            dynamic_target: impact.dynamic_target,
            turns: outage_schedule(scenario, *index, &resolved.faults),
            hits_disk: scenario.faults[*index].kind.hits_disk(),
            is_slider,
        });
    }
    set_ranges::end_superseded_sets(scenario, &mut resolved.faults);
    let changes = &mut resolved.changes;
    apply_set_faults(scenario, shape, (settings, tables), changes, &mut issues);
    resolved.sort_changes();
    issues.or(resolved)
}

/// Notices for a fault that starts after the run ends, and for a slowdown that has no effect.
fn ineffective_notices(
    scenario: &Scenario,
    fault: &Fault,
    index: usize,
    path: &Path,
) -> [Option<Notice>; 2] {
    let is_late = fault.at() >= scenario.duration;
    [
        is_late.then(|| Notice::late(path, fault.at(), scenario.duration)),
        ineffective_slowdown_notice(scenario, index),
    ]
}

/// The end of a fault that starts at `from`.
fn end_time(fault: &Fault, from: Instant) -> Instant {
    fault.lasts().map_or(Instant::NEVER, |duration| from + duration)
}

/// False for a load balancer that only forwards requests.
pub fn has_service_time(node: &scenario::Node) -> bool {
    !matches!(node.kind, scenario::Kind::Balancer(_))
        || crate::node_kinds::of(node).accepts().is_some()
}

/// The notice of a `slow` fault on a load balancer, which has no service time to multiply.
fn ineffective_slowdown_notice(scenario: &Scenario, index: usize) -> Option<Notice> {
    let FaultKind::Slow(slow) = &scenario.faults[index].kind else {
        return None;
    };
    let node = scenario.nodes.get(slow.target.split('/').next()?)?;
    let problem = "a load balancer has no service time to multiply, so the fault has no effect";
    (!has_service_time(node)).then(|| {
        Notice::new(
            &scenario.faults[index].path(index),
            problem.to_owned(),
            "use a `latency` fault",
        )
    })
}

/// True if the fault sets a service's replica count. The deployment controller applies such a fault, so it needs no new settings.
pub(super) fn sets_replica_count(scenario: &Scenario, fault: &Fault) -> bool {
    matches!(&fault.kind, FaultKind::Set(set) if deployments::scaled_service(scenario, set).is_some())
}

fn affected_limit_error() -> String {
    format!(
        "expected faults that affect at most {MAX_AFFECTED} instances and links in total, found more; use fewer faults or replicas"
    )
}

/// A disabled `set` is not applied, but it must name a parameter that it could change.
fn check_disabled(scenario: &Scenario, fault: &Fault, path: &Path, issues: &mut Issues) {
    if let FaultKind::Set(set) = &fault.kind
        && !sets_replica_count(scenario, fault)
        && let Err(issue) = check_path(scenario, &set.path)
    {
        issues.add(&path.child("set"), issue.to_string());
    }
}

/// A fault that never starts. It keeps its index, so that other faults are not renumbered.
pub(crate) fn disabled_fault(
    index: usize,
    path: Path,
    label: FaultLabel,
    is_slider: bool,
) -> PlannedFault {
    PlannedFault {
        origin: index as u32,
        path,
        label,
        from: Instant::NEVER,
        to: Instant::NEVER,
        replaced: Instant::NEVER,
        effect: None,
        processes: Vec::new(),
        links: Vec::new(),
        dynamic_target: None,
        turns: None,
        hits_disk: false,
        is_slider,
    }
}

/// Checks that fault names are valid and unique.
fn check_names(scenario: &Scenario, issues: &mut Issues) {
    let mut names = SortedSet::new();
    for (index, fault) in scenario.faults.iter().enumerate() {
        let path = || {
            let faults = Path::root().child("faults");
            faults.child(&index.to_string()).child("name")
        };
        match fault.name() {
            Some(name) if !is_item_name(name) => {
                let expected =
                    "a name of 1 to 40 characters from a-z, 0-9, - and _, not all digits";
                issues.add(&path(), format!("expected {expected}, found \"{}\"", shorten(name)));
            }
            Some(name) if !names.insert(name) => {
                issues.add(&path(), format!("expected a unique fault name, found {name} twice"));
            }
            _ => {}
        }
    }
}

/// Effect of a crash on a process.
fn crash_effect(scope: Scope) -> Effect {
    match scope {
        Scope::Process => Effect::Crash,
        Scope::Host => Effect::HostDown,
    }
}

/// Resolves fault targets and reports unknown ones.
struct TargetResolver<'a> {
    /// End of the fault.
    fault_end: Instant,
    scenario: &'a Scenario,
    shape: &'a Shape,
    settings: &'a Settings,
    path: &'a Path,
    issues: &'a mut Issues,
    notices: &'a mut Vec<Notice>,
    /// The notice for the first target that matches no instance.
    missing_target_notice: Option<Notice>,
    /// The `leader:` targets resolved so far.
    leader_targets: Vec<LeaderTarget>,
}

/// Effect of a fault, with its targets.
#[derive(Default)]
struct Impact {
    effect: Option<Effect>,
    processes: Vec<u32>,
    links: Vec<u32>,
    dynamic_target: Option<DynamicTarget>,
}

impl Impact {
    /// An upper bound on the affected processes and links, for any leader.
    fn max_affected(&self, shape: &Shape) -> usize {
        if self.dynamic_target.is_some() {
            shape.processes.len() + shape.topology.links.len()
        } else {
            self.processes.len() + self.links.len()
        }
    }
}

impl TargetResolver<'_> {
    /// Resolves the fault with this index in the scenario, or one that it has generated.
    fn resolve_and_label(&mut self, fault: &Fault, index: usize) -> (Impact, FaultLabel) {
        let impact = self.resolve(&fault.kind);
        if fault.kind.hits_disk() {
            self.check_disks(&impact);
        }
        (impact, label(fault, index, self.scenario, self.shape))
    }

    /// Reports a disk fault whose target has no disk, or has one that cannot be erased.
    fn check_disks(&mut self, impact: &Impact) {
        let shape = self.shape;
        let settings = self.settings;
        let node = |process: u32| usize::from(shape.processes[process as usize].node);
        let leaders = impact.dynamic_target.iter().flat_map(|target| &target.leaders);
        let leaders = leaders.map(|leader| shape.topology.nodes[usize::from(leader.store)].first);
        let processes: Vec<_> = impact.processes.iter().copied().chain(leaders).collect();
        let has_disk = |process: &u32| settings.nodes[node(*process)].fsync.is_some();
        let is_erasable = |process: &u32| settings.has_erasable_disk(shape, *process);
        let is_other_disk = |process: &&u32| {
            has_disk(process) && !is_erasable(&shape.topology.nodes[node(**process)].first)
        };
        let (key, expected, culprit) = if impact.effect.is_some_and(Effect::stops) {
            let without_replica = processes.first().filter(|_| !processes.iter().any(is_erasable));
            (
                "wipe_disk",
                "a replica of a store",
                processes.iter().find(is_other_disk).or(without_replica),
            )
        } else {
            (
                "disk",
                "a node with a disk",
                processes.first().filter(|_| !processes.iter().any(has_disk)),
            )
        };
        if let Some(process) = culprit {
            let name = &shape.topology.processes[*process as usize].name;
            let kind = &shape.topology.nodes[node(*process)].kind;
            let problem = format!("expected {expected} as the target, found {name} (kind {kind})");
            self.issues.add(&self.path.child(key), problem);
        }
    }

    fn resolve(&mut self, fault: &FaultKind) -> Impact {
        match fault {
            FaultKind::Crash(crash) => self.server_impact(crash_effect(crash.scope), &crash.target),
            FaultKind::Outages(outages) => {
                self.server_impact(crash_effect(outages.scope), &outages.target)
            }
            FaultKind::Restart(restart) => self.server_impact(Effect::Crash, &restart.target),
            FaultKind::Rollout(rollout) => self.resolve_rollout(rollout),
            FaultKind::Flush(flush) => self.resolve_flush(&flush.target),
            FaultKind::Pause(pause) => self.server_impact(Effect::Pause, &pause.target),
            FaultKind::Slow(slow) => self.server_impact(Effect::Slow(slow.factor), &slow.target),
            FaultKind::Errors(errors) => {
                self.server_impact(Effect::Errors(errors.share.0), &errors.target)
            }
            FaultKind::Clock(clock) => {
                let offset = clock.offset.0.cast_signed();
                let effect = Effect::Clock {
                    offset: if clock.behind { -offset } else { offset },
                    rate: clock.rate,
                };
                let processes = self.resolve_processes(&clock.target, "target", false);
                self.process_impact(effect, processes)
            }
            FaultKind::Cut(cut) => {
                self.link_impact(Effect::Cut, Some(&cut.from), cut.to.as_deref(), cut.one_way)
            }
            FaultKind::Latency(latency) => {
                let effect = Effect::Latency(latency.add);
                self.link_impact(effect, latency.from.as_deref(), latency.to.as_deref(), false)
            }
            FaultKind::Loss(loss) => {
                let effect = Effect::Loss { share: loss.share.0, until: self.fault_end };
                self.link_impact(effect, loss.from.as_deref(), loss.to.as_deref(), loss.one_way)
            }
            FaultKind::Chaos(chaos) => {
                for target in &chaos.targets {
                    self.resolve_processes(target, "targets", false);
                }
                if !std::mem::take(&mut self.leader_targets).is_empty() {
                    let problem = "expected a node, an instance, a zone or a region, found a leader; a chaos fault picks its targets before any leader is elected";
                    self.issues.add(&self.path.child("targets"), problem);
                }
                Impact::default()
            }
            FaultKind::Set(_) => Impact::default(),
        }
    }

    /// Applies an effect to a target's processes. Clients are not valid targets.
    fn server_impact(&mut self, effect: Effect, target: &str) -> Impact {
        let processes = self.resolve_processes(target, "target", false);
        if let (true, [process], Some((node, _))) =
            (effect.stops(), &processes[..], target.split_once('/'))
            && !target::is_zone_or_region(target)
            && target::is_managed(self.shape, *process)
        {
            let problem = format!(
                "expected an instance that can crash, found {target}, which its provider runs; target {node} for an outage of the whole service"
            );
            self.issues.add(&self.path.child("target"), problem);
        }
        let (clients, servers): (Vec<_>, Vec<_>) =
            processes.into_iter().partition(|process| target::is_client(self.shape, *process));
        if !clients.is_empty() && servers.is_empty() {
            let problem = match shorten(target).split_once(':') {
                Some((kind, name)) => format!(
                    "expected a server in {kind} {name}, which this fault hits, found only clients; place a replica there"
                ),
                None => format!(
                    "expected a node that serves requests, found the client {}",
                    shorten(target)
                ),
            };
            self.issues.add(&self.path.child("target"), problem);
        }
        self.process_impact(effect, servers)
    }

    /// Resolves the target of a rolling update, which must be able to take at least one process down.
    fn resolve_rollout(&mut self, rollout: &scenario::Rollout) -> Impact {
        let impact = self.server_impact(Effect::Crash, &rollout.target);
        let replicas = self.settings.without_monitors(self.shape, &impact.processes);
        let replica_count = replicas.len();
        if (1..=rollout.serve as usize).contains(&replica_count)
            && !deployments::has_strategy(self.scenario, rollout)
        {
            self.notices.push(Notice::irreplaceable(self.path, replica_count));
        }
        impact
    }

    /// Resolves the target of a flush, which must be a cache.
    fn resolve_flush(&mut self, target: &str) -> Impact {
        let impact = self.server_impact(Effect::Flush, target);
        let shape = self.shape;
        let is_cache = |process: &u32| {
            let node = shape.processes[*process as usize].node;
            shape.traits[node as usize].is_cache
        };
        if !impact.processes.iter().all(is_cache) {
            let problem = format!("expected a cache, found {}", shorten(target));
            self.issues.add(&self.path.child("target"), problem);
        }
        impact
    }

    fn process_impact(&mut self, effect: Effect, processes: Vec<u32>) -> Impact {
        Impact {
            effect: Some(effect),
            processes,
            dynamic_target: self.dynamic_target(TargetKind::Processes),
            ..Impact::default()
        }
    }

    fn link_impact(
        &mut self,
        effect: Effect,
        from: Option<&[String]>,
        to: Option<&[String]>,
        one_way: bool,
    ) -> Impact {
        let sides = Sides {
            from: from.map(|targets| self.resolve_process_mask(targets, "from")),
            to: to.map(|targets| self.resolve_process_mask(targets, "to")),
            one_way,
        };
        let is_dynamic = !self.leader_targets.is_empty();
        let links = if is_dynamic { Vec::new() } else { links_between(self.shape, &sides) };
        if links.is_empty() && !is_dynamic {
            self.notices.push(Notice::between_nobody(self.path));
        }
        Impact {
            effect: Some(effect),
            links,
            dynamic_target: self.dynamic_target(TargetKind::Links(sides)),
            ..Impact::default()
        }
    }

    /// The target that depends on the leader at the start of the fault, if any.
    fn dynamic_target(&mut self, hits: TargetKind) -> Option<DynamicTarget> {
        let leaders = std::mem::take(&mut self.leader_targets);
        (!leaders.is_empty()).then_some(DynamicTarget { leaders, hits })
    }

    /// The processes of a target. `leader:` targets are recorded, and resolved during the run.
    fn resolve_processes(&mut self, target: &str, field: &str, is_to_side: bool) -> Vec<u32> {
        match target::find(self.shape, target) {
            Lookup::Processes(processes) => return processes,
            Lookup::Leader { store, beside } => self.leader_targets.push(LeaderTarget {
                text: target.to_owned(),
                store,
                beside,
                second: is_to_side,
            }),
            Lookup::MissingInstance => {
                let mut notice = Notice::vanished(self.path, target);
                notice.problem = target::auxiliary_name_hint(self.shape, target)
                    .unwrap_or_default()
                    + &notice.problem;
                self.report_missing_target(notice);
            }
            Lookup::Unknown if target::is_declared_area(self.scenario, target) => {
                self.report_missing_target(Notice::empty_area(self.path, target));
            }
            Lookup::Unknown => {
                let problem = target::unknown_target_error(self.shape, target);
                self.issues.add(&self.path.child(field), problem);
            }
        }
        Vec::new()
    }

    fn report_missing_target(&mut self, notice: Notice) {
        self.missing_target_notice.get_or_insert_with(|| notice.clone());
        self.notices.push(notice);
    }

    /// Returns one flag per process, which is true if the process matches one of `targets`.
    fn resolve_process_mask(&mut self, targets: &[String], field: &str) -> Vec<bool> {
        let mut is_targeted = vec![false; self.shape.processes.len()];
        for target in targets {
            for process in self.resolve_processes(target, field, field == "to") {
                is_targeted[process as usize] = true;
            }
        }
        for monitor in target::monitors_in(self.shape, targets) {
            is_targeted[monitor as usize] = true;
        }
        is_targeted
    }
}

/// The schedule of a rollout or of random outages; `None` for other faults.
fn outage_schedule(
    scenario: &Scenario,
    index: usize,
    earlier_faults: &[PlannedFault],
) -> Option<FaultSchedule> {
    match &scenario.faults[index].kind {
        FaultKind::Outages(scenario::Outages { mttf, mttr, .. }) => {
            let is_outages =
                |fault: &&PlannedFault| matches!(fault.turns, Some(FaultSchedule::Outages(_)));
            Some(FaultSchedule::Outages(Outages {
                mttf: *mttf,
                mttr: *mttr,
                place: earlier_faults.iter().filter(is_outages).count() as u32,
            }))
        }
        FaultKind::Rollout(scenario::Rollout { serve, boot, one_at_a_time, .. }) => {
            Some(FaultSchedule::Rollout(Rollout {
                serve: *serve,
                boot: *boot,
                is_serial: *one_at_a_time,
            }))
        }
        _ => None,
    }
}
