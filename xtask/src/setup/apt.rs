//! Packages of Debian and its derivatives.

use super::{has, root};
use crate::Outcome;
use crate::run::run;
use std::sync::OnceLock;

/// Installs packages. `what` names them in an error message.
pub(crate) fn install(packages: &[&str], what: &str) -> Outcome {
    // A fresh machine has no package lists.
    static REFRESHED: OnceLock<Outcome> = OnceLock::new();
    let names = packages.join(" ");
    if !has("apt-get") {
        return Err(format!(
            "{what} is missing: install it, then run this command again"
        ));
    }
    let commands = [
        "apt-get update".to_owned(),
        format!("apt-get install {names}"),
    ];
    let root = root::obtain(&format!("{what} is missing"), &commands)?;
    let apt_get = |verb: &str| {
        let mut apt = root.command("env");
        apt.args([
            "DEBIAN_FRONTEND=noninteractive",
            "apt-get",
            verb,
            "--quiet=2",
        ]);
        apt
    };
    let refresh = || run(&mut apt_get("update"), "Is the package archive reachable?");
    REFRESHED.get_or_init(refresh).clone()?;
    println!("installing {names}, under a minute, once");
    let mut apt = apt_get("install");
    apt.args(["--yes", "--no-install-recommends"])
        .args(packages);
    run(&mut apt, &format!("Install {what} another way."))
}
