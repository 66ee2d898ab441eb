//! Product defaults and configuration export, for `static/products.js`.

use netsplit_interop::config_export::{Format, export_selected};
use netsplit_interop::config_import::ImportFormat;
use netsplit_interop::products;
use netsplit_scenario::scenario::{Document, read_json};
use serde_json::{Value, json};
use wasm_bindgen::prelude::wasm_bindgen;

/// The products' default policies for a call, as a JSON array of `{ product, path, text, about }`.
#[wasm_bindgen(skip_typescript)]
pub fn defaults(call: &str) -> String {
    let to_json = |policy: products::Policy| {
        json!({
            "product": policy.product,
            "path": format!("calls.{call}.{}", policy.part),
            "text": policy.text(),
            "about": product_description(&policy.product, &policy.version, &policy.about, &policy.not_modelled),
        })
    };
    let defaults: Value = products::policies().into_iter().map(to_json).collect();
    defaults.to_string()
}

/// The products' defaults for a node of a scenario, in the form of [`defaults`] with `partial: true`.
#[wasm_bindgen(js_name = nodeDefaults, skip_typescript)]
pub fn node_defaults(node: &str, scenario: &str) -> String {
    let scenario = read_json(scenario.as_bytes()).unwrap_or_default();
    let mut defaults = Vec::new();
    for preset in products::node_defaults() {
        let text = preset.value.as_str().map(str::to_owned);
        let text = text.unwrap_or_else(|| preset.value.to_string());
        for path in preset.paths(&scenario["nodes"][node]) {
            defaults.push(json!({
                "product": preset.product,
                "path": format!("nodes.{node}.{path}"),
                "text": text,
                "about": product_description(&preset.product, &preset.version, &preset.about, &preset.not_modelled),
                "partial": true,
            }));
        }
    }
    Value::from(defaults).to_string()
}

fn product_description(
    product: &str,
    version: &str,
    about: &str,
    not_modelled: &[String],
) -> String {
    let about = format!("{product} {version}. {about}");
    if not_modelled.is_empty() {
        about
    } else {
        format!("{about} Not modelled: {}", not_modelled.join(" "))
    }
}

/// The export formats: for each, the id that [`exported`] takes and the product's name.
#[wasm_bindgen(skip_typescript)]
pub fn formats() -> Vec<String> {
    let formats = Format::ALL.iter();
    let ids_and_names = formats.flat_map(|(id, format)| [*id, format.name()]);
    ids_and_names.map(str::to_owned).collect()
}

/// The import formats, listed in the same way as in [`formats`].
#[wasm_bindgen(js_name = importFormats, skip_typescript)]
pub fn import_formats() -> Vec<String> {
    let formats = ImportFormat::all().into_iter();
    let ids_and_names = formats.flat_map(|(id, format)| [id, format.name()]);
    ids_and_names.map(str::to_owned).collect()
}

/// Exports one call's policies as product configuration, followed by remarks.
///
/// # Errors
/// If the product is not known or the scenario is invalid.
#[wasm_bindgen(skip_typescript)]
pub fn exported(name: &str, scenario: &str, format: &str) -> Result<Vec<String>, String> {
    let format = format.parse()?;
    let export = Document::parse(scenario)
        .and_then(|document| export_selected(&document, format, &|call| call == name));
    let export = export.map_err(|issues| issues.to_string())?;
    Ok([vec![export.text], export.notes].concat())
}
