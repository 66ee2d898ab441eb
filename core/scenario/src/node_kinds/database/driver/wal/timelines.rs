//! The tree of timelines. Skew-binary jump pointers find an ancestor in logarithmic time.

use super::Lsn;

struct Timeline {
    /// The last record that this timeline shares with its parent.
    start: Lsn,
    /// A timeline that starts from the empty log is its own parent.
    parent: usize,
    jump: usize,
    depth: u32,
}

/// All timelines, oldest first.
#[derive(Default)]
pub struct Timelines(Vec<Timeline>);

impl Timelines {
    pub(crate) fn len(&self) -> usize {
        self.0.len()
    }

    /// Starts a timeline after the record `start`, which belongs to `parent`.
    pub fn push(&mut self, start: Lsn, parent: Option<usize>) {
        let (parent, jump, depth) = parent.map_or((self.len(), self.len(), 0), |parent| {
            let parent_node = &self.0[parent];
            let jump_node = &self.0[parent_node.jump];
            let has_equal_jumps = parent_node.depth - jump_node.depth
                == jump_node.depth - self.0[jump_node.jump].depth;
            (
                parent,
                if has_equal_jumps {
                    jump_node.jump
                } else {
                    parent
                },
                parent_node.depth + 1,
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
    pub fn fork_point(&self, timeline: usize, ancestor: usize) -> Lsn {
        let mut current = &self.0[timeline];
        while current.depth > 0 && current.parent > ancestor {
            current = &self.0[if current.jump > ancestor {
                current.jump
            } else {
                current.parent
            }];
        }
        if current.parent == ancestor {
            current.start
        } else {
            Lsn::default()
        }
    }
}
