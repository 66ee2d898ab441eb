//! Items that only other Netsplit crates need. They are no API, and any release may change them.

pub use crate::views::why::change::{Change, Profile, Profiler, explain_change};
