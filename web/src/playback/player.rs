//! Advances the cursor over prefetched frames.

use std::cell::{Cell, RefCell};
use std::collections::VecDeque;
use std::rc::Rc;

use gloo_timers::callback::Interval;
use netsplit_base::frame::Frame;
use netsplit_session::session::Rest;
use netsplit_session::session::message::{Message, RunQuery};
use netsplit_session::session::{Response, SpeedProfile};

use crate::browser::{matches_media, now};
use crate::store::{Action, Dispatch};
use crate::ui::shared::Shared;
use crate::workers::session::SessionClient;

/// Seconds between frames. Drawing dominates the CPU time of playback, and a timer lets the browser sleep between frames.
const FRAME_INTERVAL: f64 = 1.0 / 24.0;

/// Seconds between frames under `prefers-reduced-motion`.
const REDUCED_MOTION_INTERVAL: f64 = 0.5;

/// Frames per request.
const FRAMES_PER_REQUEST: usize = 10;

/// More frames are requested when the buffer holds at most this many.
const LOW_WATERMARK: usize = 6;

/// The maximum real time that one tick accounts for, in seconds, so that playback does not jump after the tab was suspended.
const MAX_CATCH_UP: f64 = 0.15;

/// Playback parameters.
#[derive(Clone, PartialEq, Debug)]
pub(crate) struct PlaybackParams {
    /// Number of the run.
    pub run: u32,
    /// Start time in seconds.
    pub from: f64,
    /// Length of the run in seconds.
    pub duration: f64,
    /// Simulated seconds per second of playback.
    pub speed: f64,
    /// The time ranges that play in slow motion.
    pub(crate) speed_profile: SpeedProfile,
    /// The rests that lie ahead, in order.
    pub rests: Vec<Rest>,
}

/// Drives playback with a timer. Dropping the player stops playback.
pub(crate) struct Player {
    buffer: Rc<RefCell<FrameBuffer>>,
    held_figure: Rc<HeldFigure>,
    is_rendering: Rc<Cell<bool>>,
    _timer: Interval,
}

/// A figure response that is held until the next tick, so that the page renders the figure and the frame together.
struct HeldFigure {
    response: Cell<Option<Box<Response>>>,
    dispatch: Dispatch,
}

impl HeldFigure {
    fn flush(&self) {
        if let Some(response) = self.response.take() {
            self.dispatch.dispatch(Action::Received(response));
        }
    }
}

/// Frames ahead of the cursor.
struct FrameBuffer {
    playback: PlaybackParams,
    interval: f64,
    frames: VecDeque<Frame>,
    /// The time of the last frame that was requested.
    requested_until: f64,
    /// True while a request is in flight.
    is_request_in_flight: bool,
    cursor: f64,
    /// The real time of the last frame, or the end of its rest.
    last_shown_ms: f64,
    /// The times of the rests whose frames have not been requested.
    unrequested_rests: VecDeque<f64>,
}

impl Player {
    /// Starts to play. Its ticks are ignored once the seek count differs from `seeks`.
    pub(crate) fn start(
        playback: PlaybackParams,
        seeks: u32,
        client: SessionClient,
        dispatch: Dispatch,
    ) -> Self {
        let reduced_motion = matches_media("(prefers-reduced-motion: reduce)");
        let buffer = Rc::new(RefCell::new(FrameBuffer {
            interval: if reduced_motion { REDUCED_MOTION_INTERVAL } else { FRAME_INTERVAL },
            frames: VecDeque::new(),
            requested_until: playback.from,
            is_request_in_flight: false,
            cursor: playback.from,
            last_shown_ms: now(),
            unrequested_rests: playback.rests.iter().map(|rest| rest.at).collect(),
            playback,
        }));
        let loop_buffer = Rc::clone(&buffer);
        let figure = Rc::new(HeldFigure { response: Cell::default(), dispatch: dispatch.clone() });
        let loop_figure = Rc::clone(&figure);
        let is_rendering = Rc::new(Cell::new(false));
        let skips_tick = Rc::clone(&is_rendering);
        let timer = Interval::new((FRAME_INTERVAL * 1000.0).round() as u32, move || {
            if skips_tick.get() {
                return;
            }
            loop_figure.flush();
            let (frame, request) = loop_buffer.borrow_mut().tick(now());
            if let Some(request) = request {
                client.request(request);
            }
            if let Some(frame) = frame {
                dispatch.dispatch(Action::Tick(Shared::new(frame), seeks));
            }
        });
        Self { buffer, held_figure: figure, is_rendering, _timer: timer }
    }

    /// Holds back ticks between a render and its effects. After a slow render, Yew yields to the browser before it runs the effects, and then
    /// prefers a new render to them. A tick in every such gap would starve all effects, including the one that stops this player.
    pub(crate) fn set_rendering(&self, is_rendering: bool) {
        self.is_rendering.set(is_rendering);
    }

    /// Buffers frames and figures, and dispatches any other response.
    pub(crate) fn receive(&self, response: Response) {
        if let Response::Frames { run, frames } = response {
            return self.buffer.borrow_mut().push_frames(run, frames);
        }
        // Dispatch any held figure first, so that responses stay in order.
        self.held_figure.flush();
        let playing_run = self.buffer.borrow().playback.run;
        let should_hold = matches!(response, Response::Figure { run, .. } if run == playing_run);
        self.held_figure.response.set(Some(Box::new(response)));
        if !should_hold {
            self.held_figure.flush();
        }
    }
}

impl Drop for Player {
    fn drop(&mut self) {
        self.held_figure.flush();
    }
}

impl FrameBuffer {
    /// Buffers the frames of the latest request. Frames requested before a seek are ignored, because they would block the queue.
    fn push_frames(&mut self, run: u32, frames: Vec<Frame>) {
        if run == self.playback.run
            && frames.last().is_some_and(|last| (last.at - self.requested_until).abs() < 1e-9)
        {
            self.is_request_in_flight = false;
            self.frames.extend(frames);
        }
    }

    /// Returns the frame to show now and the request for more frames, if either is needed.
    fn tick(&mut self, now: f64) -> (Option<Frame>, Option<Message>) {
        if now < self.last_shown_ms {
            return (None, self.next_request());
        }
        let elapsed_secs =
            ((now - self.last_shown_ms) / 1000.0).min(self.interval.max(MAX_CATCH_UP));
        // Half an interval of tolerance keeps timer jitter from skipping frames.
        let distance = (elapsed_secs + self.interval / 2.0) * self.playback.speed;
        let reached_time = self.playback.speed_profile.advance(self.cursor, distance);
        let next_rest = self.playback.rests.first().copied();
        let target_time = next_rest.map_or(reached_time, |rest| reached_time.min(rest.at + 1e-9));
        let mut frame = None;
        while self.frames.front().is_some_and(|next| next.at <= target_time) {
            frame = self.frames.pop_front();
        }
        if let Some(frame) = &frame {
            self.cursor = frame.at;
            self.last_shown_ms = now;
            if let Some(rest) = next_rest.filter(|rest| rest.at - 1e-9 <= frame.at) {
                self.playback.rests.remove(0);
                self.last_shown_ms += rest.seconds * 1000.0;
            }
        }
        (frame, self.next_request())
    }

    fn next_request(&mut self) -> Option<Message> {
        let PlaybackParams { run, duration, speed, .. } = self.playback;
        if self.is_request_in_flight
            || self.frames.len() > LOW_WATERMARK
            || self.requested_until >= duration
        {
            return None;
        }
        self.is_request_in_flight = true;
        let mut frame_times = Vec::with_capacity(FRAMES_PER_REQUEST);
        while frame_times.len() < FRAMES_PER_REQUEST && self.requested_until < duration {
            let next_time =
                self.playback.speed_profile.advance(self.requested_until, self.interval * speed);
            let is_due = self.unrequested_rests.front().is_some_and(|at| *at <= next_time);
            let rest_time = is_due.then(|| self.unrequested_rests.pop_front()).flatten();
            self.requested_until = rest_time.unwrap_or(next_time).min(duration);
            frame_times.push(self.requested_until);
        }
        Some(Message::Query(run, RunQuery::Frames(frame_times)))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn buffer(speed: f64) -> FrameBuffer {
        FrameBuffer {
            playback: PlaybackParams {
                run: 1,
                from: 0.0,
                duration: 1.0,
                speed,
                speed_profile: SpeedProfile::default(),
                rests: Vec::new(),
            },
            interval: FRAME_INTERVAL,
            frames: VecDeque::new(),
            requested_until: 0.0,
            is_request_in_flight: false,
            cursor: 0.0,
            last_shown_ms: 0.0,
            unrequested_rests: VecDeque::new(),
        }
    }

    fn frame(at: f64) -> Frame {
        Frame { at, ..Frame::default() }
    }

    #[test]
    fn frame_requests_stop_at_the_end_of_the_run() {
        let mut buffer = buffer(7.0);
        let Some(Message::Query(_, RunQuery::Frames(at))) = buffer.next_request() else {
            panic!("nothing is asked");
        };
        assert_eq!(at.len(), 4);
        assert_eq!(at.last(), Some(&1.0));
        buffer.is_request_in_flight = false;
        assert_eq!(buffer.next_request(), None);
    }

    #[test]
    fn a_short_event_gets_frames_with_and_without_reduced_motion() {
        for (interval, expected) in [(FRAME_INTERVAL, 96), (REDUCED_MOTION_INTERVAL, 8)] {
            let mut buffer = buffer(0.05);
            buffer.interval = interval;
            buffer.playback.speed_profile =
                SpeedProfile::new(1.0, &[(0.5, String::new())], &[(0.5, 0.005)]);
            let mut event_frames = 0_usize;
            while let Some(Message::Query(_, RunQuery::Frames(at))) = buffer.next_request() {
                event_frames += at.iter().filter(|at| (0.5..0.505).contains(*at)).count();
                buffer.is_request_in_flight = false;
            }
            assert!(event_frames.abs_diff(expected) <= 1, "{event_frames} frames");
        }
    }

    #[test]
    fn playback_rests_on_the_exact_frame_of_each_beat() {
        for (rest_time, tick_ms) in [(0.0, 42.0), (0.31, 42.0), (0.31, 140.0)] {
            let mut buffer = buffer(1.0);
            buffer.playback.rests = [rest_time, 0.6].map(|at| Rest { at, seconds: 2.0 }).into();
            buffer.unrequested_rests = [rest_time, 0.6].into();
            let mut rested_ms = [0.0; 2];
            for tick in 1..150 {
                if let (_, Some(Message::Query(_, RunQuery::Frames(at)))) =
                    buffer.tick(f64::from(tick) * tick_ms)
                {
                    buffer.push_frames(1, at.into_iter().map(frame).collect());
                }
                for (total, at) in rested_ms.iter_mut().zip([rest_time, 0.6]) {
                    *total += tick_ms * f64::from((buffer.cursor - at).abs() < 1e-9);
                }
            }
            assert!(
                rested_ms.iter().all(|ms| (2000.0..2300.0).contains(ms)),
                "{rested_ms:?} ms at {rest_time}"
            );
            assert!(buffer.cursor >= 1.0);
        }
    }

    #[test]
    fn frames_from_before_a_seek_do_not_stall_playback() {
        let mut buffer = buffer(1.0);
        let Some(Message::Query(_, RunQuery::Frames(at))) = buffer.next_request() else {
            panic!("nothing is requested");
        };
        buffer.push_frames(1, vec![frame(0.9)]);
        buffer.push_frames(1, at.into_iter().map(frame).collect());
        assert_eq!(
            buffer.tick(FRAME_INTERVAL * 1000.0).0.map(|frame| frame.at),
            Some(FRAME_INTERVAL)
        );
    }

    #[test]
    fn a_slow_page_skips_frames_and_a_fast_one_waits() {
        let mut buffer = buffer(1.0);
        buffer.frames.extend((1..=6).map(|n| frame(f64::from(n) * FRAME_INTERVAL)));
        assert_eq!(buffer.tick(1.0).0, None);
        assert_eq!(
            buffer.tick(FRAME_INTERVAL * 1000.0).0.map(|frame| frame.at),
            Some(FRAME_INTERVAL)
        );
        let frame_time = buffer.tick(FRAME_INTERVAL * 4000.0).0.map(|frame| frame.at);
        assert_eq!(frame_time, Some(4.0 * FRAME_INTERVAL));
    }
}
