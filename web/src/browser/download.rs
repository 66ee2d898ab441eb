//! Fetches files and explains failed downloads.

use js_sys::{Function, Promise, Reflect};
use wasm_bindgen::{JsCast, JsValue};
use web_sys::Response;

use super::address;

/// Fetches a URL as text. Returns `None` on HTTP 404.
///
/// # Errors
/// The reason why it could not be fetched.
pub(crate) async fn fetch_text(address: &str) -> Result<Option<String>, String> {
    const NOT_FOUND: u16 = 404;
    let error_message = |cause: JsValue| {
        let cause = cause.dyn_into::<js_sys::Error>();
        cause.map_or_else(
            |_| "the server did not respond".to_owned(),
            |cause| String::from(cause.message()),
        )
    };
    let response = fetch(address).await.map_err(error_message)?;
    if response.status() == NOT_FOUND {
        return Ok(None);
    }
    if !response.ok() {
        return Err(format!("the server responded with HTTP status {}", response.status()));
    }
    let text = response.text().map_err(error_message)?.await.map_err(error_message)?;
    Ok(text.as_string())
}

/// Calls the global `fetch`, in a window or a worker.
///
/// # Errors
/// The browser's error, if the request fails.
async fn fetch(address: &str) -> Result<Response, JsValue> {
    let global = js_sys::global();
    let fetch: Function = Reflect::get(&global, &"fetch".into())?.dyn_into()?;
    let promise: Promise = fetch.call1(&global, &address.into())?.dyn_into()?;
    promise.await?.dyn_into()
}

/// Explains why a feature that needs the tools binary is unavailable. The message has no trailing period.
pub(crate) async fn explain_tools_failure(feature: &str) -> String {
    // `cargo xtask serve` builds the tools binary after the page.
    if super::root().has_attribute("data-building") {
        return format!(
            "{feature} cannot load yet, because the tools are still building. Reload the page when the terminal says that they are ready"
        );
    }
    explain_missing_file(feature).await
}

/// Explains why one of the page's own files could not be loaded. The message has no trailing period.
pub(crate) async fn explain_missing_file(feature: &str) -> String {
    let reason = if is_redeployed().await == Some(true) {
        "cannot load, because Netsplit was updated after this tab was opened. Reload the page, which keeps your design and settings"
    } else {
        "could not be downloaded. Check your network connection, then try again or reload the page"
    };
    format!("{feature} {reason}")
}

/// Whether the site was redeployed since this page loaded: the current `index.html` references a different binary. Returns `None` if unknown.
async fn is_redeployed() -> Option<bool> {
    let script = super::find("script[data-page-js]")?;
    // The query string bypasses HTTP caches.
    let page = fetch_text(&format!("{}index.html?{}", address::base(), js_sys::Date::now()))
        .await
        .ok()??;
    let is_replaced = |attribute: &str| {
        page.contains(attribute)
            && script.get_attribute(attribute).is_some_and(|name| !page.contains(&name))
    };
    Some(is_replaced("data-page-js") || is_replaced("data-tools"))
}
