//! Improves "unknown key" errors with what a declared struct cannot know: the aliases and extension keys of its object.

use netsplit_base::params::{Issues, KeyHint, nearest, unknown_key};
use serde_json::Value;

use super::{aliases, extension};

pub(super) fn explain(scenario: &Value, issues: &mut Issues) {
    for issue in &mut issues.0 {
        if let Some(hint) = issue.key_hint()
            && let Some(problem) = explained(scenario, &issue.path, hint)
        {
            issue.problem = problem;
        }
    }
}

fn explained(scenario: &Value, path: &str, hint: KeyHint<'_>) -> Option<String> {
    let (parent, key) = path.rsplit_once('.').unwrap_or(("", path));
    let parts: Vec<_> = parent.split_terminator('.').collect();
    // The error for an unknown step has the path of the step.
    super::document::get(scenario, path).filter(|_| key.parse::<usize>().is_err())?;
    let aliases = aliases::of_object(scenario, &parts);
    if let Some([_, canonical, _]) = aliases.iter().find(|[alias, ..]| *alias == key) {
        return Some(aliases::duplicate(key, canonical));
    }
    let extensions = extension::keys(scenario, parent);
    let (mut known, is_complete) = match hint {
        KeyHint::Nearest(key) => (vec![key], false),
        KeyHint::All(keys) => (keys, true),
        _ => (Vec::new(), false),
    };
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
    is_complete.then(|| unknown_key(key, &known))
}
