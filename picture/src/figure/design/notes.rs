//! The lines below a design: its numbered notes, its failed zones and the latencies between its regions.

use netsplit_replay::figures::drawing::{Drawing, Label, Style};

use crate::figure::canvas::Canvas;
use crate::figure::text::{color_class, failed_zones_text};
use crate::geometry::Rect;
use crate::layout::design::DesignPlan;
use crate::scene::Anchor;

/// The longest line, in ems.
const MAX_LINE: f64 = 46.0;

#[derive(Default)]
pub(super) struct Notes(Vec<Label>);

impl Notes {
    /// Adds a note about a part, and returns its marker, such as `[1]`.
    pub(super) fn add(&mut self, style: Style, part: &str, text: &str) -> String {
        let marker = format!("[{}]", self.0.len() + 1);
        self.0.push(Label { style, text: format!("{marker} {part}: {text}") });
        marker
    }

    /// Writes the lines, and lengthens the sheet if they need it.
    pub(super) fn draw(self, canvas: &mut Canvas, drawing: &Drawing, plan: &DesignPlan) {
        let font = plan.density.font();
        let room = canvas.sheet.width - 12.0;
        let latencies = plan.latency_lines(drawing, canvas.sheet.width).into_iter();
        let mut blocks: Vec<_> = latencies.map(|line| (Style::Network, vec![line])).collect();
        let failure = failed_zones_text(drawing).map(|text| Label { style: Style::Bad, text });
        for note in failure.into_iter().chain(self.0) {
            // A note may be longer than the text that `Font::wrap` accepts.
            let mut lines: Vec<String> = Vec::new();
            // A number stays with its unit.
            let mut previous = ' ';
            let is_break = |letter| {
                !std::mem::replace(&mut previous, letter).is_ascii_digit() && letter == ' '
            };
            for word in note.text.split_inclusive(is_break) {
                match lines.last_mut() {
                    Some(line)
                        if font.width(&[line, word].concat()) <= room.min(MAX_LINE * font.size) =>
                    {
                        line.push_str(word);
                    }
                    _ => lines.push(word.to_owned()),
                }
            }
            blocks.push((note.style, lines));
        }
        let width = blocks
            .iter()
            .map(|(_, lines)| font.max_line_width(lines))
            .fold(0.0, f64::max)
            .min(room);
        let mut y = canvas.taken.iter().map(Rect::bottom).fold(plan.bottom, f64::max);
        for (style, lines) in blocks {
            let rect = Rect::new(
                (canvas.sheet.width - width) / 2.0,
                y + 4.0,
                width,
                font.line_height() * lines.len() as f64,
            );
            canvas.draw_text_lines(font, color_class(style), (rect, Anchor::Start), &lines);
            y = rect.bottom();
        }
        canvas.sheet.height = canvas.sheet.height.max((y + 2.0).ceil());
    }
}
