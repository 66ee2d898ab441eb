//! The page header: navigation and global actions.

use yew::prelude::*;

use crate::browser::address;
use crate::browser::theme::Theme;
use crate::explore;
use crate::store::{Action, Dialog, Dispatch};
use crate::ui::icon::{Icon, icon_button};
use crate::ui::popup::Popup;

#[derive(Properties, PartialEq)]
pub(crate) struct HeaderProps {
    /// Whether undo and redo are available.
    pub steps: (bool, bool),
    /// Whether anything differs from the original; `None` for the user's own design, which a reset would erase.
    pub changed: Option<bool>,
    pub theme: Theme,
    pub is_exploring: bool,
    pub offers_editing: bool,
    /// True if the less common buttons must move into the menu.
    pub is_narrow: bool,
    /// The Compare button.
    pub compare: Html,
    /// The home page's invitation.
    pub invitation: Html,
    /// The autosave indicator.
    pub status: Html,
    pub dispatch: Dispatch,
}

/// The name of each other page of the site, and its path relative to the site's base URL.
const PAGES: [(&str, &str); 3] =
    [("Manual", "docs/"), ("Check a history", "check/"), ("Validation", "validate/")];

fn dialog_button(label: &'static str, dialog: Dialog, dispatch: &Dispatch) -> Html {
    let onclick = dispatch.callback(move |_| Action::ShowDialog(Some(dialog)));
    html! { <button type="button" class="quiet" aria-haspopup="dialog" {onclick}>{ label }</button> }
}

#[component]
pub(crate) fn Header(props: &HeaderProps) -> Html {
    let dispatch = &props.dispatch;
    let (can_undo, can_redo) = props.steps;
    let is_exploring = props.is_exploring;
    html! {
        <header class="top">
            <a class="logo" href={address::base()}>{ logo() }<span>{ "Netsplit" }</span></a>
            { dialog_button("Labs", Dialog::Labs, dispatch) }
            if !props.is_narrow { { dialog_button("New design", Dialog::NewDesign, dispatch) } }
            { props.invitation.clone() }
            <span class="gap" />
            { props.status.clone() }
            if can_undo || can_redo {
                <button type="button" class="quiet undo" disabled={!can_undo} onclick={dispatch.callback(|_| Action::Undo)}>{ Icon::Undo.draw() }<span>{ "Undo" }</span></button>
                if !props.is_narrow { { icon_button(Icon::Redo, "Redo", !can_redo, dispatch.callback(|_| Action::Redo)) } }
            }
            if props.offers_editing {
                <button type="button" class="open-editor" aria-label="Edit the design" onclick={dispatch.callback(|_| crate::workspace::open())}>{ Icon::Pencil.draw() }<span>{ "Edit" }</span></button>
            }
            { props.compare.clone() }
            <button type="button" class="view-switch" title="All settings, metrics, events and analyses" aria-expanded={is_exploring.to_string()}
                onclick={dispatch.callback(move |_| explore::toggle(!is_exploring))}>{ Icon::Panel.draw() }<span>{ "Explore" }</span></button>
            <button type="button" class="open-share" aria-haspopup="dialog" onclick={dispatch.callback(|_| Action::ShowDialog(Some(Dialog::Share)))}>
                { Icon::Share.draw() }<span>{ "Share" }</span>
            </button>
            { menu(props) }
        </header>
    }
}

fn menu(props: &HeaderProps) -> Html {
    let dispatch = &props.dispatch;
    let base = address::base();
    let next_theme = props.theme.next();
    let cycle_theme = dispatch.callback(move |event: MouseEvent| {
        // The menu stays open, because the wanted theme may be two clicks away.
        event.stop_propagation();
        next_theme.store();
        Action::Theme(next_theme)
    });
    html! {
        <Popup class="menu site-menu" is_open=false>
            <summary aria-label="Menu" title="Menu">{ Icon::Menu.draw() }</summary>
            <nav aria-label="Site">
                if props.is_narrow { { dialog_button("New design", Dialog::NewDesign, dispatch) } }
                { dialog_button("My designs", Dialog::Designs, dispatch) }
                if props.is_narrow { <button type="button" disabled={!props.steps.1} onclick={dispatch.callback(|_| Action::Redo)}>{ "Redo" }</button> }
                if let Some(changed) = props.changed {
                    <button type="button" disabled={!changed} onclick={dispatch.callback(|_| Action::Reset)}>{ "Reset all settings" }</button>
                }
                <button type="button" onclick={cycle_theme}>{ "Theme" }{ Icon::Theme.draw() }</button>
                <hr />
                { dialog_button("Help", Dialog::Help, dispatch) }
                { for PAGES.iter().map(|(name, path)| html! { <a href={format!("{base}{path}")}>{ *name }</a> }) }
            </nav>
        </Popup>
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
