//! The rules by which a caller rules out instances of its callee: outlier detection, `retry.host` and backups.

use netsplit_base::params::{Issues, Path, Share, declare, shorten};
use netsplit_engine::plan::{HostRules, Outcomes, RetryHost, Settings, Shape};
use netsplit_machines::resilience::{EjectionRules, EjectionSettings};

use super::policies::outcome;
use crate::node_kinds;
use crate::scenario::extension::{Extension, route_settings};
use crate::scenario::{self, Call, Eject, Failed, Scenario};

/// Failures of the caller's own policies, in which no instance is involved.
const LOCAL: [Failed; 3] = [
    Failed::BreakerOpen,
    Failed::BulkheadFull,
    Failed::NoConnection,
];

declare! {
    /// Further keys of a retry policy.
    pub(crate) struct RetryKeys {
        /// Redispatch interval, as in HAProxy: only every nth retry follows `host`, and is sent without backoff. The other retries go to
        /// the instance that just failed, unless that instance is marked down. If omitted, every retry follows `host`.
        redispatch: Option<u32> = None, in 2.0..=100.0, @fixed;
        /// The failure types after which a retry waits for the backoff delay. Other failures are retried immediately. If omitted, the
        /// backoff applies to every retry.
        backoff_on: Option<Vec<Failed>> = None, @fixed;
        /// Whether a retry on `refused` also covers the requests that a crashing instance had already received. HAProxy retries
        /// these only with `retry-on empty-response`.
        after_reset: bool = true, @fixed;
    }
}

declare! {
    /// Further keys of outlier detection.
    pub(crate) struct EjectKeys {
        /// Counts an error response towards ejection only if the retry policy allows a retry of that response, as in nginx. Timeouts
        /// and refused connections count even without a retry.
        retried_only: bool = false, @fixed;
    }
}

impl Extension for RetryKeys {
    const OWNER: &'static [&'static str] = &["calls", "*", "retry"];

    fn apply(
        self,
        owner: &str,
        _: &Scenario,
        shape: &Shape,
        settings: &mut Settings,
    ) -> Result<(), Issues> {
        let mut issues = Issues::default();
        if let Some(rules) = rules_of(owner, shape, settings) {
            rules.retries_resets = self.after_reset;
            rules.redispatch = self.redispatch.unwrap_or(1);
            rules.backoff_on = self
                .backoff_on
                .map(|on| on.into_iter().map(outcome).collect());
            if rules.retry == RetryHost::Same && rules.redispatch > 1 {
                let problem = "expected `host` to be other, any or untried, found same, which never redispatches; remove `redispatch`";
                issues.add(&Path::root().child(owner).child("redispatch"), problem);
            }
        }
        issues.or(())
    }
}

impl Extension for EjectKeys {
    const OWNER: &'static [&'static str] = &["calls", "*", "eject"];

    fn apply(
        self,
        owner: &str,
        _: &Scenario,
        shape: &Shape,
        settings: &mut Settings,
    ) -> Result<(), Issues> {
        if let Some(rules) = rules_of(owner, shape, settings) {
            rules.ejects_retried_only = self.retried_only;
        }
        Ok(())
    }
}

fn rules_of<'a>(
    owner: &str,
    shape: &Shape,
    settings: &'a mut Settings,
) -> Option<&'a mut HostRules> {
    let rules = &mut route_settings(owner, shape, settings)?.hosts;
    Some(rules.get_or_insert(HostRules::new(RetryHost::Other, 0)))
}

pub(super) fn eject(eject: &Eject) -> EjectionSettings {
    EjectionSettings {
        failures: eject.failures,
        lasts: eject.lasts,
        longest: eject.longest,
        most: eject.most.thousandths(),
    }
}

pub(super) fn eject_rules(call: &Call) -> EjectionRules {
    let mut rules = EjectionRules::default();
    if let Some(eject) = &call.eject {
        rules.window = eject.window;
        rules.half_open = eject.half_open;
        rules.interval = eject.interval;
        rules.always_one = eject.always_one;
        rules.panic = eject.panic.map(Share::thousandths);
    }
    rules
}

/// The outcomes that count against an instance. If a callee passes on a failure of its own policies, that is an error.
pub(super) fn eject_on(call: &Call) -> Outcomes {
    let on = call.eject.as_ref().map_or(&[][..], |eject| &eject.on);
    let passed_on = LOCAL.iter().filter(|_| on.contains(&Failed::Error));
    on.iter().chain(passed_on).copied().map(outcome).collect()
}

/// The host rules of a call, unless load balancing alone decides.
pub(super) fn rules(call: &Call) -> Option<HostRules> {
    let retry = match call.retry.host {
        scenario::RetryHost::Other => RetryHost::Other,
        scenario::RetryHost::Any => RetryHost::Any,
        scenario::RetryHost::Same => RetryHost::Same,
        scenario::RetryHost::Untried => RetryHost::Untried,
    };
    let (backups, eject) = (call.backups, eject_rules(call));
    let applies =
        retry != RetryHost::Other || backups > 0 || eject.half_open || eject.panic == Some(0);
    applies.then(|| HostRules::new(retry, backups))
}

/// Reports failures that cannot count against an instance, and a callee with only backups.
pub(super) fn check(
    scenario: &Scenario,
    call: &Call,
    callee: &str,
    path: &Path,
    issues: &mut Issues,
) {
    let mut counted = call.eject.iter().flat_map(|eject| &eject.on);
    if let Some(failed) = counted.find(|failed| LOCAL.contains(failed)) {
        let found = failed.word();
        let problem = format!(
            "expected a failure type that outlier detection can attribute to an instance, found \"{found}\", which occurs before an instance is picked; remove that type from `on`"
        );
        issues.add(&path.child("eject").child("on"), problem);
    }
    let node = scenario.nodes.get(callee);
    let instances = node.map(|node| node_kinds::of(node).hosting().processes());
    if let Some(instances) = instances.filter(|all| call.backups > 0 && call.backups >= *all) {
        let (callee, found) = (shorten(callee), call.backups);
        let problem = format!(
            "expected fewer backups than the number of instances of {callee} ({instances}), found {found}"
        );
        issues.add(&path.child("backups"), problem);
    }
}
