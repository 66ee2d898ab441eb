//! The commands of the READMEs, the manual and the help mean the same in every shell that they are pasted into.
//!
//! Interactive zsh, the default on macOS, is the strictest: it has no comments, and refuses a pattern that matches no file.

use std::fs;

use crate::doc_pages::{Page, pages, read, root};
use crate::harness::netsplit;

const SHELL_LANGUAGES: [&str; 5] = ["sh", "shell", "bash", "zsh", "console"];

/// The first character of a command line that needs quotes, or belongs in prose.
pub(super) fn fault(line: &str) -> Option<char> {
    // The shell is meant to expand this pattern to the reader's pages.
    let line = format!(" {line} ").replace("/*.md ", "/page.md ").replace(" *.md ", " page.md ");
    let letters: Vec<char> = line.chars().collect();
    let mut quote = None;
    for window in letters.windows(3) {
        let &[before, letter, after] = window else { continue };
        let is_safe = match (quote, letter) {
            (None, '\'' | '"') => quote.replace(letter).is_none(),
            (Some(open), _) if open == letter => quote.take().is_some(),
            (Some(open), _) => open == '\'' || !"!`".contains(letter),
            // zsh replaces `=name` by the path of a program.
            (None, '=') => before != ' ',
            // Inside a word, as in `app->db`, a redirection is a mistake.
            (None, '>' | '<' | '|') => [before, after].iter().all(|side| " >".contains(*side)),
            (None, _) => letter.is_alphanumeric() || " -_./:,%+@~$".contains(letter),
        };
        if !is_safe {
            return Some(letter);
        }
    }
    quote
}

/// The manual, and the README of each package.
fn pages_and_readmes() -> Vec<Page> {
    let mut all = pages();
    all.push(read("CONTRIBUTING.md".to_owned()));
    for parent in [".", "core", "bindings"] {
        for entry in fs::read_dir(root().join(parent)).expect("the checkout is readable").flatten()
        {
            let path = format!("{parent}/{}/README.md", entry.file_name().display());
            all.extend(root().join(&path).exists().then(|| read(path)));
        }
    }
    all
}

#[test]
fn the_commands_of_every_page_can_be_pasted() {
    let pages = pages_and_readmes();
    assert!(pages.iter().any(|page| page.path == "./cli/README.md"));
    for page in pages {
        let blocks = page.blocks.iter().filter(|block| SHELL_LANGUAGES.contains(&&*block.0));
        let spans = page.code_spans.iter().filter(|span| span.starts_with("netsplit "));
        for line in blocks.flat_map(|(_, text)| text.lines()).chain(spans.map(String::as_str)) {
            assert_eq!(fault(line), None, "{}: {line}", page.path);
        }
    }
}

#[test]
fn the_examples_of_the_help_can_be_pasted() {
    let overview = netsplit(&["--help"]).stdout;
    // Each row of the overview's tables starts with a command's name.
    let rows = overview.lines().filter_map(|line| line.strip_prefix("  ")?.split_once("  "));
    let names = rows.map(|(name, _)| name).filter(|name| name.chars().all(char::is_lowercase));
    let mut help = overview.clone();
    help.extend(names.map(|name| netsplit(&[name, "--help"]).stdout));
    assert!(help.contains("netsplit sweep start"), "{help}");
    // An example is indented, and its description is a second column.
    let examples = help.lines().filter_map(|line| line.strip_prefix("  ")?.split("  ").next());
    for example in examples.filter(|example| format!(" {example}").contains(" netsplit ")) {
        assert_eq!(fault(example), None, "{example}");
    }
}

#[test]
fn comments_patterns_and_stray_operators_are_faults() {
    for (line, expected) in [
        ("cargo test  # runs the tests", Some('#')),
        ("# a heading", Some('#')),
        ("netsplit run ?lab=start", Some('?')),
        ("pip install netsplit[dask]", Some('[')),
        ("netsplit run a --set nodes.*.replicas=2", Some('*')),
        ("netsplit run a --set nodes.db.read=exp(2ms)", Some('(')),
        ("netsplit run a --set calls.a->b.timeout=1s", Some('>')),
        ("netsplit run a --for p99 =1s", Some('=')),
        ("netsplit run \"done!now\"", Some('!')),
        ("netsplit run it's", Some('\'')),
        ("A=1 netsplit run '?lab=a&b=\"c\"#d' docs/*.md | jq . >> ~/out", None),
    ] {
        assert_eq!(fault(line), expected, "{line}");
    }
}
