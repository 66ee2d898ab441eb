//! The log of a coordinator on several processes that agree on it by Raft: who leads next knows every decision, and goes on.
//!
//! ```text
//! leader     Committed --> majority has it --> answer, commit to all
//!    X
//! next one   leads --> reads the log --> tells decisions, answers whoever is in doubt
//! ```
//!
//! Gray and Lamport 2006, "Consensus on transaction commit", section 5, compare this with a commit that needs no coordinator at all.

use std::collections::VecDeque;

use netsplit_base::machine::Output;
use netsplit_base::time::{Instant, Span};
use netsplit_engine::driver::raft;
use netsplit_engine::driver::{
    Driver, Effect, Protocol, Replica, Runtime, TaskId, TimerKey, Timers,
};
use netsplit_engine::packet::Request;
use netsplit_engine::protocols::saga::waiting::Waiting;
use netsplit_engine::vocabulary::{MessageKind, Observed, Outcome, ReplicaRole, ReportName};
use netsplit_machines::consensus::raft::{
    Content, Durable, Index, Input, Members, Parameters, Raft, RaftMessage, Record, Role, Timer,
};
use netsplit_machines::consensus::{ClientCommand, ClientReply, Payload, StateMachine};
use netsplit_machines::transactions::saga::Command;
use netsplit_machines::transactions::two_phase::CoordinatorRecord;

use super::coordinator::Done;

/// A decision in the log.
type Decided = CoordinatorRecord<Command>;

/// A copy of the log, and what waits until others have it too.
pub(super) struct GroupLog {
    pub(super) replica: Replica<Member>,
    /// Effects, each with the index up to which the log must be committed.
    waiting: VecDeque<(Index, Waiting<Done>)>,
    /// The term in which the coordinator works here.
    serves: Option<u64>,
}

/// A change of the coordinator's place.
pub(super) enum Turn {
    /// It works here from now on, in that term, with what the log says.
    Serves(u64, Vec<Decided>),
    /// It works here no more.
    Deposed,
}

impl GroupLog {
    pub(super) fn new(number: u32, copies: u32) -> Self {
        Self {
            replica: Replica::new(number, Member::new(number, copies)),
            waiting: VecDeque::new(),
            serves: None,
        }
    }

    fn raft(&self) -> &Raft<Decided, Nothing, TaskId> {
        &self.replica.protocol.raft
    }

    /// The process that leads, as far as this one knows, by its number from 1; 0 if it knows none.
    pub(super) fn hint(&self) -> u32 {
        self.raft().leader().map_or(0, |leader| leader + 1)
    }

    /// True if the coordinator works here.
    pub(super) fn serves(&self) -> bool {
        self.serves.is_some()
    }

    pub(super) fn crash(&mut self, run: &mut dyn Runtime) {
        self.replica.crash(run);
        self.waiting.clear();
        self.serves = None;
    }

    /// Puts what a coordinator persists into the log, and keeps what must wait for it. Returns the rest, to be done at once.
    pub(super) fn part(
        &mut self,
        doing: Vec<Done>,
        mut news: Option<Observed>,
        run: &mut dyn Runtime,
    ) -> Vec<Done> {
        let (mut now, mut after) = (Vec::new(), None);
        for output in doing {
            match output {
                Output::Persist(command) => {
                    // Nobody asks for an answer: whoever waits is told by what follows.
                    let request = TaskId::default();
                    let stamp = None;
                    let command = ClientCommand::Execute { stamp, command };
                    self.replica.step(Input::Request { request, command }, run);
                    let last = self.raft().log().last().index;
                    after = Some(last);
                    let fact = news.take().map(Waiting::Fact);
                    self.waiting.extend(fact.map(|fact| (last, fact)));
                }
                Output::Send { .. } | Output::Reply { .. } => match after {
                    Some(last) => self.waiting.push_back((last, Waiting::Output(output))),
                    None => now.push(output),
                },
                Output::SetTimer { .. } | Output::CancelTimer(_) => now.push(output),
            }
        }
        now
    }

    /// The next effect whose records a majority has.
    pub(super) fn next_ready(&mut self) -> Option<Waiting<Done>> {
        let committed = self.raft().commit_index();
        let is_ready = self
            .waiting
            .front()
            .is_some_and(|(index, _)| *index <= committed);
        let ready = is_ready.then(|| self.waiting.pop_front());
        ready.flatten().map(|(_, effect)| effect)
    }

    /// The change of the coordinator's place since the last question. A leader serves once it knows all earlier decisions.
    pub(super) fn turn(&mut self) -> Option<Turn> {
        let raft = self.raft();
        let (term, committed) = (raft.term(), raft.commit_index());
        let knows_all = raft
            .log()
            .get(committed)
            .is_some_and(|last| last.term == term);
        let serves = (raft.role() == Role::Leader && knows_all).then_some(term);
        if serves == self.serves {
            return None;
        }
        // Another term of the same process is another life: what was under way is dropped first.
        let turn = match serves {
            Some(term) if self.serves.is_none() => Turn::Serves(term, self.decided()),
            Some(_) | None => Turn::Deposed,
        };
        self.serves = serves.filter(|_| matches!(turn, Turn::Serves(..)));
        if self.serves.is_none() {
            self.waiting.clear();
        }
        Some(turn)
    }

    /// The decisions in the log, as far as a majority has them.
    fn decided(&self) -> Vec<Decided> {
        let committed = self.raft().commit_index();
        let entries = self.raft().log().iter();
        let entries = entries.take_while(|(index, _)| *index <= committed);
        let decided = entries.filter_map(|(_, entry)| match &entry.content {
            Content::Payload(Payload::Command { command, .. }) => Some(command.clone()),
            Content::Payload(Payload::Noop) | Content::Configuration(_) => None,
        });
        decided.collect()
    }
}

/// The state that the log comes to: none, since who leads reads the log itself.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Default)]
pub(super) struct Nothing;

impl StateMachine<Decided> for Nothing {
    type Query = ();
    type Reply = ();

    fn apply(&mut self, _: &Decided) {}

    fn query(&self, (): &()) {}

    fn size(&self) -> u64 {
        0
    }
}

/// A member of the group, and its timers.
pub(super) struct Member {
    raft: Raft<Decided, Nothing, TaskId>,
    timers: Timers<3>,
    number: u32,
    copies: u32,
    /// Its role and term, as they were observed last.
    noted: Option<(ReplicaRole, u32)>,
}

impl Member {
    fn new(number: u32, copies: u32) -> Self {
        let nothing = &mut Vec::new();
        Self {
            raft: start(number, copies, Durable::default(), nothing),
            timers: Timers::default(),
            number,
            copies,
            noted: None,
        }
    }

    fn role(&self) -> ReplicaRole {
        raft::role(self.raft.role())
    }
}

fn start(
    number: u32,
    copies: u32,
    durable: Durable<Decided, Nothing>,
    doing: &mut Vec<Effect<Member>>,
) -> Raft<Decided, Nothing, TaskId> {
    let parameters = Parameters {
        election_min: Span::from_millis(300),
        election_max: Span::from_millis(600),
        heartbeat: Span::from_millis(75),
        ..Parameters::default()
    };
    Raft::recover(number, Members::first(copies), parameters, durable, doing)
}

impl Protocol for Member {
    type Message = RaftMessage<Decided, Nothing>;
    type Record = Record<Decided, Nothing>;
    type Timer = Timer;
    type Reply = ClientReply<()>;
    type Input = Input<Decided, Nothing, TaskId>;

    fn recover(&mut self, _: u32, log: &[Self::Record], doing: &mut Vec<Effect<Self>>) {
        let durable = Durable::restored(log);
        self.raft = start(self.number, self.copies, durable, doing);
    }

    fn step(&mut self, now: Instant, input: Self::Input, doing: &mut Vec<Effect<Self>>) {
        self.raft.step(now, input, doing);
    }

    fn stop(&mut self, _: &[Self::Record], _: &mut dyn Runtime) {
        self.timers.stop();
        self.noted = None;
    }

    /// Requests are for the coordinator, which says what is to be kept.
    fn requested(_: TaskId, _: &Request, _: u64) -> Result<Self::Input, Outcome> {
        Err(Outcome::Error)
    }

    fn received(from: u32, message: Self::Message) -> Self::Input {
        Input::Received { from, message }
    }

    fn synced(&mut self, _: u64, new: u64) -> Self::Input {
        Input::Persisted { records: new }
    }

    fn setting(&mut self, timer: Timer) -> TimerKey {
        self.timers.set(timer as usize)
    }

    fn expired(&mut self, key: TimerKey) -> Option<Self::Input> {
        let timer = self.timers.expired(key)?;
        Some(Input::Timer(raft::TIMERS[timer]))
    }

    fn kind(message: &Self::Message) -> MessageKind {
        raft::kind(message)
    }

    fn outcome(_: &Self::Reply) -> (Outcome, u32) {
        (Outcome::Success, 0)
    }

    fn leads(&self) -> Option<u64> {
        (self.raft.role() == Role::Leader).then(|| self.raft.term())
    }

    fn observe_step(&mut self, run: &mut dyn Runtime) {
        let (role, term) = (self.role(), self.raft.term() as u32);
        if self.noted.replace((role, term)) != Some((role, term)) {
            run.observe(Observed::Became { role, term });
        }
    }

    fn report(&mut self, run: &mut dyn Runtime) {
        run.report(&[
            (ReportName::Role, self.role() as u64),
            (ReportName::Term, self.raft.term()),
            (ReportName::LogLength, self.raft.log().last().index),
            (ReportName::CommitIndex, self.raft.commit_index()),
        ]);
    }
}
