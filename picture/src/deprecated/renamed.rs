//! The released names of renamed items, by the module that re-exports them.

pub(crate) mod root {
    pub use crate::{latency_breakdown as why, time_range as stretch, typography as lettering};
}

pub(crate) mod layout {
    pub use crate::layout::ProcessArrangement as Crowd;
}

pub(crate) mod typography {
    pub use crate::typography::display_text as shown;
}

pub(crate) mod time_range {
    pub use crate::time_range::TimeRangeOptions as StretchOptions;
}
