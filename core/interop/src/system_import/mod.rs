//! Builds a scenario from the traces and manifests of a real system, and reports how closely it matches them.
//!
//! ```text
//! files -> spans -> visits -> nodes, endpoints, handlers, rates -> scenario -> simulation -> fit report
//!          `---traces----'    `---------------fit----------------------------------------'
//! ```
//!
//! # Example
//!
//! ```
//! use netsplit_interop::system_import::Importer;
//!
//! let zipkin = r#"[{"traceId": "a", "id": "1", "name": "get /", "kind": "SERVER", "timestamp": 1,
//!     "duration": 8000, "localEndpoint": {"serviceName": "Web Shop"}}]"#;
//! let mut importer = Importer::default();
//! importer.add("one.json", zipkin.as_bytes())?;
//! let model = importer.finish()?;
//! assert_eq!(model.report.services, ["Web Shop"]);
//! assert_eq!(model.report.entries[0].quantiles[0].simulated, Some(0.008));
//! # Ok::<(), netsplit_base::params::Issues>(())
//! ```

#[cfg(test)]
mod accuracy;
mod draft;
mod fit;
mod gzip;
pub mod manifests;
mod notes;
mod recorded;
mod report;
mod slug;
#[cfg(test)]
mod tests;
mod traces;

use std::io::{BufRead, BufReader, Read};

use netsplit_base::params::{Issue, Issues, counted};
use netsplit_scenario::scenario::Document;

use fit::capacity::Capacity;
use fit::graph::Graph;
use fit::load::Load;
use fit::scenario::TraceFit;
use manifests::{Manifests, TopSamples};
use netsplit_formats::input::Decoder;
pub use report::{EntryFit, FileRead, FitReport, QuantileFit, WorkloadRead};
use traces::{SpanForest, Spans, Visits};

/// A scenario generated from a real system's traces and Kubernetes manifests, with a report on its accuracy.
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct Model {
    /// The generated scenario.
    pub document: Document,
    /// A report on the imported data, and on how closely the scenario matches it.
    pub report: FitReport,
}

/// Collects distributed traces and Kubernetes manifests, and builds a simulation [`Model`] from them.
#[derive(Default, Debug)]
pub struct Importer {
    spans: Spans,
    manifests: Manifests,
    top_samples: TopSamples,
    files: Vec<FileRead>,
    sampling_probability: Option<f64>,
    /// The unrelated files that were skipped.
    skipped_files: Vec<Issue>,
}

/// Why a file was not read.
enum FileError {
    /// The file is well-formed, but has neither traces nor manifests.
    Unrelated(&'static str),
    Invalid(String),
}

impl From<String> for FileError {
    fn from(problem: String) -> Self {
        Self::Invalid(problem)
    }
}

impl Importer {
    /// Sets the sampling probability of traces that do not state one. The default is 1.
    ///
    /// # Errors
    /// If `probability` is outside the range `(0, 1]`.
    pub fn set_sampling(&mut self, probability: f64) -> Result<(), Issues> {
        if !(1e-9..=1.0).contains(&probability) {
            let problem = format!(
                "expected a sampling probability above 0 and at most 1, found {probability}"
            );
            return Err(Issue::whole(problem).into());
        }
        self.sampling_probability = Some(probability);
        Ok(())
    }

    /// Reads a file of traces, manifests or `kubectl top pods` output, which may be compressed with gzip. A file that is refused adds nothing.
    ///
    /// # Errors
    /// If it is damaged, too large, or in no known format. The path of the issue is `name`.
    pub fn add(&mut self, name: &str, input: impl Read) -> Result<(), Issues> {
        let previous_count = self.skipped_files.len();
        self.add_or_skip(name, input)?;
        let skip_issue = self.skipped_files.drain(previous_count..).next();
        skip_issue.map_or(Ok(()), |issue| Err(issue.into()))
    }

    /// Like [`Self::add`], but skips YAML and JSON that has neither traces nor manifests, such as Helm's `values.yaml`.
    /// The report lists these files, and [`Self::finish`] fails if there are no others.
    ///
    /// # Errors
    /// If the file is damaged or too large. The path of the issue is `name`.
    pub fn add_or_skip(&mut self, name: &str, input: impl Read) -> Result<(), Issues> {
        let mut input = BufReader::new(input);
        let is_gzip = input.fill_buf().is_ok_and(|start| start.starts_with(&gzip::MAGIC));
        let input: Box<dyn Read> =
            if is_gzip { Box::new(gzip::BoundedGzipReader::new(input)) } else { Box::new(input) };
        let issue = |problem: String| Issue::new(name, problem);
        match self.read_file(name, Decoder::new(input)) {
            Ok(contents) => self.files.push(FileRead { name: name.to_owned(), contents }),
            Err(FileError::Unrelated(problem)) => {
                self.skipped_files.push(issue(problem.to_owned()));
            }
            Err(FileError::Invalid(problem)) => return Err(issue(problem).into()),
        }
        Ok(())
    }

    /// Reads one decoded file, and returns a description of its contents.
    fn read_file(&mut self, name: &str, mut input: impl Read) -> Result<String, FileError> {
        let prefix = manifests::read_prefix(&mut input)?;
        let input = prefix.as_slice().chain(input);
        if TopSamples::is_top_output(&prefix) {
            let contents_summary = self.top_samples.add_file(input)?;
            return Ok(contents_summary);
        }
        if manifests::is_manifest(&prefix) {
            return self.manifests.add_file(name, input);
        }
        let previous_count = self.spans.all.len();
        self.spans.current_file_index = self.files.len() as u32;
        if let Err(problem) = traces::read(input, &mut self.spans) {
            self.spans.all.truncate(previous_count);
            return Err(problem.into());
        }
        if self.spans.all.len() == previous_count {
            return Err(FileError::Unrelated(
                "expected traces as OTLP, Jaeger or Zipkin v2 JSON, or a Kubernetes or Compose manifest; found no span",
            ));
        }
        let spans = counted(self.spans.all.len() - previous_count, "span");
        Ok(format!("{}, {spans}", self.spans.format))
    }

    /// Fits a scenario to the added files, then simulates it to report how closely it matches the traces.
    ///
    /// # Errors
    /// If no trace is complete, a trace is not a tree, or the system exceeds the limits of a scenario.
    pub fn finish(mut self) -> Result<Model, Issues> {
        let skipped_files = std::mem::take(&mut self.skipped_files);
        if let Some(issue) = skipped_files.first().filter(|_| self.files.is_empty()) {
            return Err(issue.clone().into());
        }
        let mut model = self.build()?;
        let note = |file: &Issue| {
            format!(
                "Skipped {}: it has no spans, Kubernetes resources or Compose services.",
                file.path
            )
        };
        model.report.notes.extend(skipped_files.iter().map(note));
        recorded::record_assumed_values(&mut model.document)?;
        if model.report.has_failed() {
            model.document.set("recorded.fit", "failed".into())?;
        }
        Ok(model)
    }

    fn build(self) -> Result<Model, Issues> {
        let mut system = self.manifests.build_system().map_err(Issue::whole)?;
        if !self.top_samples.is_empty() && (self.spans.all.is_empty() || self.manifests.is_empty())
        {
            let problem = "expected traces and manifests with the `kubectl top` output, found at most one of them; a capacity needs the request rates and the CPU limits";
            return Err(Issue::whole(problem).into());
        }
        if self.spans.all.is_empty() && !self.manifests.is_empty() {
            return system.into_model(self.files);
        }
        let span_count = self.spans.all.len() as u64;
        let mut forest = SpanForest::new(self.spans).map_err(Issue::whole)?;
        let mut visits = Visits::new(&forest);
        if visits.0.is_empty() {
            let orphans = counted(forest.orphan_count, "span");
            let problem = format!(
                "expected a trace with a root span, found only {orphans} with a missing parent or no duration"
            );
            return Err(Issue::whole(problem).into());
        }
        let sampling = self.sampling_probability.unwrap_or(1.0);
        let capacity = Capacity::fit(&mut visits, sampling);
        let graph = Graph::new(&mut visits, &mut forest.names, &capacity, sampling);
        let load = Load::new(&visits, &graph, sampling, capacity.lowest_rate);
        let fit = TraceFit { visits: &visits, graph: &graph, load: &load, capacity: &capacity };
        let mut draft = fit.build_draft();
        let notes = notes::for_trace_fit(&forest, fit, &draft, self.sampling_probability);
        let covered_traces = forest.count_traces(fit.fitted_visits());
        draft.scenario["story"] = notes::story(covered_traces, fit);
        if !self.manifests.is_empty() {
            system.apply_to_traced_draft(&mut draft, fit, &forest.names, &self.top_samples);
        }
        recorded::add_load(&mut draft, fit)?;
        let document = draft.document()?;
        let mut report = FitReport {
            files: self.files,
            traces: forest.trace_count,
            covered_traces,
            spans: span_count,
            services: forest.services(),
            edges: forest.service_call_counts(),
            leaf_calls: forest.leaf_call_counts(),
            entries: fit::check::entry_point_fits(fit, &document)?,
            notes,
            ..FitReport::default()
        };
        system.add_to_report(&mut report);
        Ok(Model { document, report })
    }
}
