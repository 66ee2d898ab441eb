//! The state of clients: arrival gaps, open requests, users and their sessions.

use netsplit_base::luck::Luck;
use netsplit_machines::traffic::Gaps;

use super::call::CallContext;
use super::versions::Versions;
use crate::packet::Token;
use crate::payload::SessionVersions;
use crate::plan::{Load, Plan};
use crate::vocabulary::Outcome;

/// A returning user of a closed or open loop.
#[derive(Clone, Copy, Debug, Default)]
struct User {
    /// Number of completed requests.
    sent: u32,
    /// The value of the last write that was acknowledged; 0 if there is none.
    written: u32,
    /// The log position that the user's later reads must include; 0 if none.
    seen: u32,
}

/// The state of all clients. Each vector is indexed by node.
pub(crate) struct Clients {
    gaps: Vec<Gaps>,
    open_requests: Vec<u32>,
    users: Vec<Vec<User>>,
    pub(crate) versions: Versions,
}

impl Clients {
    pub(crate) fn new(plan: &Plan, luck: Luck) -> Self {
        let (entities, nodes) = (plan.shape.entities.iter(), plan.shape.traits.len());
        Self {
            gaps: entities.map(|entity| Gaps::new(luck, *entity)).collect(),
            open_requests: vec![0; nodes],
            users: vec![Vec::new(); nodes],
            versions: Versions::new(plan),
        }
    }

    pub(crate) fn create_users(&mut self, client: u16, count: u32) {
        self.users[client as usize] = vec![User::default(); count as usize];
    }

    /// Draws later arrival gaps from another seed.
    pub(crate) fn reseed(&mut self, luck: Luck) {
        for gaps in &mut self.gaps {
            gaps.go_on_with(luck);
        }
    }

    #[inline]
    pub(crate) fn next_gap(&mut self, client: u16) -> f64 {
        self.gaps[client as usize].take()
    }

    /// Changes the number of open requests of a client and returns it.
    #[inline]
    pub(crate) fn count_open(&mut self, client: u16, change: i32) -> u32 {
        let open = &mut self.open_requests[client as usize];
        *open = open.saturating_add_signed(change);
        *open
    }

    /// The session token of a read: the oldest state that the user may see.
    #[inline]
    pub(crate) fn token(&self, client: u16, user: u32, load: Option<&Load>) -> Token {
        match (load, self.users[client as usize].get(user as usize)) {
            (Some(Load::Closed { tokens: true, .. }), Some(user)) => Token::Write(user.written),
            (_, Some(user)) => Token::Position(user.seen),
            (_, None) => Token::Nothing,
        }
    }

    /// Raises the log position that later reads of a user must include.
    pub(crate) fn advance_session(&mut self, client: u16, user: u32, position: u32) {
        if let Some(user) = self.users[client as usize].get_mut(user as usize) {
            user.seen = user.seen.max(position);
        }
    }

    /// Counts a finished request. Returns the user's total, or `None` for a one-time user.
    #[inline]
    pub(crate) fn complete(
        &mut self,
        (client, user): (u16, u32),
        context: &CallContext,
        outcome: Outcome,
    ) -> Option<u32> {
        let user = self.users[client as usize].get_mut(user as usize)?;
        user.sent += 1;
        if context.verb.mutates() && outcome.is_success() {
            user.written = context.value;
        }
        Some(user.sent)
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
            self.versions.begin(request, user, key)
        } else {
            SessionVersions::NONE
        }
    }
}
