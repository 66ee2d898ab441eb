//! Benchmarks for the CLI, the web page and the engine (native, in a browser worker, and compared with similar crates).

mod advice;
mod instructions;
mod sweep;

use crate::run::{command, step};
use crate::test::in_browser;
use crate::{Outcome, build, paths, python, setup};
use clap::ValueEnum;
use std::env::consts::EXE_SUFFIX;
use std::path::{self, PathBuf};

/// A part of the benchmarks.
#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
enum Part {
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
    parts: Vec<Part>,
    /// Stores the instruction counts as the new baseline.
    #[arg(long)]
    save_baseline: bool,
    /// Measures this `netsplit` binary in the parts `instructions`, `sweep`, `advice` and `python`, instead of a release build of the checkout.
    #[arg(long, value_name = "FILE")]
    cli: Option<PathBuf>,
}

impl Options {
    fn selects(&self, part: Part) -> bool {
        self.parts.is_empty() || self.parts.contains(&part)
    }

    /// Refuses an option that no selected part uses.
    fn check(&self) -> Outcome {
        let counts_instructions = self.selects(Part::Instructions);
        if self.save_baseline && !counts_instructions {
            return Err("--save-baseline needs the part `instructions`".into());
        }
        if self.cli.is_some()
            && !counts_instructions
            && !self.selects(Part::Sweep)
            && !self.selects(Part::Advice)
            && !self.selects(Part::Python)
        {
            return Err(
                "--cli needs the part `instructions`, `sweep`, `advice` or `python`".into(),
            );
        }
        Ok(())
    }

    /// Returns the binary to measure: the `--cli` file if given, otherwise a fresh release build.
    fn cli(&self) -> Outcome<PathBuf> {
        if let Some(file) = &self.cli {
            return path::absolute(file)
                .ok()
                .filter(|file| file.is_file())
                .ok_or_else(|| format!("--cli: expected a file, found {}", file.display()));
        }
        let mut build = command("cargo", ["build", "--release", "--package", "netsplit"]);
        step(&mut build, "Does `cargo xtask lint` pass?")?;
        Ok(paths::target().join(format!("release/netsplit{EXE_SUFFIX}")))
    }
}

/// Runs the selected benchmarks.
pub(crate) fn bench(options: &Options) -> Outcome {
    options.check()?;
    let parts = Part::value_variants().iter().copied();
    parts
        .filter(|part| options.selects(*part))
        .try_for_each(|part| match part {
            Part::Instructions => count_instructions(options),
            Part::Sweep => sweep::print_speed_up(&options.cli()?),
            Part::Advice => advice::print_times(&options.cli()?),
            Part::Python => python::bench(&options.cli()?),
            Part::Native => bench_native(),
            Part::Peers => peers(),
            Part::Worker => worker(),
            Part::Page => bench_page(),
        })
}

fn count_instructions(options: &Options) -> Outcome {
    match setup::for_instructions() {
        Ok(()) => instructions::print_counts(&options.cli()?, options.save_baseline),
        Err(reason) if options.save_baseline => Err(reason),
        Err(reason) => {
            println!("\nskipped: the instruction counts, because {reason}");
            Ok(())
        }
    }
}

fn bench_native() -> Outcome {
    step(
        &mut command("cargo", ["bench", "--package", "netsplit-core"]),
        "See the message above.",
    )
}

fn peers() -> Outcome {
    let peers = [
        "run",
        "--locked",
        "--release",
        "--manifest-path",
        "peers/Cargo.toml",
    ];
    step(
        &mut command("cargo", peers),
        "Is crates.io reachable? If the lock file is outdated, run `cargo update --workspace` in `peers`.",
    )
}

fn worker() -> Outcome {
    let mut worker = in_browser("bench")?;
    worker.args(["--package", "netsplit-tests", "--bench", "worker"]);
    step(&mut worker, "Does `cargo xtask test wasm` pass?")
}

fn bench_page() -> Outcome {
    let browser = setup::for_end_to_end()?;
    let mut scripts = vec!["tests/e2e/bench.mjs"];
    if cfg!(target_os = "linux") {
        setup::for_webkit()?;
        scripts.push("tests/e2e/bench-resources.mjs");
    }
    build::build()?;
    scripts.into_iter().try_for_each(|script| {
        let mut node = command("node", [script]);
        node.env("CHROME", &browser)
            .env("NETSPLIT_DIST", paths::dist());
        step(&mut node, "Does `cargo xtask test e2e` pass?")
    })
}
