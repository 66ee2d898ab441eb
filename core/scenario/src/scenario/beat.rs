//! The beats of a written text: its clauses, each with an instant and the parts that it names.

use netsplit_base::params::{self, Issues, Path, declare};
use netsplit_base::time::Span;
use serde_json::Value;

const BEATS_KEY: &str = "beats";

const MAX_BEATS: usize = 3;

declare! {
    /// A clause of a written text, and the marks of the figure that it names.
    pub struct WrittenBeat {
        /// The clause.
        text: String;
        /// The simulated time at which playback holds, so that the clause can be read.
        at: Span, in 0.0..=86400.0;
        /// The start of the time range that the clause describes. By default, it is the time of the previous beat.
        from: Option<Span> = None, in 0.0..=86400.0;
        /// The nodes, instances and connections that the clause names, such as `db`, `db/2` or `app->db`. The figure shows their
        /// marks within the time range, and the messages between them, at full strength. It dims all others.
        parts: Vec<String>;
    }
}

/// The beats of a step or an opening; empty if it has none, or if they are invalid.
pub(super) fn beats_of(keys: &Value) -> Vec<WrittenBeat> {
    keys.get(BEATS_KEY).and_then(|beats| params::read(beats).ok()).unwrap_or_default()
}

/// The whole text that the beats make up.
pub(super) fn joined(beats: &[WrittenBeat]) -> String {
    beats.iter().map(|beat| beat.text.as_str()).collect::<Vec<_>>().join(" ")
}

/// Validates the number and the order of the beats under `path`.
pub(super) fn check(beats: &[WrittenBeat], start: Option<Span>, path: &Path, issues: &mut Issues) {
    let path = path.child(BEATS_KEY);
    if beats.len() > MAX_BEATS {
        issues.add(&path, format!("expected at most {MAX_BEATS} beats, found {}", beats.len()));
    }
    let mut previous = start;
    for (index, WrittenBeat { at, from, parts, .. }) in beats.iter().enumerate() {
        let path = path.child(&index.to_string());
        if let Some(previous) = previous.replace(*at).filter(|previous| at <= previous) {
            issues.add(&path.child("at"), format!("expected a time after {previous}, found {at}"));
        }
        if let Some(from) = from.filter(|from| from > at) {
            let problem = format!("expected a time at or before `at` ({at}), found {from}");
            issues.add(&path.child("from"), problem);
        }
        if parts.is_empty() {
            issues.add(&path.child("parts"), "expected a node, instance or connection, found none");
        }
    }
}
