//! The dialogs that import a system and stress test a design. Their elements are in `static/system.js`, which loads on first use.

use netsplit_labs::link::DEFAULT_SEED;
use netsplit_session::session::{Design, Source};
use yew::prelude::*;

use crate::browser::scripts;
use crate::share::prompt::CopyPrompt;
use crate::store::race::RaceCommand;
use crate::store::{Action, Dialog, Dispatch, HistoryMode, Ownership};
use crate::ui::modal::Modal;
use crate::ui::script::{LoadFailure, use_script};
use crate::ui::shared::Shared;

#[derive(Properties, PartialEq)]
pub(crate) struct SystemProps {
    /// The scenario to stress test; `None` to show the import dialog.
    #[prop_or_default]
    pub(crate) design: Option<Shared<Design>>,
    pub(crate) dispatch: Dispatch,
}

#[component]
pub(crate) fn System(props: &SystemProps) -> Html {
    let has_failed = use_script("system");
    let close = props.dispatch.callback(|()| Action::ShowDialog(None));
    let dispatch = props.dispatch.clone();
    let onchange = Callback::from(move |event: Event| open_chosen(&event, &dispatch));
    html! {
        <Modal title={if props.design.is_some() { "What breaks it?" } else { "Import your system" }} on_close={close}>
            if has_failed {
                <LoadFailure feature="This dialog" />
            } else if let Some(design) = &props.design {
                <netsplit-stress scenario={design.json()} {onchange} onsubmit={super::guidance::apply_on_submit(&props.dispatch)} />
            } else {
                <netsplit-system {onchange} />
            }
        </Modal>
    }
}

/// Handles the dialog's result: opens a single imported scenario, or shows a pair of scenarios as an experiment on the stress test's seed.
fn open_chosen(event: &Event, dispatch: &Dispatch) {
    match scripts::texts_of(event, "scenarios").as_slice() {
        [model] => {
            let name = "Imported system".to_owned();
            let text = model.clone();
            dispatch.dispatch(Action::Open(Source::File { name, text }, HistoryMode::Undoable));
            dispatch.dispatch(Action::SetOwnership(Ownership::in_workspace()));
        }
        [before, after] => {
            dispatch.dispatch(Action::Seed(DEFAULT_SEED));
            dispatch
                .dispatch(Action::Race(RaceCommand::Experiment([before.clone(), after.clone()])));
        }
        _ => {}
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
