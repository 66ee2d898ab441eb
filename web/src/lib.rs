//! The Netsplit page and its workers.
//!
//! Each feature has a folder with its views, and a type in [`store`] with its state. A folder imports only from those after it:
//!
//! | folder | contents |
//! |---|---|
//! | `app` | the root component, the worker requests and keyboard shortcuts |
//! | `explore`, `workspace`, `share`, `embed`, `simple`, `studies`, `lesson`, `evidence`, `playback`, `controls` | the features |
//! | [`store`] | the state of each feature, the actions and their router |
//! | [`workers`] | the worker client, and the workers that parse, edit and run scenarios |
//! | `ui` | generic components and hooks |
//! | [`browser`] | browser APIs |
//!
//! No view knows a pattern or a node kind: sliders, metrics and verdicts come from the core's declarations.
//!
//! This library exports nothing to JavaScript; the binary does.

mod app;
pub mod browser;
mod controls;
mod embed;
mod evidence;
mod explore;
mod lesson;
mod playback;
#[cfg(test)]
#[path = "../../tests/sample.rs"]
mod sample;
mod share;
mod simple;
pub mod store;
mod studies;
mod ui;
pub mod workers;
mod workspace;

use js_sys::futures::spawn_local;
use netsplit_labs::link::completeness::check_complete;

use share::incomplete_link::{IncompleteLink, IncompleteLinkProps};

/// Mounts the page behind the static shell; see [`browser::remove_shell`]. `worker` is an already started worker, if any.
/// `import` loads optional scripts.
pub fn open_page(worker: Option<web_sys::Worker>, import: Option<js_sys::Function>) {
    install_panic_hook();
    ui::double_click::guard();
    browser::scripts::set_loader(import);
    let mount_point = browser::document().get_element_by_id("app");
    let mount_point = mount_point.unwrap_or_else(browser::root);
    let (query, fragment) = browser::address::parts();
    if let Err(issue) = check_complete(&query, &fragment) {
        worker.inspect(web_sys::Worker::terminate);
        let props = IncompleteLinkProps { problem: issue.problem };
        yew::Renderer::<IncompleteLink>::with_root_and_props(mount_point, props).render();
        return;
    }
    let show = move |opening| {
        let props = app::AppProps { opening };
        yew::Renderer::<app::App>::with_root_and_props(mount_point.clone(), props).render();
    };
    spawn_local(lesson::loading::open_initial_url(worker, show.into()));
}

/// Installs a panic hook that shows an error message, so that the page does not freeze silently.
fn install_panic_hook() {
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
