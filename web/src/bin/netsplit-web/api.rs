//! The JavaScript API. `netsplit.js` exports it, and `netsplit.d.ts` declares its types.

use js_sys::{Array, Error, JSON, Map, Object, Reflect};
use netsplit_analysis::diagnosis::answer::default_caveats;
use netsplit_analysis::experiment::other_seeds::SeedCheck;
use netsplit_base::params::{Issue, Issues};
use netsplit_base::summary::{Line, Summary};
use netsplit_formats::block::Source;
use netsplit_formats::block::revision::block_revisions;
use netsplit_formats::reader::blocks::{block_link, parse_block};
use netsplit_formats::reader::is_plain_json;
use netsplit_labs::link::Link;
use netsplit_labs::presets;
use netsplit_scenario::scenario::built_in::{inherit_lab, is_lab};
use netsplit_scenario::scenario::{Document, with_units};
use netsplit_scenario::{editing, runner, scenario};
use netsplit_session::message_fault::opening::{block_address, retimed_link};
use netsplit_web::workers::protocol::{plain, set};
use wasm_bindgen::prelude::wasm_bindgen;
use wasm_bindgen::{JsCast, JsValue};

/// Names of the options of [`run`].
const OPTION_NAMES: [&str; 3] = ["seed", "set", "sample"];

/// Runs a scenario to completion. `scenario` is an object, JSON text, a lab name or a link. The options are `seed`, `set` (values by control name or
/// path) and `sample` (record one in every `sample` requests).
///
/// `labs` maps lab ids to scenario JSON, and `revisions` does the same for the file names of lab revisions.
///
/// # Errors
/// An `Error` with every issue, if the scenario or an option is invalid.
#[wasm_bindgen(skip_typescript)]
pub fn run(
    scenario: &JsValue,
    options: &JsValue,
    labs: &Map,
    revisions: &Map,
) -> Result<JsValue, JsValue> {
    let summary = run_scenario(scenario, options, Catalog { labs, revisions });
    let summary = summary.map_err(|issues| with_positions(scenario, issues));
    Ok(summary_to_js(&summary.map_err(|issues| scenario_error(&issues))?))
}

/// Turns the arguments of [`run`] into those of the tools' `diagnose`: a scenario as JSON, whether it is a lab, a seed and a sampling interval.
///
/// # Errors
/// As for [`run`].
#[wasm_bindgen(js_name = resolveRun, skip_typescript)]
pub fn resolve_run(
    scenario: &JsValue,
    options: &JsValue,
    labs: &Map,
    revisions: &Map,
) -> Result<Array, JsValue> {
    let resolved = apply_options(scenario, options, Catalog { labs, revisions })
        .and_then(|resolved| runner::plan(&resolved.0.document).map(|_| resolved));
    let (link, sample) =
        resolved.map_err(|issues| scenario_error(&with_positions(scenario, issues)))?;
    Ok(Array::of4(
        &link.document.text().into(),
        &is_lab(&link.document).into(),
        &link.seed.into(),
        &sample.into(),
    ))
}

/// True if `netsplit.js` must give a string for [`run`] to the reader first: it is no lab id, bare link or plain JSON.
#[wasm_bindgen(js_name = needsReader, skip_typescript)]
pub fn needs_reader(text: &str) -> bool {
    // Lab ids and links are one line, but may end with a line break. Only a link may have a space.
    let line = text.trim();
    let (first_word, rest) = line.split_once(char::is_whitespace).unwrap_or((line, ""));
    let is_prose = !rest.is_empty() && !Link::is_meant(first_word) && line.contains([':', '=']);
    (line.contains('\n') || line.starts_with(['{', '[', '<', '`']) || is_prose)
        && !is_plain_json(text)
}

/// The link of a Markdown block. `labs` and `revisions` are as for [`run`].
///
/// # Errors
/// An `Error` with every issue, if the block is invalid.
#[wasm_bindgen(js_name = blockAddress, skip_typescript)]
pub fn address_of_block(text: &str, labs: &Map, revisions: &Map) -> Result<String, JsValue> {
    let address = parse_block(text).and_then(|block| {
        let lookup = |map: &Map, key: &str| map.get(&key.into()).as_string();
        let lab = if let Source::Lab(id) = block.source() { lookup(labs, id) } else { None };
        let files = block_revisions(&block).into_iter().map(|revision| revision.file_name());
        let revisions: Vec<_> = files.filter_map(|file| lookup(revisions, &file)).collect();
        Ok(block_address(&block, &block_link(&block, lab.as_deref(), &revisions)?))
    });
    address.map_err(|issues| scenario_error(&issues))
}

/// Reads a link: its scenario, seed, lab, time and view. `labs` and `revisions` are as for [`run`].
///
/// # Errors
/// An `Error` with every issue, if any part of the link is invalid.
#[wasm_bindgen(skip_typescript)]
pub fn parse(link: &JsValue, labs: &Map, revisions: &Map) -> Result<JsValue, JsValue> {
    let link = match link.as_string() {
        Some(text) => resolve_link(&text, Catalog { labs, revisions }),
        None => Err(invalid_value("link", link, "a string such as \"?lab=start&seed=7\"")),
    };
    link_to_js(link.map_err(|issues| scenario_error(&issues))?)
}

/// The labs and lab revisions that `netsplit.js` loads at import.
#[derive(Clone, Copy)]
struct Catalog<'a> {
    labs: &'a Map,
    revisions: &'a Map,
}

impl Catalog<'_> {
    /// The scenario of a lab, or a message that lists the known labs.
    fn lab(self, id: &str) -> Result<Document, String> {
        let Some(text) = self.labs.get(&id.into()).as_string() else {
            let lab_ids = Array::from(&self.labs.keys());
            let lab_ids: Vec<_> = lab_ids.iter().filter_map(|id| id.as_string()).collect();
            return Err(presets::unknown(id, lab_ids.iter().map(String::as_str)));
        };
        Document::parse(&text).map_err(|issues| issues.to_string())
    }

    /// The scenario of a lab revision.
    fn revision(self, file: &str) -> Result<Document, Issues> {
        let text = self.revisions.get(&file.into()).as_string();
        let missing_error = || {
            Issue::whole(format!("the lab revision {file} is missing from the site's labs.json"))
        };
        Document::parse(&text.ok_or_else(missing_error)?)
    }
}

fn link_to_js(link: Link) -> Result<JsValue, JsValue> {
    let view = Object::new();
    for (name, value) in &link.view {
        set(&view, name, &value.into());
    }
    let link_object = Object::new();
    let notices: Array = link.notices().iter().map(JsValue::from).collect();
    if notices.length() > 0 {
        set(&link_object, "notices", &notices);
    }
    set(&link_object, "lab", &link.lab.map_or(JsValue::NULL, JsValue::from));
    let scenario = with_units(&link.document).to_string();
    set(&link_object, "scenario", &JSON::parse(&scenario)?);
    set(&link_object, "seed", &link.seed.into());
    set(&link_object, "at", &link.at.map_or(JsValue::NULL, JsValue::from));
    set(&link_object, "view", &view);
    Ok(link_object.into())
}

/// The link of a scenario with the options applied, and the sampling interval.
fn apply_options(
    scenario: &JsValue,
    options: &JsValue,
    catalog: Catalog<'_>,
) -> Result<(Link, Option<u32>), Issues> {
    let mut link = resolve_scenario(scenario, catalog)?;
    let mut sample_interval = None;
    if let Some(options) = parse_options(options)? {
        if let Some(seed) = get_option(&options, "seed") {
            link.seed = parse_seed(&seed)?;
        }
        if let Some(interval) = get_option(&options, "sample") {
            sample_interval = Some(parse_sample_interval(&interval)?);
        }
        editing::change(&mut link.document, &parse_settings(&options)?)?;
        inherit_lab(&link.original, &mut link.document);
    }
    Ok((link, sample_interval))
}

/// Runs a scenario and returns its summary. Notices about the link come before those about the run.
fn run_scenario(
    scenario: &JsValue,
    options: &JsValue,
    catalog: Catalog<'_>,
) -> Result<Summary, Issues> {
    let (link, sample_interval) = apply_options(scenario, options, catalog)?;
    let mut run = runner::run_sampled(&link.document, link.seed, sample_interval)?;
    let defaults = default_caveats(&run, link.seed);
    SeedCheck::settle(&mut run, link.seed, &|| false);
    let mut summary = run.summary;
    summary.edit_caveats(|caveats| caveats.extend(defaults));
    summary.digest = Some(run.recording.digest().to_string());
    summary.notices.splice(0..0, link.notices());
    Ok(summary)
}

/// Adds line and column numbers to `issues` if the scenario text alone causes them, rather than the options.
fn with_positions(scenario: &JsValue, issues: Issues) -> Issues {
    let Some(text) = scenario.as_string().filter(|text| is_json(text)) else {
        return issues;
    };
    match Document::parse(&text).and_then(|document| runner::plan(&document)) {
        Err(text_issues) if text_issues == issues => scenario::located(&text, issues),
        _ => issues,
    }
}

/// Resolves a scenario object, JSON text, link or lab id.
fn resolve_scenario(scenario: &JsValue, catalog: Catalog<'_>) -> Result<Link, Issues> {
    let Some(text) = scenario.as_string() else {
        return Document::parse(&stringify_scenario(scenario)?).map(Link::to);
    };
    if is_json(&text) {
        Document::parse(&text).map(Link::to)
    } else if Link::is_meant(&text) {
        resolve_link(&text, catalog)
    } else {
        let document = catalog.lab(&text).map_err(Issue::whole)?;
        let query = format!("lab={text}");
        Ok(Link::open_with(&query, "", |_| Ok(document), &[]))
    }
}

/// Whether `text` starts with a JSON object or a comment. A link may also start with `//`, but has only one line.
fn is_json(text: &str) -> bool {
    let text = text.trim_start_matches('\u{feff}').trim();
    text.starts_with('{') || text.starts_with("/*") || text.starts_with("//") && text.contains('\n')
}

/// Resolves a link, loading its lab and any lab revisions it needs from the catalog.
fn resolve_link(text: &str, catalog: Catalog<'_>) -> Result<Link, Issues> {
    let (query, fragment) = Link::parts(text);
    let mut revisions = Vec::new();
    for revision in Link::revisions_of(query, fragment) {
        revisions.push((revision.engine, catalog.revision(&revision.file_name())?));
    }
    Link::follow_with(text, |id| catalog.lab(id), &revisions).map(|link| retimed_link(link, query))
}

fn stringify_scenario(scenario: &JsValue) -> Result<String, Issues> {
    let expected = "a scenario object or JSON string, a lab id, or a link";
    let text = JSON::stringify(scenario).ok().and_then(|text| text.as_string());
    text.ok_or_else(|| invalid_value("scenario", scenario, expected))
}

fn parse_options(options: &JsValue) -> Result<Option<Object>, Issues> {
    if options.is_undefined() {
        return Ok(None);
    }
    let expected = "an object with seed, set or sample";
    let object =
        plain_object(options).ok_or_else(|| invalid_value("options", options, expected))?;
    for name in Object::keys(&object).iter().filter_map(|name| name.as_string()) {
        if !OPTION_NAMES.contains(&name.as_str()) {
            return Err(invalid_value("options", &name.into(), "the key seed, set or sample"));
        }
    }
    Ok(Some(object))
}

fn plain_object(value: &JsValue) -> Option<Object> {
    let is_plain_object = value.is_object() && !Array::is_array(value);
    is_plain_object.then(|| value.unchecked_ref::<Object>().clone())
}

fn get_option(options: &Object, name: &str) -> Option<JsValue> {
    let value = Reflect::get(options, &name.into()).ok()?;
    (!value.is_undefined()).then_some(value)
}

fn as_u32(value: &JsValue) -> Option<u32> {
    let number = value.as_f64()?;
    (number == f64::from(number as u32)).then_some(number as u32)
}

fn parse_seed(value: &JsValue) -> Result<u32, Issues> {
    as_u32(value).ok_or_else(|| invalid_value("options.seed", value, "an unsigned 32-bit integer"))
}

fn parse_sample_interval(value: &JsValue) -> Result<u32, Issues> {
    let expected = "an unsigned 32-bit integer of at least 1";
    let sample = as_u32(value).filter(|interval| *interval > 0);
    sample.ok_or_else(|| invalid_value("options.sample", value, expected))
}

/// The entries of `options.set`, with each value converted to text.
fn parse_settings(options: &Object) -> Result<Vec<(String, String)>, Issues> {
    let Some(assignments) = get_option(options, "set") else {
        return Ok(Vec::new());
    };
    let expected = "an object that maps control names or paths to values";
    let assignments = plain_object(&assignments)
        .ok_or_else(|| invalid_value("options.set", &assignments, expected))?;
    let parse_entry = |name: JsValue| {
        let value = Reflect::get(&assignments, &name).unwrap_or_default();
        let name = name.as_string().unwrap_or_default();
        let text = value
            .as_string()
            .or_else(|| value.as_f64().map(|number| number.to_string()))
            .or_else(|| value.as_bool().map(|flag| flag.to_string()));
        let expected = "a string, a number or a boolean";
        let text =
            text.ok_or_else(|| invalid_value(&format!("options.set.{name}"), &value, expected))?;
        Ok((name, text))
    };
    Object::keys(&assignments).iter().map(parse_entry).collect()
}

fn invalid_value(path: &str, found: &JsValue, allowed: &str) -> Issues {
    let found = found.as_string().map_or_else(
        || found.js_typeof().as_string().unwrap_or_default(),
        |text| format!("\"{text}\""),
    );
    let problem = format!("expected {allowed}, found {found}");
    Issue::new(path, problem).into()
}

/// Converts a summary to an object. Chart values become arrays, with `null` for missing measurements.
fn summary_to_js(summary: &Summary) -> JsValue {
    let object = plain(summary);
    let charts = array_property(&object, "charts");
    for (chart, js_chart) in summary.charts.iter().zip(charts.iter()) {
        for (line, js_line) in chart.lines.iter().zip(array_property(&js_chart, "lines").iter()) {
            set(js_line.unchecked_ref(), "values", &line_values_to_js(line));
        }
    }
    object
}

fn array_property(object: &JsValue, name: &str) -> Array {
    let list = Reflect::get(object, &name.into()).unwrap_or_default();
    list.dyn_into().unwrap_or_default()
}

fn line_values_to_js(line: &Line) -> Array {
    let number_or_null =
        |value: &f64| (!value.is_nan()).then_some(*value).map_or(JsValue::NULL, JsValue::from);
    line.values.iter().map(number_or_null).collect()
}

/// Builds a `ScenarioError` that lists the issues in its message and in its `issues` property.
pub(crate) fn scenario_error(issues: &Issues) -> JsValue {
    let error = Error::new(&issues.to_string());
    error.set_name("ScenarioError");
    set(&error, "issues", &plain(&issues.0));
    error.into()
}
