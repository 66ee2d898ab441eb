//! The picture of a screen: its title, numbers, outcome, statement, figures, chart and the sliders' values.

use netsplit_base::params::{Issue, Kind};
use netsplit_base::time::Span;
use netsplit_labs::view::Pictures;
use netsplit_replay::figures::beats::Beats;
use netsplit_scenario::scenario::part_slider::PartSlider;
use netsplit_scenario::scenario::{ControlState, Widget};
use netsplit_session::screen::statement::{Statement, Words};
use netsplit_session::session::simple_view::{heading, question};

use super::band::{Band, Font, LEADING, Line};
use super::compose::Composition;
use super::drag::Track;
use super::panel::Panel;
use super::results::{Badge, Numbers};
use super::value::spaced;
use super::{FigureRoom, Stage, Times};
use crate::chart::bounded;
use crate::export::with_timestamp;
use crate::geometry::Point;
use crate::scene::{Anchor, Element, Scene};
use crate::typography::display_text;

const MARGIN: f64 = 24.0;

/// The space beside a figure, which has a margin of its own.
const FIGURE_MARGIN: f64 = 16.0;

/// The default widths of a picture of one run, and of each side of a race.
const WIDTH: f64 = 840.0;
const SIDE_WIDTH: f64 = 560.0;

/// With less room, the statement goes below the numbers, and a side below the other.
const MIN_COLUMN_WIDTH: f64 = 320.0;

const STATEMENT_SIZE: f64 = 15.0;
const MAX_TITLE_LENGTH: usize = 120;

/// What surrounds the figures.
#[derive(Clone, Copy)]
pub struct Framing<'a> {
    /// The sliders whose values the picture states.
    pub controls: &'a [ControlState],
    /// True to leave out all but the figures, and in a race the names of the sides.
    pub is_figure_alone: bool,
    /// The width in pixels, unless it is the default. A large architecture may need more.
    pub width: Option<f64>,
    /// True if a design that is too wide widens the picture, and does not turn.
    pub widens: bool,
}

impl Stage {
    /// The picture of the screen at these times.
    ///
    /// # Errors
    /// If a run was truncated, or lacks the link's chart.
    pub fn picture(&self, framing: Framing<'_>, times: &Times) -> Result<Composition, Issue> {
        self.picture_with(framing, times, None)
    }

    /// During a drag, the slider's `track` takes the place of the statement.
    pub(super) fn picture_with(
        &self,
        framing: Framing<'_>,
        times: &Times,
        track: Option<&Track<'_>>,
    ) -> Result<Composition, Issue> {
        let has_room = framing.width.is_none_or(|width| width >= 2.0 * MIN_COLUMN_WIDTH);
        let columns = if self.is_race() && has_room { 2 } else { 1 };
        let default_width = if self.is_race() { SIDE_WIDTH } else { WIDTH };
        let side_width = framing.width.map_or(default_width, |width| width / columns as f64);
        let is_stated = !framing.is_figure_alone && track.is_none() && self.statement_holds(times);
        let room = FigureRoom {
            width: side_width - 2.0 * FIGURE_MARGIN,
            height: None,
            widens: framing.widens,
        };
        let mut figures = self.figures(room, times, is_stated)?;
        for frames in figures.iter_mut().filter(|frames| frames.len() > 1) {
            *frames = frames
                .drain(..)
                .zip(&times.instants)
                .map(|(scene, at)| with_timestamp(scene, *at))
                .collect();
        }
        let cell = figures.iter().flatten().fold((side_width, 0.0_f64), |cell, scene| {
            (cell.0.max(scene.width.ceil() + 2.0 * FIGURE_MARGIN), cell.1.max(scene.height.ceil()))
        });
        let width = cell.0 * columns as f64;
        let statement = if is_stated { &self.linked.screen.statement } else { &Statement::Pending };
        let (heading, footer) = if framing.is_figure_alone {
            let mut heading = Band::of_height(FIGURE_MARGIN);
            track.inspect(|track| track.draw(&mut heading, MARGIN, width - 2.0 * MARGIN));
            (heading, Band::of_height(FIGURE_MARGIN))
        } else {
            (self.heading(width, statement, track), self.footer(width, framing.controls))
        };
        let descriptions =
            self.panels.iter().zip(&figures).flat_map(|(panel, frames)| {
                [panel.name.clone(), frames[times.still].label.clone()]
            });
        let label: Vec<_> = [statement.text()]
            .into_iter()
            .chain(descriptions)
            .filter(|text| !text.is_empty())
            .collect();
        let captions = self.panels.iter().map(|panel| self.caption(panel, cell.0, framing));
        Ok(Composition {
            label: label.join(" "),
            heading,
            sides: captions.zip(figures).collect(),
            chart: if framing.is_figure_alone { Vec::new() } else { self.chart(width, times) },
            footer,
            columns,
            cell,
            max_scale: 1.0,
            still: times.still,
        })
    }

    /// A picture cannot be acted on, so it asks for nothing. A text about one moment does not stand over other times.
    fn statement_holds(&self, times: &Times) -> bool {
        let is_in_loop = !self.linked.screen.is_elsewhere
            && times.instants.iter().all(|at| self.clip().includes(*at));
        !matches!(self.linked.screen.statement, Statement::Task(_) | Statement::Notice(_))
            && (times.instants.len() == 1 || is_in_loop || self.linked.is_about_whole_run)
    }

    /// The frames of an own design's chart, unless the link asks for another in place of the figure.
    pub(crate) fn chart(&self, width: f64, times: &Times) -> Vec<Scene> {
        let plot = self.linked.screen.scorecard.as_ref().and_then(|card| card.plot.as_ref());
        let runs = (&self.panels[0].run.summary, self.linked.earlier.as_ref());
        plot.filter(|_| self.view.pictures != Pictures::Charts && self.linked.weak_points.is_none())
            .map_or_else(Vec::new, |plot| bounded::draw(plot, runs, width, &times.instants))
    }

    pub(crate) fn numbers(&self, panel: &Panel) -> Numbers {
        let (screen, earlier) = (&self.linked.screen, self.linked.earlier.as_ref());
        let metric =
            |id: &String| self.panels.iter().find_map(|panel| panel.run.summary.metric(id));
        let shown: Vec<_> = screen.numbers.iter().filter_map(metric).collect();
        let mut numbers = match (&screen.scorecard, &screen.operation) {
            (Some(scorecard), _) => Numbers::of_scorecard(panel, scorecard, earlier),
            (None, Some(operation)) => Numbers::of_operation(operation),
            (None, None) => Numbers::of(panel, &shown, earlier),
        };
        numbers.caption.clone_from(&screen.numbers_caption);
        numbers
    }

    /// As on the page, a design with a question goes by the part of its title before the colon.
    fn title(&self) -> String {
        let mut title = heading(&self.linked.design);
        let colon = title.find(':').filter(|_| !question(&self.linked.design).is_empty());
        title.truncate(colon.unwrap_or(title.len()));
        self.view.title.clone().unwrap_or(title)
    }

    fn heading(&self, width: f64, statement: &Statement, track: Option<&Track<'_>>) -> Band {
        let mut band = Band::of_height(20.0);
        let only = self.panels.first().filter(|_| !self.is_race());
        // An introduction shows how a system works, and judges nothing yet. The weak points are not about the run's checks.
        let judged =
            only.filter(|_| self.view.page_index().is_none() && self.linked.weak_points.is_none());
        let outcome = judged.and_then(|panel| Badge::outcome(panel, &self.linked.screen.topics));
        title_row(&mut band, width, (Font::bold(20.0), &self.title()), outcome);
        let top = band.height;
        let (mut left, right) = (MARGIN, width - MARGIN);
        if let Some(numbers) =
            only.map(|panel| self.numbers(panel)).filter(|numbers| numbers.width() > 0.0)
        {
            // A track keeps its place while the numbers change their widths.
            let beside = (numbers.width() + 3.0 * MARGIN).max(track.map_or(0.0, |_| width * 0.55));
            if right - beside >= MIN_COLUMN_WIDTH {
                left = beside;
            }
            numbers.draw(
                &mut band,
                MARGIN,
                if left > MARGIN { left - 3.0 * MARGIN } else { right - MARGIN },
            );
        }
        let beats = &self.linked.screen.beats;
        let lines = match statement {
            Statement::Answer(_) | Statement::Opening(_) if beats.list.len() > 1 => {
                clauses(beats).flat_map(|clause| clause.wrapped(right - left)).collect()
            }
            _ => paragraph(statement).wrapped(right - left),
        };
        let height = track
            .map_or((STATEMENT_SIZE * LEADING).round() * lines.len() as f64, |_| Track::HEIGHT);
        let bottom = band.height;
        if left > MARGIN && height > 0.0 {
            let [from, to] =
                [top, (bottom - 6.0).max(top + height)].map(|y| Point::new(left - MARGIN, y));
            band.shape(&Element::line("p-axis", from, to));
            band.height = ((from.y + to.y - height) / 2.0).round();
        }
        band.paragraph(left, &lines);
        track.inspect(|track| track.draw(&mut band, left, right - left));
        band.height = band.height.max(bottom) + 12.0;
        rule(&mut band, width);
        band
    }

    /// The name and the results of a side of a race.
    fn caption(&self, panel: &Panel, width: f64, framing: Framing<'_>) -> Band {
        if !self.is_race() {
            return Band::default();
        }
        let mut band = Band::of_height(4.0);
        let outcome =
            Badge::outcome(panel, &self.linked.screen.topics).filter(|_| !framing.is_figure_alone);
        title_row(&mut band, width, (Font::bold(16.0), &panel.name), outcome);
        if !framing.is_figure_alone {
            self.numbers(panel).draw(&mut band, MARGIN, width - 2.0 * MARGIN);
            band.height += 8.0;
        }
        band
    }

    fn footer(&self, width: f64, controls: &[ControlState]) -> Band {
        let font = Font::soft(12.5);
        let mut band = Band::of_height(8.0);
        rule(&mut band, width);
        let brand = Line::of(font, "Netsplit");
        band.text(Point::new(width - MARGIN, band.height + font.size), Anchor::End, &brand);
        let mut line = Line::default();
        for control in controls.iter().filter(|control| !is_neutral(control)) {
            line = line
                .and(font, &control.label)
                .and(font, " ")
                .and(Font::bold(font.size), &control_value(control, &control.text))
                .and(font, "\u{a0}\u{b7} ");
        }
        let mut runs: Vec<_> = self
            .panels
            .iter()
            .map(|panel| {
                format!(
                    "{} simulated, seed {}",
                    spaced(&Span::from_secs(panel.run.summary.duration).to_string()),
                    panel.seed
                )
            })
            .collect();
        runs.dedup();
        band.paragraph(
            MARGIN,
            &line.and(font, &runs.join(" and ")).wrapped(width - 3.0 * MARGIN - brand.width()),
        );
        band.height += 14.0;
        band
    }
}

/// The outcome stands beside the title, or below it if the title would have too little room.
fn title_row(band: &mut Band, width: f64, (font, title): (Font, &str), outcome: Option<Badge>) {
    let title = Line::of(font, &display_text(title, MAX_TITLE_LENGTH));
    let room = width - 2.0 * MARGIN;
    let beside = room - outcome.as_ref().map_or(0.0, |outcome| outcome.width() + MARGIN);
    let fits = beside >= title.width().min(MIN_COLUMN_WIDTH);
    let mut baseline = band.height + font.size;
    band.paragraph(MARGIN, &title.wrapped(if fits { beside } else { room }));
    if let Some(outcome) = outcome {
        if !fits {
            baseline = band.height + 14.0;
            band.height += 20.0;
        }
        outcome.draw_ending_at(band, Point::new(width - MARGIN, baseline));
    }
    band.height += 8.0;
}

fn rule(band: &mut Band, width: f64) {
    let [from, to] = [MARGIN, width - MARGIN].map(|x| Point::new(x, band.height + 0.5));
    band.shape(&Element::line("p-grid", from, to));
    band.height += 12.0;
}

/// Each clause with its number.
fn clauses(beats: &Beats) -> impl Iterator<Item = Line> {
    beats.list.iter().zip(1..).map(|(beat, number)| {
        Line::of(Font::bold(STATEMENT_SIZE), &format!("{number}. "))
            .and(Font::plain(STATEMENT_SIZE), beat.clause.as_deref().unwrap_or_default())
    })
}

fn paragraph(statement: &Statement) -> Line {
    let (plain, bold) = (Font::plain(STATEMENT_SIZE), Font::bold(STATEMENT_SIZE));
    let add = |line: Line, words: &Words| {
        line.and(if matches!(words, Words::Name(_)) { bold } else { plain }, words.text())
    };
    match statement {
        Statement::Diagnosis(words)
        | Statement::Impact(words)
        | Statement::Cause(words)
        | Statement::Change(words, _)
        | Statement::WeakPoint(words)
        | Statement::Race(words) => words.iter().fold(Line::default(), add),
        other => Line::of(plain, &other.text()),
    }
}

/// True for a standard slider or a part's slider that adds nothing to the design.
fn is_neutral(control: &ControlState) -> bool {
    let Widget::Slider { kind, magnitude, .. } = control.editor else { return false };
    (control.standard.is_some() && !control.is_changed()
        || PartSlider::parse(&control.name).is_some())
        && magnitude == Some(if kind == Kind::Factor { 1.0 } else { 0.0 })
}

pub(super) fn control_value(control: &ControlState, text: &str) -> String {
    match control.editor {
        Widget::Flag => if text == "true" { "on" } else { "off" }.to_owned(),
        Widget::Slider { kind: Kind::Factor, .. } if control.standard.is_some() => {
            format!("{text}\u{d7}")
        }
        Widget::Slider { .. } => spaced(control.label_of(text)),
        _ => control.label_of(text).to_owned(),
    }
}
