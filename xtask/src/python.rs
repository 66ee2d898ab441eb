//! Lints, tests, packages and measures the Python package.

use crate::run::{command, run, run_step};
use crate::{TaskResult, paths, setup};
use std::env::consts::{DLL_PREFIX, DLL_SUFFIX, EXE_SUFFIX};
use std::fs;
use std::io;
use std::path::{Path, PathBuf};
use std::process::Command;

const PACKAGE_FOLDER: &str = "bindings/python";

/// The file name of the extension module in the package.
const MODULE_FILE: &str = if cfg!(windows) { "_native.pyd" } else { "_native.abi3.so" };

/// Runs Ruff and mypy.
pub(crate) fn lint() -> TaskResult {
    let python = setup::for_python()?;
    let advice = "Fix what is reported above.";
    for ruff in [&["format", "--diff"][..], &["check"]] {
        let mut tool = module_command(&python, "ruff");
        run_step(
            tool.args(ruff).args(["--config", "pyproject.toml", "."]).arg(paths::fidelity()),
            advice,
        )?;
    }
    run_step(&mut module_command(&python, "mypy"), advice)
}

/// Tests the sources with the extension module of a workspace build.
pub(crate) fn test() -> TaskResult {
    let python = setup::for_python()?;
    // `--tests` selects the features of the native tests, so the libraries are not compiled again.
    let mut build = command("cargo", ["build", "--workspace", "--lib", "--tests"]);
    run_step(&mut build, "Does `cargo xtask test native` pass?")?;
    let debug_folder = paths::target().join("debug");
    let path = paths::target().join("python");
    assemble_package(&debug_folder, &path.join("netsplit"))
        .map_err(|cause| format!("cannot copy the package to {}: {cause}", path.display()))?;
    run_pytest(&mut module_command(&python, "pytest"), &path, &debug_folder)
}

/// Copies the sources and the extension module into a package folder.
fn assemble_package(build: &Path, package: &Path) -> io::Result<()> {
    if package.exists() {
        fs::remove_dir_all(package)?;
    }
    fs::create_dir_all(package)?;
    for entry in fs::read_dir(paths::root().join(PACKAGE_FOLDER).join("python/netsplit"))? {
        let entry = entry?;
        if entry.file_type()?.is_file() {
            fs::copy(entry.path(), package.join(entry.file_name()))?;
        }
    }
    let library = build.join(format!("{DLL_PREFIX}netsplit_python{DLL_SUFFIX}"));
    fs::copy(library, package.join(MODULE_FILE)).map(drop)
}

/// Installs the package from a wheel and from a git URL, and tests both, including the Dask cluster.
///
/// `scratch` holds the target folder and the CLI that `cargo xtask package` installed. `cargo_flags` are the flags that it built with.
pub(crate) fn package(scratch: &Path, url: &str, cargo_flags: &[String]) -> TaskResult {
    let python = setup::for_python()?;
    let target = scratch.join("target");
    let mut flags = vec!["--profile=dev".to_owned()];
    flags.extend_from_slice(cargo_flags);
    let wheel = build_wheel(&python, &flags, &target, &scratch.join("wheels"))?;
    let cli = scratch.join("from-git/bin");

    let from_wheel = scratch.join("python-from-wheel");
    run_step(pip_install(&python, &from_wheel).arg(&wheel), "The wheel does not install.")?;
    run_pytest(module_command(&python, "pytest").env("NETSPLIT_FULL", "1"), &from_wheel, &cli)?;

    // Install into a fresh environment to verify that the package has no dependencies.
    let environment = scratch.join("python-from-git");
    run(module_command(&python, "venv").arg(&environment), "Is the temporary folder writable?")?;
    let clean_python = setup::interpreter_path(&environment);
    let quoted_flags: Vec<_> = flags.iter().map(|flag| format!("'{flag}'")).collect();
    let mut pip = module_command(&clean_python, "pip");
    pip.args(["install", "--no-cache-dir", &format!("git+{url}#subdirectory={PACKAGE_FOLDER}")]);
    pip.env("MATURIN_PEP517_ARGS", quoted_flags.join(" "));
    run_step(
        pip.env("CARGO_TARGET_DIR", &target).current_dir(scratch),
        "The build may need a file that git ignores.",
    )?;
    let check_script = "import netsplit, sys; from importlib.resources import files; \
                 assert files(netsplit).joinpath('py.typed').is_file(); \
                 assert 'start 1 ' + netsplit.run('start')['digest'] in open(sys.argv[1]).read()";
    let mut lab = Command::new(&clean_python);
    lab.args(["-I", "-c", check_script]).arg(paths::root().join("tests/suites/digests.txt"));
    run_step(lab.current_dir(scratch), "The installed package does not reproduce the lab.")
}

/// Builds the release wheel, and compares a sweep on Dask with the same sweep by `cli`.
pub(crate) fn bench(cli: &Path) -> TaskResult {
    let python = setup::for_python()?;
    let folder = paths::target().join("python-bench");
    let wheel = build_wheel(&python, &[], &folder, &folder.join("wheels"))?;
    let path = folder.join("installed");
    run_step(pip_install(&python, &path).arg(wheel), "The wheel does not install.")?;
    run_step(
        module_command(&python, "benchmark").arg(cli).env("PYTHONPATH", path),
        "Measure on an idle machine with at least two cores.",
    )
}

/// Builds a wheel into `folder`, which is emptied first, and returns its path.
fn build_wheel(
    python: &Path,
    flags: &[String],
    target: &Path,
    folder: &Path,
) -> TaskResult<PathBuf> {
    // The folder may not exist yet.
    let _ = fs::remove_dir_all(folder);
    let mut maturin = module_command(python, "maturin");
    maturin.args(["build", "--locked", "--interpreter"]).arg(python).args(flags);
    maturin.arg("--out").arg(folder).env("CARGO_TARGET_DIR", target);
    run_step(&mut maturin, "Does `cargo xtask test python` pass?")?;
    let wheel = fs::read_dir(folder).ok().and_then(|mut files| files.next()?.ok());
    wheel
        .map(|file| file.path())
        .ok_or_else(|| format!("expected a wheel in {}, found none", folder.display()))
}

/// Builds a `pip install` command that installs into `folder`. The caller adds the package.
fn pip_install(python: &Path, folder: &Path) -> Command {
    let mut pip = module_command(python, "pip");
    pip.args(["install", "--no-index", "--upgrade", "--target"]).arg(folder);
    pip
}

/// Runs the tests on the package in `path`, and compares it with the CLI in the folder `binaries`.
fn run_pytest(pytest: &mut Command, path: &Path, binaries: &Path) -> TaskResult {
    pytest.env("PYTHONPATH", path);
    pytest.env("NETSPLIT_CLI", binaries.join(format!("netsplit{EXE_SUFFIX}")));
    run_step(pytest, "See the failures above.")
}

/// `python -m MODULE` in the package's folder.
fn module_command(python: &Path, module: &str) -> Command {
    let mut tool = Command::new(python);
    tool.args(["-m", module]).current_dir(paths::root().join(PACKAGE_FOLDER));
    tool
}
