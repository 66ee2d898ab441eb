//! Selects a toolchain that can target WebAssembly: the default toolchain if possible, otherwise Debian's.

use crate::run::stdout_of;
use crate::{TaskResult, paths, setup};
use std::env;
use std::ffi::OsString;
use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;

/// The compilation target of the web page.
pub(crate) const WASM_TARGET: &str = "wasm32-unknown-unknown";

/// A file next to the WebAssembly standard library built for Debian's Rust. It records the compiler version that built the library.
pub(crate) const STAMP_FILE: &str = "netsplit-built-with";

/// A Rust toolchain that may have the WebAssembly standard library.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Toolchain {
    /// The toolchain that runs this program.
    Default,
    /// Debian's toolchain, registered with rustup as `debian`.
    Debian,
}

impl Toolchain {
    /// Makes a command and its child processes use this toolchain.
    pub(crate) fn apply(self, command: &mut Command) {
        match self {
            Self::Default => {}
            Self::Debian => {
                command.env("RUSTUP_TOOLCHAIN", "debian");
            }
        }
    }

    /// Creates a command that uses this toolchain.
    pub(crate) fn command(self, program: &str) -> Command {
        let mut command = crate::run::command(program, []);
        self.apply(&mut command);
        command
    }

    /// Returns the expected folder of the WebAssembly standard library, whether or not it exists.
    pub(crate) fn wasm_library_folder(self) -> Option<PathBuf> {
        let mut rustc = self.command("rustc");
        stdout_of(rustc.args(["--print", "target-libdir", "--target", WASM_TARGET]))
            .map(PathBuf::from)
    }

    /// The version of the compiler.
    pub(crate) fn version(self) -> Option<String> {
        stdout_of(self.command("rustc").arg("--version"))
    }

    /// Returns true if this toolchain has a WebAssembly standard library that matches its compiler version.
    pub(crate) fn compiles_wasm(self) -> bool {
        let Some(library) = self.wasm_library_folder() else {
            return false;
        };
        let stamp = fs::read_to_string(library.join(STAMP_FILE)).ok();
        contains_std(&library) && (stamp.is_none() || stamp == self.version())
    }
}

fn contains_std(library: &Path) -> bool {
    let Ok(files) = fs::read_dir(library) else {
        return false;
    };
    let mut names = files.flatten().map(|file| file.file_name());
    names.any(|name| name.to_string_lossy().starts_with("libstd-"))
}

/// The toolchain that compiles for WebAssembly, if there is one.
pub(crate) fn wasm_toolchain() -> Option<Toolchain> {
    [Toolchain::Default, Toolchain::Debian].into_iter().find(|toolchain| toolchain.compiles_wasm())
}

/// Creates a command for building the web page, with the WebAssembly toolchain selected and the pinned tools first on `PATH`.
pub(crate) fn page_command(program: &str) -> TaskResult<Command> {
    let toolchain =
        wasm_toolchain().ok_or("no Rust here compiles for WebAssembly: run `cargo xtask setup`")?;
    let mut command = toolchain.command(program);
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
    let mut git = crate::run::command("git", ["describe", "--always", "--dirty", "--abbrev=12"]);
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
