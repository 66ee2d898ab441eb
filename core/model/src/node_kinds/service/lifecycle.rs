//! Further keys of a service's lifecycle: endpoint removal, booting without a startup probe, and scaling on consumer lag.

use netsplit_base::params::{Issue, Issues, Path, declare, shorten};
use netsplit_base::time::Span;
use netsplit_engine::plan::{LifecycleSettings, Notice, Settings, Shape};

use super::params::{Autoscale, Service, Startup};
use crate::node_kinds::contract::Site;
use crate::scenario::extension::Extension;
use crate::scenario::{Kind, Scenario, defaults};

declare! {
    /// The removal of replicas from their callers' endpoint lists.
    pub(crate) struct EndpointRemoval {
        /// Endpoint propagation delay: how long callers keep sending requests to a replica after it starts to terminate or stops
        /// being ready. A rollout drops requests unless the preStop delay (`shutdown.delay`) is longer.
        endpoint_delay: Span = LifecycleSettings::ENDPOINT_DELAY, in 0.0..=3600.0, @fixed;
        /// Whether a replica whose process has exited is removed from load balancing even without a readiness probe, as a pod is
        /// removed from its Kubernetes Service.
        remove_exited: bool = false, @fixed;
    }
}

declare! {
    /// The switch of a startup probe.
    pub(crate) struct StartupProbeSwitch {
        /// Whether the replica has a startup probe. Without a startup probe, the liveness and readiness probes run during the boot
        /// and fail, and a replica without a readiness probe receives requests while it boots.
        probe: bool = true, @fixed;
    }
}

declare! {
    /// Autoscaling on consumer lag.
    pub(crate) struct LagTarget {
        /// Target consumer lag per replica, in events (`lagThreshold` in KEDA). If `lag` is set, the autoscaler scales on the
        /// service's total consumer lag instead of its utilisation.
        lag: Option<u32> = None, in 1.0..=1_000_000_000.0, @fixed;
    }
}

/// The index and the parameters of the service that contains an owner.
fn service<'a>(owner: &str, scenario: &'a Scenario, shape: &Shape) -> (u16, &'a Service) {
    let name = owner.split('.').nth(1).unwrap_or_default();
    match (shape.node(name), &scenario.nodes[name].kind) {
        (Some(node), Kind::Service(service)) => (node, service),
        _ => unreachable!("the owner is part of a service"),
    }
}

fn refuse(owner: &str, key: &str, problem: String) -> Result<(), Issues> {
    let path = format!("{owner}.{key}");
    Err(Issue { path, problem }.into())
}

/// For each caller of a node: true if it is a broker.
fn callers_are_brokers(
    scenario: &Scenario,
    shape: &Shape,
    node: u16,
) -> impl Iterator<Item = bool> {
    let routes = shape.routes.iter().filter(move |route| route.to == node);
    routes.map(move |route| {
        let caller = &shape.topology.nodes[route.from as usize].name;
        matches!(scenario.nodes[caller].kind, Kind::Broker(_))
    })
}

/// True if a service receives only events. A consumer fetches them itself, so it has no endpoint to remove.
pub(crate) fn only_consumes(scenario: &Scenario, shape: &Shape, node: u16) -> bool {
    callers_are_brokers(scenario, shape, node).min() == Some(true)
}

/// The notice of a boot that outlasts its probe. A run shows the crash loop only if a replica starts during it.
pub(super) fn slow_boot(service: &Service, site: Site<'_>, path: &Path) -> Option<Notice> {
    let startup = service.startup.as_ref()?;
    let path = path.child("startup");
    let switch: StartupProbeSwitch = site.scenario.extension(path.as_str());
    let (probe, delay, period, failures) = if switch.probe {
        ("startup", startup.delay, startup.period, startup.failures)
    } else {
        let own = service.liveness.as_ref()?;
        ("liveness", own.delay, own.period, own.failures)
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

impl Extension for EndpointRemoval {
    const OWNER: &'static [&'static str] = &["nodes", "*", "kind=service"];

    fn apply(
        self,
        owner: &str,
        scenario: &Scenario,
        shape: &Shape,
        settings: &mut Settings,
    ) -> Result<(), Issues> {
        let ((node, _), delay) = (service(owner, scenario, shape), self.endpoint_delay);
        let is_set = ![Span::ZERO, LifecycleSettings::ENDPOINT_DELAY].contains(&delay);
        if is_set && only_consumes(scenario, shape, node) {
            let problem = format!(
                "expected no endpoint delay on a service that only consumes events, found {delay}; remove `endpoint_delay`"
            );
            return refuse(owner, "endpoint_delay", problem);
        }
        settings.edit_lifecycle(node, |own| {
            (own.endpoint_delay, own.remove_exited) = (delay, self.remove_exited);
        });
        Ok(())
    }
}

impl Extension for StartupProbeSwitch {
    const OWNER: &'static [&'static str] = &["nodes", "*", "kind=service", "startup"];

    fn apply(
        self,
        owner: &str,
        scenario: &Scenario,
        shape: &Shape,
        settings: &mut Settings,
    ) -> Result<(), Issues> {
        let (node, service) = service(owner, scenario, shape);
        let timing = |own: &Startup| (own.delay, own.period, own.failures);
        if service.startup.as_ref().map(timing) != Some(timing(&defaults())) {
            let problem = "expected a startup probe for `delay`, `period` and `failures`, found `probe: false`; remove those keys, or remove `probe`";
            return refuse(owner, "probe", problem.to_owned());
        }
        settings.edit_lifecycle(node, |own| own.startup_probe = self.probe);
        Ok(())
    }
}

impl Extension for LagTarget {
    const OWNER: &'static [&'static str] = &["nodes", "*", "kind=service", "autoscale"];

    /// Only validates: the planner puts the target into the service's deployment.
    fn apply(
        self,
        owner: &str,
        scenario: &Scenario,
        shape: &Shape,
        _: &mut Settings,
    ) -> Result<(), Issues> {
        let (node, service) = service(owner, scenario, shape);
        if !callers_are_brokers(scenario, shape, node).any(|is_broker| is_broker) {
            let problem = format!(
                "expected a service that consumes a broker's topic, found no subscription of {}; add it to a topic's `to`, or remove `lag`",
                shorten(&shape.topology.nodes[node as usize].name)
            );
            return refuse(owner, "lag", problem);
        }
        if service.autoscale.as_ref().map(|own| own.target) != Some(defaults::<Autoscale>().target)
        {
            let problem = "expected one autoscaling metric, found both `lag` and `target`; remove one of them";
            return refuse(owner, "lag", problem.to_owned());
        }
        Ok(())
    }
}
