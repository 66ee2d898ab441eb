//! What a change of the design costs under the author's own incidents, which the table leaves out.

use netsplit_base::summary::{CheckOutcome, Polarity, Summary};
use netsplit_engine::plan::Slo;
use netsplit_scenario::editing;
use netsplit_scenario::scenario::Document;
use netsplit_scenario::sentence;
use netsplit_scenario::sentence::{Quantity, Sentence};

use super::survey::Survey;
use crate::executor::Executor;
use crate::guidance::simulator::Simulator;
use crate::judge::Measure;

impl Survey {
    /// The design with its own incidents and these settings; `None` if it has no incident, or cannot take them.
    pub(super) fn as_written_with(&self, set: &[(String, String)]) -> Option<Document> {
        let mut design = self.as_written.clone()?;
        editing::change(&mut design, set).ok()?;
        Some(design)
    }
}

/// Describes the first SLO that fails under the design's own incidents, and is worse in `new` than in `old`.
pub(super) async fn own_incident_cost(
    old: &Survey,
    new: &Survey,
    executor: &dyn Executor,
) -> Option<Sentence> {
    let designs = [old.as_written.clone()?, new.as_written.clone()?];
    let samples = Simulator::new(1, 0.0, executor)
        .reusing(&old.recordings)
        .run_on_seed(&designs, old.seed)
        .await;
    let [Some(before), Some(after)] = &samples[..] else { return None };
    let runs: [&Summary; 2] = [&before.runs[0], &after.runs[0]];
    let slos = runs[0].objectives.iter().zip(&runs[1].objectives).zip(&after.plan.goals);
    let mut missed = slos.filter(|((_, new), _)| new.holds == CheckOutcome::No);
    let harm = missed.find_map(|((old, _), (name, goal))| {
        if old.holds != CheckOutcome::No {
            return Some(sentence![format!("the SLO \"{name}\" then fails")]);
        }
        let Slo::Metric { id, .. } = goal else { return None };
        decline(id, runs)
    })?;
    Some(sentence!["with the design's own incident,", harm].stop())
}

/// Says that a metric is worse in the second run, if it is.
fn decline(id: &str, [before, after]: [&Summary; 2]) -> Option<Sentence> {
    let metric = after.metric(id)?;
    let values = [before.metric(id)?.value?, metric.value?];
    Measure::of(metric).delta(values).filter(|delta| delta.is_better() == Some(false))?;
    let [old, new] = values.map(|value| Quantity::measured(metric.unit, value));
    let verb = if metric.better == Polarity::Higher { "falls" } else { "rises" };
    Some(sentence![Sentence::metric(metric), verb, "from", old, "to", new])
}
