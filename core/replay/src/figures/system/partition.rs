//! The sides of a network partition.

use netsplit_engine::plan::Plan;

/// By process: its side of a network partition, 1 or 2; 0 if it is on neither.
pub(super) fn process_sides(plan: &Plan, is_cut: &dyn Fn(u32) -> bool) -> Vec<u8> {
    let links = plan.shape.topology.links.iter().zip(0..);
    let partitioned_links: Vec<_> =
        links.filter(|(_, index)| is_cut(*index)).map(|(link, _)| link).collect();
    let mut sides = vec![0; plan.shape.processes.len()];
    if let Some(first) = partitioned_links.first() {
        sides[first.from.min(first.to) as usize] = 1;
    }
    for link in partitioned_links.iter().cycle().take(3 * partitioned_links.len()) {
        for (known, opposite) in [(link.from, link.to), (link.to, link.from)] {
            if sides[known as usize] > 0 && sides[opposite as usize] == 0 {
                sides[opposite as usize] = 3 - sides[known as usize];
            }
        }
    }
    sides
}

/// The side that all of these processes are on, or else 0.
pub(super) fn common_side(sides: &[u8], processes: &[u32]) -> u8 {
    let mut sides = processes.iter().map(|process| sides[*process as usize]);
    sides.next().filter(|first| sides.all(|side| side == *first)).unwrap_or(0)
}
