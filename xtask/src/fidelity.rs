//! Compares predictions with real servers on loopback. The cases are in `tests/fidelity`.

use crate::run::{command, run_step};
use crate::{TaskResult, paths, setup};

/// Options of `cargo xtask fidelity`.
#[derive(clap::Args)]
pub(crate) struct Options {
    /// The cases whose name contains this.
    #[arg(long, value_name = "TEXT")]
    only: Option<String>,
    /// Starts no server, and compares with the recorded measurements.
    #[arg(long)]
    recorded: bool,
    /// Saves the measurements, the table in the manual and the rows of `netsplit validate`.
    #[arg(long)]
    record: bool,
}

/// Installs the servers, measures them, and prints the predictions beside the results.
pub(crate) fn run_fidelity_tests(options: &Options) -> TaskResult {
    let mut node = command("node", ["tests/fidelity/run.mjs"]);
    if !options.recorded {
        setup::for_fidelity()?;
        node.envs(setup::for_product_fidelity()?);
        node.envs(setup::install_consul().map(|program| ("CONSUL", program)));
    }
    let mut build = command("cargo", ["build", "--package", "netsplit"]);
    run_step(&mut build, "Does `cargo xtask lint` pass?")?;
    node.env("NETSPLIT", paths::target().join("debug/netsplit"))
        .args(options.only.iter().map(|only| format!("--only={only}")))
        .args(options.recorded.then_some("--recorded"))
        .args(options.record.then_some("--record"));
    run_step(&mut node, "Run one case with `--only TEXT`.")
}
