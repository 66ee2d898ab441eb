//! Draws the results of one side: its numbers, its SLOs and its outcome.

use netsplit_base::internal::COMPARISON_SIGNS;
use netsplit_base::summary::{CheckOutcome, Metric, Summary};
use netsplit_base::unit::Unit;
use netsplit_scenario::internal::cause::Harm;
use netsplit_scenario::internal::is_lab;
use netsplit_session::internal::{Check, DOES_NOT_APPLY, OperationResult, Topics, checks};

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
            _ if check.is_plain_pass() => Self::Passed,
            CheckOutcome::No => Self::Failed,
            CheckOutcome::Yes | CheckOutcome::Undecided => Self::Doubtful,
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
        Self(tone, Line::of(Font::plain(12.5).colored(tone.classes()[0]), &spaced(text)))
    }

    /// `None` for a run without checks.
    pub(super) fn outcome(panel: &Panel, topics: &Topics) -> Option<Self> {
        let checks = checks(&panel.run.summary, &panel.caveats);
        let worst = Check::worst(checks.iter().collect(), topics, &panel.run.summary);
        let (tone, text) = worst
            .map_or((Tone::Passed, Check::ALL_PASSED.to_owned()), |(check, text)| {
                (Tone::of(check), text)
            });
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

/// A number with its name and its SLOs.
struct Tile {
    name: Line,
    value: Line,
    slos: Vec<Badge>,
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
            slos: Vec::new(),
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
        self.slos
            .iter()
            .map(Badge::chip_width)
            .chain([self.name.width(), self.value.width()])
            .fold(118.0, f64::max)
    }
}

/// The numbers of a side, and the SLOs that bound none of them.
pub(super) struct Numbers {
    tiles: Vec<Tile>,
    other_slos: Vec<Badge>,
}

impl Numbers {
    pub(super) fn of(panel: &Panel, shown: &[&Metric], earlier: Option<&Summary>) -> Self {
        let summary = &panel.run.summary;
        let checks = checks(summary, &panel.caveats);
        // A lab has only its outcome line, as on the page.
        let slos = || checks.iter().filter(|check| check.is_slo && !is_lab(&panel.document));
        let is_about = |slo: &Check<'_>, metric: &Metric| {
            slo.subject() == metric.id || Harm::metric_of_verdict(slo.subject()) == Some(&metric.id)
        };
        let tile = |shown: &&Metric| {
            let Some(metric) = summary.metric(&shown.id) else {
                return Tile::new(
                    &shown.name,
                    &ValueText { symbol: DOES_NOT_APPLY, ..ValueText::default() },
                    false,
                );
            };
            let chip = |slo: &Check<'_>| {
                let Some(bound) = slo.id.find(COMPARISON_SIGNS).map(|sign| &slo.id[sign..]) else {
                    return Badge::chip(slo, &slo.name);
                };
                Badge::chip(
                    slo,
                    &format!("SLO {}", bound.replace(">=", "\u{2265}").replace("<=", "\u{2264}")),
                )
            };
            let is_failing = checks.iter().any(|check| check.fails_on(metric));
            Tile {
                slos: slos().filter(|slo| is_about(slo, metric)).map(chip).collect(),
                ..Tile::new(&metric.name, &ValueText::of(metric, earlier), is_failing)
            }
        };
        let others = slos().filter(|slo| shown.iter().all(|metric| !is_about(slo, metric)));
        Self {
            tiles: shown.iter().map(tile).collect(),
            other_slos: others.map(|slo| Badge::chip(slo, &slo.name)).collect(),
        }
    }

    pub(super) fn of_operation(operation: &OperationResult) -> Self {
        Self { tiles: Tile::of_operation(operation), other_slos: Vec::new() }
    }

    /// The width with all tiles in one row.
    pub(super) fn width(&self) -> f64 {
        let row = self.tiles.iter().map(|tile| tile.width() + GAP).sum::<f64>() - GAP;
        self.other_slos.iter().map(Badge::chip_width).fold(row.max(0.0), f64::max)
    }

    /// Adds the numbers at the bottom of a band, in as many rows as `width` needs.
    pub(super) fn draw(&self, band: &mut Band, left: f64, width: f64) {
        let place = |next: &mut Point, bottom: f64, needed: f64, gap: f64| {
            if next.x > left && next.x + needed > left + width + 1.0 {
                *next = Point::new(left, bottom);
            }
            std::mem::replace(next, next.shifted(needed + gap, 0.0))
        };
        let mut next = Point::new(left, band.height);
        for tile in &self.tiles {
            let corner = place(&mut next, band.height, tile.width(), GAP);
            band.text(corner.shifted(0.0, 13.0), Anchor::Start, &tile.name);
            band.text(corner.shifted(0.0, 41.0), Anchor::Start, &tile.value);
            let mut bottom = corner.y + NUMBER_HEIGHT;
            for slo in &tile.slos {
                slo.draw_chip(band, Point::new(corner.x, bottom));
                bottom += CHIP_HEIGHT + CHIP_GAP;
            }
            band.height = band.height.max(bottom);
        }
        next = Point::new(left, band.height);
        for slo in &self.other_slos {
            let corner = place(&mut next, band.height, slo.chip_width(), CHIP_GAP);
            slo.draw_chip(band, corner);
            band.height = corner.y + CHIP_HEIGHT + CHIP_GAP;
        }
    }
}
