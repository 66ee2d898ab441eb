//! Runs external commands, with error messages that suggest a fix.

use crate::{TaskResult, paths};
use std::process::{Child, Command, Output, Stdio};
use std::sync::mpsc::{self, RecvTimeoutError};
use std::thread::{self, sleep};
use std::time::Duration;

/// The time between two reports of a step that is still running.
const REPORT_INTERVAL: Duration = Duration::from_secs(20);

/// A command that runs in the root of the checkout.
pub(crate) fn command<const N: usize>(program: &str, arguments: [&str; N]) -> Command {
    let mut command = Command::new(program);
    command.args(arguments).current_dir(paths::root());
    command
}

/// Runs a command to completion. On failure, the error includes the command line and `advice`.
pub(crate) fn run(command: &mut Command, advice: &str) -> TaskResult {
    let status = command.status().map_err(|cause| spawn_error(command, &cause))?;
    if status.success() {
        return Ok(());
    }
    Err(format!("`{}` failed. {advice}", command_line(command)))
}

/// Like [`run`], but also prints the command before it starts and its duration afterwards.
#[expect(clippy::disallowed_types, reason = "a build takes real time")]
pub(crate) fn run_step(command: &mut Command, advice: &str) -> TaskResult {
    println!("\n== {}", command_line(command));
    let start = std::time::Instant::now();
    let outcome = run(command, advice);
    println!("== {} s for {}", start.elapsed().as_secs(), command_line(command));
    outcome
}

/// Prints the name of a set-up step, its time so far at intervals, and its total time.
#[expect(clippy::disallowed_types, reason = "an installation takes real time")]
pub(crate) fn with_progress<T>(name: &str, work: impl FnOnce() -> T) -> T {
    println!("{name}");
    let start = std::time::Instant::now();
    let (is_running, has_ended) = mpsc::channel::<()>();
    let outcome = thread::scope(|scope| {
        scope.spawn(move || {
            while has_ended.recv_timeout(REPORT_INTERVAL) == Err(RecvTimeoutError::Timeout) {
                println!("{name}: running for {} s", start.elapsed().as_secs());
            }
        });
        let _is_running = is_running;
        work()
    });
    println!("{name}: took {} s", start.elapsed().as_secs());
    outcome
}

/// Runs every check, even if an earlier one fails. The error lists all failures.
pub(crate) fn check_all(checks: impl ExactSizeIterator<Item = TaskResult>) -> TaskResult {
    let count = checks.len();
    let failures: Vec<String> = checks.filter_map(Result::err).collect();
    let pass_count = count - failures.len();
    println!("\n{pass_count} passed, {} failed", failures.len());
    if failures.is_empty() { Ok(()) } else { Err(failures.join("\nerror: ")) }
}

/// Standard output of a command, if it starts and succeeds.
pub(crate) fn stdout_of(command: &mut Command) -> Option<String> {
    let Output { status, stdout, .. } =
        command.stderr(Stdio::null()).stdin(Stdio::null()).output().ok()?;
    let text = String::from_utf8(stdout).ok()?;
    status.success().then(|| text.trim().to_string())
}

/// Returns true if the command succeeds within `limit`. Kills the command if it takes longer.
pub(crate) fn succeeds_within(command: &mut Command, limit: Duration) -> bool {
    const POLL_INTERVAL: Duration = Duration::from_millis(100);
    let Ok(mut child) = command.stdin(Stdio::null()).spawn() else {
        return false;
    };
    for _ in 0..limit.as_millis() / POLL_INTERVAL.as_millis() {
        if let Ok(Some(status)) = child.try_wait() {
            return status.success();
        }
        sleep(POLL_INTERVAL);
    }
    kill_child(&mut child);
    false
}

fn kill_child(child: &mut Child) {
    // An error means that the process has already exited.
    let _ = child.kill();
    let _ = child.wait();
}

/// Formats a command as a shell command line.
fn command_line(command: &Command) -> String {
    let words = std::iter::once(command.get_program()).chain(command.get_args());
    let words: Vec<_> = words.map(|word| word.to_string_lossy()).collect();
    words.join(" ")
}

fn spawn_error(command: &Command, cause: &std::io::Error) -> String {
    let program = command.get_program().to_string_lossy();
    format!(
        "`{program}` does not start ({cause}): is it installed? `cargo xtask setup` installs what is missing"
    )
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_failure_names_the_command_and_the_advice() {
        let error =
            run(&mut command("cargo", ["no-such-verb", "--quiet"]), "Do this.").unwrap_err();
        assert_eq!(error, "`cargo no-such-verb --quiet` failed. Do this.");
    }

    #[test]
    fn a_failed_check_does_not_hide_later_ones() {
        let outcome = check_all([Err("first".into()), Ok(()), Err("third".into())].into_iter());
        assert_eq!(outcome, Err("first\nerror: third".into()));
        assert_eq!(check_all([Ok(())].into_iter()), Ok(()));
    }

    #[test]
    fn a_missing_program_gives_a_readable_error() {
        let error = run(&mut command("no-such-program", []), "").unwrap_err();
        assert!(error.contains("cargo xtask setup"), "{error}");
    }

    #[test]
    fn captured_output_has_no_trailing_newline() {
        let text = stdout_of(&mut command("cargo", ["--version"])).expect("cargo runs");
        assert!(text.starts_with("cargo ") && !text.ends_with('\n'));
    }
}
