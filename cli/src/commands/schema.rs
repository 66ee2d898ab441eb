//! `schema`: prints the JSON Schema for scenario files, which editors use for completion and validation.

use netsplit_base::params::Issues;
use netsplit_scenario::scenario;

use crate::output;

/// Prints the JSON Schema of scenarios.
///
/// # Errors
/// If the output cannot be written.
pub(super) fn print_schema() -> Result<bool, Issues> {
    output::print_json(&scenario::schema())?;
    Ok(true)
}
