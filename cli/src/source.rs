//! Reads input. A scenario comes from a lab, a file, a picture, a link or standard input; a history from a file or standard input.

use std::cell::RefCell;
use std::fs::File;
use std::io::{self, ErrorKind, Read};

use netsplit_base::params::{Issue, Issues};
use netsplit_checker::history;
use netsplit_formats::block::Source;
use netsplit_formats::input::{decode, scenario_json};
use netsplit_formats::picture_link::MAX_PICTURE_BYTES;
use netsplit_formats::reader::blocks::{block_link, parse_block};
use netsplit_formats::reader::{Content, read_input};
use netsplit_labs::link::Link;
use netsplit_labs::presets;
use netsplit_scenario::runner;
use netsplit_scenario::scenario::{Document, located};
use netsplit_session::message_fault::opening::{block_address, retimed_link};

use crate::{embedded, markdown, output};

/// The input size limit, which rejects a huge file given by mistake before it exhausts memory.
const MAX_INPUT_BYTES: usize = 2_000_000;

/// The text of a scenario file, with its own line breaks.
pub(crate) struct SourceText {
    pub(crate) text: String,
    pub(crate) has_byte_order_mark: bool,
}

thread_local! {
    /// The JSON of each scenario file that was read. It is kept for [`positioned`], because standard input cannot be read twice.
    static SCENARIO_FILES: RefCell<Vec<String>> = const { RefCell::new(Vec::new()) };
}

/// Loads the scenario that a command-line argument names, and prints any link notices on standard error. Every command loads its scenarios through
/// this function.
///
/// # Errors
/// If the scenario does not exist or cannot be read.
pub(crate) fn open(source: &str) -> Result<Link, Issues> {
    open_with_text(source).map(|(link, _)| link)
}

/// Like [`open`], but also returns the contents of a file or of standard input.
///
/// # Errors
/// Those of [`open`].
pub(crate) fn open_with_text(source: &str) -> Result<(Link, Option<SourceText>), Issues> {
    open_loaded(source, read_contents(source)?.as_deref())
}

/// Reads a file or standard input; `None` if the argument is a lab or a link.
///
/// # Errors
/// If it cannot be read.
pub(crate) fn read_contents(source: &str) -> Result<Option<Vec<u8>>, Issues> {
    let bytes = (source == "-" || is_file(source)).then(|| read_scenario_bytes(source));
    let describe = if markdown::is_markdown(source) { file_error } else { scenario_error };
    bytes.transpose().map_err(|error| source_error(display_name(source), &describe(error)))
}

/// True if an input is too long for a text file.
pub(crate) fn is_too_long(bytes: &[u8]) -> bool {
    bytes.len() > MAX_INPUT_BYTES
}

/// Like [`open_with_text`], given the result of [`read_contents`].
///
/// # Errors
/// Those of [`open`].
pub(crate) fn open_loaded(
    source: &str,
    contents: Option<&[u8]>,
) -> Result<(Link, Option<SourceText>), Issues> {
    let (mut link, text) = if let Some(bytes) = contents {
        open_contents(source, bytes)?
    } else if presets::find(source).is_some() {
        (Link::open(&format!("lab={source}"), ""), None)
    } else {
        (follow(source)?, None)
    };
    link.document = link.document.with_limits(crate::arguments::run_limits());
    for notice in link.notices() {
        output::print_note(&notice);
    }
    Ok((link, text))
}

fn follow(address: &str) -> Result<Link, Issues> {
    Ok(retimed_link(Link::follow(address)?, Link::parts(address).0))
}

/// Opens a file or standard input, and prints what the reader has left out. A link, a block and a picture have no text.
fn open_contents(source: &str, bytes: &[u8]) -> Result<(Link, Option<SourceText>), Issues> {
    let name = display_name(source);
    let reading = read_input(bytes).map_err(|error| source_error(name, &error.problem))?;
    for note in &reading.left_out {
        output::print_note(&format!("{name}: {note}"));
    }
    let link = match reading.content {
        Content::Scenario(code) => {
            let link = parse_scenario(name, &code.in_place())?;
            return Ok((link, Some(SourceText::new(bytes, &code.text))));
        }
        Content::Link(address) => follow(&address),
        Content::Block(code) => open_block(source, &code.in_place()),
    };
    Ok((link.map_err(|issues| with_source_name(name, issues))?, None))
}

/// Opens a block of the file `source`, to which its `src` is relative.
fn open_block(source: &str, text: &str) -> Result<Link, Issues> {
    let block = parse_block(text)?;
    let scenario = match block.source() {
        Source::Lab(id) => Some(presets::named(id)?.text.to_owned()),
        Source::File(path) => Some(markdown::read_relative(source, path)?.1),
        _ => None,
    };
    follow(&block_address(&block, &block_link(&block, scenario.as_deref(), &[])?))
}

impl SourceText {
    /// `text` was decoded from `file`.
    fn new(file: &[u8], text: &str) -> Self {
        let newline = if file.contains(&b'\r') { "\r\n" } else { "\n" };
        Self {
            text: text.replace('\n', newline),
            has_byte_order_mark: netsplit_formats::input::has_byte_order_mark(file),
        }
    }
}

/// Reads one byte more than the largest valid input has.
fn read_scenario_bytes(source: &str) -> Result<Vec<u8>, ReadError> {
    let input = if source == "-" { standard_input() } else { Box::new(open_file(source)?) };
    let mut bytes = Vec::new();
    input.take(MAX_PICTURE_BYTES as u64 + 1).read_to_end(&mut bytes)?;
    Ok(bytes)
}

/// True if a scenario argument names a file, rather than a lab, a link or standard input.
pub(crate) fn is_file(source: &str) -> bool {
    source != "-" && presets::find(source).is_none() && !Link::is_meant(source)
}

/// Loads the given scenario, or every lab if none is given. Returns each scenario with its name.
///
/// # Errors
/// If the scenario cannot be read.
pub(crate) fn open_or_all_labs(text: Option<&str>) -> Result<Vec<(String, Link)>, Issues> {
    let open_named = |text: &str| open(text).map(|link| with_name(text, link));
    match text {
        Some(text) => Ok(vec![open_named(text)?]),
        None => presets::all().iter().map(|preset| open_named(preset.id)).collect(),
    }
}

/// A scenario with the name of its lab, or else the argument that named it.
pub(crate) fn with_name(source: &str, link: Link) -> (String, Link) {
    (link.lab.clone().unwrap_or_else(|| source.to_owned()), link)
}

/// Opens a file or standard input as a stream of any size.
///
/// # Errors
/// If it cannot be opened.
pub(crate) fn open_stream(source: &str) -> Result<Box<dyn Read>, Issues> {
    if source == "-" {
        return Ok(standard_input());
    }
    let file = open_file(source).map_err(|problem| source_error(source, &file_error(problem)))?;
    Ok(Box::new(file))
}

/// Reads the bytes of a history from a file or standard input, up to the limit of the checker.
///
/// # Errors
/// If the source cannot be read, or is too large.
pub(crate) fn read_history(source: &str) -> Result<Vec<u8>, Issues> {
    let bytes = if source == "-" {
        read_bytes(standard_input(), history::LARGEST)
    } else {
        open_file(source).and_then(|file| read_bytes(file, history::LARGEST))
    };
    bytes.map_err(|problem| source_error(display_name(source), &file_error(problem)))
}

/// Reads text from a file or standard input.
///
/// # Errors
/// If the source cannot be read.
pub(crate) fn read_text(source: &str) -> Result<String, Issues> {
    let result = if source == "-" { read_and_decode(standard_input()) } else { read_file(source) };
    result.map_err(|problem| source_error(display_name(source), &problem))
}

/// Reads text from a file. Here `-` does not mean standard input.
///
/// # Errors
/// If the source cannot be read.
pub(crate) fn read_file_text(path: &str) -> Result<String, Issues> {
    let file =
        open_file(path).map_err(|problem| error_message(problem, "file not found".to_owned()));
    file.and_then(read_and_decode).map_err(|problem| source_error(path, &problem))
}

/// Standard input, or the next input of an embedded command.
fn standard_input() -> Box<dyn Read> {
    match embedded::with_streams(|streams| streams.inputs.pop_front()) {
        Some(input) => Box::new(io::Cursor::new(input.unwrap_or_default())),
        None => Box::new(io::stdin().lock()),
    }
}

/// Name of a source, for messages.
pub(crate) fn display_name(source: &str) -> &str {
    match source {
        "-" => embedded::with_streams(|_| "input").unwrap_or("standard input"),
        _ => source,
    }
}

/// Parses scenario text into a link that has no lab and no settings.
fn parse_scenario(name: &str, text: &str) -> Result<Link, Issues> {
    if text.trim().is_empty() {
        let problem = "expected a scenario in YAML or JSON, found empty input; note that `> FILE` empties a file before it is read";
        return Err(source_error(name, problem));
    }
    let text = scenario_json(text).map_err(|refusal| source_error(name, &refusal.problem))?;
    let document = Document::parse(&text);
    SCENARIO_FILES.with_borrow_mut(|files| files.push(text));
    Ok(Link::to(document.map_err(|issues| with_source_name(name, issues))?))
}

/// Adds the line and column to each issue that originates in a scenario file. Issues caused by `--set` get no position.
pub(crate) fn positioned(mut issues: Issues) -> Issues {
    for text in take_loaded_files() {
        let plan_result = Document::parse(&text).and_then(|document| runner::plan(&document));
        let Err(file_issues) = plan_result else {
            continue;
        };
        let with_positions = located(&text, file_issues.clone());
        for issue in &mut issues.0 {
            if let Some(index) = file_issues.0.iter().position(|other| other == issue) {
                issue.clone_from(&with_positions.0[index]);
            }
        }
    }
    issues
}

/// Removes and returns the JSON of each scenario file that was read.
pub(crate) fn take_loaded_files() -> Vec<String> {
    SCENARIO_FILES.take()
}

/// Sets `name` as the path of the issues that concern the whole document.
fn with_source_name(name: &str, mut issues: Issues) -> Issues {
    for issue in issues.0.iter_mut().filter(|issue| issue.path.is_empty()) {
        name.clone_into(&mut issue.path);
    }
    issues
}

/// An error in reading a source.
enum ReadError {
    /// An I/O error.
    Io(io::Error),
    /// The contents are unsuitable; holds the error message.
    InvalidContents(String),
}

impl From<io::Error> for ReadError {
    fn from(error: io::Error) -> Self {
        Self::Io(error)
    }
}

fn read_file(name: &str) -> Result<String, String> {
    let file = open_file(name).map_err(scenario_error)?;
    read_and_decode(file)
}

fn open_file(name: &str) -> Result<File, ReadError> {
    let file = File::open(name)?;
    if file.metadata()?.is_dir() {
        let problem = "expected a file, found a directory";
        return Err(ReadError::InvalidContents(problem.to_owned()));
    }
    Ok(file)
}

/// The error message for an unreadable scenario.
fn scenario_error(problem: ReadError) -> String {
    let lab_ids: Vec<_> = presets::all().iter().map(|preset| preset.id).collect();
    let not_found_message = format!(
        "no lab or file with this name exists; give a lab, a file, a link, or - for standard input. The labs are {}",
        lab_ids.join(", ")
    );
    error_message(problem, not_found_message)
}

/// The error message for an unreadable file that is not a scenario.
fn file_error(problem: ReadError) -> String {
    let not_found_message =
        "file not found; give the path of an existing file, or - for standard input";
    error_message(problem, not_found_message.to_owned())
}

fn error_message(problem: ReadError, not_found_message: String) -> String {
    match problem {
        ReadError::InvalidContents(problem) => problem,
        ReadError::Io(error) if error.kind() == ErrorKind::NotFound => not_found_message,
        ReadError::Io(error) => format!("cannot read this file: {error}"),
    }
}

fn read_and_decode(input: impl Read) -> Result<String, String> {
    let bytes = read_bytes(input, MAX_INPUT_BYTES).map_err(scenario_error)?;
    decode(&bytes).map_err(|refusal| refusal.problem)
}

/// Reads the whole input, or fails if it exceeds `max_bytes`.
fn read_bytes(input: impl Read, max_bytes: usize) -> Result<Vec<u8>, ReadError> {
    let mut bytes = Vec::new();
    input.take(max_bytes as u64 + 1).read_to_end(&mut bytes)?;
    if bytes.len() > max_bytes {
        return Err(ReadError::InvalidContents(format!(
            "the input is too large: at most {max_bytes} bytes are allowed"
        )));
    }
    Ok(bytes)
}

fn source_error(path: &str, problem: &str) -> Issues {
    Issue::new(path, problem).into()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn reading_ends_at_the_limit() {
        let error = read_and_decode(io::repeat(b' ')).unwrap_err();
        assert!(error.contains("at most 2000000 bytes"), "{error}");
    }
}
