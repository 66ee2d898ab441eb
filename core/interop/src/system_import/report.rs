//! The fit report: what was read, and how closely the model matches it.

use std::collections::BTreeMap;

use netsplit_base::params::counted;
use netsplit_base::unit::Unit;
use serde::Serialize;

/// A report on the imported data, and on how closely the generated scenario matches the traces.
#[derive(Clone, PartialEq, Default, Debug, Serialize)]
#[non_exhaustive]
pub struct FitReport {
    /// The files that were read.
    pub files: Vec<FileRead>,
    /// Number of traces that were read.
    pub traces: u64,
    /// Number of traces that the model was fitted to. The notes say why the others were left out.
    pub covered_traces: u64,
    /// Number of spans that were read, including duplicates.
    pub spans: u64,
    /// The service names as they appear in the traces. If no traces were imported, the names of the Kubernetes Services.
    pub services: Vec<String>,
    /// Number of calls between traced services, keyed by `caller -> callee`. If no traces were imported, it holds each entry
    /// of `addresses` with a count of 0.
    pub edges: BTreeMap<String, u64>,
    /// Number of calls to peers without spans, such as databases, keyed by `caller -> peer`.
    pub leaf_calls: BTreeMap<String, u64>,
    /// The observed and simulated latency of each entry point (root operation of a trace), the most frequent first.
    pub entries: Vec<EntryFit>,
    /// The Kubernetes workloads, such as Deployments, by name.
    pub workloads: BTreeMap<String, WorkloadRead>,
    /// The workloads that each Service of the manifests selects.
    pub selectors: BTreeMap<String, Vec<String>>,
    /// The Kubernetes Services whose addresses appear in a workload's configuration, as `workload -> Service`. An address
    /// does not prove that calls are made.
    pub addresses: Vec<String>,
    /// In-cluster addresses in a workload's configuration that match no Kubernetes Service, as `workload -> host`.
    pub unknown_addresses: Vec<String>,
    /// Notes for the user. Errors in the manifests come first, prefixed with `Mistake:`, followed by the importer's assumptions and
    /// the data that it omitted.
    pub notes: Vec<String>,
}

impl FitReport {
    /// A sentence with the percentage of the traces that the model covers; `None` without traces.
    pub fn coverage(&self) -> Option<String> {
        let percent = (100 * self.covered_traces).checked_div(self.traces)?;
        let covered = self.covered_traces;
        let total = counted(self.traces, "trace");
        Some(format!("The model covers {percent} % of the traces ({covered} of {total})."))
    }

    /// Whether the fit failed: most traces were omitted, or a quantile does not match at a frequent entry point (at least 20 traces or 1 % of the
    /// covered traces).
    pub(super) fn has_failed(&self) -> bool {
        2 * self.covered_traces < self.traces
            || self.entries.iter().any(|entry| {
                (entry.traces >= 20 || 100 * entry.traces >= self.covered_traces)
                    && !entry.quantiles.iter().all(QuantileFit::matches)
            })
    }
}

/// A Kubernetes workload, such as a Deployment, read from a manifest.
#[derive(Clone, PartialEq, Debug, Serialize)]
#[non_exhaustive]
pub struct WorkloadRead {
    /// The Kubernetes resource kind, such as `Deployment`.
    pub kind: String,
    /// The replica count in the manifest, or 1 if it declares none.
    pub replicas: u32,
    /// The CPU request of the workload's main container, in cores.
    pub cpu_request: Option<f64>,
    /// The CPU limit of the workload's main container, in cores.
    pub cpu_limit: Option<f64>,
    /// The name of the scenario node that models this workload; `None` if the workload is not simulated.
    pub node: Option<String>,
}

/// A file that an import read.
#[derive(Clone, PartialEq, Debug, Serialize)]
#[non_exhaustive]
pub struct FileRead {
    /// The file name.
    pub name: String,
    /// A summary of the file's format and contents, such as `Jaeger JSON, 120 spans`.
    pub contents: String,
}

/// Observed and simulated latency of an entry point.
#[derive(Clone, PartialEq, Debug, Serialize)]
#[non_exhaustive]
pub struct EntryFit {
    /// The service and operation name from the traces. Words that may be user data are replaced by `hidden`, in which case
    /// the request type is appended.
    pub name: String,
    /// The name of the scenario's request type that models this entry point.
    pub request_type: String,
    /// Number of traces that start at this entry point.
    pub traces: u64,
    /// Requests per second, corrected for sampling.
    pub rate: f64,
    /// The observed and simulated p50, p95 and p99 latency.
    pub quantiles: [QuantileFit; 3],
    /// Evenly spaced quantiles, for drawing both distributions.
    pub curve: Vec<QuantileFit>,
}

/// An observed and a simulated quantile, in seconds.
#[derive(Clone, Copy, PartialEq, Debug, Serialize)]
#[non_exhaustive]
pub struct QuantileFit {
    /// The quantile's level, such as 0.95 for p95.
    pub probability: f64,
    /// The latency at this quantile in the traces, in seconds.
    pub observed: f64,
    /// The 95 % confidence interval of `observed`, in seconds.
    pub interval: [f64; 2],
    /// The simulated latency at this quantile, in seconds; `None` if the entry point is so rare that the run had no request for it.
    pub simulated: Option<f64>,
}

impl QuantileFit {
    /// Formats a table row: quantile name, observed latency, confidence interval, simulated latency, relative error, and the text `verdict`.
    pub fn row(&self, verdict: &str) -> [String; 6] {
        let format_time = |seconds| Unit::Seconds.print(seconds);
        let format_error = |error: f64| format!("{:+.0} %", error * 100.0);
        [
            format!("p{:.0}", self.probability * 100.0),
            format_time(self.observed),
            self.interval.map(format_time).join(" to "),
            self.simulated.map_or_else(|| "no request".to_owned(), format_time),
            self.error().map_or_default(format_error),
            verdict.to_owned(),
        ]
    }

    /// The signed relative error, `simulated / observed - 1`; `None` if there is no simulated value or `observed` is 0.
    pub fn error(&self) -> Option<f64> {
        let simulated = self.simulated.filter(|_| self.observed > 0.0)?;
        Some(simulated / self.observed - 1.0)
    }

    /// True if the simulated latency is inside the observed confidence interval, or its relative error is at most 10 % (15 %
    /// for quantiles above the median).
    pub fn matches(&self) -> bool {
        let tolerance = if self.probability <= 0.5 { 0.1 } else { 0.15 };
        let is_in_interval = |simulated| (self.interval[0]..=self.interval[1]).contains(&simulated);
        self.simulated.is_some_and(is_in_interval)
            || self.error().is_some_and(|error| error.abs() <= tolerance)
    }
}
