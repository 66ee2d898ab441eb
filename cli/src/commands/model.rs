//! `model`: builds a scenario from traces and manifests.

use std::collections::BTreeMap;
use std::fs;
use std::path::Path;

use netsplit_core::internal::{is_pod_usage, standardized};
use netsplit_core::params::{Issue, Issues, counted};
use netsplit_core::system_import::{EntryFit, FitReport, Importer};
use netsplit_core::unit::Unit;
use serde_json::json;

use crate::arguments::Model;
use crate::progress::Progress;
use crate::table::Table;
use crate::{output, source};

/// The file extensions that are read from a folder.
const EXTENSIONS: [&str; 6] = ["json", "jsonl", "ndjson", "yaml", "yml", "gz"];

/// Maximum number of files that the report lists one by one.
const MAX_LISTED: usize = 12;

/// Prints the scenario, and the fit report on standard error.
///
/// # Errors
/// If a file cannot be read, or no scenario can be built.
pub(super) fn model(model: &Model) -> Result<bool, Issues> {
    let mut importer = Importer::default();
    if let Some(probability) = model.sampling {
        importer.set_sampling(probability)?;
    }
    let mut skipped = Vec::new();
    let progress = Progress::bytes("reading");
    for source in &model.sources {
        for file in files(source, &mut skipped)? {
            let name = source::name(&file);
            progress.set_message(&format!("reading {name}"));
            importer.add_or_skip(name, progress.read(source::stream(&file)?))?;
        }
    }
    progress.spin("fitting the model");
    let mut built = progress.during(|| importer.finish())?;
    let skipped = skipped
        .iter()
        .map(|file| format!("Skipped {file}: it is not JSON, YAML or gzip."));
    built.report.notes.extend(skipped);
    if model.json {
        output::print_json(built.document.value())?;
        output::note(&json!(built.report).to_string());
    } else {
        output::print_json(&standardized(built.document.value()))?;
        for line in lines(&built.report) {
            output::note(&line);
        }
    }
    Ok(true)
}

/// A file itself, or the files below a folder in alphabetical order. Hidden files and links to folders are not followed.
fn files(source: &str, skipped: &mut Vec<String>) -> Result<Vec<String>, Issues> {
    if !Path::new(source).is_dir() {
        return Ok(vec![source.to_owned()]);
    }
    let entries = fs::read_dir(source).and_then(Iterator::collect::<Result<Vec<_>, _>>);
    let mut entries = entries.map_err(|error| Issue {
        path: source.to_owned(),
        problem: format!("cannot read this folder: {error}"),
    })?;
    entries.retain(|entry| !entry.file_name().to_string_lossy().starts_with('.'));
    entries.sort_by_key(fs::DirEntry::file_name);
    let mut paths = Vec::new();
    for entry in entries {
        let (path, name) = (entry.path(), entry.path().display().to_string());
        let ending = path.extension().unwrap_or_default();
        if entry.file_type().is_ok_and(|kind| kind.is_dir()) {
            paths.extend(files(&name, skipped)?);
        } else if path.is_file()
            && (EXTENSIONS
                .iter()
                .any(|known| ending.eq_ignore_ascii_case(known))
                || fs::File::open(&path).is_ok_and(is_pod_usage))
        {
            paths.push(name);
        } else {
            skipped.push(name);
        }
    }
    Ok(paths)
}

fn lines(report: &FitReport) -> Vec<String> {
    let read = |file: &netsplit_core::system_import::FileRead| {
        format!("Read {}: {}.", file.name, file.contents)
    };
    let mut lines = Vec::from_iter(report.coverage());
    lines.extend(report.files.iter().take(MAX_LISTED).map(read));
    if report.files.len() > MAX_LISTED {
        lines.push(format!(
            "Read {}.",
            counted(report.files.len() - MAX_LISTED, "more file")
        ));
    }
    let mut section = |title: &str, rows: Vec<String>| {
        if !rows.is_empty() {
            lines.extend([String::new(), title.to_owned()].into_iter().chain(rows));
        }
    };
    if report.traces > 0 {
        section("Services", indented(&report.services));
        section("Calls between services", calls(&report.edges));
    }
    section("Calls to untraced dependencies", calls(&report.leaf_calls));
    section("Workloads", workloads(report));
    section(
        "Addresses found in the manifests (each may indicate a call between services)",
        indented(&report.addresses),
    );
    section(
        "Addresses that match no Kubernetes Service",
        indented(&report.unknown_addresses),
    );
    for entry in &report.entries {
        let (traces, rate) = (
            counted(entry.traces, "trace"),
            Unit::PerSecond.print(entry.rate),
        );
        section(
            &format!("Latency of {} ({traces}, {rate})", entry.name),
            latencies(entry),
        );
    }
    section("Notes", indented(&report.notes));
    lines
}

fn indented(rows: &[String]) -> Vec<String> {
    rows.iter().map(|row| format!("  {row}")).collect()
}

fn workloads(report: &FitReport) -> Vec<String> {
    if report.workloads.is_empty() {
        return Vec::new();
    }
    let mut table = Table::new(2..5);
    table.row(&["", "kind", "replicas", "CPU request", "CPU limit", "node"]);
    let cores = |cores: Option<f64>| {
        cores.map_or_else(|| "-".to_owned(), |cores| format!("{:.0}m", cores * 1000.0))
    };
    for (name, workload) in &report.workloads {
        table.row(&[
            name,
            &workload.kind,
            &workload.replicas.to_string(),
            &cores(workload.cpu_request),
            &cores(workload.cpu_limit),
            workload.node.as_deref().unwrap_or("not simulated"),
        ]);
    }
    table.lines()
}

fn calls(counts: &BTreeMap<String, u64>) -> Vec<String> {
    let mut table = Table::new(1..2);
    for (call, count) in counts {
        table.row(&[call, &count.to_string()]);
    }
    table.lines()
}

fn latencies(entry: &EntryFit) -> Vec<String> {
    let mut table = Table::new(1..5);
    table.row(&["", "observed", "95 % interval", "simulated", "error"]);
    for quantile in &entry.quantiles {
        let verdict = if quantile.matches() {
            ""
        } else {
            "does not match"
        };
        table.row(&quantile.row(verdict).each_ref().map(String::as_str));
    }
    table.lines()
}
