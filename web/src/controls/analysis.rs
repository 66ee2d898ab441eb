//! The menu that pins a baseline and starts studies.

use wasm_bindgen::JsCast;
use web_sys::HtmlElement;
use yew::prelude::*;

use crate::store::{Action, Dialog, Dispatch, Range, Topic};
use crate::ui::icon::Icon;

#[derive(Properties, PartialEq)]
pub(crate) struct AnalysisProps {
    pub has_baseline: bool,
    /// An SLO or verdict that failed.
    pub violated: Option<String>,
    pub dispatch: Dispatch,
}

/// The label and action of a menu item.
type MenuItem = (&'static str, fn() -> Action);

const PIN_ITEMS: [MenuItem; 1] = [("Pin this run as baseline A", || Action::Pin)];

const COMPARISON_ITEMS: [MenuItem; 2] =
    [("Swap A and B", || Action::Swap), ("Stop comparing", || Action::Unpin)];

const STUDY_ITEMS: [MenuItem; 6] = [
    ("Advice", || Action::ShowDialog(Some(Dialog::Advice))),
    ("What breaks it?", || Action::ShowDialog(Some(Dialog::Stress))),
    ("Find the cheapest", || Action::Study(Some(Topic::Cheapest(None)))),
    ("Check 30 seeds", || Action::Study(Some(Topic::Check))),
    ("Sweep a control", || Action::Study(Some(Topic::Sweep(Range::default())))),
    ("Find a failure", || Action::Study(Some(Topic::Search(None)))),
];

#[component]
pub(crate) fn Analysis(props: &AnalysisProps) -> Html {
    let is_open = use_state(|| false);
    let set_open = {
        let is_open = is_open.setter();
        Callback::from(move |open| {
            is_open.set(open);
            // Focus the menu button: the focused item is about to disappear, and a dialog needs an element to return focus to.
            if let Some(button) = crate::browser::find(".analysis > button") {
                let _ = button.unchecked_into::<HtmlElement>().focus();
            }
        })
    };
    let is_open = *is_open;
    let onkeydown = {
        let set_open = set_open.clone();
        move |event: KeyboardEvent| {
            if is_open && event.key() == "Escape" {
                event.stop_propagation();
                set_open.emit(false);
            }
        }
    };
    html! {
        <div class="analysis" {onkeydown}>
            <button type="button" aria-expanded={is_open.to_string()} onclick={set_open.reform(move |_| !is_open)}>
                { Icon::Swap.draw() }{ "Compare and analyse" }
            </button>
            if is_open { { menu_items(props, set_open) } }
        </div>
    }
}

fn menu_items(props: &AnalysisProps, set_open: Callback<bool>) -> Html {
    let dispatch = props.dispatch.clone();
    let on_choose = Callback::from(move |action| {
        set_open.emit(false);
        dispatch.dispatch(action);
    });
    let item = |label: &'static str, onclick: Callback<MouseEvent>| html! { <li><button type="button" class="quiet" {onclick}>{ label }</button></li> };
    let baseline_items: &[MenuItem] =
        if props.has_baseline { &COMPARISON_ITEMS } else { &PIN_ITEMS };
    html! {
        <ul>
            { for baseline_items.iter().chain(&STUDY_ITEMS).map(|&(label, action)| item(label, on_choose.reform(move |_| action()))) }
            if let Some(want) = props.violated.clone() {
                { item("When was failure inevitable?", on_choose.reform(move |_| Action::Study(Some(Topic::Inevitable(want.clone()))))) }
            }
        </ul>
    }
}
