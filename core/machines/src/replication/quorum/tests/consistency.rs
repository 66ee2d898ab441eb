//! Consistency of random histories under each quorum configuration.

use super::*;

fn run_history(settings: QuorumSettings, seed: u64, skew: Span) -> Vec<CompletedOperation> {
    Cluster::new(settings, seed, skew).run_with_crashes(60)
}

/// Number of seeds with operations whose versions contradict their real-time order.
fn count_inverted_runs(settings: QuorumSettings, skew: Span) -> u64 {
    let has_inversion = |seed: &u64| first_inversion(&run_history(settings, *seed, skew)).is_some();
    (0..SEEDS).filter(has_inversion).count() as u64
}

/// Runs with message loss, random delays, crashes that lose unsynced records, and clocks that are half a second apart.
#[test]
fn write_back_with_read_before_write_is_linearizable() {
    let skew = Span::from_millis(500);
    for (replicas, write, read) in [(3, 2, 2), (5, 3, 3), (5, 4, 2), (3, 3, 1)] {
        let settings = QuorumSettings {
            replicas,
            write,
            read,
            write_back: true,
            read_before_write: true,
            ..QuorumSettings::default()
        };
        let mut completed_count = 0;
        for seed in 0..SEEDS {
            let operations = run_history(settings, seed, skew);
            completed_count += operations.len();
            assert_eq!(first_inversion(&operations), None, "{settings:?}, seed {seed}");
        }
        assert!(completed_count > 1_000, "only {completed_count} operations were done");
    }
}

/// A read that starts after a write was confirmed never misses it, even where two reads may contradict each other.
#[test]
fn overlapping_quorums_see_acknowledged_writes_without_clock_skew() {
    let settings = QuorumSettings { read_repair: false, ..QuorumSettings::default() };
    for seed in 0..SEEDS {
        let history = run_history(settings, seed, Span::ZERO);
        let writes = history.iter().filter(|operation| operation.is_write);
        for (write, read) in writes.flat_map(|write| history.iter().map(move |read| (write, read)))
        {
            let is_later_read = !read.is_write && write.end < read.start;
            assert!(!is_later_read || read.version >= write.version, "seed {seed}");
        }
    }
}

#[test]
fn overlap_alone_is_not_linearizable() {
    let overlap_only = QuorumSettings { read_repair: false, ..QuorumSettings::default() };
    assert!(count_inverted_runs(overlap_only, Span::ZERO) > 0);
}

#[test]
fn clock_skew_loses_acknowledged_writes_without_read_before_write() {
    let skew = Span::from_millis(500);
    let write_back_only = QuorumSettings { write_back: true, ..QuorumSettings::default() };
    assert!(count_inverted_runs(write_back_only, skew) > SEEDS / 2);
    assert_eq!(count_inverted_runs(write_back_only, Span::ZERO), 0);
}

#[test]
fn without_overlap_reads_are_stale() {
    let partial_quorums = QuorumSettings { write: 1, read: 1, ..QuorumSettings::default() };
    assert!(count_inverted_runs(partial_quorums, Span::ZERO) > SEEDS / 2);
}
