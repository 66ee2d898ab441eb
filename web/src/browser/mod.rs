//! Wrappers for browser APIs.

pub mod address;
pub(crate) mod download;
pub(crate) mod host;
pub mod scripts;
pub mod theme;

use js_sys::Reflect;
use js_sys::futures::spawn_local;
use wasm_bindgen::JsCast;
use web_sys::{
    Blob, BlobPropertyBag, Document, Element, HtmlAnchorElement, ScrollIntoViewOptions,
    ScrollLogicalPosition, Storage, Url, Window,
};

/// The window.
///
/// # Panics
/// Outside a window: the page runs nowhere else.
pub fn window() -> Window {
    web_sys::window().expect("the page runs in a window")
}

/// The document.
///
/// # Panics
/// In a window without a document, which browsers do not make.
pub fn document() -> Document {
    window().document().expect("a window has a document")
}

/// The `<html>` element, whose attributes hold the page state and theme.
///
/// # Panics
/// In an empty document, which browsers do not make.
pub fn root() -> Element {
    document().document_element().expect("a document has a root element")
}

/// Removes the static placeholder that covers the page while it loads.
pub fn remove_shell() {
    if let Some(shell) = document().get_element_by_id("shell") {
        shell.remove();
    }
}

/// Local storage, if the browser allows it.
pub fn storage() -> Option<Storage> {
    window().local_storage().ok().flatten()
}

/// Milliseconds since the page was opened.
pub fn now() -> f64 {
    window().performance().map_or(0.0, |clock| clock.now())
}

/// True if a media query matches.
pub fn matches_media(query: &str) -> bool {
    let media_query = window().match_media(query).ok().flatten();
    media_query.is_some_and(|list| list.matches())
}

/// The first element that matches a selector.
pub fn find(selector: &str) -> Option<Element> {
    document().query_selector(selector).ok()?
}

/// Scrolls an element into view by the shortest distance.
pub fn scroll_into_view(element: &Element) {
    let options = ScrollIntoViewOptions::new();
    options.set_block(ScrollLogicalPosition::Nearest);
    element.scroll_into_view_with_scroll_into_view_options(&options);
}

/// Returns a random seed.
pub fn new_seed() -> u32 {
    // Six digits are easy to read aloud. The clock is the fallback source of randomness.
    let random = getrandom::u32().unwrap_or_else(|_| now() as u32);
    random % 1_000_000
}

/// Copies text to the clipboard, then calls `on_done` with true on success.
pub fn copy(text: &str, on_done: impl FnOnce(bool) + 'static) {
    let navigator = window().navigator();
    let clipboard_api = Reflect::get(&navigator, &"clipboard".into());
    if clipboard_api.is_ok_and(|clipboard| clipboard.is_undefined()) {
        // The Clipboard API requires a secure context.
        return on_done(false);
    }
    let write_promise = navigator.clipboard().write_text(text);
    spawn_local(async move { on_done(write_promise.await.is_ok()) });
}

/// Yields to the browser's event loop.
pub async fn yield_now() {
    let wait = |resolve: js_sys::Function, _| {
        // Cannot fail with a function as the callback.
        let _ = window().set_timeout_with_callback(&resolve);
    };
    let _ = js_sys::Promise::new(&mut { wait }).await;
}

/// Downloads text as a file.
pub fn save(name: &str, mime_type: &str, text: &str) {
    if let Some(blob) = text_blob(text, mime_type) {
        download(name, &blob);
    }
}

/// Downloads a blob as a file.
pub fn download(name: &str, data: &Blob) {
    with_blob_url(data, |address| {
        let anchor: HtmlAnchorElement = document().create_element("a").ok()?.unchecked_into();
        anchor.set_href(address);
        anchor.set_download(name);
        anchor.click();
        Some(())
    });
}

/// Calls `work` with an object URL for `text`, then revokes the URL.
pub fn with_object_url<T>(
    text: &str,
    mime_type: &str,
    work: impl FnOnce(&str) -> Option<T>,
) -> Option<T> {
    with_blob_url(&text_blob(text, mime_type)?, work)
}

fn text_blob(text: &str, mime_type: &str) -> Option<Blob> {
    let options = BlobPropertyBag::new();
    options.set_type(mime_type);
    let parts = js_sys::Array::of1(&text.into());
    Blob::new_with_str_sequence_and_options(&parts, &options).ok()
}

fn with_blob_url<T>(data: &Blob, work: impl FnOnce(&str) -> Option<T>) -> Option<T> {
    let address = Url::create_object_url_with_blob(data).ok()?;
    let result = work(&address);
    let _ = Url::revoke_object_url(&address);
    result
}

/// True if a block's `hide` lists the sentence.
pub(crate) fn hides_statement() -> bool {
    find(":root[data-hide~=sentence]").is_some()
}
