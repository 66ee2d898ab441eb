//! What the architecture diagram says about a design: the roles of its nodes and the policies of its calls. It needs no run.

use netsplit_base::collections::SortedMap;
use netsplit_base::sort;
use netsplit_base::time::Instant;
use netsplit_engine::plan::Plan;
use netsplit_scenario::node_kinds::call_purpose::{CallPurpose, call_purposes};
use netsplit_scenario::node_kinds::{self, contract::NodeContext};
use netsplit_scenario::scenario::phrase::{Phrase, Role, StepRole};
use netsplit_scenario::scenario::{Balance, Document, Scenario};
use serde::{Deserialize, Serialize};

use super::bands::{Latency, mean_latencies};
use crate::figures::design::CallDesign;

/// Separates the phrases of a label.
pub const PHRASE_SEPARATOR: &str = " \u{b7} ";

/// The labels of a design.
#[derive(Clone, PartialEq, Debug, Default, Serialize, Deserialize)]
pub struct Blueprint {
    /// The nodes and the calls, sorted by name.
    parts: Vec<LabelledPart>,
    pub(super) latencies: Vec<Latency>,
}

#[derive(Clone, PartialEq, Debug, Default, Serialize, Deserialize)]
pub(super) struct LabelledPart {
    pub name: String,
    is_call: bool,
    pub role: Role,
    /// The facts of `role` that state a default, and that the author has not written.
    pub defaults: Vec<Phrase>,
    pub is_external: bool,
    /// The labels of a call, but its policies.
    pub call: CallDesign,
    /// The part's settings as JSON, which reveal a change that no phrase shows.
    settings: String,
}

/// A node or a call, by its name in the scenario.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub enum DesignPart {
    /// A node, such as `app`.
    Node(String),
    /// A call, such as `lb->app`.
    Call(String),
}

/// A part whose settings differ between two designs. Both lists are empty if its label does not show the difference.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct LabelChange {
    /// The node or call.
    pub part: DesignPart,
    /// The phrases that only the new label has.
    pub added: Vec<String>,
    /// The phrases that only the old label has.
    pub removed: Vec<String>,
}

/// A label on one line.
pub fn label_text<'a>(phrases: impl IntoIterator<Item = &'a Phrase>) -> String {
    let texts: Vec<_> = phrases.into_iter().map(|phrase| phrase.long.text.as_str()).collect();
    texts.join(PHRASE_SEPARATOR)
}

impl Blueprint {
    /// The labels of a document; none if it is invalid. Its plan adds the latencies between regions.
    pub fn of(document: &Document, plan: Option<&Plan>) -> Self {
        let scenario = document.scenario();
        scenario.map_or_default(|scenario| Self::of_parsed(document, &scenario, plan))
    }

    /// Like [`Self::of`], for a caller that has the document's scenario.
    pub fn of_parsed(document: &Document, scenario: &Scenario, plan: Option<&Plan>) -> Self {
        let mut parts = Vec::new();
        let inheritance = document.inheritance();
        for (name, node) in &scenario.nodes {
            let written = &document.value()["nodes"][name];
            let mut role =
                node_kinds::of(node).role(NodeContext::new(scenario, name, node_kinds::of));
            let is_external = node_kinds::of(node).is_external();
            let is_default =
                |fact: &Phrase| fact.setting.as_ref().is_some_and(|key| written.get(key).is_none());
            // The meter of a card states its threads where they matter.
            role.facts.retain(|fact| {
                !(fact.setting.as_deref() == Some(Phrase::THREADS)
                    && (is_external || is_default(fact)))
            });
            let product = node.common.product.map(|product| &product.0.name);
            let is_unnamed =
                |name: &&String| !node.common.label.iter().any(|it| it.contains(*name));
            role.facts.splice(0..0, product.filter(is_unnamed).map(|name| Phrase::new(name)));
            let defaults = role.facts.iter().filter(|fact| is_default(fact)).cloned().collect();
            let (name, settings) = (name.clone(), written.to_string());
            parts.push(LabelledPart {
                name,
                role,
                defaults,
                is_external,
                settings,
                ..LabelledPart::default()
            });
        }
        let mut purposes: SortedMap<_, _> = call_purposes(scenario).into_iter().collect();
        for name in scenario.calls.keys() {
            purposes.entry(name.clone()).or_default();
        }
        for (name, CallPurpose { facts, users, is_async }) in purposes {
            let call = scenario.calls.get(&name);
            let stays_local = call.is_some_and(|call| call.balance == Balance::Nearest);
            parts.push(LabelledPart {
                is_call: true,
                role: Role {
                    facts: call.map_or_default(|it| inheritance.call_phrases(&name, it)),
                    ..Role::default()
                },
                call: CallDesign {
                    purpose: facts,
                    users,
                    is_async,
                    stays_local,
                    ..CallDesign::default()
                },
                settings: call.map_or_default(|_| document.value()["calls"][&name].to_string()),
                name,
                ..LabelledPart::default()
            });
        }
        sort::by(&mut parts, |part, other| part.name.cmp(&other.name));
        let latencies = plan.map_or_else(Vec::new, |plan| mean_latencies(plan, Instant::ZERO));
        Self { parts, latencies }
    }

    pub(super) fn part(&self, name: &str) -> Option<&LabelledPart> {
        self.parts.get(self.parts.binary_search_by_key(&name, |part| &part.name).ok()?)
    }

    /// The orchestrators.
    pub(super) fn sagas(&self) -> impl Iterator<Item = &LabelledPart> {
        self.parts.iter().filter(|part| !part.role.steps.is_empty())
    }

    /// The steps of all sagas.
    pub(super) fn steps(&self) -> impl Iterator<Item = &StepRole> {
        self.sagas().flat_map(|saga| &saga.role.steps)
    }

    pub(super) fn facts(&self, name: &str) -> &[Phrase] {
        self.part(name).map_or(&[], |part| &part.role.facts)
    }

    /// The label of a node or call, such as `500 ms · 2 attempts`.
    pub fn label(&self, name: &str) -> String {
        label_text(self.facts(name))
    }

    /// The phrases of a part, and the compensations of the steps that it runs.
    fn words(&self, name: &str) -> Vec<Phrase> {
        let undos = self
            .steps()
            .filter(|step| step.node == name)
            .map(|step| Phrase::new(&step.undo_text()));
        self.facts(name).iter().cloned().chain(undos).collect()
    }

    /// The parts that differ from those of an earlier design.
    pub fn changes_from(&self, before: &Self) -> Vec<LabelChange> {
        let only_in = |phrases: &[Phrase], others: &[Phrase]| -> Vec<String> {
            let is_new = |phrase: &&Phrase| others.iter().all(|other| other.short != phrase.short);
            phrases.iter().filter(is_new).map(|phrase| phrase.long.text.clone()).collect()
        };
        let dropped = before.parts.iter().filter(|part| self.part(&part.name).is_none());
        let change = |LabelledPart { name, is_call, .. }: &LabelledPart| {
            let [old, new] = [before, self].map(|design| design.words(name));
            let [was, is] =
                [before, self].map(|design| design.part(name).map_or("", |part| &part.settings));
            (was != is || old != new).then(|| LabelChange {
                part: if *is_call { DesignPart::Call } else { DesignPart::Node }(name.clone()),
                added: only_in(&new, &old),
                removed: only_in(&old, &new),
            })
        };
        self.parts.iter().chain(dropped).filter_map(change).collect()
    }
}
