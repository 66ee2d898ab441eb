//! Finds or installs the test browsers and their drivers.

use super::apt;
use crate::{TaskResult, paths};
use std::env;
use std::path::PathBuf;

/// A Chromium and the driver of the same version.
pub(crate) struct Browser {
    /// Executable of the browser.
    pub(crate) program: PathBuf,
    /// Executable of the driver.
    pub(crate) driver: PathBuf,
}

/// Browser flags for tests. They disable background network traffic, and disable the sandbox because containers run as root.
pub(crate) const FLAGS: [&str; 7] = [
    "--headless=new",
    "--no-sandbox",
    "--disable-background-networking",
    "--disable-component-update",
    "--disable-sync",
    "--no-first-run",
    "--disable-quic",
];

const CHROME_NAMES: [&str; 4] =
    ["chromium", "google-chrome", "google-chrome-stable", "chromium-browser"];

const CHROME_INSTALL_PATHS: [&str; 3] = [
    "Applications/Google Chrome.app/Contents/MacOS/Google Chrome",
    "Applications/Chromium.app/Contents/MacOS/Chromium",
    "Google/Chrome/Application/chrome.exe",
];

/// Finds the browser and its driver, and installs them if they are missing.
pub(crate) fn install() -> TaskResult<Browser> {
    if let Some(browser) = find_browser() {
        return Ok(browser);
    }
    apt::install(&["chromium", "chromium-driver"], "Chromium with its driver")?;
    find_browser().ok_or_else(|| {
        "Chromium was installed and cannot be found: set CHROME and CHROMEDRIVER".into()
    })
}

/// The browser for end-to-end tests: any Chrome, without a driver. Debian's headless shell is preferred, because it needs a quarter less CPU time.
pub(crate) fn install_without_driver() -> TaskResult<PathBuf> {
    const SHELL: &str = "chromium-headless-shell";
    let install_shell = || {
        apt::install(&[SHELL], "Chrome or Chromium (or set CHROME to its path)")?;
        paths::find_on_path(SHELL).ok_or_else(|| format!("{SHELL} is not on PATH: set CHROME"))
    };
    let existing_path = path_from_env("CHROME").or_else(|| paths::find_on_path(SHELL));
    existing_path.or_else(find_chrome).map_or_else(install_shell, Ok)
}

/// Chrome or Chromium: on the search path, or in the folders that installers use on macOS and Windows.
fn find_chrome() -> Option<PathBuf> {
    let variables = ["HOME", "PROGRAMFILES", "PROGRAMFILES(X86)", "LOCALAPPDATA"];
    let roots = variables.into_iter().filter_map(env::var_os).map(PathBuf::from);
    let mut files =
        roots.chain(["/".into()]).flat_map(|root| CHROME_INSTALL_PATHS.map(|file| root.join(file)));
    let on_path = CHROME_NAMES.into_iter().find_map(paths::find_on_path);
    on_path.or_else(|| files.find(|file| file.is_file()))
}

/// Finds Firefox, and installs it if it is missing.
pub(crate) fn install_firefox() -> TaskResult<PathBuf> {
    if let Some(program) = find_firefox() {
        return Ok(program);
    }
    apt::install(&["firefox-esr"], "Firefox")?;
    find_firefox().ok_or_else(|| "Firefox was installed and cannot be found: set FIREFOX".into())
}

/// Installs the driver of `WebKitGTK`, and the display and the message bus that its browser needs.
pub(crate) fn install_webkit() -> TaskResult {
    let programs = ["WebKitWebDriver", "xvfb-run", "xauth", "dbus-run-session"];
    if programs.into_iter().all(super::is_on_path) {
        return Ok(());
    }
    apt::install(
        &["webkit2gtk-driver", "xvfb", "xauth", "dbus"],
        "WebKitGTK's driver, Xvfb or D-Bus",
    )
}

fn find_firefox() -> Option<PathBuf> {
    let program_names = ["firefox", "firefox-esr"];
    path_from_env("FIREFOX").or_else(|| program_names.into_iter().find_map(paths::find_on_path))
}

fn find_browser() -> Option<Browser> {
    let program = path_from_env("CHROME").or_else(find_chrome)?;
    let driver = path_from_env("CHROMEDRIVER")
        .or_else(github_runner_driver)
        .or_else(|| paths::find_on_path("chromedriver"))?;
    Some(Browser { program, driver })
}

fn path_from_env(variable: &str) -> Option<PathBuf> {
    env::var_os(variable).map(PathBuf::from).filter(|file| file.is_file())
}

/// Finds the driver on GitHub-hosted runners, which set `CHROMEWEBDRIVER` to the folder of the driver that matches their Chrome.
fn github_runner_driver() -> Option<PathBuf> {
    let folder = env::var_os("CHROMEWEBDRIVER")?;
    Some(PathBuf::from(folder).join(format!("chromedriver{}", env::consts::EXE_SUFFIX)))
        .filter(|file| file.is_file())
}
