//! Runs a command inside another program, with its input and output in memory. The Python package uses this module.
//!
//! The state of an invocation belongs to the calling thread, so several threads can run commands at once. A command must
//! therefore read its input, print and create progress bars on that thread only.

use std::cell::RefCell;
use std::collections::VecDeque;
use std::panic;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};

use netsplit_labs::link::Link;

use crate::arguments::{self, Arguments};
use crate::{commands, output, source};

thread_local! {
    static CURRENT_STREAMS: RefCell<Option<InMemoryStreams>> = const { RefCell::new(None) };
}

/// The replacement for the standard streams and for Ctrl-C.
pub(crate) struct InMemoryStreams {
    /// The contents of each `-` argument, in the order in which the command reads them.
    pub(crate) inputs: VecDeque<Vec<u8>>,
    pub(crate) captured_output: Captured,
    pub(crate) interrupt: Interrupt,
}

/// The output of a command.
#[derive(Default)]
#[non_exhaustive]
pub struct Captured {
    /// The exit code: 0, 1 or 3.
    pub code: u8,
    /// Standard output.
    pub output: String,
    /// The notes for standard error.
    pub notes: Vec<String>,
    /// The scenario with `--set` and `--seed` applied, if the command takes these flags.
    pub selected: Option<Link>,
    /// The original JSON of each scenario file that was read. It is kept because reprinting a parsed scenario may change the last digit of a number.
    pub files: Vec<String>,
}

/// Stops a command from another thread. The command unwinds when it next reports progress.
#[derive(Clone, Debug, Default)]
pub struct Interrupt(Arc<AtomicBool>);

impl Interrupt {
    /// Asks the command to stop.
    pub fn raise(&self) {
        self.0.store(true, Ordering::Relaxed);
    }

    /// Unwinds without a panic message if the command must stop.
    pub(crate) fn unwind_if_interrupted(&self) {
        if self.0.load(Ordering::Relaxed) {
            panic::resume_unwind(Box::new("interrupted"));
        }
    }
}

/// Runs the command line `words`, which excludes the program name. `inputs` holds the contents of each `-` argument.
///
/// # Errors
/// The lines that the CLI prints for invalid input.
pub fn invoke(
    words: &[String],
    inputs: Vec<Vec<u8>>,
    interrupt: Interrupt,
) -> Result<Captured, String> {
    let command_line = std::iter::once("netsplit").chain(words.iter().map(String::as_str));
    let parsed_args = Arguments::parse_command_line(command_line)
        .map_err(|error| output::format_issues(&arguments::usage_error(&error)))?;
    CURRENT_STREAMS.set(Some(InMemoryStreams {
        inputs: inputs.into(),
        captured_output: Captured::default(),
        interrupt,
    }));
    let result = commands::execute(&parsed_args.command);
    let captured = CURRENT_STREAMS.take().map(|streams| streams.captured_output);
    let outcome = result.map_err(|issues| output::format_issues(&source::positioned(issues)))?;
    Ok(Captured {
        code: crate::exit_code(outcome),
        files: source::take_loaded_files(),
        ..captured.unwrap_or_default()
    })
}

/// Applies a function to the in-memory streams of this thread's command. Returns `None` if the command is not embedded.
pub(crate) fn with_streams<T>(access: impl FnOnce(&mut InMemoryStreams) -> T) -> Option<T> {
    CURRENT_STREAMS.with_borrow_mut(|streams| streams.as_mut().map(access))
}
