//! The link parameters for the request that a figure traces, and for the last fault that the user injected.

use netsplit_base::time::{Instant, Span};
use netsplit_replay::figures::cursor::Focus;

/// The link parameter for the request that a paused figure shows: its arrival time and number, as in `5.82s,37`.
pub const FOLLOW: &str = "follow";

/// The link parameter for the time of the user's last injected fault, followed by the request on display, if any: `5.85s,5.82s,37`.
pub(crate) const ACTED: &str = "acted";

/// Splits off a leading time.
fn split_time(text: &str) -> Option<(Span, Option<&str>)> {
    let (time, rest) = text.split_once(',').unzip();
    Some((time.unwrap_or(text).parse().ok()?, rest))
}

/// Parses the value of [`FOLLOW`].
pub(crate) fn read_follow(text: &str) -> Option<Focus> {
    let (time, request) = split_time(text)?;
    Some(Focus { at: Instant(time.0), request: request.map(str::parse).transpose().ok()? })
}

/// Formats the value of [`FOLLOW`].
pub(crate) fn write_follow(focus: Focus) -> String {
    let time = Span(focus.at.0);
    focus.request.map_or_else(|| time.to_string(), |request| format!("{time},{request}"))
}

/// Parses the value of [`ACTED`] into seconds and the request.
pub(crate) fn read_acted(text: &str) -> Option<(f64, Option<Focus>)> {
    let (time, focus_text) = split_time(text)?;
    let focus = focus_text.and_then(read_follow);
    (focus.is_some() == focus_text.is_some()).then_some((time.as_secs(), focus))
}

/// Formats the value of [`ACTED`].
pub(crate) fn write_acted((seconds, drawn_request): (f64, Option<Focus>)) -> String {
    let time = Span::from_secs(seconds);
    drawn_request
        .map_or_else(|| time.to_string(), |focus| format!("{time},{}", write_follow(focus)))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn values_round_trip_and_malformed_ones_are_rejected() {
        let at = Instant(3_400_000_001);
        for focus in [None, Some(Focus::instant(at)), Some(Focus { at, request: Some(7) })] {
            assert_eq!(read_acted(&write_acted((3.5, focus))), Some((3.5, focus)));
        }
        for text in ["", "soon", "1s,", "1s,2s,-1", "1s,2s,3,4"] {
            assert_eq!(read_acted(text), None, "{text}");
        }
    }
}
