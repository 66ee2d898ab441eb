//! Renders one Markdown page, and collects its sections and links.

use std::path::Path;

use pulldown_cmark::{Alignment, CodeBlockKind, Event, Options, Parser, Tag, TagEnd, html};

use netsplit_picture::svg::escape_html;

use super::links::LinkTarget;
use super::{moved, path_to_root};

/// A rendered page.
pub(super) struct Page {
    /// The file name without `.md`.
    pub(super) name: String,
    pub(super) html: String,
    pub(super) sections: Vec<Section>,
    /// Every link and image: its destination as written, and as resolved.
    pub(super) links: Vec<(String, LinkTarget)>,
}

/// A heading and the plain text up to the next heading.
#[derive(Default)]
pub(super) struct Section {
    pub(super) anchor: String,
    pub(super) title: String,
    pub(super) text: String,
}

impl Page {
    pub(super) fn new(name: &str, markdown: &str, repository: &Path) -> Self {
        let options = Options::ENABLE_TABLES | Options::ENABLE_STRIKETHROUGH;
        let events = with_live_blocks(Parser::new_ext(markdown, options), path_to_root(name));
        let sections = split_sections(&events);
        let mut anchors = sections.iter().map(|section| section.anchor.as_str());
        let mut anchor = "";
        let mut closing_tag = "</a>";
        let mut links = Vec::new();
        let mut out = Vec::new();
        let raw_html = |text: String| Event::InlineHtml(text.into());
        for mut event in events {
            let mut trailing_html = None;
            match &mut event {
                Event::Start(Tag::Heading { id, .. }) => {
                    anchor = anchors.next().unwrap_or_default();
                    *id = Some(anchor.into());
                }
                Event::End(TagEnd::Heading(_)) => out.push(raw_html(format!(
                    "<a class=\"anchor\" href=\"#{anchor}\" aria-hidden=\"true\" tabindex=\"-1\">#</a>"
                ))),
                Event::Start(Tag::Link { dest_url, .. } | Tag::Image { dest_url, .. }) => {
                    let target = LinkTarget::resolve(dest_url, name, repository);
                    let original_url = dest_url.to_string();
                    if let Some(address) = target.relative_url(name) {
                        *dest_url = address.into();
                    } else if let (LinkTarget::Source(path), Event::Start(Tag::Link { .. })) = (&target, &event) {
                        event = raw_html(format!("<span title=\"In the repository: {}\">", escape_html(path)));
                        closing_tag = "</span>";
                    }
                    links.push((original_url, target));
                }
                Event::End(TagEnd::Link) => {
                    event = raw_html(std::mem::replace(&mut closing_tag, "</a>").to_owned());
                }
                Event::Code(folder) if SITE_PAGES.contains(&&**folder) => {
                    out.push(raw_html(format!("<a href=\"{}{folder}\">", path_to_root(name))));
                    trailing_html = Some(raw_html("</a>".to_owned()));
                }
                Event::Code(code) => event = raw_html(breakable_code(code)),
                // Alignment would become an inline style, which the page's content security policy forbids.
                Event::Start(Tag::Table(columns)) => {
                    columns.fill(Alignment::None);
                    out.push(raw_html(SCROLL_BOX.to_owned()));
                }
                Event::Start(Tag::CodeBlock(_)) => out.push(raw_html(SCROLL_BOX.to_owned())),
                Event::End(TagEnd::Table | TagEnd::CodeBlock) => trailing_html = Some(raw_html("</div>".to_owned())),
                _ => {}
            }
            out.push(event);
            out.extend(trailing_html);
        }
        let mut text = String::new();
        html::push_html(&mut text, out.into_iter());
        Self { name: name.to_owned(), html: text, sections, links }
    }

    /// The first heading.
    pub(super) fn title(&self) -> &str {
        self.sections.first().map_or(&self.name, |section| &section.title)
    }

    pub(super) fn has_anchor(&self, anchor: &str) -> bool {
        self.sections.iter().any(|section| section.anchor == anchor)
            || moved::former_anchors(&self.name).any(|(old_anchor, _)| old_anchor == anchor)
    }
}

/// Pages that exist only on the site. Markdown in the repository cannot link to them, so code spans that name them become links.
const SITE_PAGES: [&str; 4] = ["api/", "check/", "reference/", "validate/"];

/// The opening tag of a horizontally scrolling box that can take keyboard focus.
const SCROLL_BOX: &str = "<div class=\"scroller\" tabindex=\"0\">";

/// The length of the longest name that fits a table's column on a phone.
const MAX_UNBROKEN_NAME: usize = 14;

/// A code span whose long names may wrap after a separator, so that a table fits a phone.
fn breakable_code(code: &str) -> String {
    let words = code.split_inclusive(' ').map(|word| {
        let html = escape_html(word);
        if word.len() <= MAX_UNBROKEN_NAME {
            return html;
        }
        let add_break = |html: String, mark| html.replace(mark, &format!("{mark}<wbr>"));
        ["::", ".", "/", "_"].into_iter().fold(html, add_break)
    });
    format!("<code>{}</code>", words.collect::<String>())
}

/// Replaces each `netsplit` block with a `<netsplit-lab>` element and its collapsed source. Adds the embed script if the page has any block.
fn with_live_blocks<'a>(mut parser: Parser<'a>, root: &str) -> Vec<Event<'a>> {
    let mut events = Vec::new();
    let mut script = None;
    while let Some(event) = parser.next() {
        if !matches!(&event, Event::Start(Tag::CodeBlock(CodeBlockKind::Fenced(language))) if &**language == "netsplit")
        {
            events.push(event);
            continue;
        }
        let mut source = String::new();
        // The first event that is not text is the end of the block.
        while let Some(Event::Text(text)) = parser.next() {
            source += &escape_html(&text);
        }
        let html = format!(
            "<netsplit-lab source=\"{source}\"></netsplit-lab>\n\
             <details><summary>Source of this figure</summary>\
             {SCROLL_BOX}<pre><code class=\"language-yaml\">{source}</code></pre></div></details>\n"
        );
        events.push(Event::Html(html.into()));
        script = Some(format!("<script async src=\"{root}embed.js\"></script>\n"));
    }
    events.extend(script.map(|html| Event::Html(html.into())));
    events
}

fn split_sections(events: &[Event<'_>]) -> Vec<Section> {
    let mut sections: Vec<Section> = Vec::new();
    let mut in_heading = false;
    for event in events {
        let text: &str = match event {
            Event::Start(Tag::Heading { .. }) => {
                in_heading = true;
                sections.push(Section::default());
                ""
            }
            Event::End(TagEnd::Heading(_)) => {
                in_heading = false;
                ""
            }
            Event::Text(text) | Event::Code(text) => text,
            Event::SoftBreak
            | Event::HardBreak
            | Event::End(TagEnd::Paragraph | TagEnd::Item | TagEnd::TableCell) => " ",
            _ => "",
        };
        match sections.last_mut() {
            Some(section) if in_heading => section.title.push_str(text),
            Some(section) => section.text.push_str(text),
            None => {}
        }
    }
    let slugs: Vec<_> = sections.iter().map(|section| slug(&section.title)).collect();
    for (index, (section, slug)) in sections.iter_mut().zip(&slugs).enumerate() {
        section.anchor = match slugs[..index].iter().filter(|other| *other == slug).count() {
            0 => slug.clone(),
            earlier => format!("{slug}-{earlier}"),
        };
    }
    sections
}

/// The anchor that GitHub generates for a heading, so that links work both on GitHub and on the site.
fn slug(title: &str) -> String {
    let mut slug = title.to_lowercase().replace(' ', "-");
    slug.retain(|letter| letter.is_alphanumeric() || matches!(letter, '-' | '_'));
    slug
}
