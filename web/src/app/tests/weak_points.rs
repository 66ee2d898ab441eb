//! The map of weak points: when it opens, and what its cells, its changes and its links do.

use netsplit_replay::figures::weak_points::{CellState, MapCell, WeakPointFigure};
use netsplit_session::screen::statement::Statement;
use netsplit_session::weak_points::{Job, ProposedChange};

use super::shared_screens::differences;
use super::statements::{drag, own_design};
use super::*;
use crate::store::Ownership;
use crate::store::weak_points::{Fixes, WeakPointAction};

/// Reviews and orders share the threads of one service, and only reviews use the cache.
pub(super) fn calm_design() -> serde_json::Value {
    json!({
        "v": 1, "duration": "15s",
        "requests": { "review": { "weight": 1 }, "order": { "weight": 1 } },
        "nodes": {
            "users": { "kind": "client" },
            "api": { "kind": "service", "threads": 4, "handlers": { "review": [{ "call": "reviews" }], "order": [{ "work": "2ms" }] } },
            "reviews": { "kind": "service", "label": "Ratings", "handlers": { "any": [{ "work": "1ms" }] } },
        },
        "workload": { "users": { "loop": "open", "to": "api", "rate": "20/s", "mix": { "requests": ["review", "order"] } } },
        "slos": ["availability >= 90%"],
    })
}

fn visit_calm(query: &str) -> Rc<State> {
    visit(&format!("?{query}#s1={}", pack(&calm_design())))
}

pub(super) fn act(state: &Rc<State>, action: WeakPointAction) -> Rc<State> {
    settle(Rc::clone(state).after(Action::WeakPoints(action)))
}

fn cell(state: &State, id: &str) -> MapCell {
    state.weak_point_map().unwrap().cells().find(|cell| cell.id == id).unwrap().clone()
}

pub(super) fn with_timeout(state: &Rc<State>, call: &str) -> Rc<State> {
    let change = ProposedChange {
        text: "Time out calls to Ratings.".to_owned(),
        gain: String::new(),
        cost: String::new(),
        set: vec![format!("calls.{call}.timeout=30ms")],
    };
    act(
        &act(state, WeakPointAction::Fixes(Fixes::Searching)),
        WeakPointAction::Fixes(Fixes::Found(vec![(change, true)])),
    )
}

#[test]
fn only_the_page_of_a_design_without_an_incident_opens_on_the_map() {
    let opened = visit_calm("");
    assert_eq!(opened.screen.weak_points, Some(WeakPointFigure::Map));
    assert!(opened.screen.statement.text().starts_with("If Ratings service hangs"));
    let worst = cell(&opened, "reviews:hang");
    assert!(worst.is_selected && worst.state == CellState::Spreading);
    assert!(opened.sliders().shown().iter().any(|control| control.name == "global.load"));
    for query in ["embed=1", "e=9", "figure=system", "tab=log"] {
        assert_eq!(visit_calm(query).screen.weak_points, None, "{query}");
    }
    let with_incident = visit(&own_design());
    assert!(!with_incident.shows_weak_points());
    assert!(act(&with_incident, WeakPointAction::Open(WeakPointFigure::Map)).shows_weak_points());
}

#[test]
fn the_incident_of_a_cell_is_a_trial_until_it_is_kept() {
    let linked = visit_calm("");
    let saved = Rc::clone(&linked).after(Action::SetOwnership(Ownership::default()));
    for opened in [linked, saved] {
        let watched = act(&opened, WeakPointAction::Watch("api:crash".to_owned()));
        assert!(!watched.shows_weak_points() && watched.misses_own_slo());
        assert!(matches!(watched.screen.statement, Statement::Diagnosis(_)));
        assert_eq!(**watched.settings.authored(), **opened.design());
        let back = settle(Rc::clone(&watched).after(Action::DiscardTrial));
        assert!(**back.design() == **opened.design() && cell(&back, "api:crash").is_selected);
        let kept = settle(watched.after(Action::KeepTrial));
        assert!(kept.settings.authored().faults == 1 && !kept.shows_weak_points());
    }
}

#[test]
fn after_a_change_the_old_cells_are_dimmed_and_the_worst_runs_first() {
    let opened = visit_calm("");
    let dragged = Rc::clone(&opened).after(set_control("global.latency", "5ms", true));
    assert!(cell(&dragged, "reviews:hang").is_outdated && dragged.wanted_survey().is_none());
    let mut table = (**dragged.weak_points.shown().unwrap()).clone();
    let plan = opened.weak_points.shown().unwrap().design().unwrap().clone();
    table.receive(netsplit_session::weak_points::JobResult::Plan(plan));
    // The second failure of the second part.
    assert_eq!(
        table.next_job(netsplit_session::weak_points::Scope::Cells, &[]),
        Some(Job::Cell(4))
    );
    assert!(!cell(&drag(opened, "global.latency", "5ms"), "reviews:hang").is_outdated);
}

#[test]
fn a_cell_shows_its_first_seed_but_never_passes_on_it() {
    use netsplit_session::weak_points::{JobResult, Scope, SurveyRequest, Surveyor, WeakPoints};
    let mut design = calm_design();
    design["nodes"]["db"] = json!({ "kind": "store", "product": "etcd" });
    design["nodes"]["api"]["handlers"]["order"] = json!([{ "call": "db" }]);
    let mut key = visit_calm("").weak_points.shown().unwrap().key().clone();
    key.scenario.json = design.to_string().into();
    let (mut table, mut surveyor) = (WeakPoints::new(key.clone(), None), Surveyor::default());
    surveyor.execute(SurveyRequest::Open(key));
    let mut jobs = Vec::new();
    while let Some(job) = table.next_job(Scope::Cells, &[]) {
        let result = surveyor.execute(table.request(job)).unwrap();
        table.receive(result.clone());
        if let JobResult::Unsettled(index, cell) = result {
            let map = table.map(None, None);
            let shown = map.cells().nth(index as usize).unwrap();
            assert_eq!(shown.is_outdated, cell.is_harmful());
            assert!(shown.state != CellState::Harmless && !table.is_complete());
        }
        jobs.push(job);
    }
    let first = jobs.iter().position(|job| matches!(job, Job::Settle(_))).unwrap();
    assert!(jobs[first..].iter().all(|job| matches!(job, Job::Settle(_))), "{jobs:?}");
    assert!(
        table.map(None, None).cells().all(|it| it.state != CellState::Running && !it.is_outdated)
    );
}

#[test]
fn the_load_limit_is_stated_only_for_the_design_that_was_tested() {
    let label = |state: &State| state.weak_points.shown().unwrap().load_limit().unwrap().label;
    let opened = visit_calm("");
    assert_eq!(label(&opened), "Holds at least 64\u{d7}");
    let dragged = opened.after(set_control("global.latency", "5ms", true));
    assert_eq!(label(&dragged), "Finding the limit\u{2026}");
    let mut design = calm_design();
    design["faults"] = json!([{ "fault": "crash", "target": "api", "at": "5s", "lasts": "5s" }]);
    design["nodes"]["api"]["threads"] = 1.into();
    design["slos"] = json!(["p99 <= 50ms"]);
    let limited = label(&visit(&format!("?figure=weak-points#s1={}", pack(&design))));
    assert!(limited.starts_with("Holds up to") && limited.contains("\u{d7} without faults"));
}

#[test]
fn the_numbers_name_their_run_while_the_statement_is_about_another() {
    let caption = |state: &State| state.screen.numbers_caption.clone();
    let opened = visit_calm("");
    assert_eq!(caption(&opened).unwrap(), "While nothing fails");
    assert_eq!(
        caption(&with_timeout(&opened, "api->reviews")).unwrap(),
        "While nothing fails, before the changes"
    );
    assert_eq!(caption(&act(&opened, WeakPointAction::Watch("api:crash".to_owned()))), None);
    let with_incident = act(&visit(&own_design()), WeakPointAction::Open(WeakPointFigure::Map));
    assert_eq!(caption(&with_incident).unwrap(), "With the design's incident");
}

#[test]
fn a_cell_has_the_percentage_of_all_requests_that_fail() {
    let opened = visit_calm("");
    let percentage = |id| cell(&opened, id).percentage;
    assert_eq!([percentage("api:crash"), percentage("reviews:slow")], [100, 0]);
    // Half of the requests are reviews.
    assert!((40..=60).contains(&percentage("reviews:crash")));
}

#[test]
fn a_ticked_change_alters_the_cells_and_only_apply_alters_the_design() {
    let opened = visit_calm("");
    let ticked = with_timeout(&opened, "api->reviews");
    let fixed = cell(&ticked, "reviews:hang");
    assert!(fixed.state == CellState::Failing && fixed.is_changed);
    assert!(!cell(&ticked, "api:crash").is_changed && ticked.design() == opened.design());
    let unticked = act(&ticked, WeakPointAction::Tick(0));
    assert_eq!(cell(&unticked, "reviews:hang").state, CellState::Spreading);
    let applied = settle(ticked.after_all(vec![Action::KeepTrial, Action::KeepTrial]));
    assert!(applied.design().text().contains("30ms") && applied.settings.mode().fixes().is_none());
    assert!(applied.comparison_run().is_none() && applied.view.changes.is_empty());
    assert_eq!(cell(&applied, "reviews:hang").state, CellState::Failing);
    assert_eq!(**applied.after(Action::Undo).design(), **opened.design());
}

#[test]
fn the_workspace_keeps_the_cells_and_returns_to_the_map() {
    let editing = settle(visit_calm("").after(Action::Editor(true)));
    let edited = settle(editing.after(set_control("calls.api->reviews.timeout", "30ms", false)));
    assert!(edited.canvas_cells().unwrap().cells().all(|cell| cell.state < CellState::Spreading));
    assert!(settle(edited.after(Action::Editor(false))).shows_weak_points());
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn every_shared_form_shows_the_figure_the_cell_and_the_changes() {
    let opened = visit_calm("");
    let table = act(&opened, WeakPointAction::Open(WeakPointFigure::Table));
    let screens = [
        act(&table, WeakPointAction::Select("api:crash".to_owned())),
        with_timeout(&opened, "api->reviews"),
        act(&opened, WeakPointAction::Watch("reviews:hang".to_owned())),
        settle(Rc::clone(&opened).after(Action::Figure("system".to_owned()))),
        opened,
    ];
    let lab = netsplit_labs::presets::first().document();
    let problems: Vec<_> = screens.iter().flat_map(|screen| differences(screen, &lab)).collect();
    assert!(problems.is_empty(), "{}", problems.join("\n"));
}

#[test]
fn the_statement_of_the_map_returns_after_a_drag_and_reset() {
    let opened = visit_calm("");
    for reset in [Action::Reset, Action::ResetStep] {
        let dragged = drag(Rc::clone(&opened), "global.latency", "5ms");
        assert_ne!(dragged.screen.statement, opened.screen.statement);
        assert_eq!(settle(dragged.after(reset)).screen.statement, opened.screen.statement);
    }
}

#[test]
fn a_link_with_ticked_changes_opens_their_list() {
    let ticked = with_timeout(&visit_calm(""), "api->reviews");
    for sender in [act(&ticked, WeakPointAction::Tick(0)), ticked] {
        let recipient = visit(&address_bar_link(&sender));
        assert_eq!(recipient.settings.mode().fixes(), sender.settings.mode().fixes());
    }
    let released = visit_calm("changes=calls.api-%3Ereviews.timeout%3D30ms");
    let Some(Fixes::Found(rows)) = released.settings.mode().fixes() else { panic!("no list") };
    assert_eq!((&*rows[0].0.text, rows[0].1), ("Set calls.api->reviews.timeout to 30ms.", true));
}
