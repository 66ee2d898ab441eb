//! The failures that well-known Java exceptions stand for.

use netsplit_base::params::shorten;
use netsplit_model::scenario::Failed;

use super::settings::Settings;
use crate::config_import::fields::{CallJson, failures_of_status};
use crate::config_import::statuses;

/// Sets `retry.on`. By default resilience4j retries every exception.
pub(super) fn retry_on(settings: &Settings<'_>, call: &mut CallJson) {
    let retried = listed_failures(settings, "retryExceptions");
    let ignored = listed_failures(settings, "ignoreExceptions").unwrap_or_default();
    let mut retried = retried.unwrap_or_else(|| Failed::WORDS.to_vec());
    if retried.is_empty() {
        let problem =
            "none of these exception classes matches a simulated failure, so retry.on is not set";
        return settings.note("retryExceptions", problem);
    }
    retried.retain(|failure| !ignored.contains(failure));
    call.retry_on(&retried);
}

fn listed_failures(settings: &Settings<'_>, key: &str) -> Option<Vec<&'static str>> {
    let list = settings.parse(key, "class names", |text| Some(text.to_owned()))?;
    let (mut known, mut unknown) = (Vec::new(), Vec::new());
    for class in list
        .split(',')
        .map(str::trim)
        .filter(|class| !class.is_empty())
    {
        let name = class.rsplit(['.', '$']).next().unwrap_or(class);
        match failures(name) {
            Some(failures) => known.extend(failures),
            None => unknown.push(name),
        }
    }
    if !unknown.is_empty() {
        let unknown = shorten(&unknown.join(", "));
        settings.note(
            key,
            &format!("cannot tell which simulated failures correspond to the exception {unknown}; check the imported retry.on list"),
        );
    }
    Some(known)
}

fn failures(class: &str) -> Option<Vec<&'static str>> {
    let responses = |range: std::ops::Range<u64>| -> Vec<&'static str> {
        range.flat_map(failures_of_status).copied().collect()
    };
    let transport = vec!["refused", "timeout"];
    Some(match class {
        "Throwable" | "Exception" | "RuntimeException" => Failed::WORDS.to_vec(),
        "IOException"
        | "ResourceAccessException"
        | "WebClientRequestException"
        | "RetryableException" => transport,
        "ConnectException" | "SocketException" | "UnknownHostException" => vec!["refused"],
        "TimeoutException"
        | "SocketTimeoutException"
        | "ReadTimeoutException"
        | "HttpTimeoutException" => vec!["timeout"],
        "NullPointerException" | "IllegalArgumentException" => Vec::new(),
        "CallNotPermittedException" => vec!["breaker open"],
        "BulkheadFullException" => vec!["bulkhead full"],
        "HttpClientErrorException" | "FeignClientException" => responses(400..500),
        "HttpServerErrorException" | "FeignServerException" => responses(500..600),
        "HttpStatusCodeException"
        | "RestClientResponseException"
        | "WebClientResponseException" => responses(400..600),
        "RestClientException" | "WebClientException" | "FeignException" => {
            [transport, responses(400..600)].concat()
        }
        // Nested classes, such as `HttpServerErrorException$BadGateway`.
        _ => failures_of_status(statuses::named(class)?).to_vec(),
    })
}
