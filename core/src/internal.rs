//! Items that only Netsplit's own programs need, by the crate that defines them. They are not public API, and any release may change them.

pub use netsplit_analysis::internal as analysis;
pub use netsplit_base::internal as base;
pub use netsplit_engine::internal as engine;
pub use netsplit_formats::internal as formats;
pub use netsplit_interop::internal as interop;
pub use netsplit_model::internal as model;
pub use netsplit_replay::internal as replay;
pub use netsplit_scenario::internal as scenario;
pub use netsplit_session::internal as session;
