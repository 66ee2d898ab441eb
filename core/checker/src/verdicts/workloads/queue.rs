//! The queue workload: every acknowledged element must be dequeued, and every dequeued element must have been enqueued.
//!
//! `drain` dequeues all remaining elements. A history should end with it, since elements left in the queue count as lost. Duplicates are
//! reported but allowed (at-least-once delivery), as in Jepsen's total-queue checker.

use netsplit_base::collections::SortedMap;
use netsplit_base::params::Issue;

use super::{
    Tree, WorkloadAnomaly, WorkloadOperation, WorkloadVerdict, invalid_value_error, result_list,
    unsupported_error,
};
use crate::history::Value;
use crate::history::workload::End;

/// An element's acknowledged enqueues, possible enqueues and dequeues.
struct ElementCounts<'a> {
    /// The first enqueue or dequeue of the element.
    first_step: &'a WorkloadOperation,
    acked_enqueues: u32,
    attempted_enqueues: u32,
    dequeues: u32,
    /// The event index at which the first enqueue that did not fail was invoked.
    first_enqueued: u32,
    /// The event index of the first dequeue.
    first_dequeued: u32,
}

impl ElementCounts<'_> {
    fn record_dequeue(&mut self, step: &WorkloadOperation) {
        self.dequeues += 1;
        self.first_dequeued = self.first_dequeued.min(step.turns.1);
    }

    /// True if the element was dequeued before any enqueue of it began.
    fn is_phantom(&self) -> bool {
        self.first_dequeued < self.first_enqueued
    }
}

/// The counts of each element.
type CountsByElement<'a> = SortedMap<&'a Value, ElementCounts<'a>>;

/// The counts of an element, created on first use.
fn counts_of<'c, 'a>(
    counts: &'c mut CountsByElement<'a>,
    step: &'a WorkloadOperation,
    tree: &'a Tree,
) -> Result<&'c mut ElementCounts<'a>, Issue> {
    let element = tree.leaf().ok_or_else(|| invalid_value_error(step, "one element"))?;
    Ok(counts.entry(element).or_insert(ElementCounts {
        first_step: step,
        acked_enqueues: 0,
        attempted_enqueues: 0,
        dequeues: 0,
        first_enqueued: u32::MAX,
        first_dequeued: u32::MAX,
    }))
}

pub(super) fn check(steps: &[WorkloadOperation]) -> Result<WorkloadVerdict, Issue> {
    let mut counts = CountsByElement::new();
    for step in steps {
        match step.function.as_str() {
            "enqueue" => {
                let count = counts_of(&mut counts, step, &step.asked)?;
                if step.end != End::Failed {
                    count.attempted_enqueues += 1;
                    count.first_enqueued = count.first_enqueued.min(step.turns.0);
                }
                count.acked_enqueues += u32::from(step.end == End::Done);
            }
            "dequeue" if step.end == End::Done => {
                counts_of(&mut counts, step, &step.told)?.record_dequeue(step);
            }
            "drain" if step.end == End::Done => {
                for element in result_list(step, "a list of elements")? {
                    counts_of(&mut counts, step, element)?.record_dequeue(step);
                }
            }
            "dequeue" | "drain" => {}
            _ => return Err(unsupported_error(step, "enqueue, dequeue or drain")),
        }
    }
    let judgement = check_counts(&counts);
    Ok(inconclusive_reason(steps, &counts).map_or(judgement, WorkloadVerdict::inconclusive))
}

/// Returns a reason if the history cannot show whether the queue loses elements.
fn inconclusive_reason(
    steps: &[WorkloadOperation],
    counts: &CountsByElement<'_>,
) -> Option<&'static str> {
    if counts.values().any(ElementCounts::is_phantom) {
        return None;
    }
    if counts.values().all(|count| count.acked_enqueues + count.dequeues == 0) {
        return Some(
            "There is nothing to check, because no enqueue was acknowledged and no element was dequeued.",
        );
    }
    let removals = || steps.iter().filter(|step| step.function != "enqueue");
    if removals().next().is_none() {
        return Some(
            "The queue cannot be checked, because the history has no dequeue or drain operation.",
        );
    }
    let shortfalls =
        (counts.values()).map(|count| count.acked_enqueues.saturating_sub(count.dequeues));
    let missing_count = shortfalls.sum::<u32>() as usize;
    let mut indeterminate_removals = removals().filter(|step| step.end == End::Unknown);
    let may_have_been_removed = indeterminate_removals.clone().count() >= missing_count
        || indeterminate_removals.any(|step| step.function == "drain");
    (missing_count > 0 && may_have_been_removed).then_some(
        "Some enqueued elements are missing, but they may not be lost: a dequeue or drain with an unknown outcome may have removed them.",
    )
}

fn check_counts(counts: &CountsByElement<'_>) -> WorkloadVerdict {
    let mut evidence = Vec::new();
    for (element, count) in counts {
        if count.dequeues < count.acked_enqueues {
            let message =
                format!("Element {element} was successfully enqueued but never dequeued.");
            evidence.push(WorkloadAnomaly::involving(&[count.first_step], message));
        } else if count.is_phantom() {
            let message = format!("Element {element} was dequeued but never enqueued.");
            evidence.push(WorkloadAnomaly::involving(&[count.first_step], message));
        }
    }
    let acknowledged: u32 = counts.values().map(|count| count.acked_enqueues).sum();
    let duplicates = counts
        .values()
        .filter(|count| count.dequeues > count.attempted_enqueues && count.attempted_enqueues > 0);
    let duplicate_note = match duplicates.count() {
        0 => String::new(),
        count => format!(
            " Duplicate deliveries affected {}.",
            netsplit_base::params::counted(count, "element")
        ),
    };
    WorkloadVerdict::pass_or_fail(
        format!(
            "Every successfully enqueued element was dequeued ({acknowledged} in total).{duplicate_note}"
        ),
        format!(
            "Elements that were lost (enqueued but never dequeued) or unexpected (dequeued but never enqueued): {}.{duplicate_note}",
            evidence.len()
        ),
        evidence,
    )
}
