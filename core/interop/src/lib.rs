//! Converts between Netsplit and other tools: Envoy, Istio, gRPC, resilience4j, Polly, load-test output and trace formats.

pub mod config_export;
pub mod config_import;
pub mod latency_import;
pub mod products;
pub mod run_export;
