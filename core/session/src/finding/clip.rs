//! The playback loop of a screen: its time range, its speed, and the request or event (the witness) that the figure follows.

mod beats;
mod rest;

use netsplit_base::time::{Instant, Span};
use netsplit_replay::figures::cursor::{Focus, LINK_PRECISION, Query};
use netsplit_replay::figures::episode::Episode;
use netsplit_replay::figures::example::{Example, Occurrence};
use netsplit_scenario::scenario::DIAGRAM;
use netsplit_scenario::scenario::Document;
use netsplit_scenario::scenario::introduction::ResolvedPage;
use serde::{Deserialize, Serialize};

use super::FindingOptions;
use crate::session::{Design, Outline, SpeedProfile};
use rest::Narration;

/// Seconds of playback at the default speed before and after the witness.
const MARGIN_SECONDS: (f64, f64) = (1.5, 3.0);

/// The maximum distance, in seconds of playback, at which a fault or a stated time counts as related to a witness.
const MAX_WITNESS_DISTANCE: f64 = 6.0;

/// Seconds of playback from the start of a step to an operation that a figure shows by itself.
const LEAD_IN_SECONDS: f64 = 0.5;

/// The minimum length of a loop, and the maximum length of a wait within an operation, in seconds of playback.
const MIN_LOOP_SECONDS: f64 = 2.5;
const MAX_WAIT_SECONDS: f64 = 2.5;

/// A page that plays this many times slower than real time shows every message.
const EXACT_SLOWDOWN: f64 = 10.0;

/// The part of a run that plays in a loop. Times are simulated seconds.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
pub struct Clip {
    /// The start and end of the loop.
    pub range: (f64, f64),
    /// The instant that is shown without motion, and during a drag.
    pub still: f64,
    /// The request or event that the figure follows.
    pub focus: Option<Focus>,
    /// The time at which the reader's fault hits its message, if the loop follows that message.
    pub message_time: Option<f64>,
    /// The example as it was first chosen, and the time of its still frame in this run.
    example: Option<(Example, Instant)>,
    /// The time range in which the figure shows `focus`.
    focus_range: (f64, f64),
    /// True if the figure shows only `focus`.
    is_excerpt: bool,
    /// True if the loop is slow enough to show the exact state, which playback otherwise samples.
    is_exact: bool,
    /// The playback schedule, as `(simulated time, playback time)` pairs.
    pace: Vec<(f64, f64)>,
    /// Present if a written text describes the loop.
    narration: Option<Narration>,
}

impl Clip {
    /// The loop around the stated time, until the finding is known.
    pub fn provisional(design: &Design, brief: &FindingOptions) -> Self {
        let timing = ClipTiming::of(design, brief);
        match brief.subject.example() {
            Some(example) => timing.clip_for_example(example, None),
            None => timing.clip_without_witness(),
        }
    }

    /// The example, which other runs of the design can show too.
    pub fn example(&self) -> Option<Example> {
        self.example.map(|(example, _)| example)
    }

    pub(super) fn set_example(&mut self, example: Example, still: Instant) {
        self.example = Some((example, still));
    }

    pub(super) fn is_excerpt(&self) -> bool {
        self.is_excerpt
    }

    /// Keeps the time range of the loop before a change, unless either loop has the pace of its own run.
    pub fn continue_from(&mut self, earlier: &Self) {
        if self.example == earlier.example
            && !self.is_excerpt
            && self.pace.len().max(earlier.pace.len()) <= 2
        {
            self.range = earlier.range;
            self.pace.clone_from(&earlier.pace);
        }
    }

    /// The text and the loop of each page of a lab's introduction.
    pub fn introduction(document: &Document) -> Vec<(String, Self)> {
        let pages = ResolvedPage::all(document).into_iter().map(|page| {
            let from = page.from.as_secs();
            let to = page.until.as_secs();
            let clip = Self {
                range: (from, to),
                still: page.still.map_or(from.midpoint(to), Span::as_secs),
                focus: page.follow.map(Focus::first_request_from),
                message_time: None,
                narration: None,
                example: None,
                focus_range: (from, to),
                is_excerpt: true,
                is_exact: page.follow.is_some()
                    || to - from < page.plays.as_secs() / EXACT_SLOWDOWN,
                pace: vec![(from, 0.0), (to, page.plays.as_secs())],
            };
            (page.text, clip.resting(page.callout))
        });
        pages.collect()
    }

    /// True if part of the clip plays in slow motion.
    pub fn has_slow_motion(&self) -> bool {
        !self.pace.is_empty()
    }

    /// True if the figure shows a single operation or message that is still on screen at `at`.
    pub fn follows_until(&self, at: f64) -> bool {
        (self.is_excerpt || self.message_time.is_some()) && at <= self.range.1
    }

    /// The playback speed: slow across the witness, and otherwise that of the outline's cues.
    pub fn speed(&self, outline: &Outline) -> SpeedProfile {
        self.slow_down(SpeedProfile::of(outline), outline.duration)
    }

    /// Adds the speed across the witness, and the rests, to the profile of a run with this duration.
    pub fn slow_down(&self, profile: SpeedProfile, duration: f64) -> SpeedProfile {
        profile.with_keyframes(&self.pace, duration).with_rests(&self.rests(), duration)
    }

    /// The figure query for an instant. Outside the loop, the figure follows the operation at the cursor.
    pub fn query(&self, id: &str, at: f64, is_playing: bool) -> Query {
        let is_playing = is_playing && !self.is_near_rest(at);
        let focus = self.focus.filter(|_| self.covers(at, is_playing));
        self.query_following(id, focus, is_playing && !self.is_exact)
    }

    /// The figure query for a request or event, which may be that of the loop.
    pub fn query_following(&self, id: &str, focus: Option<Focus>, is_playing: bool) -> Query {
        let focus = focus.filter(|_| id != DIAGRAM);
        let example = self.example.filter(|_| focus.is_some() && focus == self.focus);
        Query { id: id.to_owned(), is_playing, focus: focus.filter(|_| example.is_none()), example }
    }

    /// True for an instant of the loop, at the precision of a link. The reader's lost message belongs to it, even if it outlasts its operation.
    pub fn includes(&self, at: f64) -> bool {
        let margin = Span(LINK_PRECISION).as_secs();
        let end = self.range.1.max(self.message_time.unwrap_or_default());
        (self.range.0 - margin..=end + margin).contains(&at)
    }

    /// True if the figure shows the loop's example at this instant.
    pub fn covers(&self, at: f64, is_playing: bool) -> bool {
        let from = if is_playing { self.range.0 } else { self.range.0.max(self.focus_range.0) };
        (from..=self.range.1.min(self.focus_range.1)).contains(&at)
    }
}

/// The times that the author or the reader has set for a screen, in seconds.
#[derive(Clone, Copy)]
pub(super) struct ClipTiming<'a> {
    design: &'a Design,
    /// The target time. The occurrence nearest to it becomes the witness.
    pub moment: f64,
    /// True if `moment` was set explicitly.
    is_stated: bool,
    /// True if the step's answer describes `moment` itself, and not just what follows it.
    pub is_described: bool,
    /// The start of the loop, if it is fixed.
    pub start: Option<f64>,
    /// The latest end of the loop.
    latest_end: f64,
    /// The start of the first scripted fault after the reader's. Later occurrences may be the work of that fault.
    next_fault: f64,
    /// True if the loop must last until `latest_end`.
    is_fixed: bool,
}

impl<'a> ClipTiming<'a> {
    pub(super) fn of(design: &'a Design, brief: &FindingOptions) -> Self {
        let is_check = brief.subject.check().is_some();
        let step = brief.step.filter(|_| brief.subject.fault().is_none() && !is_check);
        let step_time = |index: u32| design.outline.tries.get(index as usize)?.at;
        let described = step
            .filter(|_| brief.window.is_none())
            .and_then(|index| design.step_scenes.get(index as usize)?.moment);
        let stated = described.or(step.and_then(step_time));
        let mut timing = Self {
            design,
            moment: stated.unwrap_or(design.first_moment),
            is_stated: design.has_opening_time && !is_check || stated.is_some(),
            is_described: described.is_some(),
            start: step.and_then(step_time),
            latest_end: design.outline.duration,
            next_fault: f64::INFINITY,
            is_fixed: false,
        };
        let step_settings = |index: u32| {
            let matching_settings =
                design.try_settings().iter().filter(move |setting| setting.index == index);
            matching_settings.map(|setting| (&setting.name, &setting.value))
        };
        let next_step_time = step
            .filter(|index| step_settings(*index).eq(step_settings(index + 1)))
            .and_then(|index| step_time(index + 1));
        if let Some((start, next)) = stated.zip(next_step_time).filter(|(start, next)| start < next)
        {
            let next_event_time =
                timing.last_fault_start(f64::midpoint(start, next), next).unwrap_or(next);
            timing.latest_end =
                timing.latest_end.min(next_event_time - (next_event_time - start) / 1e3);
        }
        if let Some((at, drawn)) = brief.subject.fault() {
            // An introduction has just shown the healthy system.
            let lead_in = if brief.page.is_some() && drawn.is_none() {
                0.0
            } else {
                timing.playback_second() / 2.0
            };
            let start = (at - lead_in).max(0.0);
            (timing.moment, timing.is_stated) = (at, true);
            let later_starts = design.fault_starts.iter().copied().filter(|start| *start > at);
            timing.next_fault = later_starts.fold(f64::INFINITY, f64::min);
            timing.start = Some(drawn.map_or(start, |focus| focus.at.as_secs().max(start).min(at)));
        }
        if let Some((from, to)) = brief.window {
            (timing.start, timing.latest_end, timing.is_fixed) =
                (Some(from), to.min(design.outline.duration), true);
            timing.moment = timing.moment.max(from).min(to);
        }
        timing
    }

    /// True if the author or the reader has chosen the time.
    pub(super) fn is_given(&self) -> bool {
        self.is_stated || self.start.is_some()
    }

    /// Aims at another moment, unless the time is given.
    pub(super) fn preferring(self, moment: Option<f64>) -> Self {
        Self { moment: moment.filter(|_| !self.is_given()).unwrap_or(self.moment), ..self }
    }

    /// The simulated time that plays in one second at the default speed.
    fn playback_second(&self) -> f64 {
        SpeedProfile::default_speed(self.design.outline.duration)
    }

    fn last_fault_start(&self, from: f64, to: f64) -> Option<f64> {
        let starts = self.design.fault_starts.iter().copied();
        starts.filter(|at| (from..=to).contains(at)).reduce(f64::max)
    }

    /// True if the loop can show an occurrence in this time range.
    pub(super) fn can_show(&self, (from, to): (f64, f64)) -> bool {
        self.start.is_none_or(|start| {
            start <= to
                && from < self.latest_end.min(self.next_fault)
                && (self.is_fixed
                    || from
                        < start.max(self.moment) + MAX_WITNESS_DISTANCE * self.playback_second())
        })
    }

    /// The distance of an occurrence from the ideal time, in nanoseconds. An occurrence that begins before a fixed loop start is penalised.
    pub(super) fn distance_from_ideal(&self, (from, to): (f64, f64)) -> u64 {
        let seconds = match self.start.filter(|_| !self.is_described) {
            Some(start) if from < start => {
                start - from + MAX_WITNESS_DISTANCE * self.playback_second()
            }
            Some(start) => (from - start - self.playback_second() / 2.0).abs(),
            None => (from - self.moment).max(self.moment - to),
        };
        Instant::from_secs(seconds).0
    }

    pub(super) fn clip_without_witness(&self) -> Clip {
        let at = Instant::from_secs(self.moment);
        Clip { focus: None, ..self.clip_for_episode(&Episode::at(Focus::instant(at), at), at) }
    }

    /// The timing for an occurrence anywhere in the run, or within the author's window.
    pub(super) fn unconstrained(self) -> Self {
        if self.is_fixed {
            return self;
        }
        Self {
            start: None,
            is_stated: false,
            is_described: false,
            latest_end: self.design.outline.duration,
            ..self
        }
    }

    /// The loop for an example. Without its occurrence in a figure, that is the time around it.
    pub(super) fn clip_for_example(&self, example: Example, found: Option<Occurrence>) -> Clip {
        let end = Instant::from_secs(self.design.outline.duration);
        let moment = example.moment.unwrap_or(example.focus.at).min(end);
        let still = found.as_ref().map_or(moment, |found| found.still);
        let focus = found.as_ref().map_or(example.focus, |found| found.episode.focus);
        let paced = found.map(|found| found.episode).filter(|episode| !episode.pace.is_empty());
        let episode = paced.unwrap_or(Episode::at(Focus::instant(still), still));
        let at = still.as_secs();
        let fits = self.can_show((episode_time_range(&episode).0, at)) && at <= self.latest_end;
        let bounds = if fits { *self } else { self.unconstrained() };
        let timing = Self { moment: at, is_stated: true, ..bounds };
        let clip = timing.clip_for_episode(&Episode { still, ..episode }, still);
        Clip { focus: Some(focus), example: Some((example, still)), ..clip }
    }

    /// The loop for an episode whose harm shows at `observed`.
    pub(super) fn clip_for_episode(&self, episode: &Episode, observed: Instant) -> Clip {
        let mut clip = Clip {
            range: episode_time_range(episode),
            still: episode.still.as_secs(),
            focus: Some(episode.focus),
            message_time: None,
            narration: None,
            example: None,
            focus_range: episode_time_range(episode),
            is_excerpt: episode.is_excerpt,
            is_exact: false,
            pace: episode.pace.iter().map(|(at, seconds)| (at.as_secs(), *seconds)).collect(),
        };
        if episode.is_excerpt {
            self.slow_down_waits(&mut clip);
        } else {
            self.extend_with_context(&mut clip, observed.as_secs());
        }
        let to = if self.is_fixed { self.latest_end } else { clip.range.1.min(self.latest_end) };
        let from = self.start.filter(|start| *start < to).unwrap_or(clip.range.0).max(0.0).min(to);
        (clip.range, clip.still) = ((from, to), clip.still.clamp(from, to));
        if !self.is_fixed
            && clip.speed(&self.design.outline).distance(from, to)
                < MIN_LOOP_SECONDS * self.playback_second()
        {
            clip.pace = vec![(from, 0.0), (to, MIN_LOOP_SECONDS)];
        }
        clip
    }

    /// Slows down the long waits of a single operation, and fast-forwards from a fixed start to the operation.
    fn slow_down_waits(&self, clip: &mut Clip) {
        let mut added_seconds = 0.0;
        for index in 1..clip.pace.len() {
            let (from, start) = clip.pace[index - 1];
            let (to, end) = clip.pace[index];
            let shortfall_seconds = ((to - from) / self.playback_second()).min(MAX_WAIT_SECONDS)
                - (end + added_seconds - start);
            if shortfall_seconds > 0.0 && self.is_stated && (from..to).contains(&self.moment) {
                clip.still = self.moment;
            }
            added_seconds += shortfall_seconds.max(0.0);
            clip.pace[index].1 += added_seconds;
        }
        if let Some(start) = self.start.filter(|start| *start < clip.range.0 && !self.is_fixed) {
            clip.pace.insert(0, (start, -LEAD_IN_SECONDS));
        }
    }

    /// Adds the fault before a witness and its consequence, for a figure that shows the whole run.
    fn extend_with_context(&self, clip: &mut Clip, observed: f64) {
        let playback_second = self.playback_second();
        let (start, end) = clip.range;
        let nearby_range = start - MAX_WITNESS_DISTANCE * playback_second
            ..=start + MAX_WITNESS_DISTANCE * playback_second;
        let end = if nearby_range.contains(&observed) { observed } else { start }
            .max(end.min(start + MARGIN_SECONDS.1 * playback_second));
        let is_current =
            nearby_range.contains(&self.moment) || (start..=clip.range.1).contains(&self.moment);
        clip.still = if self.is_stated && is_current { self.moment } else { clip.still.min(end) };
        let earliest_time = start.min(clip.still);
        let cause_time = self
            .last_fault_start(earliest_time - MAX_WITNESS_DISTANCE * playback_second, earliest_time)
            .unwrap_or(earliest_time);
        // Slow motion already makes the loop long, so it gets shorter margins.
        let scale = if clip.pace.is_empty() { playback_second } else { playback_second / 3.0 };
        let (from, to) = (
            (cause_time - playback_second / 2.0).min(earliest_time - MARGIN_SECONDS.0 * scale),
            end.max(clip.still) + MARGIN_SECONDS.1 * scale,
        );
        if let Some(&(last, seconds)) = clip.pace.last() {
            clip.pace.insert(0, (from, (from - start) / playback_second));
            clip.pace.extend((last < to).then(|| (to, seconds + (to - last) / playback_second)));
        }
        (clip.range, clip.focus_range) = ((from, to), (0.0, self.latest_end));
    }
}

/// The start and the end of an episode, in seconds.
pub(super) fn episode_time_range(episode: &Episode) -> (f64, f64) {
    let from = episode.pace.first().map_or(episode.focus.at, |first| first.0);
    (from.as_secs(), episode.pace.last().map_or(episode.still, |last| last.0).as_secs())
}
