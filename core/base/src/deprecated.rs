//! Deprecated aliases for released items that have moved or been renamed. `docs/upgrading.md` lists the replacements.

pub(crate) mod renamed;

use crate::topology::NodeShape;

pub(crate) mod panel {
    #[deprecated = "use `panel::StateTimelineRow`"]
    pub type BandRow = crate::panel::StateTimelineRow;
    #[deprecated = "use `panel::StateTimelineSpan`"]
    pub type BandSpan = crate::panel::StateTimelineSpan;
    #[deprecated = "use `panel::StateTimeline`"]
    pub type Bands = crate::panel::StateTimeline;
    #[deprecated = "use `panel::StateTable`"]
    pub type Strip = crate::panel::StateTable;
    #[deprecated = "use `panel::StateTableRow`"]
    pub type StripRow = crate::panel::StateTableRow;
}

#[doc(hidden)]
impl NodeShape {
    #[deprecated = "use `endpoints().start`"]
    pub fn first_taker(&self) -> u32 {
        self.endpoints().start
    }

    #[deprecated = "use `endpoints().len()`"]
    pub fn takers(&self) -> u32 {
        self.endpoints().len() as u32
    }
}
