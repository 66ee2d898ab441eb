//! `link`: encodes a scenario as a URL.

use netsplit_base::params::Issues;
use netsplit_base::time::Span;
use netsplit_labs::link::Link;
use netsplit_labs::link::step::linked_step;
use netsplit_scenario::runner;

use crate::arguments::Address;
use crate::output;

/// Prints the URL of a scenario.
///
/// # Errors
/// If the scenario is invalid, or too large for a link.
pub(super) fn print_link(address: &Address) -> Result<bool, Issues> {
    let mut link = address.selection.load()?;
    runner::plan(&link.document)?;
    let step_time = linked_step(&link).and_then(|(_, step)| step.at);
    link.at = link.at.or(step_time.map(Span::as_secs));
    let relative_url = link.address();
    check_link_opens(&relative_url)?;
    output::print(&format!("{}{relative_url}\n", address.base))?;
    Ok(true)
}

/// Checks that the link can be opened. A valid scenario may still exceed the limits that apply to links.
pub(super) fn check_link_opens(relative_url: &str) -> Result<(), Issues> {
    let (query, fragment) = relative_url.split_once('#').unwrap_or((relative_url, ""));
    Issues(Link::open(query, fragment).problems).or(())
}
