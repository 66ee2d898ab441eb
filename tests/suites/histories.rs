//! The history checker's page: its examples give the advertised results, and it offers every model.

use netsplit_base::summary::CheckOutcome;
use netsplit_checker::verdicts::checker::{CheckOptions, CheckedHistory, Checker, parse_and_check};
use netsplit_checker::verdicts::guarantees::GUARANTEES;
use netsplit_checker::verdicts::isolation::IsolationLevel;
use netsplit_checker::verdicts::workloads::WORKLOADS;

const CHECKER_PAGE: &str = include_str!("../../static/check/index.html");

fn check_example(example: &str) -> CheckedHistory {
    parse_and_check(example.as_bytes(), &CheckOptions::default(), |_| {}).expect("a sound history")
}

/// The detected model of an example, its verdict, and its first anomaly.
fn example_result(example: &str) -> (&'static str, CheckOutcome, String) {
    let check_result = check_example(example);
    let anomaly = match &check_result {
        CheckedHistory::Keys(judged) => judged.finding.says.clone(),
        CheckedHistory::Workload(judged) => judged.judgement.evidence[0].says.clone(),
    };
    (check_result.judge().name(), check_result.holds(), anomaly)
}

#[test]
fn example_histories_have_their_advertised_verdicts() {
    let (model, holds, message) =
        example_result(include_str!("../../static/check/examples/cas-register.edn"));
    assert_eq!((model, holds), ("cas-register", CheckOutcome::Yes), "{message}");
    let (model, holds, message) =
        example_result(include_str!("../../static/check/examples/stale-read.edn"));
    assert_eq!((model, holds), ("register", CheckOutcome::No));
    assert!(message.contains("read by client 2 at 0.026 s returned value 1, but"), "{message}");
    let (model, holds, message) =
        example_result(include_str!("../../static/check/examples/write-skew.edn"));
    assert_eq!((model, holds), ("list-append", CheckOutcome::No));
    assert!(message.starts_with("Write skew (G2-item): "), "{message}");
    let (model, holds, message) =
        example_result(include_str!("../../static/check/examples/bank.edn"));
    assert_eq!((model, holds), ("bank", CheckOutcome::No));
    assert!(
        message.contains("returns a total balance of 90; the expected total is 100"),
        "{message}"
    );
    let (model, holds, message) =
        example_result(include_str!("../../static/check/examples/queue.edn"));
    assert_eq!((model, holds), ("queue", CheckOutcome::No));
    assert_eq!(message, "Element 3 was successfully enqueued but never dequeued.");
}

/// The example histories, each with the models that accept it.
const HISTORIES: [(&str, &[&str]); 5] = [
    (include_str!("../../static/check/examples/cas-register.edn"), &["cas-register"]),
    (include_str!("../../static/check/examples/stale-read.edn"), &["register", "cas-register"]),
    (include_str!("../../static/check/examples/write-skew.edn"), &["list-append"]),
    (include_str!("../../static/check/examples/bank.edn"), &["bank"]),
    (include_str!("../../static/check/examples/queue.edn"), &["queue"]),
];

#[test]
fn a_history_of_another_model_is_refused_at_the_line_that_does_not_fit() {
    let models = ["register", "cas-register", "mutex"].into_iter();
    for model in models.chain(WORKLOADS.map(|(_, name)| name)) {
        for (history, compatible_models) in HISTORIES {
            let question = CheckOptions { judge: model.parse().ok(), ..CheckOptions::default() };
            let result = parse_and_check(history.as_bytes(), &question, |_| {});
            let Err(issue) = result else {
                assert!(compatible_models.contains(&model), "{model}: {history}");
                continue;
            };
            assert!(!compatible_models.contains(&model), "{model}: {issue}");
            netsplit_tests::sentence::check(&issue);
            assert!(issue.path.starts_with("line "), "{model}: {issue}");
            assert!(
                issue.problem.starts_with("expected ") && issue.problem.contains(", found "),
                "{model}: {issue}"
            );
        }
    }
}

#[test]
fn the_page_offers_every_model_and_consistency() {
    let models = ["register", "cas-register", "kv", "mutex"].into_iter();
    for model in models.chain(WORKLOADS.map(|(_, name)| name)) {
        assert!(model.parse::<Checker>().is_ok());
        assert!(CHECKER_PAGE.contains(&format!("<option value=\"{model}\">")), "{model}");
    }
    let guarantees = GUARANTEES.map(|(_, name)| name);
    let levels = IsolationLevel::ALL.iter().map(|level| level.name());
    for word in guarantees.into_iter().chain(levels) {
        assert!(CHECKER_PAGE.contains(&format!(">{word}: ")), "{word}");
    }
}
