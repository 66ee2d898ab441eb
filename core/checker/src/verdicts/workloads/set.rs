//! The set workload: the final read must contain every element acknowledged or read before it began, and no element may be read without
//! being added.
//!
//! As in Jepsen's `set-full`, an indeterminate add may or may not appear, and earlier reads may be stale. If adds are `[key element]`
//! tuples, each key is a separate set, read with `[key nil]`.

use netsplit_base::collections::{SortedMap, SortedSet};
use netsplit_base::params::Issue;

use super::{
    Tree, WorkloadAnomaly, WorkloadOperation, WorkloadVerdict, invalid_value_error, result_list,
    unsupported_error,
};
use crate::history::Value;
use crate::history::workload::End;

/// The operations on one set.
#[derive(Default)]
struct SetHistory<'a> {
    /// The elements whose add did not fail, each with the event index of its first invocation.
    attempted_adds: SortedMap<&'a Value, u32>,
    /// The elements known to have been present, each with the earliest operation that proves its presence.
    known_present: SortedMap<&'a Value, &'a WorkloadOperation>,
    /// The final read and its result.
    final_read: Option<(&'a WorkloadOperation, &'a [Tree])>,
}

pub(super) fn check(steps: &[WorkloadOperation]) -> Result<WorkloadVerdict, Issue> {
    let sets = sets_by_key(steps)?;
    let evidence: Vec<_> = sets.values().flat_map(SetHistory::anomalies).collect();
    if sets.values().all(|set| set.final_read.is_none()) {
        return Ok(WorkloadVerdict::inconclusive("No read succeeded."));
    }
    let lacks_read =
        |set: &SetHistory<'_>| set.final_read.is_none() && !set.known_present.is_empty();
    if let Some((key, _)) = sets.iter().find(|(_, set)| lacks_read(set))
        && evidence.is_empty()
    {
        let message = format!("No read of the set at key {key} succeeded.");
        return Ok(WorkloadVerdict::inconclusive(&message));
    }
    let known_count: usize = sets.values().map(|set| set.known_present.len()).sum();
    if known_count == 0 {
        return Ok(WorkloadVerdict::inconclusive(
            "There is nothing to check, because no add was acknowledged and no element was read from the set.",
        ));
    }
    let pass_message = match sets.values().flat_map(SetHistory::missing_elements).count() {
        0 => {
            format!(
                "The set contains every element whose add was acknowledged ({known_count} in total)."
            )
        }
        unchecked_count if unchecked_count == known_count && evidence.is_empty() => {
            return Ok(WorkloadVerdict::inconclusive(
                "The set cannot be checked for lost elements, because no read started after an add was acknowledged.",
            ));
        }
        unchecked_count => format!(
            "No element is lost, but {unchecked_count} of {known_count} elements could not be checked, because their adds were not acknowledged before the final read started."
        ),
    };
    let fail_message = format!(
        "Elements that were lost (added but later missing) or unexpected (read but never added): {}.",
        evidence.len()
    );
    Ok(WorkloadVerdict::pass_or_fail(pass_message, fail_message, evidence))
}

/// True if additions are tuples `[key element]`.
pub(in crate::verdicts) fn is_keyed(steps: &[WorkloadOperation]) -> bool {
    let first_add = steps.iter().find(|step| step.function == "add");
    first_add.is_some_and(|step| split_tuple(&step.asked).is_some())
}

/// The sets by key. A history without keys has one set, under nil.
fn sets_by_key(steps: &[WorkloadOperation]) -> Result<SortedMap<&Value, SetHistory<'_>>, Issue> {
    let is_keyed = is_keyed(steps);
    let mut sets: SortedMap<_, SetHistory<'_>> = SortedMap::new();
    for step in steps {
        let (key, argument) = if is_keyed {
            let expected = "a tuple [key value], as in the first add";
            split_tuple(&step.asked).ok_or_else(|| invalid_value_error(step, expected))?
        } else {
            (&Value::Nil, &step.asked)
        };
        let set = sets.entry(key).or_default();
        match step.function.as_str() {
            "add" => set.record_add(step, argument)?,
            "read" if step.end == End::Done => set.record_read(step, key)?,
            "read" => {}
            _ => return Err(unsupported_error(step, "add or read")),
        }
    }
    Ok(sets)
}

fn split_tuple(value: &Tree) -> Option<(&Value, &Tree)> {
    match value.list()? {
        [Tree::Leaf(key), value] => Some((key, value)),
        _ => None,
    }
}

impl<'a> SetHistory<'a> {
    fn record_add(&mut self, step: &'a WorkloadOperation, element: &'a Tree) -> Result<(), Issue> {
        let element = element.leaf().ok_or_else(|| invalid_value_error(step, "one element"))?;
        if step.end != End::Failed {
            self.attempted_adds.entry(element).or_insert(step.turns.0);
        }
        if step.end == End::Done {
            self.mark_present(step, element);
        }
        Ok(())
    }

    /// Records a read, whose result is either `[key elements]` or just the elements.
    fn record_read(&mut self, step: &'a WorkloadOperation, key: &Value) -> Result<(), Issue> {
        const EXPECTED: &str = "a set of elements";
        let keyed_result = split_tuple(&step.told).filter(|(read_key, _)| *read_key == key);
        let keyed_elements = keyed_result.and_then(|(_, elements)| elements.list());
        let elements = keyed_elements.map_or_else(|| result_list(step, EXPECTED), Ok)?;
        for element in elements {
            self.mark_present(
                step,
                element.leaf().ok_or_else(|| invalid_value_error(step, EXPECTED))?,
            );
        }
        self.final_read = Some((step, elements));
        Ok(())
    }

    fn mark_present(&mut self, step: &'a WorkloadOperation, element: &'a Value) {
        let witness = self.known_present.entry(element).or_insert(step);
        if step.turns.1 < witness.turns.1 {
            *witness = step;
        }
    }

    /// The elements that were once present but are missing from the final read.
    fn missing_elements(&self) -> impl Iterator<Item = (&&'a Value, &&'a WorkloadOperation)> {
        let last_read = self.final_read.iter().flat_map(|(_, elements)| *elements);
        let present: SortedSet<_> = last_read.filter_map(Tree::leaf).collect();
        self.known_present.iter().filter(move |(element, _)| !present.contains(*element))
    }

    fn anomalies(&self) -> impl Iterator<Item = WorkloadAnomaly> {
        let missing_elements = self
            .missing_elements()
            .filter(|(element, _)| self.attempted_adds.contains_key(*element));
        let lost_elements = missing_elements.filter_map(|(element, witness)| {
            let (final_read, _) = self.final_read.filter(|(last, _)| witness.turns.1 < last.turns.0)?;
            let line = witness.line;
            let message =
                format!("Element {element} was successfully added on line {line} but later lost from the set.");
            Some(WorkloadAnomaly::involving(&[witness, final_read], message))
        });
        let known_elements = self.known_present.iter();
        lost_elements.chain(known_elements.filter_map(|(element, read)| {
            let message = match self.attempted_adds.get(*element) {
                None => format!("Element {element} was read from the set but never added."),
                Some(invoked) if *invoked > read.turns.1 => {
                    format!(
                        "The read on line {} returns element {element} before that element was added.",
                        read.line
                    )
                }
                Some(_) => return None,
            };
            Some(WorkloadAnomaly::involving(&[read], message))
        }))
    }
}
