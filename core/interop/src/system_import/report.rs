//! The fit report: what was read, and how closely the model matches it.

use std::collections::BTreeMap;

use netsplit_base::params::counted;
use netsplit_base::unit::Unit;
use serde::Serialize;

/// What an import read, and how closely its model matches the traces.
#[derive(Clone, PartialEq, Default, Debug, Serialize)]
#[non_exhaustive]
pub struct FitReport {
    /// The files that were read.
    pub files: Vec<FileRead>,
    /// Number of traces.
    pub traces: u64,
    /// Number of traces that the model was fitted to. The notes say why the others were left out.
    pub covered_traces: u64,
    /// Number of spans, including copies.
    pub spans: u64,
    /// The services that have spans, by their original names. Without traces, the Services of the manifests.
    pub services: Vec<String>,
    /// Number of calls between traced services, keyed by `caller -> callee`. Without traces, the `addresses`, each with 0 calls.
    pub edges: BTreeMap<String, u64>,
    /// Number of calls to peers without spans, such as databases, keyed by `caller -> peer`.
    pub leaf_calls: BTreeMap<String, u64>,
    /// The entry points, the most frequent first.
    pub entries: Vec<EntryFit>,
    /// The workloads of the manifests, by name.
    pub workloads: BTreeMap<String, WorkloadRead>,
    /// The workloads that each Service of the manifests selects.
    pub selectors: BTreeMap<String, Vec<String>>,
    /// The Services whose addresses the workloads have, as `workload -> Service`. An address is not proof of a call.
    pub addresses: Vec<String>,
    /// The addresses inside the cluster that no Service answers, as `workload -> host`.
    pub unknown_addresses: Vec<String>,
    /// Mistakes in the manifests, which start with `Mistake:`; then assumptions, and data that was left out.
    pub notes: Vec<String>,
}

impl FitReport {
    /// A sentence with the percentage of the traces that the model covers; `None` without traces.
    pub fn coverage(&self) -> Option<String> {
        let percent = (100 * self.covered_traces).checked_div(self.traces)?;
        let (covered, all) = (self.covered_traces, counted(self.traces, "trace"));
        Some(format!(
            "The model covers {percent} % of the traces ({covered} of {all})."
        ))
    }

    /// True if a quantile does not match, at an entry point with 20 traces or 1 % of them.
    pub(super) fn has_failed(&self) -> bool {
        self.entries.iter().any(|entry| {
            (entry.traces >= 20 || 100 * entry.traces >= self.covered_traces)
                && !entry.quantiles.iter().all(QuantileFit::matches)
        })
    }
}

/// A workload of a manifest.
#[derive(Clone, PartialEq, Debug, Serialize)]
#[non_exhaustive]
pub struct WorkloadRead {
    /// Its kind, such as `Deployment`.
    pub kind: String,
    /// Its declared replicas, or 1.
    pub replicas: u32,
    /// The CPU request of its main container, in cores.
    pub cpu_request: Option<f64>,
    /// The CPU limit of its main container, in cores.
    pub cpu_limit: Option<f64>,
    /// Its node in the scenario; `None` if it is not simulated.
    pub node: Option<String>,
}

/// A file that an import read.
#[derive(Clone, PartialEq, Debug, Serialize)]
#[non_exhaustive]
pub struct FileRead {
    /// Its name.
    pub name: String,
    /// Its format and contents, such as `Jaeger JSON, 120 spans`.
    pub contents: String,
}

/// Observed and simulated latency of an entry point.
#[derive(Clone, PartialEq, Debug, Serialize)]
#[non_exhaustive]
pub struct EntryFit {
    /// The service and operation, as the traces name them. Words that may be user data are `hidden`, and the request type then follows.
    pub name: String,
    /// Its request type in the scenario.
    pub request_type: String,
    /// Number of traces.
    pub traces: u64,
    /// Requests per second, corrected for sampling.
    pub rate: f64,
    /// p50, p95 and p99.
    pub quantiles: [QuantileFit; 3],
    /// Evenly spaced quantiles, for drawing both distributions.
    pub curve: Vec<QuantileFit>,
}

/// An observed and a simulated quantile, in seconds.
#[derive(Clone, Copy, PartialEq, Debug, Serialize)]
#[non_exhaustive]
pub struct QuantileFit {
    /// The probability, such as 0.95.
    pub probability: f64,
    /// The quantile of the traces.
    pub observed: f64,
    /// Its 95 % confidence interval.
    pub interval: [f64; 2],
    /// The quantile of the model; `None` if the entry point is so rare that the run had no request for it.
    pub simulated: Option<f64>,
}

impl QuantileFit {
    /// A table row: the quantile, observed, its interval, simulated, the error, and `verdict`.
    pub fn row(&self, verdict: &str) -> [String; 6] {
        let time = |seconds| Unit::Seconds.print(seconds);
        let error = |error: f64| format!("{:+.0} %", error * 100.0);
        [
            format!("p{:.0}", self.probability * 100.0),
            time(self.observed),
            self.interval.map(time).join(" to "),
            self.simulated.map_or_else(|| "no request".to_owned(), time),
            self.error().map(error).unwrap_or_default(),
            verdict.to_owned(),
        ]
    }

    /// The relative error of the simulated quantile.
    pub fn error(&self) -> Option<f64> {
        let simulated = self.simulated.filter(|_| self.observed > 0.0)?;
        Some(simulated / self.observed - 1.0)
    }

    /// True if the simulated quantile is inside the confidence interval, or within 10 % (up to the median) or 15 %.
    pub fn matches(&self) -> bool {
        let tolerance = if self.probability <= 0.5 { 0.1 } else { 0.15 };
        let is_inside = |simulated| (self.interval[0]..=self.interval[1]).contains(&simulated);
        self.simulated.is_some_and(is_inside)
            || self.error().is_some_and(|error| error.abs() <= tolerance)
    }
}
