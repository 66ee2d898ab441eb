//! Resolves every value that may change in the middle of a run.

use netsplit_base::params::Issues;
use netsplit_engine::plan::{Settings, Shape};

use super::{global, links, message_times, nodes, policies};
use crate::node_kinds::contract::Tables;
use crate::policies::share_behind_dns;
use crate::scenario::{Scenario, extension};

/// Resolves the values of a scenario for a shape that was made from it.
///
/// # Errors
/// If a value cannot be resolved, such as too large a number of keys.
pub(super) fn resolve(
    scenario: &Scenario,
    shape: &Shape,
    tables: &mut Tables,
) -> Result<Settings, Issues> {
    let names = || shape.topology.routes.iter().map(|route| &route.name);
    let types = scenario.requests.values();
    let priorities = types.map(|one| one.priority as u8);
    let topics = shape.topics.iter().map(|_| 0);
    let mut settings = Settings {
        priorities: [0].into_iter().chain(priorities).chain(topics).collect(),
        nodes: nodes::resolve(&*global::loaded(scenario)?, shape, tables)?,
        routes: names()
            .map(|name| {
                let route = policies::resolve(scenario, shape, name);
                share_behind_dns(scenario, name, route)
            })
            .collect(),
        profiles: links::profiles(scenario, shape),
        message_times: names()
            .map(|name| message_times::resolve(scenario, name))
            .collect(),
    };
    extension::apply(scenario, shape, &mut settings)?;
    Ok(settings)
}
