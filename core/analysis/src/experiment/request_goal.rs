//! Goals for a single request.

use netsplit_base::params::shorten;
use netsplit_base::time::Span;
use netsplit_engine::recording::{ClientRequest, Recording};

/// A goal for one request: `request 42` requires success, and `request 42 <= 80ms` requires success within that time.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct RequestGoal {
    /// The id (sequence number) of the client request within the run.
    pub request: u32,
    /// The latency limit, if any.
    pub within: Option<Span>,
}

impl RequestGoal {
    /// Parses a goal. Returns `None` if the text does not start with `request`, and an error message if the rest is malformed.
    pub fn parse(text: &str) -> Option<Result<Self, String>> {
        let goal = Self::parse_arguments(text.trim().strip_prefix("request ")?);
        let found = shorten(text);
        Some(goal.ok_or_else(|| {
            format!("expected \"request 42\" or \"request 42 <= 80ms\", found \"{found}\"")
        }))
    }

    fn parse_arguments(text: &str) -> Option<Self> {
        let text = text.replace('≤', "<=");
        let mut parts = text.splitn(2, "<=").map(str::trim);
        let request = parts.next()?.parse().ok()?;
        let max_latency = parts.next().map(str::parse).transpose().ok()?;
        Some(Self { request, within: max_latency })
    }

    /// The goal in the syntax of [`Self::parse`].
    pub fn text(self) -> String {
        let within = self.within.map(|within| format!(" <= {within}"));
        format!("request {}{}", self.request, within.unwrap_or_default())
    }

    pub(super) fn find_request(self, recording: &Recording) -> Option<&ClientRequest> {
        recording.operations.get(self.request as usize)
    }

    pub(super) fn is_missed(self, recording: &Recording) -> bool {
        self.find_request(recording).is_some_and(|request| {
            let is_late = |limit| request.completed - request.arrived > limit;
            !request.is_success() || self.within.is_some_and(is_late)
        })
    }
}

#[cfg(test)]
mod tests {
    use netsplit_engine::vocabulary::Outcome;
    use netsplit_labs::presets;

    use super::*;
    use crate::experiment;
    use netsplit_scenario::runner;

    #[test]
    fn a_request_that_is_declined_has_not_failed() {
        let lab = presets::all().iter().find(|lab| lab.id == "double-spend");
        let run = runner::run(&lab.unwrap().document(), 1).unwrap();
        let mut requests = run.recording.operations.iter();
        let declined_index =
            requests.position(|request| request.outcome == Some(Outcome::Declined));
        let request = declined_index.unwrap() as u32;
        let within = None;
        assert!(!RequestGoal { request, within }.is_missed(&run.recording));
        assert!(!experiment::waterfall(&run, 1, request).unwrap().failed);
    }
}
