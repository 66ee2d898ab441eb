//! Loads and validates the blocks of documents.

use std::path::Path;

use netsplit_base::params::{Issue, Issues, join_names};
use netsplit_formats::block::poster::poster_name;
use netsplit_formats::block::{Block, BlockError, Resolved, Source};
use netsplit_labs::presets;
use netsplit_session::message_fault::opening::retimed_block;

use super::{Content, Embed, find_embeds, unchecked};
use crate::{output, source};

/// A document from a file or standard input.
pub(crate) struct DocumentText {
    pub(crate) name: String,
    pub(crate) text: String,
    /// True if the whole text is one block, without a fence.
    pub(crate) is_block: bool,
}

impl DocumentText {
    /// # Errors
    /// If the file cannot be read.
    pub(crate) fn read(file: &str) -> Result<Self, Issues> {
        Ok(Self { name: file.to_owned(), text: source::read_file_text(file)?, is_block: false })
    }

    /// True if the text has a block, or something that looks like one.
    pub(crate) fn has_blocks(&self) -> bool {
        !self.embeds().is_empty()
    }

    fn embeds(&self) -> Vec<Embed> {
        if self.is_block {
            return vec![Embed { line: 0, content: Content::Text(self.text.clone()) }];
        }
        find_embeds(&self.name, &self.text)
    }
}

/// The blocks of all files.
#[derive(Default)]
pub(crate) struct LoadedDocuments {
    pub(crate) blocks: Vec<LoadedBlock>,
    /// The file and line of everything that looks like a block with an `expect`, but could not be read.
    pub(crate) unchecked_locations: Vec<(String, usize)>,
}

pub(crate) struct LoadedBlock {
    /// The file that contains the block's text.
    pub(crate) file: String,
    pub(crate) parsed: Block,
    pub(crate) resolved: Resolved,
    pub(crate) poster_name: String,
}

/// # Errors
/// The errors of all blocks, or if there is none.
pub(crate) fn load_blocks(texts: &[DocumentText]) -> Result<LoadedDocuments, Issues> {
    let mut document = LoadedDocuments::default();
    let mut issues = Issues::default();
    for text in texts {
        let file = &text.name;
        for embed in text.embeds() {
            let line = embed.line;
            let file_and_text = match embed.content {
                // Pad with blank lines so that line numbers in the block match those in the file.
                Content::Text(text) => Ok((file.clone(), "\n".repeat(line) + &text)),
                Content::File(path, is_changed) => match read_relative(file, &path) {
                    Ok((_, text)) if is_changed => Err(text.lines().any(unchecked::has_expect)),
                    read => read.map_err(|_| true),
                },
                Content::Unknown(has_expect) => Err(has_expect),
            };
            match file_and_text.map(|(file, text)| (resolve_block(&file, &text), file)) {
                Ok((Ok(block), _)) => document.blocks.push(block),
                Ok((Err(errors), file)) => issues.0.extend(
                    errors
                        .into_iter()
                        .map(|error| Issue::new(format!("{file}:{}", error.line), error.message)),
                ),
                Err(true) => document.unchecked_locations.push((file.clone(), line)),
                Err(false) => output::print_note(&format!(
                    "{file}:{line}: this block is not checked, because its form is not supported. Use an unindented code fence after a blank line."
                )),
            }
        }
    }
    if document.blocks.is_empty() && document.unchecked_locations.is_empty() && issues.is_empty() {
        let file_list_text = join_names(texts.iter().map(|text| text.name.as_str()));
        return Err(Issue::whole(format!(
            "expected a ```netsplit block in {file_list_text}, found none"
        ))
        .into());
    }
    issues.or(document)
}

fn resolve_block(file: &str, text: &str) -> Result<LoadedBlock, Vec<BlockError>> {
    let block = Block::parse(text)?;
    let source = match block.source() {
        Source::Lab(id) => presets::named(id).map(|lab| lab.text.to_owned()),
        Source::File(path) => read_relative(file, path).map(|(_, text)| text),
        _ => Ok(String::new()),
    };
    let source = source.map_err(|issues| block.source_error(issues.to_string()))?;
    Ok(LoadedBlock {
        file: file.to_owned(),
        resolved: retimed_block(&block, &source, &[])?,
        poster_name: poster_name(text, &source),
        parsed: block,
    })
}

/// Reads the file at `path`, which is relative to `file`, and returns its name and text.
pub(crate) fn read_relative(file: &str, path: &str) -> Result<(String, String), Issues> {
    if path.contains("://") || path.starts_with('/') {
        return Err(
            Issue::whole(format!("expected a path relative to this file, found {path}")).into()
        );
    }
    let name = Path::new(file).with_file_name(path).to_string_lossy().into_owned();
    source::read_file_text(&name).map(|text| (name, text))
}
