//! Finds what still looks like a block after all known forms have been read.

use super::{Content, Embed, LANGUAGE, opening};

/// Reports the markup that names Netsplit above each `expect` key, and every fence that was not read.
///
/// A lookalike that begins on one of the lines in `examples` is reported with that line.
pub(super) fn find(rest: &str, examples: &[usize]) -> Vec<Embed> {
    let mut lookalikes: Vec<Embed> = Vec::new();
    let mut report = |line, has_expect| {
        lookalikes.pop_if(|last| last.line == line);
        lookalikes.push(Embed {
            line,
            content: Content::Unknown(has_expect),
        });
    };
    let (mut markup, mut scenario) = (None, None);
    for (number, line) in (1..).zip(rest.lines()) {
        if is_markup(line) || examples.contains(&number) {
            // The markup that names Netsplit may be inside a tag or two.
            let example = examples
                .iter()
                .find(|start| (**start..**start + 3).contains(&number));
            let number = example.copied().unwrap_or(number);
            markup = Some(number);
            // The text of an included file is unknown.
            let includes = line.contains(":language:");
            if includes || opening(line).is_some() {
                report(number, includes);
            }
        }
        if ["lab", "src", "nodes"].iter().any(|key| has_key(line, key)) {
            scenario = Some(number);
        }
        if has_expect(line) {
            // The class of a block may also follow it, and a shortcode of the author's may have any name.
            if let Some(start) = markup.take().or(scenario) {
                report(start, true);
            }
            scenario = None;
        }
    }
    lookalikes
}

fn is_markup(line: &str) -> bool {
    let line = line.to_ascii_lowercase();
    let is_address = line.contains("embed.js")
        || line.contains("](")
        || line.contains("</netsplit-lab") && !line.contains("<netsplit-lab");
    let has_marks = ["```", "~~~", "::", "<", "{", ":language:", "[source"]
        .iter()
        .any(|marks| line.contains(marks));
    line.contains(LANGUAGE) && has_marks && !is_address
}

pub(super) fn has_expect(line: &str) -> bool {
    has_key(line, "expect")
}

/// True if a line has a key of YAML or JSON, and not just that word in a sentence.
fn has_key(line: &str, key: &str) -> bool {
    line.match_indices(key).any(|(at, _)| {
        let (before, after) = (line[..at].trim_end(), &line[at + key.len()..]);
        let after = after
            .trim_start_matches("&quot;")
            .trim_start_matches(['"', '\'', '\\', ' ']);
        let starts_entry = before.is_empty()
            || before.ends_with("\\n")
            || before.ends_with(['-', '>', '{', ',', '"', '\'', ';', '`']);
        starts_entry && after.starts_with(':')
    })
}
