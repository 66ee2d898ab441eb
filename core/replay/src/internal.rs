//! Items that only other Netsplit crates need. They are no API, and any release may change them.

pub use crate::figures::opening::opening_figure;

/// What a figure draws.
pub mod drawing {
    pub use crate::figures::drawing::*;
}
pub mod tested;
