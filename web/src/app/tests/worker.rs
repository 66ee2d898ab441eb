//! Answers the page's requests with real runs, findings and figures.

use std::cell::RefCell;

use netsplit_analysis::diagnosis::measure_causes;
use netsplit_analysis::experiment::other_seeds::{SeedCheck, SeedFindings};
use netsplit_base::time::Instant;
use netsplit_engine::simulation::Progress;
use netsplit_replay::replay::{Replay, narration};
use netsplit_scenario::runner;
use netsplit_scenario::runner::Run;
use netsplit_session::finding::Finder;
use netsplit_session::screen::statement::Statement;
use netsplit_session::weak_points::{SurveyRequest, Surveyor};

use super::*;
use crate::store::race::VariantResult;
use crate::store::weak_points::WeakPointAction;
use crate::store::{Baseline, Environment};
use crate::ui::shared::Shared;

/// The number of runs that a test keeps.
const KEPT_RUNS: usize = 32;

thread_local! {
    static FINDER: RefCell<Finder> = RefCell::default();
    static RUNS: RefCell<Vec<(ScenarioText, u32, Rc<Run>)>> = RefCell::default();
}

pub(super) fn run_of(design: &Design, seed: u32) -> Rc<Run> {
    RUNS.with_borrow_mut(|runs| {
        if let Some((.., run)) = runs.iter().find(|run| run.0 == design.into() && run.1 == seed) {
            return Rc::clone(run);
        }
        let mut run = runner::run(&document_of(design), seed).unwrap();
        narration::add(&mut run.summary, &run.plan, &run.recording);
        runs.truncate(KEPT_RUNS);
        runs.insert(0, (design.into(), seed, Rc::new(run)));
        Rc::clone(&runs[0].2)
    })
}

/// Opens an address, and waits for its screen.
pub(super) fn visit(address: &str) -> Rc<State> {
    let (query, fragment) = address.split_once('#').unwrap_or((address, ""));
    open_screen(&Link::open(query, fragment))
}

pub(super) fn open_screen(link: &Link) -> Rc<State> {
    let opened = OpenedLink::of(link).unwrap();
    settle(start(&opened, Environment::default()))
}

/// Delivers everything that the page waits for.
pub(super) fn settle(mut state: Rc<State>) -> Rc<State> {
    let mut answered = None;
    for _ in 0..32 {
        let key = state.wanted_key().filter(|key| Some(key) != answered.as_ref());
        let report = own_run(&state).or_else(|| side_run(&state)).or_else(|| trade_off(&state));
        state = match (report, key) {
            (Some(report), _) => state.after(report),
            (None, Some(key)) => {
                answered = Some(key.clone());
                let found = finding(&state, key);
                state.after(found)
            }
            (None, None) => return with_figure(with_weak_points(state)),
        };
    }
    panic!("the page keeps asking: {}", address_bar_link(&state));
}

/// Delivers the findings of further seeds, which follow each run. They are slow, so [`settle`] leaves them out.
pub(super) fn with_further_seeds(state: &Rc<State>) -> Rc<State> {
    let findings = further_seeds(state.design(), state.seed());
    let response = Response::Settled(state.runs.shown_id(), findings);
    let mut actions = vec![Action::Received(Box::new(response))];
    for side in state.race.variants() {
        let Some(mut run) = side.run().cloned() else { continue };
        further_seeds(&run.design, run.seed).amend(run.change().summary.change());
        let result = VariantResult { job: (run.design.clone(), run.seed), run: Ok(run) };
        actions.push(Action::Raced(RaceReport::Finished(side.id, Shared::new(result))));
    }
    settle(Rc::clone(state).after_all(actions))
}

fn further_seeds(design: &Design, seed: u32) -> SeedFindings {
    let run = run_of(design, seed);
    SeedCheck::new(&run.plan, &run.summary, seed).map_or_default(|mut check| {
        while check.advance(u32::MAX) == Progress::Running {}
        check.findings()
    })
}

/// Runs the jobs of the weak points that are on screen.
fn with_weak_points(mut state: Rc<State>) -> Rc<State> {
    while let Some(key) = state.wanted_survey() {
        let mut surveyor = Surveyor::default();
        surveyor.execute(SurveyRequest::Open(key.clone()));
        while let Some(job) = state.next_survey_job(&key, &[]) {
            let result = surveyor.execute(state.weak_points.table(&key).unwrap().request(job));
            state = state
                .after(Action::WeakPoints(WeakPointAction::Tested(key.clone(), result.unwrap())));
        }
    }
    state
}

fn own_run(state: &State) -> Option<Action> {
    let reference = state.comparison.pending_reference().map(|run| (&run.design, run.seed));
    let (design, seed) =
        reference.or((!state.runs.is_current()).then(|| (state.design(), state.seed())))?;
    Some(ran(state.runs.newest_id(), run_of(design, seed).summary.clone(), state.playback.cursor()))
}

fn side_run(state: &State) -> Option<Action> {
    state.race.variants().iter().find_map(|side| {
        let (design, seed) = side.wanted.clone().ok()?;
        if side.run().is_some_and(|run| (&*run.design, run.seed) == (&*design, seed)) {
            return None;
        }
        let run = Baseline {
            run: side.run().map_or(1, |run| run.run + 1),
            summary: Shared::new(run_of(&design, seed).summary.clone()),

            frame: Shared::default(),
            design: design.clone(),
            seed,
        };
        let result = VariantResult { job: (design, seed), run: Ok(Shared::new(run)) };
        Some(Action::Raced(RaceReport::Finished(side.id, Shared::new(result))))
    })
}

fn trade_off(state: &State) -> Option<Action> {
    let key = state
        .trade_off_key(&state.screen)
        .filter(|_| state.screen.statement == Statement::Pending)?;
    let found = key.request().trade_off(&Documents::default()).unwrap();
    Some(Action::Raced(RaceReport::Weighed(key, found)))
}

fn finding(state: &State, key: netsplit_session::session::explainer::FindingKey) -> Action {
    let side = key.variant.and_then(|index| state.race.variants()[index as usize].run());
    let (design, seed) = side.map_or((state.design(), state.seed()), |run| (&run.design, run.seed));
    let before =
        key.before.and(state.comparison_run()).map(|run| (document_of(&run.design), run.seed));
    let before = before.as_ref().map(|(document, seed)| (document, *seed));
    let found = FINDER.with_borrow_mut(|finder| {
        finder.find_since(&document_of(design), &run_of(design, seed), before, &key.brief)
    });
    Action::Received(Box::new(Response::Found(Box::new((key, found.unwrap())))))
}

/// Delivers the list of figures, and then the figure at the cursor.
fn with_figure(mut state: Rc<State>) -> Rc<State> {
    let run = run_of(state.design(), state.seed());
    let replay = Replay::new(run.plan.clone(), run.recording.clone());
    if state.screen.is_elsewhere {
        measure_causes(&replay, &run);
        replay.set_highlight(&state.findings.highlight_of(state.runs.shown_id()));
    }
    for is_listed in [false, true] {
        let query = state.figure_query(state.stage().wanted_figure());
        let is_drawn = is_listed && query.id != netsplit_scenario::scenario::DIAGRAM;
        let figure = is_drawn
            .then(|| replay.figure_for(&query, Instant::from_secs(state.playback.cursor())));
        let (names, figure) = (replay.figures(), figure.flatten().map(Box::new));
        let response = Response::Figure { run: state.runs.shown_id(), names, figure };
        state = state.after(Action::Received(Box::new(response)));
    }
    state
}

/// The caption, the opening or the answer on screen.
pub(super) fn written(state: &State) -> Option<&str> {
    match &state.screen.statement {
        Statement::Caption(text) | Statement::Opening(text) | Statement::Answer(text) => Some(text),
        _ => None,
    }
}
