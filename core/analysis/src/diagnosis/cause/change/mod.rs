//! Explains in a few short sentences why two designs differ.
//!
//! | module | job |
//! |---|---|
//! | `study` | fetches the seeds, traced reruns and undone settings that the others ask for |
//! | `evidence` | ranks the differences, and tells effects from chance |
//! | `settings` | lists the settings that differ, and finds those that matter |
//! | `profile`, `tally` | reduce a run to the measured parts of its harms and latencies |
//! | `harms`, `latency`, `saturation` | find the part that differs most, so a problem of both runs is left out |
//! | `policies` | finds the call or queue policy whose effect on that part is measured |
//! | `chain` | explains one result of a single run |
//! | `clauses` | words one effect, with or without its cause |
//! | `sentence`, `draft` | select the effects, and join as many of their clauses as fit |

mod chain;
mod clauses;
mod draft;
mod evidence;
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

use netsplit_scenario::internal::cause::{Cause, Witness};
use serde::{Deserialize, Serialize};

pub use chain::CauseChain;
pub use evidence::MAX_SEEDS;
pub use profile::focus::FocusedProfiler;
pub use profile::{Profile, Profiler};
pub use study::{ChangeStudy, Scope};
use tally::CauseTotals;

/// The explanation of a change.
#[derive(Clone, PartialEq, Eq, Debug, Default, Serialize, Deserialize)]
pub struct Change {
    /// A few short sentences.
    pub says: String,
    /// Whether the largest effect is an improvement; `None` if no effect is confirmed, or neither direction is better.
    pub is_better: Option<bool>,
    /// The id of the metric or verdict with the largest confirmed effect.
    pub subject: Option<String>,
    /// If several settings differ, the paths of those that produce this effect.
    pub settings: Vec<String>,
    /// The causes of the effects that the sentences state, in their order.
    #[serde(skip)]
    pub causes: Vec<Attribution>,
    #[serde(skip)]
    has_second_sentence: bool,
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

/// The sentences for a cause in the worse of two runs.
struct Clause {
    text: String,
    cause: Option<(Cause, Vec<Witness>)>,
}

impl Change {
    /// A single sentence that claims no effect.
    pub fn neutral(says: &str) -> Self {
        Self { says: says.to_owned(), ..Self::default() }
    }

    /// The explanation, followed by a further sentence if there is room for it.
    pub fn followed_by(&self, sentence: &str) -> String {
        if self.has_second_sentence || self.says.len() + sentence.len() >= draft::MAX_LENGTH {
            return self.says.clone();
        }
        format!("{} {sentence}", self.says)
    }
}

/// The number of displayed seeds over which a cause is measured.
const MAX_TRACED_SEEDS: usize = 4;

/// Two runs, ordered by one harm.
#[derive(Clone, Copy)]
struct RunPair<'a> {
    good: &'a Profile,
    bad: &'a Profile,
    /// The good and the bad run of each traced seed, including the two above.
    pool: [Option<[&'a Profile; 2]>; MAX_TRACED_SEEDS],
    /// True if the clause omits the reason behind its cause, and the verdict that follows from it.
    is_brief: bool,
    /// True if the change leads from the good run to the bad one.
    is_worse: bool,
    /// True if only one setting differs.
    is_single: bool,
}

impl RunPair<'_> {
    /// Sums a measurement over all traced seeds, separately for the better and the worse design.
    fn pooled(self, measure: &dyn Fn(&Profile) -> CauseTotals) -> [CauseTotals; 2] {
        let mut totals = [CauseTotals::default(), CauseTotals::default()];
        for runs in self.pool.iter().flatten() {
            for (total, run) in totals.iter_mut().zip(runs) {
                total.merge(&measure(run), &run.plan.shape);
            }
        }
        totals
    }

    /// The word for the direction of the change.
    fn pick_by_direction<T>(self, worse: T, better: T) -> T {
        if self.is_worse { worse } else { better }
    }
}
