//! The side panel: sliders, the inspector and faults.

pub(crate) mod analysis;
pub(crate) mod faults;
pub(crate) mod field;
pub(crate) mod hint;
pub(crate) mod inspector;
pub(crate) mod panel;
pub(crate) mod parameters;
pub(crate) mod part;
pub(crate) mod prefetch;
pub(crate) mod product_defaults;
pub(crate) mod state_tables;
