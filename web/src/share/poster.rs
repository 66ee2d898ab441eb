//! The poster of an embed for which the site has none. It travels in the embed's code, and `static/inline-poster.js` reads it.

use std::rc::Rc;

use gloo_timers::callback::Timeout;
use js_sys::futures::spawn_local;
use netsplit_engine::ENGINE;
use netsplit_labs::link::pack;
use netsplit_labs::view::View;
use serde_json::json;
use yew::prelude::*;

use super::job;
use super::preview::PAUSE_MS;
use crate::store::State;
use crate::workers::tools::ToolsClient;

#[derive(Clone, PartialEq)]
pub(super) enum Poster {
    /// The embed needs none, or its author wants none.
    Omitted,
    Pending,
    /// For a text column and for a phone.
    Svg(Rc<[String]>),
    /// With the reason.
    Failed(String),
}

impl Poster {
    /// The poster as one word. It holds the block or link that it shows, so that it is not used after an edit.
    pub(super) fn packed(&self, subject: &str) -> Option<String> {
        let Self::Svg(files) = self else { return None };
        Some(pack(
            &json!({ "e": ENGINE, "of": subject, "svg": files.first()?, "narrow": files.last()? }),
        ))
    }
}

/// The lab whose poster on the site shows this embed.
pub(super) fn lab_with_poster<'a>(view: &View, state: &'a State) -> Option<&'a str> {
    let is_neutral =
        |name: &str| ["embed", "heading", "theme", "tiles", "controls"].contains(&name);
    let is_plain = view.at.is_none() && view.parameters().iter().all(|(name, _)| is_neutral(name));
    state.settings.unchanged_lab(&state.runs).filter(|_| is_plain && !state.settings.is_challenge())
}

/// Draws the poster of an embed, once the author has paused.
#[hook]
pub(super) fn use_poster(view: Option<&View>) -> Poster {
    let drawn = use_state(|| (String::new(), Poster::Pending));
    // A poster has no title, and follows the reader's theme.
    let link = view.map(|view| View { title: None, theme: None, ..view.clone() }.address());
    let setter = drawn.setter();
    use_effect_with(link.clone(), move |link| {
        let client = Rc::new(ToolsClient::new("the poster".to_owned()));
        let running = Rc::clone(&client);
        let draw = |link: String| async move {
            let film = job::draw(&running, &link, None, None).await;
            let poster = film.map_or_else(Poster::Failed, |it| Poster::Svg(it.frames.into()));
            setter.set((link, poster));
        };
        let timer = link.clone().map(draw).map(|it| Timeout::new(PAUSE_MS, || spawn_local(it)));
        move || {
            drop(timer);
            client.cancel();
        }
    });
    match link {
        None => Poster::Omitted,
        Some(link) if link == drawn.0 => drawn.1.clone(),
        Some(_) => Poster::Pending,
    }
}
