//! Splits the first render into short tasks, to keep the main thread responsive.

use gloo_timers::callback::Timeout;
use yew::prelude::*;

/// The stages of the first render, in order.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub(crate) enum PaintStage {
    /// The stage, which renders as soon as a run finishes.
    Metrics,
    /// The views beside or below the figure.
    Panel,
    Complete,
}

impl PaintStage {
    fn next(self) -> Option<Self> {
        match self {
            Self::Metrics => Some(Self::Panel),
            Self::Panel => Some(Self::Complete),
            Self::Complete => None,
        }
    }
}

/// Advances one stage per event loop task once `has_started` is true.
#[hook]
pub(crate) fn use_paint_stage(has_started: bool) -> PaintStage {
    let paint_stage = use_state(|| PaintStage::Metrics);
    let current_stage = *paint_stage;
    use_effect_with((has_started, current_stage), move |(has_started, current_stage)| {
        let next = current_stage.next().filter(|_| *has_started);
        let timer = next.map(|next| Timeout::new(0, move || paint_stage.set(next)));
        move || drop(timer)
    });
    current_stage
}
