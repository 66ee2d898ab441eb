//! Steps that all readers share: decoding, YAML, and refusals.

mod refusal;
pub(crate) mod yaml;

pub use refusal::{Choice, Refusal};
