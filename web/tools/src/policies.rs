//! Policies of products: their defaults, and their configuration, which `static/products.js` shows.

use netsplit_core::config_export::{Format, export_selected};
use netsplit_core::config_import::ImportFormat;
use netsplit_core::products;
use netsplit_core::scenario::{Document, read_json};
use serde_json::{Value, json};
use wasm_bindgen::prelude::wasm_bindgen;

/// The products' default policies for a call, as a JSON array of `{ product, path, text, about }`.
#[wasm_bindgen(skip_typescript)]
pub fn defaults(call: &str) -> String {
    let of = |policy: products::Policy| {
        json!({
            "product": policy.product,
            "path": format!("calls.{call}.{}", policy.part),
            "text": policy.text(),
            "about": about(&policy.product, &policy.version, &policy.about, &policy.not_modelled),
        })
    };
    let all: Value = products::policies().into_iter().map(of).collect();
    all.to_string()
}

/// The products' defaults for a node of a scenario, in the form of [`defaults`] with `partial: true`.
#[wasm_bindgen(js_name = nodeDefaults, skip_typescript)]
pub fn node_defaults(node: &str, scenario: &str) -> String {
    let scenario = read_json(scenario.as_bytes()).unwrap_or_default();
    let mut all = Vec::new();
    for own in products::node_defaults() {
        let text = own.value.as_str().map(str::to_owned);
        let text = text.unwrap_or_else(|| own.value.to_string());
        for path in own.paths(&scenario["nodes"][node]) {
            all.push(json!({
                "product": own.product,
                "path": format!("nodes.{node}.{path}"),
                "text": text,
                "about": about(&own.product, &own.version, &own.about, &own.not_modelled),
                "partial": true,
            }));
        }
    }
    Value::from(all).to_string()
}

fn about(product: &str, version: &str, about: &str, not_modelled: &[String]) -> String {
    let about = format!("{product} {version}. {about}");
    if not_modelled.is_empty() {
        about
    } else {
        format!("{about} Not modelled: {}", not_modelled.join(" "))
    }
}

/// Products whose configuration is exported: for each the word that [`exported`] takes, and its name.
#[wasm_bindgen(skip_typescript)]
pub fn formats() -> Vec<String> {
    let all = Format::ALL.iter();
    let both = all.flat_map(|(word, format)| [*word, format.name()]);
    both.map(str::to_owned).collect()
}

/// Products whose configuration is imported, in the same form as [`formats`].
#[wasm_bindgen(js_name = importFormats, skip_typescript)]
pub fn import_formats() -> Vec<String> {
    let all = ImportFormat::all().into_iter();
    let both = all.flat_map(|(word, format)| [word, format.name()]);
    both.map(str::to_owned).collect()
}

/// The policies of one call of a scenario as configuration; remarks follow.
///
/// # Errors
/// A sentence, if the product is not known or the scenario is invalid.
#[wasm_bindgen(skip_typescript)]
pub fn exported(name: &str, scenario: &str, format: &str) -> Result<Vec<String>, String> {
    let format = format.parse()?;
    let made = Document::parse(scenario)
        .and_then(|own| export_selected(&own, format, &|call| call == name));
    let made = made.map_err(|issues| issues.to_string())?;
    Ok([vec![made.text], made.notes].concat())
}
