//! Tests that import the various files of a project folder together.

use serde_json::json;

use super::import_files;

const BASE_COMPOSE_FILE: (&str, &str) =
    ("app/compose.yml", "services: {web: {image: web, scale: 1}}");

#[test]
fn a_compose_file_is_applied_before_its_overrides() {
    let override_file = ("app/compose.override.yaml", "services: {web: {scale: 5}}");
    let prod = ("prod.yaml", "services: {web: {scale: 9}}");
    for (files, replicas) in [
        (&[override_file, BASE_COMPOSE_FILE][..], 5),
        (&[BASE_COMPOSE_FILE, override_file], 5),
        (&[BASE_COMPOSE_FILE, override_file, prod], 9),
    ] {
        assert_eq!(import_files(files).unwrap().report.workloads["web"].replicas, replicas);
    }
}

#[test]
fn the_order_of_compose_variants_is_reported() {
    let override_file = ("app/compose.override.yaml", "services: {web: {scale: 5}}");
    let test_file = ("app/compose.test.yaml", "services: {web: {scale: 9}}");
    let notes = |files| import_files(files).unwrap().report.notes.concat();
    let default_files = [override_file, BASE_COMPOSE_FILE];
    let with_variant = [override_file, test_file, BASE_COMPOSE_FILE];
    assert!(!notes(&default_files[..]).contains("were merged"));
    assert!(
        notes(&with_variant[..]).contains("app/compose, app/compose.override, app/compose.test.")
    );
}

#[test]
fn extends_is_transitive_and_detects_cycles() {
    let text = "services: {a: {image: a, cpus: 2}, b: {extends: a}, c: {extends: b}, d: {extends: d}, e: {extends: x}}";
    let report = import_files(&[("compose.yaml", text)]).unwrap().report;
    assert_eq!(report.workloads["c"].cpu_limit, Some(2.0));
    let notes = report.notes.concat();
    assert!(notes.contains("d extends a cycle") && notes.contains("not defined: x"));
}

#[test]
fn an_unrelated_file_is_skipped_but_a_damaged_one_is_not() {
    for unrelated_file in [
        ("values.yaml", "replicaCount: 2"),
        ("values.yaml", "# none"),
        ("values.yaml", "tag: {{ .Values.x }}-a\n{{- end }}"),
        ("values-prod.yaml", "services: {api: {port: 80}}"),
        ("package.json", r#"{"name": "web"}"#),
    ] {
        let report = import_files(&[unrelated_file, BASE_COMPOSE_FILE]).unwrap().report;
        assert_eq!(report.workloads.len(), 1);
        assert!(report.notes.concat().contains(&format!("Skipped {}", unrelated_file.0)));
        assert!(import_files(&[unrelated_file]).unwrap_err().contains(unrelated_file.0));
    }
    assert!(import_files(&[BASE_COMPOSE_FILE, ("traces.json", "[{")]).is_err());
}

#[test]
fn a_listing_of_several_megabytes_is_read() {
    let item = |number: u32| {
        json!({
            "apiVersion": "apps/v1", "kind": "Deployment",
            "metadata": { "name": format!("web{number}"), "annotations": { "applied": "x".repeat(300_000) } },
            "spec": { "template": { "spec": { "containers": [{ "name": "web", "image": "web" }] } } },
        })
    };
    let list = json!({ "apiVersion": "v1", "kind": "List", "items": (0..10).map(item).collect::<Vec<_>>() });
    let model = import_files(&[("all.json", &list.to_string())]).unwrap();
    assert_eq!(model.report.workloads.len(), 10);
}

#[test]
fn nodes_that_no_request_reaches_are_listed() {
    let text = "services: {web: {image: web, environment: {API_HOST: api}}, api: {image: api}, db: {image: postgres}}";
    let notes = import_files(&[("compose.yaml", text)]).unwrap().report.notes;
    assert!(notes.concat().contains("until you connect them: db."));
}
