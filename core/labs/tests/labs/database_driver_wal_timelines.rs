//! Tests of `node_kinds::database::driver::wal::timelines`.

use netsplit_scenario::node_kinds::database::driver::wal::Lsn;
use netsplit_scenario::node_kinds::database::driver::wal::timelines::Timelines;

#[test]
fn fork_point_matches_a_linear_search() {
    let parent = |timeline: usize| {
        timeline.checked_sub(1 + timeline * timeline % 7 / 2).filter(|_| timeline != 150)
    };
    let mut timelines = Timelines::default();
    for timeline in 0..200 {
        timelines.push(Lsn(parent(timeline).map_or(0, |_| timeline as u32)), parent(timeline));
        for ancestor in 0..200 {
            let mut path = std::iter::successors(Some(timeline), |descendant| parent(*descendant));
            let child = path.find(|descendant| parent(*descendant) == Some(ancestor));
            assert_eq!(timelines.fork_point(timeline, ancestor), Lsn(child.unwrap_or(0) as u32));
        }
    }
}
