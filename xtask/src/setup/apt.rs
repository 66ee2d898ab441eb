//! Installs packages on Debian and its derivatives.

use super::{is_on_path, root};
use crate::TaskResult;
use crate::run::{run, with_progress};
use std::sync::OnceLock;

/// Installs `packages`. Error messages refer to them by `description`.
pub(crate) fn install(packages: &[&str], description: &str) -> TaskResult {
    // A fresh machine has no package lists.
    static REFRESHED: OnceLock<TaskResult> = OnceLock::new();
    let names = packages.join(" ");
    if !is_on_path("apt-get") {
        return Err(format!("{description} is missing: install it, then run this command again"));
    }
    let commands = ["apt-get update".to_owned(), format!("apt-get install {names}")];
    let root_access = root::obtain(&format!("{description} is missing"), &commands)?;
    let apt_get = |subcommand: &str| {
        let mut apt = root_access.command("env");
        apt.args(["DEBIAN_FRONTEND=noninteractive", "apt-get", subcommand, "--quiet=2"]);
        apt
    };
    let refresh = || run(&mut apt_get("update"), "Is the package archive reachable?");
    REFRESHED.get_or_init(refresh).clone()?;
    let mut apt = apt_get("install");
    apt.args(["--yes", "--no-install-recommends"]).args(packages);
    let advice = format!("Install {description} another way.");
    with_progress(&format!("Installing {names}"), || run(&mut apt, &advice))
}
