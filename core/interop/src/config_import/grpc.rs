//! Imports gRPC service configs: a single config, several keyed by channel name, or a fragment. Retries and hedging follow gRFC A6.
//!
//! A policy is named after the path of its method: `/shop.Desk/Buy`, `/shop.Desk/*` for a whole service, or `/*` for every method.

use std::collections::BTreeMap;

use netsplit_base::params::{Ratio, shorten};
use netsplit_base::time::Span;
use netsplit_formats::input::{InputError, ambiguous};
use serde_json::Value;

use super::ImportOptions;
use super::fields::{CallJson, Fields, Notes, UNAVAILABLE_FAILURES};
use super::message::{NOT_MODELLED, get_field, has_any_key, parse_documents};
use super::names::check_policy_count;

/// The keys that only a service config has.
const CONFIG_KEYS: &[&str] =
    &["methodConfig", "loadBalancingConfig", "retryThrottling", "hedgingPolicy"];

/// The keys of a `MethodConfig` that hold call policies.
const METHOD_KEYS: &[&str] = &["timeout", "retryPolicy", "hedgingPolicy"];

/// Clients treat a higher `maxAttempts` as this value.
const MAX_ATTEMPTS: u32 = 5;

/// The name of the policy for all methods.
const ANY_METHOD: &str = "/*";

/// The gRPC status code names, in numeric order.
#[rustfmt::skip]
const STATUS_CODES: &[&str] = &[
    "OK", "CANCELLED", "UNKNOWN", "INVALID_ARGUMENT", "DEADLINE_EXCEEDED", "NOT_FOUND", "ALREADY_EXISTS", "PERMISSION_DENIED", "RESOURCE_EXHAUSTED",
    "FAILED_PRECONDITION", "ABORTED", "OUT_OF_RANGE", "UNIMPLEMENTED", "INTERNAL", "UNAVAILABLE", "DATA_LOSS", "UNAUTHENTICATED",
];

/// Whether the text is a gRPC service config.
pub(super) fn is_grpc_config(text: &str) -> bool {
    let is_grpc = |document: &Value| {
        let mut channels = document.as_object().into_iter().flatten();
        is_service_config(document)
            || channels.any(|(_, channel)| has_any_key(channel, CONFIG_KEYS))
    };
    parse_documents(text).is_ok_and(|documents| documents.iter().any(is_grpc))
}

fn is_service_config(value: &Value) -> bool {
    let retry_policy = get_field(value, "retryPolicy");
    has_any_key(value, CONFIG_KEYS)
        || get_field(value, "loadBalancingPolicy").is_some_and(Value::is_string)
        || retry_policy
            .is_some_and(|policy| has_any_key(policy, &["maxAttempts", "retryableStatusCodes"]))
}

/// Reads the call policies, keyed by channel and method.
pub(super) fn read(
    text: &str,
    options: &ImportOptions,
    notes: &Notes,
) -> Result<BTreeMap<String, CallJson>, InputError> {
    let documents = parse_documents(text)?;
    let mut channels = BTreeMap::<&str, Channel>::new();
    for (name, config) in documents.iter().flat_map(channel_configs) {
        if let Some(config) = Fields::of_object(config, shorten(name), notes) {
            config.register_section();
            channels.entry(name).or_default().add_service_config(config)?;
        }
    }
    let mut by_name = BTreeMap::new();
    let mut available_methods = Vec::new();
    for (channel, config) in channels {
        let mut method_policies = config.policies();
        let has_one_method = method_policies.len() == 1;
        if let Some(requested_method) = &options.method {
            available_methods.extend(method_policies.keys().cloned());
            method_policies = select_for_method(method_policies, requested_method, notes);
        }
        for (method, call) in method_policies {
            let name = match channel {
                _ if has_one_method => channel.to_owned(),
                "" => method.clone(),
                _ => format!("{}:{method}", shorten(channel)),
            };
            if config.uses_pick_first() {
                notes.add_default(
                    &name,
                    "the load balancing policy is pick_first, which is not modelled",
                );
            }
            for section in config.section_paths.get(&method).into_iter().flatten() {
                notes.record_section_use(section, &name, &[]);
            }
            notes.record_section_use(&shorten(channel), &name, &[]);
            by_name.insert(name, call);
        }
        check_policy_count(by_name.len())?;
    }
    if options.method.is_some() {
        notes.retain(|name| by_name.contains_key(name), None);
    }
    match &options.method {
        Some(method) if by_name.is_empty() && !available_methods.is_empty() => {
            let method = shorten(method);
            let problem = format!("the gRPC service config has no method \"{method}\"");
            Err(ambiguous(problem, "method", available_methods))
        }
        _ => Ok(by_name),
    }
}

/// The service configs of a document, each with the name of its channel.
fn channel_configs(document: &Value) -> Vec<(&str, &Value)> {
    let document = get_field(document, "serviceConfig").unwrap_or(document);
    if is_service_config(document) || has_any_key(document, METHOD_KEYS) {
        return vec![("", document)];
    }
    let channels = document.as_object().into_iter().flatten();
    channels
        .filter(|(name, config)| name.contains("->") || is_service_config(config))
        .map(|(name, config)| (name.as_str(), config))
        .collect()
}

/// Selects the policies that apply to a method. As in gRPC, a method entry takes precedence over a service entry, and a service entry over the
/// default.
fn select_for_method(
    mut methods: BTreeMap<String, CallJson>,
    requested_method: &str,
    notes: &Notes,
) -> BTreeMap<String, CallJson> {
    let method_path = requested_method.trim_start_matches('/');
    let (service, method) = (method_path.rsplit_once('/').or_else(|| method_path.rsplit_once('.')))
        .unwrap_or(("", method_path));
    let exact_path = format!("/{service}/{method}");
    let is_service = |full_name: &str, service: &str| {
        full_name == service || full_name.rsplit('.').next() == Some(service)
    };
    let match_rank = |name: &str| match name[1..].rsplit_once('/') {
        _ if name == exact_path || name == requested_method => Some(0),
        Some((entry_service, "*")) if is_service(entry_service, method_path) => Some(1),
        Some((entry_service, _)) if !service.is_empty() && !is_service(entry_service, service) => {
            None
        }
        Some((_, entry_method)) if entry_method == method => Some(1),
        Some((_, "*")) => Some(2),
        Some(_) => None,
        None => Some(3),
    };
    let best_rank = methods.keys().filter_map(|name| match_rank(name)).min();
    methods.retain(|name, _| best_rank.is_some() && match_rank(name) == best_rank);
    for name in methods.keys().filter(|_| best_rank > Some(1)) {
        let problem = format!(
            "this method has no methodConfig entry of its own, so the entry for {} applies",
            shorten(name)
        );
        notes.add(requested_method, &problem);
    }
    methods
}

/// The service config of one channel.
#[derive(Default)]
struct Channel {
    policy_by_method: BTreeMap<String, CallJson>,
    /// Paths of the entries that name each method.
    section_paths: BTreeMap<String, Vec<String>>,
    balance: Option<&'static str>,
    has_balancer: bool,
    /// Whether this is a whole service config rather than a fragment.
    is_whole: bool,
    max_tokens: Option<u32>,
    token_ratio: Option<f64>,
}

impl Channel {
    fn add_service_config(&mut self, mut config: Fields<'_>) -> Result<(), InputError> {
        self.is_whole |= config.has_any_key(&["methodConfig"]);
        self.read_balancer(&mut config);
        if let Some(mut throttling) = config.take_message("retryThrottling") {
            self.max_tokens = throttling.take_uint("maxTokens");
            self.token_ratio = throttling.take_number("tokenRatio");
            throttling.report_unread(&[], &[]);
        }
        for entry in config.take_messages("methodConfig") {
            self.add_methods(entry)?;
        }
        if config.has_any_key(METHOD_KEYS) && !self.is_whole {
            return self.add_methods(config);
        }
        config.report_unread(&[], &["healthCheckConfig"]);
        Ok(())
    }

    /// Reads a `MethodConfig`.
    fn add_methods(&mut self, mut entry: Fields<'_>) -> Result<(), InputError> {
        let is_named = entry.has_any_key(&["name"]);
        let mut names: Vec<_> = entry.take_messages("name").into_iter().map(method_name).collect();
        if !is_named && !self.is_whole {
            names.push(ANY_METHOD.to_owned());
        } else if names.is_empty() {
            entry.add_note(
                "name",
                "gRPC skips this entry because it names no method; use [{}] to match every method",
            );
        }
        let call = read_method_policy(&mut entry);
        for name in names {
            let sections = self.section_paths.entry(name.clone()).or_default();
            sections.push(entry.register_section());
            if *self.policy_by_method.entry(name.clone()).or_insert_with(|| call.clone()) != call {
                let name = shorten(&name);
                entry.add_note(
                    "name",
                    &format!("{name} is repeated, which gRPC rejects; the first entry is used"),
                );
            }
            check_policy_count(self.policy_by_method.len())?;
        }
        entry.report_unread(
            &["maxRequestMessageBytes", "maxResponseMessageBytes"],
            &["waitForReady"],
        );
        Ok(())
    }

    /// Reads the load balancing policy. Clients use the first listed policy that they support.
    fn read_balancer(&mut self, config: &mut Fields<'_>) {
        let policies = config.take_values("loadBalancingConfig").iter();
        let policies = policies.filter_map(Value::as_object).flatten();
        let legacy_policy = config.take_string("loadBalancingPolicy");
        let policies = policies.map(|(name, settings)| ("loadBalancingConfig", name, settings));
        let legacy_policy =
            legacy_policy.iter().map(|name| ("loadBalancingPolicy", name, &Value::Null));
        for (key, name, settings) in policies.chain(legacy_policy) {
            self.has_balancer = true;
            self.balance = match name.to_ascii_lowercase().as_str() {
                "round_robin" => Some("round-robin"),
                "least_request" | "least_request_experimental" => Some("two-choices"),
                _ => None,
            };
            if get_field(settings, "choiceCount").is_some_and(|count| *count != 2) {
                config.add_note(
                    "choiceCount",
                    "not modelled; the simulated load balancer always compares two instances",
                );
            }
            if self.balance.is_some() {
                return;
            }
            config.add_note(key, &format!("{} is {NOT_MODELLED}", shorten(name)));
            // Every client supports this policy, so the rest of the list is never used.
            if name == "pick_first" {
                return;
            }
        }
    }

    fn uses_pick_first(&self) -> bool {
        self.is_whole && !self.has_balancer
    }

    /// The policy of each method, with the channel's settings.
    fn policies(&self) -> BTreeMap<String, CallJson> {
        let mut methods = self.policy_by_method.clone();
        if methods.is_empty() {
            methods.insert(ANY_METHOD.to_owned(), CallJson::default());
        }
        for call in methods.values_mut() {
            call.set("balance", self.balance);
            if self.is_whole || self.has_balancer {
                // Every channel reconnects with these values from the "gRPC Connection Backoff Protocol".
                call.set("reconnect.base", Some(Span::from_millis(1000)));
                call.set("reconnect.cap", Some(Span::from_millis(120_000)));
                call.set("reconnect.factor", Some(1.6));
                call.set("reconnect.jitter", Some(Ratio(0.2)));
            }
            call.set("retry.tokens.most", self.max_tokens);
            call.set("retry.tokens.ratio", self.token_ratio);
        }
        methods
    }
}

fn method_name(mut name: Fields<'_>) -> String {
    let [service, method] =
        ["service", "method"].map(|key| name.take_string(key).filter(|text| !text.is_empty()));
    let path = match (service, method) {
        (Some(service), method) => format!("/{service}/{}", method.as_deref().unwrap_or("*")),
        (None, None) => ANY_METHOD.to_owned(),
        (None, Some(method)) => {
            name.add_note("service", "the service name is missing; gRPC rejects an entry that names a method without its service");
            format!("//{method}")
        }
    };
    name.report_unread(&[], &[]);
    path
}

fn read_method_policy(entry: &mut Fields<'_>) -> CallJson {
    let mut call = CallJson::default();
    let retry_policy = entry.take_message("retryPolicy");
    let is_retried = retry_policy.is_some();
    let key = if is_retried { "deadline" } else { "timeout" };
    let has_timeout = entry.has_any_key(&["timeout"]);
    call.set(key, entry.take_duration("timeout"));
    if let Some(policy) = retry_policy {
        read_retries(policy, &mut call);
        call.allow_backoff_past_deadline();
    }
    match entry.take_message("hedgingPolicy") {
        Some(_) if is_retried => entry.add_note(
            "hedgingPolicy",
            "not imported, because gRPC cannot combine hedging with retryPolicy",
        ),
        Some(policy) => read_hedging(policy, &mut call),
        None => {}
    }
    // An empty entry still overrides the policy of its service.
    if call == CallJson::default() && !has_timeout {
        call.set("retry.attempts", Some(1));
    }
    call
}

fn read_hedging(mut policy: Fields<'_>, call: &mut CallJson) {
    const MIN_DELAY: Span = Span::from_nanos(10_000);
    // Without a delay, gRPC sends all attempts at once.
    let delay = policy.take_duration("hedgingDelay").unwrap_or(Span::ZERO);
    match policy.take_uint("maxAttempts") {
        Some(2) => {}
        Some(attempts @ 3..) => {
            let problem = format!(
                "reduced from {attempts}, because a simulated hedged call sends at most 2 attempts"
            );
            policy.add_note("maxAttempts", &problem);
        }
        _ => {
            return policy.add_note(
                "maxAttempts",
                "hedging is not imported, because it needs at least 2 attempts",
            );
        }
    }
    call.set("hedge.after", Some(delay.max(MIN_DELAY)));
    call.set("hedge.budget", Some(Ratio(1.0)));
    policy.report_unread(&[], &["nonFatalStatusCodes"]);
}

fn read_retries(mut policy: Fields<'_>, call: &mut CallJson) {
    const STATUS_CODES_KEY: &str = "retryableStatusCodes";
    for key in ["initialBackoff", "maxBackoff", "backoffMultiplier", STATUS_CODES_KEY] {
        if !policy.has_any_key(&[key]) {
            policy.add_note(key, "missing, although gRPC requires it");
        }
    }
    let attempts = policy.take_uint("maxAttempts");
    match attempts {
        None => policy.add_note(
            "maxAttempts",
            "this required setting is missing; gRPC's maximum of 5 attempts is assumed",
        ),
        Some(attempts) if attempts > MAX_ATTEMPTS => {
            policy.add_note("maxAttempts", &format!("found {attempts}, which gRPC treats as 5"));
        }
        Some(_) => {}
    }
    call.set("retry.attempts", Some(attempts.unwrap_or(MAX_ATTEMPTS).min(MAX_ATTEMPTS)));
    call.set("retry.backoff", Some("exponential"));
    call.set("retry.base", policy.take_duration("initialBackoff"));
    call.set("retry.cap", policy.take_duration("maxBackoff"));
    call.set("retry.factor", policy.take_number("backoffMultiplier"));
    call.set("retry.jitter", Some("none"));
    call.set("retry.host", Some("any"));
    let mut failures: Vec<&str> = Vec::new();
    for value in policy.take_values(STATUS_CODES_KEY) {
        match parse_status_code(value).map(|code| (code, failures_of(code))) {
            None => policy.report_invalid(STATUS_CODES_KEY, value, "a gRPC status code"),
            Some((code, code_failures)) if code_failures.is_empty() => {
                policy.add_note(STATUS_CODES_KEY, &format!("{code} is {NOT_MODELLED}"));
            }
            Some((_, code_failures)) => failures.extend(code_failures),
        }
    }
    call.set_retry_on(&failures);
    policy.report_unread(&[], &["perAttemptRecvTimeout"]);
}

/// Parses a status code given by number or by case-insensitive name.
fn parse_status_code(value: &Value) -> Option<&'static str> {
    let text = value.as_str().map_or_else(|| value.to_string(), str::to_owned);
    let mut codes = STATUS_CODES.iter().copied();
    match text.parse() {
        Ok(number) => codes.nth(number),
        Err(_) => codes.find(|code| code.eq_ignore_ascii_case(&text)),
    }
}

/// The failures that a status code stands for.
fn failures_of(code: &str) -> Vec<&'static str> {
    let failure = match code {
        "UNAVAILABLE" => return [UNAVAILABLE_FAILURES, &["refused", "bad gateway"]].concat(),
        "INTERNAL" => "error",
        "ABORTED" => "conflict",
        "RESOURCE_EXHAUSTED" => "too many requests",
        "INVALID_ARGUMENT" => "bad request",
        "UNAUTHENTICATED" => "unauthorized",
        "PERMISSION_DENIED" => "forbidden",
        "NOT_FOUND" => "not found",
        "DEADLINE_EXCEEDED" => "gateway timeout",
        _ => return Vec::new(),
    };
    vec![failure]
}
