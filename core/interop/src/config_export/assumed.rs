//! Omits the values that an importer assumed from an export, where they would overwrite the real system's settings.

use netsplit_base::params::{Issues, join_names};
use netsplit_scenario::scenario::Document;
use serde_json::{Map, Value};

const ASSUMED_DEFAULTS_NOTE: &str = "This scenario was imported, so its default policies are assumed and are not exported. Merge this output with your existing configuration.";

/// Removes each policy of the selected calls that contains an assumed value. Returns the remaining scenario and remarks that list the removed
/// policies.
pub(super) fn remove_policies(
    document: &Document,
    is_selected: &dyn Fn(&str) -> bool,
) -> Result<(Document, Vec<String>), Issues> {
    let mut exportable_document = document.clone();
    let mut remarks =
        Vec::from_iter(document.has_provenance().then(|| ASSUMED_DEFAULTS_NOTE.to_owned()));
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
