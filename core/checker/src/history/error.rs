//! Parse errors that name a line of the history file.

use netsplit_base::params::Issue;

/// Creates an error located at `line` of the history file.
pub(super) fn error_at_line(line: u32, problem: impl Into<String>) -> Issue {
    Issue::new(format!("line {line}"), problem.into())
}
