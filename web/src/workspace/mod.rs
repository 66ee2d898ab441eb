//! The workspace for the user's own design.

pub(crate) mod canvas;
pub(crate) mod guidance;
pub(crate) mod import;
pub(crate) mod state;
pub(crate) mod text;
pub(crate) mod toolbar;
pub(crate) mod zones;
