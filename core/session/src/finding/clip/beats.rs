//! The loop of a text with beats. Each beat plays for a few seconds, however long it lasts in the run.

use netsplit_base::time::Span;
use netsplit_replay::figures::beats::Beat;
use netsplit_scenario::scenario::beat::WrittenBeat;
use netsplit_scenario::scenario::lesson::Lesson;

use super::{Clip, ClipTiming, EXACT_SLOWDOWN};

/// The least seconds of playback for the time range of a beat. A long range gets up to twice as many.
const BEAT_SECONDS: f64 = 1.5;

/// Likewise for a time range that no beat describes.
const GAP_SECONDS: f64 = 0.5;

impl Clip {
    /// True within a beat that plays slowly enough to show every message.
    pub(super) fn is_in_slow_beat(&self, at: f64) -> bool {
        let is_slow = |beat: &&Beat| beat.at - beat.from < BEAT_SECONDS / EXACT_SLOWDOWN;
        let mut slow_beats = self.beats().iter().filter(is_slow);
        !self.is_excerpt && slow_beats.any(|beat| (beat.from..=beat.at).contains(&at))
    }
}

impl ClipTiming<'_> {
    /// Makes a loop rest at the beats of a lesson. A figure of one operation keeps its pace, and any other plays from the first beat to the last.
    pub(in crate::finding) fn with_beats(&self, clip: Clip, lesson: &Lesson) -> Clip {
        let Some(first) = lesson.beats.first() else { return clip };
        let lead_in = (first.at.as_secs() - self.playback_second()).max(0.0);
        let start = match self.start {
            _ if clip.is_excerpt => clip.range.0,
            Some(start) => start,
            None => first.from.map_or(lead_in, Span::as_secs),
        };
        let mut previous = start;
        let beats = lesson.beats.iter().map(|WrittenBeat { text, at, from, parts }| {
            let at = at.as_secs().min(self.design.outline.duration);
            let from = from.map_or(previous, Span::as_secs);
            previous = at;
            Beat { clause: Some(text.clone()), from, at, parts: parts.clone() }
        });
        let beats: Vec<_> = beats.collect();
        let mut clip = if clip.is_excerpt { clip } else { self.paced(clip, start, &beats) };
        clip = clip.resting(lesson.callout);
        clip.narration.iter_mut().for_each(|narration| narration.beats.clone_from(&beats));
        clip
    }

    fn paced(&self, clip: Clip, start: f64, beats: &[Beat]) -> Clip {
        let mut pace = vec![(start, 0.0)];
        let mut add = |time: f64, seconds: f64| {
            let (last, elapsed) = pace[pace.len() - 1];
            let seconds = ((time - last) / self.playback_second()).clamp(seconds, 2.0 * seconds);
            pace.extend((last < time).then_some((time, elapsed + seconds)));
        };
        for beat in beats {
            add(beat.from, GAP_SECONDS);
            add(beat.at, BEAT_SECONDS);
        }
        let (first, last) = (&beats[0], &beats[beats.len() - 1]);
        let aftermath = (last.at - last.from) * GAP_SECONDS / BEAT_SECONDS;
        let end = (last.at + aftermath).min(self.design.outline.duration);
        add(end, GAP_SECONDS);
        Clip {
            range: (start, end),
            still: clip.still.max(first.at).min(last.at),
            focus: clip.focus.filter(|focus| (start..=end).contains(&focus.at.as_secs())),
            focus_range: (start, end),
            pace,
            ..clip
        }
    }
}
