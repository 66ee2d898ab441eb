//! Names the inputs that are no scenarios, and says where they belong.

use super::lines::{has_key, is_meant_as_scenario, is_scenario_line};
use crate::input::lossy_text;

/// A known format that does not open as a scenario.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Foreign {
    /// A file from which the importer builds a system, such as "a Compose file".
    System(&'static str),
    /// The call policies of this product.
    Configuration(&'static str),
    /// The latencies that this tool has measured.
    Latencies(&'static str),
    /// Operations for the consistency checker.
    History,
    /// A diagram in this language.
    Diagram(&'static str),
    /// Our own prompt for an assistant.
    Prompt,
    /// The address of another page.
    Address,
}

impl Foreign {
    pub(super) fn problem(self) -> String {
        let found = match self {
            Self::System(name) => format!(
                "{name}; build a scenario from it with `netsplit model`, or with New design > Import your system"
            ),
            Self::Configuration(product) => format!(
                "{product} configuration; apply it to a call with `netsplit import`, or select the call and open Export or import configuration"
            ),
            Self::Latencies(tool) => format!(
                "the latencies of a load test or monitor ({tool}); read them with `netsplit latency`, or with Import measured latencies below a service time"
            ),
            Self::History => {
                "a history of operations; check it with `netsplit check`, or on the site's history checker".to_owned()
            }
            Self::Diagram(language) => format!(
                "{} {language} diagram; paste it on the playground to get a prompt for an AI assistant",
                if language.starts_with('E') { "an" } else { "a" }
            ),
            Self::Prompt => {
                "Netsplit's own prompt; give it to an AI assistant, and open the answer".to_owned()
            }
            Self::Address => "a link without ?lab=... or #s1=...; copy the whole link from Share".to_owned(),
        };
        format!("expected a scenario, found {found}")
    }
}

/// How a format shows itself.
enum Mark {
    /// The text contains all of these.
    All(&'static [&'static str]),
    /// The text contains one of these.
    Any(&'static [&'static str]),
    /// A line starts with one of these, after its indentation.
    Line(&'static [&'static str]),
}

const TRACES: Foreign = Foreign::System("distributed traces");
const MANIFEST: Foreign = Foreign::System("a Kubernetes manifest");
const COMPOSE: Foreign = Foreign::System("a Compose file");

/// The first match wins. Manifests embed other configuration, so they come early.
#[rustfmt::skip]
const FORMATS: &[(Foreign, Mark)] = &[
    (TRACES, Mark::Any(&["\"traceId\"", "\"traceID\"", "\"resourceSpans\"", "\"resource_spans\"", "\"batches\""])),
    (MANIFEST, Mark::Line(&["kind: Deployment", "kind: StatefulSet"])),
    (Foreign::Configuration("Istio"), Mark::Line(&["kind: VirtualService", "kind: DestinationRule", "trafficPolicy:"])),
    (MANIFEST, Mark::Any(&["\"apiVersion\"", "\napiVersion:"])),
    (COMPOSE, Mark::Any(&["\nservices:"])),
    (COMPOSE, Mark::All(&["\"services\"", "\"image\""])),
    (Foreign::Diagram("PlantUML"), Mark::Line(&["@startuml"])),
    (Foreign::Diagram("Graphviz"), Mark::Line(&["digraph ", "digraph{", "strict digraph", "strict graph", "graph {", "```dot"])),
    (Foreign::Diagram("draw.io"), Mark::Any(&["<mxfile", "<mxGraphModel", "%3CmxGraphModel"])),
    (Foreign::Diagram("Excalidraw"), Mark::All(&["\"excalidraw", "\"elements\""])),
    (Foreign::Diagram("Structurizr"), Mark::All(&["workspace", "softwareSystem"])),
    (Foreign::Diagram("D2"), Mark::Line(&["```d2", "direction: right", "direction: down", "shape: cylinder"])),
    (Foreign::Configuration("Envoy"), Mark::Any(&["static_resources", "staticResources", "virtual_hosts", "type.googleapis.com/envoy", "retry_policy", "lb_policy", "lbPolicy", "numRetries", "virtualHosts"])),
    (Foreign::Configuration("gRPC"), Mark::Any(&["methodConfig", "retryThrottling", "loadBalancingConfig"])),
    (Foreign::Configuration("resilience4j"), Mark::Line(&["resilience4j:", "resilience4j."])),
    (Foreign::Configuration("Polly"), Mark::Any(&["using Polly", "ResiliencePipelineBuilder", "AddResilienceHandler", "AddStandardResilienceHandler", "AddPolicyHandler", "AddResiliencePipeline", "Policy.Handle", "MaxRetryAttempts"])),
    (Foreign::Configuration("nginx"), Mark::Any(&["proxy_pass ", "grpc_pass ", "fastcgi_pass ", "worker_processes ", "proxy_next_upstream"])),
    (Foreign::Configuration("nginx"), Mark::All(&["\nupstream ", "server ", ";"])),
    (Foreign::Configuration("HAProxy"), Mark::Line(&["default_backend ", "timeout server ", "timeout connect ", "balance roundrobin", "balance leastconn", "option httpchk"])),
    (Foreign::Configuration("HAProxy"), Mark::All(&["\nbackend ", " server "])),
    (Foreign::Latencies("k6"), Mark::Any(&["http_req_duration"])),
    (Foreign::Latencies("wrk"), Mark::Any(&["Thread Stats", "Latency Distribution"])),
    (Foreign::Latencies("hey or oha"), Mark::Any(&["Response time histogram", "Latency distribution", "latencyPercentiles", "Response time distribution"])),
    (Foreign::Latencies("ApacheBench"), Mark::Any(&["ApacheBench", "Percentage of the requests served"])),
    (Foreign::Latencies("Vegeta"), Mark::All(&["Latencies", "[m"])),
    (Foreign::Latencies("JMeter"), Mark::Any(&["timeStamp,elapsed", "<testResults", "90% Line"])),
    (Foreign::Latencies("Locust"), Mark::Any(&["Response time percentiles", "Median Response Time", "Request Count,"])),
    (Foreign::Latencies("Fortio"), Mark::Any(&["Aggregated Function Time", "DurationHistogram"])),
    (Foreign::Latencies("Prometheus"), Mark::All(&["_bucket{", "le=\""])),
    (Foreign::Latencies("Gatling"), Mark::Any(&["response time 99th percentile"])),
    (Foreign::Latencies("HdrHistogram"), Mark::Any(&["1/(1-Percentile)"])),
    (Foreign::Latencies("Prometheus"), Mark::Any(&["quantile=\""])),
    (Foreign::Latencies("ghz"), Mark::Any(&["latencyDistribution"])),
    (Foreign::Latencies("Vegeta"), Mark::All(&["\"latencies\"", "\"99th\""])),
    (Foreign::Latencies("autocannon"), Mark::All(&["Latency", "97.5%"])),
    (Foreign::History, Mark::Any(&[":invoke", "\"invoke\""])),
    (Foreign::History, Mark::All(&["\"process\"", "\"value\""])),
];

/// True if a file with this start goes to the importer of systems: traces, which may be compressed, a manifest or a Compose file.
pub fn is_system_file(head: &[u8]) -> bool {
    let text = lossy_text(head);
    head.starts_with(b"\x1f\x8b")
        || identify(&text).is_some_and(|found| {
            matches!(found, Foreign::System(_)) || has_key(&text, "apiVersion")
        })
}

pub(super) fn identify(text: &str) -> Option<Foreign> {
    if is_meant_as_scenario(text) {
        return None;
    }
    let lined = format!("\n{text}");
    let is_present = |mark: &Mark| match mark {
        Mark::All(parts) => parts.iter().all(|part| lined.contains(part)),
        Mark::Any(parts) => parts.iter().any(|part| lined.contains(part)),
        Mark::Line(starts) => {
            text.lines().any(|line| starts.iter().any(|start| line.trim_start().starts_with(start)))
        }
    };
    let is_address = text.contains("://")
        && !text.trim().contains(char::is_whitespace)
        && text.trim().starts_with("http");
    let listed = FORMATS.iter().find(|(_, mark)| is_present(mark)).map(|(format, _)| *format);
    listed
        .or(is_mermaid(text).then_some(Foreign::Diagram("Mermaid")))
        .or(has_percentiles(text).then_some(Foreign::Latencies("percentiles")))
        .or(is_address.then_some(Foreign::Address))
}

/// True for a text that has several percentiles, unless they are SLOs or service times.
fn has_percentiles(text: &str) -> bool {
    let count = ["p50", "p90", "p95", "p99"].iter().filter(|name| text.contains(*name)).count();
    count > 1 && !text.contains(['<', '(']) && !text.lines().any(is_scenario_line)
}

/// True if a line of the text opens a Mermaid diagram.
fn is_mermaid(text: &str) -> bool {
    #[rustfmt::skip]
    const KINDS: [&str; 13] = [
        "```mermaid", "sequenceDiagram", "architecture-beta", "block-beta", "classDiagram", "erDiagram", "stateDiagram", "stateDiagram-v2",
        "C4Context", "C4Container", "C4Component", "C4Dynamic", "C4Deployment",
    ];
    text.lines().any(|line| {
        let mut words = line.split([' ', '\t', ';']).filter(|word| !word.is_empty());
        match (words.next().unwrap_or_default(), words.next()) {
            ("graph" | "flowchart", None | Some("TB" | "TD" | "BT" | "LR" | "RL")) => true,
            (first, _) => KINDS.contains(&first),
        }
    })
}
