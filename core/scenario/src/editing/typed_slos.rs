//! Refuses an SLO with an [ambiguous bound](ambiguous_bound) where a user types it.
//!
//! [`apply`] does not, because links and blocks store their settings, and must still open.

use netsplit_base::params::Issue;
use netsplit_engine::plan::Slo;
use serde_json::Value;

use super::apply;
use crate::runner::bounds::ambiguous_bound;
use crate::runner::catalogue;
use crate::scenario::{Document, canonical_path};

/// Checks the bound of a typed SLO. The planner reports any other mistake.
///
/// # Errors
/// The reason why the bound is ambiguous, with its valid spellings.
pub fn check_slo(want: &str) -> Result<(), String> {
    let goal = Slo::parse(want, &catalogue()).ok();
    goal.and_then(|goal| ambiguous_bound(want, &goal)).map_or(Ok(()), Err)
}

/// Checks the SLOs that a typed setting writes, if any. [`apply`] reports any other mistake.
///
/// # Errors
/// Those of [`check_slo`].
pub fn check_setting(document: &Document, name: &str, text: &str) -> Result<(), Issue> {
    let path = canonical_path(document.value(), name);
    let mut keys = path.split('.');
    if keys.next() != Some("objectives") {
        return Ok(());
    }
    let mut changed = document.clone();
    if apply(&mut changed, name, text).is_err() {
        return Ok(());
    }
    let slos: Vec<&Value> = match keys.next() {
        Some(index) => Vec::from_iter(changed.get(&format!("objectives.{index}"))),
        None => changed.value()["objectives"].as_array().into_iter().flatten().collect(),
    };
    let mut wants = slos.iter().filter_map(|slo| slo["want"].as_str());
    wants.try_for_each(check_slo).map_err(|problem| Issue::new(name, problem))
}
