//! Conservation of money in a choreographed saga: a ledger keeps funds or stock only for a completed order, and only once.

use netsplit_base::summary::Evidence;
use netsplit_engine::observer::{Facts, Judgement};
use netsplit_machines::events::Effect;

use super::{Order, Orders, Settings};

/// The maximum number of units that a ledger takes for an order on any legal path through its states.
fn price(ledger: &Settings) -> u32 {
    let mut max_in: Vec<Option<u32>> = vec![None; ledger.states.len()];
    max_in[0] = Some(0);
    let mut pass = || {
        for transition in &ledger.transitions {
            let sources = max_in.iter().enumerate();
            let sources = sources.filter(|(state, _)| transition.from & 1 << state != 0);
            let before = sources.filter_map(|(_, units)| *units).max();
            let after = before.map(|units| match transition.does {
                Some(Effect::Take) => units + 1,
                Some(Effect::Return) => units.saturating_sub(1),
                None => units,
            });
            let target = &mut max_in[usize::from(transition.into)];
            *target = after.max(*target);
        }
        max_in.iter().flatten().copied().max().unwrap_or(0)
    };
    let mut passes = || ledger.states.iter().fold(0, |_, _| pass());
    // Only a cycle that takes units raises the maximum any further.
    let acyclic = passes();
    if passes() == acyclic {
        acyclic
    } else {
        u32::MAX
    }
}

pub(in crate::node_kinds) fn money_conserved(facts: &Facts<'_>) -> Judgement {
    let orders = facts.get::<Orders>();
    let ledgers = facts.plan.nodes_with::<Settings>();
    let ledgers: Vec<_> = ledgers
        .map(|(node, ledger)| (node, price(ledger)))
        .collect();
    let excess = |(number, order): (&u32, &Order)| {
        let mut order_states = ledgers.iter().zip(&order.0);
        let is_completed = order_states
            .clone()
            .all(|((_, price), order_state)| *price == 0 || order_state.taken > 0);
        order_states.find_map(|((node, price), order_state)| {
            let due = if is_completed { *price } else { 0 };
            (order_state.taken > due).then_some((*number, *node, *order_state, due))
        })
    };
    let wrong: Vec<_> = orders.0.iter().filter_map(excess).collect();
    let says = format!(
        "Orders for which a ledger took funds or stock twice, or kept them although the order did not complete: {} of {}.",
        wrong.len(),
        orders.0.len()
    );
    let evidence = wrong
        .first()
        .map(|(number, node, order_state, due)| Evidence {
            at: order_state.at.as_secs(),
            requests: vec![*number],
            processes: vec![node.first],
            says: format!(
                "{} has taken too much for order {number} (units taken: {}, due: {due}).",
                node.label, order_state.taken
            ),
        });
    Judgement::checked(orders.0.len(), "orders", says, evidence)
        .unless_unfinished(orders.1, "orders")
        .of_final_state(facts)
}
