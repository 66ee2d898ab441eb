//! Lossless editing of a scenario's source text: YAML, JSON, or JSON with comments.
//!
//! `yaml_parser` and `jsonc-parser` supply the byte range of every key, value and comment. An edit replaces ranges of the text, so
//! all other bytes stay. Values always come from the scenario reader, which also checks the result.

mod align;
mod comments;
mod diff;
mod locate;
mod moves;
mod print;
mod spelling;
mod splice;
mod style;
mod syntax;
#[cfg(test)]
mod tests;

use netsplit_scenario::scenario::standardized;
use netsplit_scenario::scenario::{Document, read_json, strict_json};
use serde_json::Value;

use super::{InputError, scenario_json};
use align::approx_equal;
pub use locate::locate_paths;
use style::Style;
use syntax::Source;

/// Edits the text of a scenario so that it parses to `after`.
///
/// Only the values that differ are rewritten. Comments, key order, quoting, key aliases and the format are preserved, and new text follows the
/// surrounding style. A comment on or directly above an entry moves with it, and is removed with it. A YAML alias is kept as long as it has the right value.
///
/// ```
/// use netsplit_formats::input::{scenario, update_source};
///
/// let text = "v: 1\nduration: '5s' # keep it short\nnodes: {}\nworkload: {}\n";
/// let mut document = scenario(text).unwrap();
/// document.set("duration", "9s".into()).unwrap();
/// assert_eq!(update_source(text, &document).unwrap(), text.replace("5s", "9s"));
/// ```
///
/// # Errors
/// If `text` does not parse, or the edited text would not parse to `after`.
pub fn update_source(text: &str, after: &Document) -> Result<String, InputError> {
    let source_value = parse_raw(text)?;
    let before = Document::from_value(source_value.clone()).map_err(|issues| issues.to_string())?;
    let target = spelling::restore_spellings(&source_value, before.value(), after.value());
    let with_comments = |edited: String| {
        let has_target = |text: &String| parse_raw(text).is_ok_and(|it| approx_equal(&it, &target));
        comments::follow_items(text, &edited, [&source_value, &target])
            .filter(has_target)
            .unwrap_or(edited)
    };
    rewrite(text, source_value.clone(), &target).map(with_comments).ok_or_else(|| {
        "cannot apply this change without reformatting the scenario; edit its text instead"
            .to_owned()
            .into()
    })
}

/// Prints a scenario as compact YAML, with standard key names in reading order.
pub fn print_source(document: &Document) -> String {
    print_map(&standardized(document.value()))
}

/// Prints a map as compact YAML.
pub(crate) fn print_map(map: &Value) -> String {
    Style::default().print_document(map)
}

/// Prints a map entry on one line, however long.
pub(crate) fn print_line(key: &str, value: &Value) -> String {
    Style::default().print_inline_entry(Some(key), value) + "\n"
}

/// Parses `text` without normalizing its keys.
pub(crate) fn parse_raw(text: &str) -> Result<Value, InputError> {
    let json = strict_json(&scenario_json(text)?);
    read_json(json.as_bytes()).map_err(|issues| issues.to_string().into())
}

/// Edits a text in passes until it parses to `target`. Parsing after each pass reveals the aliases that an edited anchor affects.
fn rewrite(text: &str, mut current: Value, target: &Value) -> Option<String> {
    /// A value may need one pass each for dropping its tag or alias, renaming, removal and insertion.
    const PASSES_PER_VALUE: usize = 4;
    let mut text = text.to_owned();
    let mut style = None;
    for _ in 0..PASSES_PER_VALUE * (align::value_count(&current) + align::value_count(target)) {
        if approx_equal(&current, target) {
            return Some(text);
        }
        let source = Source::parse(&text)?;
        let style = *style.get_or_insert_with(|| Style::infer(&source));
        let edited = splice::apply(&text, diff::next_pass(&source, style, &current, target))?;
        if edited == text {
            break;
        }
        current = parse_raw(&edited).ok()?;
        text = edited;
    }
    None
}
