//! `check`: checks an external history against a consistency model or a workload's invariants.

use std::borrow::Cow;
use std::io::Read;

use flate2::read::MultiGzDecoder;
use netsplit_base::params::{Issue, Issues};
use netsplit_base::summary::CheckOutcome;
use netsplit_checker::history::{LARGEST, ReadOptions};
use netsplit_checker::verdicts::checker::{
    self, CheckOptions, CheckedHistory, CheckedWorkload, Report,
};
use netsplit_checker::verdicts::isolation::IsolationLevel;
use netsplit_checker::verdicts::linearizability::Options;
use netsplit_formats::input::decode;
use serde::Serialize;

use crate::arguments::Check;
use crate::output;
use crate::progress::Progress;
use crate::report;
use crate::source;

/// Checks a history and prints the verdict.
///
/// # Errors
/// If the history cannot be read, or has an operation that the data model does not support.
pub(super) fn check(check: &Check) -> Result<CheckOutcome, Issues> {
    let result = check_history(check)?;
    match &result.judged {
        CheckedHistory::Keys(judged) if check.json => {
            output::print_json(&report::check_result_json(judged))
        }
        CheckedHistory::Keys(judged) => output::print(&report::format_check_result(judged)),
        CheckedHistory::Workload(judged) => print_workload(judged, &result, check.json),
    }?;
    Ok(result.judged.holds())
}

/// The JSON output for a checked workload.
#[derive(Serialize)]
struct WorkloadJson<'a> {
    holds: Option<bool>,
    says: &'a str,
    evidence: Vec<&'a str>,
    model: &'a str,
    consistency: Option<&'a str>,
    anomalies: &'a [String],
}

fn print_workload(
    judged: &CheckedWorkload,
    result: &Report,
    is_json: bool,
) -> Result<bool, Issues> {
    let judgement = &judged.judgement;
    let evidence = judgement.evidence.iter().map(|fault| fault.says.as_str());
    if is_json {
        return output::print_json(&WorkloadJson {
            holds: match judgement.holds {
                CheckOutcome::Yes => Some(true),
                CheckOutcome::No => Some(false),
                CheckOutcome::Undecided => None,
            },
            says: &judgement.says,
            evidence: evidence.collect(),
            model: judged.workload.name(),
            consistency: result.level.map(IsolationLevel::name),
            anomalies: &result.anomalies,
        });
    }
    let evidence = evidence.map(|line| format!("  {}\n", output::sanitize_line(line)));
    let text = format!("{}\n{}", judgement.says, evidence.collect::<String>());
    output::print(&output::sanitize(&text))
}

fn check_history(check: &Check) -> Result<Report, Issues> {
    let bytes = source::read_history(&check.source)?;
    let add_file_name = |issue| with_file_name(&check.source, issue);
    let check_request = CheckOptions {
        judge: check.model,
        consistency: None,
        reading: ReadOptions { keys: check.keys, read_value: check.read_value.clone() },
        options: Options {
            initial: check.initial.clone(),
            nil: check.nil,
            failed_cas: check.failed_cas,
            steps: check.max_steps,
            ..Options::default()
        },
    };
    let progress = Progress::spinner("reading the history");
    let text = decode(&decompress(&bytes).map_err(add_file_name)?);
    let text = text.map_err(|error| add_file_name(Issue::whole(error.problem)))?;
    let on_check_start =
        |count| progress.set_message(&format!("checking {}", report::counted(count, "operation")));
    checker::check(text.as_bytes(), &check_request, check.consistency, on_check_start)
        .map_err(add_file_name)
}

/// First bytes of a file compressed by gzip.
const GZIP_MAGIC: [u8; 2] = [0x1f, 0x8b];

/// Decompresses gzip input. Other input is returned unchanged.
fn decompress(bytes: &[u8]) -> Result<Cow<'_, [u8]>, Issue> {
    if !bytes.starts_with(&GZIP_MAGIC) {
        return Ok(Cow::Borrowed(bytes));
    }
    let mut text = Vec::new();
    let decoder = MultiGzDecoder::new(bytes);
    decoder
        .take(LARGEST as u64 + 1)
        .read_to_end(&mut text)
        .map_err(|error| Issue::whole(format!("cannot decompress this gzip file ({error})")))?;
    if text.len() > LARGEST {
        return Err(Issue::whole(format!(
            "the decompressed file exceeds the limit of {LARGEST} bytes"
        )));
    }
    Ok(Cow::Owned(text))
}

/// Prefixes the issue's position with the name of the history file.
fn with_file_name(name: &str, issue: Issue) -> Issues {
    let separator = if issue.path.is_empty() { "" } else { ", " };
    Issue { path: format!("{}{separator}{}", source::display_name(name), issue.path), ..issue }
        .into()
}
