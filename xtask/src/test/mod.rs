//! Runs the tests in stages.

mod native;

pub(crate) use native::WITH_SLOW_TESTS;

use crate::build::{self, OptimisationScope};
use crate::run::{check_all, command, run_step};
use crate::setup::{self, Browser, FLAGS};
use crate::toolchain::{self, WASM_TARGET};
use crate::{TaskResult, fuzz, lint, package, paths, python, size};
use clap::{Args, ValueEnum};
use serde_json::json;
use std::ffi::OsString;
use std::path::PathBuf;
use std::process::Command;
use std::sync::OnceLock;
use std::{env, fs, thread};

/// The options of `cargo xtask test`.
#[derive(Args)]
pub(crate) struct Options {
    /// The stages to run. The default is `native python journeys`, or all stages with `--full`.
    stages: Vec<Stage>,
    /// Runs only the end-to-end tests whose name contains this.
    #[arg(long)]
    only: Option<String>,
    /// The browser of the end-to-end tests.
    #[arg(long, default_value = "chromium")]
    browser: BrowserKind,
    /// Disables sampling: tests every lab and validation row, with 100 seeds and 100,000 histories. Running all stages takes hours.
    #[arg(long)]
    full: bool,
}

/// A stage of the tests.
#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
enum Stage {
    /// The checks of `cargo xtask lint`. The site builds meanwhile.
    Lint,
    /// The Rust tests that run without a browser, slow ones included.
    Native,
    /// The part of `native` that a plain `cargo test` leaves out.
    Slow,
    /// The Python package, with the extension module of the native tests' build.
    Python,
    /// Open, drag, share and embed in a browser, on the site that `serve` builds.
    Journeys,
    /// The part of `e2e` that `.ci/run` has time for: the tests of saved designs, and the first test of each other suite.
    Smoke,
    /// The other end-to-end tests, on that site.
    E2e,
    /// The page's `wasm-bindgen-test` tests.
    Page,
    /// All end-to-end tests on the release site in `dist/`, with its size budget and digests.
    Release,
    /// The tests that count steps, built with counters.
    Growth,
    /// The suites of the core, compiled for WebAssembly.
    Wasm,
    /// The stage `release` in Firefox.
    Firefox,
    /// Open, drag, share, embed and digests on the release site in Safari's engine. Needs Linux.
    Webkit,
    /// Ten minutes of fuzzing.
    Fuzz,
    /// The crates and the Python wheel, packaged and installed.
    Package,
}

/// The browser of the end-to-end tests.
#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
enum BrowserKind {
    /// Chromium or Chrome.
    Chromium,
    /// Firefox without changes.
    Firefox,
}

/// The timeout for one browser test binary, in seconds. It allows for hundreds of simulations on a slow machine.
const BROWSER_TEST_TIMEOUT: &str = "1800";

/// Timeout of the browser's driver, in seconds.
const DRIVER_TIMEOUT: &str = "60";

/// Time for each fuzz target in the full tests.
const FUZZ_SECONDS: u64 = 600;

/// The environment variables that `--full` sets.
const FULL_TEST_ENV: [(&str, &str); 3] =
    [("NETSPLIT_SEEDS", "100"), ("NETSPLIT_HISTORIES", "100000"), ("NETSPLIT_FULL", "1")];

/// Runs the stages in order. A failure does not stop the later ones.
pub(crate) fn test(options: &Options) -> TaskResult {
    let run = TestRun { options, serve_build: OnceLock::new(), release_build: OnceLock::new() };
    let stages = options.stages();
    let needs_site =
        [Stage::Journeys, Stage::Smoke, Stage::E2e].iter().any(|it| stages.contains(it));
    // Set-up may prompt for `sudo`, so it runs before the long builds.
    if needs_site {
        setup::for_page()?;
        setup::for_end_to_end()?;
        if stages.contains(&Stage::Page) {
            setup::for_browser_tests()?;
        }
    }
    let outcome = thread::scope(|scope| {
        // Build the site in parallel with the stages, because each build is a chain of large crates that leaves a CPU core idle.
        if needs_site {
            scope.spawn(|| run.build_site_once(OptimisationScope::Engine));
        }
        run.run_timed_stages(&stages)
    });
    if !options.full {
        println!("Tests over labs, seeds and histories took samples; `--full` takes all.");
    }
    outcome
}

impl Options {
    fn builds_native_tests(&self) -> bool {
        self.stages().iter().any(|stage| matches!(stage, Stage::Native | Stage::Slow))
    }

    fn stages(&self) -> Vec<Stage> {
        match (self.stages.is_empty(), self.full) {
            (false, _) => self.stages.clone(),
            (true, false) => vec![Stage::Native, Stage::Python, Stage::Journeys],
            // Skip `slow` and `smoke`, because other stages include their tests.
            (true, true) => Stage::value_variants()
                .iter()
                .copied()
                .filter(|stage| !matches!(stage, Stage::Slow | Stage::Smoke))
                .filter(|stage| *stage != Stage::Webkit || cfg!(target_os = "linux"))
                .collect(),
        }
    }
}

/// The state of one `cargo xtask test` invocation, which builds each site at most once.
struct TestRun<'a> {
    options: &'a Options,
    serve_build: OnceLock<TaskResult>,
    release_build: OnceLock<TaskResult>,
}

impl TestRun<'_> {
    /// Prints each stage's time when it ends, in case the run is stopped later, and all times at the end.
    #[expect(clippy::disallowed_types, reason = "a stage takes real time")]
    fn run_timed_stages(&self, stages: &[Stage]) -> TaskResult {
        let mut lines = Vec::new();
        let outcome = check_all(stages.iter().map(|stage| {
            let start = std::time::Instant::now();
            let outcome = self.run_stage(*stage);
            let line =
                format!("== {} s for stage {stage:?}", start.elapsed().as_secs()).to_lowercase();
            println!("{line}");
            lines.push(line);
            outcome
        }));
        println!("{}", lines.join("\n"));
        outcome
    }

    fn run_stage(&self, stage: Stage) -> TaskResult {
        let browser = self.options.browser;
        match stage {
            Stage::Lint => lint::lint(),
            Stage::Native => native::run_all(self.options.full),
            Stage::Slow => native::run_non_default_tests(self.options.full),
            Stage::Python => python::test(),
            Stage::Journeys => self.test_end_to_end(OptimisationScope::Engine, "journeys", browser),
            Stage::Smoke => self.test_end_to_end(OptimisationScope::Engine, "smoke", browser),
            // In a full run, `release` covers every end-to-end test except the test of `serve`.
            Stage::E2e if self.options.stages.is_empty() => {
                self.test_end_to_end(OptimisationScope::Engine, "serve", browser)
            }
            Stage::E2e => self.test_end_to_end(OptimisationScope::Engine, "rest", browser),
            Stage::Page => test_page(),
            Stage::Release => self.test_end_to_end(OptimisationScope::Everything, "all", browser),
            Stage::Growth => test_growth(),
            Stage::Wasm => test_wasm(),
            Stage::Firefox => {
                self.test_end_to_end(OptimisationScope::Everything, "all", BrowserKind::Firefox)
            }
            Stage::Webkit => self.test_webkit(),
            Stage::Fuzz => fuzz::fuzz(None, FUZZ_SECONDS),
            Stage::Package => package::test_packaging(),
        }
    }

    fn test_webkit(&self) -> TaskResult {
        setup::for_webkit()?;
        let mut node = command("node", ["--test-reporter=spec"]);
        node.args(self.options.only.iter().map(|name| format!("--test-name-pattern={name}")))
            .arg("tests/e2e/webkit/tests.mjs")
            .envs(full_test_env(self.options.full))
            .env("NETSPLIT_DIST", self.build_site_once(OptimisationScope::Everything)?);
        run_step(&mut node, "Run one test with `--only <name>`.")
    }

    fn build_site_once(&self, optimised: OptimisationScope) -> TaskResult<PathBuf> {
        let (build_result, folder) = if optimised == OptimisationScope::Everything {
            (&self.release_build, paths::dist())
        } else {
            (&self.serve_build, paths::target().join("tested-site"))
        };
        let reuses_tests = self.options.builds_native_tests();
        build_result.get_or_init(|| build::build_site(optimised, &folder, reuses_tests)).clone()?;
        Ok(folder)
    }

    /// Returns the search path for the suites that need the site generators or the CLI.
    fn posts_search_path(&self) -> TaskResult<OsString> {
        let mut folders = setup::for_generators(self.options.full)?;
        // Selecting a test target lets Cargo reuse the native test build. Without that build, an unoptimised build is quickest.
        let (folder, selection) = if self.options.builds_native_tests() {
            ("debug", ["--workspace", "--test=suites"])
        } else {
            ("draft", ["--package=netsplit", "--profile=draft"])
        };
        let mut cargo = command("cargo", ["build", "--bin=netsplit"]);
        run_step(cargo.args(selection), "Fix what is reported above.")?;
        folders.push(paths::target().join(folder));
        env::join_paths(folders).map_err(|cause| format!("cannot build a search path: {cause}"))
    }

    fn test_end_to_end(
        &self,
        optimised: OptimisationScope,
        tier: &str,
        browser: BrowserKind,
    ) -> TaskResult {
        let (variable, program) = match browser {
            BrowserKind::Chromium => ("CHROME", setup::for_end_to_end()?),
            BrowserKind::Firefox => ("FIREFOX", setup::for_firefox()?),
        };
        let site = self.build_site_once(optimised)?;
        let mut node = command("node", ["tests/e2e/run.mjs"]);
        if optimised == OptimisationScope::Everything {
            size::check_first_paint_budget(&site)?;
            node.env("NETSPLIT_RELEASE", "1");
        }
        let name_filter = self.options.only.as_ref();
        if name_filter.map_or(matches!(tier, "smoke" | "rest" | "all"), |name| {
            ["posts", "weak"].iter().any(|suite| name.starts_with(suite))
        }) {
            node.env("NETSPLIT_PROGRAMS", self.posts_search_path()?);
        }
        // The test of `serve` runs the site generator.
        node.envs(self.options.builds_native_tests().then_some(("NETSPLIT_BESIDE_TESTS", "1")));
        node.args(&self.options.only)
            .envs(full_test_env(self.options.full))
            .env_remove("FIREFOX")
            .env(variable, program)
            .env("NETSPLIT_TIER", tier)
            .env("NETSPLIT_TRUNK", setup::for_trunk()?)
            .env("NETSPLIT_DIST", site);
        run_step(
            &mut node,
            "Pictures of the failing tests are in tests/e2e/results; run one with `--only <name>`.",
        )
    }
}

fn full_test_env(full: bool) -> impl Iterator<Item = (&'static str, &'static str)> {
    FULL_TEST_ENV.into_iter().filter(move |_| full)
}

/// Runs the web page's browser tests. They use the same profile and features as `serve`, so only the tests need compiling.
fn test_page() -> TaskResult {
    let mut cargo = browser_cargo_command("test")?;
    cargo.args(["--profile=serve", "--package=netsplit-web", "--test=browser"]);
    run_step(&mut cargo, "The tests are in web/tests/browser.rs.")
}

/// Builds the core with coverage counters in a separate target folder, and runs the tests that compare execution counts.
fn test_growth() -> TaskResult {
    let folder = paths::target().join("counted");
    let mut tests = command("cargo", ["test", "--package", "netsplit-growth"]);
    // The counters are placed before optimisation, so an unoptimised build gives the same counts.
    tests.args(["--profile", "draft", "with", "--", "--ignored"]);
    tests
        .env("RUSTFLAGS", "-C instrument-coverage")
        // Programs that run during the build are instrumented too, so send their unused profiles to the target folder.
        .env("LLVM_PROFILE_FILE", folder.join("build.profraw"))
        .env("CARGO_TARGET_DIR", &folder);
    run_step(
        &mut tests,
        "Something looks at more than it has to: add `--nocapture` to see all counts.",
    )
}

/// Runs the core's suites as WebAssembly. This recompiles the core, so by default only `--full` runs it; the end-to-end tests also check digests and
/// links in the browser.
fn test_wasm() -> TaskResult {
    let mut cargo = browser_cargo_command("test")?;
    cargo.args(["--no-fail-fast", "--lib", "--bins", "--tests"]);
    cargo.args(["--package=netsplit-tests", "--", "--include-ignored"]);
    run_step(
        &mut cargo,
        "What holds natively must hold in the browser: compare with `cargo xtask test native`.",
    )
}

/// Returns a Cargo command that runs tests or benchmarks in a browser.
pub(crate) fn browser_cargo_command(subcommand: &str) -> TaskResult<Command> {
    let browser = setup::for_browser_tests()?;
    let mut cargo = toolchain::page_command("cargo")?;
    cargo.args([subcommand, "--target", WASM_TARGET]);
    cargo.env("CARGO_TARGET_WASM32_UNKNOWN_UNKNOWN_RUNNER", "wasm-bindgen-test-runner");
    cargo.env("WASM_BINDGEN_USE_BROWSER", "1");
    cargo.env("CHROMEDRIVER", &browser.driver);
    cargo.env("WASM_BINDGEN_TEST_WEBDRIVER_JSON", write_capabilities(&browser)?);
    cargo.env("WASM_BINDGEN_TEST_TIMEOUT", BROWSER_TEST_TIMEOUT);
    cargo.env("WASM_BINDGEN_TEST_DRIVER_TIMEOUT", DRIVER_TIMEOUT);
    Ok(cargo)
}

/// Writes the file that tells the runner which browser to start, and how.
fn write_capabilities(browser: &Browser) -> TaskResult<PathBuf> {
    let file = paths::target().join("webdriver.json");
    let options = json!({ "goog:chromeOptions": { "binary": browser.program, "args": FLAGS } });
    fs::create_dir_all(paths::target())
        .and_then(|()| fs::write(&file, options.to_string()))
        .map_err(|cause| format!("{} cannot be written: {cause}", file.display()))?;
    Ok(file)
}
