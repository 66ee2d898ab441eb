//! The editors of settings: fields, the inspector and faults.

pub(crate) mod break_it;
pub(crate) mod faults;
pub(crate) mod field;
pub(crate) mod hint;
pub(crate) mod inspector;
pub(crate) mod parameters;
pub(crate) mod part;
pub(crate) mod pin;
pub(crate) mod prefetch;
pub(crate) mod product_defaults;
pub(crate) mod state_tables;
