//! Version vectors and dots.

/// Maximum number of replicas.
const MAX_REPLICAS: usize = 9;

/// The unique ID of a write: its origin replica and sequence number.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub struct Dot {
    /// The replica that accepted the write.
    pub replica: u32,
    /// The sequence number at that replica, starting at 1.
    pub number: u32,
}

/// A version vector: the number of known writes from each of up to nine replicas.
///
/// ```text
/// replica         0  1  2
/// one vector     [3, 1, 0]    includes [2, 1, 0]: it is at least as high for every replica
/// another        [2, 2, 0]    neither includes the other: they are concurrent
/// ```
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Default)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub struct VersionVector([u32; MAX_REPLICAS]);

impl VersionVector {
    /// The vector's component for `replica`: the number of known writes that originated there.
    pub fn of(&self, replica: u32) -> u32 {
        self.0[replica as usize]
    }

    /// True if the vector includes the write `dot`.
    pub fn covers(&self, dot: Dot) -> bool {
        dot.number <= self.of(dot.replica)
    }

    /// True if this vector dominates or equals `other`.
    pub fn includes(&self, other: &Self) -> bool {
        self.0.iter().zip(&other.0).all(|(ours, theirs)| ours >= theirs)
    }

    /// Advances the vector to cover the write `dot`, and thus all earlier writes from the same replica.
    pub fn add(&mut self, dot: Dot) {
        let counter = &mut self.0[dot.replica as usize];
        *counter = dot.number.max(*counter);
    }

    /// Merges `other` into this vector, by element-wise maximum.
    #[doc(alias = "merge")]
    pub fn join(&mut self, other: &Self) {
        for (ours, theirs) in self.0.iter_mut().zip(&other.0) {
            *ours = (*ours).max(*theirs);
        }
    }
}
