//! Keeps lint from reporting the assumptions of an imported model as mistakes of the real system.

use netsplit_base::params::{Issues, join_names};
use netsplit_scenario::scenario::{Document, Provenance};

use super::resources::Resource;
use super::system::System;
use super::{Advice, apply_rules};

/// False if a finding depends on a value that was assumed rather than read from an imported file.
pub(super) fn has_evidence_for(system: &System<'_>, advice: &Advice) -> bool {
    let field = match advice.rule {
        "no-timeout" | "timeout-outlived" => "timeout",
        "no-bulkhead" => "bulkhead",
        "no-breaker" => "breaker",
        "no-health-check" => "health_check",
        "endless-queue" => "queue",
        // Traces show that a call is retried, but not by which policy.
        "retry-waves" | "retry-unlimited" | "retry-twice" => {
            let source =
                system.document.import_provenance(&format!("{}.retry.attempts", advice.path));
            return source.is_none_or(|source| source == Provenance::Declared);
        }
        "writes-lost" | "stale-reads" | "money-eventual" => {
            return !advice.fix.iter().all(|(path, _)| system.document.is_assumed(path));
        }
        "cpu-throttling" => {
            let node =
                advice.path.strip_prefix("nodes.").and_then(|name| system.plan.shape.node(name));
            return node
                .is_none_or(|node| Resource::Cpu(node).assumed_value_path(system).is_none());
        }
        _ => return true,
    };
    !system.document.is_assumed(&format!("{}.{field}", advice.path))
}

/// Describes the settings that were guessed when the scenario was imported, and the lint rules skipped as a result. Empty unless the scenario
/// was imported.
///
/// # Errors
/// Every validation error in the scenario.
pub fn assumptions(document: &Document) -> Result<Vec<String>, Issues> {
    let system = System::new(document)?;
    let mut sentences = system.plan.assumptions.caveats();
    let advice = apply_rules(&system);
    let skipped_advice = advice.iter().filter(|advice| !has_evidence_for(&system, advice));
    let mut rules: Vec<_> = skipped_advice.map(|advice| advice.rule).collect();
    rules.dedup();
    if !rules.is_empty() {
        sentences.push(format!(
            "These rules were not checked where the imported files do not show the setting: {}. Check those settings in the real system, and add them to the scenario or pass them with --set.",
            join_names(rules)
        ));
    }
    Ok(sentences)
}
