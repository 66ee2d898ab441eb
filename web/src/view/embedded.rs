//! The layout of an embed: one figure, a few sliders, a few numbers and a play button.

use yew::prelude::*;

use super::step::Step;
use super::wiring::Handle;
use crate::embed::Embed;

/// The content of an embed.
pub(super) fn draw(_state: &Handle, _embed: &Embed, _step: Step) -> Html {
    Html::default()
}
