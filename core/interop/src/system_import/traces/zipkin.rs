//! Zipkin v2 JSON. Its spans have no envelope, so [`super::read`] collects their fields.

use serde::Deserialize;

use super::json::{Id, ScalarText, Time};
use super::span::{Span, SpanKind, Spans};
use super::tags::Tags;

#[derive(Default)]
pub(super) struct ZipkinSpan {
    pub(super) trace_id: Option<Id>,
    pub(super) id: Option<Id>,
    pub(super) parent_id: Id,
    pub(super) name: ScalarText,
    pub(super) kind: ScalarText,
    pub(super) timestamp: Option<Time>,
    pub(super) duration: Option<Time>,
    pub(super) local_endpoint: Option<Endpoint>,
    pub(super) remote_endpoint: Option<Endpoint>,
    pub(super) tags: Tags,
    /// The error for a field of the wrong type. It is reported only if the object is a span, because a wrapper object may have its own `timestamp` or
    /// `tags`.
    pub(super) type_error: Option<String>,
}

#[derive(Default, Deserialize)]
#[serde(rename_all = "camelCase", default, expecting = "a Zipkin endpoint")]
pub(super) struct Endpoint {
    service_name: ScalarText,
    ipv4: ScalarText,
}

impl ZipkinSpan {
    /// Adds the span. Returns `None` if the object is not a span.
    pub(super) fn add_to(mut self, spans: &mut Spans) -> Option<Result<(), String>> {
        let trace = self.trace_id?;
        let id = self.id?;
        let local_endpoint = self.local_endpoint.unwrap_or_default();
        (self.tags).add_peer_name(self.remote_endpoint.unwrap_or_default().service_name.0);
        let span = Span {
            trace_id: trace.0,
            id: id.span_id(),
            parent_id: self.parent_id.span_id(),
            start: self.timestamp.unwrap_or_default().micros_to_nanos(),
            duration: self.duration.map(Time::micros_to_nanos),
            service: spans.names.intern(&local_endpoint.service_name.0),
            instance: spans.names.intern(&local_endpoint.ipv4.0),
            kind: SpanKind::parse(&self.kind.0),
            may_share_id: true,
            ..Span::default()
        };
        let span = self.tags.complete_span(span, &self.name.0, &mut spans.names);
        Some(spans.push("Zipkin v2 JSON", span))
    }
}
