//! Compiles pinned versions of Cargo tools into the cache.

use crate::run::{command, run, with_progress};
use crate::{TaskResult, paths};
use std::env::consts::EXE_SUFFIX;
use std::fs;
use std::path::PathBuf;

/// A tool from the crates registry.
pub(crate) struct CargoTool {
    name: &'static str,
    package: &'static str,
    version: &'static str,
    program: &'static str,
    install_options: &'static [&'static str],
    /// The approximate compile time in minutes.
    compile_minutes: u32,
}

/// The bundler.
pub(crate) const TRUNK: CargoTool = CargoTool {
    name: "trunk",
    package: "trunk",
    version: "0.22.1",
    program: "trunk",
    // It needs no self-update, and no optimisation, because it mostly waits for other programs.
    install_options: &[
        "--locked",
        "--no-default-features",
        "--features=rustls",
        "--config=profile.release.package.'*'.opt-level=0",
        "--config=profile.release.package.trunk.opt-level=0",
    ],
    compile_minutes: 5,
};

/// Generates the JavaScript bindings and runs browser tests. Its version must exactly match the `wasm-bindgen` crate.
pub(crate) const WASM_BINDGEN: CargoTool = CargoTool {
    name: "wasm-bindgen",
    package: "wasm-bindgen-cli",
    version: "0.2.132",
    program: "wasm-bindgen",
    // `--locked` is omitted because the tool's lock file names a yanked crate. Only the crates that process WebAssembly are optimised; most others
    // provide HTTP and TLS for the test runner.
    install_options: &[
        "--config=profile.release.package.'*'.opt-level=0",
        "--config=profile.release.package.walrus.opt-level=1",
        "--config=profile.release.package.wasmparser.opt-level=1",
        "--config=profile.release.package.wasm-encoder.opt-level=1",
        "--config=profile.release.package.wasm-bindgen-cli-support.opt-level=1",
        "--config=profile.release.package.wasm-bindgen-cli.opt-level=0",
    ],
    compile_minutes: 3,
};

/// The `wasm-bindgen` command without its test runner.
pub(crate) const BINDGEN_ONLY: CargoTool = CargoTool {
    name: "wasm-bindgen-only",
    package: "netsplit-bindgen",
    install_options: &["--locked", "--path", "xtask/bindgen"],
    compile_minutes: 2,
    ..WASM_BINDGEN
};

/// Installs the `wasm-bindgen` command, without compiling its test runner.
pub(crate) fn install_bindgen() -> TaskResult {
    if WASM_BINDGEN.is_installed()? { Ok(()) } else { BINDGEN_ONLY.install() }
}

/// Puts `wasm-bindgen` into Trunk's cache, because Trunk could only download it from GitHub. Other projects use that cache too, so it gets the
/// published command.
pub(super) fn copy_bindgen_to_trunk() -> TaskResult {
    let CargoTool { name, version, program, .. } = WASM_BINDGEN;
    let file = format!("{program}{EXE_SUFFIX}");
    let folder = paths::trunk_cache()?.join(format!("{name}-{version}"));
    if folder.join(&file).is_file() {
        return Ok(());
    }
    WASM_BINDGEN.install()?;
    let source = WASM_BINDGEN.bin_folder()?.join(&file);
    // An interrupted copy must not look like the program.
    let partial = folder.join("partial");
    fs::create_dir_all(&folder)
        .and_then(|()| fs::copy(source, &partial))
        .and_then(|_| fs::rename(&partial, folder.join(file)))
        .map_err(|cause| format!("cannot copy {program} to {}: {cause}", folder.display()))
}

/// The mutation testing tool.
pub(crate) const CARGO_MUTANTS: CargoTool = CargoTool {
    name: "cargo-mutants",
    package: "cargo-mutants",
    version: "27.1.0",
    program: "cargo-mutants",
    install_options: &["--locked"],
    compile_minutes: 3,
};

/// Looks for dependencies with known vulnerabilities, or with a licence or source that is not accepted.
pub(crate) const CARGO_DENY: CargoTool = CargoTool {
    name: "cargo-deny",
    package: "cargo-deny",
    version: "0.20.2",
    program: "cargo-deny",
    install_options: &["--locked"],
    compile_minutes: 8,
};

/// Collects the licence notices of the dependencies.
pub(crate) const CARGO_ABOUT: CargoTool = CargoTool {
    name: "cargo-about",
    package: "cargo-about",
    version: "0.9.3",
    program: "cargo-about",
    install_options: &["--locked", "--features=cli"],
    compile_minutes: 6,
};

impl CargoTool {
    /// Path of the program, which is installed if it is missing.
    pub(crate) fn ensure_installed(&self) -> TaskResult<PathBuf> {
        self.install()?;
        Ok(self.bin_folder()?.join(self.program))
    }

    /// Folder of the installed program.
    pub(crate) fn bin_folder(&self) -> TaskResult<PathBuf> {
        Ok(paths::tool_folder(self.name, self.version)?.join("bin"))
    }

    fn is_installed(&self) -> TaskResult<bool> {
        let program = self.bin_folder()?.join(self.program);
        Ok(program.is_file() || program.with_extension("exe").is_file())
    }

    /// Installs the tool if it is missing.
    pub(crate) fn install(&self) -> TaskResult {
        if self.is_installed()? { Ok(()) } else { self.compile() }
    }

    fn compile(&self) -> TaskResult {
        let Self { package, version, compile_minutes: minutes, .. } = self;
        let scratch = paths::cache()?.join("build").join(self.name);
        let mut cargo = command("cargo", ["install", package, "--version", version]);
        cargo.args(self.install_options);
        cargo.arg("--root").arg(paths::tool_folder(self.name, self.version)?);
        cargo.arg("--target-dir").arg(&scratch);
        // These tools run for seconds, so full optimisation would cost more time than it saves.
        cargo.env("CARGO_PROFILE_RELEASE_OPT_LEVEL", "1");
        cargo.env("CARGO_PROFILE_RELEASE_LTO", "off");
        let advice =
            "See the message of the compiler above; without a network, connect and try again.";
        let name = format!("Compiling {package} {version} (about {minutes} minutes, once)");
        with_progress(&name, || run(&mut cargo, advice))?;
        // The build output is no longer needed. Failing to remove it is harmless.
        let _ = fs::remove_dir_all(scratch);
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_bindgen_cli_and_crate_versions_match() {
        let workspace_manifest = include_str!("../../../Cargo.toml");
        assert!(
            workspace_manifest.contains(&format!("wasm-bindgen = \"={}\"", WASM_BINDGEN.version))
        );
        let bindgen_manifest = include_str!("../../bindgen/Cargo.toml");
        assert_eq!(bindgen_manifest.matches(WASM_BINDGEN.version).count(), 2);
    }

    #[test]
    fn trunk_config_names_the_pinned_tool_versions() {
        let trunk_config = include_str!("../../../Trunk.toml");
        assert!(trunk_config.contains(&format!("wasm_bindgen = \"{}\"", WASM_BINDGEN.version)));
        assert!(trunk_config.contains(&format!("trunk-version = \"^{}\"", TRUNK.version)));
    }
}
