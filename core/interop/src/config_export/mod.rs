//! Exports call policies as product configuration, so that a simulated design can be tried on a real system.
//!
//! Each exported value has a comment that names the policy it comes from. Policies that a product lacks or interprets differently are reported in
//! comments, or in separate notes if the format has no comments.

mod assumed;
mod envoy;
mod grpc;
mod istio;
#[cfg(test)]
mod library_tests;
mod outliers;
mod policies;
mod polly;
mod resilience4j;
#[cfg(test)]
mod tests;
mod yaml;

use std::str::FromStr;

use netsplit_base::params::{Issues, choose};
use netsplit_scenario::runner;
use netsplit_scenario::scenario::{Call, Document, RetryHost};

use policies::CallPolicies;

/// The proxy or resilience library whose configuration format is used for call policies.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Format {
    /// A complete Envoy configuration file, with listeners and clusters.
    Envoy,
    /// Istio's Kubernetes resources.
    Istio,
    /// gRPC: a service config for each channel.
    Grpc,
    /// Spring Boot properties for resilience4j.
    Resilience4j,
    /// C# code that builds Polly resilience pipelines.
    Polly,
}

/// Call policies exported as configuration for a proxy or library, such as Envoy.
#[derive(Clone, PartialEq, Eq, Default, Debug)]
pub struct Export {
    /// The contents of the configuration file.
    pub text: String,
    /// Notes on the export, for formats that cannot hold them as comments in `text`.
    pub notes: Vec<String>,
}

/// A policy that a product lacks or interprets differently: a predicate for the affected calls, and the note to print.
type Difference = (fn(&Call) -> bool, &'static str);

/// Circuit breaker settings that no product supports.
const BREAKER_DIFFERENCES: &[Difference] = &[
    (
        |call| call.breaker.as_ref().is_some_and(|breaker| breaker.growth > 1.0),
        "breaker.growth, breaker.longest: not exported; the breaker always stays open for the same duration",
    ),
    (
        |call| call.breaker.as_ref().is_some_and(|breaker| breaker.failed_probes > 1),
        "breaker.failed_probes: not exported",
    ),
];

/// The difference of products whose circuit breaker is always inside the retries.
const INNER_BREAKER: &[Difference] = &[(
    policies::breaker_counts_calls,
    "breaker.counts: not exported; the breaker counts each attempt",
)];

/// No product supports tied hedged requests.
const TIED_HEDGING: Difference = (
    |call| call.hedge.as_ref().is_some_and(|hedge| hedge.tied),
    "hedge.tied: no equivalent; the callee processes both attempts",
);

/// Differences that apply to every product.
const COMMON_DIFFERENCES: &[Difference] = &[
    (
        |call| call.discovery.is_some(),
        "discovery: no equivalent; configure service discovery separately",
    ),
    (|call| call.dns.is_some(), "dns: no equivalent; set the TTL on the DNS record"),
    (
        |call| call.reconnect.is_some(),
        "reconnect: no equivalent in this file; gRPC channels reconnect with backoff by default",
    ),
    (
        |call| call.failover_wait.is_some(),
        "failover_wait: no equivalent; set the time that the database driver waits for a primary",
    ),
    (
        |call| call.balance_factor.is_some(),
        "balance_factor: not exported; set the bound where the load balancer hashes requests",
    ),
    (
        |call| !call.weights.is_empty(),
        "weights: not exported; set the weights where the endpoints are listed",
    ),
    (
        |call| call.backups > 0,
        "backups: not exported; give the backup endpoints a lower priority in the load balancer",
    ),
];

/// Differences of in-process libraries, which see neither connections nor the callee's instances.
const IN_PROCESS_DIFFERENCES: &[Difference] = &[
    (|call| call.eject.is_some(), "eject: no equivalent; configure outlier detection in a proxy"),
    (
        |call| call.health_check.is_some(),
        "health_check: no equivalent; configure active health checks in a proxy",
    ),
    (
        |call| call.connections.is_some(),
        "connections: no equivalent; configure the connection pool in the client library",
    ),
];

/// Differences of libraries that wrap a call but do not choose the callee's instance.
const LIBRARY_DIFFERENCES: &[Difference] = &[(
    |call| call.retry.host != RetryHost::Other,
    "retry.host: no equivalent; the client's load balancer picks the instance",
)];

/// The exporter for one product.
struct Product {
    /// The comment prefix; `None` if the format has no comments.
    comment_prefix: Option<&'static str>,
    /// Header lines: the product version, and how to use the file.
    header_lines: &'static [&'static str],
    /// The product's differences from the simulation.
    differences: &'static [&'static [Difference]],
    /// Returns whether the exported configuration of a call reproduces the product-specific key at the given path.
    exports_key: fn(&Call, &str) -> bool,
    /// Writes the policies of all calls.
    write: fn(&[CallPolicies]) -> Export,
}

/// Policies that are exported even at their default values, because the products' defaults differ from Netsplit's.
const ALWAYS_EXPORTED_POLICIES: [&str; 4] = ["balance", "bulkhead", "deadline", "retry"];

const NO_POLICIES_NOTE: &str = "This scenario has no policies on its calls (timeouts, retries, limits or circuit breakers), so there is nothing to export.";

/// Exports the policies (timeouts, retries and so on) of all of a scenario's calls in `format`. Policies that an importer guessed are omitted,
/// and the author's guesses are marked as assumed.
///
/// # Errors
/// Returns all validation errors if the scenario is invalid.
pub fn export(document: &Document, format: Format) -> Result<Export, Issues> {
    runner::plan(document)?;
    export_selected(document, format, &|_| true)
}

/// Like [`export`], but exports only the calls selected by name.
///
/// # Errors
/// If the scenario cannot be read.
pub fn export_selected(
    document: &Document,
    format: Format,
    is_selected: &dyn Fn(&str) -> bool,
) -> Result<Export, Issues> {
    let (exportable_document, mut remarks) = assumed::remove_policies(document, is_selected)?;
    let mut calls = policies::of_scenario(&*exportable_document.scenario()?);
    calls.retain(|policies| is_selected(&policies.call_name));
    for policies in calls.iter_mut().filter(|_| assumed::has_assumed_defaults(document)) {
        let is_unknown = |key: &&str| {
            let path = format!("calls.{}.{key}", policies.call_name);
            exportable_document.get(&path).is_none() && exportable_document.is_assumed(&path)
        };
        policies.assumed_defaults =
            Some(ALWAYS_EXPORTED_POLICIES.into_iter().filter(is_unknown).collect());
    }
    remarks.extend(assumed::guess_remarks(&exportable_document, &calls));
    Ok(format.product().export(&calls, remarks))
}

/// Exports the policies (timeouts, retries and so on) of one call in `format`.
pub fn export_call(call_name: &str, call: &Call, format: Format) -> Export {
    format.product().export(&policies::of_call(call_name, call), Vec::new())
}

impl Format {
    /// Every format, with its command-line name.
    pub const ALL: [(&str, Self); 5] = [
        ("envoy", Self::Envoy),
        ("istio", Self::Istio),
        ("grpc", Self::Grpc),
        ("resilience4j", Self::Resilience4j),
        ("polly", Self::Polly),
    ];

    /// The product's display name, such as `Envoy`.
    pub fn name(self) -> &'static str {
        match self {
            Self::Envoy => "Envoy",
            Self::Istio => "Istio",
            Self::Grpc => "gRPC",
            Self::Resilience4j => "resilience4j",
            Self::Polly => "Polly",
        }
    }

    fn product(self) -> &'static Product {
        match self {
            Self::Envoy => &envoy::PRODUCT,
            Self::Istio => &istio::PRODUCT,
            Self::Grpc => &grpc::PRODUCT,
            Self::Resilience4j => &resilience4j::PRODUCT,
            Self::Polly => &polly::PRODUCT,
        }
    }
}

impl FromStr for Format {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        choose(text, &Self::ALL)
    }
}

impl Product {
    /// Exports the policies. Remarks become header comments, or notes if the format has no comments.
    fn export(&self, calls: &[CallPolicies], assumption_remarks: Vec<String>) -> Export {
        let mut remarks = self.file_remarks(calls);
        remarks.extend(assumption_remarks);
        let Export { text, notes } = (self.write)(calls);
        let Some(comment_prefix) = self.comment_prefix else {
            remarks.extend(notes);
            return Export { text, notes: remarks };
        };
        let to_comment = |line: &String| format!("{comment_prefix} {line}\n");
        let text = remarks.iter().map(to_comment).collect::<String>() + &text;
        Export { text, notes }
    }

    /// Remarks on the whole file: the version, usage, and differences from the simulation.
    fn file_remarks(&self, calls: &[CallPolicies]) -> Vec<String> {
        if calls.is_empty() {
            return vec![NO_POLICIES_NOTE.to_owned()];
        }
        let mut remarks: Vec<_> = self.header_lines.iter().map(|line| (*line).to_owned()).collect();
        let differences = self.differences.iter().copied().flatten();
        let differences = differences.chain(COMMON_DIFFERENCES);
        let key_remarks = calls.iter().filter_map(|policies| {
            let mut paths = policies.product_keys.clone();
            paths.retain(|path| !(self.exports_key)(&policies.call, path));
            (!paths.is_empty())
                .then(|| format!("- {}: not exported ({})", paths.join(", "), policies.call_name))
        });
        let mut sentences = differences
            .filter_map(|difference| describe_difference(difference, calls))
            .chain(key_remarks)
            .peekable();
        if sentences.peek().is_some() {
            remarks.push("Differences from the simulation:".to_owned());
        }
        remarks.extend(sentences);
        remarks
    }
}

/// Describes a difference and names the affected calls; `None` if there are none.
fn describe_difference(
    (affects, sentence): &Difference,
    all_calls: &[CallPolicies],
) -> Option<String> {
    let calls = all_calls.iter().filter(|policies| affects(&policies.call));
    let names: Vec<_> = calls.map(|policies| policies.call_name.as_str()).collect();
    (!names.is_empty()).then(|| format!("- {sentence} ({})", names.join(", ")))
}
