//! Finds the scenario in an AI assistant's answer, and recognises a Mermaid diagram.

use pulldown_cmark::{Event, Parser, Tag, TagEnd};

/// A line with this many words, and a capital first, is a sentence and not a misspelt key.
const SENTENCE_WORDS: usize = 4;

/// The key of a line such as `nodes:` or `"v": 1`.
fn key_of(line: &str) -> Option<&str> {
    let (key, rest) = line.split_once(':')?;
    let key = key.trim_matches('"');
    let is_key = key.chars().all(|letter| letter.is_ascii_lowercase() || letter == '_');
    (is_key && !key.is_empty() && !rest.starts_with('/')).then_some(key)
}

fn is_blank_or_comment(line: &str) -> bool {
    matches!(line.trim(), "" | "---")
        || ["#", "//"].iter().any(|mark| line.trim_start().starts_with(mark))
}

fn starts_as_scenario(text: &str) -> bool {
    let first = text.trim_start_matches('\u{feff}').lines().find(|line| !is_blank_or_comment(line));
    first
        .map(str::trim_start)
        .is_some_and(|line| line.starts_with(['{', '/', '%']) || key_of(line).is_some())
}

fn has_key(text: &str, key: &str) -> bool {
    text.match_indices(key)
        .any(|(at, _)| text[at + key.len()..].trim_start_matches('"').starts_with(':'))
}

/// True if a text may be, or may contain, a scenario.
pub fn mentions_nodes(text: &str) -> bool {
    has_key(text, "nodes")
}

/// The scenario in the code blocks of a Markdown text, and the number of lines before it. Of several whole scenarios it is the last, because a
/// conversation ends with the corrected one. `None` if the text is a scenario itself.
pub fn fenced_scenario(text: &str) -> Option<(String, usize)> {
    if starts_as_scenario(text) {
        return None;
    }
    let mut blocks = Vec::new();
    let mut current = None;
    for (event, range) in Parser::new(text.trim_start_matches('\u{feff}')).into_offset_iter() {
        match (event, &mut current) {
            (Event::Start(Tag::CodeBlock(kind)), _) if kind.is_fenced() => {
                current = Some((String::new(), range.start));
            }
            (Event::Text(part), Some((code, _))) => code.push_str(&part),
            (Event::End(TagEnd::CodeBlock), _) => blocks.extend(current.take()),
            _ => {}
        }
    }
    blocks.retain(|(code, _)| mentions_nodes(code) && starts_as_scenario(code));
    let (code, start) = blocks
        .into_iter()
        .max_by_key(|(code, _)| (has_key(code, "workload"), has_key(code, "v")))?;
    Some((code, text.trim_start_matches('\u{feff}')[..start].matches('\n').count() + 1))
}

/// The scenario in pasted text. A chat's Copy button keeps the code fence, but a selection loses it, and may indent with no-break spaces.
pub fn pasted_scenario(text: &str) -> String {
    let with_spaces = |line: &str| {
        let rest = line.trim_start_matches([' ', '\u{a0}']);
        line[..line.len() - rest.len()].replace('\u{a0}', " ") + rest
    };
    let text: String = text.split_inclusive('\n').map(with_spaces).collect();
    fenced_scenario(&text).map(|(code, _)| code).or_else(|| between_prose(&text)).unwrap_or(text)
}

/// Drops the prose before and after a scenario. Any doubtful line stays, so that the parser reports it.
fn between_prose(text: &str) -> Option<String> {
    let lines: Vec<_> = text.split_inclusive('\n').collect();
    let is_first = |line: &&str| line.starts_with('{') || key_of(line).is_some();
    let start = if starts_as_scenario(text) { 0 } else { lines.iter().position(is_first)? };
    let is_code = |line: &&str| {
        is_blank_or_comment(line)
            || line.starts_with([' ', '\t', '-', '{', '}', ']'])
            || key_of(line).is_some()
    };
    let lines = &lines[start..];
    let (code, rest) = lines.split_at(lines.iter().take_while(|line| is_code(line)).count());
    let is_sentence = |line: &&str| {
        line.starts_with("```")
            || line.starts_with(char::is_uppercase)
                && !line.contains(['{', '['])
                && line.split_whitespace().count() >= SENTENCE_WORDS
    };
    let mut before_sentence = rest.iter().take_while(|line| !is_sentence(line));
    let ends = rest.iter().any(is_sentence)
        && !rest.iter().any(is_first)
        && before_sentence.all(|line| {
            !line.contains(['{', '[']) && key_of(line.trim_start_matches([' ', '-'])).is_none()
        });
    Some(if ends { code } else { lines }.concat())
}

/// True if a line of the text opens a Mermaid diagram.
fn is_mermaid(text: &str) -> bool {
    text.trim_start_matches('\u{feff}').lines().any(|line| {
        let mut words = line.split([' ', '\t', ';']).filter(|word| !word.is_empty());
        matches!(
            (words.next().unwrap_or_default(), words.next()),
            ("graph" | "flowchart", None | Some("TB" | "TD" | "BT" | "LR" | "RL"))
                | (
                    "```mermaid"
                        | "sequenceDiagram"
                        | "architecture-beta"
                        | "block-beta"
                        | "classDiagram"
                        | "erDiagram"
                        | "stateDiagram"
                        | "stateDiagram-v2",
                    _
                )
                | (
                    "C4Context" | "C4Container" | "C4Component" | "C4Dynamic" | "C4Deployment",
                    None
                )
        )
    })
}

/// True for a Mermaid diagram that comes without a scenario.
pub fn is_only_mermaid(text: &str) -> bool {
    is_mermaid(text) && !(mentions_nodes(text) && has_key(text, "workload"))
}

#[cfg(test)]
mod tests {
    use super::*;

    const YAML: &str =
        "v: 1\nnodes:\n  a: { kind: client } # assumed\n\nworkload: {}\nslos:\n- recovers\n";

    #[test]
    fn an_answer_gives_its_scenario() {
        let prefixed =
            |prefix| YAML.lines().flat_map(|line| [prefix, line, "\n"]).collect::<String>();
        for answer in [
            format!("Here it is:\n\n```yaml\n{YAML}```\n\nRaise the rate."),
            format!("\u{feff}~~~\n{YAML}~~~").replace('\n', "\r\n"),
            format!(
                "# Design\n```mermaid\ngraph LR\n```\n```yml\n{YAML}```\nOr:\n```yaml\nnodes: {{}}\n```\n```sh\nnetsplit run\n```"
            ),
            format!("```yaml\n{}```\nCorrected:\n```yaml\n{YAML}", YAML.replace("client", "user")),
            format!("1. Save this:\n\n   ```yaml\n{}   ```\n2. Run it.", prefixed("   ")),
            format!("> ```\n{}> ```", prefixed("> ")),
            format!(
                "Here is the scenario:\nyaml\nCopy code\n{YAML}Assumptions\n\nThe rate is a guess."
            )
            .replace("  a", "\u{a0} a"),
            format!("{YAML}```\nDone."),
        ] {
            assert_eq!(pasted_scenario(&answer), YAML, "{answer}");
            assert!(!is_only_mermaid(&answer));
        }
    }

    #[test]
    fn a_scenario_loses_no_line() {
        for rest in [
            "Faults:\n  - fault: crash\nThat is all of it.",
            "faults [a]\n",
            "This comment lacks its sign\nfaults: []\n",
            "Duration: 5s\n",
            "question: |\n  ```\n  nodes: 1\n  ```\n",
        ] {
            let text = format!("# Mine\n{YAML}{rest}");
            assert_eq!(pasted_scenario(&text), text);
        }
        let reordered = format!("faults:\n  - fault: crash\n{YAML}");
        assert_eq!(pasted_scenario(&format!("Here it is:\n{reordered}")), reordered);
    }

    #[test]
    fn mermaid_is_told_from_prose() {
        for text in [
            "graph TD;A-->B",
            "---\ntitle: x\n---\n%% y\n flowchart LR\n A[nodes: 3]",
            "See:\r\n```mermaid\r\npie",
        ] {
            assert!(is_only_mermaid(text), "{text}");
        }
        assert!(!is_only_mermaid("graph theory is fun"));
    }
}
