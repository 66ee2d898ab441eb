//! Checks that all ledgers end up agreeing on each order, and counts reservations for orders that failed.

mod money;

pub(in crate::node_kinds) use money::money_conserved;

use netsplit_base::collections::SortedMap;
use netsplit_base::params::join_names;
use netsplit_base::summary::{Evidence, Polarity};
use netsplit_base::time::{Instant, Span};
use netsplit_base::topology::NodeShape;
use netsplit_base::unit::Unit;
use netsplit_engine::observer::{
    CheckResult, Derived, DisplayPriority, EvaluationContext, MetricDefinition, Observer,
    VerdictDefinition, no_note, quantiles,
};
use netsplit_engine::plan::Plan;
use netsplit_engine::vocabulary::Observed;
use netsplit_machines::events::Change;

use super::plan::Settings;
use crate::cause::{Mechanism, Part};
use crate::censoring::endless_waits;
use crate::node_kinds::broker::{misdeliveries, pending_predicate};

/// The observer of orders at ledgers.
pub(in crate::node_kinds) const ORDERS: Observer = Observer {
    metrics: &[
        MetricDefinition {
            id: "order_p99",
            name: "p99 time to settle",
            unit: Unit::Seconds,
            better: Polarity::Lower,
            shown: DisplayPriority::First,
            line: None,
            text: "99th percentile of the time from placing an order until the last ledger finished updating it. The time to settle covers only orders that were placed in the measurement window and on which all ledgers finally agreed.",
            applies: has_ledgers,
            measure: p99_settle_time,
            note: no_note,
        },
        MetricDefinition {
            id: "phantoms",
            name: "Leaked reservations",
            unit: Unit::Count,
            better: Polarity::Lower,
            shown: DisplayPriority::First,
            line: None,
            text: "Number of uncompensated orders in the measurement window: one ledger rejected the order, but another ledger never released the stock or funds reserved for it.",
            applies: has_ledgers,
            measure: |facts| Some(count_orders(facts, Order::has_leaked_reservation)),
            note: no_note,
        },
        MetricDefinition {
            id: "phantoms_passing",
            name: "Compensated reservations",
            unit: Unit::Count,
            better: Polarity::Lower,
            shown: DisplayPriority::Later,
            line: None,
            text: "Compensated orders: the number of orders in the measurement window that one ledger rejected, causing another ledger to release its reservation.",
            applies: has_ledgers,
            measure: |facts| Some(count_orders(facts, Order::has_released_reservation)),
            note: no_note,
        },
        MetricDefinition {
            id: "orders_torn",
            name: "Inconsistent orders",
            unit: Unit::Count,
            better: Polarity::Lower,
            shown: DisplayPriority::First,
            line: None,
            text: "Inconsistent orders: the number of orders in the measurement window on which the ledgers disagree at the end of the run. An order whose events are still pending does not count as inconsistent.",
            applies: has_ledgers,
            measure: |facts| Some(count_orders(facts, |order| !order.is_consistent())),
            note: no_note,
        },
    ],
    verdicts: &[VerdictDefinition {
        id: "orders-whole",
        name: "Order consistency",
        applies: has_ledgers,
        check,
    }],
    ..Observer::NONE
};

fn ledgers(plan: &Plan) -> impl Iterator<Item = &NodeShape> {
    plan.nodes_with::<Settings>().map(|(node, _)| node)
}

/// True if there are ledgers that may disagree.
fn has_ledgers(plan: &Plan) -> bool {
    ledgers(plan).nth(1).is_some()
}

/// True if the ledgers' funds are checked. A single ledger can charge an order twice, so an SLO may ask for it too.
pub(in crate::node_kinds) fn checks_money(plan: &Plan) -> bool {
    has_ledgers(plan) || ledgers(plan).next().is_some() && plan.wants("money-conserved")
}

/// The state of an order at one ledger.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
struct OrderState {
    reserved_units: u32,
    was_taken: bool,
    was_taken_twice: bool,
    is_refused: bool,
    /// Time of the last change.
    changed_at: Instant,
}

impl OrderState {
    fn apply(&mut self, change: Change, at: Instant) {
        match change {
            Change::Taken => {
                self.reserved_units += 1;
                self.was_taken_twice = self.was_taken;
                self.was_taken = true;
            }
            Change::Refused => self.is_refused = true,
            Change::Returned => self.reserved_units -= 1,
            Change::Entered(_) => return,
        }
        self.changed_at = at;
    }
}

/// The state of an order at every ledger.
#[derive(Clone, PartialEq, Eq, Debug)]
struct Order(Vec<OrderState>);

impl Order {
    fn is_consistent(&self) -> bool {
        self.0.iter().all(|order_state| order_state.reserved_units == self.0[0].reserved_units)
    }

    fn is_refused(&self) -> bool {
        self.0.iter().any(|order_state| order_state.is_refused)
    }

    fn has_leaked_reservation(&self) -> bool {
        self.is_refused() && self.0.iter().any(|order_state| order_state.reserved_units > 0)
    }

    fn has_released_reservation(&self) -> bool {
        self.is_refused()
            && self
                .0
                .iter()
                .any(|order_state| order_state.was_taken && order_state.reserved_units == 0)
    }
}

/// The orders placed before the cool-down, keyed by request. The second field counts the inconsistent orders that are omitted because they still have
/// pending events.
struct Orders(SortedMap<u32, Order>, usize);

impl Orders {
    /// The orders placed after the warm-up. Metrics use only these orders, whereas verdicts use all orders.
    fn measured(&self, facts: &EvaluationContext<'_>) -> impl Iterator<Item = (&u32, &Order)> {
        let operations = &facts.recording.operations;
        let (from, _) = facts.window();
        self.0.range(operations.partition_point(|operation| operation.arrived < from) as u32..)
    }
}

impl Derived for Orders {
    fn of(facts: &EvaluationContext<'_>) -> Self {
        let (_, to) = facts.window();
        let operations = &facts.recording.operations;
        let is_checked = |order: u32| operations[order as usize].arrived < to;
        let ledgers: Vec<_> = ledgers(facts.plan).map(|node| node.first).collect();
        let mut orders = SortedMap::new();
        for observation in &facts.recording.observations {
            let Observed::Order { order, change } = observation.what else {
                continue;
            };
            let index = ledgers.iter().position(|process| *process == observation.process);
            let Some(index) = index.filter(|_| is_checked(order)) else {
                continue;
            };
            let new_order = || Order(vec![OrderState::default(); ledgers.len()]);
            let order_state = &mut orders.entry(order).or_insert_with(new_order).0[index];
            order_state.apply(change, observation.at);
        }
        // Ignore orders that changed state without a reservation, a release or a rejection.
        orders.retain(|_, order| {
            order.0.iter().any(|order_state| *order_state != OrderState::default())
        });
        let is_pending = pending_predicate(facts);
        let total = orders.len();
        orders.retain(|number, order| order.is_consistent() || !is_pending(*number));
        let pending_count = total - orders.len();
        Self(orders, pending_count)
    }
}

fn count_orders(facts: &EvaluationContext<'_>, predicate: impl Fn(&Order) -> bool) -> f64 {
    let orders = facts.get::<Orders>();
    let matching_orders = orders.measured(facts).filter(|(_, order)| predicate(order));
    matching_orders.count() as f64
}

pub(crate) fn inconsistent_orders(facts: &EvaluationContext<'_>) -> Vec<Part> {
    attribute_orders(facts, |order| !order.is_consistent())
}

pub(crate) fn leaked_reservations(facts: &EvaluationContext<'_>) -> Vec<Part> {
    attribute_orders(facts, Order::has_leaked_reservation)
}

pub(crate) fn released_reservations(facts: &EvaluationContext<'_>) -> Vec<Part> {
    let part = |(number, order): (&u32, &Order)| {
        let (ledger, order_state) =
            ledgers(facts.plan).zip(&order.0).find(|(_, order_state)| order_state.is_refused)?;
        order
            .has_released_reservation()
            .then(|| Mechanism::Vetoed.at(ledger.first).hits(*number, order_state.changed_at))
    };
    facts.get::<Orders>().measured(facts).filter_map(part).collect()
}

fn attribute_orders(facts: &EvaluationContext<'_>, is_affected: fn(&Order) -> bool) -> Vec<Part> {
    let orders = facts.get::<Orders>();
    let delivery_problems = misdeliveries(facts);
    let part = |(number, order): (&u32, &Order)| {
        let order_states = || ledgers(facts.plan).zip(&order.0);
        let (ledger, latest_state) =
            order_states().max_by_key(|(_, order_state)| order_state.changed_at)?;
        let duplicate_cause = order_states()
            .find(|(_, order_state)| order_state.was_taken_twice)
            .map(|(ledger, _)| Mechanism::AppliedTwice.at(ledger.first));
        let cause = delivery_problems.get(number).copied().or(duplicate_cause);
        Some(
            cause
                .unwrap_or(Mechanism::Unknown.at(ledger.first))
                .hits(*number, latest_state.changed_at),
        )
    };
    orders.measured(facts).filter(|(_, order)| is_affected(order)).filter_map(part).collect()
}

fn p99_settle_time(facts: &EvaluationContext<'_>) -> Option<f64> {
    let operations = &facts.recording.operations;
    let orders = facts.get::<Orders>();
    let consistent_orders = orders.measured(facts).filter(|(_, order)| order.is_consistent());
    let settle_time = |(number, order): (&u32, &Order)| {
        let settled_at = order.0.iter().map(|order_state| order_state.changed_at).max();
        Some(settled_at? - operations[*number as usize].arrived)
    };
    let mut durations: Vec<_> = consistent_orders.filter_map(settle_time).collect();
    let is_pending = pending_predicate(facts);
    durations
        .extend(endless_waits(facts, &|order| is_pending(order) && !orders.0.contains_key(&order)));
    let [p99] = quantiles(&mut durations, [0.99]);
    p99.map(Span::as_secs)
}

fn check(facts: &EvaluationContext<'_>) -> CheckResult {
    let orders = facts.get::<Orders>();
    let inconsistencies = orders.0.iter().filter(|(_, order)| !order.is_consistent());
    let inconsistencies: Vec<_> = inconsistencies.collect();
    let all_orders = orders.0.values();
    let completed_orders =
        all_orders.filter(|order| order.is_consistent() && order.0[0].reserved_units > 0);
    let summary = match inconsistencies.len() {
        0 => format!(
            "The ledgers agree on every order (orders: {}, completed: {}); orders that did not complete were rejected or compensated.",
            orders.0.len(),
            completed_orders.count()
        ),
        count => {
            format!("The ledgers disagree (inconsistent orders: {count} of {}).", orders.0.len())
        }
    };
    let evidence = inconsistencies.first().map(|(number, order)| {
        let ledgers: Vec<_> = ledgers(facts.plan).collect();
        let order_states = facts.plan.nodes_with::<Settings>().zip(&order.0);
        let descriptions = order_states.map(|((node, ledger), order_state)| {
            let states = describe_state_history(facts, node.first, ledger, **number);
            format!("{} {} ({states})", node.label, describe_order(order_state))
        });
        let last_change = order.0.iter().map(|order_state| order_state.changed_at).max();
        Evidence {
            at: last_change.unwrap_or_default().as_secs(),
            requests: inconsistencies.iter().take(20).map(|(order, _)| **order).collect(),
            processes: ledgers.iter().map(|node| node.first).collect(),
            says: format!("Order {number}: {}.", descriptions.collect::<Vec<_>>().join(", ")),
        }
    });
    CheckResult::checked(orders.0.len(), "orders", summary, evidence)
        .unless_unfinished(orders.1, "orders")
        .of_final_state(facts)
}

/// Lists the states of an order at a ledger, which reveal reordered events.
fn describe_state_history(
    facts: &EvaluationContext<'_>,
    process: u32,
    ledger: &Settings,
    number: u32,
) -> String {
    let observations = facts.recording.observations.iter();
    let entered_states = observations.filter_map(|observation| match observation.what {
        Observed::Order { order, change: Change::Entered(state) }
            if order == number && observation.process == process =>
        {
            Some(state)
        }
        _ => None,
    });
    let states = std::iter::once(0).chain(entered_states);
    join_names(states.map(|state| ledger.state_names[usize::from(state)].as_str()))
}

/// Summarises the state of an order at a ledger.
fn describe_order(order_state: &OrderState) -> String {
    let at = order_state.changed_at.as_secs();
    match (order_state.reserved_units, order_state.is_refused, order_state.was_taken) {
        (0, true, _) => format!("rejected it at {at:.3} s"),
        (0, false, true) => format!("released its reservation at {at:.3} s"),
        (0, false, false) => "has no reservation".to_owned(),
        (taken, ..) => format!("has had {taken} reserved since {at:.3} s"),
    }
}
