//! The development server, which rebuilds the page when its sources change.

use crate::build::{self, OptimisationScope};
use crate::run::{command, stdout_of};
use crate::{TaskResult, paths};
use std::fs;
use std::net::{Ipv4Addr, TcpListener};
use std::process::{Command, Stdio};

/// Number of ports to try before giving up.
const MAX_PORT_ATTEMPTS: u16 = 100;

/// The folder under `target` that holds one site per port. It cannot be `dist`, which a concurrent build or test would change. It also cannot be a
/// Cargo profile's folder, because Trunk empties a site after every build.
const SITE_FOLDER: &str = "served-site";

/// Serves the page until it is interrupted. `web/serve.mjs` handles the changes that need no WebAssembly build.
pub(crate) fn serve(port: u16, optimised: OptimisationScope) -> TaskResult {
    let port = find_free_port(port)?;
    let address = format!("http://127.0.0.1:{port}/");
    let sites = paths::target().join(SITE_FOLDER);
    fs::create_dir_all(&sites)
        .map_err(|cause| format!("cannot create {}: {cause}", sites.display()))?;
    let site = sites.join(port.to_string());
    let mut trunk = build::trunk_command("serve", optimised, &site)?;
    // Remove any previous site, because it would trigger the generator before the page is built.
    let _ = fs::remove_dir_all(&site);
    let css_listing = stdout_of(&mut command("git", ["ls-files", "*.css"])).unwrap_or_default();
    let stylesheets = css_listing.lines().filter(|sheet| paths::root().join(sheet).is_file());
    let mut node = optimised.command("node")?;
    node.arg("web/serve.mjs");
    node.arg(&site).arg(&address).args(stylesheets.clone()).stdin(Stdio::piped());
    node.envs((optimised == OptimisationScope::Everything).then_some(("TRUNK_PROFILE", "release")));
    let watcher = node
        .spawn()
        .map_err(|cause| format!("expected Node 26 or newer, but it does not start: {cause}"))?;
    // Trunk keeps the watcher's stdin open, so the watcher exits when Trunk does.
    trunk.stdin(watcher.stdin.map_or_else(Stdio::null, Stdio::from));
    trunk.args(stylesheets.flat_map(|sheet| ["--ignore", sheet]));
    trunk.args(["--address", "127.0.0.1", "--port", &port.to_string()]);
    println!("Building the page, then serving it at {address} (Ctrl-C ends it).");
    println!("It is rebuilt as you save; reload to see the changes.");
    exec_server(trunk.env("NETSPLIT_SERVING", "1"))
}

/// Replaces this process with the server, so that signals reach the server directly.
#[cfg(unix)]
fn exec_server(server: &mut Command) -> TaskResult {
    use std::os::unix::process::CommandExt;
    let cause = server.exec();
    Err(format!("Trunk does not start ({cause}): run `cargo xtask setup`"))
}

#[cfg(not(unix))]
fn exec_server(server: &mut Command) -> TaskResult {
    crate::run::run(server, "See the message above.")
}

/// Returns the first free port at or above `start_port`.
fn find_free_port(start_port: u16) -> TaskResult<u16> {
    (start_port..=start_port.saturating_add(MAX_PORT_ATTEMPTS))
        .find(|port| TcpListener::bind((Ipv4Addr::LOCALHOST, *port)).is_ok())
        .ok_or_else(|| {
            format!("every port from {start_port} on is taken: name another with --port")
        })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_site_does_not_replace_the_output_of_a_cargo_profile() {
        let manifest = include_str!("../../Cargo.toml").lines();
        let profiles: Vec<_> =
            manifest.filter_map(|line| line.strip_prefix("[profile.")?.strip_suffix(']')).collect();
        assert!(profiles.contains(&"serve"), "{profiles:?}");
        assert!(!profiles.contains(&SITE_FOLDER));
    }

    #[test]
    fn a_port_in_use_is_skipped() {
        let listener = TcpListener::bind((Ipv4Addr::LOCALHOST, 0)).expect("some port is free");
        let port = listener.local_addr().expect("it is bound").port();
        assert_ne!(find_free_port(port), Ok(port));
    }
}
