//! Autoscaling on consumer lag: external metrics of a Horizontal Pod Autoscaler, and KEDA's `ScaledObject`.

use serde_json::{Value, json};

use super::kubernetes::resource_name;
use super::system::{Notes, list_items, scalar_text, whole_number};

/// The note that precedes the list of services whose consumer lag cannot be simulated.
pub(super) const NO_SUBSCRIPTION_NOTE: &str = "These services scale on consumer lag but consume no simulated topic, so their autoscalers are left out; subscribe each to a broker's topic and set `autoscale.lag`";

/// Words in the names of metrics that count waiting messages.
const BACKLOG_WORDS: [&str; 5] = ["lag", "backlog", "undelivered", "queue", "kafka"];

/// Words in the names of metrics that are times or rates.
const NON_BACKLOG_WORDS: [&str; 8] =
    ["seconds", "second", "ms", "age", "time", "latency", "rate", "bytes"];

/// The values that `autoscale.lag` accepts.
const VALID_LAG_RANGE: std::ops::RangeInclusive<u32> = 1..=1_000_000_000;

/// KEDA's backlog triggers, as `(trigger type, key of the target value, default target)`.
const BACKLOG_TRIGGERS: [(&str, &str, Option<u32>); 8] = [
    ("kafka", "lagThreshold", Some(10)),
    ("apache-kafka", "lagThreshold", Some(10)),
    ("nats-jetstream", "lagThreshold", Some(10)),
    ("aws-sqs-queue", "queueLength", Some(5)),
    ("azure-queue", "queueLength", Some(5)),
    ("azure-servicebus", "messageCount", Some(5)),
    ("rabbitmq", "value", None),
    ("rabbitmq", "queueLength", None),
];

/// The target lag per replica, if the metric is a backlog with an average-value target.
pub(super) fn target_per_replica(metric: &Value) -> Option<u32> {
    let metric_source = metric.get("external").unwrap_or(&metric["object"]);
    let name = scalar_text(&metric_source["metric"]["name"])
        .or_else(|| scalar_text(&metric_source["metricName"]))?;
    let name_has_any = |words: &[&str]| {
        name.split(|c: char| !c.is_alphanumeric()).any(|word| words.contains(&word))
    };
    let value = scalar_text(
        metric_source.get("targetAverageValue").unwrap_or(&metric_source["target"]["averageValue"]),
    )?;
    let lag = value.replace('k', "000").parse().ok()?;
    (VALID_LAG_RANGE.contains(&lag)
        && name_has_any(&BACKLOG_WORDS)
        && !name_has_any(&NON_BACKLOG_WORDS))
    .then_some(lag)
}

/// The Horizontal Pod Autoscaler that KEDA creates for a `ScaledObject`.
pub(super) fn scaled_object_to_hpa(scaled_object: &Value, notes: &mut Notes) -> Value {
    let spec = &scaled_object["spec"];
    if whole_number(&spec["minReplicaCount"]).unwrap_or(0) == 0 {
        notes.add_to_list(
            "Scaling to zero is not modelled, so at least one replica runs for these ScaledObjects",
            &resource_name(scaled_object).name,
        );
    }
    let kind = spec["scaleTargetRef"]["kind"].as_str().unwrap_or("Deployment");
    json!({
        "metadata": scaled_object["metadata"],
        "spec": {
            "scaleTargetRef": { "kind": kind, "name": spec["scaleTargetRef"]["name"] },
            "minReplicas": spec["minReplicaCount"],
            "maxReplicas": whole_number(&spec["maxReplicaCount"]).unwrap_or(100),
            "behavior": spec["advanced"]["horizontalPodAutoscalerConfig"]["behavior"],
            "metrics": list_items(&spec["triggers"]).iter().map(trigger_to_metric).collect::<Value>(),
        },
    })
}

fn trigger_to_metric(trigger: &Value) -> Value {
    let settings = &trigger["metadata"];
    let metric_type = trigger.get("metricType").unwrap_or(&settings["type"]);
    if trigger["type"] == "cpu" {
        let key = if metric_type == "AverageValue" { "averageValue" } else { "averageUtilization" };
        return json!({ "resource": { "name": "cpu", "container": settings["containerName"], "target": { key: settings["value"] } } });
    }
    let mut matching_triggers =
        BACKLOG_TRIGGERS.iter().filter(|(name, ..)| trigger["type"] == *name);
    let lag = matching_triggers
        .find_map(|(_, key, default)| settings.get(key).map_or(*default, whole_number));
    let is_average_length =
        metric_type != "Value" && settings.get("mode").is_none_or(|mode| mode == "QueueLength");
    json!({ "external": { "metricName": "lag", "targetAverageValue": lag.filter(|_| is_average_length) } })
}
