//! Explains in one or two sentences why two designs differ.
//!
//! | module | job |
//! |---|---|
//! | `study` | runs the seeds, traced reruns and undone settings that the others ask for |
//! | `evidence` | ranks the differences, and tells effects from chance |
//! | `settings` | lists the settings that differ, and finds those that matter |
//! | `profile`, `tally` | reduce a run to the measured parts of its harms and latencies |
//! | `harms`, `latency`, `saturation` | find the part that differs most, so a problem of both runs is left out |
//! | `policies` | finds the call or queue policy whose effect on that part is measured |
//! | `sentence` | selects and joins the clauses |

mod evidence;
mod factors;
mod harms;
mod latency;
mod mix;
mod policies;
mod profile;
mod saturation;
mod sentence;
mod settings;
mod study;
mod tally;

use netsplit_model::internal::cause::{Cause, Witness};
use serde::{Deserialize, Serialize};

pub use profile::{Profile, Profiler};
pub use study::{ChangeStudy, Scope};

/// The explanation of a change.
#[derive(Clone, PartialEq, Eq, Debug, Default, Serialize, Deserialize)]
pub struct Change {
    /// One or two sentences.
    pub says: String,
    /// Whether the largest effect is an improvement; `None` if no effect is confirmed, or neither direction is better.
    pub is_better: Option<bool>,
    /// The id of the metric or verdict with the largest confirmed effect.
    pub subject: Option<String>,
    /// If several settings differ, the paths of those that produce this effect.
    pub settings: Vec<String>,
    /// The causes that the sentences name, in their order.
    #[serde(skip)]
    pub causes: Vec<Attribution>,
}

/// The measured cause of a metric's harm or of a verdict's violation.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Attribution {
    /// The id of the metric or verdict.
    pub subject: String,
    /// The mechanism and its place.
    pub cause: Cause,
    /// The occurrences of the cause, or a sample of them.
    pub witnesses: Vec<Witness>,
    /// True if the place and the witnesses belong to the run before a change, which has reduced the harm.
    pub is_before: bool,
}

/// The words for a cause in the worse of two runs.
struct Clause {
    text: String,
    cause: Option<(Cause, Vec<Witness>)>,
}

impl Clause {
    fn rephrase(self, phrase: impl FnOnce(String) -> String) -> Self {
        Self {
            text: phrase(self.text),
            ..self
        }
    }
}

impl Change {
    /// A statement that claims no effect.
    pub fn neutral(says: &str) -> Self {
        Self {
            says: says.to_owned(),
            ..Self::default()
        }
    }
}

/// Two runs, ordered by one harm.
#[derive(Clone, Copy)]
struct RunPair<'a> {
    good: &'a Profile,
    bad: &'a Profile,
    /// True if the change leads from the good run to the bad one.
    is_worse: bool,
    /// True if only one setting differs.
    is_single: bool,
}

impl RunPair<'_> {
    /// The word for the direction of the change.
    fn pick_by_direction<T>(self, worse: T, better: T) -> T {
        if self.is_worse { worse } else { better }
    }
}
