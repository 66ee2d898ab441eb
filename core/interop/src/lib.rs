//! Converts between Netsplit and other tools: Envoy, Istio, nginx, HAProxy, gRPC, resilience4j, Polly, load-test output and trace formats.
//!
//! | module | contents |
//! |---|---|
//! | [`config_import`], [`config_export`] | product configuration to and from call policies |
//! | [`latency_import`] | measured latencies to distributions |
//! | [`system_import`] | traces and manifests to a scenario |
//! | [`products`] | the default call policies and node settings of products |
//!
//! Converters take and return text, and report the settings that they cannot translate. This crate does not access files, the network or any user
//! interface.
//!
//! # Example
//!
//! Import the timeout of a gRPC service config. The config names no call, so its policies are under the empty name.
//!
//! ```
//! use netsplit_interop::config_export::Format;
//! use netsplit_interop::config_import::import;
//!
//! let config = r#"{"methodConfig": [{"name": [{"service": "db"}], "timeout": "0.25s"}]}"#;
//! let imported = import(config, Format::Grpc)?;
//! assert_eq!(imported.policies[""]["timeout"], "250ms");
//! # Ok::<(), String>(())
//! ```

// Determinism: no module may make an exception to `clippy.toml`.
#![forbid(clippy::disallowed_methods, clippy::disallowed_types)]

#[cfg(test)]
#[path = "../../../tests/shared_data.rs"]
mod shared_data;

pub mod config_export;
pub mod config_import;
pub mod latency_import;
mod policy_names;
mod product_keys;
pub mod products;
pub mod system_import;
