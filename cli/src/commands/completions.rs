//! `completions`: prints a shell completion script.

use netsplit_base::params::Issues;

use crate::arguments::Completions;
use crate::output;

/// Prints the script.
///
/// # Errors
/// If the output cannot be written.
pub(super) fn print_completions(args: &Completions) -> Result<bool, Issues> {
    // The generator panics on a write error, such as a closed pipe, so it writes to memory.
    let mut script = Vec::new();
    clap_complete::generate(args.shell, &mut args.clap_command(), "netsplit", &mut script);
    output::print(&String::from_utf8_lossy(&script))?;
    Ok(true)
}
