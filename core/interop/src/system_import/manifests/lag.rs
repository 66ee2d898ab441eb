//! Autoscaling on consumer lag: external metrics of a Horizontal Pod Autoscaler, and KEDA's `ScaledObject`.

use serde_json::{Value, json};

use super::images::Role;
use super::kubernetes::identity;
use super::system::{Notes, System, WorkloadId, items, text, whole_number};

/// Introduces the services whose lag cannot be measured.
pub(super) const NO_SUBSCRIPTION: &str = "These services scale on consumer lag but consume no simulated topic, so their autoscalers are left out; subscribe each to a broker's topic and set `autoscale.lag`";

/// Words in the names of metrics that count waiting messages.
const BACKLOG_WORDS: [&str; 5] = ["lag", "backlog", "undelivered", "queue", "kafka"];

/// Words in the names of metrics that are times or rates.
const OTHER_WORDS: [&str; 8] = [
    "seconds", "second", "ms", "age", "time", "latency", "rate", "bytes",
];

/// The values that `autoscale.lag` accepts.
const THRESHOLDS: std::ops::RangeInclusive<u32> = 1..=1_000_000_000;

/// KEDA's triggers on a backlog, each with the key of its target and that key's default.
const TRIGGERS: [(&str, &str, Option<u32>); 8] = [
    ("kafka", "lagThreshold", Some(10)),
    ("apache-kafka", "lagThreshold", Some(10)),
    ("nats-jetstream", "lagThreshold", Some(10)),
    ("aws-sqs-queue", "queueLength", Some(5)),
    ("azure-queue", "queueLength", Some(5)),
    ("azure-servicebus", "messageCount", Some(5)),
    ("rabbitmq", "value", None),
    ("rabbitmq", "queueLength", None),
];

/// The target lag per replica, if the metric is an average of a backlog.
pub(super) fn target(metric: &Value) -> Option<u32> {
    let external = metric.get("external").unwrap_or(&metric["object"]);
    let name = text(&external["metric"]["name"]).or_else(|| text(&external["metricName"]))?;
    let has = |words: &[&str]| {
        name.split(|c: char| !c.is_alphanumeric())
            .any(|word| words.contains(&word))
    };
    let value = text(
        external
            .get("targetAverageValue")
            .unwrap_or(&external["target"]["averageValue"]),
    )?;
    let lag = value.replace('k', "000").parse().ok()?;
    (THRESHOLDS.contains(&lag) && has(&BACKLOG_WORDS) && !has(&OTHER_WORDS)).then_some(lag)
}

/// The Horizontal Pod Autoscaler that KEDA creates for a `ScaledObject`.
pub(super) fn autoscaler(scaled: &Value, notes: &mut Notes) -> Value {
    let spec = &scaled["spec"];
    if whole_number(&spec["minReplicaCount"]).unwrap_or(0) == 0 {
        notes.list(
            "Scaling to zero is not modelled, so at least one replica runs for these ScaledObjects",
            &identity(scaled).name,
        );
    }
    let kind = spec["scaleTargetRef"]["kind"]
        .as_str()
        .unwrap_or("Deployment");
    json!({
        "metadata": scaled["metadata"],
        "spec": {
            "scaleTargetRef": { "kind": kind, "name": spec["scaleTargetRef"]["name"] },
            "minReplicas": spec["minReplicaCount"],
            "maxReplicas": whole_number(&spec["maxReplicaCount"]).unwrap_or(100),
            "behavior": spec["advanced"]["horizontalPodAutoscalerConfig"]["behavior"],
            "metrics": items(&spec["triggers"]).iter().map(metric).collect::<Value>(),
        },
    })
}

fn metric(trigger: &Value) -> Value {
    let settings = &trigger["metadata"];
    let metric_type = trigger.get("metricType").unwrap_or(&settings["type"]);
    if trigger["type"] == "cpu" {
        let key = if metric_type == "AverageValue" {
            "averageValue"
        } else {
            "averageUtilization"
        };
        return json!({ "resource": { "name": "cpu", "container": settings["containerName"], "target": { key: settings["value"] } } });
    }
    let mut known = TRIGGERS
        .iter()
        .filter(|(name, ..)| trigger["type"] == *name);
    let lag = known.find_map(|(_, key, default)| settings.get(key).map_or(*default, whole_number));
    let is_average_length = metric_type != "Value"
        && settings
            .get("mode")
            .is_none_or(|mode| mode == "QueueLength");
    json!({ "external": { "metricName": "lag", "targetAverageValue": lag.filter(|_| is_average_length) } })
}

impl System {
    /// The broker that a workload with a lag target consumes from: one that it has the address of, or else the only one.
    pub(super) fn consumed_broker(&self, id: WorkloadId) -> Option<WorkloadId> {
        let workload =
            Some(&self.workloads[id]).filter(|workload| workload.role == Role::Service)?;
        workload.settings.get("autoscale")?.get("lag")?;
        let is_broker = |id: &WorkloadId| self.workloads[*id].role == Role::Broker;
        let addressed = self.edges.iter().filter(|(from, _)| *from == id);
        let mut addressed =
            addressed.flat_map(|(_, to)| self.services[*to].workloads.iter().copied());
        let mut brokers = (0..self.workloads.len()).filter(is_broker);
        addressed
            .find(is_broker)
            .or(brokers.next().filter(|_| brokers.next().is_none()))
    }
}
