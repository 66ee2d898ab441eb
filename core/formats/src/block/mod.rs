//! `netsplit` blocks: the YAML or JSON in a Markdown code fence or in a `<netsplit-lab>` element.
//!
//! A block is read in two phases, because this crate does no I/O. [`Block::parse`] finds its [`Source`], the caller loads that, and
//! [`Block::resolve`] gives a link that the page opens. The steps of the block become the `story.tries` of the link's scenario.
//!
//! ```
//! use netsplit_formats::block::Block;
//!
//! let block = Block::parse("lab: start\nset: { attempts: 2 }").unwrap();
//! let resolved = block.resolve(netsplit_labs::presets::first().text, &[]).unwrap();
//! assert!(resolved.link.address().starts_with("?lab=start&v=2&attempts=2"));
//! ```

mod edits;
pub(crate) mod expectation;
mod keys;
pub mod poster;
pub(crate) mod race;
mod resolve;
pub mod revision;
#[cfg(test)]
mod tests;
mod text;
pub mod write;

use netsplit_base::params::{Issue, Issues};
use netsplit_labs::link::Link;
use serde_json::Value;

pub use expectation::{Case, Expectation, page_truncation, run_case};
use keys::Keys;
pub use race::{Variant, variant_document, variant_json};
pub use text::BlockError;
use text::SourceMap;

/// A parsed `netsplit` block: the YAML or JSON that embeds a simulation in Markdown or HTML. Its settings are not yet validated against a scenario.
#[derive(Clone, Debug)]
pub struct Block {
    source_map: SourceMap,
    keys: Keys,
    source: Source,
    /// The keys that belong to an inline scenario.
    inline_scenario: Value,
}

/// The source of the scenario that a `netsplit` Markdown block embeds.
#[derive(Clone, PartialEq, Eq, Debug)]
#[non_exhaustive]
pub enum Source {
    /// The scenario is written in the block itself.
    Inline,
    /// The lab (built-in example scenario) with this id. An id consists of lower-case letters, digits and hyphens.
    Lab(String),
    /// The scenario file at this path, relative to the Markdown or HTML document that contains the block.
    File(String),
}

/// A `netsplit` Markdown block whose scenario has been loaded and validated, so that it is ready to run.
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct Resolved {
    /// A shareable link that holds the scenario with the block's settings, walkthrough steps and embed options applied.
    pub link: Link,
    /// The block's title, or else the scenario's.
    pub title: String,
    /// The requested height of the embedded simulation, in pixels.
    pub height: Option<u32>,
    /// Its height on a phone, in pixels.
    pub phone_height: Option<u32>,
    /// The height that the embedded simulation must not exceed, in pixels.
    pub max_height: Option<u32>,
    /// The parts that the embedded simulation leaves out: `title`, `timeline`, `verdict` or `sentence`.
    pub hide: Vec<String>,
    /// The designs that run side by side, in the order of `compare`. Empty if the block compares none.
    pub variants: Vec<Variant>,
    /// The number of walkthrough steps that the embedded simulation shows.
    pub steps: usize,
    /// The test cases: one for the block's initial scenario, then one for each step. With `compare`, each design has its own.
    pub cases: Vec<Case>,
}

/// The top-level entries of a text that belong to a block, and not to its scenario.
pub(crate) fn block_keys(text: &str) -> serde_json::Map<String, Value> {
    let Ok((_, Value::Object(mut entries))) = SourceMap::parse(text) else {
        return serde_json::Map::new();
    };
    entries.retain(|key, value| keys::is_block_key(key, value));
    entries
}

impl Block {
    /// Parses a block. It may be indented as a whole, and may have a byte order mark and CRLF line breaks.
    ///
    /// # Errors
    /// Syntax errors, unknown keys and values of the wrong type.
    pub fn parse(text: &str) -> Result<Self, Vec<BlockError>> {
        let (text, value) = SourceMap::parse(text)?;
        let (keys, source, inline) =
            keys::split_block(value).map_err(|issues| text.locate_issues(&issues))?;
        Ok(Self { source_map: text, keys, source, inline_scenario: inline })
    }

    /// The source of the block's scenario. The caller loads it and passes its text to [`Self::resolve`].
    pub fn source(&self) -> &Source {
        &self.source
    }

    /// Builds the error to report if the block's scenario cannot be loaded. The error points at the key that names the lab or file.
    pub fn source_error(&self, problem: impl Into<String>) -> Vec<BlockError> {
        self.source_map.locate_issues(&self.source_issue(problem.into()))
    }

    /// Applies the block's settings to `source`, the scenario text loaded from [`Self::source`]. A block with an inline scenario ignores `source`.
    ///
    /// As in a link, `e` may select an earlier revision of a lab in place of `source`. `revisions` has the scenario of each of the block's
    /// [revisions](revision::block_revisions) that is not built in.
    ///
    /// # Errors
    /// Everything that is wrong with the scenario, or with a setting, option, step or expectation. Without `e`, these are the
    /// errors of the current lab, if the block applies to no revision.
    pub fn resolve(&self, source: &str, revisions: &[String]) -> Result<Resolved, Vec<BlockError>> {
        revision::resolve_adjusted(self, source, revisions, |_, _| {})
    }

    fn source_issue(&self, problem: String) -> Issues {
        let path = match self.source {
            Source::Inline => "",
            Source::Lab(_) => "lab",
            Source::File(_) => "src",
        };
        let path = path.to_owned();
        Issue::new(path, problem).into()
    }
}
