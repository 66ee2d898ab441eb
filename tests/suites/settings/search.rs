//! Searches the schema for settings that are silently ignored.
//!
//! For each key, the search finds labs and behaviour cases whose results depend on the key's value. It then removes the key's sibling settings one at
//! a time. If a removal makes the key irrelevant in all those scenarios, the run must have a "no effect" notice, or `reviewed.txt` must name a run in
//! which the key still matters. A key that changes the results must never get that notice.
//!
//! The full search takes minutes and needs `NETSPLIT_FULL`. By default, it covers only cache keys, or the keys that contain a word in `NETSPLIT_KEYS`.

use std::collections::BTreeMap;
use std::fs;

use netsplit_base::params::{Field, Kind, Param};
use netsplit_labs::presets;
use netsplit_scenario::scenario::Document;
use netsplit_scenario::{editing, runner};
use netsplit_tests::labs;
use rayon::prelude::*;
use serde_json::{Value, json};

/// For each key, the maximum number of scenarios to try, and to keep as witnesses that the key affects the results.
const MAX_CANDIDATES: usize = 8;
const MAX_WITNESSES: usize = 2;

/// Scenarios with more expected events than this are skipped.
const MAX_EVENTS: f64 = 150_000.0;

/// The top-level sections that affect a run. Within them, the search skips `IGNORED_KEYS`.
const SIMULATED_SECTIONS: [&str; 7] =
    ["nodes", "calls", "network", "requests", "workload", "global", "faults"];
const IGNORED_KEYS: [&str; 5] = ["label", "place", "external", "name", "enabled"];

/// One occurrence of a key in a scenario.
struct KeySite<'a> {
    document: &'a Document,
    path: String,
    param: Param,
    value: Value,
}

/// Returns the labs, their suggested experiments and the behaviour cases, with controls removed, sorted by expected event count.
fn candidate_scenarios() -> Vec<Document> {
    let mut documents = Vec::new();
    for lab in presets::all().iter().map(presets::Preset::document) {
        let experiments = lab.scenario().expect("a lab").story.tries.0.clone();
        documents
            .extend(experiments.iter().filter_map(|step| editing::changed(&lab, &step.set).ok()));
        documents.push(lab);
    }
    let folder =
        fs::read_dir(concat!(env!("CARGO_MANIFEST_DIR"), "/behaviour")).expect("the folder exists");
    for file in folder {
        let text = fs::read_to_string(file.expect("a file").path()).expect("text");
        for mut case in serde_json::from_str::<Vec<Value>>(&text).expect("a list of cases") {
            case["scenario"]["v"] = json!(1);
            documents.extend(Document::from_value(case["scenario"].take()));
        }
    }
    let keyed_by_cost = documents.into_iter().filter_map(|mut document| {
        for key in ["controls", "claims", "story"] {
            document.set(key, Value::Null).ok()?;
        }
        let events = runner::plan(&document).ok()?.expected.events;
        (events <= MAX_EVENTS).then(|| ((events as u64, document.text()), document))
    });
    keyed_by_cost.collect::<BTreeMap<_, _>>().into_values().collect()
}

/// Generalises a path by replacing names with the node kind, fault kind or store mode.
fn generalise_path(with_defaults: &Document, path: &str) -> String {
    let parts: Vec<_> = path.split('.').collect();
    let variant_at_depth = |depth: usize| {
        let owner = with_defaults.get(&parts[..=depth].join("."));
        ["kind", "fault", "mode", "by", "loop"].iter().find_map(|tag| owner?.get(tag)?.as_str())
    };
    let generalise_segment = |(depth, part): (usize, &&str)| {
        let is_name = depth == 1 && !["network", "global"].contains(&parts[0])
            || depth > 0
                && ["handlers", "topics", "links", "transactions"].contains(&parts[depth - 1])
            || part.parse::<u32>().is_ok();
        variant_at_depth(depth).or((!is_name).then_some(*part)).map(str::to_owned)
    };
    let step_index = parts
        .iter()
        .rposition(|part| part.parse::<u32>().is_ok())
        .filter(|_| parts.contains(&"handlers"));
    match step_index {
        Some(index) => format!("step.{}", parts[index + 1..].join(".")),
        None => {
            parts.iter().enumerate().filter_map(generalise_segment).collect::<Vec<_>>().join(".")
        }
    }
}

/// Returns the occurrences of each key. Scenarios that override the default come first, because they were probably written to test the key.
fn sites_by_key(scenarios: &[Document]) -> BTreeMap<String, Vec<KeySite<'_>>> {
    let mut by_key = BTreeMap::<_, Vec<KeySite<'_>>>::new();
    for document in scenarios {
        let scenario = document.scenario().expect("it was planned");
        let mut params = Vec::new();
        scenario.list("", &mut params);
        let with_defaults = labs::document(scenario.write());
        for (path, param) in params {
            let is_simulated = SIMULATED_SECTIONS.iter().any(|section| path.starts_with(section))
                && !path.split('.').any(|key| IGNORED_KEYS.contains(&key));
            let value = with_defaults.get(&path).cloned().unwrap_or_default();
            if is_simulated && !param.tag && !distant_values(&param, &value).is_empty() {
                by_key.entry(generalise_path(&with_defaults, &path)).or_default().push(KeySite {
                    document,
                    path,
                    param,
                    value,
                });
            }
        }
    }
    for sites in by_key.values_mut() {
        sites.sort_by_cached_key(|site| site.value == site.param.default);
        sites.dedup_by(|left, right| {
            left.document.get("title") == right.document.get("title")
                && left.document.get("nodes") == right.document.get("nodes")
        });
        sites.truncate(MAX_CANDIDATES);
    }
    by_key
}

/// Returns values that differ widely from `current`. Returns none for names, or for groups with required keys.
fn distant_values(param: &Param, current: &Value) -> Vec<Value> {
    let mut values = match param.kind {
        Kind::Flag => vec![json!(true), json!(false)],
        Kind::Choice(words) => words.iter().rev().take(3).map(|word| json!(word)).collect(),
        Kind::Several(words) => vec![json!(words[..1]), json!(words)],
        Kind::Distribution => vec![json!("70ms")],
        Kind::Group if param.optional && !param.bare.is_null() => {
            vec![if current.is_null() { param.bare.clone() } else { Value::Null }]
        }
        Kind::Text | Kind::Names | Kind::Group | Kind::Any => Vec::new(),
        kind => {
            let size = kind.magnitude(current).filter(|size| *size > 0.0).unwrap_or(0.5);
            [size / 20.0, size * 4.0]
                .map(|number| kind.value(number.clamp(param.min, param.max)))
                .into()
        }
    };
    values.retain(|value| value != current);
    values
}

/// The results of a run, and whether a notice says that the setting at `path`, or its group, has no effect.
fn results_and_notice(document: &Document, path: &str) -> Option<(Vec<(String, String)>, bool)> {
    let plan =
        runner::plan(document).ok().filter(|plan| plan.expected.events <= 4.0 * MAX_EVENTS)?;
    let mut notices = plan.notices.iter();
    let is_reported = notices.any(|notice| {
        format!("{path}.").starts_with(&format!("{}.", notice.path))
            && notice.problem.contains("no effect")
    });
    Some((labs::figures(&runner::summarise(document, 1).ok()?), is_reported))
}

/// Returns whether changing the key affects the results, and whether it gets a "no effect" notice. Returns `None` if no other value is valid.
fn measure_key_effect(document: &Document, site: &KeySite<'_>) -> Option<(bool, bool)> {
    let (before, mut is_reported) = results_and_notice(document, &site.path)?;
    let mut is_valid = false;
    for value in distant_values(&site.param, &site.value) {
        let mut changed = document.clone();
        let after = changed
            .set(&site.path, value)
            .ok()
            .and_then(|()| results_and_notice(&changed, &site.path));
        match after {
            Some((after, has_notice)) if after != before => {
                return Some((true, has_notice && is_reported));
            }
            Some((_, has_notice)) => (is_valid, is_reported) = (true, is_reported || has_notice),
            None => {}
        }
    }
    is_valid.then_some((false, is_reported))
}

/// Returns the missing or wrong notices for one key, or `None` if the key affects no run.
fn find_notice_problems(key: &str, sites: &[KeySite<'_>]) -> Option<Vec<String>> {
    let mut findings = Vec::new();
    let mut is_silent = BTreeMap::new();
    let effects =
        sites.iter().filter_map(|site| Some((site, measure_key_effect(site.document, site)?)));
    let witnesses: Vec<_> =
        effects.filter(|(_, (matters, _))| *matters).take(MAX_WITNESSES).collect();
    for (site, (_, is_reported)) in &witnesses {
        findings.extend(is_reported.then(|| format!("{key} despite its notice")));
        let (owner, field) = site.path.rsplit_once('.')?;
        for sibling in site
            .document
            .get(owner)
            .and_then(Value::as_object)
            .into_iter()
            .flat_map(|object| object.keys())
        {
            let mut without_sibling = site.document.clone();
            without_sibling.set(&format!("{owner}.{sibling}"), Value::Null).ok()?;
            let needs_check = sibling != field
                && !IGNORED_KEYS.contains(&sibling.as_str())
                && is_silent.get(sibling) != Some(&false)
                && without_sibling.scenario() != site.document.scenario();
            if let Some((matters, is_reported)) =
                needs_check.then(|| measure_key_effect(&without_sibling, site)).flatten()
            {
                findings.extend(
                    (matters && is_reported)
                        .then(|| format!("{key} despite its notice without {sibling}")),
                );
                is_silent.insert(sibling, !matters && !is_reported);
            }
        }
    }
    is_silent.retain(|_, is_silent| *is_silent);
    findings.extend(is_silent.keys().map(|other| format!("{key} without {other}")));
    (!witnesses.is_empty()).then_some(findings)
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn a_key_without_effect_has_a_notice() {
    let is_full = std::env::var_os("NETSPLIT_FULL").is_some();
    let scenarios = candidate_scenarios();
    let mut key_sites = sites_by_key(&scenarios);
    let key_filter = std::env::var("NETSPLIT_KEYS").unwrap_or_else(|_| "nodes.cache.".to_owned());
    key_sites.retain(|key, _| is_full || key_filter.split(' ').any(|word| key.contains(word)));
    let results: Vec<_> =
        key_sites.par_iter().map(|(key, sites)| (key, find_notice_problems(key, sites))).collect();
    let ineffective_keys: Vec<_> =
        results.iter().filter(|(_, findings)| findings.is_none()).map(|(key, _)| key).collect();
    println!(
        "{} of {} keys change a run. The others: {ineffective_keys:?}",
        key_sites.len() - ineffective_keys.len(),
        key_sites.len()
    );
    assert!(ineffective_keys.len() * 2 < key_sites.len(), "{ineffective_keys:?}");
    let is_reviewed = |finding: &String| {
        let (key, other) = finding.split_once(" without ").unwrap_or((finding, ""));
        let lines = include_str!("reviewed.txt").lines();
        let mut rows = lines.filter_map(|line| line.split_once(": ")?.0.split_once(" without "));
        rows.any(|(reviewed_key, others)| {
            reviewed_key == key && others.split(' ').any(|neighbour| neighbour == other)
        })
    };
    let findings = results.into_iter().filter_map(|(_, findings)| findings).flatten();
    let findings: Vec<_> = findings.filter(|finding| !is_reviewed(finding)).collect();
    assert!(
        findings.is_empty(),
        "declare a need, or add a line to reviewed.txt:\n{}",
        findings.join("\n")
    );
}
