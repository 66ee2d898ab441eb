//! Smooth weighted round robin, as in NGINX: each process gets requests in proportion to its weight, without bursts.

use netsplit_base::random::Draw;

use super::LoadBalancer;

impl LoadBalancer {
    /// Picks a backend by smooth weighted round robin, and records an outstanding request to it.
    ///
    /// `weights` has one entry per backend; a missing entry is 1. Traffic for the backends in `avoid` is spread over the others by weight.
    ///
    /// Each choice adds every process's weight to its current weight, picks the largest, and subtracts the total weight from it.
    /// Weights 5, 1 and 1 give `a a b a c a a`.
    pub fn spread_by_weight(&mut self, weights: &[u32], draw: Draw, avoid: &[u32]) -> u32 {
        if self.draws_start {
            self.randomise_cursor(draw, avoid);
        }
        let count = self.outstanding.len() as u32;
        let avoid = self.effective_avoid_list(avoid);
        self.current_weights.resize(count as usize, 0);
        let mut total_weight = 0;
        let mut max_weight = i64::MIN;
        let mut chosen = 0;
        for process in (self.round_robin_cursor..count).chain(0..self.round_robin_cursor) {
            if avoid.contains(&(self.first_backend + process)) {
                continue;
            }
            let weight = i64::from(weights.get(process as usize).copied().unwrap_or(1));
            let current_weight = &mut self.current_weights[process as usize];
            *current_weight += weight;
            total_weight += weight;
            if *current_weight > max_weight {
                (max_weight, chosen) = (*current_weight, process);
            }
        }
        self.current_weights[chosen as usize] -= total_weight;
        self.adjust_outstanding(chosen, 1);
        self.first_backend + chosen
    }
}

#[cfg(test)]
mod tests {
    use super::super::tests::draw;
    use super::*;

    /// Returns the first `picks` choices as a string, with one letter per backend.
    fn pick_sequence(weights: &[u32], avoid: &[u32], picks: usize) -> String {
        let first_id = u32::from('a');
        let mut balancer = LoadBalancer::new(first_id..first_id + weights.len() as u32);
        let picks = (0..picks).map(|_| balancer.spread_by_weight(weights, draw(0), avoid));
        picks.filter_map(char::from_u32).collect()
    }

    /// Current weights before each pick: (3, 2), (1, 4), (4, 1), (2, 3), (5, 0).
    #[test]
    fn picks_are_interleaved_in_proportion_to_the_weights() {
        assert_eq!(pick_sequence(&[3, 2], &[], 10), "ababaababa");
    }

    #[test]
    fn an_avoided_process_leaves_the_ratio_of_the_others() {
        assert_eq!(pick_sequence(&[3, 9, 2], &[u32::from('b')], 5), "acaca");
        assert_eq!(pick_sequence(&[3], &[u32::from('a')], 2), "aa");
    }

    #[test]
    #[ignore = "needs the shared data"]
    fn shared_data_smooth_weighted_round_robin_matches_nginx() {
        let path = crate::shared_data::path("vectors/smooth_wrr.csv");
        let text = std::fs::read_to_string(path).unwrap();
        assert!(text.lines().count() > 1);
        for line in text.lines().skip(1) {
            let row: Vec<_> = line.split(',').collect();
            let weights: Vec<u32> =
                row[0].split(' ').map(|weight| weight.parse().unwrap()).collect();
            assert_eq!(pick_sequence(&weights, &[], row[1].parse().unwrap()), row[2]);
        }
    }
}
