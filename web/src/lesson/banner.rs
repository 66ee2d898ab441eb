//! The dismissible error banner.

use yew::prelude::*;

use super::loading;
use crate::browser::address;
use crate::store::{Action, Dispatch, ErrorsMessage, HistoryMode, LoadError, StateHandle};
use crate::ui::icon::{Icon, icon_button};
use crate::ui::shared::Shared;

#[derive(Properties, PartialEq)]
struct BannerProps {
    /// Error messages that have not been dismissed.
    problems: Shared<Vec<String>>,
    /// The failure to fetch a lab, if any. The banner offers a retry.
    missing: Option<LoadError>,
    /// True if the simulation worker has failed.
    broken: bool,
    dispatch: Dispatch,
}

/// Renders nothing if there are no errors.
#[component]
fn Banner(props: &BannerProps) -> Html {
    if props.problems.is_empty() && props.missing.is_none() && !props.broken {
        return Html::default();
    }
    html! {
        <div class="banner" role="alert">
            { Icon::Bad.draw() }
            <ul>
                { for props.problems.iter().enumerate().map(|(index, problem)| html! { <li key={index}>{ problem }</li> }) }
                if let Some(missing) = &props.missing {
                    <li key="missing">{ &missing.message }</li>
                }
            </ul>
            if let Some(missing) = props.missing.clone() {
                <button type="button" onclick={retry_callback(missing, &props.dispatch)}>{ "Try again" }</button>
            }
            if props.broken {
                <button type="button" onclick={props.dispatch.callback(|_| Action::Rerun)}>{ "Run again" }</button>
            }
            { icon_button(Icon::Close, "Dismiss", false, props.dispatch.callback(|_| Action::Errors(ErrorsMessage::Dismiss))) }
        </div>
    }
}

fn retry_callback(error: LoadError, dispatch: &Dispatch) -> Callback<MouseEvent> {
    let dispatch = dispatch.clone();
    Callback::from(move |_| {
        let LoadError { query, fragment, .. } = error.clone();
        let is_in_address_bar = address::parts() == (query.clone(), fragment.clone());
        let mode = if is_in_address_bar { HistoryMode::Replace } else { HistoryMode::Push };
        loading::fetch_and_open(query, fragment, mode, dispatch.clone());
    })
}

pub(crate) fn draw(state: &StateHandle) -> Html {
    let errors = &state.errors;
    html! { <Banner problems={errors.problems().clone()} missing={errors.load_error().cloned()} broken={state.runs.is_broken()} dispatch={state.dispatcher()} /> }
}
