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
            let mut settings = read.settings_for(call).map_err(refuse)?;
            let prefix = format!("calls.{call}");
            if document.get(&format!("{prefix}.connections")).is_some() {
                use_pool(&mut settings, &prefix);
            }
            if let Some(before) = document.get(&prefix) {
                kept = unchanged(&prefix, before, &settings);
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

/// A call cannot have both a bulkhead and a connection pool, so the imported concurrency limit becomes the pool size.
fn use_pool(settings: &mut Vec<(String, String)>, prefix: &str) {
    let bulkhead = format!("{prefix}.bulkhead.");
    for (path, _) in settings.iter_mut() {
        if path.strip_prefix(&bulkhead) == Some("permits") {
            *path = format!("{prefix}.connections.size");
            output::note(
                "The call has a connection pool, so bulkhead.permits sets connections.size and the bulkhead's queue is left out.",
            );
        }
    }
    settings.retain(|(path, _)| !path.starts_with(&bulkhead));
}

/// The values of the group at `prefix` that no setting changes, by their paths within the group.
fn unchanged(prefix: &str, group: &Value, settings: &[(String, String)]) -> Vec<String> {
    let mut kept = Vec::new();
    for (key, value) in group.as_object().into_iter().flatten() {
        let path = format!("{prefix}.{key}");
        let inside = format!("{path}.");
        if settings.iter().any(|(set, _)| set.starts_with(&inside)) {
            let inner = unchanged(&path, value, settings);
            kept.extend(inner.iter().map(|inner| format!("{key}.{inner}")));
        } else if !settings.iter().any(|(set, _)| *set == path) {
            kept.push(key.clone());
        }
    }
    kept
}
