//! Checks for dual-write anomalies: rows without an event, and events without a row.

use netsplit_base::internal::SortedMap;
use netsplit_base::summary::{Evidence, Polarity};
use netsplit_base::time::Instant;
use netsplit_base::topology::NodeShape;
use netsplit_base::unit::Unit;
use netsplit_engine::internal::writer_of;
use netsplit_engine::observer::{
    CheckResult, Derived, DisplayPriority, EvaluationContext, MetricDefinition, Observer,
    VerdictDefinition, no_note,
};
use netsplit_engine::plan::Plan;
use netsplit_engine::vocabulary::{Observed, TransactionChange};
use netsplit_machines::events::EventChange;

use super::event_counts::EventCounts;
use super::outbox_delay;
use crate::cause::{Mechanism, Part};
use crate::censoring::is_worst_case;
use crate::node_kinds::database::nodes_with_rows;
use crate::stores::leadership::inconclusive_during_failover;

/// The observer that compares rows with their events.
pub(in crate::node_kinds) const DUAL_WRITES: Observer = Observer {
    metrics: &[
        MetricDefinition {
            id: "rows_untold",
            name: "Unpublished rows",
            unit: Unit::Count,
            better: Polarity::Lower,
            shown: DisplayPriority::First,
            line: None,
            text: "Number of requests in the measurement window that committed a database row but never published the matching event.",
            applies: has_rows_and_topics,
            measure: |facts| {
                let writes = facts.get::<DualWrites>();
                let pending = writes.1 * usize::from(is_worst_case(facts));
                Some((writes.count_measured(DualWrite::is_unpublished) + pending) as f64)
            },
            note: no_note,
        },
        MetricDefinition {
            id: "events_phantom",
            name: "Phantom events",
            unit: Unit::Count,
            better: Polarity::Lower,
            shown: DisplayPriority::First,
            line: None,
            text: "Number of write requests in the measurement window that published an event but never committed the matching database row.",
            applies: has_rows_and_topics,
            measure: |facts| {
                Some(facts.get::<DualWrites>().count_measured(DualWrite::is_phantom) as f64)
            },
            note: no_note,
        },
        MetricDefinition {
            id: "events_repeated",
            name: "Rows published twice",
            unit: Unit::Count,
            better: Polarity::Lower,
            shown: DisplayPriority::Later,
            line: None,
            text: "Number of requests in the measurement window whose event was published to a broker more than once.",
            applies: has_rows_and_topics,
            measure: |facts| {
                Some(facts.get::<DualWrites>().count_measured(|write| write.is_repeated) as f64)
            },
            note: no_note,
        },
        outbox_delay::P99,
    ],
    verdicts: &[VerdictDefinition {
        id: "rows-and-events",
        name: "Atomicity of rows and events",
        applies: has_rows_and_topics,
        check: |facts| inconclusive_during_failover(facts, check(facts)),
    }],
    ..Observer::NONE
};

/// True if the scenario has both observed rows and topics.
fn has_rows_and_topics(plan: &Plan) -> bool {
    nodes_with_rows(plan).next().is_some() && !plan.shape.topics.is_empty()
}

/// The row and the event of a request.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
struct DualWrite {
    committed_at: Option<Instant>,
    published_at: Option<Instant>,
    /// The number of the request's commits that no failover has lost.
    surviving_commits: u32,
    /// True if the request has no event in a topic that one of its rows requires.
    lacks_topic: bool,
    /// True if one of the request's events was published more than once.
    is_repeated: bool,
    /// True if the request arrived during the warm-up. The verdict includes such requests, but metrics do not.
    is_in_warm_up: bool,
}

impl DualWrite {
    fn is_unpublished(&self) -> bool {
        self.committed_at.is_some() && self.published_at.is_none()
    }

    fn is_phantom(&self) -> bool {
        self.committed_at.is_none() && self.published_at.is_some()
    }
}

/// The rows and events of the requests that arrived before the cool-down, keyed by request. The second field counts the requests that are omitted
/// because their row or event is still pending.
struct DualWrites(SortedMap<u32, DualWrite>, usize);

impl DualWrites {
    fn count_measured(&self, predicate: impl Fn(&DualWrite) -> bool) -> usize {
        self.0.values().filter(|write| !write.is_in_warm_up && predicate(write)).count()
    }
}

impl Derived for DualWrites {
    fn of(facts: &EvaluationContext<'_>) -> Self {
        let (_, to) = facts.window();
        let operations = &facts.recording.operations;
        let is_checked = |request: u32| {
            let operation = operations.get(request as usize);
            operation.is_some_and(|operation| operation.arrived < to)
        };
        // An event of a read, such as a page view, needs no row.
        let may_have_row = |request: u32, known_writes: &SortedMap<u32, DualWrite>| {
            operations[request as usize].kind.mutates() || known_writes.contains_key(&request)
        };
        let tables: Vec<_> = nodes_with_rows(facts.plan).map(NodeShape::processes).collect();
        let counts = facts.get::<EventCounts>();
        let mut writes: SortedMap<_, DualWrite> = SortedMap::new();
        for observation in &facts.recording.observations {
            let is_at_table =
                tables.iter().any(|processes| processes.contains(&observation.process));
            match observation.what {
                Observed::Stored { value, .. } if is_at_table => {
                    let Some(request) = writer_of(value) else {
                        continue;
                    };
                    if is_checked(request) {
                        let table = facts.plan.shape.processes[observation.process as usize].node;
                        let write = writes.entry(request).or_default();
                        write.committed_at.get_or_insert(observation.at);
                        write.surviving_commits += 1;
                        write.lacks_topic |= counts.lacks_topic(facts, request, table);
                    }
                }
                Observed::Transaction { request, change: TransactionChange::Lost { .. } }
                    if is_at_table =>
                {
                    if let Some(write) = writes.get_mut(&request) {
                        write.surviving_commits = write.surviving_commits.saturating_sub(1);
                        write.committed_at =
                            write.committed_at.filter(|_| write.surviving_commits > 0);
                    }
                }
                Observed::Event { change: EventChange::Published { request }, .. }
                    if is_checked(request) && may_have_row(request, &writes) =>
                {
                    let write = writes.entry(request).or_default();
                    write.published_at.get_or_insert(observation.at);
                    write.is_repeated = counts.duplicated_requests.contains(&request);
                }
                _ => {}
            }
        }
        Self::without_pending(facts, writes)
    }
}

impl DualWrites {
    /// Drops the incomplete writes of unfinished requests, and counts them as pending.
    fn without_pending(
        facts: &EvaluationContext<'_>,
        mut writes: SortedMap<u32, DualWrite>,
    ) -> Self {
        let (from, _) = facts.window();
        let operations = &facts.recording.operations;
        let counts = facts.get::<EventCounts>();
        let unfinished = &facts.recording.unfinished;
        let total = writes.len();
        writes.retain(|request, write| {
            write.is_in_warm_up = operations[*request as usize].arrived < from;
            // A row in another database does not make up for a lost one.
            write.committed_at =
                write.committed_at.filter(|_| !counts.phantom_requests.contains(request));
            // An event in another topic does not make up for a missing event.
            write.published_at =
                write.published_at.filter(|_| write.committed_at.is_none() || !write.lacks_topic);
            let is_complete = write.committed_at.is_some() && write.published_at.is_some();
            is_complete && !counts.unpublished_requests.contains(request)
                || !unfinished.has(*request)
        });
        let pending = total - writes.len();
        Self(writes, pending)
    }
}

pub(crate) fn unpublished_rows(facts: &EvaluationContext<'_>) -> Vec<Part> {
    attribute_writes(facts, DualWrite::is_unpublished)
}

pub(crate) fn phantom_events(facts: &EvaluationContext<'_>) -> Vec<Part> {
    attribute_writes(facts, DualWrite::is_phantom)
}

fn attribute_writes(
    facts: &EvaluationContext<'_>,
    is_affected: fn(&DualWrite) -> bool,
) -> Vec<Part> {
    let writes = facts.get::<DualWrites>();
    let table = nodes_with_rows(facts.plan).next();
    let affected_writes =
        writes.0.iter().filter(|(_, write)| !write.is_in_warm_up && is_affected(write));
    affected_writes
        .filter_map(|(request, write)| {
            Some(
                Mechanism::Unknown
                    .at(table?.first)
                    .hits(*request, write.committed_at.or(write.published_at)?),
            )
        })
        .collect()
}

/// The requests that have a row without an event (true), or an event without a row (false).
pub fn torn_writes(facts: &EvaluationContext<'_>) -> Vec<(u32, bool)> {
    if !has_rows_and_topics(facts.plan) {
        return Vec::new();
    }
    let writes = facts.get::<DualWrites>();
    let anomalies =
        writes.0.iter().filter(|(_, write)| write.is_unpublished() || write.is_phantom());
    anomalies.map(|(request, write)| (*request, write.is_unpublished())).collect()
}

fn check(facts: &EvaluationContext<'_>) -> CheckResult {
    let writes = facts.get::<DualWrites>();
    let all_writes = writes.0.iter();
    let anomalies = all_writes.filter(|(_, write)| write.is_unpublished() || write.is_phantom());
    let anomalies: Vec<_> = anomalies.collect();
    let summary = match anomalies.len() {
        0 => format!(
            "Every committed row has a published event, and every published event has a committed row ({} checked).",
            writes.0.len()
        ),
        count => format!(
            "Requests that committed a row without publishing its event, or published an event without committing its row: {count} of {}.",
            writes.0.len()
        ),
    };
    let evidence = anomalies.first().map(|(request, write)| {
        let at = write.committed_at.or(write.published_at).unwrap_or_default().as_secs();
        let description = if write.is_unpublished() {
            format!("Request {request} committed its row at {at:.3} s, but no event was published for it.")
        } else {
            format!("Request {request} published an event at {at:.3} s, but its row was never committed or was lost.")
        };
        Evidence {
            at,
            requests: anomalies.iter().take(20).map(|(request, _)| **request).collect(),
            processes: Vec::new(),
            says: description,
        }
    });
    if let (None, Some(request)) =
        (&evidence, facts.get::<EventCounts>().ambiguous_requests.first())
    {
        return CheckResult::inconclusive(format!(
            "A failover lost one of the commits of request {request}, which has more events than surviving commits. The extra event is a phantom or a duplicate."
        ));
    }
    CheckResult::checked(writes.0.len(), "rows or events", summary, evidence)
        .unless_unfinished(writes.1, "writes")
        .of_final_state(facts)
}
