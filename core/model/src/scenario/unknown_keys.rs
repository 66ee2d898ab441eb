//! Improves "unknown key" errors with what a declared struct cannot know: the aliases and extension keys of its object.

use netsplit_base::params::{Issues, nearest, unknown_key};
use serde_json::Value;

use super::{aliases, extension};

pub(super) fn explain(scenario: &Value, issues: &mut Issues) {
    for issue in &mut issues.0 {
        if issue.problem.starts_with("found the unknown key")
            && let Some((_, fix)) = issue.problem.rsplit_once("; ")
            && let Some(problem) = explained(scenario, &issue.path, fix)
        {
            issue.problem = problem;
        }
    }
}

fn explained(scenario: &Value, path: &str, fix: &str) -> Option<String> {
    let (parent, key) = path.rsplit_once('.').unwrap_or(("", path));
    let parts: Vec<_> = parent.split_terminator('.').collect();
    // The error for an unknown step has the path of the step.
    super::document::get(scenario, path).filter(|_| key.parse::<usize>().is_err())?;
    let aliases = aliases::of_object(scenario, &parts);
    if let Some([_, canonical, _]) = aliases.iter().find(|[alias, ..]| *alias == key) {
        return Some(aliases::duplicate(key, canonical));
    }
    let extensions = extension::keys(scenario, parent);
    let listed = fix.strip_prefix("expected one of ");
    let mut known: Vec<_> = listed.into_iter().flat_map(|all| all.split(", ")).collect();
    known.extend(fix.split('`').nth(1));
    known.extend(extensions.iter().map(String::as_str));
    let mut spellings = known.clone();
    spellings.extend(aliases.iter().map(|[alias, ..]| *alias));
    if nearest(key, &spellings).is_some() {
        return Some(netsplit_base::params::unknown("key", key, spellings));
    }
    for own in &mut known {
        let alias = aliases.iter().find(|[_, canonical, _]| canonical == own);
        *own = alias.map_or(*own, |[.., preferred]| preferred);
    }
    listed.map(|_| unknown_key(key, &known))
}
