//! Keeps the addresses of released sections working after they move.

use super::links::LinkTarget;
use super::{FRONT_PAGE, path_to_root, repository_root};

/// One line per released section: its original link relative to `docs/`, followed by its new link if it has moved. A line without an anchor moves a page.
const RELEASED_SECTIONS: &str = include_str!("../../released-sections.txt");

/// The former anchors of a page, each with its new link.
pub(super) fn former_anchors(page: &str) -> impl Iterator<Item = (&'static str, &'static str)> {
    RELEASED_SECTIONS
        .lines()
        .filter_map(move |line| line.strip_prefix(page)?.strip_prefix(".md#")?.split_once(' '))
}

/// Renders a redirect link at each former anchor of a page. The style sheet shows only the link that the URL fragment targets, and `moved.js` follows
/// it.
pub(super) fn render_redirects(page: &str) -> String {
    let links = former_anchors(page).filter_map(|(anchor, link)| {
        let address =
            LinkTarget::resolve(link, FRONT_PAGE, &repository_root()).relative_url(page)?;
        Some(format!(
            "<a class=\"moved\" id=\"{anchor}\" href=\"{address}\">This section has moved.</a>\n"
        ))
    });
    let links: String = links.collect();
    if links.is_empty() {
        return links;
    }
    format!("{links}<script type=\"module\" src=\"{}moved.js\"></script>\n", path_to_root(page))
}

/// The name and the body of each page that has been merged into another. It only redirects.
pub(super) fn merged_pages() -> impl Iterator<Item = (&'static str, String)> {
    RELEASED_SECTIONS.lines().filter_map(|line| {
        let (page, link) = line.split_once(".md ")?;
        let address = LinkTarget::resolve(link, FRONT_PAGE, &repository_root()).relative_url(page)?;
        let redirects = render_redirects(page);
        let body = format!(
            "  <main>\n<h1>This page has moved</h1>\n<p><a class=\"moved-page\" href=\"{address}\">Go to its new address.</a></p>\n{redirects}  </main>\n"
        );
        Some((page, body))
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::manual::Manual;

    #[test]
    fn every_released_section_exists_or_redirects_to_one_that_does() {
        let repository = repository_root();
        let manual = Manual::read(&repository).unwrap();
        let merged: Vec<_> = merged_pages().map(|(page, _)| format!("{page}.md")).collect();
        let links = RELEASED_SECTIONS.lines().flat_map(|line| {
            let is_redirected =
                line.contains(' ') && merged.iter().any(|page| line.starts_with(page));
            line.split(' ').skip(usize::from(is_redirected))
        });
        for link in links {
            let missing_target = LinkTarget::resolve(link, FRONT_PAGE, &repository)
                .describe_if_missing(&manual.pages, &repository);
            assert_eq!(
                missing_target, None,
                "give {link} a new address in site/released-sections.txt"
            );
        }
        let (_, causes) = merged_pages().find(|(page, _)| *page == "causes").unwrap();
        assert!(
            causes.contains("id=\"root-causes\" href=\"../../docs/diagnosis/#the-cause\""),
            "{causes}"
        );
        assert!(
            render_redirects("nodes")
                .contains("id=\"rebalances\" href=\"../../docs/brokers/#rebalances\"")
        );
    }
}
