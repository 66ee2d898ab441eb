//! The page in a real browser: its address, and its first picture.

#![cfg(any(target_arch = "wasm32", clippy))]

use netsplit_labs::link::Link;
use netsplit_session::session::OpenedLink;
use netsplit_web::browser::{self, address};
use netsplit_web::store::State;
use wasm_bindgen_test::{wasm_bindgen_test, wasm_bindgen_test_configure};

wasm_bindgen_test_configure!(run_in_browser);

/// Parses the page's current URL.
fn current_link() -> Link {
    let (query, fragment) = address::parts();
    Link::open(&query, &fragment)
}

#[wasm_bindgen_test]
fn a_link_round_trips_through_the_address_bar() {
    let mut link = Link::open("lab=start&seed=7&rate=300/s&t=4.5s", "");
    let before = browser::window().location().search().unwrap_or_default();
    address::replace(&link.address());
    let reparsed_link = current_link();
    address::replace(&format!("?{}", before.trim_start_matches('?')));
    link.problems.clone_from(&reparsed_link.problems);
    assert_eq!(reparsed_link, link);
    let state = State::open(&OpenedLink::of(&reparsed_link).expect("a lab"));
    assert_eq!((state.seed(), state.playback.cursor()), (7, 4.5));
}

#[wasm_bindgen_test]
async fn the_page_shows_the_title_of_its_lab() {
    // The bare address would open the home page, which has a title of its own.
    address::replace("?lab=start");
    let mount_point = browser::document().create_element("div").expect("a div");
    mount_point.set_id("app");
    let body = browser::document().body().expect("a body");
    body.append_child(&mount_point).expect("the body takes it");
    netsplit_web::open_page(None, None);
    while !mount_point.has_child_nodes() {
        yew::platform::time::sleep(std::time::Duration::from_millis(50)).await;
    }
    let title = mount_point.query_selector("h1").ok().flatten();
    let title = title.and_then(|title| title.text_content()).unwrap_or_default();
    let lab = current_link().document;
    assert_eq!(Some(title.as_str()), lab.get("title").and_then(|title| title.as_str()));
}
