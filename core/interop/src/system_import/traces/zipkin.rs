//! Zipkin v2 JSON. Its spans have no envelope, so [`super::read`] collects their fields.

use serde::Deserialize;

use super::json::{Id, Text, Time};
use super::span::{Kind, Span, Spans};
use super::tags::Tags;

#[derive(Default)]
pub(super) struct ZipkinSpan {
    pub(super) trace: Option<Id>,
    pub(super) id: Option<Id>,
    pub(super) parent: Id,
    pub(super) name: Text,
    pub(super) kind: Text,
    pub(super) timestamp: Option<Time>,
    pub(super) duration: Option<Time>,
    pub(super) local: Option<Endpoint>,
    pub(super) remote: Option<Endpoint>,
    pub(super) tags: Tags,
    /// The error for a field of the wrong type. It is reported only if the object is a span, because a wrapper object may have its own `timestamp` or
    /// `tags`.
    pub(super) mismatch: Option<String>,
}

#[derive(Default, Deserialize)]
#[serde(rename_all = "camelCase", default, expecting = "a Zipkin endpoint")]
pub(super) struct Endpoint {
    service_name: Text,
    ipv4: Text,
}

impl ZipkinSpan {
    /// Adds the span. Returns `None` if the object is not a span.
    pub(super) fn add(mut self, spans: &mut Spans) -> Option<Result<(), String>> {
        let (trace, id) = (self.trace?, self.id?);
        let local_endpoint = self.local.unwrap_or_default();
        (self.tags).name_peer(self.remote.unwrap_or_default().service_name.0);
        let span = Span {
            trace: trace.0,
            id: id.span(),
            parent: self.parent.span(),
            start: self.timestamp.unwrap_or_default().micros(),
            duration: self.duration.map(Time::micros),
            service: spans.names.intern(&local_endpoint.service_name.0),
            instance: spans.names.intern(&local_endpoint.ipv4.0),
            kind: Kind::parse(&self.kind.0),
            may_share_id: true,
            ..Span::default()
        };
        let span = self.tags.describe(span, &self.name.0, &mut spans.names);
        Some(spans.push("Zipkin v2 JSON", span))
    }
}
