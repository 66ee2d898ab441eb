//! The time axis of a figure with lanes.

use netsplit_base::sort;
use netsplit_base::time::{Instant, Span};
use netsplit_base::unit::Unit;
use serde::{Deserialize, Serialize};

use super::consensus::time_fraction;
use super::cursor::{Cursor, Focus};
use super::drawing::Drawing;
use super::episode::Episode;
use super::time_map::TimeMap;

/// Seconds of playback in which the cursor crosses an axis.
const CROSSING_SECONDS: f64 = 4.0;

/// The cursor's position at the end of an episode. While the position exceeds 1, the finished picture stays on screen.
const END_POSITION: f64 = 1.6;

/// The part of its axis that the shortest operation fills, and the duration in seconds at which an operation fills half of the rest.
const MIN_FILL: f64 = 0.62;
const HALF_FILL_SECONDS: f64 = 0.1;

/// A time axis on which the distance between two events grows with the logarithm of the time between them.
#[derive(Clone, PartialEq, Debug, Default, Serialize, Deserialize)]
pub struct Axis(Vec<(Instant, f64)>);

impl Axis {
    /// The events fill the axis, except for these margins before the first and after the last.
    pub(super) fn new(mut times: Vec<Instant>, (before, after): (f64, f64)) -> Self {
        sort::ascending(&mut times);
        times.dedup();
        let mut events = Vec::new();
        let mut x = 0.0;
        for (index, time) in times.iter().enumerate() {
            let gap = *time - times[index.saturating_sub(1)];
            x += f64::from(index > 0) * 0.5 + libm::log1p(gap.as_millis()).min(3.5);
            events.push((*time, x));
        }
        for event in &mut events {
            event.1 = before + event.1 / x.max(1e-9) * (1.0 - before - after);
        }
        Self(events)
    }

    /// Leaves an operation room to grow. A slower one fills more of the axis.
    pub(super) fn with_room(mut self) -> Self {
        if let [(start, left), .., (end, _)] = self.0[..] {
            let length = ((end - start).as_secs() / HALF_FILL_SECONDS).sqrt();
            let fill = MIN_FILL + (1.0 - MIN_FILL) * length / (1.0 + length);
            for (_, x) in &mut self.0 {
                *x = left + (*x - left) * fill;
            }
        }
        self
    }

    /// The map of an operation that ends at `end`, or else with the last event.
    pub(super) fn time_map(&self, end: Instant) -> Option<TimeMap> {
        let start = self.0.first()?.0;
        let knots = self.0.iter().map(|&(at, x)| ((at - start).as_secs(), x));
        TimeMap::new(knots.collect(), end.min(self.0.last()?.0).since(start).as_secs())
    }

    /// Like [`Self::x_at`], but places an instant after the last event within the margin.
    pub(super) fn late_x_at(&self, at: Instant) -> f64 {
        self.time_map(at).map_or(1.0, |map| map.position(at.since(self.0[0].0).as_secs()))
    }

    pub(super) fn x_at(&self, at: Instant) -> f64 {
        let next = self.0.partition_point(|(time, _)| *time <= at);
        match (self.0[..next].last(), self.0.get(next)) {
            (Some(&(from, x)), Some(&(to, end))) => x + (end - x) * time_fraction(from, to, at),
            (Some(&(last, x)), None) if last == at => x,
            (Some(_), None) => 1.0,
            (None, _) => 0.0,
        }
    }

    /// The positions of a time range, which starts at the last event at the latest; `None` for a drawing without an axis.
    pub(super) fn positions(&self, [from, to]: [Instant; 2]) -> Option<[f64; 2]> {
        Some([self.x_at(from.min(self.0.last()?.0)), self.x_at(to)])
    }

    /// The simulated seconds that the whole width would hold; `None` unless the axis is linear.
    pub(super) fn linear_length(&self) -> Option<f64> {
        let [(start, left), (end, right)] = self.0[..] else { return None };
        Some((end - start).as_secs() / (right - left))
    }

    pub(super) fn map_positions(&mut self, map: &dyn Fn(f64) -> f64) {
        for (_, position) in &mut self.0 {
            *position = map(*position);
        }
    }

    /// The events, and an instant just before and after them in which the cursor crosses the margins.
    fn padded_events(&self) -> Vec<(Instant, f64)> {
        let Some((first, last)) = self.0.first().zip(self.0.last()) else {
            return Vec::new();
        };
        let margin = (last.0 - first.0).scaled(0.02).max(Span(100_000));
        let start = Instant(first.0.0.saturating_sub(margin.0));
        [&[(start, 0.0)], &self.0[..], &[(last.0 + margin, END_POSITION)]].concat()
    }

    /// The position of the cursor.
    pub(super) fn cursor_x(&self, at: Instant) -> f64 {
        let padded = Self(self.padded_events());
        padded.x_at(padded.0.last().map_or(at, |last| at.min(last.0)))
    }

    /// Adds the cursor to a drawing. If the cursor is off the axis, the callout states the time that is drawn.
    pub(super) fn place_cursor(&self, cursor: &Cursor<'_>, drawing: &mut Drawing) {
        (drawing.now, drawing.axis) = (self.cursor_x(cursor.at), self.clone());
        let is_off_axis = cursor.focus.is_none() && !shows_cursor(drawing);
        if let Some((first, _)) = self.0.first().filter(|_| is_off_axis) {
            drawing.callout.text =
                format!("{} (at {:.2} s)", drawing.callout.text, first.as_secs());
        }
    }

    /// The cursor crosses the axis at a constant speed on screen.
    pub(super) fn episode(&self, focus: Focus) -> Option<Episode> {
        let mut pace = self.padded_events();
        for (_, position) in &mut pace {
            *position *= CROSSING_SECONDS;
        }
        let [.., (last, _), (end, _)] = pace[..] else {
            return None;
        };
        Some(Episode {
            pace,
            is_excerpt: true,
            ..Episode::at(focus, last + (end - last).scaled(0.5))
        })
    }

    /// The time of the first event, and the time from there to the last.
    pub(super) fn ticks(&self) -> Vec<(f64, String)> {
        self.ticks_until(Instant::NEVER)
    }

    /// Like [`Self::ticks`], for an operation that ends at `end`, perhaps before the last event.
    pub(super) fn ticks_until(&self, end: Instant) -> Vec<(f64, String)> {
        let Some((first, last)) = self.0.first().zip(self.0.last()) else {
            return Vec::new();
        };
        let end = end.min(last.0);
        let length = Unit::Seconds.print((end - first.0).as_secs());
        vec![
            (first.1, format!("{:.2} s", first.0.as_secs())),
            (self.x_at(end), format!("+{length}")),
        ]
    }
}

/// True unless the lanes show a time range that lies before or after the cursor.
pub(super) fn shows_cursor(drawing: &Drawing) -> bool {
    drawing.now > 0.0 && drawing.now < END_POSITION
}

/// Round times on a linear axis, in seconds. With `is_relative`, all but the first count from the start.
pub(super) fn linear_ticks(from: f64, length: f64, is_relative: bool) -> Vec<(f64, String)> {
    let mut step = 1e-6;
    for factor in [2.0, 2.5, 2.0].into_iter().cycle().take(48) {
        if step * 6.0 < length {
            step *= factor;
        }
    }
    let origin = if is_relative { 0.0 } else { from };
    let times = (0..8).map(|index| ((origin / step).ceil() + f64::from(index)) * step);
    let tick = |time: f64| {
        let text = match (is_relative, step) {
            (true, _) if time == 0.0 => format!("{from:.2} s"),
            (true, _) => format!("+{}", Span::from_secs(time)),
            (false, 1.0..) => format!("{time:.0} s"),
            (false, _) => format!("{} s", (time * 1e6).round() / 1e6),
        };
        ((time - origin) / length, text)
    };
    times.map(tick).filter(|tick| tick.0 <= 1.0).collect()
}
