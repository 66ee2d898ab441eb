//! The playback speed at which the real messages of a cluster can be watched.

use std::ops::Range;

use netsplit_base::sort;
use netsplit_base::time::{Instant, Span};
use netsplit_engine::plan::Plan;
use netsplit_engine::recording::{Recording, TraceEvent};

use super::leaders::LeadershipHistory;
use super::link_endpoints;
use crate::figures::axis::Axis;
use crate::figures::cursor::{Focus, playback_second};
use crate::figures::episode::Episode;
use crate::replay::retries::entries_between;

/// Playback durations in seconds: a typical message, the longest gap between messages, and the whole episode.
const MESSAGE_SECONDS: f64 = 0.45;
const MAX_GAP_SECONDS: f64 = 0.7;
const EPISODE_SECONDS: f64 = 6.0;

/// A write has four callouts to read, so it plays more slowly than a sequence diagram.
const WRITE_SLOWDOWN: f64 = 1.6;

const MAX_MESSAGES: usize = 400;

/// A playback schedule that slows down while messages between `processes` are in flight, and speeds up between them.
pub(super) fn message_schedule(
    (plan, recording): (&Plan, &Recording),
    processes: &Range<u32>,
    from: Instant,
) -> Vec<(Instant, f64)> {
    let horizon = from + playback_second(plan) * 4;
    let flights =
        entries_between(recording, from, horizon).iter().filter_map(|entry| match entry.what {
            TraceEvent::Sent { link, arrives, .. } if entry.at < arrives && arrives < horizon => {
                link_endpoints(plan, processes, link).map(|_| (entry.at, arrives - entry.at))
            }
            _ => None,
        });
    let flights: Vec<_> = flights.take(MAX_MESSAGES).collect();
    let mut latencies: Vec<_> = flights.iter().map(|flight| flight.1.0).collect();
    sort::ascending(&mut latencies);
    let Some(median_latency) = latencies.get(latencies.len() / 2).copied().map(Span) else {
        return Vec::new();
    };
    let playback_seconds = |span: Span| MESSAGE_SECONDS * span.as_secs() / median_latency.as_secs();
    let mut pace = vec![(from, 0.0)];
    let mut at = from;
    let mut seconds = 0.0;
    for (sent, latency) in flights {
        for (until, max) in
            [(sent, MAX_GAP_SECONDS), (sent + latency.min(median_latency * 3), EPISODE_SECONDS)]
        {
            if at < until && seconds < EPISODE_SECONDS {
                (at, seconds) = (until, seconds + playback_seconds(until - at).min(max));
                pace.push((at, seconds));
            }
        }
    }
    pace
}

/// The episode of a write that commits without waiting for an election. Its still frame is just before the commit.
pub(super) fn write_episode(
    store: &LeadershipHistory,
    recording: &Recording,
    focus: Focus,
) -> Option<Episode> {
    let path = store.appends.write_path(recording, focus.request?, focus.at)?;
    let completed = recording.operations[path.request as usize].completed;
    let limit = focus.at + store.max_timeout.scaled(0.5);
    if path.committed.max(completed) > limit {
        return None;
    }
    let times = path.transits.iter().flat_map(|transit| [transit.sent, transit.arrives]);
    let axis = Axis::new(times.filter(|at| *at <= completed).collect(), (0.05, 0.0));
    let mut pace = axis.episode(focus)?.pace;
    for (_, seconds) in &mut pace {
        *seconds *= WRITE_SLOWDOWN;
    }
    let still_frame_time = path.entry.at + (path.committed - path.entry.at).scaled(0.8);
    Some(Episode { pace, ..Episode::at(focus, still_frame_time) })
}
