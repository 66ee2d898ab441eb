//! The set workload: the final read must contain every element acknowledged or read before it began, and no element may be read without
//! being added.
//!
//! As in Jepsen's `set-full`, an indeterminate add may or may not appear, and earlier reads may be stale. If adds are `[key element]`
//! tuples, each key is a separate set, read with `[key nil]`.

use netsplit_base::internal::{SortedMap, SortedSet};
use netsplit_base::params::Issue;

use super::{Fault, Judgement, Step, Tree, told_list, unfit, unknown};
use crate::history::Value;
use crate::history::workload::End;

/// The operations on one set.
#[derive(Default)]
struct Set<'a> {
    /// Elements whose addition has not failed, each with the turn at which it was first invoked.
    tried: SortedMap<&'a Value, u32>,
    /// Elements known to have been present, each with the first operation that showed it.
    known: SortedMap<&'a Value, &'a Step>,
    /// The read that began last, and what it found.
    last: Option<(&'a Step, &'a [Tree])>,
}

pub(super) fn check(steps: &[Step]) -> Result<Judgement, Issue> {
    let sets = sets(steps)?;
    let evidence: Vec<_> = sets.values().flat_map(Set::faults).collect();
    if sets.values().all(|set| set.last.is_none()) {
        return Ok(Judgement::undecided("No read succeeded."));
    }
    let unread = |set: &Set<'_>| set.last.is_none() && !set.known.is_empty();
    if let Some((key, _)) = sets.iter().find(|(_, set)| unread(set))
        && evidence.is_empty()
    {
        let says = format!("No read of the set at key {key} succeeded.");
        return Ok(Judgement::undecided(&says));
    }
    let known: usize = sets.values().map(|set| set.known.len()).sum();
    if known == 0 {
        return Ok(Judgement::undecided(
            "There is nothing to check, because no add was acknowledged and no element was read from the set.",
        ));
    }
    let well = match sets.values().flat_map(Set::missing).count() {
        0 => {
            format!("The set contains every element whose add was acknowledged ({known} in total).")
        }
        late if late == known && evidence.is_empty() => {
            return Ok(Judgement::undecided(
                "The set cannot be checked for lost elements, because no read started after an add was acknowledged.",
            ));
        }
        late => format!(
            "No element is lost, but {late} of {known} elements could not be checked, because their adds were not acknowledged before the final read started."
        ),
    };
    let badly = format!(
        "Elements that were lost (added but later missing) or unexpected (read but never added): {}.",
        evidence.len()
    );
    Ok(Judgement::of(well, badly, evidence))
}

/// True if additions are tuples `[key element]`.
pub(in crate::verdicts) fn is_keyed(steps: &[Step]) -> bool {
    let first = steps.iter().find(|step| step.function == "add");
    first.is_some_and(|step| tuple(&step.asked).is_some())
}

/// The sets by their keys; a single one has the key nil.
fn sets(steps: &[Step]) -> Result<SortedMap<&Value, Set<'_>>, Issue> {
    let is_keyed = is_keyed(steps);
    let mut sets: SortedMap<_, Set<'_>> = SortedMap::new();
    for step in steps {
        let (key, asked) = if is_keyed {
            let allowed = "a tuple [key value], as in the first add";
            tuple(&step.asked).ok_or_else(|| unfit(step, allowed))?
        } else {
            (&Value::Nil, &step.asked)
        };
        let set = sets.entry(key).or_default();
        match step.function.as_str() {
            "add" => set.add(step, asked)?,
            "read" if step.end == End::Done => set.read(step, key)?,
            "read" => {}
            _ => return Err(unknown(step, "add or read")),
        }
    }
    Ok(sets)
}

fn tuple(value: &Tree) -> Option<(&Value, &Tree)> {
    match value.list()? {
        [Tree::Leaf(key), value] => Some((key, value)),
        _ => None,
    }
}

impl<'a> Set<'a> {
    fn add(&mut self, step: &'a Step, element: &'a Tree) -> Result<(), Issue> {
        let element = element.leaf().ok_or_else(|| unfit(step, "one element"))?;
        if step.end != End::Failed {
            self.tried.entry(element).or_insert(step.turns.0);
        }
        if step.end == End::Done {
            self.know(step, element);
        }
        Ok(())
    }

    /// The answer to a read may repeat the key, or be the elements alone.
    fn read(&mut self, step: &'a Step, key: &Value) -> Result<(), Issue> {
        const ALLOWED: &str = "a set of elements";
        let keyed = tuple(&step.told).filter(|(own, _)| *own == key);
        let keyed = keyed.and_then(|(_, elements)| elements.list());
        let found = keyed.map_or_else(|| told_list(step, ALLOWED), Ok)?;
        for element in found {
            self.know(step, element.leaf().ok_or_else(|| unfit(step, ALLOWED))?);
        }
        self.last = Some((step, found));
        Ok(())
    }

    fn know(&mut self, step: &'a Step, element: &'a Value) {
        let first = self.known.entry(element).or_insert(step);
        if step.turns.1 < first.turns.1 {
            *first = step;
        }
    }

    /// Elements that were there at some time, and that the last read has not found.
    fn missing(&self) -> impl Iterator<Item = (&&'a Value, &&'a Step)> {
        let found = self.last.iter().flat_map(|(_, found)| *found);
        let found: SortedSet<_> = found.filter_map(Tree::leaf).collect();
        self.known
            .iter()
            .filter(move |(element, _)| !found.contains(*element))
    }

    fn faults(&self) -> impl Iterator<Item = Fault> {
        let added = self
            .missing()
            .filter(|(one, _)| self.tried.contains_key(*one));
        let lost = added.filter_map(|(element, told)| {
            let (last, _) = self.last.filter(|(last, _)| told.turns.1 < last.turns.0)?;
            let line = told.line;
            let says =
                format!("Element {element} was successfully added on line {line} but later lost from the set.");
            Some(Fault::shown_by(&[told, last], says))
        });
        let known = self.known.iter();
        lost.chain(known.filter_map(|(element, read)| {
            let says = match self.tried.get(*element) {
                None => format!("Element {element} was read from the set but never added."),
                Some(invoked) if *invoked > read.turns.1 => {
                    format!(
                        "The read on line {} returns element {element} before that element was added.",
                        read.line
                    )
                }
                Some(_) => return None,
            };
            Some(Fault::shown_by(&[read], says))
        }))
    }
}
