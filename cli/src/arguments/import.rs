//! Arguments of `netsplit import`.

use clap::Args;
use netsplit_interop::config_import::ImportFormat;

/// Reads a product's configuration as call policies.
#[derive(Args)]
#[command(after_help = "\
Accepts complete configuration files or fragments. Unsupported settings and applied defaults are reported.

Examples:
  netsplit import envoy.yaml
  netsplit import haproxy.cfg --route api
  netsplit import service-config.json --method shop.Carts/Add
  netsplit import application.yaml --as resilience4j --into mine.json --call 'shop->carts' > tuned.json")]
pub(crate) struct Import {
    /// The configuration file, or - for standard input.
    #[arg(value_name = "FILE|-")]
    pub(crate) file: String,
    /// Source product: envoy, istio, grpc, resilience4j, polly, nginx or haproxy. Detected if omitted.
    #[arg(long = "as", value_name = "PRODUCT")]
    pub(crate) product: Option<ImportFormat>,
    /// Imports only this route, cluster, host, upstream, location, backend, resilience4j instance or Polly pipeline.
    #[arg(long, value_name = "NAME")]
    pub(crate) route: Option<String>,
    /// Imports only the policy that applies to this gRPC method.
    #[arg(long, value_name = "SERVICE/METHOD")]
    pub(crate) method: Option<String>,
    /// The active Spring profiles for resilience4j, separated by commas.
    #[arg(long, value_name = "NAMES")]
    pub(crate) profile: Option<String>,
    /// Merges the policies into this lab, file or link, and prints the resulting scenario.
    #[arg(long, value_name = "LAB|FILE|LINK", requires = "call")]
    pub(crate) into: Option<String>,
    /// The call to apply the policies to.
    #[arg(long, value_name = "CALLER->CALLEE", requires = "into")]
    pub(crate) call: Option<String>,
}
