//! Installs the static site generators on which the end-to-end tests check the embedding instructions.

use super::{conda, is_on_path, npm, venv};
use crate::{TaskResult, paths};
use std::path::PathBuf;

const GENERATORS_FOLDER: &str = "tests/e2e/generators";

/// Programs from conda-forge, with their versions.
const CONDA_PACKAGES: [(&str, &str); 2] = [("mdbook", "0.5.2"), ("hugo", "0.162.1")];

/// Installs `mkdocs`, and with `full` the other generators too. Returns the folders of their programs.
pub(crate) fn for_generators(full: bool) -> TaskResult<Vec<PathBuf>> {
    let mut folders = vec![install_with_pip("mkdocs")?];
    if full {
        folders.push(install_with_pip("sphinx")?);
        for (name, version) in CONDA_PACKAGES {
            folders.push(install_with_conda(name, version)?);
        }
        let package = paths::root().join(GENERATORS_FOLDER);
        folders.push(package.join("node_modules/.bin"));
        npm::install_locked(package, "Docusaurus, VitePress and Astro")?;
    }
    Ok(folders)
}

fn install_with_pip(name: &str) -> TaskResult<PathBuf> {
    let python = venv::install(name, &format!("{GENERATORS_FOLDER}/{name}.txt"))?;
    Ok(python.with_file_name(""))
}

/// Installs a program from conda-forge and returns its folder. Without micromamba, the tests use the program on `PATH`.
pub(super) fn install_with_conda(name: &str, version: &str) -> TaskResult<PathBuf> {
    let prefix = paths::tool_folder(name, version)?;
    let folder = prefix.join("bin");
    if folder.join(name).exists() || conda::install(name, version, &prefix) || is_on_path(name) {
        return Ok(folder);
    }
    Err(format!(
        "{name} {version} is missing: install it, or install micromamba to get it from conda-forge"
    ))
}
