//! Copy of the core on which mutants are tried: the whole core, or an area with the modules it uses and nothing else.
//!
//! The copy stays in its place, so that the compiler finds its earlier output there, and a broken copy harms nobody.

use super::area::Area;
use crate::{Outcome, places};
use std::fs;
use std::io;
use std::path::{Path, PathBuf};

/// An area with the modules it uses: it compiles in seconds, and would not if it used more.
pub(super) fn small(base: &Path, area: &Area) -> Outcome<PathBuf> {
    match area.knows {
        None => whole(base),
        Some(known) => {
            let root = |root: &str| small_root(root, area.folder, known);
            let ground = lay(&base.join("small"), root)?;
            remove_deprecated(&ground.join("core").join("src")).map_err(unwritable(&ground))?;
            Ok(ground)
        }
    }
}

/// The whole core.
pub(super) fn whole(base: &Path) -> Outcome<PathBuf> {
    lay(&base.join("whole"), str::to_string)
}

/// The whole core with the suites over its public interface, and what these read.
pub(super) fn with_suites(base: &Path) -> Outcome<PathBuf> {
    let ground = base.join("suites");
    copied(&ground, &["core", "tests"], &["static"]).map_err(unwritable(&ground))?;
    Ok(ground)
}

/// Copies the present core, with another root module.
fn lay(ground: &Path, root: impl Fn(&str) -> String) -> Outcome<PathBuf> {
    let lib = ground.join("core").join("src").join("lib.rs");
    copied(ground, &["core"], &[])
        .and_then(|()| fs::read_to_string(&lib))
        .and_then(|text| fs::write(&lib, root(&text)))
        .map_err(unwritable(ground))?;
    Ok(ground.to_path_buf())
}

fn unwritable(ground: &Path) -> impl Fn(io::Error) -> String {
    move |cause| format!("{} cannot be written: {cause}", ground.display())
}

/// Copies these members of the workspace, and other folders.
fn copied(ground: &Path, members: &[&str], others: &[&str]) -> io::Result<()> {
    let from = places::root();
    for folder in members.iter().chain(others) {
        let to = ground.join(folder);
        if to.exists() {
            fs::remove_dir_all(&to)?;
        }
        copy_folder(&from.join(folder), &to)?;
    }
    fs::copy(from.join("Cargo.lock"), ground.join("Cargo.lock"))?;
    let workspace = fs::read_to_string(from.join("Cargo.toml"))?;
    fs::write(ground.join("Cargo.toml"), only(members, &workspace))
}

fn copy_folder(from: &Path, to: &Path) -> io::Result<()> {
    fs::create_dir_all(to)?;
    for entry in fs::read_dir(from)? {
        let entry = entry?;
        // What npm has installed for the tests in a browser: large, and no part of the suites.
        if entry.file_name() == "node_modules" {
            continue;
        }
        let to = to.join(entry.file_name());
        if entry.file_type()?.is_dir() {
            copy_folder(&entry.path(), &to)?;
        } else {
            fs::copy(entry.path(), &to)?;
        }
    }
    Ok(())
}

/// Disconnects the module `deprecated`, which needs the whole core, from all sources in a folder.
fn remove_deprecated(folder: &Path) -> io::Result<()> {
    for entry in fs::read_dir(folder)? {
        let path = entry?.path();
        if path.is_dir() {
            remove_deprecated(&path)?;
        } else if path.extension().is_some_and(|extension| extension == "rs") {
            fs::write(&path, without_deprecated(&fs::read_to_string(&path)?))?;
        }
    }
    Ok(())
}

/// Blanks the lines that declare or re-export `deprecated`, with their attributes. Mutants keep their line numbers.
fn without_deprecated(source: &str) -> String {
    let mut lines: Vec<_> = source.lines().collect();
    let mut blank = false;
    for line in lines.iter_mut().rev() {
        let is_reexport = line.starts_with("pub use ") && line.contains("deprecated::");
        blank = is_reexport || *line == "mod deprecated;" || (blank && line.starts_with("#["));
        if blank {
            *line = "";
        }
    }
    lines.join("\n") + "\n"
}

/// The workspace without its other members.
fn only(members: &[&str], workspace: &str) -> String {
    let line = |line: &str| match line.split_once(" = ") {
        Some(("members", _)) => format!("members = {members:?}\n"),
        Some(("default-members", _)) => String::new(),
        Some(_) | None => format!("{line}\n"),
    };
    workspace.lines().map(line).collect()
}

/// The root module with only an area and the modules it uses.
fn small_root(root: &str, area: &str, known: &[&str]) -> String {
    let kept = root.lines().filter(|line| !line.starts_with("pub mod "));
    let kept = kept.map(ToString::to_string);
    let lines = kept.chain(known.iter().copied().chain([area]).map(declared));
    lines.map(|line| line + "\n").collect()
}

/// The declaration of a module by its folder.
fn declared(folder: &str) -> String {
    match folder.split_once('/') {
        None => format!("pub mod {folder};"),
        Some((outer, inner)) => format!("pub mod {outer} {{ {} }}", declared(inner)),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_small_ground_holds_an_area_and_what_it_knows() {
        let root = "//! The core.\n\npub mod consensus;\npub mod time;\npub mod verdicts;\n\npub const ENGINE: u8 = 1;\n";
        assert_eq!(
            small_root(root, "verdicts/linearizability", &["time"]),
            "//! The core.\n\n\npub const ENGINE: u8 = 1;\npub mod time;\npub mod verdicts { pub mod linearizability; }\n"
        );
    }

    #[test]
    fn the_small_ground_has_no_deprecated_paths_and_the_same_line_numbers() {
        let source = "#[doc(hidden)]\nmod deprecated;\n#[cfg(test)]\nmod tests;\n#[doc(hidden)]\npub use crate::deprecated::raft::*;\n";
        assert_eq!(
            without_deprecated(source),
            "\n\n#[cfg(test)]\nmod tests;\n\n\n"
        );
    }

    #[test]
    fn the_workspace_loses_its_other_members_only() {
        let workspace = "[workspace]\nmembers = [\"core\", \"web\"]\ndefault-members = [\"core\"]\n\n[profile.dev]\nopt-level = 1\n";
        assert_eq!(
            only(&["core"], workspace),
            "[workspace]\nmembers = [\"core\"]\n\n[profile.dev]\nopt-level = 1\n"
        );
    }
}
