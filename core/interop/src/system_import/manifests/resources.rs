//! Computes the CPU requests and limits of a pod's containers, applying the defaults of the API server and of any `LimitRange`.

use serde_json::Value;

use super::kubernetes::{kind, resource_name};
use super::pod::{parse_cores, set_cpu};
use super::system::{Notes, Workload, list_items, scalar_text};

/// The CPU requests that an autoscaler measures utilisation against, in cores.
#[derive(Default, Debug)]
pub(super) struct CpuRequests {
    /// The name of the container that is simulated.
    pub(super) main: String,
    /// The running containers by name, sidecars included.
    pub(super) containers: Vec<(String, Option<f64>)>,
    /// The request of the whole pod; `None` if a container has none.
    pub(super) pod_total: Option<f64>,
}

/// Sets the CPU of a workload from its `main` container, and records the requests of all containers.
pub(super) fn read_cpu_resources(
    pod: &Value,
    main: &Value,
    manifests: &[&Value],
    workload: &mut Workload,
    notes: &mut Notes,
) {
    let namespace = workload.id.namespace.as_deref();
    let ranges = manifests.iter().filter(|resource| {
        kind(resource) == "LimitRange" && resource_name(resource).may_be_in_namespace(namespace)
    });
    let ranges = ranges.flat_map(|resource| list_items(&resource["spec"]["limits"]));
    let ranges: Vec<_> = ranges.filter(|range| range["type"] == "Container").collect();
    let [request, limit] = cpu_request_and_limit(main, &ranges);
    let [pod_request, pod_limit] = cpu_request_and_limit(pod, &[]);
    let request = if limit.is_null() { non_null_or(request, pod_request) } else { request };
    set_cpu(request, non_null_or(limit, pod_limit), workload, notes);
    let name = |container: &Value| scalar_text(&container["name"]).unwrap_or_default();
    let sidecars = list_items(&pod["initContainers"])
        .iter()
        .filter(|container| container["restartPolicy"] == "Always");
    let running_containers = list_items(&pod["containers"]).iter().chain(sidecars);
    let containers: Vec<_> = running_containers
        .map(|container| {
            let [request, limit] = cpu_request_and_limit(container, &ranges);
            (name(container), parse_cores(non_null_or(request, limit)))
        })
        .collect();
    if containers.len() > 1 {
        notes.add_to_list("Only the main container of these pods is modelled", &workload.id.name);
    }
    let sum: Option<f64> = containers.iter().map(|(_, request)| *request).sum();
    workload.cpu_requests =
        CpuRequests { main: name(main), pod_total: parse_cores(pod_request).or(sum), containers };
}

fn non_null_or<'a>(value: &'a Value, default: &'a Value) -> &'a Value {
    if value.is_null() { default } else { value }
}

/// Returns a container's CPU `[request, limit]`. `LimitRange` defaults do not apply if the container sets a limit, because its request then defaults
/// to that limit.
fn cpu_request_and_limit<'a>(container: &'a Value, ranges: &[&'a Value]) -> [&'a Value; 2] {
    let [request, limit] = ["requests", "limits"].map(|key| &container["resources"][key]["cpu"]);
    if !limit.is_null() {
        return [request, limit];
    }
    let default = |keys: &[&str]| {
        let quantity =
            ranges.iter().find_map(|range| keys.iter().find_map(|key| range[*key].get("cpu")));
        quantity.unwrap_or(&Value::Null)
    };
    [
        non_null_or(request, default(&["defaultRequest", "default", "max", "min"])),
        default(&["default", "max"]),
    ]
}
