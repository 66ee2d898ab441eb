//! The stretched clock of figures.
//!
//! A request lasts milliseconds, and playback takes 20 s for a whole run. So figures measure time in *beats*: a beat is the simulated
//! time that plays in one second at the default speed. A figure that shows examples divides the run into *slots* of about four
//! beats, and replays one example in each.

use netsplit_base::sort;
use netsplit_base::time::{Instant, Span};
use netsplit_base::unit::Unit;
use netsplit_engine::plan::Plan;

/// An example is drawn in this part of its slot, and then stays.
const DRAWING: f64 = 0.65;

pub(super) fn beat(plan: &Plan) -> Span {
    Span((plan.duration.0 / 20).max(1))
}

/// The slots of a run. A fault starts a new one, so an example does not appear before its cause.
#[derive(Debug)]
pub(super) struct Schedule(Vec<Instant>);

impl Schedule {
    pub(super) fn of(plan: &Plan) -> Self {
        let (beat, end) = (beat(plan), Instant::ZERO + plan.duration);
        let faults = plan.faults.iter().filter(|fault| fault.does_something());
        let mut starts: Vec<_> = faults.map(|fault| fault.from).collect();
        starts.retain(|start| *start + beat * 2 < end);
        starts.push(end);
        sort::ascending(&mut starts);
        let mut bounds = vec![Instant::ZERO];
        for start in starts {
            let last = bounds[bounds.len() - 1];
            let length = (start - last).0;
            if length >= 2 * beat.0 || start == end {
                let parts = ((length + 2 * beat.0) / (4 * beat.0)).max(1);
                bounds.extend((1..parts).map(|part| last + Span(length / parts * part)));
                bounds.push(start);
            }
        }
        Self(bounds)
    }

    pub(super) fn len(&self) -> usize {
        self.0.len() - 1
    }

    pub(super) fn slot(&self, at: Instant) -> usize {
        self.0[1..self.len()].partition_point(|start| *start <= at)
    }

    pub(super) fn range(&self, slot: usize) -> (Instant, Instant) {
        (self.0[slot], self.0[slot + 1])
    }

    /// An instant at which the example of a slot is complete.
    pub(super) fn complete(&self, slot: usize) -> Instant {
        let (from, to) = self.range(slot);
        from + (to - from).scaled(0.8)
    }

    /// How much of its example a figure has drawn; more than 1 while the example stays.
    pub(super) fn progress(&self, at: Instant) -> f64 {
        let (from, to) = self.range(self.slot(at));
        super::consensus::fraction(from, to, at) / DRAWING
    }
}

/// Puts the best candidate of a slot into `best`, which has a score for each.
pub(super) fn offer<T>(best: &mut Option<(u64, T)>, score: u64, candidate: T) {
    if best.as_ref().is_none_or(|old| old.0 < score) {
        *best = Some((score, candidate));
    }
}

/// The example of a slot, or else the latest one before it.
pub(super) fn latest<T>(best: &[Option<(u64, T)>], slot: usize) -> Option<&T> {
    best[..=slot].iter().flatten().next_back().map(|own| &own.1)
}

/// A time axis on which the distance between two events grows with the logarithm of the time between them.
pub(super) struct Axis(Vec<(Instant, f64)>);

impl Axis {
    /// The events fill the axis, except for these margins before the first and after the last.
    pub(super) fn new(mut times: Vec<Instant>, (before, after): (f64, f64)) -> Self {
        sort::ascending(&mut times);
        times.dedup();
        let (mut events, mut x) = (Vec::new(), 0.0);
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

    pub(super) fn x(&self, at: Instant) -> f64 {
        let next = self.0.partition_point(|(time, _)| *time <= at);
        match (self.0[..next].last(), self.0.get(next)) {
            (Some(&(from, x)), Some(&(to, end))) => {
                x + (end - x) * super::consensus::fraction(from, to, at)
            }
            (Some(&(last, x)), None) if last == at => x,
            (Some(_), None) => 1.0,
            (None, _) => 0.0,
        }
    }

    /// The time of the first event, and the time from there to the last.
    pub(super) fn ticks(&self) -> Vec<(f64, String)> {
        let Some((first, last)) = self.0.first().zip(self.0.last()) else {
            return Vec::new();
        };
        let length = Unit::Seconds.print((last.0 - first.0).as_secs());
        vec![
            (first.1, format!("{:.2} s", first.0.as_secs())),
            (last.1, format!("+{length}")),
        ]
    }
}

/// Round times on a linear axis, in seconds. With `is_relative`, all but the first count from the start.
pub(super) fn ticks(from: f64, length: f64, is_relative: bool) -> Vec<(f64, String)> {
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
