//! Tests that Spring Boot files import as the policies that resilience4j would apply.

use serde_json::json;

use super::spring::parse_duration;
use crate::config_export::Format;
use crate::config_import::{Import, ImportOptions, import_with};

fn import_with_profile(text: &str, profile: Option<&str>) -> Result<Import, String> {
    let options = ImportOptions {
        format: Some(Format::Resilience4j.into()),
        profile: profile.map(str::to_owned),
        ..ImportOptions::default()
    };
    import_with(text, &options).map_err(|refusal| refusal.to_string())
}

fn has_note(import: &Import, substring: &str) -> bool {
    import.notes.iter().any(|note| note.contains(substring))
}

#[test]
fn instances_inherit_along_base_configs_and_from_default() {
    let text = "
resilience4j.circuitbreaker:
  configs:
    default: { slidingWindowSize: 30, waitDurationInOpenState: 9s }
    strict: { failure_rate_threshold: 28, permitted-number-of-calls-in-half-open-state: 25 }
  instances:
    cart: { base-config: strict, slowCallDurationThreshold: 2s }
    plain:
";
    let import = import_with_profile(text, None).unwrap();
    let rate = json!({ "failures": "28%", "slow": "100%", "minimum": 30, "calls": 30 });
    let cart = json!({ "rate": rate, "slow": "2s", "open": "9s", "probes": 25, "successes": 19, "failed_probes": 7 });
    assert_eq!(import.policies["cart"]["breaker"], cart);
    assert_eq!(import.policies["plain"]["breaker"]["rate"]["failures"], "50%");
    assert_eq!((import.policies.len(), import.notes.len()), (2, 0));
}

#[test]
fn profiles_override_single_values() {
    let text = "
spring.profiles.active: ${PROFILE:eu}
resilience4j.retry.instances.mail: { maxAttempts: 6, waitDuration: 200 }
---
spring.config.activate.on-profile: eu & !test
resilience4j.retry.instances.mail.max-attempts: 4
---
spring: { profiles: test }
resilience4j.retry.instances.mail.wait-duration: 5ms
";
    for (profile, attempts, base) in
        [(None, 4, "200ms"), (Some("eu,test"), 6, "5ms"), (Some("default"), 6, "200ms")]
    {
        let import = import_with_profile(text, profile).unwrap();
        let retry = &import.policies["mail"]["retry"];
        assert_eq!((&retry["attempts"], &retry["base"]), (&json!(attempts), &json!(base)));
        assert_eq!(has_note(&import, "test is not active"), profile.is_none());
    }
    assert!(import_with_profile(text, Some("us")).unwrap_err().contains("--profile"));
}

#[test]
fn properties_have_lists_continuations_and_placeholders() {
    let text = "# resilience4j.retry.instances.old.maxAttempts=9
app.tries = 5
resilience4j.retry.instances[a.b].maxAttempts: ${app.tries:2}
resilience4j.retry.instances[a.b].waitDuration=\\
    ${DELAY:${OTHER:PT1.5S}}
resilience4j.retry.instances[a.b].retryExceptions[0]=java.net.ConnectException
resilience4j.retry.instances[a.b].retryExceptions[1]=feign.FeignException$BadGateway
resilience4j.retry.instances[a.b].retryExceptions[2]=com.shop.Oops
resilience4j.timelimiter.instances[a.b].timeoutDuration=${LIMIT}
";
    let import = import_with_profile(text, None).unwrap();
    let retry = &import.policies["a.b"]["retry"];
    assert_eq!((&retry["attempts"], &retry["base"]), (&json!(5), &json!("1.5s")));
    assert_eq!(retry["on"], json!(["refused", "bad gateway"]));
    assert!(has_note(&import, "Oops") && has_note(&import, "${LIMIT}"));
    assert_eq!(import.policies.len(), 1);
}

#[test]
fn every_spring_duration_format_is_parsed() {
    for (text, seconds) in
        [("750", 0.75), ("2m", 120.0), ("3S", 3.0), ("PT1M30S", 90.0), ("P1DT1H", 90_000.0)]
    {
        assert_eq!(parse_duration(text).unwrap().as_secs(), seconds, "{text}");
    }
    for text in ["", "PT", "P1M", "PT5", "-1s", "5 weeks", "é"] {
        assert_eq!(parse_duration(text), None, "{text}");
    }
}

#[test]
fn omitted_settings_have_the_product_defaults() {
    let text = "
resilience4j:
  timelimiter.instances.a: {}
  ratelimiter.instances.a: { limitForPeriod: 10, limitRefreshPeriod: 2s }
  retry.instances.a: { enableExponentialBackoff: true }
";
    let import = import_with_profile(text, None).unwrap();
    let call = &import.policies["a"];
    assert_eq!((&call["timeout"], &call["cancel"]), (&json!("1s"), &json!(true)));
    assert_eq!(
        call["limit"],
        json!({ "by": "token-bucket", "rate": "5/s", "burst": 10, "wait": "5s" })
    );
    assert_eq!((&call["retry"]["base"], &call["retry"]["factor"]), (&json!("500ms"), &json!(1.0)));
    assert!(has_note(&import, "no effect without waitDuration"));
}

#[test]
fn broken_files_are_refused_with_the_cause() {
    for (text, cause) in [
        ("resilience4j.retry.instances.a.baseConfig=gone", "no config named \"gone\""),
        ("resilience4j.retry.configs.a.baseConfig=a", "cycle"),
        ("spring.resilience4j.retry.instances.a.maxAttempts=2", "top level"),
    ] {
        let refusal = import_with_profile(text, None).unwrap_err();
        assert!(refusal.contains(cause), "{refusal}");
    }
    let cyclic_import =
        import_with_profile("a=${a}${a}\nresilience4j.retry.instances.x.maxAttempts=${a}", None);
    assert!(has_note(&cyclic_import.unwrap(), "expected a whole number"));
}

#[test]
fn a_breaker_with_the_lower_aspect_order_counts_calls() {
    for (orders, counts) in [
        ("", None),
        ("resilience4j.circuitbreaker.circuit-breaker-aspect-order: 1", Some("calls")),
        ("resilience4j.retry.retryAspectOrder: 2147483647", Some("calls")),
        ("resilience4j.retry.retryAspectOrder: 1", None),
    ] {
        let text = format!(
            "resilience4j.circuitbreaker.instances.api.slidingWindowSize: 10
resilience4j.retry.instances.api.maxAttempts: 3
{orders}"
        );
        let import = import_with_profile(&text, None).unwrap();
        assert_eq!(import.policies["api"]["breaker"]["counts"].as_str(), counts, "{orders}");
        assert!(!has_note(&import, "not understood"));
    }
}

#[test]
fn policies_outside_resilience4j_are_named() {
    let yaml = "
server: { port: 8080, servlet.session.timeout: 30m }
app.timeout: 2s
feign.client.config.default.readTimeout: 500
spring.cloud.gateway:
  routes: [{ id: a, uri: 'http://retry:80', filters: [{ name: Retry, args: { retries: 4 } }, RequestRateLimiter=5] }]
resilience4j.timelimiter.instances.a.timeoutDuration: ${app.timeout}
";
    let properties = "
feign.client.config.default.read-timeout=500
spring.cloud.gateway.routes[0].filters[0]=Retry=4
resilience4j.timelimiter.instances.a.timeoutDuration=2s
";
    for (text, filters) in [
        (yaml, "routes: RequestRateLimiter, Retry, retries: not read"),
        (properties, "filters: Retry: not read"),
    ] {
        let import = import_with_profile(text, None).unwrap();
        assert!(
            has_note(&import, "feign.client.config.default.read") && has_note(&import, filters)
        );
        assert_eq!(import.notes.iter().filter(|note| note.contains("not read")).count(), 2);
    }
}
