//! The development server, which rebuilds the page when its sources change.

use crate::build::{self, Optimised};
use crate::run::{command, stdout_of};
use crate::{Outcome, paths};
use std::fs;
use std::net::{Ipv4Addr, TcpListener};
use std::process::{Command, Stdio};

/// Number of ports to try before giving up.
const MAX_PORT_ATTEMPTS: u16 = 100;

/// The folder under `target` that has a site for each port. It is not `dist`, which a concurrent build or test would change. Trunk empties
/// a site after every build, so this must not be the folder of a Cargo profile either.
const SITE_FOLDER: &str = "served-site";

/// Serves the page until it is interrupted. `web/serve.mjs` handles the changes that need no WebAssembly build.
pub(crate) fn serve(port: u16, optimised: Optimised) -> Outcome {
    let port = free_port(port)?;
    let address = format!("http://127.0.0.1:{port}/");
    let sites = paths::target().join(SITE_FOLDER);
    fs::create_dir_all(&sites)
        .map_err(|cause| format!("cannot create {}: {cause}", sites.display()))?;
    let site = sites.join(port.to_string());
    let mut trunk = build::trunk("serve", optimised, &site)?;
    // An earlier site would start the generator before the page is built. There may be none.
    let _ = fs::remove_dir_all(&site);
    let sheets = stdout_of(&mut command("git", ["ls-files", "*.css"])).unwrap_or_default();
    let sheets = sheets
        .lines()
        .filter(|sheet| paths::root().join(sheet).is_file());
    let mut node = optimised.command("node")?;
    node.arg("web/serve.mjs");
    node.arg(&site)
        .arg(&address)
        .args(sheets.clone())
        .stdin(Stdio::piped());
    node.envs((optimised == Optimised::Everything).then_some(("TRUNK_PROFILE", "release")));
    let watcher = node
        .spawn()
        .map_err(|cause| format!("expected Node 20 or newer, but it does not start: {cause}"))?;
    // Trunk holds the watcher's input open, so the watcher ends with it.
    trunk.stdin(watcher.stdin.map_or_else(Stdio::null, Stdio::from));
    trunk.args(sheets.flat_map(|sheet| ["--ignore", sheet]));
    trunk.args(["--address", "127.0.0.1", "--port", &port.to_string()]);
    println!("Building the page, then serving it at {address} (Ctrl-C ends it).");
    println!("It is rebuilt as you save; reload to see the changes.");
    exec_server(trunk.env("NETSPLIT_SERVING", "1"))
}

/// Replaces this process by the server, so that ending one ends the other.
#[cfg(unix)]
fn exec_server(server: &mut Command) -> Outcome {
    use std::os::unix::process::CommandExt;
    let cause = server.exec();
    Err(format!(
        "Trunk does not start ({cause}): run `cargo xtask setup`"
    ))
}

#[cfg(not(unix))]
fn exec_server(server: &mut Command) -> Outcome {
    crate::run::run(server, "See the message above.")
}

/// The first free port from this one on.
fn free_port(first: u16) -> Outcome<u16> {
    (first..=first.saturating_add(MAX_PORT_ATTEMPTS))
        .find(|port| TcpListener::bind((Ipv4Addr::LOCALHOST, *port)).is_ok())
        .ok_or_else(|| format!("every port from {first} on is taken: name another with --port"))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_site_does_not_replace_the_output_of_a_cargo_profile() {
        let manifest = include_str!("../../Cargo.toml").lines();
        let profiles: Vec<_> = manifest
            .filter_map(|line| line.strip_prefix("[profile.")?.strip_suffix(']'))
            .collect();
        assert!(profiles.contains(&"serve"), "{profiles:?}");
        assert!(!profiles.contains(&SITE_FOLDER));
    }

    #[test]
    fn a_port_in_use_is_skipped() {
        let taken = TcpListener::bind((Ipv4Addr::LOCALHOST, 0)).expect("some port is free");
        let port = taken.local_addr().expect("it is bound").port();
        assert_ne!(free_port(port), Ok(port));
    }
}
