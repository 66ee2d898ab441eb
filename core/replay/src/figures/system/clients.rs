//! The card of a client: its load, and how its latest requests fared.

use netsplit_base::time::Instant;
use netsplit_base::unit::Unit;
use netsplit_engine::observer::{RunSnapshot, TimeAxis};
use netsplit_engine::vocabulary::BreakerState;

use super::SystemSource;
use super::cards::CardBuilder;
use super::requests::{DominantHarm, OutcomeTally};
use crate::figures::cursor::{Cursor, playback_second};
use crate::figures::drawing::{Content, Style};
use crate::figures::queue::source::recent_rate;
use crate::figures::requests_between;
use crate::replay::retries::RepeatKind;

/// The minimum number of requests from which the window of the charts gives a percentage.
const MIN_WINDOW_REQUESTS: u32 = 8;

/// A harm is sporadic if fewer requests than this are expected to suffer it within the window of the charts.
const MIN_EXPECTED_HARMS: u32 = 3;

/// The minimum mean number of requests in the window of the charts from which a card states a rate.
const MIN_RATE_REQUESTS: f64 = 3.0;

impl SystemSource {
    /// The longest time range over which outcomes are counted. Like a fault, a breaker that closes starts a new range.
    pub(super) fn recent_time_range(&self, cursor: &Cursor<'_>) -> (Instant, Instant) {
        let (from, to) = cursor.recent_time_range();
        let [opened, closed] = [BreakerState::Open, BreakerState::Closed]
            .map(|state| self.gates.last_transition_to(state, cursor.at));
        (from.max(closed), if opened.max(closed) < to { to } else { cursor.at })
    }

    /// The responses that a client has got within the window of the charts. Light traffic and a sporadic
    /// harm need the longer range, because the card would flicker.
    pub(super) fn recent_tally(&self, cursor: &Cursor<'_>, client: usize) -> OutcomeTally {
        let (from, to) = self.recent_time_range(cursor);
        let second = playback_second(cursor.plan);
        let tally = |from, to| self.requests.tally_in_range(client, (from, to));
        // No request may fall between two samples of playback.
        let window = TimeAxis::of(cursor.recording).window().max(second.scaled(0.2));
        let latest = tally(from.max(Instant(to.0.saturating_sub(window.0))), to);
        let longer = tally(from, to);
        let is_sporadic = longer.dominant_harm().is_some_and(|harm| {
            latest.dominant_harm().is_none()
                && harm.percent * latest.ended_count() < 100 * MIN_EXPECTED_HARMS
                && tally(to, to + second).dominant_harm().is_some()
        });
        if is_sporadic || latest.ended_count() < MIN_WINDOW_REQUESTS { longer } else { latest }
    }
}

/// The percentage of retries and hedges in the attempt rate on a client's card.
pub(super) fn retry_percent(moment: &RunSnapshot<'_>, client: usize) -> u32 {
    let recording = moment.recording;
    let course = TimeAxis::of(moment.recording);
    let route = moment.plan.shape.client_routes[client].map(usize::from);
    let Some(route) = route.filter(|route| RepeatKind::for_route(moment.plan, *route).is_some())
    else {
        return 0;
    };
    let (from, to) = course.range_before(course.before(moment.at));
    let attempts = recent_rate(moment, &recording.routes[route].attempts) * (to - from).as_secs();
    if attempts < 10.0 || recording.sampled > 0 {
        return 0;
    }
    let requests = requests_between(recording, from, to)
        .iter()
        .filter(|request| usize::from(request.client) == client);
    (100.0 - 100.0 * requests.count() as f64 / attempts).round() as u32
}

/// False if requests are so rare that the window of the charts would make each look like a burst.
fn is_rate_measurable(moment: &RunSnapshot<'_>) -> bool {
    let recording = moment.recording;
    let windows = recording.end.as_secs() / TimeAxis::of(recording).window().as_secs();
    recording.sampled > 0 || recording.operations.len() as f64 >= MIN_RATE_REQUESTS * windows
}

impl CardBuilder<'_> {
    pub(super) fn show_client(&mut self) {
        let moment = self.moment;
        let requests = &self.system.requests;
        let node = self.vertex.node;
        let tally = self.system.recent_tally(moment, node);
        if let Some(DominantHarm { percent, label, .. }) = tally.dominant_harm() {
            self.add_note(label.style, format!("{percent} % {}", label.text));
        }
        if let retries @ 25.. = retry_percent(moment, node) {
            self.add_note(Style::Repeat, format!("{retries} % are retries"));
        }
        if let Some(count) = tally.notable_overdue_count() {
            self.add_note(Style::Waiting, format!("{count} overdue"));
        }
        if let Some(route) = moment.plan.shape.client_routes[node] {
            let attempts =
                recent_rate(moment, &moment.recording.routes[usize::from(route)].attempts);
            if attempts >= 1.0 && is_rate_measurable(moment) {
                self.card.tag = Style::Plain.label(format!("{attempts:.0}/s"));
            }
        }
        if let Some(latency) = tally.mean_latency().filter(|_| self.card.notes.is_empty()) {
            let text = format!("avg {}", Unit::Seconds.print(latency));
            match requests.initial_mean_latency(node).filter(|first| latency > 3.0 * first) {
                Some(first) => self.add_note(
                    Style::Waiting,
                    format!("{text}, was {}", Unit::Seconds.print(first)),
                ),
                None => self.add_note(Style::Plain, text),
            }
        }
        (self.row.content, self.row.chips) = (Content::Outcomes, tally.representative_outcomes());
    }
}
