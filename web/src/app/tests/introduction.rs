//! Tests that an introduction page is shown only with the run and the playback time that it describes.

use super::*;
use crate::store::Environment;
use crate::store::target::Target;

pub(super) fn open_simple_view(query: &str) -> Rc<State> {
    Rc::new(open(&Link::open(query, ""))).process_requests()
}

#[test]
fn only_a_plain_link_opens_the_introduction() {
    assert_eq!(open_simple_view("lab=leader-follower").playback.introduction_page(), Some(0));
    for extra_param in [
        "acknowledge=semi-sync",
        "seed=2",
        "step=1",
        "t=9s",
        "embed=1",
        "figure=diagram",
        "tab=log",
    ] {
        assert_eq!(
            open_simple_view(&format!("lab=leader-follower&{extra_param}"))
                .playback
                .introduction_page(),
            None,
            "{extra_param}"
        );
    }
}

#[test]
fn the_page_follows_the_cursor_and_survives_a_link() {
    let state = open_simple_view("lab=leader-follower");
    let still_time = state.introduction_pages()[2].1.still;
    let state = state.after(Action::Play(false)).after(Action::Seek(still_time));
    assert_eq!(state.playback.introduction_page(), Some(2));
    assert_eq!(open_simple_view(&address_bar_link(&state)).playback.introduction_page(), Some(2));
}

#[test]
fn another_run_or_time_ends_the_introduction() {
    let crash = json!({ "fault": "crash", "target": "db/1" }).to_string();
    let skip_introduction =
        Action::Introduce(open_simple_view("lab=leader-follower").introduction_pages().len());
    for action in [
        skip_introduction,
        set_control("timeout", "500ms", true),
        Action::Seed(2),
        Action::Seek(9.0),
        Action::InjectFault(crash),
        Action::Explore(Some(Section::Settings)),
    ] {
        let state = open_simple_view("lab=leader-follower").after(action);
        assert_eq!((state.playback.introduction_page(), state.settings.step_index()), (None, None));
    }
}

/// True if a lab has an introduction, and its last step asks the reader to inject a fault.
fn has_introduction_and_final_click(id: &str) -> bool {
    let text = netsplit_model::presets::find(id).unwrap().text;
    let lab: serde_json::Value = serde_json::from_str(text).unwrap();
    let story = &lab["story"];
    let last_step = story["tries"].as_array().and_then(|steps| steps.last());
    let control = last_step.and_then(|step| step["control"].as_str());
    lab["introduction"].is_object() && control.is_some_and(|name| name.starts_with("faults."))
}

#[test]
fn a_click_step_waits_on_the_page_and_in_an_embed() {
    let ids = netsplit_model::presets::all().iter().map(|lab| lab.id);
    let labs: Vec<_> = ids.filter(|id| has_introduction_and_final_click(id)).collect();
    assert!(labs.len() >= 4, "{labs:?}");
    for lab in labs {
        for view in ["", "&embed=1"] {
            let state = open_simple_view(&format!("lab={lab}{view}"));
            let last_step = Step::Try(state.outline().tries.len() as u32 - 1);
            let fault_count = state.design().faults;
            let state = state.after(Action::Approach(last_step));
            assert!(matches!(state.pending_target(), Some(Target::Part(_))), "{lab}{view}");
            let after_step = state.after(Action::Step(last_step));
            assert_eq!(
                (after_step.pending_target(), after_step.design().faults),
                (None, fault_count + 1)
            );
            assert!(
                open_simple_view(&address_bar_link(&after_step)).settings.has_step_settings(),
                "{lab}"
            );
        }
    }
}

#[test]
fn a_design_without_a_title_is_headed_by_its_nodes() {
    for (title, heading) in [
        ("", "Shop and users"),
        (r#""title": "New design","#, "Shop and users"),
        (r#""title": "Checkout","#, "Checkout"),
    ] {
        let nodes =
            r#"{ "shop": { "kind": "service", "label": "Shop" }, "users": { "kind": "client" } }"#;
        let workload = r#"{ "users": { "loop": "open", "to": "shop", "rate": "1/s" } }"#;
        let text = format!(r#"{{ "v": 1, {title} "nodes": {nodes}, "workload": {workload} }}"#);
        let document =
            netsplit_model::scenario::Document::from_value(serde_json::from_str(&text).unwrap());
        let opened = OpenedLink::of(&Link::to(document.unwrap())).unwrap();
        assert_eq!(State::start(&opened, Environment::default()).heading(), heading);
    }
}
