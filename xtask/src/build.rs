//! The finished site: static files that work under any path.

use crate::run::step;
use crate::{Outcome, places, setup, size, toolchain};
use std::process::Command;

/// Builds the site into `dist/` and prints its size.
pub(crate) fn build() -> Outcome {
    setup::for_page()?;
    finish(&mut trunk()?)
}

/// The same while the native tests are compiled. The site generator is taken from their build, so the core is not compiled again for it.
pub(crate) fn beside_tests() -> Outcome {
    finish(trunk()?.env("NETSPLIT_BESIDE_TESTS", "1"))
}

fn trunk() -> Outcome<Command> {
    let mut trunk = toolchain::page_command("trunk")?;
    trunk.args(["build", "--release"]);
    Ok(trunk)
}

fn finish(trunk: &mut Command) -> Outcome {
    step(
        trunk,
        "See the message above; `cargo xtask lint` may say more.",
    )?;
    print!("\n{}", size::table(&places::dist())?);
    Ok(())
}
