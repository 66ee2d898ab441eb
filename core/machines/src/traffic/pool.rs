//! Worker pools and queue disciplines.

use std::collections::VecDeque;

use netsplit_base::time::{Instant, Span};

use super::codel::{CoDel, CoDelSettings};
use super::fair_queue::{FairQueue, TURN_COST};

/// A queue discipline: the order in which queued requests are served.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Default)]
pub enum QueueDiscipline {
    /// First come, first served.
    #[default]
    Fifo,
    /// Last come, first served.
    Lifo,
    /// Adaptive LIFO: FIFO until the queue has been non-empty for [`STANDING`], then LIFO.
    Adaptive,
    /// Highest priority first, and FIFO within a priority. A full queue sheds its lowest-priority request.
    Priority,
    /// Weighted fair queueing, with the priority as weight and FIFO within a class. A full queue sheds from the class with the longest
    /// backlog relative to its weight (`McKenney` 1991, "Stochastic Fairness Queueing").
    Shares,
}

/// The weight of a priority class under [`QueueDiscipline::Shares`].
fn priority_weight(priority: usize) -> u64 {
    (priority as u64).clamp(1, 10)
}

/// How long the queue must stay non-empty before [`QueueDiscipline::Adaptive`] switches to LIFO.
pub const STANDING: Span = Span::from_millis(100);

/// The worker count, queue limit and queue discipline of a worker [`ThreadPool`].
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Default)]
pub struct PoolSettings {
    /// Number of workers (the concurrency limit); `None` for no limit.
    pub slots: Option<u32>,
    /// Maximum queue length; `None` for no limit.
    pub queue: Option<u32>,
    /// The queue discipline.
    pub order: QueueDiscipline,
    /// Enables `CoDel` load shedding.
    pub codel: Option<CoDelSettings>,
}

/// A queued request and its arrival time.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
struct QueuedRequest<T> {
    request: T,
    queued_at: Instant,
}

/// A worker (thread) pool with a request queue. Each running request holds one slot. `T` identifies a request.
///
/// ```text
/// arrive -> [ queue ] -> [ slot | slot | ... ] -> leave
///    |         |  next: the oldest, the newest or the highest priority
///    |         +- waited too long: shed
///    +- full: rejected, or a lower-priority request is shed
/// ```
///
/// With Poisson arrivals and exponential service times this is an M/M/c queue, or M/M/c/K if bounded (Kleinrock 1975, "Queueing Systems",
/// volume 1, chapter 3). The discipline changes the distribution of waiting times, not their mean. LIFO serves most requests quickly and
/// starves a few, which suits callers that time out anyway (Maurer 2015, "Fail at Scale", ACM Queue, for adaptive LIFO).
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct ThreadPool<T> {
    busy_threads: u32,
    /// One queue per priority, or a single queue if the discipline ignores priorities.
    queues: Vec<VecDeque<QueuedRequest<T>>>,
    queued_count: u32,
    /// The scheduler for [`QueueDiscipline::Shares`].
    fair_scheduler: FairQueue,
    /// When the queue last became non-empty.
    non_empty_since: Instant,
    codel: CoDel,
}

/// A worker pool's admission decision for a new request.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum Admission<T> {
    /// A worker was free, so the request starts immediately.
    Started,
    /// The request waits in the queue.
    Queued,
    /// The request is queued, and this other request was shed to make room.
    Displaced(T),
    /// The request is rejected, because the queue is full.
    Rejected,
}

/// A dequeued request, which either starts or is shed.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum Dequeued<T> {
    /// The request was assigned a worker and starts running.
    Starts(T),
    /// The request is dropped by load shedding.
    Shed(T),
}

impl<T> Default for ThreadPool<T> {
    fn default() -> Self {
        Self {
            busy_threads: 0,
            queues: vec![VecDeque::new()],
            queued_count: 0,
            fair_scheduler: FairQueue::default(),
            non_empty_since: Instant::ZERO,
            codel: CoDel::default(),
        }
    }
}

impl<T> ThreadPool<T> {
    /// Starts, queues or rejects a request. A higher `priority` means a higher priority.
    pub fn arrive(
        &mut self,
        request: T,
        now: Instant,
        priority: u8,
        settings: &PoolSettings,
    ) -> Admission<T> {
        if settings.slots.is_none_or(|slots| self.busy_threads < slots) {
            self.busy_threads += 1;
            return Admission::Started;
        }
        let queue_index = match settings.order {
            QueueDiscipline::Priority | QueueDiscipline::Shares => usize::from(priority),
            QueueDiscipline::Fifo | QueueDiscipline::Lifo | QueueDiscipline::Adaptive => 0,
        };
        let is_full = settings.queue.is_some_and(|queue| self.queued_count >= queue);
        let displaced = match settings.order {
            _ if !is_full => None,
            QueueDiscipline::Shares => self.displace_from_longest(queue_index),
            QueueDiscipline::Fifo
            | QueueDiscipline::Lifo
            | QueueDiscipline::Adaptive
            | QueueDiscipline::Priority => self.displace_lower_priority(queue_index),
        };
        if is_full && displaced.is_none() {
            return Admission::Rejected;
        }
        self.enqueue(request, now, queue_index);
        displaced.map_or(Admission::Queued, Admission::Displaced)
    }

    fn enqueue(&mut self, request: T, now: Instant, lane: usize) {
        if self.queued_count == 0 {
            self.non_empty_since = now;
        }
        if lane >= self.queues.len() {
            self.queues.resize_with(lane + 1, VecDeque::new);
        }
        if self.queues[lane].is_empty() {
            self.fair_scheduler.join(lane);
        }
        self.queued_count += 1;
        let queued_at = now;
        self.queues[lane].push_back(QueuedRequest { request, queued_at });
    }

    /// Removes the newest request of the lowest priority below `lane`.
    fn displace_lower_priority(&mut self, lane: usize) -> Option<T> {
        let mut lower_lanes = self.queues.iter_mut().take(lane);
        let victim = lower_lanes.find_map(VecDeque::pop_back)?;
        self.queued_count -= 1;
        Some(victim.request)
    }

    /// Removes the newest request of the class with the longest weighted backlog, if that exceeds the backlog of `lane`.
    fn displace_from_longest(&mut self, lane: usize) -> Option<T> {
        let weighted_backlog = |lane: usize| {
            let queue_length = self.queues.get(lane).map_or(0, VecDeque::len) as u64;
            queue_length * TURN_COST / priority_weight(lane)
        };
        let longest_lane = (0..self.queues.len()).max_by_key(|lane| weighted_backlog(*lane))?;
        if weighted_backlog(longest_lane) <= weighted_backlog(lane) {
            return None;
        }
        let victim = self.queues[longest_lane].pop_back()?;
        self.queued_count -= 1;
        Some(victim.request)
    }

    /// Frees a worker when its request finishes. Call [`Self::next`] to start a queued request.
    pub fn leave(&mut self) {
        debug_assert!(self.busy_threads > 0, "freed a slot that nobody held");
        self.busy_threads = self.busy_threads.saturating_sub(1);
    }

    /// Dequeues a request if a worker is free. The request either starts or is shed by `CoDel`.
    pub fn next(&mut self, now: Instant, settings: &PoolSettings) -> Option<Dequeued<T>> {
        if self.queued_count == 0 || settings.slots.is_some_and(|slots| self.busy_threads >= slots)
        {
            return None;
        }
        let newest_first = match settings.order {
            QueueDiscipline::Fifo | QueueDiscipline::Priority | QueueDiscipline::Shares => false,
            QueueDiscipline::Lifo => true,
            QueueDiscipline::Adaptive => now - self.non_empty_since >= STANDING,
        };
        let must_shed = settings.codel.is_some_and(|codel| self.should_shed(now, codel));
        self.queued_count -= 1;
        if must_shed {
            // Shed the oldest request of the lowest priority.
            let victim = self.queues.iter_mut().find_map(VecDeque::pop_front)?;
            return Some(Dequeued::Shed(victim.request));
        }
        let lane = self.pick_queue(settings.order)?;
        let lane = &mut self.queues[lane];
        let next = if newest_first { lane.pop_back() } else { lane.pop_front() };
        self.busy_threads += 1;
        next.map(|next| Dequeued::Starts(next.request))
    }

    /// The non-empty queue to serve next.
    fn pick_queue(&mut self, order: QueueDiscipline) -> Option<usize> {
        let queues = self.queues.iter().enumerate().rev();
        let mut non_empty_lanes = queues.filter(|(_, lane)| !lane.is_empty());
        if order == QueueDiscipline::Shares {
            let weighted_lanes = non_empty_lanes.map(|(lane, _)| (lane, priority_weight(lane)));
            return self.fair_scheduler.take(weighted_lanes);
        }
        non_empty_lanes.next().map(|(lane, _)| lane)
    }

    /// True if `CoDel` calls for a drop, given the oldest request's delay.
    fn should_shed(&mut self, now: Instant, settings: CoDelSettings) -> bool {
        let lane_heads = self.queues.iter().filter_map(VecDeque::front);
        let max_delay = lane_heads.map(|oldest| now - oldest.queued_at).max();
        let is_only_request = self.queued_count == 1;
        self.codel.drops(now, max_delay.unwrap_or_default(), is_only_request, settings)
    }

    /// Number of running requests.
    pub fn busy(&self) -> u32 {
        self.busy_threads
    }

    /// Number of queued requests.
    pub fn queued(&self) -> u32 {
        self.queued_count
    }
}

#[cfg(test)]
mod tests {
    use super::Admission::{Displaced, Queued, Rejected, Started};
    use super::*;

    const SETTINGS: PoolSettings =
        PoolSettings { slots: Some(1), queue: None, order: QueueDiscipline::Fifo, codel: None };

    fn at(millis: u64) -> Instant {
        Instant(millis * 1_000_000)
    }

    /// A pool with one busy thread, and requests that were queued a millisecond apart.
    fn pool_with_queue(priorities: &[u8], settings: &PoolSettings) -> ThreadPool<usize> {
        let mut pool = ThreadPool::default();
        pool.arrive(99, at(0), 0, settings);
        for (request, priority) in priorities.iter().enumerate() {
            pool.arrive(request, at(request as u64), *priority, settings);
        }
        pool
    }

    /// The order in which the requests are dequeued, starting at `now`.
    fn dequeue_order(mut pool: ThreadPool<usize>, now: u64, settings: &PoolSettings) -> Vec<usize> {
        let mut order = Vec::new();
        pool.leave();
        while let Some(Dequeued::Starts(next)) = pool.next(at(now), settings) {
            order.push(next);
            pool.leave();
        }
        order
    }

    #[test]
    fn requests_take_threads_then_queue_then_are_rejected() {
        let settings = PoolSettings { slots: Some(2), queue: Some(1), ..SETTINGS };
        let mut pool = ThreadPool::default();
        let arrive = |request| pool.arrive(request, at(0), 0, &settings);
        assert_eq!([0, 1, 2, 3].map(arrive), [Started, Started, Queued, Rejected]);
        assert_eq!((pool.busy(), pool.queued()), (2, 1));
        assert_eq!(pool.next(at(0), &settings), None);
        pool.leave();
        assert_eq!(pool.next(at(0), &settings), Some(Dequeued::Starts(2)));
        assert_eq!((pool.busy(), pool.queued()), (2, 0));
    }

    #[test]
    fn an_unlimited_pool_queues_no_request() {
        let settings = PoolSettings { slots: None, queue: Some(0), ..SETTINGS };
        let mut pool = ThreadPool::default();
        assert!((0..1000).all(|request| pool.arrive(request, at(0), 0, &settings) == Started));
    }

    #[test]
    fn added_threads_start_queued_requests() {
        let mut pool = pool_with_queue(&[0; 4], &SETTINGS);
        let three_workers = PoolSettings { slots: Some(3), ..SETTINGS };
        let started = [0; 3].map(|_| pool.next(at(5), &three_workers));
        assert_eq!(started, [Some(Dequeued::Starts(0)), Some(Dequeued::Starts(1)), None]);
    }

    #[test]
    fn the_queue_discipline_picks_the_next_request() {
        for (discipline, now, expected) in [
            (QueueDiscipline::Fifo, 10, [0, 1, 2, 3]),
            (QueueDiscipline::Lifo, 10, [3, 2, 1, 0]),
            // Adaptive LIFO switches to LIFO once the queue has been non-empty for 100 ms.
            (QueueDiscipline::Adaptive, 99, [0, 1, 2, 3]),
            (QueueDiscipline::Adaptive, 100, [3, 2, 1, 0]),
            (QueueDiscipline::Priority, 10, [1, 3, 2, 0]),
            // Priority 5 has five times the weight of priorities 0 and 1.
            (QueueDiscipline::Shares, 10, [1, 2, 0, 3]),
        ] {
            let settings = PoolSettings { order: discipline, ..SETTINGS };
            let pool = pool_with_queue(&[0, 5, 1, 5], &settings);
            assert_eq!(dequeue_order(pool, now, &settings), expected, "{discipline:?} at {now}");
        }
    }

    #[test]
    fn a_full_queue_sheds_the_lowest_priority() {
        let settings =
            PoolSettings { queue: Some(2), order: QueueDiscipline::Priority, ..SETTINGS };
        let mut pool = pool_with_queue(&[1, 0], &settings);
        let mut arrive = |request, priority| pool.arrive(request, at(9), priority, &settings);
        assert_eq!(arrive(2, 0), Rejected);
        assert_eq!(arrive(3, 1), Displaced(1));
        assert_eq!(arrive(4, 1), Rejected);
        assert_eq!(arrive(5, 2), Displaced(3));
        assert_eq!(dequeue_order(pool, 10, &settings), [5, 0]);
    }

    #[test]
    fn a_full_queue_sheds_the_class_that_exceeds_its_weight() {
        let settings = PoolSettings { queue: Some(4), order: QueueDiscipline::Shares, ..SETTINGS };
        let mut pool = pool_with_queue(&[1, 1, 1, 1], &settings);
        let mut arrive = |request, priority| pool.arrive(request, at(9), priority, &settings);
        assert_eq!(arrive(4, 1), Rejected);
        assert_eq!(arrive(5, 3), Displaced(3));
        assert_eq!(arrive(6, 3), Displaced(2));
        assert_eq!(arrive(7, 3), Displaced(1));
        assert_eq!(arrive(8, 3), Rejected);
        assert_eq!(arrive(9, 1), Rejected);
        assert_eq!(pool.queued(), 4, "one came for one that went");
    }

    #[test]
    fn an_overdue_request_is_shed_and_the_next_starts() {
        let settings = PoolSettings { codel: Some(CoDelSettings::default()), ..SETTINGS };
        let mut pool = pool_with_queue(&[0; 5], &settings);
        pool.leave();
        assert_eq!(pool.next(at(50), &settings), Some(Dequeued::Starts(0)));
        pool.leave();
        assert_eq!(pool.next(at(150), &settings), Some(Dequeued::Shed(1)));
        assert_eq!(pool.next(at(150), &settings), Some(Dequeued::Starts(2)));
    }
}
