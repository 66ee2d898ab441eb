//! The safety properties of a leader-based consensus group, checked from its replicas' observations.
//!
//! ```text
//! election-safety       a term has at most one leader
//! leader-completeness   what was committed is in the log of each leader of a later term
//! state-machine-safety  no two replicas apply different entries at one index
//! log-matching          an entry of one term at one index is the same in every log, and so is all before it: Raft alone
//! ```
//!
//! Each property is checked over the whole run in one pass. An entry counts as committed once any replica has applied it. In Multi-Paxos a term is a
//! ballot. Source: Ongaro and Ousterhout 2014, "In search of an understandable consensus algorithm", figure 3.

use netsplit_base::summary::Evidence;
use netsplit_base::time::Instant;
use netsplit_base::topology::NodeShape;
use netsplit_engine::driver::Leadership;
use netsplit_engine::observer::{CheckResult, Derived, EvaluationContext, VerdictDefinition};
use netsplit_engine::plan::Plan;

use super::invariants::{Finding, InvariantChecker};

pub(super) const VERDICTS: [VerdictDefinition; 3] = [
    VerdictDefinition {
        id: "election-safety",
        name: "Election safety",
        applies: has_consensus_groups,
        check: |facts| check_property(facts, |_, _| true, InvariantChecker::election_safety),
    },
    VerdictDefinition {
        id: "leader-completeness",
        name: "Leader completeness",
        applies: has_consensus_groups,
        check: |facts| check_property(facts, |_, _| true, InvariantChecker::leader_completeness),
    },
    VerdictDefinition {
        id: "state-machine-safety",
        name: "State machine safety",
        applies: has_consensus_groups,
        check: |facts| check_property(facts, |_, _| true, InvariantChecker::state_machine_safety),
    },
];

/// The stores whose replicas elect a leader.
fn consensus_groups(plan: &Plan) -> impl Iterator<Item = &NodeShape> {
    let stores = plan.led_stores();
    let consensus_stores = stores.filter(|(_, leadership)| *leadership != Leadership::Appointed);
    consensus_stores.map(|(store, _)| store)
}

fn has_consensus_groups(plan: &Plan) -> bool {
    consensus_groups(plan).next().is_some()
}

/// The first process, label and final checker state of every consensus group.
struct CheckedGroups(Vec<(u32, String, InvariantChecker)>);

impl Derived for CheckedGroups {
    fn of(facts: &EvaluationContext<'_>) -> Self {
        let groups = consensus_groups(facts.plan).map(|group| {
            let observations = facts.observations_of(group);
            let checker = InvariantChecker::of(group.first, group.replicas, observations);
            (group.first, group.label.clone(), checker)
        });
        Self(groups.collect())
    }
}

/// The first process of each group that has violated a safety property, and the time of its first violation.
pub(in crate::stores) fn first_violations(facts: &EvaluationContext<'_>) -> Vec<(u32, Instant)> {
    let first_violation = |(first, _, checker): &(u32, String, InvariantChecker)| {
        let findings = [
            checker.election_safety(),
            checker.leader_completeness(),
            checker.state_machine_safety(),
        ];
        Some((
            *first,
            findings.iter().filter_map(|finding| Some(finding.broken.as_ref()?.at)).min()?,
        ))
    };
    facts.get::<CheckedGroups>().0.iter().filter_map(first_violation).collect()
}

/// Checks a safety property in every group for whose first process `applies` is true. Returns a violation if any group has one.
pub(in crate::stores) fn check_property(
    facts: &EvaluationContext<'_>,
    applies: fn(&Plan, u32) -> bool,
    property: fn(&InvariantChecker) -> Finding,
) -> CheckResult {
    let groups = facts.get::<CheckedGroups>();
    let all_groups = groups.0.iter();
    let selected_groups =
        all_groups.filter(|(first_process, ..)| applies(facts.plan, *first_process));
    let findings = selected_groups.map(|(_, label, checker)| (label, property(checker)));
    let worst_finding =
        findings.min_by_key(|(_, finding)| (finding.broken.is_none(), finding.cases.0 == 0));
    match worst_finding {
        Some((label, finding)) => finding_to_result(facts.plan, label, finding),
        None => CheckResult::empty("consensus groups"),
    }
}

fn finding_to_result(plan: &Plan, label: &str, finding: Finding) -> CheckResult {
    let evidence = finding.broken.map(|violation| {
        let names: Vec<_> =
            violation.processes.iter().map(|process| plan.process_label(*process)).collect();
        Evidence {
            at: violation.at.as_secs(),
            requests: Vec::new(),
            says: format!("At {:.3} s, {}.", violation.at.as_secs(), violation.how.says(&names)),
            processes: violation.processes,
        }
    });
    let summary = match &evidence {
        Some(evidence) => format!("{label}: {}", evidence.says),
        None => format!("{label}: {}", finding.says),
    };
    let (count, cases) = finding.cases;
    CheckResult::checked(count, cases, summary, evidence)
}
