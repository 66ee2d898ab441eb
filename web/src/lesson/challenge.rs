//! The heading of a challenge. `static/challenge.js` draws its goals, grade and hints.

use netsplit_base::summary::{CheckOutcome, Summary};
use netsplit_labs::presets::{LearningPath, learning_paths};
use netsplit_scenario::censoring::value_text;
use netsplit_scenario::scenario::read_json;
use netsplit_session::session::checks::checks;
use netsplit_session::session::{Design, Source};
use serde_json::Value;
use yew::prelude::*;

use super::path::{lab_url, numbered_link, open_lab_on_click};
use super::progress;
use crate::browser::scripts;
use crate::store::{Action, Dispatch, HistoryMode, StateHandle};
use crate::ui::script::{LoadFailure, use_script};
use crate::ui::setting_name::setting_name;
use crate::ui::shared::Shared;

/// The panel, if the scenario is a challenge.
pub(crate) fn draw(state: &StateHandle) -> Option<Html> {
    state.settings.is_challenge().then_some(())?;
    let link = state.is_link_current().then(|| {
        crate::browser::address::absolute(&state.address.link_prefix().address(
            state.seed(),
            None,
            &[],
        ))
    });
    Some(html! {
        <Panel key={state.settings.origin().serial_number} original={state.settings.original().clone()} design={state.design().clone()}
            summary={state.runs.summary().cloned()} {link} is_start={state.settings.lab().is_some() && !state.settings.is_changed()} dispatch={state.dispatcher()} />
    })
}

/// Challenges with their ids and titles, for the gallery.
pub(super) fn gallery_list(challenges: &[(&str, &str)], dispatch: &Dispatch) -> Html {
    let item = |(id, title): &(&str, &str)| {
        html! { <li><a href={lab_url(id)} onclick={open_lab_on_click(id, dispatch)}>{ *title }{ progress::completion_mark(id) }</a></li> }
    };
    html! { <><h4>{ "Challenges" }</h4><ol class="g-challenges">{ for challenges.iter().map(item) }</ol></> }
}

#[derive(Properties, PartialEq)]
struct PanelProps {
    /// The scenario as it was opened. If an author adds the `challenge` section later, this scenario lacks it, and nothing is locked.
    original: Shared<Design>,
    design: Shared<Design>,
    summary: Option<Shared<Summary>>,
    /// The link to the design; `None` while it is computed.
    link: Option<String>,
    /// True for an unchanged built-in challenge. Any other scenario may be a solution, so it is graded as soon as it opens.
    is_start: bool,
    dispatch: Dispatch,
}

#[component]
fn Panel(props: &PanelProps) -> Html {
    let has_failed = use_script("challenge");
    let position = *use_memo((), |()| position_in_path(&props.original));
    let is_replay = *use_memo((), |()| !props.is_start);
    let locks = props.original.locks();
    let dispatch = props.dispatch.clone();
    use_effect_with(locks.is_some_and(|locks| locks.in_workspace), move |opens_workspace| {
        if *opens_workspace {
            dispatch.dispatch(Action::Editor(true));
        }
    });
    let dispatch = props.dispatch.clone();
    let redraw = use_force_update();
    let id = position.map(|(path, index)| path.challenges[index].0);
    let onchange = move |event: Event| {
        handle_command(&event, id, &dispatch);
        redraw.force_update();
    };
    let next = position.and_then(|(path, index)| next_destination(path, index));
    let rules = use_memo(props.design.clone(), |design| editable_settings_json(design));
    html! {
        <section class="challenge" aria-label="Challenge">
            { navigation(position, &props.dispatch) }
            <h1>{ &props.design.outline.title }</h1>
            <p class="task">{ &props.design.outline.claim }</p>
            if has_failed { <LoadFailure feature="The challenge" /> }
            <netsplit-challenge challenge={locks.map(|_| props.original.json())} solution={props.design.json()}
                labels={props.summary.as_deref().map(slo_labels_json)} values={props.summary.as_deref().map(slo_values_json)}
                link={props.link.clone()} replay={is_replay.then_some("")}
                start={id.map(lab_url)} rules={(*rules).clone()}
                next={next.as_ref().map(|(id, _)| lab_url(id))} next-label={next.map(|(_, label)| label)} {onchange} />
        </section>
    }
}

/// The learning path of a built-in challenge, and the challenge's index in that path. The id is read from the scenario, because a link that encodes a
/// whole scenario has no lab id.
fn position_in_path(challenge: &Design) -> Option<(&'static LearningPath, usize)> {
    let scenario = read_json(challenge.locks().and(Some(challenge.text()))?.as_bytes()).ok()?;
    learning_paths().iter().find_map(|path| {
        let index = path.challenges.iter().position(|(id, _)| scenario["id"] == *id)?;
        Some((path, index))
    })
}

/// The id and link label of the next challenge or, at the end of a path, of the first lab of the next path.
fn next_destination(path: &LearningPath, index: usize) -> Option<(&'static str, String)> {
    if let Some((id, title)) = path.challenges.get(index + 1) {
        return Some((id, format!("Next challenge: {title}")));
    }
    let next_path = learning_paths().iter().skip_while(|candidate| *candidate != path).nth(1)?;
    Some((next_path.labs.first()?, format!("Next path: {}", next_path.title)))
}

/// The name of each setting that a solution may change, as a JSON array.
fn editable_settings_json(design: &Design) -> String {
    let scenario = read_json(design.text().as_bytes()).unwrap_or_default();
    let rules = scenario["challenge"]["editable"].as_array().into_iter().flatten();
    let name = |rule: &Value| setting_name(design, rule["path"].as_str().unwrap_or_default());
    rules.map(name).collect::<Value>().to_string()
}

fn navigation(position: Option<(&LearningPath, usize)>, dispatch: &Dispatch) -> Html {
    let Some((path, current)) = position else {
        return html! { <p class="kicker">{ "Challenge" }</p> };
    };
    let link = |(index, (id, title)): (usize, &(&str, &str))| {
        numbered_link(
            (index, id),
            current,
            &format!("Challenge {}: {title}", index + 1),
            "solved",
            dispatch,
        )
    };
    html! {
        <nav class="path" aria-label="Challenges">
            <b>{ path.title }{ " challenge" }</b>
            { for path.challenges.iter().enumerate().map(link) }
        </nav>
    }
}

/// A JSON object that maps each SLO's text to its display label.
fn slo_labels_json(summary: &Summary) -> String {
    let mut labels = Value::Null;
    for slo in checks(summary).into_iter().filter(|check| check.is_slo) {
        labels[slo.id] = slo.name.into();
    }
    labels.to_string()
}

/// A JSON object that maps each SLO's text to its value in the run on screen, and to whether it fails there. A verdict's value is its outcome.
fn slo_values_json(summary: &Summary) -> String {
    let mut values = Value::Null;
    for slo in checks(summary).into_iter().filter(|check| check.is_slo) {
        let value = summary.metric(slo.subject()).and_then(value_text);
        values[slo.id]["text"] = value.as_deref().unwrap_or(slo.outcome()).into();
        values[slo.id]["isFailing"] = (slo.holds == CheckOutcome::No).into();
    }
    values.to_string()
}

/// Executes the command that the element reports with a `change` event.
fn handle_command(event: &Event, id: Option<&str>, dispatch: &Dispatch) {
    let command = scripts::texts_of(event, "command");
    match command.as_slice() {
        [name] if name == "solved" => id.into_iter().for_each(progress::mark_complete),
        [name, seed] if name == "seed" => {
            dispatch.dispatch(Action::Seed(seed.parse().unwrap_or(1)));
        }
        [name, unlocked_text, full_text] if name == "edit" => {
            let name = "Challenge".to_owned();
            let text = unlocked_text.clone();
            dispatch.dispatch(Action::Open(Source::File { name, text }, HistoryMode::Push));
            dispatch.dispatch(Action::Write(full_text.clone(), Ok(full_text.clone())));
            dispatch.dispatch(Action::EndGesture);
            dispatch.dispatch(Action::Editor(true));
        }
        _ => {}
    }
}
