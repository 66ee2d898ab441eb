//! `record`: prints a run in a format that other tools read.

use netsplit_base::params::Issues;
use netsplit_base::summary::CheckOutcome;

use crate::arguments;
use crate::output;
use crate::progress::Progress;

/// Prints the run. The result is inconclusive if the run was truncated.
///
/// # Errors
/// If the scenario is invalid, or the run recorded no data for this format.
pub(super) fn export_recording(args: &arguments::Record) -> Result<CheckOutcome, Issues> {
    let link = args.selection.load()?;
    let run = super::run::run_with_progress(&link)?;
    let text = Progress::spinner("exporting").finish_after(|| args.format.write(&run));
    let truncation = run.summary.truncated.as_ref();
    if truncation.is_some() {
        output::print_note(&format!(
            "The run was truncated because it reached a resource limit. {}",
            output::RAISE_LIMITS_ADVICE
        ));
    }
    output::print(&text?)?;
    Ok(truncation.map_or(CheckOutcome::Yes, |_| CheckOutcome::Undecided))
}
