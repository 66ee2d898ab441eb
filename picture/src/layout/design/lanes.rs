//! Wires change their levels in upright lanes between two layers, so they cross at right angles. Only wires from one port share a lane.
//!
//! The method follows Sander, "Layout of Directed Hypergraphs with Orthogonal Hyperedges", 2003.

use netsplit_base::sort;

/// Lines that are closer than this many pixels look like one.
const CLEARANCE: f64 = 6.0;

/// The number of places by which a trunk moves at most.
const MAX_MOVE: usize = 12;

/// Two wires on one line count as this many crossings.
const OVERLAP_COST: usize = 20;

/// The levels of a wire on both sides of a gap.
#[derive(Clone, Copy)]
pub(super) struct Bend {
    pub from: f64,
    pub to: f64,
    /// True for a wire that returns to the layer after the gap.
    pub is_loop: bool,
}

/// The wires from one port.
struct Trunk {
    bends: Vec<usize>,
    /// The level at which it arrives from the layer before.
    source: Option<f64>,
    /// The levels at which its wires go on.
    branches: Vec<f64>,
    range: (f64, f64),
}

impl Trunk {
    fn new(all: &[Bend], bends: &[usize]) -> Self {
        let Bend { from, is_loop, .. } = all[bends[0]];
        let branches: Vec<_> =
            bends.iter().map(|bend| all[*bend].to).chain(is_loop.then_some(from)).collect();
        let range = branches
            .iter()
            .fold((from, from), |range, level| (range.0.min(*level), range.1.max(*level)));
        Self { bends: bends.to_vec(), source: (!is_loop).then_some(from), branches, range }
    }

    fn meets(&self, other: &Self) -> bool {
        self.range.0 < other.range.1 + 2.0 * CLEARANCE
            && other.range.0 < self.range.1 + 2.0 * CLEARANCE
    }

    /// The crossings if this trunk stands before `later`.
    fn cost_before(&self, later: &Self) -> usize {
        let passes =
            |trunk: &Self, level: f64| usize::from(trunk.range.0 < level && level < trunk.range.1);
        let of_branch = |level: &f64| {
            let overlaps = later.source.is_some_and(|source| (source - level).abs() < CLEARANCE);
            passes(later, *level) + OVERLAP_COST * usize::from(overlaps)
        };
        self.branches.iter().map(of_branch).sum::<usize>()
            + later.source.map_or(0, |source| passes(self, source))
    }
}

/// The lane of each bend, and the number of lanes.
pub(super) fn assign(bends: &[Bend]) -> (Vec<usize>, usize) {
    let mut order: Vec<_> = (0..bends.len()).collect();
    sort::by_key(&mut order, |bend| (bends[*bend].is_loop, (bends[*bend].from * 16.0) as i64));
    let has_same_port = |bend: &usize, next: &usize| {
        !bends[*next].is_loop && (bends[*bend].from - bends[*next].from).abs() < 0.1
    };
    let mut trunks: Vec<_> =
        order.chunk_by(has_same_port).map(|group| Trunk::new(bends, group)).collect();
    trunks.retain(|trunk| trunk.range.1 - trunk.range.0 >= 0.01);
    // Parallel wires do not cross if the one that leads the way turns first.
    sort::by_key(&mut trunks, |trunk| {
        let (start, end) = trunk.range;
        let is_descending = trunk.source.map(|source| source < f64::midpoint(start, end));
        let rank = is_descending
            .map_or(start - end, |is_descending| if is_descending { -start } else { end });
        (is_descending.is_none(), is_descending, (rank * 16.0) as i64)
    });
    for index in 1..trunks.len() {
        let mut best = (0, index);
        let mut saved = 0;
        for place in (index.saturating_sub(MAX_MOVE)..index).rev() {
            let [trunk, other] = [&trunks[index], &trunks[place]];
            saved +=
                other.cost_before(trunk).cast_signed() - trunk.cost_before(other).cast_signed();
            best = best.max((saved, place));
        }
        trunks[best.1..=index].rotate_right(1);
    }
    let mut lanes = vec![0; bends.len()];
    let mut count = 0;
    for (index, trunk) in trunks.iter().enumerate() {
        let earlier = trunks[..index].iter().filter(|other| other.meets(trunk));
        let lane = earlier.map(|other| lanes[other.bends[0]] + 1).max().unwrap_or(0);
        for bend in &trunk.bends {
            lanes[*bend] = lane;
        }
        count = count.max(lane + 1);
    }
    (lanes, count)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn lanes(levels: &[(f64, f64)]) -> (Vec<usize>, usize) {
        assign(
            &levels.iter().map(|&(from, to)| Bend { from, to, is_loop: false }).collect::<Vec<_>>(),
        )
    }

    #[test]
    fn only_wires_from_one_port_or_far_apart_share_a_lane() {
        assert_eq!(lanes(&[(50.0, 0.0), (50.0, 100.0), (300.0, 200.0)]), (vec![0, 0, 0], 1));
        assert_eq!(lanes(&[(0.0, 100.0), (20.0, 120.0)]), (vec![1, 0], 2));
        assert_eq!(lanes(&[(100.0, 0.0), (120.0, 20.0)]), (vec![0, 1], 2));
        assert_eq!(lanes(&[(10.0, 10.0)]).1, 0);
    }

    #[test]
    fn a_wire_leaves_a_level_before_another_takes_it() {
        assert_eq!(lanes(&[(100.0, 0.0), (0.0, 200.0)]).0, [1, 0]);
    }
}
