//! Decides when the stage shows a design's weak points, and words their statement.

use netsplit_base::summary::{CheckOutcome, FaultSpan, Summary};
use netsplit_labs::view::{Pictures, View};
use netsplit_replay::figures::system::SYSTEM;
use netsplit_replay::figures::weak_points::WeakPointFigure;

use super::statement::{Statement, Words};
use super::{Lesson, Results, Venue};
use crate::session::simple_view::{question, simple_figure};
use crate::weak_points::WeakPoints;

const TESTING: &str = "Crashing, hanging and slowing each part in turn\u{2026}";

const TOO_LARGE: &str = "This design is large, so testing each of its parts may take minutes. Choose Test anyway to start.";

/// What is known of the weak points, and what the reader does with them.
#[derive(Clone, Copy, Debug, Default)]
pub struct WeakPointResults<'a> {
    /// The cells so far.
    pub table: Option<&'a WeakPoints>,
    /// The id of the cell under the pointer.
    pub pointed: Option<&'a str>,
    /// True while the reader watches a cell's incident, or has opened a detail of the run.
    pub are_set_aside: bool,
    /// True while a large design waits for the reader's consent.
    pub awaits_consent: bool,
}

/// True for an own design that has clients and no story, no incident and no failed SLO. Its run has nothing to show.
pub(super) fn is_untested(lesson: &Lesson<'_>, summary: &Summary) -> bool {
    let design = lesson.design;
    lesson.shows_scorecard()
        && simple_figure(design) == SYSTEM
        && question(design).is_empty()
        && design.outline.tries.is_empty()
        && !has_incident(lesson, summary)
        && summary.truncated.is_none()
        && summary.objectives.iter().all(|slo| slo.holds != CheckOutcome::No)
}

fn has_incident(lesson: &Lesson<'_>, summary: &Summary) -> bool {
    lesson.design.load_changes > 0 || summary.faults.iter().any(FaultSpan::is_ever_active)
}

/// Names the run of the numbers, which has neither a cell's failure nor the proposed changes.
pub(super) fn caption(view: &View, lesson: &Lesson<'_>, summary: &Summary) -> String {
    let run = if has_incident(lesson, summary) {
        "With the design's incident"
    } else {
        "While nothing fails"
    };
    [run, if view.changes.is_empty() { "" } else { ", before the changes" }].concat()
}

/// The figure that the view asks for, or else the map of an untested design if the view asks for nothing.
pub(super) fn figure(
    view: &View,
    lesson: &Lesson<'_>,
    results: &Results<'_>,
) -> Option<WeakPointFigure> {
    let is_free = results.race.is_none() && !results.weak_points.are_set_aside;
    let summary = results.summary.filter(|_| is_free && lesson.venue != Venue::Editor)?;
    let asks_for_run = view.is_embed
        || view.predates_weak_points
        || view.figure.is_some()
        || view.pictures != Pictures::Figure
        || view.subject.check().is_some();
    let unasked = (!asks_for_run && is_untested(lesson, summary)).then_some(WeakPointFigure::Map);
    view.weak_points.or(unasked)
}

/// The selected cell's finding, or else the worst one. `None` leaves the statement to the last change.
pub(super) fn statement(view: &View, results: &Results<'_>) -> Option<Statement> {
    let WeakPointResults { table, pointed, awaits_consent, .. } = results.weak_points;
    let selected = pointed.or(view.cell.as_deref()).and_then(|id| table?.finding_of(id));
    if selected.is_none() && results.earlier.is_some() && view.changes.is_empty() {
        return None;
    }
    let Some(table) = table.filter(|_| results.is_current()) else {
        return Some(Statement::Pending);
    };
    if let Some(problem) = table.problem() {
        return Some(Statement::WeakPoint(vec![Words::Plain(problem.to_owned())]));
    } else if awaits_consent {
        return Some(Statement::Notice(TOO_LARGE));
    }
    let finding = selected.or_else(|| table.worst_finding());
    let mut words =
        finding.as_ref().map_or_else(|| vec![Words::Plain(TESTING.to_owned())], Words::of);
    if !view.changes.is_empty() && finding.is_some() {
        words.insert(0, Words::Plain("With the changes: ".to_owned()));
    }
    Some(if table.is_complete() { Statement::WeakPoint(words) } else { Statement::Interim(words) })
}
