//! The statement beside a fix on the page. It names nodes and calls as the diagram does, and no keys.

use netsplit_scenario::scenario::Document;

use super::Candidate;
use super::candidate::list;
use crate::distinct::distinct;
use crate::guidance::simulator::Sample;

/// A longer description gives way to the fix's name.
const MAX_CHANGE_WORDS: usize = 24;

/// A smaller relative increase of a call's attempts is no cost.
const MIN_EXTRA_LOAD: f64 = 0.001;

/// The words after which a node's key is that node, and not a common noun as in "a shared cache".
const PREPOSITIONS: [&str; 10] = ["of", "at", "to", "on", "from", "for", "by", "and", "when", "in"];

/// The change, its result and its main cost. `runs` are those before and after the change.
pub(super) fn statement(
    candidate: &Candidate,
    name: &str,
    result: &str,
    measured_cost: Option<&str>,
    runs: [&Sample; 2],
) -> String {
    let design = &runs[1].document;
    let parts = distinct(candidate.paths().filter_map(|path| path.split('.').nth(1)));
    let mut change = with_labels(&candidate.description(), design);
    if change.split(' ').count() > MAX_CHANGE_WORDS {
        let labels: Vec<_> = parts.iter().filter_map(|part| label(part, design)).collect();
        let places = list(&labels.iter().map(String::as_str).collect::<Vec<_>>());
        change = if places.is_empty() { name.to_owned() } else { format!("{name} at {places}") };
    }
    // The cost is a mean over seeds, whereas the numbers beside the statement are those of one seed.
    let cost = measured_cost
        .map(|cost| format!("{} on average.", with_labels(cost.trim_end_matches('.'), design)));
    let cost = cost.or_else(|| parts.iter().find_map(|call| extra_load(call, runs)));
    let cost = cost.as_deref().unwrap_or("No other main result gets clearly worse.");
    format!("{change}. Then {result}. {cost}")
}

fn label(part: &str, design: &Document) -> Option<String> {
    let of_node = |name| Some(design.value()["nodes"].get(name)?["label"].as_str().unwrap_or(name));
    Some(part.split("->").map(of_node).collect::<Option<Vec<_>>>()?.join(" \u{2192} "))
}

/// Replaces the keys of nodes and calls by their labels, and spells out the keys of settings.
fn with_labels(text: &str, design: &Document) -> String {
    let mut may_be_node = false;
    let mut words = Vec::new();
    for word in text.split(' ') {
        let bare = word.trim_end_matches([',', ':', '.']);
        let part = label(bare, design).filter(|_| may_be_node || bare.contains("->"));
        // A capital marks the verb of an imperative sentence.
        may_be_node = PREPOSITIONS.contains(&word)
            || word == "out"
            || word.starts_with(char::is_uppercase)
            || part.is_some() && word.ends_with(',');
        let setting =
            bare.strip_prefix('`').map(|key| key.trim_end_matches('`').replace(['.', '_'], " "));
        words.push(part.or(setting).unwrap_or_else(|| bare.to_owned()) + &word[bare.len()..]);
    }
    words.join(" ")
}

fn extra_load(call: &str, runs: [&Sample; 2]) -> Option<String> {
    let [before, after] = runs.map(|run| {
        Some(run.runs[0].routes.iter().find(|route| route.route == call)?.attempts as f64)
    });
    let extra = after? / before.filter(|count| *count > 0.0)? - 1.0;
    let callee = label(call.split_once("->")?.1, &runs[1].document)?;
    (extra >= MIN_EXTRA_LOAD)
        .then(|| format!("The cost is {:.1} % more calls to {callee}.", 100.0 * extra))
}
