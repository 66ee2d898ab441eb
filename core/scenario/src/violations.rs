//! The size of a failed check: the number of its violations.

use std::cell::{Cell, RefCell};

use netsplit_base::internal::SortedMap;
use netsplit_base::summary::Verdict;
use netsplit_engine::observer::{Derived, EvaluationContext, VerdictDefinition};

/// The metric of a verdict whose check calls [`report`].
pub(crate) struct Count {
    pub verdict: &'static str,
    pub id: &'static str,
    pub name: &'static str,
    pub text: &'static str,
}

pub(crate) const COUNTS: [Count; 13] = [
    Count {
        verdict: "rules-hold",
        id: "invariant_violations",
        name: "Invariant violations",
        text: "Number of commits that broke an invariant which held before them. These violate `rules-hold`.",
    },
    Count {
        verdict: "adds-up",
        id: "wrong_rows",
        name: "Wrong rows",
        text: "Number of rows that break a final invariant at the end of the run. These violate `adds-up`.",
    },
    Count {
        verdict: "mutual-exclusion",
        id: "lock_violations",
        name: "Lock violations",
        text: "Number of writes made after a lock had passed to another holder or, if there are none, of overlapping locked steps. These violate `mutual-exclusion`.",
    },
    Count {
        verdict: "all-or-compensated",
        id: "torn_sagas",
        name: "Torn sagas",
        text: "Number of sagas with a step that was neither applied once nor undone. These violate `all-or-compensated`.",
    },
    Count {
        verdict: "nothing-stuck",
        id: "stuck_sagas",
        name: "Stuck sagas",
        text: "Number of sagas that were abandoned, or stalled for longer than one step may take. These violate `nothing-stuck`.",
    },
    Count {
        verdict: "atomic",
        id: "torn_transactions",
        name: "Torn transactions",
        text: "Number of distributed transactions that took effect at only some participants. These violate `atomic`.",
    },
    Count {
        verdict: "both-or-neither",
        id: "torn_reads",
        name: "Torn reads",
        text: "Number of reads that saw a part of a two-key transaction. These violate `both-or-neither`.",
    },
    Count {
        verdict: "one-shard-a-key",
        id: "misplaced_writes",
        name: "Misplaced writes",
        text: "Number of writes that went to a shard while another shard owned their key. These violate `one-shard-a-key`.",
    },
    Count {
        verdict: "data-at-home",
        id: "writes_abroad",
        name: "Writes abroad",
        text: "Number of writes that were stored outside their client's region. These violate `data-at-home`.",
    },
    Count {
        verdict: "bounded-staleness",
        id: "overdue_reads",
        name: "Overdue reads",
        text: "Number of reads that exceeded their store's staleness bound. These violate `bounded-staleness`.",
    },
    Count {
        verdict: "causal",
        id: "causal_violations",
        name: "Causal violations",
        text: "Number of times that a replica showed a write before one that it depends on. These violate `causal`.",
    },
    Count {
        verdict: "events-in-order",
        id: "reordered_events",
        name: "Reordered events",
        text: "Number of events that were processed ahead of an earlier event with the same key. These violate `events-in-order`.",
    },
    Count {
        verdict: "exactly-once",
        id: "misprocessed_events",
        name: "Misprocessed events",
        text: "Number of events that were lost, dead-lettered or processed again, or whose output is missing or repeated. These violate `exactly-once`.",
    },
];

/// The id of the metric that counts the violations of a verdict.
pub(crate) fn metric_of(verdict: &str) -> Option<&'static str> {
    COUNTS.iter().find(|count| count.verdict == verdict).map(|count| count.id)
}

/// The id of the verdict whose violations a metric counts.
pub(crate) fn verdict_of(metric: &str) -> Option<&'static str> {
    COUNTS.iter().find(|count| count.id == metric).map(|count| count.verdict)
}

/// The checks that have run, so that a verdict and its count share one.
#[derive(Default)]
struct Checks {
    finished: RefCell<SortedMap<&'static str, (Verdict, usize)>>,
    /// The violations that the running check has reported.
    reported: Cell<usize>,
}

impl Derived for Checks {
    fn of(_: &EvaluationContext<'_>) -> Self {
        Self::default()
    }
}

/// Adds to the violations of the running check.
pub(crate) fn report(facts: &EvaluationContext<'_>, count: usize) {
    let checks = facts.get::<Checks>();
    checks.reported.set(checks.reported.get() + count);
}

/// The verdict of a check and the number of its violations; `None` if it does not apply.
pub(crate) fn check(
    facts: &EvaluationContext<'_>,
    definition: &VerdictDefinition,
) -> Option<(Verdict, usize)> {
    let checks = facts.get::<Checks>();
    let known = checks.finished.borrow().get(&definition.id).cloned();
    known.or_else(|| {
        checks.reported.set(0);
        let result = (definition.of(facts)?, checks.reported.get());
        checks.finished.borrow_mut().insert(definition.id, result.clone());
        Some(result)
    })
}
