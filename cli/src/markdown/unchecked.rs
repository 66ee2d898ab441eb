//! Finds text that still looks like a block after all supported syntaxes have been parsed.

use super::{Content, Embed, FENCE_LANGUAGE, parse_opening_fence};

/// Reports every unparsed `netsplit` fence and, for each remaining `expect` key, the Netsplit markup above it.
///
/// A match that begins on a line in `examples` is reported at that line, so that the caller can filter it out.
pub(super) fn find_unchecked_blocks(rest: &str, examples: &[usize]) -> Vec<Embed> {
    let mut lookalikes: Vec<Embed> = Vec::new();
    let mut add_lookalike = |line, has_expect| {
        lookalikes.pop_if(|last| last.line == line);
        lookalikes.push(Embed { line, content: Content::Unknown(has_expect) });
    };
    let mut markup_line = None;
    let mut scenario_line = None;
    for (number, line) in (1..).zip(rest.lines()) {
        if is_netsplit_markup(line) || examples.contains(&number) {
            // Enclosing tags may put the Netsplit markup up to two lines below the start of an example.
            let example = examples.iter().find(|start| (**start..**start + 3).contains(&number));
            let number = example.copied().unwrap_or(number);
            markup_line = Some(number);
            // An included file is not read, so assume that it has an `expect`.
            let is_include = line.contains(":language:");
            if is_include || parse_opening_fence(line).is_some() {
                add_lookalike(number, is_include);
            }
        }
        if ["lab", "src", "nodes"].iter().any(|key| has_key(line, key)) {
            scenario_line = Some(number);
        }
        if has_expect(line) {
            // Fall back to the scenario's line: the class may follow the block, and a custom shortcode may have any name.
            if let Some(start) = markup_line.take().or(scenario_line) {
                add_lookalike(start, true);
            }
            scenario_line = None;
        }
    }
    lookalikes
}

fn is_netsplit_markup(line: &str) -> bool {
    let line = line.to_ascii_lowercase();
    let is_link_or_end_tag = line.contains("embed.js")
        || line.contains("](")
        || line.contains("</netsplit-lab") && !line.contains("<netsplit-lab");
    let has_markup_syntax = ["```", "~~~", "::", "<", "{", ":language:", "[source"]
        .iter()
        .any(|token| line.contains(token));
    line.contains(FENCE_LANGUAGE) && has_markup_syntax && !is_link_or_end_tag
}

pub(super) fn has_expect(line: &str) -> bool {
    has_key(line, "expect")
}

/// True if `key` appears in the line as a YAML or JSON key, rather than as a word in a sentence.
fn has_key(line: &str, key: &str) -> bool {
    line.match_indices(key).any(|(at, _)| {
        let (before, after) = (line[..at].trim_end(), &line[at + key.len()..]);
        let after = after.trim_start_matches("&quot;").trim_start_matches(['"', '\'', '\\', ' ']);
        let starts_entry = before.is_empty()
            || before.ends_with("\\n")
            || before.ends_with(['-', '>', '{', ',', '"', '\'', ';', '`']);
        starts_entry && after.starts_with(':')
    })
}
