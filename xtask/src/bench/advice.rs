//! Measures the run time of `report` and `lint` on a design with ten services.

use crate::TaskResult;
use std::path::Path;

/// Prints the time of each command on one core.
pub(super) fn print_times(cli: &Path) -> TaskResult {
    println!("\n| command | time on one core |\n|---|---|");
    for command in ["report", "lint"] {
        let arguments = format!("{command} core/benches/ten-services.json");
        let seconds = super::sweep::time_command(cli, &arguments, "1")?;
        println!("| `netsplit {arguments}` | {seconds:.1} s |");
    }
    Ok(())
}
