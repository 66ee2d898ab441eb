//! Python virtual environments in the cache, each with the pinned tools of a requirements file.

use super::{apt, is_on_path};
use crate::run::{command, run, stdout_of};
use crate::{TaskResult, paths};
use sha2::{Digest, Sha256};
use std::fs;
use std::path::{Path, PathBuf};

const REQUIREMENTS: &str = "bindings/python/requirements.txt";

const PYTHON: &str = if cfg!(windows) { "python" } else { "python3" };

/// Returns a Python interpreter that has the development tools for the Python package.
pub(crate) fn for_python() -> TaskResult<PathBuf> {
    install("python", REQUIREMENTS)
}

/// Creates an environment if it is missing, and returns its interpreter.
pub(super) fn install(name: &str, requirements: &str) -> TaskResult<PathBuf> {
    let contents = fs::read(paths::root().join(requirements))
        .map_err(|cause| format!("cannot read {requirements}: {cause}"))?;
    let hash: Vec<_> = Sha256::digest(&contents).iter().map(|byte| format!("{byte:02x}")).collect();
    let folder = paths::tool_folder(name, &hash[..6].concat())?;
    let python = interpreter_path(&folder);
    let stamp = folder.join("installed.txt");
    if stamp.exists() && python.exists() {
        return Ok(python);
    }
    if !is_on_path(PYTHON) || stdout_of(&mut command(PYTHON, ["-c", "import ensurepip"])).is_none()
    {
        apt::install(&["python3-venv"], "Python 3.11 or later with venv")?;
    }
    println!("installing the packages of {requirements}, about a minute, once");
    let mut venv = command(PYTHON, ["-m", "venv", "--clear"]);
    run(venv.arg(&folder), "Is the cache folder writable?")?;
    let mut pip = command(&python.to_string_lossy(), ["-m", "pip", "install"]);
    pip.args(["--quiet", "--disable-pip-version-check"]);
    run(
        pip.args(["--requirement", requirements]),
        "The tools need Python 3.11 or later, and access to PyPI.",
    )?;
    fs::write(&stamp, contents)
        .map_err(|cause| format!("cannot write {}: {cause}", stamp.display()))?;
    Ok(python)
}

/// The interpreter of a virtual environment.
pub(crate) fn interpreter_path(environment: &Path) -> PathBuf {
    environment.join(if cfg!(windows) { "Scripts/python.exe" } else { "bin/python" })
}
