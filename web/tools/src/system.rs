//! `netsplit model` for the page. `static/tools-worker.js` calls it.

use std::io::{self, Cursor, Read};

use js_sys::{Function, Uint8Array};
use netsplit_base::params::Issues;
use netsplit_base::summary::Histogram;
use netsplit_base::unit::Unit;
use netsplit_interop::system_import::{EntryFit, Importer, Model, QuantileFit};
use netsplit_picture::{chart, svg};
use serde_json::{Value, json};
use wasm_bindgen::prelude::wasm_bindgen;
use wasm_bindgen::{JsCast, JsValue};

/// The height of a chart, in pixels.
const HEIGHT: f64 = 150.0;

/// Collects files, and builds a model of the system that they describe.
#[wasm_bindgen(skip_typescript)]
#[derive(Debug)]
pub struct SystemImport(Importer);

#[wasm_bindgen]
impl SystemImport {
    /// Creates an importer. `sampling` is the sampling probability to assume for traces that do not state their own.
    ///
    /// # Errors
    /// If it is not a probability.
    #[wasm_bindgen(constructor)]
    pub fn new(sampling: Option<f64>) -> Result<Self, String> {
        let mut importer = Importer::default();
        let result = sampling.map_or(Ok(()), |sampling| importer.set_sampling(sampling));
        result.map(|()| Self(importer)).map_err(|issues| issues.to_string())
    }

    /// Reads a file. Each call to `next_chunk` returns the next bytes, or an empty array at the end of the file.
    ///
    /// # Errors
    /// The problem with the file, after its name.
    pub fn add(&mut self, name: &str, next_chunk: &Function) -> Result<(), String> {
        let chunk = Cursor::default();
        let result = self.0.add_or_skip(name, ChunkReader { next_chunk, chunk });
        result.map_err(|issues| issues.to_string())
    }

    /// Builds the model, and returns a `Model` (see `static/system.js`) as JSON, with charts `width` pixels wide.
    ///
    /// # Errors
    /// Why no model can be built.
    pub fn finish(self, width: f64) -> Result<String, String> {
        let model = self.0.finish().map(|model| model_json(&model, width).to_string());
        model.map_err(|issues: Issues| issues.to_string())
    }
}

/// Streams a file, so that it is never in memory as a whole.
struct ChunkReader<'a> {
    next_chunk: &'a Function,
    chunk: Cursor<Vec<u8>>,
}

impl Read for ChunkReader<'_> {
    fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        if self.chunk.position() == self.chunk.get_ref().len() as u64 {
            let bytes = self.next_chunk.call0(&JsValue::NULL);
            let bytes =
                bytes.map_err(|_| io::Error::other("the browser could not read the file"))?;
            self.chunk = Cursor::new(bytes.unchecked_into::<Uint8Array>().to_vec());
        }
        self.chunk.read(buffer)
    }
}

fn model_json(model: &Model, width: f64) -> Value {
    let mut value = json!(model.report);
    let entries = model.report.entries.iter();
    value["entries"] = entries.map(|fit| entry_point_json(fit, width)).collect();
    value["coverage"] = model.report.coverage().into();
    value["scenario"] = model.document.text().into();
    value
}

fn entry_point_json(entry: &EntryFit, width: f64) -> Value {
    let observed = histogram(entry.curve.iter().map(|point| point.observed));
    let simulated = histogram(entry.curve.iter().filter_map(|point| point.simulated));
    let mut scene = chart::cdf(&simulated, Some(&observed), width, HEIGHT, &[]);
    scene.label = format!(
        "Observed and simulated cumulative latency distributions of {}; the table lists their quantiles",
        entry.name
    );
    json!({
        "name": entry.name,
        "traces": entry.traces,
        "rate": Unit::PerSecond.print(entry.rate),
        "matches": entry.quantiles.iter().all(QuantileFit::matches),
        "rows": entry.quantiles.each_ref().map(quantile_row),
        "chart": svg::to_text(&scene),
    })
}

/// Converts evenly spaced quantiles to a histogram with equally weighted bins. The two tails become zero-width bins.
fn histogram(quantiles: impl Iterator<Item = f64>) -> Histogram {
    let values: Vec<f64> = quantiles.collect();
    let bounds = values.first().into_iter().chain(&values).chain(values.last());
    let bounds: Vec<f64> = bounds.copied().collect();
    let counts = vec![1; bounds.len().saturating_sub(1)];
    Histogram { bounds, counts }
}

fn quantile_row(quantile: &QuantileFit) -> [String; 6] {
    quantile.row(if quantile.matches() { "yes" } else { "no" })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_model_has_a_chart_and_a_table_for_each_entry_point() {
        let zipkin = r#"[{"traceId": "a", "id": "1", "name": "get /", "kind": "SERVER", "timestamp": 1,
            "duration": 8000, "localEndpoint": {"serviceName": "shop"}}]"#;
        let mut importer = Importer::default();
        importer.add("one.json", zipkin.as_bytes()).unwrap();
        let model = model_json(&importer.finish().unwrap(), 400.0);
        let entry = &model["entries"][0];
        assert_eq!([&entry["rows"][0][0], &entry["rows"][0][5]], ["p50", "yes"]);
        assert_eq!(entry["chart"].as_str().unwrap().matches("p-trace").count(), 2);
    }
}
