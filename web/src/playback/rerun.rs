//! A run that is made again by a worker of its own, for frames of it that nobody else has to wait for.

use netsplit_core::frame::Frame;
use netsplit_core::session::{Design, Request, Response};
use yew::prelude::*;

use crate::ui::shared::Shared;
use crate::workers::session::{Engine, Report};

/// Number of the run: a worker of its own has no other.
const RUN: u32 = 1;

/// A run that is made again.
pub(crate) struct Rerun {
    engine: Engine,
    /// True once it has frames.
    pub is_done: bool,
}

impl Rerun {
    /// Asks for its frames at these moments, in seconds.
    pub(crate) fn ask(&self, at: Vec<f64>) {
        if self.is_done {
            self.engine.ask(Request::Frames { run: RUN, at });
        }
    }
}

/// Runs a scenario again for as long as the component is there; `take` gets the frames that are asked for, or why there are none.
#[hook]
pub(crate) fn use_rerun(
    design: &Shared<Design>,
    seed: u32,
    take: impl Fn(Result<Vec<Frame>, String>) + 'static,
) -> Rerun {
    let done = use_state_eq(|| false);
    let told = done.setter();
    let engine = use_memo((), move |()| {
        let hear = move |report| match report {
            Report::Broke(why) => take(Err(why)),
            Report::Response(answer) => match *answer {
                Response::Ran { .. } => told.set(true),
                Response::Frames { frames, .. } => take(Ok(frames)),
                _ => {}
            },
        };
        Engine::start(None, Callback::from(hear))
    });
    let (asked, design) = (engine.clone(), design.clone());
    use_effect_with((), move |()| {
        asked.ask(Request::Run {
            run: RUN,
            scenario: design.text().to_owned(),
            seed,
            at: 0.0,
        });
    });
    Rerun {
        engine: (*engine).clone(),
        is_done: *done,
    }
}
