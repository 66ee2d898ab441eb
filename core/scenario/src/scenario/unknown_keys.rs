//! Improves "unknown key" errors with what a declared struct cannot know: the aliases and extension keys of its object.

use netsplit_base::internal::nearest_key;
use netsplit_base::params::{Issues, KeyHint, STANDARD_TERMS, is_same_term, shorten, unknown_key};
use serde_json::Value;

use super::{aliases, extension};

/// Keys that are often written in the wrong object, and the object that has them.
#[rustfmt::skip]
const KEY_OWNERS: &[(&str, &str)] = &[
    ("timeout deadline retry retries breaker circuit_breaker bulkhead hedge fallback balance load_balancing health_check rate_limit connection_pool outlier_detection",
        "an entry of `calls`, such as `users->app`"),
    ("attempts max_attempts backoff jitter max_backoff budget", "the `retry` of a call"),
    ("rate spike ramp mix users think_time loop", "a client's entry in `workload`"),
    ("reads read_ratio keys skew", "the `mix` of a workload"),
    ("replicas mode", "the `replication` of a store or database, and of a service or cache"),
    ("partitions retention consumer_group", "an entry of a broker's `topics`"),
    ("work call cached publish", "a step in a service's `handlers`"),
    ("latency bandwidth", "`network`"),
    ("cores", "the `cpu` of a service"),
    ("min_replicas max_replicas", "the `autoscale` of a service"),
    ("weight operation priority", "an entry of `requests`"),
    ("slos faults calls workload requests", "the top level"),
];

/// Keys that belong inside the object in which they are found, or to another variant of it. Each row starts with the object's node
/// kind or key; `->` stands for a call.
#[rustfmt::skip]
const NEARBY_KEYS: &[(&str, &str, &str)] = &[
    ("limiter ->", "rate burst window by", "its `limit`, as in `limit: { by: token-bucket, rate: 100/s }`"),
    ("limit", "rate burst", "a limit with `by: token-bucket`"),
    ("limit", "limit window", "a limit with `by: fixed-window`"),
    ("broker", "replicas acks min_isr", "its `replicated`"),
    ("store", "reads election_timeout heartbeat read_quorum write_quorum", "its `replication`"),
];

pub(super) fn explain(scenario: &Value, issues: &mut Issues) {
    for issue in &mut issues.0 {
        if let Some(hint) = issue.key_hint()
            && let Some(problem) = explained(scenario, &issue.path, hint)
        {
            issue.problem = problem;
        }
    }
}

fn explained(scenario: &Value, path: &str, hint: KeyHint<'_>) -> Option<String> {
    let (parent, key) = path.rsplit_once('.').unwrap_or(("", path));
    let parts: Vec<_> = parent.split_terminator('.').collect();
    // The error for an unknown step has the path of the step.
    super::document::get(scenario, path).filter(|_| key.parse::<usize>().is_err())?;
    let aliases = aliases::of_object(scenario, &parts);
    if let Some([_, canonical, _]) = aliases.iter().find(|[alias, ..]| *alias == key) {
        return Some(aliases::duplicate(key, canonical));
    }
    let extensions = extension::keys(scenario, parent);
    let (mut known, is_complete) = match hint {
        KeyHint::Nearest(key) => (vec![key], false),
        KeyHint::All(keys) => (keys, true),
        _ => (Vec::new(), false),
    };
    known.extend(extensions.iter().map(String::as_str));
    let name = parts
        .last()
        .map_or("", |name| if name.contains("->") { "->" } else { name });
    let kind = super::document::get(scenario, parent).and_then(|object| object["kind"].as_str());
    let is_here = |objects: &str| has_word(objects, kind.unwrap_or(name));
    let nearby = NEARBY_KEYS
        .iter()
        .find(|(objects, keys, _)| is_here(objects) && has_word(keys, key));
    match nearby {
        Some((.., home)) => Some(misplaced(key, home)),
        None => problem(key, known, is_complete, &aliases),
    }
}

fn has_word(words: &str, word: &str) -> bool {
    words.split(' ').any(|known| known == word)
}

fn misplaced(key: &str, home: &str) -> String {
    format!("found the unknown key \"{key}\"; it is a key of {home}")
}

/// The error for an unknown key in standard terms; `None` if there is no hint, and `known` has only some of the object's keys.
pub(super) fn problem<'a>(
    key: &str,
    mut known: Vec<&'a str>,
    is_complete: bool,
    aliases: &[[&'a str; 3]],
) -> Option<String> {
    let mut terms = STANDARD_TERMS.iter();
    let by_term =
        terms.find(|(canonical, term)| known.contains(canonical) && is_same_term(term, key));
    let mut spellings = known.clone();
    spellings.extend(aliases.iter().map(|[alias, ..]| *alias));
    let standard = |spelling: &'a str| {
        let alias = aliases
            .iter()
            .find(|[_, canonical, _]| *canonical == spelling);
        alias.map_or(spelling, |[.., preferred]| preferred)
    };
    if let Some(meant) = nearest_key(key, &spellings).or(by_term.map(|(canonical, _)| *canonical)) {
        let (key, meant) = (shorten(key), shorten(standard(meant)));
        return Some(format!(
            "found the unknown key \"{key}\"; did you mean `{meant}`?"
        ));
    }
    for name in &mut known {
        *name = standard(name);
    }
    let listed = is_complete.then(|| unknown_key(key, &known));
    match (
        listed,
        KEY_OWNERS.iter().find(|(keys, _)| has_word(keys, key)),
    ) {
        (Some(listed), Some((_, home))) => {
            Some(format!("{listed}; elsewhere, it is a key of {home}"))
        }
        (None, Some((_, home))) => Some(misplaced(key, home)),
        (listed, None) => listed,
    }
}
