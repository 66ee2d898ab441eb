//! Converts Docker Compose files into workloads and Services.

use serde_json::{Map, Value, json};

use super::cluster_options::arbiter_hosts;
use super::duties::Duty;
use super::system::{
    DeclaredSystem, NamespacedName, Notes, Service, Workload, list_items, printable,
    scalar_entries, scalar_text, whole_number,
};
use super::{keys, pod};

/// The kind of a workload that comes from a Compose file.
pub(super) const SERVICE_KIND: &str = "Compose service";

/// The lists to which a later file adds, instead of replacing them.
const MERGED_LISTS: [&str; 2] = ["links", "ports"];

/// Maximum number of services in a chain of `extends`.
const MAX_EXTENDS: usize = 32;

/// The services of a document, if it is a Compose file. The first version of the format has them at the top level.
pub(super) fn extract_services(document: &Value) -> Option<Value> {
    let mut services = document.get("services").unwrap_or(document).as_object()?.clone();
    let is_service =
        |service: &Value| service["image"].is_string() || service.get("build").is_some();
    let is_compose = match document.get("services") {
        Some(_) => services.values().all(|service| service.is_object() || service.is_null()),
        None => services.values().all(is_service),
    };
    for service in services.values_mut().filter(|_| is_compose) {
        for key in ["environment", "labels", "depends_on"] {
            if let Some(Value::Array(list)) = service.get(key) {
                service[key] = list_to_map(list, key == "depends_on");
            }
        }
    }
    (is_compose && !services.is_empty()).then(|| services.into())
}

/// Converts a list of `key=value`, or of names, to the map that Compose also accepts.
fn list_to_map(list: &[Value], has_names: bool) -> Value {
    let entry = |text: &str| match text.split_once('=') {
        Some((key, value)) => Some((key.to_owned(), json!(value))),
        None => has_names.then(|| (text.to_owned(), json!({}))),
    };
    list.iter().filter_map(Value::as_str).filter_map(entry).collect::<Map<_, _>>().into()
}

/// Overrides values as a later Compose file does.
pub(super) fn merge(base: &mut Value, overrides: Value) {
    match (base, overrides) {
        (Value::Object(base_map), Value::Object(override_map)) => {
            for (key, value) in override_map {
                let is_merged_list = MERGED_LISTS.contains(&key.as_str());
                match (base_map.entry(key).or_insert(Value::Null), value) {
                    (Value::Array(items), Value::Array(more)) if is_merged_list => {
                        items.extend(more);
                    }
                    (slot, value) => merge(slot, value),
                }
            }
        }
        (_, Value::Null) => {}
        (slot, replacement) => *slot = replacement,
    }
}

/// Removes the entries that `mask` marks with `true`. These are the entries that a later definition tags with `!override` or `!reset`.
pub(super) fn remove_masked(base: &mut Value, mask: &Value) {
    let (Some(base), Some(mask)) = (base.as_object_mut(), mask.as_object()) else {
        return;
    };
    for (key, child_mask) in mask {
        if child_mask.is_boolean() {
            base.remove(key);
        } else if let Some(value) = base.get_mut(key) {
            remove_masked(value, child_mask);
        }
    }
}

/// A service with the settings that it inherits through a chain of `extends`.
fn resolve_extends(
    name: &str,
    services: &Value,
    override_mask: &Value,
    notes: &mut Notes,
) -> Value {
    let base_of = |name: &str| {
        let extends = &services[name]["extends"];
        let base = extends.as_str().or(extends["service"].as_str());
        base.filter(|_| extends["file"].is_null())
    };
    let mut chain = vec![name];
    while let Some(next) = base_of(chain[chain.len() - 1]) {
        let problem = if services.get(next).is_none() {
            "a service that is not defined"
        } else if chain.contains(&next) {
            "a cycle of services"
        } else if chain.len() == MAX_EXTENDS {
            "too long a chain of services"
        } else {
            chain.push(next);
            continue;
        };
        notes.add_mistake(&format!("{} extends {problem}: {}", printable(name), printable(next)));
        break;
    }
    let mut service = Value::Null;
    for name in chain.into_iter().rev() {
        remove_masked(&mut service, &override_mask[name]);
        merge(&mut service, services[name].clone());
    }
    service
}

pub(super) fn add_services(services: &Value, override_mask: &Value, system: &mut DeclaredSystem) {
    for (name, _) in services.as_object().into_iter().flatten() {
        let mut service = resolve_extends(name, services, override_mask, &mut system.notes);
        interpolate_variables(&mut service, &mut system.notes);
        let workload = read_workload(&printable(name), &service, &mut system.notes);
        let networks = service["networks"].as_object().into_iter().flatten();
        let aliases = networks.flat_map(|(_, network)| list_items(&network["aliases"]));
        let aliases = aliases.chain([&service["container_name"], &service["hostname"]]);
        system.services.push(Service {
            id: workload.id.clone(),
            aliases: aliases.filter_map(scalar_text).collect(),
            workloads: vec![system.workloads.len()],
            is_exposed: !list_items(&service["ports"]).is_empty(),
        });
        system.workloads.push(workload);
    }
    let conditions = services.as_object().into_iter().flat_map(Map::values);
    let conditions = conditions.filter_map(|service| service["depends_on"].as_object()).flatten();
    for (name, _) in
        conditions.filter(|(_, it)| it["condition"] == "service_completed_successfully")
    {
        let one_off = system.workloads.iter_mut().find(|workload| workload.id.name == *name);
        if let Some(workload) = one_off {
            workload.duty = Duty::Auxiliary;
        }
    }
}

/// Reads the keys that say how a service is connected to the others.
fn read_connections(service: &Value, workload: &mut Workload) {
    let dependencies = service["depends_on"].as_object().into_iter().flat_map(Map::keys);
    workload.start_dependencies.extend(dependencies.cloned());
    for link in list_items(&service["links"]).iter().filter_map(Value::as_str) {
        let (name, alias) = link.split_once(':').unwrap_or((link, link));
        workload.start_dependencies.push(name.to_owned());
        workload.host_aliases.insert(alias.to_ascii_lowercase(), name.to_owned());
    }
    let mut labels = scalar_entries(&service["labels"]);
    labels.extend(scalar_entries(&service["deploy"]["labels"]));
    for label in list_items(&service["deploy"]["labels"]).iter().filter_map(Value::as_str) {
        labels.extend(label.split_once('=').map(|(key, value)| (key.into(), value.into())));
    }
    let has_route =
        labels.keys().any(|key| key.starts_with("traefik.") || key.starts_with("caddy"));
    workload.is_routed = has_route && labels.get("traefik.enable").is_none_or(|it| it != "false")
        || service["environment"].get("VIRTUAL_HOST").is_some();
    let build = &service["build"];
    let context = build.as_str().or(build["context"].as_str());
    let built_code = context.map(|context| format!("{context} {}", build["dockerfile"]));
    workload.code = workload.code.take().or(built_code);
}

fn read_workload(name: &str, service: &Value, notes: &mut Notes) -> Workload {
    let deploy = &service["deploy"];
    let mut workload = Workload {
        id: NamespacedName { name: name.to_owned(), namespace: None },
        kind: SERVICE_KIND.to_owned(),
        replicas: whole_number(&deploy["replicas"]).or_else(|| whole_number(&service["scale"])),
        ..Workload::default()
    };
    workload.classify(
        service["image"].as_str().unwrap_or_default(),
        [&service["entrypoint"], &service["command"]],
    );
    let resources = &deploy["resources"];
    // The quota and its period are microseconds.
    let period = whole_number(&service["cpu_period"]).filter(|period| *period > 0);
    let quota = whole_number(&service["cpu_quota"]);
    let quota = json!(quota.map(|quota| f64::from(quota) / f64::from(period.unwrap_or(100_000))));
    let limit = resources["limits"].get("cpus").or(service.get("cpus"));
    pod::set_cpu(&resources["reservations"]["cpus"], limit.unwrap_or(&quota), &mut workload, notes);
    for (key, value) in scalar_entries(&service["environment"]) {
        workload.collect_addresses(&key, &value);
    }
    let words = ["entrypoint", "command"].map(|key| &service[key]);
    let words = words.into_iter().flat_map(|words| list_items(words).iter().chain([words]));
    workload.collect_addresses("", &words.filter_map(scalar_text).collect::<Vec<_>>().join(" "));
    read_connections(service, &mut workload);
    let check = &service["healthcheck"];
    // A replica set is often initiated by its health check.
    workload.arbiter_hosts.extend(arbiter_hosts(&check["test"].to_string()));
    if check.is_object() && check["disable"] != true && check["test"][0] != "NONE" {
        let [period, timeout] =
            ["interval", "timeout"].map(|key| convert_duration(&check[key], 30, name, notes));
        let failures = whole_number(&check["retries"]).filter(|count| *count > 0).unwrap_or(3);
        let probe = json!({ "period": period, "timeout": timeout, "failures": failures });
        workload.settings.insert("readiness", probe);
        notes.add_to_list("The health checks of these services are simulated as readiness probes, so unhealthy containers get no traffic, although Docker Compose without Swarm keeps routing to them", name);
    }
    let grace = convert_duration(&service["stop_grace_period"], 10, name, notes);
    workload.settings.insert("shutdown", json!({ "grace": grace }));
    let update = &deploy["update_config"];
    if update.is_object() {
        let batch = match whole_number(&update["parallelism"]).unwrap_or(1) {
            0 => workload.initial_replicas().max(1),
            batch => batch,
        };
        let (surge, unavailable) =
            if update["order"] == "start-first" { (batch, 0) } else { (0, batch) };
        let rollout =
            json!({ "strategy": "rolling", "max_surge": surge, "max_unavailable": unavailable });
        workload.settings.insert("rollout", rollout);
    }
    report_unmodelled(name, service, notes);
    if workload.role.is_simulated() {
        keys::COMPOSE_SERVICE.report_others(service, name, notes);
    }
    workload
}

fn report_unmodelled(name: &str, service: &Value, notes: &mut Notes) {
    for (value, introduction) in [
        (
            &service["env_file"],
            "The `env_file` of these services is not read; import the output of `docker compose config` to include it",
        ),
        (
            &service["extends"]["file"],
            "The `extends` file of these services is not read; import the output of `docker compose config` to include it",
        ),
        (
            &service["profiles"],
            "Compose starts these services only if one of their `profiles` is active, but they are always imported",
        ),
    ] {
        if !value.is_null() {
            notes.add_to_list(introduction, name);
        }
    }
    if service["deploy"]["mode"] == "global" {
        notes.add_to_list("The replica count of these services is assumed, because `mode: global` runs one replica per host and the number of hosts is unknown", name);
    }
}

/// Converts a duration such as `1m30s` to scenario syntax. `default` is in seconds.
fn convert_duration(value: &Value, default: u32, name: &str, notes: &mut Notes) -> String {
    let parsed = scalar_text(value).and_then(|text| parse_millis(&text));
    if parsed.is_none() && !value.is_null() {
        notes.add_mistake(&format!(
            "{name} has an invalid duration (expected a value such as 1m30s), so the default of {default} s is used"
        ));
    }
    match parsed {
        Some(millis) if !millis.is_multiple_of(1000) => format!("{millis}ms"),
        Some(millis) => format!("{}s", millis / 1000),
        None => format!("{default}s"),
    }
}

fn parse_millis(text: &str) -> Option<u64> {
    let is_unit = |letter: char| letter.is_ascii_alphabetic();
    let mut rest = text;
    let mut sum = 0.0;
    while !rest.is_empty() {
        let (number, tail) = rest.split_at(rest.find(is_unit)?);
        let (unit, tail) =
            tail.split_at(tail.find(|letter| !is_unit(letter)).unwrap_or(tail.len()));
        let units = [("us", 1e-3), ("ms", 1.0), ("s", 1e3), ("m", 6e4), ("h", 3.6e6)];
        sum += number.parse::<f64>().ok()? * units.iter().find(|(name, _)| *name == unit)?.1;
        rest = tail;
    }
    (!text.is_empty()).then_some(sum.round() as u64)
}

/// Replaces variables with their defaults, and an empty result with null. Never reads this process's environment.
fn interpolate_variables(value: &mut Value, notes: &mut Notes) {
    match value {
        Value::String(text) if text.contains('$') => {
            let text = substitute_defaults(text, notes);
            *value = if text.is_empty() { Value::Null } else { text.into() };
        }
        Value::Array(items) => items.iter_mut().for_each(|item| interpolate_variables(item, notes)),
        Value::Object(map) => map.values_mut().for_each(|item| interpolate_variables(item, notes)),
        _ => {}
    }
}

fn substitute_defaults(mut rest: &str, notes: &mut Notes) -> String {
    // `open_braces` records, for each open brace, whether the text inside it is kept.
    let mut result = String::new();
    let mut open_braces = Vec::new();
    let mut hidden_depth = 0_usize;
    while let Some(letter) = rest.chars().next() {
        rest = &rest[letter.len_utf8()..];
        let is_escape = letter == '$' && rest.starts_with('$');
        if letter == '$' && !is_escape {
            let after_brace = rest.strip_prefix('{');
            let start = after_brace.unwrap_or(rest);
            let end = start.find(|letter: char| !letter.is_ascii_alphanumeric() && letter != '_');
            let (name, tail) = start.split_at(end.unwrap_or(start.len()));
            rest = tail;
            if after_brace.is_some() {
                let default = tail.strip_prefix(":-").or(tail.strip_prefix('-'));
                // Report only `${name}`: a `$name` without braces may be part of a password.
                if default.is_none() {
                    notes.add_to_list("These Compose variables have no default and are treated as empty; import the output of `docker compose config` to fill them in", name);
                }
                open_braces.push(default.is_some());
                hidden_depth += usize::from(default.is_none());
                rest = default.unwrap_or(tail);
            }
        } else if letter == '}'
            && let Some(is_kept) = open_braces.pop()
        {
            hidden_depth -= usize::from(!is_kept);
        } else {
            rest = &rest[usize::from(is_escape)..];
            result.extend((hidden_depth == 0).then_some(letter));
        }
    }
    result
}
