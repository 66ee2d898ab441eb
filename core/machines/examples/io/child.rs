//! Runs the example again as a child process. Its settings travel in the environment, because a test harness parses the arguments.

use serde::{Serialize, de::DeserializeOwned};
use std::process::{Command, Stdio};
use std::{env, io};

const SETTINGS: &str = "NETSPLIT_EXAMPLE_CHILD";

pub(crate) fn command(settings: &impl Serialize) -> io::Result<Command> {
    let mut command = Command::new(env::current_exe()?);
    command.env(SETTINGS, serde_json::to_string(settings)?);
    if cfg!(test) {
        // This test calls `main`.
        command.args(["--exact", "end_to_end", "--nocapture"]);
        command.stdout(Stdio::null());
    }
    Ok(command)
}

/// The settings of this process, or `None` in the parent.
pub(crate) fn settings<S: DeserializeOwned>() -> serde_json::Result<Option<S>> {
    let json = env::var(SETTINGS).ok();
    json.map(|json| serde_json::from_str(&json)).transpose()
}
