//! The protocol between the page and its worker, independent of both.
//!
//! The worker edits the scenario and the page stores it. The page sends an intention with scenario text that it does not parse, and
//! receives a [`Design`], so a worker crash loses no undo history. The inspector, editor, comparison and studies use a second worker, so
//! that they and the runs never block each other.

mod design;
mod documents;
mod intention;
mod outline;
mod request;
#[cfg(test)]
mod tests;

use std::cell::OnceCell;
use std::collections::VecDeque;
use std::sync::Arc;

pub use design::{Design, Opened, Source, WantedLink};
pub use documents::Documents;
pub use intention::{Amended, Intention};
pub use outline::{Offer, Outline};
pub use request::{Reading, Request, Response};

use netsplit_analysis::experiment::{self, Inquiry, Run};
use netsplit_analysis::views::{Explanation, Viewer, WantedRequests};
use netsplit_base::luck::Seed;
use netsplit_base::params::Issues;
use netsplit_base::time::Instant;
use netsplit_engine::plan::Plan;
use netsplit_engine::recording::Recording;
use netsplit_engine::simulation::{Progress, Simulation};
use netsplit_model::figures;
use netsplit_model::replay::Replay;

#[doc(hidden)]
pub use crate::deprecated::session::*;

/// Reply to the page: an answer, and bulk data that travels beside it.
#[derive(Clone, PartialEq, Debug)]
pub struct Reply {
    /// The answer.
    pub answer: Response,
    /// Values of the charts, for [`netsplit_base::summary::Summary::attach`]; empty for most answers.
    pub bulk: Vec<f64>,
}

/// Most runs that a session keeps, to be looked up by their numbers.
const KEPT: usize = 8;

/// Bytes that the recordings of all of them may take; the last run is kept however large it is.
const MEMORY: u64 = 96_000_000;

/// Makes the response to a question from the explanation of a run.
type Answering = fn(u32, Explanation) -> Response;

fn latency_only(run: u32, explanation: Explanation) -> Response {
    let why = explanation.latency;
    Response::Why { run, why }
}

fn explained(run: u32, explanation: Explanation) -> Response {
    let explanation = Box::new(explanation);
    Response::Explained { run, explanation }
}

/// The worker's side: takes questions at any time, works in slices, answers.
#[derive(Default)]
pub struct Session {
    /// The run in progress.
    running: Option<Running>,
    /// The run that the page is about to ask for.
    ahead: Option<Ahead>,
    /// The run that is made again for a question, with its number and the form of the answer.
    inquiry: Option<(u32, Box<Inquiry>, Answering)>,
    /// Runs that ended, the last one at the end.
    past: VecDeque<Past>,
    /// Answers to give.
    ready: Vec<Response>,
    /// The figure that was requested last. It is sent ahead of each run's result, which saves a slider one round trip.
    watched: String,
    /// The result of a run whose figure has just been sent.
    behind_figure: Option<Reply>,
    documents: Documents,
}

/// A run that has ended, with its replay and its viewer.
struct Past {
    run: u32,
    seed: u32,
    plan: Arc<Plan>,
    recording: Arc<Recording>,
    /// Created on first use: a slider often moves on before that.
    replay: OnceCell<Replay>,
    viewer: Viewer,
}

impl Past {
    fn replay(&self) -> &Replay {
        let (plan, recording) = (&self.plan, &self.recording);
        self.replay
            .get_or_init(|| Replay::new(Arc::clone(plan), Arc::clone(recording)))
    }

    fn figure(&self, id: &str, at: f64) -> Response {
        let names = figures::names(&self.plan);
        let exists = names.iter().any(|name| name.matches(id));
        let figure = exists.then(|| self.replay().figure(id, Instant::from_secs(at)));
        Response::Figure {
            run: self.run,
            names,
            figure: figure.flatten().map(Box::new),
        }
    }

    /// The run with its summary, which is made again.
    fn whole(&self) -> Run {
        let (plan, recording) = (Arc::clone(&self.plan), Arc::clone(&self.recording));
        let summary = experiment::judge(&plan, &recording);
        Run {
            plan,
            recording,
            summary,
        }
    }
}

struct Running {
    run: u32,
    seed: u32,
    at: f64,
    plan: Arc<Plan>,
    simulation: Box<Simulation>,
}

impl Running {
    /// A run that has no number and no cursor yet.
    fn begin(documents: &Documents, scenario: &str, seed: u32) -> Result<Self, Issues> {
        let plan = Arc::new(experiment::plan(&*documents.read(scenario)?)?);
        let simulation = Box::new(Simulation::new(Arc::clone(&plan), Seed(u64::from(seed))));
        Ok(Self {
            run: 0,
            seed,
            at: 0.0,
            plan,
            simulation,
        })
    }
}

/// The run of a scenario that was just changed. It goes on while the change travels to the page and the request comes back.
struct Ahead {
    scenario: String,
    running: Running,
    is_over: bool,
}

impl Session {
    /// A session that has run nothing yet.
    pub fn new() -> Self {
        Self::default()
    }

    /// Accepts a request. A newer run replaces one that is not done.
    pub fn ask(&mut self, request: Request) {
        match request {
            Request::Run {
                run,
                scenario,
                seed,
                at,
            } => self.start(run, &scenario, seed, at),
            Request::Frames { run, at } => self.look(run, |past| {
                let replay = past.replay();
                let frames = at
                    .iter()
                    .map(|at| replay.frame(Instant::from_secs(*at)))
                    .collect();
                Response::Frames { run, frames }
            }),
            Request::Step { run, at, forward } => self.look(run, |past| {
                let replay = past.replay();
                let moment = replay.step(Instant::from_secs(at), forward);
                Response::Stepped {
                    run,
                    frame: replay.frame(moment),
                    says: replay.told(moment),
                }
            }),
            Request::Log {
                run,
                at,
                lines,
                sought,
            } => self.look(run, |past| {
                let replay = past.replay();
                let lines = replay.log_of(Instant::from_secs(at), lines as usize, &sought);
                Response::Log { run, lines }
            }),
            Request::Inspect { run, at, node } => {
                self.look(run, |past| Response::Inspected {
                    run,
                    node,
                    at,
                    state_tables: past.replay().state_tables(Instant::from_secs(at), node),
                });
            }
            Request::Operations { run, wanted } => {
                self.look(run, |Past { viewer, .. }| Response::Operations {
                    run,
                    operations: viewer.operations(&wanted),
                });
            }
            Request::SpaceTime { run, wanted } => {
                self.look(run, |Past { viewer, .. }| Response::SpaceTime {
                    run,
                    diagram: viewer.space_time(&wanted),
                });
            }
            Request::Figure { run, at, id } => {
                self.look(run, |past| past.figure(&id, at));
                self.watched = id;
            }
            Request::Read(reading) => self.read(&reading),
            Request::Why { run, wanted } => self.inquire(run, wanted, latency_only),
            Request::Explain { run, wanted } => self.inquire(run, wanted, explained),
            Request::Write { run, format } => self.look(run, |past| Response::Written {
                run,
                format,
                text: format.write(&past.whole()).map_err(|issue| issue.problem),
            }),
        }
    }

    /// Answers a question about scenarios, and begins the run that will follow unless another is in progress.
    fn read(&mut self, reading: &Reading) {
        let answer = reading.answer(&self.documents);
        if let (Reading::Amend { scenario, seed, .. }, Response::Amended(amended)) =
            (reading, &answer)
            && let Some((design, other_seed)) = amended.next_run()
            && design.text() != scenario
            && self.running.is_none()
        {
            let running =
                Running::begin(&self.documents, design.text(), other_seed.unwrap_or(*seed));
            self.ahead = running.ok().map(|running| Ahead {
                scenario: design.text().to_owned(),
                running,
                is_over: false,
            });
        }
        self.ready.push(answer);
    }

    /// Begins a run, goes on with it if it has begun already, or refuses it.
    fn start(&mut self, run: u32, scenario: &str, seed: u32, at: f64) {
        self.running = None;
        let begun = match self.ahead.take() {
            Some(ahead) if ahead.scenario == scenario && ahead.running.seed == seed => {
                Ok(ahead.running)
            }
            _ => Running::begin(&self.documents, scenario, seed),
        };
        match begun {
            Ok(begun) => {
                self.inquiry = None;
                self.running = Some(Running { run, at, ..begun });
            }
            Err(issues) => self.ready.push(Response::Refused { run, issues }),
        }
    }

    /// Answers a request about a run, unless that run is no longer kept. Not inlined, so that the page loads it later.
    #[inline(never)]
    fn look(&mut self, run: u32, answer: impl FnOnce(&mut Past) -> Response) {
        if let Some(past) = self.past.iter_mut().rfind(|past| past.run == run) {
            self.ready.push(answer(past));
        }
    }

    /// Begins to make a run again that is still kept.
    fn inquire(&mut self, run: u32, wanted: WantedRequests, answering: Answering) {
        self.inquiry = self.kept(run).map(|past| {
            let inquiry = Inquiry::new(&past.plan, &past.recording, past.seed, wanted);
            (run, Box::new(inquiry), answering)
        });
    }

    /// Goes on with a run that is made again; returns the answer once it has ended.
    fn inquire_further(&mut self, events: u32) -> Option<Reply> {
        let (run, mut inquiry, answering) = self.inquiry.take()?;
        if inquiry.advance(events) == Progress::Running {
            self.inquiry = Some((run, inquiry, answering));
            return None;
        }
        let explanation = inquiry.explain(&self.kept(run)?.viewer);
        Some(Reply {
            answer: answering(run, explanation),
            bulk: Vec::new(),
        })
    }

    /// Simulates about this many events, unless an answer is ready; returns a reply as soon as there is one.
    pub fn work(&mut self, events: u32) -> Option<Reply> {
        if let Some(reply) = self.behind_figure.take() {
            return Some(reply);
        }
        if !self.ready.is_empty() {
            return Some(Reply {
                answer: self.ready.remove(0),
                bulk: Vec::new(),
            });
        }
        if let Some(ahead) = self.ahead.as_mut().filter(|ahead| !ahead.is_over) {
            ahead.is_over = ahead.running.simulation.advance(events) != Progress::Running;
            return None;
        }
        let Some(mut running) = self.running.take() else {
            return self.inquire_further(events);
        };
        if running.simulation.advance(events) == Progress::Running {
            self.running = Some(running);
            return None;
        }
        Some(self.end(running))
    }

    /// The number of the run in progress.
    pub fn running(&self) -> Option<u32> {
        self.running.as_ref().map(|running| running.run)
    }

    /// Ends the run in progress where it is. The caller has a clock, and decides when a run has taken too long.
    pub fn cut_short(&mut self) {
        if let Some(running) = &mut self.running {
            running.simulation.cut_short();
        }
    }

    fn end(&mut self, running: Running) -> Reply {
        let Running {
            run,
            seed,
            at,
            plan,
            simulation,
        } = running;
        let recording = Arc::new(simulation.finish());
        let mut summary = experiment::judge(&plan, &recording);
        let bulk = summary.detach();
        let at = Instant::from_secs(at);
        let (frame, figure) = Replay::first_frame_and_figure(&plan, &recording, at, &self.watched);
        let figure = figure.map(|figure| Response::Figure {
            run,
            names: figures::names(&plan),
            figure: Some(Box::new(figure)),
        });
        self.keep(Past {
            run,
            seed,
            plan: Arc::clone(&plan),
            recording: Arc::clone(&recording),
            replay: OnceCell::new(),
            viewer: Viewer::new(plan, recording),
        });
        let ran = Reply {
            answer: Response::Ran {
                run,
                summary: Box::new(summary),
                frame,
            },
            bulk,
        };
        let Some(answer) = figure else { return ran };
        self.behind_figure = Some(ran);
        Reply {
            answer,
            bulk: Vec::new(),
        }
    }

    fn kept(&self, run: u32) -> Option<&Past> {
        self.past.iter().rfind(|past| past.run == run)
    }

    /// Keeps a run, in place of an older one with the same number, and drops the oldest runs beyond the limits.
    fn keep(&mut self, past: Past) {
        self.past.retain(|other| other.run != past.run);
        self.past.push_back(past);
        let memory = |past: &Past| past.recording.memory();
        while self.past.len() > KEPT
            || self.past.len() > 1 && self.past.iter().map(memory).sum::<u64>() > MEMORY
        {
            self.past.pop_front();
        }
    }

    /// True if there is nothing to do until the next question.
    pub fn is_idle(&self) -> bool {
        let waits = self.ahead.as_ref().is_none_or(|ahead| ahead.is_over);
        let owes = !self.ready.is_empty() || self.behind_figure.is_some();
        waits && self.running.is_none() && self.inquiry.is_none() && !owes
    }
}
