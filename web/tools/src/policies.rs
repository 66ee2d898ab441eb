//! Product defaults and configuration export, for `static/products.js`.

use netsplit_interop::config_export::{Format, export_selected};
use netsplit_interop::config_import::ImportFormat;
use netsplit_interop::products::{self, Preset};
use netsplit_scenario::scenario::products::{Owner, Product};
use netsplit_scenario::scenario::{Document, read_json};
use serde_json::{Value, json};
use wasm_bindgen::prelude::wasm_bindgen;

/// The products' default policies for a call, as a JSON array of `{ product, path, text, about }`.
#[wasm_bindgen(skip_typescript)]
pub fn defaults(call: &str) -> String {
    presets_json(&products::call_presets(&Product::documented()), &format!("calls.{call}"))
}

/// The products' defaults for a node of a scenario, in the form of [`defaults`] with `partial: true`.
#[wasm_bindgen(js_name = nodeDefaults, skip_typescript)]
pub fn node_defaults(node: &str, scenario: &str) -> String {
    let scenario = read_json(scenario.as_bytes()).unwrap_or_default();
    let all = Product::documented();
    presets_json(&products::node_presets(&all, &scenario["nodes"][node]), &format!("nodes.{node}"))
}

fn presets_json(presets: &[Preset<'_>], parent: &str) -> String {
    let to_json = |Preset { product, default, path, text }: &Preset<'_>| {
        let mut about = format!(
            "{} {}. {} Source: {}.",
            product.name, product.version, default.about, default.source
        );
        if !default.not_modelled.is_empty() {
            about = format!("{about} Not modelled: {}", default.not_modelled.join(" "));
        }
        json!({
            "product": product.name, "path": format!("{parent}.{path}"), "text": text, "about": about, "partial": default.at == Owner::Node,
        })
    };
    presets.iter().map(to_json).collect::<Value>().to_string()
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
