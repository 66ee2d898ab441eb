//! Streams a trace file. The keys of each object tell its format, so formats and envelopes may be mixed.

use std::cell::Cell;
use std::fmt;
use std::io::{self, BufReader, Read};
use std::rc::Rc;

use serde::Deserialize;
use serde::de::{self, DeserializeSeed, Deserializer, IgnoredAny, MapAccess, SeqAccess, Visitor};

use super::jaeger::{self, JaegerSpan};
use super::json::each;
use super::otlp::{OtlpSpan, Resource};
use super::span::Spans;
use super::zipkin::ZipkinSpan;

/// Maximum number of bytes between two spans. It stops a gzip bomb early.
const MAX_IDLE: u64 = 16_000_000;

/// Adds the spans of a file: one JSON value, or one per line.
pub(crate) fn read(input: impl Read, spans: &mut Spans) -> Result<(), String> {
    let (first, idle) = (spans.all.len(), Rc::clone(&spans.idle));
    idle.set(0);
    let mut json = serde_json::Deserializer::from_reader(BufReader::new(Guard { input, idle }));
    while let Err(error) = json.end() {
        let next = Envelope {
            spans: &mut *spans,
            is_otlp: false,
        };
        let read = if error.is_io() {
            Err(error)
        } else {
            next.deserialize(&mut json)
        };
        read.map_err(|error| problem(&error))?;
    }
    if spans.all.len() == first {
        return Err("expected traces as OTLP, Jaeger or Zipkin v2 JSON, or a Kubernetes or Compose manifest; found no span".to_owned());
    }
    Ok(())
}

fn problem(error: &serde_json::Error) -> String {
    let (line, column, text) = (error.line(), error.column(), error.to_string());
    let cause = text.strip_suffix(&format!(" at line {line} column {column}"));
    let cause: String = cause.unwrap_or(&text).chars().take(200).collect();
    let place = format!("line {line}, column {column}");
    match error.classify() {
        serde_json::error::Category::Io if cause.starts_with("expected") => cause,
        serde_json::error::Category::Io => {
            format!("expected a complete file, found a damaged or truncated one ({cause})")
        }
        serde_json::error::Category::Eof => {
            format!("{place}: expected more JSON, found the end of the file; it is truncated")
        }
        serde_json::error::Category::Syntax => {
            format!("{place}: expected JSON, found a syntax error ({cause})")
        }
        serde_json::error::Category::Data => format!("{place}: {cause}"),
    }
}

/// Fails when too many bytes pass without a span.
struct Guard<R> {
    input: R,
    idle: Rc<Cell<u64>>,
}

impl<R: Read> Read for Guard<R> {
    fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        if self.idle.get() > MAX_IDLE {
            let problem = format!(
                "expected a span within {MAX_IDLE} bytes, found none; check that the file contains traces"
            );
            return Err(io::Error::other(problem));
        }
        let length = self.input.read(buffer)?;
        self.idle.set(self.idle.get() + length as u64);
        Ok(length)
    }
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

/// A list or object that is a span or contains spans.
struct Envelope<'a> {
    spans: &'a mut Spans,
    /// True inside `resourceSpans`.
    is_otlp: bool,
}

impl Envelope<'_> {
    fn inner(&mut self, is_otlp: bool) -> Envelope<'_> {
        let spans = &mut *self.spans;
        Envelope { spans, is_otlp }
    }
}

impl<'de> DeserializeSeed<'de> for Envelope<'_> {
    type Value = ();

    fn deserialize<D: Deserializer<'de>>(self, deserializer: D) -> Result<(), D::Error> {
        deserializer.deserialize_any(self)
    }
}

impl<'de> Visitor<'de> for Envelope<'_> {
    type Value = ();

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("traces as OTLP, Jaeger or Zipkin v2 JSON")
    }

    fn visit_unit<E>(self) -> Result<(), E> {
        Ok(())
    }

    fn visit_seq<A: SeqAccess<'de>>(mut self, mut seq: A) -> Result<(), A::Error> {
        while seq.next_element_seed(self.inner(self.is_otlp))?.is_some() {}
        Ok(())
    }

    fn visit_map<A: MapAccess<'de>>(mut self, mut map: A) -> Result<(), A::Error> {
        let (first, mut zipkin) = (self.spans.all.len(), ZipkinSpan::default());
        let (mut resource, mut processes) = (None::<Resource>, None);
        while let Some(key) = map.next_key()? {
            match key {
                Key::Data => map.next_value_seed(self.inner(false))?,
                Key::ResourceSpans => map.next_value_seed(self.inner(true))?,
                Key::Resource => resource = map.next_value()?,
                Key::Spans if self.is_otlp => {
                    map.next_value_seed(each(|span: OtlpSpan| span.add(self.spans)))?;
                }
                Key::Spans => map.next_value_seed(each(|span: JaegerSpan| span.add(self.spans)))?,
                Key::Processes => processes = map.next_value()?,
                Key::TraceId => zipkin.trace = map.next_value()?,
                Key::Id => zipkin.id = map.next_value()?,
                Key::ParentId => zipkin.parent = map.next_value()?,
                Key::Name => zipkin.name = map.next_value()?,
                Key::Kind => zipkin.kind = map.next_value()?,
                Key::Timestamp => zipkin.timestamp = map.next_value()?,
                Key::Duration => zipkin.duration = map.next_value()?,
                Key::LocalEndpoint => zipkin.local = map.next_value()?,
                Key::RemoteEndpoint => zipkin.remote = map.next_value()?,
                Key::Tags => zipkin.tags = map.next_value()?,
                Key::Other => _ = map.next_value::<IgnoredAny>()?,
            }
        }
        if let Some(resource) = resource {
            resource.assign(self.spans, first);
        }
        if let Some(processes) = processes {
            jaeger::resolve(self.spans, first, &processes);
        }
        zipkin.add(self.spans).map_err(de::Error::custom)
    }
}
