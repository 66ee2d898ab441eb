//! Posters: the opening scene of an embedded block as an SVG animation. A page shows the poster until the engine runs.

use netsplit_base::params::{Issue, Issues};
use netsplit_formats::block::{Resolved, variant_document};
use netsplit_labs::link::Link;
use netsplit_labs::view::{EmbedPart, View, ViewStep};
use netsplit_scenario::censoring::value_text;
use netsplit_scenario::scenario::question::question;
use netsplit_session::screen::Screen;
use netsplit_session::screen::lesson::Venue;
use netsplit_session::screen::results::RaceKind;
use netsplit_session::session::step_document;

use crate::embed_height::EmbedLayout;
use crate::geometry::Point;
use crate::scene::Anchor;
use crate::stage::band::{Band, Font, Line};
use crate::stage::compose::Composition;
use crate::stage::panel::{self, Entrant, Panel, run_link};
use crate::stage::{FigureRoom, Runner, Stage, Times};
use crate::svg;
use crate::typography::Face;

/// The number of frames in a poster: six seconds of animation.
const FRAME_COUNT: usize = 48;

const CAPTION_HEIGHT: f64 = 28.0;
const MARGIN: f64 = 12.0;

/// The largest factor by which a small diagram is enlarged.
const MAX_SCALE: f64 = 1.15;

/// The suffix of a poster's file name, and its SVG text.
type File = (&'static str, String);

/// The runs that a block opens with, and the times to draw.
pub struct Poster {
    stage: Stage,
    times: Times,
    has_captions: bool,
    has_chart: bool,
    /// The text above the figure; empty if the poster leaves it out.
    statement: String,
    /// The number of sliders that the block lists.
    slider_count: usize,
}

impl Poster {
    /// Runs each design of a block, as the embed does when it opens.
    ///
    /// # Errors
    /// If a design cannot be planned.
    pub fn of(block: &Resolved) -> Result<Self, Issues> {
        let link = &opening_link(block)?;
        let venue = if block.steps > 0 { Venue::Quiz } else { Venue::Lesson };
        let stage = Stage::with_sides(link, sides(block, link)?, venue, &run_link)?;
        let (from, to) = stage.clip().range;
        let autoplays = link.shown("autoplay").map_or(link.at.is_none(), |value| value == "1");
        let times = if autoplays && from < to {
            stage.playback((from, to), FRAME_COUNT)
        } else {
            stage.still()
        };
        let hidden: Vec<_> = block.hide.iter().filter_map(|word| EmbedPart::named(word)).collect();
        Ok(Self::new(stage, times, link, &hidden))
    }

    /// The poster of an embed's link for a text column and for a phone, as SVG. It does not move, so it is small enough to travel in the embed's code.
    ///
    /// # Errors
    /// If a design cannot be planned, or a run has no picture.
    pub fn still(link: &Link, runner: Runner<'_>) -> Result<[String; 2], Issues> {
        let stage = Stage::of(link, Venue::Lesson, runner)?;
        let times = stage.still();
        let hidden = View::read(&link.view).hidden;
        Ok(Self::new(stage, times, link, &hidden).files()?.map(|(_, svg)| svg))
    }

    fn new(stage: Stage, times: Times, link: &Link, hidden: &[EmbedPart]) -> Self {
        let [has_statement, has_chart] =
            [EmbedPart::Sentence, EmbedPart::Timeline].map(|part| !hidden.contains(&part));
        let statement = if has_statement { stage.screen().statement.text() } else { String::new() };
        let slider_count = View::read(&link.view).controls.map_or(0, |names| names.len());
        Self { stage, times, has_captions: true, has_chart, statement, slider_count }
    }

    /// What the poster shows.
    pub fn screen(&self) -> &Screen {
        self.stage.screen()
    }

    /// The text above the figure.
    pub fn statement(&self) -> &str {
        &self.statement
    }

    /// Leaves out the names, numbers and statement above the figures.
    #[must_use]
    pub fn without_captions(self) -> Self {
        Self { has_captions: false, statement: String::new(), ..self }
    }

    /// The poster for a text column and for a phone. The URL fragment `#still` turns the animation off.
    /// `#dark` and `#dark-still` select the dark theme.
    ///
    /// # Errors
    /// If a run was truncated, or lacks the block's chart.
    pub fn files(&self) -> Result<[File; 2], Issue> {
        Ok(self.files_and_heights()?.0)
    }

    /// As [`Self::files`], with the figure laid out for these two sizes.
    ///
    /// # Errors
    /// As [`Self::files`].
    pub fn files_of_size(&self, [wide, narrow]: [(f64, f64); 2]) -> Result<[File; 2], Issue> {
        let draw = |size| Ok::<_, Issue>(self.draw(size, 1, &EmbedLayout::COLUMN)?.0);
        Ok([(".svg", draw(wide)?), (".narrow.svg", draw(narrow)?)])
    }

    /// The [`Self::files`], and the [extra height](EmbedLayout::extra_height) of the embed that replaces each.
    ///
    /// # Errors
    /// As [`Self::files`].
    pub fn files_and_heights(&self) -> Result<([File; 2], [usize; 2]), Issue> {
        let (column, phone) = (&EmbedLayout::COLUMN, &EmbedLayout::PHONE);
        // Each side of a race is as wide as a phone.
        let (side, columns) = if self.stage.is_race() { (phone, 2) } else { (column, 1) };
        let (wide, wide_height) = self.draw(side.figure_size, columns, column)?;
        let (narrow, narrow_height) = self.draw(phone.figure_size, 1, phone)?;
        Ok(([(".svg", wide), (".narrow.svg", narrow)], [wide_height, narrow_height]))
    }

    /// The SVG text, and the extra height of the embed.
    fn draw(
        &self,
        cell: (f64, f64),
        columns: usize,
        layout: &EmbedLayout,
    ) -> Result<(String, usize), Issue> {
        let Self { stage, times, statement, .. } = self;
        let mut heading = Band::default();
        let mut captions: Vec<_> =
            stage.panels.iter().map(|panel| self.caption(panel, cell.0)).collect();
        // The statement of a race stands above all sides, and that of one run below its number.
        let band = if stage.is_race() { &mut heading } else { &mut captions[0] };
        let text = Line::of(Font::soft(Face::Detail.size()), statement);
        band.paragraph(MARGIN, &text.wrapped(cell.0 * columns as f64 - 2.0 * MARGIN));
        let room = FigureRoom { width: cell.0, height: Some(cell.1), widens: false };
        let figures = stage.figures(room, times, !statement.is_empty())?;
        let tallest = figures.iter().flatten().map(|scene| scene.height).fold(cell.1, f64::max);
        let height = match &self.screen().scorecard {
            Some(card) => layout.extra_height(card.tiles.len(), self.slider_count, tallest),
            None if tallest > cell.1 => layout.extra_height(0, 0, tallest),
            None => 0,
        };
        // An own design's embed grows with its figure, so its poster does too.
        let is_own = self.screen().scorecard.is_some();
        let composition = Composition {
            label: figures[0][times.still].label.clone(),
            heading,
            sides: captions.into_iter().zip(figures).collect(),
            chart: if self.has_chart { stage.chart(cell.0, times) } else { Vec::new() },
            footer: Band::default(),
            columns,
            cell: (cell.0, if is_own { tallest } else { cell.1 }),
            max_scale: MAX_SCALE,
            still: times.still,
        };
        Ok((svg::with_fragments(&composition.to_svg(None, 1.0)), height))
    }

    /// The tiles of an own design, or else the design's name on the left and its headline metric on the right.
    fn caption(&self, panel: &Panel, width: f64) -> Band {
        if self.has_captions && self.stage.linked.screen.scorecard.is_some() {
            let mut band = Band::of_height(MARGIN / 2.0);
            self.stage.numbers(panel).draw(&mut band, MARGIN, width - 2.0 * MARGIN);
            return band;
        }
        let metric =
            self.stage.linked.screen.numbers.iter().find_map(|id| panel.run.summary.metric(id));
        let number = metric
            .and_then(|metric| Some(format!("{} {}", metric.name, value_text(metric)?)))
            .unwrap_or_default();
        let (left, right) =
            if panel.name.is_empty() { (&number, "") } else { (&panel.name, number.as_str()) };
        if !self.has_captions || left.is_empty() {
            return Band::default();
        }
        let right = Face::Detail.fit(right, width * 0.6);
        let left = Face::Title.fit(left, width - 3.0 * MARGIN - Face::Detail.width(&right));
        let mut band = Band::of_height(CAPTION_HEIGHT);
        let at = |x| Point::new(x, CAPTION_HEIGHT - 10.0);
        band.text(at(MARGIN), Anchor::Start, &Line::of(Font::bold(Face::Title.size()), &left));
        band.text(
            at(width - MARGIN),
            Anchor::End,
            &Line::of(Font::soft(Face::Detail.size()), &right),
        );
        band
    }
}

/// The sides of the block's race, or else those of its link.
fn sides(block: &Resolved, link: &Link) -> Result<(RaceKind, Vec<Entrant>), Issues> {
    if block.variants.is_empty() {
        return panel::sides(link);
    }
    let sides = block.variants.iter().map(|variant| {
        Ok((
            variant.name.clone(),
            variant_document(variant, &link.document)?,
            variant.seed.unwrap_or(link.seed),
        ))
    });
    Ok((RaceKind::Authors, sides.collect::<Result<_, Issues>>()?))
}

/// The block's link at the step that it names. That defaults to the first step, unless an introduction precedes it.
fn opening_link(block: &Resolved) -> Result<Link, Issues> {
    let mut link = block.link.clone();
    let story = &link.document.scenario()?.story;
    let has_introduction = !story.claim.is_empty() || !question(&link.document).is_empty();
    let view = View::read(&link.view);
    let first =
        (block.steps > 0 && !has_introduction).then_some(ViewStep { index: 0, is_applied: true });
    let step = view.step.or(first).filter(|step| (step.index as usize) < story.tries.0.len());
    if let Some(step) = step.filter(|step| step.is_applied) {
        link.document = step_document(&link.document, &link.document, step.index)?;
    }
    link.view = View { step, is_embed: true, ..view }.parameters();
    Ok(link)
}

#[cfg(test)]
mod tests {
    use netsplit_formats::block::Block;
    use netsplit_labs::presets;
    use netsplit_scenario::scenario::question::opening_text;

    use super::*;

    #[test]
    fn only_the_poster_of_the_unchanged_lab_has_its_opening() {
        let lab = presets::first();
        let start: String = opening_text(&lab.document()).chars().take(30).collect();
        for keys in ["", "seed: 2", "set: { rate: 10/s }", "hide: [sentence]", "t: 1s"] {
            let block = Block::parse(&format!("lab: start\nautoplay: false\n{keys}")).unwrap();
            let poster = Poster::of(&block.resolve(lab.text, &[]).unwrap()).unwrap();
            for (_, svg) in poster.files().unwrap() {
                assert_eq!(svg.contains(&start), keys.is_empty(), "{keys}");
            }
        }
    }
}
