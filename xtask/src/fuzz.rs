//! Runs the fuzz targets for a long time. The regular tests include a short run.

use crate::TaskResult;
use crate::run::{command, run_step};
use clap::ValueEnum;

/// Target of fuzzing.
#[derive(Clone, Copy, Debug, ValueEnum)]
pub(crate) enum Target {
    /// Queries and fragments of links.
    Links,
    /// Scenarios in JSON and YAML, from decoding to the end of a short run.
    Scenarios,
    /// Histories from elsewhere.
    Histories,
    /// Measured latencies in every format.
    Latency,
    /// Configuration of every product.
    Configurations,
    /// Traces in every format.
    Traces,
}

impl Target {
    /// Returns the path prefix of this target's tests.
    fn test_prefix(self) -> &'static str {
        match self {
            Self::Links => "links::",
            Self::Scenarios => "scenarios::",
            Self::Histories => "histories::",
            Self::Latency => "latency::",
            Self::Configurations => "configurations::",
            Self::Traces => "traces::",
        }
    }
}

/// Fuzzes one target, or all, for a number of seconds.
pub(crate) fn fuzz(target: Option<Target>, seconds: u64) -> TaskResult {
    // `--workspace` selects the features of the native tests, so the libraries are not compiled again.
    let mut cargo = command("cargo", ["test", "--workspace"]);
    cargo.args(["--test", "fuzz", "--"]);
    cargo.args(target.map(Target::test_prefix));
    cargo.env("BOLERO_RANDOM_TEST_TIME_MS", (seconds * 1000).to_string());
    run_step(
        &mut cargo,
        "The input that broke it is printed above. Keep it as a file in tests/fuzz/found/ and fix the cause.",
    )
}
