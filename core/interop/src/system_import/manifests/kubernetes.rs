//! Converts Kubernetes resources into workloads and Services.

use std::collections::BTreeMap;

use serde_json::Value;

use super::system::{
    DeclaredSystem, NamespacedName, Service, Workload, WorkloadId, list_items, printable,
    scalar_entries, whole_number,
};
use super::{autoscaler, keys, lag, pod};

const WORKLOAD_KINDS: &[&str] = &[
    "Deployment",
    "StatefulSet",
    "DaemonSet",
    "Rollout",
    "ReplicaSet",
    "ReplicationController",
    "DeploymentConfig",
    "Pod",
];

/// Kinds that do not affect requests, or that are read on demand.
#[rustfmt::skip]
const PASSIVE_KINDS: &[&str] = &[
    "Namespace", "ConfigMap", "Secret", "ServiceAccount", "Role", "RoleBinding", "ClusterRole", "ClusterRoleBinding", "PersistentVolume",
    "PersistentVolumeClaim", "StorageClass", "CustomResourceDefinition", "Gateway", "Ingress", "Endpoints", "EndpointSlice", "LimitRange",
];

const POD_NAME_LABEL: &str = "statefulset.kubernetes.io/pod-name";
const POD_INDEX_LABEL: &str = "apps.kubernetes.io/pod-index";

pub(super) fn kind(resource: &Value) -> &str {
    resource["kind"].as_str().unwrap_or_default()
}

fn has_kind(resource: &Value, kinds: &[&str]) -> bool {
    kinds.contains(&kind(resource))
}

pub(super) fn resource_name(resource: &Value) -> NamespacedName {
    let field = |key: &str| resource["metadata"][key].as_str().map(printable);
    NamespacedName {
        name: field("name").unwrap_or_else(|| "unnamed".to_owned()),
        namespace: field("namespace"),
    }
}

/// Finds the resource with the given kind and name in the namespace of `referrer`.
pub(super) fn find_resource<'a>(
    manifests: &[&'a Value],
    target_kind: &str,
    name: &Value,
    referrer: &NamespacedName,
) -> Option<&'a Value> {
    manifests.iter().copied().find(|resource| {
        kind(resource) == target_kind
            && resource["metadata"]["name"] == *name
            && resource_name(resource).may_be_in_namespace(referrer.namespace.as_deref())
    })
}

pub(super) fn add_resources(resources: &[Value], system: &mut DeclaredSystem) {
    let (hooks, manifests): (Vec<_>, Vec<_>) = deduplicate(resources, system)
        .into_iter()
        .partition(|resource| is_transient_hook(resource));
    for hook in hooks {
        let introduction = "These Helm tests and hooks are not part of the running system, so they are not imported";
        system.notes.add_to_list(introduction, &resource_name(hook).name);
    }
    let mut services = Vec::new();
    let mut autoscalers = Vec::new();
    let mut specs = BTreeMap::new();
    let rollouts = manifests.iter().filter(|resource| kind(resource) == "Rollout");
    let templates: Vec<_> =
        rollouts.filter_map(|rollout| referenced_deployment(&manifests, rollout)).collect();
    for resource in manifests.iter().copied() {
        let api_version = resource["apiVersion"].as_str().unwrap_or_default();
        report_unread_keys(resource, system);
        if has_kind(resource, WORKLOAD_KINDS) {
            // `kubectl get` output also lists the ReplicaSets and Pods that each Deployment owns; skip those.
            let is_owned = has_kind(resource, &["Pod", "ReplicaSet", "ReplicationController"])
                && !list_items(&resource["metadata"]["ownerReferences"]).is_empty();
            if !is_owned && !templates.contains(&resource) {
                specs.extend(
                    add_workload(resource, &manifests, system).zip(Some(&resource["spec"])),
                );
            }
        } else if kind(resource) == "Service" && api_version == "v1" {
            services.push(resource);
        } else if kind(resource) == "HorizontalPodAutoscaler" {
            // `kubectl get` output also lists the autoscaler that KEDA creates for each ScaledObject; skip it.
            let owner = &resource["metadata"]["ownerReferences"][0]["name"];
            if find_resource(&manifests, "ScaledObject", owner, &resource_name(resource)).is_none()
            {
                autoscalers.push(resource.clone());
            }
        } else if kind(resource) == "ScaledObject" {
            autoscalers.push(lag::scaled_object_to_hpa(resource, &mut system.notes));
        } else if has_kind(resource, &["VirtualService", "DestinationRule"])
            && api_version.contains("istio.io")
        {
            system.istio_resources.push(resource.clone());
        } else if kind(resource).is_empty() {
            let name = resource_name(resource).name;
            system.notes.add_mistake(&format!(
                "the resource {name} lacks `kind` or `apiVersion`, so it is not imported"
            ));
        } else if !has_kind(resource, PASSIVE_KINDS) {
            let name = printable(kind(resource));
            system.notes.add_to_list("Resources of these kinds are not modelled", &name);
        }
    }
    autoscaler::apply_autoscalers(&autoscalers, system);
    for service in services {
        add_service(service, &manifests, system);
    }
    // A strategy's percentages refer to the number of replicas, which an autoscaler may have changed.
    for (id, spec) in specs {
        pod::read_strategy(spec, &mut system.workloads[id], &mut system.notes);
    }
}

/// Names the unknown keys of a resource other than a workload.
fn report_unread_keys(resource: &Value, system: &mut DeclaredSystem) {
    let name = resource_name(resource).name;
    let keys = match kind(resource) {
        "Service" if resource["apiVersion"] == "v1" => keys::SERVICE,
        "Ingress" => keys::INGRESS,
        "HorizontalPodAutoscaler" => keys::AUTOSCALER,
        "ScaledObject" => keys::SCALED_OBJECT,
        _ => return,
    };
    keys.report_others(resource, &name, &mut system.notes);
    // The clients of a headless Service choose a pod themselves.
    if resource["spec"]["clusterIP"] == "None" {
        system.notes.add_unread_key("clusterIP: None".to_owned(), &name);
    }
}

/// True for a resource of `helm test`, and for a pod that Helm runs to completion.
fn is_transient_hook(resource: &Value) -> bool {
    let hooks = resource["metadata"]["annotations"]["helm.sh/hook"].as_str();
    hooks.is_some_and(|hooks| {
        kind(resource) == "Pod" || hooks.split(',').all(|hook| hook.trim().starts_with("test"))
    })
}

/// Keeps only the last definition of each resource, as `kubectl apply` does.
fn deduplicate<'a>(resources: &'a [Value], system: &mut DeclaredSystem) -> Vec<&'a Value> {
    let mut latest_versions = Vec::new();
    let mut indices = BTreeMap::new();
    for resource in resources {
        let kind = kind(resource);
        let id = resource_name(resource);
        let index = *indices.entry((kind, id.clone())).or_insert(latest_versions.len());
        if index == latest_versions.len() {
            latest_versions.push(resource);
            continue;
        }
        latest_versions[index] = resource;
        if kind == "ConfigMap" || id.name != "unnamed" && !has_kind(resource, PASSIVE_KINDS) {
            let kind = printable(kind);
            let name = id.name;
            let sentence = format!("{kind} {name} is defined twice; the last definition is used");
            system.notes.add_mistake(&sentence);
        }
    }
    latest_versions
}

/// The Deployment from which an Argo Rollout takes its pod template.
fn referenced_deployment<'a>(manifests: &[&'a Value], rollout: &Value) -> Option<&'a Value> {
    let name = rollout["spec"]["workloadRef"].get("name")?;
    find_resource(manifests, "Deployment", name, &resource_name(rollout))
}

fn add_workload(
    resource: &Value,
    manifests: &[&Value],
    system: &mut DeclaredSystem,
) -> Option<WorkloadId> {
    let id = resource_name(resource);
    let kind = kind(resource);
    let spec = &resource["spec"];
    let template = match kind {
        "Pod" => resource,
        _ => &referenced_deployment(manifests, resource).unwrap_or(resource)["spec"]["template"],
    };
    let name = id.name.clone();
    if list_items(&template["spec"]["containers"]).is_empty() {
        system
            .notes
            .add_mistake(&format!("{kind} {name} has no containers, so it is not imported"));
        return None;
    }
    let mut replicas = whole_number(&spec["replicas"]);
    if replicas.is_none() && !spec["replicas"].is_null() {
        system
            .notes
            .add_mistake(&format!("`spec.replicas` of {kind} {name} is not a whole number"));
    }
    if kind == "DaemonSet" {
        replicas = whole_number(&resource["status"]["desiredNumberScheduled"]);
        if replicas.is_none() {
            let introduction = "The replica count of these DaemonSets is assumed, because they run one pod per host and the number of hosts is unknown";
            system.notes.add_to_list(introduction, &name);
        }
    }
    let mut workload = Workload {
        id,
        kind: kind.to_owned(),
        replicas,
        first_ordinal: whole_number(&spec["ordinals"]["start"]).unwrap_or(0),
        labels: scalar_entries(&template["metadata"]["labels"]),
        ..Workload::default()
    };
    pod::read_spec(&template["spec"], manifests, &mut workload, &mut system.notes);
    if workload.role.is_simulated() {
        keys::POD.report_others(template, &name, &mut system.notes);
        if kind != "Pod" {
            keys::CONTROLLER.report_others(resource, &name, &mut system.notes);
        }
    }
    system.workloads.push(workload);
    Some(system.workloads.len() - 1)
}

fn add_service(resource: &Value, manifests: &[&Value], system: &mut DeclaredSystem) {
    let id = resource_name(resource);
    let spec = &resource["spec"];
    let selector = scalar_entries(&spec["selector"]);
    let is_selected = |workload: &Workload| {
        !selector.is_empty()
            && workload.id.may_be_in_namespace(id.namespace.as_deref())
            && (selector.iter()).all(|(key, value)| has_label(workload, key, value))
    };
    let workloads = (0..system.workloads.len()).filter(|id| is_selected(&system.workloads[*id]));
    let workloads: Vec<_> = workloads.collect();
    if selector.is_empty() {
        let introduction = "These Services have no selector, so their endpoints are not modelled";
        system.notes.add_to_list(introduction, &id.name);
    } else if workloads.is_empty() {
        let sentence = format!("Service {} selects no workload in these files", id.name);
        system.notes.add_mistake(&sentence);
    } else if selector.contains_key(POD_NAME_LABEL) || selector.contains_key(POD_INDEX_LABEL) {
        let introduction = "These Services select one pod of a StatefulSet, but simulated calls reach all of its pods";
        system.notes.add_to_list(introduction, &id.name);
    }
    let is_gateway = |resource: &&&Value| {
        has_kind(resource, &["Ingress", "HTTPRoute"]) || resource["spec"]["gateways"].is_array()
    };
    let is_routed =
        (manifests.iter().filter(is_gateway)).any(|gateway| mentions(&gateway["spec"], &id.name));
    system.services.push(Service {
        is_exposed: is_routed || spec["type"] == "LoadBalancer" || spec["type"] == "NodePort",
        id,
        aliases: Vec::new(),
        workloads,
    });
}

/// Whether a pod of a workload may have a label, from its template or from its controller.
fn has_label(workload: &Workload, key: &str, value: &str) -> bool {
    if let Some(label) = workload.labels.get(key) {
        return label == value;
    }
    let is_ordinal = |text: &str| {
        let index = text
            .parse::<u32>()
            .ok()
            .and_then(|ordinal| ordinal.checked_sub(workload.first_ordinal));
        index.is_some_and(|index| {
            index < workload.autoscale_bounds().map_or(workload.initial_replicas(), |(_, max)| max)
        })
    };
    match (workload.kind.as_str(), key) {
        ("StatefulSet", POD_NAME_LABEL) => value
            .rsplit_once('-')
            .is_some_and(|(name, ordinal)| name == workload.id.name && is_ordinal(ordinal)),
        ("StatefulSet", POD_INDEX_LABEL) => is_ordinal(value),
        ("DeploymentConfig", "deploymentconfig") => value == workload.id.name,
        ("StatefulSet" | "DaemonSet", "controller-revision-hash")
        | ("Deployment", "pod-template-hash")
        | ("Rollout", "rollouts-pod-template-hash") => true,
        _ => false,
    }
}

fn mentions(value: &Value, name: &str) -> bool {
    match value {
        Value::Array(items) => items.iter().any(|item| mentions(item, name)),
        Value::Object(map) => map.values().any(|item| mentions(item, name)),
        _ => value == name,
    }
}
