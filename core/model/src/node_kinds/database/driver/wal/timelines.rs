//! The tree of timelines. Skew-binary jump pointers find an ancestor in logarithmic time.

use super::Lsn;

struct Timeline {
    /// The last record that it shares with its parent.
    start: Lsn,
    /// A timeline that starts from the empty log is its own parent.
    parent: usize,
    jump: usize,
    depth: u32,
}

/// All timelines, oldest first.
#[derive(Default)]
pub(super) struct Timelines(Vec<Timeline>);

impl Timelines {
    pub(super) fn len(&self) -> usize {
        self.0.len()
    }

    /// Starts a timeline after the record `start`, which belongs to `parent`.
    pub(super) fn push(&mut self, start: Lsn, parent: Option<usize>) {
        let (parent, jump, depth) = parent.map_or((self.len(), self.len(), 0), |parent| {
            let near = &self.0[parent];
            let far = &self.0[near.jump];
            let merges = near.depth - far.depth == far.depth - self.0[far.jump].depth;
            (
                parent,
                if merges { far.jump } else { parent },
                near.depth + 1,
            )
        });
        self.0.push(Timeline {
            start,
            parent,
            jump,
            depth,
        });
    }

    /// The last record that a timeline inherits from `ancestor`; the empty log if it inherits none.
    pub(super) fn fork_point(&self, timeline: usize, ancestor: usize) -> Lsn {
        let mut own = &self.0[timeline];
        while own.depth > 0 && own.parent > ancestor {
            own = &self.0[if own.jump > ancestor {
                own.jump
            } else {
                own.parent
            }];
        }
        if own.parent == ancestor {
            own.start
        } else {
            Lsn::default()
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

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
}
