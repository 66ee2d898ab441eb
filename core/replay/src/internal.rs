//! Items that only other Netsplit crates need. They are no API, and any release may change them.

pub mod tested;
