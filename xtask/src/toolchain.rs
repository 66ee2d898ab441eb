//! Prepares the commands that compile for WebAssembly.

use crate::run::{command, stdout_of};
use crate::{TaskResult, paths, setup};
use std::env;
use std::ffi::OsString;
use std::path::Path;
use std::process::Command;

/// The compilation target of the web page.
pub(crate) const WASM_TARGET: &str = "wasm32-unknown-unknown";

/// True if the toolchain has the WebAssembly standard library.
pub(crate) fn compiles_wasm() -> bool {
    let mut rustc = command("rustc", ["--print", "target-libdir", "--target", WASM_TARGET]);
    stdout_of(&mut rustc).is_some_and(|folder| Path::new(&folder).is_dir())
}

/// Creates a command for building the web page, with the pinned tools first on `PATH`.
pub(crate) fn page_command(program: &str) -> TaskResult<Command> {
    let mut command = command(program, []);
    command.env("PATH", path_with_tools()?);
    Ok(command)
}

/// Names a build after its commit, and makes it reproducible. Other builds go without, so that plain Trunk reuses them.
pub(crate) fn prepare_for_publishing(command: &mut Command) {
    command.env("NETSPLIT_BUILD", build_id());
    // Cargo's home folder appears in panic messages. Cargo splits this variable at spaces, and adds it to the flags in `.cargo/config.toml`.
    let cargo_home = paths::cargo().map(|folder| folder.display().to_string());
    if let Some(folder) = cargo_home.filter(|folder| !folder.contains(char::is_whitespace)) {
        let flag = format!("--remap-path-prefix={folder}=cargo");
        command.env("CARGO_TARGET_WASM32_UNKNOWN_UNKNOWN_RUSTFLAGS", flag);
    }
}

fn path_with_tools() -> TaskResult<OsString> {
    let mut dirs = setup::tool_folders()?;
    dirs.extend(env::split_paths(&env::var_os("PATH").unwrap_or_default()));
    env::join_paths(dirs).map_err(|cause| format!("the search path cannot be extended: {cause}"))
}

/// An id of the current sources, so that a browser never pairs a page with the worker of another build.
fn build_id() -> String {
    let mut git = command("git", ["describe", "--always", "--dirty", "--abbrev=12"]);
    stdout_of(git.current_dir(paths::root())).unwrap_or_else(|| env!("CARGO_PKG_VERSION").into())
}

#[cfg(test)]
mod tests {
    #[test]
    fn deployments_and_releases_use_the_rust_version_that_ci_tests() {
        let read = |name| {
            let file = crate::paths::root().join(".github/workflows").join(name);
            std::fs::read_to_string(file).unwrap()
        };
        let ci = read("ci.yml");
        let pin = ci.lines().find(|line| line.starts_with("  RUST: ")).unwrap();
        for name in ["deploy.yml", "release.yml"] {
            let workflow = read(name);
            assert!(workflow.contains(pin), "{name} lacks{pin}");
            let mut commands = workflow.lines().filter(|line| line.contains("rustup "));
            assert!(commands.all(|line| line.contains("$RUST")), "{name} ignores RUST");
        }
    }
}
