//! Runs the checker on histories and counts how often its verdicts agree with the oracle.

use std::fmt;

use netsplit_base::summary::CheckOutcome;
use netsplit_checker::verdicts::checker::{CheckOptions, CheckedHistory, ConsistencyModel, check};

/// Returns the number of histories to generate per model.
pub(super) fn history_count() -> u64 {
    std::env::var("NETSPLIT_HISTORIES")
        .map_or(2_000, |count| count.parse().expect("NETSPLIT_HISTORIES is a number"))
}

/// The verdict of an oracle.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum OracleVerdict {
    Valid,
    Invalid,
    /// Published definitions disagree, so both verdicts are right.
    Disputed,
    /// No operation succeeded that could show a violation. The checker must be inconclusive.
    NothingToCheck,
}

impl OracleVerdict {
    pub(super) fn valid_if(is_valid: bool) -> Self {
        if is_valid { Self::Valid } else { Self::Invalid }
    }
}

/// The number of histories with one kind of result, and the shortest of them.
#[derive(Default)]
struct CaseCounter {
    count: u64,
    shortest: Option<String>,
}

impl CaseCounter {
    fn add(&mut self, seed: u64, text: &str, note: &str) {
        self.count += 1;
        let case = format!("seed {seed} {note}\n{text}");
        if self.shortest.as_ref().is_none_or(|shortest| case.len() < shortest.len()) {
            self.shortest = Some(case);
        }
    }
}

/// The results for one model at one level.
#[derive(Default)]
pub(super) struct Tally {
    name: String,
    question: CheckOptions,
    consistency: Option<ConsistencyModel>,
    total: u64,
    valid_count: u64,
    invalid_count: u64,
    disputed_count: u64,
    nothing_to_check: u64,
    false_passes: CaseCounter,
    false_alarms: CaseCounter,
    /// Histories with nothing to check that passed.
    empty_passes: CaseCounter,
    inconclusive: CaseCounter,
    refused: CaseCounter,
}

impl Tally {
    /// Creates an empty tally. `model` and `level` use the same names as `netsplit check`.
    pub(super) fn new(model: &str, level: Option<&str>, initial: Option<u32>) -> Self {
        let mut name = level.map_or(model.to_owned(), |level| format!("{model} {level}"));
        let mut question = CheckOptions {
            judge: Some(model.parse().expect("a known model")),
            ..CheckOptions::default()
        };
        if let Some(initial) = initial {
            question.options.initial = initial.to_string().parse().expect("a number");
            name = format!("{name} --initial {initial}");
        }
        Self {
            name,
            question,
            consistency: level.map(|level| level.parse().expect("a known level")),
            ..Self::default()
        }
    }

    /// Checks a history and records the result. If `has_evidence` is false, the history has too few reads to fail, so a valid one may be inconclusive.
    pub(super) fn check_and_record(
        &mut self,
        seed: u64,
        text: &str,
        expected: OracleVerdict,
        has_evidence: bool,
    ) {
        self.total += 1;
        self.valid_count += u64::from(expected == OracleVerdict::Valid);
        self.invalid_count += u64::from(expected == OracleVerdict::Invalid);
        self.disputed_count += u64::from(expected == OracleVerdict::Disputed);
        let assert_no_problems = check(text.as_bytes(), &self.question, self.consistency, |_| {});
        let (holds, message) = match assert_no_problems
            .map(|assert_no_problems| assert_no_problems.judged)
        {
            Ok(CheckedHistory::Workload(judged)) => (judged.judgement.holds, judged.judgement.says),
            Ok(CheckedHistory::Keys(judged)) => (judged.finding.holds, judged.finding.says),
            Err(issue) => return self.refused.add(seed, text, &issue.to_string()),
        };
        let cases = match (expected, holds) {
            (OracleVerdict::Valid | OracleVerdict::Disputed, CheckOutcome::Yes)
            | (OracleVerdict::Invalid | OracleVerdict::Disputed, CheckOutcome::No) => return,
            (OracleVerdict::Invalid, CheckOutcome::Yes) => &mut self.false_passes,
            (OracleVerdict::NothingToCheck, CheckOutcome::Yes) => &mut self.empty_passes,
            (OracleVerdict::Valid | OracleVerdict::NothingToCheck, CheckOutcome::No) => {
                &mut self.false_alarms
            }
            (OracleVerdict::Invalid, CheckOutcome::Undecided) => &mut self.inconclusive,
            (OracleVerdict::Valid | OracleVerdict::Disputed, CheckOutcome::Undecided)
                if has_evidence =>
            {
                &mut self.inconclusive
            }
            (_, CheckOutcome::Undecided) => return self.nothing_to_check += 1,
        };
        cases.add(seed, text, &format!("(oracle: {expected:?}) {message}"));
    }

    fn problems(&self, must_decide: bool) -> Vec<String> {
        let reaches_one_percent = |count: u64| count * 100 >= self.total;
        let too_many_undecided = must_decide && reaches_one_percent(self.inconclusive.count);
        let problem_kinds = [
            ("false pass", &self.false_passes, true),
            ("false alarm", &self.false_alarms, true),
            ("pass with nothing to check", &self.empty_passes, true),
            ("refused", &self.refused, must_decide),
            ("1 % or more inconclusive", &self.inconclusive, too_many_undecided),
        ];
        let mut problems = Vec::new();
        for (kind, cases, is_problem) in problem_kinds {
            if let Some(case) = cases.shortest.as_ref().filter(|_| is_problem) {
                problems.push(format!("{}: {kind}, {case}", self.name));
            }
        }
        if !reaches_one_percent(self.valid_count) || !reaches_one_percent(self.invalid_count) {
            problems.push(format!("{}: under 1 % valid or invalid histories", self.name));
        }
        problems
    }
}

impl fmt::Display for Tally {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(
            f,
            "{}: {} histories ({} valid, {} invalid, {} disputed); {} false passes, {} false alarms, \
             {} inconclusive, {} refused; nothing to check: {} inconclusive, {} passed",
            self.name,
            self.total,
            self.valid_count,
            self.invalid_count,
            self.disputed_count,
            self.false_passes.count,
            self.false_alarms.count,
            self.inconclusive.count,
            self.refused.count,
            self.nothing_to_check,
            self.empty_passes.count,
        )
    }
}

/// Asserts no false pass, no false alarm, no refusal and under 1 % inconclusive.
pub(super) fn assert_agreement(tallies: &[Tally]) {
    assert_no_problems(tallies, true);
}

/// Asserts no false pass and no false alarm.
pub(super) fn assert_soundness(tallies: &[Tally]) {
    assert_no_problems(tallies, false);
}

fn assert_no_problems(tallies: &[Tally], must_decide: bool) {
    let mut problems = Vec::new();
    for tally in tallies {
        println!("{tally}");
        problems.extend(tally.problems(must_decide));
    }
    assert!(problems.is_empty(), "\n{}", problems.join("\n"));
}
