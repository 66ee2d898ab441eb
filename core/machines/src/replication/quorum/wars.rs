//! The WARS model, which predicts staleness from message latencies.

use netsplit_base::time::Span;

/// The four one-way latencies between a coordinator and one replica: write, acknowledgement, read and response (the WARS
/// model). See [`fresh_after`].
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct WarsLatencies {
    /// One-way latency of the write request (the W in WARS).
    pub write: Span,
    /// One-way latency of the write acknowledgement (the A in WARS).
    pub acknowledgement: Span,
    /// One-way latency of the read request (the R in WARS).
    pub read: Span,
    /// One-way latency of the read response (the S in WARS).
    pub answer: Span,
}

/// The minimum delay after a write's acknowledgement at which a new read returns it (t-visibility). `trips` has one entry per replica and
/// is reordered; `write` and `read` are the quorum sizes.
///
/// ```text
/// write    W --> replica --> A      acknowledged once the fastest `write` replicas have responded
/// read     R --> replica --> S      answered once the fastest `read` replicas have responded
/// ```
///
/// W, A, R and S are the four latencies of a [`WarsLatencies`]. A read is fresh if one of the first `read` replicas to respond had the write when the
/// read reached it.
///
/// Source: Bailis et al. 2012, "Probabilistically bounded staleness for practical partial quorums", section 4.1.
pub fn fresh_after(trips: &mut [WarsLatencies], write: u32, read: u32) -> Span {
    sort_trips(trips, |trip| trip.write + trip.acknowledgement);
    let last_ack_trip = trips.get((write as usize).saturating_sub(1));
    let ack_time = last_ack_trip.map_or(Span::ZERO, |trip| trip.write + trip.acknowledgement);
    sort_trips(trips, |trip| trip.read + trip.answer);
    let read_quorum = trips.iter().take(read as usize);
    let stale_windows =
        read_quorum.map(|trip| trip.write.0.saturating_sub((ack_time + trip.read).0));
    Span(stale_windows.min().unwrap_or_default())
}

/// Sorts without allocating. The function pointer lets all callers share one compiled sort.
fn sort_trips(trips: &mut [WarsLatencies], latency: fn(&WarsLatencies) -> Span) {
    trips.sort_unstable_by_key(latency);
}

#[cfg(test)]
mod tests {
    use super::*;

    fn trip(times: [u64; 4]) -> WarsLatencies {
        let [write, acknowledgement, read, answer] = times.map(Span);
        WarsLatencies { write, acknowledgement, read, answer }
    }

    #[test]
    fn a_read_is_fresh_once_one_of_the_first_to_answer_has_the_write() {
        let trips = || [trip([1, 1, 9, 9]), trip([50, 1, 3, 1]), trip([20, 1, 5, 1])];
        // The write is acknowledged at 2. The second replica responds first, and receives the write at 50.
        assert_eq!(fresh_after(&mut trips(), 1, 1), Span(45));
        assert_eq!(fresh_after(&mut trips(), 1, 2), Span(13));
        assert_eq!(fresh_after(&mut trips(), 1, 3), Span(0));
        assert_eq!(fresh_after(&mut trips(), 2, 1), Span(26));
        assert_eq!(fresh_after(&mut trips(), 2, 2), Span(0));
        assert_eq!(fresh_after(&mut trips(), 3, 1), Span(0));
    }
}
