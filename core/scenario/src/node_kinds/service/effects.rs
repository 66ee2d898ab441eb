//! Validates the declared `effects` of a service, and resolves them for the saga check.

use netsplit_base::collections::SortedSet;
use netsplit_base::params::{Issues, Path, unknown};
use netsplit_engine::plan::Notice;
use netsplit_engine::plan::service_handlers::{NO_UNDO, ServiceHandlers};

use super::params::Service;
use crate::node_kinds::contract::NodeContext;
use crate::node_kinds::{OPERATIONS, endpoints, health};
use crate::scenario::{Kind, Scenario};

fn has_orchestrator(scenario: &Scenario) -> bool {
    scenario.nodes.values().any(|node| matches!(node.kind, Kind::Orchestrator(_)))
}

/// Reports effects and undos that are no handlers of the service.
pub(super) fn check(service: &Service, path: &Path, issues: &mut Issues) {
    for (effect, undo) in service.effects.iter().flatten() {
        let mut names = std::iter::once(effect).chain((undo != NO_UNDO).then_some(undo));
        let missing = names.find(|name| !service.handlers.contains_key(*name));
        if let Some(name) = missing {
            let problem = unknown("handler", name, service.handlers.keys().map(String::as_str));
            let rule = "`effects` maps a handler of this service to the handler that undoes it, or to `none`";
            issues.add(&path.child("effects").child(effect), format!("{problem} ({rule})"));
        }
    }
}

/// True if `effects` names a handler as an undo. Such a handler is valid before any compensation calls it.
pub(super) fn is_undo(service: &Service, handler: &str) -> bool {
    service.effects.iter().flatten().any(|(_, undo)| undo == handler)
}

/// Reports a declaration that no saga check reads.
pub(super) fn unused_notice(
    service: &Service,
    site: NodeContext<'_>,
    path: &Path,
) -> Option<Notice> {
    service.effects.as_ref().filter(|_| !has_orchestrator(site.scenario))?;
    let problem = "only the saga check reads `effects`, and the design has no orchestrator";
    Some(Notice::new(&path.child("effects"), problem.to_owned(), "remove `effects`"))
}

/// The service and the name of each handler that something can run. `None` stands for any service, as in a call to a load balancer.
fn called_handlers<'a>(
    scenario: &'a Scenario,
    topics: &'a [String],
) -> SortedSet<(Option<&'a str>, &'a str)> {
    let is_service = |name: &str| {
        scenario.nodes.get(name).is_some_and(|node| matches!(node.kind, Kind::Service(_)))
    };
    let calls = endpoints::calls(scenario)
        .map(|(callee, endpoint)| (is_service(callee).then_some(&**callee), &**endpoint));
    let others = health::endpoints(scenario).chain(topics).chain(scenario.requests.keys());
    calls.chain(others.map(String::as_str).chain(OPERATIONS).map(|name| (None, name))).collect()
}

/// The handlers of every service, if the scenario has an orchestrator.
pub(crate) fn resolve(scenario: &Scenario, topics: &[String]) -> Vec<ServiceHandlers> {
    let mut services = Vec::new();
    if !has_orchestrator(scenario) {
        return services;
    }
    let called = called_handlers(scenario, topics);
    for (node, (name, settings)) in (0..).zip(&scenario.nodes) {
        let Kind::Service(service) = &settings.kind else {
            continue;
        };
        let default_handler = |request_type: &str| {
            let mut names = [request_type, "write"].into_iter();
            names.find(|name| service.handlers.contains_key(*name)).unwrap_or("any").to_owned()
        };
        let is_called = |handler: &str| {
            called.contains(&(None, handler)) || called.contains(&(Some(name), handler))
        };
        let request_types = scenario.requests.keys().map(String::as_str);
        services.push(ServiceHandlers {
            node,
            is_external: service.external,
            has_any_handler: service.handlers.contains_key("any"),
            uncalled: service.handlers.keys().find(|handler| !is_called(handler)).cloned(),
            defaults: ["write"].into_iter().chain(request_types).map(default_handler).collect(),
            effects: service.effects.clone().map(Vec::from_iter),
        });
    }
    services
}
