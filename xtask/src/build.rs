//! Builds the site: static files that work under any path.

use crate::run::step;
use crate::{Outcome, places, setup, size, toolchain};
use std::path::Path;
use std::process::Command;

const ADVICE: &str = "See the message above; `cargo xtask lint` may say more.";

/// How much of the page is optimised.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Optimised {
    /// Nothing: the quickest build.
    Nothing,
    /// Mainly the engine, without link-time optimisation.
    Engine,
    /// The page as it is published.
    Everything,
}

/// Builds the release site into `dist/` and prints its size.
pub(crate) fn build() -> Outcome {
    step(
        &mut trunk("build", Optimised::Everything, &places::dist())?,
        ADVICE,
    )?;
    print!("\n{}", size::table(&places::dist())?);
    Ok(())
}

/// Builds the site with the generator of the native tests' build, so that the core is not compiled again for it.
pub(crate) fn beside_tests(optimised: Optimised, site: &Path) -> Outcome {
    let mut trunk = trunk("build", optimised, site)?;
    step(trunk.env("NETSPLIT_BESIDE_TESTS", "1"), ADVICE)
}

/// A Trunk command that writes to a folder. Missing tools are installed first.
pub(crate) fn trunk(verb: &str, optimised: Optimised, site: &Path) -> Outcome<Command> {
    let (install, profile): (fn() -> Outcome, _) = match optimised {
        Optimised::Nothing => (setup::for_page, "--cargo-profile=draft"),
        Optimised::Engine => (setup::for_page, "--cargo-profile=serve"),
        Optimised::Everything => (setup::for_release, "--release"),
    };
    install()?;
    let mut trunk = toolchain::page_command("trunk")?;
    trunk.args([verb, profile, "--dist"]).arg(site);
    Ok(trunk)
}
