//! Generates a runnable scenario from questionnaire answers, with a sensible policy on every call.
//!
//! ```text
//! users --> load balancers --> app --> [cache cluster] --> database, or routers in front of shards
//!                               |
//!                               +--> an orchestrator and its databases, or an order database that publishes events
//!                               +--> an event store, and a read model that follows it
//! ```
//!
//! A server and the database leader crash in the middle of each run, so that the objectives test fault tolerance.

mod backends;
#[cfg(test)]
mod tests;

use netsplit_base::params::Issues;
use netsplit_scenario::scenario::Document;
use serde_json::{Map, Value, json};

use super::guide::{Answers, Decision, Guide};

/// The crash times of the server and of the database.
const CRASH_TIMES: [&str; 2] = ["6s", "14s"];

const ZONE_LATENCY_PATH: &str = "network.zones";

/// Generates a scenario named `title` from `given`, the user's answers to the design questionnaire `guide`.
///
/// # Errors
/// If a question or an answer is unknown.
pub fn design(guide: &Guide, title: &str, given: &Answers) -> Result<Document, Issues> {
    let answers = guide.complete(given)?;
    let choices = guide.decide(&answers).into_iter();
    let choices = choices.map(|(topic, choice)| (topic.id.as_str(), choice)).collect();
    let mut builder = DesignBuilder {
        decisions: choices,
        nodes: Map::new(),
        calls: Map::new(),
        workload: Map::new(),
        faults: Vec::new(),
    };
    builder.add_cells(&answers["place"]);
    let requests = builder.requests_json();
    let objectives: Vec<_> =
        builder.slos(&answers).into_iter().map(|slo| json!({ "want": slo })).collect();
    let controls = builder.controls();
    let mut document = Document::from_value(json!({
        "v": 1,
        "title": title,
        "duration": "40s", "warm_up": "1s", "cool_down": "2s",
        "nodes": builder.nodes,
        "calls": builder.calls,
        "network": { "latency": "lognormal(p50=0.5ms, p99=2ms)", "zones": "lognormal(p50=1ms, p99=4ms)", "wide": "40ms" },
        "requests": requests,
        "workload": builder.workload,
        "faults": builder.faults,
        "controls": controls,
        "objectives": objectives,
        "story": builder.story(),
    }))?;
    // With one zone per region, the latency between zones is unused, so remove the setting.
    let notices = netsplit_scenario::runner::plan(&document)?.notices;
    if notices.iter().any(|notice| notice.path == ZONE_LATENCY_PATH) {
        document.set(ZONE_LATENCY_PATH, Value::Null)?;
    }
    Ok(document)
}

/// Builds a scenario.
struct DesignBuilder<'a> {
    decisions: Vec<(&'a str, &'a Decision)>,
    nodes: Map<String, Value>,
    calls: Map<String, Value>,
    workload: Map<String, Value>,
    faults: Vec<Value>,
}

/// An independent copy of the application stack, with its own database.
struct Cell {
    /// The suffix of the cell's node names.
    suffix: String,
    /// The zones in which the cell's processes run.
    zones: Vec<String>,
    /// The zone and name suffix of each client of the cell.
    clients: Vec<(String, String)>,
}

impl Cell {
    fn regional(region: &str, suffix: &str) -> Self {
        Self {
            suffix: suffix.to_owned(),
            zones: ["a", "b", "c"].map(|zone| format!("{region}/{zone}")).into(),
            clients: vec![(format!("{region}/a"), suffix.to_owned())],
        }
    }

    /// A single cell that spans all regions.
    fn multi_region(regions: &[&str]) -> Self {
        Self {
            suffix: String::new(),
            zones: regions.iter().map(|region| format!("{region}/a")).collect(),
            clients: regions
                .iter()
                .map(|region| (format!("{region}/a"), format!("-{region}")))
                .collect(),
        }
    }

    fn node_name(&self, node: &str) -> String {
        format!("{node}{}", self.suffix)
    }

    /// Three zones of the first region, for replicas that must stay close to each other.
    fn nearby_zones(&self) -> [String; 3] {
        let region = self.zones[0].split('/').next().unwrap_or_default();
        ["a", "b", "c"].map(|zone| format!("{region}/{zone}"))
    }

    fn is_multi_region(&self) -> bool {
        self.clients.len() > 1
    }
}

impl DesignBuilder<'_> {
    fn has_choice(&self, topic: &str, choice: &str) -> bool {
        self.decisions.iter().any(|(id, decision)| *id == topic && decision.id == choice)
    }

    /// The scenario fragment that implements the decision made on a topic.
    fn decision_fragment(&self, topic: &str) -> Option<&Value> {
        let mut choices = self.decisions.iter();
        let (_, choice) = choices.find(|(id, _)| *id == topic)?;
        choice.part.as_ref()
    }

    /// True if the application reaches the database through the cache.
    fn has_inline_cache(&self) -> bool {
        self.has_choice("cache", "through") || self.has_choice("cache", "behind")
    }

    /// True if the database has a single leader.
    fn has_leader(&self) -> bool {
        !self.has_choice("replication", "leaders") && !self.has_choice("replication", "quorum")
    }

    fn has_read_model(&self) -> bool {
        self.has_choice("model", "cqrs") || self.has_choice("model", "events-and-views")
    }

    fn add_cells(&mut self, placement: &str) {
        let is_per_region =
            self.has_choice("partitioning", "regions") || self.has_choice("partitioning", "home");
        let cells = match placement {
            "one" => vec![Cell::regional("home", "")],
            _ if is_per_region => vec![Cell::regional("eu", "-eu"), Cell::regional("us", "-us")],
            _ => vec![Cell::multi_region(&["asia", "eu", "us"])],
        };
        for cell in &cells {
            self.add_front_end(cell);
            self.add_database(cell);
            self.add_cache(cell);
            self.add_saga(cell);
            self.add_outbox_pipeline(cell);
            self.add_event_store(cell);
        }
        let app = format!("{}/1", cells[0].node_name("app"));
        self.add_crash("server", CRASH_TIMES[0], &app);
    }

    fn add_node(&mut self, name: String, mut node: Value, label: &str) {
        node["label"] = json!(label);
        self.nodes.insert(name, node);
    }

    fn add_call(&mut self, from: &str, to: &str, policies: Value) {
        self.calls.insert(format!("{from}->{to}"), policies);
    }

    fn add_crash(&mut self, name: &str, at: &str, target: &str) {
        let crash =
            json!({ "name": name, "fault": "crash", "at": at, "lasts": "4s", "target": target });
        self.faults.push(crash);
    }

    /// Adds the clients, the application, and any load balancer between them.
    fn add_front_end(&mut self, cell: &Cell) {
        let app = cell.node_name("app");
        let balancer = cell.node_name("lb");
        let balance = if cell.is_multi_region() { "nearest" } else { "least-outstanding" };
        let is_direct = !self.has_choice("discovery", "balancer");
        let entry_node = if is_direct { &app } else { &balancer };
        // Outlier detection ejects an instance that refuses connections after a few failures.
        let app_policies = json!({
            "timeout": "3s", "propagate": true, "balance": balance, "eject": outlier_detection(3)
        });
        // Double the rate with a read model, because report requests add to the other traffic.
        let rate = if self.has_read_model() { 180 } else { 90 } / cell.clients.len();
        for (zone, suffix) in &cell.clients {
            let users = format!("users{suffix}");
            self.add_node(
                users.clone(),
                json!({ "kind": "client", "zone": zone }),
                &node_label("Users", suffix),
            );
            let type_names: Vec<_> =
                self.request_weights().into_iter().map(|(name, _)| name).collect();
            let load = json!({ "loop": "open", "to": entry_node, "rate": format!("{rate}/s"), "mix": { "requests": type_names } });
            self.workload.insert(users.clone(), load);
            let mut policies = if is_direct {
                app_policies.clone()
            } else {
                // Healthy balancers relay a crashed server's errors, so require more failures before ejecting a balancer.
                json!({ "timeout": "4s", "propagate": true, "balance": balance, "eject": outlier_detection(4) })
            };
            if cell.is_multi_region() {
                // DNS failover: users leave a region that stops responding.
                policies["health_check"] = json!({ "interval": "1s", "fall": 2 });
            }
            self.add_call(&users, entry_node, policies);
        }
        if !is_direct {
            let replicas = cell.zones.len();
            let node = json!({ "kind": "balancer", "replicas": replicas, "zones": cell.zones });
            self.add_node(balancer.clone(), node, &node_label("Load balancers", &cell.suffix));
            let mut lb_policies = app_policies;
            lb_policies["health_check"] = json!({ "check": "http", "interval": "1s", "fall": 2 });
            self.add_call(&balancer, &app, lb_policies);
        }
        let replicas = if cell.is_multi_region() { 6 } else { 3 };
        let node = json!({
            "kind": "service", "replicas": replicas, "zones": cell.zones,
            "concurrency": 64, "queue": 128, "handlers": self.handlers(cell),
            "cpu": { "request": 0.5 }, "autoscale": { "min": replicas, "max": 2 * replicas, "target": "60%" },
            "readiness": { "period": "2s" }, "liveness": { "check": "tcp" }, "shutdown": { "delay": "5s" }
        });
        self.add_node(app, node, &node_label("App", &cell.suffix));
    }

    /// The application's handlers, keyed by request type.
    fn handlers(&self, cell: &Cell) -> Value {
        let work = json!({ "work": "exp(4ms)" });
        let db_step = json!({ "call": cell.node_name("db") });
        let data_step = match self.decision_fragment("cache") {
            Some(_) if self.has_inline_cache() => json!({ "call": cell.node_name("cache") }),
            Some(_) => json!({ "cached": cell.node_name("cache"), "load": [db_step] }),
            None => db_step,
        };
        let order_node =
            if self.has_choice("transactions", "saga") { "checkout" } else { "orders" };
        let order_step = json!({ "call": cell.node_name(order_node) });
        let mut handlers = Map::new();
        for (name, _) in self.request_weights() {
            let step = match name {
                "order" => order_step.clone(),
                "record" => json!({ "call": cell.node_name("history") }),
                "report" => json!({ "call": cell.node_name("reports") }),
                _ => data_step.clone(),
            };
            handlers.insert(name.to_owned(), json!([work, step]));
        }
        handlers.into()
    }

    /// The request types and their weights.
    fn request_weights(&self) -> Vec<(&'static str, u32)> {
        let mut types = vec![("look", 8), ("save", 2)];
        if !self.has_choice("transactions", "local") {
            types.push(("order", 1));
        }
        if !self.has_choice("model", "state") {
            types.push(("record", 1));
        }
        if self.has_read_model() {
            types.push(("report", 10));
        }
        types
    }

    fn requests_json(&self) -> Value {
        let types = self.request_weights().into_iter();
        let types = types.map(|(name, weight)| {
            let is_read = matches!(name, "look" | "report");
            let verb = if is_read { "read" } else { "write" };
            let request_type = json!({ "does": verb, "share": weight, "keys": 300, "skew": 0.6 });
            (name.to_owned(), request_type)
        });
        Value::Object(types.collect())
    }

    fn slos(&self, answers: &Answers) -> Vec<&'static str> {
        let is_global = answers["place"] == "several";
        let mut slos =
            vec!["availability >= 99%", if is_global { "p99 <= 1s" } else { "p99 <= 500ms" }];
        let stale_modes = ["followers", "bounded", "quorum"];
        let may_be_stale = stale_modes.iter().any(|mode| self.has_choice("replication", mode));
        slos.push(match () {
            () if self.has_choice("replication", "leaders") => "converges",
            // Users see the lag of a read model, however consistent the database is.
            () if self.has_read_model() => "stale_reads <= 5%",
            () if self.has_choice("consistency", "strong") => "linearizable",
            () if may_be_stale => "stale_reads <= 5%",
            () => "stale_reads <= 0%",
        });
        if self.has_leader() && !self.has_choice("cache", "behind") {
            slos.push("nothing-lost");
        }
        if self.has_choice("transactions", "saga") {
            slos.extend(["all-or-compensated", "nothing-stuck"]);
        }
        if self.has_choice("transactions", "outbox") {
            slos.extend(["rows-and-events", "no-event-lost"]);
        }
        slos
    }

    /// The controls of the generated scenario.
    fn controls(&self) -> Value {
        let mut rate_paths = self.workload.keys().map(|name| format!("workload.{name}.rate"));
        let path = rate_paths.next();
        let other_paths = rate_paths.collect::<Vec<_>>();
        let downtime_control = |name: &str, label: &str| {
            let path = format!("faults.{name}.lasts");
            json!({ "name": name, "label": label, "path": path, "from": "100ms", "to": "6s" })
        };
        json!([
            { "name": "rate", "label": "Request rate per user group", "path": path, "also": other_paths, "from": "5/s", "to": "400/s" },
            downtime_control("server", "Server downtime"),
            downtime_control("database", "Database replica downtime"),
        ])
    }

    /// Describes the effect of a zone outage. Event stores and inline caches run as a single instance, so they do not survive the loss of their zone.
    fn describe_zone_outage(&self) -> String {
        let single_instances = self.nodes.iter().filter_map(|(name, node)| {
            let zone = node["zone"].as_str()?;
            (node["kind"] != "client").then(|| format!("{name} ({zone})"))
        });
        match single_instances.collect::<Vec<_>>().join(", ").as_str() {
            "" => "The design also survives the loss of any one zone.".to_owned(),
            names => format!(
                "The design also survives the loss of a zone, except for requests that need one of these single-instance nodes: {names}."
            ),
        }
    }

    fn story(&self) -> Value {
        let choices = self.decisions.iter();
        let choices: Vec<_> = choices.map(|(_, choice)| format!("{}.", choice.says)).collect();
        let claim = format!(
            "This starter design survives a server crash and a crash of the database leader. {} Adapt the design to your requirements.",
            self.describe_zone_outage()
        );
        json!({
            "claim": claim,
            "tries": [
                { "says": "At 6 s an app server crashes. Watch the effect on availability and latency.", "at": "6500ms" },
                { "says": "At 14 s a database replica crashes. In a single-leader database, the replica that crashes is the leader.", "at": "14500ms" },
                "Rename the nodes, enter your own request rates and service times, and check that the SLOs still pass."
            ],
            "watch": format!("Design decisions: {}", choices.join(" ")),
        })
    }
}

/// Outlier detection that ejects an instance after `failures` consecutive failures. The ejection is long, because requests fail whenever traffic
/// returns to a failed zone.
fn outlier_detection(failures: u32) -> Value {
    json!({ "failures": failures, "lasts": "30s", "most": "50%" })
}

/// A node label, with the region from the name's suffix.
fn node_label(title: &str, suffix: &str) -> String {
    match suffix.trim_start_matches('-') {
        "" => title.to_owned(),
        "asia" => format!("{title}, Asia"),
        region => format!("{title}, {}", region.to_uppercase()),
    }
}
