//! Arguments and help of `report`.

use clap::Args;

use super::Selection;

/// Finds what breaks a scenario, and how to fix it.
#[derive(Args)]
#[command(after_help = "\
Crashes and slows down each node in turn, fails each zone, and raises the load. Findings are ranked by harm to the SLOs.

Examples:
  netsplit report circuit-breaker --fixes 1
  netsplit report system.json --markdown > report.md")]
pub(crate) struct Report {
    /// The scenario.
    #[command(flatten)]
    pub(crate) selection: Selection,
    /// Searches for fixes for only this many of the worst findings. Defaults to all.
    #[arg(long, value_name = "N")]
    pub(crate) fixes: Option<usize>,
    /// URL of a Netsplit site. By default links are relative.
    #[arg(long, value_name = "URL", value_parser = super::base, default_value = "")]
    pub(crate) base: String,
    /// Prints Markdown.
    #[arg(long, conflicts_with = "json")]
    pub(crate) markdown: bool,
    /// Prints JSON.
    #[arg(long)]
    pub(crate) json: bool,
}
