//! `import`: reads a product's configuration as call policies.

use netsplit_core::config_import::{ImportOptions, detect, import_with};
use netsplit_core::input::Refusal;
use netsplit_core::params::{Issue, Issues, listed};
use netsplit_core::scenario::change;
use serde_json::{Value, json};

use crate::arguments::Import;
use crate::{output, source};

/// Prints the policies, or the scenario with them. Standard error says what was read, skipped and kept.
///
/// # Errors
/// The problems of the configuration, or of the scenario.
pub(super) fn import(import: &Import) -> Result<bool, Issues> {
    let text = source::text(&import.file)?;
    let refuse = |refusal: Refusal| Issue {
        path: source::name(&import.file).to_owned(),
        problem: refusal.to_string(),
    };
    let format = (import.product.map_or_else(|| detect(&text), Ok)).map_err(refuse)?;
    let mut options = ImportOptions::default();
    options.format = Some(format);
    options.route.clone_from(&import.route);
    options.method.clone_from(&import.method);
    options.profile.clone_from(&import.profile);
    let read = import_with(&text, &options).map_err(refuse)?;
    let mut kept = Vec::new();
    let result = match import.into.as_deref().zip(import.call.as_deref()) {
        None => format!("{:#}\n", json!(read.policies)),
        Some((scenario, call)) => {
            let mut document = source::open(scenario)?.document;
            let settings = read.settings_for(call).map_err(refuse)?;
            let prefix = format!("calls.{call}");
            if let Some(before) = document.get(&prefix) {
                let is_set = |key: &str| {
                    let path = format!("{prefix}.{key}");
                    settings.iter().any(|(set, _)| *set == path)
                };
                kept = unchanged("", before, &is_set);
            }
            change(&mut document, &settings)?;
            netsplit_core::experiment::plan(&document)?;
            document.pretty() + "\n"
        }
    };
    output::print(&output::harmless(&result))?;
    let names = match listed(read.policies.keys().map(String::as_str)) {
        names if names.is_empty() => "one policy".to_owned(),
        names => format!("policies for {names}"),
    };
    output::note(&format!("Read {} configuration: {names}.", format.name()));
    for note in &read.notes {
        output::note(note);
    }
    if !kept.is_empty() {
        output::note(&format!("Kept from the scenario: {}.", kept.join(", ")));
    }
    Ok(true)
}

/// The paths of the values in a group that the import does not set.
fn unchanged(prefix: &str, group: &Value, is_set: &dyn Fn(&str) -> bool) -> Vec<String> {
    let mut paths = Vec::new();
    for (key, value) in group.as_object().into_iter().flatten() {
        let path = format!("{prefix}{key}");
        match value {
            _ if is_set(&path) => {}
            Value::Object(map) if !map.is_empty() => {
                paths.extend(unchanged(&format!("{path}."), value, is_set));
            }
            _ => paths.push(path),
        }
    }
    paths
}
