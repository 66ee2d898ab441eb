//! The state of clients: inter-arrival times, in-flight requests, users and their sessions.

use netsplit_base::random::Rng;
use netsplit_machines::traffic::InterarrivalTimes;

use super::call::CallContext;
use super::versions::VersionTable;
use crate::packet::SessionToken;
use crate::payload::SessionVersions;
use crate::plan::{Load, Plan};
use crate::vocabulary::Outcome;

/// A simulated user who sends multiple requests, in a closed-loop or open-loop workload.
#[derive(Clone, Copy, Debug, Default)]
struct User {
    /// Number of completed requests.
    completed_requests: u32,
    /// The value of the last write that was acknowledged; 0 if there is none.
    last_written: u32,
    /// The log position that the user's later reads must include; 0 if none.
    session_position: u32,
}

/// The state of all clients. Each vector is indexed by node.
#[derive(Clone)]
pub(crate) struct Clients {
    arrival_gaps: Vec<InterarrivalTimes>,
    open_requests: Vec<u32>,
    users: Vec<Vec<User>>,
    pub(crate) versions: VersionTable,
}

impl Clients {
    pub(crate) fn new(plan: &Plan, rng: Rng) -> Self {
        let entities = plan.shape.entities.iter();
        let node_count = plan.shape.traits.len();
        Self {
            arrival_gaps: entities.map(|entity| InterarrivalTimes::new(rng, *entity)).collect(),
            open_requests: vec![0; node_count],
            users: vec![Vec::new(); node_count],
            versions: VersionTable::new(plan),
        }
    }

    pub(crate) fn create_users(&mut self, client: u16, count: u32) {
        self.users[client as usize] = vec![User::default(); count as usize];
    }

    /// Switches to a new random number generator for all later inter-arrival times.
    pub(crate) fn reseed(&mut self, rng: Rng) {
        for gaps in &mut self.arrival_gaps {
            gaps.go_on_with(rng);
        }
    }

    #[inline]
    pub(crate) fn next_arrival_gap(&mut self, client: u16) -> f64 {
        self.arrival_gaps[client as usize].take()
    }

    /// Adjusts a client's count of in-flight requests, and returns the new count.
    #[inline]
    pub(crate) fn adjust_in_flight(&mut self, client: u16, change: i32) -> u32 {
        let in_flight = &mut self.open_requests[client as usize];
        *in_flight = in_flight.saturating_add_signed(change);
        *in_flight
    }

    /// The session token of a read: the oldest state that the user may see.
    #[inline]
    pub(crate) fn session_token(
        &self,
        client: u16,
        user: u32,
        load: Option<&Load>,
    ) -> SessionToken {
        match (load, self.users[client as usize].get(user as usize)) {
            (Some(Load::Closed { tokens: true, .. }), Some(user)) => {
                SessionToken::Write(user.last_written)
            }
            (_, Some(user)) => SessionToken::Position(user.session_position),
            (_, None) => SessionToken::Nothing,
        }
    }

    /// Raises the log position that later reads of a user must include.
    pub(crate) fn advance_session(&mut self, client: u16, user: u32, position: u32) {
        if let Some(user) = self.users[client as usize].get_mut(user as usize) {
            user.session_position = user.session_position.max(position);
        }
    }

    /// Counts a finished request. Returns the user's total, or `None` for a one-time user.
    #[inline]
    pub(crate) fn complete_request(
        &mut self,
        (client, user): (u16, u32),
        context: &CallContext,
        outcome: Outcome,
    ) -> Option<u32> {
        let user = self.users[client as usize].get_mut(user as usize)?;
        user.completed_requests += 1;
        if context.verb.mutates() && outcome.is_success() {
            user.last_written = context.value;
        }
        Some(user.completed_requests)
    }

    /// The versions that a user sends with a new request. Only a returning user has a session.
    #[inline]
    pub(crate) fn versions_of(
        &mut self,
        request: u32,
        user: (u16, u32),
        key: u32,
    ) -> SessionVersions {
        if self.versions.is_enabled() && self.users[user.0 as usize].len() > user.1 as usize {
            self.versions.begin_request(request, user, key)
        } else {
            SessionVersions::NONE
        }
    }
}
