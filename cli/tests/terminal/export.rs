//! `export`, `import` and `products`: call policies to and from product configuration.

use serde_json::json;

use crate::harness::{netsplit, scenario, with_input};

#[test]
fn each_product_is_exported_in_its_format() {
    for (product, expected_text) in [
        ("envoy", "  - name: shop-to-carts\n    type: STRICT_DNS\n"),
        ("istio", "kind: DestinationRule\n"),
        ("resilience4j", "resilience4j:\n  circuitbreaker:\n"),
        (
            "polly",
            "pipelines.TryAddBuilder<HttpResponseMessage>(\"shop->carts\"",
        ),
    ] {
        let output = netsplit(&["export", "own-architecture", "--as", product]);
        assert_eq!((output.code, output.err.as_str()), (0, ""), "{product}");
        assert!(
            output.out.contains(expected_text),
            "{product}: {}",
            output.out
        );
    }
}

#[test]
fn remarks_on_json_go_to_the_standard_error() {
    let output = netsplit(&["export", "?lab=own-architecture", "--as", "grpc"]);
    let method = &output.json()["shop->checkout"]["methodConfig"][0];
    assert_eq!((output.code, &method["timeout"]), (0, &json!("0.9s")));
    assert!(
        output.err.contains("- breaker: no equivalent"),
        "{}",
        output.err
    );
}

#[test]
fn an_export_without_policies_prints_a_note() {
    let without_policies = scenario().to_string();
    let output = with_input(
        &["export", "-", "--as", "envoy"],
        without_policies.as_bytes(),
    );
    assert_eq!((output.code, output.out.lines().count()), (0, 1));
    assert!(output.out.starts_with("# This scenario has no policies"));
}

#[test]
fn unknown_products_are_refused() {
    let output = netsplit(&["export", "start", "--as", "nginx"]);
    assert_eq!((output.code, output.out.as_str()), (2, ""));
    assert!(
        output.err.contains("envoy or istio or grpc"),
        "{}",
        output.err
    );
}

#[test]
fn export_and_import_round_trip() {
    let envoy_config = netsplit(&["export", "own-architecture", "--as", "envoy"]).out;
    let import = with_input(&["import", "-", "--as", "envoy"], envoy_config.as_bytes());
    assert_eq!(import.code, 0, "{}", import.err);
    assert!(
        import.json()["shop-to-carts"]["timeout"].is_string(),
        "{}",
        import.out
    );
    assert!(import.err.starts_with("Read Envoy configuration"));
    assert_eq!(import.err.lines().count(), 1, "{}", import.err);
    assert_eq!(
        with_input(&["import", "-"], envoy_config.as_bytes()).out,
        import.out
    );
    let merge_flags = ["--into", "own-architecture", "--call", "shop->carts"];
    let arguments = [&["import", "-", "--as", "envoy"], &merge_flags[..]].concat();
    let merge = with_input(&arguments, envoy_config.as_bytes());
    assert_eq!((merge.code, &merge.json()["v"]), (0, &json!(1)));
    assert!(merge.json()["slos"].is_array(), "{}", merge.out);
    let bad_import = with_input(&["import", "-", "--as", "envoy"], b"hello");
    assert_eq!((bad_import.code, bad_import.out.as_str()), (2, ""));
    assert!(
        bad_import.err.contains("found no policies"),
        "{}",
        bad_import.err
    );
}

#[test]
fn set_accepts_listed_product_defaults_verbatim() {
    let output = netsplit(&["products", "hystrix"]);
    let line = output.out.lines().find(|line| line.contains("breaker"));
    let value = line.and_then(|line| line.find('{').map(|at| &line[at..]));
    let setting = format!("calls.lb->app.breaker={}", value.unwrap_or_default());
    let run = netsplit(&["run", "start", "--set", &setting]);
    assert!(run.code < 2, "{}", run.err);
}
