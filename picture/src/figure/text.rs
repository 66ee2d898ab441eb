//! The text of a figure. A label is drawn only if it covers no other label and the figure is within its word limit.

use netsplit_base::params::capitalize;
use netsplit_replay::figures::beats::Prominence;
use netsplit_replay::figures::drawing::{Drawing, Label, Style};

use super::canvas::{Canvas, Layer, NARROW_WIDTH, Paint, Path, snap_to_half_pixel};
use crate::geometry::{Point, Rect};
use crate::scene::{Anchor, Element, SIZE_CLASS_PREFIX};
use crate::typography::{self, Face};

/// The maximum number of characters in a label. The available width may shorten the label further.
const LABEL_LIMIT: usize = 120;

/// The size and weight of a text.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Font {
    pub size: f64,
    pub is_bold: bool,
}

impl Font {
    fn face(self) -> Face {
        if self.is_bold { Face::Name } else { Face::Detail }
    }

    pub(crate) fn width(self, text: &str) -> f64 {
        self.face().width(&typography::sanitised(text, LABEL_LIMIT)) * self.size
            / self.face().size()
    }

    pub(crate) fn line_height(self) -> f64 {
        self.size * 1.2
    }

    /// Breaks a text into lines at spaces and hyphens. A word that is too long stays whole.
    pub(crate) fn wrap(self, text: &str, width: f64) -> Vec<String> {
        if !text.is_empty() && self.width(text) <= width {
            return vec![typography::display_text(text, LABEL_LIMIT)];
        }
        let mut lines: Vec<String> = Vec::new();
        for word in typography::sanitised(text, LABEL_LIMIT).split_inclusive([' ', '-']) {
            match lines.last_mut() {
                Some(line) if self.width(&[line, word].concat()) <= width => line.push_str(word),
                _ => lines.push(word.to_owned()),
            }
        }
        lines
    }

    pub(crate) fn max_line_width(self, lines: &[String]) -> f64 {
        lines.iter().map(|line| self.width(line)).fold(0.0, f64::max)
    }
}

/// The CSS class that colours a text.
pub(crate) fn color_class(style: Style) -> &'static str {
    const CLASSES: [&str; 13] = [
        "f-text",
        "f-text-accent",
        "f-text-good",
        "f-text-busy",
        "f-text-bad",
        "f-text-repeat",
        "f-text-idle",
        "f-text-network",
        "f-text-first",
        "f-text-network",
        "f-text-third",
        "f-text",
        "f-text-busy",
    ];
    CLASSES[style as usize]
}

fn word_count(text: &str) -> usize {
    let runs = text.split(|letter: char| !letter.is_alphabetic());
    runs.filter(|run| run.len() > 1).count()
}

pub(crate) fn callout_height(width: f64, em: f64) -> f64 {
    if width < NARROW_WIDTH { 36.0 } else { em * 2.3 }
}

/// The latencies between regions, with as many on a line as fit.
pub(crate) fn latency_lines(drawing: &Drawing, width: f64, em: f64) -> Vec<String> {
    let font = Font { size: em.min(14.0), is_bold: false };
    let mut lines: Vec<String> = Vec::new();
    for latency in &drawing.latencies {
        let longer = lines.last().map(|line| format!("{line} \u{b7} {latency}"));
        match longer
            .filter(|line| line.chars().count() < LABEL_LIMIT && font.width(line) < width - 12.0)
            .zip(lines.last_mut())
        {
            Some((longer, line)) => *line = longer,
            None => lines.push(latency.clone()),
        }
    }
    lines
}

/// Names the regions and zones that are down and have no frame.
pub(super) fn failed_zones_text(drawing: &Drawing) -> Option<String> {
    let zones = &drawing.failed_zones;
    let verb = if zones.len() > 1 { "are" } else { "is" };
    (!zones.is_empty()).then(|| capitalize(&format!("{} {verb} down", zones.join(", "))))
}

impl Canvas {
    /// The font of a name.
    pub(crate) fn name_font(&self) -> Font {
        Font { size: self.em, is_bold: true }
    }

    /// The font of a label, which is bold if it warns of something or a beat names it, and small if a beat dims it.
    pub(crate) fn label_font(&self, style: Style) -> Font {
        let scale = if self.prominence == Prominence::Dimmed { 0.8 } else { 0.92 };
        let size = if self.em > 14.0 { (self.em * scale).round().max(13.0) } else { self.em };
        let is_warning = matches!(style, Style::Bad | Style::Waiting | Style::Repeat);
        let is_bold = match self.prominence {
            Prominence::Named => style != Style::Plain,
            Prominence::Dimmed => false,
            Prominence::Usual | Prominence::Omitted => is_warning,
        };
        Font { size, is_bold: is_bold && self.em > 13.0 }
    }

    /// Draws one line of text, vertically centred on `at` and cut to `width`.
    pub(crate) fn draw_text(
        &mut self,
        font: Font,
        class: &str,
        (at, anchor): (Point, Anchor),
        width: f64,
        text: &str,
    ) {
        let face = font.face();
        let text = typography::sanitised(text, LABEL_LIMIT);
        let text = face.fit(&text, (width + 0.01) * face.size() / font.size);
        if !text.is_empty() {
            self.words += word_count(&text);
            if self.layer != Layer::Tokens {
                let width = font.width(&text);
                let shift = match anchor {
                    Anchor::Start => 0.5,
                    Anchor::Middle => 0.0,
                    Anchor::End => -0.5,
                };
                self.texts.push(Rect::around(
                    at.shifted(width * shift, font.size * 0.05),
                    width,
                    font.size,
                ));
            }

            let at =
                Point::new(snap_to_half_pixel(at.x), snap_to_half_pixel(at.y + font.size * 0.35));
            let dimmed = if self.prominence == Prominence::Dimmed { " f-text-dimmed" } else { "" };
            self.push_text(Element::words(
                format!("{class}{dimmed} {SIZE_CLASS_PREFIX}{}", font.size),
                face,
                at,
                anchor,
                text,
            ));
        }
    }

    /// Draws lines of text in a box, which no label may cover afterwards.
    pub(crate) fn draw_text_lines(
        &mut self,
        font: Font,
        class: &str,
        (rect, anchor): (Rect, Anchor),
        lines: &[String],
    ) {
        let width = font.max_line_width(lines).min(rect.width);
        let (x, left) = match anchor {
            Anchor::Start => (rect.x, rect.x),
            Anchor::Middle => (rect.center().x, rect.center().x - width / 2.0),
            Anchor::End => (rect.right(), rect.right() - width),
        };
        let height = font.line_height() * lines.len() as f64;
        let top = rect.center().y - height / 2.0;
        for (line, index) in lines.iter().zip(0..) {
            let at = Point::new(x, top + (f64::from(index) + 0.5) * font.line_height());
            self.draw_text(font, class, (at, anchor), rect.width, line);
        }
        self.taken.push(Rect::new(left, top + 1.0, width, height - 2.0));
    }

    /// Draws a name in a box, on as many lines as it needs and the box has. A numbered name that does not fit keeps its number.
    pub(crate) fn draw_name(&mut self, name: &Label, place: (Rect, Anchor)) {
        let mut font = self.name_font();
        let rect = place.0;
        let fits = |font: Font, lines: &[String]| {
            font.max_line_width(lines) <= rect.width
                && (lines.len() < 2 || font.line_height() * lines.len() as f64 <= rect.height + 2.0)
        };
        let mut lines = font.wrap(&name.text, rect.width);
        if !fits(font, &lines) {
            font = Font { is_bold: false, ..self.label_font(Style::Plain) };
            lines = font.wrap(&name.text, rect.width);
        }
        if !fits(font, &lines) {
            lines = vec![name.text.clone()];
            if let Some((stem, number)) = name
                .text
                .rsplit_once(' ')
                .filter(|(_, suffix)| suffix.starts_with(|first: char| first.is_ascii_digit()))
            {
                let room = (rect.width - font.width(number) - font.size * 0.4) * font.face().size()
                    / font.size;
                lines[0] = format!("{} {number}", font.face().fit(&typography::name(stem), room));
            }
        }
        self.draw_text_lines(
            font,
            if name.style == Style::Plain { "p-live" } else { color_class(name.style) },
            place,
            &lines,
        );
    }

    /// Draws a name, and below it a region if there is one and the box has room.
    pub(crate) fn draw_name_and_region(
        &mut self,
        name: &Label,
        region: &str,
        (rect, anchor): (Rect, Anchor),
    ) {
        let line = self.name_font().line_height();
        if region.is_empty() || rect.height < 2.0 * line - 1.0 {
            return self.draw_name(name, (rect, anchor));
        }
        let below = Rect { y: rect.center().y, height: line, ..rect };
        self.draw_text_lines(
            self.label_font(Style::Plain),
            color_class(Style::Network),
            (below, anchor),
            &[region.to_owned()],
        );
        self.draw_name(name, (below.shifted(0.0, -line), anchor));
    }

    pub(crate) fn is_free(&self, rect: Rect, text: &str) -> bool {
        let is_inside = self.sheet.united(rect.grown(1.0)) == self.sheet;
        is_inside
            && word_count(text) <= self.max_words.saturating_sub(self.words)
            && !self.taken.iter().any(|other| other.overlaps(&rect))
            && !self.is_crossed(rect)
    }

    /// Draws a label in a box if it fits there, wrapped if need be. True if it is drawn or empty.
    pub(crate) fn try_draw_label(&mut self, label: &Label, (rect, anchor): (Rect, Anchor)) -> bool {
        let preferred_font = self.label_font(label.style);
        label.text.is_empty()
            || [preferred_font, Font { is_bold: false, ..preferred_font }].into_iter().any(|font| {
                let lines = font.wrap(&label.text, rect.width);
                let (width, height) =
                    (font.max_line_width(&lines), font.line_height() * lines.len() as f64);
                let mut bounds = Rect::around(rect.center(), width, height - 2.0);
                match anchor {
                    Anchor::Start => bounds.x = rect.x,
                    Anchor::Middle => {}
                    Anchor::End => bounds.x = rect.right() - width,
                }
                let fits = width <= rect.width
                    && height <= rect.height + 2.5
                    && self.is_free(bounds, &label.text);
                if fits {
                    self.draw_text_lines(font, color_class(label.style), (rect, anchor), &lines);
                }
                fits
            })
    }

    /// Draws a label at the first free side of a box. A side is a direction, such as `(0.0, -1.0)` for above.
    pub(crate) fn try_label_beside(
        &mut self,
        label: &Label,
        around: Rect,
        sides: &[(f64, f64)],
    ) -> bool {
        let font = self.label_font(label.style);
        let full_width = font.width(&label.text);
        for room in [full_width, full_width * 0.65] {
            let lines = font.wrap(&label.text, room + 0.1);
            let (width, height) =
                (font.max_line_width(&lines), font.line_height() * lines.len() as f64);
            for (dx, dy) in sides {
                let center = around.center().shifted(
                    dx * (around.width + width + 8.0) / 2.0,
                    dy * (around.height + height + 3.0) / 2.0,
                );
                let mut rect = Rect::around(center, width, height);
                if *dy != 0.0 {
                    rect.x = rect.x.min(self.sheet.width - width - 3.0).max(3.0);
                }
                if width > 0.0 && self.is_free(rect.grown(-0.5), &label.text) {
                    // A moving label may pass over the edge of a card.
                    if self.layer == Layer::Labels {
                        self.draw_rect(
                            Paint::Class("p-ground"),
                            Rect::around(rect.center(), width + 5.0, height),
                            4.0,
                        );
                    }

                    self.draw_text_lines(
                        font,
                        &[color_class(label.style), " p-over"].concat(),
                        (rect, Anchor::Middle),
                        &lines,
                    );
                    return true;
                }
            }
        }
        false
    }

    fn callout_band(&self) -> Rect {
        Rect::new(6.0, 0.0, self.sheet.width - 12.0, callout_height(self.sheet.width, self.em))
    }

    /// Writes the latencies between regions at the bottom, and returns their height. A failed zone without a frame takes their place.
    pub(crate) fn draw_latencies(&mut self, drawing: &Drawing) -> f64 {
        let font = Font { size: self.em.min(14.0), is_bold: false };
        let lines = latency_lines(drawing, self.sheet.width, self.em);
        let height = self.em * 1.3 * lines.len() as f64;
        let rect =
            Rect::new(6.0, self.sheet.height - height - 2.0, self.sheet.width - 12.0, height);
        if let Some(text) = failed_zones_text(drawing) {
            let height = height.max(self.em * 1.3);
            let line = Rect { y: rect.bottom() - height, height, ..rect };
            let font = Font { is_bold: true, ..font };
            self.draw_text_lines(font, color_class(Style::Bad), (line, Anchor::Middle), &[text]);
        } else if !lines.is_empty() {
            self.draw_text_lines(font, color_class(Style::Network), (rect, Anchor::Middle), &lines);
        }
        height
    }

    /// Returns the area below the callout.
    pub(crate) fn reserve_callout_area(&mut self, callout: &Label) -> Rect {
        let band = self.callout_band();
        self.words = word_count(&callout.text);
        self.taken.extend((!callout.text.is_empty()).then(|| band.shifted(0.0, -4.0)));
        Rect::new(band.x, band.height + 2.0, band.width, self.sheet.height - band.height - 7.0)
    }

    /// The font and lines of a callout. A long text gets a smaller or lighter font, so that the figure below it never moves.
    fn fit_callout(&self, text: &str, width: f64) -> (Font, Vec<String>) {
        let mut font = self.name_font();
        font.size = (self.em * width / font.width(text).max(1.0))
            .floor()
            .clamp(self.em.max(12.0), (self.em * 1.4).floor());
        let mut lines = font.wrap(text, width);
        let mut max_lines = 2;
        for is_bold in [true, false] {
            if lines.len() > max_lines {
                font = Font { size: self.em, is_bold };
                lines = font.wrap(text, width);
                max_lines = if self.is_narrow() { 3 } else { 2 };
            }
        }
        if lines.len() > max_lines {
            lines[max_lines - 1] = lines[max_lines - 1..].concat();
            lines.truncate(max_lines);
        }
        (font, lines)
    }

    /// Draws the callout, above its subject if it has one. `margin` stays free at the right.
    pub(crate) fn draw_callout(&mut self, callout: &Label, subject: Option<Rect>, margin: f64) {
        self.layer = Layer::Callout;
        let mut band = self.callout_band();
        band.width -= margin;
        let (font, lines) = self.fit_callout(&callout.text, band.width);
        if lines.len() > 2 {
            band.height = font.line_height() * lines.len() as f64 + 1.0;
        }
        let width = font.max_line_width(&lines).min(band.width);
        let middle = subject
            .filter(|_| !self.is_vertical)
            .map_or(self.sheet.width / 2.0, |rect| rect.center().x);
        let x = (middle - width / 2.0).min(band.right() - width).max(band.x);
        let rect = Rect { x, width, ..band }.shifted(0.0, -1.0);
        self.draw_text_lines(
            font,
            if callout.style == Style::Plain { "p-live" } else { color_class(callout.style) },
            (rect, Anchor::Middle),
            &lines,
        );
        // A line leads to the subject if nothing stands between them.
        if let Some(subject) =
            subject.filter(|rect| rect.y > band.bottom() + self.em && !self.is_vertical)
        {
            let gap = Rect::new(
                middle - self.em * 4.0,
                band.bottom(),
                self.em * 8.0,
                subject.y - band.bottom() - 3.0,
            );
            if !self.taken.iter().any(|other| other.overlaps(&gap)) {
                self.draw_path(
                    Paint::Dashed(callout.style),
                    Path::polyline(&[gap.y, gap.bottom()].map(|y| Point::new(middle, y))),
                );
            }
        }
    }
}
