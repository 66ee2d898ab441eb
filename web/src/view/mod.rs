//! The views: pure functions of the state.

mod answer;
pub mod app;
pub mod banner;
pub mod beside;
pub mod charts;
pub mod controls;
mod copy;
pub mod diagram;
pub mod editor;
mod embedded;
pub mod embedding;
pub mod export;
pub mod faults;
mod figure;
pub mod film;
pub mod gallery;
pub mod guidance;
pub mod header;
pub mod help;
pub mod icon;
pub mod inspector;
pub mod log;
pub mod modal;
mod offline;
pub mod operations;
pub mod panel;
pub mod parameters;
mod pending;
pub mod pointer;
mod prefetch;
pub mod rerun;
mod reveal;
pub mod share;
pub mod sheets;
mod side;
pub mod size;
pub mod source;
pub mod space_time;
mod stage;
pub mod standing;
pub mod state_tables;
pub mod state_timelines;
pub mod step;
pub mod story;
pub mod stretch;
pub mod study;
mod system;
pub mod terms;
pub mod tiles;
pub mod timeline;
pub mod turn;
pub mod verdicts;
pub mod walk;
pub mod watch;
pub mod why;
pub mod wire;
pub mod wiring;

pub use app::App;

use wasm_bindgen::JsCast;
use web_sys::{Event, HtmlInputElement, HtmlSelectElement};
use yew::{TargetCast, UseReducerDispatcher};

use crate::state::State;

/// Receiver of the actions of all views.
pub type Dispatch = UseReducerDispatcher<State>;

/// Text of the field that an event comes from.
fn typed(event: &Event) -> String {
    let input = event
        .target()
        .and_then(|target| target.dyn_into::<HtmlInputElement>().ok());
    input.map_or_else(String::new, |input| input.value())
}

/// Value of the list that an event comes from.
fn chosen(event: &Event) -> String {
    let list = event.target_dyn_into::<HtmlSelectElement>();
    list.map_or_else(String::new, |list| list.value())
}

/// A notice of a run, with a fault called by its name instead of its path in the scenario.
fn notice(text: &str) -> String {
    let path = text.strip_prefix("faults.");
    match path.and_then(|rest| rest.split_once(": the fault ")) {
        Some((index, rest)) if index.parse::<u32>().is_ok() => format!("A fault {rest}"),
        Some((name, rest)) => format!("The fault \"{name}\" {rest}"),
        None => text.to_owned(),
    }
}

/// A moment as the page prints it everywhere: seconds to the millisecond.
fn moment(seconds: f64) -> String {
    format!("{seconds:.3} s")
}

/// A cursor as exact as a picture of some hundred pixels can show it, so that smaller moves do not draw it again.
fn coarse(cursor: f64, duration: f64) -> f64 {
    let step = (duration / 1000.0).max(1e-9);
    (cursor / step).round() * step
}

/// A moment that was chosen by hand: a hand is no finer than a thousandth, and links to it should be short.
fn by_hand(seconds: f64, duration: f64) -> f64 {
    let step = if duration >= 1.0 { 1e3 } else { 1e6 };
    (seconds * step).round() / step
}

#[cfg(test)]
mod tests {
    use super::notice;

    #[test]
    fn a_notice_names_a_fault_without_its_path() {
        let named = notice("faults.outage: the fault targets db/5");
        assert_eq!(named, "The fault \"outage\" targets db/5");
        assert_eq!(notice("faults.0: the fault ends"), "A fault ends");
        assert_eq!(notice("app: no traffic"), "app: no traffic");
    }
}
