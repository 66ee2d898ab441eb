//! The tree of timelines. Skew-binary jump pointers find an ancestor in logarithmic time.

use super::Lsn;

#[derive(Clone)]
struct Timeline {
    /// The last record that this timeline shares with its parent.
    fork_lsn: Lsn,
    /// A timeline that starts from the empty log is its own parent.
    parent: usize,
    skip_ancestor: usize,
    depth: u32,
}

/// All timelines, oldest first.
#[derive(Clone, Default)]
pub struct Timelines(Vec<Timeline>);

impl Timelines {
    pub(crate) fn len(&self) -> usize {
        self.0.len()
    }

    /// Starts a timeline after the record `start`, which belongs to `parent`.
    pub fn push(&mut self, start: Lsn, parent: Option<usize>) {
        let (parent, jump, depth) = parent.map_or((self.len(), self.len(), 0), |parent| {
            let parent_node = &self.0[parent];
            let jump_node = &self.0[parent_node.skip_ancestor];
            let has_equal_jumps = parent_node.depth - jump_node.depth
                == jump_node.depth - self.0[jump_node.skip_ancestor].depth;
            (
                parent,
                if has_equal_jumps { jump_node.skip_ancestor } else { parent },
                parent_node.depth + 1,
            )
        });
        self.0.push(Timeline { fork_lsn: start, parent, skip_ancestor: jump, depth });
    }

    /// The last record that a timeline inherits from `ancestor`; the empty log if it inherits none.
    pub fn fork_point(&self, timeline: usize, ancestor: usize) -> Lsn {
        let mut current = &self.0[timeline];
        while current.depth > 0 && current.parent > ancestor {
            current = &self.0[if current.skip_ancestor > ancestor {
                current.skip_ancestor
            } else {
                current.parent
            }];
        }
        if current.parent == ancestor { current.fork_lsn } else { Lsn::default() }
    }
}
