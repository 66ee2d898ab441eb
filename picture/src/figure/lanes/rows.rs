//! Spaces lanes evenly. Those that the reader's change has added go into the gaps, if they fit.

use netsplit_replay::figures::drawing::Lane;

/// The vertical places of lanes, in pixels.
pub(super) struct Rows {
    /// The middle of each lane, from the top.
    pub centers: Vec<f64>,
    /// The distance between regular lanes.
    pub pitch: f64,
    /// The smallest distance between any lanes.
    pub gap: f64,
}

impl Rows {
    pub(super) fn of(lanes: &[(u32, &Lane)], height: f64, min_gap: f64) -> Self {
        // Parallel calls fill the whole pitch of their lane.
        let groups = lanes.chunk_by(|(_, lane), (_, next)| {
            next.is_inserted && lane.strands.is_empty() && next.strands.is_empty()
        });
        let steady = Self::of_groups(&groups.map(<[_]>::len).collect::<Vec<_>>(), height);
        if steady.gap < min_gap { Self::of_groups(&vec![1; lanes.len()], height) } else { steady }
    }

    /// Each group is a regular lane and the inserted ones below it.
    fn of_groups(sizes: &[usize], height: f64) -> Self {
        let pitch = height / sizes.len() as f64;
        let mut rows = Self { centers: Vec::new(), pitch, gap: pitch };
        for (row, &size) in sizes.iter().enumerate() {
            // Only half a pitch is left below the last row.
            let gap = pitch / if row + 1 == sizes.len() { 2 * size - 1 } else { size } as f64;
            let first = (row as f64 + 0.5) * pitch;
            rows.centers.extend((0..size).map(|index| first + index as f64 * gap));
            rows.gap = rows.gap.min(gap);
        }
        rows
    }
}
