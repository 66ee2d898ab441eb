//! Progress bars on standard error, drawn only if it is a terminal. An embedded command draws no bars, but checks for an interrupt whenever it reports
//! progress.

use std::io::{self, IsTerminal, Read};
use std::time::Duration;

use indicatif::{ProgressBar, ProgressStyle};

use crate::embedded::{self, Interrupt};
use crate::output::sanitize_line;

/// Interval between redraws while no step completes.
const REDRAW_INTERVAL: Duration = Duration::from_millis(100);

/// Length of a bar that shows a percentage.
const PERCENT_BAR_LENGTH: u64 = 100;

const SPINNER_TEMPLATE: &str = "{spinner} {elapsed} {wide_msg}";

/// A progress bar or spinner that is erased when dropped. Drop it before printing results.
pub(crate) struct Progress(ProgressBar, Interrupt);

impl Progress {
    /// A bar for a known number of steps; `unit` names them, such as "runs".
    pub(crate) fn bar(message: &str, steps: usize, unit: &str) -> Self {
        let template = format!("{{msg}} [{{wide_bar}}] {{pos}}/{{len}} {unit}, {{eta}} left");
        Self::start(message, Some(steps as u64), &template)
    }

    /// A percentage bar, updated with [`Self::set_fraction`].
    pub(crate) fn percent_bar(message: &str) -> Self {
        let template = "{msg} [{wide_bar}] {percent}%, {eta} left";
        Self::start(message, Some(PERCENT_BAR_LENGTH), template)
    }

    /// A spinner that counts steps whose total is unknown.
    pub(crate) fn counter(message: &str, unit: &str) -> Self {
        let template = format!("{{spinner}} {{elapsed}} {{msg}}: {{pos}} {unit}");
        Self::start(message, None, &template)
    }

    /// A spinner for work without steps.
    pub(crate) fn spinner(message: &str) -> Self {
        Self::start(message, None, SPINNER_TEMPLATE)
    }

    /// A spinner that counts the bytes of [`Self::wrap_reader`].
    pub(crate) fn byte_counter(message: &str) -> Self {
        Self::start(message, None, "{spinner} {elapsed} {decimal_bytes} {wide_msg}")
    }

    fn start(message: &str, steps: Option<u64>, template: &str) -> Self {
        let interrupt = embedded::with_streams(|streams| streams.interrupt.clone());
        if interrupt.is_some() || !io::stderr().is_terminal() {
            return Self(ProgressBar::hidden(), interrupt.unwrap_or_default());
        }
        let bar = steps.map_or_else(ProgressBar::no_length, ProgressBar::new);
        let progress = Self(bar.with_style(progress_style(template)), Interrupt::default());
        progress.set_message(message);
        progress.0.enable_steady_tick(REDRAW_INTERVAL);
        progress
    }

    pub(crate) fn set_message(&self, message: &str) {
        self.1.unwind_if_interrupted();
        self.0.set_message(sanitize_line(message));
    }

    /// Sets the total number of steps.
    pub(crate) fn set_length(&self, steps: usize) {
        self.0.set_length(steps as u64);
    }

    /// Sets the number of completed steps.
    pub(crate) fn set_position(&self, steps: usize) {
        self.1.unwind_if_interrupted();
        self.0.set_position(steps as u64);
    }

    /// Sets the completed fraction of a [`Self::percent_bar`] bar, from 0 to 1.
    pub(crate) fn set_fraction(&self, fraction: f64) {
        self.set_position((fraction * PERCENT_BAR_LENGTH as f64) as usize);
    }

    /// Turns a bar into a spinner, for a phase of unknown length.
    pub(crate) fn switch_to_spinner(&self, message: &str) {
        self.0.set_style(progress_style(SPINNER_TEMPLATE));
        self.set_message(message);
    }

    /// Does one step and counts it.
    pub(crate) fn run_step<T>(&self, work: impl FnOnce() -> T) -> T {
        self.1.unwind_if_interrupted();
        let result = work();
        self.0.inc(1);
        result
    }

    /// Counts each byte that is read from an input as a step.
    pub(crate) fn wrap_reader(&self, input: impl Read) -> impl Read {
        InterruptibleReader(self.0.wrap_read(input), self.1.clone())
    }

    /// Does the remaining work, then erases the bar.
    pub(crate) fn finish_after<T>(self, work: impl FnOnce() -> T) -> T {
        let result = work();
        self.clear();
        result
    }

    /// Hides the bar while `print` writes to the terminal.
    pub(crate) fn suspend<T>(&self, print: impl FnOnce() -> T) -> T {
        self.0.suspend(print)
    }

    /// Prints an interim result above the bar, if the bar is drawn.
    pub(crate) fn print_above_bar(&self, line: &str) {
        self.0.println(crate::output::sanitize_line(line));
    }

    /// Prints a line on standard error if the bar is hidden. Does nothing in an embedded command.
    pub(crate) fn log_if_hidden(&self, line: &str) {
        if self.0.is_hidden() && embedded::with_streams(|_| ()).is_none() {
            crate::output::print_note(line);
        }
    }

    /// Erases the bar permanently.
    pub(crate) fn clear(&self) {
        if !self.0.is_finished() {
            self.0.disable_steady_tick();
            self.0.finish_and_clear();
        }
    }
}

struct InterruptibleReader<R>(R, Interrupt);

impl<R: Read> Read for InterruptibleReader<R> {
    fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        self.1.unwind_if_interrupted();
        self.0.read(buffer)
    }
}

impl Drop for Progress {
    fn drop(&mut self) {
        self.clear();
    }
}

fn progress_style(template: &str) -> ProgressStyle {
    ProgressStyle::with_template(template)
        .expect("the templates of this module are valid")
        .progress_chars("=> ")
        .tick_chars("-\\|/ ")
}
