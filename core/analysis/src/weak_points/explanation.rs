//! The cause of a cell's main harm, from a traced rerun.

use std::sync::Arc;

use netsplit_scenario::cause::Family;
use netsplit_scenario::evaluation::harm_list::Victim;
use netsplit_scenario::runner;
use netsplit_scenario::sentence;
use netsplit_scenario::sentence::Sentence;
use serde::{Deserialize, Serialize};

use super::cell::{Cell, state_of_count};
use super::survey::{Survey, counted_harms, traced_run};
use crate::diagnosis::Profile;
use crate::diagnosis::answer::MAX_EVENTS_TO_TRACE;

/// A latency over the whole run shows the incident if it has grown by this factor.
const MIN_LATENCY_GROWTH: f64 = 1.5;

/// Why the design lets an incident through.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct Explanation {
    /// The cause, in at most three sentences.
    pub text: Sentence,
    /// The indices of the nodes of the causes, from the root to the victims.
    pub path: Vec<u16>,
    /// The index of the node at which the victims suffer, such as the one whose threads they wait for.
    pub node: u16,
}

impl Survey {
    /// The cause of a cell whose worst harm is the loss of async calls. It needs no trace, since that is all that a failed one can do.
    fn explain_lost_calls(&self, cell: &Cell) -> Option<Explanation> {
        let worst = *counted_harms(&cell.harms).first()?;
        let Victim::AsyncCalls(from, to) = &worst.victim else { return None };
        (state_of_count(worst) == cell.state).then_some(())?;
        let (caller, callee) = (self.plan.shape.node(from)?, self.plan.shape.node(to)?);
        let [from, to] = [caller, callee].map(|node| self.names().node(usize::from(node)));
        let text =
            sentence![from, "does not wait for its calls to", to, ", so no user sees them fail"];
        Some(Explanation { text: text.stop(), path: vec![callee, caller], node: caller })
    }

    /// Traces the cause of a cell's main harm, which takes about three runs; `None` if there is no harm, or its cause is unknown.
    pub fn explain(&self, cell: &Cell) -> Option<Explanation> {
        if let Some(explanation) = self.explain_lost_calls(cell) {
            return Some(explanation);
        }
        cell.subjects.first()?;
        let plan = Arc::new(runner::plan(&cell.incident.scenario(self.design())).ok()?);
        let run = traced_run(&self.recordings, &plan, cell.seed);
        let shows_harm = |id: &String| match run.summary.metric(id) {
            Some(metric) if Family::of(id) == Family::Latency => {
                let usual = self.calm().metric(id).and_then(|usual| usual.value);
                metric.value > usual.map(|usual| MIN_LATENCY_GROWTH * usual)
            }
            metric => metric.is_some() || run.summary.verdict(id).is_some(),
        };
        // A brief delay moves only the far tail.
        let tail = (Family::of(&cell.subjects[0]) == Family::Latency).then(|| "p999".to_owned());
        let ids: Vec<_> = cell.subjects.iter().cloned().chain(tail).filter(shows_harm).collect();
        let profile = Profile::of_results(&run, cell.seed, &ids, MAX_EVENTS_TO_TRACE, &|| false)?;
        let chain = ids.iter().find_map(|id| profile.explain(id))?;
        let nodes = chain.causes.iter().map(|cause| cause.place.node(&plan.shape));
        Some(Explanation {
            path: crate::distinct::distinct(nodes),
            node: chain.main.cause.place.node(&plan.shape),
            text: chain.text,
        })
    }
}
