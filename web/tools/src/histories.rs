//! Checks uploaded operation histories. `static/check/worker.js` calls it in a dedicated worker.
//!
//! Options, results and the history excerpt to draw are JSON.

use std::collections::BTreeSet;
use std::fmt::Display;
use std::str::FromStr;

use js_sys::{Function, Uint8Array};
use netsplit_analysis::views::{self, Excerpt};
use netsplit_base::params::capitalize;
use netsplit_base::summary::CheckOutcome;
use netsplit_checker::history::workload::{End, Tree};
use netsplit_checker::history::{Completion, History, ReadOptions, Value};
use netsplit_checker::verdicts::checker::{
    self, CheckOptions, CheckedHistory, CheckedWorkload, Report,
};
use netsplit_checker::verdicts::evidence;
use netsplit_checker::verdicts::evidence::HEADINGS;
use netsplit_checker::verdicts::linearizability::Options;
use netsplit_checker::verdicts::workloads::Workload;
use netsplit_formats::input;
use netsplit_picture::{excerpt, svg};
use serde_json::{Value as Json, json};
use wasm_bindgen::JsValue;
use wasm_bindgen::prelude::wasm_bindgen;

/// Checks a history. `question` holds the options of `netsplit check` by name; an empty option counts as absent. `on_start` receives the number of
/// operations before the check starts.
///
/// # Errors
/// If the history or an option is invalid.
#[wasm_bindgen(js_name = checkHistory, skip_typescript)]
pub fn check_history(
    bytes: &Uint8Array,
    question: &str,
    on_start: &Function,
) -> Result<String, String> {
    let report_count = |count: usize| {
        let _ = on_start.call1(&JsValue::NULL, &(count as f64).into());
    };
    check_report_json(&bytes.to_vec(), question, report_count).map(|answer| answer.to_string())
}

/// Draws the history excerpt of a result, `width` pixels wide.
///
/// # Errors
/// If `part` is not an excerpt from [`check_history`].
#[wasm_bindgen(js_name = drawHistory, skip_typescript)]
pub fn draw_history(part: &str, width: f64) -> Result<String, String> {
    let excerpt: Excerpt = serde_json::from_str(part).map_err(|cause| cause.to_string())?;
    Ok(svg::to_text(&excerpt::draw(&excerpt, width)))
}

fn check_report_json(
    bytes: &[u8],
    question: &str,
    on_start: impl FnOnce(usize),
) -> Result<Json, String> {
    let request = serde_json::from_str(question).map_err(|cause| cause.to_string())?;
    let text = input::decode(bytes).map_err(|refusal| refusal.problem)?;
    let report = checker::check(
        text.as_bytes(),
        &parse_options(&request)?,
        parse_option(&request, "consistency")?,
        on_start,
    );
    let report = report.map_err(|issue| issue.to_string())?;
    let result = &report.judged;
    let rows = evidence::rows(result).into_iter();
    let rows: Vec<Json> =
        rows.map(|row| json!({ "cells": row.cells, "last": row.is_last })).collect();
    let mut response = match result {
        CheckedHistory::Keys(checked) => json!({
            "says": capitalize(after_colon(&checked.finding.says)),
            "counts": history_counts(&checked.history),
            "remarks": evidence::parser_notes(checked),
            "minimal": checked.finding.violation.as_ref().is_none_or(|violation| violation.minimal),
        }),
        CheckedHistory::Workload(checked) => workload_json(checked),
    };
    response["holds"] = match result.holds() {
        CheckOutcome::Yes => true.into(),
        CheckOutcome::No => false.into(),
        CheckOutcome::Undecided => Json::Null,
    };
    response["verdict"] = verdict_headline(&report).into();
    response["anomalies"] = report.anomalies.as_slice().into();
    response["model"] = result.judge().name().into();
    response["headings"] = HEADINGS.as_slice().into();
    response["rows"] = rows.into();
    response["part"] = json!(views::excerpt(result));
    Ok(response)
}

/// Parses one option; `None` if it is absent or empty.
fn parse_option<T>(request: &Json, name: &str) -> Result<Option<T>, String>
where
    T: FromStr<Err: Display>,
{
    let text = request[name].as_str().filter(|text| !text.is_empty());
    let option = text.map(str::parse).transpose();
    option.map_err(|problem| format!("{name}: {problem}"))
}

fn parse_options(request: &Json) -> Result<CheckOptions, String> {
    let defaults = Options::default();
    Ok(CheckOptions {
        judge: parse_option(request, "model")?,
        consistency: None,
        reading: ReadOptions {
            keys: parse_option(request, "keys")?.unwrap_or_default(),
            read_value: parse_option(request, "read-value")?,
        },
        options: Options {
            initial: parse_option(request, "initial")?.unwrap_or(defaults.initial),
            nil: parse_option(request, "nil")?.unwrap_or(defaults.nil),
            failed_cas: parse_option(request, "failed-cas")?.unwrap_or(defaults.failed_cas),
            ..Options::default()
        },
    })
}

/// The verdict in a few words.
fn verdict_headline(report: &Report) -> String {
    let result = &report.judged;
    let passed = match result.holds() {
        CheckOutcome::Yes => true,
        CheckOutcome::No => false,
        CheckOutcome::Undecided => return "Inconclusive".to_owned(),
    };
    let pick_text =
        |if_passed: &str, if_failed: &str| if passed { if_passed } else { if_failed }.to_owned();
    match result {
        CheckedHistory::Keys(checked) => checked.guarantee.verdict(passed).to_owned(),
        CheckedHistory::Workload(checked) => match checked.workload {
            Workload::ListAppend | Workload::RwRegister => {
                let level = report.level.unwrap_or_default().name().replace('-', " ");
                pick_text(&capitalize(&level), &format!("Not {level}"))
            }
            Workload::MultiRegister => pick_text("Linearizable", "Not linearizable"),
            Workload::LongFork => pick_text("No long fork", "Long fork found"),
            Workload::Bank => pick_text("Bank invariants satisfied", "Bank invariants violated"),
            Workload::Counter => pick_text("Counter bounds satisfied", "Counter bounds violated"),
            Workload::Set | Workload::Queue => pick_text(
                "No lost or unexpected elements",
                "Elements were lost, or read without being added",
            ),
        },
    }
}

fn workload_json(result: &CheckedWorkload) -> Json {
    let judgement = &result.judgement;
    let cycle = judgement.evidence.first().map(|fault| &fault.circle);
    let cycle = cycle.into_iter().flatten();
    let cycle: Vec<Json> =
        cycle.map(|link| json!({ "code": link.code, "says": link.says })).collect();
    let mut anomalies = judgement.evidence.iter().map(|fault| fault.says.as_str());
    let is_transactional = matches!(result.workload, Workload::ListAppend | Workload::RwRegister);
    let summary = if judgement.holds == CheckOutcome::Yes && is_transactional {
        "Every read is valid, and the writes can be ordered without any dependency cycle that the isolation level forbids."
    } else {
        &judgement.says
    };
    let message = anomalies.next().unwrap_or(summary);
    // The anomaly's name precedes the list of the cycle's edges.
    let name = message.split_once(':').map_or(message, |(name, _)| name);
    // Any text after the edges is a caveat: the cycle is truncated, or it assumes a write order.
    let last_edge = cycle.last().and_then(|link| link["says"].as_str());
    let remark = last_edge.and_then(|edge| message.rsplit_once(edge));
    let remark = remark.map_or("", |(_, remark)| remark);
    json!({
        "says": match cycle.len() {
            0 => message.to_owned(),
            1 => format!("{name}."),
            _ => format!("{name}: these transactions form a forbidden dependency cycle.{remark}"),
        },
        "circle": cycle,
        "others": anomalies.collect::<Vec<_>>(),
        "counts": workload_counts(result),
        "minimal": true,
    })
}

fn history_counts(history: &History) -> [usize; 4] {
    let operations = history.operations.iter();
    let unknown_outcomes = operations.filter(|operation| operation.outcome == Completion::Unknown);
    [
        history.operations.len(),
        history.processes.len(),
        history.keys.len(),
        unknown_outcomes.count(),
    ]
}

/// Counts a workload's operations, processes, keys accessed by transactions, and operations with an unknown outcome.
fn workload_counts(result: &CheckedWorkload) -> [usize; 4] {
    let steps = &result.steps;
    let processes: BTreeSet<&str> = steps.iter().map(|step| step.process.as_str()).collect();
    let transactions = steps.iter().filter(|step| step.function == "txn");
    let micro_ops = transactions.flat_map(|step| step.asked.list().unwrap_or_default());
    let keys = micro_ops.filter_map(|part| part.list()?.get(1).and_then(Tree::leaf));
    let keys: BTreeSet<&Value> = keys.collect();
    let unknown_outcomes = steps.iter().filter(|step| step.end == End::Unknown);
    [steps.len(), processes.len(), keys.len(), unknown_outcomes.count()]
}

fn after_colon(text: &str) -> &str {
    text.split_once(": ").map_or(text, |(_, rest)| rest)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn check_text(text: &str, question: &str) -> Result<Json, String> {
        check_report_json(text.as_bytes(), question, |_| {})
    }

    const STALE_READ: &str = "{:process 0, :type :invoke, :f :write, :value 1}
        {:process 0, :type :ok, :f :write, :value 1}
        {:process 0, :type :invoke, :f :write, :value 2}
        {:process 0, :type :ok, :f :write, :value 2}
        {:process 1, :type :invoke, :f :read, :value nil}
        {:process 1, :type :ok, :f :read, :value 1}
        {:process 1, :type :invoke, :f :write, :value 3}";

    #[test]
    fn the_response_has_every_field_that_the_page_shows() {
        let result = check_text(STALE_READ, "{}").unwrap();
        assert_eq!(result["verdict"], "Not linearizable");
        assert_eq!(result["holds"], false);
        assert_eq!(result["model"], "register");
        assert_eq!(result["counts"], json!([4, 2, 1, 1]));
        let message = result["says"].as_str().unwrap();
        assert!(
            message.starts_with("The read by client 1 on line 6 returned value 1, but"),
            "{message}"
        );
        assert_eq!(result["rows"][2]["last"], true);
        let sequential = check_text(STALE_READ, r#"{ "consistency": "sequential" }"#).unwrap();
        assert_eq!(sequential["verdict"], "Sequentially consistent");
        let picture = draw_history(&result["part"].to_string(), 390.0).unwrap();
        assert!(picture.starts_with("<svg") && picture.contains("write 2"), "{picture}");
    }

    #[test]
    fn options_are_those_of_the_command_line() {
        let error = check_text(STALE_READ, r#"{ "model": "fast" }"#).unwrap_err();
        assert!(error.starts_with("model: "), "{error}");
        let nil_read_history = "{:process 0, :type :invoke, :f :read, :value nil}
            {:process 0, :type :ok, :f :read, :value nil}
            {:process 0, :type :invoke, :f :write, :value 1}
            {:process 0, :type :ok, :f :write, :value 1}
            {:process 0, :type :invoke, :f :read, :value nil}
            {:process 0, :type :ok, :f :read, :value 1}";
        let holds = |question| check_text(nil_read_history, question).unwrap()["holds"].clone();
        assert_eq!(holds(r#"{ "initial": "0" }"#), false);
        assert_eq!(holds(r#"{ "initial": "0", "nil": "unknown" }"#), true);
        assert_eq!(holds(r#"{ "initial": "", "nil": "" }"#), true);
    }

    #[test]
    fn a_cycle_is_reported_with_its_anomaly_and_dependencies() {
        let transactions =
            ["[[:r x []] [:append y 1]]", "[[:r y []] [:append x 2]]", "[[:r x [2]] [:r y [1]]]"];
        let events = transactions.iter().map(|transaction| {
            let event =
                |kind| format!("{{:process 0, :type :{kind}, :f :txn, :value {transaction}}}\n");
            event("invoke") + &event("ok")
        });
        let text: String = events.collect();
        let result = check_text(&text, "{}").unwrap();
        assert_eq!(result["verdict"], "Not serializable");
        assert_eq!(
            result["says"],
            "Write skew (G2-item): these transactions form a forbidden dependency cycle."
        );
        assert_eq!(result["circle"].as_array().map(Vec::len), Some(2));
        assert_eq!(result["counts"], json!([3, 1, 2, 0]));
        let snapshot_result =
            check_text(&text, r#"{ "consistency": "snapshot-isolation" }"#).unwrap();
        assert_eq!(snapshot_result["verdict"], "Snapshot isolation");
        let level = r#"{ "consistency": "strong-session-snapshot-isolation" }"#;
        let session_result = check_text(&text, level).unwrap();
        assert_eq!(session_result["verdict"], "Not strong session snapshot isolation");
        assert_eq!(session_result["anomalies"], json!(["G-single-process"]));
    }
}
