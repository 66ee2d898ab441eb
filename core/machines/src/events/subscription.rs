//! Event delivery to one subscriber.

use std::collections::{BTreeMap, VecDeque};

use netsplit_base::time::Span;

/// How the events of a topic reach a subscriber.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct SubscriptionSettings {
    /// Order of deliveries.
    pub order: Order,
    /// Deliveries that may be under way at once: partitions of a log, or messages in flight of a queue.
    pub parallel: u32,
    /// True if an event is committed as soon as it is delivered, before the work.
    pub commits_first: bool,
    /// Deliveries after which an event is given up; `None` is never.
    pub deliveries: Option<u32>,
    /// Pause before an event that was not acknowledged is delivered again.
    pub pause: Span,
}

/// Order of the events of a subscription.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum Order {
    /// A log: those of one key come one after the other.
    ByKey,
    /// A queue: each may pass the others.
    Free,
}

/// Something that happens to a subscription. Events are known by their numbers.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum Input {
    /// There is a new event.
    Published {
        /// The event.
        event: u32,
        /// Its key.
        key: u32,
    },
    /// A delivery has ended.
    Ended {
        /// The event.
        event: u32,
        /// Number of the delivery. An earlier one than the last changes nothing: somebody else has the event since.
        delivery: u32,
        /// How.
        end: End,
    },
    /// The pause of an event is over.
    Waited(u32),
    /// From now on a lane delivers events as they come. So does every lane at first.
    Opened(u32),
    /// A lane delivers what waits in it now, and then nothing until the next such question.
    Asked(u32),
    /// A lane delivers nothing. What is under way goes on.
    Closed(u32),
    /// The same, and what is under way there is to be delivered again, or lost if it is committed: its subscriber has failed.
    TakenBack(u32),
    /// An event is too old to be kept. If it is under way, it may still be acknowledged.
    Expired(u32),
}

/// The end of a delivery.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum End {
    /// The subscriber has acknowledged it.
    Acknowledged,
    /// It has not, or not in time.
    Failed,
    /// Nobody was there to take it. The lane is closed, and it is the next when the lane is opened.
    Unreached,
}

/// Something to be done.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum Output {
    /// Deliver an event.
    Deliver {
        /// The event.
        event: u32,
        /// Number of the delivery, from 1.
        delivery: u32,
    },
    /// Let an event wait for so long.
    Pause {
        /// The event.
        event: u32,
        /// Length of the pause.
        pause: Span,
    },
    /// Never deliver an event again, not even after a crash.
    Commit(u32),
    /// An event was acknowledged.
    Done(u32),
    /// An event was given up after too many deliveries.
    Dead(u32),
    /// An event that was committed before the work was not acknowledged.
    Lost(u32),
    /// An event became too old before it was acknowledged.
    Expired(u32),
}

/// A subscription delivers a topic's events to one subscriber, from a partitioned log or a queue.
///
/// ```text
///                                             acknowledged -> done
/// published -> [lane] -> delivered --+
///                            ^        |      not acknowledged -> pause --+-> dead letter, after the delivery limit
///                            +--------|----------------------------------+
/// ```
///
/// A log has one lane for each partition. Events with the same key share a lane, which delivers one at a time, so a failing event blocks
/// those behind it. A queue has a single lane that delivers concurrently, so other events overtake a failing one. In both, an event that
/// awaits redelivery still counts as in flight, which limits the deliveries to a subscriber that is down.
///
/// The consumer of a log fetches the waiting events of a lane as one batch, and processes them in order before it fetches again.
///
/// In a consumer group ([`super::Group`]), a lane is closed while it has no owner. If its owner polls, the lane delivers the events that
/// were present at the time of the poll.
///
/// An event is committed when it is acknowledged (at-least-once) or when it is delivered (at-most-once).
///
/// An event older than the retention period is dropped, whether or not it was delivered.
///
/// Sources: Kreps, Narkhede and Rao 2011, "Kafka: a distributed messaging system for log processing", sections 3.2 and 3.3; Amazon
/// SQS Developer Guide, "Visibility timeout" and "Dead-letter queues".
#[derive(Clone, Debug)]
pub struct Subscription {
    settings: SubscriptionSettings,
    lanes: Vec<Lane>,
    /// Events that have not come to an end.
    open: BTreeMap<u32, Open>,
}

/// Events that are delivered in turn.
#[derive(Clone, Debug, Default)]
struct Lane {
    waiting: VecDeque<u32>,
    /// Events under way; one that pauses counts too.
    busy: u32,
    /// The event that was delivered last.
    last: u32,
    gate: Gate,
    /// The number of waiting events that the consumer has already fetched.
    fetched: usize,
    /// True if `last` was fetched together with an earlier event.
    was_fetched: bool,
}

/// The maximum number of events in one fetch: Kafka's default of 1 MB per partition, at 1 KB per event.
const MAX_BATCH: usize = 1000;

impl Lane {
    /// Stops deliveries. The consumer discards the rest of its batch.
    fn close(&mut self) {
        (self.gate, self.fetched) = (Gate::Closed, 0);
    }

    /// Counts an event that has left `waiting` against the current batch, or starts a batch with it.
    fn fetch(&mut self) {
        self.was_fetched = self.fetched > 0;
        let batch = if self.was_fetched {
            self.fetched
        } else {
            MAX_BATCH
        };
        self.fetched = self.waiting.len().min(batch - 1);
    }
}

/// Events that a lane may deliver.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
enum Gate {
    /// All.
    #[default]
    Open,
    /// So many more, until somebody asks again.
    Asked(u32),
    /// None.
    Closed,
}

impl Gate {
    /// True if another event may pass, which is counted.
    fn passes(&mut self) -> bool {
        match self {
            Self::Open => true,
            Self::Asked(0) | Self::Closed => false,
            Self::Asked(left) => {
                *left -= 1;
                true
            }
        }
    }
}

/// Deliveries of an event that are told apart: a message has no room for a greater number.
const COUNTED: u32 = u16::MAX as u32;

/// An event that has not come to an end.
#[derive(Clone, Copy, Debug)]
struct Open {
    lane: usize,
    deliveries: u32,
    /// True if the last delivery is under way.
    is_away: bool,
    /// True if it is too old to be delivered again.
    is_old: bool,
}

impl Subscription {
    /// A subscription without events.
    pub fn new(settings: SubscriptionSettings) -> Self {
        let lanes = match settings.order {
            Order::ByKey => settings.parallel,
            Order::Free => 1,
        };
        Self {
            settings,
            lanes: vec![Lane::default(); lanes as usize],
            open: BTreeMap::new(),
        }
    }

    /// Takes other settings. Order and number of lanes stay as they are.
    pub fn configure(&mut self, settings: SubscriptionSettings) {
        let SubscriptionSettings {
            order, parallel, ..
        } = self.settings;
        self.settings = SubscriptionSettings {
            order,
            parallel,
            ..settings
        };
    }

    /// Events that have not come to an end, in the order of their numbers.
    pub fn open(&self) -> impl Iterator<Item = u32> {
        self.open.keys().copied()
    }

    /// The lane of a key.
    pub fn lane(&self, key: u32) -> u32 {
        key % self.lanes.len() as u32
    }

    /// True if the end of that delivery of an event still counts.
    pub fn awaits(&self, event: u32, delivery: u32) -> bool {
        let open = self.open.get(&event);
        open.is_some_and(|open| open.is_away && open.deliveries == delivery)
    }

    /// For an event in flight: whether its batch has an earlier event, and whether it has a later one.
    #[doc(hidden)]
    pub fn batch_neighbours(&self, event: u32, key: u32) -> (bool, bool) {
        let lane = &self.lanes[self.lane(key) as usize];
        let is_current = lane.last == event;
        (
            is_current && lane.was_fetched,
            is_current && lane.fetched > 0,
        )
    }

    /// Number of events that are not finished.
    pub fn backlog(&self) -> usize {
        self.open.len()
    }

    /// Takes an input, and adds what is to be done.
    pub fn step(&mut self, input: Input, doing: &mut Vec<Output>) {
        match input {
            Input::Published { event, key } => {
                let lane = self.lane(key) as usize;
                self.open.insert(
                    event,
                    Open {
                        lane,
                        deliveries: 0,
                        is_away: false,
                        is_old: false,
                    },
                );
                self.lanes[lane].waiting.push_back(event);
                self.deliver_next(lane, doing);
            }
            Input::Ended {
                event,
                delivery,
                end,
            } => self.ended(event, delivery, end, doing),
            Input::Waited(event) => self.waited(event, doing),
            Input::Opened(lane) => self.open_lane(lane as usize, Gate::Open, doing),
            Input::Asked(lane) => {
                let lane = lane as usize;
                let waiting = self.lanes[lane].waiting.len() as u32;
                self.open_lane(lane, Gate::Asked(waiting), doing);
            }
            Input::Closed(lane) => self.lanes[lane as usize].close(),
            Input::TakenBack(lane) => {
                let lane = &mut self.lanes[lane as usize];
                lane.close();
                let last = lane.last;
                let is_away = self.open.get(&last).is_some_and(|event| event.is_away);
                let SubscriptionSettings { commits_first, .. } = self.settings;
                match (is_away, commits_first) {
                    (false, _) => {}
                    (true, false) => self.take_back(last, doing),
                    (true, true) => {
                        lane.busy -= 1;
                        self.open.remove(&last);
                        doing.push(Output::Lost(last));
                    }
                }
            }
            Input::Expired(event) => self.expire(event, doing),
        }
    }

    fn open_lane(&mut self, lane: usize, gate: Gate, doing: &mut Vec<Output>) {
        self.lanes[lane].gate = gate;
        self.deliver_next(lane, doing);
    }

    /// True if an event has had all the deliveries that it may have.
    fn is_exhausted(&self, open: Open) -> bool {
        let limit = self.settings.deliveries;
        limit.is_some_and(|limit| open.deliveries >= limit)
    }

    /// The consumer of an event in a closed lane is gone. The event is delivered again, unless that was its last delivery.
    fn take_back(&mut self, event: u32, doing: &mut Vec<Output>) {
        match self.open.get(&event).copied() {
            Some(open) if self.is_exhausted(open) => {
                self.open.remove(&event);
                self.lanes[open.lane].busy -= 1;
                doing.extend([Output::Commit(event), Output::Dead(event)]);
            }
            Some(_) | None => self.put_back(event, doing),
        }
    }

    /// An event that was delivered, or pauses, is the next of its lane again, unless it is too old for that.
    fn put_back(&mut self, event: u32, doing: &mut Vec<Output>) {
        let Some(open) = self.open.get_mut(&event) else {
            return;
        };
        open.is_away = false;
        let (is_old, lane) = (open.is_old, &mut self.lanes[open.lane]);
        lane.waiting.push_front(event);
        lane.busy -= 1;
        if is_old {
            self.expire(event, doing);
        }
    }

    /// An event is too old. If it is under way, the end of that counts.
    fn expire(&mut self, event: u32, doing: &mut Vec<Output>) {
        let Some(open) = self.open.get_mut(&event) else {
            return;
        };
        open.is_old = true;
        if open.is_away {
            return;
        }
        let place = open.lane;
        let lane = &mut self.lanes[place];
        if let Some(waits) = lane.waiting.iter().position(|one| *one == event) {
            lane.waiting.remove(waits);
            lane.fetched -= usize::from(waits < lane.fetched);
        } else {
            // It pauses.
            lane.busy -= 1;
        }
        self.open.remove(&event);
        doing.extend([Output::Commit(event), Output::Expired(event)]);
        self.deliver_next(place, doing);
    }

    fn waited(&mut self, event: u32, doing: &mut Vec<Output>) {
        let lane = self.open.get(&event).map(|open| open.lane);
        if lane.is_some_and(|lane| self.lanes[lane].gate == Gate::Closed) {
            self.put_back(event, doing);
        } else {
            self.deliver(event, doing);
        }
    }

    /// Delivers what waits in a lane, as far as it may.
    fn deliver_next(&mut self, lane: usize, doing: &mut Vec<Output>) {
        let most = match self.settings.order {
            Order::ByKey => 1,
            Order::Free => self.settings.parallel,
        };
        while self.lanes[lane].busy < most && !self.lanes[lane].waiting.is_empty() {
            let lane = &mut self.lanes[lane];
            let next = lane.gate.passes().then(|| lane.waiting.pop_front());
            let Some(event) = next.flatten() else {
                return;
            };
            lane.busy += 1;
            if self.settings.order == Order::ByKey {
                lane.fetch();
            }
            self.deliver(event, doing);
        }
    }

    fn deliver(&mut self, event: u32, doing: &mut Vec<Output>) {
        let Some(open) = self.open.get_mut(&event) else {
            return;
        };
        open.deliveries = (open.deliveries + 1).min(COUNTED);
        open.is_away = true;
        self.lanes[open.lane].last = event;
        let delivery = open.deliveries;
        if self.settings.commits_first {
            doing.push(Output::Commit(event));
        }
        doing.push(Output::Deliver { event, delivery });
    }

    fn ended(&mut self, event: u32, delivery: u32, end: End, doing: &mut Vec<Output>) {
        if !self.awaits(event, delivery) {
            return;
        }
        let Some(own) = self.open.get_mut(&event) else {
            return;
        };
        own.is_away = false;
        let open = *own;
        let SubscriptionSettings {
            commits_first,
            pause,
            ..
        } = self.settings;
        let is_last = self.is_exhausted(open);
        match (end, commits_first) {
            (End::Acknowledged, true) => doing.push(Output::Done(event)),
            (End::Acknowledged, false) => {
                doing.extend([Output::Commit(event), Output::Done(event)]);
            }
            (End::Failed | End::Unreached, true) => doing.push(Output::Lost(event)),
            (End::Unreached, false) => {
                self.lanes[open.lane].close();
                return self.take_back(event, doing);
            }
            (End::Failed, false) if is_last => {
                doing.extend([Output::Commit(event), Output::Dead(event)]);
            }
            // It has no room left among those that pause.
            (End::Failed, false) if open.is_old => {
                doing.extend([Output::Commit(event), Output::Expired(event)]);
            }
            (End::Failed, false) => return doing.push(Output::Pause { event, pause }),
        }
        self.open.remove(&event);
        self.lanes[open.lane].busy -= 1;
        self.deliver_next(open.lane, doing);
    }
}

#[cfg(test)]
mod tests;
