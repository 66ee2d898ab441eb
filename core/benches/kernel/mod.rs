//! The kernel alone, on a queue that every simulation library can run.

use netsplit_base::random::{Distribution, DrawKey, Entity, Purpose, Rng, Sampler, Seed};
use netsplit_base::time::{Instant, Span};
use netsplit_engine::kernel::{Class, Queue};
use netsplit_engine::simulation::Event;
use netsplit_machines::traffic::{
    Admission, Dequeued, InterarrivalTimes, PoolSettings, QueueDiscipline, ThreadPool,
};

/// The entity that keys the random draws.
const SERVERS: Entity = Entity::named("servers");

/// Eight servers with an unbounded queue.
const EIGHT_SERVERS: PoolSettings =
    PoolSettings { slots: Some(8), queue: None, order: QueueDiscipline::Fifo, codel: None };

/// Mean time between two arrivals.
const MEAN_INTERARRIVAL: Span = Span::from_millis(1);

/// The baseline benchmark: an M/M/8 queue at utilisation 0.8. It uses the engine's event queue, random draws
/// and thread pool, but no nodes, network or recording.
pub(crate) struct Kernel {
    queue: Queue<Event>,
    pool: ThreadPool<u32>,
    luck: Rng,
    gaps: InterarrivalTimes,
    work: Sampler,
    now: Instant,
}

impl Kernel {
    pub(crate) fn new() -> Self {
        let work: Distribution = "exp(6.4ms)".parse().expect("a time");
        let luck = Rng::new(Seed(1));
        Self {
            queue: Queue::new(),
            pool: ThreadPool::default(),
            luck,
            gaps: InterarrivalTimes::new(luck, SERVERS),
            work: work.sampler(),
            now: Instant::ZERO,
        }
    }

    fn schedule_arrival(&mut self, ordinal: u32) {
        let at = self.now + MEAN_INTERARRIVAL.scaled(self.gaps.take());
        let event = Event::Arrival { client: 0, ordinal };
        self.queue.schedule(at, Class::Normal, event);
    }

    fn schedule_departure(&mut self, ordinal: u32) {
        let key = DrawKey::ordinal(u64::from(ordinal));
        let draw = self.luck.draw(SERVERS, Purpose::Work, key);
        let event = Event::Thought { client: 0, user: 0, ordinal };
        let at = self.now + self.work.sample(draw);
        self.queue.schedule(at, Class::Normal, event);
    }

    fn handle(&mut self, event: Event) {
        if let Event::Arrival { ordinal, .. } = event {
            self.schedule_arrival(ordinal + 1);
            if self.pool.arrive(ordinal, self.now, 0, &EIGHT_SERVERS) == Admission::Started {
                self.schedule_departure(ordinal);
            }
        } else {
            self.pool.leave();
            if let Some(Dequeued::Starts(next)) = self.pool.next(self.now, &EIGHT_SERVERS) {
                self.schedule_departure(next);
            }
        }
    }

    /// Simulates `events` events, and returns the time of the last.
    pub(crate) fn run(mut self, events: u32) -> Instant {
        self.schedule_arrival(0);
        for _ in 0..events {
            if let Some((at, event)) = self.queue.pop() {
                self.now = at;
                self.handle(event);
            }
        }
        self.now
    }
}
