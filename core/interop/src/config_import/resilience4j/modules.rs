//! Converts the settings of each resilience4j module into call policies. Omitted settings take the module's defaults.

use netsplit_base::params::{Rate, Ratio};
use netsplit_base::time::Span;

use super::exceptions;
use super::settings::InstanceSettings;
use super::spring::normalize_name;
use crate::config_import::backoff::{Backoff, MAX_DELAY};
use crate::config_import::fields::CallJson;

/// A module, such as `resilience4j.retry`.
pub(super) struct Module {
    /// The module's name in Spring's relaxed-binding form.
    pub(super) name: &'static str,
    /// The keys that `read` applies or reports, separated by spaces.
    pub(super) keys: &'static [&'static str],
    pub(super) read: fn(&InstanceSettings<'_>, &mut CallJson),
}

pub(super) const MODULES: [Module; 6] = [
    Module {
        name: "circuitbreaker",
        keys: &[
            "slidingWindowType",
            "slidingWindowSize",
            "minimumNumberOfCalls",
            "failureRateThreshold",
            "slowCallRateThreshold",
            "slowCallDurationThreshold",
            "waitDurationInOpenState",
            "permittedNumberOfCallsInHalfOpenState",
            "ringBufferSizeInClosedState",
            "ringBufferSizeInHalfOpenState",
            "enableExponentialBackoff",
            "exponentialBackoffMultiplier",
            "exponentialMaxWaitDurationInOpenState",
            "recordExceptions",
            "ignoreExceptions",
            "recordFailurePredicate",
            "recordResultPredicate",
            "ignoreExceptionPredicate",
            "maxWaitDurationInHalfOpenState",
        ],
        read: read_breaker,
    },
    Module {
        name: "retry",
        keys: &[
            "maxAttempts",
            "maxRetryAttempts",
            "waitDuration",
            "enableExponentialBackoff",
            "exponentialBackoffMultiplier",
            "exponentialMaxWaitDuration",
            "enableRandomizedWait",
            "randomizedWaitFactor",
            "retryExceptions",
            "ignoreExceptions",
            "retryExceptionPredicate",
            "resultPredicate",
            "intervalBiFunction",
        ],
        read: read_retry,
    },
    Module {
        name: "ratelimiter",
        keys: &["limitForPeriod", "limitRefreshPeriod", "timeoutDuration"],
        read: read_rate_limiter,
    },
    Module {
        name: "timelimiter",
        keys: &["timeoutDuration", "cancelRunningFuture"],
        read: read_time_limiter,
    },
    Module {
        name: "bulkhead",
        keys: &["maxConcurrentCalls", "maxWaitDuration"],
        read: read_bulkhead,
    },
    Module {
        name: "threadpoolbulkhead",
        keys: &["maxThreadPoolSize", "coreThreadPoolSize", "queueCapacity"],
        read: read_thread_pool,
    },
];

const SECOND: Span = Span::from_millis(1000);
const MULTIPLIER_KEY: &str = "exponentialBackoffMultiplier";

fn read_breaker(settings: &InstanceSettings<'_>, call: &mut CallJson) {
    let threshold = settings.read_percent("failureRateThreshold").unwrap_or(Ratio(0.5));
    read_breaker_window(settings, threshold, call);
    let open_duration = settings.read_duration("waitDurationInOpenState");
    call.set("breaker.open", Some(open_duration.unwrap_or(SECOND * 60)));
    if settings.read_bool("enableExponentialBackoff") == Some(true) {
        call.set("breaker.growth", settings.read_number(MULTIPLIER_KEY).or(Some(1.5)));
        call.set(
            "breaker.longest",
            settings.read_duration("exponentialMaxWaitDurationInOpenState"),
        );
    }
    let probes = settings.read_count("permittedNumberOfCallsInHalfOpenState");
    let probes = probes.or_else(|| settings.read_count("ringBufferSizeInHalfOpenState"));
    let probes = probes.unwrap_or(10).max(1);
    // Subtracting 1e-9 absorbs floating-point error, so that 28 % of 25 probes is 7 and not 8.
    let failed_probes = ((f64::from(probes) * threshold.0 - 1e-9).ceil() as u32).clamp(1, probes);
    call.set("breaker.probes", Some(probes));
    call.set("breaker.successes", Some(probes - failed_probes + 1));
    call.set("breaker.failed_probes", Some(failed_probes));
    let filter_keys = [
        "recordExceptions",
        "ignoreExceptions",
        "recordFailurePredicate",
        "recordResultPredicate",
        "ignoreExceptionPredicate",
    ];
    settings.report_if_set(
        &filter_keys,
        "not imported; the simulated breaker cannot filter failures by exception or predicate",
    );
    let half_open_key = "maxWaitDurationInHalfOpenState";
    if settings.read_duration(half_open_key) > Some(Span::ZERO) {
        settings.add_note(
            half_open_key,
            "not imported; the simulated breaker stays half-open until its probe calls complete",
        );
    }
}

fn read_breaker_window(settings: &InstanceSettings<'_>, threshold: Ratio, call: &mut CallJson) {
    let ring_buffer_size = settings.read_count("ringBufferSizeInClosedState");
    let size = settings.read_count("slidingWindowSize").or(ring_buffer_size).unwrap_or(100);
    let min_calls = settings.read_count("minimumNumberOfCalls").or(ring_buffer_size).unwrap_or(100);
    let is_time_based = settings.parse("slidingWindowType", "COUNT_BASED or TIME_BASED", |text| {
        let text = normalize_name(text);
        (text == "timebased" || text == "countbased").then_some(text == "timebased")
    });
    let is_time_based = is_time_based == Some(true);
    let slow_duration = settings.read_duration("slowCallDurationThreshold");
    let slow_rate = settings.read_percent("slowCallRateThreshold");
    if slow_duration.is_some() || slow_rate.is_some() {
        call.set("breaker.slow", slow_duration.or(Some(SECOND * 60)));
        call.set("breaker.rate.slow", slow_rate.or(Some(Ratio(1.0))));
    } else if !is_time_based && min_calls >= size && threshold.0 == 1.0 {
        // A 100 % failure threshold over a full count-based window is equivalent to counting consecutive failures.
        return call.set("breaker.failures", Some(size));
    }
    call.set("breaker.rate.failures", Some(threshold));
    if is_time_based {
        call.set("breaker.rate.minimum", Some(min_calls));
        call.set("breaker.rate.window", Some(SECOND * u64::from(size)));
    } else {
        call.set("breaker.rate.minimum", Some(min_calls.min(size)));
        call.set("breaker.rate.calls", Some(size));
    }
}

fn read_retry(settings: &InstanceSettings<'_>, call: &mut CallJson) {
    let attempts =
        settings.read_count("maxAttempts").or_else(|| settings.read_count("maxRetryAttempts"));
    call.set("retry.attempts", attempts.or(Some(3)));
    call.set("retry.retry_after", Some(false));
    exceptions::set_retry_on(settings, call);
    let class_keys = ["retryExceptionPredicate", "resultPredicate", "intervalBiFunction"];
    settings.report_if_set(&class_keys, "not imported; a Java class cannot be evaluated");
    read_backoff(settings).apply(call);
}

/// Reads the retry backoff. The Spring Boot starter ignores some settings unless related settings are also present.
fn read_backoff(settings: &InstanceSettings<'_>) -> Backoff {
    const CAP_KEY: &str = "exponentialMaxWaitDuration";
    const JITTER_KEY: &str = "randomizedWaitFactor";
    let flag_keys = ["enableExponentialBackoff", "enableRandomizedWait"];
    let [is_exponential, is_random] = flag_keys.map(|key| settings.read_bool(key) == Some(true));
    let mut backoff =
        Backoff { mean_first_delay: SECOND.scaled(0.5), factor: 1.0, cap: None, jitter_ratio: 0.0 };
    let Some(first_delay) = settings.read_duration("waitDuration") else {
        if is_exponential || is_random {
            settings.report_if_set(&flag_keys, "has no effect without waitDuration");
        }
        return backoff;
    };
    backoff.mean_first_delay = first_delay;
    let factor = settings.read_number(MULTIPLIER_KEY);
    let mut spread = settings.read_number(JITTER_KEY);
    if !is_exponential {
        settings.report_if_set(
            &[MULTIPLIER_KEY, CAP_KEY],
            "has no effect without enableExponentialBackoff",
        );
    } else if factor.is_none() {
        settings.report_if_set(
            &[CAP_KEY, JITTER_KEY],
            "has no effect without exponentialBackoffMultiplier",
        );
        (backoff.factor, spread) = (1.5, None);
    } else if is_random && spread.is_none() {
        settings.report_if_set(&[CAP_KEY], "has no effect without randomizedWaitFactor");
    } else {
        backoff.cap = settings.read_duration(CAP_KEY);
    }
    backoff.factor = factor.filter(|_| is_exponential).unwrap_or(backoff.factor);
    if is_random {
        backoff.jitter_ratio = spread.unwrap_or(0.5);
    } else {
        settings.report_if_set(&[JITTER_KEY], "has no effect without enableRandomizedWait");
    }
    let (jitter, _, simulated_spread) = backoff.closest_jitter();
    if (simulated_spread - backoff.jitter_ratio).abs() > 0.02 {
        let configured_percent = backoff.jitter_ratio * 100.0;
        let simulated_percent = simulated_spread * 100.0;
        let problem = format!(
            "±{configured_percent:.0}% is approximated by {jitter} jitter, ±{simulated_percent:.0}% around the same mean"
        );
        settings.add_note(JITTER_KEY, &problem);
    }
    backoff
}

fn read_rate_limiter(settings: &InstanceSettings<'_>, call: &mut CallJson) {
    let limit = settings.read_count("limitForPeriod").unwrap_or(50);
    let period = settings.read_duration("limitRefreshPeriod");
    let Some(period) = period.filter(|period| *period > Span::ZERO) else {
        let problem = "not set, and the resilience4j default of 500 ns is effectively no limit";
        return settings.add_note("limitRefreshPeriod", problem);
    };
    let wait = settings.read_duration("timeoutDuration").unwrap_or(SECOND * 5);
    if wait == Span::ZERO {
        call.set("limit.by", Some("fixed-window"));
        call.set("limit.limit", Some(limit));
        call.set("limit.window", Some(period));
    } else {
        // A simulated window limiter cannot queue calls, so use a token bucket with the same rate.
        let rate = Rate(f64::from(limit) / period.as_secs());
        call.set("limit.by", Some("token-bucket"));
        call.set("limit.rate", Some(rate.to_string().as_str()));
        call.set("limit.burst", Some(limit));
        call.set("limit.wait", Some(wait));
    }
}

fn read_time_limiter(settings: &InstanceSettings<'_>, call: &mut CallJson) {
    call.set("timeout", settings.read_duration("timeoutDuration").or(Some(SECOND)));
    call.set("cancel", settings.read_bool("cancelRunningFuture").or(Some(true)));
}

fn read_bulkhead(settings: &InstanceSettings<'_>, call: &mut CallJson) {
    /// The longest queue that a scenario allows; resilience4j has no limit.
    const MAX_QUEUE_LENGTH: u32 = 1_000_000;
    let wait = settings.read_duration("maxWaitDuration").filter(|wait| *wait > Span::ZERO);
    call.set("bulkhead.permits", settings.read_count("maxConcurrentCalls").or(Some(25)));
    call.set("bulkhead.queue", Some(wait.map_or(0, |_| MAX_QUEUE_LENGTH)));
    call.set("bulkhead.wait", wait);
}

fn read_thread_pool(settings: &InstanceSettings<'_>, call: &mut CallJson) {
    const MAX_THREADS_KEY: &str = "maxThreadPoolSize";
    if call.0.get("bulkhead").is_some() {
        let problem = "not imported; the semaphore bulkhead of the same name is used";
        return settings.notes.add(&settings.path, problem);
    }
    let Some(threads) = settings.read_count(MAX_THREADS_KEY) else {
        return settings.add_note(
            MAX_THREADS_KEY,
            "not set, and the default depends on the machine; no bulkhead is imported",
        );
    };
    if settings.read_count("coreThreadPoolSize").is_some_and(|core| core < threads) {
        settings.add_note(
            "coreThreadPoolSize",
            "not imported; the simulation uses all maxThreadPoolSize threads before it queues calls",
        );
    }
    call.set("bulkhead.permits", Some(threads));
    call.set("bulkhead.queue", settings.read_count("queueCapacity").or(Some(100)));
    call.set("bulkhead.wait", Some(MAX_DELAY));
}
