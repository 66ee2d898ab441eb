//! Tests the accuracy of models fitted to public trace recordings. `docs/trace-accuracy.md` lists the results.

use std::fs::File;

use netsplit_base::time::Instant;
use netsplit_scenario::runner;
use netsplit_scenario::scenario::Document;
use serde_json::json;

use super::{Importer, Model};

fn import_model(files: &[&str]) -> Model {
    let mut importer = Importer::default();
    for file in files {
        let path = crate::shared_data::path(&format!("systems/{file}.gz"));
        importer.add(file, File::open(path).unwrap()).unwrap();
    }
    importer.finish().unwrap()
}

/// Runs the scenario for `seconds` and returns the median latency of the requests that take at least `min_latency` seconds.
fn median_latency(mut document: Document, seconds: u64, min_latency: f64) -> f64 {
    document.set("duration", json!(format!("{seconds}s"))).unwrap();
    let run = runner::run(&document, 1).unwrap();
    let mut latencies: Vec<_> = (run.recording.operations.iter())
        .map(|request| request.latency_until(Instant(seconds * 1_000_000_000)).as_secs())
        .filter(|latency| *latency >= min_latency)
        .collect();
    latencies.sort_by(f64::total_cmp);
    latencies[latencies.len() / 2]
}

#[test]
#[ignore = "needs the shared data"]
fn shared_data_models_match_their_recordings() {
    let hotel_files = [25, 50, 75, 100, 150].map(|load| format!("hotel/load{load}.jaeger.json"));
    let other_files = ["bookinfo/traces.jaeger.json", "hotrod/traces.jaeger.json"];
    for file in hotel_files.iter().map(String::as_str).chain(other_files) {
        let mut entries = import_model(&[file]).report.entries;
        entries.retain(|entry| entry.traces >= 500);
        assert!(!entries.is_empty(), "{file}");
        for entry in entries {
            let [p50, p95, _] = entry.quantiles;
            assert!(p50.error().unwrap().abs() <= 0.1, "{file}: {p50:?}");
            assert!(p95.error().unwrap().abs() <= 0.15, "{file}: {p95:?}");
        }
    }
}

#[test]
#[ignore = "needs the shared data"]
fn shared_data_two_loads_predict_a_third_better_than_no_change() {
    // Each case has the load of the second fitted recording, the held-out recording's rate and p50, and a baseline: the p50 of the nearest fitted
    // recording.
    let cases = [(100, 47.1, 0.025_02, 0.020_88), (50, 67.6, 0.029_01, 0.025_02)];
    for (second_load, rate, observed_p50, baseline_p50) in cases {
        let second_file = format!("hotel/load{second_load}.jaeger.json");
        let mut document = import_model(&["hotel/load25.jaeger.json", &second_file]).document;
        let rate = json!(format!("{rate}/s"));
        document.set("workload.users.rate", rate).unwrap();
        let predicted_p50 = median_latency(document, 80, 0.0);
        let is_closer =
            (predicted_p50 - observed_p50).abs() < f64::abs(baseline_p50 - observed_p50);
        assert!(is_closer, "{second_file}: {predicted_p50}");
    }
}

/// The model with 504 ms added between a service and its callers.
fn with_delay(healthy_model: &Document, service: &str) -> Document {
    let links = healthy_model.value()["network"]["links"].as_object().unwrap();
    let callers: Vec<_> =
        (links.keys()).filter_map(|link| link.strip_suffix(service)?.strip_suffix("->")).collect();
    let mut document = healthy_model.clone();
    document.intervene(
        json!({ "fault": "latency", "at": "0s", "from": callers, "to": [service], "add": "504ms" }),
    );
    document
}

#[test]
#[ignore = "needs the shared data"]
fn shared_data_an_injected_delay_gives_the_published_medians() {
    let healthy_model = import_model(&["train-ticket/healthy.otlp.jsonl"]).document;
    let mut pooled_model = healthy_model.clone();
    let links = healthy_model.value()["network"]["links"].as_object().unwrap();
    for link in links.keys().filter(|link| !link.starts_with("users")) {
        // The faulty recordings show an idle timeout of 5 s.
        let pool = json!({ "idle": "5s", "size": 10_000, "per_instance": true });
        pooled_model.set(&format!("calls.{link}.connections"), pool).unwrap();
    }
    // Each case has the observed median of all requests, and the published predictions for requests that cross the service. Those predictions are
    // known to be inaccurate.
    for (service, observed_median, predictions) in
        [("ts-basic-service", 1.151, [1.331, 1.808]), ("ts-route-service", 1.164, [1.275, 1.564])]
    {
        for (document, published_median) in
            [&healthy_model, &pooled_model].into_iter().zip(predictions)
        {
            // Only a request that crosses the delayed service takes a second.
            let [overall_median, slow_median] =
                [0.0, 1.0].map(|min| median_latency(with_delay(document, service), 800, min));
            assert!(
                (overall_median / observed_median - 1.0).abs() < 0.15,
                "{service}: {overall_median}"
            );
            assert!((slow_median / published_median - 1.0).abs() < 0.1, "{service}: {slow_median}");
        }
    }
}
