//! The table of spans, in a representation that all trace formats share.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Index;
use std::rc::Rc;

/// Maximum number of spans: they take about 100 bytes each.
const MAX_SPANS: usize = 3_000_000;

/// Each time this many spans have been added, the last [`DUPLICATE_WINDOW`] spans are checked for duplicates.
const CHECK_INTERVAL: usize = 32_768;

/// The number of spans in a duplicate check. It is more than fit in gzip's 32 KB compression window.
const DUPLICATE_WINDOW: usize = 2048;

/// The maximum average number of copies per span. A few are normal, because exporters retry.
const MAX_COPIES: usize = 8;

/// Maximum number of distinct names.
const MAX_NAMES: usize = 200_000;

/// Maximum length of a name, in characters.
const MAX_NAME_CHARS: usize = 120;

/// An interned string. The default is the empty string.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Default, Debug)]
pub(crate) struct Name(u32);

impl Name {
    pub(crate) fn is_empty(self) -> bool {
        self.0 == 0
    }
}

/// The interned strings.
#[derive(Default, Debug)]
pub(crate) struct NameInterner {
    texts: Vec<Rc<str>>,
    ids: BTreeMap<Rc<str>, Name>,
    /// The route templates, RPC methods and topics, whose words may appear in a scenario.
    trusted_names: BTreeSet<Name>,
}

impl NameInterner {
    pub(crate) fn intern(&mut self, text: &str) -> Name {
        let end = (text.len() > MAX_NAME_CHARS).then(|| text.char_indices().nth(MAX_NAME_CHARS));
        let text = end.flatten().map_or(text, |(end, _)| &text[..end]).trim();
        if text.is_empty() {
            return Name::default();
        }
        if let Some(name) = self.ids.get(text) {
            return *name;
        }
        let text: Rc<str> = text.into();
        self.texts.push(Rc::clone(&text));
        let name = Name(self.texts.len() as u32);
        self.ids.insert(text, name);
        name
    }

    /// Marks a route template, RPC method or topic template as safe to show, because it is not user data.
    pub(super) fn intern_trusted(&mut self, text: &str) {
        let name = self.intern(text);
        self.mark_trusted(name);
    }

    pub(super) fn mark_trusted(&mut self, name: Name) {
        self.trusted_names.insert(name);
    }

    pub(crate) fn trusted_names(&self) -> impl Iterator<Item = &str> {
        self.trusted_names.iter().map(|name| &self[*name])
    }
}

impl Index<Name> for NameInterner {
    type Output = str;

    fn index(&self, name: Name) -> &str {
        let index = name.0.checked_sub(1);
        index.map_or("", |index| &self.texts[index as usize])
    }
}

/// The span kind of OpenTelemetry. A span without a kind is internal.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Default, Debug)]
pub(crate) enum SpanKind {
    #[default]
    Internal,
    Server,
    Client,
    Producer,
    Consumer,
}

impl SpanKind {
    /// Parses a span kind from its OTLP number or from its name in any format.
    pub(super) fn parse(text: &str) -> Self {
        let word = text.strip_prefix("SPAN_KIND_").unwrap_or(text);
        let kinds = [
            ("2", "server", Self::Server),
            ("3", "client", Self::Client),
            ("4", "producer", Self::Producer),
            ("5", "consumer", Self::Consumer),
        ];
        let mut kinds = kinds.into_iter();
        let entry =
            kinds.find(|(number, name, _)| word == *number || word.eq_ignore_ascii_case(name));
        entry.map_or(Self::Internal, |(_, _, kind)| kind)
    }
}

/// The part that a service or peer plays in the system.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Default, Debug)]
pub(crate) enum Role {
    #[default]
    Service,
    Database,
    Cache,
    Broker,
    Telemetry,
}

impl Role {
    /// The role that the name of a product suggests.
    pub(crate) fn of_product(name: &str) -> Self {
        let ranked_role = |word: &str| match word {
            "redis" | "valkey" | "memcache" | "memcached" => Some((0, Self::Cache)),
            "kafka" | "rabbitmq" | "nats" | "pulsar" | "activemq" | "sqs" => {
                Some((1, Self::Broker))
            }
            "mysql" | "mariadb" | "postgres" | "postgresql" | "mongo" | "mongodb" | "cassandra"
            | "dynamodb" | "mssql" | "elasticsearch" => Some((2, Self::Database)),
            "jaeger" | "zipkin" | "otel" | "otelcol" | "otlp" | "opentelemetry" | "tempo"
            | "prometheus" | "statsd" | "datadog" => Some((3, Self::Telemetry)),
            _ => None,
        };
        let name = name.to_ascii_lowercase();
        let words = name.split(|letter: char| !letter.is_ascii_alphanumeric());
        let best_match = words.filter_map(ranked_role).min();
        best_match.map_or(Self::Service, |(_priority, role)| role)
    }

    /// The role that the name or address of a peer suggests. Its namespace, domain and Helm release do not count.
    pub(super) fn of_peer(address: &str) -> Self {
        const TELEMETRY_PORTS: [&str; 5] = [":4317", ":4318", ":9411", ":14250", ":14268"];
        #[rustfmt::skip]
        const COMPONENTS: &[&str] = &[
            "collector", "agent", "distributor", "gateway", "pushgateway", "exporter", "server", "query", "contrib", "all", "http", "grpc",
        ];
        if TELEMETRY_PORTS.iter().any(|port| address.ends_with(port)) {
            return Self::Telemetry;
        }
        let label = address.split('.').next().unwrap_or_default();
        let role = Self::of_product(label);
        if role != Self::Telemetry {
            return role;
        }
        // The word after the product name decides: `otel-collector` is a telemetry backend, but `otel-demo-cart` is not.
        let words = label.rsplit(|letter: char| !letter.is_ascii_alphabetic());
        let trailing_words = words.take_while(|word| Self::of_product(word) != role);
        match trailing_words.filter(|word| !word.is_empty()).last() {
            Some(next_word) if !COMPONENTS.contains(&next_word) => Self::Service,
            _ => role,
        }
    }
}

/// The peer that a client, producer or database span names.
#[derive(Clone, Copy, PartialEq, Eq, Default, Debug)]
pub(crate) struct Peer {
    pub(crate) name: Name,
    /// The host, port and database name, which distinguish two stores of the same product.
    pub(crate) address: Name,
    pub(crate) role: Role,
    /// True if the peer's name is known only from the request URL.
    pub(crate) is_from_url: bool,
}

/// A span. Times are nanoseconds.
#[derive(Clone, Copy, PartialEq, Default, Debug)]
pub(crate) struct Span {
    pub(crate) trace_id: u128,
    pub(crate) id: u64,
    /// The parent span's id; 0 if there is none.
    pub(crate) parent_id: u64,
    pub(crate) start: u64,
    pub(crate) duration: Option<u64>,
    pub(crate) service: Name,
    /// The instance of the service: its pod, if the span names it. Its name never reaches the scenario.
    pub(crate) instance: Name,
    /// The route template or operation name. For a producer span, this is the topic.
    pub(crate) operation: Name,
    pub(crate) peer: Peer,
    /// The sampling probability, if the span states it.
    pub(crate) sampling_probability: Option<f32>,
    pub(crate) file_index: u32,
    pub(crate) kind: SpanKind,
    pub(crate) is_error: bool,
    /// The HTTP status of the response; 0 if the span states none. A server span with a gRPC error has at least 400.
    pub(crate) http_status: u16,
    /// True if the parent does not wait for this span (`FOLLOWS_FROM`).
    pub(crate) is_follows_from: bool,
    /// True if a client and a server may share the id, as in Zipkin.
    pub(crate) may_share_id: bool,
}

impl Span {
    /// Sets the span's service. Also sets its instance, unless one of the span's tags already did.
    pub(super) fn set_service(&mut self, service: Name, instance: Name) {
        self.service = service;
        if self.instance.is_empty() {
            self.instance = instance;
        }
    }

    pub(crate) fn duration_or_zero(&self) -> u64 {
        self.duration.unwrap_or_default()
    }

    pub(crate) fn end(&self) -> u64 {
        self.start.saturating_add(self.duration_or_zero())
    }
}

/// A trace id and a span id.
pub(super) type SpanContext = (u128, u64);

/// The spans of all files.
#[derive(Default, Debug)]
pub(crate) struct Spans {
    pub(crate) all: Vec<Span>,
    pub(crate) names: NameInterner,
    /// For each consumer span that starts a trace, the span in another trace that it links to.
    pub(super) span_links: BTreeMap<SpanContext, SpanContext>,
    /// The index of the file that is being read.
    pub(crate) current_file_index: u32,
    /// The format of the last span.
    pub(crate) format: &'static str,
}

impl Spans {
    /// Records a span link, if it may lead from a consumer to its producer.
    pub(super) fn add_link(&mut self, span: &Span, target: Option<SpanContext>) {
        let starts_trace = span.kind == SpanKind::Consumer && span.parent_id == 0;
        if let Some(target) = target.filter(|target| starts_trace && target.0 != span.trace_id) {
            self.span_links.insert((span.trace_id, span.id), target);
        }
    }

    pub(super) fn push(&mut self, format: &'static str, span: Span) -> Result<(), String> {
        if self.all.len() == MAX_SPANS {
            return Err(format!(
                "expected at most {MAX_SPANS} spans, found more; export a shorter time range"
            ));
        }
        if self.names.texts.len() > MAX_NAMES {
            return Err(format!(
                "expected at most {MAX_NAMES} distinct service and operation names, found more; name spans by route template, not by URL"
            ));
        }
        self.format = format;
        let file = self.current_file_index;
        self.all.push(Span { file_index: file, ..span });
        if self.all.len().is_multiple_of(CHECK_INTERVAL) {
            self.check_duplicates()?;
        }
        Ok(())
    }

    /// Fails if the latest spans are mostly copies of each other.
    fn check_duplicates(&self) -> Result<(), String> {
        let latest_spans = self.all.iter().rev().take(DUPLICATE_WINDOW);
        let distinct_spans: BTreeSet<_> =
            latest_spans.map(|span| (span.trace_id, span.id, span.start)).collect();
        if distinct_spans.len() * MAX_COPIES < DUPLICATE_WINDOW {
            return Err(format!(
                "expected distinct span ids, found only {} in {DUPLICATE_WINDOW} successive spans; remove the duplicate spans from the file",
                distinct_spans.len()
            ));
        }
        Ok(())
    }
}
