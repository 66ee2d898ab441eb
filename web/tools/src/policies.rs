//! Policies of products: their defaults, and their configuration, which `static/products.js` shows.

use netsplit_core::exports::{Format, export_call};
use netsplit_core::params::{Field, Issues, Path};
use netsplit_core::products;
use netsplit_core::scenario::Call;
use serde_json::{Value, json};
use wasm_bindgen::prelude::wasm_bindgen;

/// The products' default policies for a call, as a JSON array of `{ product, path, text, about }`.
#[wasm_bindgen(skip_typescript)]
pub fn defaults(call: &str) -> String {
    let of = |policy: products::Policy| {
        let mut about = format!("{} {}. {}", policy.product, policy.version, policy.about);
        if !policy.not_modelled.is_empty() {
            about = format!("{about} Not modelled: {}", policy.not_modelled.join(" "));
        }
        json!({
            "product": policy.product,
            "path": format!("calls.{call}.{}", policy.part),
            "text": policy.text(),
            "about": about,
        })
    };
    let all: Value = products::policies().into_iter().map(of).collect();
    all.to_string()
}

/// Products whose configuration is written and read: for each the word that the functions below take, and its name.
#[wasm_bindgen(skip_typescript)]
pub fn formats() -> Vec<String> {
    let all = Format::ALL.iter();
    let both = all.flat_map(|(word, format)| [*word, format.name()]);
    both.map(str::to_owned).collect()
}

/// The policies of a call, which are JSON, as configuration; remarks follow.
///
/// # Errors
/// A sentence, if the product is not known.
#[wasm_bindgen(skip_typescript)]
pub fn exported(name: &str, policies: &str, format: &str) -> Result<Vec<String>, String> {
    let value = serde_json::from_str(policies).unwrap_or_default();
    let call = Call::read(&value, &Path::root(), &mut Issues::default());
    let made = export_call(name, &call.unwrap_or_default(), format.parse()?);
    Ok([vec![made.text], made.notes].concat())
}
