//! The forms that first drafts use, such as `mix: { reads: 80%, writes: 20% }`. Each is rewritten only if it has one meaning; otherwise it
//! stays, and validation reports it. The schema does not list these forms, so editors suggest the regular ones.

use netsplit_base::params::Ratio;
use serde_json::{Map, Value, json};

use crate::scenario::pattern::Segment::{Any, At, When};
use crate::scenario::pattern::{CALLS, FAULTS, NODES, Pattern};

type Object = Map<String, Value>;

/// The objects at which a form occurs, and the function that rewrites it.
pub(super) type Rewrite = (Pattern, fn(&mut Object));

/// These supply the tags that decide which aliases apply.
pub(super) static BEFORE_ALIASES: &[Rewrite] = &[
    (&[NODES, Any], |node| rename(node, &["type"], "kind")),
    (&[FAULTS, Any], |fault| rename(fault, &["type", "kind"], "fault")),
    (&[At("workload"), Any], infer_loop),
];

/// These see canonical keys.
pub(super) static AFTER_ALIASES: &[Rewrite] = &[
    (&[At("workload"), Any, At("mix")], fold_writes),
    (&[NODES, Any], rejoin_distribution),
    (&[At("network")], rejoin_distribution),
    (&[CALLS], tighten_arrows),
    (&[At("network"), At("links")], tighten_arrows),
    (&[CALLS, Any], count_attempts),
    (&[CALLS, Any], |call| expand_switches(call, &["breaker", "health_check", "eject"])),
    (&[NODES, Any, When("kind", &["service"])], list_handlers),
    (&[NODES, Any, When("kind", &["store", "database"])], move_replicas),
    (&[NODES, Any, When("kind", &["balancer"])], weigh_pools),
    (&[NODES, Any, At("topics"), Any], |topic| list_names(topic, &["to"])),
    (&[NODES, Any, At("topics"), Any], |topic| expand_switches(topic, &["group"])),
    (&[FAULTS, Any, When("fault", &["cut", "latency", "loss"])], |fault| {
        list_names(fault, &["from", "to"]);
    }),
];

fn rename(object: &mut Object, spellings: &[&str], key: &str) {
    for spelling in spellings {
        if !object.contains_key(key)
            && let Some(value) = object.remove(*spelling)
        {
            object.insert(key.to_owned(), value);
        }
    }
}

/// Only an open loop has a rate, and only a closed loop a think time.
fn infer_loop(workload: &mut Object) {
    let has = |key| workload.contains_key(key);
    let kind = match (has("loop"), has("rate"), has("think") || has("think_time")) {
        (false, true, false) => "open",
        (false, false, true) => "closed",
        _ => return,
    };
    workload.insert("loop".to_owned(), kind.into());
}

/// `writes` is the complement of `reads`. Two plain numbers must add up to 1 or to 100.
fn fold_writes(mix: &mut Object) {
    rename(mix, &["read"], "reads");
    rename(mix, &["write"], "writes");
    let is_near = |a: f64, b: f64| (a - b).abs() < 1e-9;
    let ratio = |value: &Value| Some(value.as_str()?.parse::<Ratio>().ok()?.0);
    let reads = match (mix.get("reads"), mix.get("writes")) {
        (_, None) => None,
        (None, Some(writes)) => ratio(writes).map(|writes| 1.0 - writes),
        (Some(reads), Some(writes)) => match reads.as_f64().zip(writes.as_f64()) {
            Some((reads, writes)) if is_near(reads + writes, 100.0) => Some(reads / 100.0),
            numbers => numbers
                .or(ratio(reads).zip(ratio(writes)))
                .and_then(|(reads, writes)| is_near(reads + writes, 1.0).then_some(reads)),
        },
    };
    if let Some(reads) = reads.filter(|reads| (0.0..=1.0).contains(reads)) {
        mix.remove("writes");
        mix.insert("reads".to_owned(), Ratio(reads).to_string().into());
    }
}

/// Inside braces, YAML splits an unquoted `uniform(1ms, 5ms)` into a value and a key without one. Two such pairs cannot be told apart.
fn rejoin_distribution(object: &mut Object) {
    let only_key = |matches: fn(&str, &Value) -> bool| {
        let mut found = object.iter().filter(|(key, value)| matches(key, value));
        found.next().filter(|_| found.next().is_none()).map(|(key, _)| key.clone())
    };
    if let Some(end) = only_key(|key, value| value.is_null() && key.ends_with(')'))
        && let Some(key) = only_key(|_, value| {
            value.as_str().is_some_and(|text| text.contains('(') && !text.contains(')'))
        })
        && let Value::String(start) = &mut object[&key]
    {
        start.extend([", ", &end]);
        object.remove(&end);
    }
}

/// `app -> db` is `app->db`.
fn tighten_arrows(calls: &mut Object) {
    let loose: Vec<_> = calls.keys().filter(|name| name.contains([' ', '→'])).cloned().collect();
    for name in loose {
        if let Some((caller, callee)) = name.split_once("->").or(name.split_once('→')) {
            rename(calls, &[&name], &format!("{}->{}", caller.trim(), callee.trim()));
        }
    }
}

/// Two retries are three attempts.
fn count_attempts(call: &mut Object) {
    if let Some(retries) = call.get("retries").and_then(Value::as_u64)
        && !call.contains_key("retry")
    {
        call.remove("retries");
        call.insert("retry".to_owned(), json!({ "retries": retries }));
    }
    let Some(retry) = call.get_mut("retry").and_then(Value::as_object_mut) else { return };
    for key in ["retries", "max_retries", "num_retries", "maxRetries"] {
        if let Some(retries) = retry.get(key).and_then(Value::as_u64)
            && !retry.contains_key("attempts")
        {
            retry.remove(key);
            retry.insert("attempts".to_owned(), retries.saturating_add(1).into());
        }
    }
}

/// `true` is a group of settings with its defaults, and `false` is none.
fn expand_switches(object: &mut Object, keys: &[&str]) {
    for key in keys {
        match object.get(*key).and_then(Value::as_bool) {
            Some(true) => object[*key] = json!({}),
            Some(false) => object[*key] = Value::Null,
            None => {}
        }
    }
}

fn list_names(object: &mut Object, keys: &[&str]) {
    for key in keys {
        if let Some(name) = object.get_mut(*key).filter(|name| name.is_string()) {
            *name = vec![name.take()].into();
        }
    }
}

/// A store has its replicas in its `replication`. Without that, the protocol is unknown.
fn move_replicas(store: &mut Object) {
    let replication = store.get("replication").and_then(Value::as_object);
    if replication.is_some_and(|replication| !replication.contains_key("replicas"))
        && let Some(count) = store.remove("replicas")
    {
        store["replication"]["replicas"] = count;
    }
}

/// Listed pools have equal weights.
fn weigh_pools(balancer: &mut Object) {
    let Some(Value::Array(names)) = balancer.get("to") else { return };
    let pools: Object =
        names.iter().filter_map(|name| Some((name.as_str()?.to_owned(), 1.into()))).collect();
    if pools.len() == names.len() {
        balancer["to"] = pools.into();
    }
}

/// Steps without a handler's name serve every request.
fn list_handlers(service: &mut Object) {
    let Some(handlers) = service.get_mut("handlers") else { return };
    if handlers.is_array() {
        *handlers = json!({ "any": handlers.take() });
    }
    handlers.as_object_mut().into_iter().flat_map(Map::values_mut).for_each(list_steps);
}

/// One step stands for a list of one.
fn list_steps(steps: &mut Value) {
    if steps.is_object() {
        *steps = vec![steps.take()].into();
    }
    for step in steps.as_array_mut().into_iter().flatten().filter_map(Value::as_object_mut) {
        rejoin_distribution(step);
        list_names(step, &["async"]);
        for (key, value) in step {
            match (key.as_str(), value) {
                ("parallel", Value::Array(branches)) => list_branches(branches),
                // Several steps in the background could run in turn or at once.
                ("async", Value::Array(branches)) if branches.len() == 1 => list_branches(branches),
                ("load" | "try" | "else" | "do" | "branch", nested) => list_steps(nested),
                _ => {}
            }
        }
    }
}

/// Branches are all names or all lists of steps.
fn list_branches(branches: &mut [Value]) {
    if branches.iter().all(Value::is_string) {
        return;
    }
    for branch in branches {
        if branch.is_string() {
            *branch = json!({ "call": branch.take() });
        }
        list_steps(branch);
    }
}
