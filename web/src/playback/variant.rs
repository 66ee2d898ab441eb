//! Runs one side of a race in its own worker, and fetches its picture at the cursor, its finding and its curve.

use std::rc::Rc;

use netsplit_analysis::experiment::store::View as PictureView;
use netsplit_base::frame::Frame;
use netsplit_base::time::Instant;
use netsplit_replay::figures::cursor::Query;
use netsplit_replay::figures::{Figure, FigureName};
use netsplit_scenario::scenario::DIAGRAM;
use netsplit_session::session::Response;
use netsplit_session::session::curves::Curve;
use netsplit_session::session::explainer::{FindingKey, FindingRequest};
use netsplit_session::session::message::{Message, RunQuery, RunRequest};
use netsplit_session::session::prefetch::{CurveQuery, Prefetch};
use yew::prelude::*;

use crate::store::race::{RaceReport, Seeded, SideId, Variant, VariantResult, is_same_run};
use crate::store::{Action, Baseline, Dispatch};
use crate::ui::shared::Shared;
use crate::workers::session::{Report, SessionClient};

/// The runs of a side are numbered from here, so that their findings are never taken for those of the page's own runs.
const FIRST_RUN: u32 = 1 << 30;

/// What the page wants of a side besides its run.
#[derive(Clone, PartialEq, Default)]
pub(crate) struct Wanted {
    /// The time of the picture; `None` if there is no picture.
    pub at: Option<f64>,
    /// The figure's query; `None` for the architecture diagram.
    pub figure: Option<Query>,
    /// True if a figure needs the frame too, as the popover of a paused figure does.
    pub needs_frame: bool,
    pub finding: Option<WantedFinding>,
    /// The slider in use, and the points that its curve lacks.
    pub points: Option<(String, CurveQuery)>,
}

#[derive(Clone, PartialEq)]
pub(crate) struct WantedFinding {
    pub key: FindingKey,
    /// If false, the finding only annotates the side's figure.
    pub controls_playback: bool,
}

/// The last picture of a side.
#[derive(Clone, Default)]
pub(crate) struct Picture {
    /// `None` for the architecture diagram.
    pub figure: Option<Shared<Figure>>,
    /// A frame with its run.
    pub frame: Option<(Shared<Baseline>, Shared<Frame>)>,
}

/// The state of a side's worker. The worker has one job at a time, so every response belongs to the current job.
#[derive(Default)]
struct WorkerState {
    current_job: Option<Seeded>,
    /// The job for the settings on screen, which a drag may have changed since the current job began.
    wanted_job: Option<Seeded>,
    finished_job: Option<Seeded>,
    run_count: u32,
    /// The last completed run, and its figures once they are known.
    completed_run: Option<Shared<Baseline>>,
    figures: Option<Vec<FigureName>>,
    picture: Picture,
    controls_playback: bool,
    /// The number of findings so far. Each may change the picture.
    finding_count: u32,
}

/// Runs the side whenever its design, its seed or `attempt` changes.
#[hook]
pub(crate) fn use_variant(
    variant: &Variant,
    attempt: u32,
    wanted: &Wanted,
    dispatch: &Dispatch,
) -> Picture {
    let worker = use_mut_ref(WorkerState::default);
    let refresh = use_force_update();
    let client = use_memo(variant.id, |&side| {
        let worker = Rc::clone(&worker);
        let dispatch = dispatch.clone();
        let on_report = move |report| {
            let action = worker.borrow_mut().receive(side, report);
            match action {
                Some(action) => dispatch.dispatch(action),
                None => refresh.force_update(),
            }
        };
        SessionClient::start(None, Callback::from(on_report))
    });
    use_memo(attempt, |_| worker.borrow_mut().finished_job = None);

    let request =
        variant.wanted.as_ref().ok().and_then(|job| worker.borrow_mut().next_run(job, wanted));
    if let Some(request) = request {
        client.request(request);
    }
    let requests = worker.borrow_mut().picture_requests(wanted);
    let finding_count = worker.borrow().finding_count;
    use_memo((requests, finding_count), |(requests, _)| {
        for request in requests {
            client.request(request.clone());
        }
    });
    use_memo(wanted.finding.clone(), |finding| {
        if let Some((WantedFinding { key, controls_playback }, run)) =
            finding.clone().zip(variant.run())
        {
            worker.borrow_mut().controls_playback = controls_playback;
            let run = (run.design.scenario(), run.seed);
            client.request(Message::Find(FindingRequest { key, run, before: None }));
        }
    });
    use_memo(wanted.points.as_ref().map(|(slider, query)| (slider.clone(), query.run)), |_| {
        let points = wanted.points.clone().map(|(_, query)| query);
        let run = variant.run().map(|run| (run.design.scenario(), run.seed));
        client.request(Message::Prefetch(Prefetch { run, points, ..Prefetch::default() }));
    });
    worker.borrow().picture.clone()
}

impl WorkerState {
    /// The request for a run, if the worker is free and its result is outdated.
    fn next_run(&mut self, job: &Seeded, wanted: &Wanted) -> Option<Message> {
        self.wanted_job = Some(job.clone());
        let is_done = self.finished_job.as_ref().is_some_and(|done| is_same_run(done, job));
        if self.current_job.is_some() || is_done {
            return None;
        }
        self.current_job = Some(job.clone());
        self.run_count += 1;
        let view = PictureView {
            at: Instant::from_secs(wanted.at.unwrap_or_default()),
            figure: self.figure(wanted).unwrap_or_default(),
        };
        let run = FIRST_RUN + self.run_count;
        Some(Message::Run(RunRequest { run, scenario: job.0.scenario(), seed: job.1, view }))
    }

    /// The figure to draw. If the design lacks the wanted one, that is its first (most specific) figure.
    fn figure(&self, wanted: &Wanted) -> Option<Query> {
        let query = wanted.at.and(wanted.figure.clone()).filter(|query| query.id != DIAGRAM)?;
        match &self.figures {
            Some(names) if !names.iter().any(|name| name.matches(&query.id)) => {
                Some(Query { id: names.first()?.id.clone(), ..query })
            }
            _ => Some(query),
        }
    }

    fn picture_requests(&mut self, wanted: &Wanted) -> Vec<Message> {
        let Some((run, at)) = self.completed_run.as_ref().map(|done| done.run).zip(wanted.at)
        else {
            return Vec::new();
        };
        let view =
            self.figure(wanted).map(|figure| PictureView { at: Instant::from_secs(at), figure });
        self.picture.figure.take_if(|_| view.is_none());
        let frames = (view.is_none() || wanted.needs_frame).then(|| RunQuery::Frames(vec![at]));
        let queries = view.map(RunQuery::Figure).into_iter().chain(frames);
        queries.map(|query| Message::Query(run, query)).collect()
    }

    /// Handles a report. Returns the action for the page, if it concerns more than this side's picture.
    fn receive(&mut self, side: SideId, report: Report) -> Option<Action> {
        let run = match report {
            Report::Ran(result) => {
                let (design, seed) = self.current_job.clone()?;
                Ok(Baseline::of(result, design, seed))
            }
            Report::Failed(reason) => {
                // Stop also ends the job that waits, which would otherwise start at once.
                self.current_job = self.current_job.take().and(self.wanted_job.clone());
                Err(reason)
            }
            Report::Response(response) => match *response {
                Response::Point { run, control, text, point } => {
                    let curve = Curve { control, points: vec![(text, point)] };
                    return Some(Action::Raced(RaceReport::Points(side, run, curve)));
                }
                Response::Found(_) => {
                    self.finding_count += 1;
                    return self.controls_playback.then_some(Action::Received(response));
                }
                Response::Settled(run, findings) => {
                    let shown = self.completed_run.as_mut().filter(|shown| shown.run == run)?;
                    findings.amend(shown.change().summary.change());
                    let result =
                        VariantResult { job: self.finished_job.clone()?, run: Ok(shown.clone()) };
                    return Some(Action::Raced(RaceReport::Finished(side, Shared::new(result))));
                }
                other => self.read_response(other)?,
            },
        };
        let job = self.current_job.take()?;
        self.finished_job = Some(job.clone());
        self.completed_run = run.clone().ok();
        Some(Action::Raced(RaceReport::Finished(side, Shared::new(VariantResult { job, run }))))
    }

    /// Keeps a picture, or returns the outcome of the current job.
    fn read_response(&mut self, response: Response) -> Option<Result<Shared<Baseline>, String>> {
        match response {
            Response::Refused { issues, .. } => return Some(Err(issues.to_string())),
            Response::Figure { names, figure, .. } => {
                self.figures = Some(names);
                let figure = figure.map(|figure| Shared::new(*figure));
                self.picture.figure = figure.or(self.picture.figure.take());
            }
            Response::Frames { run, mut frames } => {
                let completed = self.completed_run.clone().filter(|done| done.run == run)?;
                self.picture.frame = Some((completed, Shared::new(frames.pop()?)));
            }
            _ => {}
        }
        None
    }
}

#[cfg(test)]
mod tests {
    use netsplit_labs::link::Link;
    use netsplit_session::session::OpenedLink;

    use super::*;

    #[test]
    fn stop_also_ends_the_job_that_waits() {
        let design = OpenedLink::of(&Link::open("", "")).unwrap().first.0;
        let starts = |worker: &mut WorkerState, seed| {
            worker.next_run(&(design.clone().into(), seed), &Wanted::default()).is_some()
        };
        let mut worker = WorkerState::default();
        assert!(starts(&mut worker, 1) && !starts(&mut worker, 2));
        let action = worker.receive(SideId(0), Report::Failed(String::new()));
        let Some(Action::Raced(RaceReport::Finished(_, result))) = action else {
            panic!("{action:?}");
        };
        assert!(result.job.1 == 2 && result.run.is_err());
        assert!(!starts(&mut worker, 2) && starts(&mut worker, 3));
    }
}
