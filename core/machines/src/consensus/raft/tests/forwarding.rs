//! Forwarded requests, in random runs and in every short run. Messages may be reordered or lost, and disks sync at once.

use std::collections::{BTreeSet, VecDeque};
use std::hash::{DefaultHasher, Hash, Hasher};

use netsplit_base::machine::Output;
use netsplit_base::time::{Instant, Span};

use super::super::super::{ClientCommand, ClientReply};
use super::super::{
    Caller, Durable, Forwarder, Forwarding, Input, Members, Parameters, PeerMessage, Raft, Timer,
};
use super::Journal;
use super::cluster::Rng;

type Message = PeerMessage<u32, Journal>;
type Member = (Raft<u32, Journal, Caller<u32>>, Forwarder<u32, Journal, u32>);

#[derive(Clone, Hash)]
enum Event {
    Deliver(u32, Message),
    Timeout(Timer),
    /// A client's request, which is a read if its number is odd.
    Ask(u32),
}

#[derive(Clone, Hash)]
struct World {
    mode: Forwarding,
    now: Instant,
    members: Vec<Member>,
    pending: Vec<(u32, Event)>,
    /// The open requests, each with the length of the journal that had been acknowledged when it began.
    open_requests: Vec<(u32, u64)>,
    acknowledged_length: u64,
    /// The successful replies of followers.
    forwarded_count: u32,
}

impl World {
    /// A group that replica 0 leads.
    fn new(mode: Forwarding, replicas: u32) -> Self {
        let member = |me| {
            let members = Members::first(replicas);
            let parameters = Parameters { announce_commits: true, ..Parameters::default() };
            let raft = Raft::recover(me, members, parameters, Durable::default(), &mut Vec::new());
            (raft, Forwarder::new(mode))
        };
        let mut world = Self {
            mode,
            now: Instant::ZERO,
            members: (0..replicas).map(member).collect(),
            pending: vec![(0, Event::Timeout(Timer::Election))],
            open_requests: Vec::new(),
            acknowledged_length: 0,
            forwarded_count: 0,
        };
        while !world.pending.is_empty() {
            world.run(0);
        }
        world
    }

    fn run(&mut self, index: usize) {
        let (me, event) = self.pending.remove(index);
        let (raft, forwarder) = &mut self.members[me as usize];
        let mut out = Vec::new();
        match event {
            Event::Deliver(from, message) => {
                forwarder.receive(raft, self.now, (from, message), &mut out);
            }
            Event::Timeout(timer) => forwarder.step(raft, self.now, Input::Timer(timer), &mut out),
            Event::Ask(number) => {
                self.open_requests.push((number, self.acknowledged_length));
                let write = ClientCommand::Execute { stamp: None, command: number };
                let command = if number % 2 == 1 { ClientCommand::Read(()) } else { write };
                let input = Input::Request { request: Caller::Client(number), command };
                forwarder.step(raft, self.now, input, &mut out);
            }
        }
        while !out.is_empty() {
            match out.remove(0) {
                Output::Send { to, message } => {
                    self.pending.push((to, Event::Deliver(me, message)));
                }
                Output::Persist(_) => {
                    let (raft, forwarder) = &mut self.members[me as usize];
                    forwarder.step(raft, self.now, Input::Persisted { records: 1 }, &mut out);
                }
                Output::Reply { request, answer } => self.check_reply(me, request, &answer),
                Output::SetTimer { .. } | Output::CancelTimer(_) => {}
            }
        }
    }

    fn check_reply(&mut self, me: u32, number: u32, answer: &ClientReply<u64>) {
        let position = self.open_requests.iter().position(|(open, _)| *open == number);
        let (_, min_length) = self.open_requests.remove(position.expect("one reply per request"));
        assert!(!matches!(answer, ClientReply::NotLeader { hint: Some(_) }), "a redirect");
        let &ClientReply::Done(length) = answer else {
            return;
        };
        assert!(length >= min_length, "request {number} misses an acknowledged write");
        let has_applied = |(raft, _): &Member| {
            let journal = &raft.state().0;
            journal.len() as u64 >= length
                && (number % 2 == 1 || journal[length as usize - 1] == number)
        };
        assert!(self.members.iter().any(has_applied));
        assert!(self.mode == Forwarding::Proxy || has_applied(&self.members[me as usize]));
        self.acknowledged_length = self.acknowledged_length.max(length);
        self.forwarded_count += u32::from(self.members[me as usize].0.leader() != Some(me));
    }
}

#[test]
fn forwarded_requests_are_linearizable_and_get_one_reply_in_random_runs() {
    for (seed, mode) in (0..20).zip([Forwarding::Proxy, Forwarding::Apply].into_iter().cycle()) {
        let mut world = World::new(mode, 3);
        let mut rng = Rng(seed);
        for number in 0..2_000 {
            let me = rng.next_below(3) as u32;
            match rng.next_below(200) {
                0 => world.pending.push((me, Event::Timeout(Timer::Election))),
                1..10 => world.pending.push((me, Event::Timeout(Timer::Heartbeat))),
                10..25 => world.pending.push((me, Event::Ask(number))),
                25..30 => drop(world.pending.pop()),
                30.. if world.pending.is_empty() => {}
                30.. => world.run(rng.next_below(world.pending.len() as u64) as usize),
            }
        }
        assert!(world.forwarded_count > 10, "seed {seed}");
        // Requests whose message was lost time out.
        for round in 0..10 {
            world.now += Span::from_millis(10_000);
            world.pending.extend((round == 0).then_some((0, Event::Timeout(Timer::Election))));
            world.pending.extend((0..3).map(|me| (me, Event::Timeout(Timer::Heartbeat))));
            let has_leader = |(raft, _): &Member| raft.leader() == Some(raft.me());
            if round > 0 && !world.members.iter().any(has_leader) {
                world.pending.push((round % 3, Event::Timeout(Timer::Election)));
            }
            while !world.pending.is_empty() {
                world.run(0);
            }
        }
        assert_eq!(world.open_requests, [], "seed {seed}");
    }
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn forwarded_requests_are_linearizable_in_every_run_with_a_leader_change() {
    let hash = |value: &dyn Fn(&mut DefaultHasher)| {
        let mut hasher = DefaultHasher::new();
        value(&mut hasher);
        hasher.finish()
    };
    for mode in [Forwarding::Proxy, Forwarding::Apply] {
        let mut start = World::new(mode, 2);
        let events = [Event::Ask(0), Event::Ask(1), Event::Timeout(Timer::Election)];
        start.pending.extend(events.map(|event| (1, event)));
        let mut frontier = VecDeque::from([start]);
        let mut seen = BTreeSet::new();
        let mut most_forwarded = 0;
        while let Some(world) = frontier.pop_front() {
            most_forwarded = most_forwarded.max(world.forwarded_count);
            for index in 0..world.pending.len() {
                let mut next = world.clone();
                next.run(index);
                next.pending.sort_by_cached_key(|event| hash(&|hasher| event.hash(hasher)));
                if seen.insert(hash(&|hasher| next.hash(hasher))) {
                    frontier.push_back(next);
                }
            }
        }
        assert_eq!(most_forwarded, 2, "{} states", seen.len());
    }
}
