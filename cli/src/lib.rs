//! The Netsplit CLI. It runs scenarios, tests the claims of labs, and converts between links and files.
//!
//! Exit codes: 0 if all checks pass, 1 if one fails, 2 for invalid input, 3 if a check is inconclusive.
//!
//! This library exists for the `netsplit` binary and the Python package. Rust programs use `netsplit-core`.

mod arguments;
mod commands;
mod cores;
pub mod embedded;
mod files;
mod markdown;
mod output;
mod progress;
mod report;
mod source;
mod table;
mod terminal;
mod trials;

use std::process::ExitCode;

use arguments::Arguments;
use netsplit_base::summary::CheckOutcome;

/// Exit code for invalid input.
const EXIT_INVALID: u8 = 2;

/// Exit code for an inconclusive result.
const EXIT_INCONCLUSIVE: u8 = 3;

/// Runs the command line of this process.
pub fn main() -> ExitCode {
    let arguments = match Arguments::parse_command_line(std::env::args_os()) {
        Ok(arguments) => arguments,
        Err(error) => return arguments::handle_parse_error(&error),
    };
    match commands::execute(&arguments.command) {
        Ok(holds) => ExitCode::from(exit_code(holds)),
        Err(issues) => {
            output::print_issues(&source::positioned(issues));
            ExitCode::from(EXIT_INVALID)
        }
    }
}

fn exit_code(outcome: CheckOutcome) -> u8 {
    match outcome {
        CheckOutcome::Yes => 0,
        CheckOutcome::No => 1,
        CheckOutcome::Undecided => EXIT_INCONCLUSIVE,
    }
}
