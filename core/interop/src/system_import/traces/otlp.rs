//! OTLP JSON, including Tempo's variant with base64 ids and span kinds as words.

use serde::Deserialize;

use super::json::{Id, ScalarText, Time};
use super::span::{Span, SpanKind, Spans};
use super::tags::Tags;

#[derive(Deserialize)]
#[serde(rename_all = "camelCase", expecting = "an OTLP span")]
pub(super) struct OtlpSpan {
    #[serde(alias = "trace_id")]
    trace_id: Id,
    #[serde(alias = "span_id")]
    span_id: Id,
    #[serde(alias = "parent_span_id", default)]
    parent_span_id: Id,
    #[serde(alias = "trace_state", default)]
    trace_state: ScalarText,
    #[serde(default)]
    name: ScalarText,
    #[serde(default)]
    kind: ScalarText,
    #[serde(alias = "start_time_unix_nano")]
    start_time_unix_nano: Time,
    #[serde(alias = "end_time_unix_nano")]
    end_time_unix_nano: Option<Time>,
    #[serde(default)]
    attributes: Tags,
    status: Option<Status>,
    links: Option<Vec<Link>>,
}

#[derive(Default, Deserialize)]
#[serde(rename_all = "camelCase", default, expecting = "a span link")]
struct Link {
    #[serde(alias = "trace_id")]
    trace_id: Id,
    #[serde(alias = "span_id")]
    span_id: Id,
}

#[derive(Deserialize)]
#[serde(expecting = "a span status")]
struct Status {
    #[serde(default)]
    code: ScalarText,
}

#[derive(Deserialize)]
#[serde(expecting = "an OTLP resource")]
pub(super) struct Resource {
    #[serde(default)]
    attributes: Tags,
}

impl Resource {
    /// Assigns this resource's service and instance to all spans starting at `first_index`.
    pub(super) fn assign_to_spans(&self, spans: &mut Spans, first_index: usize) {
        let service = spans.names.intern(self.attributes.service());
        let instance = spans.names.intern(self.attributes.instance());
        for span in &mut spans.all[first_index..] {
            span.set_service(service, instance);
        }
    }
}

impl OtlpSpan {
    pub(super) fn add_to(self, spans: &mut Spans) -> Result<(), String> {
        let (start, end) = (self.start_time_unix_nano.0, self.end_time_unix_nano);
        let is_error_status = |status: Status| matches!(&*status.code.0, "2" | "STATUS_CODE_ERROR");
        let span = Span {
            trace_id: self.trace_id.0,
            id: self.span_id.span_id(),
            parent_id: self.parent_span_id.span_id(),
            start,
            duration: end.and_then(|end| end.0.checked_sub(start)),
            kind: SpanKind::parse(&self.kind.0),
            is_error: self.status.is_some_and(is_error_status),
            sampling_probability: sampling_probability(&self.trace_state.0),
            ..Span::default()
        };
        let span = (self.attributes).complete_span(span, &self.name.0, &mut spans.names);
        let link = self.links.iter().flatten().next();
        spans.add_link(&span, link.map(|link| (link.trace_id.0, link.span_id.span_id())));
        spans.push("OTLP JSON", span)
    }
}

/// The sampling probability in a trace state: `ot=th:c` rejects the hexadecimal fraction 0.c of all traces.
fn sampling_probability(trace_state: &str) -> Option<f32> {
    let mut vendors = trace_state.split(',');
    let otel_state = vendors.find_map(|entry| entry.trim().strip_prefix("ot="))?;
    let threshold = otel_state.split(';').find_map(|field| field.strip_prefix("th:"))?;
    let digits = Some(threshold.len()).filter(|digits| *digits <= 14)?;
    let denominator = 1_u64 << (4 * digits);
    let rejection_threshold = u64::from_str_radix(threshold, 16).ok()?;
    Some((denominator - rejection_threshold) as f32 / denominator as f32)
}

#[cfg(test)]
mod tests {
    use super::sampling_probability;

    #[test]
    fn a_threshold_is_the_rejected_fraction() {
        assert_eq!(sampling_probability("a=b,ot=rv:1;th:c"), Some(0.25));
        assert_eq!(sampling_probability("ot=th:0"), Some(1.0));
        assert_eq!(sampling_probability("a=th:c"), None);
    }
}
