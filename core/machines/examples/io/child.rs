//! Runs the example again as a child process. Settings are passed in an environment variable, because the test harness parses the arguments.

use serde::{Serialize, de::DeserializeOwned};
use std::process::{Command, Stdio};
use std::{env, io};

const SETTINGS_ENV_VAR: &str = "NETSPLIT_EXAMPLE_CHILD";

pub(crate) fn command(settings: &impl Serialize) -> io::Result<Command> {
    let mut command = Command::new(env::current_exe()?);
    command.env(SETTINGS_ENV_VAR, serde_json::to_string(settings)?);
    if cfg!(test) {
        // Under the test harness, the child reaches `main` by running the `end_to_end` test.
        command.args(["--exact", "end_to_end", "--nocapture"]);
        command.stdout(Stdio::null());
    }
    Ok(command)
}

/// The settings of this process, or `None` in the parent.
pub(crate) fn settings<S: DeserializeOwned>() -> serde_json::Result<Option<S>> {
    let json = env::var(SETTINGS_ENV_VAR).ok();
    json.map(|json| serde_json::from_str(&json)).transpose()
}
