//! Explains in a few short sentences why two designs differ.
//!
//! | module | job |
//! |---|---|
//! | `study` | fetches the seeds, traced reruns and undone settings that the others ask for |
//! | `evidence` | ranks the differences, and tells effects from chance |
//! | `settings` | lists the settings that differ, and finds those that matter |
//! | `profile`, `tally` | reduce a run to the measured parts of its harms and latencies |
//! | `harms`, `latency`, `saturation` | find the part that differs most, so a problem of both runs is left out |
//! | `policies`, `network` | find the policy or the link whose change acts on that part |
//! | `intensity`, `persistence` | tell whether a cause has grown, shrunk, gone or stayed |
//! | `chain` | explains one result of a single run |
//! | `clauses` | words one effect, with or without its cause |
//! | `sentence`, `draft` | select the effects, and join as many of their clauses as fit, for the terminal |
//! | `statement` | states one of those effects, for the page |
//!
//! A verdict gets the cause of a harm that violates it, such as a stale read for linearizability. A metric without measured parts, such as cost, is
//! stated with both values and no cause. So is a change that no known mechanism accounts for. Wrong data and failures rank above latency.
//! Causes that need a trace come from a sample of about 400 requests per harm, summed over up to four seeds.

mod chain;
mod clauses;
mod draft;
mod harms;
mod intensity;
mod latency;
mod mix;
mod network;
mod persistence;
mod policies;
mod profile;
mod saturation;
mod sentence;
mod settings;
mod statement;
mod study;
mod tally;

use netsplit_scenario::cause::{Cause, Witness};
use netsplit_scenario::sentence::Sentence;

pub use chain::CauseChain;
pub(super) use chain::most_common;
pub(crate) use profile::focus::FocusedProfiler;
pub use profile::{Profile, Profiler};
pub use statement::{MAX_STATEMENT_WORDS, first_that_fits, fits_statement};
pub use study::{ChangeStudy, Opening, Scope};
use tally::CauseTotals;

/// The explanation of a change.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct Change {
    /// A few short sentences.
    pub says: Sentence,
    /// Whether the largest effect is an improvement; `None` if no effect is confirmed, or neither direction is better.
    pub is_better: Option<bool>,
    /// The id of the metric or verdict whose effect comes first.
    pub subject: Option<String>,
    /// The id of the metric that must be on the screen beside a statement.
    pub metric: Option<String>,
    /// The id of the metric on the other side of the trade-off that a statement names.
    pub opposed_metric: Option<String>,
    /// If several settings differ, the paths of those that produce this effect.
    pub settings: Vec<String>,
    /// The causes of the main effects, starting with those that the sentences state.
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
    /// One or two sentences, without the last full stop.
    text: Sentence,
    /// Further sentences that qualify them.
    remarks: Sentence,
    cause: Option<(Cause, Vec<Witness>)>,
}

impl Clause {
    /// The whole sentences.
    fn sentences(&self) -> Sentence {
        [self.text.clone().stop(), self.remarks.clone()].into_iter().collect()
    }
}

impl Change {
    /// The cause of the first effect, if it has one.
    pub fn stated_cause(&self) -> Option<&Attribution> {
        self.causes.first().filter(|cause| Some(&cause.subject) == self.subject.as_ref())
    }

    /// A single sentence that claims no effect.
    pub fn neutral(says: impl Into<Sentence>) -> Self {
        Self { says: says.into().stop(), ..Self::default() }
    }
}

/// The number of displayed seeds over which a cause is measured.
const MAX_TRACED_SEEDS: usize = 4;

/// The parts that a clause states beside its effect.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Wording {
    /// The cause, the reason behind it, and the verdict that follows from it.
    Full,
    /// Only the reason, or the cause if it has none.
    Reason,
    Cause,
}

/// Two runs, ordered by one harm.
#[derive(Clone, Copy)]
struct RunPair<'a> {
    good: &'a Profile,
    bad: &'a Profile,
    /// The good and the bad run of each traced seed, including the two above.
    pool: [Option<[&'a Profile; 2]>; MAX_TRACED_SEEDS],
    wording: Wording,
    /// True for a full explanation, which also says that a cause is one of several.
    is_full: bool,
    /// True if the change leads from the good run to the bad one.
    is_worse: bool,
    /// True if only one setting differs.
    is_single: bool,
}

impl<'a> RunPair<'a> {
    /// The good run if places mean the same in both runs, or else the bad one.
    fn good_if_alike(self) -> &'a Profile {
        let [good, bad] = [self.good, self.bad].map(|run| &run.plan.shape.topology);
        if good.links == bad.links && good.processes == bad.processes {
            self.good
        } else {
            self.bad
        }
    }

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
