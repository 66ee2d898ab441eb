//! Tests that import small synthetic recordings, whose expected results are known by construction.

mod failures;
mod files;
mod identities;

use std::io::{self, Read, Write as _};

use flate2::Compression;
use flate2::write::GzEncoder;
use serde_json::{Value, json};

use super::{Importer, Model};

/// A Zipkin span: id, parent (0 for none), service, kind, start and duration in milliseconds.
type SpanRow = (u32, u32, &'static str, &'static str, u64, u64);

/// Builds a Zipkin recording with one trace per second. `rows` returns the spans of each trace.
fn recording(trace_count: u64, rows: impl Fn(u64) -> Vec<SpanRow>) -> Vec<Value> {
    let span = |trace: u64, (id, parent, service, kind, start, duration): SpanRow| {
        json!({
            "traceId": format!("{:x}", trace + 1), "id": id.to_string(), "parentId": parent.to_string(),
            "name": "get", "kind": kind, "localEndpoint": { "serviceName": service },
            "timestamp": (1000 * (trace + 1) + start) * 1000, "duration": duration * 1000,
        })
    };
    let trace = |trace| rows(trace).into_iter().map(move |row| span(trace, row));
    (0..trace_count).flat_map(trace).collect()
}

/// A recording whose spans have tags.
fn tagged_recording(trace_count: u64, rows: impl Fn(u64) -> Vec<(SpanRow, Value)>) -> Vec<Value> {
    let mut spans = recording(trace_count, |trace| rows(trace).iter().map(|row| row.0).collect());
    for (span, (_, tags)) in spans.iter_mut().zip((0..trace_count).flat_map(rows)) {
        span["tags"] = tags;
    }
    spans
}

fn import_files(files: &[(&str, &str)]) -> Result<Model, String> {
    let mut importer = Importer::default();
    let add = |(name, text): &(&str, &str)| importer.add_or_skip(name, text.as_bytes());
    let model = files.iter().try_for_each(add).and_then(|()| importer.finish());
    model.map_err(|issues| issues.to_string())
}

fn import(input: impl Read) -> Result<Model, String> {
    let mut importer = Importer::default();
    let model = importer.add("file", input).and_then(|()| importer.finish());
    model.map_err(|issues| issues.to_string())
}

fn import_spans(spans: &[Value]) -> Model {
    import(json!(spans).to_string().as_bytes()).unwrap()
}

fn first_handler_steps<'a>(model: &'a Model, node: &str) -> &'a Value {
    let handlers = model.document.value()["nodes"][node]["handlers"].as_object();
    handlers.unwrap().values().next().unwrap()
}

fn simulated_median(model: &Model) -> f64 {
    model.report.entries[0].quantiles[0].simulated.unwrap()
}

#[test]
fn clock_skew_changes_neither_self_time_nor_network_time() {
    for server_start in [0, 12, 700] {
        let model = import_spans(&recording(40, |_| {
            vec![
                (1, 0, "a", "SERVER", 5, 30),
                (2, 1, "a", "CLIENT", 10, 14),
                (2, 1, "b", "SERVER", server_start, 10),
            ]
        }));
        let scenario = model.document.value();
        // The self time is 30 - 14 ms, and the network latency is (14 - 10) / 2 ms each way.
        assert_eq!(first_handler_steps(&model, "a")[0]["work"], "16ms");
        assert_eq!(scenario["network"]["links"]["a->b"]["latency"], "2ms");
        assert_eq!(scenario["workload"]["users"]["rate"], "1/s");
        assert_eq!(scenario["provenance"]["nodes.a.concurrency"], "assumed");
        assert_eq!(simulated_median(&model), 0.03);
    }
}

#[test]
fn parallel_repeated_and_asynchronous_calls_keep_the_critical_path() {
    let model = import_spans(&recording(5, |_| {
        let mut rows = vec![
            (1, 0, "a", "SERVER", 0, 55),
            (2, 1, "b", "SERVER", 0, 20),
            (3, 1, "c", "SERVER", 0, 10),
        ];
        rows.extend(
            (0..6).map(|call| (10 + call, 1, "d", "SERVER", 20 + u64::from(call / 2) * 10, 10)),
        );
        rows.push((4, 1, "e", "CONSUMER", 50, 500));
        rows
    }));
    // The 55 ms consist of 5 ms of self time, 20 ms for the longer parallel call, and three rounds of 10 ms.
    let steps = first_handler_steps(&model, "a");
    assert_eq!(steps[0]["work"], "5ms");
    assert_eq!(steps[1]["parallel"].as_array().unwrap().len(), 2);
    let round = &steps[2]["do"][0];
    assert_eq!([&steps[2]["repeat"], &round["repeat"], &round["concurrency"]], [3, 2, 2]);
    assert_eq!(steps[3]["async"][0][0]["call"], "e");
    assert_eq!(simulated_median(&model), 0.055);
}

#[test]
fn an_optional_call_is_a_weighted_branch() {
    let model = import_spans(&recording(40, |trace| {
        let rows = [(1, 0, "a", "SERVER", 0, 30), (2, 1, "b", "SERVER", 0, 20)];
        rows[..if trace % 4 == 0 { 2 } else { 1 }].to_vec()
    }));
    let branches = &first_handler_steps(&model, "a")[0]["branch"];
    assert_eq!([&branches[0]["weight"], &branches[1]["weight"]], [30, 10]);
}

#[test]
fn step_times_stay_correlated_within_a_request() {
    let model = import_spans(&recording(500, |trace| {
        let time = 1 + trace % 100;
        let calls = ["b", "c", "d"].into_iter().zip(0..);
        let calls = calls
            .map(|(service, call)| (2 + call, 1, service, "SERVER", u64::from(call) * time, time));
        calls.chain([(1, 0, "a", "SERVER", 0, 4 * time)]).collect()
    }));
    // The p95 of the request is four times the 95 ms p95 of a step. Four independent steps would give about 297 ms.
    let tail = model.report.entries[0].quantiles[1];
    assert_eq!(tail.observed, 0.38);
    assert!(tail.error().unwrap().abs() < 0.03, "{tail:?}");
}

#[test]
fn recursive_calls_terminate() {
    let model = import_spans(&recording(4, |trace| {
        let [first, second] = if trace % 2 == 0 { ["a", "b"] } else { ["b", "a"] };
        vec![
            (1, 0, first, "SERVER", 0, 30),
            (2, 1, second, "SERVER", 0, 20),
            (3, 2, first, "SERVER", 0, 10),
        ]
    }));
    assert_eq!(simulated_median(&model), 0.03);
}

#[test]
fn a_failure_that_its_caller_survived_is_tolerated() {
    let mut spans =
        recording(10, |_| vec![(1, 0, "a", "SERVER", 0, 30), (2, 1, "b", "SERVER", 0, 20)]);
    spans[1]["tags"] = json!({ "error": "" });
    let model = import_spans(&spans);
    assert_eq!(first_handler_steps(&model, "b")[1]["fail"]["500"], "10%");
    assert_eq!(first_handler_steps(&model, "a")[1]["try"][0]["call"], "b");
}

#[test]
fn calls_to_peers_without_spans_take_their_recorded_time() {
    let mut spans =
        recording(1, |_| vec![(1, 0, "a", "SERVER", 0, 30), (2, 1, "a", "CLIENT", 0, 20)]);
    for (system, kind) in [("redis", "cache"), ("mysql", "database")] {
        spans[1]["tags"] = json!({ "db.system": system });
        let model = import_spans(&spans);
        assert_eq!(model.document.value()["nodes"][system]["kind"], kind);
        assert_eq!(simulated_median(&model), 0.03);
    }
}

/// Records 2,000 Poisson arrivals at `a`, which calls `b`. `b` has three threads and takes 50 ms per request. `in_span` places the queueing
/// time inside `b`'s span rather than before it.
fn queueing_recording(rate: f64, hour: u64, in_span: bool) -> String {
    let mut rng_state = hour;
    let mut now = hour * 3_600_000_000;
    let mut thread_free_at = [0; 3];
    let mut spans = Vec::new();
    for trace in 0..2000 {
        rng_state = rng_state
            .wrapping_mul(6_364_136_223_846_793_005)
            .wrapping_add(1_442_695_040_888_963_407);
        now += (-libm::log(((rng_state >> 40) + 1) as f64 / 16_777_216.0) * 1e6 / rate) as u64;
        let start = now.max(thread_free_at[trace % 3]);
        let end = start + 50_000;
        thread_free_at[trace % 3] = end;
        let rows = [
            (1, "a", "SERVER", now, end + 5000),
            (2, "a", "CLIENT", now, end),
            (3, "b", "SERVER", if in_span { now } else { start }, end),
        ];
        spans.extend(rows.map(|(id, service, kind, from, to)| json!({
            "traceId": format!("{hour}{trace:04}"), "id": id.to_string(), "parentId": (id - 1_u32).to_string(),
            "name": "get", "kind": kind, "localEndpoint": { "serviceName": service },
            "timestamp": from, "duration": to - from,
        })));
    }
    json!(spans).to_string()
}

fn model_of_loads(rates: [f64; 2], in_span: bool) -> Model {
    let mut importer = Importer::default();
    for (rate, hour) in rates.into_iter().zip(1..) {
        importer.add("file", queueing_recording(rate, hour, in_span).as_bytes()).unwrap();
    }
    importer.finish().unwrap()
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn two_loads_reveal_the_threads_of_the_service_that_queues() {
    for in_span in [true, false] {
        let model = model_of_loads([45.0, 25.0], in_span);
        let scenario = model.document.value();
        assert_eq!(scenario["nodes"]["b"]["concurrency"], 3);
        assert_eq!(scenario["provenance"]["nodes.a.concurrency"], "assumed");
        assert_eq!(scenario["provenance"].get("nodes.b.concurrency"), None);
        assert_eq!(first_handler_steps(&model, "a")[0]["work"], "5ms");
        let rates: Vec<_> = model.report.entries.iter().map(|entry| entry.rate).collect();
        assert!((rates[0] - 25.0).abs() < 2.0 && (rates[1] - 45.0).abs() < 3.0);
    }
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn two_recordings_of_one_load_reveal_no_capacity() {
    let model = model_of_loads([25.0, 25.0], true);
    assert_eq!(model.report.entries.len(), 1);
    assert_eq!(model.report.entries[0].traces, 4000);
    let provenance = &model.document.value()["provenance"];
    assert_eq!(provenance["nodes.b.concurrency"], "assumed");
}

#[test]
fn only_identity_tags_reach_the_scenario_and_the_report() {
    let mut spans =
        recording(1, |_| vec![(1, 0, "a", "SERVER", 0, 30), (2, 1, "a", "CLIENT", 0, 20)]);
    spans[0]["name"] = json!("GET /users/secret@example.com?key=secret");
    spans[0]["tags"] = json!({ "http.url": "https://secret", "authorization": "secret" });
    spans[1]["name"] = json!("SELECT secret FROM users");
    spans[1]["tags"] = json!({ "db.system": "postgresql", "db.statement": "SELECT secret" });
    let model = import_spans(&spans);
    assert_eq!(model.document.value()["nodes"]["postgresql"]["kind"], "database");
    assert!(!(model.document.text() + &json!(model.report).to_string()).contains("secret"));
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn damaged_and_hostile_files_get_a_clear_message() {
    let refusal = |spans: Vec<Value>| import(json!(spans).to_string().as_bytes()).unwrap_err();
    let cyclic_trace =
        recording(1, |_| vec![(1, 2, "a", "SERVER", 0, 1), (2, 1, "a", "SERVER", 0, 1)]);
    assert!(refusal(cyclic_trace).contains("its own ancestor"));
    let deep_trace = recording(1, |_| (0..5000).map(|id| (id + 1, id, "a", "", 0, 1)).collect());
    assert!(refusal(deep_trace).contains("nested at most 1000 deep"));
    assert!(refusal(recording(1, |_| vec![(2, 1, "a", "", 0, 1)])).contains("missing parent"));
    assert!(import(&b"[{\"traceId\": \"a\","[..]).unwrap_err().contains("truncated"));
    let endless_input = b"[".chain(io::repeat(b' '));
    assert!(import(endless_input).unwrap_err().contains("MB of JSON without one"));
}

#[test]
fn gzip_is_read_unless_it_is_truncated() {
    let mut gzip = GzEncoder::new(Vec::new(), Compression::fast());
    write!(gzip, "{}", json!(recording(50, |_| vec![(1, 0, "a", "SERVER", 0, 30)]))).unwrap();
    let bytes = gzip.finish().unwrap();
    assert_eq!(import(&bytes[..]).unwrap().report.traces, 50);
    assert!(import(&bytes[..bytes.len() / 2]).unwrap_err().contains("truncated"));
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn a_gzip_bomb_of_valid_spans_is_refused_before_its_end() {
    let mut spans = recording(1, |_| vec![(1, 0, "a", "SERVER", 0, 30)]);
    let copies = format!("{}\n", spans[0]).repeat(100);
    spans[0]["tags"] = json!({ "padding": "a".repeat(100_000) });
    for (text, expected_error) in [
        (copies, "expected distinct span ids, found only 1 in"),
        (spans[0].to_string(), "expected a compression ratio"),
    ] {
        let mut gzip = GzEncoder::new(Vec::new(), Compression::best());
        gzip.write_all(text.as_bytes()).unwrap();
        let bomb = gzip.finish().unwrap().repeat(10_000);
        let mut remaining_bytes = &bomb[..];
        let problem = import(&mut remaining_bytes).unwrap_err();
        assert!(problem.contains(expected_error), "{problem}");
        assert!(remaining_bytes.len() > bomb.len() / 10 * 9);
    }
}

#[test]
fn slower_calls_after_an_idle_time_are_reported_but_get_no_pool() {
    // The recording repeats three traces a second apart and a pause of 8 s. A round trip takes 10 ms.
    let idle_note_and_p95 = |handshake: u64| {
        let model = import_spans(&recording(150, |trace| {
            let start = trace / 3 * 7000;
            let extra_delay = if trace % 3 == 0 { handshake } else { 0 };
            vec![
                (1, 0, "a", "SERVER", start, 35 + extra_delay),
                (2, 1, "a", "CLIENT", start, 30 + extra_delay),
                (3, 2, "b", "SERVER", start + 5 + extra_delay, 20),
            ]
        }));
        let scenario = model.document.value();
        assert_eq!(scenario["network"]["links"]["a->b"]["latency"], "5ms");
        assert_eq!(scenario.get("calls"), None);
        (
            model.report.notes.into_iter().find(|note| note.contains("idle")),
            model.report.entries[0].quantiles[1].simulated,
        )
    };
    assert_eq!(idle_note_and_p95(0), (None, Some(0.035)));
    // The note names the longest candidate timeout below the pause, and the p95 includes one handshake.
    let (idle_note, p95) = idle_note_and_p95(10);
    assert!(idle_note.unwrap().contains("idle period of 7.45"));
    assert!((p95.unwrap() - 0.045).abs() < 0.001, "{p95:?}");
}

#[test]
fn raw_paths_and_peer_names_lose_their_user_data() {
    let mut spans =
        recording(6, |_| vec![(1, 0, "a", "SERVER", 0, 30), (2, 1, "a", "CLIENT", 0, 20)]);
    for (trace, letter) in spans.chunks_mut(2).zip('a'..) {
        trace[0]["name"] = json!(format!("GET /shelf/secret{letter}/books"));
        trace[1]["name"] = json!("GET /users/secret/avatar");
        trace[1]["tags"] = json!({ "peer.service": "https://ann:secret@images?key=secret" });
    }
    let model = import_spans(&spans);
    assert_eq!(model.report.entries[0].name, "a GET /shelf/{id}/books");
    assert!(!(model.document.text() + &json!(model.report).to_string()).contains("secret"));
}

#[test]
fn a_frequent_user_name_reaches_neither_the_scenario_nor_the_report() {
    for (name, tags) in [
        ("GET /shelf/annika/books", json!({})),
        ("GET /annika", json!({})),
        ("GET /annika", json!({ "http.route": "/" })),
        ("render inbox of Annika", json!({})),
        ("sync.annika_k", json!({})),
        ("get", json!({ "server.address": "images/annika" })),
        ("annika", json!({ "db.system": "mysql" })),
        ("get", json!({ "peer.service": "https://images/@annika/a" })),
    ] {
        let mut spans =
            recording(30, |_| vec![(1, 0, "a", "SERVER", 0, 30), (2, 1, "a", "CLIENT", 0, 20)]);
        for span in &mut spans {
            (span["name"], span["tags"]) = (json!(name), tags.clone());
        }
        let model = import_spans(&spans);
        let text = (model.document.text() + &json!(model.report).to_string()).to_lowercase();
        assert!(!text.contains("annika"), "{text}");
    }
}

#[test]
fn hidden_names_stay_distinct_and_route_templates_stay_readable() {
    let mut spans = recording(3, |trace| vec![(1, 0, "a", "SERVER", 0, 10 + trace)]);
    for (span, name) in spans.iter_mut().zip(["/lute", "/oboe", "/zither"]) {
        span["name"] = json!(name);
    }
    spans[2]["tags"] = json!({ "http.route": "/zither" });
    let report = import_spans(&spans).report;
    let types: Vec<_> = report.entries.iter().map(|entry| &entry.request_type).collect();
    assert_eq!(types, ["hidden", "hidden-2", "zither"]);
    let names: Vec<_> = report.entries.iter().map(|entry| &entry.name).collect();
    assert_eq!(names, ["a /hidden as hidden", "a /hidden as hidden-2", "a /zither"]);
    assert!(report.notes.concat().contains("redacted as `hidden`"));
}

#[test]
fn a_gradual_slowdown_does_not_shorten_the_idle_timeout() {
    // Idle times range from 0.1 to 6 s. Each 0.1 s of idling adds 20 µs, and a handshake after 4 s adds 10 ms.
    let mut spans =
        recording(240, |_| vec![(1, 0, "a", "CLIENT", 0, 0), (2, 1, "b", "SERVER", 0, 20)]);
    let mut now = 0;
    for (trace, tenths) in spans.chunks_mut(2).zip((1..=60).cycle()) {
        let duration = 30_000 + 20 * tenths + if tenths > 40 { 10_000 } else { 0 };
        now += tenths * 100_000;
        (trace[0]["timestamp"], trace[0]["duration"]) = (json!(now), json!(duration));
        now += duration;
    }
    let model = import_spans(&spans);
    assert!(model.report.notes.concat().contains("idle period of 3.81"));
}

#[test]
fn the_metadata_of_an_envelope_is_ignored_but_a_span_is_checked() {
    let mut spans = recording(2, |_| vec![(1, 0, "a", "SERVER", 0, 30)]);
    let import_envelope = |spans: &[Value]| {
        let file = json!({ "data": spans, "result": "ok", "traces": 2, "tags": ["prod"], "duration": "5m" });
        import(file.to_string().as_bytes())
    };
    assert_eq!(simulated_median(&import_envelope(&spans).unwrap()), 0.03);
    spans[1]["duration"] = json!("5m");
    assert!(import_envelope(&spans).unwrap_err().contains("expected a time as a number"));
}

#[test]
fn one_database_is_one_node_however_its_tags_are_written() {
    let mut spans =
        recording(3, |_| vec![(1, 0, "a", "SERVER", 0, 30), (2, 1, "a", "CLIENT", 0, 20)]);
    spans[1]["tags"] = json!({ "db.system": "mysql", "server.address": "db", "error": "False" });
    spans[3]["tags"] = json!({ "db.system": "mysql", "server.address": "db", "server.port": 3306, "peer.service": "" });
    spans[5]["tags"] = json!([
        { "key": "db.system", "value": { "stringValue": "mysql", "stringValueIndex": null } },
        { "key": "server.address", "value": { "stringValue": "db:3306" } },
    ]);
    let model = import_spans(&spans);
    let scenario = model.document.value();
    assert_eq!(model.report.leaf_calls["a -> mysql"], 3);
    assert_eq!(scenario["nodes"]["mysql"]["kind"], "database");
    assert_eq!(scenario.get("faults"), None);
}

#[test]
fn spans_without_a_service_are_reported() {
    let model = import_spans(&recording(2, |_| vec![(1, 0, "", "SERVER", 0, 30)]));
    assert!(model.report.notes.concat().contains("2 spans without a service name"));
}

#[test]
fn a_call_whose_server_span_is_lost_goes_to_the_same_service() {
    let mut spans = recording(5, |_| {
        vec![
            (1, 0, "a", "SERVER", 0, 30),
            (2, 1, "a", "CLIENT", 0, 20),
            (3, 2, "b", "SERVER", 0, 20),
        ]
    });
    for trace in spans.chunks_mut(3) {
        trace[1]["tags"] = json!({ "server.address": "backend", "server.port": 80 });
    }
    spans.pop();
    let model = import_spans(&spans);
    let nodes = model.document.value()["nodes"].as_object().unwrap();
    assert_eq!(nodes.keys().collect::<Vec<_>>(), ["a", "b", "users"]);
    assert_eq!(model.report.leaf_calls["a -> backend:80"], 1);
    assert_eq!(simulated_median(&model), 0.03);
}

#[test]
fn a_consumer_that_links_to_its_producer_subscribes_to_the_topic() {
    let mut traces =
        recording(1, |_| vec![(1, 0, "a", "SERVER", 0, 30), (2, 1, "a", "PRODUCER", 0, 1)]);
    traces[1]["tags"] =
        json!({ "messaging.system": "kafka", "messaging.destination.name": "orders" });
    let otlp = json!({ "resourceSpans": [{
        "resource": { "attributes": { "service.name": "b" } },
        "scopeSpans": [{ "spans": [{
            "traceId": "b", "spanId": "1", "kind": 5, "startTimeUnixNano": 0, "endTimeUnixNano": 9_000_000,
            "links": [{ "traceId": "1", "spanId": "2" }],
        }] }],
    }] });
    let jaeger = json!({ "spans": [{
        "traceID": "c", "spanID": "1", "startTime": 0, "duration": 9000, "process": { "serviceName": "c" },
        "tags": { "span.kind": "consumer" },
        "references": [{ "refType": "FOLLOWS_FROM", "traceID": "1", "spanID": "2" }],
    }] });
    let mut unlinked_trace = jaeger.clone();
    unlinked_trace["spans"][0]["traceID"] = json!("d");
    unlinked_trace["spans"][0]["references"][0]["traceID"] = json!("e");
    traces.extend([otlp, jaeger, unlinked_trace]);
    let model = import_spans(&traces);
    let topic = &model.document.value()["nodes"]["kafka"]["topics"]["orders"];
    assert_eq!(topic["to"], json!(["b", "c"]));
    assert_eq!(model.report.entries.len(), 1);
    assert_eq!(model.report.leaf_calls["a -> kafka"], 1);
    assert!(model.report.edges.is_empty());
}

#[test]
fn a_top_server_span_is_the_entry_point_behind_an_untraced_caller() {
    let mut spans = recording(4, |trace| {
        let parent = if trace == 3 { 8 } else { 1 };
        vec![(1, 9, "a", "SERVER", 0, 30), (2, parent, "b", "SERVER", 0, 20)]
    });
    let rootless_model = import_spans(&spans);
    assert_eq!(rootless_model.report.entries.len(), 1);
    assert_eq!(rootless_model.report.entries[0].traces, 3);
    assert_eq!(simulated_median(&rootless_model), 0.03);
    let notes = rootless_model.report.notes.concat();
    assert!(notes.contains("entry point in 3 traces") && notes.contains("Skipped 2 spans"));

    spans[0]["parentId"] = json!("0");
    let report = import_spans(&spans).report;
    assert_eq!((report.entries[0].traces, report.covered_traces), (3, 3));
    assert!(report.notes.concat().contains("Skipped 2 spans"));
}

#[test]
fn a_database_span_is_one_call_whatever_its_kind() {
    for (tag, kinds) in [
        ("db.type", vec![""]),
        ("db.system.name", vec!["INTERNAL"]),
        ("db.system", vec!["CLIENT", ""]),
        ("db.system", vec!["", "CLIENT"]),
    ] {
        let mut spans = recording(1, |_| {
            let mut rows = vec![(1, 0, "a", "SERVER", 0, 30)];
            for (kind, parent) in kinds.iter().zip(1..) {
                let duration = if *kind == "CLIENT" || kinds.len() == 1 { 20 } else { 15 };
                rows.push((parent + 1, parent, "a", *kind, 0, duration));
            }
            rows
        });
        for span in &mut spans[1..] {
            span["tags"] = json!({ tag: "mysql" });
        }
        let model = import_spans(&spans);
        assert_eq!(model.report.leaf_calls["a -> mysql"], 1, "{kinds:?}");
        assert_eq!(model.document.value()["nodes"]["mysql"]["kind"], "database");
        assert_eq!(first_handler_steps(&model, "a")[0]["work"], "10ms", "{kinds:?}");
    }
}
