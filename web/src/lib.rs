//! The Netsplit page and its workers.
//!
//! The page holds a design and a cursor ([`state`]); the worker reads, changes and runs it ([`worker`]). The page asks, the
//! worker answers ([`protocol`], [`engine`]), and views draw what came back. Tools that look into the design ask the [`reader`].
//! No view knows how any part of a system works: sliders, numbers, verdicts and inspector rows come from what the core declares and reports.
//!
//! This library exports nothing to JavaScript. Both binaries link it, and each contains only the code that its own exports reach.

pub mod address;
pub mod browser;
pub mod conductor;
mod dropped;
pub mod embed;
pub mod engine;
pub mod file;
pub mod keys;
pub mod labs;
pub mod late;
pub mod optimization;
mod pace;
pub mod pictures;
pub mod player;
pub mod policies;
pub mod pool;
pub mod program;
pub mod protocol;
pub mod reader;
pub mod reel;
mod run_pacing;
pub mod sampler;
pub mod scale;
pub mod scene;
pub mod shared;
pub mod state;
pub mod theme;
pub mod view;
pub mod worker;

use js_sys::futures::spawn_local;

/// Starts the page, under what was painted before: see [`browser::uncover`]. A worker may have been started already; `import` loads
/// scripts that few visitors need.
pub fn open_page(worker: Option<web_sys::Worker>, import: Option<js_sys::Function>) {
    report_panics();
    late::load_by(import);
    let place = browser::document().get_element_by_id("app");
    let place = place.unwrap_or_else(browser::root);
    let show = move |opening| {
        let props = view::app::AppProps { opening };
        yew::Renderer::<view::App>::with_root_and_props(place.clone(), props).render();
    };
    spawn_local(labs::open_first(worker, show.into()));
}

/// A page that has panicked is dead: it says so instead of standing still.
fn report_panics() {
    yew::set_custom_panic_hook(Box::new(|panic| {
        let root = browser::root();
        let _ = root.set_attribute("data-state", "error");
        if let Ok(alert) = browser::document().create_element("p") {
            let _ = alert.set_attribute("role", "alert");
            let _ = alert.set_attribute("class", "dead");
            alert.set_text_content(Some(&format!(
                "Netsplit stopped because of an internal error ({panic}). Reload the page."
            )));
            let _ = root.append_child(&alert);
        }
    }));
}
