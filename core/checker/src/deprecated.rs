//! Released names of items that have moved or been renamed. `docs/upgrading.md` lists the replacements.

pub(crate) mod renamed;

pub(crate) mod history {
    pub use crate::history::Completion as Outcome;
}
