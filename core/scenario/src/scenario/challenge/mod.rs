//! The `challenge` section: meet the SLOs by changing only the listed settings.
//!
//! The section is validated with the scenario but is kept only in the [`Document`], so it cannot affect a run's result.

pub(crate) mod validate;

use netsplit_base::params::{self, Field, declare, shorten};
use serde_json::Value;

use super::typed::input_text;
use super::{ControlState, Document, Widget, canonical_path};
pub(super) use validate::check_section;

pub(crate) const CHALLENGE_KEY: &str = "challenge";

declare! {
    /// The top-level key.
    struct ChallengeSection {
        /// Makes the scenario a challenge: a solution must meet every SLO on several seeds, and may change only the settings in
        /// `editable`. The budget is an SLO too, such as `cost <= $300`.
        challenge: Option<Challenge> = None, @fixed;
    }
}

declare! {
    /// The rules of a challenge.
    pub(crate) struct Challenge {
        /// The settings that a solution may change. Every other setting that affects a run is locked.
        editable: Vec<Editable>;
        /// A solution must meet every SLO on each seed from 1 to this number.
        seeds: u32 = 5, in 2.0..=100.0;
        /// Hints, which the page reveals one at a time. Put the most specific hint last.
        hints: Vec<String> = Vec::new();
        /// The explanation that the page shows once the challenge is solved.
        explanation: String = String::new();
        /// Opens the challenge in the workspace, where the diagram can be edited.
        workspace: bool = false;
    }
}

declare! {
    /// A setting that a solution may change.
    pub(crate) struct Editable {
        /// Path of a setting or a group of settings, such as `nodes.app.replicas` or `calls.*.retry`. `*` matches every node or call.
        path: String;
        /// The smallest value that a solution may use.
        min: Option<Value> = None;
        /// The largest value that a solution may use.
        max: Option<Value> = None;
        /// The only values that a solution may use, including the initial one; `null` allows leaving the setting out. A list of names,
        /// such as `zones`, may contain any of them. A whole node, a handler, a fallback, a price or a service time needs `values`.
        values: Vec<Value> = Vec::new();
    }
}

impl Challenge {
    /// Replaces the aliases in the paths.
    fn with_canonical_paths(mut self, scenario: &Value) -> Self {
        for rule in &mut self.editable {
            rule.path = canonical_path(scenario, &rule.path);
        }
        self
    }
}

/// Adds the `challenge` key to the scenario schema.
pub(super) fn add_to_schema(schema: &mut Value) {
    schema["properties"][CHALLENGE_KEY] =
        ChallengeSection::schema()["properties"][CHALLENGE_KEY].take();
}

/// Returns true if `path` matches `pattern`, where `*` matches any single key.
pub(crate) fn matches_path(pattern: &str, path: &str) -> bool {
    let mut keys = path.split('.');
    let matches_next = |segment| keys.next().is_some_and(|key| segment == "*" || segment == key);
    pattern.split('.').all(matches_next) && keys.next().is_none()
}

/// Returns true if an ancestor of `path` matches `pattern`.
pub(crate) fn matches_ancestor(pattern: &str, path: &str) -> bool {
    let mut dots = path.match_indices('.');
    dots.any(|(end, _)| matches_path(pattern, &path[..end]))
}

/// Restricts the form field for `path` to the values that the challenge's rules allow.
pub(crate) fn restrict_field(state: &mut ControlState, path: &str, rules: &[Editable]) {
    for rule in rules.iter().filter(|rule| matches_path(&rule.path, path)) {
        state.optional &=
            rule.max.is_none() && rule.values.is_empty() || rule.values.contains(&Value::Null);
        match &mut state.editor {
            Widget::Slider { kind, min, max, .. } => {
                let (low, high) = rule.numeric_range(*kind).unwrap_or((*min, *max));
                *min = min.max(low);
                *max = max.min(high).max(*min);
            }
            Widget::Choice { options } | Widget::Several { options } if !rule.values.is_empty() => {
                options
                    .retain(|option| rule.values.iter().any(|value| input_text(value) == *option));
            }
            _ => {}
        }
    }
}

impl Document {
    pub(crate) fn challenge(&self) -> Option<Challenge> {
        let challenge: Challenge = params::read(self.value().get(CHALLENGE_KEY)?).ok()?;
        Some(challenge.with_canonical_paths(self.value()))
    }

    /// The settings that a solution may change; none if the scenario is not a challenge.
    pub(crate) fn challenge_rules(&self) -> Vec<Editable> {
        self.challenge().map_or_else(Vec::new, |challenge| challenge.editable)
    }

    /// The number of seeds on which a solution is graded; `None` if the scenario is not a challenge.
    pub fn challenge_seeds(&self) -> Option<u32> {
        Some(self.challenge()?.seeds)
    }
}

impl Editable {
    pub(crate) fn range_text(&self) -> String {
        let format_bound = |end: &Option<Value>| end.as_ref().map(|end| shorten(&input_text(end)));
        match (format_bound(&self.min), format_bound(&self.max)) {
            (Some(min), Some(max)) => format!("{min} to {max}"),
            (Some(min), None) => format!("at least {min}"),
            (None, max) => format!("at most {}", max.unwrap_or_default()),
        }
    }
}
