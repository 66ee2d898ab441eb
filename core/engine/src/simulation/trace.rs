//! Collects what explains the waits of single requests, apart from the recording.

use netsplit_base::time::Instant;

use super::lineage::Lineage;
use super::{Progress, Simulation};
use crate::recording::{Annotation, Step};

/// The steps of the requests that a simulation follows, and the cause of each event.
#[derive(Debug, Default)]
pub struct RequestTrace {
    /// The steps in order.
    pub steps: Vec<Step>,
    /// Their further details.
    pub annotations: Vec<(Instant, Annotation)>,
    /// The causes of the events.
    pub lineage: Lineage,
}

impl RequestTrace {
    /// Like [`Simulation::advance`], and takes the new steps out of the recording. Use it for the whole run, starting with the first event.
    pub fn advance(&mut self, run: &mut Simulation, events: u32) -> Progress {
        let progress = self.lineage.advance(run, events);
        run.recorder.move_steps(&mut self.steps, &mut self.annotations);
        progress
    }

    /// Filters the trace to these requests, and to their steps up to `end`.
    #[must_use]
    pub fn of_requests(&self, requests: &[u32], end: Instant) -> Self {
        let mut flags = vec![false; requests.iter().max().map_or(0, |last| *last as usize + 1)];
        for request in requests {
            flags[*request as usize] = true;
        }
        let is_followed = |request: u32| flags.get(request as usize) == Some(&true);
        let (mut indices, mut steps) = (Vec::new(), Vec::new());
        for (index, step) in (0..).zip(&self.steps).filter(|(_, step)| is_followed(step.request)) {
            indices.push(index);
            steps.extend((step.at <= end).then_some(*step));
        }
        let mut annotations = self.annotations.clone();
        annotations.retain(|(_, annotation)| match annotation {
            Annotation::RetryDenied(request, _) => is_followed(*request),
            _ => true,
        });
        Self { steps, annotations, lineage: self.lineage.with_steps(indices) }
    }
}
