//! Random call policies and queue disciplines.

use serde_json::{Value, json};

use super::{Architecture, LIMITER};

/// The algorithms of a rate limiter node.
const RATE_LIMITERS: [&str; 5] = [
    "token-bucket",
    "leaky-bucket",
    "fixed-window",
    "sliding-log",
    "sliding-window",
];

/// The adaptive limit algorithms, which are available only as call policies.
const ADAPTIVE_LIMITS: [&str; 3] = ["aimd", "gradient", "throttle"];

impl Architecture {
    /// Adds the shared rate limiter.
    pub(super) fn limiter(&mut self) {
        let algorithm = self.dice.pick(&RATE_LIMITERS);
        let limiter = json!({
            "kind": "limiter",
            "limit": self.limit_by(algorithm),
            "per_key": self.dice.chance(0.5),
            "queueing": self.queueing(),
        });
        self.nodes.insert(LIMITER.to_owned(), limiter);
    }

    /// Generates a random `limit` policy for a call, or `null`.
    fn limit(&mut self) -> Value {
        if self.dice.chance(0.7) {
            return Value::Null;
        }
        let algorithms = [&RATE_LIMITERS[..], &ADAPTIVE_LIMITS].concat();
        let algorithm = self.dice.pick(&algorithms);
        self.limit_by(algorithm)
    }

    fn limit_by(&mut self, algorithm: &str) -> Value {
        let size = self.dice.between(1, 20);
        match algorithm {
            "token-bucket" => {
                json!({ "by": algorithm, "rate": "100/s", "burst": size, "wait": self.dice.pick(&["0s", "30ms"]) })
            }
            "leaky-bucket" => json!({ "by": algorithm, "rate": "100/s", "queue": size }),
            "aimd" | "gradient" => json!({ "by": algorithm, "initial": size, "slow": "20ms" }),
            "throttle" => json!({ "by": algorithm, "window": "500ms" }),
            _ => json!({ "by": algorithm, "limit": size, "window": "100ms" }),
        }
    }

    fn hedge(&mut self) -> Value {
        if self.dice.chance(0.7) {
            return Value::Null;
        }
        json!({
            "after": self.dice.pick(&["1ms", "20ms"]),
            "quantile": self.dice.pick(&[Value::Null, json!("90%")]),
            "budget": self.dice.pick(&["10%", "100%"]),
        })
    }

    /// Generates a random queue discipline and drop policy.
    pub(super) fn queueing(&mut self) -> Value {
        json!({
            "order": self.dice.pick(&["fifo", "fifo", "lifo", "adaptive-lifo", "priority", "shares"]),
            "codel": self.dice.pick(&[Value::Null, Value::Null, json!({ "target": "1ms", "interval": "10ms" })]),
        })
    }

    pub(super) fn policies(&mut self, callee: &str) -> Value {
        let timeout = self
            .dice
            .pick(&[Value::Null, json!("5ms"), json!("40ms"), json!("300ms")]);
        let deadline = self
            .dice
            .pick(&[Value::Null, Value::Null, json!("20ms"), json!("400ms")]);
        // The planner rejects a fallback for a write to a stateful callee.
        let has_fallback = callee.starts_with("service") && self.dice.chance(0.3);
        json!({
            "timeout": timeout,
            "deadline": deadline,
            "propagate": self.dice.chance(0.5),
            "fallback": if has_fallback { "static" } else { "none" },
            "retry": self.retry(),
            "cancel": self.dice.chance(0.3),
            "hedge": self.hedge(),
            "limit": self.limit(),
            "bulkhead": self.bulkhead(),
            "breaker": self.breaker(),
            "eject": self.dice.pick(&[Value::Null, json!({ "failures": 2, "lasts": "50ms", "most": "50%" })]),
            "balance": self.dice.pick(&["random", "round-robin", "two-choices", "least-outstanding", "nearest"]),
            "request_size": self.dice.pick(&["0B", "1KB", "50KB"]),
            "response_size": self.dice.pick(&["0B", "1KB", "50KB"]),
        })
    }

    fn retry(&mut self) -> Value {
        json!({
            "attempts": self.dice.between(1, 3),
            "backoff": self.dice.pick(&["none", "none", "exponential"]),
            "jitter": self.dice.pick(&["none", "full", "equal", "decorrelated", "additive"]),
            "base": self.dice.pick(&["1ms", "30ms"]),
            "cap": "100ms",
            "idempotent_only": self.dice.chance(0.3),
            "on": self.dice.pick(&[
                json!(["error", "rejected", "refused", "timeout", "not leader", "deposed", "unavailable"]),
                json!(["timeout", "breaker open", "bulkhead full"]),
                json!(["conflict", "timeout", "too many requests", "service unavailable"]),
            ]),
            "budget": self.budget(),
            "tokens": self.dice.pick(&[Value::Null, Value::Null, json!({ "most": 4 })]),
            "active": self.dice.pick(&[Value::Null, Value::Null, json!({ "minimum": 1 })]),
        })
    }

    fn budget(&mut self) -> Value {
        if self.dice.chance(0.7) {
            return Value::Null;
        }
        json!({
            "ratio": self.dice.pick(&["0%", "20%", "100%"]),
            "minimum": self.dice.between(0, 10),
            "window": self.dice.pick(&["100ms", "10s"]),
        })
    }

    fn bulkhead(&mut self) -> Value {
        if self.dice.chance(0.6) {
            return Value::Null;
        }
        json!({
            "permits": self.dice.between(1, 4),
            "queue": self.dice.between(0, 3),
            "wait": self.dice.pick(&["1ms", "50ms"]),
        })
    }

    fn breaker(&mut self) -> Value {
        if self.dice.chance(0.6) {
            return Value::Null;
        }
        let rate =
            json!({ "failures": "30%", "minimum": self.dice.between(1, 10), "window": "300ms" });
        json!({
            "rate": self.dice.pick(&[Value::Null, rate]),
            "slow": self.dice.pick(&[Value::Null, json!("10ms")]),
            "failures": self.dice.between(1, 5),
            "open": self.dice.pick(&["1ms", "100ms"]),
            "growth": self.dice.pick(&[1.0, 2.0]),
            "failed_probes": self.dice.between(1, 2),
            "probes": self.dice.between(1, 2),
            "successes": self.dice.between(1, 2),
        })
    }
}
