//! Reads Jaeger JSON. Each span refers to a process by id, and the trace may list that process after the span.

use std::collections::BTreeMap;

use serde::Deserialize;

use super::json::{Id, ScalarText, Time};
use super::span::{Span, Spans};
use super::tags::Tags;

#[derive(Deserialize)]
#[serde(rename_all = "camelCase", expecting = "a Jaeger span")]
pub(super) struct JaegerSpan {
    #[serde(rename = "traceID")]
    trace: Id,
    #[serde(rename = "spanID")]
    id: Id,
    #[serde(rename = "parentSpanID", default)]
    parent: Id,
    #[serde(default)]
    operation_name: ScalarText,
    references: Option<Vec<Reference>>,
    start_time: Time,
    duration: Option<Time>,
    #[serde(default)]
    tags: Tags,
    #[serde(rename = "processID", default)]
    process_id: ScalarText,
    process: Option<Process>,
}

#[derive(Deserialize)]
#[serde(expecting = "a span reference")]
struct Reference {
    #[serde(rename = "refType", default)]
    kind: ScalarText,
    #[serde(rename = "traceID")]
    trace: Option<Id>,
    #[serde(rename = "spanID")]
    span: Id,
}

#[derive(Deserialize)]
#[serde(rename_all = "camelCase", expecting = "a Jaeger process")]
pub(super) struct Process {
    #[serde(default)]
    service_name: ScalarText,
    #[serde(default)]
    tags: Tags,
}

impl Process {
    fn assign_to_span(&self, index: usize, spans: &mut Spans) {
        let service = spans.names.intern(&self.service_name.0);
        let instance = spans.names.intern(self.tags.instance());
        spans.all[index].set_service(service, instance);
    }
}

impl JaegerSpan {
    /// Adds the span, with the id of its process in place of the service until [`resolve_processes`] replaces it.
    pub(super) fn add_to(self, spans: &mut Spans) -> Result<(), String> {
        let references = self.references.iter().flatten();
        let same_trace =
            references.filter(|reference| reference.trace.is_none_or(|id| id.0 == self.trace.0));
        let is_follows_from = |reference: &&Reference| reference.kind.0 == "FOLLOWS_FROM";
        let parent = same_trace.min_by_key(is_follows_from);
        let span = Span {
            trace_id: self.trace.0,
            id: self.id.span_id(),
            parent_id: parent.map_or(self.parent, |parent| parent.span).span_id(),
            is_follows_from: parent.as_ref().is_some_and(is_follows_from),
            start: self.start_time.micros_to_nanos(),
            duration: self.duration.map(Time::micros_to_nanos),
            service: spans.names.intern(&self.process_id.0),
            ..Span::default()
        };
        let span = (self.tags).complete_span(span, &self.operation_name.0, &mut spans.names);
        let link = self.references.iter().flatten().next();
        spans.add_link(&span, link.and_then(|link| Some((link.trace?.0, link.span.span_id()))));
        spans.push("Jaeger JSON", span)?;
        if let Some(process) = &self.process {
            process.assign_to_span(spans.all.len() - 1, spans);
        }
        Ok(())
    }
}

/// Replaces the process id of each span, starting at `first_index`, with that process's service and instance.
pub(super) fn resolve_processes(
    spans: &mut Spans,
    first_index: usize,
    processes: &BTreeMap<String, Process>,
) {
    for index in first_index..spans.all.len() {
        if let Some(process) = processes.get(&spans.names[spans.all[index].service]) {
            process.assign_to_span(index, spans);
        }
    }
}
