//! Applies the `global` settings: to every link, to every service and store, and to every workload.

use std::borrow::Cow;

use netsplit_base::params::{Issue, Issues, Path};
use netsplit_base::random::Distribution;
use netsplit_base::time::Span;
use netsplit_engine::plan::Notice;

use crate::scenario::{Global, Kind, Node, Scenario, Workload};

/// The maximum request rate of a workload, per second.
const MAX_RATE: f64 = 1e6;
/// The maximum number of users in a closed-loop workload.
const MAX_USERS: u32 = 100_000;

/// A link's latency plus the global added latency.
pub(super) fn with_added_latency<'a>(
    latency: &'a Distribution,
    global: &Global,
) -> Cow<'a, Distribution> {
    if global.latency == Span::ZERO {
        return Cow::Borrowed(latency);
    }
    Cow::Owned(Distribution::Shifted { offset: global.latency, rest: Box::new(latency.clone()) })
}

/// True if the global error rate applies to the node. It applies to services and stores, but not to clients or infrastructure such as load balancers.
pub(super) fn error_rate_applies(node: &Node) -> bool {
    match node.kind {
        Kind::Service(_)
        | Kind::Cluster(_)
        | Kind::Orchestrator(_)
        | Kind::Participant(_)
        | Kind::Ledger(_)
        | Kind::Store(_)
        | Kind::Database(_)
        | Kind::Table(_)
        | Kind::EventStore(_)
        | Kind::Projection(_) => true,
        Kind::Client(_)
        | Kind::Balancer(_)
        | Kind::Router(_)
        | Kind::Cache(_)
        | Kind::Broker(_)
        | Kind::Limiter(_)
        | Kind::Locks(_)
        | Kind::Registry(_) => false,
    }
}

/// The scenario with its workloads multiplied by the load factor.
///
/// # Errors
/// If a product exceeds the limit of a workload.
pub(super) fn with_load_factor(scenario: &Scenario) -> Result<Cow<'_, Scenario>, Issues> {
    let load = scenario.global.load;
    if load == 1.0 {
        return Ok(Cow::Borrowed(scenario));
    }
    let mut scaled_scenario = scenario.clone();
    for (name, workload) in &mut scaled_scenario.workload {
        let exceeded_limit = match workload {
            Workload::Open(open) => {
                let ramp = open.ramp.as_mut().map(|ramp| &mut ramp.to);
                let spike = open.spike.as_mut().map(|spike| &mut spike.rate);
                let mut peak = 0.0_f64;
                for rate in [Some(&mut open.rate), ramp, spike].into_iter().flatten() {
                    rate.0 *= load;
                    peak = peak.max(rate.0);
                }
                (peak > MAX_RATE).then(|| format!("{MAX_RATE}/s, found {peak:.0}/s"))
            }
            Workload::Closed(closed) => {
                closed.users = scaled_user_count(closed.users, load);
                let user_count = closed.users;
                (user_count > MAX_USERS).then(|| format!("{MAX_USERS} users, found {user_count}"))
            }
        };
        if let Some(limit) = exceeded_limit {
            return Err(Issue::new(
                "global.load",
                format!(
                    "expected at most {limit} for the workload of {name}; lower the load factor"
                ),
            )
            .into());
        }
    }
    Ok(Cow::Owned(scaled_scenario))
}

/// Multiplies a user count by the load factor, rounding to the nearest whole number but at least 1.
fn scaled_user_count(count: u32, load: f64) -> u32 {
    (libm::round(f64::from(count) * load) as u32).max(1)
}

/// Reports settings that cannot have an effect in this scenario.
pub(super) fn notices(scenario: &Scenario) -> Vec<Notice> {
    let global = &scenario.global;
    let path = Path::root().child("global");
    let mut notices = Vec::new();
    if global.errors.0 > 0.0 && !scenario.nodes.values().any(error_rate_applies) {
        let problem = "the scenario has no service or store, so the error rate has no effect";
        let advice = "use an `errors` fault for other nodes";
        notices.push(Notice::new(&path.child("errors"), problem.to_owned(), advice));
    }
    for (name, workload) in &scenario.workload {
        if let Workload::Closed(closed) = workload
            && global.load != 1.0
            && scaled_user_count(closed.users, global.load) == closed.users
        {
            let problem = format!(
                "after the load multiplier is applied, the user count of {name} still rounds to {}, so its load is unchanged",
                closed.users
            );
            let advice = "choose a factor further from 1, or change the think time";
            notices.push(Notice::new(&path.child("load"), problem, advice));
        }
    }
    notices
}
