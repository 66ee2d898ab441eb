//! Random call policies and queue disciplines.

use serde_json::{Value, json};

use super::{ArchitectureBuilder, LIMITER};

/// The algorithms of a rate limiter node.
const RATE_LIMITERS: [&str; 5] =
    ["token-bucket", "leaky-bucket", "fixed-window", "sliding-log", "sliding-window"];

/// The adaptive limit algorithms, which are available only as call policies.
const ADAPTIVE_LIMITS: [&str; 3] = ["aimd", "gradient", "throttle"];

impl ArchitectureBuilder {
    /// Adds the shared rate limiter.
    pub(super) fn add_limiter(&mut self) {
        let algorithm = self.rng.pick(&RATE_LIMITERS);
        let limiter = json!({
            "kind": "limiter",
            "limit": self.limit_with_algorithm(algorithm),
            "per_key": self.rng.chance(0.5),
            "queueing": self.random_queue_discipline(),
        });
        self.nodes.insert(LIMITER.to_owned(), limiter);
    }

    /// Generates a random `limit` policy for a call, or `null`.
    fn random_limit(&mut self) -> Value {
        if self.rng.chance(0.7) {
            return Value::Null;
        }
        let algorithms = [&RATE_LIMITERS[..], &ADAPTIVE_LIMITS].concat();
        let algorithm = self.rng.pick(&algorithms);
        self.limit_with_algorithm(algorithm)
    }

    fn limit_with_algorithm(&mut self, algorithm: &str) -> Value {
        let size = self.rng.between(1, 20);
        match algorithm {
            "token-bucket" => {
                json!({ "by": algorithm, "rate": "100/s", "burst": size, "wait": self.rng.pick(&["0s", "30ms"]) })
            }
            "leaky-bucket" => json!({ "by": algorithm, "rate": "100/s", "queue": size }),
            "aimd" | "gradient" => json!({ "by": algorithm, "initial": size, "slow": "20ms" }),
            "throttle" => json!({ "by": algorithm, "window": "500ms" }),
            _ => json!({ "by": algorithm, "limit": size, "window": "100ms" }),
        }
    }

    fn random_hedge(&mut self) -> Value {
        if self.rng.chance(0.7) {
            return Value::Null;
        }
        json!({
            "after": self.rng.pick(&["1ms", "20ms"]),
            "quantile": self.rng.pick(&[Value::Null, json!("90%")]),
            "budget": self.rng.pick(&["10%", "100%"]),
        })
    }

    /// Generates a random queue discipline and drop policy.
    pub(super) fn random_queue_discipline(&mut self) -> Value {
        json!({
            "order": self.rng.pick(&["fifo", "fifo", "lifo", "adaptive-lifo", "priority", "shares"]),
            "codel": self.rng.pick(&[Value::Null, Value::Null, json!({ "target": "1ms", "interval": "10ms" })]),
        })
    }

    pub(super) fn random_policies(&mut self, callee: &str) -> Value {
        let timeout = self.rng.pick(&[Value::Null, json!("5ms"), json!("40ms"), json!("300ms")]);
        let deadline = self.rng.pick(&[Value::Null, Value::Null, json!("20ms"), json!("400ms")]);
        // The planner rejects a fallback for a write to a stateful callee.
        let has_fallback = callee.starts_with("service") && self.rng.chance(0.3);
        json!({
            "timeout": timeout,
            "deadline": deadline,
            "propagate": self.rng.chance(0.5),
            "fallback": if has_fallback { "static" } else { "none" },
            "retry": self.random_retry(),
            "cancel": self.rng.chance(0.3),
            "hedge": self.random_hedge(),
            "limit": self.random_limit(),
            "bulkhead": self.random_bulkhead(),
            "breaker": self.random_breaker(),
            "eject": self.rng.pick(&[Value::Null, json!({ "failures": 2, "lasts": "50ms", "most": "50%" })]),
            "balance": self.rng.pick(&["random", "round-robin", "two-choices", "least-outstanding", "nearest"]),
            "request_size": self.rng.pick(&["0B", "1KB", "50KB"]),
            "response_size": self.rng.pick(&["0B", "1KB", "50KB"]),
        })
    }

    fn random_retry(&mut self) -> Value {
        json!({
            "attempts": self.rng.between(1, 3),
            "backoff": self.rng.pick(&["none", "none", "exponential"]),
            "jitter": self.rng.pick(&["none", "full", "equal", "decorrelated", "additive"]),
            "base": self.rng.pick(&["1ms", "30ms"]),
            "cap": "100ms",
            "idempotent_only": self.rng.chance(0.3),
            "on": self.rng.pick(&[
                json!(["error", "rejected", "refused", "timeout", "not leader", "deposed", "unavailable"]),
                json!(["timeout", "breaker open", "bulkhead full"]),
                json!(["conflict", "timeout", "too many requests", "service unavailable"]),
            ]),
            "budget": self.random_budget(),
            "tokens": self.rng.pick(&[Value::Null, Value::Null, json!({ "most": 4 })]),
            "active": self.rng.pick(&[Value::Null, Value::Null, json!({ "minimum": 1 })]),
        })
    }

    fn random_budget(&mut self) -> Value {
        if self.rng.chance(0.7) {
            return Value::Null;
        }
        json!({
            "ratio": self.rng.pick(&["0%", "20%", "100%"]),
            "minimum": self.rng.between(0, 10),
            "window": self.rng.pick(&["100ms", "10s"]),
        })
    }

    fn random_bulkhead(&mut self) -> Value {
        if self.rng.chance(0.6) {
            return Value::Null;
        }
        json!({
            "permits": self.rng.between(1, 4),
            "queue": self.rng.between(0, 3),
            "wait": self.rng.pick(&["1ms", "50ms"]),
        })
    }

    fn random_breaker(&mut self) -> Value {
        if self.rng.chance(0.6) {
            return Value::Null;
        }
        let rate =
            json!({ "failures": "30%", "minimum": self.rng.between(1, 10), "window": "300ms" });
        json!({
            "rate": self.rng.pick(&[Value::Null, rate]),
            "slow": self.rng.pick(&[Value::Null, json!("10ms")]),
            "failures": self.rng.between(1, 5),
            "open": self.rng.pick(&["1ms", "100ms"]),
            "growth": self.rng.pick(&[1.0, 2.0]),
            "failed_probes": self.rng.between(1, 2),
            "probes": self.rng.between(1, 2),
            "successes": self.rng.between(1, 2),
        })
    }
}
