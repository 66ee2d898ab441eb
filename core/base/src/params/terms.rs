//! Industry-standard synonyms for scenario keys and option values.

/// Industry-standard synonyms for scenario keys, as `(key, term)`. If a key has several terms, the first is the most common.
///
/// A key can have different meanings in different parts of a scenario. Check a field's help text to see whether a synonym applies to that
/// field.
pub const STANDARD_TERMS: &[(&str, &str)] = &[
    ("objectives", "SLOs"),
    ("objectives", "SLO"),
    ("concurrency", "threads"),
    ("concurrency", "workers"),
    ("concurrency", "concurrency limit"),
    ("concurrency", "thread pool"),
    ("replicas", "instances"),
    ("copies", "replicas"),
    ("queue", "queue size"),
    ("retry", "retries"),
    ("attempts", "max attempts"),
    ("attempts", "retries"),
    ("budget", "retry budget"),
    ("breaker", "circuit breaker"),
    ("eject", "outlier detection"),
    ("hedge", "hedging"),
    ("limit", "rate limit"),
    ("balance", "load balancing"),
    ("connections", "connection pool"),
    ("discovery", "service discovery"),
    ("propagate", "deadline propagation"),
    ("lasts", "duration"),
    ("at", "start"),
    ("most", "max"),
    ("most", "max connections"),
    ("least", "min"),
    ("longest", "max duration"),
    ("share", "ratio"),
    ("share", "percentage"),
    ("share", "weight"),
    ("patience", "timeout"),
    ("think", "think time"),
    ("loss", "packet loss"),
    ("errors", "error rate"),
    ("points", "virtual nodes"),
    ("points", "vnodes"),
    ("everywhere", "scatter-gather"),
    ("neighbours", "range scan"),
    ("pairs", "cross-shard transactions"),
    ("borders", "split points"),
    ("pace", "migration rate"),
    ("parallel", "partitions"),
    ("group", "consumer group"),
    ("minimum", "min in-sync replicas"),
    ("minimum", "min ISR"),
    ("deliveries", "max deliveries"),
    ("strain", "contention"),
    ("exchange", "anti-entropy"),
    ("handoff", "hinted handoff"),
    ("rules", "invariants"),
    ("capture", "change data capture"),
    ("capture", "CDC"),
    ("coalesce", "request coalescing"),
    ("eagerness", "early refresh"),
    ("nodes", "services"),
    ("wait", "sleep"),
];

/// Industry-standard synonyms for option values, as `(key, value, term)`. A value's first term is its display label.
pub const OPTION_TERMS: &[(&str, &str, &str)] = &[
    ("by", "modulo", "modulo hashing"),
    ("by", "ring", "consistent hashing"),
    ("by", "range", "range partitioning"),
    ("by", "region", "geo-partitioning"),
    ("rebalance", "all", "eager"),
    ("rebalance", "moved", "cooperative"),
    ("acknowledge", "before", "at-most-once"),
    ("acknowledge", "after", "at-least-once"),
    ("sends", "at once", "push"),
    ("sends", "when asked", "pull"),
    ("protocol", "two-phase", "2PC"),
    ("protocol", "three-phase", "3PC"),
    ("protocol", "cooperative", "cooperative 2PC"),
    ("write", "through", "write-through"),
    ("write", "behind", "write-behind"),
    ("write", "around", "write-around"),
    ("balance", "two-choices", "power of two choices"),
    ("reads", "own-writes", "read-your-writes"),
    ("reads", "bounded", "bounded staleness"),
    ("order", "shares", "weighted fair queueing"),
    ("transition", "joint", "joint consensus"),
    ("transition", "one-by-one", "single-server changes"),
    ("fault", "cut", "network partition"),
    ("fault", "cut", "partition"),
    ("kinds", "cut", "network partition"),
    ("kinds", "cut", "partition"),
    ("kind", "balancer", "load balancer"),
];

/// The characters of a word, in lower case and without separators.
pub(super) fn normalised_chars(word: &str) -> impl Iterator<Item = char> {
    let letters = word.chars().filter(|letter| !matches!(letter, ' ' | '-' | '_'));
    letters.map(|letter| letter.to_ascii_lowercase())
}

/// True if two spellings differ only in case and punctuation: `virtual_nodes` and `Virtual nodes`.
pub fn is_same_term(left: &str, right: &str) -> bool {
    normalised_chars(left).eq(normalised_chars(right))
}

/// Resolves the synonym `term` to one of `words`, the allowed values of the option `key`; `None` if it matches none.
pub fn option_of(key: &str, term: &str, words: &[&str]) -> Option<&'static str> {
    let mut synonyms = OPTION_TERMS.iter();
    synonyms
        .find(|&&(option_key, value, synonym)| {
            option_key == key && words.contains(&value) && is_same_term(synonym, term)
        })
        .map(|&(_, value, _)| value)
}
