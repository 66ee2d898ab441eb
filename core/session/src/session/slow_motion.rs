//! Slow motion: playback slows down around cues (timeline annotations), so that an event of a few milliseconds can be watched.

use super::Outline;

/// Minimum playback speed, in simulated seconds per real second.
pub const MIN_SPEED: f64 = 0.01;

/// Maximum playback speed, in simulated seconds per real second.
pub const MAX_SPEED: f64 = 100.0;

/// Playback time of a whole run at the default speed, without slow motion, in seconds.
const RUN_SECONDS: f64 = 20.0;

/// Playback time of an event at the default speed, in seconds.
const EVENT_SECONDS: f64 = 4.0;

/// Slow motion starts this fraction of an event's duration before the event.
const LEAD_IN_RATIO: f64 = 0.15;

/// The speed factor around a cue, outside the cue's event.
const CUE_FACTOR: f64 = 0.4;

/// How long playback is slowed before and after a cue, in seconds of normal playback.
const CUE_MARGINS: (f64, f64) = (0.15, 0.6);

/// The minimum playback speed of a witness (the example that illustrates a finding), in simulated seconds per real second. Even at this speed, frames
/// are many nanoseconds apart.
const MIN_WITNESS_SPEED: f64 = 2e-5;

/// Playback brakes in stages before a rest, and speeds up likewise. Each stage divides the speed by this factor.
const BRAKING_FACTOR: f64 = 4.0;

/// Playback time of the slowest stage at the default speed, in seconds.
const BRAKING_SECONDS: f64 = 0.5;

/// The maximum number of stages, which all rests share.
const MAX_BRAKING_STAGES: usize = 4;

/// An instant at which playback holds, so that a text can be read.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct Rest {
    /// The simulated time, in seconds.
    pub at: f64,
    /// How long it holds, in seconds of real time.
    pub seconds: f64,
}

/// A time range that plays at a fraction of the chosen speed.
#[derive(Clone, Copy, PartialEq, Debug)]
struct SlowRange {
    from: f64,
    to: f64,
    speed_factor: f64,
    is_event: bool,
}

/// The playback speed factor over a run, which slows down around annotated events. Where slow-motion ranges overlap, the slowest applies.
#[derive(Clone, PartialEq, Debug, Default)]
pub struct SpeedProfile {
    cue_ranges: Vec<SlowRange>,
    /// Consecutive ranges that set the speed while a finding's example plays. They take precedence over `cue_ranges`.
    witness_ranges: Vec<SlowRange>,
    /// Nested ranges around the rests, which limit any other speed.
    braking_ranges: Vec<SlowRange>,
    /// The instants at which playback rests, each with the distance that it would cover meanwhile. Only [`Self::instants`] counts that distance.
    rests: Vec<(f64, f64)>,
}

impl SpeedProfile {
    /// The default playback speed for a run of `duration` seconds, in simulated seconds per real second.
    pub fn default_speed(duration: f64) -> f64 {
        (duration / RUN_SECONDS).clamp(MIN_SPEED, MAX_SPEED)
    }

    /// Builds the profile from a scenario's duration and timeline annotations (cues).
    pub fn of(outline: &Outline) -> Self {
        Self::new(outline.duration, &outline.cues, &outline.slow_motion)
    }

    /// Builds the playback speed profile for a run of length `duration`. All times are in seconds.
    ///
    /// Playback slows down around `cues`, the `(time, description)` timeline annotations. `events` gives the `(start, duration)` of
    /// the cues that span an interval.
    pub fn new(duration: f64, cues: &[(f64, String)], events: &[(f64, f64)]) -> Self {
        let normal_speed = Self::default_speed(duration);
        let mut ranges = Vec::new();
        for &(at, _) in cues {
            let mut to = at + CUE_MARGINS.1 * normal_speed;
            let event = events.iter().find(|event| event.0 == at && event.1 > 0.0);
            if let Some(&(_, length)) = event {
                to = at;
                ranges.push(SlowRange {
                    from: (at - LEAD_IN_RATIO * length).max(0.0),
                    to: at + length,
                    speed_factor: length / EVENT_SECONDS / normal_speed,
                    is_event: true,
                });
            }
            ranges.push(SlowRange {
                from: at - CUE_MARGINS.0 * normal_speed,
                to,
                speed_factor: CUE_FACTOR,
                is_event: false,
            });
        }
        ranges.retain(|range| range.speed_factor < 1.0);
        Self { cue_ranges: ranges, ..Self::default() }
    }

    /// Sets the speeds so that playback follows `instants`, an ascending list of `(simulated time, playback time)` pairs in seconds.
    pub(crate) fn with_keyframes(self, instants: &[(f64, f64)], duration: f64) -> Self {
        let ranges = instants.windows(2).map(|pair| {
            let (from, start) = pair[0];
            let (to, end) = pair[1];
            let speed = (to - from) / (end - start).max(0.01);
            SlowRange {
                from,
                to,
                speed_factor: speed.max(MIN_WITNESS_SPEED) / Self::default_speed(duration),
                is_event: true,
            }
        });
        Self { witness_ranges: ranges.collect(), ..self }
    }

    /// Slows down around the instants at which playback rests, which must ascend.
    pub(crate) fn with_rests(self, rests: &[Rest], duration: f64) -> Self {
        let normal_speed = Self::default_speed(duration);
        let mut braking_ranges = Vec::new();
        for &Rest { at, .. } in rests {
            let [before, after] = [at - 1e-9, at].map(|time| self.speed_segment_at(time).0);
            let slowest = before.min(after).min(1.0) / BRAKING_FACTOR;
            let factors = std::iter::successors(Some(slowest), |it| Some(it * BRAKING_FACTOR));
            let stages = factors.take(MAX_BRAKING_STAGES / rests.len());
            braking_ranges.extend(stages.filter(|factor| *factor < 1.0).map(|speed_factor| {
                let reach = BRAKING_SECONDS * speed_factor * normal_speed;
                SlowRange { from: at - reach, to: at + reach, speed_factor, is_event: false }
            }));
        }
        let rests = rests.iter().map(|rest| (rest.at, rest.seconds * normal_speed)).collect();
        Self { braking_ranges, rests, ..self }
    }

    /// The speed factor at an instant, and the next instant at which it may change.
    fn speed_segment_at(&self, at: f64) -> (f64, f64) {
        let mut factor = 1.0_f64;
        let mut end = f64::INFINITY;
        let mut cue_ranges = &self.cue_ranges[..];
        match self.witness_ranges.iter().find(|range| at < range.to) {
            Some(range) if range.from <= at => {
                factor = range.speed_factor;
                end = range.to;
                cue_ranges = &[];
            }
            Some(range) => end = range.from,
            None => {}
        }
        for range in cue_ranges.iter().chain(&self.braking_ranges) {
            if at < range.from {
                end = end.min(range.from);
            } else if at < range.to {
                factor = factor.min(range.speed_factor);
                end = end.min(range.to);
            }
        }
        (factor, end)
    }

    /// True if playback is slowed down at this instant.
    pub fn is_slow(&self, at: f64) -> bool {
        self.speed_segment_at(at).0 < 1.0
    }

    /// The inclusive `(start, end)`, in seconds, of the slow-motion range around the event playing at time `at`; `None` if there is no
    /// such event. If several overlap, returns the last.
    pub fn event(&self, at: f64) -> Option<(f64, f64)> {
        let is_current_event =
            |range: &&SlowRange| range.is_event && range.from <= at && at <= range.to;
        let range = self.cue_ranges.iter().rfind(is_current_event)?;
        Some((range.from, range.to))
    }

    /// Advances the playback position `at` by `distance` simulated seconds, scaled down within slow-motion ranges. Returns the new position.
    pub fn advance(&self, mut at: f64, mut distance: f64) -> f64 {
        loop {
            let (factor, end) = self.speed_segment_at(at);
            let distance_to_end = (end - at) / factor;
            if distance_to_end >= distance || !distance_to_end.is_finite() {
                return at + distance * factor;
            }
            distance -= distance_to_end;
            at = end;
        }
    }

    /// Returns `count` animation frame times between `from` and `to`, in seconds. They are closer together in slow-motion ranges, and equal during a rest.
    pub fn instants(&self, (from, to): (f64, f64), count: usize) -> Vec<f64> {
        let rests = self.rests.iter().filter(|(at, _)| (from..=to).contains(at));
        let resting: f64 = rests.clone().map(|(_, distance)| distance).sum();
        let step = (self.distance(from, to) + resting) / (count.max(2) - 1) as f64;
        let instant = |index| {
            let (mut start, mut distance) = (from, step * index as f64);
            for &(at, rest_distance) in rests.clone() {
                let lead_in = self.distance(start, at);
                if distance < lead_in {
                    break;
                }
                (start, distance) = (at, (distance - lead_in - rest_distance).max(0.0));
            }
            self.advance(start, distance).min(to)
        };
        (0..count).map(instant).collect()
    }

    /// The `distance` that [`Self::advance`] needs to move the playback position from `from` to `to`, in seconds.
    pub fn distance(&self, mut from: f64, to: f64) -> f64 {
        let mut distance = 0.0;
        while from < to {
            let (factor, end) = self.speed_segment_at(from);
            distance += (end.min(to) - from) / factor;
            from = end;
        }
        distance
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn profile(duration: f64, at: f64, length: Option<f64>) -> SpeedProfile {
        let events: Vec<_> = length.map(|length| (at, length)).into_iter().collect();
        SpeedProfile::new(duration, &[(at, String::new())], &events)
    }

    #[test]
    fn an_event_takes_four_seconds_at_the_default_speed() {
        for length in [0.000_2, 0.005, 1.0] {
            let profile = profile(30.0, 5.0, Some(length));
            let seconds = profile.distance(5.0, 5.0 + length) / SpeedProfile::default_speed(30.0);
            assert!((seconds - 4.0).abs() < 1e-6, "{length}: {seconds}");
        }
    }

    #[test]
    fn an_animation_brakes_and_rests_for_two_seconds() {
        let profile = SpeedProfile::default().with_rests(&[Rest { at: 5.0, seconds: 2.0 }], 20.0);
        assert!((profile.distance(4.9, 5.0) - 0.4).abs() < 1e-9 && !profile.is_slow(4.8));
        // The range takes 4.75 s, so these frames are 50 ms apart.
        let instants = profile.instants((4.0, 6.0), 96);
        assert_eq!(instants.iter().filter(|at| (**at - 5.0).abs() < 1e-9).count(), 40);
        assert!(instants.is_sorted() && (instants[95] - 6.0).abs() < 1e-9);
    }

    #[test]
    fn a_large_step_stops_inside_an_event() {
        let profile = profile(20.0, 5.0, Some(0.005));
        let position = profile.advance(4.0, 3.0);
        assert!(position > 5.0 && position < 5.005, "{position}");
        assert!((profile.distance(4.0, position) - 3.0).abs() < 1e-6);
        assert!(profile.event(position).is_some() && profile.event(4.9995).is_some());
        assert_eq!(profile.event(5.006), None);
    }

    #[test]
    fn a_plain_cue_slows_moderately_and_a_long_event_is_not_sped_up() {
        let cue_only = profile(20.0, 5.0, None);
        assert!((cue_only.distance(5.0, 5.4) - 1.0).abs() < 1e-9);
        assert!(cue_only.is_slow(5.0) && !cue_only.is_slow(6.0) && cue_only.event(5.0).is_none());
        assert!((profile(20.0, 5.0, Some(10.0)).distance(5.0, 15.0) - 10.0).abs() < 1e-9);
        assert!((profile(20.0, 5.0, Some(0.0)).distance(5.0, 5.4) - 1.0).abs() < 1e-9);
    }
}
