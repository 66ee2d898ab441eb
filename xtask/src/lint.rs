//! Static checks: formatting, lints, documentation and the project's own rules.

use crate::run::{check_all, command, run_step};
use crate::{TaskResult, paths, python, scripts, setup, tidy};

/// Runs every check, even if an earlier one fails.
pub(crate) fn lint() -> TaskResult {
    setup::for_lint()?;
    let checks = [
        check_formatting,
        clippy,
        lint_bindgen,
        check_docs,
        scripts::lint,
        scripts::type_check,
        python::lint,
        tidy::tidy,
    ];
    check_all(checks.iter().map(|check| check()))
}

fn check_formatting() -> TaskResult {
    run_step(&mut command("cargo", ["fmt", "--all", "--check"]), "Run `cargo fmt`.")
}

/// The page is linted as native code: it has no target-specific code, and a second target would check the whole core again.
fn clippy() -> TaskResult {
    let mut clippy = command("cargo", ["clippy", "--workspace", "--all-targets"]);
    run_step(
        clippy.args(["--", "-D", "warnings"]),
        "Fix what is reported above; an exception needs `#[expect(.., reason = \"..\")]`.",
    )
}

/// Lints `xtask/bindgen` separately, because it has its own workspace.
fn lint_bindgen() -> TaskResult {
    const MANIFEST: &str = "--manifest-path=xtask/bindgen/Cargo.toml";
    let advice = "Fix what is reported above.";
    run_step(&mut command("cargo", ["fmt", MANIFEST, "--check"]), advice)?;
    let mut clippy = command("cargo", ["clippy", MANIFEST, "--locked", "--target-dir"]);
    clippy.arg(paths::target());
    run_step(clippy.args(["--", "-Dwarnings", "-Dclippy::pedantic"]), advice)
}

fn check_docs() -> TaskResult {
    let mut doc = command("cargo", ["doc", "--workspace", "--no-deps"]);
    run_step(doc.env("RUSTDOCFLAGS", "-D warnings"), "Fix the links and examples reported above.")
}
