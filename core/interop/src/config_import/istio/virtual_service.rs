//! Istio's `VirtualService`: the timeouts and retries of HTTP routes.

use netsplit_base::params::shorten;
use serde_json::Value;

use super::host::Host;
use super::{ResourceId, workload_name};
use crate::config_import::fields::Fields;
use crate::config_import::message::get_field;
use crate::config_import::proxy::{Policy, Retries, split_at_commas};

/// Istio's default `retryOn`.
const DEFAULT_RETRY_ON: &str = "connect-failure,refused-stream,unavailable,cancelled";

/// An HTTP route to one destination.
#[derive(Clone)]
pub(super) struct Route {
    pub(super) resource: ResourceId,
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
        [self.label(), &self.uri, &self.subset].map(str::to_owned).into()
    }
}

/// Reads the `spec` of a `VirtualService`, or a single route.
pub(super) fn read_routes(mut spec: Fields<'_>, resource: &ResourceId, routes: &mut Vec<Route>) {
    if spec.has_any_key(&["route", "timeout", "retries"]) && !spec.has_any_key(&["http", "hosts"]) {
        read_route(&mut spec, 0, resource, routes);
        return finish_route(spec);
    }
    for (index, mut route) in spec.take_messages("http").into_iter().enumerate() {
        let first_new_index = routes.len();
        read_route(&mut route, index, resource, routes);
        let sections = [spec.register_section(), route.register_section()];
        for new_route in &mut routes[first_new_index..] {
            new_route.policy.section_paths.extend_from_slice(&sections);
        }
        finish_route(route);
    }
    spec.report_unread(&["hosts", "gateways", "exportTo", "tcp", "tls"], &[]);
}

/// Reads the route settings in a fragment that also has a traffic policy.
pub(super) fn read_fragment(spec: &mut Fields<'_>, resource: &ResourceId, routes: &mut Vec<Route>) {
    if spec.has_any_key(&["timeout", "retries"]) {
        read_route(spec, 0, resource, routes);
    }
}

fn finish_route(route: Fields<'_>) {
    route.report_unread(
        &[
            "redirect",
            "directResponse",
            "rewrite",
            "corsPolicy",
            "headers",
            "mirrorPercent",
            "mirrorPercentage",
            "appendHeaders",
            "websocketUpgrade",
        ],
        &["fault", "mirror", "mirrors", "delegate"],
    );
}

fn read_route(
    fields: &mut Fields<'_>,
    index: usize,
    resource: &ResourceId,
    routes: &mut Vec<Route>,
) {
    let name = fields.take_string("name").as_deref().map(shorten);
    let matches = fields.take_values("match");
    let destinations = fields.take_messages("route");
    let timeout = fields.take_duration("timeout");
    let retries = match fields.take_message("retries") {
        Some(policy) => Some(read_retry_policy(policy)),
        None => (!destinations.is_empty()).then(|| default_retries(fields)),
    };
    if fields.has_any_key(&["redirect", "directResponse", "delegate"])
        || timeout.is_none() && retries.is_none()
    {
        return;
    }
    // The route is specific to a caller only if every `match` entry selects that caller.
    let mut callers =
        matches.iter().map(|matcher| get_field(matcher, "sourceLabels").and_then(workload_name));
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
        caller: callers.all(|other| other == first_caller).then_some(first_caller).flatten(),
        host: Host::default(),
        subset: String::new(),
        port: None,
        policy: Policy::for_route(timeout, retries.as_ref(), false),
    };
    if destinations.is_empty() {
        routes.push(route);
        return;
    }
    for mut weighted_entry in destinations {
        if let Some(mut destination) = weighted_entry.take_message("destination") {
            let host = destination.take_string("host").unwrap_or_default();
            let port = destination.take_message("port");
            routes.push(Route {
                host: Host::parse(&host, resource.namespace.as_deref()),
                subset: shorten(&destination.take_string("subset").unwrap_or_default()),
                port: port.and_then(|mut port| port.take_uint("number")),
                ..route.clone()
            });
            destination.report_unread(&[], &[]);
        }
        weighted_entry.report_unread(&["weight", "headers"], &[]);
    }
}

fn default_retries(route: &Fields<'_>) -> Retries {
    let mut policy = Policy::default();
    let retry_count = policy.value_or_noted_default(
        None,
        2,
        "in Istio, a route without a retry policy has 2 retries",
    );
    set_conditions(&mut policy, route, None);
    set_retry_host(&mut policy, true);
    policy.set_backoff(None, None);
    Retries { policy, count: retry_count, per_try_timeout: None }
}

/// Reads an `HTTPRetry`.
fn read_retry_policy(mut fields: Fields<'_>) -> Retries {
    let retry_count = fields.take_uint("attempts");
    let Some(count) = retry_count.filter(|count| *count > 0) else {
        if retry_count.is_none() || fields.has_any_key(&["perTryTimeout"]) {
            let problem = "zero or missing, so Istio disables retries and ignores the rest of the retry policy";
            fields.add_note("attempts", problem);
        }
        fields.report_unread(
            &[
                "retryOn",
                "perTryTimeout",
                "backoff",
                "retryRemoteLocalities",
                "retryIgnorePreviousHosts",
            ],
            &[],
        );
        return Retries::default();
    };
    let mut policy = Policy::default();
    let conditions = fields.take_string("retryOn").filter(|list| !list.is_empty());
    set_conditions(&mut policy, &fields, conditions.as_deref());
    policy.set_backoff(fields.take_duration("backoff"), None);
    set_retry_host(&mut policy, fields.take_bool("retryIgnorePreviousHosts") != Some(false));
    let per_try_timeout = fields.take_duration("perTryTimeout");
    fields.report_unread(&[], &["retryRemoteLocalities"]);
    Retries { policy, count, per_try_timeout }
}

/// Sets the failures to retry. Unlike Envoy, Istio accepts HTTP statuses among the conditions.
fn set_conditions(policy: &mut Policy, fields: &Fields<'_>, retry_on: Option<&str>) {
    let default_note = "retryOn is connect-failure,refused-stream,unavailable,cancelled; Istio 1.24 and later do not retry HTTP 503";
    let mut conditions =
        split_at_commas(policy.value_or_noted_default(retry_on, DEFAULT_RETRY_ON, default_note));
    let statuses: Vec<u64> =
        conditions.iter().filter_map(|condition| condition.parse().ok()).collect();
    conditions.retain(|condition| condition.parse::<u64>().is_err());
    policy.set_retry_on(fields, "retryOn", &conditions, &statuses);
    policy.call.set("retry.retry_after", Some(false));
}

/// Istio configures Envoy's `previous_hosts` with five reselections.
fn set_retry_host(policy: &mut Policy, avoids_tried_hosts: bool) {
    policy.call.set("retry.host", Some(if avoids_tried_hosts { "other" } else { "any" }));
    policy.call.set("retry.reselect", avoids_tried_hosts.then_some(5_u32));
}
