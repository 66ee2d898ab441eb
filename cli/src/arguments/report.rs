//! Arguments and help of `report`.

use clap::Args;
use netsplit_analysis::weak_points::{DEFAULT_CHANGES, Weakness};

use super::Selection;

/// Finds what breaks a design, and the few changes that matter.
#[derive(Args)]
#[command(after_help = "\
Lets each part crash, hang and be ten times slower, and raises the load. Each cell of the table says who suffers, and how. A harm spreads if its victim never uses the part.

Examples:
  netsplit report circuit-breaker --fixes 1
  netsplit report design.yaml --markdown > weak-points.md
  netsplit report design.yaml --fixes 0 --fail-on-harm=spreads,zone
  netsplit report design.yaml --fixes 0 --baseline weak-points.json

Exit codes: 0, or 2 if the input is invalid. With --fail-on-harm or --baseline: 1 if a selected cell does harm or is worse, else 3 if one was not tested.")]
pub(crate) struct Report {
    /// The scenario.
    #[command(flatten)]
    pub(crate) selection: Selection,
    /// Proposes at most this many changes.
    #[arg(long, value_name = "N", default_value_t = DEFAULT_CHANGES)]
    pub(crate) fixes: usize,
    /// Exits with 1 on harm of these kinds: single-point-of-failure, degradation, spreads, zone, slow-dependency, bottleneck (at up to twice
    /// the load) or hard-dependency. Defaults to all but hard-dependency, which every design has.
    #[arg(long, value_name = "KINDS", value_parser = weakness, value_delimiter = ',', num_args = 0..=1, require_equals = true)]
    pub(crate) fail_on_harm: Option<Vec<Weakness>>,
    /// Exits with 1 only if a cell or the load is worse than in this earlier output of --json.
    #[arg(long, value_name = "FILE")]
    pub(crate) baseline: Option<String>,
    /// Adds the cause of each harm, and a link to its run.
    #[arg(long, short)]
    pub(crate) verbose: bool,
    /// URL of a Netsplit site. By default links are relative.
    #[arg(long, value_name = "URL", value_parser = super::base, default_value = "")]
    pub(crate) base: String,
    /// Prints a Markdown table whose cells link to their runs.
    #[arg(long, conflicts_with = "json")]
    pub(crate) markdown: bool,
    /// Prints JSON.
    #[arg(long)]
    pub(crate) json: bool,
}

fn weakness(text: &str) -> Result<Weakness, String> {
    const KINDS: [(&str, Weakness); 7] = [
        ("single-point-of-failure", Weakness::SinglePointOfFailure),
        ("spreads", Weakness::Spreads),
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
