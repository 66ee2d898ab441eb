//! Weighted fair queueing.

/// The virtual time of one turn at weight 1. It is divisible by every weight up to 10.
pub(super) const TURN_COST: u64 = 2520;

/// A weighted fair queueing scheduler, which serves queues in proportion to their weights.
///
/// ```text
/// weight 3  |1     |2     |3     |4      each turn advances a queue's virtual time by 1/weight;
/// weight 1  |1                   |2      the queue with the lowest virtual time is next
/// ```
///
/// Use it when one class of requests must not starve another. An idle queue rejoins at the current virtual time, so it accumulates no
/// credit.
///
/// Sources: Demers, Keshav and Shenker 1989, "Analysis and Simulation of a Fair Queueing Algorithm", with turns in place of bytes; Goyal,
/// Vin and Cheng 1996, "Start-time Fair Queueing".
#[derive(Clone, PartialEq, Eq, Hash, Debug, Default)]
pub struct FairQueue {
    virtual_times: Vec<u64>,
    /// The virtual start time of the last turn.
    virtual_now: u64,
}

impl FairQueue {
    /// Tells the scheduler that the queue with index `queue` has become non-empty. The queue gets no credit for the time it was idle.
    pub fn join(&mut self, queue: usize) {
        if queue >= self.virtual_times.len() {
            self.virtual_times.resize(queue + 1, 0);
        }
        self.virtual_times[queue] = self.virtual_times[queue].max(self.virtual_now);
    }

    /// Returns the index of the queue to serve next; `None` if `waiting` is empty.
    ///
    /// `waiting` has an `(index, weight)` pair for each non-empty queue, with weights from 1 to 10. Ties go to the highest index.
    pub fn take(&mut self, waiting: impl Iterator<Item = (usize, u64)>) -> Option<usize> {
        let earliest =
            waiting.min_by_key(|(queue, _)| (self.virtual_times[*queue], usize::MAX - queue));
        let (queue, weight) = earliest?;
        self.virtual_now = self.virtual_times[queue];
        self.virtual_times[queue] += TURN_COST / weight;
        Some(queue)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn count_turns(turns: &mut FairQueue, queues: &[(usize, u64)], times: usize) -> Vec<usize> {
        let mut counts = vec![0; 3];
        for _ in 0..times {
            counts[turns.take(queues.iter().copied()).unwrap()] += 1;
        }
        counts
    }

    #[test]
    fn turns_are_in_proportion_to_weights() {
        let mut turns = FairQueue::default();
        (0..3).for_each(|queue| turns.join(queue));
        let weighted_queues = [(0, 1), (1, 2), (2, 7)];
        assert_eq!(count_turns(&mut turns, &weighted_queues, 1000), [100, 200, 700]);
    }

    #[test]
    fn an_idle_class_accumulates_no_credit() {
        let mut turns = FairQueue::default();
        (0..2).for_each(|queue| turns.join(queue));
        assert_eq!(count_turns(&mut turns, &[(0, 1)], 1000), [1000, 0, 0]);
        turns.join(1);
        assert_eq!(count_turns(&mut turns, &[(0, 1), (1, 1)], 100), [49, 51, 0]);
    }
}
