//! Lints JavaScript with `ESLint`, and type-checks the non-test scripts with `tsc`.

use crate::run::{command, run_step, stdout_of};
use crate::{TaskResult, paths};
use std::process::Command;

/// Files that are neither linted nor type-checked, one per line.
const EXEMPT_FILES: &str = include_str!("unlinted-scripts.txt");

/// The published types, which are always checked.
const PUBLISHED_TYPES_FILE: &str = "static/netsplit.d.ts";

/// The folders whose scripts may use Node's modules.
const NODE_FOLDERS: [&str; 2] = ["bindings/npm/", "web/"];

/// Runs `ESLint` on every script that is not exempt.
pub(crate) fn lint() -> TaskResult {
    let mut eslint = node_tool("eslint/bin/eslint.js");
    eslint.args(["--config", "tests/e2e/eslint.config.mjs", "--max-warnings=0"]);
    run_step(eslint.args(checked_scripts()?), "Fix what is reported above.")
}

/// Runs `tsc` on the published types and on every script that is neither exempt nor a test.
pub(crate) fn type_check() -> TaskResult {
    let mut sources = checked_scripts()?;
    sources.retain(|file| !file.starts_with("tests/"));
    let (node_scripts, browser_scripts): (Vec<_>, Vec<_>) = sources
        .into_iter()
        .partition(|file| NODE_FOLDERS.iter().any(|folder| file.starts_with(folder)));
    tsc(&[PUBLISHED_TYPES_FILE], &browser_scripts)?;
    tsc(&["--typeRoots", "tests/e2e/node_modules/@types", "--types", "node"], &node_scripts)
}

fn tsc(arguments: &[&str], sources: &[String]) -> TaskResult {
    let mut tsc = node_tool("typescript/bin/tsc");
    tsc.args(["--noEmit", "--strict", "--allowJs", "--checkJs"]);
    tsc.args(["--target", "esnext", "--module", "preserve"]).args(arguments);
    run_step(
        tsc.args(sources),
        "Add JSDoc types. Give an exempt script that typed code imports a `.d.ts` file.",
    )
}

fn node_tool(script: &str) -> Command {
    let mut node = command("node", []);
    node.arg(paths::e2e().join("node_modules").join(script));
    node
}

/// The scripts of the checkout that are not exempt, untracked ones included.
fn checked_scripts() -> TaskResult<Vec<String>> {
    let mut git = command("git", ["ls-files", "--cached", "--others", "--exclude-standard"]);
    let files = stdout_of(git.args(["*.js", "*.mjs"]))
        .ok_or("expected a Git checkout, but `git ls-files` failed")?;
    Ok(without_exempt(&files))
}

fn without_exempt(files: &str) -> Vec<String> {
    let checked_files =
        files.lines().filter(|file| EXEMPT_FILES.lines().all(|exempt| exempt != *file));
    checked_files.map(str::to_owned).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_script_is_checked_unless_it_is_listed() {
        let checked_files = without_exempt("static/boot.js\nstatic/reboot.js\ntests/e2e/run.mjs");
        assert_eq!(checked_files, ["static/reboot.js"]);
    }
}
