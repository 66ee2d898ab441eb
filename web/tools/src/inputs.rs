//! Imports YAML scenarios, product configuration and measured latencies. `static/import-form.js` shows the results.
//!
//! Options are a JSON object with the flags of the CLI as keys. An empty option counts as absent.

use std::io::BufReader;

use netsplit_base::params::{Field, Issues, Path};
use netsplit_formats::input::{self, Decoder, InputError};
use netsplit_formats::reader;
use netsplit_formats::reader::Content;
use netsplit_formats::reader::foreign::Foreign;
use netsplit_interop::config_import::{self, ImportOptions};
use netsplit_interop::latency_import;
use netsplit_interop::latency_import::LatencyOptions;
use netsplit_scenario::scenario::Call;
use serde_json::{Value, json};
use wasm_bindgen::prelude::wasm_bindgen;

/// Converts a scenario file in any supported encoding and format to the JSON that the page's main binary reads.
///
/// # Errors
/// A sentence with the line and column, if the file is not text or not valid YAML.
#[wasm_bindgen(js_name = convertScenario, skip_typescript)]
pub fn convert_scenario(bytes: &[u8]) -> Result<String, String> {
    let json = input::decode(bytes).and_then(|text| input::scenario_json(&text));
    json.map_err(|refusal| refusal.problem)
}

/// Reads a paste or a file. Returns a `Reading` (see `web/workspace/source.js`) as JSON.
#[wasm_bindgen(js_name = readInput, skip_typescript)]
pub fn read_input(bytes: &[u8]) -> String {
    let mut result = json!({ "leftOut": [] });
    match reader::read_input(bytes) {
        Ok(reading) => {
            result["leftOut"] = reading.left_out.into();
            match reading.content {
                Content::Link(link) => result["link"] = link.into(),
                Content::Block(code) => result["block"] = code.in_place().into(),
                Content::Scenario(code) => {
                    match input::scenario_json(&code.in_place()) {
                        Ok(json) => result["json"] = json.into(),
                        Err(error) => result["problem"] = error.problem.into(),
                    }
                    result["text"] = code.text.into();
                }
            }
        }
        Err(error) => {
            if let Some(Foreign::Diagram(language)) = error.found {
                result["diagram"] = language.into();
            }
            result["problem"] = error.problem.into();
        }
    }
    result.to_string()
}

/// The text of a file in any encoding.
///
/// # Errors
/// If the file is not text.
#[wasm_bindgen(js_name = decodeFile, skip_typescript)]
pub fn decode_file(bytes: &[u8]) -> Result<String, String> {
    input::decode(bytes).map_err(|refusal| refusal.problem)
}

/// Merges product configuration into a call, whose `policies` are JSON. Returns a `Reading` (see `static/import-form.js`) as JSON.
#[wasm_bindgen(js_name = readConfiguration, skip_typescript)]
pub fn read_configuration(call: &str, policies: &str, bytes: &[u8], options: &str) -> String {
    let policies = serde_json::from_str(policies).unwrap_or_default();
    let existing = Call::read(&policies, &Path::root(), &mut Issues::default()).unwrap_or_default();
    result_json(import_configuration(call, &existing, bytes, &Options::parse(options)))
}

/// Converts measured latencies to a distribution for the setting at `path`. Returns a `Reading` (see `static/import-form.js`) as JSON.
#[wasm_bindgen(js_name = readLatencies, skip_typescript)]
pub fn read_latencies(path: &str, bytes: &[u8], options: &str) -> String {
    result_json(import_latencies(path, bytes, &Options::parse(options)))
}

struct Options(Value);

impl Options {
    fn parse(json: &str) -> Self {
        Self(serde_json::from_str(json).unwrap_or_default())
    }

    fn get(&self, name: &str) -> Option<String> {
        let text = self.0[name].as_str().filter(|text| !text.is_empty());
        text.map(str::to_owned)
    }
}

fn import_configuration(
    call: &str,
    existing: &Call,
    bytes: &[u8],
    user_options: &Options,
) -> Result<Value, InputError> {
    let text = input::decode(bytes)?;
    let format = match user_options.get("as") {
        Some(product) => product.parse()?,
        None => config_import::detect(&text)?,
    };
    let mut options = ImportOptions::default();
    options.format = Some(format);
    options.route = user_options.get("route");
    options.method = user_options.get("method");
    options.profile = user_options.get("profile");
    let import = config_import::import_with(&text, &options)?;
    let merge = import.merge(format, call, existing)?;
    let notes = [import.notes, merge.notes].concat();
    Ok(json!({
        "summary": format!("Read {} configuration.", format.name()),
        "settings": merge.settings,
        "notes": notes,
    }))
}

fn import_latencies(path: &str, bytes: &[u8], user_options: &Options) -> Result<Value, InputError> {
    let mut options = LatencyOptions::default();
    options.column = user_options.get("column");
    options.series = user_options.get("series");
    let unit = user_options.get("unit").map(|unit| format!("1{unit}").parse());
    options.unit = unit.transpose()?;
    let import = latency_import::read(BufReader::new(Decoder::new(bytes)), &options)?;
    Ok(json!({
        "summary": import.summary,
        "settings": [[path, import.measured.distribution().to_string()]],
        "notes": import.measured.notes,
    }))
}

fn result_json(result: Result<Value, InputError>) -> String {
    let error_json = |refusal: InputError| {
        let choice = refusal.choice;
        let choice =
            choice.map(|choice| json!({ "option": choice.option, "values": choice.values }));
        json!({ "problem": refusal.problem, "choice": choice })
    };
    result.unwrap_or_else(error_json).to_string()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn parse_json(reading: &str) -> Value {
        serde_json::from_str(reading).unwrap()
    }

    #[test]
    fn a_missing_colon_is_reported_at_its_own_line() {
        for text in ["v: 1\ntitle", "v: 1\ntitle # x\n\nnodes: {}\n"] {
            let error = convert_scenario(text.as_bytes()).unwrap_err();
            assert!(error.contains("colon") && error.contains("line 2, column 6"), "{error}");
        }
    }

    #[test]
    fn the_product_is_detected_and_an_ambiguous_method_is_a_choice() {
        let config = br#"{"methodConfig": [
            {"name": [{"service": "shop.Cart", "method": "Get"}], "timeout": "2s"},
            {"name": [{"service": "shop.Cart", "method": "Put"}], "timeout": "7s"}]}"#;
        let error = parse_json(&read_configuration("lb->app", "{}", config, r#"{"as": ""}"#));
        assert_eq!(error["choice"]["option"], "method", "{error}");
        let options = json!({ "method": error["choice"]["values"][1] }).to_string();
        let result = parse_json(&read_configuration("lb->app", "{}", config, &options));
        assert_eq!(result["summary"], "Read gRPC configuration.");
        assert!(result["settings"].to_string().contains("\"7s\""), "{result}");
    }

    #[test]
    fn the_import_is_merged_into_the_existing_policies() {
        let config = br#"{"methodConfig": [{"name": [{}], "timeout": "30s"}]}"#;
        let policies = r#"{"timeout": "200ms", "retry": {"attempts": 3}}"#;
        let result = parse_json(&read_configuration("a->b", policies, config, "{}"));
        let mut settings = result["settings"].as_array().unwrap().clone();
        // Ignore the `reconnect` settings, which every gRPC import adds.
        settings.retain(|setting| !setting[0].to_string().contains(".reconnect."));
        assert_eq!(settings, [json!(["calls.a->b.deadline", "30s"])]);
        assert!(result["notes"].to_string().contains("keep their current values"), "{result}");
    }

    #[test]
    fn the_chosen_column_and_unit_scale_the_distribution() {
        let table = b"read,write\r\n1,30\r\n2,40\r\n3,50\r\n";
        let options = r#"{"column": "write", "unit": "s"}"#;
        let result = parse_json(&read_latencies("nodes.db.read", table, options));
        assert_eq!(result["settings"][0][0], "nodes.db.read");
        let distribution = result["settings"][0][1].as_str().unwrap();
        assert!(distribution.contains("50s"), "{distribution}");
    }
}
