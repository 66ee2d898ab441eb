//! Turns of several queues in proportion to their weights, not to their lengths.
//!
//! ```text
//! weight 3  |1     |2     |3     |4      each turn takes 1/weight on the queue's own scale;
//! weight 1  |1                   |2      next is the queue that is least far along
//! ```
//!
//! Use it where one class of requests must not starve another. A queue that was empty starts from where the others are, so that it saves
//! up no turns. Source: Demers, Keshav and Shenker 1989, "Analysis and Simulation of a Fair Queueing Algorithm", with turns in place of
//! bytes; Goyal, Vin and Cheng 1996, "Start-time Fair Queueing".

/// Length of a turn of weight 1: whole for every weight up to ten.
pub(super) const TURN: u64 = 2520;

/// Turns that each queue has had, by its number.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Default)]
pub struct Turns {
    along: Vec<u64>,
    /// How far along the last one was whose turn it was.
    now: u64,
}

impl Turns {
    /// A queue has somebody waiting, and had nobody before.
    pub fn join(&mut self, queue: usize) {
        if queue >= self.along.len() {
            self.along.resize(queue + 1, 0);
        }
        self.along[queue] = self.along[queue].max(self.now);
    }

    /// Gives the next turn to one of those queues, each with its weight of 1 to 10; among equals the last one goes first.
    pub fn take(&mut self, waiting: impl Iterator<Item = (usize, u64)>) -> Option<usize> {
        let least = waiting.min_by_key(|(queue, _)| (self.along[*queue], usize::MAX - queue));
        let (queue, weight) = least?;
        self.now = self.along[queue];
        self.along[queue] += TURN / weight;
        Some(queue)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn take(turns: &mut Turns, queues: &[(usize, u64)], times: usize) -> Vec<usize> {
        let mut counts = vec![0; 3];
        for _ in 0..times {
            counts[turns.take(queues.iter().copied()).unwrap()] += 1;
        }
        counts
    }

    #[test]
    fn turns_are_in_proportion_to_weights() {
        let mut turns = Turns::default();
        (0..3).for_each(|queue| turns.join(queue));
        let all = [(0, 1), (1, 2), (2, 7)];
        assert_eq!(take(&mut turns, &all, 1000), [100, 200, 700]);
    }

    #[test]
    fn who_was_away_has_saved_nothing() {
        let mut turns = Turns::default();
        (0..2).for_each(|queue| turns.join(queue));
        assert_eq!(take(&mut turns, &[(0, 1)], 1000), [1000, 0, 0]);
        turns.join(1);
        assert_eq!(take(&mut turns, &[(0, 1), (1, 1)], 100), [49, 51, 0]);
    }
}
