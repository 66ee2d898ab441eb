//! Installs missing tools. Every step is idempotent, and quick if its tool is present.

mod apt;
mod binaryen;
mod browser;
mod cargo_tools;
mod conda;
mod generators;
mod npm;
mod prerequisites;
mod root;
mod venv;
mod wasm_std;

pub(crate) use browser::{Browser, FLAGS};
pub(crate) use generators::for_generators;
pub(crate) use venv::{for_python, interpreter_path};

use crate::{TaskResult, paths};
use std::path::PathBuf;

/// Installs everything that `serve` and `.ci/run` need.
pub(crate) fn install_all() -> TaskResult {
    prerequisites::check_for_page()?;
    for_end_to_end()?;
    for_browser_tests()?;
    for_page()?;
    for_trunk()?;
    for_python()?;
    for_generators(false)?;
    println!("Ready: `cargo xtask serve` shows the page, `cargo xtask test` tests it.");
    Ok(())
}

/// Installs the tools for building the web page, except Trunk.
pub(crate) fn for_page() -> TaskResult {
    prerequisites::check_for_page()?;
    wasm_std::install()?;
    npm::install_page_packages()?;
    cargo_tools::install_bindgen()
}

/// Installs the pinned Trunk, and returns its path.
pub(crate) fn for_trunk() -> TaskResult<PathBuf> {
    cargo_tools::TRUNK.ensure_installed()
}

/// Installs what a Trunk that the user has started needs. A hook cannot change its search path.
pub(crate) fn for_users_trunk() -> TaskResult {
    prerequisites::check_for_page()?;
    wasm_std::install()?;
    cargo_tools::copy_bindgen_to_trunk()
}

/// Installs the tools for a release build of the web page.
pub(crate) fn for_release() -> TaskResult {
    for_page()?;
    binaryen::install()
}

/// Installs the tools for the WebAssembly tests: a browser and the wasm-bindgen test runner.
pub(crate) fn for_browser_tests() -> TaskResult<Browser> {
    prerequisites::check_for_page()?;
    wasm_std::install()?;
    cargo_tools::WASM_BINDGEN.install()?;
    browser::install()
}

/// Installs the tools for the end-to-end tests, and returns the browser's path.
pub(crate) fn for_end_to_end() -> TaskResult<PathBuf> {
    npm::install_e2e_packages()?;
    browser::install_without_driver()
}

/// Installs the tools for the end-to-end tests in Firefox, and returns Firefox's path.
pub(crate) fn for_firefox() -> TaskResult<PathBuf> {
    npm::install_e2e_packages()?;
    browser::install_firefox()
}

/// Installs the tools for the tests in Safari's engine.
pub(crate) fn for_webkit() -> TaskResult {
    npm::install_e2e_packages()?;
    browser::install_webkit()
}

/// Installs the npm tools that lint and type-check scripts.
pub(crate) fn for_lint() -> TaskResult {
    npm::install_page_packages()?;
    npm::install_e2e_packages()
}

/// Installs the real servers that the fidelity tests compare predictions with.
pub(crate) fn for_fidelity() -> TaskResult {
    npm::install_locked(paths::fidelity(), "the traced services")?;
    if !(is_on_path("nft") && is_on_path("ip"))
        && let Err(problem) = apt::install(&["nftables", "iproute2"], "nftables or iproute2")
    {
        eprintln!("warning: the TCP cases will be skipped: {problem}");
    }
    let servers = [
        ("haproxy", "haproxy"),
        ("nginx", "nginx-light"),
        ("pg_ctlcluster", "postgresql"),
        ("etcd", "etcd-server"),
        ("strace", "strace"),
        ("redis-server", "redis-server"),
        ("pgbouncer", "pgbouncer"),
        ("memcached", "memcached"),
        ("rabbitmq-server", "rabbitmq-server"),
    ];
    let mut missing_servers = servers.into_iter().filter(|(program, _)| !is_on_path(program));
    missing_servers.try_for_each(|(_, package)| apt::install(&[package], package))
}

/// Returns Consul's path, installing it from conda-forge if possible, because Debian does not package it.
pub(crate) fn install_consul() -> Option<PathBuf> {
    let program = generators::install_with_conda("consul", "1.7.3").ok()?.join("consul");
    program.exists().then_some(program).or_else(|| paths::find_on_path("consul"))
}

/// Installs the products that Debian lacks, and the clients. Returns each program with the variable that names it.
pub(crate) fn for_product_fidelity() -> TaskResult<[(&'static str, PathBuf); 3]> {
    let install = |package, version, program: &str| {
        let prefix = paths::tool_folder(package, version)?;
        let program = prefix.join("bin").join(program);
        if program.exists() || conda::install(package, version, &prefix) {
            return Ok(program);
        }
        Err(format!(
            "{package} {version} is missing: install micromamba to get it from conda-forge"
        ))
    };
    Ok([
        ("MONGOD", install("mongodb", "8.3.7", "mongod")?),
        ("MYSQLD", install("mysql-server", "9.6.0", "mysqld")?),
        ("PYTHON", venv::install("fidelity", "tests/fidelity/requirements.txt")?),
    ])
}

/// Installs Valgrind, which counts instructions.
pub(crate) fn for_instruction_counts() -> TaskResult {
    if is_on_path("valgrind") {
        return Ok(());
    }
    apt::install(&["valgrind"], "Valgrind")
}

/// Installs Graphviz, whose crossings the diagram's are compared with.
pub(crate) fn for_long_references() -> TaskResult {
    if is_on_path("dot") { Ok(()) } else { apt::install(&["graphviz"], "Graphviz") }
}

/// Installs cargo-mutants and returns its path.
pub(crate) fn for_mutants() -> TaskResult<PathBuf> {
    cargo_tools::CARGO_MUTANTS.ensure_installed()
}

/// Installs cargo-deny and returns its path.
pub(crate) fn for_audit() -> TaskResult<PathBuf> {
    cargo_tools::CARGO_DENY.ensure_installed()
}

/// Installs cargo-about and returns its path.
pub(crate) fn for_licences() -> TaskResult<PathBuf> {
    cargo_tools::CARGO_ABOUT.ensure_installed()
}

/// Folders of the pinned tools, to be put first on the search path.
pub(crate) fn tool_folders() -> TaskResult<Vec<PathBuf>> {
    let tools = [&cargo_tools::TRUNK, &cargo_tools::WASM_BINDGEN, &cargo_tools::BINDGEN_ONLY];
    let mut folders: Vec<PathBuf> =
        tools.into_iter().map(cargo_tools::CargoTool::bin_folder).collect::<TaskResult<_>>()?;
    folders.push(binaryen::program_folder()?);
    Ok(folders)
}

/// True if a program is on the search path.
fn is_on_path(program: &str) -> bool {
    paths::find_on_path(program).is_some()
}
