//! The released names of renamed items, by the module that re-exports them.

pub(crate) mod session {
    pub use crate::session::{
        EditCommand as Intention, EditResult as Amended, LabStep as Offer,
        LinkRequest as WantedLink, OpenedLink as Opened, ScenarioRequest as Reading,
    };
}
