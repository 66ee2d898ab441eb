//! The question, the statement and the sliders that a lab opens with. They are kept only in the [`Document`], because they do not affect a run.

use netsplit_base::params::{Field, Issues, Object, Path, declare, shorten};
use netsplit_base::time::Span;
use serde_json::Value;

use super::Document;
use super::beat::{self, WrittenBeat};

const QUESTION_KEY: &str = "question";

pub(super) const OPENING_KEY: &str = "opening";

/// The key that lists the sliders of the simple view.
pub const SLIDERS: &str = "default_sliders";

/// The key that lists the sliders that are meant to have no effect.
pub const IMMUNE_TO: &str = "immune_to";

declare! {
    /// The statement that a lab opens with.
    pub(super) struct Opening {
        /// A short answer to `question`, which describes `story.figure` at `story.opens_at`.
        text: String;
        /// Up to three clauses that make up `text`. Playback holds at each, and the figure dims what it does not name.
        beats: Vec<WrittenBeat> = Vec::new();
        /// The mechanism that the figure shows if the results have several causes, such as `queue` or `split-vote`.
        cause: Option<String> = None;
        /// A figure that shows one operation follows the first request that arrives at or after this time.
        follow: Option<Span> = None, in 0.0..=86400.0;
        /// Whether the figure shows its callout beside the statement.
        callout: bool = true;
    }
}

declare! {
    /// The top-level keys that only the page reads.
    pub(super) struct OpeningKeys {
        /// The question that the page asks above the figure, such as "The server is back. Why is the site still down?".
        /// `story.claim` is its answer.
        question: String = String::new(), @fixed;
        /// The statement that a built-in lab opens with. The page shows it until a setting or the seed changes.
        opening: Option<Opening> = None, @fixed;
        /// Names of up to two sliders that the page shows beside the control of each step. By default, they are latency and packet loss.
        default_sliders: Vec<String> = Vec::new(), @fixed;
        /// Names of sliders that hardly change the first two `story.tiles`, if that is the lesson. The page says so below the slider in use, if its curve is flat.
        immune_to: Vec<String> = Vec::new(), @fixed;
    }
}

/// Validates these keys while the scenario's top-level object is being parsed.
pub(super) fn check_keys(object: &mut Object<'_>, issues: &mut Issues) {
    let keys = OpeningKeys::read_fields(object, issues);
    let Some(Opening { text, beats, .. }) = keys.and_then(|keys| keys.opening) else { return };
    let path = Path::root().child(OPENING_KEY);
    beat::check(&beats, None, &path, issues);
    if !beats.is_empty() && beat::joined(&beats) != text {
        let problem =
            format!("expected the clauses of `beats` in a row, found \"{}\"", shorten(&text));
        issues.add(&path.child("text"), problem);
    }
}

/// Adds these keys to the scenario's schema.
pub(super) fn describe(schema: &mut Value) {
    let mut opening_schema = OpeningKeys::schema();
    for key in [QUESTION_KEY, OPENING_KEY, SLIDERS, IMMUNE_TO] {
        schema["properties"][key] = opening_schema["properties"][key].take();
    }
}

/// The scenario's `question`; empty if it has none.
pub fn question(document: &Document) -> &str {
    document.get(QUESTION_KEY).and_then(Value::as_str).unwrap_or_default()
}

/// The text of the scenario's `opening`; empty if it has none.
pub fn opening_text(document: &Document) -> &str {
    document.value()[OPENING_KEY]["text"].as_str().unwrap_or_default()
}

/// The names under [`SLIDERS`] or [`IMMUNE_TO`].
pub fn slider_names(document: &Document, key: &str) -> Vec<String> {
    let names = document.get(key).and_then(Value::as_array);
    let names = names.into_iter().flatten().filter_map(Value::as_str);
    names.map(str::to_owned).collect()
}
