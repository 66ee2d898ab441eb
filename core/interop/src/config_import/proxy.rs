//! Expresses the Envoy proxy's behaviour as call policies. Istio also configures Envoy, so both importers use this module.

use netsplit_base::params::{Ratio, shorten};
use netsplit_base::time::Span;
use serde_json::{Value, json};

use super::fields::{CallJson, Fields, UNAVAILABLE_FAILURES, failures_of_status};
use super::message::NOT_MODELLED;

/// A limit at or above this value is treated as unlimited.
pub(super) const UNLIMITED: u32 = 100_000;

/// The maximum value of `bulkhead.queue`.
pub(super) const MAX_QUEUE: u32 = 1_000_000;

/// The maximum value of `bulkhead.wait`.
pub(super) const MAX_WAIT: Span = Span::from_millis(3_600_000);

/// The maximum of `connections.size`. A pool of this size stands for a proxy that opens connections on demand.
pub(super) const MAX_POOL_SIZE: u32 = 10_000;

/// Call policies, with the product defaults that they contain.
#[derive(Clone, PartialEq, Default)]
pub(super) struct Policy {
    pub(super) call: CallJson,
    pub(super) default_notes: Vec<&'static str>,
    /// Paths of the sections of the file that the policy comes from.
    pub(super) section_paths: Vec<String>,
    /// Envoy's connect timeout. It is imported only if it can expire before the attempt does.
    pub(super) connect_timeout: Option<Span>,
    /// The connect timeout to use if none is configured, with its description for the import notes.
    pub(super) default_connect_timeout: Option<(Span, &'static str)>,
    /// The failures that are retried only if the callee speaks gRPC.
    pub(super) grpc_failures: Vec<&'static str>,
    /// Whether the file states that the callee speaks HTTP/2, which gRPC requires.
    pub(super) is_http2: bool,
}

/// The retry policy of a route.
#[derive(Clone, Default)]
pub(super) struct Retries {
    /// The settings that do not depend on the route.
    pub(super) policy: Policy,
    /// Number of retries, excluding the first attempt.
    pub(super) count: u32,
    pub(super) per_try_timeout: Option<Span>,
}

/// The circuit breaker thresholds that limit concurrency.
pub(super) struct PoolLimits {
    pub(super) connections: u32,
    pub(super) requests: u32,
    pub(super) pending_requests: u32,
    pub(super) is_http2: bool,
}

impl Policy {
    /// The configured value, or else the product's default, which is then reported as `description`.
    pub(super) fn value_or_noted_default<T>(
        &mut self,
        value: Option<T>,
        default: T,
        description: &'static str,
    ) -> T {
        if value.is_none() {
            self.default_notes.push(description);
        }
        value.unwrap_or(default)
    }

    /// Adds the settings of another policy.
    pub(super) fn merge(&mut self, other: &Self) {
        merge_json(&mut self.call.0, &other.call.0);
        self.default_notes.extend(&other.default_notes);
        self.section_paths.extend_from_slice(&other.section_paths);
        self.connect_timeout = other.connect_timeout.or(self.connect_timeout);
        self.default_connect_timeout =
            other.default_connect_timeout.or(self.default_connect_timeout);
        self.grpc_failures.extend(&other.grpc_failures);
        self.is_http2 |= other.is_http2;
    }

    /// The policy of a route. A timeout of zero disables the timeout.
    pub(super) fn for_route(
        timeout: Option<Span>,
        retries: Option<&Retries>,
        is_hedged: bool,
    ) -> Self {
        let mut timeout = timeout;
        let mut route = Self::default();
        let mut timeout_key = "timeout";
        if let Some(retries) = retries {
            let mut retry_count = retries.count;
            let mut per_try = retries.per_try_timeout.filter(|time| *time > Span::ZERO);
            // A hedged request uses up one retry.
            if is_hedged && retry_count > 0 && per_try.is_some() {
                retry_count -= 1;
                route.call.set("hedge.after", per_try.take());
                route.call.set("hedge.budget", Some(Ratio(1.0)));
            }
            if retry_count > 0 {
                route.merge(&retries.policy);
                route.call.set("timeout", per_try);
                timeout_key = "deadline";
            } else if let Some(per_try) = per_try {
                let total_timeout = timeout.filter(|time| *time > Span::ZERO);
                timeout = Some(total_timeout.map_or(per_try, |total| total.min(per_try)));
            }
            route.call.set("retry.attempts", Some(retry_count.saturating_add(1)));
        }
        match timeout {
            Some(Span::ZERO) => route.call.set(timeout_key, Some(Value::Null)),
            _ => route.call.set(timeout_key, timeout),
        }
        route
    }

    /// Fills in the settings that depend on both the route and the cluster.
    pub(super) fn with_derived_settings(mut self) -> Self {
        let duration_at = |key: &str| self.call.0[key].as_str()?.parse::<Span>().ok();
        let timeout = duration_at("timeout");
        let deadline = duration_at("deadline");
        let can_expire =
            |connect: Span| timeout.iter().chain(&deadline).all(|limit| *limit > connect);
        if let Some((default, description)) = self.default_connect_timeout
            && self.connect_timeout.is_none()
            && can_expire(default)
        {
            if self.call.0["retry"]["attempts"].as_u64() > Some(1) {
                self.connect_timeout =
                    Some(self.value_or_noted_default(None, default, description));
            } else {
                self.default_notes.push("the connect timeout is not imported without retries, so a request to an unreachable host fails later than it would");
            }
        }
        if let Some(connect) =
            self.connect_timeout.filter(|time| *time > Span::ZERO && can_expire(*time))
        {
            self.set_connect_timeout(connect, true);
            let max_streams = self.is_http2.then_some(UNLIMITED);
            self.call.set("connections.streams", max_streams);
        }
        self.add_grpc_failures();
        if self.call.0["bulkhead"]["queue"].as_u64() > Some(0) {
            // A pending request waits until the route times out.
            let is_retried = self.call.0["retry"]["attempts"].as_u64() > Some(1);
            let total_timeout = if is_retried { deadline } else { timeout };
            let wait = total_timeout.map_or(MAX_WAIT, |total| total.min(MAX_WAIT));
            self.call.set("bulkhead.wait", Some(wait));
        }
        let budget = &self.call.0["retry"]["active"]["share"];
        if self.call.0["hedge"].is_object() && budget.is_string() && *budget != "0%" {
            let budget = budget.clone();
            self.call.set("hedge.budget", Some(budget));
        }
        self
    }

    /// Sets the connect timeout. The simulation opens connections only for a call with a pool, so this adds a pool large enough that no request waits.
    pub(super) fn set_connect_timeout(&mut self, timeout: Span, reuses_connections: bool) {
        let pool = json!({
            "connect_timeout": timeout.min(MAX_WAIT).to_string(),
            "size": MAX_POOL_SIZE,
            "per_instance": true,
            "reuse": reuses_connections,
            "pause": "1ms",
            "wait": MAX_WAIT.to_string(),
        });
        self.call.set("connections", Some(pool));
    }

    /// Applies the gRPC retry conditions if the callee speaks HTTP/2. These conditions match the `grpc-status` header, never an HTTP status.
    fn add_grpc_failures(&mut self) {
        let retry_on = self.call.0["retry"]["on"].clone();
        let retry_on = retry_on.as_array().into_iter().flatten();
        let mut failures: Vec<_> = retry_on.filter_map(Value::as_str).collect();
        if self.grpc_failures.iter().all(|failure| failures.contains(failure)) {
            return;
        }
        self.default_notes.push(if self.is_http2 {
            failures.extend(&self.grpc_failures);
            self.call.set_retry_on(&failures);
            "an HTTP/2 cluster is taken to speak gRPC, so conditions such as unavailable retry the equivalent HTTP status"
        } else {
            "the callee is taken to speak plain HTTP, so gRPC conditions such as unavailable retry nothing; for a gRPC callee, add \"service unavailable\" and its other errors to retry.on"
        });
    }

    /// Sets the load-balancing algorithm from the enum value at `key`.
    pub(super) fn set_balance(&mut self, fields: &Fields<'_>, key: &str, name: &str) {
        let balance = match name.to_ascii_uppercase().as_str() {
            "RANDOM" => "random",
            "ROUND_ROBIN" => "round-robin",
            "LEAST_REQUEST" | "LEAST_CONN" => "two-choices",
            _ => return fields.add_note(key, &format!("{} is {NOT_MODELLED}", shorten(name))),
        };
        self.call.set("balance", Some(balance));
    }

    /// Sets exponential backoff with full jitter. The cap defaults to ten times the base.
    pub(super) fn set_backoff(&mut self, base: Option<Span>, cap: Option<Span>) {
        let default_note = "the retry backoff starts at 25ms";
        let base = self.value_or_noted_default(base, Span::from_millis(25), default_note);
        self.call.set("retry.backoff", Some("exponential"));
        self.call.set("retry.base", Some(base));
        self.call.set("retry.cap", Some(cap.unwrap_or(base * 10)));
        self.call.set("retry.factor", Some(2.0));
        self.call.set("retry.jitter", Some("full"));
    }

    /// Sets the failures to retry from the `retry_on` conditions at `key` and from HTTP statuses.
    pub(super) fn set_retry_on(
        &mut self,
        fields: &Fields<'_>,
        key: &str,
        conditions: &[&str],
        statuses: &[u64],
    ) {
        let mut failures: Vec<&str> = Vec::new();
        for status in statuses {
            if failures_of_status(*status).is_empty() {
                fields.add_note(key, &format!("status {status} is {NOT_MODELLED}"));
            }
            failures.extend(failures_of_status(*status));
        }
        for condition in conditions {
            if let Some(matched_failures) = grpc_failures_of(condition) {
                self.grpc_failures.extend(matched_failures);
                continue;
            }
            match failures_of(condition) {
                Some(matched_failures) => failures.extend(matched_failures),
                None if *condition == "retriable-headers" => {
                    fields.add_note(key, &format!("{condition} is {NOT_MODELLED}"));
                }
                None => fields.add_note(key, &format!("{} not understood", shorten(condition))),
            }
        }
        self.call.set_retry_on(&failures);
        // Only these conditions retry a connection that is reset after the request was sent.
        let covers_reset =
            |condition: &&str| matches!(*condition, "5xx" | "gateway-error" | "reset");
        if failures.contains(&"refused") && !conditions.iter().any(covers_reset) {
            self.call.set("retry.after_reset", Some(false));
        }
    }

    /// Sets the bulkhead. Only requests that wait for a connection are queued; the request limit rejects immediately.
    pub(super) fn set_pool(&mut self, pool: &PoolLimits, fields: &Fields<'_>, pending_key: &str) {
        let is_queued = !pool.is_http2 && pool.connections <= pool.requests;
        let (permits, queue) = if is_queued {
            (pool.connections, pool.pending_requests.min(MAX_QUEUE))
        } else {
            (pool.requests, 0)
        };
        let pending = pool.pending_requests;
        if permits < UNLIMITED {
            self.call.set("bulkhead.permits", Some(permits));
            self.call.set("bulkhead.queue", Some(queue));
        }
        if pending < UNLIMITED && !pending_key.is_empty() && (!is_queued || permits >= UNLIMITED) {
            let problem = format!(
                "{pending} is not used as a queue length, because requests queue only at the HTTP/1.1 connection limit"
            );
            fields.add_note(pending_key, &problem);
        }
    }

    /// Limits concurrent retries to a fixed number.
    pub(super) fn set_max_retries(&mut self, max: u32) {
        if max < UNLIMITED {
            self.call.set("retry.active.share", Some(Ratio(0.0)));
            self.call.set("retry.active.minimum", Some(max));
        }
    }

    /// Limits concurrent retries to a percentage of the requests in flight.
    pub(super) fn set_retry_budget(&mut self, share: Option<Ratio>, minimum: Option<u32>) {
        let budget_ratio =
            self.value_or_noted_default(share, Ratio(0.2), "the retry budget is 20%");
        let minimum = self.value_or_noted_default(
            minimum,
            3,
            "the retry budget allows at least 3 concurrent retries",
        );
        self.call.set("retry.active.share", Some(budget_ratio));
        self.call.set("retry.active.minimum", Some(minimum));
    }

    /// Configures outlier detection from the thresholds for consecutive 5xx and gateway errors. Returns whether outlier detection is enabled.
    pub(super) fn set_ejection_threshold(
        &mut self,
        fields: &Fields<'_>,
        errors: Option<u32>,
        (gateway_key, gateway_errors): (&str, Option<u32>),
    ) -> bool {
        let gateway_threshold =
            gateway_errors.filter(|gateway| errors.is_none_or(|threshold| *gateway < threshold));
        if gateway_threshold.is_some() && errors.is_none() {
            let gateway_failures = failures_of("gateway-error").unwrap_or_default();
            let counted_failures: Vec<_> =
                gateway_failures.into_iter().filter(|failure| *failure != "not leader").collect();
            self.call.set_failures("eject.on", &counted_failures);
        } else if gateway_threshold.is_some() {
            let problem = "imported as the outlier detection threshold eject.failures, which also counts errors other than 502, 503 and 504";
            fields.add_note(gateway_key, problem);
        }
        let failure_threshold = gateway_threshold.or(errors);
        match failure_threshold {
            Some(_) => self.call.set("eject.failures", failure_threshold),
            None => self.call.set("eject", Some(Value::Null)),
        }
        failure_threshold.is_some()
    }

    /// Reads and sets the ejection times, which have the same names in Envoy and Istio.
    pub(super) fn set_ejection_times(&mut self, outliers: &mut Fields<'_>, max: Option<Span>) {
        let base = outliers.take_duration("base_ejection_time");
        let base =
            self.value_or_noted_default(base, Span::from_millis(30_000), "an ejection lasts 30s");
        let max = max.unwrap_or(Span::from_millis(300_000)).max(base);
        self.call.set("eject.lasts", Some(base));
        self.call.set("eject.longest", Some(max));
        let interval = outliers.take_duration("interval");
        let default_note = "the detection interval is 10s";
        let interval =
            self.value_or_noted_default(interval, Span::from_millis(10_000), default_note);
        self.call.set("eject.interval", Some(interval));
    }

    /// Sets the panic threshold. A threshold of 1% is imported as unset, which means that the last instance is never ejected.
    pub(super) fn set_panic_threshold(&mut self, threshold: Ratio) {
        if threshold.thousandths() == 10 {
            self.call.set("eject.panic", Some(Value::Null));
        } else {
            self.call.set("eject.panic", Some(threshold));
        }
    }
}

fn merge_json(target: &mut Value, other: &Value) {
    match (target, other) {
        (Value::Object(target_map), Value::Object(other)) => {
            for (key, value) in other {
                merge_json(target_map.entry(key).or_insert(Value::Null), value);
            }
        }
        (slot, _) => slot.clone_from(other),
    }
}

/// The items of a comma-separated list.
pub(super) fn split_at_commas(list: &str) -> Vec<&str> {
    let items = list.split(',').map(str::trim);
    items.filter(|item| !item.is_empty()).collect()
}

/// The failures that a `retry_on` condition covers.
fn failures_of(condition: &str) -> Option<Vec<&'static str>> {
    const NO_RESPONSE: [&str; 2] = ["refused", "timeout"];
    let gateway_failures = [502, 503, 504].into_iter().flat_map(failures_of_status).copied();
    let gateway_failures = gateway_failures.chain(NO_RESPONSE);
    Some(match condition {
        "5xx" => gateway_failures.chain(["error"]).collect(),
        "gateway-error" => gateway_failures.collect(),
        "reset" => NO_RESPONSE.to_vec(),
        "connect-failure" | "refused-stream" | "reset-before-request" => vec!["refused"],
        "envoy-ratelimited" => vec!["too many requests"],
        "retriable-4xx" => vec!["conflict"],
        // The statuses are listed separately, and the simulation has no HTTP/3.
        "retriable-status-codes" | "http3-post-connect-failure" => Vec::new(),
        _ => return None,
    })
}

/// The failures that a gRPC `retry_on` condition covers; `None` for other conditions.
fn grpc_failures_of(condition: &str) -> Option<&'static [&'static str]> {
    Some(match condition {
        "unavailable" => UNAVAILABLE_FAILURES,
        "internal" => &["error"],
        "resource-exhausted" => &["too many requests"],
        "deadline-exceeded" => &["gateway timeout"],
        // The simulation has no cancelled responses.
        "cancelled" => &[],
        _ => return None,
    })
}
