//! Istio's `VirtualService`: the timeouts and retries of HTTP routes.

use netsplit_base::params::shorten;
use serde_json::Value;

use super::host::Host;
use super::{Resource, caller};
use crate::config_import::fields::Fields;
use crate::config_import::message::get;
use crate::config_import::proxy::{Policy, Retries, split};

/// Istio's default `retryOn`.
const DEFAULT_CONDITIONS: &str = "connect-failure,refused-stream,unavailable,cancelled";

/// An HTTP route to one destination.
#[derive(Clone)]
pub(super) struct Route {
    pub(super) resource: Resource,
    name: Option<String>,
    /// The URI that the route matches, or `default` if it matches every request.
    uri: String,
    pub(super) caller: Option<String>,
    pub(super) host: Host,
    pub(super) subset: String,
    pub(super) port: Option<u32>,
    pub(super) policy: Policy,
}

impl Route {
    pub(super) fn label(&self) -> &str {
        self.name.as_ref().unwrap_or(&self.uri)
    }

    pub(super) fn aliases(&self) -> Vec<String> {
        [self.label(), &self.uri, &self.subset]
            .map(str::to_owned)
            .into()
    }
}

/// Reads the `spec` of a `VirtualService`, or a single route.
pub(super) fn read(mut spec: Fields<'_>, resource: &Resource, routes: &mut Vec<Route>) {
    if spec.has_any("route timeout retries") && !spec.has_any("http hosts") {
        read_route(&mut spec, 0, resource, routes);
        return finish_route(spec);
    }
    for (index, mut route) in spec.messages("http").into_iter().enumerate() {
        let first_new_index = routes.len();
        read_route(&mut route, index, resource, routes);
        let sections = [spec.section(), route.section()];
        for new_route in &mut routes[first_new_index..] {
            new_route.policy.sections.extend_from_slice(&sections);
        }
        finish_route(route);
    }
    spec.finish("hosts gateways exportTo tcp tls", "");
}

/// Reads the route settings in a fragment that also has a traffic policy.
pub(super) fn read_fragment(spec: &mut Fields<'_>, resource: &Resource, routes: &mut Vec<Route>) {
    if spec.has_any("timeout retries") {
        read_route(spec, 0, resource, routes);
    }
}

fn finish_route(route: Fields<'_>) {
    route.finish(
        "redirect directResponse rewrite corsPolicy headers mirrorPercent mirrorPercentage appendHeaders websocketUpgrade",
        "fault mirror mirrors delegate",
    );
}

fn read_route(fields: &mut Fields<'_>, index: usize, resource: &Resource, routes: &mut Vec<Route>) {
    let name = fields.string("name").as_deref().map(shorten);
    let matches = fields.values("match");
    let destinations = fields.messages("route");
    let timeout = fields.duration("timeout");
    let retries = match fields.message("retries") {
        Some(policy) => Some(retries(policy)),
        None => (!destinations.is_empty()).then(|| default_retries(fields)),
    };
    if fields.has_any("redirect directResponse delegate") || timeout.is_none() && retries.is_none()
    {
        return;
    }
    // The route is specific to a caller only if every `match` entry selects that caller.
    let mut callers = matches
        .iter()
        .map(|matcher| get(matcher, "sourceLabels").and_then(caller));
    let first_caller = callers.next().flatten();
    let uri = matches
        .iter()
        .find_map(|matcher| matcher["uri"].as_object()?.values().find_map(Value::as_str));
    let route = Route {
        resource: resource.clone(),
        name,
        uri: match uri {
            Some(uri) => shorten(uri),
            None if matches.is_empty() => "default".to_owned(),
            None => format!("route-{index}"),
        },
        caller: callers
            .all(|other| other == first_caller)
            .then_some(first_caller)
            .flatten(),
        host: Host::default(),
        subset: String::new(),
        port: None,
        policy: Policy::route(timeout, retries.as_ref(), false),
    };
    if destinations.is_empty() {
        routes.push(route);
        return;
    }
    for mut weighted_entry in destinations {
        if let Some(mut destination) = weighted_entry.message("destination") {
            let host = destination.string("host").unwrap_or_default();
            let port = destination.message("port");
            routes.push(Route {
                host: Host::parse(&host, resource.namespace.as_deref()),
                subset: shorten(&destination.string("subset").unwrap_or_default()),
                port: port.and_then(|mut port| port.uint("number")),
                ..route.clone()
            });
            destination.finish("", "");
        }
        weighted_entry.finish("weight headers", "");
    }
}

fn default_retries(route: &Fields<'_>) -> Retries {
    let mut policy = Policy::default();
    let count = policy.or(
        None,
        2,
        "in Istio, a route without a retry policy has 2 retries",
    );
    set_conditions(&mut policy, route, None);
    policy.set_backoff(None, None);
    Retries {
        policy,
        count,
        per_try_timeout: None,
    }
}

/// Reads an `HTTPRetry`.
fn retries(mut fields: Fields<'_>) -> Retries {
    let count = fields.uint("attempts");
    let Some(count) = count.filter(|count| *count > 0) else {
        if count.is_none() || fields.has_any("perTryTimeout") {
            let problem = "zero or missing, so Istio disables retries and ignores the rest of the retry policy";
            fields.note("attempts", problem);
        }
        fields.finish(
            "retryOn perTryTimeout backoff retryRemoteLocalities retryIgnorePreviousHosts",
            "",
        );
        return Retries::default();
    };
    let mut policy = Policy::default();
    let conditions = fields.string("retryOn").filter(|list| !list.is_empty());
    set_conditions(&mut policy, &fields, conditions.as_deref());
    policy.set_backoff(fields.duration("backoff"), None);
    if fields.flag("retryIgnorePreviousHosts") == Some(false) {
        policy.call.set("retry.host", Some("any"));
    }
    let per_try_timeout = fields.duration("perTryTimeout");
    fields.finish("", "retryRemoteLocalities");
    Retries {
        policy,
        count,
        per_try_timeout,
    }
}

/// Sets the failures to retry. Unlike Envoy, Istio accepts HTTP statuses among the conditions.
fn set_conditions(policy: &mut Policy, fields: &Fields<'_>, retry_on: Option<&str>) {
    let description = "retryOn is connect-failure,refused-stream,unavailable,cancelled; Istio 1.24 and later do not retry HTTP 503";
    let mut conditions = split(policy.or(retry_on, DEFAULT_CONDITIONS, description));
    let statuses: Vec<u64> = conditions
        .iter()
        .filter_map(|condition| condition.parse().ok())
        .collect();
    conditions.retain(|condition| condition.parse::<u64>().is_err());
    policy.set_retry_on(fields, "retryOn", &conditions, &statuses);
    policy.call.set("retry.host", Some("other"));
    policy.call.set("retry.retry_after", Some(false));
}
