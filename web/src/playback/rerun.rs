//! Repeats a run in a dedicated worker, so that its frame requests do not block the main worker.

use netsplit_base::frame::Frame;
use netsplit_session::session::{Design, Request, Response};
use yew::prelude::*;

use crate::ui::shared::Shared;
use crate::workers::session::{Report, SessionClient};

/// The number of the dedicated worker's only run.
const RUN_ID: u32 = 1;

pub(crate) struct Rerun {
    client: SessionClient,
    /// True once the run has finished and can serve frames.
    pub is_done: bool,
}

impl Rerun {
    /// Requests frames at these times, in seconds.
    pub(crate) fn request_frames(&self, at: Vec<f64>) {
        if self.is_done {
            self.client.request(Request::Frames { run: RUN_ID, at });
        }
    }
}

/// Runs a scenario in a worker that lives as long as the component. `on_frames` receives the requested frames or an error.
#[hook]
pub(crate) fn use_rerun(
    design: &Shared<Design>,
    seed: u32,
    on_frames: impl Fn(Result<Vec<Frame>, String>) + 'static,
) -> Rerun {
    let is_finished = use_state_eq(|| false);
    let setter = is_finished.setter();
    let client = use_memo((), move |()| {
        let on_report = move |report| match report {
            Report::Failed(reason) => on_frames(Err(reason)),
            Report::Update(_) => {}
            Report::Response(response) => match *response {
                Response::Ran { .. } => setter.set(true),
                Response::Frames { frames, .. } => on_frames(Ok(frames)),
                _ => {}
            },
        };
        SessionClient::start(None, Callback::from(on_report))
    });
    let sender = client.clone();
    let design = design.clone();
    use_effect_with((), move |()| {
        sender.request(Request::Run {
            run: RUN_ID,
            scenario: design.text().to_owned(),
            seed,
            at: 0.0,
        });
    });
    Rerun { client: (*client).clone(), is_done: *is_finished }
}
