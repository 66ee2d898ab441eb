//! Builds the site: static files that work under any path.

use crate::run::{run, run_step};
use crate::{TaskResult, paths, setup, size, toolchain};
use std::env;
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
    /// The Cargo profile. `web/binaries.mjs` reads it from `NETSPLIT_PROFILE`.
    fn profile(self) -> &'static str {
        match self {
            Self::Nothing => "draft",
            Self::Engine => "serve",
            Self::Everything => "page",
        }
    }

    fn install_tools(self) -> TaskResult {
        if self == Self::Everything { setup::for_release() } else { setup::for_page() }
    }

    /// Creates a command that uses the web page's toolchain.
    pub(crate) fn command(self, program: &str) -> TaskResult<Command> {
        let mut command = toolchain::page_command(program)?;
        command.env("NETSPLIT_PROFILE", self.profile());
        if self == Self::Everything {
            toolchain::prepare_for_publishing(&mut command);
        }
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
    optimised.install_tools()?;
    setup::for_trunk()?;
    let mut trunk = optimised.command("trunk")?;
    trunk.args([subcommand, "--cargo-profile", optimised.profile(), "--dist"]).arg(site);
    trunk.args((optimised == OptimisationScope::Everything).then_some("--release"));
    // By convention any value but the empty one turns colours off. Trunk refuses all but `true` and `false`.
    trunk.env_remove("NO_COLOR");
    trunk.envs(
        env::var_os("NO_COLOR").filter(|value| !value.is_empty()).map(|_| ("NO_COLOR", "true")),
    );
    Ok(trunk)
}

/// Serves a hook of a Trunk that the user has started: installs the missing tools, and runs `script` with them.
pub(crate) fn run_trunk_hook(script: &str) -> TaskResult {
    let is_release = env::var("TRUNK_PROFILE").is_ok_and(|profile| profile == "release");
    let optimised =
        if is_release { OptimisationScope::Everything } else { OptimisationScope::Engine };
    setup::for_users_trunk()?;
    optimised.install_tools()?;
    let mut node = toolchain::page_command("node")?;
    run(node.arg(script).env("NETSPLIT_PROFILE", optimised.profile()), "See the message above.")
}
