//! Items that only other Netsplit crates need. They are not public API, and any release may change them.

/// The YAML reader.
pub mod yaml {
    pub use crate::input::yaml::*;
}
pub use crate::block::expectation::{page_truncation, run_case};
pub use crate::block::poster::poster_name;
pub use crate::block::race::{variant_document, variant_json};
pub use crate::block::revision::{block_revisions, pinned_engine, resolve_adjusted, with_engine};
pub use crate::block::write::block_text;
pub use crate::input::error::ambiguous;
pub use crate::picture_link::{MAX_PICTURE_BYTES, link_in_picture, png_with_link, svg_with_link};
pub use crate::reader::blocks::{block_link, parse_block};
pub use crate::reader::foreign::{Foreign, is_system_file};
pub use crate::reader::{
    Content, Excerpt, HEAD_BYTES, PROMPT_LAST_HEADING, PROMPT_OPENING, Reading, Unreadable,
    check_size, is_plain_json, read_input,
};
pub use crate::run_export::report::impact_paragraph;
