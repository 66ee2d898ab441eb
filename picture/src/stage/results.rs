//! Draws the results of one side: its numbers, its SLOs and its outcome.

use netsplit_base::summary::{CheckOutcome, Metric, Summary};
use netsplit_base::unit::Unit;
use netsplit_session::finding::outcome::OperationResult;
use netsplit_session::race::numbers::DOES_NOT_APPLY;
use netsplit_session::screen::check_line::Topics;
use netsplit_session::screen::scorecard::Scorecard;
use netsplit_session::session::checks::{Check, checks};

use super::band::{Band, Font, Line};
use super::panel::Panel;
use super::value::{ValueText, spaced};
use crate::geometry::{Point, Rect};
use crate::scene::{Anchor, Element};

const GAP: f64 = 26.0;
const NUMBER_HEIGHT: f64 = 50.0;
const CHIP_HEIGHT: f64 = 24.0;
const CHIP_GAP: f64 = 6.0;
const ICON_WIDTH: f64 = 19.0;

/// How a check ended. Each has an icon as well as a colour.
#[derive(Clone, Copy)]
enum Tone {
    Passed,
    Failed,
    Doubtful,
}

impl Tone {
    fn of(check: &Check<'_>) -> Self {
        match check.holds {
            CheckOutcome::Yes => Self::Passed,
            CheckOutcome::No => Self::Failed,
            CheckOutcome::Undecided => Self::Doubtful,
        }
    }

    /// The CSS classes of text, of the icon and of a chip.
    fn classes(self) -> [&'static str; 3] {
        match self {
            Self::Passed => ["f-text-good", "f-good", "p-state-good"],
            Self::Failed => ["f-text-bad", "f-bad", "p-state-bad"],
            Self::Doubtful => ["f-text-busy", "f-busy", "p-out-paused"],
        }
    }

    /// A tick, a warning sign or an exclamation mark on the baseline.
    fn icon(self, at: Point) -> Element {
        let strokes = match self {
            Self::Passed => "m0 -5l4 4m-1 0l8 -8",
            Self::Failed => "m-1 1l7 -12m0 0l7 12m0 0h-14m7 -7.5v3.5m0 1v1.5",
            Self::Doubtful => "m6 -10v6.5m0 1.5v2",
        };
        Element::stroke(self.classes()[1], format!("M{:.0} {:.0}{strokes}", at.x, at.y), 1.5)
    }
}

/// An SLO, or the outcome of all checks.
pub(super) struct Badge(Tone, Line);

impl Badge {
    fn chip(check: &Check<'_>, text: &str) -> Self {
        let tone = Tone::of(check);
        Self(tone, Line::of(Font::plain(12.5).colored(tone.classes()[0]), text))
    }

    /// `None` for a run without checks, and in a step that is about none.
    pub(super) fn outcome(panel: &Panel, topics: &Topics) -> Option<Self> {
        let checks = checks(&panel.run.summary);
        let checks = topics.select(&checks)?;
        let (tone, text) = match Check::worst(checks.clone(), topics, &panel.run.summary) {
            Some((check, text)) => (Tone::of(check), text),
            None => (Tone::Passed, topics.pass_line(&checks)),
        };
        (!checks.is_empty()).then(|| {
            Self(tone, Line::of(Font::bold(13.5).colored(tone.classes()[0]), &spaced(&text)))
        })
    }

    pub(super) fn width(&self) -> f64 {
        ICON_WIDTH + self.1.width()
    }

    fn chip_width(&self) -> f64 {
        self.width() + 14.0
    }

    /// The icon comes last, because the width of the text depends on the viewer's font.
    pub(super) fn draw_ending_at(&self, band: &mut Band, end: Point) {
        band.text(end.shifted(-ICON_WIDTH, 0.0), Anchor::End, &self.1);
        band.shape(&self.0.icon(end.shifted(-11.0, 0.0)));
    }

    fn draw_chip(&self, band: &mut Band, corner: Point) {
        let outline = Rect::new(corner.x, corner.y, self.chip_width(), CHIP_HEIGHT);
        band.shape(&Element::rect(self.0.classes()[2], outline, CHIP_HEIGHT / 2.0));
        band.shape(&self.0.icon(corner.shifted(9.0, 16.5)));
        band.text(corner.shifted(8.0 + ICON_WIDTH, 16.5), Anchor::Start, &self.1);
    }
}

/// A number with its name and its SLO.
struct Tile {
    name: Line,
    value: Line,
    slo: Option<Badge>,
}

impl Tile {
    fn new(name: &str, value: &ValueText, is_failing: bool) -> Self {
        let tinted =
            |font: Font| if is_failing { font.colored(Tone::Failed.classes()[0]) } else { font };
        let small = tinted(Font::soft(15.0));
        let line = Line::of(Font::soft(15.0), &value.was)
            .and(small, value.prefix)
            .and(tinted(Font::bold(26.0)), &value.number);
        Self {
            name: Line::of(Font::soft(13.0), name),
            value: line.and(small, " ").and(small, value.symbol),
            slo: None,
        }
    }

    fn of_operation(operation: &OperationResult) -> Vec<Self> {
        let ((old, new), (before, now)) = (&operation.outcomes, operation.durations);
        let was = if old == new { String::new() } else { format!("{old} \u{2192} ") };
        let outcome = ValueText { was, number: new.clone(), ..ValueText::default() };
        vec![
            Self::new(&format!("This {}", operation.noun), &outcome, operation.is_harmed),
            Self::new(
                "Duration",
                &ValueText::changed(Unit::Seconds, (now, false), Some((before, false))),
                false,
            ),
        ]
    }

    /// There is room for a usual value, so that a drag moves no tile.
    fn width(&self) -> f64 {
        self.slo
            .iter()
            .map(Badge::chip_width)
            .chain([self.name.width(), self.value.width()])
            .fold(118.0, f64::max)
    }
}

/// The numbers of a side.
pub(crate) struct Numbers {
    tiles: Vec<Tile>,
    /// The run that they come from, if the statement is about other runs.
    pub(super) caption: Option<String>,
}

impl Numbers {
    fn new(tiles: Vec<Tile>) -> Self {
        Self { tiles, caption: None }
    }

    pub(super) fn of(panel: &Panel, shown: &[&Metric], earlier: Option<&Summary>) -> Self {
        let summary = &panel.run.summary;
        let checks = checks(summary);
        let tile = |shown: &&Metric| {
            let Some(metric) = summary.metric(&shown.id) else {
                let value = ValueText { symbol: DOES_NOT_APPLY, ..ValueText::default() };
                return Tile::new(&shown.name, &value, false);
            };
            let is_failing = checks.iter().any(|check| check.fails_on(metric));
            Tile::new(&metric.name, &ValueText::of(metric, earlier), is_failing)
        };
        Self::new(shown.iter().map(tile).collect())
    }

    pub(super) fn of_scorecard(
        panel: &Panel,
        scorecard: &Scorecard,
        earlier: Option<&Summary>,
    ) -> Self {
        let summary = &panel.run.summary;
        let checks = checks(summary);
        let tiles = scorecard.tiles.iter().map(|tile| {
            let check = tile.check(summary, &checks);
            let (name, value) = ValueText::of_tile(tile, check, summary, earlier);
            let slo =
                check.zip(tile.slo.as_ref()).map(|(check, slo)| Badge::chip(check, &slo.label));
            let is_failing = check.is_some_and(|check| check.holds == CheckOutcome::No);
            Tile { slo, ..Tile::new(&name, &value, is_failing) }
        });
        Self::new(tiles.collect())
    }

    pub(super) fn of_operation(operation: &OperationResult) -> Self {
        Self::new(Tile::of_operation(operation))
    }

    /// The width with all tiles in one row.
    pub(super) fn width(&self) -> f64 {
        let tiles = self.tiles.iter().map(|tile| tile.width() + GAP).sum::<f64>() - GAP;
        tiles.max(self.caption().width())
    }

    fn caption(&self) -> Line {
        let text = self.caption.as_deref().filter(|_| !self.tiles.is_empty());
        Line::of(Font::bold(13.0), text.unwrap_or_default())
    }

    /// Adds the numbers at the bottom of a band, in as many rows as `width` needs.
    pub(crate) fn draw(&self, band: &mut Band, left: f64, width: f64) {
        band.paragraph(left, &self.caption().wrapped(width + 1.0));
        let mut corner = Point::new(left, band.height);
        for tile in &self.tiles {
            if corner.x > left && corner.x + tile.width() > left + width + 1.0 {
                corner = Point::new(left, band.height);
            }
            band.text(corner.shifted(0.0, 13.0), Anchor::Start, &tile.name);
            band.text(corner.shifted(0.0, 41.0), Anchor::Start, &tile.value);
            let mut bottom = corner.y + NUMBER_HEIGHT;
            if let Some(slo) = &tile.slo {
                slo.draw_chip(band, Point::new(corner.x, bottom));
                bottom += CHIP_HEIGHT + CHIP_GAP;
            }
            band.height = band.height.max(bottom);
            corner = corner.shifted(tile.width() + GAP, 0.0);
        }
    }
}
