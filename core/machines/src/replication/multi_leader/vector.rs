//! Version vectors: of the writes of each replica, how many are known.
//!
//! ```text
//! replica         0  1  2
//! one vector     [3, 1, 0]    includes [2, 1, 0]: whoever knows the first has seen all that the second knew
//! another        [2, 2, 0]    neither includes the other: they are concurrent
//! ```

/// The most replicas of a store.
const MOST: usize = 9;

/// A write, by the replica that took it and its number among those that it took, from 1.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub struct Dot {
    /// The replica.
    pub replica: u32,
    /// The number.
    pub number: u32,
}

/// Of the writes of each replica, the first so many.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Default)]
pub struct Vector([u32; MOST]);

impl Vector {
    /// Number of writes of a replica.
    pub fn of(&self, replica: u32) -> u32 {
        self.0[replica as usize]
    }

    /// True if it has a write.
    pub fn covers(&self, dot: Dot) -> bool {
        dot.number <= self.of(dot.replica)
    }

    /// True if it has all that another one has.
    pub fn includes(&self, other: &Self) -> bool {
        self.0
            .iter()
            .zip(&other.0)
            .all(|(own, theirs)| own >= theirs)
    }

    /// Adds a write, and with it all earlier ones of its replica.
    pub fn add(&mut self, dot: Dot) {
        let own = &mut self.0[dot.replica as usize];
        *own = dot.number.max(*own);
    }

    /// Adds all that another one has.
    pub fn join(&mut self, other: &Self) {
        for (own, theirs) in self.0.iter_mut().zip(&other.0) {
            *own = (*own).max(*theirs);
        }
    }
}
