//! The Share dialog. Each format starts as a copy of the screen.

use std::rc::Rc;

use netsplit_formats::run_export::Format;
use yew::prelude::*;

use super::code::Code;
use super::downloads;
use super::embed_choices::EmbedChoices;
use super::export::Export;
use crate::browser::address;
use crate::store::{Action, Dispatch, State};
use crate::ui::modal::Modal;

#[derive(Properties, PartialEq)]
pub(crate) struct ShareProps {
    pub state: Rc<State>,
    /// Requests an export of the run in a format.
    pub on_write: Callback<Format>,
    pub embed_choices: UseStateHandle<EmbedChoices>,
    pub dispatch: Dispatch,
}

#[derive(Clone, Copy, PartialEq)]
enum ShareTab {
    Link,
    Embed,
    Picture,
    File,
}

const TABS: [(&str, ShareTab); 4] = [
    ("Link", ShareTab::Link),
    ("Embed", ShareTab::Embed),
    ("Picture", ShareTab::Picture),
    ("File", ShareTab::File),
];

#[component]
pub(crate) fn Share(props: &ShareProps) -> Html {
    let state = &props.state;
    let open_tab = use_state_eq(|| ShareTab::Link);
    let open = |tab| {
        let setter = open_tab.setter();
        move |_: MouseEvent| setter.set(tab)
    };
    let tab_button = |(name, tab): (&'static str, ShareTab)| {
        html! { <button type="button" aria-pressed={(*open_tab == tab).to_string()} onclick={open(tab)}>{ name }</button> }
    };
    let local_notice = html! {
        if address::is_local() {
            <p class="share-local">
                { "These links open only on this machine. " }
                <button type="button" class="link" onclick={open(ShareTab::File)}>{ "Send a file" }</button>{ " or " }
                <a href={format!("{}docs/embedding/#publish-on-github-pages", address::base())} target="_blank">{ "publish the site" }</a>{ "." }
            </p>
        }
    };
    let content = match *open_tab {
        ShareTab::Picture => html! { <><Export state={state.clone()} />{ local_notice }</> },
        ShareTab::File => downloads::draw(props),
        _ if !state.is_link_current() => html! { <p role="status">{ "Preparing the link…" }</p> },
        tab => html! {
            <>
                <Code state={state.clone()} is_embed={tab == ShareTab::Embed} choices={props.embed_choices.clone()} dispatch={props.dispatch.clone()} />
                { local_notice }
            </>
        },
    };
    html! {
        <Modal title="Share this screen" on_close={props.dispatch.callback(|()| Action::ShowDialog(None))}>
            <div class={classes!("share", (*open_tab == ShareTab::Embed).then_some("is-embed"))}>
                <div class="share-tabs" role="group" aria-label="Share as">{ for TABS.map(tab_button) }</div>
                if state.is_stale() {
                    <p class="caution" role="alert">{ stale_warning(state) }</p>
                }
                { content }
            </div>
        </Modal>
    }
}

fn stale_warning(state: &State) -> &'static str {
    if state.settings.invalid_draft().is_some() {
        "Your text has an error, so this shares the last valid design, without your latest edits."
    } else {
        "The current settings have an error, so a reader would see that error instead of a run."
    }
}
