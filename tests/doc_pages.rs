//! The README and the pages of the manual, split into code blocks and code spans for the tests that run their examples.

use std::fs;
use std::path::Path;

/// A Markdown file.
pub(crate) struct Page {
    /// The path from the root of the checkout, such as `docs/cli.md`.
    pub(crate) path: String,
    /// The fenced blocks in order, each as its language and its text.
    pub(crate) blocks: Vec<(String, String)>,
    /// The paragraph directly before each block.
    #[allow(dead_code, reason = "only the tests of the command line read it")]
    pub(crate) introductions: Vec<String>,
    /// The code spans outside the blocks.
    pub(crate) code_spans: Vec<String>,
}

impl Page {
    /// True if the manual's front page lists this page under one of these headings.
    pub(crate) fn is_listed_under(&self, headings: &[&str]) -> bool {
        let link = self.path.replace("docs/", "](");
        headings.iter().any(|heading| {
            let mut parts = include_str!("../docs/README.md").split("\n## ");
            parts.find(|part| part.starts_with(heading)).expect(heading).contains(&link)
        })
    }
}

/// The parts of the manual that describe the scenario format.
pub(crate) const FORMAT_REFERENCE: [&str; 2] = ["Reference: scenarios", "Reference: nodes"];

/// True if a block is a whole scenario.
pub(crate) fn is_scenario(language: &str, text: &str) -> bool {
    language == "yaml" && text.starts_with("v: 1\n")
}

/// The root of the checkout.
pub(crate) fn root() -> &'static Path {
    let mut ancestors = Path::new(env!("CARGO_MANIFEST_DIR")).ancestors();
    ancestors.find(|folder| folder.join("docs/README.md").exists()).expect("there is a manual")
}

/// `README.md`, then every page in `docs/`.
pub(crate) fn pages() -> Vec<Page> {
    let mut paths = vec!["README.md".to_owned()];
    for entry in fs::read_dir(root().join("docs")).expect("the manual is readable") {
        let file = entry.expect("the manual is readable").path();
        if file.extension().is_some_and(|extension| extension == "md") {
            let name = file.file_name().expect("a file has a name");
            paths.push(format!("docs/{}", name.to_string_lossy()));
        }
    }
    paths.sort();
    paths.into_iter().map(read).collect()
}

/// Reads the Markdown file at a path from the root of the checkout.
pub(crate) fn read(path: String) -> Page {
    let text = fs::read_to_string(root().join(&path)).expect("the page is readable");
    let mut blocks = Vec::new();
    let mut introductions = Vec::new();
    let mut spans = Vec::new();
    let mut rest = text.as_str();
    loop {
        let (prose, fenced) = rest.split_at(rest.find("```").unwrap_or(rest.len()));
        spans.extend(prose.split('`').skip(1).step_by(2).map(str::to_owned));
        if fenced.is_empty() {
            break;
        }
        // A longer fence can quote a shorter one.
        let after_fence = fenced.trim_start_matches('`');
        let fence = &fenced[..fenced.len() - after_fence.len()];
        let (block, after) = after_fence.split_once(fence).expect("a fence is closed");
        let (language, body) = block.split_once('\n').expect("a fence ends its line");
        blocks.push((language.trim().to_owned(), body.to_owned()));
        let paragraph = prose.trim_end().rsplit("\n\n").next().unwrap_or_default();
        introductions.push(paragraph.replace('\n', " "));
        rest = after;
    }
    Page { path, blocks, introductions, code_spans: spans }
}
