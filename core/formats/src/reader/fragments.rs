//! The settings that an answer gives outside its scenario. A block that only adds keys is merged.
//!
//! Any other block is left out, unless it has a fault or an SLO: without those the run could pass, so the answer is refused.

use netsplit_base::params::shorten;
use netsplit_scenario::scenario::Document;
use serde_json::Value;

use super::foreign::identify;
use super::lines::{first_line, is_blank_or_comment, is_scenario_line, is_slo_item, starts_test};
use super::{Excerpt, blocks, is_valid_scenario, typography};
use crate::input::{parse_raw, update_source};

const NO_KEYS: &str = "is no map of top-level keys";

/// Merges `fragments` into the scenario, and leaves those in the list that are left out. `prose` is the text outside all blocks.
///
/// # Errors
/// If a fault or an SLO would be left out.
pub(super) fn merge(
    scenario: &Excerpt,
    fragments: &mut Vec<&Excerpt>,
    prose: &str,
) -> Result<Excerpt, String> {
    let mut merged = typography::repaired(scenario.clone());
    let place = format!("the scenario at {}", scenario.place());
    for fragment in std::mem::take(fragments) {
        if is_quotation(&fragment.text, &merged.text) {
            continue;
        }
        let is_test = has_test(&fragment.text);
        match with_keys_of(fragment, &merged) {
            Ok(sum) if is_test || belongs(fragment, &merged, &sum) => merged = sum,
            Err(cause) if is_test => return Err(refusal(&place, fragment, &cause)),
            _ => fragments.push(fragment),
        }
    }
    check_prose(&place, &merged.text, prose)?;
    Ok(merged)
}

/// Checks that the text around a link has no fault or SLO.
///
/// # Errors
/// If it has one.
pub(super) fn check_beside_link(fragments: &[Excerpt], text: &str) -> Result<(), String> {
    match fragments.iter().find(|fragment| has_test(&fragment.text)) {
        Some(fragment) => Err(refusal("the link", fragment, "cannot be merged into a link")),
        None => check_prose("the link", "", text),
    }
}

fn check_prose(place: &str, scenario: &str, prose: &str) -> Result<(), String> {
    let is_left_out =
        |line: &str| is_scenario_line(line) && starts_test(line) && !is_quotation(line, scenario);
    let stray = prose.lines().enumerate().find(|(_, line)| is_left_out(line));
    stray.map_or(Ok(()), |(lines_before, line)| {
        let fragment = Excerpt { text: line.to_owned(), lines_before };
        Err(refusal(place, &fragment, "has no code fence"))
    })
}

fn refusal(place: &str, fragment: &Excerpt, cause: &str) -> String {
    format!(
        "expected every fault and SLO in {place}, or in a code block that only adds keys to it; found a block at {} (\"{}\") that {cause}. Move its settings into the scenario",
        fragment.place(),
        shorten(first_line(&fragment.text).trim())
    )
}

/// True if a block has a fault or an SLO, and is not another product's configuration.
fn has_test(text: &str) -> bool {
    let first = first_line(text);
    (is_slo_item(first) || text.lines().any(starts_test))
        && (is_scenario_line(first) || identify(text).is_none())
}

/// True if a text only repeats consecutive lines of the scenario, as an explanation does.
fn is_quotation(text: &str, scenario: &str) -> bool {
    let [quoted, lines] = [text, scenario].map(|text| {
        text.lines().filter(|line| !is_blank_or_comment(line)).map(str::trim).collect::<Vec<_>>()
    });
    quoted.is_empty() || lines.windows(quoted.len()).any(|window| window == quoted)
}

/// True if a fragment's keys are those of a scenario. `sum` is `scenario` with these keys.
fn belongs(fragment: &Excerpt, scenario: &Excerpt, sum: &Excerpt) -> bool {
    is_valid_scenario(&sum.text)
        || !is_valid_scenario(&scenario.text) && is_scenario_line(first_line(&fragment.text))
}

/// The scenario with the keys of a fragment, or the reason why the fragment does more than add keys.
fn with_keys_of(fragment: &Excerpt, scenario: &Excerpt) -> Result<Excerpt, String> {
    if blocks::names_source(&scenario.text) {
        return Err("cannot be merged into a lab or a file".to_owned());
    }
    // The error of a broken scenario is the cause to report.
    let Ok(mut sum) = parse_raw(&scenario.text) else { return Ok(scenario.clone()) };
    let added = parse_raw(&fragment.text).ok().filter(Value::is_object).ok_or(NO_KEYS)?;
    add_keys(&mut sum, added).map_err(|keys| format!("changes `{}`", shorten(&keys.join("."))))?;
    let appended = appended(fragment, scenario)
        .filter(|both| parse_raw(&both.text).is_ok_and(|value| value == sum));
    let document =
        Document::from_value(sum).map_err(|issues| format!("does not fit it ({issues})"))?;
    let edited = || {
        let text = update_source(&scenario.text, &document)
            .map_err(|_| "cannot be merged without reformatting it".to_owned())?;
        Ok(Excerpt { text, lines_before: scenario.lines_before })
    };
    appended.map_or_else(edited, Ok).map(typography::repaired)
}

/// Both texts at their lines of the input, so that errors name those lines; `None` if the fragment comes first.
fn appended(fragment: &Excerpt, scenario: &Excerpt) -> Option<Excerpt> {
    let end = scenario.lines_before + scenario.text.matches('\n').count();
    let gap = "\n".repeat(fragment.lines_before.checked_sub(end)?);
    let text = [&*scenario.text, &gap, &fragment.text].concat();
    Some(Excerpt { text, lines_before: scenario.lines_before })
}

/// Adds the keys that `value` lacks, at any depth. Fails with the path of a value that differs.
fn add_keys(value: &mut Value, added: Value) -> Result<(), Vec<String>> {
    match (value, added) {
        (Value::Object(entries), Value::Object(added)) => {
            for (key, added) in added {
                match entries.get_mut(&key) {
                    Some(value) => {
                        add_keys(value, added).map_err(|keys| [vec![key], keys].concat())?;
                    }
                    None => drop(entries.insert(key, added)),
                }
            }
            Ok(())
        }
        (value, added) if *value == added => Ok(()),
        _ => Err(Vec::new()),
    }
}
