//! Conservation of money in a choreographed saga: a ledger keeps funds or stock only for a completed order, and only once.

use netsplit_base::summary::Evidence;
use netsplit_engine::observer::{CheckResult, EvaluationContext};
use netsplit_machines::events::Effect;

use super::{Order, Orders, Settings};

/// The maximum number of units that a ledger takes for an order on any legal path through its states.
fn max_units_per_order(ledger: &Settings) -> u32 {
    let mut max_units_by_state: Vec<Option<u32>> = vec![None; ledger.state_names.len()];
    max_units_by_state[0] = Some(0);
    let mut relax_once = || {
        for transition in &ledger.transitions {
            let sources = max_units_by_state.iter().enumerate();
            let sources = sources.filter(|(state, _)| transition.from & 1 << state != 0);
            let units_before = sources.filter_map(|(_, units)| *units).max();
            let units_after = units_before.map(|units| match transition.does {
                Some(Effect::Take) => units + 1,
                Some(Effect::Return) => units.saturating_sub(1),
                None => units,
            });
            let target = &mut max_units_by_state[usize::from(transition.into)];
            *target = units_after.max(*target);
        }
        max_units_by_state.iter().flatten().copied().max().unwrap_or(0)
    };
    let mut relax_all = || ledger.state_names.iter().fold(0, |_, _| relax_once());
    // The first round covers every acyclic path. A second round raises the maximum only if a cycle reserves units.
    let acyclic_max = relax_all();
    if relax_all() == acyclic_max { acyclic_max } else { u32::MAX }
}

pub(in crate::node_kinds) fn money_conserved(facts: &EvaluationContext<'_>) -> CheckResult {
    let orders = facts.get::<Orders>();
    let ledgers = facts.plan.nodes_with::<Settings>();
    let ledgers: Vec<_> =
        ledgers.map(|(node, ledger)| (node, max_units_per_order(ledger))).collect();
    let excess = |(number, order): (&u32, &Order)| {
        let mut order_states = ledgers.iter().zip(&order.0);
        let is_completed = order_states
            .clone()
            .all(|((_, price), order_state)| *price == 0 || order_state.reserved_units > 0);
        order_states.find_map(|((node, price), order_state)| {
            let allowed_units = if is_completed { *price } else { 0 };
            (order_state.reserved_units > allowed_units).then_some((
                *number,
                *node,
                *order_state,
                allowed_units,
            ))
        })
    };
    let overcharges: Vec<_> = orders.0.iter().filter_map(excess).collect();
    let summary = format!(
        "Orders for which a ledger took funds or stock twice, or kept them although the order did not complete: {} of {}.",
        overcharges.len(),
        orders.0.len()
    );
    let evidence = overcharges.first().map(|(number, node, order_state, allowed_units)| Evidence {
        at: order_state.changed_at.as_secs(),
        requests: vec![*number],
        processes: vec![node.first],
        says: format!(
            "{} took too much for order {number} (units taken: {}, due: {allowed_units}).",
            node.label, order_state.reserved_units
        ),
    });
    CheckResult::checked(orders.0.len(), "orders", summary, evidence)
        .unless_unfinished(orders.1, "orders")
        .of_final_state(facts)
}
