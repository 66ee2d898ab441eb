//! The safety properties of a leader-based consensus group, checked from its replicas' observations.
//!
//! ```text
//! election-safety       a term has at most one leader
//! leader-completeness   what was committed is in the log of each leader of a later term
//! state-machine-safety  no two replicas apply different entries at one index
//! log-matching          an entry of one term at one index is the same in every log, and so is all before it: Raft alone
//! ```
//!
//! Each is checked over the whole run in one pass. An entry counts as committed once any replica has applied it. In Multi-Paxos a term is a
//! ballot. Source: Ongaro and Ousterhout 2014, "In search of an understandable consensus algorithm", figure 3.

use netsplit_base::summary::Evidence;
use netsplit_base::topology::NodeShape;
use netsplit_engine::driver::Leadership;
use netsplit_engine::observer::{Derived, Facts, Judgement, VerdictDefinition};
use netsplit_engine::plan::Plan;

use super::invariants::{Finding, InvariantChecker};

pub(super) const VERDICTS: [VerdictDefinition; 3] = [
    VerdictDefinition {
        id: "election-safety",
        name: "Election safety",
        applies: has_groups,
        check: |facts| judge(facts, |_, _| true, InvariantChecker::election_safety),
    },
    VerdictDefinition {
        id: "leader-completeness",
        name: "Leader completeness",
        applies: has_groups,
        check: |facts| judge(facts, |_, _| true, InvariantChecker::leader_completeness),
    },
    VerdictDefinition {
        id: "state-machine-safety",
        name: "State machine safety",
        applies: has_groups,
        check: |facts| judge(facts, |_, _| true, InvariantChecker::state_machine_safety),
    },
];

/// The stores whose replicas elect a leader.
fn groups(plan: &Plan) -> impl Iterator<Item = &NodeShape> {
    let stores = plan.led_stores();
    let elected = stores.filter(|(_, leadership)| *leadership != Leadership::Appointed);
    elected.map(|(store, _)| store)
}

fn has_groups(plan: &Plan) -> bool {
    groups(plan).next().is_some()
}

/// The final checker of every group, with its first process and its label.
struct Groups(Vec<(u32, String, InvariantChecker)>);

impl Derived for Groups {
    fn of(facts: &Facts<'_>) -> Self {
        let groups = groups(facts.plan).map(|group| {
            let observations = facts.observations_of(group);
            let checker = InvariantChecker::of(group.first, group.replicas, observations);
            (group.first, group.label.clone(), checker)
        });
        Self(groups.collect())
    }
}

/// Checks a safety property in every group that `gives` selects by its first process. A violation takes precedence.
pub(in crate::stores) fn judge(
    facts: &Facts<'_>,
    gives: fn(&Plan, u32) -> bool,
    promise: fn(&InvariantChecker) -> Finding,
) -> Judgement {
    let groups = facts.get::<Groups>();
    let wanted = groups.0.iter();
    let wanted = wanted.filter(|(first, ..)| gives(facts.plan, *first));
    let findings = wanted.map(|(_, label, checker)| (label, promise(checker)));
    let worst =
        findings.min_by_key(|(_, finding)| (finding.broken.is_none(), finding.cases.0 == 0));
    match worst {
        Some((label, finding)) => judgement(facts.plan, label, finding),
        None => Judgement::empty("consensus groups"),
    }
}

fn judgement(plan: &Plan, label: &str, finding: Finding) -> Judgement {
    let evidence = finding.broken.map(|broken| {
        let names: Vec<_> = broken
            .processes
            .iter()
            .map(|process| plan.process_label(*process))
            .collect();
        Evidence {
            at: broken.at.as_secs(),
            requests: Vec::new(),
            says: format!(
                "At {:.3} s, {}.",
                broken.at.as_secs(),
                broken.how.says(&names)
            ),
            processes: broken.processes,
        }
    });
    let says = match &evidence {
        Some(evidence) => format!("{label}: {}", evidence.says),
        None => format!("{label}: {}", finding.says),
    };
    let (count, cases) = finding.cases;
    Judgement::checked(count, cases, says, evidence)
}
