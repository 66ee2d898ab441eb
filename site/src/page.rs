//! Pre-rendered lab pages, which are shown while the WebAssembly loads, or if it fails to load.
//!
//! Each page is Trunk's `index.html`, with the text between `<!-- lab:NAME -->` and `<!-- /lab -->` replaced.

use netsplit_engine::ENGINE;
use netsplit_picture::svg;
use netsplit_picture::svg::escape_html;
use netsplit_scenario::scenario::{SourceColumn, SourceRow, SourceTable, Story};
use netsplit_session::session::curves::INTRODUCTION_SUFFIX;
use netsplit_session::session::simple_view::SUBJECTS;
use netsplit_session::session::{WELCOME, introduction_pages};

use crate::lab::Lab;
use crate::markup::{html_list, navigation_bar};
use crate::preview::SiteUrl;

/// The size of the figure on a laptop and on a phone. A loading picture of this size has its cards where the page will draw them.
pub(crate) const PANE_SIZES: [(f64, f64); 2] = [(1326.0, 494.0), (374.0, 352.0)];

/// The home page, which opens the first lab.
///
/// # Errors
/// If the template lacks a placeholder.
pub(crate) fn render_home(template: &str, lab: &Lab, site: &SiteUrl) -> Result<String, String> {
    fill_template(template, lab, None, &site.preview_tags(lab))
}

/// Renders a lab's page, which is served two folders below the site root.
///
/// # Errors
/// If the template lacks a placeholder.
pub(crate) fn render_lab(template: &str, lab: &Lab, site: &SiteUrl) -> Result<String, String> {
    fill_template(template, lab, Some(head_metadata(lab)), &site.preview_tags(lab))
}

/// Adds the navigation bar to a hand-written page in `folder`. Keeps the placeholder comments, so that a later build can fill them again.
pub(crate) fn with_navigation(page: &str, folder: &str) -> Result<String, String> {
    let bar = format!("<!-- lab:navigation -->{}<!-- /lab -->", navigation_bar(folder));
    replace_placeholder(page, "navigation", Some(&bar))
        .map_err(|problem| format!("{folder}{problem}"))
}

/// Adds an attribute to the root element that lists the labs without a poster, so that `boot.js` does not request their posters.
pub(crate) fn mark_without_poster(template: &str, labs: &[Lab]) -> String {
    let ids: Vec<_> = labs.iter().map(|lab| lab.gallery_entry.id.as_str()).collect();
    let attributes = format!(
        "data-state=\"loading\" data-engine=\"{ENGINE}\" data-no-poster=\"{}\"",
        ids.join(" ")
    );
    template.replacen("data-state=\"loading\"", &attributes, 1)
}

fn fill_template(
    template: &str,
    lab: &Lab,
    head: Option<String>,
    preview_tags: &str,
) -> Result<String, String> {
    let attributes = format!("data-state=\"loading\" data-lab=\"{}\"", lab.gallery_entry.id);
    let mut page = template.replacen("data-state=\"loading\"", &attributes, 1);
    // Put the preview tags before the head placeholder, so that replacing it keeps them. Crawlers read only the start of a page.
    page = page.replacen(
        "<!-- lab:head -->",
        &format!("{}\n  <!-- lab:head -->", preview_tags.trim_start()),
        1,
    );
    // The base URL stays at the site root, even when the address bar changes to another lab's page.
    let root = if head.is_some() { "../../" } else { "./" };
    let base = Some(format!("<base href=\"{root}\">"));
    let parts = [
        ("base", base),
        ("head", head),
        ("intro", Some(intro(lab, root == "./"))),
        ("statement", statement(lab).filter(|_| root != "./")),
        ("notes", Some(render_story_notes(&lab.scenario.story))),
        ("diagram", Some(render_diagram(lab))),
    ];
    for (name, text) in parts {
        page = replace_placeholder(&page, name, text.as_deref())?;
    }
    Ok(page)
}

/// Replaces a placeholder with `text`, or with its default content if `text` is `None`.
fn replace_placeholder(page: &str, name: &str, text: Option<&str>) -> Result<String, String> {
    const PLACEHOLDER_END: &str = "<!-- /lab -->";
    let start = format!("<!-- lab:{name} -->");
    let missing_placeholder = || {
        format!("index.html: expected the placeholder {start} ... {PLACEHOLDER_END}, found none")
    };
    let (before, rest) = page.split_once(&start).ok_or_else(missing_placeholder)?;
    let (default_text, after) = rest.split_once(PLACEHOLDER_END).ok_or_else(missing_placeholder)?;
    let text = text.unwrap_or(default_text);
    Ok(format!("{before}{text}{after}"))
}

/// Metadata for search engines and other programs.
fn head_metadata(lab: &Lab) -> String {
    let title = escape_html(&lab.gallery_entry.title);
    let claim = escape_html(&lab.gallery_entry.claim);
    format!(
        "<title>{title} - Netsplit</title>
  <meta name=\"description\" content=\"{claim}\">
  <meta property=\"og:title\" content=\"{title}\">
  <meta property=\"og:description\" content=\"{claim}\">
  <meta property=\"og:type\" content=\"article\">
  <meta property=\"og:site_name\" content=\"Netsplit\">"
    )
}

/// Renders the title and the opening text as they appear in the app's simple view.
fn intro(lab: &Lab, is_home: bool) -> String {
    let (title, text) = match lab.first_heading.as_deref().unwrap_or(&lab.gallery_entry.question) {
        "" => (lab.gallery_entry.title.as_str(), introduction_pages(&lab.gallery_entry.claim)[0]),
        question => (lab.gallery_entry.title.split(':').next().unwrap_or_default(), question),
    };
    let (heading, hidden_suffix) =
        if is_home { (WELCOME, "") } else { lab.gallery_entry.title.split_at(title.len()) };
    let [heading, hidden_suffix, text] = [heading, hidden_suffix, text].map(escape_html);
    let links = if is_home { subject_links() } else { String::new() };
    format!(
        "<div class=\"step-title\"><h1>{heading}<span class=\"unseen\">{hidden_suffix}</span></h1>{links}</div><p class=\"step-text\">{text}</p>"
    )
}

/// Renders the first caption of the introduction, or else the opening statement. `boot.js` chooses the poster by `data-poster`.
fn statement(lab: &Lab) -> Option<String> {
    let (text, poster) =
        lab.introduction_text().map_or((&*lab.opening, ""), |text| (text, INTRODUCTION_SUFFIX));
    let text = Some(escape_html(text)).filter(|text| !text.is_empty())?;
    Some(format!("<p class=\"because is-story\" data-poster=\"{poster}\"><span>{text}</span></p>"))
}

fn subject_links() -> String {
    let links = SUBJECTS.map(|(name, id)| format!("<a href=\"?lab={id}\">{name}</a>")).concat();
    format!("<nav class=\"subjects\" aria-label=\"Subjects\">{links}</nav>")
}

/// Renders the rest of the story in collapsed sections, as the app does.
fn render_story_notes(story: &Story) -> String {
    let cues = story.cues.iter();
    let cues: Vec<String> = cues.map(|cue| format!("{} {}", cue.at, cue.says)).collect();
    let about = [
        wrap_unless_empty("<p class=\"claim\">", &escape_html(&story.claim), "</p>"),
        wrap_unless_empty("<p>", &escape_html(&story.watch), "</p>"),
        wrap_unless_empty("<p class=\"source\">Source: ", &escape_html(&story.source), "</p>"),
    ];
    let sections = [
        ("All steps", html_list("ol", story.tries.0.iter().map(|step| step.says.as_str()))),
        ("About this lab", about.concat()),
        (
            "Published and simulated results",
            story.table.as_ref().map_or_else(String::new, comparison_table),
        ),
        ("Key moments", html_list("ul", cues.iter().map(String::as_str))),
        ("Not modelled", html_list("ul", story.not_modelled.iter().map(String::as_str))),
    ];
    let section = |(title, content): (&str, String)| {
        wrap_unless_empty(&format!("<details><summary>{title}</summary>"), &content, "</details>")
    };
    sections.map(section).concat()
}

/// The table that compares published claims with simulated values.
fn comparison_table(table: &SourceTable) -> String {
    let title =
        |column: &SourceColumn| format!("<th scope=\"col\">{}</th>", escape_html(&column.name));
    let cell = |(claim, result): (&String, &String)| {
        format!("<td>{}<b>{}</b></td>", escape_html(claim), escape_html(result))
    };
    let row = |row: &SourceRow| {
        let cells: String = row.says.iter().zip(&row.measured).map(cell).collect();
        let name = escape_html(&row.name);
        format!("<tr><th scope=\"row\">{name}</th>{cells}</tr>")
    };
    let titles: String = table.columns.iter().map(title).collect();
    let rows: String = table.rows.iter().map(row).collect();
    format!("<table class=\"compared\"><tr><td></td>{titles}</tr>{rows}</table>")
}

/// Wraps text in tags. Empty text stays empty.
fn wrap_unless_empty(before: &str, text: &str, after: &str) -> String {
    if text.is_empty() { String::new() } else { format!("{before}{text}{after}") }
}

/// The figure or diagram in a wide and a narrow layout. The style sheet shows the layout that fits.
fn render_diagram(lab: &Lab) -> String {
    let render = |size, class: &str| {
        let scene = lab.first_picture(size);
        let (width, height) = (scene.width, scene.height);
        format!(
            "<div class=\"{class}\" style=\"--width:{width:.0};--height:{height:.0}\">{}</div>",
            svg::to_text(&scene)
        )
    };
    render(PANE_SIZES[0], "at-wide") + &render(PANE_SIZES[1], "at-narrow")
}

#[cfg(test)]
mod tests {
    use super::*;
    use netsplit_labs::presets;

    const TEMPLATE: &str = "<html data-state=\"loading\"><head><!-- lab:base --><!-- /lab -->\n\
        <!-- lab:head --><title>own</title><!-- /lab --></head>\n\
        <!-- lab:intro --><!-- /lab --><!-- lab:statement --><!-- /lab --><!-- lab:notes --><!-- /lab --><!-- lab:diagram --><!-- /lab -->";

    #[test]
    #[ignore = "slow: cargo xtask test"]
    fn every_lab_page_has_its_story_and_figure() {
        for preset in presets::all() {
            let lab = Lab::of(preset).unwrap();
            let page = render_lab(TEMPLATE, &lab, &SiteUrl::default()).unwrap();
            let title = escape_html(&lab.gallery_entry.title);
            assert!(page.contains(&format!("<title>{title} - Netsplit</title>")));
            assert!(
                lab.gallery_entry.question.ends_with('?')
                    && page.contains(&escape_html(
                        lab.introduction_text().unwrap_or(&lab.gallery_entry.question)
                    )),
                "{}",
                preset.id
            );
            assert!(page.contains(&format!(
                "<p class=\"claim\">{}</p>",
                escape_html(&lab.gallery_entry.claim)
            )));
            assert!(page.contains("<base href=\"../../\">") && !page.contains("<!-- lab:"));
            assert!(page.contains(&format!("data-lab=\"{}\"", preset.id)));
            assert!(page.contains(&escape_html(lab.introduction_text().unwrap_or(&lab.opening))));
            assert!(page.contains("at-wide") && page.contains("at-narrow"));
            let scene = lab.first_picture(PANE_SIZES[0]);
            assert!(page.contains(&svg::to_text(&scene)), "{}", preset.id);
            assert!(page.contains(&format!("content=\"labs/{}.png\"", preset.id)));
        }
    }

    #[test]
    fn the_first_page_keeps_its_head() {
        let lab = Lab::of(&presets::first()).unwrap();
        let page = render_home(TEMPLATE, &lab, &SiteUrl::default()).unwrap();
        assert!(page.contains("<title>own</title>") && page.contains("<base href=\"./\">"));
        assert_eq!(page.matches("property=\"og:image\"").count(), 1);
    }

    #[test]
    fn only_the_home_page_links_to_the_subjects() {
        let lab = Lab::of(&presets::first()).unwrap();
        for (_, id) in SUBJECTS {
            assert!(presets::find(id).is_some(), "{id}");
            assert!(intro(&lab, true).contains(&format!("href=\"?lab={id}\"")), "{id}");
        }
        assert!(!intro(&lab, false).contains("<a "));
    }

    #[test]
    fn a_missing_placeholder_is_an_error() {
        let lab = Lab::of(&presets::first()).unwrap();
        let broken_template = TEMPLATE.replace("lab:notes", "lab:other");
        assert!(
            render_home(&broken_template, &lab, &SiteUrl::default())
                .unwrap_err()
                .contains("<!-- lab:notes -->")
        );
    }

    #[test]
    fn text_never_becomes_markup() {
        let mut lab = Lab::of(&presets::first()).unwrap();
        lab.gallery_entry.title = "<b>\"a\" & b".to_owned();
        let page = render_lab(TEMPLATE, &lab, &SiteUrl::default()).unwrap();
        assert!(page.contains("<h1>&lt;b&gt;&quot;a&quot; &amp; b<span") && !page.contains("<b>"));
    }
}
