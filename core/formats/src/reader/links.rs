//! Finds Netsplit's links in plain text, in Markdown, and in the HTML that Share writes.

use netsplit_base::collections::SortedSet;
use netsplit_labs::link::Link;
use netsplit_labs::link::tracking::without_punctuation;
use pulldown_cmark::{Event, Parser, Tag};
use quick_xml::escape::unescape;
use serde_json::Value;

/// The attribute of the root element of Share > File > Download as HTML.
const SAVED_PAGE_MARK: &str = "data-link=\"embed\"";

/// The end of the tag that precedes its data.
const SAVED_DATA_MARK: &str = "id=\"netsplit-data\">";

pub(super) fn is_saved_page(head: &str) -> bool {
    head.starts_with("<!doctype html>")
        && head.contains(SAVED_PAGE_MARK)
        && head.contains(SAVED_DATA_MARK)
}

pub(super) fn link_of_saved_page(page: &str) -> Result<String, String> {
    let link = || {
        let (json, _) = page.split_once(SAVED_DATA_MARK)?.1.split_once("</script>")?;
        let data: Value = serde_json::from_str(json).ok()?;
        own_link(&[data["query"].as_str()?, data["fragment"].as_str()?].concat())
    };
    link().ok_or_else(|| {
        "expected a complete page from Share > File, found a damaged one; save it again".to_owned()
    })
}

/// The different links of a text, in order.
pub(super) fn links_in(text: &str) -> Vec<String> {
    let text = text.trim();
    // A value may have a space, as in `name-a=No retries&seed=7`.
    let is_whole = |(first, rest): (&str, &str)| {
        own_link(first).is_some() && rest.contains('=') && !rest.contains(['?', '\n'])
    };
    let is_alone = text.split_once([' ', '\n']).is_none_or(is_whole)
        && !text.starts_with(['[', '<', '`', '"', '\'', '(']);
    let mut candidates = Vec::from_iter(is_alone.then(|| text.replace('\n', "")));
    if !is_alone {
        candidates.extend(Parser::new(text).filter_map(|event| match event {
            Event::Start(Tag::Link { dest_url, .. }) => Some(dest_url.to_string()),
            _ => None,
        }));
        let attributes = text.split("=\"").skip(1).filter_map(|rest| rest.split('"').next());
        candidates.extend(attributes.filter_map(|value| Some(unescape(value).ok()?.into_owned())));
        let words =
            text.split_whitespace().filter(|word| !word.contains("](") && !word.contains("=\""));
        candidates.extend(words.map(|word| without_punctuation(word).to_owned()));
    }
    let mut seen = SortedSet::new();
    candidates
        .iter()
        .filter_map(|address| own_link(address))
        .filter(|link| seen.insert(link.clone()))
        .collect()
}

/// The query and fragment of an address that names a scenario. An embed's address opens as a whole page.
fn own_link(address: &str) -> Option<String> {
    let (query, fragment) = Link::parts(address);
    let pairs: Vec<_> = query.split('&').filter(|pair| *pair != "embed=1").collect();
    let has_scenario =
        fragment.starts_with("s1=") || pairs.iter().any(|pair| pair.starts_with("lab="));
    let mark = if fragment.is_empty() { "" } else { "#" };
    has_scenario.then(|| format!("?{}{mark}{fragment}", pairs.join("&")))
}
