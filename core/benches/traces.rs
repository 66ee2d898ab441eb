//! Imports a million spans, beside `serde_json` parsing them into `Value`: `cargo bench --package netsplit-core --bench traces`.
//!
//! The import includes the fit and the simulation for its report. Its targets are 1.5 times the parser's time, and 500 MB.

use std::fs::{self, File};
use std::hint::black_box;
use std::io::{BufRead, BufReader, BufWriter, Write};

use divan::counter::ItemsCount;
use netsplit_interop::system_import::Importer;
use serde_json::{Value, json};

const FILE: &str = concat!(env!("CARGO_TARGET_TMPDIR"), "/million.otlp.jsonl");

/// Each trace passes through this many services, with a server span and a client span in each.
const SERVICES: u64 = 5;

const SPANS: u64 = 1_000_000;

/// Traces per line, as a collector batches them.
const BATCH: u64 = 50;

fn main() {
    write_file();
    import();
    let status = fs::read_to_string("/proc/self/status").unwrap_or_default();
    let peak = status.lines().find_map(|line| line.strip_prefix("VmHWM:"));
    println!("Peak memory of the import: {}", peak.map_or("unknown", str::trim));
    println!("\n```text");
    divan::main();
    println!("```");
    fs::remove_file(FILE).expect("it was written");
}

fn attribute(key: &str, value: &str) -> Value {
    json!({ "key": key, "value": { "stringValue": value } })
}

/// The span at a depth of a trace. The innermost calls a database.
fn span(trace: u64, depth: u64) -> Value {
    let noise = trace.wrapping_mul(0x9e37_79b9_7f4a_7c15);
    let step = 200_000 + (noise >> 44);
    let start = 1_700_000_000_000_000_000 + trace * 10_000_000;
    let id = |depth: u64| format!("{:016x}", (noise << 8) | (depth + 1));
    let route = format!("/api/route{}", trace % 8);
    let attributes = if depth == 2 * SERVICES - 1 {
        [("db.system", "postgresql"), ("db.name", "shop"), ("db.statement", "SELECT * FROM items")]
    } else {
        [("http.method", "GET"), ("http.route", &*route), ("http.scheme", "http")]
    };
    json!({
        "traceId": format!("{noise:016x}{:016x}", trace + 1),
        "spanId": id(depth),
        "parentSpanId": depth.checked_sub(1).map_or_default(id),
        "name": format!("GET {route}"),
        "kind": 2 + depth % 2,
        "startTimeUnixNano": (start + depth * step).to_string(),
        "endTimeUnixNano": (start + (4 * SERVICES - depth) * step).to_string(),
        "attributes": attributes.map(|(key, value)| attribute(key, value)),
        "status": {},
    })
}

fn write_file() {
    let mut file = BufWriter::new(File::create(FILE).expect("the target folder is writable"));
    for batch in 0..SPANS / (2 * SERVICES * BATCH) {
        for service in 0..SERVICES {
            let spans: Vec<_> = (batch * BATCH..(batch + 1) * BATCH)
                .flat_map(|trace| [0, 1].map(|side| span(trace, 2 * service + side)))
                .collect();
            let name = attribute("service.name", &format!("service{service}"));
            let resource =
                json!({ "resource": { "attributes": [name] }, "scopeSpans": [{ "spans": spans }] });
            writeln!(file, "{}", json!({ "resourceSpans": [resource] }))
                .expect("the disk has room");
        }
    }
    file.flush().expect("the disk has room");
}

fn open() -> File {
    File::open(FILE).expect("it was written")
}

#[divan::bench(sample_count = 3, counter = ItemsCount::new(SPANS))]
fn import() {
    let mut importer = Importer::default();
    importer.add(FILE, open()).expect("it is OTLP");
    let model = importer.finish().expect("its traces are complete");
    assert_eq!(model.report.spans, SPANS);
}

#[divan::bench(sample_count = 3, counter = ItemsCount::new(SPANS))]
fn parse_into_value() {
    for line in BufReader::new(open()).lines() {
        let line = line.expect("it is text");
        black_box(serde_json::from_str::<Value>(&line).expect("it is JSON"));
    }
}
