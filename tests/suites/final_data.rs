//! Verdicts on sagas, two-phase commit and outboxes agree with the final data of seeded designs.
//!
//! Each design runs three times. The first run ends when the system is idle and gives the verdicts. The second runs longer to read the data back. The
//! third stops during the traffic, to check that in-flight work causes no false alarm. `NETSPLIT_SEEDS=100` tests 2,000 designs. [`stores`] tests the
//! durability verdict in the same way.

mod audit;
mod design;
mod shapes;
mod stores;

use std::collections::BTreeMap;

use netsplit_base::summary::{CheckOutcome, Summary};
use netsplit_tests::labs;
use rayon::prelude::*;

use audit::AuditFindings;
use design::Design;

use crate::sample::{Sample, property_test};

const DESIGNS_PER_SEED: u32 = 20;

/// The verdicts that a safe design never fails.
const GUARANTEED_VERDICTS: [&str; 4] =
    ["all-or-compensated", "atomic", "money-conserved", "rows-and-events"];

/// The result of comparing a verdict with the data.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
enum Agreement {
    TruePass,
    TrueAlarm,
    FalsePass,
    FalseAlarm,
    Inconclusive,
    /// The final data cannot confirm or refute the verdict.
    Unverified,
}

#[derive(Default)]
struct AgreementReport {
    agreements: Vec<(&'static str, Agreement)>,
    failures: Vec<String>,
}

/// Returns the IDs of the verdicts that apply to `design`.
fn applicable_verdict_ids(design: &Design) -> impl Iterator<Item = &'static str> {
    let has_outbox = |name| design.scenario["nodes"][name]["outbox"].is_object();
    [
        ("all-or-compensated", design.is_saga),
        ("atomic", !design.is_saga),
        ("nobody-in-doubt", !design.is_saga),
        ("money-conserved", design.is_saga && !design.participants.is_empty()),
        ("adds-up", !design.counters_by_database.is_empty()),
        ("rules-hold", !design.counters_by_database.is_empty()),
        ("rows-and-events", design.counters_by_database.keys().any(has_outbox)),
    ]
    .into_iter()
    .filter_map(|(id, applies)| applies.then_some(id))
}

fn find_verdict<'a>(summary: &'a Summary, id: &str) -> (CheckOutcome, &'a str) {
    let verdict = summary.verdicts.iter().find(|verdict| verdict.id == id);
    let verdict = verdict.unwrap_or_else(|| panic!("the verdict {id} is missing"));
    (verdict.holds, &verdict.says)
}

fn compare_with_audit(id: &str, holds: CheckOutcome, findings: &AuditFindings) -> Agreement {
    let is_blocked = findings.violations.contains_key("nobody-in-doubt");
    match (holds, findings.violations.contains_key(id)) {
        (CheckOutcome::Undecided, _) => Agreement::Inconclusive,
        _ if findings.is_unsettled => Agreement::Unverified,
        (CheckOutcome::Yes, false) => Agreement::TruePass,
        (CheckOutcome::No, true) => Agreement::TrueAlarm,
        // A prepared branch can still commit, and its lock hides the row until then.
        (CheckOutcome::Yes, true) if id == "atomic" && is_blocked => Agreement::Unverified,
        // The invariant check also covers commits that a failover later discards, which the final data cannot show.
        (CheckOutcome::No, false) if id == "rules-hold" && findings.has_lost_commits => {
            Agreement::Unverified
        }
        (CheckOutcome::Yes, true) => Agreement::FalsePass,
        (CheckOutcome::No, false) => Agreement::FalseAlarm,
    }
}

/// Stops a safe design while transactions are in flight, and describes each guaranteed verdict that wrongly fails.
fn mid_run_false_alarms(design: &Design, seed: u32) -> Vec<String> {
    let mut scenario = design.scenario.clone();
    scenario["duration"] = "3s".into();
    let run = labs::run(&labs::document(scenario), seed);
    // Saga steps change the same row of a database, so its counters are equal whenever no saga is open.
    let is_guaranteed = |id| GUARANTEED_VERDICTS.contains(&id) || design.is_saga && id == "adds-up";
    let verdicts = run.summary.verdicts.iter();
    let alarms =
        verdicts.filter(|verdict| verdict.holds == CheckOutcome::No && is_guaranteed(&verdict.id));
    alarms
        .map(|verdict| {
            format!("false alarm of {} with a duration of 3s: {}", verdict.id, verdict.says)
        })
        .collect()
}

fn check_design(design: &Design, seed: u32) -> AgreementReport {
    let run = labs::run(&labs::document(design.scenario.clone()), seed);
    let findings = audit::audit(design, seed, &run.recording);
    let mut report = AgreementReport::default();
    for id in applicable_verdict_ids(design) {
        let (holds, message) = find_verdict(&run.summary, id);
        let agreement = compare_with_audit(id, holds, &findings);
        report.agreements.push((id, agreement));
        if matches!(agreement, Agreement::FalsePass | Agreement::FalseAlarm) {
            let violation = findings.violations.get(id);
            report.failures.push(format!(
                "{agreement:?} of {id}: {message} Violation in the data: {violation:?}"
            ));
        }
    }
    if design.is_safe && !design.loses_orchestrator {
        report.failures.extend(mid_run_false_alarms(design, seed));
        for (id, evidence) in &findings.violations {
            if !findings.is_unsettled
                && (GUARANTEED_VERDICTS.contains(id) || *id == "nobody-in-doubt")
            {
                report.failures.push(format!("a safe design violates {id}: {evidence}"));
            }
        }
    }
    report
}

/// Checks the design generated from `seed`, and prints its scenario on failure.
fn check_seed(seed: u32) -> AgreementReport {
    let design = design::generate(seed);
    let report = std::panic::catch_unwind(|| check_design(&design, seed)).unwrap_or_else(|_| {
        AgreementReport { failures: vec!["panicked".to_owned()], ..AgreementReport::default() }
    });
    for failure in &report.failures {
        println!("seed {seed}: {failure}\n{}", design.scenario);
    }
    report
}

fn verdicts_agree_with_the_final_data(sample: Sample) {
    let design_count = netsplit_tests::seeds(7).max(7) * DESIGNS_PER_SEED;
    let reports: Vec<_> =
        sample.campaign(1..=design_count).into_par_iter().map(check_seed).collect();
    let mut agreement_counts = BTreeMap::<_, BTreeMap<_, u32>>::new();
    for (id, agreement) in reports.iter().flat_map(|report| &report.agreements) {
        *agreement_counts.entry(*id).or_default().entry(*agreement).or_default() += 1;
    }
    for (id, counts) in &agreement_counts {
        println!("{id}: {counts:?}");
    }
    let failed_reports = reports.iter().filter(|report| !report.failures.is_empty());
    assert_eq!(failed_reports.count(), 0, "failures among {design_count} designs");
    if !sample.is_whole_campaign() {
        return;
    }

    let total: u32 = agreement_counts.values().flat_map(BTreeMap::values).sum();
    let percent = |agreement| {
        100 * agreement_counts.values().filter_map(|counts| counts.get(&agreement)).sum::<u32>()
            / total
    };
    assert!(percent(Agreement::TruePass) >= 40, "too few designs end right");
    assert!(percent(Agreement::TrueAlarm) >= 15, "too few designs end wrong");
    assert!(percent(Agreement::Inconclusive) <= 10, "too many verdicts are inconclusive");
    assert!(percent(Agreement::Unverified) <= 10, "too many verdicts are unverified");
    for (id, counts) in &agreement_counts {
        assert!(counts.contains_key(&Agreement::TruePass), "{id} never passes");
        assert!(counts.contains_key(&Agreement::TrueAlarm), "{id} never fails");
    }
}
property_test!(verdicts_agree_with_the_final_data);

/// An asynchronous failover loses a branch's commit, and the next failover brings it back.
#[test]
fn a_lost_commit_that_is_restored_is_atomic() {
    let report = check_seed(326);
    assert!(report.agreements.contains(&("atomic", Agreement::TruePass)));
}

/// The outbox publishes the event only after the second failover has brought back its row.
#[test]
fn the_event_of_a_restored_commit_is_no_phantom() {
    let report = check_seed(12);
    assert!(report.agreements.contains(&("rows-and-events", Agreement::TruePass)));
}
