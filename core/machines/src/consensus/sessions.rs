//! Client sessions, which deduplicate retried commands.

use netsplit_base::collections::SortedMap;

use super::StateMachine;
use super::shared_map::SharedMap;

/// A command's deduplication ID: its client session and sequence number. Every retry carries the same stamp.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub struct CommandId {
    /// The client's session ID, unique among clients.
    pub session: u64,
    /// The command's sequence number within its session.
    pub sequence: u64,
    /// The lowest sequence number for which the client still awaits a reply; at most `sequence`.
    pub unanswered: u64,
}

/// Session of one client.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
struct Session<A> {
    /// Lowest sequence number whose reply may still be requested.
    unanswered: u64,
    /// Replies by sequence number.
    answers: SortedMap<u64, A>,
}

impl<A> Session<A> {
    fn new() -> Self {
        Self { unanswered: 0, answers: SortedMap::new() }
    }

    fn discard_replies_below(&mut self, unanswered: u64) {
        self.unanswered = self.unanswered.max(unanswered);
        let min_sequence = self.unanswered;
        self.answers.retain(|sequence, _| *sequence >= min_sequence);
    }
}

/// Wraps a state machine `S` for exactly-once semantics, by caching its replies `A` per client session.
///
/// ```text
/// (session 7, sequence 3) first time    apply the command and cache the reply
/// (session 7, sequence 3) again         return the cached reply
/// unanswered = 4 in a later command     discard the replies below 4
/// (session 7, sequence 3) after that    no reply: the client already has it
/// ```
///
/// A client that does not know if its command took effect sends it again with the same stamp, to any replica. The table is
/// part of the replicated state, so all replicas agree on which commands are retries. It costs memory for the reply to
/// each command that its client has not confirmed. Sessions open with their first command and never expire: all replicas
/// would have to agree on the expiry as well. Clones share the table, so its size does not add to the cost of a snapshot.
///
/// Source: Ongaro 2014 (dissertation), section 6.3.
#[doc(alias = "deduplication")]
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
#[cfg_attr(
    feature = "serde",
    derive(serde::Serialize, serde::Deserialize),
    serde(bound(deserialize = "S: serde::Deserialize<'de>, A: serde::Deserialize<'de> + Clone"))
)]
pub struct Sessions<S, A> {
    machine: S,
    sessions: SharedMap<Session<A>>,
}

impl<S: Default, A> Default for Sessions<S, A> {
    fn default() -> Self {
        Self { machine: S::default(), sessions: SharedMap::default() }
    }
}

impl<S, A: Clone> Sessions<S, A> {
    /// The wrapped state machine, with all commands so far applied.
    pub fn machine(&self) -> &S {
        &self.machine
    }

    /// Number of sessions plus the number of items in the state machine.
    pub fn size<C>(&self) -> u64
    where
        S: StateMachine<C>,
    {
        self.sessions.len() + self.machine.size()
    }

    /// Applies a command and returns its reply, or the cached reply for a duplicate. Returns `None` if the client has
    /// already acknowledged that reply.
    ///
    /// `stamp` is the command's deduplication ID. With `None`, duplicates are not detected and every retry is applied.
    pub fn apply<C>(&mut self, stamp: Option<CommandId>, command: &C) -> Option<A>
    where
        S: StateMachine<C, Reply = A>,
    {
        let Some(stamp) = stamp else {
            return Some(self.machine.apply(command));
        };
        let session = self.sessions.get_or_insert_with(stamp.session, Session::new);
        session.discard_replies_below(stamp.unanswered);
        if stamp.sequence < session.unanswered {
            return None;
        }
        let machine = &mut self.machine;
        let answer = session.answers.entry(stamp.sequence);
        Some(answer.or_insert_with(|| machine.apply(command)).clone())
    }
}

#[cfg(test)]
mod tests {
    use super::super::key_value::{Command, CommandResult, KeyValue};
    use super::*;

    fn stamp(sequence: u64, unanswered: u64) -> CommandId {
        CommandId { session: 7, sequence, unanswered }
    }

    /// Applies a compare-and-set with the given deduplication ID, and returns the reply.
    fn apply_compare_and_set(
        store: &mut Sessions<KeyValue, CommandResult>,
        stamp: CommandId,
        expected: Option<u32>,
    ) -> Option<CommandResult> {
        store.apply(Some(stamp), &compare_and_set(expected))
    }

    fn compare_and_set(expected: Option<u32>) -> Command {
        Command::CompareAndSet { key: 1, expected, value: 5 }
    }

    #[test]
    fn a_retry_gets_the_first_answer() {
        let mut store = Sessions::<KeyValue, CommandResult>::default();
        let first_reply = apply_compare_and_set(&mut store, stamp(0, 0), None);
        assert_eq!(first_reply, Some(CommandResult::Written));
        assert_eq!(apply_compare_and_set(&mut store, stamp(0, 0), None), first_reply);
        let other_reply = apply_compare_and_set(&mut store, stamp(1, 0), None);
        assert_eq!(other_reply, Some(CommandResult::Differs(Some(5))));
    }

    #[test]
    fn a_retry_without_a_deduplication_id_is_applied_again() {
        let mut store = Sessions::<KeyValue, CommandResult>::default();
        store.apply(None, &compare_and_set(None));
        let retry_reply = store.apply(None, &compare_and_set(None));
        assert_eq!(retry_reply, Some(CommandResult::Differs(Some(5))));
    }

    #[test]
    fn commands_of_one_session_may_arrive_in_any_order() {
        let mut store = Sessions::<KeyValue, CommandResult>::default();
        assert_eq!(
            apply_compare_and_set(&mut store, stamp(1, 0), None),
            Some(CommandResult::Written)
        );
        let late_reply = apply_compare_and_set(&mut store, stamp(0, 0), Some(5));
        assert_eq!(late_reply, Some(CommandResult::Written));
    }

    #[test]
    fn acknowledged_replies_are_discarded_and_their_commands_never_reapplied() {
        let mut store = Sessions::<KeyValue, CommandResult>::default();
        apply_compare_and_set(&mut store, stamp(0, 0), None);
        apply_compare_and_set(&mut store, stamp(1, 1), Some(5));
        let session = store.sessions.get_or_insert_with(7, Session::new);
        assert_eq!(session.answers.len(), 1);
        assert_eq!(apply_compare_and_set(&mut store, stamp(0, 0), Some(5)), None);
    }
}
