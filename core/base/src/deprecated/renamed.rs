//! The released names of renamed items, by the module that re-exports them.

pub(crate) mod root {
    pub use crate::random as luck;
}

pub(crate) mod frame {
    pub use crate::frame::InFlightMessage as Flight;
}

pub(crate) mod random {
    pub use crate::random::{RandomKey as Fortune, Rng as Luck, mix64 as mixed};
}

pub(crate) mod panel {
    pub use crate::panel::LogFilter as Sought;
}

pub(crate) mod params {
    pub use crate::params::{
        ErasedField as Held, Ratio as Share, capitalize as capital, join_names as listed,
    };
}

pub(crate) mod params_declared {
    pub use crate::params::declared::{ErasedField as Held, empty_value as bare};
}

pub(crate) mod summary {
    pub use crate::summary::{CheckOutcome as Holds, Polarity as Better, Prediction as Expected};
}
