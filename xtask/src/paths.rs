//! Paths to the checkout, the tool cache and the build output.

use crate::TaskResult;
use std::env;
use std::ffi::OsStr;
use std::path::{Path, PathBuf};

/// The root of the checkout.
pub(crate) fn root() -> PathBuf {
    // Cargo sets the variable when it runs this program; the compiled-in value is for a binary started by hand.
    let manifest_folder = env::var_os("CARGO_MANIFEST_DIR").map(PathBuf::from);
    let manifest_folder =
        manifest_folder.unwrap_or_else(|| PathBuf::from(env!("CARGO_MANIFEST_DIR")));
    manifest_folder.parent().map(Path::to_path_buf).unwrap_or(manifest_folder)
}

/// Cargo's target folder.
pub(crate) fn target() -> PathBuf {
    match env::var_os("CARGO_TARGET_DIR") {
        Some(dir) => root().join(dir),
        None => root().join("target"),
    }
}

/// The output folder of the release site.
pub(crate) fn dist() -> PathBuf {
    root().join("dist")
}

/// The folder of the Node package with the end-to-end tests.
pub(crate) fn e2e() -> PathBuf {
    root().join("tests").join("e2e")
}

/// The folder of the Node package that compares predictions with real servers.
pub(crate) fn fidelity() -> PathBuf {
    root().join("tests").join("fidelity")
}

/// Third-party data for tests, which is not part of the checkout.
pub(crate) fn shared_data() -> PathBuf {
    root().join("../shared/data")
}

/// Cargo's home folder, which holds the sources of dependencies.
pub(crate) fn cargo() -> Option<PathBuf> {
    let cargo_home = env::var_os("CARGO_HOME").map(PathBuf::from);
    cargo_home.or_else(|| env::home_dir().map(|home| home.join(".cargo")))
}

/// The cache folder for pinned tools, shared by all checkouts.
pub(crate) fn cache() -> TaskResult<PathBuf> {
    if let Some(dir) = env::var_os("NETSPLIT_CACHE") {
        return Ok(PathBuf::from(dir));
    }
    xdg_cache().map(|cache| cache.join("netsplit")).ok_or_else(|| {
        "there is no home directory: set NETSPLIT_CACHE to a folder for tools".into()
    })
}

fn xdg_cache() -> Option<PathBuf> {
    let folder = env::var_os("XDG_CACHE_HOME").map(PathBuf::from);
    folder.or_else(|| env::home_dir().map(|home| home.join(".cache")))
}

/// The folder in which Trunk keeps the tools that it downloads.
pub(crate) fn trunk_cache() -> TaskResult<PathBuf> {
    let folder = match env::consts::OS {
        "macos" => env::home_dir().map(|home| home.join("Library/Caches/dev.trunkrs.trunk")),
        "windows" => {
            env::var_os("LOCALAPPDATA").map(|data| Path::new(&data).join("trunkrs/trunk/cache"))
        }
        _ => xdg_cache().map(|cache| cache.join("trunk")),
    };
    folder.ok_or_else(|| "Trunk needs a home directory, but there is none".into())
}

/// Folder of one tool in the cache.
pub(crate) fn tool_folder(name: &str, version: &str) -> TaskResult<PathBuf> {
    Ok(cache()?.join("tools").join(format!("{name}-{version}")))
}

/// The first program of this name on the search path.
pub(crate) fn find_on_path(program: &str) -> Option<PathBuf> {
    // On Windows, `npm` without a suffix is a shell script that cannot be started.
    let suffixes: &[&str] = if cfg!(windows) { &[".exe", ".cmd"] } else { &[""] };
    find_program(&env::var_os("PATH")?, program, suffixes)
}

fn find_program(path: &OsStr, program: &str, suffixes: &[&str]) -> Option<PathBuf> {
    env::split_paths(path).find_map(|folder| {
        let mut files = suffixes.iter().map(|suffix| folder.join(format!("{program}{suffix}")));
        files.find(|file| file.is_file())
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_program_is_found_by_its_suffix() {
        let path = env::join_paths([root().join("docs"), root()]).unwrap();
        let program = find_program(&path, "Trunk", &[".exe", ".toml"]);
        assert_eq!(program, Some(root().join("Trunk.toml")));
        assert_eq!(find_program(&path, "Trunk", &[""]), None);
    }

    /// Git on Windows checks a symbolic link out as a text file with the target's path.
    #[test]
    fn no_tracked_file_is_a_symbolic_link() {
        let mut git = crate::run::command("git", ["ls-files", "--stage"]);
        let files = crate::run::stdout_of(&mut git).expect("a Git checkout");
        assert_eq!(files.lines().find(|line| line.starts_with("120000")), None);
    }
}
