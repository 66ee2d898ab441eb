//! Every run of three servers that choose a value for two or three clients, with state counts compared to Stateright's.
//!
//! The model is Stateright's `paxos` example: each client writes once to a server of its own, and then reads from the
//! next one; a server answers reads when it knows what was chosen; messages arrive in any order or never, and no server crashes.
//! In both checkers a message without effect stays in flight, so equal rules give equal state counts.

use super::super::{Accepted, Ballot, Decree};
use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::hash::{DefaultHasher, Hash, Hasher};

const STATE_COUNTS_FILE: &str = "counts/stateright.csv";
const SERVERS: u32 = 3;
const QUORUM: u32 = 2;

/// A message of the model. A proposed value is the ID of the client that proposes it.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
enum ModelMessage {
    Put,
    PutOk,
    Get,
    GetOk(u32),
    Prepare(Ballot),
    Promise(Ballot, Option<(Ballot, u32)>),
    Accept(Ballot, u32),
    Accepted(Ballot),
    Decided(Ballot, u32),
}

#[derive(Clone, PartialEq, Eq, Hash, Default)]
struct Server {
    decree: Decree<u32>,
    /// The client whose request this server is handling.
    current_client: Option<u32>,
    has_decided: bool,
}

/// A client, and the real-time order of its operations.
#[derive(Clone, PartialEq, Eq, Hash, Default)]
struct Client {
    /// Number of completed operations: the write, then the read.
    completed_operations: u32,
    /// Number of operations that each client had completed when this client's read began.
    completed_before_read: Vec<u32>,
    /// The value that the client's read returned.
    read_value: Option<u32>,
}

#[derive(Clone, PartialEq, Eq, Hash)]
struct ModelState {
    servers: Vec<Server>,
    clients: Vec<Client>,
    /// The number of in-flight copies of each `(sender, receiver, message)`. Client IDs follow server IDs.
    in_flight: BTreeMap<(u32, u32, ModelMessage), u32>,
}

impl ModelState {
    fn new(clients: u32) -> Self {
        let put = |client| ((SERVERS + client, client % SERVERS, ModelMessage::Put), 1);
        Self {
            servers: vec![Server::default(); SERVERS as usize],
            clients: vec![Client::default(); clients as usize],
            in_flight: (0..clients).map(put).collect(),
        }
    }

    fn send(&mut self, from: u32, to: u32, payload: ModelMessage) {
        *self.in_flight.entry((from, to, payload)).or_default() += 1;
    }

    fn broadcast(&mut self, me: u32, payload: &ModelMessage) {
        let others = (0..SERVERS).filter(|other| *other != me);
        others.for_each(|to| self.send(me, to, *payload));
    }

    /// Returns the state after `message` is delivered, or `None` if the message has no effect.
    fn after_delivery(&self, message: &(u32, u32, ModelMessage)) -> Option<Self> {
        let mut successor = self.clone();
        let (from, to, payload) = *message;
        if let Some(count) = successor.in_flight.get_mut(message) {
            *count -= 1;
        }
        successor.in_flight.retain(|_, count| *count > 0);
        let has_effect = match to.checked_sub(SERVERS) {
            Some(client) => successor.deliver_to_client(client, &payload),
            None => successor.deliver_to_server(to, from, payload),
        };
        has_effect.then_some(successor)
    }

    fn deliver_to_client(&mut self, client: u32, payload: &ModelMessage) -> bool {
        let completed_counts: Vec<_> =
            self.clients.iter().map(|client| client.completed_operations).collect();
        let client_state = &mut self.clients[client as usize];
        match (payload, client_state.completed_operations) {
            (ModelMessage::PutOk, 0) => {
                (client_state.completed_operations, client_state.completed_before_read) =
                    (1, completed_counts);
                client_state.completed_before_read[client as usize] = 0;
                self.send(SERVERS + client, (client + 1) % SERVERS, ModelMessage::Get);
            }
            (ModelMessage::GetOk(value), 1) => {
                (client_state.completed_operations, client_state.read_value) = (2, Some(*value));
            }
            (_, _) => return false,
        }
        true
    }

    fn deliver_to_server(&mut self, me: u32, from: u32, payload: ModelMessage) -> bool {
        let server = &mut self.servers[me as usize];
        if server.has_decided {
            let value = server.decree.accepted.as_ref().map(|last| last.value);
            let answer = value.filter(|_| payload == ModelMessage::Get).map(ModelMessage::GetOk);
            let has_reply = answer.is_some();
            if let Some(payload) = answer {
                self.send(me, from, payload);
            }
            return has_reply;
        }
        match payload {
            ModelMessage::Put if server.current_client.is_none() => {
                self.start_ballot(me, from - SERVERS);
            }
            ModelMessage::Prepare(ballot) => {
                let Ok(accepted) = server.decree.prepare(ballot) else {
                    return false;
                };
                let accepted = accepted.map(|last| (last.ballot, last.value));
                self.send(me, from, ModelMessage::Promise(ballot, accepted));
            }
            ModelMessage::Promise(ballot, accepted) => {
                return self.handle_promise(me, from, ballot, accepted);
            }
            ModelMessage::Accept(ballot, value) => {
                if server.decree.accept(ballot, value).is_err() {
                    return false;
                }
                self.send(me, from, ModelMessage::Accepted(ballot));
            }
            ModelMessage::Accepted(ballot) => return self.handle_accepted(me, from, ballot),
            ModelMessage::Decided(ballot, value) => {
                server.decree.ballot = ballot;
                server.decree.accepted = Some(Accepted { ballot, value });
                server.has_decided = true;
            }
            ModelMessage::Put
            | ModelMessage::PutOk
            | ModelMessage::Get
            | ModelMessage::GetOk(_) => return false,
        }
        true
    }

    /// Starts a ballot. A server's messages to itself are delivered immediately.
    fn start_ballot(&mut self, me: u32, client: u32) {
        let server = &mut self.servers[me as usize];
        server.current_client = Some(client);
        let ballot = server.decree.stand(me, Ballot::default());
        let accepted = server.decree.accepted.clone();
        let new_value = || client;
        server.decree.count_promise(me, ballot, accepted, QUORUM, new_value);
        self.broadcast(me, &ModelMessage::Prepare(ballot));
    }

    fn handle_promise(
        &mut self,
        me: u32,
        from: u32,
        ballot: Ballot,
        accepted: Option<(Ballot, u32)>,
    ) -> bool {
        let server = &mut self.servers[me as usize];
        if ballot != server.decree.ballot {
            return false;
        }
        let accepted = accepted.map(|(ballot, value)| Accepted { ballot, value });
        let requester = server.current_client.expect("it has asked for promises");
        let proposal = server.decree.count_promise(from, ballot, accepted, QUORUM, || requester);
        if let Some(value) = proposal {
            server.decree.accept(ballot, value).expect("it is its own");
            server.decree.count_accept(me, ballot, QUORUM);
            self.broadcast(me, &ModelMessage::Accept(ballot, value));
        }
        true
    }

    fn handle_accepted(&mut self, me: u32, from: u32, ballot: Ballot) -> bool {
        let server = &mut self.servers[me as usize];
        if ballot != server.decree.ballot {
            return false;
        }
        if let Some(value) = server.decree.count_accept(from, ballot, QUORUM) {
            server.has_decided = true;
            self.broadcast(me, &ModelMessage::Decided(ballot, value));
            self.send(me, SERVERS + value, ModelMessage::PutOk);
        }
        true
    }

    /// Checks that all learners agree on the chosen value, and that no client has read another.
    fn check_agreement(&self) {
        let decided_servers = self.servers.iter().filter(|server| server.has_decided);
        let learned_values = decided_servers.filter_map(|server| server.decree.accepted.as_ref());
        let read_values = self.clients.iter().filter_map(|client| client.read_value);
        let values: BTreeSet<_> =
            learned_values.map(|last| last.value).chain(read_values).collect();
        assert!(values.len() <= 1, "{values:?} were chosen");
    }
}

fn hash(world: &ModelState) -> u64 {
    let mut hasher = DefaultHasher::new();
    world.hash(&mut hasher);
    hasher.finish()
}

/// Returns the numbers of distinct states and of generated states, including the initial one.
fn count_states(clients: u32) -> (u64, u64) {
    let initial_world = ModelState::new(clients);
    let mut seen = BTreeSet::from([hash(&initial_world)]);
    let mut frontier = VecDeque::from([initial_world]);
    let mut generated_count = 1;
    while let Some(world) = frontier.pop_front() {
        world.check_agreement();
        for successor in world.in_flight.keys().filter_map(|message| world.after_delivery(message))
        {
            generated_count += 1;
            if seen.insert(hash(&successor)) {
                frontier.push_back(successor);
            }
        }
    }
    (seen.len() as u64, generated_count)
}

#[test]
#[ignore = "needs the shared data"]
fn shared_data_state_counts_match_stateright() {
    let text = std::fs::read_to_string(crate::shared_data::path(STATE_COUNTS_FILE)).unwrap();
    let row = text.lines().find_map(|line| line.strip_prefix("paxos,2 clients / 3 servers,"));
    let mut counts = row.expect("a row of two clients").split(',');
    let mut next_count = || -> u64 { counts.next().unwrap().parse().unwrap() };
    assert_eq!(count_states(2), (next_count(), next_count()));
}
