//! Followers that pass client requests on to their leader, instead of redirecting the client (dissertation, section 6.2).

use netsplit_base::collections::SortedMap;
use netsplit_base::machine::Output;
use netsplit_base::time::{Instant, Span};

use super::super::{ClientCommand, ClientReply, StateMachine};
use super::{Effects, Index, Input, Raft, RaftMessage, Record, Term, Timer};

/// How long a request waits for a leader and its reply, in addition to two election timeouts, as in etcd.
const REPLY_TIMEOUT: Span = Span::from_millis(5_000);

/// What a follower does with a request that only the leader can serve.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Default)]
#[non_exhaustive]
pub enum Forwarding {
    /// It replies with the leader's index.
    #[default]
    Redirect,
    /// It forwards the request, and relays the leader's reply at once, as in Consul.
    Proxy,
    /// It forwards the request, and replies once it has stored and applied the log up to that request, as in etcd.
    /// A member without a leader holds the request until it has one, and repeats unanswered reads at each new leader.
    Apply,
}

/// The request identifier of a [`Raft`] replica that a [`Forwarder`] drives.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
#[non_exhaustive]
pub enum Caller<R> {
    /// A client of this replica.
    Client(R),
    /// A follower, with its number for the request. A leader also names itself, for a read that it may have to forward later.
    Follower(u32, u64),
}

/// A message between two [`Forwarder`]s.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
#[non_exhaustive]
pub enum PeerMessage<C, S: StateMachine<C>> {
    /// A message of Raft itself.
    Raft(RaftMessage<C, S>),
    /// A client's request, with the follower's number for it.
    Request(u64, ClientCommand<C, S::Query>),
    /// The reply to the request with this number, and the log index that it reflects.
    Reply(u64, Index, ClientReply<S::Reply>),
}

/// An action for the caller of a [`Forwarder`] to execute.
pub type ForwarderEffect<C, S, R> =
    Output<PeerMessage<C, S>, Record<C, S>, Timer, R, ClientReply<<S as StateMachine<C>>::Reply>>;

type HeldReply<R, T> = (R, ClientReply<T>);

/// A request that waits for a leader, or for the leader's reply.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
struct Forwarded<C, Q, R> {
    request: R,
    command: ClientCommand<C, Q>,
    /// True for a write that has been sent to a leader.
    may_have_effect: bool,
}

/// The volatile state with which a [`Raft`] replica forwards requests. Create a new one after a restart.
///
/// A write is forwarded once. If the leader changes or does not reply, it fails with [`ClientReply::Deposed`], because its outcome is unknown.
/// Requests are numbered by the clock, which must therefore keep running across restarts.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct Forwarder<C, S: StateMachine<C>, R> {
    mode: Forwarding,
    last_number: u64,
    /// The leader that has received the `unanswered` requests, and its term.
    leader: Option<(u32, Term)>,
    unanswered: SortedMap<u64, Forwarded<C, S::Query, R>>,
    /// The replies that wait for a log index, by that index and their request's number.
    held_replies: SortedMap<(Index, u64), HeldReply<R, S::Reply>>,
    replied_index: Index,
    /// Raft's outputs; empty between steps.
    buffer: Effects<C, S, Caller<R>>,
}

impl<C: Clone, S: StateMachine<C>, R> Forwarder<C, S, R> {
    /// Creates a forwarder without pending requests.
    pub fn new(mode: Forwarding) -> Self {
        Self {
            mode,
            last_number: 0,
            leader: None,
            unanswered: SortedMap::new(),
            held_replies: SortedMap::new(),
            replied_index: 0,
            buffer: Vec::new(),
        }
    }

    /// The highest log index that a reply from a leader has reflected.
    pub fn replied_index(&self) -> Index {
        self.replied_index
    }

    /// Like [`Raft::step`]. Pass the messages of other replicas to [`Self::receive`] instead.
    pub fn step(
        &mut self,
        raft: &mut Raft<C, S, Caller<R>>,
        now: Instant,
        mut input: Input<C, S, Caller<R>>,
        out: &mut Vec<ForwarderEffect<C, S, R>>,
    ) {
        let may_forward = self.mode != Forwarding::Redirect && raft.leader() != Some(raft.me());
        let command = match &input {
            Input::Request { command, .. } => may_forward.then(|| command.clone()),
            Input::Read { query, .. } => may_forward.then(|| ClientCommand::Read(query.clone())),
            Input::Received { .. }
            | Input::Timer(_)
            | Input::Members(_)
            | Input::Persisted { .. } => None,
        };
        if self.mode == Forwarding::Apply && !may_forward {
            self.track_own_read(raft.me(), now, &mut input);
        }
        raft.step(now, input, &mut self.buffer);
        let redirect =
            self.buffer.pop_if(|output| command.is_some() && is_client_redirect::<C, S, R>(output));
        self.expire_requests(raft, now, out);
        self.follow_leader(raft, now, out);
        if let Some((command, Output::Reply { request: Caller::Client(request), .. })) =
            command.zip(redirect)
        {
            let number = self.next_number(now);
            self.unanswered.insert(number, Forwarded { request, command, may_have_effect: false });
            self.dispatch(raft, now, number, out);
        }
        self.flush(raft, out);
    }

    /// Handles a message from replica `from`.
    pub fn receive(
        &mut self,
        raft: &mut Raft<C, S, Caller<R>>,
        now: Instant,
        (from, message): (u32, PeerMessage<C, S>),
        out: &mut Vec<ForwarderEffect<C, S, R>>,
    ) {
        match message {
            PeerMessage::Raft(message) => {
                self.step(raft, now, Input::Received { from, message }, out);
            }
            PeerMessage::Request(number, command) => {
                let request = Caller::Follower(from, number);
                self.step(raft, now, Input::Request { request, command }, out);
            }
            PeerMessage::Reply(number, _, ClientReply::NotLeader { .. })
                if self.can_repeat(number) => {}
            PeerMessage::Reply(number, index, answer) => {
                if let Some(Forwarded { request, .. }) = self.unanswered.remove(&number) {
                    let waits =
                        self.mode == Forwarding::Apply && matches!(answer, ClientReply::Done(_));
                    self.replied_index = self.replied_index.max(index);
                    self.held_replies
                        .insert((if waits { index } else { 0 }, number), (request, answer));
                    self.flush(raft, out);
                }
            }
        }
    }

    /// Calls a method of `raft` that has outputs, such as [`Raft::transfer_leadership`].
    pub fn run(
        &mut self,
        raft: &mut Raft<C, S, Caller<R>>,
        out: &mut Vec<ForwarderEffect<C, S, R>>,
        action: impl FnOnce(&mut Raft<C, S, Caller<R>>, &mut Effects<C, S, Caller<R>>),
    ) {
        action(raft, &mut self.buffer);
        self.flush(raft, out);
    }

    fn next_number(&mut self, now: Instant) -> u64 {
        self.last_number = now.0.max(self.last_number + 1);
        self.last_number
    }

    /// Keeps a read of the leader's own client, so that the next leader can serve it if this one steps down.
    fn track_own_read(&mut self, me: u32, now: Instant, input: &mut Input<C, S, Caller<R>>) {
        if let Input::Read { request: caller @ Caller::Client(_), query, .. }
        | Input::Request {
            request: caller @ Caller::Client(_),
            command: ClientCommand::Read(query),
        } = input
        {
            let number = self.next_number(now);
            if let Caller::Client(request) = std::mem::replace(caller, Caller::Follower(me, number))
            {
                let command = ClientCommand::Read(query.clone());
                self.unanswered
                    .insert(number, Forwarded { request, command, may_have_effect: false });
            }
        }
    }

    /// True if a request may wait for the next leader.
    fn can_repeat(&self, number: u64) -> bool {
        self.mode == Forwarding::Apply
            && self.unanswered.get(&number).is_some_and(|pending| !pending.may_have_effect)
    }

    /// Passes a request to the leader, which may be this replica. Without a leader, the request waits or fails.
    fn dispatch(
        &mut self,
        raft: &mut Raft<C, S, Caller<R>>,
        now: Instant,
        number: u64,
        out: &mut Vec<ForwarderEffect<C, S, R>>,
    ) {
        let Some((to, pending)) = raft.leader().zip(self.unanswered.get_mut(&number)) else {
            if !self.can_repeat(number) || !raft.configuration().voters().contains(raft.me()) {
                self.fail(number, out);
            }
            return;
        };
        let command = pending.command.clone();
        pending.may_have_effect = !matches!(command, ClientCommand::Read(_));
        if to == raft.me() {
            let request = Caller::Follower(to, number);
            raft.step(now, Input::Request { request, command }, &mut self.buffer);
        } else {
            out.push(Output::Send { to, message: PeerMessage::Request(number, command) });
        }
    }

    fn fail(&mut self, number: u64, out: &mut Vec<ForwarderEffect<C, S, R>>) {
        if let Some(Forwarded { request, may_have_effect, .. }) = self.unanswered.remove(&number) {
            let answer = if may_have_effect {
                ClientReply::Deposed
            } else {
                ClientReply::NotLeader { hint: None }
            };
            out.push(Output::Reply { request, answer });
        }
    }

    /// Repeats or fails the unanswered requests if the leader has changed.
    fn follow_leader(
        &mut self,
        raft: &mut Raft<C, S, Caller<R>>,
        now: Instant,
        out: &mut Vec<ForwarderEffect<C, S, R>>,
    ) {
        let leader = raft.leader().map(|leader| (leader, raft.term()));
        if std::mem::replace(&mut self.leader, leader) == leader {
            return;
        }
        let numbers: Vec<_> = self.unanswered.keys().copied().collect();
        for number in numbers {
            if self.can_repeat(number) {
                self.dispatch(raft, now, number, out);
            } else {
                self.fail(number, out);
            }
        }
    }

    /// Fails the requests that have waited too long.
    fn expire_requests(
        &mut self,
        raft: &Raft<C, S, Caller<R>>,
        now: Instant,
        out: &mut Vec<ForwarderEffect<C, S, R>>,
    ) {
        while let Some((&number, _)) = self.unanswered.first_key_value()
            && now.since(Instant(number)) > REPLY_TIMEOUT + raft.parameters.election_min * 2
        {
            self.fail(number, out);
        }
    }

    /// Outputs the held replies that are ready, and then Raft's outputs.
    fn flush(&mut self, raft: &Raft<C, S, Caller<R>>, out: &mut Vec<ForwarderEffect<C, S, R>>) {
        let stored_index = raft.last_applied().min(raft.durability.durable_index());
        while self.held_replies.first_key_value().is_some_and(|(key, _)| key.0 <= stored_index)
            && let Some((_, (request, answer))) = self.held_replies.pop_first()
        {
            out.push(Output::Reply { request, answer });
        }
        let redirects = self.mode == Forwarding::Redirect;
        out.extend(self.buffer.drain(..).filter_map(|output| {
            Some(match output {
                Output::Send { to, message } => {
                    Output::Send { to, message: PeerMessage::Raft(message) }
                }
                Output::Reply { request, mut answer } => {
                    if let ClientReply::NotLeader { hint } = &mut answer {
                        *hint = hint.filter(|_| redirects);
                    }
                    match request {
                        Caller::Client(request) => Output::Reply { request, answer },
                        Caller::Follower(to, number) if to == raft.me() => {
                            // `follow_leader` has taken over the reads of a leader that stepped down.
                            if matches!(answer, ClientReply::NotLeader { .. }) {
                                return None;
                            }
                            Output::Reply {
                                request: self.unanswered.remove(&number)?.request,
                                answer,
                            }
                        }
                        Caller::Follower(to, number) => {
                            let message = PeerMessage::Reply(number, raft.last_applied(), answer);
                            Output::Send { to, message }
                        }
                    }
                }
                Output::Persist(record) => Output::Persist(record),
                Output::SetTimer { timer, min, max } => Output::SetTimer { timer, min, max },
                Output::CancelTimer(timer) => Output::CancelTimer(timer),
            })
        }));
    }
}

fn is_client_redirect<C, S: StateMachine<C>, R>(output: &super::Effect<C, S, Caller<R>>) -> bool {
    matches!(
        output,
        Output::Reply { request: Caller::Client(_), answer: ClientReply::NotLeader { .. } }
    )
}
