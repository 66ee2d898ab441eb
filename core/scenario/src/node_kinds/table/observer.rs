//! Checks for dual-write anomalies: rows without an event, and events without a row.

use netsplit_base::internal::SortedMap;
use netsplit_base::summary::{Better, Evidence};
use netsplit_base::time::Instant;
use netsplit_base::topology::NodeShape;
use netsplit_base::unit::Unit;
use netsplit_engine::internal::writer_of;
use netsplit_engine::observer::{
    Derived, Facts, Judgement, MetricDefinition, Observer, Shown, VerdictDefinition, no_note,
};
use netsplit_engine::plan::Plan;
use netsplit_engine::vocabulary::{Observed, TransactionChange};
use netsplit_machines::events::EventChange;

use super::event_counts::EventCounts;
use super::outbox_delay;
use crate::cause::{Mechanism, Part};
use crate::censoring::is_worst_case;
use crate::node_kinds::database::nodes_with_rows;
use crate::stores::leadership::unless_failing_over;

/// The observer that compares rows with their events.
pub(in crate::node_kinds) const ROWS: Observer = Observer {
    metrics: &[
        MetricDefinition {
            id: "rows_untold",
            name: "Unpublished rows",
            unit: Unit::Count,
            better: Better::Lower,
            shown: Shown::First,
            line: None,
            text: "Number of requests in the measurement window that committed a database row but never published the matching event.",
            applies: has_both,
            measure: |facts| {
                let pairs = facts.get::<DualWrites>();
                let pending = pairs.1 * usize::from(is_worst_case(facts));
                Some((pairs.count(DualWrite::is_unpublished) + pending) as f64)
            },
            note: no_note,
        },
        MetricDefinition {
            id: "events_phantom",
            name: "Phantom events",
            unit: Unit::Count,
            better: Better::Lower,
            shown: Shown::First,
            line: None,
            text: "Number of write requests in the measurement window that published an event but never committed the matching database row.",
            applies: has_both,
            measure: |facts| Some(facts.get::<DualWrites>().count(DualWrite::is_phantom) as f64),
            note: no_note,
        },
        MetricDefinition {
            id: "events_repeated",
            name: "Rows published twice",
            unit: Unit::Count,
            better: Better::Lower,
            shown: Shown::Later,
            line: None,
            text: "Number of requests in the measurement window whose event was published to a broker more than once.",
            applies: has_both,
            measure: |facts| Some(facts.get::<DualWrites>().count(|pair| pair.is_repeated) as f64),
            note: no_note,
        },
        outbox_delay::P99,
    ],
    verdicts: &[VerdictDefinition {
        id: "rows-and-events",
        name: "Atomicity of rows and events",
        applies: has_both,
        check: |facts| unless_failing_over(facts, check(facts)),
    }],
    ..Observer::NONE
};

/// True if the scenario has both observed rows and topics.
fn has_both(plan: &Plan) -> bool {
    nodes_with_rows(plan).next().is_some() && !plan.shape.topics.is_empty()
}

/// The row and the event of a request.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
struct DualWrite {
    row: Option<Instant>,
    event: Option<Instant>,
    /// Number of its commits that no failover has lost.
    commits: u32,
    /// True if it has no event in a topic that belongs to one of its rows.
    lacks_topic: bool,
    /// True if one of its events was published more than once.
    is_repeated: bool,
    /// True if it arrived during the warm-up, which the verdict includes and metrics do not.
    is_in_warm_up: bool,
}

impl DualWrite {
    fn is_unpublished(&self) -> bool {
        self.row.is_some() && self.event.is_none()
    }

    fn is_phantom(&self) -> bool {
        self.row.is_none() && self.event.is_some()
    }
}

/// Rows and events before the cool-down, by request, and the number of requests left out because their second half is still pending.
struct DualWrites(SortedMap<u32, DualWrite>, usize);

impl DualWrites {
    fn count(&self, predicate: impl Fn(&DualWrite) -> bool) -> usize {
        self.0
            .values()
            .filter(|pair| !pair.is_in_warm_up && predicate(pair))
            .count()
    }
}

impl Derived for DualWrites {
    fn of(facts: &Facts<'_>) -> Self {
        let (from, to) = facts.window();
        let operations = &facts.recording.operations;
        let is_checked = |request: u32| {
            let operation = operations.get(request as usize);
            operation.is_some_and(|operation| operation.arrived < to)
        };
        // An event of a read, such as a page view, needs no row.
        let may_have_row = |request: u32, pairs: &SortedMap<u32, DualWrite>| {
            operations[request as usize].kind.mutates() || pairs.contains_key(&request)
        };
        let tables: Vec<_> = nodes_with_rows(facts.plan)
            .map(NodeShape::processes)
            .collect();
        let counts = facts.get::<EventCounts>();
        let mut pairs: SortedMap<_, DualWrite> = SortedMap::new();
        for observation in &facts.recording.observations {
            let is_row = tables
                .iter()
                .any(|processes| processes.contains(&observation.process));
            match observation.what {
                Observed::Stored { value, .. } if is_row => {
                    let Some(request) = writer_of(value) else {
                        continue;
                    };
                    if is_checked(request) {
                        let table = facts.plan.shape.processes[observation.process as usize].node;
                        let pair = pairs.entry(request).or_default();
                        pair.row.get_or_insert(observation.at);
                        pair.commits += 1;
                        pair.lacks_topic |= counts.lacks_topic(facts, request, table);
                    }
                }
                Observed::Transaction {
                    request,
                    change: TransactionChange::Lost { .. },
                } if is_row => {
                    if let Some(pair) = pairs.get_mut(&request) {
                        pair.commits = pair.commits.saturating_sub(1);
                        pair.row = pair.row.filter(|_| pair.commits > 0);
                    }
                }
                Observed::Event {
                    change: EventChange::Published { request },
                    ..
                } if is_checked(request) && may_have_row(request, &pairs) => {
                    let pair = pairs.entry(request).or_default();
                    pair.event.get_or_insert(observation.at);
                    pair.is_repeated = counts.repeated.contains(&request);
                }
                _ => {}
            }
        }
        let (unfinished, total) = (&facts.recording.unfinished, pairs.len());
        pairs.retain(|request, pair| {
            pair.is_in_warm_up = operations[*request as usize].arrived < from;
            // A row in another database does not make up for a lost one.
            pair.row = pair.row.filter(|_| !counts.orphaned.contains(request));
            // Nor does an event in another topic make up for a missing one.
            pair.event = pair
                .event
                .filter(|_| pair.row.is_none() || !pair.lacks_topic);
            let has_both = pair.row.is_some() && pair.event.is_some();
            has_both && !counts.incomplete.contains(request) || !unfinished.has(*request)
        });
        let pending = total - pairs.len();
        Self(pairs, pending)
    }
}

pub(crate) fn unpublished_rows(facts: &Facts<'_>) -> Vec<Part> {
    parts(facts, DualWrite::is_unpublished)
}

pub(crate) fn phantom_events(facts: &Facts<'_>) -> Vec<Part> {
    parts(facts, DualWrite::is_phantom)
}

fn parts(facts: &Facts<'_>, is_harmed: fn(&DualWrite) -> bool) -> Vec<Part> {
    let (pairs, table) = (
        facts.get::<DualWrites>(),
        nodes_with_rows(facts.plan).next(),
    );
    let harmed = pairs
        .0
        .iter()
        .filter(|(_, pair)| !pair.is_in_warm_up && is_harmed(pair));
    harmed
        .filter_map(|(request, pair)| {
            Some(
                Mechanism::Unknown
                    .at(table?.first)
                    .hits(*request, pair.row.or(pair.event)?),
            )
        })
        .collect()
}

/// The requests that have a row without an event (true), or an event without a row (false).
pub fn torn_writes(facts: &Facts<'_>) -> Vec<(u32, bool)> {
    if !has_both(facts.plan) {
        return Vec::new();
    }
    let pairs = facts.get::<DualWrites>();
    let torn = pairs
        .0
        .iter()
        .filter(|(_, pair)| pair.is_unpublished() || pair.is_phantom());
    torn.map(|(request, pair)| (*request, pair.is_unpublished()))
        .collect()
}

fn check(facts: &Facts<'_>) -> Judgement {
    let pairs = facts.get::<DualWrites>();
    let torn = pairs.0.iter();
    let torn = torn.filter(|(_, pair)| pair.is_unpublished() || pair.is_phantom());
    let torn: Vec<_> = torn.collect();
    let says = match torn.len() {
        0 => format!(
            "Every committed row has a published event, and every published event has a committed row ({} checked).",
            pairs.0.len()
        ),
        count => format!(
            "Requests that committed a row without publishing its event, or published an event without committing its row: {count} of {}.",
            pairs.0.len()
        ),
    };
    let evidence = torn.first().map(|(request, pair)| {
        let at = pair.row.or(pair.event).unwrap_or_default().as_secs();
        let says = if pair.is_unpublished() {
            format!("Request {request} committed its row at {at:.3} s, but no event was published for it.")
        } else {
            format!("Request {request} published an event at {at:.3} s, but its row was never committed or was lost.")
        };
        Evidence {
            at,
            requests: torn.iter().take(20).map(|(request, _)| **request).collect(),
            processes: Vec::new(),
            says,
        }
    });
    if let (None, Some(request)) = (&evidence, facts.get::<EventCounts>().ambiguous.first()) {
        return Judgement::inconclusive(format!(
            "A failover lost one of the commits of request {request}, which has more events than surviving commits. The extra event is a phantom or a duplicate."
        ));
    }
    Judgement::checked(pairs.0.len(), "rows or events", says, evidence)
        .unless_unfinished(pairs.1, "writes")
        .of_final_state(facts)
}
