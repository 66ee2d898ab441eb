//! Stores the recorded load in the scenario, so that later commands can tell when they extrapolate.

use netsplit_base::params::Issues;
use serde_json::json;

use super::draft::Draft;
use super::fit::scenario::Fit;

/// Adds the highest recorded rate, and the replica counts that are known.
pub(super) fn add_load(draft: &mut Draft, fit: Fit<'_>) -> Result<(), Issues> {
    let document = draft.document()?;
    let rate = (fit.load.rate() * fit.capacity.peak()).clamp(0.001, 1e9);
    let recorded = &mut draft.scenario["recorded"];
    recorded["rate"] = json!(format!("{}/s", (rate * 1000.0).ceil() / 1000.0));
    for (name, node) in document.value()["nodes"].as_object().into_iter().flatten() {
        if !document.is_assumed(&format!("nodes.{name}.replicas")) {
            recorded["replicas"][name] = node["replicas"].clone();
        }
    }
    Ok(())
}
