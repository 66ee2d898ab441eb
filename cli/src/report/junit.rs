//! `JUnit` XML, which CI servers show as test results. The XML contains a failure or an error if and only if `run` exits with 1.

use std::time::Duration;

use netsplit_base::summary::{CheckOutcome, ObjectiveResult, Summary, Verdict};
use quick_junit::{NonSuccessKind, TestCase, TestCaseStatus, TestSuite};

use super::Report;

/// The report as `JUnit` XML.
pub(crate) fn junit_xml(report: &Report) -> String {
    let objectives = report.summary.objectives.iter();
    let slo_cases = objectives.map(|slo| slo_case(slo, report));
    let truncation = report.summary.truncated.iter();
    let slo_cases = slo_cases.chain(
        truncation.map(|reason| test_case("the run completes", CheckOutcome::Undecided, reason)),
    );
    let verdicts = report.summary.verdicts.iter();
    let verdict_cases = verdicts.map(|verdict| verdict_case(verdict, &report.summary));
    let mut slo_suite = test_suite(&format!("{}: objectives", report.title), slo_cases);
    let impact = report.impact.iter().map(|impact| format!("Impact: {}", impact.text));
    let notices: Vec<_> = impact
        .chain(report.summary.run_notices().map(|notice| format!("Notice: {notice}")))
        .collect();
    if !notices.is_empty() {
        slo_suite.set_system_out(notices.join("\n"));
    }
    let mut junit_report = quick_junit::Report::new("netsplit");
    junit_report.set_time(Duration::ZERO).add_test_suites([
        slo_suite,
        test_suite(&format!("{}: verdicts", report.title), verdict_cases),
    ]);
    // Serialisation fails only for a name or time that XML cannot represent, and the report has neither.
    let xml = junit_report.to_string().unwrap_or_default();
    // The library drops control characters, but not the two noncharacters that XML also forbids.
    xml.replace(['\u{fffe}', '\u{ffff}'], "")
}

/// Reporters need `time` and `classname`. All checks share one run, and the report must be reproducible, so every time is zero.
fn test_suite(name: &str, cases: impl Iterator<Item = TestCase>) -> TestSuite {
    let mut suite = TestSuite::new(name);
    suite.set_time(Duration::ZERO);
    for mut case in cases {
        case.set_classname(name).set_time(Duration::ZERO);
        suite.add_test_case(case);
    }
    suite
}

/// Builds the test case for an SLO.
fn slo_case(slo: &ObjectiveResult, report: &Report) -> TestCase {
    let mut case = test_case(&slo.want, slo.holds, &slo.says);
    if let Some(answer) = report.answer_to(&slo.want) {
        case.status.set_description(super::answer_lines(answer).join("\n"));
    }
    case
}

/// Builds the test case for a verdict. Only SLOs affect the exit code, so a verdict that did not pass is marked as skipped unless it is also an SLO.
fn verdict_case(verdict: &Verdict, summary: &Summary) -> TestCase {
    let is_objective = summary
        .objectives
        .iter()
        .any(|slo| netsplit_base::result_names::names_verdict(&slo.want, &verdict.id));
    let outcome_label = match verdict.holds {
        CheckOutcome::No if !is_objective => "Failed",
        CheckOutcome::Undecided if !is_objective => "Inconclusive",
        CheckOutcome::Yes | CheckOutcome::No | CheckOutcome::Undecided => {
            return test_case(&verdict.id, verdict.holds, &verdict.says);
        }
    };
    let mut status = TestCaseStatus::skipped();
    status.set_message(format!(
        "{outcome_label}, but this verdict is reported as a skipped test because it is not listed in `slos`. {}",
        verdict.says
    ));
    TestCase::new(&verdict.id, status)
}

fn test_case(name: &str, outcome: CheckOutcome, message: &str) -> TestCase {
    let kind = match outcome {
        CheckOutcome::Yes => return TestCase::new(name, TestCaseStatus::success()),
        CheckOutcome::No => NonSuccessKind::Failure,
        CheckOutcome::Undecided => NonSuccessKind::Error,
    };
    let mut status = TestCaseStatus::non_success(kind);
    status.set_message(message);
    TestCase::new(name, status)
}
