//! The link parameters for the request that a figure follows, and for the reader's last fault.

use netsplit_base::time::{Instant, Span};
use netsplit_replay::internal::Focus;

/// The request of a paused figure: its arrival time and its number, as in `5.82s,37`.
pub const FOLLOW: &str = "follow";

/// The time of the reader's last fault, then the request that was drawn, if any: `5.85s,5.82s,37`.
pub const ACTED: &str = "acted";

/// Splits off a leading time.
fn split_time(text: &str) -> Option<(Span, Option<&str>)> {
    let (time, rest) = text.split_once(',').unzip();
    Some((time.unwrap_or(text).parse().ok()?, rest))
}

/// Parses the value of [`FOLLOW`].
pub fn read_follow(text: &str) -> Option<Focus> {
    let (time, request) = split_time(text)?;
    Some(Focus {
        at: Instant(time.0),
        request: request.map(str::parse).transpose().ok()?,
    })
}

/// The value of [`FOLLOW`].
pub fn write_follow(focus: Focus) -> String {
    let time = Span(focus.at.0);
    focus
        .request
        .map_or_else(|| time.to_string(), |request| format!("{time},{request}"))
}

/// Parses the value of [`ACTED`] into seconds and the request.
pub fn read_acted(text: &str) -> Option<(f64, Option<Focus>)> {
    let (time, drawn) = split_time(text)?;
    let focus = drawn.and_then(read_follow);
    (focus.is_some() == drawn.is_some()).then_some((time.as_secs(), focus))
}

/// The value of [`ACTED`].
pub fn write_acted((seconds, drawn): (f64, Option<Focus>)) -> String {
    let time = Span::from_secs(seconds);
    drawn.map_or_else(
        || time.to_string(),
        |focus| format!("{time},{}", write_follow(focus)),
    )
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn values_round_trip_and_malformed_ones_are_rejected() {
        let at = Instant(3_400_000_001);
        for drawn in [
            None,
            Some(Focus::instant(at)),
            Some(Focus {
                at,
                request: Some(7),
            }),
        ] {
            assert_eq!(read_acted(&write_acted((3.5, drawn))), Some((3.5, drawn)));
        }
        for text in ["", "soon", "1s,", "1s,2s,-1", "1s,2s,3,4"] {
            assert_eq!(read_acted(text), None, "{text}");
        }
    }
}
