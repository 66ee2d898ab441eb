//! Orders events by index, time or line.
//!
//! If every event has an index, events are ordered by index regardless of their timestamps, because clocks on different machines drift apart while
//! Jepsen numbers events as it observes them. Otherwise, if every event has a timestamp, events are ordered by time. Simultaneous events may have
//! happened in either order, so invocations come before completions, except that a process completes one operation before it invokes the next. Line
//! order is the last resort.

use netsplit_base::params::Issue;

use super::error::error_at_line;
use super::event::HistoryEvent;
use super::operation::{Clock, Timestamp};

/// Sorts the events and returns the sort order, which also determines their timestamps.
pub(super) fn sort_events(events: &mut [HistoryEvent]) -> Result<EventOrder, Issue> {
    let every_event = |predicate: fn(&HistoryEvent) -> bool| events.iter().all(predicate);
    let has_times = every_event(|event| event.time.is_some());
    if every_event(|event| event.index.is_some()) {
        events.sort_by_key(|event| event.index);
        check_unique_indices(events)?;
        let is_ascending = |sort_key: fn(&HistoryEvent) -> Option<u64>| {
            events.windows(2).all(|pair| sort_key(&pair[0]) <= sort_key(&pair[1]))
        };
        let agrees_with_index = if has_times {
            is_ascending(|event| event.time)
        } else {
            is_ascending(|event| Some(u64::from(event.line)))
        };
        return Ok(match (agrees_with_index, has_times) {
            (true, true) => EventOrder::IndexWithTime,
            (true, false) => EventOrder::Lines,
            (false, _) => EventOrder::Index,
        });
    }
    if has_times {
        events.sort_by_key(|event| event.time);
        return Ok(EventOrder::Time);
    }
    Ok(EventOrder::Lines)
}

fn check_unique_indices(events: &[HistoryEvent]) -> Result<(), Issue> {
    let duplicate = events.windows(2).find(|pair| pair[0].index == pair[1].index);
    duplicate.map_or(Ok(()), |pair| {
        let index = pair[1].index.unwrap_or_default();
        let first_line = pair[0].line.min(pair[1].line);
        let second_line = pair[0].line.max(pair[1].line);
        Err(error_at_line(
            second_line,
            format!("index {index} is already used on line {first_line}; each event needs a unique index"),
        ))
    })
}

/// The field by which events are ordered.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum EventOrder {
    /// Events are ordered by index. Their timestamps agree with that order and are used for display.
    IndexWithTime,
    /// Events are ordered by index, which contradicts their timestamps or line order.
    Index,
    Time,
    /// Events are ordered by line number.
    Lines,
}

impl EventOrder {
    pub(super) fn clock(self) -> Clock {
        match self {
            Self::IndexWithTime | Self::Time => Clock::Nanoseconds,
            Self::Index => Clock::Index,
            Self::Lines => Clock::Lines,
        }
    }

    /// The timestamp of the event at position `turn`.
    pub(super) fn timestamp_of(self, event: &HistoryEvent, turn: u32) -> Timestamp {
        let time = event.time.unwrap_or_default();
        match self {
            Self::IndexWithTime => Timestamp { at: time, turn },
            Self::Time => Timestamp::nanos(time),
            Self::Index => Timestamp { at: event.index.unwrap_or_default(), turn },
            Self::Lines => Timestamp { at: u64::from(event.line), turn },
        }
    }
}
