//! Converts a pod template and an update strategy into the settings of a service.

use serde_json::{Value, json};

use super::duties::Duty;
use super::environment::Environment;
use super::kubernetes::find_resource;
use super::system::{Notes, Workload, list_items, scalar_entries, scalar_text, whole_number};
use super::{images, resources};

/// A CPU quantity such as `250m` or `0.5`, in cores.
pub(super) fn parse_cores(quantity: &Value) -> Option<f64> {
    let quantity = scalar_text(quantity)?;
    let (number, per_core) =
        (quantity.strip_suffix('m')).map_or((quantity.as_str(), 1.0), |number| (number, 1000.0));
    let cores = number.trim().parse::<f64>().ok()? / per_core;
    cores.is_finite().then_some(cores)
}

/// Sets a workload's CPU request and limit. A quantity of 0 counts as unset.
pub(super) fn set_cpu(request: &Value, limit: &Value, workload: &mut Workload, notes: &mut Notes) {
    for (field, quantity) in [("request", request), ("limit", limit)] {
        match parse_cores(quantity) {
            Some(cores) if cores > 0.0 => {
                workload.settings.entry("cpu").or_default()[field] = json!(cores);
            }
            None if !quantity.is_null() => notes.add_mistake(&format!(
                "the CPU {field} of {} is not a quantity such as 0.5, so it is ignored",
                workload.id.name
            )),
            _ => {}
        }
    }
}

/// Reads a pod's `spec`, which must have at least one container. Only the main container is modelled.
pub(super) fn read_spec(
    pod: &Value,
    manifests: &[&Value],
    workload: &mut Workload,
    notes: &mut Notes,
) {
    let containers = list_items(&pod["containers"]);
    let name = workload.id.name.clone();
    let field = |container: &Value, key: &str| scalar_text(&container[key]).unwrap_or_default();
    let is_main = |container: &&Value| {
        !images::is_sidecar(&field(container, "image"), &field(container, "name"))
    };
    let same_name_container = containers.iter().find(|container| container["name"] == name);
    let main_container =
        same_name_container.or_else(|| containers.iter().find(is_main)).unwrap_or(&containers[0]);
    workload.classify(
        &field(main_container, "image"),
        [&main_container["command"], &main_container["args"]],
    );
    resources::read_cpu_resources(pod, main_container, manifests, workload, notes);
    if pod["topologySpreadConstraints"].is_array() || pod["affinity"]["podAntiAffinity"].is_object()
    {
        notes.add_to_list("Topology spread constraints and pod anti-affinity are not modelled, so all pods run in one zone for", &name);
    }
    for container in containers {
        let environment = Environment::of(container, manifests, workload);
        for (key, value) in &environment.0 {
            workload.collect_addresses(key, value);
        }
        let words = list_items(&container["command"]).iter().chain(list_items(&container["args"]));
        let words = words.filter_map(scalar_text).map(|word| environment.expand(&word));
        workload.collect_addresses("", &words.collect::<Vec<_>>().join(" "));
    }
    if workload.duty == Duty::Proxy {
        read_routes(pod, manifests, workload);
    }
    for (field, key) in [
        ("startup", "startupProbe"),
        ("readiness", "readinessProbe"),
        ("liveness", "livenessProbe"),
    ] {
        if main_container[key].is_object() {
            workload
                .settings
                .insert(field, convert_probe(&main_container[key], field == "startup"));
            notes.add_to_list("Manifests do not state how long a pod takes to boot or to answer a probe, so these times are assumed for", &name);
        }
    }
    // Disable the startup probe explicitly, so that setting a boot time later does not enable one.
    workload.settings.entry("startup").or_insert_with(|| json!({ "takes": "0s", "probe": false }));
    workload.settings.insert("remove_exited", json!(true));
    let shutdown = read_shutdown(pod, main_container, &name, notes);
    workload.settings.insert("shutdown", shutdown);
}

/// Converts a pod's termination grace period and `preStop` hook to `shutdown` settings.
fn read_shutdown(pod: &Value, main_container: &Value, name: &str, notes: &mut Notes) -> Value {
    let grace_seconds = whole_number(&pod["terminationGracePeriodSeconds"]).unwrap_or(30);
    let mut shutdown = json!({ "grace": format!("{grace_seconds}s") });
    let hook = &main_container["lifecycle"]["preStop"];
    if let Some(delay) = pre_stop_delay(hook) {
        if delay > f64::from(grace_seconds) {
            notes.add_mistake(&format!("the preStop hook of {name} sleeps for {delay} s, but the pod is killed after {grace_seconds} s"));
        }
        shutdown["delay"] = json!(format!("{delay}s"));
    } else if !hook.is_null() {
        notes.add_to_list(
            "The preStop hooks of these workloads finish instantly in the simulation, because only a sleep that precedes any stop command or loop is supported",
            name,
        );
    }
    shutdown
}

/// Finds a proxy's backends in the `ConfigMap`s that its pod mounts.
fn read_routes(pod: &Value, manifests: &[&Value], workload: &mut Workload) {
    for name in list_items(&pod["volumes"]).iter().filter_map(|it| it["configMap"].get("name")) {
        let files = find_resource(manifests, "ConfigMap", name, &workload.id);
        for (_, file) in files.into_iter().flat_map(|map| scalar_entries(&map["data"])) {
            workload.collect_routes(&file);
        }
    }
}

/// Converts a Kubernetes probe. Omitted and zero fields are left unset, because the scenario has the same defaults.
fn convert_probe(spec: &Value, is_startup: bool) -> Value {
    let mut probe = json!({});
    for (field, key) in [
        ("delay", "initialDelaySeconds"),
        ("period", "periodSeconds"),
        ("timeout", "timeoutSeconds"),
        ("failures", "failureThreshold"),
        ("successes", "successThreshold"),
    ] {
        let is_applicable = !is_startup || !matches!(field, "timeout" | "successes");
        match whole_number(&spec[key]).filter(|number| is_applicable && *number > 0) {
            Some(seconds) if key.ends_with("Seconds") => {
                probe[field] = json!(format!("{seconds}s"));
            }
            Some(count) => probe[field] = json!(count),
            None => {}
        }
    }
    if !is_startup && (spec["tcpSocket"].is_object() || is_local_command(&spec["exec"])) {
        probe["check"] = json!("tcp");
    }
    probe
}

/// True for an `exec` probe that sends no request to the application, and so takes none of its threads.
fn is_local_command(exec: &Value) -> bool {
    const NETWORK_CLIENT_MARKERS: [&str; 6] =
        ["curl", "wget", "grpc", "fcgi", "http://", "https://"];
    let mut words = list_items(&exec["command"]).iter().filter_map(Value::as_str);
    exec.is_object()
        && !words.any(|word| NETWORK_CLIENT_MARKERS.iter().any(|client| word.contains(client)))
}

/// The seconds for which a hook sleeps while the application still accepts requests.
fn pre_stop_delay(hook: &Value) -> Option<f64> {
    const STOP_OR_LOOP_WORDS: [&str; 8] =
        ["kill", "pkill", "killall", "quit", "stop", "graceful-stop", "while", "until"];
    whole_number(&hook["sleep"]["seconds"]).map(f64::from).or_else(|| {
        let command: Vec<_> =
            list_items(&hook["exec"]["command"]).iter().filter_map(scalar_text).collect();
        let command = command.join(" ");
        let words = command.split([' ', ';', '&', '\n']).filter(|word| !word.is_empty());
        let words = words.filter_map(|word| word.rsplit('/').next());
        let mut words = words.take_while(|word| !STOP_OR_LOOP_WORDS.contains(word));
        words.find(|word| *word == "sleep")?;
        let time = words.next()?;
        let unit = if time.ends_with('m') { 60.0 } else { 1.0 };
        let count: f64 = time.trim_end_matches(['s', 'm']).parse().ok()?;
        (count >= 0.0).then_some(count * unit)
    })
}

/// Reads the update strategy in the `spec` of a workload.
pub(super) fn read_strategy(spec: &Value, workload: &mut Workload, notes: &mut Notes) {
    let strategy = spec.get("updateStrategy").unwrap_or(&spec["strategy"]);
    let name = &workload.id.name;
    let replicas = f64::from(workload.initial_replicas());
    let pod_count = |value: &Value, round: fn(f64) -> f64| {
        let percent = value.as_str().and_then(|text| text.strip_suffix('%')?.parse::<f64>().ok());
        whole_number(value).or(percent.map(|percent| round(replicas * percent / 100.0) as u32))
    };
    let limits = strategy.get("canary").unwrap_or(&strategy["rollingUpdate"]);
    let mut surge = pod_count(&limits["maxSurge"], f64::ceil);
    let round = if workload.kind == "DaemonSet" { f64::ceil } else { f64::floor };
    let mut unavailable = pod_count(&limits["maxUnavailable"], round);
    match workload.kind.as_str() {
        "Pod" | "ReplicaSet" | "ReplicationController" => return,
        _ if strategy["type"] == "OnDelete" => {
            return notes.add_to_list("The update strategy OnDelete is not modelled for", name);
        }
        "StatefulSet" | "DaemonSet" => {
            (surge, unavailable) = (surge.or(Some(0)), unavailable.or(Some(1)));
        }
        _ => {}
    }
    if surge == Some(0) && unavailable.map_or(replicas < 4.0, |count| count == 0) {
        if limits["maxUnavailable"] == 0 {
            notes.add_mistake(&format!("{name} has 0 for both maxSurge and maxUnavailable, which would block its rolling update; maxUnavailable is simulated as 1"));
        }
        unavailable = Some(1);
    }
    let mut rollout = json!({ "strategy": "rolling" });
    let steps = list_items(&limits["steps"]);
    if strategy["type"] == "Recreate" {
        rollout["strategy"] = json!("recreate");
    } else if strategy["blueGreen"].is_object() {
        rollout["strategy"] = json!("blue-green");
    } else {
        if let Some(weight) = steps.iter().find_map(|step| step["setWeight"].as_f64()) {
            let canary_replicas = (replicas * weight / 100.0).ceil().max(1.0) as u32;
            rollout = json!({ "strategy": "canary", "canary": canary_replicas });
        }
        for (field, count) in [("max_surge", surge), ("max_unavailable", unavailable)] {
            if let Some(count) = count {
                rollout[field] = json!(count);
            }
        }
    }
    if workload.settings.contains_key("autoscale") && surge != Some(0) {
        keep_percentages(limits, &mut rollout);
    }
    if workload.kind == "Rollout" {
        notes.add_to_list(
            "Only the first canary weight (`setWeight`) is imported from these Argo Rollouts; further steps, pauses and analyses are ignored",
            name,
        );
    }
    if whole_number(&spec["minReadySeconds"]).is_some_and(|seconds| seconds > 0) {
        notes.add_to_list("`minReadySeconds` is not modelled, so new pods count as available as soon as they are ready in", name);
    }
    if whole_number(&limits["partition"]).is_some_and(|partition| partition > 0) {
        notes.add_to_list("`rollingUpdate.partition` is not modelled, so a rolling update replaces every pod of these StatefulSets", name);
    }
    if matches!(workload.kind.as_str(), "StatefulSet" | "DaemonSet")
        && rollout.get("max_surge").is_some_and(|surge| *surge == 0)
    {
        rollout["wait_for_exit"] = json!(true);
    }
    workload.settings.insert("rollout", rollout);
}

/// Keeps `maxSurge` and `maxUnavailable` as percentages, because an autoscaler may change the replica count before the rollout.
fn keep_percentages(limits: &Value, rollout: &mut Value) {
    for (field, key) in [("max_surge", "maxSurge"), ("max_unavailable", "maxUnavailable")] {
        let is_percentage = limits[key].as_str().is_some_and(|text| text.ends_with('%'));
        if is_percentage && rollout.get(field).is_some() {
            rollout[field] = limits[key].clone();
        }
    }
}
