//! `export`: prints the policies of calls as configuration of a product.

use netsplit_core::config_export;
use netsplit_core::params::Issues;

use crate::arguments::Export;
use crate::{output, source};

/// Prints the configuration, and remarks on it where it has no comments.
///
/// # Errors
/// The problems of the scenario.
pub(super) fn export(export: &Export) -> Result<bool, Issues> {
    let link = source::open(&export.source)?;
    let made = config_export::export(&link.document, export.product)?;
    output::print(&output::harmless(&made.text))?;
    for note in &made.notes {
        output::note(note);
    }
    Ok(true)
}
