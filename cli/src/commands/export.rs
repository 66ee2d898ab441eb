//! `export`: prints call policies as a product's configuration.

use netsplit_base::params::Issues;
use netsplit_interop::config_export;

use crate::arguments::Export;
use crate::{output, source};

/// Prints the configuration. If its format has no comments, the notes go to standard error.
///
/// # Errors
/// If the scenario is invalid.
pub(super) fn export(export: &Export) -> Result<bool, Issues> {
    let link = source::open(&export.source)?;
    let exported = config_export::export(&link.document, export.product)?;
    output::print(&output::sanitize(&exported.text))?;
    for note in &exported.notes {
        output::print_note(note);
    }
    Ok(true)
}
