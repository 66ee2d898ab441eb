//! Tests that a caption or an opening statement is shown only with the picture that it describes.

use netsplit_formats::block::Block;
use netsplit_labs::presets;
use netsplit_session::session::curves::coarse_scale;
use netsplit_session::session::simple_view::is_slider;

use super::*;
use crate::store::Environment;
use netsplit_session::screen::heading::Heading;
use netsplit_session::screen::target::Target;

pub(super) fn open_simple_view(query: &str) -> Rc<State> {
    Rc::new(open(&Link::open(query, ""))).process_requests()
}

/// A short version of the first lab, with an introduction that has its own settings.
fn lab() -> Document {
    let mut lab = presets::first().document();
    let introduction = json!({
        "follow": "none", "from": "1s", "set": { "rate": "10/s" }, "controls": ["rate", "global.loss"],
        "pages": [
            { "until": "2s", "text": "One." },
            { "until": "3s", "text": "Two." },
            { "from": "1s", "until": "2s", "text": "Three.", "set": { "attempts": "2" },
              "figure": "diagram", "controls": ["latency@app"], "tiles": ["goodput"] },
        ],
    });
    lab.set("introduction", introduction).unwrap();
    lab.set("opening", json!({ "text": "Opening." })).unwrap();
    lab.set("workload.users.rate", json!("20/s")).unwrap();
    lab
}

fn open_lab(address: &str) -> Rc<State> {
    let link = Link::follow_with(address, |_| Ok(lab()), &[]).unwrap();
    settle(Rc::new(open(&link)).process_requests())
}

fn control_names(state: &State) -> Vec<String> {
    state.sliders().shown().into_iter().map(|control| control.name).collect()
}

#[test]
fn only_a_plain_link_gets_the_settings_of_the_introduction() {
    let answer = start_lab().outline().tries[0].answer.clone();
    for (parameter, text, rate) in [
        ("theme=dark", Some("One."), "10/s"),
        ("intro=3&embed=1", Some("Three."), "10/s"),
        ("intro=2&attempts=3", None, "10/s"),
        ("intro=0", Some("Opening."), "20/s"),
        ("embed=1", Some("Opening."), "20/s"),
        ("t=1.5s", None, "20/s"),
        ("attempts=3", None, "20/s"),
        ("seed=2", None, "20/s"),
        ("step=1", Some(answer.as_str()), "20/s"),
        ("figure=diagram", None, "20/s"),
    ] {
        let state = open_lab(&format!("?lab=start&{parameter}"));
        assert_eq!((written(&state), &*control_text(&state, "rate")), (text, rate), "{parameter}");
    }
    assert_eq!(open_lab("?lab=start&embed=1").linked_view().intro, Some(0));
    for parameters in ["intro=4", "intro=x", "intro=1&step=1"] {
        let issues = Link::follow_with(&format!("?lab=start&{parameters}"), |_| Ok(lab()), &[]);
        assert_eq!(issues.unwrap_err().0[0].path, "intro");
    }
}

#[test]
fn a_page_has_its_own_stage_and_next_leads_to_the_lab() {
    let first = open_lab("?lab=start");
    assert_eq!(first.runs.newest_id(), 1, "the lab itself has not run");
    assert_eq!(control_names(&first), ["rate", "global.loss"]);
    let third = settle(first.after(Action::Introduce(2)));
    assert_eq!(control_names(&third), ["latency@app"]);
    assert_eq!(
        third.shown_metrics().iter().map(|metric| &metric.id).collect::<Vec<_>>(),
        ["goodput"]
    );
    assert_eq!(third.stage().wanted_figure(), "diagram");
    assert!(third.comparison.reference_run().is_none() && !third.settings.can_undo());
    let changed = settle(third.after(set_control("rate", "30/s", false)).after(Action::Seed(2)));
    let question = settle(changed.after(Action::Introduce(3)));
    assert_eq!(question.design().text(), question.settings.original().text());
    assert_eq!(written(&question), Some("Opening."));
    assert_eq!(written(&open_lab(&address_bar_link(&question))), Some("Opening."));
    assert!(!question.settings.can_undo());
    let returned = settle(question.after(Action::Introduce(2)));
    assert_eq!(
        (returned.settings.page_index(), returned.playback.clip().range),
        (Some(2), (1.0, 2.0))
    );
    assert_eq!(written(&settle(returned.after(Action::Reset))), Some("Three."));
}

#[test]
fn a_drag_stays_on_its_screen_and_its_reversal_restores_the_text() {
    for (number, text) in [(2, "Two."), (0, "Opening.")] {
        let opened = open_lab(&format!("?lab=start&intro={number}"));
        let dragged = settle(Rc::clone(&opened).after(set_control("global.loss", "5%", false)));
        assert_eq!(dragged.settings.page_index(), opened.settings.page_index());
        assert_eq!(dragged.playback.clip().example(), opened.playback.clip().example());
        assert!(written(&dragged).is_none() && dragged.comparison.reference_run().is_some());
        assert_eq!(
            written(&settle(dragged.after(set_control("global.loss", "0%", false)))),
            Some(text)
        );
    }
}

#[test]
fn a_link_and_a_block_restore_a_page() {
    let opened = open_lab("?lab=start&intro=2");
    // This is the lab's own rate, which a link to the lab would omit.
    let dragged = settle(Rc::clone(&opened).after(set_control("rate", "20/s", false)));
    let screen = |state: &State| {
        let earlier =
            state.comparison.reference_run().map(|run| document_of(&run.design).scenario());
        let runs = (document_of(state.design()).scenario(), earlier);
        (runs, written(state).map(str::to_owned), state.playback.clip().range, control_names(state))
    };
    for sender in [opened, dragged] {
        let view = with_encoded_link(&sender).embedded_view();
        let text = crate::workers::block_text(&sender.link_request(), &view);
        let block = Block::parse(&text).unwrap().resolve(&lab().text(), &[]).unwrap();
        for address in [address_bar_link(&sender), view.address(), block.link.address()] {
            assert!(screen(&open_lab(&address)) == screen(&sender), "{address}");
        }
    }
}

#[test]
fn the_caption_follows_the_cursor() {
    let state = open_lab("?lab=start").after(Action::Play(false)).after(Action::Seek(2.5));
    assert_eq!(written(&state), Some("Two."));
    assert_eq!(written(&open_lab(&address_bar_link(&state))), Some("Two."));
    let elsewhere = settle(state.after(Action::Seek(9.0)));
    assert_eq!((written(&elsewhere), elsewhere.settings.page_index()), (None, Some(1)));
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn the_last_page_of_every_introduction_survives_a_drag_there_and_back() {
    for lab in presets::all() {
        let count =
            netsplit_scenario::scenario::introduction::ResolvedPage::all(&lab.document()).len();
        if count == 0 {
            continue;
        }
        let opened = visit(&format!("lab={}&intro={count}", lab.id));
        let Some(slider) = opened.sliders().shown().into_iter().find(is_slider) else { continue };
        let (kind, scale) = coarse_scale(opened.design(), &slider).unwrap();
        let start = kind.parse(&slider.text).map_or(scale.last(), |value| scale.position(value));
        let text =
            kind.print(scale.value(if start < scale.last() { start + 1 } else { start - 1 }));
        let moved = settle(Rc::clone(&opened).after(set_control(&slider.name, &text, false)));
        let address = address_bar_link(&moved);
        assert!(written(&moved).is_none() && address.contains("intro="), "{address}");
        assert_eq!(moved.playback.clip().example(), opened.playback.clip().example(), "{address}");
        let back = settle(moved.after(set_control(&slider.name, &slider.text, false)));
        assert!(written(&back).is_some(), "{address}");
        assert_eq!(**back.playback.clip(), **opened.playback.clip(), "{address}");
    }
}

/// True if a lab has an introduction, and its last step asks the reader to inject a fault.
fn has_introduction_and_final_click(id: &str) -> bool {
    let text = presets::find(id).unwrap().text;
    let lab: serde_json::Value = serde_json::from_str(text).unwrap();
    let story = &lab["story"];
    let last_step = story["tries"].as_array().and_then(|steps| steps.last());
    let control = last_step.and_then(|step| step["control"].as_str());
    lab["introduction"].is_object() && control.is_some_and(|name| name.starts_with("faults."))
}

#[test]
fn a_click_step_waits_on_the_page_and_in_an_embed() {
    let ids = presets::all().iter().map(|lab| lab.id);
    let labs: Vec<_> = ids.filter(|id| has_introduction_and_final_click(id)).collect();
    assert!(labs.len() >= 4, "{labs:?}");
    for lab in labs {
        for view in ["", "&embed=1"] {
            let state = open_simple_view(&format!("lab={lab}&intro=0{view}"));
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
            netsplit_scenario::scenario::Document::from_value(serde_json::from_str(&text).unwrap());
        let opened = OpenedLink::of(&Link::to(document.unwrap())).unwrap();
        assert_eq!(State::start(&opened, Environment::default()).0.heading(), heading);
    }
}

#[test]
fn every_page_has_its_own_heading_and_names_the_server_to_click() {
    for preset in presets::all() {
        let pages =
            netsplit_scenario::scenario::introduction::ResolvedPage::all(&preset.document());
        for (index, page) in pages.iter().enumerate() {
            let is_new = pages[..index].iter().all(|earlier| earlier.heading != page.heading);
            assert!(page.heading.is_some() && is_new, "{} {index}", preset.id);
            assert_eq!(
                page.crash.is_some(),
                page.text.to_lowercase().contains("click"),
                "{}",
                page.text
            );
        }
    }
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn a_click_crashes_the_server_of_a_page_and_playback_starts_there() {
    for preset in presets::all() {
        let pages =
            netsplit_scenario::scenario::introduction::ResolvedPage::all(&preset.document());
        let Some(server) = pages.last().and_then(|page| page.crash.clone()) else { continue };
        let opened = visit(&format!("lab={}&intro={}", preset.id, pages.len()));
        assert_eq!(opened.pending_target(), Some(Target::Part(server)));
        let clicked = settle(opened.after(Action::PerformStep));
        assert_eq!((clicked.pending_target(), &clicked.screen.heading), (None, &Heading::Fault));
        let crash = clicked.runs.summary().unwrap().faults.last().unwrap();
        assert!((clicked.playback.cursor() - crash.from).abs() < 1e-3, "{}", preset.id);
        assert!(settle(clicked.after(Action::Undo)).pending_target().is_some());
    }
}
