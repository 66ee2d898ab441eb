//! Installs the Rust standard library for WebAssembly.
//!
//! Normally `rustup target add` installs it. If rustup cannot download, this module installs a current Rust and its library sources from Debian's
//! security archive, and compiles the WebAssembly library in about a minute.

use super::{apt, is_on_path, root};
use crate::run::{command, run, stdout_of, succeeds_within, with_progress};
use crate::toolchain::{STAMP_FILE, Toolchain, WASM_TARGET, wasm_toolchain};
use crate::{TaskResult, paths};
use std::fs;
use std::path::{Path, PathBuf};
use std::time::Duration;

/// The Debian packages of a current Rust toolchain.
const DEBIAN_RUST_PACKAGES: [&str; 4] = ["rustc-web", "cargo-web", "rust-web-src", "rust-web-llvm"];

/// The download timeout. It allows 30 MB over a slow connection, but limits the wait if packets are silently dropped.
const DOWNLOAD_TIMEOUT: Duration = Duration::from_secs(180);

/// Installs a Rust toolchain that can target WebAssembly, if none is present.
pub(crate) fn install() -> TaskResult {
    if wasm_toolchain().is_some() || try_rustup_add() {
        return Ok(());
    }
    if !is_on_path("apt-get") {
        return Err(format!(
            "`rustup target add {WASM_TARGET}` failed: check the network connection, then run this command again"
        ));
    }
    println!(
        "rustup cannot add {WASM_TARGET} here: taking Debian's Rust and compiling its library, about 3 minutes, once"
    );
    install_debian_rust()?;
    with_progress("Compiling the standard library", compile_library)?;
    wasm_toolchain().map(|_| ()).ok_or_else(|| {
        format!("no Rust here compiles for {WASM_TARGET}: run `rustup target add {WASM_TARGET}`")
    })
}

fn try_rustup_add() -> bool {
    let mut rustup = command("rustup", ["target", "add", WASM_TARGET]);
    let name = format!("Adding {WASM_TARGET} to the Rust toolchain");
    with_progress(&name, || succeeds_within(&mut rustup, DOWNLOAD_TIMEOUT))
        && wasm_toolchain().is_some()
}

fn install_debian_rust() -> TaskResult {
    let description = format!("the Rust standard library for {WASM_TARGET}");
    apt::install(&DEBIAN_RUST_PACKAGES, &description)?;
    apt::install(&[&linker_package()?], "the linker for WebAssembly")?;
    run(
        &mut command("rustup", ["toolchain", "link", "debian", "/usr"]),
        "See `rustup toolchain list`.",
    )
}

/// Returns the name of the `lld` package that matches the compiler's LLVM version.
fn linker_package() -> TaskResult<String> {
    let version =
        stdout_of(&mut command("/usr/bin/rustc", ["--version", "--verbose"])).unwrap_or_default();
    let major = llvm_major(&version).ok_or("Debian's rustc does not say which LLVM it uses")?;
    Ok(format!("lld-{major}"))
}

fn llvm_major(version: &str) -> Option<&str> {
    let line = version.lines().find_map(|line| line.strip_prefix("LLVM version: "))?;
    line.split('.').next()
}

/// Compiles the standard library by building an empty crate with `-Zbuild-std`, and installs it next to the host's library.
fn compile_library() -> TaskResult {
    let scratch = paths::cache()?.join("build").join("wasm-std");
    write_empty_crate(&scratch)
        .map_err(|cause| format!("{} cannot be written: {cause}", scratch.display()))?;
    let mut cargo = Toolchain::Debian.command("cargo");
    cargo.args(["build", "--release", "--target", WASM_TARGET]);
    // Browser tests need the `test` crate, and link-time optimisation of the page needs embedded bitcode.
    cargo.arg("-Zbuild-std=std,panic_abort,panic_unwind,proc_macro,test");
    cargo.env("RUSTC_BOOTSTRAP", "1").env("RUSTFLAGS", "-Cembed-bitcode=yes");
    cargo.env("CARGO_TARGET_DIR", scratch.join("target")).current_dir(&scratch);
    run(&mut cargo, "Is the crates registry reachable?")?;
    install_library(&scratch)?;
    let _ = fs::remove_dir_all(scratch);
    Ok(())
}

fn write_empty_crate(folder: &Path) -> std::io::Result<()> {
    let manifest =
        "[package]\nname = \"empty\"\nversion = \"0.0.0\"\nedition = \"2021\"\n[workspace]\n";
    fs::create_dir_all(folder.join("src"))?;
    fs::write(folder.join("src").join("lib.rs"), "#![no_std]\n")?;
    fs::write(folder.join("Cargo.toml"), manifest)
}

fn install_library(scratch: &Path) -> TaskResult {
    let library_folder =
        Toolchain::Debian.wasm_library_folder().ok_or("Debian's rustc does not run")?;
    let stamp = scratch.join(STAMP_FILE);
    fs::write(&stamp, Toolchain::Debian.version().unwrap_or_default())
        .map_err(|cause| format!("{} cannot be written: {cause}", stamp.display()))?;
    let files =
        library_files(&scratch.join("target").join(WASM_TARGET).join("release").join("deps"))?;
    let sources: Vec<_> =
        files.iter().chain([&stamp]).map(|file| format!("'{}'", file.display())).collect();
    let copy = format!("cp {}", sources.join(" "));
    let commands = ["rm -rf", "mkdir -p", &copy]
        .map(|prefix| format!("{prefix} '{}'", library_folder.display()));
    let root_access = root::obtain(
        "The standard library for WebAssembly is compiled, but not installed",
        &commands,
    )?;
    let advice = "Run `cargo xtask setup` as a user who may write there.";
    // The library of an older compiler must not stay beside the new one.
    run(root_access.command("rm").arg("-rf").arg(&library_folder), advice)?;
    run(root_access.command("mkdir").arg("-p").arg(&library_folder), advice)?;
    run(root_access.command("cp").args(files).arg(stamp).arg(&library_folder), advice)
}

fn library_files(folder: &Path) -> TaskResult<Vec<PathBuf>> {
    let files = fs::read_dir(folder)
        .map_err(|cause| format!("{} cannot be read: {cause}", folder.display()))?;
    let files = files.flatten().map(|file| file.path());
    Ok(files.filter(|file| is_library(file)).collect())
}

fn is_library(file: &Path) -> bool {
    let is_empty_crate =
        file.file_stem().is_some_and(|name| name.to_string_lossy().starts_with("libempty-"));
    file.extension().is_some_and(|extension| extension == "rlib") && !is_empty_crate
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_linker_version_matches_the_llvm_of_rustc() {
        assert_eq!(llvm_major("rustc 1.96.0\nrelease: 1.96.0\nLLVM version: 22.1.8\n"), Some("22"));
        assert_eq!(llvm_major("rustc 1.96.0"), None);
    }

    #[test]
    fn the_empty_crate_is_excluded_from_the_library() {
        assert!(is_library(Path::new("deps/libstd-0f.rlib")));
        assert!(!is_library(Path::new("deps/libempty-0f.rlib")));
        assert!(!is_library(Path::new("deps/libstd-0f.rmeta")));
    }
}
