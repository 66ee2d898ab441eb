//! The keys that give a lab step its control, comparison run, cause and beats. They are kept only in the [`Document`], because they do not affect a run.

use std::collections::BTreeMap;

use netsplit_base::params::{self, Issues, Object, Path, declare};
use netsplit_base::time::Span;
use serde_json::Value;

use super::aliases::canonical_path;
use super::beat::{self, WrittenBeat};
use super::question::OPENING_KEY;
use super::{Document, Try};

declare! {
    /// The keys of a step that only the page reads.
    pub struct Lesson {
        /// The key of `set` that the reader changes; the page applies the others first. By default, it is the only setting that
        /// differs from the previous experiment.
        control: Option<String> = None, @fixed;
        /// The value of `control` in the run that this experiment is compared with. By default, it is the scenario's value.
        from: Option<Value> = None, @fixed;
        /// The mechanism that this experiment teaches, such as `queue` or `split-vote`. If the results have several causes, the
        /// page shows this one.
        cause: Option<String> = None, @fixed;
        /// A figure that shows one operation follows the first request that arrives at or after this time. By default, it follows
        /// a request that the cause affects.
        follow: Option<Span> = None, in 0.0..=86400.0;
        /// The simulated time that the answer describes. Playback slows down before it, and rests there for two seconds. By default, it
        /// is the outcome of the operation that the figure follows, or else `at`.
        moment: Option<Span> = None, in 0.0..=86400.0;
        /// Up to three clauses that take the place of `answer` and `moment`. Playback holds at each, and the figure dims what it does not name.
        beats: Vec<WrittenBeat> = Vec::new(), @fixed;
        /// Whether the figure shows its callout during this experiment.
        callout: bool = true, @fixed;
        /// Shows a second design beside the experiment's: the same settings with these overrides, keyed by control name or parameter path.
        versus: BTreeMap<String, Value> = BTreeMap::new(), @fixed;
        /// The names of the `versus` design and of the experiment's own. By default, they are named by what differs.
        sides: Vec<String> = Vec::new(), @fixed;
    }
}

/// Validates the lesson keys while a step is being parsed. The clauses of its beats become its answer.
pub(super) fn read_keys(
    object: &mut Object<'_>,
    step: Option<&mut Try>,
    path: &Path,
    issues: &mut Issues,
) {
    let Some(lesson) = Lesson::read_fields(object, issues) else { return };
    let start = step.as_ref().and_then(|step| step.at);
    if let Some(step) = step.filter(|_| !lesson.beats.is_empty()) {
        let rivals = [("answer", !step.answer.is_empty()), ("moment", lesson.moment.is_some())];
        for (key, _) in rivals.into_iter().filter(|(_, is_set)| *is_set) {
            issues.add(&path.child(key), format!("expected either `{key}` or `beats`, found both"));
        }
        beat::check(&lesson.beats, start, path, issues);
        step.answer = beat::joined(&lesson.beats);
    }
    if let Some((start, moment)) = start.zip(lesson.moment).filter(|(start, at)| at < start) {
        let problem = format!("expected a time at or after `at` ({start}), found {moment}");
        issues.add(&path.child("moment"), problem);
    }
    let name_count = lesson.sides.len();
    if name_count > 0 && lesson.versus.is_empty() {
        issues.add(&path.child("sides"), "expected `versus` beside `sides`, found none");
    } else if !matches!(name_count, 0 | 2) {
        issues.add(&path.child("sides"), format!("expected two names, found {name_count}"));
    }
}

impl Lesson {
    /// Reads the lesson keys of the step at `index`, filling in the defaults for `control` and `moment`.
    pub fn of(document: &Document, index: usize) -> Self {
        let steps = &document.value()["story"]["tries"];
        let previous = index.checked_sub(1).map_or(&Value::Null, |previous| &steps[previous]);
        Self::from_keys(document, &steps[index], previous)
    }

    /// Reads the lesson keys of the scenario's `opening`.
    pub fn of_opening(document: &Document) -> Self {
        Self::from_keys(document, &document.value()[OPENING_KEY], &Value::Null)
    }

    fn from_keys(document: &Document, step: &Value, previous: &Value) -> Self {
        let settings = step["set"].as_object().into_iter().flatten();
        let mut new_settings =
            settings.filter(|(name, value)| previous["set"].get(name) != Some(*value));
        let only_change = new_settings.next().filter(|_| new_settings.next().is_none());
        // The paths in `set` are already in canonical spelling.
        let canonical = |name: &str| match step["set"].get(name) {
            Some(_) => name.to_owned(),
            None => canonical_path(document.value(), name),
        };
        let control = step["control"].as_str().map(canonical);
        let time_at = |key: &str| step.get(key).and_then(|time| params::read(time).ok());
        let mut versus = BTreeMap::new();
        for (name, value) in step["versus"].as_object().into_iter().flatten() {
            let name = if name.contains('.') { canonical(name) } else { name.clone() };
            versus.insert(name, value.clone());
        }
        let sides = step["sides"].as_array().into_iter().flatten();
        let beats = beat::beats_of(step);
        Self {
            control: control.or(only_change.map(|(name, _)| name.clone())),
            from: step.get("from").filter(|value| !value.is_null()).cloned(),
            cause: step["cause"].as_str().map(str::to_owned),
            follow: time_at("follow"),
            moment: time_at("moment").or(beats.last().map(|last| last.at)),
            beats,
            callout: step.get("callout").and_then(|flag| params::read(flag).ok()).unwrap_or(true),
            versus,
            sides: sides.filter_map(Value::as_str).map(str::to_owned).collect(),
        }
    }

    /// The settings of the run that a step is compared with; `None` if the step has no control.
    pub fn comparison(&self, step: &Try) -> Option<BTreeMap<String, Value>> {
        let mut settings = step.set.clone();
        let (control, _) = settings.remove_entry(self.control.as_ref()?)?;
        settings.extend(self.from.clone().map(|value| (control, value)));
        Some(settings)
    }
}
