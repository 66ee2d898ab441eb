//! Browser of the tests, and its driver.

use super::apt;
use crate::{Outcome, paths};
use std::env;
use std::path::PathBuf;

/// A Chromium and the driver of the same version.
pub(crate) struct Browser {
    /// Executable of the browser.
    pub(crate) program: PathBuf,
    /// Executable of the driver.
    pub(crate) driver: PathBuf,
}

/// Flags of the browser in tests: no sandbox, for containers run as root, and no traffic of its own.
pub(crate) const FLAGS: [&str; 7] = [
    "--headless=new",
    "--no-sandbox",
    "--disable-background-networking",
    "--disable-component-update",
    "--disable-sync",
    "--no-first-run",
    "--disable-quic",
];

const PROGRAMS: [&str; 4] = [
    "chromium",
    "google-chrome",
    "google-chrome-stable",
    "chromium-browser",
];

const INSTALLED: [&str; 3] = [
    "Applications/Google Chrome.app/Contents/MacOS/Google Chrome",
    "Applications/Chromium.app/Contents/MacOS/Chromium",
    "Google/Chrome/Application/chrome.exe",
];

/// Finds the browser and its driver, and installs them if they are missing.
pub(crate) fn install() -> Outcome<Browser> {
    if let Some(browser) = present() {
        return Ok(browser);
    }
    apt::install(&["chromium", "chromium-driver"], "Chromium with its driver")?;
    present().ok_or_else(|| {
        "Chromium was installed and cannot be found: set CHROME and CHROMEDRIVER".into()
    })
}

/// The browser for end-to-end tests: any Chrome, without a driver. Debian's headless shell is preferred, because it needs a quarter less CPU time.
pub(crate) fn install_lightest() -> Outcome<PathBuf> {
    const SHELL: &str = "chromium-headless-shell";
    let installed = || {
        apt::install(&[SHELL], "Chrome or Chromium (or set CHROME to its path)")?;
        paths::on_path(SHELL).ok_or_else(|| format!("{SHELL} is not on PATH: set CHROME"))
    };
    let found = path_from_env("CHROME").or_else(|| paths::on_path(SHELL));
    found.or_else(chrome).map_or_else(installed, Ok)
}

/// Chrome or Chromium: on the search path, or in the folders that installers use on macOS and Windows.
fn chrome() -> Option<PathBuf> {
    let variables = ["HOME", "PROGRAMFILES", "PROGRAMFILES(X86)", "LOCALAPPDATA"];
    let roots = variables
        .into_iter()
        .filter_map(env::var_os)
        .map(PathBuf::from);
    let mut files = roots
        .chain(["/".into()])
        .flat_map(|root| INSTALLED.map(|file| root.join(file)));
    let on_path = PROGRAMS.into_iter().find_map(paths::on_path);
    on_path.or_else(|| files.find(|file| file.is_file()))
}

/// Finds Firefox, and installs it if it is missing.
pub(crate) fn install_firefox() -> Outcome<PathBuf> {
    if let Some(program) = firefox() {
        return Ok(program);
    }
    apt::install(&["firefox-esr"], "Firefox")?;
    firefox().ok_or_else(|| "Firefox was installed and cannot be found: set FIREFOX".into())
}

/// Installs the driver of `WebKitGTK`, and the display and the message bus that its browser needs.
pub(crate) fn install_webkit() -> Outcome {
    let programs = ["WebKitWebDriver", "xvfb-run", "xauth", "dbus-run-session"];
    if programs.into_iter().all(super::has) {
        return Ok(());
    }
    apt::install(
        &["webkit2gtk-driver", "xvfb", "xauth", "dbus"],
        "WebKitGTK's driver, Xvfb or D-Bus",
    )
}

fn firefox() -> Option<PathBuf> {
    let known = ["firefox", "firefox-esr"];
    path_from_env("FIREFOX").or_else(|| known.into_iter().find_map(paths::on_path))
}

fn present() -> Option<Browser> {
    let program = path_from_env("CHROME").or_else(chrome)?;
    let driver = path_from_env("CHROMEDRIVER")
        .or_else(hosted_driver)
        .or_else(|| paths::on_path("chromedriver"))?;
    Some(Browser { program, driver })
}

fn path_from_env(variable: &str) -> Option<PathBuf> {
    env::var_os(variable)
        .map(PathBuf::from)
        .filter(|file| file.is_file())
}

/// GitHub's runners name the folder of the driver that fits their Chrome.
fn hosted_driver() -> Option<PathBuf> {
    let folder = env::var_os("CHROMEWEBDRIVER")?;
    Some(PathBuf::from(folder).join(format!("chromedriver{}", env::consts::EXE_SUFFIX)))
        .filter(|file| file.is_file())
}
