//! `open`: prints a link as a scenario.

use netsplit_base::params::Issues;
use netsplit_labs::link::DEFAULT_SEED;

use crate::arguments::Open;
use crate::{output, source};

/// Prints the scenario behind a link as JSON.
///
/// # Errors
/// If the link is invalid.
pub(super) fn open(open: &Open) -> Result<bool, Issues> {
    let link = source::open(&open.source)?;
    output::print(&format!("{}\n", output::escape_json(&link.document.pretty())))?;
    if link.seed != DEFAULT_SEED {
        // A scenario file stores no seed, so the user needs the link's seed to reproduce the run.
        output::print_note(&format!(
            "A scenario file does not store the seed. To reproduce this run, pass --seed {}.",
            link.seed
        ));
    }
    Ok(true)
}
