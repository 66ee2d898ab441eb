//! Builds the site: static files that work under any path.

use crate::run::step;
use crate::{Outcome, paths, setup, size, toolchain};
use std::path::Path;
use std::process::Command;

/// How much of the page is optimised.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Optimised {
    /// No optimisation, for the quickest build.
    Nothing,
    /// Optimises mainly the engine, without link-time optimisation.
    Engine,
    /// Full optimisation, as for the published page.
    Everything,
}

impl Optimised {
    /// Creates a command that uses the web page's toolchain. `web/tools.mjs` reads the Cargo profile from `NETSPLIT_PROFILE`.
    pub(crate) fn command(self, program: &str) -> Outcome<Command> {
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
pub(crate) fn build() -> Outcome {
    site(Optimised::Everything, &paths::dist(), false)?;
    println!(
        "\nBuilt dist/: {}\n\
         To preview it, run `python3 -m http.server --bind 127.0.0.1 --directory dist`.\n\
         To publish it, copy dist/ to any static host; see \"Host the site\" in docs/embedding.md.",
        size::summary(&paths::dist())?
    );
    Ok(())
}

/// Builds the site into `folder`. With `reuses_tests`, the site generator comes from the native test build, which avoids recompiling the core.
pub(crate) fn site(optimised: Optimised, folder: &Path, reuses_tests: bool) -> Outcome {
    let mut trunk = trunk("build", optimised, folder)?;
    trunk.envs(reuses_tests.then_some(("NETSPLIT_BESIDE_TESTS", "1")));
    step(
        &mut trunk,
        "See the message above; `cargo xtask lint` may say more.",
    )
}

/// A Trunk command that writes to a folder. Missing tools are installed first.
pub(crate) fn trunk(subcommand: &str, optimised: Optimised, site: &Path) -> Outcome<Command> {
    let (install, profile): (fn() -> Outcome, _) = match optimised {
        Optimised::Nothing => (setup::for_page, "--cargo-profile=draft"),
        Optimised::Engine => (setup::for_page, "--cargo-profile=serve"),
        Optimised::Everything => (setup::for_release, "--release"),
    };
    install()?;
    let mut trunk = optimised.command("trunk")?;
    trunk.args([subcommand, profile, "--dist"]).arg(site);
    Ok(trunk)
}
