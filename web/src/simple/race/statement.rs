//! The statement of a race. A worker of its own repeats the runs on more seeds, and any change ends that worker.

use gloo_timers::callback::Timeout;
use netsplit_session::internal::TradeOffRequest;
use yew::prelude::*;

use crate::simple::results::initial_prompt;
use crate::store::race::{RaceReport, TradeOffKey, Variant};
use crate::store::{Action, DEBOUNCE_MS, State, StateHandle};
use crate::workers::reader;

enum Statement<'a> {
    /// The runs are not complete.
    Pending,
    /// A statement that needs no other seeds.
    Known(&'a str),
    /// The answer of the step, or the change that it waits for.
    Written,
    Measured(TradeOffKey),
}

fn statement(state: &State) -> Statement<'_> {
    let race = &state.race;
    if !race.is_active() || race.is_pending(&state.settings) || state.edits.is_busy() {
        return Statement::Pending;
    }
    let Some(runs) = race.variants().iter().map(|variant| variant.run().cloned()).collect() else {
        return Statement::Known("A design has no result, so there is nothing to compare.");
    };
    match (race.fix_statement(), race.differences()) {
        _ if state.is_about_answer() => Statement::Written,
        (Some(text), _) => Statement::Known(text),
        (None, []) if !race.is_readers() => Statement::Known("These designs are the same."),
        (None, []) => {
            Statement::Known("Both sides are the same. Click a name to change its design.")
        }
        (None, [only]) if only.name == "seed" => {
            Statement::Known("Only the random seed differs, so any difference is chance.")
        }
        (None, _) => {
            let shown = state.shown_metrics().iter().map(|metric| metric.id.clone()).collect();
            Statement::Measured(TradeOffKey { runs, shown })
        }
    }
}

#[hook]
pub(super) fn use_trade_off(state: &StateHandle, is_visible: bool) {
    let wanted = match statement(state) {
        Statement::Measured(key) if is_visible && state.race.trade_off(&key).is_none() => Some(key),
        _ => None,
    };
    let worker = use_mut_ref(|| None);
    use_memo(wanted, |key| {
        worker.take();
        let key = key.clone()?;
        let request = TradeOffRequest {
            sides: key.runs.iter().map(|run| (run.design.text().to_owned(), run.seed)).collect(),
            shown: key.shown.clone(),
            events: key.runs.iter().map(|run| run.summary.events).sum(),
        };
        let dispatch = state.dispatcher();
        let deliver = move |trade_off| {
            dispatch.dispatch(Action::Raced(RaceReport::Weighed(key.clone(), trade_off)));
        };
        // The pictures come first, and a drag may go on.
        Some(Timeout::new(DEBOUNCE_MS, move || {
            worker.replace(Some(reader::ask_separately(request, deliver)));
        }))
    });
}

/// The abbreviation before the colon of a name, if no other side starts with it.
fn short_name<'a>(name: &'a str, sides: &[Variant]) -> &'a str {
    let prefix = name.split_once(": ").map_or(name, |(prefix, _)| prefix);
    let is_unique = sides.iter().filter(|side| side.name.starts_with(prefix)).count() == 1;
    if is_unique && !prefix.contains(char::is_lowercase) { prefix } else { name }
}

pub(super) fn draw(state: &State, answer: Option<Html>) -> Html {
    let sentence = |(side, text): &(Option<u32>, String)| {
        let variant = side.and_then(|side| state.race.variants().get(side as usize));
        html! { <>if let Some(variant) = variant { <b>{ short_name(&variant.name, state.race.variants()) }</b>{ " " } }{ text }{ " " }</> }
    };
    let tone = if answer.is_some() {
        Some("is-answer")
    } else {
        state.is_about_answer().then_some("is-idle")
    };
    let text = match statement(state) {
        Statement::Pending => None,
        Statement::Written => answer.or_else(|| Some(initial_prompt(state))),
        Statement::Known(text) => Some(html! { { text } }),
        Statement::Measured(key) => {
            state.race.trade_off(&key).map(|found| found.sentences.iter().map(sentence).collect())
        }
    };
    html! { <p class={classes!("because", text.as_ref().map_or(Some("is-pending"), |_| tone))} role="status">{ text }</p> }
}
