//! Finds a policy without which a check passes. That shows a cause, but is no fix, because the policy guards against something else.

use serde_json::Value;

use super::settings::way;
use super::words::owner_and_key;
use crate::diagnosis::fix::leads::causes;
use crate::diagnosis::fix::trials::{Trial, Trials};
use crate::diagnosis::goal::Target;
use crate::guidance::advisor::system::System;

/// The policies of a call that can be removed, the least usual first.
#[rustfmt::skip]
const POLICIES: [&str; 10] = [
    "hedge", "breaker", "eject", "health_check", "limit", "bulkhead", "retry.backoff", "retry", "deadline", "timeout",
];

/// The sentence on the first policy on the way to the cause whose removal meets the target in `trial`.
pub(in crate::diagnosis::fix) fn blame(
    trials: &Trials<'_>,
    target: &Target<'_>,
    trial: Trial,
) -> Option<String> {
    let failing = trials.run_with(&[], trial)?;
    let system = System::new(&failing.document).ok()?;
    let (routes, _) = way(&system, &causes(trials, &target.check, &failing));
    let paths = POLICIES.iter().flat_map(|policy| {
        routes
            .iter()
            .map(|route| system.call(*route).name)
            .map(move |call| format!("calls.{call}.{policy}"))
    });
    let mut written = paths.filter(|path| failing.document.get(path).is_some());
    written.find_map(|path| {
        trials.reruns.can_afford(1, 1.0).then_some(())?;
        let after = trials.run_with(&[(path.clone(), Value::Null)], trial)?;
        let (owner, key) = owner_and_key(&path);
        Trials::truly_meets(target, [&failing, &after]).then(|| {
            format!(
                "Without the `{key}` of {owner}, {}.",
                target.check.result_clause(&after.runs[0]).clause()
            )
        })
    })
}
