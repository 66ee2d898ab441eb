//! The released names of renamed items, by the module that re-exports them.

pub(crate) mod input {
    pub use crate::input::InputError as Refusal;
}

pub(crate) mod run_export {
    pub use crate::run_export::notable_events as account;
}
