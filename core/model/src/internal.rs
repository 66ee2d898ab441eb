//! Items that only other Netsplit crates need. They are not part of the public API, and any release may change them.

pub use crate::link::baseline::{CHANGED_FROM, reference_run, relative_run, with_short_baseline};
pub use crate::link::changes::{Changes, with_sorted_sliders, without_faults};
pub use crate::link::completeness::{check_complete, is_boundary_name};
pub use crate::link::focus::FOLLOW;
pub use crate::link::introduction::{INTRO, numbered_page, starting_design};
pub use crate::link::prefix::take_baseline;
pub use crate::link::step::{IN_STEP, linked_step};
pub use crate::link::tracking::{is_tracking_name, without_tracking};
pub use crate::link::view::is_view_name;
pub use crate::merge::{Merged, carry, merge};
pub use crate::path_control::{part_slider_problem, path_control, with_slider_names};
pub use crate::subject::{ReadersFault, Subject};
pub use crate::view::{Pictures, View, ViewStep, read_list, write_list};
