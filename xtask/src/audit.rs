//! Audits the dependencies against `deny.toml`.

use crate::run::{command, run_step};
use crate::{TaskResult, setup};

/// Checks licences, sources and banned crates, and queries the advisory database over the network. This is separate from `lint`, whose result must not
/// change when a new advisory is published.
pub(crate) fn audit() -> TaskResult {
    let cargo_deny = setup::for_audit()?;
    let program = cargo_deny.to_string_lossy();
    let bans = command(&program, ["check", "bans", "licenses", "sources"]);
    let advisories = command(&program, ["check", "advisories"]);
    for mut check in [bans, advisories] {
        run_step(
            &mut check,
            "Replace what is reported above, or accept it in deny.toml and say why.",
        )?;
    }
    Ok(())
}
