//! Infers a workload's role from its image and name.

use serde_json::Value;

use super::duties::Duty;
use super::system::Workload;
use crate::system_import::slug::slug;

#[derive(Clone, Copy, PartialEq, Eq, Default, Debug)]
pub(super) enum Role {
    #[default]
    Service,
    Database,
    Cache,
    Broker,
    Consensus,
    Telemetry,
    LoadGenerator,
}

impl Role {
    pub(super) fn is_simulated(self) -> bool {
        !matches!(self, Self::Telemetry | Self::LoadGenerator)
    }
}

/// A product whose instances can form a cluster.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum Product {
    Etcd,
    Consul,
    ZooKeeper,
    Cassandra,
    MongoDb,
    Kafka,
    Redis,
}

/// Each product with its role, and with its names and those of compatible products.
pub(super) const PRODUCTS: [(Product, Role, &[&str]); 7] = [
    (Product::Etcd, Role::Consensus, &["etcd"]),
    (Product::Consul, Role::Consensus, &["Consul"]),
    (Product::ZooKeeper, Role::Consensus, &["ZooKeeper"]),
    (Product::Cassandra, Role::Database, &["Cassandra", "Scylla"]),
    (Product::MongoDb, Role::Database, &["MongoDB", "Mongo"]),
    (Product::Kafka, Role::Broker, &["Kafka", "Redpanda"]),
    (Product::Redis, Role::Cache, &["Redis", "Valkey"]),
];

impl Product {
    pub(super) fn name(self) -> &'static str {
        PRODUCTS[self as usize].2[0]
    }

    pub(super) fn role(self) -> Role {
        PRODUCTS[self as usize].1
    }

    /// Recognises the product in a name such as `cp-zookeeper` or `etcd2`. Related tools such as `consul-template` do not match.
    fn from_name(name: &str) -> Option<Self> {
        let name = name.to_ascii_lowercase();
        let mut words = name
            .split(|letter: char| !letter.is_ascii_alphabetic())
            .filter(|word| !word.is_empty() && !EDITION_WORDS.contains(word));
        let word = words.next().filter(|_| words.next().is_none())?;
        let is_named = |names: &[&str]| names.iter().any(|name| name.eq_ignore_ascii_case(word));
        PRODUCTS.iter().find(|(.., names)| is_named(names)).map(|(product, ..)| *product)
    }
}

/// Words that may accompany the name of a [`Product`].
#[rustfmt::skip]
const EDITION_WORDS: &[&str] = &[
    "cp", "docker", "kubernetes", "mirrored", "coreos", "bitnami", "apache", "enterprise", "fips", "server", "cluster", "node", "alpine", "amd",
    "arm", "community", "percona", "native", "stack", "sentinel",
];

/// Keywords that identify a role. The first match wins: `redis-exporter` is telemetry, and `mongo-express` is a service.
#[rustfmt::skip]
const ROLE_KEYWORDS: [(Role, &[&str]); 6] = [
    (Role::Telemetry, &[
        "jaeger", "zipkin", "prometheus", "grafana", "tempo", "loki", "promtail", "alloy", "otelcol", "opentelemetry-collector", "exporter",
        "fluentd", "fluent-bit", "otel-collector", "otel-agent", "otel-lgtm", "filebeat", "logstash", "kibana", "kiali", "alertmanager", "cadvisor",
        "datadog", "telegraf",
    ]),
    (Role::LoadGenerator, &[
        "loadgenerator", "loadgen", "load-generator", "load-gen", "load-test", "loadtest", "loadtester", "locust", "k6", "jmeter", "gatling",
        "fortio", "wrk", "wrk2", "vegeta",
    ]),
    (Role::Service, &[
        "express", "ui", "admin", "commander", "console", "connect", "rest", "proxy", "operator", "service", "api", "client", "consumer", "producer",
        "worker",
    ]),
    (Role::Cache, &["redis", "valkey", "memcached", "keydb", "dragonfly"]),
    (Role::Broker, &["kafka", "redpanda", "rabbitmq", "nats", "activemq", "pulsar", "mosquitto"]),
    (Role::Database, &[
        "postgres", "postgresql", "postgis", "timescaledb", "mysql", "mariadb", "mongo", "mongodb", "cassandra", "scylla", "cockroach", "couchdb",
        "couchbase", "mssql", "clickhouse", "elasticsearch", "opensearch", "neo4j", "dynamodb", "db", "database",
    ]),
];

/// Keywords that identify a sidecar container by its name or image.
#[rustfmt::skip]
const SIDECAR_KEYWORDS: &[&str] = &[
    "istio-proxy", "proxyv2", "linkerd-proxy", "envoy", "sidecar", "cloud-sql-proxy", "cloudsql-proxy", "daprd", "vault-agent",
];

pub(super) fn contains_keyword(name: &str, words: &[&str]) -> bool {
    let name = format!("-{}-", slug(name));
    words.iter().any(|word| name.contains(&format!("-{word}-")))
}

fn role_by_keyword(name: &str) -> Option<Role> {
    let entry = ROLE_KEYWORDS.iter().find(|(_, words)| contains_keyword(name, words));
    entry.map(|(role, _)| *role)
}

/// Infers the role from the image's base name, or else from the workload's name. The tag is ignored, and the publisher matters only for generic image
/// names.
fn infer_role(image: &str, name: &str) -> Role {
    let image_name = base_name(image);
    if named_product(image, name).is_some_and(|product| product.role() == Role::Consensus) {
        return Role::Consensus;
    }
    let by_publisher = || match image_name {
        "all-in-one" if image.contains("jaegertracing/") => Some(Role::Telemetry),
        "server" if image.contains("mssql/") => Some(Role::Database),
        _ => None,
    };
    let role = role_by_keyword(image_name).or_else(by_publisher);
    role.or_else(|| role_by_keyword(name)).unwrap_or_default()
}

fn named_product(image: &str, name: &str) -> Option<Product> {
    Product::from_name(base_name(image)).or_else(|| Product::from_name(name))
}

impl Workload {
    /// Sets the role, the product and the duty from the workload's name, and the image and command of its main container.
    pub(super) fn classify(&mut self, image: &str, command: [&Value; 2]) {
        self.role = infer_role(image, &self.id.name);
        self.product =
            named_product(image, &self.id.name).filter(|product| product.role() == self.role);
        self.is_sentinel = contains_keyword(base_name(image), &["sentinel"])
            || self.id.name.ends_with("sentinel")
            || command.iter().any(|words| words.to_string().contains("-sentinel"));
        self.holds_lists = self.role == Role::Cache
            && !self.is_sentinel
            && !format!("{} {}", base_name(image), self.id.name).contains("memcache");
        let command = format!("{} {}", command[0], command[1]);
        self.duty = Duty::infer(&self.id.name, base_name(image), &command);
        let runs_celery = matches!(self.duty, Duty::Worker(_))
            && contains_keyword(&command, &["celery", "celeryd"]);
        self.task_queue = runs_celery.then_some("celery");
        base_name(image).clone_into(&mut self.image_name);
        self.code = Some(image.to_owned()).filter(|image| !image.is_empty());
    }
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
