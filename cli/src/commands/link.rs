//! `link`: encodes a scenario as a URL.

use netsplit_core::experiment;
use netsplit_core::link::Link;
use netsplit_core::params::Issues;

use crate::arguments::Address;
use crate::output;

/// Prints the URL of a scenario.
///
/// # Errors
/// If the scenario is invalid, or too large for a link.
pub(super) fn link(address: &Address) -> Result<bool, Issues> {
    let link = address.selection.load()?;
    experiment::plan(&link.document)?;
    let relative = link.address();
    check_link_opens(&relative)?;
    output::print(&format!("{}{relative}\n", address.base))?;
    Ok(true)
}

/// Links have limits of their own, so a link is printed only if it opens.
fn check_link_opens(relative: &str) -> Result<(), Issues> {
    let (query, fragment) = relative.split_once('#').unwrap_or((relative, ""));
    Issues(Link::open(query, fragment).problems).or(())
}
