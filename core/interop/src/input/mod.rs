//! Steps that all readers share: decoding, YAML, and refusals. [`scenario()`] reads a scenario in any format.

mod decode;
mod refusal;
mod scenario;
mod tree;
pub(crate) mod yaml;

pub use decode::{Decoder, decode};
pub use refusal::{Choice, Refusal};
pub use scenario::{scenario, scenario_json};
