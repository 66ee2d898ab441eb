//! Horizontal Pod Autoscalers, in the versions v1, v2beta1, v2beta2 and v2.

use std::collections::BTreeMap;

use serde_json::{Value, json};

use super::kubernetes::identity;
use super::pod::cores;
use super::system::{Notes, System, Workload, items, printable, whole};

pub(super) fn read(autoscalers: &[&Value], system: &mut System) {
    let mut by_target = BTreeMap::<_, Vec<_>>::new();
    for autoscaler in autoscalers {
        let (id, target) = (identity(autoscaler), &autoscaler["spec"]["scaleTargetRef"]);
        let field = |key: &str| printable(target[key].as_str().unwrap_or_default());
        let (kind, name) = (field("kind"), field("name"));
        let is_target = |one: &Workload| {
            one.id.name == name && one.kind == kind && one.id.is_in(id.namespace.as_deref())
        };
        match system.workloads.iter().position(is_target) {
            Some(workload) => by_target
                .entry(workload)
                .or_default()
                .push((id.name, &autoscaler["spec"])),
            None => system.notes.mistake(&format!(
                "autoscaler {} targets {kind} {name}, which does not exist in these files",
                id.name
            )),
        }
    }
    for (workload, own) in by_target {
        let workload = &mut system.workloads[workload];
        if let [(name, spec)] = &own[..] {
            apply(name, spec, workload, &mut system.notes);
            continue;
        }
        let names: Vec<_> = own.iter().map(|(name, _)| name.as_str()).collect();
        system.notes.mistake(&format!(
            "the autoscalers {} share the target {}; they conflict, so none is simulated",
            names.join(" and "),
            workload.id.name
        ));
    }
}

fn apply(name: &str, spec: &Value, workload: &mut Workload, notes: &mut Notes) {
    let min = whole(&spec["minReplicas"]).unwrap_or(1).max(1);
    let Some(max) = whole(&spec["maxReplicas"]).filter(|max| *max >= min) else {
        return notes.mistake(&format!(
            "autoscaler {name} needs a maxReplicas of at least {min}, so it is not imported"
        ));
    };
    let metrics = items(&spec["metrics"]).iter();
    let metrics = metrics.map(|metric| {
        metric
            .get("containerResource")
            .unwrap_or(&metric["resource"])
    });
    let (cpu, others): (Vec<_>, Vec<_>) = metrics.partition(|metric| metric["name"] == "cpu");
    if !others.is_empty() {
        notes.list(
            "Only CPU metrics are simulated, so the other metrics of these autoscalers are ignored",
            name,
        );
    }
    let metric = cpu.first().copied().unwrap_or(&Value::Null);
    let usage =
        cores(&metric["target"]["averageValue"]).or_else(|| cores(&metric["targetAverageValue"]));
    let request = (workload.settings.get("cpu"))
        .and_then(|cpu| cpu["request"].as_f64().or(cpu["limit"].as_f64()));
    let percent = match (usage, request) {
        _ if cpu.is_empty() && !others.is_empty() => None,
        (Some(usage), Some(request)) => Some((100.0 * usage / request).round()),
        (Some(usage), None) => {
            // Against a request of that size, the target is 100 %.
            workload.settings.insert("cpu", json!({ "request": usage }));
            Some(100.0)
        }
        (None, _) if workload.lacks_request => {
            let target = &workload.id.name;
            notes.mistake(&format!(
                "autoscaler {name} cannot scale, because a container of {target} has no CPU request"
            ));
            None
        }
        (None, _) => {
            let versions = [
                &metric["target"]["averageUtilization"],
                &metric["targetAverageUtilization"],
                &spec["targetCPUUtilizationPercentage"],
            ];
            Some(f64::from(
                versions.into_iter().find_map(whole).unwrap_or(80),
            ))
        }
    };
    let Some(percent) = percent else {
        // An autoscaler enforces its bounds even without a metric.
        if workload.replicas != Some(0) {
            workload.enforced = Some(workload.count().clamp(min, max));
        }
        return;
    };
    let mut autoscale = json!({ "min": min, "max": max, "target": format!("{percent}%") });
    if spec["behavior"].is_object() {
        let [up, down] =
            ["scaleUp", "scaleDown"].map(|key| limits(&spec["behavior"][key], name, notes));
        autoscale["behavior"] = json!({ "up": up, "down": down });
    }
    workload.settings.insert("autoscale", autoscale);
}

/// The rules for one direction.
fn limits(rules: &Value, name: &str, notes: &mut Notes) -> Value {
    let mut limits = json!({});
    if let Some(window) = whole(&rules["stabilizationWindowSeconds"]) {
        limits["window"] = json!(format!("{window}s"));
    }
    if let Some(select) = rules["selectPolicy"].as_str() {
        limits["select"] = json!(select.to_ascii_lowercase());
    }
    if let Some(tolerance) = cores(&rules["tolerance"]) {
        limits["tolerance"] = json!(format!("{}%", (tolerance * 1e4).round() / 100.0));
    }
    for policy in items(&rules["policies"]) {
        let count = whole(&policy["value"]).unwrap_or(0);
        let period = json!(format!(
            "{}s",
            whole(&policy["periodSeconds"]).unwrap_or(15)
        ));
        let (field, value) = if policy["type"] == "Pods" {
            ("pods", json!(count))
        } else {
            ("percent", json!(format!("{count}%")))
        };
        if limits.get(field).is_some() || limits.get("period").is_some_and(|first| *first != period)
        {
            let introduction = "An autoscaler's `scaleUp` and `scaleDown` each support one Pods and one Percent policy with the same `periodSeconds`, so other policies are ignored for";
            notes.list(introduction, name);
        } else {
            limits[field] = value;
            limits["period"] = period;
        }
    }
    limits
}
