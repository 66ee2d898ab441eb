//! Rejects options that the selected model would silently ignore.

use netsplit_base::params::Issue;

use super::checker::{CheckOptions, Checker};
use super::linearizability::{FailedCas, Model, Nil};
use super::workloads::{Workload, is_keyed_set};
use crate::history::workload::WorkloadOperation;
use crate::history::{Keys, Value};

/// Checks that the model honours every option that differs from its default. `steps` are the operations of a workload.
pub(super) fn validate(
    judge: Checker,
    question: &CheckOptions,
    steps: &[WorkloadOperation],
) -> Result<(), Issue> {
    let CheckOptions { options, reading, .. } = question;
    let option_error = |found: &str, expected: &str| {
        Err(Issue::whole(format!("expected {expected} for model {}, found {found}", judge.name())))
    };
    let initial = &options.initial;
    let (is_valid_initial, expected) = match judge {
        Checker::Workload(Workload::Bank | Workload::Counter) => {
            (matches!(initial, Value::Int(_)), "an integer")
        }
        Checker::Workload(Workload::ListAppend | Workload::Set | Workload::Queue) => {
            let is_empty = matches!(initial, Value::Form(form) if form == "[]" || form == "#{}");
            (is_empty, "nil or [] (the initial state is empty)")
        }
        Checker::Workload(Workload::LongFork) => (false, "nil (keys are initially absent)"),
        Checker::Keys(Model::Mutex) => (*initial == Value::Int(1), "nil (free) or 1 (held)"),
        Checker::Workload(Workload::RwRegister | Workload::MultiRegister) | Checker::Keys(_) => {
            (true, "")
        }
    };
    if *initial != Value::Nil && !is_valid_initial {
        return option_error(&format!("--initial {initial}"), expected);
    }
    let Checker::Workload(workload) = judge else {
        return Ok(());
    };
    let supports_unknown_nil =
        matches!(workload, Workload::ListAppend | Workload::RwRegister | Workload::MultiRegister);
    if options.nil == Nil::Unknown && !supports_unknown_nil {
        return option_error("--nil unknown", "--nil absent");
    }
    if options.failed_cas == FailedCas::NoEffect {
        return option_error("--failed-cas", "no --failed-cas option");
    }
    if reading.read_value.as_ref().is_some_and(|field| field != "value") {
        return option_error("--read-value", "only the field \"value\"");
    }
    let supported_keys = match workload {
        Workload::Set if is_keyed_set(steps) => Keys::Tuples,
        Workload::Set | Workload::Bank | Workload::Counter | Workload::Queue => Keys::None,
        Workload::ListAppend
        | Workload::RwRegister
        | Workload::MultiRegister
        | Workload::LongFork => Keys::Detect,
    };
    if ![Keys::Detect, supported_keys].contains(&reading.keys) {
        let [found, expected_option] =
            [reading.keys, supported_keys].map(|keys| format!("--keys {}", keys.name()));
        return option_error(&found, &expected_option);
    }
    Ok(())
}
