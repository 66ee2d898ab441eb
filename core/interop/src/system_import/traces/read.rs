//! Streams a trace file. Each object's format is detected from its keys, so a file may mix formats and wrapper objects.

use std::io::Read;

use serde::Deserialize;
use serde::de::IgnoredAny;

use super::jaeger::{self, JaegerSpan};
use super::otlp::{OtlpSpan, Resource};
use super::span::Spans;
use super::stream::JsonStream;
use super::zipkin::ZipkinSpan;

/// Adds the spans of a file: one JSON value, or one per line.
pub(crate) fn read(input: impl Read, spans: &mut Spans) -> Result<(), String> {
    let mut json = JsonStream::new(input);
    while json.peek()?.is_some() {
        read_envelope(&mut json, spans, false)?;
    }
    Ok(())
}

#[derive(Deserialize)]
#[serde(field_identifier, rename_all = "camelCase")]
enum Key {
    #[serde(alias = "result", alias = "trace", alias = "traces")]
    Data,
    #[serde(alias = "resource_spans", alias = "batches")]
    #[serde(alias = "scopeSpans", alias = "scope_spans")]
    #[serde(alias = "instrumentationLibrarySpans")]
    ResourceSpans,
    Resource,
    Spans,
    Processes,
    TraceId,
    Id,
    ParentId,
    Name,
    Kind,
    Timestamp,
    Duration,
    LocalEndpoint,
    RemoteEndpoint,
    Tags,
    #[serde(other)]
    Other,
}

/// Reads a list or object that is a span or contains spans. `is_otlp` is true inside `resourceSpans`.
fn read_envelope<R: Read>(
    json: &mut JsonStream<R>,
    spans: &mut Spans,
    is_otlp: bool,
) -> Result<(), String> {
    if json.peek()? != Some(b'{') {
        let expected = "a list or object of OTLP, Jaeger or Zipkin v2 traces";
        return json.for_each_element(expected, |json| read_envelope(json, spans, is_otlp));
    }
    let first_index = spans.all.len();
    let mut zipkin = ZipkinSpan::default();
    let mut resource = None::<Resource>;
    let mut processes = None;
    json.for_each_entry(|json, key| {
        let mismatch = &mut zipkin.type_error;
        match key {
            Key::Data if matches!(json.peek()?, Some(b'{' | b'[')) => {
                read_envelope(json, spans, false)?;
            }
            Key::ResourceSpans => read_envelope(json, spans, true)?,
            Key::Resource => resource = json.read_value()?,
            Key::Spans => json.for_each_element("a list of spans", |json| {
                let result = if is_otlp {
                    json.read_value::<OtlpSpan>()?.add_to(spans)
                } else {
                    json.read_value::<JaegerSpan>()?.add_to(spans)
                };
                json.finish_span(result)
            })?,
            Key::Processes => processes = json.read_value()?,
            Key::TraceId => zipkin.trace_id = json.read_value()?,
            Key::Id => zipkin.id = json.read_value()?,
            Key::ParentId => zipkin.parent_id = json.read_value()?,
            Key::Name => zipkin.name = json.read_value()?,
            Key::Kind => zipkin.kind = json.read_value()?,
            Key::Timestamp => zipkin.timestamp = json.read_value_or_default(mismatch)?,
            Key::Duration => zipkin.duration = json.read_value_or_default(mismatch)?,
            Key::LocalEndpoint => zipkin.local_endpoint = json.read_value()?,
            Key::RemoteEndpoint => zipkin.remote_endpoint = json.read_value()?,
            Key::Tags => zipkin.tags = json.read_value_or_default(mismatch)?,
            Key::Data | Key::Other => _ = json.read_value::<IgnoredAny>()?,
        }
        Ok(())
    })?;
    if let Some(resource) = resource {
        resource.assign_to_spans(spans, first_index);
    }
    if let Some(processes) = processes {
        jaeger::resolve_processes(spans, first_index, &processes);
    }
    match zipkin.type_error {
        Some(problem) if zipkin.trace_id.and(zipkin.id).is_some() => Err(problem),
        _ => (zipkin.add_to(spans)).map_or(Ok(()), |result| json.finish_span(result)),
    }
}
