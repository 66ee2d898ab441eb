//! Automatic checks of the code: format, lints, documentation, the rules of the code base.

use crate::run::{check_all, command, step};
use crate::{Outcome, python, scripts, setup, tidy};

/// Runs every check, even if an earlier one fails.
pub(crate) fn lint() -> Outcome {
    setup::for_lint()?;
    check_all(&[
        format,
        clippy,
        documentation,
        scripts::lint,
        scripts::type_check,
        python::lint,
        tidy::tidy,
    ])
}

fn format() -> Outcome {
    step(
        &mut command("cargo", ["fmt", "--all", "--check"]),
        "Run `cargo fmt`.",
    )
}

/// The page is linted as native code: it has no target-specific code, and a second target would check the whole core again.
fn clippy() -> Outcome {
    let mut clippy = command("cargo", ["clippy", "--workspace", "--all-targets"]);
    step(
        clippy.args(["--", "-D", "warnings"]),
        "Fix what is reported above; an exception needs `#[expect(.., reason = \"..\")]`.",
    )
}

fn documentation() -> Outcome {
    let mut doc = command("cargo", ["doc", "--workspace", "--no-deps"]);
    step(
        doc.env("RUSTDOCFLAGS", "-D warnings"),
        "Fix the links and examples reported above.",
    )
}
