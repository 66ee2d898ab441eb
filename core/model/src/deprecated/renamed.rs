//! The released names of renamed items, by the module that re-exports them.

pub(crate) mod link {
    pub use crate::link::LinkPrefix as Stem;
}

pub(crate) mod presets {
    pub use crate::presets::GalleryEntry as Listed;
}
