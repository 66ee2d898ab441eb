//! The dialog that imports a system. Its element is in `static/system.js`, which loads on first use.

use netsplit_session::session::Source;
use yew::prelude::*;

use crate::browser::scripts;
use crate::share::prompt::CopyPrompt;
use crate::store::{Action, Dialog, Dispatch, HistoryMode, Ownership};
use crate::ui::modal::Modal;
use crate::ui::script::{LoadFailure, use_script};

#[derive(Properties, PartialEq)]
pub(crate) struct SystemProps {
    pub(crate) dispatch: Dispatch,
}

#[component]
pub(crate) fn System(props: &SystemProps) -> Html {
    let has_failed = use_script("system");
    let close = props.dispatch.callback(|()| Action::ShowDialog(None));
    let dispatch = props.dispatch.clone();
    let onchange = Callback::from(move |event: Event| open_model(&event, &dispatch));
    html! {
        <Modal title="Import your system" on_close={close}>
            if has_failed {
                <LoadFailure feature="This dialog" />
            } else {
                <netsplit-system {onchange} />
            }
        </Modal>
    }
}

fn open_model(event: &Event, dispatch: &Dispatch) {
    if let Some(text) = scripts::texts_of(event, "scenarios").pop() {
        let name = "Imported system".to_owned();
        dispatch.dispatch(Action::Open(Source::File { name, text }, HistoryMode::Undoable));
        dispatch.dispatch(Action::SetOwnership(Ownership::in_workspace()));
    }
}

/// The two ways to bring in an existing system: the import dialog, and the prompt for an assistant.
pub(crate) fn import_prompt(dispatch: &Dispatch) -> Html {
    let onclick = dispatch.callback(|_| Action::ShowDialog(Some(Dialog::Import)));
    html! {
        <>
            <p>
                <button type="button" class="do" {onclick}>{ "Import your system" }</button>
                { " from its traces and manifests, or drop those files anywhere on the page. Nothing is uploaded." }
            </p>
            <CopyPrompt />
        </>
    }
}
