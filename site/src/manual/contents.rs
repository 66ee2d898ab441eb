//! The table of contents: each heading of the front page is a part, and each row of its table is a page.

use std::path::Path;

use netsplit_picture::svg::escape_html;

use super::links::LinkTarget;
use super::{FRONT_PAGE, page_folder, path_to_root};

pub(super) struct TableOfContents {
    sections: Vec<ContentsSection>,
}

struct ContentsSection {
    title: String,
    rows: Vec<ContentsRow>,
}

struct ContentsRow {
    page: String,
    label: String,
    summary: String,
}

impl TableOfContents {
    pub(super) fn parse(front_page: &str, repository: &Path) -> Self {
        let parts = front_page.split("\n## ").skip(1).map(|section| {
            let mut lines = section.lines();
            ContentsSection {
                title: lines.next().unwrap_or_default().to_owned(),
                rows: lines.filter_map(|line| ContentsRow::parse(line, repository)).collect(),
            }
        });
        Self { sections: parts.collect() }
    }

    /// The description of a page, if the front page lists it.
    pub(super) fn summary(&self, page: &str) -> Option<String> {
        let mut rows = self.sections.iter().flat_map(|part| &part.rows);
        Some(rows.find(|row| row.page == page)?.summary.clone())
    }

    /// Renders the sidebar for the page `current`. Only the part that lists this page is expanded, or the first part if none does.
    pub(super) fn render_sidebar(&self, current: &str) -> String {
        let has_current = |part: &ContentsSection| part.rows.iter().any(|row| row.page == current);
        let open_index = self.sections.iter().position(has_current).unwrap_or(0);
        let mut html = vec![sidebar_link(FRONT_PAGE, "Contents", current)];
        for (index, part) in self.sections.iter().enumerate() {
            let open_attribute = if index == open_index { " open" } else { "" };
            let title = escape_html(&part.title);
            html.push(format!("<details{open_attribute}><summary>{title}</summary><ul>"));
            for row in &part.rows {
                html.push(format!("<li>{}</li>", sidebar_link(&row.page, &row.label, current)));
            }
            html.push("</ul></details>".to_owned());
        }
        html.concat()
    }
}

impl ContentsRow {
    /// Reads `| [label](page.md) | summary |`.
    fn parse(line: &str, repository: &Path) -> Option<Self> {
        let (label, rest) = line.strip_prefix("| [")?.split_once("](")?;
        let (destination, summary) = rest.split_once(") |")?;
        let LinkTarget::Page { name, .. } =
            LinkTarget::resolve(destination, FRONT_PAGE, repository)
        else {
            return None;
        };
        Some(Self {
            page: name,
            label: label.to_owned(),
            summary: summary.trim_matches([' ', '|']).to_owned(),
        })
    }
}

fn sidebar_link(page: &str, label: &str, current: &str) -> String {
    let aria_current = if page == current { " aria-current=\"page\"" } else { "" };
    let root = path_to_root(current);
    let folder = escape_html(&page_folder(page));
    let label = escape_html(label);
    format!("<a href=\"{root}docs/{folder}\"{aria_current}>{label}</a>")
}
