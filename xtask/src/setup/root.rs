//! Runs commands as root. `sudo` needs the user's consent, except in CI.

use super::is_on_path;
use crate::TaskResult;
use crate::run::{command, stdout_of};
use std::env;
use std::io::{self, IsTerminal};
use std::process::Command;

/// Permission to run commands as root.
#[derive(Clone, Copy)]
pub(super) enum RootAccess {
    /// The user is root.
    User,
    Sudo,
}

impl RootAccess {
    pub(super) fn command(self, program: &str) -> Command {
        match self {
            Self::User => command(program, []),
            Self::Sudo => command("sudo", [program]),
        }
    }
}

/// Obtains permission to run `commands` as root. Without permission, the error lists the commands so that the user can run them.
pub(super) fn obtain(reason: &str, commands: &[String]) -> TaskResult<RootAccess> {
    if stdout_of(&mut command("id", ["-u"])).is_some_and(|id| id == "0") {
        return Ok(RootAccess::User);
    }
    let consent_prompt = format!(
        "{reason}. These commands need root:\n\n    sudo {}\n\n",
        commands.join("\n    sudo ")
    );
    let ci = env::var("CI").unwrap_or_default();
    if is_on_path("sudo") && has_consent(&ci, || prompt_user(&consent_prompt)) {
        return Ok(RootAccess::Sudo);
    }
    Err(format!("{consent_prompt}Run them, then try again."))
}

fn has_consent(ci: &str, ask: impl FnOnce() -> Option<String>) -> bool {
    let is_yes = |answer: String| ["y", "yes"].contains(&answer.trim().to_lowercase().as_str());
    ci == "true" || ask().is_some_and(is_yes)
}

/// The user's answer; `None` without a terminal.
fn prompt_user(request: &str) -> Option<String> {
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
