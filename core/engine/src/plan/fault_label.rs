//! The short description of a fault, in which a leader gets its name once the fault has started.

use std::fmt;

/// A short description of a fault. It displays each leader target as the scenario writes it.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct FaultLabel(Vec<Part>);

#[derive(Clone, PartialEq, Eq, Debug)]
enum Part {
    Text(String),
    /// The [`text`](super::LeaderTarget::text) of a leader target.
    Leader(String),
}

impl FaultLabel {
    /// A label that consists of a leader target, such as `leader:db`.
    pub fn leader(target: &str) -> Self {
        Self(vec![Part::Leader(target.to_owned())])
    }

    /// Appends text or another label.
    #[must_use]
    pub fn then(mut self, rest: impl Into<Self>) -> Self {
        self.0.extend(rest.into().0);
        self
    }

    /// The text, with the name that `name_of` gives each leader target.
    pub(super) fn with_leaders(&self, name_of: &dyn Fn(&str) -> String) -> String {
        let text = |part: &Part| match part {
            Part::Text(text) => text.clone(),
            Part::Leader(target) => name_of(target),
        };
        self.0.iter().map(text).collect()
    }
}

impl From<String> for FaultLabel {
    fn from(text: String) -> Self {
        Self(vec![Part::Text(text)])
    }
}

impl From<&str> for FaultLabel {
    fn from(text: &str) -> Self {
        text.to_owned().into()
    }
}

impl fmt::Display for FaultLabel {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.with_leaders(&str::to_owned))
    }
}
