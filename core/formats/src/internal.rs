//! Items that only other Netsplit crates need. They are not public API, and any release may change them.

/// The YAML reader.
pub mod yaml {
    pub use crate::input::yaml::*;
}
pub use crate::answer::{fenced_scenario, is_only_mermaid, mentions_nodes, pasted_scenario};
pub use crate::block::expectation::{page_truncation, run_case};
pub use crate::block::poster::poster_name;
pub use crate::block::race::{variant_document, variant_json};
pub use crate::block::revision::{
    block_revisions, pinned_engine, resolve_adjusted, resolve_with_revisions, with_engine,
};
pub use crate::block::write::block_text;
pub use crate::input::error::ambiguous;
pub use crate::picture_link::{
    MAX_PICTURE_BYTES, PICTURE_HEAD_BYTES, check_picture_size, is_picture, link_in_picture,
    png_with_link, svg_with_link,
};
pub use crate::run_export::report::{impact_paragraph, report_with_codes};
