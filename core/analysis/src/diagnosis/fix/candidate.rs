//! A combination of changes, in which each setting has one value.

use netsplit_scenario::scenario::Document;
use netsplit_scenario::scenario::only_instance::Instance;
use netsplit_scenario::sentence;
use netsplit_scenario::sentence::{Piece, Sentence};
use serde_json::Value;

use super::cures::{Class, Cure};
use super::retune::Retuning;
use crate::distinct::distinct;
use crate::guidance::advisor::paths::addressable;
use crate::guidance::advisor::{Advice, with_settings};

/// Two changes share one sentence if it stays shorter than this many characters.
const MAX_JOINED_LENGTH: usize = 120;

/// Settings that belong together, and their words.
#[derive(Clone, PartialEq, Debug)]
pub(super) struct Change {
    /// An imperative clause.
    description: Sentence,
    pub(super) settings: Vec<(String, Value)>,
    /// The machine at which the settings aim a fault that stopped a node's only instance.
    pub(super) faulty_instance: Option<Instance>,
}

impl Change {
    pub(super) fn new(description: Sentence, settings: Vec<(String, Value)>) -> Self {
        Self { description, settings, faulty_instance: None }
    }
}

/// A cure or a new value, applied to one node or call.
#[derive(Clone, PartialEq, Debug)]
pub(super) struct Step {
    remedy: Remedy,
    change: Change,
}

#[derive(Clone, PartialEq, Debug)]
enum Remedy {
    Cure(Cure),
    Retuning(Retuning),
}

impl Step {
    pub(super) fn applies(&self, cure: Cure) -> bool {
        self.remedy == Remedy::Cure(cure)
    }

    pub(super) fn retuning(&self) -> Option<&Retuning> {
        match &self.remedy {
            Remedy::Cure(_) => None,
            Remedy::Retuning(retuning) => Some(retuning),
        }
    }

    pub(super) fn lowers_own_setting(&self) -> bool {
        self.retuning().is_some_and(|retuning| retuning.lowers)
    }

    pub(super) fn settings(&self) -> &[(String, Value)] {
        &self.change.settings
    }

    /// The name of a design with this step.
    pub(super) fn name(&self) -> &str {
        match &self.remedy {
            Remedy::Cure(cure) => cure.definition().name,
            Remedy::Retuning(retuning) => &retuning.name,
        }
    }

    fn class(&self) -> Class {
        match &self.remedy {
            Remedy::Cure(cure) => cure.definition().class,
            Remedy::Retuning(retuning) => retuning.class,
        }
    }

    fn lab(&self) -> &'static str {
        match self.remedy {
            Remedy::Cure(cure) => cure.definition().lab,
            Remedy::Retuning(_) => "",
        }
    }

    fn paths(&self) -> impl Iterator<Item = &str> {
        self.change.settings.iter().map(|(path, _)| path.as_str())
    }

    fn sets_key(&self, key: &str) -> bool {
        self.paths().any(|path| path.rsplit('.').next() == Some(key))
    }

    fn deduplicates(&self) -> bool {
        self.sets_key("idempotency") || self.sets_key("idempotent")
    }

    /// The nodes that the step changes. The calls to a node count as part of it. Idempotency is free, and so is dropping the policies of a call.
    fn nodes(&self) -> impl Iterator<Item = &str> {
        let is_free = self.deduplicates() || self.applies(Cure::IdempotencyKeys);
        self.settings().iter().filter(move |_| !is_free).filter_map(|(path, value)| {
            let mut keys = path.split('.');
            keys.next().filter(|section| *section != "faults")?;
            let mut ends = keys.next()?.split("->");
            let drops_call = keys.next().is_none() && value.is_null();
            if self.applies(Cure::Bulkheads) { ends.next() } else { ends.last() }
                .filter(|_| !drops_call)
        })
    }
}

#[derive(Clone, PartialEq, Debug, Default)]
pub(crate) struct Candidate {
    pub(super) steps: Vec<Step>,
}

impl Candidate {
    pub(super) fn of(cure: Cure, changes: Vec<Change>) -> Self {
        let step = |change| Step { remedy: Remedy::Cure(cure), change };
        Self { steps: distinct(changes).into_iter().map(step).collect() }
    }

    pub(super) fn retuning(retuning: Retuning, change: Change) -> Self {
        Self { steps: vec![Step { remedy: Remedy::Retuning(retuning), change }] }
    }

    /// True if both assign the same values, whatever their words.
    pub(super) fn equals(&self, other: &Self) -> bool {
        self.assignments().eq(other.assignments())
    }

    pub(super) fn paths(&self) -> impl Iterator<Item = &str> {
        self.steps.iter().flat_map(Step::paths)
    }

    pub(super) fn assignments(&self) -> impl Iterator<Item = &(String, Value)> {
        self.steps.iter().flat_map(Step::settings)
    }

    /// The nodes that the steps change, in their order.
    pub(super) fn nodes(&self) -> Vec<&str> {
        distinct(self.steps.iter().flat_map(Step::nodes))
    }

    /// The steps that leave a node as it is.
    pub(super) fn sparing(&self, node: &str) -> Self {
        let steps = self.steps.iter().filter(|step| step.nodes().all(|other| other != node));
        Self { steps: steps.cloned().collect() }
    }

    /// The last resort among the steps.
    pub(super) fn class(&self) -> Class {
        self.steps.iter().map(Step::class).max().unwrap_or(Class::Guarantee)
    }

    pub(super) fn applies(&self, cure: Cure) -> bool {
        self.steps.iter().any(|step| step.applies(cure))
    }

    /// True if a step adds replicas, threads or cores.
    pub(super) fn adds_machines(&self) -> bool {
        self.steps.iter().any(|step| matches!(step.class(), Class::Redundancy | Class::Capacity))
    }

    /// True if a step adds an instance that takes over from a failed one.
    pub(super) fn adds_spare(&self) -> bool {
        self.applies(Cure::Redundancy) || self.applies(Cure::ReplicatedLog)
    }

    pub(super) fn adds_retries(&self) -> bool {
        self.steps.iter().any(|step| match &step.remedy {
            Remedy::Cure(_) => step.sets_key("attempts"),
            Remedy::Retuning(retuning) => retuning.may_repeat,
        })
    }

    /// Adds steps, which replace those that they overwrite; `None` if they overwrite a part of a step, whose description would then be false.
    pub(super) fn and(&self, addition: &Self) -> Option<Self> {
        let is_overwritten = |old: &str| {
            let mut rests = addition.paths().filter_map(|new| old.strip_prefix(new));
            rests.any(|rest| rest.is_empty() || rest.starts_with('.'))
        };
        let mut combined = self.clone();
        combined.steps.retain(|step| !step.paths().all(is_overwritten));
        let is_written_within = |(path, object): &(String, Value)| {
            let mut keys = addition
                .paths()
                .filter_map(|new| new.strip_prefix(path.as_str())?.strip_prefix('.'));
            keys.any(|key| object.get(key).is_some())
        };
        let is_consistent =
            !combined.paths().any(is_overwritten) && !combined.assignments().any(is_written_within);
        combined.steps.extend_from_slice(&addition.steps);
        is_consistent.then_some(combined)
    }

    /// Only the steps that hold whatever the timing.
    pub(super) fn guarantees(&self) -> Self {
        let steps = self.steps.iter().filter(|step| step.class() == Class::Guarantee);
        Self { steps: steps.cloned().collect() }
    }

    /// The other steps; `None` if there are none, or if this one is a safeguard that a run may happen not to need.
    pub(super) fn without(&self, index: usize) -> Option<Self> {
        let mut rest = self.clone();
        let step = rest.steps.remove(index);
        let is_safeguard =
            step.applies(Cure::OverlappingQuorums) || step.deduplicates() && rest.adds_retries();
        (!is_safeguard && !rest.steps.is_empty()).then_some(rest)
    }

    pub(super) fn settings(&self, document: &Document) -> Vec<(String, Value)> {
        addressable(
            document,
            self.steps.iter().flat_map(|step| step.change.settings.clone()).collect(),
        )
    }

    pub(super) fn apply_to(&self, document: &Document) -> Option<Document> {
        with_settings(document, &self.settings(document)).ok()
    }

    /// The changes as imperative clauses. Those that differ only in one name become one.
    pub(super) fn clauses(&self) -> Vec<Sentence> {
        let mut groups: Vec<Vec<Vec<Piece>>> = Vec::new();
        for pieces in self.steps.iter().map(|step| step.change.description.pieces()) {
            if !groups.iter_mut().any(|group| join_clause(group, pieces)) {
                groups.push(pieces.iter().map(|piece| vec![piece.clone()]).collect());
            }
        }
        let list = |variants: &Vec<Piece>| {
            Sentence::list(
                &variants.iter().map(|piece| sentence![piece]).collect::<Vec<_>>(),
                "and",
            )
        };
        groups.iter().map(|group| group.iter().map(list).collect()).collect()
    }

    /// The changes as imperative sentences.
    pub(super) fn description(&self) -> Sentence {
        let join = |pair: &[Sentence]| {
            let joined = Sentence::list(pair, ", and");
            if joined.nominal_length() < MAX_JOINED_LENGTH {
                joined.stop()
            } else {
                pair.iter().cloned().map(Sentence::stop).collect()
            }
        };
        self.clauses().chunks(2).map(join).collect()
    }

    /// True if a step aims a fault at one of the machines that it adds.
    pub(super) fn moves_fault(&self) -> bool {
        self.steps.iter().any(|step| step.change.faulty_instance.is_some())
    }

    /// Says where a fault now hits, if the steps aim it at one machine.
    pub(super) fn fault_note(&self) -> Sentence {
        let instances = distinct(self.steps.iter().filter_map(|step| step.change.faulty_instance));
        let instance =
            if let [only] = instances[..] { only.words() } else { "one machine of each" };
        let note = (!instances.is_empty()).then(|| sentence!["the fault now hits only", instance]);
        note.unwrap_or_default().stop()
    }

    /// The changes as advice on a problem at `path`.
    pub(crate) fn advice(
        &self,
        document: &Document,
        rule: &'static str,
        path: &str,
        problem: &str,
    ) -> Advice {
        Advice {
            rule,
            path: path.to_owned(),
            problem: problem.to_owned(),
            remedy: sentence![self.description(), self.fault_note()].without_stop().to_string(),
            fix: self.settings(document),
            lab: self.steps.first().map_or("", Step::lab),
            source: "Simulation of this scenario",
            milder: Vec::new(),
            exposing_cell: None,
            key_metrics: &[],
        }
    }
}

/// Adds a clause to a group of clauses, if they differ only in one name. A group lists the variants of each piece.
fn join_clause(group: &mut [Vec<Piece>], pieces: &[Piece]) -> bool {
    if group.len() != pieces.len() {
        return false;
    }
    let differs = |index: &usize| group[*index] != std::slice::from_ref(&pieces[*index]);
    match (0..pieces.len()).filter(differs).collect::<Vec<_>>()[..] {
        [] => true,
        [index] if matches!(pieces[index], Piece::Node(_) | Piece::Topic(_)) => {
            if !group[index].contains(&pieces[index]) {
                group[index].push(pieces[index].clone());
            }
            true
        }
        _ => false,
    }
}
