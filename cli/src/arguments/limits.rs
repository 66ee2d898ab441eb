//! Flags that set the resource limits of runs, shared by every command that simulates.

use std::cell::Cell;

use clap::{ArgMatches, Args, Command, FromArgMatches};
use netsplit_base::params::Bytes;
use netsplit_engine::plan::RunLimits;

/// The commands that run a simulation.
const SIMULATION_COMMANDS: [&str; 14] = [
    "run",
    "why",
    "record",
    "render",
    "compare",
    "sweep",
    "optimize",
    "search",
    "inevitable",
    "claims",
    "lint",
    "report",
    "digest",
    "validate",
];

/// Default limits, which suit a workstation.
const DEFAULT_MAX_MEMORY: Bytes = Bytes(1_000_000_000);
const DEFAULT_MAX_EVENTS: u64 = 100_000_000;

thread_local! {
    /// The limit flags of the command that runs on this thread.
    static LIMIT_FLAGS: Cell<Option<Limits>> = const { Cell::new(None) };
}

#[derive(Args, Clone, Copy, Default)]
#[command(next_help_heading = "Limits")]
struct Limits {
    /// Memory limit per run, such as 4GB; a run that reaches the limit is truncated [default: 1GB]
    #[arg(long, value_name = "SIZE", value_parser = memory, allow_negative_numbers = true)]
    max_memory: Option<Bytes>,
    /// Event limit per run; a run that reaches the limit is truncated [default: 100000000, none with --sample]
    #[arg(long, value_name = "N", value_parser = events, allow_negative_numbers = true)]
    max_events: Option<u64>,
}

/// Adds the limit flags to every command that runs a simulation.
pub(super) fn with_limit_flags(program: Command) -> Command {
    program.mut_subcommands(|command| {
        if SIMULATION_COMMANDS.contains(&command.get_name()) {
            Limits::augment_args(command)
        } else {
            command
        }
    })
}

/// Keeps the parsed flags for [`run_limits`].
pub(super) fn store_limit_flags(matches: &ArgMatches) {
    let simulation_command =
        matches.subcommand().filter(|(name, _)| SIMULATION_COMMANDS.contains(name));
    let limits = simulation_command.and_then(|(_, flags)| Limits::from_arg_matches(flags).ok());
    LIMIT_FLAGS.set(Some(limits.unwrap_or_default()));
}

fn limit_flags() -> Limits {
    LIMIT_FLAGS.get().expect("limits are read on the thread that parsed the arguments")
}

/// The limits of every run of this invocation.
pub(crate) fn run_limits() -> RunLimits {
    let flags = limit_flags();
    let mut limits = RunLimits::default();
    limits.memory = flags.max_memory.unwrap_or(DEFAULT_MAX_MEMORY);
    limits.events = flags.max_events.unwrap_or(DEFAULT_MAX_EVENTS);
    limits
}

/// The value of `--max-events`, if it was given.
pub(crate) fn max_events() -> Option<u64> {
    limit_flags().max_events
}

fn memory(text: &str) -> Result<Bytes, String> {
    let size = text.parse().ok().filter(|size: &Bytes| size.0 >= 1_000_000);
    size.ok_or_else(|| "expected a size of at least 1MB, such as 500MB or 4GB".to_owned())
}

fn events(text: &str) -> Result<u64, String> {
    let number = text.parse().ok().filter(|number| *number > 0);
    number.ok_or_else(|| "expected a whole number of at least 1".to_owned())
}
