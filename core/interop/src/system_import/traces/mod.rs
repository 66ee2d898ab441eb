//! Reads trace files into a table of spans, and converts that table into trees of visits.
//!
//! Files are streamed. A span keeps its ids, its times and the identity tags that [`tags`] allows, and nothing else.

mod destinations;
mod jaeger;
mod json;
mod names;
mod otlp;
mod read;
mod span;
mod stream;
mod tags;
mod tree;
mod visits;
mod vocabulary;
mod zipkin;

pub(super) use read::read;
pub(super) use span::{Name, NameInterner, Role, Spans};
pub(super) use stream::read_error;
pub(super) use tree::SpanForest;
pub(super) use visits::{Visit, VisitId, Visits};
pub(super) use vocabulary::Vocabulary;
