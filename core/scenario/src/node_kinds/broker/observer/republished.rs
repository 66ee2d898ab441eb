//! Finds the outbox rows that a subscriber handled more than once because a relay published them again.
//!
//! The broker stores each copy as a new event, so only the number of commits shows that it is a copy.

use netsplit_base::collections::SortedMap;
use netsplit_base::time::Instant;
use netsplit_engine::observer::EvaluationContext;
use netsplit_engine::plan::{Op, Plan, Program};
use netsplit_engine::vocabulary::{Observed, RequestKind, Verb};
use netsplit_engine::write_values::writer_of;

use super::histories::DeliveryHistory;
use crate::node_kinds::database::outboxes;

/// The part of a handled event in the repeated publication of a row.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum Republication {
    None,
    Original {
        /// When the subscriber handled the first copy.
        copy_handled_at: Instant,
    },
    Copy,
}

/// Marks the events of a request that one subscriber has handled, if they outnumber the request's commits.
pub(super) fn mark(facts: &EvaluationContext<'_>, histories: &mut [DeliveryHistory]) {
    let commits = commit_counts(facts);
    let mut handled: SortedMap<_, Vec<(Instant, usize)>> = SortedMap::new();
    for (index, history) in histories.iter().enumerate() {
        let row = (history.request, history.event.topic());
        if let Some(at) = history.handled_at[0].filter(|_| commits.contains_key(&row)) {
            handled.entry((row, history.route)).or_default().push((at, index));
        }
    }
    for ((row, _), mut events) in handled {
        netsplit_base::sort::ascending(&mut events);
        let (originals, copies) = events.split_at(commits[&row].min(events.len()));
        for (&(_, original), &(copy_handled_at, _)) in originals.iter().zip(copies) {
            histories[original].republication = Republication::Original { copy_handled_at };
        }
        for (_, copy) in copies {
            histories[*copy].republication = Republication::Copy;
        }
    }
}

/// The commits by request and topic, for the topics that only outboxes publish to.
fn commit_counts(facts: &EvaluationContext<'_>) -> SortedMap<(u32, RequestKind), usize> {
    let mut counts = SortedMap::new();
    let exclusive =
        outboxes(facts.plan).filter(|(_, topic)| !has_other_publisher(facts.plan, *topic));
    for (node, topic) in exclusive {
        for observation in facts.observations_of(node) {
            if let Observed::Stored { value, .. } = observation.what
                && let Some(request) = writer_of(value)
            {
                *counts.entry((request, topic)).or_default() += 1;
            }
        }
    }
    counts
}

fn has_other_publisher(plan: &Plan, topic: RequestKind) -> bool {
    let publishes = |program: &Program| {
        program
            .ops()
            .iter()
            .any(|op| matches!(op, Op::Publish { topic: to, .. } | Op::Enclose(to) if *to == topic))
    };
    let mut others = plan
        .shape
        .topology
        .nodes
        .iter()
        .enumerate()
        .filter(|(_, node)| outboxes(plan).all(|(outbox, _)| outbox.first != node.first));
    others.any(|(node, _)| {
        plan.settings.iter().any(|settings| {
            let handlers = &settings.nodes[node].handlers;
            let kinds = || (0..=u8::MAX).take(settings.priorities.len()).map(RequestKind);
            let programs = Verb::ALL.into_iter().flat_map(|verb| {
                kinds().map(move |kind| handlers.of(verb, kind)).chain(handlers.endpoints(verb))
            });
            programs.chain(&handlers.background).any(publishes)
        })
    })
}
