//! Passes the page's state to [`Screen::of`], and names the finding that the screen needs.

use std::mem::discriminant;

use netsplit_base::summary::Metric;
use netsplit_labs::subject::Subject;
use netsplit_session::finding::subjects::worst_run;
use netsplit_session::screen::cue::story_cue;
use netsplit_session::screen::lesson::{Lesson, Venue};
use netsplit_session::screen::results::{EarlierRun, Progress, Results, has_same_results};
use netsplit_session::screen::statement::Statement;
use netsplit_session::screen::{Screen, misses_own_slo};
use netsplit_session::session::curves::Point;
use netsplit_session::session::explainer::{FindingKey, FindingRequest};

use super::message::{Effects, WeakPointsMessage};
use super::race::{TradeOffKey, Variant};
use super::{Baseline, State};
use crate::ui::shared::Shared;

impl State {
    /// The reader's place in the lesson.
    pub(crate) fn place(&self) -> Lesson<'_> {
        let place = self.settings.place(self.lesson.story_seed());
        let venue =
            if self.lesson.is_quiz() && !self.is_editing() { Venue::Quiz } else { place.venue };
        let is_linked_step = self.view.step.map(|step| step.index) == place.step.step_index();
        Lesson { venue, is_shared_change: self.view.hides_answer && is_linked_step, ..place }
    }

    /// The run to compare with, unless it has the settings on screen or a race is active.
    pub(crate) fn comparison_run(&self) -> Option<&Baseline> {
        let reference = self.comparison.reference_run()?;
        let is_same = reference.run == self.runs.shown_id()
            || self.runs.is_current()
                && *reference.design == **self.design()
                && reference.seed == self.seed();
        (!is_same && !self.race.is_active() && !self.hides_comparison()).then_some(reference)
    }

    /// An own design is not compared with equal results, nor while it explains an SLO that an edit has left failed.
    pub(super) fn hides_comparison(&self) -> bool {
        let runs = self.comparison.reference_run().zip(self.runs.summary());
        runs.is_some_and(|(reference, summary)| {
            self.place().shows_scorecard()
                && (has_same_results(&reference.summary, summary)
                    || self.view.subject == Subject::Diagnosis && self.misses_own_slo())
        })
    }

    /// The ids of the metrics that were preferred when a lab's current step began.
    fn initial_metrics(&self, place: &Lesson<'_>) -> Vec<String> {
        let first = self.findings.first_of_step(place).filter(|_| self.view.tiles.is_none());
        first.map_or_else(|| self.preferred_metrics(), |(key, _)| key.brief.metrics.clone())
    }

    /// The metrics that a link of this screen prefers by default. The earlier run chooses them, so that a repaired design shows the SLO that failed.
    pub(super) fn preferred_metrics(&self) -> Vec<String> {
        let summary = self.comparison_run().map(|run| &run.summary).or(self.runs.summary());
        summary.map_or_else(Vec::new, |summary| self.place().preferred_metrics(summary))
    }

    /// The point of the moving slider's curve at the position for which the page awaits a run.
    fn point_at_thumb(&self) -> Option<&Point> {
        let accepted = || {
            let name = self.sliders.last_moved().filter(|_| !self.edits.is_busy())?;
            Some((name, self.design().control(name)?.text.as_str()))
        };
        let (name, text) = self.edits.sole_setting().or_else(accepted)?;
        self.sliders.point(name, text).filter(|_| !self.is_stale())
    }

    fn results<'a>(&'a self, place: &Lesson<'a>) -> Results<'a> {
        let Self { findings, playback, race, runs, .. } = self;
        let summary = runs.summary().map(|summary| &**summary);
        let is_simulated =
            if race.is_active() { !race.is_pending(&self.settings) } else { runs.is_current() };
        Results {
            progress: match is_simulated && !self.edits.is_busy() {
                true => Progress::Simulated,
                false if runs.is_aborted() => Progress::Aborted,
                false => Progress::Running,
            },
            summary,
            point: self.point_at_thumb(),
            earlier: self.comparison_run().map(|run| EarlierRun {
                summary: &run.summary,
                has_same_design: *run.design == **self.design(),
            }),
            race: race.results(),
            finding: findings.latest_of_step(place).map(|(key, finding)| (&key.brief, finding)),
            draft: None,
            metrics: findings.displayed_of_step(place).map_or_else(
                || self.initial_metrics(place),
                |(_, finding)| finding.metrics.clone(),
            ),
            suggested_figure: findings.suggested_figure(place),
            clip: playback.known_loop(place),
            cursor: playback.cursor(),
            is_playing: playback.is_playing(),
            figure: self.figures.current().map(|figure| &**figure),
            cue: summary.and_then(|summary| story_cue(self.outline(), summary, playback.cursor())),
            weak_points: self.weak_point_results(),
        }
    }

    /// Brings the screen up to date. It is replaced only if it differs, so that a frame of playback renders little.
    pub(super) fn with_screen(mut self) -> Self {
        let mut screen = self.next_screen();
        let has_cells = screen.weak_points.is_some() || self.has_cells_on_canvas();
        let key = has_cells.then(|| self.survey_key());
        let shown_key = self.weak_points.shown().map(|table| table.key());
        if let Some(key) = key.filter(|key| shown_key != Some(key)) {
            self.deliver_with_effects(WeakPointsMessage::Show(key).into());
            screen = self.next_screen();
        }
        if screen != *self.screen {
            let earlier = std::mem::replace(&mut self.screen, Shared::new(screen));
            if earlier.statement != Statement::Pending {
                self.earlier_screen = earlier;
            }
        }
        self
    }

    fn next_screen(&self) -> Screen {
        let place = self.place();
        let mut results = self.results(&place);
        let wanted = self.key_for(&place, &results);
        let is_wanted = |key: &FindingKey| wanted.as_ref().is_some_and(|it| says_the_same(key, it));
        if self.findings.latest_of_step(&place).is_some_and(|(key, _)| is_wanted(key)) {
            results.progress = Progress::Explained;
        }
        results.draft =
            self.findings.draft().filter(|(key, _)| is_wanted(key)).map(|(_, text)| text);
        let mut screen = Screen::of(&self.view, &place, &results);
        if let Some(race) = &mut results.race {
            race.trade_off = self.trade_off_key(&screen).and_then(|key| self.race.trade_off(&key));
            screen = Screen::of(&self.view, &place, &results);
        }
        screen
    }

    /// The statement to draw. An own design keeps its last one until the next arrives.
    pub(crate) fn drawn_statement(&self) -> &Statement {
        let screens = [&self.screen, &self.earlier_screen];
        let is_kept = self.screen.statement == Statement::Pending
            && screens.iter().all(|screen| screen.scorecard.is_some());
        &screens[usize::from(is_kept)].statement
    }

    /// The runs and the numbers that the statement of a race weighs.
    pub(crate) fn trade_off_key(&self, screen: &Screen) -> Option<TradeOffKey> {
        let is_ready =
            self.race.is_active() && !self.race.is_pending(&self.settings) && !self.edits.is_busy();
        let runs =
            self.race.variants().iter().map(|side| side.run().cloned()).collect::<Option<_>>()?;
        is_ready.then(|| TradeOffKey { runs, shown: screen.numbers.clone() })
    }

    /// The key of the finding that the screen needs, once its runs are complete.
    pub(crate) fn wanted_key(&self) -> Option<FindingKey> {
        let place = self.place();
        self.key_for(&place, &self.results(&place))
    }

    /// In a race, the finding is for the design with the worst headline metric.
    fn key_for(&self, place: &Lesson<'_>, results: &Results<'_>) -> Option<FindingKey> {
        if !self.is_settled() || results.progress != Progress::Simulated {
            return None;
        }
        let mut brief = place.options(&self.view, results);
        if brief.scorecard.is_none() {
            brief.metrics = self.view.tiles.clone().unwrap_or_else(|| self.initial_metrics(place));
        }
        let (mut run, mut variant) = (self.runs.shown_id(), None);
        if self.race.is_active() {
            let sides: Vec<_> =
                self.race.variants().iter().map(Variant::run).collect::<Option<_>>()?;
            brief.metrics = Screen::of(&self.view, place, results).numbers;
            let index = worst_run(sides.iter().map(|side| &*side.summary), brief.metrics.first());
            (run, variant) = (sides[index].run, Some(index as u32));
        }
        if brief.subject.check().is_some()
            || self.findings.first_of_step(place).is_some_and(|(key, _)| key.run != run)
        {
            brief.figure = brief
                .figure
                .or(results.suggested_figure.map(|id| place.figure(Some(id)).to_owned()));
        }
        let before = self.comparison_run().filter(|_| results.are_compared(&brief));
        Some(FindingKey { run, before: before.map(|run| run.run), variant, brief })
    }

    /// The request for a finding of the page's own run.
    pub(crate) fn finding_request(&self, key: FindingKey) -> FindingRequest {
        let before = key.before.and(self.comparison_run());
        FindingRequest {
            run: (self.design().scenario(), self.seed()),
            before: before.map(|run| (run.design.scenario(), run.seed)),
            key,
        }
    }

    /// Adopts no finding during a drag, because that could change the layout. The workspace has no loop.
    pub(super) fn adopt_finding(&mut self) -> Effects {
        let is_free = !self.settings.is_dragging() && !self.is_editing();
        let moves_cursor = self.view.is_embed || !self.is_inspecting();
        let key = is_free.then(|| self.wanted_key()).flatten();
        key.map_or_else(Effects::new, |key| {
            self.findings.adopt(&key, self.playback.awaits_loop(), moves_cursor)
        })
    }

    /// True while the worker explains a change of a light design, which other work would only delay.
    pub(crate) fn is_awaited(&self) -> bool {
        self.comparison_run().is_some()
            && !self.findings.has_finding_for(self.runs.shown_id())
            && !self.runs.is_heavy()
            && self.is_settled()
    }

    pub(crate) fn misses_own_slo(&self) -> bool {
        self.runs.summary().is_some_and(|summary| misses_own_slo(self.design(), summary))
    }

    /// The numbers of the stage, starting with the headline metric. In a race, each comes from the first side that has it.
    pub(crate) fn shown_metrics(&self) -> Vec<&Metric> {
        let summaries = self.shown_summaries();
        let metric = |id: &String| summaries.iter().copied().find_map(|summary| summary.metric(id));
        self.screen.numbers.iter().filter_map(metric).collect()
    }

    /// True if the states differ only in what the components at the cursor draw.
    pub(crate) fn has_same_page(&self, other: &Self) -> bool {
        let runs = |state: &Self| (state.stage().drawn_run(), state.stage().pictured_run());
        self.screen == other.screen
            && self.playback.is_playing() == other.playback.is_playing()
            && self.figures.names() == other.figures.names()
            && self.errors == other.errors
            && runs(self) == runs(other)
    }
}

/// True if two findings have one sentence. It does not depend on the example.
fn says_the_same(a: &FindingKey, b: &FindingKey) -> bool {
    let facts = |key: &FindingKey| (key.run, key.before, discriminant(&key.brief.subject));
    facts(a) == facts(b)
        && a.brief.subject.check() == b.brief.subject.check()
        && a.brief.scorecard == b.brief.scorecard
}
