//! Turns a hang into a failure that names its input.

use std::sync::mpsc::{self, RecvTimeoutError};
use std::sync::{LazyLock, Mutex};
use std::thread;
use std::time::Duration;

/// A limit far beyond what any input may take on the slowest machine.
const TIMEOUT: Duration = Duration::from_secs(60);

/// The channel to the watchdog thread: `Some(input)` when a check starts, `None` when it ends.
type WatchdogSender = Mutex<mpsc::Sender<Option<String>>>;

/// Runs `work` on an input. On a timeout, prints the input and exits the process, because a hung thread cannot be killed.
pub(crate) fn run_with_timeout(text: &str, work: impl FnOnce()) {
    thread_local! {
        static WATCH: LazyLock<WatchdogSender> = LazyLock::new(spawn_watchdog);
    }
    let notify = |message| {
        WATCH.with(|watch| {
            let watch = watch.lock().expect("nothing panics while it tells");
            watch.send(message).expect("the watch never ends");
        });
    };
    notify(Some(text.to_owned()));
    work();
    notify(None);
}

fn spawn_watchdog() -> WatchdogSender {
    let (sender, receiver) = mpsc::channel::<Option<String>>();
    thread::spawn(move || {
        let mut message = receiver.recv();
        while let Ok(current_input) = message {
            message = match (&current_input, receiver.recv_timeout(TIMEOUT)) {
                (_, Ok(next)) => Ok(next),
                (None, Err(RecvTimeoutError::Timeout)) => Ok(None),
                (Some(text), Err(RecvTimeoutError::Timeout)) => {
                    eprintln!("this is not done after {TIMEOUT:?}:\n{text}");
                    std::process::exit(101);
                }
                (_, Err(RecvTimeoutError::Disconnected)) => Err(mpsc::RecvError),
            };
        }
    });
    Mutex::new(sender)
}
