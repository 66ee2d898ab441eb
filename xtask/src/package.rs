//! Packages the libraries and the CLI, and checks that an installed CLI works outside the checkout.

use crate::run::{command, run, run_step, stdout_of};
use crate::{TaskResult, paths, python};
use serde_json::Value;
use std::path::{Path, PathBuf};
use std::process::{self, Command};
use std::{env, fs};

/// Name of the CLI's package and binary.
const CLI: &str = "netsplit";

/// The lab that each installed CLI runs, on seed 1.
const LAB: &str = "start";

const DIGESTS_FILE: &str = "tests/suites/digests.txt";

/// A publishable member of the workspace.
struct Package {
    name: String,
    /// The `name-version` string, which names both the archive and its top-level folder.
    folder: String,
}

/// Installs the CLI from the packages and from a git URL, and compares a lab's digest with the recorded digest.
///
/// Both installs include uncommitted changes. After a failure the temporary folder is kept for inspection.
pub(crate) fn test_packaging() -> TaskResult {
    let digest = recorded_digest()?;
    let packages = publishable_packages()?;
    let scratch = env::temp_dir().join(format!("netsplit-package-{}", process::id()));
    fs::create_dir(&scratch)
        .map_err(|cause| format!("cannot create {}: {cause}", scratch.display()))?;
    package_and_unpack(&packages, &scratch)?;
    check_lab_digest(&install_from_packages(&packages, &scratch)?, &digest)?;
    let url = format!("file://{}", snapshot_repository()?.display());
    check_lab_digest(&install_from_git(&packages, &scratch, &url)?, &digest)?;
    python::package(&scratch, &url, &unoptimised_flags(&packages))?;
    remove_folder(&scratch)
}

/// The digest of the lab on seed 1, from [`DIGESTS_FILE`].
fn recorded_digest() -> TaskResult<String> {
    let text = fs::read_to_string(paths::root().join(DIGESTS_FILE))
        .map_err(|cause| format!("cannot read {DIGESTS_FILE}: {cause}"))?;
    let prefix = format!("{LAB} 1 ");
    let digest = text.lines().find_map(|line| line.strip_prefix(&prefix));
    digest.map(str::to_owned).ok_or_else(|| {
        format!("expected a line that starts with `{prefix}` in {DIGESTS_FILE}, found none")
    })
}

fn publishable_packages() -> TaskResult<Vec<Package>> {
    let arguments = ["metadata", "--no-deps", "--format-version", "1"];
    let metadata: Value = stdout_of(&mut command("cargo", arguments))
        .and_then(|text| serde_json::from_str(&text).ok())
        .ok_or("`cargo metadata --no-deps` failed: run it to see why")?;
    let members = metadata["packages"].as_array().into_iter().flatten();
    let packages = members.filter(|member| member["publish"].is_null());
    let package = |member: &Value| {
        let name = member["name"].as_str()?;
        let version = member["version"].as_str()?;
        Some(Package { name: name.to_owned(), folder: format!("{name}-{version}") })
    };
    Ok(packages.filter_map(package).collect())
}

/// Builds the archives and unpacks them into `scratch`.
fn package_and_unpack(packages: &[Package], scratch: &Path) -> TaskResult {
    let target = scratch.join("target");
    let mut cargo = command("cargo", ["package", "--no-verify", "--allow-dirty"]);
    cargo.arg("--target-dir").arg(&target);
    for package in packages {
        cargo.args(["--package", &package.name]);
    }
    run_step(&mut cargo, "Fix the manifest named above.")?;
    for package in packages {
        let archive = target.join(format!("package/{}.crate", package.folder));
        let mut tar = command("tar", ["-xzf"]);
        run(tar.arg(archive).current_dir(scratch), "The archive is missing or damaged.")?;
    }
    Ok(())
}

/// Installs the unpacked CLI, with the unpacked libraries in place of crates.io. Returns the install root.
fn install_from_packages(packages: &[Package], scratch: &Path) -> TaskResult<PathBuf> {
    let cli = packages.iter().find(|package| package.name == CLI);
    let cli =
        cli.ok_or("expected the CLI to be publishable, found `publish` set in cli/Cargo.toml")?;
    let source = scratch.join(&cli.folder);
    let libraries = packages.iter().filter(|package| package.name != CLI);
    let patch = |Package { name, folder }: &Package| {
        // A JSON string is also a TOML string.
        let path = Value::from(scratch.join(folder).to_string_lossy());
        format!("--config=patch.crates-io.{name}.path={path}")
    };
    let patches: Vec<_> = libraries.map(patch).collect();
    // Records the patches in the packaged lock file; other dependencies keep their locked versions.
    let mut update = command("cargo", ["update", "--workspace"]);
    run_step(
        update.args(&patches).current_dir(&source),
        "A package depends on a crate that is not packaged.",
    )?;
    let root = scratch.join("from-packages");
    let mut cargo = install_command(packages, scratch, &root);
    run_step(
        cargo.args(&patches).arg("--path").arg(source),
        "A package may need a file outside its folder: see `cargo package --list`.",
    )?;
    Ok(root)
}

/// Installs the CLI from a git URL. Returns the install root.
fn install_from_git(packages: &[Package], scratch: &Path, url: &str) -> TaskResult<PathBuf> {
    let root = scratch.join("from-git");
    run_step(
        install_command(packages, scratch, &root).args(["--git", url, CLI]),
        "The build may need a file that git ignores, or Cargo.lock may be outdated.",
    )?;
    Ok(root)
}

/// Commits the working tree to a new bare repository. Its path is fixed because Cargo caches a clone of each URL.
fn snapshot_repository() -> TaskResult<PathBuf> {
    const ADVICE: &str = "Check that git can write to the target folder.";
    let repository = paths::target().join("package-snapshot.git");
    if repository.exists() {
        remove_folder(&repository)?;
    }
    let mut init = command("git", ["init", "--quiet", "--bare"]);
    run(init.arg(&repository), ADVICE)?;
    let git = || {
        let mut git = command("git", ["--work-tree=.", "--git-dir"]);
        git.arg(&repository);
        git.args(["-c", "user.name=xtask", "-c", "user.email=xtask@invalid"]);
        git
    };
    run(git().args(["add", "--all"]), ADVICE)?;
    let commit = ["commit", "--quiet", "--no-gpg-sign", "--message=Snapshot"];
    run(git().args(commit), ADVICE)?;
    Ok(repository)
}

/// Builds a `cargo install` command to which the caller adds the source. Builds are unoptimised and share a target folder, so dependencies compile
/// once.
fn install_command(packages: &[Package], scratch: &Path, root: &Path) -> Command {
    let mut cargo = command("cargo", ["install", "--debug", "--locked"]);
    cargo.current_dir(scratch).arg("--root").arg(root);
    cargo.arg("--target-dir").arg(scratch.join("target"));
    cargo.env("CARGO_INCREMENTAL", "0");
    cargo.args(unoptimised_flags(packages));
    cargo
}

/// Cargo flags that turn off optimisation in the dev profile.
fn unoptimised_flags(packages: &[Package]) -> Vec<String> {
    let profile_settings = ["opt-level=0", "debug=0", "lto=\"off\""].map(str::to_owned);
    // The workspace's profile optimises some packages by name.
    let package_overrides =
        packages.iter().map(|Package { name, .. }| format!("package.{name}.opt-level=0"));
    let settings = profile_settings.into_iter().chain(package_overrides);
    settings.map(|setting| format!("--config=profile.dev.{setting}")).collect()
}

/// Runs the lab with the CLI installed under `root`, and checks that its digest equals `expected`.
fn check_lab_digest(root: &Path, expected: &str) -> TaskResult {
    let binary = root.join("bin").join(CLI);
    let command_line = format!("{} run {LAB} --seed 1 --json", binary.display());
    println!("\n== {command_line}");
    let output = Command::new(&binary)
        .args(["run", LAB, "--seed", "1", "--json"])
        .current_dir(root)
        .output()
        .map_err(|cause| format!("`{command_line}` does not start: {cause}"))?;
    // Ignore the exit code, which reflects the lab's SLOs. Only the digest matters here.
    let report: Value = serde_json::from_slice(&output.stdout).unwrap_or_default();
    let actual = report["digest"].as_str().unwrap_or("none");
    if actual == expected {
        println!("The digest matches {DIGESTS_FILE}: {expected}");
        return Ok(());
    }
    Err(format!(
        "expected the digest {expected} of {DIGESTS_FILE} from `{command_line}`, found {actual} ({}). {}",
        output.status,
        String::from_utf8_lossy(&output.stderr)
    ))
}

fn remove_folder(folder: &Path) -> TaskResult {
    fs::remove_dir_all(folder)
        .map_err(|cause| format!("cannot remove {}: {cause}", folder.display()))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_the_libraries_and_the_cli_are_publishable() {
        let packages = publishable_packages().unwrap();
        let is_publishable = |name: &str| packages.iter().any(|package| package.name == name);
        assert!(
            is_publishable(CLI)
                && is_publishable("netsplit-core")
                && is_publishable("netsplit-picture")
        );
        for private_crate in ["web", "site", "tests", "consumer", "python", "xtask"] {
            assert!(!is_publishable(&format!("netsplit-{private_crate}")), "{private_crate}");
        }
    }
}
