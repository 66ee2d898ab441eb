//! Turns a followed request into the moves of its token.
//!
//! A long wait keeps its length, and each short move is slowed to a fraction of a playback second. The script is then shifted, so that
//! the request reaches the place that decides its outcome at the simulated time. A playback second of zero slows nothing down.

use netsplit_base::sort;
use netsplit_base::status::Status;
use netsplit_base::time::{Instant, Span};
use netsplit_engine::plan::Plan;
use netsplit_engine::recording::Recording;
use netsplit_engine::vocabulary::Outcome;
use netsplit_scenario::cause::words::tag;
use netsplit_scenario::cause::{Delay, Mechanism};

use super::SystemSource;
use super::reason::{self, Reason};
use crate::figures::drawing::Stop::{Entrance, Exit, Middle, QueueHead, QueueTail};
use crate::figures::drawing::{Label, Stop, Style, Token};
use crate::figures::queue::attempts::{Attempt, ResponseFate};

/// The minimum time for a request to cross a wire, in playback seconds.
const HOP_SECONDS: f64 = 0.45;

/// The minimum time of a move within a card, in playback seconds.
const STEP_SECONDS: f64 = 0.13;

/// The minimum time for which a reason or an expiring timeout is shown, in playback seconds.
const MIN_DISPLAY_SECONDS: f64 = 0.8;

/// The maximum number of calls that are animated per handler.
const MAX_CALLS: usize = 4;

/// A request with more legs is not followed into further calls.
const MAX_LEGS: usize = 120;

const NEVER: Instant = Instant::NEVER;

/// One move of a token. Its times are in seconds of animation time.
#[derive(Debug)]
pub(super) struct Leg {
    pub from: f64,
    pub to: f64,
    /// The start and end in simulated time.
    pub real: (Instant, Instant),
    /// True if the token returns from a gate that rejected its call.
    pub is_rejection: bool,
    /// True if the token carries the failure of a request that a rate limiter rejected.
    pub is_rate_limited: bool,
    pub token: Token,
    /// The start and expiry of the attempt's timeout.
    timeout_range: Option<(f64, f64)>,
}

impl Leg {
    /// True once the attempt's timeout has been shown for long enough.
    pub(super) fn is_abandoned(&self, now: f64, playback_second: f64) -> bool {
        self.timeout_range
            .is_some_and(|(_, end)| now >= end + MIN_DISPLAY_SECONDS * playback_second)
    }

    pub(super) fn token_at(&self, now: f64, playback_second: f64) -> Token {
        let mut token = self.token.clone();
        token.progress = (now - self.from) / (self.to - self.from);
        match self.timeout_range {
            _ if self.is_abandoned(now, playback_second) => {
                token.label = Style::Idle.label("abandoned");
            }
            Some((_, end)) if now >= end => token.label = Style::Idle.label("timed out"),
            Some((start, end)) => token.timer = Some((end - now) / (end - start)),
            None => {}
        }
        token
    }
}

pub(super) struct AnimationScript<'a> {
    pub system: &'a SystemSource,
    pub plan: &'a Plan,
    pub recording: &'a Recording,
    /// The attempts of the request, each with its index.
    pub attempts: &'a [(usize, Attempt)],
    playback_second: Span,
    legs: Vec<Leg>,
    /// The simulated time and the animation time at the end of each leg so far.
    leg_end_times: Vec<(Instant, f64)>,
    /// The token's current style and position.
    token: Token,
    /// When the timeout of the current attempt runs out, if it does.
    timeout_at: Instant,
    /// The offset of animation time from simulated time at the stop that decides the outcome, and whether that stop is final.
    time_offset: (f64, bool),
}

/// The animation moves of a request.
pub(super) fn request_legs(
    system: &SystemSource,
    (plan, recording): (&Plan, &Recording),
    (request, playback_second): (u32, Span),
    attempts: &[(usize, Attempt)],
) -> Vec<Leg> {
    let operation = &recording.operations[request as usize];
    let client = plan.shape.topology.nodes[usize::from(operation.client)].first;
    let mut script = AnimationScript {
        system,
        plan,
        recording,
        attempts,
        playback_second,
        legs: Vec::new(),
        leg_end_times: vec![(operation.arrived, operation.arrived.as_secs())],
        token: Token { serial: request, attempt: 1, ..Token::default() },
        timeout_at: NEVER,
        time_offset: (0.0, false),
    };
    let vertex = system.graph.vertex_of(client).unwrap_or_default();
    script.token.label.style = Style::Active;
    let last_outcome = script.animate_calls(None, vertex, operation.completed);
    if let Some(outcome) = operation.outcome {
        let is_refused =
            outcome.is_failure() && last_outcome.is_none_or(|style| style == Style::Good);
        if is_refused && let Some(route) = plan.shape.client_routes[usize::from(operation.client)] {
            script.reject_at_gate(
                vertex,
                route,
                tag(Mechanism::Failed(outcome)),
                operation.completed,
            );
        }
        script.token.label =
            reason::client_outcome_label(outcome, system.requests.read_of(request));
        script.place_in_card(vertex);
        script.add_leg(
            [Exit, Exit],
            operation.completed,
            if script.token.label.text.is_empty() { 0.1 } else { 0.6 },
        );
    }
    let is_rate_limited = attempts
        .iter()
        .any(|(_, attempt)| attempt.failure(recording) == Some(Outcome::TooManyRequests));
    for leg in &mut script.legs {
        leg.is_rate_limited = is_rate_limited && leg.token.label.style == Style::Bad;
        let time_offset = script.time_offset.0;
        (leg.from, leg.to) = (leg.from - time_offset, leg.to - time_offset);
        leg.timeout_range =
            leg.timeout_range.map(|(start, end)| (start - time_offset, end - time_offset));
    }
    script.add_callees();
    script.legs
}

impl AnimationScript<'_> {
    /// Tells each move within a card which call it leads to or returns from.
    fn add_callees(&mut self) {
        for index in 0..self.legs.len() {
            let (earlier, later) = self.legs.split_at(index);
            let token = &later[0].token;
            let callee_of = |leg: &Leg| {
                let is_call = leg.token.is_on_wire && leg.token.serial == token.serial;
                let edge = is_call.then(|| &self.system.graph.edges[leg.token.place as usize])?;
                (!token.is_on_wire && edge.caller_card() == token.place).then(|| edge.callee_card())
            };
            let last = earlier.iter().rev().find_map(callee_of);
            let next = later.iter().find_map(callee_of);
            let callee = if token.way[1] == Entrance { last.or(next) } else { next.or(last) };
            self.legs[index].token.callee = callee;
        }
    }

    fn now(&self) -> (Instant, f64) {
        self.leg_end_times[self.leg_end_times.len() - 1]
    }

    fn place_in_card(&mut self, vertex: u32) {
        (self.token.is_on_wire, self.token.place) = (false, vertex);
    }

    fn place_on_wire(&mut self, edge: u32) {
        (self.token.is_on_wire, self.token.place) = (true, edge);
    }

    /// Moves the token until the simulated time `until`, but for at least `min_seconds` of playback.
    fn add_leg(&mut self, way: [Stop; 2], until: Instant, min_seconds: f64) {
        let (real, from) = self.now();
        let until = until.min(self.recording.end).max(real);
        let playback_second = self.playback_second.as_secs();
        let simulated_seconds = (until - real).as_secs();
        let mut min_duration = min_seconds * playback_second;
        if real < self.timeout_at && self.timeout_at <= until {
            let expiry_fraction = (self.timeout_at - real).as_secs() / simulated_seconds;
            min_duration = min_duration
                .max((MIN_DISPLAY_SECONDS / expiry_fraction).min(2.5) * playback_second);
        }
        let to = from + simulated_seconds.max(min_duration);
        self.leg_end_times.push((until, to));
        let token = Token { way, ..self.token.clone() };
        let timeout = None;
        self.legs.push(Leg {
            from,
            to,
            real: (real, until),
            is_rejection: false,
            is_rate_limited: false,
            token,
            timeout_range: timeout,
        });
    }

    /// Converts a simulated time to animation time, using the legs from `first` on.
    fn animation_time(&self, first: usize, at: Instant) -> f64 {
        let clock = &self.leg_end_times[first..];
        let next = clock.partition_point(|(real, _)| *real < at);
        let (real, shown) = clock[next.saturating_sub(1)];
        clock.get(next).map_or(shown + (at - real).as_secs(), |end| {
            shown + (end.1 - shown) * crate::figures::consensus::time_fraction(real, end.0, at)
        })
    }

    /// Animates the most informative calls that a handler awaited. Returns the style of the last outcome, if any.
    fn animate_calls(
        &mut self,
        parent: Option<usize>,
        vertex: u32,
        until: Instant,
    ) -> Option<Style> {
        let before = self.token.clone();
        let mut result = None;
        for (index, attempt) in self.awaited_attempts(parent, until) {
            self.token.attempt = before.attempt.max(attempt.number.into());
            self.token.label = in_flight_label(self.token.attempt);
            self.place_in_card(vertex);
            if result.is_none() && parent.is_some() {
                self.add_leg([Middle, Exit], attempt.sent, STEP_SECONDS);
            } else {
                self.add_leg([Exit, Exit], attempt.sent, STEP_SECONDS);
            }
            result = Some(self.animate_attempt(index, attempt, true));
        }
        self.token.attempt = before.attempt;
        result
    }

    /// The attempts of a handler that are in the graph and do not overlap, in order. Failures, retries and long attempts are preferred.
    fn awaited_attempts(&self, parent: Option<usize>, until: Instant) -> Vec<(usize, Attempt)> {
        let mut children = self.child_attempts(parent);
        children.retain(|(_, attempt)| {
            attempt.sent < until && attempt.ended <= until
                || attempt.sent == until && attempt.ended == until
                || parent.is_none()
                || until == NEVER
        });
        let last = children.last().map(|&(index, _)| index);
        sort::by_key(&mut children, |(index, attempt)| {
            let is_notable = attempt.succeeded != Some(true)
                || attempt.number > 1
                || attempt.left > attempt.ended;
            let is_final = is_notable && Some(*index) == last;
            (
                !is_final,
                !is_notable,
                if is_notable { attempt.sent.0 } else { !(attempt.ended - attempt.sent).0 },
            )
        });
        let mut kept: Vec<(usize, Attempt)> = Vec::new();
        for (index, attempt) in children {
            let overlaps =
                |other: &Attempt| attempt.sent < other.ended && other.sent < attempt.ended;
            let is_alike = |other: &Attempt| {
                (other.route, other.number, other.succeeded)
                    == (attempt.route, attempt.number, attempt.succeeded)
            };
            if kept.len() < MAX_CALLS
                && !kept.iter().any(|(_, other)| overlaps(other) || is_alike(other))
            {
                kept.push((index, attempt));
            }
        }
        sort::by_key(&mut kept, |&(index, _)| index);
        kept
    }

    fn child_attempts(&self, parent: Option<usize>) -> Vec<(usize, Attempt)> {
        let is_shown =
            |attempt: &Attempt| self.system.graph.edge_of[attempt.link as usize].is_some();
        let attempts = self.attempts.iter().copied();
        attempts
            .filter(|(_, attempt)| {
                attempt.parent == parent && is_shown(attempt) && self.legs.len() < MAX_LEGS
            })
            .collect()
    }

    /// Follows an attempt until its caller stops waiting, and leaves the token in the state that the caller sees.
    fn animate_attempt(&mut self, index: usize, attempt: Attempt, is_awaited: bool) -> Style {
        let (edge, _) = self.system.graph.edge_of[attempt.link as usize].unwrap_or_default();
        let first_leg = self.legs.len();
        let first = self.leg_end_times.len() - 1;
        let is_abandoned =
            attempt.ended < attempt.left || attempt.succeeded.is_none() && attempt.ended != NEVER;
        let outer_expiry = self.timeout_at;
        if is_abandoned {
            self.timeout_at = outer_expiry.min(attempt.ended);
        }
        let hop_seconds = HOP_SECONDS * reason::travel_time_factor(self, &attempt);
        if self.travel_to_callee(&attempt, edge, hop_seconds) {
            self.animate_in_callee(index, &attempt, edge, is_abandoned);
            if !is_abandoned
                && attempt.left != NEVER
                && (is_awaited || attempt.succeeded == Some(false))
            {
                self.place_on_wire(edge);
                if attempt.response == ResponseFate::Retransmitted && attempt.ended != NEVER {
                    let loss_label = tag(Mechanism::Spent(Delay::Retransmission));
                    self.lose_packet([Entrance, Middle], attempt.ended, loss_label);
                }
                let has_label = !self.token.label.text.is_empty();
                let min_seconds = hop_seconds * if has_label { 1.5 } else { 0.6 };
                self.add_leg([Entrance, Exit], attempt.ended, min_seconds);
                self.token.label.text.clear();
            }
        }
        self.timeout_at = outer_expiry;
        let (start, end) = (
            self.leg_end_times[first].1,
            self.animation_time(first, attempt.ended.min(self.recording.end)),
        );
        let timeout = netsplit_engine::plan::timetable::settings_at(self.plan, attempt.sent).routes
            [usize::from(attempt.route)]
        .timeout;
        let timeout_fraction = timeout
            .map_or(0.0, |timeout| (attempt.ended - attempt.sent).as_secs() / timeout.as_secs());
        if is_abandoned || (0.2..=1.0).contains(&timeout_fraction) {
            let expiry =
                if is_abandoned { end } else { start + (self.now().1 - start) / timeout_fraction };
            self.set_timeout_range(first_leg, (start, expiry), is_abandoned.then_some(end));
        }
        if is_abandoned {
            self.leg_end_times.truncate(
                first + self.leg_end_times[first..].partition_point(|&(_, time)| time < end).max(1),
            );
            self.leg_end_times.push((attempt.ended, end));
            self.token.label = Style::Waiting.label(if timeout_fraction > 0.99 {
                "timed out"
            } else {
                "cancelled"
            });
        }
        self.token.label.style
    }

    /// Shows a timeout on the legs from `first_leg` on that are in flight or abandoned. A leg keeps an earlier deadline.
    fn set_timeout_range(
        &mut self,
        first_leg: usize,
        (start, expiry): (f64, f64),
        abandoned_at: Option<f64>,
    ) {
        for leg in &mut self.legs[first_leg..] {
            let is_in_flight = matches!(leg.token.label.style, Style::Active | Style::Repeat);
            if (is_in_flight || abandoned_at.is_some_and(|at| leg.from >= at))
                && leg.timeout_range.is_none_or(|(_, deadline)| deadline > expiry)
            {
                leg.timeout_range = Some((start, expiry));
            }
        }
    }

    /// Animates the transit to the callee. Returns false if the attempt never arrives.
    fn travel_to_callee(&mut self, attempt: &Attempt, edge: u32, hop: f64) -> bool {
        self.place_on_wire(edge);
        let callee = self.plan.shape.topology.links[attempt.link as usize].to;
        let is_host_down =
            self.system.history.process_state_at(callee, attempt.sent).status == Status::HostDown;
        if attempt.arrived == NEVER && (is_host_down || !attempt.was_lost) {
            self.add_leg([Exit, Entrance], attempt.sent, hop);
            self.mark_decisive_stop(attempt.sent, true);
            self.token.label = self.token.label.style.label("no response");
            self.add_leg([Entrance, Entrance], attempt.ended, MIN_DISPLAY_SECONDS);
            return false;
        }
        if attempt.was_lost {
            let until = attempt.arrived.min(attempt.ended);
            self.lose_packet([Exit, Middle], until, reason::loss_reason(self, attempt));
        }
        if attempt.arrived == NEVER || attempt.was_lost && attempt.arrived > attempt.ended {
            return false;
        }
        self.add_leg([Exit, Entrance], attempt.arrived, hop);
        true
    }

    /// Animates a lost packet, which stops in the middle of its wire.
    fn lose_packet(&mut self, way: [Stop; 2], until: Instant, why: &str) {
        let label = self.token.label.clone();
        let now = self.now().0;
        self.add_leg(way, now, HOP_SECONDS * 0.6);
        self.mark_decisive_stop(now, true);
        self.token.label = Style::Bad.label(why);
        self.add_leg([Middle, Middle], until, MIN_DISPLAY_SECONDS);
        self.token.label = label;
    }

    /// Records that the token is at a place that may decide the request's outcome.
    fn mark_decisive_stop(&mut self, at: Instant, is_final: bool) {
        if !self.time_offset.1 && self.playback_second > Span::ZERO {
            self.time_offset = (self.now().1 - at.as_secs(), is_final);
        }
    }

    /// Animates an attempt inside the callee, from its arrival to its response.
    fn animate_in_callee(
        &mut self,
        index: usize,
        attempt: &Attempt,
        edge: u32,
        is_abandoned: bool,
    ) {
        let vertex = self.system.graph.edges[edge as usize].callee_card();
        let node = self.system.graph.vertices[vertex as usize].node;
        let has_waited = attempt.started != NEVER
            && attempt.started - attempt.arrived > self.playback_second.scaled(0.03)
            || attempt.started == NEVER && attempt.left > attempt.arrived;
        let reason = reason::for_attempt(self, index, attempt);
        let has_replicas = self.plan.shape.topology.nodes[node].members() > 1;
        self.mark_decisive_stop(
            attempt.arrived,
            has_waited || has_replicas || matches!(reason, Reason::NotAdmitted(_)),
        );
        self.place_in_card(vertex);
        if let Reason::NotAdmitted(label) = reason {
            self.token.label = label;
            return self.add_leg([Entrance, Entrance], attempt.left, STEP_SECONDS);
        }
        let mut stop = Entrance;
        if has_waited {
            self.add_leg([Entrance, QueueTail], attempt.arrived, STEP_SECONDS);
            self.add_leg([QueueTail, QueueHead], attempt.started.min(attempt.left), 0.4);
            stop = QueueHead;
        }
        if attempt.started != NEVER || !has_waited {
            self.add_leg([stop, Middle], self.now().0, STEP_SECONDS);
            stop = Middle;
            if self.animate_calls(Some(index), vertex, attempt.left).is_some() {
                stop = Exit;
            }
        }
        if let Reason::Gate(route, word) = reason {
            self.place_in_card(vertex);
            self.add_leg([stop, Exit], self.now().0, STEP_SECONDS);
            self.reject_at_gate(vertex, route, word, attempt.left);
            stop = Exit;
        }
        self.place_in_card(vertex);
        if stop == Middle {
            self.add_leg([Middle, Middle], attempt.left, 2.0 * STEP_SECONDS);
        }
        self.animate_background_calls(index, attempt, vertex);
        self.place_in_card(vertex);
        match reason {
            Reason::Inside(label) => self.token.label = label,
            Reason::Passed
                if self.token.label.style == Style::Waiting && attempt.succeeded == Some(false) => {
            }
            _ if attempt.succeeded == Some(true) => {
                self.token.label = reason::success_label(self, index, attempt);
            }
            _ => self.token.label.style = Style::Bad,
        }
        if !is_abandoned && attempt.left != NEVER {
            self.add_leg([stop, Entrance], attempt.left, 1.2 * STEP_SECONDS);
        }
    }

    /// Follows the calls that a handler or a broker started and did not wait for.
    fn animate_background_calls(&mut self, index: usize, parent: &Attempt, vertex: u32) {
        let mut children = self.child_attempts(Some(index));
        children.retain(|(_, attempt)| attempt.ended > parent.left);
        children.dedup_by_key(|(_, attempt)| (attempt.route, attempt.number));
        let token = self.token.clone();
        let clock_length = self.leg_end_times.len();
        let expires = self.timeout_at;
        for (child, attempt) in children.into_iter().take(MAX_CALLS) {
            self.token.attempt = attempt.number.into();
            (self.token.label, self.timeout_at) = (in_flight_label(self.token.attempt), NEVER);
            self.token.serial = token.serial ^ (child as u32) << 20;
            self.place_in_card(vertex);
            if attempt.sent - self.now().0 > self.playback_second.scaled(0.1) {
                self.add_leg([QueueTail, QueueHead], attempt.sent, STEP_SECONDS);
            }
            self.add_leg([Middle, Exit], attempt.sent, STEP_SECONDS);
            self.animate_attempt(child, attempt, false);
            self.leg_end_times.truncate(clock_length);
        }
        (self.token, self.timeout_at) = (token, expires);
    }

    /// Animates a call that the route's gate rejects.
    fn reject_at_gate(&mut self, vertex: u32, route: u16, word: &str, at: Instant) {
        let mut edges = self.system.graph.edges.iter();
        let Some(edge) =
            edges.position(|edge| edge.route == usize::from(route) && edge.caller_card() == vertex)
        else {
            return;
        };
        self.place_on_wire(edge as u32);
        self.add_leg([Exit, Middle], at, HOP_SECONDS * 0.6);
        self.mark_decisive_stop(at, true);
        self.token.label = Style::Bad.label(word);
        self.add_leg([Middle, Exit], at, MIN_DISPLAY_SECONDS);
        if let Some(leg) = self.legs.last_mut() {
            leg.is_rejection = true;
        }
        self.token.label.text.clear();
    }
}

/// The label of an attempt in flight.
fn in_flight_label(attempt: u32) -> Label {
    if attempt > 1 { Style::Repeat.label("retry") } else { Style::Active.label("") }
}
