//! Streams a trace file. Each object's format is detected from its keys, so a file may mix formats and wrapper objects.

use std::io::Read;

use serde::Deserialize;
use serde::de::IgnoredAny;

use super::jaeger::{self, JaegerSpan};
use super::otlp::{OtlpSpan, Resource};
use super::span::Spans;
use super::stream::Stream;
use super::zipkin::ZipkinSpan;

/// Adds the spans of a file: one JSON value, or one per line.
pub(crate) fn read(input: impl Read, spans: &mut Spans) -> Result<(), String> {
    let mut json = Stream::new(input);
    while json.peek()?.is_some() {
        envelope(&mut json, spans, false)?;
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
fn envelope<R: Read>(json: &mut Stream<R>, spans: &mut Spans, is_otlp: bool) -> Result<(), String> {
    if json.peek()? != Some(b'{') {
        let expected = "a list or object of OTLP, Jaeger or Zipkin v2 traces";
        return json.list(expected, |json| envelope(json, spans, is_otlp));
    }
    let (first_index, mut zipkin) = (spans.all.len(), ZipkinSpan::default());
    let (mut resource, mut processes) = (None::<Resource>, None);
    json.object(|json, key| {
        let mismatch = &mut zipkin.mismatch;
        match key {
            Key::Data if matches!(json.peek()?, Some(b'{' | b'[')) => envelope(json, spans, false)?,
            Key::ResourceSpans => envelope(json, spans, true)?,
            Key::Resource => resource = json.value()?,
            Key::Spans => json.list("a list of spans", |json| {
                let result = if is_otlp {
                    json.value::<OtlpSpan>()?.add(spans)
                } else {
                    json.value::<JaegerSpan>()?.add(spans)
                };
                json.after_span(result)
            })?,
            Key::Processes => processes = json.value()?,
            Key::TraceId => zipkin.trace = json.value()?,
            Key::Id => zipkin.id = json.value()?,
            Key::ParentId => zipkin.parent = json.value()?,
            Key::Name => zipkin.name = json.value()?,
            Key::Kind => zipkin.kind = json.value()?,
            Key::Timestamp => zipkin.timestamp = json.value_or_default(mismatch)?,
            Key::Duration => zipkin.duration = json.value_or_default(mismatch)?,
            Key::LocalEndpoint => zipkin.local = json.value()?,
            Key::RemoteEndpoint => zipkin.remote = json.value()?,
            Key::Tags => zipkin.tags = json.value_or_default(mismatch)?,
            Key::Data | Key::Other => _ = json.value::<IgnoredAny>()?,
        }
        Ok(())
    })?;
    if let Some(resource) = resource {
        resource.assign(spans, first_index);
    }
    if let Some(processes) = processes {
        jaeger::resolve(spans, first_index, &processes);
    }
    match zipkin.mismatch {
        Some(problem) if zipkin.trace.and(zipkin.id).is_some() => Err(problem),
        _ => (zipkin.add(spans)).map_or(Ok(()), |result| json.after_span(result)),
    }
}
