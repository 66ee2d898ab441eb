//! Validates a scenario and compiles it to a plan. This is the last step that can reject a scenario.

pub use netsplit_scenario::planner::*;

pub use crate::story::check_story;
