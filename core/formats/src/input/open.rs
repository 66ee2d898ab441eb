//! Opens any input that the page and the command line open.

use netsplit_base::params::{Issue, Issues};
use netsplit_labs::link::Link;
use netsplit_labs::presets;

use super::scenario::validated;
use crate::block::Source;
use crate::reader::blocks::{block_link, parse_block};
use crate::reader::{Content, read_input};

/// The result of [`open`].
#[derive(Clone, PartialEq, Debug)]
#[non_exhaustive]
pub struct Opened {
    /// The scenario, with the seed and the view of its link or block.
    pub link: Link,
    /// A sentence for each part of the input that may belong to the scenario, and was left out. Show these to the user.
    pub left_out: Vec<String>,
}

/// Opens a scenario, an AI assistant's answer, a link, a Markdown block or a picture with its link, in any supported encoding.
///
/// ```
/// let opened = netsplit_formats::input::open(b"See [this run](https://example.org/?lab=start&seed=7).").unwrap();
/// assert_eq!(opened.link.seed, 7);
/// ```
///
/// # Errors
/// If the input is invalid or was cut off. For another tool's file, the error names its format.
pub fn open(bytes: &[u8]) -> Result<Opened, Issues> {
    let reading = read_input(bytes).map_err(|error| Issue::whole(error.problem))?;
    let link = match reading.content {
        Content::Scenario(code) => Link::to(validated(&code.in_place())?),
        Content::Link(address) => Link::follow(&address)?,
        Content::Block(code) => {
            let block = parse_block(&code.in_place())?;
            let lab = if let Source::Lab(id) = block.source() {
                Some(presets::named(id)?.text)
            } else {
                None
            };
            Link::follow(&block_link(&block, lab, &[])?.address())?
        }
    };
    Ok(Opened { link, left_out: reading.left_out })
}
