//! Runs work on its own thread, so that the caller can release the GIL, handle Ctrl-C and survive a panic.

use std::any::Any;
use std::sync::mpsc::{self, RecvTimeoutError};
use std::thread;
use std::time::Duration;

use netsplit::embedded::Interrupt;
use pyo3::prelude::*;

use crate::{InputError, InternalError};

/// Interval between checks for Ctrl-C.
const POLL_INTERVAL: Duration = Duration::from_millis(100);

/// The stack size of the CLI's main thread, in bytes.
const STACK_SIZE: usize = 8 << 20;

/// Waits for `work`, whose error is the message of an `InputError`. After Ctrl-C it returns at once, and `work` ends in the background.
pub(crate) fn run<T: Send + 'static>(
    py: Python<'_>,
    work: impl FnOnce(Interrupt) -> Result<T, String> + Send + 'static,
) -> PyResult<T> {
    let interrupt = Interrupt::default();
    let shared = interrupt.clone();
    let (sender, receiver) = mpsc::channel();
    let worker = thread::Builder::new().stack_size(STACK_SIZE).spawn(move || {
        // After Ctrl-C there is no receiver.
        let _ = sender.send(work(shared));
    })?;
    py.detach(move || {
        loop {
            match receiver.recv_timeout(POLL_INTERVAL) {
                Ok(result) => return result.map_err(InputError::new_err),
                Err(RecvTimeoutError::Disconnected) => {
                    return Err(panic_error(worker.join().err().as_deref()));
                }
                Err(RecvTimeoutError::Timeout) => {}
            }
            if let Some(signal) = Python::try_attach(|py| py.check_signals().err()).flatten() {
                interrupt.raise();
                return Err(signal);
            }
        }
    })
}

/// Converts a panic payload to a Python exception.
fn panic_error(cause: Option<&(dyn Any + Send)>) -> PyErr {
    let message = cause.and_then(|cause| {
        let owned = cause.downcast_ref::<String>().map(String::as_str);
        owned.or_else(|| cause.downcast_ref::<&str>().copied())
    });
    InternalError::new_err(format!(
        "Netsplit panicked: {}. Please report this with the scenario.",
        message.unwrap_or("no message")
    ))
}
