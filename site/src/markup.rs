//! HTML escaping, and the shared layout of static pages.

use netsplit_picture::svg::escape_html;

/// The location and metadata of a static page.
pub(crate) struct PageInfo<'a> {
    /// The page's folder, relative to the site root, with a trailing slash.
    pub(crate) folder: &'a str,
    pub(crate) title: &'a str,
    /// The page's description, in a sentence or two.
    pub(crate) description: &'a str,
}

/// The links of the navigation bar, relative to the site root.
const NAV_LINKS: [(&str, &str); 5] = [
    ("labs/", "Labs"),
    ("?lab=own-architecture", "New design"),
    ("check/", "Check a history"),
    ("docs/", "Manual"),
    ("validate/", "Validation"),
];

/// The site root, relative to a folder.
fn path_to_root(folder: &str) -> String {
    "../".repeat(folder.matches('/').count())
}

/// The navigation bar of the page in `folder`.
pub(crate) fn navigation_bar(folder: &str) -> String {
    let root = path_to_root(folder);
    let links = NAV_LINKS.map(|(path, name)| {
        let aria_current = if folder.starts_with(path) { " aria-current=\"true\"" } else { "" };
        format!("<a href=\"{root}{path}\"{aria_current}>{name}</a>")
    });
    format!(
        "<header class=\"site\"><a class=\"logo\" href=\"{root}\"><img src=\"{root}icon.svg\" alt=\"\" width=\"22\" height=\"22\">Netsplit</a>\
         <nav aria-label=\"Site\">{}</nav></header>",
        links.concat()
    )
}

/// A static page that opens with its title and summary.
pub(crate) fn titled_page(page_info: &PageInfo<'_>, body: &str) -> String {
    let title = escape_html(page_info.title);
    let description = escape_html(page_info.description);
    let main = format!(
        "  <main>\n    <h1>{title}</h1>\n    <p class=\"lead\">{description}</p>\n{body}  </main>\n"
    );
    html_document(page_info, &main)
}

/// A static page: metadata, the navigation bar, then `body`.
pub(crate) fn html_document(page_info: &PageInfo<'_>, body: &str) -> String {
    let title = escape_html(page_info.title);
    let description = escape_html(page_info.description);
    let root = path_to_root(page_info.folder);
    let navigation = navigation_bar(page_info.folder);
    format!(
        r#"<!doctype html>
<html lang="en">
<head>
  <meta charset="utf-8">
  <meta name="viewport" content="width=device-width, initial-scale=1">
  <meta http-equiv="Content-Security-Policy" content="default-src 'self'; img-src 'self' data:; base-uri 'none'; form-action 'none'">
  <title>{title} - Netsplit</title>
  <meta name="description" content="{description}">
  <meta name="color-scheme" content="light dark">
  <meta property="og:title" content="{title} - Netsplit">
  <meta property="og:description" content="{description}">
  <meta property="og:type" content="website">
  <link rel="icon" href="{root}icon.svg" type="image/svg+xml">
  <link rel="stylesheet" href="{root}plain.css">
</head>
<body>
  {navigation}
{body}</body>
</html>
"#
    )
}

/// The first sentence of a text.
pub(crate) fn first_sentence(text: &str) -> &str {
    let sentence_ends = [". ", "? ", "! "].into_iter().filter_map(|end| text.find(end));
    sentence_ends.min().map_or(text, |end| &text[..=end])
}

/// An HTML list, or an empty string if there are no items.
pub(crate) fn html_list<'a>(tag: &str, items: impl Iterator<Item = &'a str>) -> String {
    let items: Vec<String> = items.map(escape_html).collect();
    if items.is_empty() {
        String::new()
    } else {
        format!("<{tag}><li>{}</li></{tag}>", items.join("</li><li>"))
    }
}
