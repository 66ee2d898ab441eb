//! Draws the mechanism figures. Each is laid out for the size that it is given, and its text grows with that size.
//!
//! Every family describes itself in one visual language: cards, wires and tokens (`flow`, `cluster`), or lanes on a time axis (`lanes`).

mod beats;
pub(crate) mod canvas;
pub(crate) mod card;
pub(crate) mod cells;
mod clearance;
mod cluster;
pub(crate) mod design;
mod flow;
mod gate;
mod keys;
mod lanes;
mod logs;
mod markers;
mod places;
pub(crate) mod replicas;
pub(crate) mod rows;
pub(crate) mod symbols;
mod tags;
pub(crate) mod targets;
pub(crate) mod text;
pub(crate) mod wires;

use netsplit_replay::figures::drawing::Style;
use netsplit_replay::figures::{Detail, Figure, drawing};

use crate::diagram::Drawn;
use crate::geometry::Rect;
use crate::layout::Sheet;
use crate::scene::Scene;
use canvas::{Canvas, font_size};
pub(crate) use flow::{Painting, paint_cards};

/// The smallest width and height, in pixels, for which figures are laid out.
pub const SMALLEST: (f64, f64) = (320.0, 220.0);

/// Width beside the callout that the page uses for stepping to other requests.
const STEPPER_WIDTH: f64 = 130.0;

/// The least height of a transaction's lane, and the height of the callout and axis around the lanes, in ems.
const TRANSACTION_LANE: f64 = 1.8;
const TRANSACTION_MARGIN: f64 = 6.0;

/// Draws a figure into a box of this size, or of [`SMALLEST`] if that is larger. The figure of a system that does not fit legibly is larger.
pub fn draw(figure: &Figure, width: f64, height: f64) -> Scene {
    draw_on(figure, &Sheet::fixed((width, height), &[]), false).0
}

/// Like [`draw`], but adds a button over each process and connection. Each button's `data-part` attribute names its target, such as
/// `db/2` or `db/1->db/2`. The button over a message has a `data-message` attribute instead.
pub fn draw_interactive(figure: &Figure, width: f64, height: f64) -> Scene {
    draw_on(figure, &Sheet::fixed((width, height), &[]), true).0
}

/// Draws a figure on a sheet, with buttons if `is_interactive`.
pub fn draw_figure(figure: &Figure, sheet: &Sheet, is_interactive: bool) -> Drawn {
    let (scene, subject) = draw_on(figure, sheet, is_interactive);
    Drawn { scene, nodes: Vec::new(), subject }
}

/// Draws a figure on a sheet. Also returns the box of the card that its callout is about.
pub(crate) fn draw_on(
    figure: &Figure,
    sheet: &Sheet,
    is_interactive: bool,
) -> (Scene, Option<Rect>) {
    let still = without_traffic(figure, is_interactive);
    let drawing = still.as_ref().unwrap_or(drawing::of(figure));
    let heights = (sheet.heights.0.max(SMALLEST.1), sheet.heights.1.max(SMALLEST.1));
    let sheet = Sheet { width: sheet.width.max(SMALLEST.0), heights, ..sheet.clone() };
    let title = &figure.name.title;
    let description = &figure.description;
    let mut label = format!("{title}. {description}");
    let mut margin = 0.0;
    let mut ring = None;
    let mut height = heights.0;
    match &figure.detail {
        Detail::Request(trace) => {
            let headline = &trace.caption.headline;
            let reason = &trace.caption.reason;
            (label, margin) =
                (format!("{title}. {headline}. {reason} {description}"), STEPPER_WIDTH);
        }
        // A saga without one of its steps would mislead, so the figure grows instead.
        Detail::Transaction => {
            let ems = TRANSACTION_MARGIN + TRANSACTION_LANE * drawing.lanes.len() as f64;
            height = height.max((ems * font_size(sheet.width, heights.0)).round());
        }
        Detail::Ring(state) => ring = Some(&**state),
        Detail::None => {}
    }
    let (mut canvas, subject) = if drawing.cells.is_empty() {
        let mut canvas = Canvas::new(sheet.width, height, font_size(sheet.width, heights.0));
        let area = canvas.reserve_callout_area(&drawing.callout);
        let area = Rect { height: area.height - canvas.draw_latencies(drawing), ..area };
        let draw = if drawing.is_cluster { cluster::draw } else { lanes::draw };
        draw(&mut canvas, drawing, area);
        (canvas, None)
    } else {
        let Painting { canvas, subject, .. } = paint_cards(drawing, ring, &sheet);
        (canvas, subject)
    };
    canvas.draw_callout(&drawing.callout, subject, margin);
    let (mut scene, targets) = canvas.finish(label);
    if is_interactive {
        scene.interactive = true;
        scene.elements = targets.stack_layers(scene.elements);
    }
    (scene, subject)
}

/// The drawing of a paused design; `None` for any other. Its messages stay only while the reader steps through them.
fn without_traffic(figure: &Figure, is_interactive: bool) -> Option<drawing::Drawing> {
    let drawing = drawing::of(figure);
    let mut still = drawing.design?.is_still.then(|| drawing.clone())?;
    let is_stepping = drawing.current_message(figure.at).is_some();
    still.tokens.retain(|token| is_interactive && is_stepping && token.message.is_some());
    Some(still)
}

/// The names in a figure that have a colour, each with its CSS class, such as `("App 2", "f-text-bad")`. Longer names come first.
pub fn colored_names(figure: &Figure) -> Vec<(String, &'static str)> {
    let drawing = drawing::of(figure);
    let replicas = drawing.cards.iter().flat_map(|card| &card.design.replicas);
    let replicas =
        replicas.map(|replica| drawing::Label { text: replica.name.clone(), ..replica.state });
    // The card of a design keeps its name in ink unless it is down.
    let cards = drawing.cards.iter().filter(|card| drawing.design.is_none() || card.is_down);
    let cards = cards.map(|card| card.name.clone()).chain(replicas);
    let names = cards.chain(drawing.lanes.iter().map(|lane| lane.name.clone()));
    let colored = names.filter(|name| name.style != Style::Plain && !name.text.is_empty());
    let mut classes: Vec<_> =
        colored.map(|name| (name.text, text::color_class(name.style))).collect();
    netsplit_base::sort::by_key(&mut classes, |(name, _)| !name.len());
    classes
}
