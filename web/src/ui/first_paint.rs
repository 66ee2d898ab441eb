//! Splits the first render into short tasks, to keep the main thread responsive.

use gloo_timers::callback::Timeout;
use yew::prelude::*;

/// Progress of the first drawing.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub(crate) enum PaintStage {
    /// Verdicts and tiles, as soon as there is a run.
    Metrics,
    /// The tabbed panel.
    Panel,
    Timeline,
    Diagram,
    Complete,
}

impl PaintStage {
    fn next(self) -> Option<Self> {
        match self {
            Self::Metrics => Some(Self::Panel),
            Self::Panel => Some(Self::Timeline),
            Self::Timeline => Some(Self::Diagram),
            Self::Diagram => Some(Self::Complete),
            Self::Complete => None,
        }
    }
}

/// Advances one stage per task once `begun` is true.
#[hook]
pub(crate) fn use_paint_stage(begun: bool) -> PaintStage {
    let paint_stage = use_state(|| PaintStage::Metrics);
    let now = *paint_stage;
    use_effect_with((begun, now), move |(begun, now)| {
        let next = now.next().filter(|_| *begun);
        let later = next.map(|next| Timeout::new(0, move || paint_stage.set(next)));
        move || drop(later)
    });
    now
}
