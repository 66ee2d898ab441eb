//! Runs one design of a race (a side-by-side comparison) in its own worker, and fetches its figure or frame at the cursor.

use std::cell::RefCell;
use std::rc::Rc;

use netsplit_base::frame::Frame;
use netsplit_base::internal::Caveat;
use netsplit_model::figures::{DIAGRAM, Figure, FigureName};
use netsplit_replay::internal::Query;
use netsplit_session::internal::{FindingKey, FindingRequest, Update};
use netsplit_session::session::{
    Design, EditCommand, EditResult, Request, Response, ScenarioRequest,
};
use yew::prelude::*;

use crate::store::race::{Variant, VariantResult};
use crate::store::{Action, Baseline, Dispatch};
use crate::ui::shared::Shared;
use crate::workers::session::{Report, SessionClient};

#[derive(Clone, PartialEq)]
pub(crate) enum Picture {
    Figure(Shared<Figure>),
    /// A frame and its run.
    Diagram(Shared<Baseline>, Shared<Frame>),
}

/// The state of a variant's worker. The worker has one job at a time, so every response belongs to the current job.
#[derive(Default)]
struct WorkerState {
    /// The shared design and seed of the job in progress.
    current_job: Option<(Shared<Design>, u32)>,
    /// The shared design and seed on screen, which a drag may have changed since that job began.
    wanted_job: Option<(Shared<Design>, u32)>,
    /// The shared design and seed of the last finished job.
    finished_job: Option<(Shared<Design>, u32)>,
    /// The job's design with the variant's settings applied. It moves to `running_design` when its run starts.
    variant_design: Option<Shared<Design>>,
    running_design: Option<Shared<Design>>,
    /// The number of the last run that was requested.
    last_requested_run: u32,
    /// The caveats of that run, which arrive just before its summary.
    caveats: Shared<Vec<Caveat>>,
    /// The last completed run, and its figures once they are known.
    completed_run: Option<Shared<Baseline>>,
    figures: Option<Vec<FigureName>>,
}

/// Reruns the variant whenever the `shared` design, its seed or `attempt` changes. `wanted_picture` is the time and figure id to draw.
#[hook]
pub(crate) fn use_variant(
    lane: (usize, &Variant),
    shared: &(Shared<Design>, u32),
    attempt: u32,
    wanted_picture: Option<(f64, Option<String>)>,
    finding: Option<FindingKey>,
    dispatch: &Dispatch,
) -> Option<Picture> {
    let (index, variant) = lane;
    let worker = use_mut_ref(WorkerState::default);
    let picture = use_state(|| None);
    let refresh = use_force_update();
    let client = use_memo((), |()| {
        let worker = Rc::clone(&worker);
        let picture = picture.setter();
        let dispatch = dispatch.clone();
        let on_report = move |report| {
            if let Report::Update(update) = report {
                return match update {
                    Update::Caveats(caveats) => worker.borrow_mut().caveats = Shared::new(caveats),
                    update => dispatch.dispatch(Action::Updated(update)),
                };
            }
            let (result, new_picture) = handle_report(&worker, report);
            if let Some(result) = result {
                dispatch.dispatch(Action::Raced(index, Shared::new(result)));
            }
            match new_picture {
                Some(next_picture) => picture.set(Some(next_picture)),
                None => refresh.force_update(),
            }
        };
        SessionClient::start(None, Callback::from(on_report))
    });
    use_memo(attempt, |_| worker.borrow_mut().finished_job = None);
    let request = worker.borrow_mut().next_request(variant, shared);
    if let Some(request) = request {
        client.request(request);
    }
    let request = wanted_picture
        .and_then(|(at, figure)| worker.borrow().picture_request(at, figure.as_deref()));
    use_memo(request, |request| request.clone().map(|request| client.request(request)));
    use_memo(finding, |key| {
        if let Some((key, run)) = key.clone().zip(variant.run()) {
            client.find(&FindingRequest {
                key,
                run: (run.design.text().to_owned(), run.seed),
                before: None,
            });
        }
    });
    (*picture).clone()
}

/// Handles a worker report. Returns the variant's result if the job has finished, and the report's picture if it has one.
fn handle_report(
    worker: &RefCell<WorkerState>,
    report: Report,
) -> (Option<VariantResult>, Option<Picture>) {
    let mut worker = worker.borrow_mut();
    let response = match report {
        Report::Response(response) => *response,
        Report::Failed(reason) => {
            // Stop also ends the job that waits, which would otherwise start at once.
            worker.current_job = worker.current_job.take().and(worker.wanted_job.clone());
            return (worker.finish_job(Err(reason)), None);
        }
        Report::Update(_) => return (None, None),
    };
    match response {
        Response::Amended(EditResult::Changed(design)) => {
            worker.variant_design = Some(design.into());
        }
        Response::Amended(EditResult::Refused(issues)) | Response::Refused { issues, .. } => {
            return (worker.finish_job(Err(issues.to_string())), None);
        }
        Response::Ran { run, summary, frame } => {
            if let Some(((_, seed), design)) =
                worker.current_job.clone().zip(worker.running_design.take())
            {
                let summary = Shared::new(*summary);
                let frame = Shared::new(frame);
                let caveats = worker.caveats.clone();
                return (
                    worker.finish_job(Ok(Shared::new(Baseline {
                        run,
                        summary,
                        caveats,
                        frame,
                        design,
                        seed,
                    }))),
                    None,
                );
            }
        }
        Response::Figure { names, figure, .. } => {
            worker.figures = Some(names);
            return (None, figure.map(|figure| Picture::Figure(Shared::new(*figure))));
        }
        Response::Frames { run, mut frames } => {
            let finished_run =
                worker.completed_run.clone().filter(|completed| completed.run == run);
            return (
                None,
                finished_run
                    .zip(frames.pop())
                    .map(|(completed, frame)| Picture::Diagram(completed, Shared::new(frame))),
            );
        }
        _ => {}
    }
    (None, None)
}

impl WorkerState {
    /// The next request to send, if the variant's result is outdated: first a request to apply its settings, then a request to run the design.
    fn next_request(
        &mut self,
        variant: &Variant,
        shared: &(Shared<Design>, u32),
    ) -> Option<Request> {
        self.wanted_job = Some(shared.clone());
        if let Some((design, (_, seed))) = self.variant_design.take().zip(self.current_job.as_ref())
        {
            self.last_requested_run += 1;
            let scenario = self.running_design.insert(design).text().to_owned();
            return Some(Request::Run {
                run: self.last_requested_run,
                scenario,
                seed: *seed,
                at: 0.0,
            });
        }
        let is_done = self
            .finished_job
            .as_ref()
            .is_some_and(|(design, seed)| **design == *shared.0 && *seed == shared.1);
        if self.current_job.is_some() || is_done {
            return None;
        }
        self.current_job = Some(shared.clone());
        Some(Request::Read(ScenarioRequest::Amend {
            intention: EditCommand::Change(variant.settings.clone()),
            scenario: shared.0.text().to_owned(),
            original: shared.0.text().to_owned(),
            seed: shared.1,
        }))
    }

    /// The request for the picture at time `at`. If the design lacks `figure`, its first (most specific) figure is used instead.
    fn picture_request(&self, at: f64, figure: Option<&str>) -> Option<Request> {
        let run = self.completed_run.as_ref()?.run;
        let id = figure.filter(|id| *id != DIAGRAM).and_then(|id| match &self.figures {
            Some(names) if !names.iter().any(|name| name.matches(id)) => {
                names.first().map(|name| Query { id: &name.id, ..Query::parse(id) }.to_string())
            }
            _ => Some(id.to_owned()),
        });
        Some(match id {
            Some(id) => Request::Figure { run, at, id },
            None => Request::Frames { run, at: vec![at] },
        })
    }

    fn finish_job(&mut self, run: Result<Shared<Baseline>, String>) -> Option<VariantResult> {
        let shared = self.current_job.take()?;
        (self.finished_job, self.completed_run, self.figures) =
            (Some(shared.clone()), run.clone().ok(), None);
        Some(VariantResult { shared, run })
    }
}

#[cfg(test)]
mod tests {
    use netsplit_model::link::Link;
    use netsplit_session::session::OpenedLink;

    use super::*;
    use crate::store::race::Race;

    #[test]
    fn stop_also_ends_the_job_that_waits() {
        let design: Shared<Design> = OpenedLink::of(&Link::open("", "")).unwrap().first.0.into();
        let race = Race::parse_designs(r#"[["A", [], []]]"#);
        let worker = RefCell::new(WorkerState::default());
        let request =
            |seed| worker.borrow_mut().next_request(&race.variants()[0], &(design.clone(), seed));
        assert!(request(1).is_some() && request(2).is_none());
        let (result, _) = handle_report(&worker, Report::Failed(String::new()));
        assert!(result.is_some_and(|result| result.shared.1 == 2 && result.run.is_err()));
        assert!(request(2).is_none() && request(3).is_some());
    }
}
