//! The pictures of a drag: one slider sweeps its range, and each value is a run of every side.

use netsplit_base::params::{Issue, Issues, Kind};
use netsplit_labs::link::Link;
use netsplit_replay::figures::architecture::highlight::Highlight;
use netsplit_scenario::editing::change;
use netsplit_scenario::scenario::{ControlState, Widget};
use netsplit_session::message_fault::opening::retimed_link;
use netsplit_session::screen::Callout;
use netsplit_session::session::scale::Scale;

use super::band::{Band, Font, Line};
use super::compose::Composition;
use super::panel::Panel;
use super::picture::{Framing, control_value};
use super::{Runner, Stage};
use crate::geometry::{Point, Rect};
use crate::scene::{Anchor, Element};

/// A slider at one of its positions.
pub(super) struct Track<'a> {
    control: &'a ControlState,
    kind: Kind,
    scale: &'a Scale,
    value: f64,
}

impl Track<'_> {
    pub(super) const HEIGHT: f64 = 62.0;

    /// Adds the slider at the bottom of a band.
    pub(super) fn draw(&self, band: &mut Band, left: f64, width: f64) {
        let corner = Point::new(left, band.height);
        let text = |value| control_value(self.control, &self.kind.print(value));
        let label = Line::of(Font::plain(14.0), &self.control.label).and(Font::plain(14.0), " ");
        band.text(
            corner.shifted(0.0, 17.0),
            Anchor::Start,
            &label.and(Font::bold(18.0).colored("f-text-accent"), &text(self.value)),
        );
        let filled = width * f64::from(self.scale.position(self.value))
            / f64::from(self.scale.last().max(1));
        for (class, length) in [("p-state", width), ("f-accent", filled)] {
            band.shape(&Element::rect(class, Rect::new(left, corner.y + 32.0, length, 4.0), 2.0));
        }
        band.shape(&Element::circle("f-accent", corner.shifted(filled, 34.0), 8.0));
        for (x, anchor, position) in
            [(0.0, Anchor::Start, 0), (width, Anchor::End, self.scale.last())]
        {
            band.text(
                corner.shifted(x, 58.0),
                anchor,
                &Line::of(Font::soft(12.0), &text(self.scale.value(position))),
            );
        }
        band.height += Self::HEIGHT;
    }
}

/// The pictures of a drag, which all have one size.
pub struct Drag {
    /// One picture for each value, from the lowest.
    pub pictures: Vec<Composition>,
    /// The index of the screen's own value.
    pub start: usize,
    /// The values that are invalid for the design, or whose runs reach a limit.
    pub skipped: Vec<String>,
}

impl Stage {
    /// Sweeps a slider. As during a drag on the page, the figure keeps its example, and there is no statement.
    ///
    /// # Errors
    /// If the control is no slider, or fewer than two of its values have a result.
    pub fn drag(
        mut self,
        control: &ControlState,
        framing: Framing<'_>,
        runner: Runner<'_>,
    ) -> Result<Drag, Issues> {
        let refusal =
            || Issue::whole(format!("{} has no range of values with results", control.label));
        let Widget::Slider { kind, min, max, magnitude, logarithmic, step } = control.editor else {
            return Err(refusal().into());
        };
        let scale = Scale::new(kind, (min, max), logarithmic, step);
        let stops = scale.coarse(magnitude.as_slice());
        let others: Vec<_> =
            framing.controls.iter().filter(|other| other.name != control.name).cloned().collect();
        let framing = Framing { controls: &others, ..framing };
        let times = self.still();
        // These describe the screen's own value.
        self.linked.earlier = None;
        self.linked.screen.operation = None;
        self.linked.screen.callout = Callout::All;
        self.linked.profiles.fill(None);
        let originals = std::mem::take(&mut self.panels);
        let mut drag = Drag { pictures: Vec::new(), start: 0, skipped: Vec::new() };
        for value in (0..=stops.last()).map(|position| stops.value(position)) {
            let setting = [(control.name.clone(), kind.print(value))];
            let panels: Result<_, _> =
                originals.iter().map(|panel| moved(panel, &setting, runner)).collect();
            let picture = panels.ok().and_then(|panels| {
                self.panels = panels;
                self.picture_with(
                    framing,
                    &times,
                    Some(&Track { control, kind, scale: &scale, value }),
                )
                .ok()
            });
            let Some(picture) = picture else {
                drag.skipped.push(kind.print(value));
                continue;
            };
            if magnitude.is_some_and(|shown| value <= shown) {
                drag.start = drag.pictures.len();
            }
            drag.pictures.push(picture);
        }
        let mut largest = drag.pictures.get(1).ok_or_else(refusal)?.clone();
        drag.pictures.iter().for_each(|picture| largest.make_room_for(picture));
        drag.pictures.iter_mut().for_each(|picture| picture.make_room_for(&largest));
        Ok(drag)
    }
}

fn moved(panel: &Panel, setting: &[(String, String)], runner: Runner<'_>) -> Result<Panel, Issues> {
    let mut document = panel.document.clone();
    change(&mut document, setting)?;
    // A fault on one message stays with that message.
    let link = retimed_link(Link { seed: panel.seed, ..Link::to(document) }, "");
    let run = runner(&link)?;
    Ok(Panel {
        name: panel.name.clone(),
        document: link.document,
        seed: link.seed,
        run,
        highlight: Highlight::default(),
    })
}
