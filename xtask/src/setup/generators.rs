//! Installs the static site generators on which the end-to-end tests check the embedding instructions.

use super::{conda, is_on_path, npm, venv};
use crate::{Outcome, paths};
use std::path::PathBuf;

const FOLDER: &str = "tests/e2e/generators";

/// Programs from conda-forge, with their versions.
const CONDA_PACKAGES: [(&str, &str); 2] = [("mdbook", "0.5.2"), ("hugo", "0.162.1")];

/// Installs `mkdocs`, and with `full` the other generators too. Returns the folders of their programs.
pub(crate) fn for_generators(full: bool) -> Outcome<Vec<PathBuf>> {
    let mut folders = vec![from_pip("mkdocs")?];
    if full {
        folders.push(from_pip("sphinx")?);
        for (name, version) in CONDA_PACKAGES {
            folders.push(from_conda(name, version)?);
        }
        let package = paths::root().join(FOLDER);
        folders.push(package.join("node_modules/.bin"));
        npm::install_locked(package, "Docusaurus, VitePress and Astro")?;
    }
    Ok(folders)
}

fn from_pip(name: &str) -> Outcome<PathBuf> {
    let python = venv::install(name, &format!("{FOLDER}/{name}.txt"))?;
    Ok(python.with_file_name(""))
}

/// Installs a program from conda-forge and returns its folder. Without micromamba, the tests use the program on `PATH`.
pub(super) fn from_conda(name: &str, version: &str) -> Outcome<PathBuf> {
    let prefix = paths::tool(name, version)?;
    let folder = prefix.join("bin");
    if folder.join(name).exists() || conda::install(name, version, &prefix) || is_on_path(name) {
        return Ok(folder);
    }
    Err(format!(
        "{name} {version} is missing: install it, or install micromamba to get it from conda-forge"
    ))
}
