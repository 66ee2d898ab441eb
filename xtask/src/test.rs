//! The tests: native, counting steps, compiled for the browser, and end to end.

use crate::run::{check_all, command, printed, step};
use crate::setup::{self, Browser, FLAGS};
use crate::toolchain::{self, WASM};
use crate::{Outcome, build, fuzz, package, places, python, size};
use clap::ValueEnum;
use serde_json::json;
use std::fs;
use std::path::PathBuf;
use std::process::Command;
use std::thread;

/// A part of the tests.
#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub(crate) enum Part {
    /// Everything that runs without a browser.
    Native,
    /// The Python package, with the extension module of the native tests' build.
    Python,
    /// The tests that count steps, built with counters.
    Growth,
    /// The tests compiled for WebAssembly, in a headless browser.
    Wasm,
    /// The finished site, used as a person would.
    E2e,
}

/// The browser of the end-to-end tests.
#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub(crate) enum In {
    /// Chromium or Chrome.
    Chromium,
    /// Firefox without changes.
    Firefox,
}

/// Packages with tests for the browser.
const IN_BROWSER: [&str; 2] = ["netsplit-tests", "netsplit-web"];

/// Timeout of one binary of browser tests, in seconds: hundreds of simulations run in it, on slow machines too.
const BROWSER_TESTS: &str = "1800";

/// Timeout of the browser's driver, in seconds.
const DRIVER: &str = "60";

/// Time for each fuzz target in the full tests.
const FUZZ_SECONDS: u64 = 600;

/// The environment of the full tests.
const CAMPAIGNS: [(&str, &str); 3] = [
    ("NETSPLIT_SEEDS", "100"),
    ("NETSPLIT_HISTORIES", "100000"),
    ("NETSPLIT_FULL", "1"),
];

/// Runs one part, or all but [`Part::Growth`] and [`Part::Wasm`], which each compile the core again. `only` selects end-to-end tests, which run in `browser`.
pub(crate) fn test(part: Option<Part>, only: Option<&str>, browser: In) -> Outcome {
    match part {
        None => all_parts(&[], only, browser),
        Some(Part::Native) => native(&[]),
        Some(Part::Python) => python::test(),
        Some(Part::Growth) => growth(),
        Some(Part::Wasm) => wasm(),
        Some(Part::E2e) => build::build().and_then(|()| end_to_end(&[], only, browser)),
    }
}

/// Runs every part with the long campaigns, then the growth and WebAssembly tests, the end-to-end tests in Firefox, the fuzz targets and the packages.
/// It takes hours, so a failure does not stop the later stages.
pub(crate) fn full() -> Outcome {
    check_all(&[
        || all_parts(&CAMPAIGNS, None, In::Chromium),
        growth,
        wasm,
        || end_to_end(&CAMPAIGNS, None, In::Firefox),
        || fuzz::fuzz(None, FUZZ_SECONDS),
        package::package,
    ])
}

/// The site is built beside the native tests: linking it and `wasm-opt` each use one core for minutes.
fn all_parts(environment: &[(&str, &str)], only: Option<&str>, browser: In) -> Outcome {
    setup::for_page()?;
    thread::scope(|scope| {
        let site =
            scope.spawn(|| build::beside_tests(build::Optimised::Everything, &places::dist()));
        let tests = native(environment).and_then(|()| python::test());
        let site = site.join().map_err(|_| "the site build panicked")?;
        tests.and(site)
    })?;
    end_to_end(environment, only, browser)
}

fn native(environment: &[(&str, &str)]) -> Outcome {
    let advice =
        "A failing test prints its seed or its input: run it alone with `cargo test <name>`.";
    let mut tests = native_runner();
    // The logic of the page is tested natively too: only code that uses the browser needs one.
    tests.envs(environment.iter().copied());
    step(tests.args(["--workspace", "--no-fail-fast"]), advice)?;
    with_shared_data(advice)?;
    let mut examples = command("cargo", ["test", "--workspace", "--doc"]);
    step(
        &mut examples,
        "An example in the documentation no longer holds.",
    )
}

fn has_nextest() -> bool {
    printed(&mut command("cargo", ["nextest", "--version"])).is_some()
}

fn native_runner() -> Command {
    if has_nextest() {
        command("cargo", ["nextest", "run"])
    } else {
        command("cargo", ["test", "--lib", "--bins", "--tests"])
    }
}

/// Runs the tests that need third-party data, if it is there. They are ignored otherwise, so they show as skipped.
fn with_shared_data(advice: &str) -> Outcome {
    let folder = places::shared_data();
    if !folder.is_dir() {
        println!(
            "\nskipped: the `shared_data` tests, because {} does not exist",
            folder.display()
        );
        return Ok(());
    }
    let mut tests = native_runner();
    tests.args([
        "--workspace",
        "--no-fail-fast",
        "shared_data",
        "--",
        "--ignored",
    ]);
    step(&mut tests, advice)
}

/// Builds the core with a counter in every branch, in a folder of its own, and runs the tests that compare counts.
fn growth() -> Outcome {
    let folder = places::target().join("counted");
    let mut tests = command("cargo", ["test", "--package", "netsplit-growth"]);
    // The counters are placed before optimisation, so an unoptimised build gives the same counts.
    tests.args(["--profile", "draft", "with", "--", "--ignored"]);
    tests
        .env("RUSTFLAGS", "-C instrument-coverage")
        // Programs that run during the build have counters too, which are of no use.
        .env("LLVM_PROFILE_FILE", folder.join("build.profraw"))
        .env("CARGO_TARGET_DIR", &folder);
    step(
        &mut tests,
        "Something looks at more than it has to: add `--nocapture` to see all counts.",
    )
}

/// Compiles the core once more, so only `--full` includes it. The end-to-end tests compare digests and open links in the browser too.
fn wasm() -> Outcome {
    let mut cargo = in_browser("test")?;
    // Few suites run in the browser, so optimising the largest crate fully would take longer than it saves.
    cargo.args(["--config", "profile.dev.package.netsplit-model.opt-level=1"]);
    cargo.args(["--no-fail-fast", "--lib", "--bins", "--tests"]);
    cargo.args(
        IN_BROWSER
            .into_iter()
            .flat_map(|package| ["--package", package]),
    );
    step(
        &mut cargo,
        "What holds natively must hold in the browser: compare with `cargo xtask test native`.",
    )
}

/// Cargo, set up to run tests or benchmarks in a browser.
pub(crate) fn in_browser(verb: &str) -> Outcome<Command> {
    let browser = setup::for_browser_tests()?;
    let mut cargo = toolchain::page_command("cargo")?;
    cargo.args([verb, "--target", WASM]);
    cargo.env(
        "CARGO_TARGET_WASM32_UNKNOWN_UNKNOWN_RUNNER",
        "wasm-bindgen-test-runner",
    );
    cargo.env("WASM_BINDGEN_USE_BROWSER", "1");
    cargo.env("CHROMEDRIVER", &browser.driver);
    cargo.env(
        "WASM_BINDGEN_TEST_WEBDRIVER_JSON",
        write_capabilities(&browser)?,
    );
    cargo.env("WASM_BINDGEN_TEST_TIMEOUT", BROWSER_TESTS);
    cargo.env("WASM_BINDGEN_TEST_DRIVER_TIMEOUT", DRIVER);
    Ok(cargo)
}

/// Writes the file that tells the runner which browser to start, and how.
fn write_capabilities(browser: &Browser) -> Outcome<PathBuf> {
    let file = places::target().join("webdriver.json");
    let options = json!({ "goog:chromeOptions": { "binary": browser.program, "args": FLAGS } });
    fs::create_dir_all(places::target())
        .and_then(|()| fs::write(&file, options.to_string()))
        .map_err(|cause| format!("{} cannot be written: {cause}", file.display()))?;
    Ok(file)
}

fn end_to_end(environment: &[(&str, &str)], only: Option<&str>, browser: In) -> Outcome {
    let (variable, program) = match browser {
        In::Chromium => ("CHROME", setup::for_end_to_end()?),
        In::Firefox => ("FIREFOX", setup::for_firefox()?),
    };
    size::within_budget(&places::dist())?;
    let mut node = command("node", ["tests/e2e/run.mjs"]);
    node.args(only)
        .envs(environment.iter().copied())
        .env_remove("FIREFOX")
        .env(variable, program)
        .env("NETSPLIT_DIST", places::dist());
    step(
        &mut node,
        "Pictures of the failing tests are in tests/e2e/results; run one with `cargo xtask test e2e --only <name>`.",
    )
}
