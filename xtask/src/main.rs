//! The project's development tasks, run as `cargo xtask <task>`.

mod audit;
mod bench;
mod build;
mod fidelity;
mod fuzz;
mod licences;
mod lint;
mod mutants;
mod package;
mod paths;
mod python;
mod run;
mod scripts;
mod serve;
mod setup;
mod size;
mod test;
mod tidy;
mod toolchain;

use build::OptimisationScope;
use clap::{Parser, Subcommand};
use std::process::ExitCode;

/// The result of a task. An error message states the problem and its fix.
type TaskResult<T = ()> = Result<T, String>;

/// Runs the development tasks.
#[derive(Parser)]
#[command(name = "cargo xtask", bin_name = "cargo xtask")]
struct Arguments {
    #[command(subcommand)]
    task: Task,
}

#[derive(Subcommand)]
enum Task {
    /// Installs the missing tools.
    Setup,
    /// Builds the page, serves it and rebuilds it as you save.
    Serve {
        /// The first port to try; ports in use are skipped.
        #[arg(long, default_value_t = 8080)]
        port: u16,
        /// Skips optimisation: builds faster, simulates far slower.
        #[arg(long)]
        dev: bool,
        /// Serves the page as it is published: small, but slow to build.
        #[arg(long, conflicts_with = "dev")]
        release: bool,
    },
    /// Builds the release site into `dist/`.
    Build,
    /// Serves a hook of plain `trunk serve` or `trunk build`; `web/hook.mjs` calls it.
    #[command(hide = true)]
    TrunkHook {
        /// The script to run with the pinned tools.
        script: String,
    },
    /// Runs the native, Python and main browser tests; or the named stages; or all stages with `--full`.
    Test(test::Options),
    /// Checks format, lints, documentation and the rules of the code base.
    Lint,
    /// Checks the rules of the code base only.
    Tidy,
    /// Fuzzes links, scenarios, histories, latency files, configurations and traces.
    Fuzz {
        /// The target; without it, all at once.
        target: Option<fuzz::Target>,
        /// Seconds.
        #[arg(long, default_value_t = 60)]
        seconds: u64,
    },
    /// Makes small changes to machines and checkers, and lists those that no test notices. Takes hours.
    Mutants {
        /// Limits it to areas, folders or files, such as `traffic` or `core/machines/src/resilience/budget.rs`.
        wanted: Vec<String>,
        /// A sample: `k/n`, with k from 0, takes every n-th mutant from the k-th on.
        #[arg(long)]
        shard: Option<String>,
        /// Tries the well-known mistakes instead, on the suites over public runs: all of them, or those of the wanted
        /// families or names.
        #[arg(long, conflicts_with = "shard")]
        named: bool,
    },
    /// Looks for dependencies with known vulnerabilities, or with a licence or source that is not accepted.
    Audit,
    /// Regenerates the licence notices of the Rust libraries from the lock file.
    Licences,
    /// Packages the libraries and the CLI, installs the CLI from the packages and from a git URL, and runs a lab with each. Then does the same for the Python wheel.
    Package,
    /// Runs the benchmarks: all of them, or the named parts.
    Bench(bench::Options),
    /// Starts real servers on loopback, and prints predicted beside measured values. Takes ten to fifteen minutes.
    Fidelity(fidelity::Options),
}

fn main() -> ExitCode {
    match run_task(Arguments::parse().task) {
        Ok(()) => ExitCode::SUCCESS,
        Err(message) => {
            eprintln!("error: {message}");
            ExitCode::FAILURE
        }
    }
}

fn run_task(task: Task) -> TaskResult {
    match task {
        Task::Setup => setup::install_all(),
        Task::Serve { port, dev: true, .. } => serve::serve(port, OptimisationScope::Nothing),
        Task::Serve { port, release: true, .. } => {
            serve::serve(port, OptimisationScope::Everything)
        }
        Task::Serve { port, .. } => serve::serve(port, OptimisationScope::Engine),
        Task::Build => build::build(),
        Task::TrunkHook { script } => build::run_trunk_hook(&script),
        Task::Test(options) => test::test(&options),
        Task::Lint => lint::lint(),
        Task::Tidy => tidy::tidy(),
        Task::Fuzz { target, seconds } => fuzz::fuzz(target, seconds),
        Task::Mutants { wanted, named: true, .. } => mutants::run_named_mutants(&wanted),
        Task::Mutants { wanted, shard, .. } => {
            mutants::run_mutation_tests(&wanted, shard.as_deref())
        }
        Task::Audit => audit::audit(),
        Task::Licences => licences::generate(),
        Task::Package => package::test_packaging(),
        Task::Bench(options) => bench::bench(&options),
        Task::Fidelity(options) => fidelity::run_fidelity_tests(&options),
    }
}
