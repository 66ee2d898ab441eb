//! Released names of items that have been renamed. `docs/upgrading.md` lists the replacements.

pub(crate) mod renamed;

use netsplit_base::panel::StateTable;
use netsplit_base::time::Instant;

use crate::replay::Replay;

#[doc(hidden)]
impl Replay {
    #[deprecated = "use `state_tables`"]
    pub fn strips(&self, at: Instant, node: u32) -> Vec<StateTable> {
        self.state_tables(at, node)
    }
}
