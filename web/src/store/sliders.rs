//! The slider in use, and the curves behind the sliders of the calm view.

use netsplit_base::params::Kind;
use netsplit_session::internal::{Curve, Point, Scale};

use crate::ui::shared::Shared;

#[derive(Clone, PartialEq, Debug, Default)]
pub(crate) struct Sliders {
    /// The slider that is hovered, focused or dragged.
    pub active: Option<Shared<ActiveSlider>>,
    /// The curves of the current settings.
    pub curves: Shared<Vec<Curve>>,
    /// The curves before the last gesture.
    pub ghosts: Shared<Vec<Curve>>,
    /// The first run with the current settings.
    since: u32,
    /// The control that changed last, and the first run whose other settings are the current ones.
    moved: Option<(String, u32)>,
}

impl Sliders {
    /// Sliders without curves. They ignore the points of runs before `first`.
    pub(crate) fn starting_at(first: u32) -> Self {
        Self {
            since: first,
            ..Self::default()
        }
    }

    /// Drops the curves that a change has outdated. Only that of the `moved` control remains true.
    pub(crate) fn outdate(&mut self, run: u32, moved: Option<&str>, is_new_gesture: bool) {
        let is_moved = |curve: &Curve| Some(curve.control.as_str()) == moved;
        let (kept, others): (Vec<_>, Vec<_>) = self.curves.iter().cloned().partition(is_moved);
        if is_new_gesture {
            self.ghosts = Shared::new(others);
        }
        if kept.len() != self.curves.len() {
            self.curves = Shared::new(kept);
        }
        self.moved = moved.map(|name| (name.to_owned(), self.valid_since(name)));
        self.since = run;
    }

    fn valid_since(&self, control: &str) -> u32 {
        let moved = self.moved.as_ref().filter(|(name, _)| name == control);
        moved.map_or(self.since, |(_, since)| *since)
    }

    /// The control that changed last, if nothing else changed with it.
    pub(crate) fn moved(&self) -> Option<&str> {
        self.moved.as_ref().map(|(name, _)| name.as_str())
    }

    pub(crate) fn point(&self, control: &str, text: &str) -> Option<&Point> {
        self.curves
            .iter()
            .find(|curve| curve.control == control)?
            .at(text)
    }

    /// Adds the points that were computed from the settings of `run`, unless those are outdated.
    pub(crate) fn add(&mut self, run: u32, mut new: Curve) {
        let control = new.control.clone();
        let is_known = |(text, point): &(String, Point)| {
            self.point(&control, text)
                .is_some_and(|known| known.metrics.len() >= point.metrics.len())
        };
        new.points.retain(|point| !is_known(point));
        if new.points.is_empty() || run < self.valid_since(&new.control) {
            return;
        }
        let curves = self.curves.change();
        match curves.iter_mut().find(|curve| curve.control == new.control) {
            Some(curve) => {
                curve.points.retain(|(text, _)| new.at(text).is_none());
                curve.points.extend(new.points);
            }
            None => curves.push(new),
        }
    }
}

/// A slider that is likely to move next.
#[derive(Clone, PartialEq, Debug)]
pub struct ActiveSlider {
    /// Name of its control.
    pub name: String,
    /// Kind of its values.
    pub kind: Kind,
    /// Its positions.
    pub scale: Scale,
    /// Its current position.
    pub position: u32,
    /// Its last move, in positions; 0 if it has not moved.
    pub last_move: i64,
}
