//! Tests of `evaluation::stores::freshness`.

use netsplit_base::time::Instant;
use netsplit_scenario::evaluation::stores::freshness::{Ages, POINTS, by_versions};
use netsplit_scenario::evaluation::stores::staleness::Read;

use netsplit_base::time::Span;

fn read(age: u64, versions_behind: u32) -> Read {
    Read {
        invoked: Instant(1000),
        completed: Instant(1005),
        behind: versions_behind,
        age: Some(Span(age)),
        outdated: Span::ZERO,
    }
}

#[test]
fn visibility_delay_is_the_age_after_which_almost_no_read_is_stale() {
    let mut reads: Vec<_> = (0..5000).map(|age| read(age, u32::from(age < 100))).collect();
    // Four stale reads in 4,900 are below the threshold of 0.1%; five are above it.
    reads.extend([read(200, 1), read(300, 1), read(400, 1), read(500, 1)]);
    let visible_after = |reads: &[Read]| Ages::new(reads).visible_after();
    assert_eq!(visible_after(&reads), Some(Span(100)));
    reads.push(read(600, 1));
    assert_eq!(visible_after(&reads), Some(Span(201)));
    assert_eq!(visible_after(&[read(5, 1)]), None);
    assert_eq!(visible_after(&[]), None);
}

#[test]
fn each_point_of_the_age_curve_covers_equally_many_reads() {
    let reads: Vec<_> = (0..400).map(|age| read(age, u32::from(age < 20))).collect();
    let points = Ages::new(&reads).points();
    assert_eq!(points.len(), POINTS);
    assert_eq!(points[0], (4.5e-9, 0.0));
    assert_eq!([points[1].1, points[2].1], [0.0, 1.0]);
    let same_age_reads: Vec<_> = (0..400).map(|index| read(7, index % 4 / 3)).collect();
    assert_eq!(Ages::new(&same_age_reads).points(), [(Span(7).as_secs(), 0.75)]);
    assert_eq!(Ages::new(&[]).points(), []);
}

#[test]
fn the_version_curve_counts_back_from_the_newest_version() {
    let unwritten_key_read = Read { age: None, ..read(0, 0) };
    let reads = [read(1, 0), read(1, 1), read(1, 2), read(1, 50), unwritten_key_read];
    let points = by_versions(&reads);
    assert_eq!(points[..3], [(1.0, 0.25), (2.0, 0.5), (3.0, 0.75)]);
    assert_eq!(points[9], (10.0, 0.75));
    assert_eq!(by_versions(&[unwritten_key_read]), []);
}
