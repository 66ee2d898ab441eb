//! Arguments and help of `model`.

use clap::Args;

/// Builds a scenario from your traces and manifests.
#[derive(Args)]
#[command(after_help = "Formats (detected automatically, plain or gzip):
  Traces     OTLP JSON and JSON lines, Tempo exports, Jaeger JSON, Zipkin v2 JSON
  Manifests  Kubernetes and Istio resources, Compose files; YAML or JSON
  CPU usage  The output of `kubectl top pods`, taken while the traces were recorded

Manifests add replicas, CPU, probes, autoscalers, rollouts and call policies to the traced services of the same name.
CPU usage gives each service its CPU time per request, and with its CPU limit a capacity.
Manifests without traces produce nodes but no calls; connect the nodes in the editor.

The scenario goes to standard output. The fit report, which compares simulated latency with traced latency, goes to standard error.

Examples:
  netsplit model traces.json.gz > system.json
  netsplit model traces.json.gz k8s/ > system.json
  netsplit model traces.json.gz k8s/ top.txt > system.json
  netsplit model compose.yaml > system.json
  netsplit model traces/ --sampling 10% > system.json")]
pub(crate) struct Model {
    /// Files or folders, or - for standard input.
    #[arg(value_name = "FILE", required = true)]
    pub(crate) sources: Vec<String>,
    /// Trace sampling rate, such as 10%. Used if the traces do not state their own.
    #[arg(long, value_name = "SHARE", value_parser = sampling_rate)]
    pub(crate) sampling: Option<f64>,
    /// Prints the fit report as JSON, and the scenario with the stable keys that scripts read, such as `objectives` for `slos`.
    #[arg(long)]
    pub(crate) json: bool,
}

fn sampling_rate(text: &str) -> Result<f64, String> {
    let (number, divisor) = text.strip_suffix('%').map_or((text, 1.0), |number| (number, 100.0));
    let ratio = number.trim().parse::<f64>().map(|number| number / divisor);
    ratio.map_err(|_| "expected a percentage or a ratio, such as 10% or 0.1".to_owned())
}
