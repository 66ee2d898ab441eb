//! Items that only other Netsplit crates need. They are not part of the public API, and any release may change them.

pub use netsplit_replay::internal::{
    Architecture, Ending, Episode, FinalState, Focus, Query, RequestCause, SYSTEM, drawing,
    episode, latencies, opening_figure, set_causes, was_killed,
};
pub use netsplit_scenario::internal::*;

pub use crate::link::baseline::{CHANGED_FROM, reference_run};
pub use crate::link::focus::{ACTED, FOLLOW, read_acted, read_follow, write_acted, write_follow};
pub use crate::link::prefix::take_baseline;
pub use crate::link::step::{IN_STEP, linked_step};
pub use crate::link::tracking::{is_tracking_name, without_tracking};
pub use crate::link::view::is_view_name;
pub use crate::path_control::path_control;
