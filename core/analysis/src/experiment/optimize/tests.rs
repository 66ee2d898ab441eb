use super::*;

fn optimizer() -> Optimizer {
    let mut document = netsplit_labs::presets::first().document();
    document.set("duration", "5s".into()).unwrap();
    document.set("faults", serde_json::json!([])).unwrap();
    let objectives = serde_json::json!([{ "want": "availability >= 99%" }]);
    document.set("objectives", objectives).unwrap();
    let axes = vec![Axis::parse("nodes.app.replicas=1..6").unwrap()];
    let options = Options { seeds: 4, confirmation_seeds: 3, ..Options::default() };
    Optimizer::new(&document, Space::new(axes).unwrap(), options).unwrap()
}

#[test]
fn the_order_of_results_and_duplicates_do_not_matter() {
    let mut serial_optimizer = optimizer();
    assert_eq!(serial_optimizer.outcome().winner, None);
    while let Some((number, trial)) = serial_optimizer.next_trial() {
        serial_optimizer.record(number, trial.evaluate());
    }
    let mut reversed_optimizer = optimizer();
    while !reversed_optimizer.is_over() {
        let round: Vec<_> = std::iter::from_fn(|| reversed_optimizer.next_trial()).collect();
        for (number, trial) in round.into_iter().rev() {
            let result = trial.evaluate();
            reversed_optimizer.record(number, result.clone());
            reversed_optimizer.record(number, result);
        }
    }
    let outcome = serial_optimizer.outcome();
    assert_eq!(outcome, reversed_optimizer.outcome());
    assert_eq!(outcome.winner.map(|winner| winner.passed), Some(7));
    assert_eq!(outcome.runs.total, reversed_optimizer.expected_runs());
}

#[test]
fn a_design_cannot_win_by_removing_the_target_of_a_fault() {
    // This lab crashes app/2.
    let document = netsplit_labs::presets::first().document();
    let space = Space::new(vec![Axis::parse("nodes.app.replicas=1,2").unwrap()]).unwrap();
    let mut optimizer = Optimizer::new(&document, space, Options::default()).unwrap();
    while let Some((number, trial)) = optimizer.next_trial() {
        optimizer.record(number, trial.evaluate());
    }
    let outcome = optimizer.outcome();
    let design = &outcome.designs[0];
    assert_eq!(design.status, Status::Invalid);
    assert!(design.reason.as_ref().unwrap().contains("app/2"));
}

#[test]
fn the_closest_design_is_plotted_even_if_it_is_not_on_the_frontier() {
    let mut optimizer = optimizer();
    while let Some((number, trial)) = optimizer.next_trial() {
        optimizer.record(number, trial.evaluate());
    }
    let mut outcome = optimizer.outcome();
    let closest = outcome.winner.take().unwrap();
    outcome.frontier.retain(|design| *design != closest);
    outcome.closest = Some(closest.clone());
    let plotted_designs = outcome.frontier_with_winner();
    assert!(plotted_designs.contains(&&closest));
    assert!(plotted_designs.is_sorted_by(|a, b| a.cost <= b.cost));
}
