//! The one reader behind every entrance: a paste, a dropped file, the text editor, a file, standard input and the libraries.
//!
//! It classifies the input, and returns what it read and what it left out. A text that is a valid scenario is never altered.
//!
//! | module | finds |
//! |---|---|
//! | `answer` | the scenario among code blocks (`fences`) or between sentences (`prose`), by the shape of its `lines` |
//! | `fragments` | the settings that other blocks add to that scenario |
//! | `typography` | the quotes and spaces of chats and word processors |
//! | `links` | the links in Markdown, HTML and plain text |
//! | `foreign` | the formats that belong elsewhere |

mod answer;
pub mod blocks;
mod fences;
pub mod foreign;
mod fragments;
mod lines;
mod links;
mod prose;
#[cfg(test)]
mod tests;
mod typography;

use netsplit_scenario::scenario::{Document, LONGEST, is_yaml};

use crate::input::{decode, scenario_json};
use crate::picture_link::{MAX_PICTURE_BYTES, check_picture_size, is_picture, link_in_picture};
use foreign::Foreign;

/// The number of leading bytes by which an input is classified before it is read.
pub const HEAD_BYTES: usize = 65_536;

/// The first sentence of the prompt for an assistant.
pub const PROMPT_OPENING: &str =
    "Write a Netsplit scenario for the system at the end of this message, in the format below.";

/// The heading that ends the prompt. The user's own text follows it.
pub const PROMPT_LAST_HEADING: &str = "My system";

/// An input that Netsplit can open.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Reading {
    /// What was read.
    pub content: Content,
    /// A sentence for each part that may belong to the scenario, and was left out.
    pub left_out: Vec<String>,
}

/// The part of an input that opens. It is not validated yet.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Content {
    /// A scenario in YAML or JSON.
    Scenario(Excerpt),
    /// The text of a `netsplit` block.
    Block(Excerpt),
    /// A link.
    Link(String),
}

/// Consecutive lines of an input, or a scenario with the settings that other lines add to it.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Excerpt {
    /// Their text.
    pub text: String,
    /// The number of lines before them.
    pub lines_before: usize,
}

impl Excerpt {
    /// The text at its place in the input, so that errors name the lines of the input.
    pub fn in_place(&self) -> String {
        "\n".repeat(self.lines_before) + &self.text
    }

    /// Such as "lines 4 to 20".
    fn place(&self) -> String {
        let first = self.lines_before + 1;
        match self.text.trim_end().lines().count() {
            0 | 1 => format!("line {first}"),
            count => format!("lines {first} to {}", self.lines_before + count),
        }
    }
}

/// The reason why an input does not open.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Unreadable {
    /// What was expected, what was found, and where that belongs.
    pub problem: String,
    /// The format, if it is known and belongs elsewhere.
    pub found: Option<Foreign>,
}

impl From<String> for Unreadable {
    fn from(problem: String) -> Self {
        Self { problem, found: None }
    }
}

impl From<Foreign> for Unreadable {
    fn from(found: Foreign) -> Self {
        Self { problem: found.problem(), found: Some(found) }
    }
}

/// Checks the size of an input, given its first [`HEAD_BYTES`], before it is read.
///
/// # Errors
/// If it is too large for its format.
pub fn check_size(head: &[u8], bytes: usize) -> Result<(), Unreadable> {
    if is_picture(head) {
        return Ok(check_picture_size(bytes)?);
    }
    let head = crate::input::lossy_text(head);
    let limit = if links::is_saved_page(&head) { MAX_PICTURE_BYTES } else { LONGEST };
    if bytes <= limit {
        return Ok(());
    }
    let found =
        if bytes > MAX_PICTURE_BYTES { "more".to_owned() } else { format!("{bytes} bytes") };
    let too_large = || format!("expected a file of at most {limit} bytes, found {found}").into();
    Err(foreign::identify(&head).map_or_else(too_large, Unreadable::from))
}

/// True for JSON that [`read_input`] would return whole. The page and the JavaScript API open it without loading the rest of the reader.
pub fn is_plain_json(text: &str) -> bool {
    !is_yaml(text) && is_valid_scenario(text)
}

fn is_valid_scenario(text: &str) -> bool {
    let document = scenario_json(text).ok().and_then(|json| Document::parse(&json).ok());
    document.is_some_and(|document| document.scenario().is_ok())
}

/// Reads a scenario, an assistant's answer, a link, a Markdown block, a picture or a saved page.
///
/// # Errors
/// If the input is none of these, was cut off, is too large, or has a fault or an SLO that cannot be merged into its scenario.
pub fn read_input(bytes: &[u8]) -> Result<Reading, Unreadable> {
    check_size(&bytes[..bytes.len().min(HEAD_BYTES)], bytes.len())?;
    let whole = |content| Ok(Reading { content, left_out: Vec::new() });
    if is_picture(bytes) {
        return whole(Content::Link(link_in_picture(bytes)?));
    }
    let text = decode(bytes).map_err(|error| error.problem)?;
    if links::is_saved_page(&text) {
        return whole(Content::Link(links::link_of_saved_page(&text)?));
    }
    if text.trim().is_empty() || is_valid_scenario(&text) {
        return whole(Content::Scenario(typography::repaired(Excerpt { text, lines_before: 0 })));
    }
    answer::read(&typography::with_plain_indentation(&text))
}
