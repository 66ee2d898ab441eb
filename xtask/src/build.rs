//! Builds the site: static files that work under any path.

use crate::run::run_step;
use crate::{TaskResult, paths, setup, size, toolchain};
use std::path::Path;
use std::process::Command;

/// How much of the page is optimised.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum OptimisationScope {
    /// No optimisation, for the quickest build.
    Nothing,
    /// Optimises mainly the engine, without link-time optimisation.
    Engine,
    /// Full optimisation, as for the published page.
    Everything,
}

impl OptimisationScope {
    /// Creates a command that uses the web page's toolchain. `web/tools.mjs` reads the Cargo profile from `NETSPLIT_PROFILE`.
    pub(crate) fn command(self, program: &str) -> TaskResult<Command> {
        let mut command = toolchain::page_command(program)?;
        let profile = match self {
            Self::Nothing => "draft",
            Self::Engine => "serve",
            Self::Everything => "page",
        };
        command.env("NETSPLIT_PROFILE", profile);
        Ok(command)
    }
}

/// Builds the release site into `dist/` and prints its size.
pub(crate) fn build() -> TaskResult {
    build_site(OptimisationScope::Everything, &paths::dist(), false)?;
    println!(
        "\nBuilt dist/: {}\n\
         To preview it, run `python3 -m http.server --bind 127.0.0.1 --directory dist`.\n\
         To publish it, copy dist/ to any static host; see \"Host the site\" in docs/embedding.md.",
        size::summary(&paths::dist())?
    );
    Ok(())
}

/// Builds the site into `folder`. With `reuses_tests`, the site generator comes from the native test build, which avoids recompiling the core.
pub(crate) fn build_site(
    optimised: OptimisationScope,
    folder: &Path,
    reuses_tests: bool,
) -> TaskResult {
    let mut trunk = trunk_command("build", optimised, folder)?;
    trunk.envs(reuses_tests.then_some(("NETSPLIT_BESIDE_TESTS", "1")));
    run_step(&mut trunk, "See the message above; `cargo xtask lint` may say more.")
}

/// A Trunk command that writes to a folder. Missing tools are installed first.
pub(crate) fn trunk_command(
    subcommand: &str,
    optimised: OptimisationScope,
    site: &Path,
) -> TaskResult<Command> {
    let (install, profile): (fn() -> TaskResult, _) = match optimised {
        OptimisationScope::Nothing => (setup::for_page, "--cargo-profile=draft"),
        OptimisationScope::Engine => (setup::for_page, "--cargo-profile=serve"),
        OptimisationScope::Everything => (setup::for_release, "--release"),
    };
    install()?;
    let mut trunk = optimised.command("trunk")?;
    trunk.args([subcommand, profile, "--dist"]).arg(site);
    Ok(trunk)
}
