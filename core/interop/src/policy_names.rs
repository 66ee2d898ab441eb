//! Recognises a retry, limit or timeout setting by its name, so that an importer can say which ones it has not read.

/// Parts of such names, without case and punctuation.
#[rustfmt::skip]
const POLICY_WORDS: [&str; 21] = [
    "retry", "retries", "attempts", "backoff", "timeout", "deadline", "ratelimit", "throttl", "replenishrate", "burstcapacity", "circuitbreaker",
    "bulkhead", "hystrix", "maxconn", "poolsize", "poolmax", "maxthreads", "threadsmax", "concurren", "workers", "prefetch",
];

/// Parts of the names of settings that no call depends on.
const UNRELATED_WORDS: [&str; 5] = ["session", "logging", "management", "otel", "jwt"];

/// True for a name such as `feign.client.config.default.readTimeout` or `DB_POOL_SIZE`.
pub(crate) fn is_policy_name(name: &str) -> bool {
    let name =
        name.replace(|letter: char| !letter.is_ascii_alphanumeric(), "").to_ascii_lowercase();
    let has_any = |words: &[&str]| words.iter().any(|word| name.contains(word));
    has_any(&POLICY_WORDS) && !has_any(&UNRELATED_WORDS)
}
