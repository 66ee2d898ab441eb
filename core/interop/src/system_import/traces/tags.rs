//! The allow-list of tags. Any other tag is dropped during parsing, so that tokens, queries and user data are never stored.

use std::fmt;

use serde::Deserialize;
use serde::de::{self, Deserializer, IgnoredAny, MapAccess, SeqAccess, Visitor};

use super::json::{ScalarText, TagValue};
use super::names::{
    is_rpc_method, name_template, url_host, without_credentials, without_path,
    without_user_segments,
};
use super::span::{Name, NameInterner, Peer, Role, Span, SpanKind};

/// The default ports of databases and caches. Some tracers state them and others do not.
const DEFAULT_PORTS: [&str; 8] = ["1433", "3306", "5432", "6379", "9042", "9200", "11211", "27017"];

/// The meaning of a tag, under its old and new semantic conventions.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Deserialize)]
#[serde(field_identifier)]
enum TagKey {
    #[serde(rename = "service.name")]
    Service,
    #[serde(rename = "k8s.pod.name")]
    Pod,
    /// The id of an Istio proxy: `sidecar~IP~POD.NAMESPACE~DOMAIN`.
    #[serde(rename = "node_id")]
    Proxy,
    #[serde(rename = "service.instance.id")]
    Instance,
    #[serde(rename = "host.name", alias = "hostname")]
    Hostname,
    #[serde(rename = "ip")]
    Ip,
    #[serde(rename = "span.kind")]
    Kind,
    #[serde(rename = "error")]
    Error,
    #[serde(rename = "otel.status_code")]
    OtelStatus,
    #[serde(rename = "http.status_code", alias = "http.response.status_code")]
    Status,
    #[serde(rename = "http.method", alias = "http.request.method")]
    Method,
    #[serde(rename = "http.route")]
    Route,
    #[serde(rename = "rpc.system", alias = "rpc.system.name")]
    Rpc,
    #[serde(rename = "rpc.service")]
    RpcService,
    #[serde(rename = "rpc.method")]
    RpcMethod,
    #[serde(rename = "rpc.grpc.status_code")]
    GrpcStatus,
    /// The request URL. Only its host and port are kept.
    #[serde(rename = "url.full", alias = "http.url")]
    Url,
    #[serde(rename = "component")]
    Component,
    #[serde(rename = "peer.service", alias = "service.peer.name")]
    Peer,
    #[serde(rename = "net.peer.name", alias = "server.address")]
    Host,
    #[serde(rename = "net.peer.port", alias = "server.port")]
    Port,
    #[serde(rename = "db.system", alias = "db.system.name")]
    DatabaseSystem,
    /// The predecessor of `db.system`, whose value may be just `sql`.
    #[serde(rename = "db.type")]
    DatabaseType,
    #[serde(rename = "db.name", alias = "db.namespace")]
    Database,
    #[serde(rename = "db.operation", alias = "db.operation.name")]
    Operation,
    /// A database statement. Only its presence is recorded, not its text.
    #[serde(rename = "db.statement", alias = "db.query.text", alias = "sql.query")]
    Query,
    #[serde(rename = "messaging.system")]
    MessagingSystem,
    #[serde(rename = "messaging.destination.name", alias = "messaging.destination")]
    #[serde(alias = "kafka.topic", alias = "message_bus.destination")]
    Topic,
    #[serde(rename = "messaging.destination.template")]
    TopicTemplate,
    #[serde(rename = "messaging.destination.temporary", alias = "messaging.temp_destination")]
    TemporaryTopic,
    #[serde(rename = "sampler.type")]
    Sampler,
    #[serde(rename = "sampler.param")]
    Probability,
    #[serde(other)]
    Other,
}

impl TagKey {
    fn keeps_value(self) -> bool {
        !matches!(self, Self::Other | Self::Query)
    }
}

/// The allowed tags of a span or resource.
#[derive(Default, Debug)]
pub(super) struct Tags(Vec<(TagKey, String)>);

impl Tags {
    fn add(&mut self, key: TagKey, mut value: String) {
        if key == TagKey::Url {
            value = url_host(&value).map_or_default(str::to_owned);
        }
        // Ignore empty values, so that they do not override a fallback tag.
        let is_set = !value.is_empty() || matches!(key, TagKey::Error | TagKey::Query);
        if is_set && key != TagKey::Other && self.get(key).is_none() {
            let is_kept = key.keeps_value();
            self.0.push((key, if is_kept { value } else { String::new() }));
        }
    }

    fn get(&self, key: TagKey) -> Option<&str> {
        let matching_tag = self.0.iter().find(|tag| tag.0 == key);
        matching_tag.map(|tag| tag.1.as_str())
    }

    fn database_system(&self) -> Option<&str> {
        self.get(TagKey::DatabaseSystem).or_else(|| self.get(TagKey::DatabaseType))
    }

    /// Adds the peer that Zipkin names outside the tags.
    pub(super) fn add_peer_name(&mut self, name: String) {
        self.add(TagKey::Peer, name);
    }

    /// The service that a resource names.
    pub(super) fn service(&self) -> &str {
        self.get(TagKey::Service).unwrap_or_default()
    }

    /// The instance that a resource names.
    pub(super) fn instance(&self) -> &str {
        let mut keys = [TagKey::Pod, TagKey::Instance, TagKey::Hostname, TagKey::Ip].into_iter();
        keys.find_map(|key| self.get(key)).unwrap_or_default()
    }

    /// Completes a span from its name and tags.
    pub(super) fn complete_span(
        &self,
        mut span: Span,
        name: &str,
        names: &mut NameInterner,
    ) -> Span {
        let is_false = |value: &str| value == "0" || value.eq_ignore_ascii_case("false");
        span.kind = self.get(TagKey::Kind).map_or(span.kind, SpanKind::parse);
        span.http_status =
            self.get(TagKey::Status).and_then(|code| code.parse().ok()).unwrap_or_default();
        span.is_error |= self.get(TagKey::Error).is_some_and(|error| !is_false(error))
            || self.get(TagKey::OtelStatus) == Some("ERROR")
            || (500..600).contains(&span.http_status);
        let grpc_error = self.get(TagKey::GrpcStatus).filter(|code| *code != "0");
        span.is_error |= matches!(grpc_error, Some("2" | "4" | "12" | "13" | "14" | "15"));
        if grpc_error.is_some() && span.kind == SpanKind::Server {
            span.http_status = span.http_status.max(400);
        }
        // Tracers mark a client span as failed for responses such as 404 or `NOT_FOUND`. A healthy callee also returns these, so they do not count as
        // errors.
        let is_client_error = matches!(span.http_status, 400..=407 | 409..=428)
            || matches!(
                self.get(TagKey::GrpcStatus),
                Some("3" | "5" | "6" | "7" | "9" | "11" | "16")
            );
        span.is_error &= !(is_client_error && span.kind == SpanKind::Client);
        if self.get(TagKey::Sampler) == Some("probabilistic") {
            let probability = self.get(TagKey::Probability).and_then(|p| p.parse().ok());
            span.sampling_probability = probability.filter(|p| (1e-9..=1.0).contains(p));
        }
        let is_query = span.kind == SpanKind::Internal && self.database_system().is_some();
        if is_query || matches!(span.kind, SpanKind::Client | SpanKind::Producer) {
            span.peer = self.peer(span.kind, names);
        }
        if let Some(pod) = self.get(TagKey::Proxy).and_then(|id| id.split('~').nth(2)) {
            span.instance = names.intern(pod);
        }
        let method = self.rpc_method(name).filter(|_| span.peer.role == Role::Service);
        let operation = self.operation(method.as_deref().unwrap_or(name), span.peer.role);
        span.operation = names.intern(&operation);
        let trusted_names =
            [method.as_deref(), self.get(TagKey::Route), self.get(TagKey::TopicTemplate)];
        for identity in trusted_names.into_iter().flatten() {
            names.intern_trusted(identity);
        }
        span
    }

    /// The full method name of an RPC. The span name is used only if it has exactly the form `package.Service/Method`.
    fn rpc_method(&self, name: &str) -> Option<String> {
        let is_rpc = self.get(TagKey::Rpc).is_some()
            || (self.get(TagKey::Component))
                .is_some_and(|component| component.eq_ignore_ascii_case("grpc"));
        match (self.get(TagKey::RpcService), self.get(TagKey::RpcMethod)) {
            (_, Some(method)) if is_rpc_method(name) && name.ends_with(method) => {
                Some(name.to_owned())
            }
            (Some(service), Some(method)) => Some(format!("{service}/{method}")),
            (None, Some(method)) => Some(method.to_owned()),
            (_, None) => (is_rpc && is_rpc_method(name)).then(|| name.to_owned()),
        }
    }

    fn topic(&self) -> Option<&str> {
        let is_temporary = self.get(TagKey::TemporaryTopic) == Some("true");
        let generic_name = self.get(TagKey::TopicTemplate).or(is_temporary.then_some("temporary"));
        generic_name.or_else(|| self.get(TagKey::Topic))
    }

    fn peer(&self, kind: SpanKind, names: &mut NameInterner) -> Peer {
        let host = self.get(TagKey::Host).map(without_credentials);
        let host = host.map(without_path);
        let address = match (host, self.get(TagKey::Port)) {
            (Some(host), Some(port)) => format!("{host}:{port}"),
            (host, _) => host.unwrap_or_default().to_owned(),
        };
        let system = self.database_system();
        let name = self
            .get(TagKey::Peer)
            .or(system)
            .or_else(|| self.get(TagKey::MessagingSystem))
            .map_or(address.as_str(), without_credentials);
        let url = self.get(TagKey::Url).filter(|_| name.is_empty());
        let name = url.unwrap_or(name);
        let role = match system.map_or_else(|| Role::of_peer(name), Role::of_product) {
            _ if kind == SpanKind::Producer => Role::Broker,
            Role::Service if system.is_some() || self.get(TagKey::Query).is_some() => {
                Role::Database
            }
            // A client span at a broker polls or acknowledges: it publishes nothing.
            Role::Broker => Role::Service,
            role => role,
        };
        let address = if matches!(role, Role::Database | Role::Cache) {
            let server = match (host, address.rsplit_once(':')) {
                (Some("localhost" | "127.0.0.1" | "::1"), _) => "",
                (_, Some((host, port))) if DEFAULT_PORTS.contains(&port) => host,
                _ => &address,
            };
            let database = without_credentials(self.get(TagKey::Database).unwrap_or_default());
            names.intern(&format!("{server} {database}"))
        } else {
            Name::default()
        };
        let name = names.intern(name);
        Peer { name, address, role, is_from_url: url.is_some() }
    }

    fn operation(&self, name: &str, peer: Role) -> String {
        match (peer, self.get(TagKey::Route)) {
            (Role::Broker, _) => name_template(self.topic().unwrap_or("messages")),
            // The name of a store's span may be a whole statement.
            (Role::Database | Role::Cache, _) => {
                let name = self.get(TagKey::Operation).unwrap_or(name);
                let verb = name.split_whitespace().next().unwrap_or_default();
                let is_verb = verb.chars().all(|letter| letter.is_ascii_alphabetic());
                if is_verb { verb } else { "query" }.to_owned()
            }
            (_, Some(route)) if !name.contains(route) => {
                let method = self.get(TagKey::Method).unwrap_or_default();
                name_template(&format!("{method} {route}"))
            }
            (_, Some(_)) => name_template(&self.with_write_method(name)),
            _ => without_user_segments(&match self.get(TagKey::Topic).zip(self.topic()) {
                Some((raw_topic, generic_topic)) => {
                    name_template(&name.replacen(raw_topic, generic_topic, 1))
                }
                None => name_template(&self.with_write_method(name)),
            }),
        }
    }

    /// Prefixes the span name with its HTTP method if that method changes data and the name omits it. This keeps a route's reads and writes separate.
    fn with_write_method(&self, name: &str) -> String {
        let name_contains = |method| name.split(' ').any(|word| word.eq_ignore_ascii_case(method));
        match self.get(TagKey::Method) {
            // gRPC sends every call as a POST.
            Some(method @ ("POST" | "PUT" | "PATCH" | "DELETE"))
                if !name_contains(method)
                    && !is_rpc_method(name)
                    && self.get(TagKey::RpcMethod).is_none() =>
            {
                format!("{method} {name}")
            }
            _ => name.to_owned(),
        }
    }
}

/// An element of a list of tags.
struct Tag(TagKey, String);

#[derive(Deserialize)]
#[serde(field_identifier, rename_all = "lowercase")]
enum TagField {
    Key,
    Value,
    #[serde(other)]
    Other,
}

impl<'de> Deserialize<'de> for Tag {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        deserializer.deserialize_map(Self(TagKey::Other, String::new()))
    }
}

impl<'de> Visitor<'de> for Tag {
    type Value = Self;

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("a tag with a key and a value")
    }

    fn visit_map<A: MapAccess<'de>>(mut self, mut map: A) -> Result<Self, A::Error> {
        let mut key = None;
        while let Some(field) = map.next_key()? {
            match field {
                TagField::Key => key = Some(map.next_value()?),
                TagField::Value if key.is_none_or(TagKey::keeps_value) => {
                    self.1 = map.next_value::<TagValue>()?.0;
                }
                TagField::Value | TagField::Other => _ = map.next_value::<IgnoredAny>()?,
            }
        }
        self.0 = key.ok_or_else(|| de::Error::missing_field("key"))?;
        Ok(self)
    }
}

impl<'de> Deserialize<'de> for Tags {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        deserializer.deserialize_any(Self::default())
    }
}

/// Reads a list of tags (Jaeger, OTLP) or a map of them (Zipkin).
impl<'de> Visitor<'de> for Tags {
    type Value = Self;

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("tags")
    }

    fn visit_unit<E>(self) -> Result<Self, E> {
        Ok(self)
    }

    fn visit_seq<A: SeqAccess<'de>>(mut self, mut seq: A) -> Result<Self, A::Error> {
        while let Some(Tag(key, value)) = seq.next_element()? {
            self.add(key, value);
        }
        Ok(self)
    }

    fn visit_map<A: MapAccess<'de>>(mut self, mut map: A) -> Result<Self, A::Error> {
        while let Some((key, ScalarText(value))) = map.next_entry()? {
            self.add(key, value);
        }
        Ok(self)
    }
}
