//! Stores the recorded load and the main assumed values in the scenario, so that later commands can detect when they extrapolate.

use netsplit_base::params::Issues;
use netsplit_scenario::scenario::Document;
use serde_json::{Map, json};

use super::draft::ScenarioDraft;
use super::fit::scenario::TraceFit;

/// Adds the highest recorded rate, and the replica counts that are known.
pub(super) fn add_load(draft: &mut ScenarioDraft, fit: TraceFit<'_>) -> Result<(), Issues> {
    let document = draft.document()?;
    let rate = (fit.load.total_rate() * fit.capacity.peak_load_factor()).clamp(0.001, 1e9);
    let recorded = &mut draft.scenario["recorded"];
    recorded["rate"] = json!(format!("{}/s", (rate * 1000.0).ceil() / 1000.0));
    for (name, node) in document.value()["nodes"].as_object().into_iter().flatten() {
        if !document.is_assumed(&format!("nodes.{name}.replicas")) {
            recorded["replicas"][name] = node["replicas"].clone();
        }
    }
    Ok(())
}

/// Records the assumed counts and SLOs, so that a value that the user later edits is no longer treated as assumed.
pub(super) fn record_assumed_values(document: &mut Document) -> Result<(), Issues> {
    let mut counts = Map::new();
    for name in document.scenario()?.nodes.keys() {
        for key in ["concurrency", "replicas", "cpu.cores"] {
            for (path, value) in document.assumed_values(&format!("nodes.{name}.{key}")) {
                let count = value.as_f64().filter(|count| count.fract() == 0.0);
                counts.extend(count.map(|count| (path, json!(count as u32))));
            }
        }
    }
    let slos = document.assumed_values("objectives").into_iter();
    let slos: Vec<_> = slos.map(|(_, slo)| slo.clone()).collect();
    if !counts.is_empty() {
        document.set("recorded.assumed_counts", counts.into())?;
    }
    if !slos.is_empty() {
        document.set("recorded.assumed_slos", slos.into())?;
    }
    Ok(())
}
