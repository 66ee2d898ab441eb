//! `model`: builds a scenario from traces and manifests.

use std::collections::BTreeMap;
use std::fs;
use std::path::Path;

use netsplit_base::params::{Issue, Issues, counted};
use netsplit_base::unit::Unit;
use netsplit_interop::system_import::manifests::top::is_pod_usage;
use netsplit_interop::system_import::{EntryFit, FitReport, Importer};
use netsplit_scenario::scenario::standardized;
use serde_json::json;

use crate::arguments::Model;
use crate::progress::Progress;
use crate::table::Table;
use crate::{output, source};

/// The file extensions that are read from a folder.
const EXTENSIONS: [&str; 6] = ["json", "jsonl", "ndjson", "yaml", "yml", "gz"];

/// Maximum number of files that the report lists one by one.
const MAX_LISTED_FILES: usize = 12;

/// Prints the scenario, and the fit report on standard error.
///
/// # Errors
/// If a file cannot be read, or no scenario can be built.
pub(super) fn build_model(model: &Model) -> Result<bool, Issues> {
    let mut importer = Importer::default();
    if let Some(probability) = model.sampling {
        importer.set_sampling(probability)?;
    }
    let mut skipped_files = Vec::new();
    let progress = Progress::byte_counter("reading");
    for source in &model.sources {
        for file in collect_files(source, &mut skipped_files)? {
            let name = source::display_name(&file);
            progress.set_message(&format!("reading {name}"));
            importer.add_or_skip(name, progress.wrap_reader(source::open_stream(&file)?))?;
        }
    }
    progress.switch_to_spinner("fitting the model");
    let mut imported_model = progress.finish_after(|| importer.finish())?;
    let skip_notes =
        skipped_files.iter().map(|file| format!("Skipped {file}: it is not JSON, YAML or gzip."));
    imported_model.report.notes.extend(skip_notes);
    if model.json {
        output::print_json(imported_model.document.value())?;
        output::print_note(&json!(imported_model.report).to_string());
    } else {
        output::print_json(&standardized(imported_model.document.value()))?;
        for line in fit_report_lines(&imported_model.report) {
            output::print_note(&line);
        }
    }
    Ok(true)
}

/// Returns `source` if it is a file, or else the files under that folder in alphabetical order. Skips hidden files and symlinks to folders.
fn collect_files(source: &str, skipped_files: &mut Vec<String>) -> Result<Vec<String>, Issues> {
    if !Path::new(source).is_dir() {
        return Ok(vec![source.to_owned()]);
    }
    let entries = fs::read_dir(source).and_then(Iterator::collect::<Result<Vec<_>, _>>);
    let mut entries =
        entries.map_err(|error| Issue::new(source, format!("cannot read this folder: {error}")))?;
    entries.retain(|entry| !entry.file_name().to_string_lossy().starts_with('.'));
    entries.sort_by_key(fs::DirEntry::file_name);
    let mut paths = Vec::new();
    for entry in entries {
        let path = entry.path();
        let name = entry.path().display().to_string();
        let extension = path.extension().unwrap_or_default();
        if entry.file_type().is_ok_and(|kind| kind.is_dir()) {
            paths.extend(collect_files(&name, skipped_files)?);
        } else if path.is_file()
            && (EXTENSIONS.iter().any(|known| extension.eq_ignore_ascii_case(known))
                || fs::File::open(&path).is_ok_and(is_pod_usage))
        {
            paths.push(name);
        } else {
            skipped_files.push(name);
        }
    }
    Ok(paths)
}

fn fit_report_lines(report: &FitReport) -> Vec<String> {
    let describe_file = |file: &netsplit_interop::system_import::FileRead| {
        format!("Read {}: {}.", file.name, file.contents)
    };
    let mut lines = Vec::from_iter(report.coverage());
    lines.extend(report.files.iter().take(MAX_LISTED_FILES).map(describe_file));
    if report.files.len() > MAX_LISTED_FILES {
        lines
            .push(format!("Read {}.", counted(report.files.len() - MAX_LISTED_FILES, "more file")));
    }
    let mut add_section = |title: &str, rows: Vec<String>| {
        if !rows.is_empty() {
            lines.extend([String::new(), title.to_owned()].into_iter().chain(rows));
        }
    };
    if report.traces > 0 {
        add_section("Services", indented(&report.services));
        add_section("Calls between services", call_table(&report.edges));
    }
    add_section("Calls to untraced dependencies", call_table(&report.leaf_calls));
    add_section("Workloads", workload_table(report));
    add_section(
        "Addresses found in the manifests (each may indicate a call between services)",
        indented(&report.addresses),
    );
    add_section("Addresses that match no Kubernetes Service", indented(&report.unknown_addresses));
    for entry in &report.entries {
        let traces = counted(entry.traces, "trace");
        let rate = Unit::PerSecond.print(entry.rate);
        add_section(&format!("Latency of {} ({traces}, {rate})", entry.name), latency_table(entry));
    }
    add_section("Notes", indented(&report.notes));
    lines
}

fn indented(rows: &[String]) -> Vec<String> {
    rows.iter().map(|row| format!("  {row}")).collect()
}

fn workload_table(report: &FitReport) -> Vec<String> {
    if report.workloads.is_empty() {
        return Vec::new();
    }
    let mut table = Table::new(2..5);
    table.add_row(&["", "kind", "replicas", "CPU request", "CPU limit", "node"]);
    let cores = |cores: Option<f64>| {
        cores.map_or_else(|| "-".to_owned(), |cores| format!("{:.0}m", cores * 1000.0))
    };
    for (name, workload) in &report.workloads {
        table.add_row(&[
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

fn call_table(counts: &BTreeMap<String, u64>) -> Vec<String> {
    let mut table = Table::new(1..2);
    for (call, count) in counts {
        table.add_row(&[call, &count.to_string()]);
    }
    table.lines()
}

fn latency_table(entry: &EntryFit) -> Vec<String> {
    let mut table = Table::new(1..5);
    table.add_row(&["", "observed", "95 % interval", "simulated", "error"]);
    for quantile in &entry.quantiles {
        let verdict = if quantile.matches() { "" } else { "does not match" };
        table.add_row(&quantile.row(verdict).each_ref().map(String::as_str));
    }
    table.lines()
}
