//! Reads the output of `kubectl top pods`, and matches its pods with workloads.

use std::collections::{BTreeMap, BTreeSet};
use std::io::Read;

use netsplit_base::params::{counted, shorten};
use netsplit_formats::input::Decoder;

use super::pod::parse_cores;
use super::system::{DeclaredSystem, Workload, WorkloadId, printable};
use crate::system_import::traces::read_error;

const CPU_COLUMN: &str = "CPU(cores)";

const MAX_BYTES: u64 = 2_000_000;

const MAX_CORES: f64 = 1024.0;

/// The length of the random suffix of a pod's name.
const SUFFIX_LENGTH: usize = 5;

/// Maximum number of lines above the first table, such as a date and the command.
const MAX_PREAMBLE_LINES: usize = 5;

/// Detects the output of `kubectl top pods` by its content, because it has no standard file extension. The output of `kubectl top nodes` contains
/// percentages and does not match.
pub fn is_pod_usage(input: impl Read) -> bool {
    let mut prefix = Vec::new();
    // Ignore decoding errors here. If the start of the file matches, the import reports them later.
    let _ = Decoder::new(input).take(4096).read_to_end(&mut prefix);
    let is_nodes_header = |line: &str| line.contains(CPU_COLUMN) && line.contains('%');
    TopSamples::is_top_output(&prefix)
        && !String::from_utf8_lossy(&prefix).lines().any(is_nodes_header)
}

fn is_header(words: &[&str]) -> bool {
    matches!(words, ["NAMESPACE" | "POD" | "NAME", ..]) && words.contains(&CPU_COLUMN)
}

/// Whether a word is a CPU or memory usage, such as `250m` or `80Mi`.
fn is_usage(word: &str) -> bool {
    let unit = word.trim_start_matches(|letter: char| letter.is_ascii_digit());
    unit.len() < word.len() && matches!(unit, "m" | "Ki" | "Mi" | "Gi")
}

/// The samples of all files. A sample lists each pod or container once.
#[derive(Default, Debug)]
pub(crate) struct TopSamples(Vec<Vec<UsageRow>>);

#[derive(Debug)]
struct UsageRow {
    namespace: Option<String>,
    pod: String,
    container: Option<String>,
    cores: f64,
}

/// The measured CPU usage of a node, averaged over the tables that list it.
#[derive(Clone, Copy, Default, Debug)]
pub(super) struct CpuUsage {
    /// The cores used by all of the node's pods together.
    pub(super) cores: f64,
    pub(super) pod_count: f64,
}

impl TopSamples {
    /// Whether a file starts like the output of `kubectl top`. The header is optional, and a date or a command line may come first.
    pub(crate) fn is_top_output(prefix: &[u8]) -> bool {
        let text = String::from_utf8_lossy(prefix);
        let lines = text.lines().map(str::trim).filter(|line| !line.is_empty());
        let is_manifest = |line: &str| line.contains("apiVersion") || line == "services:";
        let lines = lines.take(MAX_PREAMBLE_LINES + 1).take_while(|line| !is_manifest(line));
        lines.filter(|line| !line.starts_with(['#', '{', '[', '"'])).any(|line| {
            let words: Vec<_> = line.split_whitespace().collect();
            is_header(&words) || matches!(words[..], [_, .., cpu, memory] if is_usage(cpu) && memory.ends_with("Mi") && !line.contains(':'))
        })
    }

    pub(crate) fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// Adds a file, and describes its contents.
    pub(crate) fn add_file(&mut self, input: impl Read) -> Result<String, String> {
        let mut text = String::new();
        let result = input.take(MAX_BYTES + 1).read_to_string(&mut text);
        if result.map_err(|error| read_error(&error))? as u64 > MAX_BYTES {
            return Err("expected at most 2 MB of `kubectl top pods` output, found more; list one namespace".to_owned());
        }
        let (mut tables, skipped_lines) = parse_samples(&text)?;
        let pods: BTreeSet<_> = tables.iter().flatten().map(|row| row.pod.as_str()).collect();
        if pods.is_empty() {
            return Err(
                "expected pods below the header of `kubectl top pods`, found none".to_owned()
            );
        }
        let skipped_suffix = (skipped_lines > 0)
            .then(|| format!(", {} ignored", counted(skipped_lines, "other line")));
        let contents_summary = format!(
            "kubectl top, {}, {}{}",
            counted(pods.len(), "pod"),
            counted(tables.len(), "sample"),
            skipped_suffix.unwrap_or_default()
        );
        self.0.append(&mut tables);
        Ok(contents_summary)
    }
}

/// Parses the text into samples, and counts the lines without a usage, such as dates. A header or a repeated pod starts a new sample.
fn parse_samples(text: &str) -> Result<(Vec<Vec<UsageRow>>, usize), String> {
    let mut tables = Vec::new();
    let mut header = Vec::new();
    let mut seen_rows = BTreeSet::new();
    let mut skipped_lines = 0;
    let mut is_after_separator = false;
    for (line, line_number) in text.lines().zip(1..) {
        let words: Vec<_> = line.split_whitespace().collect();
        let line_error = |expected: &str| {
            let found = shorten(&words.join(" "));
            format!("line {line_number}: expected {expected}, found \"{found}\"")
        };
        // `--sum` ends a table with a line of underscores and a total.
        let is_separator = line.trim_start().starts_with('_');
        let is_total = std::mem::replace(&mut is_after_separator, is_separator) && words.len() == 2;
        if is_header(&words) {
            if line.contains('%') {
                return Err(line_error(
                    "the output of `kubectl top pods`, not of `kubectl top nodes`",
                ));
            }
            header = words;
            seen_rows.clear();
        } else if !words.iter().any(|word| is_usage(word)) {
            skipped_lines += usize::from(!words.is_empty() && !is_separator);
        } else if header.is_empty() {
            return Err(line_error("the header of `kubectl top pods` (omit --no-headers)"));
        } else if !is_total {
            let row = UsageRow::read(&header, &words).ok_or_else(|| {
                line_error("a value in each column, with a CPU usage such as 250m")
            })?;
            let key = (row.namespace.clone(), row.pod.clone(), row.container.clone());
            if seen_rows.is_empty() || seen_rows.contains(&key) {
                seen_rows.clear();
                tables.push(Vec::new());
            }
            seen_rows.insert(key);
            if let Some(table) = tables.last_mut() {
                table.push(row);
            }
        }
    }
    Ok((tables, skipped_lines))
}

impl UsageRow {
    fn read(header: &[&str], words: &[&str]) -> Option<Self> {
        let cell = |name: &str| {
            let column = header.iter().position(|title| *title == name)?;
            (words.len() == header.len()).then(|| words[column].to_owned())
        };
        let (pod, container) = match cell("POD") {
            Some(pod) => (pod, cell("NAME")),
            None => (cell("NAME")?, None),
        };
        Some(Self {
            namespace: cell("NAMESPACE"),
            pod,
            container,
            cores: parse_cores(&cell(CPU_COLUMN)?.into())
                .filter(|cores| (0.0..=MAX_CORES).contains(cores))?,
        })
    }

    /// Whether the pod has a name that the workload's controller would give it.
    fn belongs_to(&self, workload: &Workload) -> bool {
        let Some(rest) = self.pod.strip_prefix(&workload.id.name) else {
            return false;
        };
        let name_matches = match rest.split('-').collect::<Vec<_>>()[..] {
            [""] => true,
            ["", ordinal] if ordinal.parse::<u32>().is_ok() => true,
            ["", suffix] => suffix.len() == SUFFIX_LENGTH && is_generated(suffix),
            ["", hash, suffix] => suffix.len() == SUFFIX_LENGTH && is_generated(hash),
            _ => false,
        };
        name_matches && workload.id.may_be_in_namespace(self.namespace.as_deref())
    }
}

/// Whether part of a pod's name is a hash or a random suffix, and not a word such as `backup`. Kubernetes generates no vowels.
fn is_generated(part: &str) -> bool {
    let has_digit = part.bytes().any(|byte| byte.is_ascii_digit());
    part.len() >= SUFFIX_LENGTH && (has_digit || !part.contains(['a', 'e', 'i', 'o', 'u']))
}

impl DeclaredSystem {
    /// The CPU usage of each node that has measured pods. Call this only after the workloads have been assigned to nodes.
    pub(super) fn cpu_usage_by_node(&mut self, top: &TopSamples) -> BTreeMap<String, CpuUsage> {
        let mut samples: BTreeMap<String, Vec<CpuUsage>> = BTreeMap::new();
        let mut ambiguous_nodes = Vec::new();
        for table in &top.0 {
            let mut by_node: BTreeMap<String, Vec<&UsageRow>> = BTreeMap::new();
            for row in table {
                if let Some(node) = self.node_of(row) {
                    by_node.entry(node).or_default().push(row);
                }
            }
            for (node, rows) in by_node {
                if rows.iter().any(|row| row.namespace != rows[0].namespace) {
                    ambiguous_nodes.push(node.clone());
                }
                let cores = rows.iter().map(|row| row.cores).sum();
                let pods = rows.len() as f64;
                samples.entry(node).or_default().push(CpuUsage { cores, pod_count: pods });
            }
        }
        for node in ambiguous_nodes {
            let introduction = "These services have pods in several namespaces, so their CPU usage is ignored; run `kubectl top pods` in one namespace";
            self.notes.add_to_list(introduction, &node);
            samples.remove(&node);
        }
        let mean = |usages: &[CpuUsage]| CpuUsage {
            cores: usages.iter().map(|usage| usage.cores).sum::<f64>() / usages.len() as f64,
            pod_count: usages.iter().map(|usage| usage.pod_count).sum::<f64>()
                / usages.len() as f64,
        };
        samples.into_iter().map(|(node, usages)| (node, mean(&usages))).collect()
    }

    /// The node that a row measures; `None` for a sidecar, and for a pod that is not simulated.
    fn node_of(&mut self, row: &UsageRow) -> Option<String> {
        let owners = (0..self.workloads.len()).filter(|id| row.belongs_to(&self.workloads[*id]));
        let Some(owner) = owners.max_by_key(|id: &WorkloadId| self.workloads[*id].id.name.len())
        else {
            let introduction =
                "These pods in the `kubectl top` output match no workload in the manifests";
            self.notes.add_to_list(introduction, &printable(&row.pod));
            return None;
        };
        let workload = &self.workloads[owner];
        let is_main =
            row.container.as_ref().is_none_or(|container| *container == workload.cpu_requests.main);
        workload.node_name.clone().filter(|_| is_main)
    }
}
