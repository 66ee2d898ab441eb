//! Turns a hang into a test failure on platforms that have threads.

#[cfg(not(target_arch = "wasm32"))]
use std::sync::mpsc;
#[cfg(not(target_arch = "wasm32"))]
use std::thread;
#[cfg(not(target_arch = "wasm32"))]
use std::time::Duration;

/// A limit far beyond what any input takes on the slowest machine.
#[cfg(not(target_arch = "wasm32"))]
const TIMEOUT: Duration = Duration::from_secs(100);

/// Runs `work` on another thread and panics if it does not finish within [`TIMEOUT`].
#[cfg(not(target_arch = "wasm32"))]
pub(super) fn with_timeout<T: Send + 'static>(
    name: &str,
    work: impl FnOnce() -> T + Send + 'static,
) -> T {
    let (sender, receiver) = mpsc::channel();
    thread::spawn(move || sender.send(work()));
    match receiver.recv_timeout(TIMEOUT) {
        Ok(result) => result,
        Err(mpsc::RecvTimeoutError::Timeout) => panic!("{name}: hangs"),
        Err(mpsc::RecvTimeoutError::Disconnected) => panic!("{name}: panics"),
    }
}

/// Runs `work` directly. The browser build has no threads, so a hang stalls the whole test run.
#[cfg(target_arch = "wasm32")]
pub(super) fn with_timeout<T>(_: &str, work: impl FnOnce() -> T) -> T {
    work()
}
