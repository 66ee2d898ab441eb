//! Keeps the address bar in step with the state.

use gloo_timers::callback::Timeout;
use netsplit_core::session::Request;
use yew::prelude::*;

use crate::browser::address;
use crate::embed::options::Embed;
use crate::lesson::loading;
use crate::store::{Handle, Manner, SETTLED, State};
use crate::ui::listener::use_listener;
use crate::workers::session::Engine;

/// The link follows the settings: before their run, or when a slider has come to rest.
#[hook]
pub(crate) fn use_link(state: &Handle, engine: &Engine) {
    let settings = (state.run, state.baseline.clone(), state.is_dragging());
    use_memo(settings, |(.., is_dragging)| {
        let (state, engine) = (state.clone(), engine.clone());
        let ask = move || engine.ask(Request::Read(state.wanted_link()));
        if *is_dragging {
            return Some(Timeout::new(SETTLED, ask));
        }
        ask();
        None
    });
}

/// The address bar follows what is seen; Back and Forward lead where they should.
#[hook]
pub(crate) fn use_address(state: &Handle, embed: &Embed) {
    use_effect_with(state.visited.clone(), |visited| {
        if let Some(visited) = visited {
            address::push(visited);
        }
    });
    // A frame of another page has no address bar to follow.
    let follows = !embed.on && state.shown > 0 && state.stem.0 == state.run && !state.is_changing();
    {
        let state = state.clone();
        let link = (state.stem.1.clone(), state.names.clone(), follows);
        use_effect_with(link, move |_| {
            if follows {
                follow(&state);
            }
        });
    }
    {
        let state = state.clone();
        let moving = (
            state.stem.1.clone(),
            state.names.clone(),
            state.moves,
            state.playing,
            state.seen(),
            follows,
        );
        use_effect_with(moving, move |_| {
            let later =
                (follows && !state.playing).then(|| Timeout::new(SETTLED, move || follow(&state)));
            move || drop(later)
        });
    }
    let dispatch = state.dispatcher();
    use_listener("popstate", move |_: &web_sys::Event| {
        let (query, fragment) = address::parts();
        loading::visit(query, fragment, Manner::Continued, dispatch.clone());
    });
}

/// Writes what is seen into the address bar.
fn follow(state: &State) {
    address::replace(&state.address(state.moves > 0, state.seen()));
}
