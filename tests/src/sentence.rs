//! Checks that error messages are fit for display.

use netsplit_base::params::Issue;

/// Checks that an issue is one sentence that can be displayed as it is.
///
/// # Panics
/// If it is empty, too long to read, or has control characters.
pub fn check(issue: &Issue) {
    let message = issue.to_string();
    assert!(!issue.problem.trim().is_empty(), "{} says nothing", issue.path);
    assert!(message.chars().count() < 1000, "too long to read: {message}");
    assert!(!message.chars().any(char::is_control), "not fit to be shown: {message:?}");
}
