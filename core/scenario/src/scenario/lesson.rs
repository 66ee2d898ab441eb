//! The keys that give a lab step its control, comparison run and cause. They are kept only in the [`Document`], because they do not affect a run.

use std::collections::BTreeMap;

use netsplit_base::params::{self, Issues, Object, declare};
use netsplit_base::time::Span;
use serde_json::Value;

use super::aliases::canonical_path;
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
    }
}

/// Validates the lesson keys while a step is being parsed.
pub(super) fn check_keys(object: &mut Object<'_>, issues: &mut Issues) {
    Lesson::read_fields(object, issues);
}

impl Lesson {
    /// Reads the lesson keys of the step at `index`, filling in the default for `control`.
    pub fn of(document: &Document, index: usize) -> Self {
        let steps = &document.value()["story"]["tries"];
        let step = &steps[index];
        let string_at = |key: &str| step[key].as_str().map(str::to_owned);
        let settings = step["set"].as_object().into_iter().flatten();
        let mut new_settings = settings.filter(|(name, value)| {
            index == 0 || steps[index - 1]["set"].get(name) != Some(*value)
        });
        let only_change = new_settings.next().filter(|_| new_settings.next().is_none());
        // The paths in `set` are already in canonical spelling.
        let control = string_at("control").map(|name| match step["set"].get(&name) {
            Some(_) => name,
            None => canonical_path(document.value(), &name),
        });
        Self {
            control: control.or(only_change.map(|(name, _)| name.clone())),
            from: step.get("from").filter(|value| !value.is_null()).cloned(),
            cause: string_at("cause"),
            follow: step.get("follow").and_then(|time| params::read(time).ok()),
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
