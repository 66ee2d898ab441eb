//! Local quorums: which replicas count for a coordinator.

/// Maximum number of processes: nine replicas, plus nine spares or coordinators.
const MAX_PROCESSES: usize = 18;

/// The region of each process, for local quorums. By default all processes share one region.
///
/// Source: Apache Cassandra, "Guarantees and consistency levels" (`LOCAL_QUORUM`).
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Default)]
pub struct Regions([u8; MAX_PROCESSES]);

impl Regions {
    /// Builds the mapping from one region name per process, in index order. Names after the first 18 are ignored.
    pub fn of<'a>(names: impl IntoIterator<Item = &'a str>) -> Self {
        let mut known_names = Vec::new();
        let mut regions = [0; MAX_PROCESSES];
        for (region, name) in regions.iter_mut().zip(names) {
            let index = known_names.iter().position(|known_name| *known_name == name);
            *region = index.unwrap_or(known_names.len()) as u8;
            if index.is_none() {
                known_names.push(name);
            }
        }
        Self(regions)
    }

    /// True if a replica is in the region of a coordinator.
    pub(super) fn share_region(&self, replica: u32, coordinator: u32) -> bool {
        let region_of = |process: u32| self.0.get(process as usize).copied().unwrap_or_default();
        region_of(replica) == region_of(coordinator)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn processes_are_near_those_of_their_region() {
        let regions = Regions::of(["eu", "us", "eu", "asia"]);
        let same_region = |replica, coordinator| regions.share_region(replica, coordinator);
        assert!(same_region(0, 2) && same_region(3, 3));
        assert!(!same_region(0, 1) && !same_region(1, 3) && !same_region(2, 3));
        assert!(Regions::default().share_region(0, 8));
    }
}
