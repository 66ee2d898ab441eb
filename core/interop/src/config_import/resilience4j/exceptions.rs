//! Maps well-known Java exceptions to simulated failures.

use netsplit_base::params::shorten;
use netsplit_scenario::scenario::FailureCondition;

use super::settings::InstanceSettings;
use crate::config_import::fields::{CallJson, failures_of_status};
use crate::config_import::statuses;

/// Sets `retry.on`. By default resilience4j retries every exception.
pub(super) fn set_retry_on(settings: &InstanceSettings<'_>, call: &mut CallJson) {
    let retried_failures = listed_failures(settings, "retryExceptions");
    let ignored_failures = listed_failures(settings, "ignoreExceptions").unwrap_or_default();
    let mut retried_failures = retried_failures.unwrap_or_else(|| FailureCondition::WORDS.to_vec());
    if retried_failures.is_empty() {
        let problem =
            "none of these exception classes matches a simulated failure, so retry.on is not set";
        return settings.add_note("retryExceptions", problem);
    }
    retried_failures.retain(|failure| !ignored_failures.contains(failure));
    call.set_retry_on(&retried_failures);
}

fn listed_failures(settings: &InstanceSettings<'_>, key: &str) -> Option<Vec<&'static str>> {
    let list = settings.parse(key, "class names", |text| Some(text.to_owned()))?;
    let mut known_failures = Vec::new();
    let mut unknown_classes = Vec::new();
    for class in list.split(',').map(str::trim).filter(|class| !class.is_empty()) {
        let name = class.rsplit(['.', '$']).next().unwrap_or(class);
        match failures_of_exception(name) {
            Some(failures) => known_failures.extend(failures),
            None => unknown_classes.push(name),
        }
    }
    if !unknown_classes.is_empty() {
        let class_names = shorten(&unknown_classes.join(", "));
        settings.add_note(
            key,
            &format!("cannot tell which simulated failures correspond to the exception {class_names}; check the imported retry.on list"),
        );
    }
    Some(known_failures)
}

fn failures_of_exception(class: &str) -> Option<Vec<&'static str>> {
    let status_failures = |range: std::ops::Range<u64>| -> Vec<&'static str> {
        range.flat_map(failures_of_status).copied().collect()
    };
    let transport_failures = vec!["refused", "timeout"];
    Some(match class {
        "Throwable" | "Exception" | "RuntimeException" => FailureCondition::WORDS.to_vec(),
        "IOException"
        | "ResourceAccessException"
        | "WebClientRequestException"
        | "RetryableException" => transport_failures,
        "ConnectException" | "SocketException" | "UnknownHostException" => vec!["refused"],
        "TimeoutException"
        | "SocketTimeoutException"
        | "ReadTimeoutException"
        | "HttpTimeoutException" => vec!["timeout"],
        "NullPointerException" | "IllegalArgumentException" => Vec::new(),
        "CallNotPermittedException" => vec!["breaker open"],
        "BulkheadFullException" => vec!["bulkhead full"],
        "HttpClientErrorException" | "FeignClientException" => status_failures(400..500),
        "HttpServerErrorException" | "FeignServerException" => status_failures(500..600),
        "HttpStatusCodeException"
        | "RestClientResponseException"
        | "WebClientResponseException" => status_failures(400..600),
        "RestClientException" | "WebClientException" | "FeignException" => {
            [transport_failures, status_failures(400..600)].concat()
        }
        // Nested classes such as `HttpServerErrorException$BadGateway` are named after an HTTP status.
        _ => failures_of_status(statuses::code_for_name(class)?).to_vec(),
    })
}
