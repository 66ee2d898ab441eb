//! Tests of `node_kinds::database::driver::wal::timelines`.

use netsplit_scenario::internal::tested::timelines::Timelines;
use netsplit_scenario::internal::tested::wal::Lsn;

#[test]
fn jumps_find_the_same_fork_point_as_a_walk() {
    let parent = |own: usize| {
        own.checked_sub(1 + own * own % 7 / 2)
            .filter(|_| own != 150)
    };
    let mut timelines = Timelines::default();
    for own in 0..200 {
        timelines.push(Lsn(parent(own).map_or(0, |_| own as u32)), parent(own));
        for ancestor in 0..200 {
            let mut path = std::iter::successors(Some(own), |own| parent(*own));
            let child = path.find(|own| parent(*own) == Some(ancestor));
            assert_eq!(
                timelines.fork_point(own, ancestor),
                Lsn(child.unwrap_or(0) as u32)
            );
        }
    }
}
