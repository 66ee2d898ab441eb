//! `check`: judges whether a history from elsewhere is linearizable, or what its workload promises.

use std::borrow::Cow;
use std::io::Read;

use flate2::read::MultiGzDecoder;
use netsplit_core::history::{LARGEST, ReadOptions};
use netsplit_core::input::decode;
use netsplit_core::params::{Issue, Issues};
use netsplit_core::summary::Holds;
use netsplit_core::verdicts::isolation::IsolationLevel;
use netsplit_core::verdicts::judge::{self, Judged, JudgedWorkload, Question, Report};
use netsplit_core::verdicts::linearizability::Options;
use serde::Serialize;

use crate::arguments::Check;
use crate::output;
use crate::progress::Progress;
use crate::report;
use crate::source;

/// Checks a history and says whether it is linearizable, or what its workload promises.
///
/// # Errors
/// If it cannot be read, or has an operation that the model does not have.
pub(super) fn check(check: &Check) -> Result<Holds, Issues> {
    let result = checked(check)?;
    match &result.judged {
        Judged::Keys(judged) if check.json => output::print_json(&report::judged_json(judged)),
        Judged::Keys(judged) => output::print(&report::judged_text(judged)),
        Judged::Workload(judged) => print_workload(judged, &result, check.json),
    }?;
    Ok(result.judged.holds())
}

/// A judged workload as JSON.
#[derive(Serialize)]
struct Shown<'a> {
    holds: Option<bool>,
    says: &'a str,
    evidence: Vec<&'a str>,
    model: &'a str,
    consistency: Option<&'a str>,
    anomalies: &'a [String],
}

fn print_workload(judged: &JudgedWorkload, result: &Report, is_json: bool) -> Result<bool, Issues> {
    let found = &judged.judgement;
    let evidence = found.evidence.iter().map(|fault| fault.says.as_str());
    if is_json {
        return output::print_json(&Shown {
            holds: match found.holds {
                Holds::Yes => Some(true),
                Holds::No => Some(false),
                Holds::Undecided => None,
            },
            says: &found.says,
            evidence: evidence.collect(),
            model: judged.workload.name(),
            consistency: result.level.map(IsolationLevel::name),
            anomalies: &result.anomalies,
        });
    }
    let evidence = evidence.map(|one| format!("  {}\n", output::one_line(one)));
    let text = format!("{}\n{}", found.says, evidence.collect::<String>());
    output::print(&output::harmless(&text))
}

fn checked(check: &Check) -> Result<Report, Issues> {
    let bytes = source::history(&check.source)?;
    let placed = |issue| placed(&check.source, issue);
    let question = Question {
        judge: check.model,
        consistency: None,
        reading: ReadOptions {
            keys: check.keys,
            read_value: check.read_value.clone(),
        },
        options: Options {
            initial: check.initial.clone(),
            nil: check.nil,
            failed_cas: check.failed_cas,
            steps: check.max_steps,
            ..Options::default()
        },
    };
    let progress = Progress::spinner("reading the history");
    let text = decode(&unpacked(&bytes).map_err(placed)?);
    let text = text.map_err(|refusal| placed(Issue::whole(refusal.problem)))?;
    let begins =
        |count| progress.set_message(&format!("checking {}", report::counted(count, "operation")));
    judge::check(text.as_bytes(), &question, check.consistency, begins).map_err(placed)
}

/// First bytes of a file compressed by gzip.
const GZIP: [u8; 2] = [0x1f, 0x8b];

/// The bytes, unpacked if they are compressed by gzip, as tests store their logs.
fn unpacked(bytes: &[u8]) -> Result<Cow<'_, [u8]>, Issue> {
    if !bytes.starts_with(&GZIP) {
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

/// The issue, with the name of the history before the line.
fn placed(name: &str, issue: Issue) -> Issues {
    let gap = if issue.path.is_empty() { "" } else { ", " };
    Issue {
        path: format!("{}{gap}{}", source::name(name), issue.path),
        ..issue
    }
    .into()
}
