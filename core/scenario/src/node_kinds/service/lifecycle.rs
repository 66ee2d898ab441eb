//! The lifecycle of a service's replicas: endpoint removal, the startup probe, and scaling on consumer lag.

use netsplit_base::params::{Issues, Path, shorten};
use netsplit_base::time::Span;
use netsplit_engine::plan::{LifecycleSettings, Notice, Shape};

use super::params::{Autoscale, Service, Startup};
use crate::scenario::{Kind, Scenario, defaults};

/// Resolves a service's lifecycle settings, and reports the keys that do not apply to the service.
pub(crate) fn resolve(
    service: &Service,
    (scenario, shape, node): (&Scenario, &Shape, u16),
    issues: &mut Issues,
) -> LifecycleSettings {
    let name = |node: u16| &shape.topology.nodes[usize::from(node)].name;
    let routes = shape.routes.iter().filter(|route| route.to == node);
    let caller_is_broker =
        routes.map(|route| matches!(scenario.nodes[name(route.from)].kind, Kind::Broker(_)));
    // A consumer fetches its events itself, so it has no endpoint to remove.
    let only_consumes = caller_is_broker.clone().min() == Some(true);
    let consumes = caller_is_broker.max() == Some(true);
    let path = Path::root().child("nodes").child(name(node));
    let delay = service.endpoint_delay;
    if only_consumes && ![Span::ZERO, LifecycleSettings::ENDPOINT_DELAY].contains(&delay) {
        let problem = format!(
            "expected no endpoint delay on a service that only consumes events, found {delay}; remove `endpoint_delay`"
        );
        issues.add(&path.child("endpoint_delay"), problem);
    }
    let timing = |startup: &Startup| (startup.delay, startup.period, startup.failures);
    let has_probe = service.startup.as_ref().is_none_or(|startup| startup.probe);
    if !has_probe && service.startup.as_ref().map(timing) != Some(timing(&defaults())) {
        let problem = "expected a startup probe for `delay`, `period` and `failures`, found `probe: false`; remove those keys, or remove `probe`";
        issues.add(&path.child("startup").child("probe"), problem);
    }
    if let Some(autoscale) = service.autoscale.as_ref().filter(|autoscale| autoscale.lag.is_some())
    {
        let path = path.child("autoscale").child("lag");
        if !consumes {
            let problem = format!(
                "expected a service that consumes a broker's topic, found no subscription of {}; add it to a topic's `to`, or remove `lag`",
                shorten(name(node))
            );
            issues.add(&path, problem);
        } else if autoscale.target != defaults::<Autoscale>().target {
            issues.add(&path, "expected one autoscaling metric, found both `lag` and `target`; remove one of them");
        }
    }
    LifecycleSettings {
        has_endpoints: true,
        endpoint_delay: if only_consumes { Span::ZERO } else { delay },
        remove_exited: service.remove_exited,
        startup_probe: has_probe,
        monitor: None,
    }
}

/// Warns if booting takes longer than the probe allows. A run would reveal the crash loop only if a replica starts during the run.
pub(super) fn slow_boot_notice(service: &Service, path: &Path) -> Option<Notice> {
    let startup = service.startup.as_ref()?;
    let path = path.child("startup");
    let (probe, delay, period, failures) = if startup.probe {
        ("startup", startup.delay, startup.period, startup.failures)
    } else {
        let liveness = service.liveness.as_ref()?;
        ("liveness", liveness.delay, liveness.period, liveness.failures)
    };
    let boot_time = Span::from_secs(startup.takes.mean()?);
    let limit = delay + period * u64::from(failures);
    // A real kubelet starts probing at an arbitrary offset, so a replica may get up to one period less.
    let (relation, result) = if boot_time > limit {
        ("exceeds", "new replicas are killed while they boot")
    } else if boot_time + period > limit {
        ("is within one `period` of", "a real kubelet may kill replicas that start here")
    } else {
        return None;
    };
    let problem = format!(
        "the mean boot time {relation} the {limit} that the {probe} probe allows (`delay` + `period` × `failures`), so {result}"
    );
    Some(Notice::new(&path.child("takes"), problem, "raise the probe's `failures`"))
}
