//! Verbs, which agree with their subject and have a past tense.

use std::borrow::Cow;

use serde::{Deserialize, Serialize};

/// A verb in the present and the past tense.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct Verb {
    present: Cow<'static, str>,
    past: Cow<'static, str>,
}

/// A verb with its two tenses. After a name, give the forms for a singular subject.
pub const fn verb(present: &'static str, past: &'static str) -> Verb {
    Verb { present: Cow::Borrowed(present), past: Cow::Borrowed(past) }
}

/// "Is", or "are" after several replicas.
pub const IS: Verb = verb("is", "was");

/// "Are", after a plural noun.
pub(crate) const ARE: Verb = verb("are", "were");

/// "Has", or "have" after several replicas.
pub const HAS: Verb = verb("has", "had");

/// "Does", or "do" after several replicas.
pub const DOES: Verb = verb("does", "did");

impl Verb {
    pub(super) fn set_past(&mut self) {
        self.present = self.past.clone();
    }

    /// The form that follows a singular or a plural name.
    pub(super) fn form(&self, is_plural: bool) -> &str {
        match &*self.present {
            form if !is_plural => form,
            "is" => "are",
            "was" => "were",
            "has" => "have",
            form if ["oes", "ches", "shes", "sses"].iter().any(|end| form.ends_with(end)) => {
                &form[..form.len() - 2]
            }
            form => form.strip_suffix('s').unwrap_or(form),
        }
    }
}
