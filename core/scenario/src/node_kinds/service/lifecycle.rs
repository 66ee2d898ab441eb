//! The lifecycle of a service's replicas: endpoint removal, the startup probe, and scaling on consumer lag.

use netsplit_base::params::{Issues, Path, shorten};
use netsplit_base::time::Span;
use netsplit_engine::plan::{LifecycleSettings, Notice, Shape};

use super::params::{Autoscale, Service, Startup};
use crate::node_kinds::contract::Site;
use crate::scenario::extension::NodeKeys;
use crate::scenario::{Kind, Scenario, defaults};

/// Resolves the lifecycle of the service with this index, and reports the extension keys that it cannot honour.
pub(crate) fn resolve(
    service: &Service,
    keys: &NodeKeys,
    (scenario, shape, node): (&Scenario, &Shape, u16),
    issues: &mut Issues,
) -> LifecycleSettings {
    let name = |node: u16| &shape.topology.nodes[usize::from(node)].name;
    let routes = shape.routes.iter().filter(|route| route.to == node);
    let from_brokers =
        routes.map(|route| matches!(scenario.nodes[name(route.from)].kind, Kind::Broker(_)));
    // A consumer fetches its events itself, so it has no endpoint to remove.
    let (only_consumes, consumes) = (
        from_brokers.clone().min() == Some(true),
        from_brokers.max() == Some(true),
    );
    let path = Path::root().child("nodes").child(name(node));
    let delay = keys.endpoints.endpoint_delay;
    if only_consumes && ![Span::ZERO, LifecycleSettings::ENDPOINT_DELAY].contains(&delay) {
        let problem = format!(
            "expected no endpoint delay on a service that only consumes events, found {delay}; remove `endpoint_delay`"
        );
        issues.add(&path.child("endpoint_delay"), problem);
    }
    let timing = |startup: &Startup| (startup.delay, startup.period, startup.failures);
    if !keys.startup.probe && service.startup.as_ref().map(timing) != Some(timing(&defaults())) {
        let problem = "expected a startup probe for `delay`, `period` and `failures`, found `probe: false`; remove those keys, or remove `probe`";
        issues.add(&path.child("startup").child("probe"), problem);
    }
    if let Some(autoscale) = service
        .autoscale
        .as_ref()
        .filter(|_| keys.autoscale.lag.is_some())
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
    if let Some(rollout) = &service.rollout {
        rollout.check_keys(keys, &path.child("rollout"), issues);
    }
    let mut settings = LifecycleSettings::default();
    settings.has_endpoints = true;
    settings.endpoint_delay = if only_consumes { Span::ZERO } else { delay };
    (settings.remove_exited, settings.startup_probe) =
        (keys.endpoints.remove_exited, keys.startup.probe);
    settings
}

/// The notice of a boot that outlasts its probe. A run shows the crash loop only if a replica starts during it.
pub(super) fn slow_boot(service: &Service, site: Site<'_>, path: &Path) -> Option<Notice> {
    let startup = service.startup.as_ref()?;
    let path = path.child("startup");
    let switch = NodeKeys::of(site.scenario, site.name).startup;
    let (probe, delay, period, failures) = if switch.probe {
        ("startup", startup.delay, startup.period, startup.failures)
    } else {
        let liveness = service.liveness.as_ref()?;
        (
            "liveness",
            liveness.delay,
            liveness.period,
            liveness.failures,
        )
    };
    let (boot, limit) = (
        Span::from_secs(startup.takes.mean()?),
        delay + period * u64::from(failures),
    );
    // A real kubelet's probes have an arbitrary phase, which can cost the last period.
    let (relation, result) = if boot > limit {
        ("exceeds", "new replicas are killed while they boot")
    } else if boot + period > limit {
        (
            "is within one `period` of",
            "a real kubelet may kill replicas that start here",
        )
    } else {
        return None;
    };
    let problem = format!(
        "the mean boot time {relation} the {limit} that the {probe} probe allows (`delay` + `period` × `failures`), so {result}"
    );
    Some(Notice::new(
        &path.child("takes"),
        problem,
        "raise the probe's `failures`",
    ))
}
