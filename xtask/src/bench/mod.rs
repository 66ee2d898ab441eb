//! Benchmarks for the CLI, the web page and the engine (native, in a browser worker, and compared with similar crates).

mod advice;
mod instructions;
mod sweep;

use crate::run::{command, run_step};
use crate::test::browser_cargo_command;
use crate::{TaskResult, build, paths, python, setup};
use clap::ValueEnum;
use std::env::consts::EXE_SUFFIX;
use std::path::{self, PathBuf};

/// A part of the benchmarks.
#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
enum Benchmark {
    /// Instruction counts of the CLI, beside the stored baseline.
    Instructions,
    /// The speed-up of a sweep on two cores.
    Sweep,
    /// The time of `report` and `lint` on ten services.
    Advice,
    /// The overhead of a sweep on Dask, and the costs that size a study.
    Python,
    /// The engine, the checkers and the trace importer.
    Native,
    /// The kernel, Raft and call policies against other crates.
    Peers,
    /// The engine as WebAssembly in a browser worker.
    Worker,
    /// Slider-to-picture time; on Linux also CPU use, memory, and the speed of Safari's engine.
    Page,
}

/// Options of `cargo xtask bench`.
#[derive(clap::Args)]
pub(crate) struct Options {
    /// The parts to run; without any, all of them.
    parts: Vec<Benchmark>,
    /// Stores the instruction counts as the new baseline.
    #[arg(long)]
    save_baseline: bool,
    /// Measures this `netsplit` binary in the parts `instructions`, `sweep`, `advice` and `python`, instead of a release build of the checkout.
    #[arg(long, value_name = "FILE")]
    cli: Option<PathBuf>,
}

impl Options {
    fn selects(&self, part: Benchmark) -> bool {
        self.parts.is_empty() || self.parts.contains(&part)
    }

    /// Refuses an option that no selected part uses.
    fn validate(&self) -> TaskResult {
        let counts_instructions = self.selects(Benchmark::Instructions);
        if self.save_baseline && !counts_instructions {
            return Err("--save-baseline needs the part `instructions`".into());
        }
        if self.cli.is_some()
            && !counts_instructions
            && !self.selects(Benchmark::Sweep)
            && !self.selects(Benchmark::Advice)
            && !self.selects(Benchmark::Python)
        {
            return Err("--cli needs the part `instructions`, `sweep`, `advice` or `python`".into());
        }
        Ok(())
    }

    /// Returns the binary to measure: the `--cli` file if given, otherwise a fresh build of the published profile.
    fn resolve_or_build_cli(&self) -> TaskResult<PathBuf> {
        if let Some(file) = &self.cli {
            return path::absolute(file)
                .ok()
                .filter(|file| file.is_file())
                .ok_or_else(|| format!("--cli: expected a file, found {}", file.display()));
        }
        let mut build = command("cargo", ["build", "--profile=dist", "--package=netsplit"]);
        run_step(&mut build, "Does `cargo xtask lint` pass?")?;
        Ok(paths::target().join(format!("dist/netsplit{EXE_SUFFIX}")))
    }
}

/// Runs the selected benchmarks.
pub(crate) fn bench(options: &Options) -> TaskResult {
    options.validate()?;
    let parts = Benchmark::value_variants().iter().copied();
    parts.filter(|part| options.selects(*part)).try_for_each(|part| match part {
        Benchmark::Instructions => count_instructions(options),
        Benchmark::Sweep => sweep::print_speed_up(&options.resolve_or_build_cli()?),
        Benchmark::Advice => advice::print_times(&options.resolve_or_build_cli()?),
        Benchmark::Python => python::bench(&options.resolve_or_build_cli()?),
        Benchmark::Native => bench_native(),
        Benchmark::Peers => bench_peers(),
        Benchmark::Worker => bench_worker(),
        Benchmark::Page => bench_page(),
    })
}

fn count_instructions(options: &Options) -> TaskResult {
    match setup::for_instruction_counts() {
        Ok(()) => {
            instructions::print_counts(&options.resolve_or_build_cli()?, options.save_baseline)
        }
        Err(reason) if options.save_baseline => Err(reason),
        Err(reason) => {
            println!("\nskipped: the instruction counts, because {reason}");
            Ok(())
        }
    }
}

fn bench_native() -> TaskResult {
    run_step(
        &mut command("cargo", ["bench", "--package", "netsplit-core"]),
        "See the message above.",
    )
}

fn bench_peers() -> TaskResult {
    let peers = ["run", "--locked", "--release", "--manifest-path", "peers/Cargo.toml"];
    run_step(
        &mut command("cargo", peers),
        "Is crates.io reachable? If the lock file is outdated, run `cargo update --workspace` in `peers`.",
    )
}

fn bench_worker() -> TaskResult {
    let mut worker = browser_cargo_command("bench")?;
    worker.args(["--package", "netsplit-tests", "--bench", "worker"]);
    run_step(&mut worker, "Does `cargo xtask test wasm` pass?")
}

fn bench_page() -> TaskResult {
    let browser = setup::for_end_to_end()?;
    let mut scripts = vec!["tests/e2e/bench.mjs"];
    if cfg!(target_os = "linux") {
        setup::for_webkit()?;
        scripts.push("tests/e2e/bench-resources.mjs");
    }
    build::build()?;
    scripts.into_iter().try_for_each(|script| {
        let mut node = command("node", [script]);
        node.env("CHROME", &browser).env("NETSPLIT_DIST", paths::dist());
        run_step(&mut node, "Does `cargo xtask test e2e` pass?")
    })
}
