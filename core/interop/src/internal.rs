//! Items that only other Netsplit crates need. They are not public API, and any release may change them.

pub use crate::system_import::manifests::top::is_pod_usage;
