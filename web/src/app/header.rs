//! The page header: navigation and global actions.

use yew::prelude::*;

use crate::browser::theme::Theme;
use crate::browser::{self, address};
use crate::store::{Action, Dialog, Dispatch, DispatchExt};
use crate::ui::icon::{Icon, icon_button};

#[derive(Properties, PartialEq)]
pub(crate) struct HeaderProps {
    /// Title of the scenario.
    pub title: AttrValue,
    pub seed: u32,
    /// Whether undo and redo are available.
    pub steps: (bool, bool),
    /// Whether anything differs from the original; `None` for the user's own design, which a reset would erase.
    pub changed: Option<bool>,
    pub theme: Theme,
    /// True if the simple view is shown; `None` if only the Explore view is available.
    pub is_simple: Option<bool>,
    /// The autosave indicator.
    pub status: Html,
    pub dispatch: Dispatch,
}

/// The name of each other page of the site, and its path relative to the site's base URL.
const PAGES: [(&str, &str); 3] =
    [("Check a history", "check/"), ("Manual", "docs/"), ("Validation", "validate/")];

/// The local storage key of the view that the reader chose last.
const VIEW_KEY: &str = "netsplit.view";

/// True if the user last chose the Explore view.
pub(crate) fn prefers_explore() -> bool {
    let stored = browser::storage().and_then(|storage| storage.get_item(VIEW_KEY).ok()?);
    stored.as_deref() == Some("explore")
}

/// The button that switches between the simple and Explore views, and stores the choice.
fn view_switch(is_simple: bool, dispatch: &Dispatch) -> Html {
    let onclick = dispatch.callback(move |_| {
        if let Some(storage) = browser::storage() {
            let _ = storage.set_item(VIEW_KEY, if is_simple { "explore" } else { "simple" });
        }
        Action::Explore(is_simple)
    });
    let (label, title) = if is_simple {
        ("Explore", "All controls, metrics and charts")
    } else {
        ("Simple view", "One figure and three controls")
    };
    html! { <button type="button" class="view-switch" {title} {onclick}>{ label }</button> }
}

#[component]
pub(crate) fn Header(props: &HeaderProps) -> Html {
    let next_theme = props.theme.next();
    let cycle_theme = props.dispatch.callback(move |_| {
        next_theme.store();
        Action::Theme(next_theme)
    });
    let base = address::base();
    let menu = use_state_eq(|| false);
    let setter = menu.setter();
    let is_open = *menu;
    let toggle = Callback::from(move |_: MouseEvent| setter.set(!is_open));
    let setter = menu.setter();
    let close = move |_: MouseEvent| setter.set(false);
    let setter = menu.setter();
    let close_on_escape = Callback::from(move |event: KeyboardEvent| {
        if event.key() == "Escape" {
            setter.set(false);
        }
    });
    html! {
        <header class={classes!("top", menu.then_some("open"))} onkeydown={close_on_escape}>
            <a class="logo" href={base.clone()}>{ logo() }<span>{ "Netsplit" }</span></a>
            <nav class="site" aria-label="Site">
                <button type="button" class="quiet" aria-haspopup="dialog" onclick={props.dispatch.callback(|_| Action::ShowDialog(Some(Dialog::Labs)))}>{ "Labs" }</button>
                <button type="button" class="quiet" aria-haspopup="dialog" onclick={props.dispatch.callback(|_| Action::ShowDialog(Some(Dialog::NewDesign)))}>{ "New design" }</button>
                <button type="button" class="quiet square menu" aria-label="Menu" aria-expanded={menu.to_string()} onclick={toggle}>{ Icon::Menu.draw() }</button>
                <span class="pages" onclick={close}>
                    <button type="button" class="quiet" aria-haspopup="dialog" onclick={props.dispatch.callback(|_| Action::ShowDialog(Some(Dialog::Designs)))}>{ "My designs" }</button>
                    { for PAGES.iter().map(|(name, path)| html! { <a href={format!("{base}{path}")}>{ *name }</a> }) }
                </span>
            </nav>
            <span class="crumb">{ &props.title }</span>
            <span class="gap" />
            { props.status.clone() }
            { icon_button(Icon::Undo, "Undo", !props.steps.0, props.dispatch.callback(|_| Action::Undo)) }
            { icon_button(Icon::Redo, "Redo", !props.steps.1, props.dispatch.callback(|_| Action::Redo)) }
            if let Some(changed) = props.changed {
                <button type="button" class="quiet optional" disabled={!changed} onclick={props.dispatch.callback(|_| Action::Reset)}>{ "Reset" }</button>
            }
            <span class="seed optional">{ "seed " }<b>{ props.seed }</b></span>
            { icon_button(Icon::Dice, "New seed", false, props.dispatch.callback(|_| Action::Seed(browser::new_seed()))) }
            { props.is_simple.map(|is_simple| view_switch(is_simple, &props.dispatch)).unwrap_or_default() }
            <button type="button" class="primary" aria-haspopup="dialog" onclick={props.dispatch.callback(|_| Action::ShowDialog(Some(Dialog::Share)))}>
                { Icon::Share.draw() }<span>{ "Share" }</span>
            </button>
            <span class="extras">
                { icon_button(Icon::Theme, "Theme", false, cycle_theme) }
                { icon_button(Icon::Help, "Help", false, props.dispatch.callback(|_| Action::ShowDialog(Some(Dialog::Help)))) }
            </span>
        </header>
    }
}

/// The logo: three nodes and a network partition.
pub(crate) fn logo() -> Html {
    html! {
        <svg class="mark" viewBox="0 0 22 22" width="22" height="22" aria-hidden="true">
            <circle cx="5" cy="5.5" r="2.7" /><circle cx="5" cy="16.5" r="2.7" /><circle cx="17.5" cy="11" r="2.7" />
            <path d="M5 8.2v5.6" />
            <path class="cut" d="M11.5 2v4m0 3v4m0 3v4" />
        </svg>
    }
}
