//! Deprecated aliases for public items that have been renamed. `docs/upgrading.md` lists the replacements.

pub(crate) mod renamed;

use crate::typography::Face;

#[deprecated = "use `state_timelines`"]
pub mod bands {
    pub use crate::state_timelines::draw;
}

pub(crate) mod operations {
    #[deprecated = "use `Highlight`"]
    pub type Standing<'a> = crate::operations::Highlight<'a>;
}

#[doc(hidden)]
impl Face {
    #[deprecated = "use `Face::Digit`"]
    #[expect(non_upper_case_globals, reason = "it replaces a variant")]
    pub const Tiny: Self = Self::Digit;
}
