//! Assumed values in an export. An importer's guesses are omitted, because they would overwrite the real system's settings. An author's are marked.

use netsplit_base::params::{Issues, join_names};
use netsplit_scenario::scenario::Document;
use netsplit_scenario::scenario::settings::Setting;
use serde_json::{Map, Value};

use super::policies::CallPolicies;

const ASSUMED_DEFAULTS_NOTE: &str = "This scenario was imported, so its default policies are assumed and are not exported. Merge this output with your existing configuration.";

const GUESSES_HEADING: &str = "Assumed in the scenario; check these values before you deploy them:";

/// True if the scenario's default policies are an importer's guesses.
pub(super) fn has_assumed_defaults(document: &Document) -> bool {
    document.is_imported() && document.has_provenance()
}

/// Remarks that list the values of the exported calls that are marked as assumed.
pub(super) fn guess_remarks(document: &Document, calls: &[CallPolicies]) -> Vec<String> {
    let mut remarks = Vec::new();
    for CallPolicies { call_name, .. } in calls {
        let call_path = format!("calls.{call_name}");
        let guesses = document.guesses(&call_path);
        let paths =
            guesses.iter().map(|(path, _)| path).filter(|path| !Setting::is_presentation(path));
        let keys: Vec<_> = paths.filter_map(|path| path.get(call_path.len() + 1..)).collect();
        if !keys.is_empty() {
            remarks.extend(remarks.is_empty().then(|| GUESSES_HEADING.to_owned()));
            remarks.push(format!("- {}: assumed ({call_name})", keys.join(", ")));
        }
    }
    remarks
}

/// Removes each policy of the selected calls that contains an importer's guess. Returns the remaining scenario and remarks that list the removed
/// policies.
pub(super) fn remove_policies(
    document: &Document,
    is_selected: &dyn Fn(&str) -> bool,
) -> Result<(Document, Vec<String>), Issues> {
    let mut exportable_document = document.clone();
    let mut remarks =
        Vec::from_iter(has_assumed_defaults(document).then(|| ASSUMED_DEFAULTS_NOTE.to_owned()));
    let keys_at =
        |path: &str| document.get(path).and_then(Value::as_object).into_iter().flat_map(Map::keys);
    for call in keys_at("calls").filter(|call| is_selected(call)) {
        let path = format!("calls.{call}");
        for policy in keys_at(&path) {
            let policy_path = format!("{path}.{policy}");
            let assumed_values = document.assumed_values(&policy_path);
            if !assumed_values.is_empty() {
                exportable_document.set(&policy_path, Value::Null)?;
                let names = join_names(
                    assumed_values.iter().map(|(assumed_path, _)| &assumed_path[path.len() + 1..]),
                );
                remarks.push(format!(
                    "- {policy}: not exported until you set the assumed {names} ({call})"
                ));
            }
        }
    }
    Ok((exportable_document, remarks))
}
