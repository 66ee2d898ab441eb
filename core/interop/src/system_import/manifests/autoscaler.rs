//! Horizontal Pod Autoscalers, in the versions v1, v2beta1, v2beta2 and v2.

use std::collections::BTreeMap;

use serde_json::{Value, json};

use super::kubernetes::resource_name;
use super::lag;
use super::pod::parse_cores;
use super::system::{DeclaredSystem, Notes, Workload, list_items, printable, whole_number};

pub(super) fn apply_autoscalers(autoscalers: &[Value], system: &mut DeclaredSystem) {
    let mut by_target = BTreeMap::<_, Vec<_>>::new();
    for autoscaler in autoscalers {
        let id = resource_name(autoscaler);
        let target = &autoscaler["spec"]["scaleTargetRef"];
        let field = |key: &str| printable(target[key].as_str().unwrap_or_default());
        let kind = field("kind");
        let name = field("name");
        let is_target = |workload: &Workload| {
            workload.id.name == name
                && workload.kind == kind
                && workload.id.may_be_in_namespace(id.namespace.as_deref())
        };
        match system.workloads.iter().position(is_target) {
            Some(workload) => {
                by_target.entry(workload).or_default().push((id.name, &autoscaler["spec"]));
            }
            None => system.notes.add_mistake(&format!(
                "autoscaler {} targets {kind} {name}, which does not exist in these files",
                id.name
            )),
        }
    }
    for (workload, target_autoscalers) in by_target {
        let workload = &mut system.workloads[workload];
        if let [(name, spec)] = &target_autoscalers[..] {
            apply_autoscaler(name, spec, workload, &mut system.notes);
            continue;
        }
        let names: Vec<_> = target_autoscalers.iter().map(|(name, _)| name.as_str()).collect();
        system.notes.add_mistake(&format!(
            "the autoscalers {} share the target {}; they conflict, so none is simulated",
            names.join(" and "),
            workload.id.name
        ));
    }
}

fn apply_autoscaler(name: &str, spec: &Value, workload: &mut Workload, notes: &mut Notes) {
    let min = whole_number(&spec["minReplicas"]).unwrap_or(1).max(1);
    let Some(max) = whole_number(&spec["maxReplicas"]).filter(|max| *max >= min) else {
        return notes.add_mistake(&format!(
            "autoscaler {name} needs a maxReplicas of at least {min}, so it is not imported"
        ));
    };
    let Some((key, target)) = read_scaling_target(name, spec, workload, notes) else {
        // An autoscaler enforces its bounds even without a metric.
        if workload.replicas != Some(0) {
            workload.enforced_replicas = Some(workload.initial_replicas().clamp(min, max));
        }
        return;
    };
    let mut autoscale = json!({ "min": min, "max": max, key: target });
    if spec["behavior"].is_object() {
        let [up, down] = ["scaleUp", "scaleDown"]
            .map(|key| read_scaling_limits(&spec["behavior"][key], name, notes));
        autoscale["behavior"] = json!({ "up": up, "down": down });
    }
    workload.settings.insert("autoscale", autoscale);
}

/// Returns the autoscaler's target as a key and value of `autoscale`. If several metrics have the same kind, the lowest target wins.
fn read_scaling_target(
    name: &str,
    spec: &Value,
    workload: &mut Workload,
    notes: &mut Notes,
) -> Option<(&'static str, Value)> {
    let metrics = list_items(&spec["metrics"]);
    let resources =
        metrics.iter().map(|metric| metric.get("containerResource").unwrap_or(&metric["resource"]));
    let mut cpu_metrics: Vec<_> = resources.filter(|metric| metric["name"] == "cpu").collect();
    let lag_targets: Vec<_> = metrics.iter().filter_map(lag::target_per_replica).collect();
    if metrics.is_empty() {
        cpu_metrics.push(&Value::Null);
    } else if cpu_metrics.len().max(lag_targets.len()) < metrics.len() {
        notes.add_to_list("Only CPU metrics, or else consumer lag, are simulated, so the other metrics of these autoscalers are ignored", name);
    }
    let percents = cpu_metrics
        .into_iter()
        .filter_map(|metric| cpu_target(name, spec, metric, workload, notes));
    match percents.reduce(f64::min) {
        Some(percent) => Some(("target", json!(format!("{percent}%")))),
        None => Some(("lag", json!(lag_targets.iter().min()?))),
    }
}

/// The target of a CPU metric, as a percentage of the main container's request. Other containers count as idle.
fn cpu_target(
    name: &str,
    spec: &Value,
    metric: &Value,
    workload: &mut Workload,
    notes: &mut Notes,
) -> Option<f64> {
    let requests = &workload.cpu_requests;
    let target = &workload.id.name;
    let mut measured_request = requests.pod_total;
    if let Some(container) = metric["container"].as_str() {
        let Some((_, request)) =
            requests.containers.iter().find(|(candidate, _)| candidate == container)
        else {
            let container = printable(container);
            notes.add_mistake(&format!(
                "autoscaler {name} cannot scale, because {target} has no container {container}"
            ));
            return None;
        };
        if container != requests.main {
            notes.add_to_list("Sidecars are not simulated, so the metrics that name a sidecar are ignored in these autoscalers", name);
            return None;
        }
        measured_request = *request;
    }
    let absolute_target = parse_cores(&metric["target"]["averageValue"])
        .or_else(|| parse_cores(&metric["targetAverageValue"]));
    let utilization_fields = [
        &metric["target"]["averageUtilization"],
        &metric["targetAverageUtilization"],
        &spec["targetCPUUtilizationPercentage"],
    ];
    let percent = f64::from(utilization_fields.into_iter().find_map(whole_number).unwrap_or(80));
    let relative_target =
        measured_request.filter(|request| *request > 0.0).map(|request| request * percent / 100.0);
    let Some(usage) = absolute_target.or(relative_target) else {
        notes.add_mistake(&format!(
            "autoscaler {name} cannot scale, because a container of {target} has no CPU request"
        ));
        return None;
    };
    // If the workload has no CPU settings, use the target usage as its CPU request, which makes the target 100 %.
    let cpu = workload.settings.entry("cpu").or_insert_with(|| json!({ "request": usage }));
    let request = cpu["request"].as_f64().or(cpu["limit"].as_f64())?;
    if absolute_target.is_none() && measured_request > Some(request) {
        notes.add_to_list("Kubernetes measures utilisation against the CPU requests of all containers. Sidecars are assumed to be idle, so the target is converted to a higher percentage of the main container's request for these autoscalers", name);
    }
    Some((100.0 * usage / request).round())
}

/// Converts the `scaleUp` or `scaleDown` rules of an autoscaler.
fn read_scaling_limits(rules: &Value, name: &str, notes: &mut Notes) -> Value {
    let mut limits = json!({});
    if let Some(window) = whole_number(&rules["stabilizationWindowSeconds"]) {
        limits["window"] = json!(format!("{window}s"));
    }
    if let Some(select) = rules["selectPolicy"].as_str() {
        limits["select"] = json!(select.to_ascii_lowercase());
    }
    if let Some(tolerance) = parse_cores(&rules["tolerance"]) {
        limits["tolerance"] = json!(format!("{}%", (tolerance * 1e4).round() / 100.0));
    }
    for policy in list_items(&rules["policies"]) {
        let count = whole_number(&policy["value"]).unwrap_or(0);
        let period = json!(format!("{}s", whole_number(&policy["periodSeconds"]).unwrap_or(15)));
        let (field, value) = if policy["type"] == "Pods" {
            ("pods", json!(count))
        } else {
            ("percent", json!(format!("{count}%")))
        };
        if limits.get(field).is_some()
            || limits.get("period").is_some_and(|existing| *existing != period)
        {
            let introduction = "An autoscaler's `scaleUp` and `scaleDown` each support one Pods and one Percent policy with the same `periodSeconds`, so other policies are ignored for";
            notes.add_to_list(introduction, name);
        } else {
            limits[field] = value;
            limits["period"] = period;
        }
    }
    limits
}
