//! Looks up the settings that are in effect at an instant.

use netsplit_base::time::Instant;

use super::{Change, Plan, Settings};

/// The versions of a plan's settings over time, for repeated lookups.
#[derive(Debug)]
pub struct Timetable<'a> {
    plan: &'a Plan,
    /// The settings changes, as `(start time, index into the plan's settings)`, in time order.
    changes: Vec<(Instant, u32)>,
}

impl<'a> Timetable<'a> {
    /// Indexes the settings changes of a plan by time.
    pub fn new(plan: &'a Plan) -> Self {
        let changes = plan.changes.iter().filter_map(|(at, change)| match change {
            Change::Settings(_, index) => Some((*at, *index)),
            Change::Begin(_) | Change::End(_) => None,
        });
        Self { plan, changes: changes.collect() }
    }

    /// The settings in effect at an instant.
    #[inline]
    pub fn at(&self, at: Instant) -> &'a Settings {
        let applied_count = self.changes.partition_point(|(start, _)| *start <= at);
        let version = applied_count.checked_sub(1).map_or(0, |last| self.changes[last].1);
        &self.plan.settings[version as usize]
    }
}

/// The settings in effect at an instant.
pub fn settings_at(plan: &Plan, at: Instant) -> &Settings {
    Timetable::new(plan).at(at)
}
