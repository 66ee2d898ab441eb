//! Tests of checks and sweeps over many runs.

use super::*;

#[test]
fn a_check_is_current_until_either_design_changes() {
    let state = super::links::visit("?lab=start&rate=300/s&baseline=");
    let state = state.after(Action::Study(Some(Topic::Check)));
    let study = state.studies.current().cloned().unwrap();
    let is_current =
        |state: &State| study.was_started_with(state.design(), state.race.rival_design().as_ref());
    let designs = study.designs();
    assert_eq!(designs.len(), 2);
    assert!(
        designs[1].scenario.json.contains("300/s") && !designs[0].scenario.json.contains("300/s")
    );
    let links = study.links_query().answer(&Documents::default()).unwrap();
    assert!(links[1].contains("rate=300/s"), "{links:?}");
    let has_baseline = links.iter().any(|link| link.contains("baseline"));
    assert!(!has_baseline, "each link is of one design: {links:?}");
    assert!(is_current(&state));
    let state = state.after(set_control("rate", "200/s", false));
    assert!(!is_current(&state));
    let state = state.after(Action::Undo);
    assert!(is_current(&state), "it is what it was");
    let state = state.after(compare());
    assert!(!is_current(&state));
    let state = state.after(Action::Study(Some(Topic::Check)));
    let second_study = state.studies.current().unwrap();
    assert_eq!((second_study.designs().len(), second_study.number), (1, study.number + 1));
    assert!(state.after(Action::Study(None)).studies.current().is_none());
}

#[test]
fn a_sweep_stays_current_if_only_the_swept_control_changes() {
    let state = start_lab().after(Action::Study(Some(Topic::Sweep(Range::default()))));
    let range_for = |name: &str| Range { control: Some(name.to_owned()), ..Range::default() };
    let sweep = Sweep::new(state.design(), &range_for("rate")).unwrap();
    let is_current = |state: &State| {
        let query = state.studies.current().unwrap().equal_except_query(
            state.design(),
            vec![(sweep.control.name.clone(), sweep.values[0].clone())],
        );
        query.answer(&Documents::default()).unwrap()
    };
    let sweep_bounds = [&sweep.values[0], &sweep.values[sweep.values.len() - 1]];
    let Widget::Slider { kind, min, max, .. } = sweep.control.editor else {
        panic!("a rate has a slider");
    };
    assert_eq!(sweep_bounds, [&kind.print(min), &kind.print(max)]);
    assert_eq!(sweep.designs(state.design())[2].set[0].1, sweep.values[2]);
    let state = state.after(set_control("rate", &sweep.values[2], false));
    assert!(is_current(&state));
    assert_eq!(sweep.fractional_index(state.design()), Some(2.0));
    let other_control = state.design().controls.iter().find(|control| control.name != "rate");
    let path = "nodes.app.replicas";
    assert!(other_control.is_some() && document_of(state.design()).get("nodes.app").is_some());
    let state = state.after(set_control(path, "7", false));
    assert!(!is_current(&state));
    assert_eq!(Sweep::new(state.design(), &range_for("nope")), None);
    assert!(Sweep::new(state.design(), &range_for("global.errors")).is_some());
    let subrange =
        Range { ends: [Some("100/s".to_owned()), Some("200/s".to_owned())], ..range_for("rate") };
    let partial_sweep = Sweep::new(state.design(), &subrange).unwrap();
    assert_eq!(
        (&*partial_sweep.values[0], &*partial_sweep.values[partial_sweep.values.len() - 1]),
        ("100/s", "200/s")
    );
    assert!(partial_sweep.validate_bound("150/s").is_ok());
    assert!(
        partial_sweep.validate_bound("1ms").is_err()
            && partial_sweep.validate_bound("9000000/s").is_err()
    );
}
