//! Finds a policy without which a check passes. That shows a cause, but is no fix, because the policy guards against something else.

use netsplit_scenario::scenario::settings::{Setting, Tuning};
use netsplit_scenario::sentence;
use netsplit_scenario::sentence::{Names, Sentence};
use serde_json::Value;

use super::settings::way;
use super::words::setting_noun;
use crate::diagnosis::fix::leads::causes;
use crate::diagnosis::fix::trials::{Trial, Trials};
use crate::diagnosis::goal::Target;
use crate::guidance::advisor::system::System;

/// The sentence on the first policy on the way to the cause whose removal meets the target in `trial`.
pub(in crate::diagnosis::fix) fn blame(
    trials: &Trials<'_>,
    target: &Target<'_>,
    trial: Trial,
) -> Option<Sentence> {
    let failing = trials.run_with(&[], trial)?;
    let system = System::new(&failing.document).ok()?;
    let (routes, _) = way(&system, &causes(trials, &target.check, &failing));
    let policies = Setting::all()
        .iter()
        .filter(|it| matches!(it.tuning, Tuning::Optional | Tuning::OnFailure | Tuning::Timeout));
    let paths =
        policies.filter_map(|policy| policy.pattern.strip_prefix("calls.*.")).flat_map(|key| {
            routes
                .iter()
                .map(|route| system.call(*route).name)
                .map(move |call| format!("calls.{call}.{key}"))
        });
    let mut written = paths.filter(|path| failing.document.get(path).is_some());
    written.find_map(|path| {
        trials.reruns.can_afford(1, 1.0).then_some(())?;
        let after = trials.run_with(&[(path.clone(), Value::Null)], trial)?;
        let policy = setting_noun(Names(&system.plan.shape.topology), Setting::at(&path)?, &path);
        Trials::truly_meets(target, [&failing, &after]).then(|| {
            sentence!["without", policy, ",", target.check.result_clause(&after.runs[0])].stop()
        })
    })
}
