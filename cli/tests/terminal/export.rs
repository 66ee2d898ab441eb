//! `export`, `import` and `products`: call policies to and from product configuration.

use serde_json::json;

use crate::harness::{netsplit, run_with_stdin, small_scenario};

#[test]
fn each_product_is_exported_in_its_format() {
    for (product, expected_text) in [
        ("envoy", "  - name: shop-to-carts\n    type: STRICT_DNS\n"),
        ("istio", "kind: DestinationRule\n"),
        ("resilience4j", "resilience4j:\n  circuitbreaker:\n"),
        ("polly", "pipelines.TryAddBuilder<HttpResponseMessage>(\"shop->carts\""),
    ] {
        let output = netsplit(&["export", "own-architecture", "--as", product]);
        assert_eq!((output.exit_code, output.stderr.as_str()), (0, ""), "{product}");
        assert!(output.stdout.contains(expected_text), "{product}: {}", output.stdout);
    }
}

#[test]
fn json_export_prints_notes_on_stderr() {
    let output = netsplit(&["export", "?lab=own-architecture", "--as", "grpc"]);
    let method = &output.json()["shop->checkout"]["methodConfig"][0];
    assert_eq!((output.exit_code, &method["timeout"]), (0, &json!("0.9s")));
    assert!(output.stderr.contains("- breaker: no equivalent"), "{}", output.stderr);
}

#[test]
fn an_export_without_policies_prints_a_note() {
    let without_policies = small_scenario().to_string();
    let output = run_with_stdin(&["export", "-", "--as", "envoy"], without_policies.as_bytes());
    assert_eq!((output.exit_code, output.stdout.lines().count()), (0, 1));
    assert!(output.stdout.starts_with("# This scenario has no policies"));
}

#[test]
fn unknown_products_are_refused() {
    let output = netsplit(&["export", "start", "--as", "nginx"]);
    assert_eq!((output.exit_code, output.stdout.as_str()), (2, ""));
    assert!(output.stderr.contains("envoy or istio or grpc"), "{}", output.stderr);
}

#[test]
fn export_and_import_round_trip() {
    let envoy_config = netsplit(&["export", "own-architecture", "--as", "envoy"]).stdout;
    let import_output = run_with_stdin(&["import", "-", "--as", "envoy"], envoy_config.as_bytes());
    assert_eq!(import_output.exit_code, 0, "{}", import_output.stderr);
    assert!(
        import_output.json()["shop-to-carts"]["timeout"].is_string(),
        "{}",
        import_output.stdout
    );
    assert!(import_output.stderr.starts_with("Read Envoy configuration"));
    assert_eq!(import_output.stderr.lines().count(), 1, "{}", import_output.stderr);
    assert_eq!(
        run_with_stdin(&["import", "-"], envoy_config.as_bytes()).stdout,
        import_output.stdout
    );
    let merge_flags = ["--into", "own-architecture", "--call", "shop->carts"];
    let arguments = [&["import", "-", "--as", "envoy"], &merge_flags[..]].concat();
    let merge_output = run_with_stdin(&arguments, envoy_config.as_bytes());
    assert_eq!((merge_output.exit_code, &merge_output.json()["v"]), (0, &json!(1)));
    assert!(merge_output.json()["slos"].is_array(), "{}", merge_output.stdout);
    let bad_import = run_with_stdin(&["import", "-", "--as", "envoy"], b"hello");
    assert_eq!((bad_import.exit_code, bad_import.stdout.as_str()), (2, ""));
    assert!(bad_import.stderr.contains("found no policies"), "{}", bad_import.stderr);
}

#[test]
fn set_accepts_listed_product_defaults_verbatim() {
    let output = netsplit(&["products", "hystrix"]);
    let line = output.stdout.lines().find(|line| line.contains("breaker"));
    let value = line.and_then(|line| line.find('{').map(|at| &line[at..]));
    let setting = format!("calls.lb->app.breaker={}", value.unwrap_or_default());
    let run = netsplit(&["run", "start", "--set", &setting]);
    assert!(run.exit_code < 2, "{}", run.stderr);
}
