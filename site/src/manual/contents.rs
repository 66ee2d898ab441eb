//! The table of contents: each heading of the front page is a part, and each row of its table is a page.

use std::path::Path;

use super::links::Target;
use super::{FRONT, folder, root};
use crate::markup::escaped;

pub(super) struct Contents {
    parts: Vec<Part>,
}

struct Part {
    title: String,
    rows: Vec<Row>,
}

struct Row {
    page: String,
    label: String,
    summary: String,
}

impl Contents {
    pub(super) fn parse(front_page: &str, repository: &Path) -> Self {
        let parts = front_page.split("\n## ").skip(1).map(|section| {
            let mut lines = section.lines();
            Part {
                title: lines.next().unwrap_or_default().to_owned(),
                rows: lines
                    .filter_map(|line| Row::parse(line, repository))
                    .collect(),
            }
        });
        Self {
            parts: parts.collect(),
        }
    }

    /// The description of a page, if the front page lists it.
    pub(super) fn summary(&self, page: &str) -> Option<String> {
        let mut rows = self.parts.iter().flat_map(|part| &part.rows);
        Some(rows.find(|row| row.page == page)?.summary.clone())
    }

    /// Renders the sidebar for the page `current`. Only the part that lists this page is expanded, or the first part if none does.
    pub(super) fn sidebar(&self, current: &str) -> String {
        let has_current = |part: &Part| part.rows.iter().any(|row| row.page == current);
        let open_index = self.parts.iter().position(has_current).unwrap_or(0);
        let mut html = vec![link(FRONT, "Contents", current)];
        for (index, part) in self.parts.iter().enumerate() {
            let open_attribute = if index == open_index { " open" } else { "" };
            let title = escaped(&part.title);
            html.push(format!(
                "<details{open_attribute}><summary>{title}</summary><ul>"
            ));
            for row in &part.rows {
                html.push(format!("<li>{}</li>", link(&row.page, &row.label, current)));
            }
            html.push("</ul></details>".to_owned());
        }
        html.concat()
    }
}

impl Row {
    /// Reads `| [label](page.md) | summary |`.
    fn parse(line: &str, repository: &Path) -> Option<Self> {
        let (label, rest) = line.strip_prefix("| [")?.split_once("](")?;
        let (destination, summary) = rest.split_once(") |")?;
        let Target::Page { name, .. } = Target::of(destination, FRONT, repository) else {
            return None;
        };
        Some(Self {
            page: name,
            label: label.to_owned(),
            summary: summary.trim_matches([' ', '|']).to_owned(),
        })
    }
}

fn link(page: &str, label: &str, current: &str) -> String {
    let aria_current = if page == current {
        " aria-current=\"page\""
    } else {
        ""
    };
    let (root, folder, label) = (root(current), escaped(&folder(page)), escaped(label));
    format!("<a href=\"{root}docs/{folder}\"{aria_current}>{label}</a>")
}
