//! Infers a workload's role from its image and name.

use crate::system_import::slug::slug;

#[derive(Clone, Copy, PartialEq, Eq, Default, Debug)]
pub(super) enum Role {
    #[default]
    Service,
    Database,
    Cache,
    Broker,
    Consensus(ConsensusProduct),
    Telemetry,
    LoadGenerator,
}

/// A consensus store, which needs a majority of its members to be available.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum ConsensusProduct {
    Etcd,
    Consul,
    ZooKeeper,
}

impl ConsensusProduct {
    pub(super) fn name(self) -> &'static str {
        match self {
            Self::Etcd => "etcd",
            Self::Consul => "Consul",
            Self::ZooKeeper => "ZooKeeper",
        }
    }

    /// Recognises the product in a name such as `cp-zookeeper` or `etcd2`. Related tools such as `consul-template` do not match.
    fn from_name(name: &str) -> Option<Self> {
        let name = name.to_ascii_lowercase();
        let mut words = name.split(|letter: char| !letter.is_ascii_alphabetic()).filter(|word| {
            !word.is_empty() && !EDITION_WORDS.split(' ').any(|edition| edition == *word)
        });
        let word = words.next().filter(|_| words.next().is_none())?;
        [Self::Etcd, Self::Consul, Self::ZooKeeper]
            .into_iter()
            .find(|product| product.name().eq_ignore_ascii_case(word))
    }
}

/// Words that may accompany the name of a [`ConsensusProduct`].
const EDITION_WORDS: &str = "cp docker kubernetes mirrored coreos bitnami apache enterprise fips server cluster node alpine amd arm";

/// Keywords that identify a role. The first match wins: `redis-exporter` is telemetry, and `mongo-express` is a service.
const ROLE_KEYWORDS: [(Role, &str); 6] = [
    (
        Role::Telemetry,
        "jaeger zipkin prometheus grafana tempo loki promtail alloy otelcol opentelemetry-collector exporter fluentd fluent-bit \
        otel-collector otel-agent otel-lgtm filebeat logstash kibana kiali alertmanager cadvisor datadog telegraf",
    ),
    (
        Role::LoadGenerator,
        "loadgenerator loadgen load-generator load-gen load-test loadtest loadtester locust k6 jmeter gatling fortio wrk wrk2 vegeta",
    ),
    (
        Role::Service,
        "express ui admin commander console connect rest proxy operator service api client consumer producer worker",
    ),
    (Role::Cache, "redis valkey memcached keydb dragonfly"),
    (Role::Broker, "kafka redpanda rabbitmq nats activemq pulsar mosquitto"),
    (
        Role::Database,
        "postgres postgresql postgis timescaledb mysql mariadb mongo mongodb cassandra scylla cockroach couchdb couchbase mssql \
        clickhouse elasticsearch opensearch neo4j dynamodb db database",
    ),
];

/// Keywords that identify a sidecar container by its name or image.
const SIDECAR_KEYWORDS: &str = "istio-proxy proxyv2 linkerd-proxy envoy sidecar cloud-sql-proxy cloudsql-proxy daprd vault-agent";

fn contains_keyword(name: &str, words: &str) -> bool {
    let name = format!("-{}-", slug(name));
    (words.split_whitespace()).any(|word| name.contains(&format!("-{word}-")))
}

fn role_by_keyword(name: &str) -> Option<Role> {
    let entry = ROLE_KEYWORDS.iter().find(|(_, words)| contains_keyword(name, words));
    entry.map(|(role, _)| *role)
}

/// Infers the role from the image's base name, or else from the workload's name. The tag is ignored, and the publisher matters only for generic image
/// names.
pub(super) fn infer_role(image: &str, name: &str) -> Role {
    let image_name = base_name(image);
    if let Some(product) =
        ConsensusProduct::from_name(image_name).or_else(|| ConsensusProduct::from_name(name))
    {
        return Role::Consensus(product);
    }
    let by_publisher = || match image_name {
        "all-in-one" if image.contains("jaegertracing/") => Some(Role::Telemetry),
        "server" if image.contains("mssql/") => Some(Role::Database),
        _ => None,
    };
    let role = role_by_keyword(image_name).or_else(by_publisher);
    role.or_else(|| role_by_keyword(name)).unwrap_or_default()
}

fn base_name(image: &str) -> &str {
    let last_segment = image.rsplit('/').next().unwrap_or_default();
    last_segment.split([':', '@']).next().unwrap_or_default()
}

pub(super) fn is_sidecar(image: &str, name: &str) -> bool {
    contains_keyword(name, SIDECAR_KEYWORDS)
        || contains_keyword(base_name(image), SIDECAR_KEYWORDS)
        || infer_role(image, name) == Role::Telemetry
}
