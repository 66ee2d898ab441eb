//! Labels of values: what `none` means for each optional parameter, and standard terms for option values.

use netsplit_base::params::{Kind, OPTION_TERMS, Param, capitalize, is_same_term};

use super::aliases::standard::standard_path;
use super::typed::NONE;

const ANY_KEY: &[&str] = &[];

/// Labels for unset parameters, as `(path prefix, keys, label)`. The first match wins.
#[rustfmt::skip]
const NONE_LABELS: &[(&str, &[&str], &str)] = &[
    ("faults.", &["lasts"], "never ends"),
    ("faults.", &["from"], "any node"),
    ("faults.", &["to"], "all other nodes"),
    ("faults.", &["name"], "unnamed"),
    ("network.links.", &["latency", "loss", "bandwidth"], "network default"),
    ("network.", &["bandwidth"], "unlimited"),
    ("workload.", &["ramp", "spike"], "off"),
    ("workload.", &["users"], "new user per request"),
    ("workload.", &["requests"], "unlimited"),
    ("calls.", &["timeout"], "no timeout"),
    ("calls.", &["connect_timeout"], "call timeout"),
    ("calls.", &["deadline"], "no deadline"),
    ("calls.", &["connections"], "no pool"),
    ("calls.", &["budget", "active", "lifetime", "balance_factor"], "unlimited"),
    ("calls.", &["dns", "reconnect", "health_check", "failover_wait"], "off"),
    ("calls.", &["check_timeout"], "the interval"),
    ("calls.", &["endpoint"], "no handler"),
    ("calls.", &["quantile"], "fixed delay"),
    ("calls.", &["panic"], "keeps the last instance"),
    ("calls.", &["interval"], "no sweep"),
    ("calls.", &["redispatch", "backoff_on"], "every retry"),
    ("calls.", &["reselect"], "avoids only the last instance"),
    ("calls.", &["calls"], "time window"),
    ("calls.", &["hedge", "limit", "bulkhead", "breaker", "eject", "discovery", "tokens", "rate", "slow"], "off"),
    ("nodes.", &["cpu"], "a core per thread"),
    ("nodes.", &["cores", "request"], "automatic"),
    ("nodes.", &["out_of_memory", "autoscale", "liveness", "readiness"], "off"),
    ("nodes.", &["behavior", "window", "tolerance", "endpoint", "compensate_endpoint"], "automatic"),
    ("nodes.", &["pods", "percent", "max_poll_interval", "visibility_timeout"], "not set"),
    ("nodes.", &["lag"], "scales on utilisation"),
    ("nodes.", &["shutdown"], "killed at once"),
    ("nodes.", &["rollout"], "replaced in place"),
    ("nodes.", &["analysis"], "only for a canary"),
    ("nodes.", &["canary"], "one replica"),
    ("nodes.", &["max_surge", "max_unavailable"], "a quarter of the replicas"),
    ("nodes.", &["product"], "generic"),
    ("nodes.", &["flush_interval"], "all the time"),
    ("nodes.", &["apply"], "same as a write"),
    ("nodes.", &["replicas"], "same as copies"),
    ("nodes.", &["compensate"], "no compensation"),
    ("nodes.", &["queue", "versions", "bound"], "unbounded"),
    ("nodes.", &["prefetch"], "subscriber's threads"),
    ("nodes.", &["concurrency", "connections", "compensations", "deliveries", "parallel", "retention", "bandwidth"], "unlimited"),
    ("nodes.", &["limit"], "no time limit"),
    ("nodes.", &["ttl"], "never expires"),
    ("nodes.", &["hit_ratio"], "simulated"),
    ("nodes.", &["first_leader"], "any replica"),
    ("nodes.", &["nodes"], "one per replica"),
    ("nodes.", &["speculate_after"], "never"),
    ("nodes.", &["snapshots", "snapshot_after", "checkpoint"], "never"),
    ("calls.", &["label"], "no label"),
    ("nodes.", &["label", "place", "active"], "automatic"),
    ("nodes.", &["need"], "all responses"),
    ("nodes.", &["within"], "no wait"),
    ("nodes.", &["commit_quorum"], "majority"),
    ("nodes.", &["election_quorum"], "smallest safe quorum"),
    ("nodes.", &["distance"], "half of the keys"),
    ("nodes.", &["call"], "no call"),
    ("nodes.", &["store"], "no backing store"),
    ("nodes.", &["taken", "refused", "returned", "tells"], "no event"),
    ("nodes.", &["takes", "confirms"], "no topic"),
    ("nodes.", &["replicated"], "single instance"),
    ("nodes.", &["capture"], "polling"),
    ("nodes.", &["effects"], "inferred"),
    ("nodes.", &["relays"], "one relay"),
    ("nodes.", &["authenticate"], "trusts every caller"),
    ("nodes.", &["codel", "handoff", "anti_entropy", "idempotency", "group", "strain", "warm_up", "startup", "registers", "outbox"], "off"),
    ("controls.", ANY_KEY, "not set"),
    ("claims.", ANY_KEY, "not set"),
    ("story.", ANY_KEY, "not set"),
    ("challenge", ANY_KEY, "not set"),
    ("introduction", ANY_KEY, "not set"),
    ("opening", ANY_KEY, "not set"),
    ("recorded", ANY_KEY, "not set"),
    ("warm_up", &["warm_up"], "until the first leader"),
    ("id", &["id"], "not set"),
];

/// The label to display when the optional parameter at `path` is unset, such as `unbounded` for `nodes.app.queue`; `None` if it has no
/// special label.
pub fn none_label(path: &str) -> Option<&'static str> {
    // Handle this path first, because `limit` means a time limit elsewhere under `nodes`.
    if path.ends_with(".cpu.limit") {
        return Some("no CPU limit");
    }
    // Elsewhere, `lag` is an autoscaler's target.
    if path.ends_with(".replication.lag") {
        return Some("20 ms if asynchronous");
    }
    let key = path.rsplit('.').next()?;
    let has_key = |keys: &[&str]| keys == ANY_KEY || keys.contains(&key);
    let mut rows = NONE_LABELS.iter();
    rows.find(|(prefix, keys, _)| path.starts_with(prefix) && has_key(keys))
        .map(|(.., label)| *label)
}

/// Titles for keys that are abbreviations or not nouns: `(end of the standard path, title)`. The first match wins.
const TITLES: &[(&str, &str)] = &[
    (".ttl", "Time to live (TTL)"),
    (".cpu", "CPU"),
    (".dns", "DNS caching"),
    (".tls", "TLS"),
    (".cdc", "Change data capture (CDC)"),
    (".codel", "Controlled delay (CoDel)"),
    (".mttf", "Mean time to failure"),
    (".mttr", "Mean time to repair"),
    (".fsync", "Disk flush (fsync)"),
    (".inter_region", "Latency between regions"),
    (".mix.reads", "Read ratio"),
    (".mix.first", "First key"),
    (".registers.at", "Registry"),
    (".spike.at", "Start time"),
    (".ramp.at", "Start time"),
    (".ramp.to", "Final rate"),
    (".retry.base", "Initial backoff"),
    (".retry.on", "Retry on"),
    (".registers", "Registration"),
    (".authenticate", "Authentication"),
    (".coalesce", "Request coalescing"),
    (".follows", "Event store"),
];

/// The label of the parameter at a canonical path.
pub(super) fn param_title(path: &str) -> String {
    let path = standard_path(path);
    let key = path.rsplit('.').next().unwrap_or_default();
    match TITLES.iter().find(|(suffix, _)| path.ends_with(suffix)) {
        Some((_, title)) => (*title).to_owned(),
        None if key == "at" && path.starts_with("faults.") => "Start time".to_owned(),
        None => capitalize(&key.replace('_', " ")),
    }
}

/// The default labels of a parameter's values: `(value, label)`.
pub(super) fn default_labels(path: &str, param: &Param) -> Vec<(String, String)> {
    let words = match param.kind {
        Kind::Choice(words) | Kind::Several(words) => words,
        _ => &[],
    };
    let terms =
        OPTION_TERMS.iter().filter(|(key, value, _)| *key == param.name && words.contains(value));
    let unset_label = none_label(path).filter(|_| param.optional);
    let labels =
        terms.map(|(_, value, term)| (*value, *term)).chain(unset_label.map(|label| (NONE, label)));
    let mut labels: Vec<_> =
        labels.map(|(value, label)| (value.to_owned(), label.to_owned())).collect();
    labels.dedup_by(|later, earlier| later.0 == earlier.0);
    labels
}

/// The value whose label is `text`, or else `text` itself.
pub(super) fn value_for_label<'a>(labels: &'a [(String, String)], text: &'a str) -> &'a str {
    let entry = labels.iter().find(|(_, label)| is_same_term(label, text));
    entry.map_or(text, |(value, _)| value)
}
