//! Arguments and help of `report`.

use clap::Args;
use netsplit_analysis::guidance::Weakness;

use super::Selection;

/// Finds what breaks a scenario, and how to fix it.
#[derive(Args)]
#[command(mut_arg("seed", |seed| seed.hide(true)), after_help = "\
Crashes and slows down each node in turn, fails each zone, and raises the load. Each experiment ends as harm, no harm or not tested. Harm is a broken SLO, an endpoint that fails or slows down during the fault, lost data, or a backlog that keeps growing.

Examples:
  netsplit report circuit-breaker --fixes 1
  netsplit report system.json --markdown > report.md
  netsplit report system.json --fixes 0 --fail-on-harm=single-point-of-failure,zone

Exit codes: 0, or 2 if the scenario is invalid. With --fail-on-harm: 1 if a selected experiment did harm, else 3 if one was not tested.")]
pub(crate) struct Report {
    /// The scenario.
    #[command(flatten)]
    pub(crate) selection: Selection,
    /// Searches for fixes for only this many of the worst findings. Defaults to three, and the first bottleneck.
    #[arg(long, value_name = "N")]
    pub(crate) fixes: Option<usize>,
    /// Exits with 1 on findings of these kinds: single-point-of-failure, degradation, zone, slow-dependency, bottleneck (at up to twice the load)
    /// or hard-dependency. Defaults to all but hard-dependency, which every design has.
    #[arg(long, value_name = "KINDS", value_parser = weakness, value_delimiter = ',', num_args = 0..=1, require_equals = true)]
    pub(crate) fail_on_harm: Option<Vec<Weakness>>,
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

fn weakness(text: &str) -> Result<Weakness, String> {
    const KINDS: [(&str, Weakness); 6] = [
        ("single-point-of-failure", Weakness::SinglePointOfFailure),
        ("zone", Weakness::Zone),
        ("slow-dependency", Weakness::SlowDependency),
        ("bottleneck", Weakness::Bottleneck),
        ("hard-dependency", Weakness::HardDependency),
        ("degradation", Weakness::Degradation),
    ];
    let matching_kind = KINDS.iter().find(|(name, _)| *name == text).map(|(_, kind)| *kind);
    matching_kind
        .ok_or_else(|| format!("expected one of {}", KINDS.map(|(name, _)| name).join(", ")))
}
