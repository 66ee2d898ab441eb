//! Converts the manual's repository-relative links to URLs on the site.

use std::path::Path;

use netsplit_labs::presets;

use super::render::Page;
use super::{CHANGELOG, page_folder, path_to_root};

/// The page and the anchor of the section on serving the playground. On the site, another page's link to it opens the playground.
const SERVING_SECTION: (&str, &str) = ("start", "open-the-playground");

/// The destination of a link or an image.
pub(super) enum LinkTarget {
    /// Another site.
    External(String),
    /// A page of the manual. The anchor may be empty.
    Page { name: String, anchor: String },
    /// Another file in `docs/`, which is copied to the site.
    Asset(String),
    /// The scenario file of a lab. On the site, the link opens the lab.
    Lab(&'static str),
    /// A file or folder that the site does not serve, relative to the repository root.
    Source(String),
    /// A path that is absolute or leaves the repository.
    Outside,
}

impl LinkTarget {
    /// Resolves a link on the page named `page`.
    pub(super) fn resolve(link: &str, page: &str, repository: &Path) -> Self {
        if link.contains("://") || link.starts_with("mailto:") {
            return Self::External(link.to_owned());
        }
        let (path, anchor) = link.split_once('#').unwrap_or((link, ""));
        let to_page = |name: &str| Self::Page { name: name.to_owned(), anchor: anchor.to_owned() };
        if path.is_empty() {
            return to_page(page);
        }
        let Some(path) = repository_path(path) else {
            return Self::Outside;
        };
        if path == "CHANGELOG.md" {
            return to_page(CHANGELOG);
        }
        if let Some(file) = path.strip_prefix("docs/") {
            if let Some(name) = file.strip_suffix(".md") {
                return to_page(name);
            }
            if repository.join(&path).is_file() {
                return Self::Asset(file.to_owned());
            }
        }
        let mut labs = presets::all().iter();
        let lab =
            labs.find(|lab| path == format!("core/labs/presets/{}/{}.json", lab.family, lab.id));
        lab.map_or(Self::Source(path), |lab| Self::Lab(lab.id))
    }

    /// The target's URL relative to the page named `page`, if the site serves the target.
    pub(super) fn relative_url(&self, page: &str) -> Option<String> {
        let root = path_to_root(page);
        match self {
            Self::External(url) => Some(url.clone()),
            Self::Page { name, anchor }
                if (&**name, &**anchor) == SERVING_SECTION && name != page =>
            {
                Some(root.to_owned())
            }
            Self::Page { name, anchor } if anchor.is_empty() => {
                Some(format!("{root}docs/{}", page_folder(name)))
            }
            Self::Page { name, anchor } => {
                Some(format!("{root}docs/{}#{anchor}", page_folder(name)))
            }
            Self::Asset(file) => Some(format!("{root}docs/{file}")),
            Self::Lab(id) => Some(format!("{root}labs/{id}/")),
            Self::Source(_) | Self::Outside => None,
        }
    }

    /// For a broken link, describes the expected target. Returns `None` if the target exists.
    pub(super) fn describe_if_missing(&self, pages: &[Page], repository: &Path) -> Option<String> {
        match self {
            Self::Page { name, anchor } => match pages.iter().find(|page| page.name == *name) {
                None => Some("a page in docs/".to_owned()),
                Some(page) if anchor.is_empty() || page.has_anchor(anchor) => None,
                Some(_) => Some(format!("a heading of {name}.md")),
            },
            Self::Source(path) if repository.join(path).exists() => None,
            Self::Source(_) | Self::Outside => Some("a file in the repository".to_owned()),
            Self::External(_) | Self::Asset(_) | Self::Lab(_) => None,
        }
    }
}

/// Turns a path relative to `docs/` into one relative to the repository root.
fn repository_path(path: &str) -> Option<String> {
    if path.starts_with('/') {
        return None;
    }
    let mut parts = vec!["docs"];
    for part in path.split('/') {
        match part {
            "" | "." => {}
            ".." => {
                parts.pop()?;
            }
            name => parts.push(name),
        }
    }
    Some(parts.join("/"))
}
