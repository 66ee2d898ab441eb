//! Decoding, YAML parsing and the error type that all readers share. [`open`] reads all that the page opens, [`scenario()`] only a scenario, and [`update_source`] writes a
//! change back into the scenario's text.

mod decode;
pub(crate) mod error;
mod open;
mod scenario;
mod source;
mod tree;
pub mod yaml;

pub(crate) use decode::lossy_text;
pub use decode::{Decoder, decode, has_byte_order_mark};
pub use error::{Choice, InputError, ambiguous};
pub use open::{Opened, open};
pub use scenario::{scenario, scenario_json};
pub use source::{locate_paths, print_source, update_source};
pub(crate) use source::{parse_raw, print_line, print_map};
