//! Loads the arguments of `claims`. The content of a file or of standard input decides whether it is a scenario or a document.

use netsplit_base::params::{Issue, Issues};
use netsplit_formats::input::decode;
use netsplit_formats::picture_link::is_picture;
use netsplit_formats::reader::{Content, Excerpt, read_input};
use netsplit_labs::link::Link;

use crate::markdown::{DocumentText, is_markdown};
use crate::source;

pub(super) enum Inputs {
    /// Scenarios with `claims`, each with its name.
    Labs(Vec<(String, Link)>),
    /// Documents whose blocks have an `expect`.
    Documents(Vec<DocumentText>),
}

/// # Errors
/// If an argument cannot be read, or a scenario is one of several arguments.
pub(super) fn load(names: &[String]) -> Result<Inputs, Issues> {
    if names.is_empty() {
        return source::open_or_all_labs(None).map(Inputs::Labs);
    }
    let is_alone = names.len() == 1;
    let mut documents = Vec::new();
    for name in names {
        let bytes = source::read_contents(name)?;
        match bytes.as_ref().and_then(|bytes| as_document(name, bytes, is_alone)) {
            Some(document) => documents.push(document),
            None if is_alone => {
                let (link, _) = source::open_loaded(name, bytes.as_deref())?;
                return Ok(Inputs::Labs(vec![source::with_name(name, link)]));
            }
            None => {
                let problem = format!(
                    "expected one scenario or only Markdown files, found {name} among several arguments"
                );
                return Err(Issue::whole(problem).into());
            }
        }
    }
    Ok(Inputs::Documents(documents))
}

/// Returns `None` for a scenario, a link or a picture. Prose is a document even without a block, so that a mistyped fence is no pass.
fn as_document(name: &str, bytes: &[u8], is_alone: bool) -> Option<DocumentText> {
    let text = decode(bytes).ok()?;
    let line_count = |text: &str| text.lines().filter(|line| !line.trim().is_empty()).count();
    let is_whole = |code: &Excerpt| line_count(&code.text) == line_count(&text);
    let reading = read_input(bytes).map(|reading| reading.content);
    let is_block = matches!(&reading, Ok(Content::Block(code)) if is_whole(code));
    let (is_certain, is_likely) = match &reading {
        Ok(Content::Scenario(code)) => {
            (is_whole(code) && !has_stray_block(&text), code.text.contains("claims"))
        }
        Ok(Content::Link(_)) => {
            (is_picture(bytes) || source::is_too_long(bytes), line_count(&text) == 1)
        }
        Ok(Content::Block(_)) => (false, false),
        // Either kind is an error, and the name selects the more helpful one.
        Err(_) => (source::is_too_long(bytes), !is_markdown(name)),
    };
    let document = DocumentText { name: source::display_name(name).to_owned(), text, is_block };
    let is_scenario = if is_alone {
        is_certain || is_likely && !document.has_blocks()
    } else {
        is_certain && !is_markdown(name)
    };
    (!is_scenario).then_some(document)
}

/// True if an unindented line opens a code fence or an element. The reader takes a document that starts like YAML for a broken scenario.
fn has_stray_block(text: &str) -> bool {
    const OPENINGS: [&str; 6] = ["`", "~", "<", ":", "{{", "{%"];
    let opens = |line: &str| OPENINGS.iter().any(|opening| line.starts_with(opening));
    text.lines().any(|line| opens(line) && line.contains("netsplit"))
}
