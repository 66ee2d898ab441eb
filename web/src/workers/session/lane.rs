//! Requests to the simulation worker are grouped by kind into lanes. A lane has at most one request in flight, and queues only the newest request
//! behind it.

use netsplit_session::session::Response;
use netsplit_session::session::message::{Message, Reading, RunQuery};

use super::Report;

/// A kind of request.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum Lane {
    Run,
    Edit,
    Link,
    Frames,
    Step,
    Log,
    Inspect,
    Operations,
    SpaceTime,
    Breakdown,
    Export,
    Figure,
}

impl Lane {
    pub(super) const COUNT: usize = Self::Figure as usize + 1;

    /// Returns a request's lane and run number; `None` for a message that needs no response.
    pub(super) fn of_request(request: &Message) -> Option<(Self, u32)> {
        Some(match request {
            Message::Run(request) => (Self::Run, request.run),
            Message::Move(_) | Message::Read(Reading::Edit(_)) => (Self::Edit, 0),
            Message::Read(Reading::Link(run, _)) => (Self::Link, *run),
            Message::Query(run, query) => (Self::of_query(query), *run),
            _ => return None,
        })
    }

    fn of_query(query: &RunQuery) -> Self {
        match query {
            RunQuery::Frames(_) => Self::Frames,
            RunQuery::Step { .. } => Self::Step,
            RunQuery::Log { .. } => Self::Log,
            RunQuery::Inspect { .. } => Self::Inspect,
            RunQuery::Operations(_) => Self::Operations,
            RunQuery::SpaceTime(_) => Self::SpaceTime,
            RunQuery::Explain(_) => Self::Breakdown,
            RunQuery::Write(_) => Self::Export,
            RunQuery::Figure(_) => Self::Figure,
        }
    }

    /// Returns the lane and run number of the request that a report completes, if there is one.
    pub(super) fn of_report(report: &Report) -> Option<(Self, u32)> {
        let response = match report {
            Report::Ran(result) => return Some((Self::Run, result.run)),
            Report::Response(response) => &**response,
            Report::Failed(_) => return None,
        };
        Some(match response {
            Response::EarlyFrame(_)
            | Response::Point { .. }
            | Response::Found(_)
            | Response::Drafted(_)
            | Response::Reviewed(..)
            | Response::Settled(..)
            | Response::Delegate(..)
            | Response::Measured(..)
            | Response::Checkpoint(_) => return None,
            Response::Ran { run, .. } | Response::Refused { run, .. } => (Self::Run, *run),
            Response::Amended(_) => (Self::Edit, 0),
            Response::Linked { run, .. } => (Self::Link, *run),
            Response::Frames { run, .. } => (Self::Frames, *run),
            Response::Stepped { run, .. } => (Self::Step, *run),
            Response::Log { run, .. } => (Self::Log, *run),
            Response::Inspected { run, .. } => (Self::Inspect, *run),
            Response::Operations { run, .. } => (Self::Operations, *run),
            Response::SpaceTime { run, .. } => (Self::SpaceTime, *run),
            Response::Explained { run, .. } => (Self::Breakdown, *run),
            Response::Written { run, .. } => (Self::Export, *run),
            Response::Figure { run, .. } => (Self::Figure, *run),
        })
    }
}

/// The in-flight request and the queued request of one lane.
#[derive(Default)]
pub(super) struct LaneState {
    pub(super) in_flight: Option<Message>,
    pub(super) queued: Option<Message>,
}
