//! `import`: reads a product's configuration as call policies.

use netsplit_base::params::{Issue, Issues, join_names};
use netsplit_formats::input::InputError;
use netsplit_interop::config_import::{ImportOptions, detect, import_with};
use netsplit_scenario::editing::change;
use netsplit_scenario::scenario::read_json;
use netsplit_session::session::drop_defaults;
use serde_json::json;

use crate::arguments::Import;
use crate::{output, source};

/// Prints the imported policies, or the scenario that they were merged into. Notes go to standard error.
///
/// # Errors
/// If the configuration or the scenario is invalid.
pub(super) fn import(import: &Import) -> Result<bool, Issues> {
    let text = source::read_text(&import.file)?;
    let to_issue = |refusal: InputError| {
        Issue::new(source::display_name(&import.file).to_owned(), refusal.to_string())
    };
    let format = (import.product.map_or_else(|| detect(&text), Ok)).map_err(to_issue)?;
    let mut options = ImportOptions::default();
    options.format = Some(format);
    options.route.clone_from(&import.route);
    options.method.clone_from(&import.method);
    options.profile.clone_from(&import.profile);
    let imported = import_with(&text, &options).map_err(to_issue)?;
    let mut merge_notes = Vec::new();
    match import.into.as_deref().zip(import.call.as_deref()) {
        None => output::print_json(&json!(imported.policies))?,
        Some((scenario, call)) => {
            let (link, original_text) = source::open_with_text(scenario)?;
            let mut document = link.document.clone();
            let existing_call = document.scenario()?.call(call);
            let merge = imported.merge(format, call, &existing_call).map_err(to_issue)?;
            change(&mut document, &merge.settings)?;
            // If the input is plain JSON, keep fields with default values, because scripts parse that output.
            if original_text.as_ref().is_some_and(|file| read_json(file.text.as_bytes()).is_err()) {
                let paths: Vec<_> = merge.settings.iter().map(|(path, _)| path.as_str()).collect();
                drop_defaults(&link.document, &mut document, &paths);
            }
            merge_notes = merge.notes;
            netsplit_scenario::runner::plan(&document)?;
            output::print_edited(original_text.as_ref(), &document)?
        }
    };
    let names = match join_names(imported.policies.keys().map(String::as_str)) {
        names if names.is_empty() => "one policy".to_owned(),
        names => format!("policies for {names}"),
    };
    output::print_note(&format!("Read {} configuration: {names}.", format.name()));
    for note in imported.notes.iter().chain(&merge_notes) {
        output::print_note(note);
    }
    Ok(true)
}
