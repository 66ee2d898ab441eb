//! The "Design advice", "Find a fix" and "New design" dialogs. Their custom elements load on first use.

use netsplit_session::editor::palette;
use netsplit_session::session::Design;
use yew::prelude::*;

use super::way_in::PasteField;
use crate::browser::scripts;
use crate::share::files;
use crate::store::race::{FoundFix, RaceCommand};
use crate::store::{Action, Dispatch, Ownership};
use crate::ui::modal::Modal;
use crate::ui::script::{LoadFailure, use_script};
use crate::ui::shared::Shared;

#[derive(Properties, PartialEq)]
pub(crate) struct GuidanceProps {
    /// The scenario to advise on; `None` to start a new design.
    #[prop_or_default]
    pub design: Option<Shared<Design>>,
    /// The seed on which to search for a fix of `design`, instead of advising on it.
    #[prop_or_default]
    pub fix_seed: Option<u32>,
    /// The metric or verdict of the selected tile, whose SLOs the fix is for.
    #[prop_or_default]
    pub tile: Option<String>,
    /// Opens the text of a new design.
    #[prop_or_default]
    pub on_paste: Callback<String>,
    pub dispatch: Dispatch,
}

#[component]
pub(crate) fn Guidance(props: &GuidanceProps) -> Html {
    let has_failed = use_script("guidance");
    let close = props.dispatch.callback(|()| Action::ShowDialog(None));
    let dispatch = props.dispatch.clone();
    let choose = Callback::from(move |event: Event| open_chosen(&event, &dispatch));
    let dispatch = props.dispatch.clone();
    let open_blank = move |_: MouseEvent| {
        files::open_own_design(
            "New design",
            &palette().blank.to_string(),
            Ownership::in_workspace(),
            &dispatch,
        );
    };
    let dispatch = props.dispatch.clone();
    let show_fix = move |event: Event| {
        let mut texts = scripts::texts_of(&event, "scenarios").into_iter();
        if let [Some(name), Some(statement), Some(trigger)] = std::array::from_fn(|_| texts.next())
        {
            let fix = FoundFix { changes: texts.collect(), name, statement, trigger };
            dispatch.dispatch(Action::Race(RaceCommand::Fix(fix)));
        }
    };
    let title = match (&props.design, props.fix_seed) {
        (None, _) => "New design",
        (_, None) => "Design advice",
        _ => "Find a fix",
    };
    html! {
        <Modal {title} on_close={close}>
            if has_failed {
                <LoadFailure feature="This dialog" />
            } else if let Some((design, seed)) = props.design.as_ref().zip(props.fix_seed) {
                <netsplit-fix scenario={design.json()} seed={seed.to_string()} tile={props.tile.clone()} onchange={show_fix} />
            } else if let Some(design) = &props.design {
                <netsplit-advice lab={design.scenario().is_lab.then_some("")} scenario={design.json()} onchange={choose} onsubmit={apply_on_submit(&props.dispatch)} />
            } else {
                <PasteField on_paste={props.on_paste.clone()} />
                { crate::workspace::import::import_prompt(&props.dispatch) }
                <p><button type="button" class="do" onclick={open_blank}>{ "Start with a blank diagram" }</button>{ ". The diagram starts with one client and one service; add more nodes in the workspace." }</p>
                <netsplit-beginning onchange={choose} />
            }
        </Modal>
    }
}

/// Handles a dialog's request to apply the change from one scenario to another.
fn apply_on_submit(dispatch: &Dispatch) -> Callback<SubmitEvent> {
    let dispatch = dispatch.clone();
    Callback::from(move |event: SubmitEvent| {
        if let Ok(change) = scripts::texts_of(&event, "scenarios").try_into() {
            dispatch.dispatch(Action::Race(RaceCommand::Apply(change)));
        }
    })
}

/// Handles the dialog's result: opens a single scenario, or shows a pair of scenarios as an experiment.
fn open_chosen(event: &Event, dispatch: &Dispatch) {
    let texts = scripts::texts_of(event, "scenarios");
    match texts.as_slice() {
        [design] => {
            files::open_own_design("New design", design, Ownership::in_workspace(), dispatch);
        }
        [before, after] => dispatch
            .dispatch(Action::Race(RaceCommand::Experiment([before.clone(), after.clone()]))),
        _ => {}
    }
}
