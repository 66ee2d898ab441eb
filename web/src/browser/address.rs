//! The page's URL and the browser history.

use netsplit_labs::link::Link;
use netsplit_labs::link::completeness::check_complete;
use netsplit_labs::link::tracking::as_sent;
use wasm_bindgen::JsValue;
use web_sys::Location;

use super::{host, window};
use crate::browser;

/// URL length, in characters, above which some applications truncate links.
pub const LONG: usize = 2_000;

/// URL length, in characters, above which the page recommends a file instead.
pub const TOO_LONG: usize = 8_000;

/// Returns the query and the fragment. If they name no scenario, the lab comes from `data-lab`.
pub fn parts() -> (String, String) {
    if let Some(parts) = host::string_property("query").zip(host::string_property("fragment")) {
        return parts;
    }
    let location = window().location();
    let query = location_part(&location, Location::search);
    let fragment = as_sent(&location_part(&location, Location::hash), &[]);
    // The home page's lab does not stand in for a design that a link has lost.
    let is_lab_page = current().starts_with(&format!("{}labs/", base()));
    let page_lab = browser::root().get_attribute("data-lab");
    let page_lab = page_lab.filter(|_| is_lab_page || check_complete(&query, "").is_ok());
    match page_lab.filter(|_| fragment.is_empty() && Link::lab_of(&query, &fragment).is_none()) {
        Some(id) => (format!("lab={id}&{}", query.trim_start_matches('?')), fragment),
        None => (query, fragment),
    }
}

/// Whether the URL is the site's home page, with no lab or other parameters.
pub fn is_home() -> bool {
    as_sent(&current(), &[]).trim_end_matches("index.html") == base()
}

/// True if the site is served from a loopback address, so that its links open on no other machine.
pub fn is_local() -> bool {
    let host = location_part(&window().location(), Location::hostname);
    let is_loopback =
        host.starts_with("127.") && host.ends_with(|last: char| last.is_ascii_digit());
    is_loopback
        || host.rsplit('.').next() == Some("localhost")
        || host == "[::1]"
        || host == "0.0.0.0"
}

fn location_part(
    location: &Location,
    read: impl Fn(&Location) -> Result<String, JsValue>,
) -> String {
    // A sandboxed frame may hide its URL, in which case the page opens the first lab.
    read(location).unwrap_or_default()
}

/// The site's base URL, which is available even in a sandboxed frame.
pub fn base() -> String {
    if let Some(home) = host::string_property("home") {
        return home;
    }
    let base = browser::document().base_uri().ok().flatten();
    let base = base.unwrap_or_default();
    let path = base.split(['?', '#']).next().unwrap_or_default();
    path.rsplit_once('/').map_or_else(String::new, |(folder, _)| format!("{folder}/"))
}

/// Converts a link such as `?lab=quorum&w=1` to an absolute URL. The URL points to the lab's own page, because a static host cannot vary a link
/// preview by query string. The site generator writes the lab pages, and adds a `base` element to signal that they exist.
pub fn absolute(link: &str) -> String {
    let (query, fragment) = Link::parts(link);
    let has_pages = matches!(browser::document().query_selector("base"), Ok(Some(_)));
    let is_embed = query.split('&').any(|pair| pair == "embed=1");
    match Link::lab_of(query, fragment).filter(|_| has_pages && !is_embed) {
        Some(lab) => format!("{}labs/{lab}/{link}", base()),
        None => base() + link,
    }
}

/// Returns the URL for the address bar. It keeps `index.html` if the page was opened by file name, because the host may not serve directory indexes.
fn address_bar_url(link: &str) -> String {
    if location_part(&window().location(), Location::pathname).ends_with('/') {
        return absolute(link);
    }
    format!("{}index.html{link}", base())
}

/// The current URL.
pub fn current() -> String {
    window().location().href().unwrap_or_default()
}

/// The current URL with one query parameter set.
pub fn current_with(name: &str, value: &str) -> String {
    let url = current();
    let (path_and_query, fragment) = url.split_once('#').unwrap_or((&url, ""));
    let (path, query) = path_and_query.split_once('?').unwrap_or((path_and_query, ""));
    let prefix = format!("{name}=");
    let other_parameters = query
        .split('&')
        .filter(|parameter| !parameter.is_empty() && !parameter.starts_with(&prefix));
    let settings: Vec<&str> = other_parameters.collect();
    let hash_sign = if fragment.is_empty() { "" } else { "#" };
    let separator = if settings.is_empty() { "" } else { "&" };
    format!("{path}?{}{separator}{prefix}{value}{hash_sign}{fragment}", settings.join("&"))
}

/// Adds a browser history entry.
pub fn push(address: &str) {
    let address = &address_bar_url(address);
    let history = window().history();
    let _ =
        history.and_then(|history| history.push_state_with_url(&JsValue::NULL, "", Some(address)));
}

/// Adds a copy of the current history entry, with its data.
pub fn duplicate_entry() {
    let _ = window().history().and_then(|history| history.push_state(&history.state()?, ""));
}

/// Replaces the URL of the current history entry. Does nothing in a frame that forbids it.
pub fn replace(address: &str) {
    let address = &address_bar_url(address);
    let history = window().history();
    let _ = history
        .and_then(|history| history.replace_state_with_url(&history.state()?, "", Some(address)));
}

/// The data of the current history entry. Unlike the link, it never leaves this tab.
pub fn entry_state() -> JsValue {
    window().history().and_then(|history| history.state()).unwrap_or_default()
}

/// Clears the data of the current history entry.
pub fn clear_entry_state() {
    let _ = window().history().and_then(|history| history.replace_state(&JsValue::NULL, ""));
}
