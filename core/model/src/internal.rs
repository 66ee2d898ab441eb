//! Items that only other Netsplit crates need. They are no API, and any release may change them.

pub use crate::scenario::extension::field::{put, take};
pub use crate::scenario::extension::{
    CallKeys, Group, NodeKeys, Settings as ExtensionValues, WholeCall,
};
