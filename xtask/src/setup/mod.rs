//! Installs missing tools. Every step is idempotent, and quick if its tool is present.

mod apt;
mod browser;
mod cargo_tools;
mod conda;
mod generators;
mod npm;
mod prebuilt;
mod prerequisites;
mod root;
mod venv;
mod wasm_std;

pub(crate) use browser::{Browser, FLAGS};
pub(crate) use generators::for_generators;
pub(crate) use venv::{for_python, python_of};

use crate::{Outcome, paths};
use std::path::PathBuf;

/// Requirements of `serve` and of `.ci/run`.
pub(crate) fn everything() -> Outcome {
    prerequisites::for_page()?;
    for_end_to_end()?;
    for_browser_tests()?;
    for_page()?;
    for_python()?;
    for_generators(false)?;
    println!("Ready: `cargo xtask serve` shows the page, `cargo xtask test` tests it.");
    Ok(())
}

/// Requirements of building the page.
pub(crate) fn for_page() -> Outcome {
    prerequisites::for_page()?;
    wasm_std::install()?;
    npm::install_page()?;
    cargo_tools::install_bindgen()?;
    cargo_tools::TRUNK.install()
}

/// Requirements of building the page as it is published.
pub(crate) fn for_release() -> Outcome {
    for_page()?;
    npm::install_wasm_opt()
}

/// Requirements of the tests in WebAssembly: a browser, and the runner of wasm-bindgen.
pub(crate) fn for_browser_tests() -> Outcome<Browser> {
    prerequisites::for_page()?;
    wasm_std::install()?;
    cargo_tools::WASM_BINDGEN.install()?;
    browser::install()
}

/// Requirements of the end-to-end tests, apart from the page.
pub(crate) fn for_end_to_end() -> Outcome<PathBuf> {
    npm::install_end_to_end()?;
    browser::install_lightest()
}

/// Path of Firefox, for the end-to-end tests.
pub(crate) fn for_firefox() -> Outcome<PathBuf> {
    npm::install_end_to_end()?;
    browser::install_firefox()
}

/// Requirements of the tests in Safari's engine.
pub(crate) fn for_webkit() -> Outcome {
    npm::install_end_to_end()?;
    browser::install_webkit()
}

/// Requirements of the lints: scripts are checked by tools from npm.
pub(crate) fn for_lint() -> Outcome {
    npm::install_page()?;
    npm::install_end_to_end()
}

/// The servers that predictions are compared with.
pub(crate) fn for_fidelity() -> Outcome {
    npm::install_locked(paths::fidelity(), "the traced services")?;
    if !(has("nft") && has("ip"))
        && let Err(problem) = apt::install(&["nftables", "iproute2"], "nftables or iproute2")
    {
        eprintln!("warning: the TCP cases will be skipped: {problem}");
    }
    let servers = [
        ("haproxy", "haproxy"),
        ("nginx", "nginx-light"),
        ("pg_ctlcluster", "postgresql"),
        ("etcd", "etcd-server"),
        ("redis-server", "redis-server"),
    ];
    let mut missing = servers.into_iter().filter(|(program, _)| !has(program));
    missing.try_for_each(|(_, package)| apt::install(&[package], package))
}

/// Path of Consul, if it can be installed. Debian has no package.
pub(crate) fn consul() -> Option<PathBuf> {
    let installed = generators::from_conda("consul", "1.7.3")
        .ok()?
        .join("consul");
    installed
        .exists()
        .then_some(installed)
        .or_else(|| paths::on_path("consul"))
}

/// Valgrind, which counts instructions.
pub(crate) fn for_instructions() -> Outcome {
    if has("valgrind") {
        return Ok(());
    }
    apt::install(&["valgrind"], "Valgrind")
}

/// Path of cargo-mutants.
pub(crate) fn for_mutants() -> Outcome<PathBuf> {
    cargo_tools::MUTANTS.ensure_installed()
}

/// Path of cargo-deny.
pub(crate) fn for_audit() -> Outcome<PathBuf> {
    cargo_tools::DENY.ensure_installed()
}

/// Folders of the pinned tools, to be put first on the search path.
pub(crate) fn tool_folders() -> Outcome<Vec<PathBuf>> {
    let tools = [
        &cargo_tools::TRUNK,
        &cargo_tools::WASM_BINDGEN,
        &cargo_tools::BINDGEN_ONLY,
    ];
    let mut folders: Vec<PathBuf> = tools
        .into_iter()
        .map(cargo_tools::CargoTool::folder)
        .collect::<Outcome<_>>()?;
    folders.push(npm::wasm_opt_folder()?);
    Ok(folders)
}

/// True if a program is on the search path.
fn has(program: &str) -> bool {
    paths::on_path(program).is_some()
}
