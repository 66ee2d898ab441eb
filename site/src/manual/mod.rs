//! The manual: `docs/*.md` as pages with a sidebar and search.
//!
//! `README.md` is the front page, and its headings and tables define the sidebar.

mod contents;
#[cfg(test)]
mod generated;
mod links;
mod moved;
mod render;

use std::fs;
use std::path::{Path, PathBuf};

use crate::markup::{PageInfo, first_sentence, html_document};
use crate::search::{self, Entry};
use contents::TableOfContents;
use links::LinkTarget;
use render::Page;

const FRONT_PAGE: &str = "README";

/// The page that shows the repository's `CHANGELOG.md`.
const CHANGELOG: &str = "changelog";

/// The root of the checkout that the generator was built from.
pub(crate) fn repository_root() -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("..")
}

/// The rendered manual, with every link checked.
pub(crate) struct Manual {
    pages: Vec<Page>,
    contents: TableOfContents,
}

impl Manual {
    /// Reads and renders `docs/*.md`. Fails with a line for each broken link.
    pub(crate) fn read(repository: &Path) -> Result<Self, String> {
        let folder = repository.join("docs");
        let describe_error = |cause| format!("{}: {cause}", folder.display());
        let mut sources = Vec::new();
        for file in fs::read_dir(&folder).map_err(describe_error)? {
            let file = file.map_err(describe_error)?;
            if let Some(name) = file.file_name().to_string_lossy().strip_suffix(".md") {
                sources.push((
                    name.to_owned(),
                    fs::read_to_string(file.path()).map_err(describe_error)?,
                ));
            }
        }
        let changelog = fs::read_to_string(repository.join("CHANGELOG.md"))
            .map_err(|cause| format!("CHANGELOG.md: {cause}"))?;
        sources.push((CHANGELOG.to_owned(), changelog.replace("](docs/", "](")));
        sources.sort();
        Self::new(&sources, repository)
    }

    fn new(sources: &[(String, String)], repository: &Path) -> Result<Self, String> {
        let pages = sources.iter().map(|(name, text)| Page::new(name, text, repository));
        let pages: Vec<Page> = pages.collect();
        let front_page = sources.iter().find(|(name, _)| name == FRONT_PAGE);
        let (_, front_page) =
            front_page.ok_or("docs/README.md, the front page of the manual, is missing")?;
        let mut problems = Vec::new();
        for page in &pages {
            for (link, target) in &page.links {
                if let Some(expected) = target.describe_if_missing(&pages, repository) {
                    problems.push(format!(
                        "docs/{}.md: expected a link to {expected}, found \"{link}\"",
                        page.name
                    ));
                }
            }
        }
        if problems.is_empty() {
            let contents = TableOfContents::parse(front_page, repository);
            Ok(Self { pages, contents })
        } else {
            Err(problems.join("\n"))
        }
    }

    /// Every page as HTML, with its folder relative to the site's `docs/`.
    pub(crate) fn rendered_pages(&self) -> impl Iterator<Item = (String, String)> {
        self.pages.iter().map(|page| (page_folder(&page.name), self.render_page(page)))
    }

    /// The pages that only redirect, in the same form.
    pub(crate) fn redirect_pages() -> impl Iterator<Item = (String, String)> {
        moved::merged_pages().map(|(name, body)| {
            let folder = format!("docs/{}", page_folder(name));
            let page_info =
                PageInfo { folder: &folder, title: "Moved", description: "This page has moved." };
            (page_folder(name), html_document(&page_info, &body))
        })
    }

    /// The images and other files that the pages link to, relative to `docs/`.
    pub(crate) fn assets(&self) -> impl Iterator<Item = &str> {
        let links = self.pages.iter().flat_map(|page| &page.links);
        links.filter_map(|(_, target)| match target {
            LinkTarget::Asset(path) => Some(path.as_str()),
            _ => None,
        })
    }

    /// Builds the search index, with one entry per section. The table of contents is not indexed; instead, each of its summaries becomes a keyword of
    /// the page that it describes.
    pub(crate) fn search_index(&self) -> Vec<Entry> {
        let mut entries = Vec::new();
        // The changelog mentions every topic, and would crowd out the pages that explain them.
        let is_indexed = |page: &&Page| page.name != FRONT_PAGE && page.name != CHANGELOG;
        for page in self.pages.iter().filter(is_indexed) {
            let mut summary = self.contents.summary(&page.name);
            for (index, section) in page.sections.iter().enumerate() {
                let title = match index {
                    0 => section.title.clone(),
                    _ => format!("{} ({})", section.title, page.title()),
                };
                entries.push(Entry {
                    url: format!("./{}#{}", page_folder(&page.name), section.anchor),
                    title,
                    keywords: summary.take().into_iter().collect(),
                    text: section.text.trim().to_owned(),
                    picture: None,
                });
            }
        }
        entries
    }

    fn render_page(&self, page: &Page) -> String {
        let root = path_to_root(&page.name);
        let sidebar = self.contents.render_sidebar(&page.name);
        let redirects = moved::render_redirects(&page.name);
        let search = search::form(root, "docs/", "Search the manual", "found");
        let body = format!(
            "  <div class=\"manual\">\n  <main>\n{redirects}{search}    <article id=\"content\">\n{}    </article>\n  </main>\n  \
             <nav aria-label=\"Manual\">{sidebar}</nav>\n  </div>\n  \
             <script type=\"module\" src=\"{root}copy-code.js\"></script>\n",
            page.html
        );
        let opening_text = page.sections.first().map_or("", |section| section.text.trim());
        let page_info = PageInfo {
            folder: &format!("docs/{}", page_folder(&page.name)),
            title: page.title(),
            description: first_sentence(opening_text),
        };
        html_document(&page_info, &body)
    }
}

/// The folder of a page, relative to the site's `docs/`.
fn page_folder(name: &str) -> String {
    if name == FRONT_PAGE { String::new() } else { format!("{name}/") }
}

/// The site root, relative to a page.
fn path_to_root(name: &str) -> &'static str {
    if name == FRONT_PAGE { "../" } else { "../../" }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn manual(front_page: &str) -> Result<Manual, String> {
        let sources = [
            ("README", front_page),
            (
                "c",
                "# C\n\n## Use `--set`\n\nSome *text*.\n\n## Use `--set`\n\n[up](README.md)\n\n|x|\n|-:|\n|1|\n",
            ),
            ("a", "# A\n"),
            ("b", "# B\n"),
        ];
        let sources = sources.map(|(name, text)| (name.to_owned(), text.to_owned()));
        Manual::new(&sources, &repository_root())
    }

    #[test]
    fn the_sidebar_has_the_parts_of_the_front_page_and_opens_the_current_one() {
        let front_page =
            "# Manual\n## Start\n| [B](b.md) | |\n## Tasks\n| [See](c.md) | |\n| [A](a.md) | |\n";
        let sidebar = manual(front_page).unwrap().contents.render_sidebar("c");
        assert!(sidebar.contains("<details><summary>Start</summary>"));
        let (_, open_part) = sidebar.split_once("<details open><summary>Tasks").unwrap();
        assert!(
            open_part
                .contains("aria-current=\"page\">See</a></li><li><a href=\"../../docs/a/\">A<")
        );
    }

    #[test]
    fn the_front_page_lists_every_page() {
        let manual = Manual::read(&repository_root()).unwrap();
        for Page { name, .. } in &manual.pages {
            assert!(name == FRONT_PAGE || manual.contents.summary(name).is_some(), "{name}");
        }
    }

    #[test]
    fn the_table_of_contents_is_indexed_as_keywords_of_its_pages() {
        let front_page =
            "# Manual\n## Start\n| Page | Contents |\n|---|---|\n| [C](c.md) | Packet loss |\n";
        let index = manual(front_page).unwrap().search_index();
        assert_eq!(index[0].url, "./c/#c");
        assert_eq!(index[0].keywords, ["Packet loss"]);
        assert!(index[1..].iter().all(|entry| entry.keywords.is_empty()));
    }

    #[test]
    fn links_lead_to_the_site() {
        let front_page = "# Manual\n[c](./c.md#use---set-1) [lab](../core/labs/presets/welcome/start.json) [code](../Cargo.toml)";
        let manual = manual(front_page).unwrap();
        let pages: Vec<_> = manual.rendered_pages().map(|(_, html)| html).collect();
        assert!(pages[0].contains("href=\"../docs/c/#use---set-1\""));
        assert!(pages[0].contains("href=\"../labs/start/\""));
        assert!(pages[0].contains("title=\"In the repository: Cargo.toml\">code</span>"));
        assert!(pages[1].contains("<a href=\"../../docs/\">up</a>"));
        assert!(pages[1].contains("<h2 id=\"use---set-1\">"));
        assert!(pages[1].contains("<td>1</td>"), "the page's policy forbids inline styles");
        let entry = &manual.search_index()[1];
        assert_eq!((&*entry.url, &*entry.text), ("./c/#use---set", "Some text."));
    }

    #[test]
    fn a_block_becomes_an_element_with_escaped_source() {
        let front_page = "# Manual\n```netsplit\ntitle: \"<b>\"\n```\nAfter.\n````markdown\n```netsplit\nlab: start\n```\n````";
        let manual = manual(front_page).unwrap();
        let pages: Vec<_> = manual.rendered_pages().map(|(_, html)| html).collect();
        assert_eq!(pages[0].matches("<netsplit-lab").count(), 1);
        assert!(pages[0].contains("source=\"title: &quot;&lt;b&gt;&quot;\n\""));
        assert!(pages[0].contains("src=\"../embed.js\"") && !pages[1].contains("embed.js"));
        assert!(manual.pages[0].sections[0].text.starts_with("After."));
    }

    #[test]
    fn only_a_long_name_in_a_code_span_may_wrap() {
        let manual = manual("# Manual\n`a.b <i> plan::Route_settings`").unwrap();
        assert!(
            manual.pages[0].html.contains("<code>a.b &lt;i&gt; plan::<wbr>Route_<wbr>settings<")
        );
    }

    #[test]
    fn broken_links_are_errors() {
        for link in
            ["d.md", "c.md#nowhere", "#nowhere", "missing.png", "../MISSING.md", "../../x", "/docs"]
        {
            let error = manual(&format!("# Manual\n[x]({link})")).err().unwrap();
            assert!(error.starts_with("docs/README.md: expected"), "{error}");
            assert!(error.ends_with(&format!("found \"{link}\"")), "{error}");
        }
    }
}
