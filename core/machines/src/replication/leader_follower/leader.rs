//! Leader: takes writes, sends its log to the followers, and confirms what enough of them have on disk.

use std::collections::VecDeque;

use netsplit_base::time::{Instant, Span};

use super::follower::{Replica, Role};

use super::{Acknowledge, Answer, Entry, Message, Output, Position, Reads, Reply, Request, Timer};

/// The most entries of one message.
const BATCH: usize = 64;

/// Entries that may be on their way to a follower before it has acknowledged any.
const WINDOW: u64 = 1024;

/// State of a replica that leads.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub(super) struct Leader<T> {
    /// The last entry that it had when it was appointed.
    start: u64,
    /// The last index that may be sent.
    released: u64,
    /// The later ones, each with the time from which it may be sent.
    held: VecDeque<(Instant, u64)>,
    /// By number of the replica; its own is not used.
    followers: Vec<Progress>,
    /// The last index that enough replicas have.
    confirmed: u64,
    /// Answers that wait until an index is confirmed, in order.
    waiting: VecDeque<(u64, T, Answer)>,
}

/// How far a follower is.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
struct Progress {
    /// The last index that was sent to it.
    sent: u64,
    /// The last index that it has on disk; `None` until it has answered.
    stored: Option<u64>,
    /// True if it has acknowledged something since the last repetition.
    moved: bool,
    /// True once all entries that it missed have been sent. Under steady load it catches up only if writes then wait for it.
    is_streaming: bool,
    /// End of the time in which it may answer bounded reads, unless that is over.
    reads_until: Option<Instant>,
}

impl<T> Leader<T> {
    /// Answers everybody who waits: nobody knows what will become of their writes.
    pub(super) fn depose(self, out: &mut Vec<Output<T>>) {
        let replies = self.waiting.into_iter().map(|(_, request, _)| {
            let answer = Answer::new(Reply::Deposed);
            Output::Reply { request, answer }
        });
        out.extend(replies);
    }

    /// The last index that reads may show: all that was ever confirmed is up to there.
    pub(super) fn shown(&self) -> u64 {
        self.confirmed.max(self.start)
    }

    /// A follower may answer reads until then.
    pub(super) fn lets_read(&mut self, follower: u32, until: Instant) {
        let own = &mut self.followers[follower as usize].reads_until;
        *own = Some(until).max(*own);
    }

    /// The last index that this many followers have stored.
    fn stored_by(&self, followers: u32) -> u64 {
        let stored = self.followers.iter().map(|one| one.stored.unwrap_or(0));
        let copies = |index: u64| stored.clone().filter(|own| *own >= index).count();
        let reached = stored
            .clone()
            .filter(|index| copies(*index) >= followers as usize);
        reached.max().unwrap_or(0)
    }

    /// The last index that leaves no follower which may answer reads more than so many versions behind.
    fn furthest(&self, versions: u32) -> Option<u64> {
        let reading = self
            .followers
            .iter()
            .filter(|one| one.reads_until.is_some());
        let slowest = reading.map(|one| one.stored.unwrap_or(0)).min()?;
        Some(slowest + u64::from(versions))
    }
}

impl<T: Clone> Replica<T> {
    /// Begins to lead: the followers are asked how far their logs are the same.
    pub(super) fn lead(&mut self, now: Instant, out: &mut Vec<Output<T>>) {
        let start = self.log.last().index;
        if self.settings.shows_only_confirmed() {
            // News of the last confirmations may not have come. Reads wait until all of it is confirmed anew.
            self.log.apply(start);
        }
        let progress = |replica| Progress {
            sent: start,
            stored: None,
            moved: false,
            is_streaming: false,
            // The leader before it may have let them read.
            reads_until: (replica != self.me).then_some(now + self.settings.bound),
        };
        self.role = Role::Leader(Leader {
            start,
            released: start,
            held: VecDeque::new(),
            followers: (0..self.settings.replicas).map(progress).collect(),
            confirmed: 0,
            waiting: VecDeque::new(),
        });
        self.repeat(out);
        self.confirm(out);
    }

    /// The last entry is confirmed.
    fn written(&self) -> Answer {
        let carries = matches!(self.settings.reads, Reads::OwnWrites | Reads::Causal);
        let seen = if carries { self.log.last().index } else { 0 };
        let reply = Reply::Written;
        Answer { reply, seen }
    }

    fn others(&self) -> impl Iterator<Item = u32> + use<T> {
        let me = self.me;
        (0..self.settings.replicas).filter(move |one| *one != me)
    }

    pub(super) fn lead_request(
        &mut self,
        now: Instant,
        request: T,
        what: Request,
        out: &mut Vec<Output<T>>,
    ) {
        let (key, expected, value) = match what {
            // The disk of a follower may have been faster: the client has seen there what is still on its way to the own one.
            Request::Read { key, seen } if self.is_on_its_way(seen) => {
                let answer = self.value_to_be(key);
                return self.wait(request, answer, out);
            }
            Request::Read { key, .. } => {
                let answer = self.value_of(key);
                return self.answer_read(request, answer, out);
            }
            Request::Write { key, value } => (key, None, value),
            Request::CompareAndSet {
                key,
                expected,
                value,
            } => (key, Some(expected), value),
        };
        if expected.is_some_and(|expected| self.log.newest(key).0 != expected) {
            return self.wait(request, Answer::new(Reply::Other), out);
        }
        let term = self.term;
        let entry = Entry { term, key, value };
        // On its way to the followers while the own disk writes: a leader that crashes in between does not lead again.
        let record = self.log.append(entry);
        self.hold(now, out);
        out.push(Output::Persist(record));
        let answer = self.written();
        self.wait(request, answer, out);
    }

    fn is_on_its_way(&self, index: u64) -> bool {
        self.log.applied() < index && index <= self.log.last().index
    }

    /// Holds the last entry back for as long as entries wait, or sends it at once.
    fn hold(&mut self, now: Instant, out: &mut Vec<Output<T>>) {
        let (lag, last) = (self.settings.lag, self.log.last().index);
        let Role::Leader(led) = &mut self.role else {
            return;
        };
        led.held.push_back((now + lag, last));
        if lag == Span::ZERO {
            self.release(now, out);
        } else if led.held.len() == 1 {
            out.push(Output::timer(Timer::Release, lag));
        }
    }

    /// Sends what has waited long enough.
    pub(super) fn release(&mut self, now: Instant, out: &mut Vec<Output<T>>) {
        let Role::Leader(led) = &mut self.role else {
            return;
        };
        while let Some((at, index)) = led.held.front().copied()
            && at <= now
        {
            led.released = index;
            led.held.pop_front();
        }
        if let Some((at, _)) = led.held.front() {
            out.push(Output::timer(Timer::Release, *at - now));
        }
        for follower in self.others() {
            self.feed(follower, out);
        }
    }

    /// Answers a read. Entries from earlier leaders may be shown only when they cannot be lost any more.
    fn answer_read(&mut self, request: T, answer: Answer, out: &mut Vec<Output<T>>) {
        if let Role::Leader(led) = &self.role
            && led.confirmed < led.start
        {
            self.wait(request, answer, out);
        } else {
            out.push(Output::Reply { request, answer });
        }
    }

    /// Answers when all that is in the log now is confirmed.
    fn wait(&mut self, request: T, answer: Answer, out: &mut Vec<Output<T>>) {
        let last = self.log.last().index;
        if let Role::Leader(led) = &mut self.role {
            led.waiting.push_back((last, request, answer));
        }
        self.confirm(out);
    }

    /// Sends a follower what it has not been sent, a batch at a time.
    fn feed(&mut self, to: u32, out: &mut Vec<Output<T>>) {
        let Role::Leader(led) = &mut self.role else {
            return;
        };
        let follower = &mut led.followers[to as usize];
        let on_the_way = follower.sent - follower.stored.unwrap_or(follower.sent);
        let waiting = led.released.saturating_sub(follower.sent) as usize;
        let entries = self.log.after(follower.sent, BATCH.min(waiting));
        if entries.is_empty() || on_the_way >= WINDOW {
            return;
        }
        let message = Message::Entries {
            term: self.term,
            start: led.start,
            after: self.log.at(follower.sent),
            entries: entries.to_vec(),
        };
        follower.sent += entries.len() as u64;
        out.push(Output::Send { to, message });
    }

    /// Repeats what was sent and not acknowledged. A follower that has not answered at all is asked how far its log is the same.
    pub(super) fn repeat(&mut self, out: &mut Vec<Output<T>>) {
        for to in self.others() {
            let Role::Leader(led) = &mut self.role else {
                return;
            };
            let follower = &mut led.followers[to as usize];
            match follower.stored {
                None => self.probe(to, out),
                Some(stored) if !follower.moved => {
                    follower.sent = stored;
                    self.feed(to, out);
                }
                Some(_) => follower.moved = false,
            }
        }
        self.announce(out);
        out.push(Output::timer(Timer::Repeat, self.settings.heartbeat));
    }

    /// Tells the followers what is confirmed, if their reads depend on that.
    fn announce(&self, out: &mut Vec<Output<T>>) {
        if let Role::Leader(led) = &self.role
            && self.settings.shows_only_confirmed()
        {
            let (term, last) = (self.term, self.log.at(led.confirmed));
            for to in self.others() {
                let message = Message::Confirmed { term, last };
                out.push(Output::Send { to, message });
            }
        }
    }

    /// Followers that have not asked for a whole bound answer no reads any more, and hold up no writes.
    pub(super) fn forget_readers(&mut self, now: Instant, out: &mut Vec<Output<T>>) {
        if let Role::Leader(led) = &mut self.role
            && self.settings.versions.is_some()
        {
            for follower in &mut led.followers {
                follower.reads_until.take_if(|until| *until < now);
            }
            self.confirm(out);
        }
    }

    /// Asks a follower whether its log is the same up to what was sent last.
    fn probe(&self, to: u32, out: &mut Vec<Output<T>>) {
        if let Role::Leader(led) = &self.role {
            let message = Message::Entries {
                term: self.term,
                start: led.start,
                after: self.log.at(led.followers[to as usize].sent),
                entries: Vec::new(),
            };
            out.push(Output::Send { to, message });
        }
    }

    /// A follower has everything up to an index on disk.
    pub(super) fn stored(&mut self, from: u32, index: u64, out: &mut Vec<Output<T>>) {
        let Role::Leader(led) = &mut self.role else {
            return;
        };
        let follower = &mut led.followers[from as usize];
        let before = follower
            .stored
            .replace(index.max(follower.stored.unwrap_or(0)));
        follower.moved = before != follower.stored;
        follower.sent = follower.sent.max(index);
        follower.is_streaming |= follower.sent >= led.released && self.present & 1 << from != 0;
        self.confirm(out);
        self.feed(from, out);
    }

    /// The log of a follower is another one: it goes on from the last entry that both can have.
    pub(super) fn differs(&mut self, from: u32, last: Position, out: &mut Vec<Output<T>>) {
        let common = last.index.min(self.log.up_to_term(last.term));
        if let Role::Leader(led) = &mut self.role {
            let follower = &mut led.followers[from as usize];
            follower.sent = common.max(follower.stored.unwrap_or(0));
            self.probe(from, out);
        }
    }

    /// The monitor names the replicas to wait for.
    pub(super) fn set_present(&mut self, present: u32) {
        if std::mem::replace(&mut self.present, present) != present
            && let Role::Leader(led) = &mut self.role
        {
            for (number, follower) in led.followers.iter_mut().enumerate() {
                follower.is_streaming &= present & 1 << number != 0;
            }
        }
    }

    /// Tells the monitor which followers have every acknowledged write. Later writes wait for these followers.
    pub(super) fn report_in_sync(&self, asked: Instant, out: &mut Vec<Output<T>>) {
        let Role::Leader(led) = &self.role else {
            return;
        };
        let has_all = |one: &u32| led.followers[*one as usize].stored >= Some(led.shown());
        let caught_up = self.others().filter(has_all);
        let message = Message::Ping {
            term: self.term,
            leader: self.me,
            present: self.present & caught_up.fold(0, |bits, one| bits | 1 << one),
            heard: Some(asked),
        };
        let to = self.settings.replicas;
        out.push(Output::Send { to, message });
    }

    /// Confirms what enough replicas have on disk.
    pub(super) fn confirm(&mut self, out: &mut Vec<Output<T>>) {
        let mut own = self.log.durable();
        let Role::Leader(led) = &mut self.role else {
            return;
        };
        let present =
            led.followers.iter().enumerate().filter(|(number, _)| {
                *number != self.me as usize && self.present & 1 << number != 0
            });
        // One that was away catches up before anybody waits for it again.
        let is_sync = self.settings.acknowledge == Acknowledge::Sync;
        let stored = present.filter_map(|(_, follower)| {
            let stored = follower.stored.unwrap_or(0);
            (stored >= led.confirmed || is_sync && follower.is_streaming).then_some(stored)
        });
        let copied = match self.settings.acknowledge {
            Acknowledge::Async => None,
            Acknowledge::SemiSync => stored.max(),
            Acknowledge::Sync => stored.min(),
        };
        let furthest = self.settings.versions.and_then(|most| led.furthest(most));
        let limits = copied.into_iter().chain(furthest);
        if self.min_in_sync > 1 {
            own = own.min(led.stored_by(self.min_in_sync - 1));
        }
        let before = led.confirmed;
        led.confirmed = before.max(limits.fold(own, u64::min));
        self.log.apply(led.confirmed);
        while let Some((index, ..)) = led.waiting.front()
            && *index <= led.confirmed
            && let Some((_, request, answer)) = led.waiting.pop_front()
        {
            out.push(Output::Reply { request, answer });
        }
        if led.confirmed > before {
            self.announce(out);
        }
    }
}
