//! Turns a hang into a failure, where there are threads.

#[cfg(not(target_arch = "wasm32"))]
use std::sync::mpsc;
#[cfg(not(target_arch = "wasm32"))]
use std::thread;
#[cfg(not(target_arch = "wasm32"))]
use std::time::Duration;

/// A limit far beyond what any input takes on the slowest machine.
#[cfg(not(target_arch = "wasm32"))]
const TIMEOUT: Duration = Duration::from_secs(100);

/// Returns the result of `work`, which must end in time.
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

/// Returns the result of `work`. A hang would stop the test run of the browser.
#[cfg(target_arch = "wasm32")]
pub(super) fn with_timeout<T>(_: &str, work: impl FnOnce() -> T) -> T {
    work()
}
