//! The oracle: continues a run past its end and reads the data back.
//!
//! Every write reads the version that it replaces. The chain of versions behind an audited value therefore lists the surviving commits,
//! without relying on a database's own report of its losses.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use netsplit_base::random::Seed;
use netsplit_base::time::Span;
use netsplit_engine::plan::Plan;
use netsplit_engine::recording::{Observation, Recording, TraceEvent};
use netsplit_engine::simulation::Simulation;
use netsplit_engine::vocabulary::{
    CommitmentChange, Observed, Outcome, ReportName, SagaChange, TransactionChange,
};
use netsplit_machines::events::EventChange;
use netsplit_machines::transactions::saga::{Phase, SagaOutcome};
use netsplit_machines::transactions::two_phase::{BranchState, Decision};
use netsplit_scenario::runner;
use netsplit_tests::labs;
use serde_json::json;

use super::design::{DURATION_MS, Design, INITIAL_BALANCE, ROW_COUNT, millis, push};

/// The results of an audit.
#[derive(Default)]
pub(super) struct AuditFindings {
    /// The first violation of each verdict's guarantee.
    pub(super) violations: BTreeMap<&'static str, String>,
    /// True if data or events still changed during the audit.
    pub(super) is_unsettled: bool,
    pub(super) has_lost_commits: bool,
}

#[derive(Default)]
struct Commit {
    request: u32,
    /// The version that was read, by item.
    read_versions: BTreeMap<u32, u32>,
    writes: BTreeMap<u32, i64>,
}

struct Audit<'a> {
    design: &'a Design,
    plan: &'a Plan,
    recording: &'a Recording,
    /// The net change that each request made to each counter or participant.
    net_changes: BTreeMap<u32, BTreeMap<String, i64>>,
    findings: AuditFindings,
}

/// Audits the data left by `judged_run`, the run whose verdicts are under test.
pub(super) fn audit(design: &Design, seed: u32, judged_run: &Recording) -> AuditFindings {
    let mut scenario = design.scenario.clone();
    scenario["duration"] = millis(DURATION_MS + 2500);
    for path in ["global.errors", "global.loss"] {
        push(
            &mut scenario["faults"],
            json!({ "fault": "set", "at": millis(DURATION_MS + 1), "path": path, "value": "0%" }),
        );
    }
    let mut plan = runner::plan(&labs::document(scenario)).expect("a valid scenario");
    // Disable rate limiting in the trace, so that it records every balance change.
    plan.tracing.load_gap = Span::ZERO;
    let plan = Arc::new(plan);
    let recording = Simulation::new(Arc::clone(&plan), Seed(u64::from(seed))).run();
    let later_observations = recording
        .observations
        .strip_prefix(&judged_run.observations[..])
        .expect("the audit continues the same run");
    let mut audit = Audit {
        design,
        plan: &plan,
        recording: &recording,
        net_changes: BTreeMap::new(),
        findings: AuditFindings::default(),
    };
    audit.findings.is_unsettled =
        later_observations.iter().any(|observation| audit.is_progress(observation));
    for (name, counters) in &design.counters_by_database {
        audit.check_database(name, counters);
    }
    for name in &design.participants {
        audit.check_participant(name);
    }
    audit.check_atomicity();
    audit.findings
}

impl<'a> Audit<'a> {
    fn record_violation(&mut self, verdict: &'static str, evidence: String) {
        self.findings.violations.entry(verdict).or_insert(evidence);
    }

    fn is_from_user(&self, request: u32) -> bool {
        Some(self.recording.operations[request as usize].client) == self.plan.shape.node("users")
    }

    fn is_progress(&self, observation: &Observation) -> bool {
        match observation.what {
            Observed::Saga { .. } | Observed::Commitment { .. } => true,
            Observed::Transaction { request, .. }
            | Observed::Event { change: EventChange::Published { request }, .. } => {
                self.is_from_user(request)
            }
            _ => false,
        }
    }

    fn node_observations(&self, name: &str) -> impl Iterator<Item = Observed> + use<'a> {
        let shape = &self.plan.shape;
        let node = shape.node(name);
        let observations = self.recording.observations.iter();
        observations
            .filter(move |observation| {
                Some(shape.processes[observation.process as usize].node) == node
            })
            .map(|observation| observation.what)
    }

    fn record_change(&mut self, request: u32, name: &str, amount: i64) {
        *self.net_changes.entry(request).or_default().entry(name.to_owned()).or_default() += amount;
    }

    /// Returns a database's commits by version, excluding read-only transactions.
    fn commits_by_version(&self, name: &str) -> BTreeMap<u32, Commit> {
        let mut commits = BTreeMap::new();
        let mut pending_commit = Commit::default();
        for observed in self.node_observations(name) {
            let Observed::Transaction { request, change } = observed else {
                continue;
            };
            pending_commit.request = request;
            match change {
                TransactionChange::Read { item, commit } => {
                    pending_commit.read_versions.extend([(item, commit)]);
                }
                TransactionChange::Wrote { item, value } => {
                    pending_commit.writes.extend([(item, value)]);
                }
                TransactionChange::Committed { commit } => {
                    let duplicate = commits.insert(commit, std::mem::take(&mut pending_commit));
                    assert!(commit == 0 || duplicate.is_none(), "{name} reuses version {commit}");
                }
                _ => {}
            }
        }
        commits.remove(&0);
        commits
    }

    /// Returns the commits that produced the final values, in order. Reports a row as locked if no auditor could rewrite it.
    fn surviving_commits(&mut self, name: &str, columns: u32) -> Vec<Commit> {
        let mut commits = self.commits_by_version(name);
        let mut surviving_versions = BTreeSet::new();
        for item in 0..ROW_COUNT * columns {
            let last_write = commits.iter().rfind(|(_, commit)| commit.writes.contains_key(&item));
            if last_write.is_none_or(|(_, commit)| {
                self.recording.operations[commit.request as usize].arrived.0
                    < u64::from(DURATION_MS) * 1_000_000
            }) {
                self.record_violation(
                    "nobody-in-doubt",
                    format!("row {} of {name} is locked", item / columns),
                );
            }
            let mut version = last_write.map_or(0, |(version, _)| *version);
            while version != 0 {
                surviving_versions.insert(version);
                version = commits[&version].read_versions[&item];
            }
        }
        self.findings.has_lost_commits |= surviving_versions.len() < commits.len();
        commits.retain(|version, _| surviving_versions.contains(version));
        commits.into_values().collect()
    }

    fn check_database(&mut self, name: &str, counters: &[String]) {
        let column_count = counters.len() * 2;
        let commits = self.surviving_commits(name, column_count as u32);
        let mut rows = vec![vec![0; column_count]; ROW_COUNT as usize];
        let net_counts =
            |row: &[i64]| -> Vec<_> { row.chunks(2).map(|pair| pair[0] - pair[1]).collect() };
        for commit in &commits {
            for (&item, &value) in &commit.writes {
                let (row, column) = (item as usize / column_count, item as usize % column_count);
                let change = value - std::mem::replace(&mut rows[row][column], value);
                assert_eq!(
                    change.abs(),
                    i64::from(self.is_from_user(commit.request)),
                    "{name}: a user changes a value by 1, and an auditor by 0"
                );
                self.record_change(
                    commit.request,
                    &counters[column / 2],
                    [change, -change][column % 2],
                );
                let row_net_counts = net_counts(&rows[row]);
                if row_net_counts.iter().any(|net| !(0..=row_net_counts[0]).contains(net)) {
                    self.record_violation(
                        "rules-hold",
                        format!("row {row} of {name} was {row_net_counts:?}"),
                    );
                }
            }
        }
        for (row, nets) in rows.iter().map(|row| net_counts(row)).enumerate() {
            if nets.iter().any(|net| *net < 0 || *net != nets[0]) {
                self.record_violation("adds-up", format!("row {row} of {name} ends as {nets:?}"));
            }
        }
        if let Some(broker) = self.design.scenario["nodes"][name]["outbox"]["to"].as_str() {
            self.check_outbox(broker, &commits);
        }
    }

    /// Checks that the outbox published each commit at least once, and published nothing for requests that did not commit.
    fn check_outbox(&mut self, broker: &str, commits: &[Commit]) {
        let mut counts = BTreeMap::<u32, (u32, u32)>::new();
        for commit in commits {
            counts.entry(commit.request).or_default().0 += 1;
        }
        for observed in self.node_observations(broker) {
            if let Observed::Event { change: EventChange::Published { request }, .. } = observed {
                counts.entry(request).or_default().1 += 1;
            }
        }
        for (request, (commits, events)) in counts {
            if self.is_from_user(request) && (commits == 0 || events < commits) {
                self.record_violation(
                    "rows-and-events",
                    format!(
                        "request {request} has {commits} commits and {events} events at {broker}"
                    ),
                );
            }
        }
    }

    fn last_reported_value(&self, node: &str, report_name: ReportName) -> i64 {
        let shape = &self.plan.shape;
        let last_value = self.recording.entries.iter().rev().find_map(|entry| match entry.what {
            TraceEvent::Report { process, name, value }
                if name == report_name
                    && Some(shape.processes[process as usize].node) == shape.node(node) =>
            {
                Some(value)
            }
            _ => None,
        });
        last_value.unwrap_or(0).cast_signed()
    }

    /// Attributes the change of a participant's total balance to requests.
    fn check_participant(&mut self, name: &str) {
        let mut branches = BTreeSet::new();
        for observed in self.node_observations(name) {
            match observed {
                Observed::Saga { saga, change: SagaChange::Step { change, .. } } => {
                    self.record_change(saga as u32, name, change.into());
                }
                Observed::Commitment {
                    transaction,
                    change: CommitmentChange::Part { life, turn: BranchState::Committed, .. },
                } => {
                    branches.insert((transaction, life));
                }
                Observed::Commitment {
                    transaction,
                    change: CommitmentChange::Lost { life, .. },
                } => {
                    branches.remove(&(transaction, life));
                }
                _ => {}
            }
        }
        for (transaction, _) in branches {
            self.record_change(transaction as u32, name, self.design.expected_changes[name]);
        }
        if self.last_reported_value(name, ReportName::InDoubt) > 0 {
            self.record_violation("nobody-in-doubt", format!("{name} holds a lock"));
        }
        let balance_change = self.last_reported_value(name, ReportName::Balance)
            - i64::from(ROW_COUNT * INITIAL_BALANCE);
        let recorded_change: i64 =
            self.net_changes.values().filter_map(|changes| changes.get(name)).sum();
        assert!(
            self.findings.is_unsettled || balance_change == recorded_change,
            "{name}: the balance changed by {balance_change}, and its records by {recorded_change}"
        );
    }

    /// For each request with a declared outcome, whether it succeeded. A response to the user overrides the orchestrator's log.
    fn success_by_request(&self) -> BTreeMap<u32, bool> {
        // A deposed leader may abandon a saga that its successor has finished.
        let abandoned_sagas =
            self.node_observations("order").filter_map(|observed| match observed {
                Observed::Saga { saga, change: SagaChange::GivenUp } => Some((saga as u32, false)),
                _ => None,
            });
        let logged_outcomes =
            self.node_observations("order").filter_map(|observed| match observed {
                Observed::Saga { saga, change: SagaChange::Phase(Phase::Ended(outcome)) } => {
                    Some((saga as u32, outcome == SagaOutcome::Completed))
                }
                Observed::Commitment {
                    transaction,
                    change: CommitmentChange::Decided(Decision::Committed),
                } => Some((transaction as u32, true)),
                _ => None,
            });
        let acknowledged_requests =
            (0..).zip(&self.recording.operations).filter(|(request, operation)| {
                self.is_from_user(*request) && operation.outcome == Some(Outcome::Success)
            });
        abandoned_sagas
            .chain(logged_outcomes)
            .chain(acknowledged_requests.map(|(request, _)| (request, true)))
            .collect()
    }

    /// Checks that each request applied either all of its changes exactly once or none, matching its outcome.
    fn check_atomicity(&mut self) {
        let verdict_id = if self.design.is_saga { "all-or-compensated" } else { "atomic" };
        let outcomes = self.success_by_request();
        for request in 0..self.recording.operations.len() as u32 {
            let mut changes = self.net_changes.remove(&request).unwrap_or_default();
            changes.retain(|_, change| *change != 0);
            // Check conservation per request, because opposite errors would cancel out in the total.
            let net_change: i64 =
                self.design.participants.iter().filter_map(|name| changes.get(name)).sum();
            if net_change != 0 {
                self.record_violation(
                    "money-conserved",
                    format!("request {request} changed the total by {net_change}"),
                );
            }
            let succeeded = outcomes.get(&request);
            let is_complete = changes == self.design.expected_changes && succeeded != Some(&false);
            let is_undone = changes.is_empty() && succeeded != Some(&true);
            if !is_complete && !is_undone {
                self.record_violation(
                    verdict_id,
                    format!("request {request} (succeeded: {succeeded:?}) left {changes:?}"),
                );
            }
        }
    }
}
