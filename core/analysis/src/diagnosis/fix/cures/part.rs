//! The nodes and calls that cures read and change.

use std::cell::OnceCell;
use std::ops::Deref;

use netsplit_base::params::Kind;
use netsplit_base::result_names::split_metric_id;
use netsplit_base::time::Span;
use netsplit_engine::plan::Slo;
use netsplit_engine::vocabulary::Outcome;
use netsplit_scenario::cause::Family;
use netsplit_scenario::scenario::value_at;
use netsplit_scenario::sentence;
use netsplit_scenario::sentence::{Fragment, Names, Piece, Quantity, Sentence};
use serde_json::Value;

use crate::diagnosis::fix::candidate::Change;
use crate::diagnosis::fix::faults::faults_on;
use crate::diagnosis::fix::restraint::usual_range;
use crate::guidance::advisor::Advice;
use crate::guidance::advisor::system::{Call, System, is_external, parse_parameter};

/// The ways to apply a cure, the mildest first. The search may drop any change of an alternative, but never a part of a change.
pub(in crate::diagnosis::fix) type Alternatives = Vec<Vec<Change>>;

/// A failing design, and what is known about its failure.
pub(in crate::diagnosis::fix) struct Context<'a> {
    pub(crate) system: &'a System<'a>,
    /// The design before any cure, with its defaults.
    pub(crate) original: &'a Value,
    /// The id of the metric or verdict to fix.
    pub(crate) result: &'a str,
    /// The request type or topic that the result is about, if any.
    pub(crate) victim: Option<&'a str>,
    /// True if the change is judged by the faults of all parts, and not only by this failure.
    pub(crate) reviews_all_parts: bool,
    /// The error with which most failed attempts end, if they do not time out.
    pub(crate) error: Option<Outcome>,
    pub(crate) advice: OnceCell<Vec<Advice>>,
}

/// An object of the scenario, with its defaults filled in.
pub(in crate::diagnosis::fix) struct Part<'a> {
    pub(super) context: &'a Context<'a>,
    pub(super) system: &'a System<'a>,
    pub(super) name: &'a str,
    pub(super) path: String,
    values: &'a Value,
    /// What a sentence calls the part. A step has the name of its node.
    noun: Sentence,
}

pub(in crate::diagnosis::fix) struct Node<'a> {
    part: Part<'a>,
    pub(super) index: u16,
}

pub(in crate::diagnosis::fix) struct Route<'a> {
    part: Part<'a>,
    pub(super) call: Call<'a>,
}

impl Context<'_> {
    /// The tightest latency in seconds that an SLO demands of all requests, or of a type that `matters`.
    pub(super) fn latency_limit(&self, matters: &dyn Fn(&str) -> bool) -> Option<f64> {
        let limits = self.system.plan.goals.iter().filter_map(|(_, goal)| {
            let Slo::Metric { id, bound, .. } = goal else { return None };
            (Family::of(id) == Family::Latency && split_metric_id(id).1.is_none_or(matters))
                .then_some(*bound)
        });
        limits.reduce(f64::min)
    }

    pub(crate) fn node(&self, index: u16) -> Node<'_> {
        Node { part: self.part("nodes", &self.system.node(index).name), index }
    }

    pub(super) fn route(&self, route: u16) -> Route<'_> {
        let call = self.system.call(route);
        Route { part: self.part("calls", call.name), call }
    }

    pub(super) fn part<'s>(&'s self, section: &str, name: &'s str) -> Part<'s> {
        let values = &self.system.expanded_json[section][name];
        let noun = part_noun(Names(&self.system.plan.shape.topology), name);
        Part {
            context: self,
            system: self.system,
            name,
            path: format!("{section}.{name}"),
            values,
            noun,
        }
    }
}

/// The node with this key, or "calls from A to B".
pub(in crate::diagnosis::fix) fn part_noun(names: Names<'_>, key: &str) -> Sentence {
    match names.part(key) {
        Piece::Call(from, to) => sentence!["calls from", from, "to", to],
        _ => sentence![names.node_with_key(key)],
    }
}

pub(in crate::diagnosis::fix) fn topic_noun(name: &str) -> Sentence {
    sentence!["the topic", Piece::Topic(name.to_owned())]
}

impl Fragment for Part<'_> {
    fn append_to(&self, sentence: &mut Sentence) {
        sentence.push(&self.noun);
    }
}

impl Fragment for Node<'_> {
    fn append_to(&self, sentence: &mut Sentence) {
        sentence.push(&self.part);
    }
}

impl Fragment for Route<'_> {
    fn append_to(&self, sentence: &mut Sentence) {
        sentence.push(&self.part);
    }
}

impl<'a> Part<'a> {
    pub(super) fn names(&self) -> Names<'a> {
        Names(&self.system.plan.shape.topology)
    }

    /// The range in which engineers choose the value of a key.
    pub(super) fn usual_range(&self, key: &str, kind: Kind) -> [f64; 2] {
        usual_range(&self.system.expanded_json, &format!("{}.{key}", self.path), kind)
    }

    pub(super) fn get(&self, key: &str) -> &'a Value {
        value_at(self.values, key).unwrap_or(&Value::Null)
    }

    pub(super) fn has(&self, key: &str) -> bool {
        !self.get(key).is_null()
    }

    pub(super) fn count(&self, key: &str) -> Option<u64> {
        self.get(key).as_u64()
    }

    pub(super) fn span(&self, key: &str) -> Option<Span> {
        self.get(key).is_string().then(|| parse_parameter(self.get(key)))?
    }

    /// Offers these settings as one change, unless all are in place, or someone else runs the part.
    pub(super) fn set_all(
        &self,
        settings: &[(&str, Value)],
        description: &Sentence,
    ) -> Alternatives {
        let with_path =
            |(key, value): &(&str, Value)| (format!("{}.{key}", self.path), value.clone());
        let change = Change::new(description.clone(), settings.iter().map(with_path).collect());
        let is_new = settings.iter().any(|(key, value)| self.get(key) != value);
        let is_foreign =
            change.settings.iter().any(|(path, _)| is_external(&self.system.expanded_json, path));
        only_if(is_new && !is_foreign, vec![vec![change]])
    }

    pub(super) fn set(
        &self,
        key: &str,
        value: impl Into<Value>,
        description: &Sentence,
    ) -> Alternatives {
        self.set_all(&[(key, value.into())], description)
    }

    /// Like [`Self::set`], for a key that has a value.
    pub(super) fn switch(
        &self,
        key: &str,
        value: impl Into<Value>,
        description: &Sentence,
    ) -> Alternatives {
        only_if(self.has(key), self.set(key, value, description))
    }

    /// Like [`Self::set`], for a key that has no value.
    pub(super) fn add(
        &self,
        key: &str,
        value: impl Into<Value>,
        description: &Sentence,
    ) -> Alternatives {
        only_if(!self.has(key), self.set(key, value, description))
    }

    /// Like [`Self::set`], for a key that has the value `old`.
    pub(super) fn replace(
        &self,
        key: &str,
        [old, new]: [&str; 2],
        description: &Sentence,
    ) -> Alternatives {
        only_if(self.get(key) == old, self.set(key, new, description))
    }

    /// Offers each multiple of a count or a duration, within its usual range.
    ///
    /// The factors apply to the user's value, so those of several rounds do not compound.
    pub(super) fn scale(
        &self,
        key: &str,
        factors: &[f64],
        describe: &dyn Fn(Quantity) -> Sentence,
    ) -> Alternatives {
        let path = format!("{}.{key}", self.path);
        let kind = if self.get(key).is_u64() { Kind::Count } else { Kind::Time };
        let Some(current) = kind.magnitude(self.get(key)) else {
            return Vec::new();
        };
        let original = value_at(self.context.original, &path).and_then(|old| kind.magnitude(old));
        let [min, max] = self.usual_range(key, kind);
        let multiply = |factor: &f64| {
            let new = (original.unwrap_or(current) * factor).clamp(min, max);
            let (value, text) = if kind == Kind::Count {
                (Value::from(new.ceil() as u64), Quantity::number(new.ceil()))
            } else {
                let span = Span::from_secs(new);
                (span.to_string().into(), Quantity::exact(span))
            };
            let goes_further = if *factor > 1.0 { new > current } else { new < current };
            only_if(goes_further, self.set(key, value, &describe(text)))
        };
        factors.iter().flat_map(multiply).collect()
    }

    /// The entries of the map, or the items of the list, at `key`. An item keeps this part's name.
    pub(super) fn children(&self, key: &str) -> Vec<Self> {
        let mut children = self.child(key, self.name, self.get(key)).entries();
        for topic in children.iter_mut().filter(|_| key == "topics") {
            topic.noun = topic_noun(topic.name);
        }
        children
    }

    fn entries(&self) -> Vec<Self> {
        let entries = self.values.as_object().into_iter().flatten();
        let items = self.values.as_array().into_iter().flatten().enumerate();
        entries
            .map(|(name, values)| self.child(name, name, values))
            .chain(items.map(|(index, values)| self.child(&index.to_string(), self.name, values)))
            .collect()
    }

    fn child(&self, key: &str, name: &'a str, values: &'a Value) -> Self {
        Self {
            name,
            path: format!("{}.{key}", self.path),
            values,
            noun: self.noun.clone(),
            ..*self
        }
    }

    /// The objects at any depth that have `key`, such as the `publish` steps of a handler.
    pub(super) fn descendants_with(&self, key: &str) -> Vec<Self> {
        let mut found = Vec::new();
        for entry in self.entries() {
            let entry = Self { name: self.name, ..entry };
            found.extend(entry.descendants_with(key));
            found.extend(entry.get(key).is_string().then_some(entry));
        }
        found
    }
}

impl<'a> Node<'a> {
    pub(super) fn replicas(&self) -> u32 {
        self.system.initial_replicas(self.index)
    }

    pub(super) fn is_service(&self) -> bool {
        self.get("kind") == "service"
    }

    /// The replication mode; empty unless the node is a store or a database.
    pub(super) fn mode(&self) -> &'a str {
        self.get("replication.mode").as_str().unwrap_or_default()
    }

    /// The faults that act on the node, each with its index.
    pub(crate) fn faults(&self) -> Vec<(usize, &'a Value)> {
        faults_on(self.system, self.index)
    }
}

impl<'a> Route<'a> {
    pub(super) fn caller(&self) -> Node<'a> {
        self.context.node(self.call.from)
    }

    pub(super) fn callee(&self) -> Node<'a> {
        self.context.node(self.call.to)
    }

    /// True if the caller has several replicas to choose from.
    pub(super) fn has_choice(&self) -> bool {
        self.callee().replicas() > 1
    }

    /// True if the call may be background work, which would be lost unnoticed if a cure refused it.
    pub(super) fn is_background(&self) -> bool {
        upstream_routes(self.system, &[self.call.route]).into_iter().any(|route| {
            self.context.route(route).caller().is_service() && !self.system.is_waited_for(route)
        })
    }

    /// True if a fault acts on the callee, or on a node that it waits for.
    pub(super) fn reaches_fault(&self) -> bool {
        self.system
            .call_tree(&self.call)
            .any(|call| !self.context.node(call.to).faults().is_empty())
    }

    /// Sets the size of the connection pool, and lowers the counts that must not exceed it.
    pub(super) fn with_pool_size(&self, size: u64, description: &Sentence) -> Alternatives {
        let counts = ["connections.initial", "connections.least"].into_iter();
        let keys = counts.filter(|key| self.count(key) > Some(size)).chain(["connections.size"]);
        self.set_all(&keys.map(|key| (key, size.into())).collect::<Vec<_>>(), description)
    }

    pub(super) fn attempts(&self) -> u32 {
        self.call.settings.retry.attempts
    }

    /// The seconds that the call may take before it misses a latency SLO of its requests, or before it or a caller times out.
    pub(super) fn time_budget(&self) -> f64 {
        let calls = upstream_routes(self.system, &[self.call.route]).into_iter();
        let timeouts = calls.filter_map(|route| self.system.call(route).max_attempt_duration());
        timeouts
            .map(Span::as_secs)
            .chain(self.context.latency_limit(&|kind| self.system.carries(&self.call, kind)))
            .reduce(f64::min)
            .unwrap_or(2.0)
    }
}

impl<'a> Deref for Node<'a> {
    type Target = Part<'a>;

    fn deref(&self) -> &Part<'a> {
        &self.part
    }
}

impl<'a> Deref for Route<'a> {
    type Target = Part<'a>;

    fn deref(&self) -> &Part<'a> {
        &self.part
    }
}

/// These routes, and then those that wait for them, the nearest first.
pub(in crate::diagnosis::fix) fn upstream_routes(system: &System<'_>, routes: &[u16]) -> Vec<u16> {
    let mut routes = routes.to_vec();
    let mut next = 0;
    while let Some(caller) = routes.get(next).map(|route| system.call(*route).from) {
        for call in system.calls_to(caller).filter(|_| !system.traits(caller).calls_later) {
            if !routes.contains(&call.route) {
                routes.push(call.route);
            }
        }
        next += 1;
    }
    routes
}

pub(super) fn only_if(applies: bool, alternatives: Alternatives) -> Alternatives {
    if applies { alternatives } else { Vec::new() }
}

/// Joins the first alternative of each list, then the second, and so on. A shorter list repeats its last.
pub(super) fn together(lists: impl IntoIterator<Item = Alternatives>) -> Alternatives {
    fn join(lists: &[Alternatives]) -> Alternatives {
        let nth = |index: usize| {
            let alternatives = lists.iter().filter_map(|list| list.get(index).or(list.last()));
            alternatives.flatten().cloned().collect()
        };
        (0..lists.iter().map(Vec::len).max().unwrap_or(0)).map(nth).collect()
    }
    join(&Vec::from_iter(lists))
}

/// Rounds a time in seconds up to the series 1 ms, 2 ms, 5 ms, 10 ms and so on.
pub(super) fn round_up(seconds: f64) -> Span {
    let decades = [1, 10, 100, 1000, 10_000, 100_000].into_iter();
    let mut spans =
        decades.flat_map(|decade| [1, 2, 5].map(|digit| Span::from_millis(digit * decade)));
    spans.find(|span| span.as_secs() >= 0.999 * seconds).unwrap_or(Span::from_millis(1_000_000))
}

pub(super) fn number(count: u64) -> Quantity {
    Quantity::number(count as f64)
}
