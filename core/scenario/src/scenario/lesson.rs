//! The control, comparison and cause of a lab's step. They stay in the [`Document`], because they do not change a run.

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

/// Validates the keys in a step that is being read.
pub(super) fn check(object: &mut Object<'_>, issues: &mut Issues) {
    Lesson::read_fields(object, issues);
}

impl Lesson {
    /// The keys of the step with this index, with the default for `control`.
    pub fn of(document: &Document, index: usize) -> Self {
        let steps = &document.value()["story"]["tries"];
        let written = &steps[index];
        let text = |key: &str| written[key].as_str().map(str::to_owned);
        let settings = written["set"].as_object().into_iter().flatten();
        let mut new = settings.filter(|(name, value)| {
            index == 0 || steps[index - 1]["set"].get(name) != Some(*value)
        });
        let only = new.next().filter(|_| new.next().is_none());
        // The paths in `set` are already in canonical spelling.
        let control = text("control").map(|name| match written["set"].get(&name) {
            Some(_) => name,
            None => canonical_path(document.value(), &name),
        });
        Self {
            control: control.or(only.map(|(name, _)| name.clone())),
            from: written
                .get("from")
                .filter(|value| !value.is_null())
                .cloned(),
            cause: text("cause"),
            follow: written
                .get("follow")
                .and_then(|time| params::read(time).ok()),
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
