//! The curves of the slider in use, one for each side of a race.

use netsplit_session::session::curves::Curve;

use super::SideId;
use crate::ui::shared::Shared;

#[derive(Clone, PartialEq, Debug, Default)]
pub(crate) struct SideCurves {
    control: String,
    curves: Vec<(SideId, Shared<Curve>)>,
    /// The number of changes to the settings. Points carry the version that they start from.
    version: u32,
    /// The first version since which only `control` has moved.
    valid_since: u32,
}

impl SideCurves {
    /// Drops the curves after a change, unless only their own control has `moved`.
    pub(super) fn outdate(&mut self, moved: Option<&str>) {
        self.version += 1;
        if moved != Some(&self.control) {
            self.restart(moved.unwrap_or_default());
        }
    }

    fn restart(&mut self, control: &str) {
        control.clone_into(&mut self.control);
        self.curves.clear();
        self.valid_since = self.version;
    }

    pub(super) fn add(&mut self, side: SideId, version: u32, new: Curve) {
        if new.control != self.control {
            self.restart(&new.control);
        }
        match self.curves.iter_mut().find(|(id, _)| *id == side) {
            _ if version < self.valid_since => {}
            Some((_, curve)) => curve.change().points.extend(new.points),
            None => self.curves.push((side, Shared::new(new))),
        }
    }

    pub(crate) fn version(&self) -> u32 {
        self.version
    }

    pub(crate) fn of(&self, side: SideId, control: &str) -> Option<&Curve> {
        let entry = self.curves.iter().find(|(id, _)| *id == side && self.control == control);
        entry.map(|(_, curve)| &**curve)
    }
}
