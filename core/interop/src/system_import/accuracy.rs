//! The accuracy of models of public recordings. `docs/trace-accuracy.md` has the numbers.

use std::fs::File;

use netsplit_base::time::Instant;
use netsplit_model::runner;
use netsplit_model::scenario::Document;
use serde_json::json;

use super::{Importer, Model};

fn model(files: &[&str]) -> Model {
    let mut importer = Importer::default();
    for file in files {
        let path = crate::shared_data::path(&format!("systems/{file}.gz"));
        importer.add(file, File::open(path).unwrap()).unwrap();
    }
    importer.finish().unwrap()
}

/// The median of the latencies of at least `min` seconds, in a run of `seconds`.
fn median(mut document: Document, seconds: u64, min: f64) -> f64 {
    document
        .set("duration", json!(format!("{seconds}s")))
        .unwrap();
    let run = runner::run(&document, 1).unwrap();
    let mut latencies: Vec<_> = (run.recording.operations.iter())
        .map(|request| {
            request
                .latency_until(Instant(seconds * 1_000_000_000))
                .as_secs()
        })
        .filter(|latency| *latency >= min)
        .collect();
    latencies.sort_by(f64::total_cmp);
    latencies[latencies.len() / 2]
}

#[test]
#[ignore = "needs the shared data"]
fn shared_data_models_match_their_recordings() {
    let hotel = [25, 50, 75, 100, 150].map(|load| format!("hotel/load{load}.jaeger.json"));
    let others = ["bookinfo/traces.jaeger.json", "hotrod/traces.jaeger.json"];
    for file in hotel.iter().map(String::as_str).chain(others) {
        let mut entries = model(&[file]).report.entries;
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
    // The second recording, the rate and p50 of the third, and the p50 of the fitted recording that is nearest to it.
    let cases = [
        (100, 47.1, 0.025_02, 0.020_88),
        (50, 67.6, 0.029_01, 0.025_02),
    ];
    for (second, rate, observed, unchanged) in cases {
        let second = format!("hotel/load{second}.jaeger.json");
        let mut document = model(&["hotel/load25.jaeger.json", &second]).document;
        let rate = json!(format!("{rate}/s"));
        document.set("workload.users.rate", rate).unwrap();
        let predicted = median(document, 80, 0.0);
        let is_closer = (predicted - observed).abs() < f64::abs(unchanged - observed);
        assert!(is_closer, "{second}: {predicted}");
    }
}

/// The model with 504 ms added between a service and its callers.
fn with_delay(healthy: &Document, service: &str) -> Document {
    let links = healthy.value()["network"]["links"].as_object().unwrap();
    let callers: Vec<_> = (links.keys())
        .filter_map(|link| link.strip_suffix(service)?.strip_suffix("->"))
        .collect();
    let mut document = healthy.clone();
    document.intervene(
        json!({ "fault": "latency", "at": "0s", "from": callers, "to": [service], "add": "504ms" }),
    );
    document
}

#[test]
#[ignore = "needs the shared data"]
fn shared_data_an_injected_delay_gives_the_published_medians() {
    let healthy = model(&["train-ticket/healthy.otlp.jsonl"]).document;
    let mut pooled = healthy.clone();
    let links = healthy.value()["network"]["links"].as_object().unwrap();
    for link in links.keys().filter(|link| !link.starts_with("users")) {
        // The faulty recordings show an idle timeout of 5 s.
        let pool = json!({ "idle": "5s", "size": 10_000, "per_instance": true });
        pooled
            .set(&format!("calls.{link}.connections"), pool)
            .unwrap();
    }
    // The observed median of all requests, and the predictions for those that cross the service, which are misses.
    for (service, observed, crossing) in [
        ("ts-basic-service", 1.151, [1.331, 1.808]),
        ("ts-route-service", 1.164, [1.275, 1.564]),
    ] {
        for (document, published) in [&healthy, &pooled].into_iter().zip(crossing) {
            // Only a request that crosses the delayed service takes a second.
            let [overall, slow] =
                [0.0, 1.0].map(|min| median(with_delay(document, service), 800, min));
            assert!(
                (overall / observed - 1.0).abs() < 0.15,
                "{service}: {overall}"
            );
            assert!((slow / published - 1.0).abs() < 0.1, "{service}: {slow}");
        }
    }
}
