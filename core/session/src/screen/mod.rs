//! Decides what a screen says. The page, an embed, a poster and `netsplit render` all draw the [`Screen`] that [`Screen::of`] returns.
//!
//! | module | job |
//! |---|---|
//! | `lesson` | finds the text that is written for a run, and resolves the subject |
//! | `target` | finds the change that a step asks for |
//! | `task` | words the question and the instruction of a step |
//! | `results` | holds what the runs have produced |
//! | `cue` | finds the story's cue at an instant |
//! | `scorecard`, `plot` | choose the tiles of an own design, and the chart |
//! | `statement` | words the statement |
//! | `weak_points` | decides when the weak points take the place of the run |
//! | `beats` | ties it to the marks of the figure |
//! | `heading` | chooses the heading |
//! | `check_line` | sums up the checks |

mod beats;
pub mod check_line;
pub mod cue;
pub mod heading;
pub mod lesson;
pub mod plot;
pub mod results;
pub mod scorecard;
pub mod statement;
pub mod target;
pub(crate) mod task;
pub mod weak_points;

use netsplit_analysis::distinct::distinct;
use netsplit_base::summary::{CheckOutcome, Metric, ObjectiveResult, Summary};
use netsplit_labs::subject::Subject;
use netsplit_labs::view::View;
use netsplit_replay::figures::beats::Beats;
use netsplit_replay::figures::example::Example;
use netsplit_replay::figures::weak_points::WeakPointFigure;
use netsplit_replay::figures::{Figure, drawing};
use netsplit_scenario::censoring::bound_prefix;
use netsplit_scenario::scenario::DIAGRAM;
use netsplit_scenario::sentence;
use netsplit_scenario::sentence::{Mention, Quantity, Sentence};

use crate::finding::Finding;
use crate::finding::clip::Clip;
use crate::finding::outcome::OperationResult;
use crate::finding::statement::StatementTopic;
use crate::session::Design;
use crate::session::checks::{Check, checks};
use crate::session::curves::Point;
use crate::session::design::is_lab_design;
use crate::session::simple_view::default_metrics;
use check_line::Topics;
use heading::Heading;
pub(crate) use lesson::{Lesson, Step, Venue};
use plot::Plot;
use results::{Progress, Race, RaceKind, Results};
use scorecard::Scorecard;
use statement::{Statement, Words};
use target::Target;

/// The statement of settings whose run was stopped.
pub const NO_RESULT: &str =
    "These settings have no result. The dimmed results are from an earlier run.";

const NO_INCIDENT: &str = "This run has no incident.";

/// The stage has this hint below its figure, and the editor has not.
const NO_INCIDENT_IN_EDITOR: &str =
    "This run has no incident. Select a node or a call to break it.";

/// What the stage shows.
#[derive(Clone, PartialEq, Debug, Default)]
pub struct Screen {
    /// What it is about.
    pub subject: Subject,
    /// The text above the results.
    pub heading: Heading,
    /// The text above the figure.
    pub statement: Statement,
    /// The marks of the figure that it names.
    pub beats: Beats,
    /// An example of the harm that the statement speaks of, if the figure lacks it.
    pub harm_example: Option<Example>,
    /// The ids of the numbers, the headline first.
    pub numbers: Vec<String>,
    /// The values of those numbers, while the rest of the screen still belongs to an earlier position of a slider.
    pub preview: Option<Point>,
    /// The run that the numbers come from, if the statement is about other runs.
    pub numbers_caption: Option<String>,
    /// The tiles and the chart of an own design, outside a race.
    pub scorecard: Option<Scorecard>,
    /// The line of the timeline.
    pub plot: Option<Plot>,
    /// The operation whose result takes the place of the numbers.
    pub operation: Option<OperationResult>,
    /// The checks that the outcome line names.
    pub topics: Topics,
    /// The id or family of the figure.
    pub figure: String,
    /// The figure of the weak points that takes its place, and that of the timeline.
    pub weak_points: Option<WeakPointFigure>,
    /// True if the design opens on the map of its weak points, unless a view asks for its run.
    pub is_untested: bool,
    /// Which of the figure's callouts are drawn.
    pub callout: Callout,
    /// True if the cursor is outside the loop.
    pub is_elsewhere: bool,
}

/// Which of a figure's callouts are drawn.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub enum Callout {
    /// All of them.
    #[default]
    All,
    /// Those on the topic of the written text.
    OnTopic,
    /// Those that name no cause, because the statement does.
    WithoutCause,
    /// Those of close-ups. On the architecture, the statement walks the highlighted path.
    OfCloseUps,
    /// None, because the statement is the callout, or has beats.
    None,
}

impl Callout {
    /// `is_written` is true on a screen that is about a written text.
    fn of(
        statement: &Statement,
        topic: Option<&StatementTopic>,
        beats: &Beats,
        results: &Results<'_>,
        is_written: bool,
    ) -> Self {
        match (statement, topic.and_then(|topic| topic.cause.as_ref())) {
            _ if beats.are_written() => Self::None,
            (Statement::Headline(_), _) if results.race.is_none() => Self::None,
            (Statement::Headline(_), _) => Self::All,
            (Statement::Diagnosis(_) | Statement::Impact(_), _) => Self::OfCloseUps,
            (_, Some(_)) => Self::WithoutCause,
            _ if is_written => Self::OnTopic,
            _ => Self::All,
        }
    }

    /// True if a frame of the loop `clip` leaves out its callout. The sides of a race have different callouts, so they pass no figure.
    pub fn is_hidden(
        &self,
        clip: &Clip,
        figure: Option<&Figure>,
        at: f64,
        is_playing: bool,
    ) -> bool {
        match (self, figure.map(drawing::of)) {
            (Self::All, _) | (Self::WithoutCause | Self::OfCloseUps, None) => false,
            (Self::OnTopic, None) => clip.hides_callouts(at),
            (Self::OnTopic, Some(drawing)) => clip.is_off_topic(drawing, at, is_playing),
            (Self::WithoutCause, Some(drawing)) => drawing.callout_cause.is_some(),
            (Self::OfCloseUps, Some(drawing)) => drawing.design.is_some(),
            (Self::None, _) => true,
        }
    }
}

/// True if a design that is neither a lab nor a challenge misses an SLO in this run.
pub fn misses_own_slo(design: &Design, summary: &Summary) -> bool {
    is_own(design) && summary.objectives.iter().any(ObjectiveResult::fails_in_run)
}

fn is_own(design: &Design) -> bool {
    !is_lab_design(design) && design.locks().is_none()
}

impl Screen {
    /// The screen for a view, the reader's place in the lesson, and the results so far.
    pub fn of(view: &View, lesson: &Lesson<'_>, results: &Results<'_>) -> Self {
        let screen = Self::measured(view, lesson, results);
        match view
            .caption
            .clone()
            .filter(|_| view.is_embed && results.progress != Progress::Aborted)
        {
            Some(text) => Self {
                statement: Statement::Caption(text),
                beats: Beats::default(),
                harm_example: None,
                ..screen
            },
            None => screen,
        }
    }

    fn measured(view: &View, lesson: &Lesson<'_>, results: &Results<'_>) -> Self {
        let of_run = Self::of_run(view, lesson, results);
        let Some(figure) = weak_points::figure(view, lesson, results) else { return of_run };
        let statement = weak_points::statement(view, results);
        let is_current = results.progress != Progress::Aborted;
        Self {
            statement: statement.filter(|_| is_current).unwrap_or(of_run.statement),
            numbers_caption: results.summary.map(|run| weak_points::caption(view, lesson, run)),
            figure: DIAGRAM.to_owned(),
            weak_points: Some(figure),
            beats: Beats::default(),
            harm_example: None,
            operation: None,
            is_elsewhere: false,
            ..of_run
        }
    }

    fn of_run(view: &View, lesson: &Lesson<'_>, results: &Results<'_>) -> Self {
        let subject = lesson.subject(view, results);
        let is_elsewhere = results.clip.is_some_and(|clip| !clip.includes(results.cursor));
        let is_about_answer = lesson.unfolded_answer(results).is_some()
            && (subject.is_written() || lesson.awaits_target_change() && subject.check().is_none());
        let mut statement = match (lesson.text(view, results), &results.race) {
            _ if results.progress == Progress::Aborted && results.race.is_none() => {
                Statement::Notice(NO_RESULT)
            }
            (Some(text), _) => written_statement(text, view, results),
            (None, _) if !results.is_current() => Statement::Pending,
            (None, Some(race)) => race_statement(race, task(lesson).filter(|_| is_about_answer)),
            (None, None) => measured_statement(view, lesson, results),
        };
        let mut topic = stated_topic(&statement, &subject, results);
        if is_elsewhere && belongs_to_loop(&statement, topic, view) {
            let callout = results.figure.filter(|_| results.race.is_none());
            let headline = callout.map(|figure| drawing::of(figure).callout.text.clone());
            let headline = headline.filter(|text| !text.is_empty());
            statement = Statement::Headline(
                headline.unwrap_or_else(|| "This is another time in the run".to_owned()) + ".",
            );
            topic = None;
        }
        let topics = if is_about_answer { lesson.topics() } else { Vec::new() };
        let scorecard = lesson.scorecard(view, results);
        let numbers = match &scorecard {
            Some(scorecard) => distinct(scorecard.metrics()),
            None => numbers(view, lesson, results, (&topics, topic)),
        };
        let figure = view.figure.as_deref().unwrap_or(lesson.figure(results.suggested_figure));
        let beats = beats::of(&statement, view, results);
        let operation = topic.filter(|_| scorecard.is_none()).and_then(|it| it.operation.clone());
        let is_written = subject.is_written() || is_about_answer;
        Self {
            callout: Callout::of(&statement, topic, &beats, results, is_written),
            harm_example: current_finding(results)
                .filter(|_| {
                    matches!(statement, Statement::Change(..)) && lesson.venue != Venue::Editor
                })
                .and_then(|finding| {
                    finding.harm_example.filter(|offer| Some(*offer) != subject.example())
                }),
            heading: Heading::of(view, lesson, is_elsewhere),
            plot: match &scorecard {
                Some(scorecard) => scorecard.plot.clone(),
                None => Plot::of_numbers(&numbers, topic, lesson, results),
            },
            topics: Topics::new(view, lesson, topics, &numbers),
            preview: results
                .preview(&numbers)
                .filter(|_| operation.is_none() && lesson.venue != Venue::Quiz),
            numbers,
            numbers_caption: None,
            operation,
            scorecard,
            figure: if lesson.venue == Venue::Editor { DIAGRAM } else { figure }.to_owned(),
            weak_points: None,
            is_untested: results.summary.is_some_and(|run| weak_points::is_untested(lesson, run)),
            subject,
            beats,
            statement,
            is_elsewhere,
        }
    }
}

fn current_finding<'a>(results: &Results<'a>) -> Option<&'a Finding> {
    results.finding.filter(|_| results.progress == Progress::Explained).map(|(_, finding)| finding)
}

/// A written text waits for its run and its loop. A page that is being turned keeps the layout of a caption.
fn written_statement(text: Statement, view: &View, results: &Results<'_>) -> Statement {
    match text {
        _ if results.is_current() && (results.clip.is_some() || results.race.is_some()) => text,
        Statement::Caption(_) if view.subject.is_written() => Statement::Caption(String::new()),
        _ => Statement::Pending,
    }
}

/// The change that the step asks for. A quiz asks only for the change that it has prepared.
fn task(lesson: &Lesson<'_>) -> Option<Statement> {
    let is_asked = |_: &Target| lesson.venue != Venue::Quiz || lesson.awaits_target_change();
    Some(lesson.task(&lesson.pending_target().filter(is_asked)?))
}

fn race_statement(race: &Race<'_>, task: Option<Statement>) -> Statement {
    let plain = |text: &str| Statement::Race(vec![Words::Plain(text.to_owned())]);
    if race.sides.iter().any(|(_, summary)| summary.is_none()) {
        return plain("A design has no result, so there is nothing to compare.");
    }
    let names: Vec<_> = race.sides.iter().map(|(name, _)| *name).collect();
    task.or(race.fix.map(plain)).unwrap_or_else(|| match race.differences {
        [] => plain("Both sides are the same."),
        [only] if only.name == "seed" => {
            plain("Only the random seed differs, so any difference is chance.")
        }
        _ => race.trade_off.map_or(Statement::Pending, |found| Statement::trade_off(found, &names)),
    })
}

/// The statement of a single run that has no written text.
fn measured_statement(view: &View, lesson: &Lesson<'_>, results: &Results<'_>) -> Statement {
    if let Some(text) = lesson.scorecard(view, results).and_then(|card| card.refutation) {
        return Statement::Diagnosis(vec![Words::Plain(text)]);
    }
    let is_check = view.subject.check().is_some();
    let is_changed = results.earlier.is_some() && !is_check;
    let remark = if is_changed {
        results.incomparable_reason().map(Statement::Notice)
    } else {
        task(lesson).filter(|_| !is_check)
    };
    let Some(finding) = current_finding(results) else {
        let fails = results.summary.is_some_and(|summary| misses_own_slo(lesson.design, summary));
        let draft =
            results.draft.filter(|_| is_changed).map(|it| Statement::Interim(Words::of(it)));
        return remark.filter(|_| is_changed || !fails).or(draft).unwrap_or_default();
    };
    let is_about_design = !is_changed && !is_check && lesson.venue != Venue::Quiz;
    let of_design = is_about_design.then(|| design_statement(finding, lesson, results)).flatten();
    let passes = |summary: &Summary| checks(summary).iter().all(Check::has_passed);
    of_design.or(remark).unwrap_or_else(|| match results.cue {
        _ if is_changed => {
            let is_better = finding
                .is_better
                .filter(|is_better| !is_better || results.summary.is_none_or(passes));
            let unseen = lesson
                .scorecard(view, results)
                .and_then(|card| unseen_effect(&card, finding, results));
            Statement::Change(Words::of(&sentence![unseen, finding.says]), is_better)
        }
        _ if !finding.says.is_empty() => Statement::Cause(Words::of(&finding.says)),
        Some((at, text)) => Statement::Cue(*at, text.clone()),
        None if view.controls.as_ref().is_some_and(Vec::is_empty) => Statement::Notice(""),
        None => Statement::Notice("Change a setting to see what it does, and why."),
    })
}

/// The old and the new value of the metric that a change's sentence explains, unless a tile or that sentence has them.
fn unseen_effect(card: &Scorecard, finding: &Finding, results: &Results<'_>) -> Option<Sentence> {
    let id =
        finding.topic.metric.as_ref().filter(|id| card.metrics().all(|shown| shown != **id))?;
    let mentions: Vec<_> =
        finding.says.spans().into_iter().filter_map(|span| span.mention).collect();
    if mentions.windows(2).any(|pair| pair == [Mention::Metric(id.clone()), Mention::Quantity]) {
        return None;
    }
    let [old, new] = [results.earlier?.summary.metric(id)?, results.summary?.metric(id)?];
    let value = |metric: &Metric| {
        let bound = bound_prefix(metric.is_lower_bound).trim_end();
        Some(sentence![bound, Quantity::measured(metric.unit, metric.value?)])
    };
    let verb = if new.value > old.value { "rises from" } else { "falls from" };
    let [from, to] = [value(old)?, value(new)?];
    (from != to).then(|| sentence![Sentence::metric(new), verb, from, "to", to].stop())
}

/// The Impact of an own design, or the trigger and the cause of its selected SLO.
fn design_statement(
    finding: &Finding,
    lesson: &Lesson<'_>,
    results: &Results<'_>,
) -> Option<Statement> {
    let summary = results.summary.filter(|_| is_own(lesson.design))?;
    let diagnosis = finding.diagnosis.as_ref().map(|diagnosis| &diagnosis.statement);
    let is_untested = lesson.shows_scorecard()
        && summary.outcome() == CheckOutcome::Yes
        && summary.faults.iter().all(|fault| !fault.is_ever_active());
    match (&finding.impact, diagnosis.filter(|text| !text.is_empty())) {
        (Some(impact), _) => Some(Statement::Impact(Words::of(impact))),
        (None, Some(diagnosis)) => Some(Statement::Diagnosis(Words::of(diagnosis))),
        (None, None) if lesson.venue == Venue::Editor => {
            is_untested.then_some(Statement::Notice(NO_INCIDENT_IN_EDITOR))
        }
        (None, None) => is_untested.then_some(Statement::Notice(NO_INCIDENT)),
    }
}

/// What a measured statement speaks of. While the next one is pending, that is the last one's topic, so that a drag makes nothing flicker.
fn stated_topic<'a>(
    statement: &Statement,
    subject: &Subject,
    results: &Results<'a>,
) -> Option<&'a StatementTopic> {
    let (options, finding) = results.finding?;
    let is_stated = match statement {
        Statement::Cause(_) | Statement::Change(..) => true,
        Statement::Pending | Statement::Interim(_) => {
            results.earlier.is_some() && !subject.is_written() && !options.subject.is_written()
        }
        _ => false,
    };
    is_stated.then_some(&finding.topic)
}

/// True for a statement about the moment or the operation of the loop, and not about the whole run. Playback runs on after the reader's fault.
fn belongs_to_loop(statement: &Statement, topic: Option<&StatementTopic>, view: &View) -> bool {
    let is_about_operation =
        topic.is_some_and(|topic| topic.operation.is_some()) && view.at.is_some();
    match statement {
        Statement::Caption(text) | Statement::Opening(text) | Statement::Answer(text) => {
            !text.is_empty()
        }
        Statement::Cause(_) if view.subject.fault().is_none() => {
            topic.is_some_and(|topic| topic.cause.is_some())
        }
        Statement::Cause(_) | Statement::Change(..) => is_about_operation,
        _ => false,
    }
}

/// The numbers that fit in the smallest embed. Its status line names any further failed SLO.
const EMBED_NUMBERS: usize = 2;

/// The numbers that the link or the reader has chosen, or else those of the answer, the page or the finding; then those that are `stated`, and those of failed SLOs.
fn numbers(
    view: &View,
    lesson: &Lesson<'_>,
    results: &Results<'_>,
    (answer_topics, stated): (&[String], Option<&StatementTopic>),
) -> Vec<String> {
    let summaries = results.summaries();
    let is_measured = |id: &String| summaries.iter().any(|summary| summary.metric(id).is_some());
    let mut ids = match (&view.tiles, &results.race, lesson.page()) {
        (Some(chosen), ..) if chosen.is_empty() => return Vec::new(),
        // A reader who continues the lesson needs the numbers that its answers quote.
        (Some(chosen), ..)
            if !view.is_embed && view.step.map(|step| step.index) != lesson.step.step_index() =>
        {
            [&lesson.topics(), &chosen[..]].concat()
        }
        (Some(chosen), ..) => chosen.clone(),
        (None, Some(race), _) => match race.kind {
            RaceKind::Readers => race.metrics.to_vec(),
            RaceKind::Step if lesson.topics().iter().any(is_measured) => lesson.topics(),
            RaceKind::Step | RaceKind::Authors => [&lesson.topics(), race.metrics].concat(),
        },
        (None, None, Some(page)) if !page.tiles.is_empty() => page.tiles.clone(),
        (None, None, _) => {
            let defaults =
                summaries.iter().flat_map(|summary| default_metrics(summary, &results.metrics));
            defaults.map(|metric| metric.id.clone()).collect()
        }
    };
    let stated = stated.iter().flat_map(|topic| topic.metric.iter().chain(&topic.opposed_metric));
    let stated: Vec<_> = stated.filter(|id| is_measured(id)).cloned().collect();
    ids.retain(is_measured);
    if view.tiles.is_none() && !stated.iter().all(|id| ids.contains(id)) {
        // The stated numbers take the places of default numbers, the last first.
        ids.truncate(1);
        ids.retain(|id| stated.len() < 2 || stated.contains(id));
    }
    if view.tiles.is_none() && ids.iter().chain(&stated).any(|id| answer_topics.contains(id)) {
        ids.retain(|id| answer_topics.contains(id));
    }
    ids.extend(stated);
    // An embed's author may leave a number out, and a quiz may ask for it.
    if lesson.venue == Venue::Lesson && !(view.is_embed && view.tiles.is_some()) {
        let failed = summaries.iter().flat_map(|summary| failed_slo_metrics(summary));
        ids = distinct(ids);
        let room = if view.is_embed { ids.len().max(EMBED_NUMBERS) } else { usize::MAX };
        ids = distinct(ids.into_iter().chain(failed));
        ids.truncate(room);
    }
    if view.tiles.is_none() { results.in_usual_places(distinct(ids)) } else { distinct(ids) }
}

fn failed_slo_metrics(summary: &Summary) -> Vec<String> {
    let checks = checks(summary);
    let is_failed = |metric: &&Metric| checks.iter().any(|it| it.is_slo && it.fails_on(metric));
    summary.metrics.iter().filter(is_failed).map(|metric| metric.id.clone()).collect()
}
