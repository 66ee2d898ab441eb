//! Opens a link without a browser: gathers its lesson and its results, and passes them to [`Screen::of`] as the page does.

use std::sync::Arc;

use netsplit_analysis::diagnosis::Profile;
use netsplit_base::params::Issues;
use netsplit_base::summary::Summary;
use netsplit_labs::link::baseline::reference_run;
use netsplit_labs::link::{DEFAULT_SEED, Link};
use netsplit_labs::view::View;
use netsplit_replay::figures;
use netsplit_replay::figures::cursor::Query;
use netsplit_replay::replay::narration;
use netsplit_scenario::runner::{self, Run};
use netsplit_scenario::scenario::DIAGRAM;
use netsplit_scenario::scenario::Document;
use netsplit_session::finding::clip::Clip;
use netsplit_session::finding::subjects::worst_run;
use netsplit_session::finding::{Finder, Finding, FindingOptions, step_comparison};
use netsplit_session::race::differences::Differences;
use netsplit_session::race::lineup::design_of;
use netsplit_session::race::numbers::race_metrics;
use netsplit_session::race::trade_off::TradeOffRequest;
use netsplit_session::screen::Screen;
use netsplit_session::screen::cue::story_cue;
use netsplit_session::screen::lesson::{Lesson, Step, Venue};
use netsplit_session::screen::results::{
    EarlierRun, Progress, Race, RaceKind, Results, has_same_results,
};
use netsplit_session::screen::statement::Statement;
use netsplit_session::screen::target::preparation_edit;
use netsplit_session::session::introduction::introduction;
use netsplit_session::session::step_document;
use netsplit_session::session::{Design, Documents, OpenedLink, SpeedProfile};

use crate::export::Renderer;
use crate::weak_points::linked::LinkedWeakPoints;

/// A design on screen, with its run.
#[derive(Clone, Copy)]
pub struct Side<'a> {
    /// Its name in a race.
    pub name: &'a str,
    /// Its scenario.
    pub document: &'a Document,
    /// Its seed.
    pub seed: u32,
    /// Its run.
    pub run: &'a Run,
}

/// What a link shows when it opens.
pub struct LinkedScreen {
    /// The statement, the numbers, the figure and its callout.
    pub screen: Screen,
    /// The finding behind them, which has the loop.
    pub finding: Finding,
    /// The pace of that loop.
    pub speed: SpeedProfile,
    /// The design on screen; in a race, the link's own.
    pub(crate) design: Arc<Design>,
    /// The results before the last change.
    pub(crate) earlier: Option<Summary>,
    /// The causes of each side's run, if the finding has measured them.
    pub(crate) profiles: Vec<Option<Arc<Profile>>>,
    /// True if the statement stays while the cursor is outside the loop.
    pub(crate) is_about_whole_run: bool,
    /// The cells, if the screen shows them.
    pub(crate) weak_points: Option<LinkedWeakPoints>,
}

/// The designs that a [`Lesson`] borrows.
struct Designs {
    link: OpenedLink,
    step: Step,
    described: Arc<Design>,
    /// The run before the last change, or else the one that a completed step is compared with.
    earlier: Option<(Document, u32)>,
}

impl Designs {
    fn of(link: &Link, view: &View) -> Result<Self, Issues> {
        let opened = OpenedLink::of(link)?;
        let page = view
            .page_index()
            .filter(|index| introduction(&opened.original).len() > *index as usize);
        let step = view.step.map(|step| Step::Try(step.index)).or(page.map(Step::Page));
        let step = step.unwrap_or(Step::Introduction(0));
        let described = match step {
            Step::Try(index) => {
                let document = step_document(&link.document, &link.original, index)?;
                design_of(document, &link.original)?
            }
            Step::Page(index) => introduction(&opened.original)[index as usize].design.clone(),
            Step::Introduction(_) => opened.original.clone(),
        };
        let shown = &opened.second.as_ref().unwrap_or(&opened.first).0;
        let preparation = preparation_edit(shown, step).filter(|_| *shown == described);
        let prepared =
            preparation.and_then(|_| step_comparison(&link.original, step.step_index()?));
        let earlier = reference_run(link).filter(|_| view.baseline.is_none());
        let earlier = earlier.or(prepared.map(|document| (document, link.seed)));
        Ok(Self { link: opened, step, described, earlier })
    }

    fn lesson(&self, view: &View, venue: Venue) -> Lesson<'_> {
        let link = &self.link;
        let (design, seed) = link.second.as_ref().unwrap_or(&link.first);
        Lesson {
            design,
            step: self.step,
            pages: introduction(&link.original),
            described: &self.described,
            prepared: None,
            has_story_seed: *seed == if link.lab.is_some() { DEFAULT_SEED } else { link.first.1 },
            is_shared_change: view.hides_answer,
            lab: link.lab.as_ref().map(|_| &*link.original),
            is_readers: false,
            venue,
        }
    }
}

impl LinkedScreen {
    /// The screen of a link, given the runs of its sides. Several sides are a race of this kind.
    ///
    /// # Errors
    /// If a design is invalid.
    pub fn of(
        link: &Link,
        sides: &[Side<'_>],
        kind: RaceKind,
        venue: Venue,
    ) -> Result<Self, Issues> {
        let view = View::opened(&link.view, link.at);
        let designs = Designs::of(link, &view)?;
        let view = View { predates_weak_points: designs.link.predates_weak_points, ..view };
        let lesson = designs.lesson(&view, venue);
        let main = sides[sides.len() - 1];
        let earlier = designs.earlier.as_ref().filter(|(document, seed)| {
            sides.len() == 1 && (document.value(), *seed) != (main.document.value(), main.seed)
        });
        let earlier_run = earlier.and_then(|earlier| run_to_compare(earlier, &lesson, main.run));
        let summaries: Vec<_> = sides.iter().map(|side| &side.run.summary).collect();
        let differences = differences(sides)?;
        let metrics = race_metrics(&summaries, &lesson.design.outline.tiles);
        let mut results = Results {
            progress: Progress::Simulated,
            summary: Some(&main.run.summary),
            earlier: earlier.zip(earlier_run.as_ref()).map(|((document, _), run)| EarlierRun {
                summary: &run.summary,
                has_same_design: document.value() == main.document.value(),
            }),
            race: (sides.len() > 1).then(|| Race {
                kind,
                sides: sides.iter().map(|side| (side.name, Some(&side.run.summary))).collect(),
                differences: &differences.settings,
                metrics: &metrics,
                fix: view.fix.as_deref(),
                trade_off: None,
            }),
            ..Results::default()
        };
        results.weak_points.are_set_aside = view.has_detail();
        let weak_points = Screen::of(&view, &lesson, &results).weak_points;
        let weak_points =
            weak_points.map(|figure| LinkedWeakPoints::measure(figure, main, &view)).transpose()?;
        results.weak_points.table = weak_points.as_ref().map(|measured| &measured.table);
        let options = finding_options(&view, &lesson, &results);
        let worst = sides[worst_run(summaries.iter().copied(), options.metrics.first())];
        let before = earlier.filter(|_| results.are_compared(&options));
        let before = before.map(|(document, seed)| (document, *seed));
        let (finding, finder) = find(worst, (before, earlier_run.as_ref()), &options)?;
        let profiles: Vec<_> =
            sides.iter().map(|side| finder.profile(side.document, side.seed)).collect();
        results.progress = Progress::Explained;
        results.finding = Some((&options, &finding));
        results.metrics.clone_from(&finding.metrics);
        results.suggested_figure =
            (lesson.lab.is_none() && options.figure.is_none()).then_some(&finding.figure);
        results.clip = Some(&finding.clip);
        results.cursor = f64::INFINITY;
        let elsewhere = Screen::of(&view, &lesson, &results).statement;
        results.cursor = link.at.unwrap_or(finding.clip.still);
        let screen = complete(&view, &lesson, results, (sides, &profiles))?;
        Ok(Self {
            screen,
            speed: finding.clip.speed(&lesson.design.outline),
            finding,
            design: designs.link.second.as_ref().unwrap_or(&designs.link.first).0.clone(),
            profiles,
            earlier: earlier_run.map(|run| run.summary),
            is_about_whole_run: !matches!(elsewhere, Statement::Headline(_)),
            weak_points,
        })
    }
}

/// `None` if the earlier design is invalid, as a step's other settings may be without its main change, or if an own design's results are the same.
fn run_to_compare(
    (document, seed): &(Document, u32),
    lesson: &Lesson<'_>,
    main: &Run,
) -> Option<Run> {
    let run = runner::run(document, *seed).ok()?;
    (!lesson.shows_scorecard() || !has_same_results(&run.summary, &main.summary)).then_some(run)
}

/// The finding of one side, and the finder with the runs that it has measured.
fn find(
    side: Side<'_>,
    (before, earlier_run): (Option<(&Document, u32)>, Option<&Run>),
    options: &FindingOptions,
) -> Result<(Finding, Finder), Issues> {
    let mut finder = Finder::default();
    if let Some(((document, _), run)) = before.zip(earlier_run) {
        finder.add(document, run);
    }
    let finding = finder.find_since(side.document, side.run, before, options)?;
    Ok((finding, finder))
}

fn finding_options(view: &View, lesson: &Lesson<'_>, results: &Results<'_>) -> FindingOptions {
    let options = lesson.options(view, results);
    let metrics = match (&results.race, &view.tiles) {
        _ if options.scorecard.is_some() => return options,
        (Some(_), _) => Screen::of(view, lesson, results).numbers,
        (None, Some(chosen)) => chosen.clone(),
        (None, None) => {
            let summary = results.earlier.map(|run| run.summary).or(results.summary);
            summary.map_or_else(Vec::new, |summary| lesson.preferred_metrics(summary))
        }
    };
    FindingOptions { metrics, ..options }
}

/// Adds the results that only some statements need: those of other seeds in a race, and otherwise the figure and the cue at the cursor.
fn complete(
    view: &View,
    lesson: &Lesson<'_>,
    results: Results<'_>,
    (sides, profiles): (&[Side<'_>], &[Option<Arc<Profile>>]),
) -> Result<Screen, Issues> {
    let screen = Screen::of(view, lesson, &results);
    match (sides, results.finding) {
        ([side], Some((_, finding))) => {
            let mut summary = side.run.summary.clone();
            narration::add(&mut summary, &side.run.plan, &side.run.recording);
            let is_story_run = lesson.has_story_seed
                && lesson.step.step_index().is_none()
                && lesson.is_described_run();
            let cue = story_cue(&lesson.design.outline, &summary, results.cursor)
                .filter(|_| is_story_run);
            let figure = screen.is_elsewhere.then(|| {
                let mut renderer = Renderer::new(side.document, side.run, None, None).ok()?;
                renderer.profile = profiles[0].as_deref();
                renderer.highlight = finding.highlight().clone();
                let id = available_figure(&screen.figure, side.run);
                renderer.snapshot(
                    &still_query(&finding.clip, &id, view, results.cursor),
                    results.cursor,
                )
            });
            let figure = figure.flatten();
            Ok(Screen::of(view, lesson, &Results { cue, figure: figure.as_ref(), ..results }))
        }
        _ if screen.statement == Statement::Pending => {
            let request = TradeOffRequest {
                sides: sides.iter().map(|side| (side.document.into(), side.seed)).collect(),
                shown: screen.numbers,
                events: sides.iter().map(|side| side.run.summary.events).sum(),
            };
            let trade_off = request.trade_off(&Documents::default())?;
            let race = results.race.map(|race| Race { trade_off: Some(&trade_off), ..race });
            Ok(Screen::of(view, lesson, &Results { race, ..results }))
        }
        _ => Ok(screen),
    }
}

fn differences(sides: &[Side<'_>]) -> Result<Differences, Issues> {
    let documents: Vec<_> = sides.iter().map(|side| side.document).collect();
    let seeds: Vec<_> = sides.iter().map(|side| side.seed).collect();
    Ok(Differences::of(&documents)?.with_seeds(&seeds))
}

/// The figure query of a paused screen, which may follow the request that the link names.
pub(crate) fn still_query(clip: &Clip, id: &str, view: &View, at: f64) -> Query {
    view.follow.map_or_else(
        || clip.query(id, at, false),
        |focus| clip.query_following(id, Some(focus), false),
    )
}

/// The id of the figure to draw. If the design lacks the requested figure, its most specific figure is used, as on the page.
pub(crate) fn available_figure(requested_id: &str, run: &Run) -> String {
    let names = figures::names(&run.plan);
    let figure = names.iter().find(|name| name.matches(requested_id)).or(names.first());
    let figure = figure.filter(|_| requested_id != DIAGRAM);
    figure.map_or(DIAGRAM, |name| &name.id).to_owned()
}
