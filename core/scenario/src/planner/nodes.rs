//! Resolves the settings of each node through its kind.

use netsplit_base::params::{Issues, Path};
use netsplit_engine::plan::{NodeSettings, Notice, Op, Program, Shape};
use netsplit_engine::vocabulary::RequestKind;

use super::global;
use crate::node_kinds;
use crate::node_kinds::contract::{Resolver, Tables};
use crate::scenario::{ConnectionLimit, Node, Scenario};

/// Resolves the values of every node.
///
/// # Errors
/// If a value cannot be resolved.
pub(super) fn resolve(
    scenario: &Scenario,
    shape: &Shape,
    tables: &mut Tables,
) -> Result<Vec<NodeSettings>, Issues> {
    let nodes = scenario.nodes.iter().enumerate();
    nodes
        .map(|(index, (name, node))| {
            let kind = node_kinds::of(node);
            let mut settings = kind.settings(&mut Resolver {
                site: node_kinds::validation_site(scenario, name),
                scenario,
                shape,
                tables,
                node: index as u16,
                name,
            })?;
            if let Some(connection_limit) = kind.accepts() {
                apply_connection_limit(connection_limit, &mut settings);
            }
            let has_probes = settings.readiness.is_some() || settings.liveness.is_some();
            if has_probes || crate::node_kinds::health::is_health_checked(scenario, name) {
                let empty_program = Program::of(Vec::new());
                settings.handlers.add_type(RequestKind::HEALTH_CHECK, empty_program);
            }
            if global::error_rate_applies(node) {
                settings.error_rate = scenario.global.errors.0;
                settings.forged = forged_types(scenario);
            }
            Ok(settings)
        })
        .collect()
}

/// Warns if `zones` overrides the node's `zone`.
pub(super) fn ignored_zone_notice(node: &Node, path: &Path) -> Option<Notice> {
    node_kinds::of(node).ignores_zone().then(|| {
        let problem = "`zones` overrides `zone`, so `zone` has no effect".to_owned();
        Notice::new(&path.child("zone"), problem, "remove `zone`")
    })
}

fn forged_types(scenario: &Scenario) -> Vec<RequestKind> {
    let types = scenario.requests.values().zip((1..=u8::MAX).map(RequestKind));
    let forged_requests = types.filter(|(request, _)| request.forged);
    forged_requests.map(|(_, kind)| kind).collect()
}

/// Applies a node's connection limit and its cost per connection.
fn apply_connection_limit(limit: &ConnectionLimit, settings: &mut NodeSettings) {
    settings.accepts = Some(limit.most);
    let work = Program::of(vec![Op::Work(limit.work.sampler())]);
    settings.handlers.add_type(RequestKind::CONNECTION, work);
}
