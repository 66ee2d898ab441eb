//! The requests that are drawn: a slowed-down sample during playback, and those in flight in a paused figure.

use netsplit_base::sort;
use netsplit_base::time::{Instant, Span};
use netsplit_base::unit::Unit;
use netsplit_engine::plan::Plan;
use netsplit_engine::recording::Recording;
use netsplit_engine::vocabulary::BreakerState;

use super::SystemSource;
use super::callout::{LocatedSymptom, Symptom};
use super::script::{self, Leg};
use crate::figures::architecture::path::Path;
use crate::figures::cursor::{Cursor, Focus, playback_second};
use crate::figures::drawing::{Drawing, Label, Stop, Style};
use crate::figures::episode::Episode;

/// The maximum number of requests in a paused figure, besides the run's sample and the focused request.
const MAX_IN_FLIGHT: usize = 3;

/// The longest time without a request at the end of a design's path, in playback seconds.
const MAX_PATH_GAP: f64 = 1.0;

/// A path with more ends gets further requests for only this many.
const MAX_PATH_ENDS: usize = 2;

impl SystemSource {
    /// The animation moves of requests. Short moves are slowed to fractions of `playback_second`.
    pub(super) fn request_legs(
        &self,
        run: (&Plan, &Recording),
        requests: &[u32],
        playback_second: Span,
    ) -> Vec<Leg> {
        let mut legs = Vec::new();
        for &request in requests.iter().filter(|request| self.requests.is_traced(**request)) {
            let indices = self.attempt_ranges[request as usize].clone();
            let attempts =
                indices.map(|index| (index as usize, &self.attempts.all[index as usize]));
            let attempts = attempts
                .filter(|(_, attempt)| attempt.request == request && !attempt.is_handshake());
            let attempts: Vec<_> = attempts.map(|(index, attempt)| (index, *attempt)).collect();
            legs.extend(script::request_legs(self, run, (request, playback_second), &attempts));
        }
        legs
    }

    /// The episode of a request. Its still frame shows the last move that takes time, when the outcome is known.
    pub(in crate::figures) fn episode_of(
        &self,
        run: (&Plan, &Recording),
        focus: Focus,
    ) -> Option<Episode> {
        let Some(request) = focus.request else {
            return Some(Episode::at(focus, focus.at));
        };
        let legs = self.request_legs(run, &[request], Span::ZERO);
        let last = legs.iter().rfind(|leg| leg.from < leg.to).or(legs.last())?;
        Some(Episode::at(focus, Instant::from_secs(f64::midpoint(last.from, last.to))))
    }

    pub(super) fn add_requests(
        &self,
        cursor: &Cursor<'_>,
        drawing: &mut Drawing,
        symptoms: &[LocatedSymptom],
        path: &Path,
    ) {
        let run = (cursor.plan, cursor.recording);
        let playback_second = playback_second(cursor.plan);
        let witness = cursor.focused_request();
        let is_new = |request: &u32| self.requests.followed.binary_search(request).is_err();
        let (sample, others) = match (cursor.is_playing, witness.filter(is_new)) {
            (true, None) => (&self.legs[..], Vec::new()),
            (true, Some(request)) => {
                (&self.legs[..], self.request_legs(run, &[request], playback_second))
            }
            (false, _) => {
                (&[][..], self.request_legs(run, &self.in_flight_requests(cursor), Span::ZERO))
            }
        };
        let now = cursor.at.as_secs();
        // A slowed-down rejection would contradict a limiter that has tokens again.
        let shows_rejections = !cursor.is_playing
            || symptoms.iter().any(|(symptom, ..)| *symptom == Symptom::Rejecting);
        let on_path = self.path_legs(cursor, path).filter(|leg| Some(leg.token.serial) != witness);
        for leg in others.iter().chain(sample).chain(on_path) {
            if (leg.from..leg.to).contains(&now)
                && !self.is_leg_outdated(cursor, drawing, leg)
                && !self.has_failed_before_recovery(cursor, leg)
                && (shows_rejections || !leg.is_rate_limited)
            {
                let mut token = leg.token_at(now, playback_second.as_secs());
                // The queue's grey dots already represent abandoned requests, whose tokens would hide the queue.
                if token.way[1] == Stop::QueueHead
                    && leg.is_abandoned(now, playback_second.as_secs())
                {
                    continue;
                }
                if let Some(bulkheads) = &self.bulkheads {
                    let card = if token.is_on_wire {
                        self.graph.edges[token.place as usize].callee_card()
                    } else {
                        token.place
                    };
                    bulkheads.mark_callee(&mut token, card, leg.real.1);
                }
                if Some(token.serial) == witness {
                    drawing.focus = cursor.focus;
                    token.is_followed = true;
                }
                drawing.tokens.push(token);
            }
        }
    }

    /// The moves that keep requests on the path of a design while it plays. The run's sample may rarely take that path.
    fn path_legs<'a>(
        &'a self,
        cursor: &'a Cursor<'_>,
        path: &Path,
    ) -> impl Iterator<Item = &'a Leg> {
        let design = self.design.as_ref().filter(|_| cursor.is_playing);
        let ends = path.last_routes(&cursor.plan.shape.topology).into_iter().take(MAX_PATH_ENDS);
        ends.filter_map(move |route| Some((route, &design?.path_legs[route]))).flat_map(
            |(route, legs)| {
                legs.get_or_init(|| {
                    let second = playback_second(cursor.plan);
                    let requests = self.gap_fillers(route, second.scaled(MAX_PATH_GAP));
                    self.request_legs((cursor.plan, cursor.recording), &requests, second)
                })
            },
        )
    }

    /// Requests that take a route whenever none of the run's sample has for `gap`.
    fn gap_fillers(&self, route: usize, gap: Span) -> Vec<u32> {
        let mut requests = Vec::new();
        let mut due = Instant::ZERO;
        for attempt in
            self.attempts.all.iter().filter(|attempt| usize::from(attempt.route) == route)
        {
            let is_sampled = self.requests.followed.binary_search(&attempt.request).is_ok();
            let is_known = (attempt.request as usize) < self.attempt_ranges.len();
            if is_sampled || is_known && attempt.sent >= due && !requests.contains(&attempt.request)
            {
                requests.extend((!is_sampled).then_some(attempt.request));
                due = attempt.sent + gap;
            }
        }
        requests
    }

    fn in_flight_requests(&self, cursor: &Cursor<'_>) -> Vec<u32> {
        let requests = (0..).zip(&cursor.recording.operations);
        let open_requests: Vec<u32> = requests
            .take_while(|(_, request)| request.arrived <= cursor.at)
            .filter(|(id, request)| cursor.at < request.completed && self.requests.is_traced(*id))
            .map(|(id, _)| id)
            .collect();
        let mut shown_requests = self.requests.followed.clone();
        shown_requests
            .extend(open_requests.iter().step_by(open_requests.len() / MAX_IN_FLIGHT + 1));
        shown_requests.extend(cursor.focused_request());
        sort::ascending(&mut shown_requests);
        shown_requests.dedup();
        shown_requests
    }

    /// True if a slowed-down move belongs to a request that failed during a fault or at a breaker, which has since ended or closed.
    fn has_failed_before_recovery(&self, cursor: &Cursor<'_>, leg: &Leg) -> bool {
        let request = cursor.recording.operations.get(leg.token.serial as usize);
        request.filter(|request| !request.is_success() && cursor.is_playing).is_some_and(
            |request| {
                let ended = request.completed;
                let mut faults = cursor.plan.faults.iter();
                ended < self.gates.last_transition_to(BreakerState::Closed, cursor.at)
                    || faults.any(|fault| {
                        (fault.from..fault.to).contains(&ended) && fault.to <= cursor.at
                    })
            },
        )
    }

    /// True if the place of a slowed-down move has changed its state between the real move and the cursor.
    fn is_leg_outdated(&self, cursor: &Cursor<'_>, drawing: &Drawing, leg: &Leg) -> bool {
        let real = cursor.at.clamp(leg.real.0, leg.real.1);
        let place = leg.token.place as usize;
        let has_changed = |vertex: usize| {
            let status = |process, at| self.history.process_state_at(process, at).status;
            let mut processes = self.graph.vertices[vertex].processes.iter().copied();
            processes.all(|process| status(process, real) != status(process, cursor.at))
        };
        if !leg.token.is_on_wire {
            let mut processes = self.graph.vertices[place].processes.iter().copied();
            let is_gone = processes.all(|process| super::cards::is_down(cursor, process));
            return has_changed(place) || is_gone && leg.token.label.style != Style::Bad;
        }
        let edge = &self.graph.edges[place];
        let has_other_faults = cursor.plan.faults.iter().any(|fault| {
            let active_range = fault.from..fault.to;
            active_range.contains(&real) != active_range.contains(&cursor.at)
                && fault.links.contains(&edge.links[0])
        });
        // Only one wire of a route carries its gate.
        let mut route_wires = self
            .graph
            .edges
            .iter()
            .zip(&drawing.wires)
            .filter(|(other, _)| other.route == edge.route);
        let gate = route_wires.find_map(|(_, wire)| wire.gate.as_ref());
        let is_gate_closed =
            gate.is_some_and(|gate| matches!(gate.style, Style::Good | Style::Plain));
        has_other_faults
            || leg.is_rejection && is_gate_closed
            || has_changed(edge.callee_card() as usize)
    }

    /// The outcome of the focused request, for a callout that has no problem to report.
    pub(super) fn witness_callout(&self, cursor: &Cursor<'_>, drawing: &Drawing) -> Option<Label> {
        let id = cursor.focused_request()?;
        let request = &cursor.recording.operations[id as usize];
        let latency = Unit::Seconds.print(request.latency()?.as_secs());
        let is_stale = self.requests.read_of(id).is_some_and(|read| read.is_stale);
        let (style, verbs) = match (request.is_success(), is_stale) {
            (false, _) => (Style::Bad, ["fails after", "failed after"]),
            (true, true) => (Style::Bad, ["reads stale data in", "read stale data in"]),
            (true, false) => (Style::Plain, ["takes", "took"]),
        };
        let is_drawn = drawing.focus.is_some();
        // A slowed-down request sets out early, possibly before the fault that harms it.
        if cursor.at < request.arrived {
            return None;
        }
        // The clients' cards show no harm any more, so a harmed request is past, even while its slowed-down token travels.
        if style == Style::Bad && request.completed < self.recent_time_range(cursor).1 {
            let ended = Unit::Seconds.print(request.completed.as_secs());
            return is_drawn.then(|| {
                Style::Plain.label(format!("Earlier, at {ended}, a request {} {latency}", verbs[1]))
            });
        }
        let verb = verbs[usize::from(!is_drawn && request.completed <= cursor.at)];
        Some(style.label(format!("One request {verb} {latency}")))
    }
}
