//! Runs commands as root. `sudo` needs the user's consent, except in CI.

use super::is_on_path;
use crate::Outcome;
use crate::run::{command, stdout_of};
use std::env;
use std::io::{self, IsTerminal};
use std::process::Command;

/// Permission to run commands as root.
#[derive(Clone, Copy)]
pub(super) enum Root {
    /// The user is root.
    User,
    Sudo,
}

impl Root {
    pub(super) fn command(self, program: &str) -> Command {
        match self {
            Self::User => command(program, []),
            Self::Sudo => command("sudo", [program]),
        }
    }
}

/// Obtains permission to run `commands` as root. Without permission, the error lists the commands so that the user can run them.
pub(super) fn obtain(reason: &str, commands: &[String]) -> Outcome<Root> {
    if stdout_of(&mut command("id", ["-u"])).is_some_and(|id| id == "0") {
        return Ok(Root::User);
    }
    let request = format!(
        "{reason}. These commands need root:\n\n    sudo {}\n\n",
        commands.join("\n    sudo ")
    );
    let ci = env::var("CI").unwrap_or_default();
    if is_on_path("sudo") && has_consent(&ci, || ask(&request)) {
        return Ok(Root::Sudo);
    }
    Err(format!("{request}Run them, then try again."))
}

fn has_consent(ci: &str, ask: impl FnOnce() -> Option<String>) -> bool {
    let is_yes = |answer: String| ["y", "yes"].contains(&answer.trim().to_lowercase().as_str());
    ci == "true" || ask().is_some_and(is_yes)
}

/// The user's answer; `None` without a terminal.
fn ask(request: &str) -> Option<String> {
    if !io::stdin().is_terminal() || !io::stderr().is_terminal() {
        return None;
    }
    eprint!("{request}Run them now? [y/N] ");
    io::stdin().lines().next()?.ok()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn sudo_needs_a_yes_except_in_ci() {
        assert!(has_consent("true", || panic!("CI is not asked")));
        for (answer, expected) in [
            (Some("y"), true),
            (Some("Yes "), true),
            (Some(""), false),
            (Some("no"), false),
            (None, false),
        ] {
            assert_eq!(has_consent("false", || answer.map(str::to_owned)), expected);
        }
    }
}
