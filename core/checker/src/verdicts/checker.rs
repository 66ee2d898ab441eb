//! The entry point for checking a history file: parses the file, then runs the requested or detected checker.

use std::str::FromStr;

use netsplit_base::params::{Issue, join_names, shorten};
use netsplit_base::summary::CheckOutcome;

use super::guarantees::{self, GUARANTEES, Guarantee};
use super::isolation::{IsolationLevel, LEVELS, Level};
use super::linearizability::{Finding, Model, Options};
use super::workloads::{self, Workload, WorkloadVerdict};
use super::{initial_hint, settings};
use crate::history::workload::WorkloadOperation;
use crate::history::{self, History, Keys, ReadOptions, WriteOrder};

/// The checker to run on a history.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Checker {
    /// The checker for single-key operations, with the data type of each key (such as a register or lock).
    Keys(Model),
    /// The checker for a Jepsen workload, such as a set, bank or list-append test.
    Workload(Workload),
}

impl Checker {
    /// The checker's command-line name.
    pub fn name(self) -> &'static str {
        match self {
            Self::Keys(model) => model.name(),
            Self::Workload(workload) => workload.name(),
        }
    }
}

impl FromStr for Checker {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        let key_checker = text.parse().map(Self::Keys);
        key_checker.or_else(|key_error: String| {
            let workload = text.parse().map(Self::Workload);
            workload.map_err(|workload_error: String| {
                format!("{key_error}; for a whole workload, {workload_error}")
            })
        })
    }
}

/// The consistency guarantee or isolation level to check.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Consistency {
    /// A guarantee for operations on keys.
    Keys(Guarantee),
    /// An isolation level for transactions.
    Transactions(Level),
}

impl Consistency {
    /// The command-line name of the guarantee or isolation level.
    pub fn name(self) -> &'static str {
        match self {
            Self::Keys(guarantee) => guarantee.name(),
            Self::Transactions(level) => level.name(),
        }
    }
}

impl FromStr for Consistency {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        let key_guarantee = text.parse().map(Self::Keys);
        let parsed = key_guarantee.or_else(|_| text.parse().map(Self::Transactions));
        parsed.map_err(|_: String| {
            unknown_name_error(text, &join_names(LEVELS.map(|(_, name)| name)))
        })
    }
}

/// A consistency model that a history can be checked against. It extends [`Consistency`] with more isolation levels.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
#[non_exhaustive]
pub enum ConsistencyModel {
    /// A guarantee for operations on keys.
    Keys(Guarantee),
    /// An isolation level for transactions.
    Transactions(IsolationLevel),
}

impl ConsistencyModel {
    /// The name on the command line.
    pub fn name(self) -> &'static str {
        match self {
            Self::Keys(guarantee) => guarantee.name(),
            Self::Transactions(level) => level.name(),
        }
    }
}

impl From<Consistency> for ConsistencyModel {
    fn from(consistency: Consistency) -> Self {
        match consistency {
            Consistency::Keys(guarantee) => Self::Keys(guarantee),
            Consistency::Transactions(level) => Self::Transactions(level.into()),
        }
    }
}

impl FromStr for ConsistencyModel {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        let key_guarantee = text.parse().map(Self::Keys);
        let parsed = key_guarantee.or_else(|_| text.parse().map(Self::Transactions));
        parsed.map_err(|_: String| unknown_name_error(text, &level_names()))
    }
}

fn level_names() -> String {
    join_names(IsolationLevel::ALL.iter().map(|level| level.name()))
}

fn unknown_name_error(text: &str, levels: &str) -> String {
    format!(
        "expected a consistency model ({1}) or an isolation level ({levels}), found \"{0}\"",
        shorten(text),
        join_names(GUARANTEES.map(|(_, name)| name)),
    )
}

/// The options of a history check.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct CheckOptions {
    /// The checker; `None` detects it from the history's operations.
    pub judge: Option<Checker>,
    /// The guarantee to check; `None` means linearizable for keys, and serializable for transactions.
    pub consistency: Option<Consistency>,
    /// Parser options.
    pub reading: ReadOptions,
    /// Checker options. `options.model` is ignored: the data type comes from [`Self::judge`], or is detected from the history.
    pub options: Options,
}

/// A checked history, with its verdict.
#[derive(Clone, PartialEq, Debug)]
pub enum CheckedHistory {
    /// The result for a register, key-value or lock history.
    Keys(CheckedKeys),
    /// The result for a Jepsen workload history, such as a set, bank or list-append test.
    Workload(CheckedWorkload),
}

/// The check result of a register, key-value or lock history.
#[derive(Clone, PartialEq, Debug)]
pub struct CheckedKeys {
    /// The operation history that was checked.
    pub history: History,
    /// Where the file stores its keys.
    pub keys: Keys,
    /// True if the parser auto-detected that values are `[key value]` tuples.
    pub is_detected: bool,
    /// Options of the checker.
    pub options: Options,
    /// The guarantee that was checked.
    pub guarantee: Guarantee,
    /// The verdict, with a counterexample if the check failed.
    pub finding: Finding,
}

/// The check result of a Jepsen workload history, such as a set, bank or list-append test.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct CheckedWorkload {
    /// The Jepsen workload whose checker was used.
    pub workload: Workload,
    /// The checked isolation level, approximated by one of the four [`Level`] variants. [`Report::level`] has the exact level.
    pub level: Level,
    /// The operations, in the order of their invocations.
    pub steps: Vec<WorkloadOperation>,
    /// The verdict and the anomalies found.
    pub judgement: WorkloadVerdict,
}

impl CheckedHistory {
    /// The verdict: passed, failed or inconclusive.
    pub fn holds(&self) -> CheckOutcome {
        match self {
            Self::Keys(judged) => judged.finding.holds,
            Self::Workload(judged) => judged.judgement.holds,
        }
    }

    /// The checker that was used.
    pub fn judge(&self) -> Checker {
        match self {
            Self::Keys(judged) => Checker::Keys(judged.options.model),
            Self::Workload(judged) => Checker::Workload(judged.workload),
        }
    }
}

/// The result of [`check`].
#[derive(Clone, PartialEq, Debug)]
#[non_exhaustive]
pub struct Report {
    /// The parsed history, the verdict and any counterexample.
    pub judged: CheckedHistory,
    /// The isolation level that was checked, for `list-append` and `rw-register`.
    pub level: Option<IsolationLevel>,
    /// Elle's names for the anomalies found in a `list-append` or `rw-register` history, such as `G1a` or `G-single-realtime`; sorted.
    pub anomalies: Vec<String>,
}

/// Parses and checks a history. `on_start` is called with the number of operations before the check starts.
///
/// # Errors
/// Returns the first invalid line of the history, or an option that does not apply to its model.
pub fn parse_and_check(
    bytes: &[u8],
    question: &CheckOptions,
    on_start: impl FnOnce(usize),
) -> Result<CheckedHistory, Issue> {
    check(bytes, question, None, on_start).map(|report| report.judged)
}

/// Parses and checks a history like [`parse_and_check`], but supports every consistency model and also names the anomalies. If set, `consistency` overrides
/// [`CheckOptions::consistency`].
///
/// # Errors
/// The first invalid line of the history, or an option that does not apply to its model.
pub fn check(
    bytes: &[u8],
    question: &CheckOptions,
    consistency: Option<ConsistencyModel>,
    on_start: impl FnOnce(usize),
) -> Result<Report, Issue> {
    let consistency = consistency.or(question.consistency.map(ConsistencyModel::from));
    if let Some(Checker::Workload(workload)) = question.judge {
        let steps = history::workload::read(bytes)?;
        return check_workload(workload, steps, question, consistency, on_start);
    }
    let (parse_result, write_order) = match consistency {
        Some(ConsistencyModel::Keys(guarantee)) if guarantee != Guarantee::Linearizable => {
            (history::read_sessions(bytes, &question.reading), history::read_write_order(bytes)?)
        }
        Some(_) | None => (history::read_with(bytes, &question.reading), WriteOrder::Causal),
    };
    // A history that does not parse as single-key operations may be a Jepsen workload.
    let is_key_history = parse_result.as_ref().is_ok_and(|parsed| !parsed.has_nested_lists);
    if !is_key_history && question.judge.is_none() {
        let steps = history::workload::read(bytes);
        if let Some(workload) = steps.as_deref().ok().and_then(Workload::of) {
            return check_workload(workload, steps?, question, consistency, on_start);
        }
        if parse_result.is_err() && history::workload::is_workload(bytes) {
            return Err(steps.err().unwrap_or_else(|| Issue::whole(
                "expected a transaction that shows the workload, such as [[:append 1 2]] or [[:w 1 2]], found none; choose the workload with --model"
            )));
        }
    }
    let parsed_history = parse_result?;
    Ok(Report {
        judged: check_keys(
            parsed_history.history,
            parsed_history.keys,
            write_order,
            question,
            consistency,
            on_start,
        )?,
        level: None,
        anomalies: Vec::new(),
    })
}

fn check_workload(
    workload: Workload,
    steps: Vec<WorkloadOperation>,
    question: &CheckOptions,
    consistency: Option<ConsistencyModel>,
    on_start: impl FnOnce(usize),
) -> Result<Report, Issue> {
    let level = isolation_level(workload, consistency)?;
    settings::validate(Checker::Workload(workload), question, &steps)?;
    on_start(steps.len());
    let effective_level = level.unwrap_or_default();
    let (judgement, anomalies) =
        workloads::check_with_anomalies(workload, &steps, effective_level, &question.options)?;
    let result = CheckedHistory::Workload(CheckedWorkload {
        workload,
        level: effective_level.closest_level(),
        steps,
        judgement,
    });
    Ok(Report { judged: result, level, anomalies })
}

/// The isolation level to check; only `list-append` and `rw-register` have one.
fn isolation_level(
    workload: Workload,
    consistency: Option<ConsistencyModel>,
) -> Result<Option<IsolationLevel>, Issue> {
    let is_transactional = matches!(workload, Workload::ListAppend | Workload::RwRegister);
    match consistency {
        None => Ok(is_transactional.then(IsolationLevel::default)),
        Some(requested) if workload == Workload::MultiRegister => {
            let is_linearizable = requested == ConsistencyModel::Keys(Guarantee::Linearizable);
            is_linearizable.then_some(None).ok_or_else(|| {
                inapplicable_model_error(requested, "the transactions", "linearizable")
            })
        }
        Some(ConsistencyModel::Transactions(level)) if is_transactional => Ok(Some(level)),
        Some(requested) if is_transactional => {
            Err(inapplicable_model_error(requested, "the transactions", &level_names()))
        }
        Some(requested) => Err(inapplicable_model_error(requested, "the workload", "none")),
    }
}

/// The error for a consistency model that does not apply to this history.
fn inapplicable_model_error(consistency: ConsistencyModel, subject: &str, allowed: &str) -> Issue {
    Issue::whole(format!(
        "expected a consistency model that applies to {subject} of this history ({allowed}), found {}",
        consistency.name()
    ))
}

fn check_keys(
    history: History,
    keys: Keys,
    order: WriteOrder,
    question: &CheckOptions,
    consistency: Option<ConsistencyModel>,
    on_start: impl FnOnce(usize),
) -> Result<CheckedHistory, Issue> {
    let guarantee = match consistency {
        None => Guarantee::default(),
        Some(ConsistencyModel::Keys(guarantee)) => guarantee,
        Some(requested) => {
            let guarantee_names = join_names(GUARANTEES.map(|(_, name)| name));
            return Err(inapplicable_model_error(
                requested,
                "the key-value operations",
                &guarantee_names,
            ));
        }
    };
    on_start(history.operations.len());
    let model = match question.judge {
        Some(Checker::Keys(model)) => model,
        Some(Checker::Workload(_)) | None => Model::of(&history),
    };
    settings::validate(Checker::Keys(model), question, &[])?;
    let options = Options { model, ..question.options.clone() };
    let mut finding = guarantees::check_with_write_order(&history, &options, guarantee, order)
        .map_err(with_line_number)?;
    initial_hint::append_hint(&mut finding, &history, &options, guarantee, order);
    let mut operations = history.operations.iter();
    if finding.holds == CheckOutcome::Yes
        && !operations.any(|operation| options.observes_state(operation))
    {
        finding.holds = CheckOutcome::Undecided;
        "Inconclusive: the history has no read that returned a value, so there is nothing to check."
            .clone_into(&mut finding.says);
    }
    Ok(CheckedHistory::Keys(CheckedKeys {
        is_detected: question.reading.keys == Keys::Detect && keys == Keys::Tuples,
        history,
        keys,
        options,
        guarantee,
        finding,
    }))
}

/// Changes an error's location from "operation N" to "line N", because operations read from a file are numbered by line.
fn with_line_number(issue: Issue) -> Issue {
    Issue { path: issue.path.replace("operation ", "line "), ..issue }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn check_text(text: &str) -> Result<CheckedHistory, Issue> {
        parse_and_check(text.as_bytes(), &CheckOptions::default(), |_| {})
    }

    fn event(kind: &str, function: &str, value: &str) -> String {
        format!("{{:process 0, :type :{kind}, :f :{function}, :value {value}}}\n")
    }

    /// The name of the checker that is detected for `(function, value)` operations.
    fn detected_checker(operations: &[(&str, &str)]) -> &'static str {
        let event_pairs = operations.iter().map(|(function, value)| {
            event("invoke", function, value) + &event("ok", function, value)
        });
        let result = check_text(&event_pairs.collect::<String>()).unwrap();
        result.judge().name()
    }

    #[test]
    fn checker_is_detected_from_operations() {
        assert_eq!(detected_checker(&[("write", "1"), ("read", "1")]), "register");
        assert_eq!(detected_checker(&[("cas", "[1 2]")]), "cas-register");
        assert_eq!(detected_checker(&[("append", "\"a\"")]), "kv");
        assert_eq!(detected_checker(&[("acquire", "nil")]), "mutex");
        assert_eq!(detected_checker(&[("txn", "[[:append 1 1]]")]), "list-append");
        assert_eq!(detected_checker(&[("txn", "[[:r 1 []]]")]), "list-append");
        assert_eq!(detected_checker(&[("txn", "[[:w 1 1]]")]), "rw-register");
        assert_eq!(detected_checker(&[("txn", "[[:write 1 1]]")]), "multi-register");
        assert_eq!(detected_checker(&[("read", "{0 5}"), ("transfer", "{}")]), "bank");
        assert_eq!(detected_checker(&[("add", "1"), ("read", "1")]), "counter");
        assert_eq!(detected_checker(&[("add", "1"), ("read", "#{1}")]), "set");
        assert_eq!(detected_checker(&[("enqueue", "1"), ("dequeue", "1")]), "queue");
    }

    #[test]
    fn transactions_are_detected_from_their_values() {
        assert_eq!(detected_checker(&[("write", "[[:w 1 1]]")]), "rw-register");
        assert_eq!(detected_checker(&[("write", "[[1 2] [3 4]]")]), "register");
        assert_eq!(detected_checker(&[("read", "[[:r 1 1]]")]), "long-fork");
        let without_function = check_text("{:process 0, :type :invoke, :value [[:append :x 1]]}");
        assert_eq!(without_function.unwrap().judge().name(), "list-append");
    }

    #[test]
    fn unknown_functions_are_rejected_by_the_key_checker() {
        let error = check_text(&event("invoke", "fly", "1")).unwrap_err();
        let problem = error.to_string();
        assert!(
            problem.starts_with(
                "line 1: expected read, write, cas, get, put, append, acquire or release, found f "
            ),
            "{problem}"
        );
    }

    #[test]
    fn an_explicit_checker_overrides_detection() {
        let question =
            CheckOptions { judge: Some(Checker::Keys(Model::Register)), ..CheckOptions::default() };
        let cas = event("invoke", "cas", "[1 2]");
        let error = parse_and_check(cas.as_bytes(), &question, |_| {}).unwrap_err();
        let problem = error.to_string();
        assert!(
            problem.starts_with(
                "line 1: expected read or write for model register, found compare-and-set"
            ),
            "{problem}"
        );
        let transaction = event("invoke", "txn", "[[:w 1 1]]");
        assert!(parse_and_check(transaction.as_bytes(), &question, |_| {}).is_err());
    }

    /// Checks a history against the named consistency model.
    fn check_against(text: &str, consistency: &str) -> Result<CheckedHistory, String> {
        let question =
            CheckOptions { consistency: Some(consistency.parse()?), ..CheckOptions::default() };
        parse_and_check(text.as_bytes(), &question, |_| {}).map_err(|issue| issue.to_string())
    }

    #[test]
    fn consistency_model_must_match_the_history_type() {
        let stale_read = event("invoke", "write", "1")
            + &event("ok", "write", "1")
            + &event("invoke", "read", "nil").replace("process 0", "process 1")
            + &event("ok", "read", "nil").replace("process 0", "process 1");
        assert_eq!(check_text(&stale_read).unwrap().holds(), CheckOutcome::No);
        assert_eq!(check_against(&stale_read, "sequential").unwrap().holds(), CheckOutcome::Yes);
        let error = check_against(&stale_read, "serializable").unwrap_err();
        assert!(
            error.starts_with(
                "expected a consistency model that applies to the key-value operations"
            ),
            "{error}"
        );
        let transaction = event("invoke", "txn", "[[:w 1 1]]");
        let error = check_against(&transaction, "causal").unwrap_err();
        assert!(error.contains("read-committed"), "{error}");
        let bank = event("invoke", "transfer", "{}");
        let error = check_against(&bank, "serializable").unwrap_err();
        assert!(error.ends_with("of this history (none), found serializable"), "{error}");
        let unknown_model_error = check_against(&stale_read, "strong").unwrap_err();
        assert!(
            unknown_model_error.starts_with("expected a consistency model (linearizable"),
            "{unknown_model_error}"
        );
    }
}
