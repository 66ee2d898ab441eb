//! Steps that all readers share: decoding, YAML, and refusals.

mod decode;
mod jsonc;
mod refusal;
mod tree;
pub(crate) mod yaml;

pub use decode::{Decoder, decode};
pub use refusal::{Choice, Refusal};
