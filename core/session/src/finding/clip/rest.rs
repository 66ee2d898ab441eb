//! The loop of a screen with a written text. It slows down at each moment that the text describes, rests there, and shows no callout about anything else.

use netsplit_base::time::Instant;
use netsplit_replay::figures::beats::Beat;
use netsplit_replay::figures::causes::CauseKey;
use netsplit_replay::figures::cursor::Focus;
use netsplit_replay::figures::drawing::{self, Drawing, Style};
use netsplit_replay::figures::episode::Episode;
use serde::{Deserialize, Serialize};

use super::{Clip, ClipTiming, episode_time_range};
use crate::finding::witness::WitnessPicker;
use crate::session::slow_motion::Rest;
use crate::session::{Outline, SpeedProfile};

/// Seconds of playback from the opening of a lab to the moment that its statement describes.
const OPENING_SECONDS: f64 = 1.5;

/// The least time for which playback rests, in seconds.
const REST_SECONDS: f64 = 2.0;

/// The number of words of a clause that a reader takes in per second.
const READING_SPEED: f64 = 4.0;

/// A loop restarts as soon as it reaches its end, so it rests at least this many seconds earlier.
const END_MARGIN: f64 = 5e-7;

/// The time of a frame is rounded to nanoseconds.
const FRAME_PRECISION: f64 = 2e-9;

/// Seconds of playback for which a cluster's messages stay in slow motion after a stated moment.
const SLOW_MOTION_SECONDS: f64 = 2.5;

/// Seconds of playback on either side of the moment in which those messages are labelled.
const LABELLED_SECONDS: f64 = 0.5;

/// How a loop shows a written text.
#[derive(Clone, PartialEq, Debug, Default, Serialize, Deserialize)]
pub(super) struct Narration {
    /// The text's beats. Without any, the still frame is its single beat.
    pub beats: Vec<Beat>,
    /// Within this many simulated seconds of the rest, playback draws the paused picture.
    exact_margin: f64,
    callouts: Callouts,
}

/// The callouts that a loop shows.
#[derive(Clone, PartialEq, Debug, Default, Serialize, Deserialize)]
enum Callouts {
    #[default]
    All,
    /// Those on the still frame's topic, and all those within the time range of the write or election that the figure follows.
    OnTopic(Topic, (f64, f64)),
    Hidden,
}

/// What a callout speaks of, whatever its numbers.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
struct Topic {
    style: Style,
    card: Option<u32>,
    cause: Option<CauseKey>,
}

impl Topic {
    fn of(drawing: &Drawing) -> Self {
        let cause = drawing.callout_cause.clone();
        Self { style: drawing.callout.style, card: drawing.subject, cause }
    }
}

impl Clip {
    /// Makes playback slow down at the still frame, and rest there.
    pub(crate) fn resting(self, has_callouts: bool) -> Self {
        let callouts = if has_callouts { Callouts::All } else { Callouts::Hidden };
        Self { narration: Some(Narration { callouts, ..Narration::default() }), ..self }
    }

    /// The beats of the written text.
    pub fn beats(&self) -> &[Beat] {
        self.narration.as_ref().map_or(&[], |narration| &narration.beats)
    }

    /// Where playback rests: at each beat for as long as its clause takes to read, or else at the still frame.
    pub fn rests(&self) -> Vec<Rest> {
        let rest = |at: f64, clause: Option<&str>| Rest {
            at: at.min(self.range.1 - END_MARGIN).max(self.range.0),
            seconds: (clause.map_or(0, |text| text.split(' ').count()) as f64 / READING_SPEED)
                .max(REST_SECONDS),
        };
        match self.beats() {
            [] => self.narration.iter().map(|_| rest(self.still, None)).collect(),
            beats => beats.iter().map(|beat| rest(beat.at, beat.clause.as_deref())).collect(),
        }
    }

    /// The time at which playback starts when a lab opens: shortly before the first rest, or at the start of a single operation.
    pub fn opening_time(&self, outline: &Outline) -> f64 {
        let from = self.range.0;
        let Some(rest_time) = self.rests().first().map(|rest| rest.at).filter(|_| !self.is_excerpt)
        else {
            return from;
        };
        let speed = self.speed(outline);
        let lead_in = OPENING_SECONDS * SpeedProfile::default_speed(outline.duration);
        speed.advance(from, (speed.distance(from, rest_time) - lead_in).max(0.0))
    }

    /// True if playback draws the paused picture at this instant.
    pub(super) fn is_near_rest(&self, at: f64) -> bool {
        let margin = self.narration.as_ref().map_or(0.0, |narration| narration.exact_margin);
        self.rests().iter().any(|rest| (at - rest.at).abs() <= margin + FRAME_PRECISION)
            || self.is_in_slow_beat(at)
    }

    /// True if the author has turned off the callouts of the loop, and it includes this instant.
    pub fn hides_callouts(&self, at: f64) -> bool {
        self.callouts_at(at) == Some(&Callouts::Hidden)
    }

    /// True if a frame's callout speaks of something else than the screen's text. A reader who has paused may be looking for just that.
    pub fn is_off_topic(&self, drawing: &Drawing, at: f64, is_playing: bool) -> bool {
        match self.callouts_at(at) {
            Some(Callouts::OnTopic(topic, (from, to))) => {
                is_playing && !(*from..*to).contains(&at) && Topic::of(drawing) != *topic
            }
            _ => self.hides_callouts(at),
        }
    }

    /// The last frame of a loop is already beyond its end.
    fn callouts_at(&self, at: f64) -> Option<&Callouts> {
        let (from, to) = self.range;
        let is_inside = (from - FRAME_PRECISION..=to + (to - from) / 4.0).contains(&at);
        self.narration.as_ref().filter(|_| is_inside).map(|narration| &narration.callouts)
    }
}

impl WitnessPicker<'_> {
    /// Keeps the loop of a witness if it plays the step's own moment, and otherwise replaces it by a loop around that moment.
    pub(in crate::finding) fn at_own_moment(&self, clip: Clip) -> Clip {
        let ClipTiming { moment, is_described, start, .. } = *self.timing;
        if clip.example.is_some() || !is_described && (start.is_none() || clip.is_excerpt) {
            return clip;
        }
        let includes_moment = |(from, to): (f64, f64)| (from..=to).contains(&moment);
        let is_elsewhere = self
            .paced_episode(&clip)
            .is_some_and(|episode| !includes_moment(episode_time_range(&episode)));
        if !is_described {
            // A step's start may lead up to an election, but a later write is another subject.
            let follows_request = clip.focus.is_some_and(|focus| focus.request.is_some());
            return if is_elsewhere && follows_request { self.clip_around_moment() } else { clip };
        }
        if is_elsewhere || !includes_moment(clip.range) {
            return self.clip_around_moment();
        }
        Clip { still: moment, ..clip }
    }

    fn clip_around_moment(&self) -> Clip {
        let moment = self.timing.moment;
        let at = Instant::from_secs(moment);
        let found = self.episode(Focus::instant(at)).filter(|episode| {
            let (from, to) = episode_time_range(episode);
            !episode.pace.is_empty() && (from..=to).contains(&at.as_secs())
        });
        let Some(mut episode) = found else {
            return self.timing.clip_without_witness();
        };
        if !episode.is_excerpt {
            episode.pace.retain(|(_, seconds)| *seconds <= SLOW_MOTION_SECONDS);
        }
        self.timing.clip_for_episode(&Episode { still: at, ..episode }, at)
    }

    /// The operation or election that a loop plays in slow motion.
    fn paced_episode(&self, clip: &Clip) -> Option<Episode> {
        self.episode(clip.focus?).filter(|episode| !episode.pace.is_empty())
    }

    /// Makes a finished loop rest. A figure of the whole run keeps to the topic of the callout in its still frame.
    pub(in crate::finding) fn with_rest(&self, clip: Clip, has_callouts: bool) -> Clip {
        if clip.is_excerpt {
            return clip.resting(has_callouts);
        }
        let still = Instant::from_secs(clip.still);
        let mut narration = Narration::default();
        let mut narrated = (0.0, 0.0);
        match self.paced_episode(&clip) {
            Some(episode) if episode.focus == Focus::instant(still) => {
                let distance = LABELLED_SECONDS * self.timing.playback_second();
                let speed = clip.speed(&self.timing.design.outline);
                narration.exact_margin = speed.advance(clip.still, distance) - clip.still;
            }
            Some(episode) => narrated = episode_time_range(&episode),
            None => {}
        }
        let query = clip.query(self.figure, clip.still, false);
        if !has_callouts {
            narration.callouts = Callouts::Hidden;
        } else if let Some(figure) = self.replay.figure_for(&query, still) {
            narration.callouts = Callouts::OnTopic(Topic::of(drawing::of(&figure)), narrated);
        }
        Clip { narration: Some(narration), ..clip }
    }
}
