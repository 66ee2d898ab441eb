//! Istio: `DestinationRule` and `VirtualService`.

use netsplit_base::params::Share;
use serde_json::{Map, Value};

use super::Reader;
use super::envoy::{active, backoff, balance, pool, retry_on};
use super::fields::{Fields, Found};

pub(super) const READER: Reader = Reader {
    owner,
    read,
    others: &[
        "apiVersion",
        "kind",
        "name",
        "namespace",
        "host",
        "hosts",
        "app",
        "gateways",
        "number",
        "subset",
        "weight",
    ],
};

/// The host that a resource or a route is about, with the caller where it is told apart: `web-to-shop`.
fn owner(_: &[&str], map: &Map<String, Value>) -> Option<String> {
    let text = |value: &Value, path: &str| {
        let found = value.pointer(path)?.as_str()?;
        Some(found.split('.').next().unwrap_or(found).to_owned())
    };
    let value = Value::Object(map.clone());
    let host = text(&value, "/host").or_else(|| text(&value, "/route/0/destination/host"))?;
    let caller = text(&value, "/workloadSelector/matchLabels/app")
        .or_else(|| text(&value, "/match/0/sourceLabels/app"));
    Some(caller.map_or_else(|| host.clone(), |caller| format!("{caller}-to-{host}")))
}

fn read(keys: &[&str], fields: &mut Fields<'_>, call: &mut Found) {
    let policy = fields.inner("retries");
    let is_retried = policy.is_some_and(|policy| retries(policy, call));
    let whole = fields.time("timeout");
    call.set(if is_retried { "deadline" } else { "timeout" }, whole);
    call.set("balance", fields.text("simple").and_then(balance));
    // Routes stand below a key of this name too.
    let pool_of = keys.last().filter(|key| **key == "connectionPool");
    if let Some(mut http) = pool_of.and_then(|_| fields.inner("http")) {
        let permits = http.count("http2MaxRequests");
        pool(permits, http.count("http1MaxPendingRequests"), call);
        if let Some(most) = http.count("maxRetries") {
            active(Share(0.0), most, call);
        }
        http.close();
    }
    if let Some(mut outliers) = fields.inner("outlierDetection") {
        let failures = outliers.count("consecutive5xxErrors").unwrap_or(5);
        call.set("eject.failures", Some(failures));
        call.set("eject.lasts", outliers.time("baseEjectionTime"));
        call.set("eject.most", outliers.percent("maxEjectionPercent"));
        outliers.close();
    }
    if let Some(mut budget) = fields.inner("retryBudget") {
        let share = budget.percent("percent").unwrap_or(Share(0.2));
        active(
            share,
            budget.count("minRetryConcurrency").unwrap_or(3),
            call,
        );
        budget.close();
    }
}

/// True if there are any.
fn retries(mut policy: Fields<'_>, call: &mut Found) -> bool {
    let retries = policy.count("attempts").unwrap_or(2);
    if retries == 0 {
        call.set("retry.attempts", Some(1));
        policy.close();
        return false;
    }
    call.set("retry.attempts", Some(retries.saturating_add(1)));
    let usual = "connect-failure,refused-stream,unavailable,cancelled,503";
    let conditions = policy.text("retryOn").unwrap_or(usual);
    retry_on(&policy, conditions, None, call);
    call.set("timeout", policy.time("perTryTimeout"));
    backoff(policy.time("backoff"), None, call);
    call.set("retry.retry_after", Some(false));
    policy.close();
    true
}
