//! Improves "unknown key" errors using the object's aliases, which its declared struct does not know about.

use netsplit_base::params::{Issues, STANDARD_TERMS, is_same_term, shorten, unknown_key};
use netsplit_base::params::{MAX_LISTED_NAMES, nearest_key};
use serde_json::Value;

use super::aliases;

/// Keys that users often put in the wrong object, each with the place where they belong.
#[rustfmt::skip]
const KEY_OWNERS: &[(&[&str], &str)] = &[
    (&["timeout", "deadline", "retry", "retries", "breaker", "circuit_breaker", "bulkhead", "hedge", "fallback", "balance",
        "load_balancing", "health_check", "rate_limit", "connection_pool", "outlier_detection"],
        "an entry of `calls`, which is named `caller->callee`"),
    (&["attempts", "max_attempts", "backoff", "jitter", "max_backoff", "budget"], "the `retry` of a call"),
    (&["rate", "spike", "ramp", "mix", "users", "think_time", "loop"], "a client's entry in `workload`"),
    (&["reads", "read_ratio", "keys", "skew"], "the `mix` of a workload"),
    (&["replicas", "mode"], "the `replication` of a store or database, and of a service or cache"),
    (&["partitions", "retention", "consumer_group"], "an entry of a broker's `topics`"),
    (&["work", "call", "cached", "publish"], "a step in a service's `handlers`"),
    (&["latency", "bandwidth"], "`network`"),
    (&["cores"], "the `cpu` of a service"),
    (&["min_replicas", "max_replicas"], "the `autoscale` of a service"),
    (&["weight", "operation", "priority"], "an entry of `requests`"),
    (&["slos", "faults", "calls", "workload", "requests"], "the top level"),
];

/// Stands for the name of every call.
const ANY_CALL: &str = "->";

/// Keys that belong in a child or in another variant of the object where users write them. Each row starts with that object's node kind or key.
#[rustfmt::skip]
const NEARBY_KEYS: &[(&[&str], &[&str], &str)] = &[
    (&["limiter", ANY_CALL], &["rate", "burst", "window", "by"], "its `limit`, as in `limit: { by: token-bucket, rate: 100/s }`"),
    (&["limit"], &["rate", "burst"], "a limit with `by: token-bucket`"),
    (&["limit"], &["limit", "window"], "a limit with `by: fixed-window`"),
    (&["cache"], &["to"], "a workload or load balancer; a cache names its backing store with `store`, as in `store: db`"),
    (&["service"], &["to"], "a workload or load balancer; a service calls a node in a step, as in `handlers: { any: [{ call: db }] }`"),
    (&["service"], &["work", "call"], "a step, as in `handlers: { any: [{ work: 5ms }, { call: db }] }`"),
    (&["broker"], &["replicas", "acks", "min_isr"], "its `replicated`"),
    (&["store"], &["reads", "election_timeout", "heartbeat", "read_quorum", "write_quorum"], "its `replication`"),
];

pub(super) fn improve_messages(scenario: &Value, issues: &mut Issues) {
    for issue in &mut issues.0 {
        if let Some(valid_keys) = &issue.valid_keys
            && let Some(problem) = improved_message(scenario, &issue.path, valid_keys)
        {
            issue.problem = problem;
        } else if let Some(example) = value_example(scenario, &issue.path) {
            issue.problem = format!("{}; write, for example, `{example}`", issue.problem);
        }
    }
}

/// The right form for a value that users often get wrong.
fn value_example(scenario: &Value, path: &str) -> Option<&'static str> {
    let mut keys = path.rsplit('.');
    match (keys.next()?, keys.next()?, super::document::value_at(scenario, path)?) {
        ("backoff", "retry", _) => Some("backoff: exponential, base: 100ms"),
        (_, "async", Value::Object(_)) => Some("async: [mail, audit]"),
        ("retry", _, Value::Number(_) | Value::Bool(_)) => Some("retry: { attempts: 3 }"),
        _ => None,
    }
}

/// True for a key such as `maxRetries` or `retry_count`, whose value is one less than `attempts`.
fn counts_retries(key: &str, value: &Value) -> bool {
    let key = key.to_ascii_lowercase().replace(['_', '-'], "");
    !value.is_object() && (key.ends_with("retries") || key.ends_with("retrycount"))
}

fn improved_message(scenario: &Value, path: &str, declared_keys: &[&str]) -> Option<String> {
    let (parent, key) = path.rsplit_once('.').unwrap_or(("", path));
    let parts: Vec<_> = parent.split_terminator('.').collect();
    let value = super::document::value_at(scenario, path)?;
    if let (["workload", _, "mix"], "writes") = (&parts[..], key) {
        return Some(format!(
            "expected a percentage that adds up to 100% with `reads`, found {}",
            shorten(&super::typed::input_text(value))
        ));
    }
    if let (["calls", _] | ["calls", _, "retry"], true) = (&parts[..], counts_retries(key, value)) {
        let attempts =
            super::typed::input_text(value).parse::<u32>().map_or(3, |n| u64::from(n) + 1);
        return Some(format!(
            "found the unknown key \"{}\"; `attempts` includes the first attempt, so for {} write only `retry: {{ attempts: {attempts} }}`",
            shorten(key),
            netsplit_base::params::counted(attempts - 1, "retry")
        ));
    }
    let aliases = aliases::aliases_at(scenario, &parts);
    if let Some([_, canonical, _]) = aliases.iter().find(|[alias, ..]| *alias == key) {
        return Some(aliases::duplicate_key_error(key, canonical));
    }
    let name = parts.last().map_or("", |name| if name.contains("->") { ANY_CALL } else { name });
    let kind =
        super::document::value_at(scenario, parent).and_then(|object| object["kind"].as_str());
    let applies_here = |objects: &[&str]| objects.contains(&kind.unwrap_or(name));
    let nearby_key =
        NEARBY_KEYS.iter().find(|(objects, keys, _)| applies_here(objects) && keys.contains(&key));
    match nearby_key {
        Some((.., location)) => Some(misplaced_key_error(key, location)),
        None => Some(unknown_key_error(key, declared_keys.to_vec(), &aliases)),
    }
}

fn misplaced_key_error(key: &str, location: &str) -> String {
    format!("found the unknown key \"{key}\"; it is a key of {location}")
}

/// Builds the error message for an unknown key, using standard terms.
pub(super) fn unknown_key_error<'a>(
    key: &str,
    mut known_keys: Vec<&'a str>,
    aliases: &[[&'a str; 3]],
) -> String {
    let mut terms = STANDARD_TERMS.iter();
    let term_match =
        terms.find(|(canonical, term)| known_keys.contains(canonical) && is_same_term(term, key));
    let mut spellings = known_keys.clone();
    spellings.extend(aliases.iter().map(|[alias, ..]| *alias));
    let standard_name = |spelling: &'a str| {
        let alias = aliases.iter().find(|[_, canonical, _]| *canonical == spelling);
        alias.map_or(spelling, |[.., preferred]| preferred)
    };
    if let Some(closest_key) = term_match
        .map(|(canonical, _)| *canonical)
        .or_else(|| nearest_key(key, &spellings))
        .or_else(|| nearest_key(key, &known_keys))
    {
        let key = shorten(key);
        let suggestion = shorten(standard_name(closest_key));
        return format!("found the unknown key \"{key}\"; did you mean `{suggestion}`?");
    }
    for name in &mut known_keys {
        *name = standard_name(name);
    }
    let is_long = known_keys.len() > MAX_LISTED_NAMES;
    let message = unknown_key(key, &known_keys);
    match KEY_OWNERS.iter().find(|(keys, _)| keys.contains(&key)) {
        Some((_, location)) if is_long => misplaced_key_error(key, location),
        Some((_, location)) => format!("{message}; elsewhere, it is a key of {location}"),
        // All node kinds start with the same keys, so the first few would not help.
        None if is_long && known_keys.contains(&"kind") => format!(
            "found the unknown key \"{}\"; expected one of {}",
            shorten(key),
            known_keys.join(", ")
        ),
        None => message,
    }
}
