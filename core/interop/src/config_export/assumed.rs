//! Keeps the guesses of an import out of an export, where they would overwrite the real system's settings.

use netsplit_base::params::{Issues, listed};
use netsplit_model::scenario::Document;
use serde_json::{Map, Value};

const ASSUMED_DEFAULTS_NOTE: &str = "This scenario was imported, so its default policies are assumed and are not exported. Merge this output with your existing configuration.";

/// The scenario without the policies that contain an assumed value, and remarks on those of the selected calls.
pub(super) fn remove(
    document: &Document,
    is_selected: &dyn Fn(&str) -> bool,
) -> Result<(Document, Vec<String>), Issues> {
    let mut known = document.clone();
    let mut remarks = Vec::from_iter(
        document
            .has_provenance()
            .then(|| ASSUMED_DEFAULTS_NOTE.to_owned()),
    );
    let keys = |path: &str| {
        document
            .get(path)
            .and_then(Value::as_object)
            .into_iter()
            .flat_map(Map::keys)
    };
    for call in keys("calls").filter(|call| is_selected(call)) {
        let path = format!("calls.{call}");
        for policy in keys(&path) {
            let policy_path = format!("{path}.{policy}");
            let assumed = document.assumed_values(&policy_path);
            if !assumed.is_empty() {
                known.set(&policy_path, Value::Null)?;
                let names = listed(
                    assumed
                        .iter()
                        .map(|(assumed_path, _)| &assumed_path[path.len() + 1..]),
                );
                remarks.push(format!(
                    "- {policy}: not exported until you set the assumed {names} ({call})"
                ));
            }
        }
    }
    Ok((known, remarks))
}
