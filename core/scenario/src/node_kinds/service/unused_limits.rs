//! Warns about service limits that a replica can never reach.

use netsplit_base::params::Path;
use netsplit_engine::plan::Notice;

use super::params::{Cpu, Service, Startup};
use crate::node_kinds::contract::NodeContext;
use crate::scenario::{FaultKind, defaults};

/// Returns one notice per unreachable limit. Returns none if a `set` fault changes the service, because the change may make a limit reachable.
pub(super) fn notices(service: &Service, site: NodeContext<'_>, path: &Path) -> Vec<Notice> {
    let prefix = format!("nodes.{}.", site.name);
    let mut faults = site.scenario.faults.iter();
    if faults
        .any(|fault| matches!(&fault.kind, FaultKind::Set(set) if set.path.starts_with(&prefix)))
    {
        return Vec::new();
    }
    let cpu = service.cpu.as_ref();
    let cpu_notice = cpu.and_then(|cpu| quota_notice(cpu, &path.child("cpu")));
    let notices = [
        cpu_notice,
        memory_notice(service, path),
        canary_notice(service, path),
        backoff_notice(service, path),
    ];
    notices.into_iter().flatten().collect()
}

fn quota_notice(cpu: &Cpu, path: &Path) -> Option<Notice> {
    let limit = cpu.limit?;
    let cores = cpu.cores.filter(|&cores| limit > f64::from(cores))?;
    let problem = format!("the limit ({limit}) exceeds `cores` ({cores}), so it never throttles");
    let fix = "lower `limit`, or raise `cores`";
    Some(Notice::new(&path.child("limit"), problem, fix))
}

fn memory_notice(service: &Service, path: &Path) -> Option<Notice> {
    let limit = service.out_of_memory.as_ref()?.requests;
    let max = service.concurrency?.saturating_add(service.queue?);
    let problem = format!(
        "a replica holds at most {max} requests (`concurrency` plus `queue`), so it never exceeds the out-of-memory limit of {limit}"
    );
    let fix = "lower `requests`, or remove `out_of_memory`";
    (max <= limit).then(|| Notice::new(&path.child("out_of_memory"), problem, fix))
}

fn canary_notice(service: &Service, path: &Path) -> Option<Notice> {
    let canaries = service.rollout.as_ref()?.canary?.count()?;
    let autoscale = service.autoscale.as_ref();
    let max = autoscale.map_or(0, |autoscale| autoscale.max).max(service.replicas);
    let problem = format!(
        "the canary count ({canaries}) exceeds the replica count ({max}), so all replicas are replaced before the canary analysis"
    );
    let path = path.child("rollout").child("canary");
    (canaries > max).then(|| Notice::new(&path, problem, "lower `canary`"))
}

fn backoff_notice(service: &Service, path: &Path) -> Option<Notice> {
    let Startup { back_off, longest, .. } = service.startup.as_ref()?;
    let problem = format!(
        "the maximum restart backoff (`max_backoff`, {longest}) is below the initial backoff ({back_off}), so the initial backoff never applies"
    );
    let path = path.child("startup").child("back_off");
    let fix = "lower `backoff`, or raise `max_backoff`";
    let is_set = *back_off != defaults::<Startup>().back_off;
    (is_set && longest < back_off).then(|| Notice::new(&path, problem, fix))
}
