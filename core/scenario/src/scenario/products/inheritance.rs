//! Merges the defaults of products into a scenario. Whatever the scenario writes wins, key by key, and `null` turns a default off.

use std::borrow::Cow;

use netsplit_base::params::{self, Field, Issues, Path};
use serde_json::{Map, Value, json};

use super::shorthand::{mode_of, replica_group};
use super::{Condition, Owner, Product, ProductDefault, is_within};
use crate::scenario::phrase::Phrase;
use crate::scenario::{Call, Document, Kind, Scenario, policy_phrases, value_at};

/// A scenario's JSON with the defaults of its products.
#[derive(Debug)]
pub struct Inheritance<'a> {
    written: &'a Value,
    json: Cow<'a, Value>,
    /// The defaults that apply, even where the scenario overrides them.
    pub defaults: Vec<Inherited>,
}

/// A default at its place in a scenario.
#[derive(Debug)]
pub struct Inherited {
    /// The canonical path of the setting or group.
    pub path: String,
    /// The node that brings it.
    pub node: String,
    /// That node's product.
    pub product: &'static Product,
    /// The default.
    pub default: &'static ProductDefault,
}

impl Document {
    /// What the document inherits from its products.
    pub fn inheritance(&self) -> Inheritance<'_> {
        let mut inheritance = Inheritance::of_nodes(self.value());
        if let Ok(scenario) = self.scenario() {
            inheritance.add_calls(&scenario);
        }
        inheritance
    }
}

impl<'a> Inheritance<'a> {
    /// The JSON with the defaults.
    pub fn json(&self) -> &Value {
        &self.json
    }

    /// The product from which the value at `path` comes, unless the scenario writes it.
    pub fn source_of(&self, path: &str) -> Option<&'static Product> {
        let inherited = self.defaults.iter().find(|it| is_within(path, &it.path))?;
        (value_at(self.written, path).is_none() && value_at(&self.json, path).is_some())
            .then_some(inherited.product)
    }

    /// The label of a call in the architecture diagram: the policies that it writes, and the product that gives it more.
    pub fn call_phrases(&self, name: &str, call: &Call) -> Vec<Phrase> {
        let prefix = format!("calls.{name}");
        let mut defaults = self.defaults.iter().filter(|it| is_within(&it.path, &prefix));
        let Some(product) = defaults.find_map(|it| self.source_of(&it.path)) else {
            return policy_phrases(call);
        };
        let mut phrases =
            params::read(&self.written["calls"][name]).map_or_default(|it| policy_phrases(&it));
        phrases.push(
            Phrase::new(&format!("{} defaults", product.name)).or_short(Phrase::new("defaults")),
        );
        phrases
    }

    /// Merges all defaults except those of calls, which need the parsed nodes.
    pub(in crate::scenario) fn of_nodes(written: &'a Value) -> Self {
        let mut merged = Self { written, json: Cow::Borrowed(written), defaults: Vec::new() };
        let nodes = written["nodes"].as_object().into_iter().flatten();
        let named = nodes.filter_map(|(name, node)| Some((name, node, product_of(node)?)));
        let named: Vec<_> = named.filter(|(name, ..)| !name.contains('.')).collect();
        for (name, node, product) in &named {
            // A platform that runs the user's own code does not say what a node is.
            let is_unique = product.kinds[0] != "service"
                && named.iter().filter(|other| other.2.id == product.id).count() == 1;
            let label =
                if is_unique { product.name.clone() } else { format!("{name} ({})", product.name) };
            let target = &mut merged.json.to_mut()["nodes"][name];
            fill(target, &json!({ "label": label }), Value::clone);
            settle_replication(product, target);
            for default in defaults_of(product, node) {
                merged.add_at_node(name, product, default);
            }
        }
        merged
    }

    fn add_at_node(
        &mut self,
        name: &str,
        product: &'static Product,
        default: &'static ProductDefault,
    ) {
        let node = &self.json["nodes"][name];
        if !holds(default.when, node)
            || default.mode().is_some_and(|mode| mode_of(product, node) != mode)
        {
            return;
        }
        let (part, mut paths) = (&default.part, Vec::new());
        let topics = node["topics"].as_object().into_iter().flatten();
        match (default.at, part.strip_prefix("topics.*.")) {
            (Owner::Node, None) => paths.push(format!("nodes.{name}.{part}")),
            (Owner::Node, Some(key)) => {
                let topics =
                    topics.filter(|(_, it)| key != "group" || self.can_form_group(name, it));
                paths.extend(topics.map(|(topic, _)| format!("nodes.{name}.topics.{topic}.{key}")));
            }
            (Owner::Consumer, _) => {
                let groups = topics.filter(|(_, topic)| topic["group"].is_object());
                let members = groups.flat_map(|(_, topic)| subscribers(topic));
                let members = members.filter(|it| self.can_join(name, it));
                paths.extend(members.map(|member| format!("nodes.{member}.{part}")));
            }
            (Owner::Lookup, _) => {
                find_lookups(&self.json["nodes"], "nodes", name, &mut paths);
                paths = paths.iter().map(|step| format!("{step}.{part}")).collect();
            }
            (Owner::Incoming | Owner::Driver | Owner::Outgoing, _) => {}
        }
        for path in paths {
            self.add(Inherited { path, node: name.to_owned(), product, default });
        }
    }

    fn can_form_group(&self, broker: &str, topic: &Value) -> bool {
        topic["delivery"] != "queue" && subscribers(topic).all(|it| self.can_join(broker, it))
    }

    /// A service sends its heartbeats to only one node.
    fn can_join(&self, broker: &str, subscriber: &str) -> bool {
        let node = &self.json["nodes"][subscriber];
        node["kind"] == "service" && node.get("registers").is_none_or(|it| it["at"] == broker)
    }

    /// Merges the defaults of the calls, and returns the names of those that have some.
    fn add_calls(&mut self, scenario: &Scenario) -> Vec<String> {
        let mut names = Vec::new();
        for (caller, callee) in scenario.calls_with_products() {
            let [from, to] = [caller, callee].map(|name| &self.written["nodes"][name]);
            let at = |name: &'a Value, owner| {
                let product = product_of(name).into_iter();
                let all = product
                    .flat_map(move |it| defaults_of(it, name).map(move |default| (it, default)));
                all.filter(move |(_, default)| default.at == owner)
            };
            let is_proxied = at(from, Owner::Outgoing).next().is_some();
            let of_callee =
                at(to, Owner::Incoming).chain(at(to, Owner::Driver).filter(|_| !is_proxied));
            let of_caller = at(from, Owner::Outgoing).map(|it| (caller, it));
            let name = format!("{caller}->{callee}");
            for (node, (product, default)) in of_callee.map(|it| (callee, it)).chain(of_caller) {
                if holds(default.when, &self.json["nodes"][callee]) {
                    let path = format!("calls.{name}.{}", default.part);
                    self.add(Inherited { path, node: node.to_owned(), product, default });
                }
            }
            names.extend(self.json["calls"][&name].is_object().then_some(name));
        }
        names
    }

    /// Gives the calls of a scenario, which was read from [`Self::json`], their defaults.
    pub(in crate::scenario) fn complete_calls(
        &mut self,
        scenario: &mut Scenario,
        issues: &mut Issues,
    ) {
        for name in self.add_calls(scenario) {
            let path = Path::root().child("calls").child(&name);
            let call = Call::read(&self.json["calls"][&name], &path, issues);
            scenario.calls.extend(call.map(|call| (name, call)));
        }
    }

    fn add(&mut self, inherited: Inherited) {
        let is_on = value_at(&self.json, &inherited.path).is_some_and(Value::is_object);
        if inherited.default.when == Condition::Written && !is_on {
            return;
        }
        fill_at(self.json.to_mut(), &inherited.path, &inherited.value(), Value::clone);
        self.defaults.push(inherited);
    }

    /// The JSON of a whole scenario, with `null` for each default that it has turned off, so that it reads back the same.
    pub(in crate::scenario) fn pinned(scenario: &Scenario) -> Value {
        let mut json = scenario.write();
        let mut inheritance = Inheritance::of_nodes(&json);
        inheritance.add_calls(scenario);
        for inherited in inheritance.defaults {
            if inherited.default.mode().is_none() {
                fill_at(&mut json, &inherited.path, &inherited.value(), |_| Value::Null);
            }
        }
        json
    }
}

impl Inherited {
    fn value(&self) -> Value {
        let mut value = self.default.value.clone().unwrap_or_default();
        if self.default.at == Owner::Consumer {
            value["at"] = self.node.as_str().into();
        }
        value
    }
}

impl Scenario {
    /// The calls that take policies, and have a product at one end.
    fn calls_with_products(&self) -> Vec<(&str, &str)> {
        let mut calls = Vec::new();
        if self.nodes.values().all(|node| node.common.product.is_none()) {
            return calls;
        }
        for (caller, node) in &self.nodes {
            let is_saga = !matches!(&node.kind, Kind::Orchestrator(it) if !it.is_saga());
            for callee in self.callees(caller) {
                let takes_defaults = self.nodes.get(callee).is_some_and(|to| {
                    !matches!(to.kind, Kind::Participant(_))
                        && to.common.product.or(node.common.product).is_some()
                });
                if is_saga && takes_defaults && !calls.contains(&(&**caller, callee)) {
                    calls.push((caller, callee));
                }
            }
        }
        calls
    }
}

/// The product of a node, if it fits the node's kind.
fn product_of(node: &Value) -> Option<&'static Product> {
    Product::of(node).filter(|product| node["kind"].as_str().is_some_and(|it| product.can_be(it)))
}

fn defaults_of(
    product: &'static Product,
    node: &Value,
) -> impl Iterator<Item = &'static ProductDefault> {
    product
        .defaults
        .iter()
        .filter(|default| default.fits(node["kind"].as_str().unwrap_or_default()))
}

/// Writes the mode of a node's replication. One replica is no replication, unless the product is always a cluster.
fn settle_replication(product: &Product, node: &mut Value) {
    let Some(group) = replica_group(node).filter(|group| node[group].is_object()) else { return };
    let is_alone = node[group]["replicas"] == 1;
    if group == "replicated" {
        node.as_object_mut().filter(|_| is_alone).map(|fields| fields.remove(group));
        return;
    }
    node[group]["mode"] = mode_of(product, node);
    if is_alone && node[group]["mode"] == "single" {
        node[group].as_object_mut().map(|keys| keys.remove("replicas"));
    }
}

fn holds(condition: Condition, node: &Value) -> bool {
    let is_group =
        |group: &Value| group.is_object() && group["mode"] != "single" && group["replicas"] != 1;
    let has_several = node["replicas"].as_u64() > Some(1)
        || node["autoscale"].is_object()
        || is_group(&node["replication"])
        || is_group(&node["replicated"]);
    match condition {
        Condition::Always | Condition::Written => true,
        Condition::OneInstance => !has_several,
        Condition::SeveralInstances => has_several,
    }
}

fn subscribers(topic: &Value) -> impl Iterator<Item = &str> {
    topic["to"].as_array().into_iter().flatten().filter_map(Value::as_str)
}

/// Collects the path of each `cached` step that uses `cache`.
fn find_lookups(value: &Value, path: &str, cache: &str, paths: &mut Vec<String>) {
    paths.extend((value["cached"] == cache).then(|| path.to_owned()));
    for (key, child) in value.as_object().into_iter().flatten() {
        find_lookups(child, &format!("{path}.{key}"), cache, paths);
    }
    for (index, child) in value.as_array().into_iter().flatten().enumerate() {
        find_lookups(child, &format!("{path}.{index}"), cache, paths);
    }
}

/// Like [`fill`] at a dotted path, whose missing parents it creates.
fn fill_at(json: &mut Value, path: &str, default: &Value, missing: fn(&Value) -> Value) {
    let (parents, key) = path.rsplit_once('.').unwrap_or_default();
    let parent = parents.split('.').try_fold(json, |parent, name| match parent {
        Value::Object(fields) => Some(fields.entry(name).or_insert_with(|| Map::new().into())),
        other => other.get_mut(name.parse::<usize>().ok()?),
    });
    if let Some(parent) = parent {
        fill(parent, &json!({ key: default }), missing);
    }
}

/// Gives `target` the result of `missing` for each key of `defaults` that it lacks, at any depth.
fn fill(target: &mut Value, defaults: &Value, missing: fn(&Value) -> Value) {
    let (Value::Object(fields), Value::Object(defaults)) = (target, defaults) else { return };
    for (key, default) in defaults {
        match fields.get_mut(key) {
            Some(written) => fill(written, default, missing),
            None => drop(fields.insert(key.clone(), missing(default))),
        }
    }
}
