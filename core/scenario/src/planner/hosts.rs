//! The rules by which a caller excludes instances of its callee: outlier detection, `retry.host` and backups.

use netsplit_base::params::{Issues, Path, Ratio, shorten};
use netsplit_engine::plan::{HostRules, Outcomes, RetryHost};
use netsplit_machines::resilience::{EjectionRules, EjectionSettings};

use super::policies::failure_outcome;
use crate::node_kinds;
use crate::scenario::{self, Call, FailureCondition, OutlierDetection, Scenario};

/// Failures of the caller's own policies, in which no instance is involved.
const LOCAL_FAILURES: [FailureCondition; 3] =
    [FailureCondition::BreakerOpen, FailureCondition::BulkheadFull, FailureCondition::NoConnection];

pub(super) fn ejection_settings(eject: &OutlierDetection) -> EjectionSettings {
    EjectionSettings {
        failures: eject.failures,
        lasts: eject.lasts,
        longest: eject.longest,
        most: eject.most.thousandths(),
    }
}

pub(super) fn ejection_rules(call: &Call) -> EjectionRules {
    let mut rules = EjectionRules::default();
    if let Some(eject) = &call.eject {
        rules.window = eject.window;
        rules.half_open = eject.half_open;
        rules.interval = eject.interval;
        rules.always_one = eject.always_one;
        rules.panic = eject.panic.map(Ratio::thousandths);
    }
    rules
}

/// The outcomes that count against an instance. If errors count, so do failures of the callee's own call policies that it propagates.
pub(super) fn ejection_outcomes(call: &Call) -> Outcomes {
    let failure_types = call.eject.as_ref().map_or(&[][..], |eject| &eject.on);
    let propagated_failures =
        LOCAL_FAILURES.iter().filter(|_| failure_types.contains(&FailureCondition::Error));
    failure_types.iter().chain(propagated_failures).copied().map(failure_outcome).collect()
}

/// The host selection rules of a call, or `None` if load balancing alone selects the instance.
pub(super) fn selection_rules(call: &Call) -> Option<HostRules> {
    let reselect = call.retry.reselect.filter(|_| call.retry.host == scenario::RetryHost::Other);
    let retry = match call.retry.host {
        scenario::RetryHost::Other if reselect.is_some() => RetryHost::Any,
        scenario::RetryHost::Other => RetryHost::Other,
        scenario::RetryHost::Any => RetryHost::Any,
        scenario::RetryHost::Same => RetryHost::Same,
        scenario::RetryHost::Untried => RetryHost::Untried,
    };
    let eject = ejection_rules(call);
    let mut rules = HostRules::new(retry, call.backups);
    rules.retries_resets = call.retry.after_reset;
    rules.reselect = reselect.unwrap_or(0);
    rules.redispatch = call.retry.redispatch.unwrap_or(1);
    rules.backoff_on = (call.retry.backoff_on.as_ref())
        .map(|failures| failures.iter().copied().map(failure_outcome).collect());
    rules.ejects_retried_only = call.eject.as_ref().is_some_and(|eject| eject.retried_only);
    let applies =
        rules != HostRules::new(RetryHost::Other, 0) || eject.half_open || eject.panic == Some(0);
    applies.then_some(rules)
}

/// Reports failures that cannot count against an instance, and a callee with only backups.
pub(super) fn check(
    scenario: &Scenario,
    call: &Call,
    callee: &str,
    path: &Path,
    issues: &mut Issues,
) {
    let mut failure_types = call.eject.iter().flat_map(|eject| &eject.on);
    if let Some(failure) = failure_types.find(|failure| LOCAL_FAILURES.contains(failure)) {
        let found = failure.word();
        let problem = format!(
            "expected a failure type that outlier detection can attribute to an instance, found \"{found}\", which occurs before an instance is picked; remove that type from `on`"
        );
        issues.add(&path.child("eject").child("on"), problem);
    }
    let node = scenario.nodes.get(callee);
    let instances = node.map(|node| node_kinds::of(node).hosting().processes());
    if let Some(instances) = instances.filter(|count| call.backups > 0 && call.backups >= *count) {
        let callee = shorten(callee);
        let backups = call.backups;
        let problem = format!(
            "expected fewer backups than the number of instances of {callee} ({instances}), found {backups}"
        );
        issues.add(&path.child("backups"), problem);
    }
}
