//! Tests that parse the exports with real parsers and compare them with independently derived values.

use std::collections::BTreeSet;

use netsplit_base::params::Field;
use netsplit_labs::presets;
use netsplit_scenario::scenario::{Call, Document};
use serde_json::{Map, Value, json};
use yaml_rust2::{Yaml, YamlLoader};

use super::{Export, Format, export};

/// Calls that together use every policy.
fn calls_with_every_policy() -> Value {
    json!({
        "web->shop": {
            "timeout": "250ms", "deadline": "2s", "propagate": true, "cancel": true, "balance": "random",
            "retry": {
                "attempts": 4, "backoff": "exponential", "base": "50ms", "cap": "400ms", "factor": 3.0, "jitter": "decorrelated",
                "on": ["refused", "timeout", "too many requests", "service unavailable", "breaker open"],
                "idempotent_only": true, "budget": { "ratio": "10%", "minimum": 5 }
            },
            "limit": { "by": "token-bucket", "rate": "90/s", "burst": 400, "wait": "100ms" },
            "bulkhead": { "permits": 20, "queue": 5, "wait": "100ms" },
            "breaker": { "failures": 7, "slow": "1s", "open": "10s", "probes": 2, "successes": 3 },
            "fallback": "static"
        },
        "web->mail_box": {
            "timeout": "1500ms", "balance": "least-outstanding",
            "hedge": { "after": "20ms", "quantile": "95%", "budget": "5%" },
            "limit": { "by": "fixed-window", "limit": 30, "window": "1s" },
            "breaker": {
                "slow": "1s", "open": "2s", "rate": { "failures": "40%", "slow": "60%", "minimum": 12, "window": "15s" }
            }
        },
        "web->tips": {
            "timeout": "100ms", "retry": { "attempts": 2, "active": { "share": "25%", "minimum": 4 } },
            "limit": { "by": "leaky-bucket", "rate": "100/s", "queue": 50 }
        },
        "web->ads": {
            "deadline": "3s", "retry": { "attempts": 6, "tokens": { "most": 20, "ratio": 0.2 } },
            "limit": { "by": "gradient" }
        }
    })
}

fn document_with_calls(calls: &Value) -> Document {
    let service = json!({ "kind": "service" });
    let call_steps = ["shop", "mail_box", "tips", "ads"].map(|name| json!({ "call": name }));
    let scenario_json = json!({
        "v": 1,
        "nodes": {
            "users": { "kind": "client" },
            "web": { "kind": "service", "handlers": { "any": call_steps } },
            "shop": service, "mail_box": service, "tips": service, "ads": service
        },
        "calls": calls,
        "workload": { "users": { "loop": "open", "to": "web", "rate": "1/s" } }
    });
    Document::from_value(scenario_json).unwrap()
}

fn export_calls(calls: &Value, format: Format) -> Export {
    export(&document_with_calls(calls), format).unwrap()
}

/// Parses YAML documents into JSON values.
fn parse_yaml(text: &str) -> Vec<Value> {
    let documents =
        YamlLoader::load_from_str(text).unwrap_or_else(|error| panic!("{error}: {text}"));
    documents.iter().map(yaml_to_json).collect()
}

fn yaml_to_json(yaml: &Yaml) -> Value {
    match yaml {
        Yaml::Real(_) => json!(yaml.as_f64()),
        Yaml::Integer(number) => json!(number),
        Yaml::String(text) => json!(text),
        Yaml::Boolean(flag) => json!(flag),
        Yaml::Array(items) => items.iter().map(yaml_to_json).collect(),
        Yaml::Hash(entries) => {
            let convert_entry = |(key, child): (&Yaml, &Yaml)| {
                (key.as_str().unwrap().to_owned(), yaml_to_json(child))
            };
            Value::Object(entries.iter().map(convert_entry).collect())
        }
        Yaml::Null | Yaml::BadValue | Yaml::Alias(_) => Value::Null,
    }
}

/// Asserts the value at each JSON pointer.
fn assert_values(actual: &Value, expected: &[(&str, Value)]) {
    for (pointer, value) in expected {
        assert_eq!(actual.pointer(pointer), Some(value), "{pointer} of {actual:#}");
    }
}

/// Finds the item of `list` whose `name` field equals `name`.
fn find_by_name<'a>(list: &'a Value, name: &str) -> &'a Value {
    let mut items = list.as_array().unwrap().iter();
    items.find(|item| item["name"] == name).unwrap()
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn every_lab_exports_with_valid_syntax() {
    for preset in presets::all() {
        let document = preset.document();
        let export_as = |format| export(&document, format).unwrap();
        for format in [Format::Envoy, Format::Istio, Format::Resilience4j] {
            let text = export_as(format).text;
            let has_values = text.lines().any(|line| !line.starts_with('#'));
            assert_eq!(parse_yaml(&text).is_empty(), !has_values, "{}", preset.id);
            assert!(text.starts_with("# "), "{text}");
        }
        let grpc = export_as(Format::Grpc);
        assert!(serde_json::from_str::<Value>(&grpc.text).unwrap().is_object());
        assert_ne!(grpc.notes, [] as [String; 0]);
        let polly = export_as(Format::Polly).text;
        for (opening, closing) in [('(', ')'), ('{', '}')] {
            let code = polly.lines().filter_map(|line| line.split("//").next());
            let count = |bracket| {
                code.clone().flat_map(str::chars).filter(|character| *character == bracket).count()
            };
            assert_eq!(count(opening), count(closing), "{polly}");
        }
    }
}

#[test]
fn envoy_has_clusters() {
    let config = &parse_yaml(&export_calls(&calls_with_every_policy(), Format::Envoy).text)[0];
    let clusters = &config["static_resources"]["clusters"];
    assert_values(
        find_by_name(clusters, "web-to-shop"),
        &[
            ("/lb_policy", json!("RANDOM")),
            ("/connect_timeout", json!("0.25s")),
            ("/circuit_breakers/thresholds/0/max_requests", json!(20)),
            ("/circuit_breakers/thresholds/0/max_pending_requests", json!(5)),
            ("/circuit_breakers/thresholds/0/retry_budget/budget_percent/value", json!(10.0)),
            ("/outlier_detection/consecutive_5xx", json!(7)),
            ("/outlier_detection/base_ejection_time", json!("10s")),
            ("/outlier_detection/interval", json!("1s")),
        ],
    );
    assert_values(
        find_by_name(clusters, "web-to-mail-box"),
        &[
            ("/circuit_breakers/thresholds/0/retry_budget/budget_percent/value", json!(5.0)),
            ("/outlier_detection/failure_percentage_threshold", json!(40)),
            ("/outlier_detection/failure_percentage_request_volume", json!(12)),
            ("/outlier_detection/interval", json!("15s")),
        ],
    );
}

#[test]
fn envoy_has_routes() {
    let config = &parse_yaml(&export_calls(&calls_with_every_policy(), Format::Envoy).text)[0];
    let manager_pointer = "/static_resources/listeners/0/filter_chains/0/filters/0/typed_config";
    let hosts = &config.pointer(manager_pointer).unwrap()["route_config"]["virtual_hosts"];
    let bucket_pointer = "/typed_per_filter_config/envoy.filters.http.local_ratelimit/token_bucket";
    let route = |name| &find_by_name(hosts, name)["routes"][0];
    let retry_on = "connect-failure,refused-stream,reset,retriable-status-codes";
    assert_values(
        route("web-to-shop"),
        &[
            ("/route/timeout", json!("2s")),
            ("/route/retry_policy/retry_on", json!(retry_on)),
            ("/route/retry_policy/retriable_status_codes", json!([429, 503])),
            ("/route/retry_policy/num_retries", json!(3)),
            ("/route/retry_policy/per_try_timeout", json!("0.25s")),
            ("/route/retry_policy/retry_back_off/base_interval", json!("0.05s")),
            ("/route/retry_policy/retry_back_off/max_interval", json!("0.4s")),
            (
                bucket_pointer,
                json!({ "max_tokens": 400, "tokens_per_fill": 9, "fill_interval": "0.1s" }),
            ),
        ],
    );
    assert_values(
        route("web-to-mail-box"),
        &[
            ("/route/timeout", json!("1.5s")),
            ("/route/hedge_policy/hedge_on_per_try_timeout", json!(true)),
            ("/route/retry_policy/num_retries", json!(1)),
            ("/route/retry_policy/per_try_timeout", json!("0.02s")),
            (
                bucket_pointer,
                json!({ "max_tokens": 30, "tokens_per_fill": 30, "fill_interval": "1s" }),
            ),
        ],
    );
    assert_values(route("web-to-tips"), &[("/route/timeout", json!("0s"))]);
}

#[test]
fn istio_has_a_rule_for_each_call_and_a_service_for_each_callee() {
    let resources = parse_yaml(&export_calls(&calls_with_every_policy(), Format::Istio).text);
    let find_resource = |kind: &str, name: &str| {
        let is_match =
            |resource: &&Value| resource["kind"] == kind && resource["metadata"]["name"] == name;
        resources.iter().find(is_match).unwrap()
    };
    assert_eq!(resources.len(), 8);
    assert_values(
        find_resource("DestinationRule", "web-to-shop"),
        &[
            ("/apiVersion", json!("networking.istio.io/v1")),
            ("/spec/workloadSelector/matchLabels/app", json!("web")),
            ("/spec/trafficPolicy/loadBalancer/simple", json!("RANDOM")),
            ("/spec/trafficPolicy/connectionPool/tcp/connectTimeout", json!("0.25s")),
            ("/spec/trafficPolicy/connectionPool/http/http2MaxRequests", json!(20)),
            ("/spec/trafficPolicy/outlierDetection/consecutive5xxErrors", json!(7)),
            ("/spec/trafficPolicy/outlierDetection/baseEjectionTime", json!("10s")),
            ("/spec/trafficPolicy/retryBudget/percent", json!(10.0)),
        ],
    );
    let retry_on = "connect-failure,refused-stream,reset,retriable-status-codes,429,503";
    assert_values(
        find_resource("VirtualService", "shop"),
        &[
            ("/spec/hosts", json!(["shop"])),
            ("/spec/http/0/timeout", json!("2s")),
            ("/spec/http/0/retries/attempts", json!(3)),
            ("/spec/http/0/retries/perTryTimeout", json!("0.25s")),
            ("/spec/http/0/retries/retryOn", json!(retry_on)),
            ("/spec/http/1/route/0/destination/host", json!("shop")),
        ],
    );
    let mail = find_resource("VirtualService", "mail-box");
    assert_values(mail, &[("/spec/http/0/retries/attempts", json!(0))]);
}

#[test]
fn grpc_has_a_service_config_for_each_channel() {
    let output = export_calls(&calls_with_every_policy(), Format::Grpc);
    let channels: Value = serde_json::from_str(&output.text).unwrap();
    let retry_policy = json!({
        "maxAttempts": 4, "initialBackoff": "0.05s", "maxBackoff": "0.4s", "backoffMultiplier": 3.0,
        "retryableStatusCodes": ["RESOURCE_EXHAUSTED", "UNAVAILABLE"]
    });
    assert_values(
        &channels,
        &[
            ("/web->shop/methodConfig/0/name", json!([{}])),
            ("/web->shop/methodConfig/0/timeout", json!("2s")),
            ("/web->shop/methodConfig/0/retryPolicy", retry_policy),
            ("/web->tips/methodConfig/0/timeout", json!("0.2s")),
            ("/web->ads/methodConfig/0/retryPolicy/maxAttempts", json!(5)),
            ("/web->ads/retryThrottling", json!({ "maxTokens": 20, "tokenRatio": 0.2 })),
            (
                "/web->mail_box/methodConfig/0/hedgingPolicy",
                json!({ "maxAttempts": 2, "hedgingDelay": "0.02s" }),
            ),
        ],
    );
    let note = "web->shop.methodConfig.timeout: deadline";
    assert!(output.notes.iter().any(|actual| actual == note), "{:#?}", output.notes);
}

#[test]
fn resilience4j_has_an_instance_of_each_module() {
    let config = &parse_yaml(&export_calls(&calls_with_every_policy(), Format::Resilience4j).text)
        [0]["resilience4j"];
    assert_values(
        config,
        &[
            ("/circuitbreaker/instances/web-to-shop/slidingWindowSize", json!(7)),
            ("/circuitbreaker/instances/web-to-shop/failureRateThreshold", json!(100)),
            ("/circuitbreaker/instances/web-to-shop/slowCallDurationThreshold", json!("1s")),
            (
                "/circuitbreaker/instances/web-to-shop/permittedNumberOfCallsInHalfOpenState",
                json!(3),
            ),
            ("/circuitbreaker/instances/web-to-mail-box/slidingWindowType", json!("TIME_BASED")),
            ("/circuitbreaker/instances/web-to-mail-box/slidingWindowSize", json!(15)),
            ("/circuitbreaker/instances/web-to-mail-box/failureRateThreshold", json!(40.0)),
            ("/circuitbreaker/instances/web-to-mail-box/slowCallRateThreshold", json!(60.0)),
            ("/retry/instances/web-to-shop/maxAttempts", json!(4)),
            // The mean of a uniform delay of up to 50 ms.
            ("/retry/instances/web-to-shop/waitDuration", json!("25ms")),
            ("/retry/instances/web-to-tips/waitDuration", json!("0s")),
            ("/bulkhead/instances/web-to-shop/maxConcurrentCalls", json!(20)),
            ("/bulkhead/instances/web-to-shop/maxWaitDuration", json!("100ms")),
            // 400 calls at 90 a second.
            ("/ratelimiter/instances/web-to-shop/limitForPeriod", json!(400)),
            ("/ratelimiter/instances/web-to-shop/limitRefreshPeriod", json!("4444ms")),
            ("/ratelimiter/instances/web-to-mail-box/limitRefreshPeriod", json!("1s")),
            ("/timelimiter/instances/web-to-mail-box/timeoutDuration", json!("1500ms")),
        ],
    );
}

#[test]
fn polly_has_a_pipeline_for_each_call() {
    let text = export_calls(&calls_with_every_policy(), Format::Polly).text;
    for line in [
        "pipelines.TryAddBuilder<HttpResponseMessage>(\"web->shop\", (builder, _) => builder",
        "    .AddTimeout(TimeSpan.FromMilliseconds(2000)) // deadline",
        "        MaxRetryAttempts = 3, // retry.attempts, excluding the first attempt",
        "        MaxDelay = TimeSpan.FromMilliseconds(400), // retry.cap",
        "    .AddConcurrencyLimiter(20, 5) // bulkhead.permits, bulkhead.queue",
        "        MinimumThroughput = 7, // breaker.failures",
        "        FailureRatio = 0.4, // breaker.rate.failures",
        "    .AddTimeout(TimeSpan.FromMilliseconds(250)) // timeout",
    ] {
        assert!(text.lines().any(|actual| actual == line), "{line}: {text}");
    }
}

#[test]
fn polly_puts_policies_that_count_calls_outside_the_retries() {
    for (counts, is_outside) in [("calls", true), ("attempts", false)] {
        let mut calls = calls_with_every_policy();
        calls["web->shop"]["bulkhead"]["counts"] = counts.into();
        calls["web->shop"]["breaker"]["counts"] = counts.into();
        let text = export_calls(&calls, Format::Polly).text;
        let pipeline = text.split_once("\"web->shop\"").unwrap().1;
        let position = |strategy| pipeline.find(strategy).unwrap();
        for strategy in [".AddConcurrencyLimiter", ".AddCircuitBreaker"] {
            assert_eq!(position(strategy) < position(".AddRetry"), is_outside, "{pipeline}");
        }
    }
}

/// Collects the path and value of every leaf below `value`.
fn collect_leaves(path: &str, value: &Value, output: &mut Vec<(String, Value)>) {
    match value {
        Value::Object(map) => {
            for (name, value) in map {
                let path = if path.is_empty() { name.clone() } else { format!("{path}.{name}") };
                collect_leaves(&path, value, output);
            }
        }
        _ => output.push((path.to_owned(), value.clone())),
    }
}

/// The paths at which a call differs from the defaults.
fn non_default_paths(call: &Value) -> Vec<String> {
    let mut defaults = Vec::new();
    let mut actual = Vec::new();
    collect_leaves("", &Call::default().write(), &mut defaults);
    collect_leaves("", call, &mut actual);
    let changed_leaves = actual.into_iter().filter(|leaf| !defaults.contains(leaf));
    changed_leaves.map(|(path, _)| path).collect()
}

/// All comments and notes of an export.
fn comments_and_notes(output: &Export) -> Vec<String> {
    let comments = output.text.lines().filter_map(|line| {
        let (_, comment) = line.split_once("# ").or_else(|| line.split_once("// "))?;
        Some(comment.to_owned())
    });
    comments.chain(output.notes.iter().cloned()).collect()
}

/// True if a remark names the policy, or says that its group has no equivalent. All kinds of limit count as one policy.
fn is_reported(path: &str, remarks: &[String]) -> bool {
    let groups = path.match_indices('.').map(|(dot_index, _)| &path[..dot_index]);
    let groups: BTreeSet<_> = groups.collect();
    remarks.iter().any(|remark| {
        let words = remark.split([' ', ',', ':', ';']);
        let covers_group = remark.contains("no equivalent") || groups.contains("limit");
        words.into_iter().any(|word| word == path || covers_group && groups.contains(word))
    })
}

#[test]
fn no_policy_is_dropped_silently() {
    for (name, call) in calls_with_every_policy().as_object().unwrap() {
        let single_call = Value::Object(Map::from_iter([(name.clone(), call.clone())]));
        for (product, format) in Format::ALL {
            let remarks = comments_and_notes(&export_calls(&single_call, format));
            for path in non_default_paths(call) {
                assert!(is_reported(&path, &remarks), "{product} {name} {path}: {remarks:#?}");
            }
        }
    }
}

#[test]
fn exported_names_are_valid_and_unique() {
    let call = json!({ "timeout": "1s" });
    let service = json!({ "kind": "service" });
    let scenario_json = json!({
        "v": 1,
        "nodes": {
            "users": { "kind": "client" },
            "web": { "kind": "service", "handlers": { "any": [{ "call": "a_b" }, { "call": "a-b" }, { "call": "_" }] } },
            "a_b": service, "a-b": service, "_": service
        },
        "calls": { "web->a_b": call, "web->a-b": call, "web->_": call },
        "workload": { "users": { "loop": "open", "to": "web", "rate": "1/s" } }
    });
    let output = export(&Document::from_value(scenario_json).unwrap(), Format::Envoy).unwrap();
    let clusters = &parse_yaml(&output.text)[0]["static_resources"]["clusters"];
    let names: Vec<_> =
        clusters.as_array().unwrap().iter().map(|cluster| &cluster["name"]).collect();
    assert_eq!(names, ["web-to-node", "web-to-a-b", "web-to-a-b-2"]);
}

#[test]
fn an_export_without_policies_has_a_note() {
    let calls_without_policies =
        json!({ "web->shop": { "request_size": "5KB", "breaker": { "enabled": false } } });
    for (_, format) in Format::ALL {
        let output = export_calls(&calls_without_policies, format);
        let notes = comments_and_notes(&output);
        assert!(notes.len() == 1 && notes[0].starts_with("This scenario has no policies"));
        assert!(format != Format::Grpc || output.text == "{}\n");
    }
}

#[test]
fn an_invalid_scenario_is_refused() {
    let unknown_callee = json!({ "web->nobody": { "timeout": "1s" } });
    assert!(export(&document_with_calls(&unknown_callee), Format::Envoy).is_err());
}
