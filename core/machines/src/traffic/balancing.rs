//! Load balancing.

mod hashing;
mod weighted;

use netsplit_base::collections::SortedMap;
use netsplit_base::random::Draw;

use super::minima::MinTree;
use std::collections::VecDeque;
use std::ops::Range;

/// Load-balancing policy.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum Policy {
    /// Picks a backend process uniformly at random.
    Random,
    /// Cycles through the backend processes in order.
    RoundRobin,
    /// Power of two choices: of two random processes, the one with fewer outstanding requests.
    #[doc(alias = "P2C")]
    TwoChoices,
    /// The process with the fewest outstanding requests. Ties are broken round robin.
    LeastOutstanding,
    /// Locality-aware round robin among the backends with the smallest distance, as set by [`LoadBalancer::place`]. Without distances, it uses
    /// all backends.
    Nearest,
}

/// A load balancer, which picks one of several processes for each request.
///
/// Like a real balancer, it knows only its own outstanding requests. Least outstanding requests adapts to slow servers, because their
/// requests stay outstanding longer. Power of two choices does nearly as well in constant time, and keeps independent balancers from all
/// picking the same idle server.
///
/// Source: Mitzenmacher 2001, "The power of two choices in randomized load balancing", section 1.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct LoadBalancer {
    /// The ID of the first backend process. The other fields use indices relative to it.
    first_backend: u32,
    outstanding: Vec<u32>,
    /// A minimum tree over `outstanding`, built on first use.
    min_tree: Option<MinTree>,
    /// The next process in round-robin order.
    round_robin_cursor: u32,
    /// Processes grouped by distance, nearest first; empty if no distances are set.
    distance_groups: Vec<VecDeque<u32>>,
    /// The process known to be the leader. It is cleared when a request to it fails.
    known_leader: Option<u32>,
    /// True if the next pick must first choose a random starting position.
    draws_start: bool,
    /// The current weights for smooth weighted round robin; empty until that policy is first used.
    current_weights: Vec<i64>,
}

impl LoadBalancer {
    /// Creates a load balancer over the backend processes with IDs in `numbers`, which must not be empty.
    pub fn new(numbers: Range<u32>) -> Self {
        Self {
            first_backend: numbers.start,
            outstanding: vec![0; numbers.len().max(1)],
            min_tree: None,
            round_robin_cursor: 0,
            distance_groups: Vec::new(),
            known_leader: None,
            draws_start: false,
            current_weights: Vec::new(),
        }
    }

    /// Starts round robin and tie-breaking at a random backend, so that load balancers with the same backends do not pick them in lockstep.
    #[must_use]
    pub fn with_random_start(mut self) -> Self {
        self.draws_start = true;
        self
    }

    #[cold]
    fn randomise_cursor(&mut self, draw: Draw, avoid: &[u32]) {
        self.draws_start = false;
        let avoid = self.effective_avoid_list(avoid);
        let allowed_count = self.outstanding.len() - avoid.len();
        self.round_robin_cursor = self.nth_allowed(avoid, draw.below(allowed_count as u32));
        for group in &mut self.distance_groups {
            group.rotate_left(draw.below(group.len() as u32) as usize);
        }
    }

    /// Sets each process's distance for [`Policy::Nearest`], in any unit.
    pub fn place(&mut self, distances: &[u8]) {
        let mut groups: SortedMap<u8, VecDeque<u32>> = SortedMap::new();
        for (process, distance) in (0..).zip(distances) {
            groups.entry(*distance).or_default().push_back(process);
        }
        self.distance_groups = groups.into_values().collect();
    }

    /// Picks a backend, records an outstanding request to it, and returns its ID. If the backends are replicas with a known leader, it picks
    /// the leader; otherwise it follows `policy`.
    ///
    /// `avoid` lists the backends to skip, in ascending order; it is ignored if it lists all of them.
    pub fn choose(&mut self, policy: Policy, draw: Draw, avoid: &[u32]) -> u32 {
        self.choose_leader(avoid).unwrap_or_else(|| self.spread(policy, draw, avoid))
    }

    /// Picks the backend known to be the leader, and records an outstanding request to it. Returns `None` if no leader is
    /// known or `avoid` excludes it.
    #[inline]
    pub fn choose_leader(&mut self, avoid: &[u32]) -> Option<u32> {
        let leader = self.known_leader?;
        if self.effective_avoid_list(avoid).contains(&(self.first_backend + leader)) {
            return None;
        }
        self.adjust_outstanding(leader, 1);
        Some(self.first_backend + leader)
    }

    /// Returns `avoid`, or an empty list if `avoid` would exclude every process.
    #[inline]
    fn effective_avoid_list<'a>(&self, avoid: &'a [u32]) -> &'a [u32] {
        if avoid.len() < self.outstanding.len() { avoid } else { &[] }
    }

    /// Picks a backend by `policy`, records an outstanding request to it, and returns its ID. Unlike [`Self::choose`], it does not prefer a
    /// known leader replica.
    pub fn spread(&mut self, policy: Policy, draw: Draw, avoid: &[u32]) -> u32 {
        if self.draws_start {
            self.randomise_cursor(draw, avoid);
        }
        let backend_count = self.outstanding.len() as u32;
        let avoid = self.effective_avoid_list(avoid);
        let chosen = match policy {
            Policy::Random => {
                self.nth_allowed(avoid, draw.below(backend_count - avoid.len() as u32))
            }
            Policy::RoundRobin => self.pick_round_robin(avoid),
            Policy::TwoChoices => self.better_of_two(draw, avoid),
            Policy::LeastOutstanding => self.pick_least_outstanding(avoid),
            Policy::Nearest => self.pick_nearest(avoid),
        };
        self.adjust_outstanding(chosen, 1);
        self.first_backend + chosen
    }

    /// Records an outstanding request to `leader`, and makes [`Self::choose`] pick that backend until a request to it fails.
    pub fn prefer(&mut self, leader: u32) {
        let leader = leader - self.first_backend;
        self.known_leader = Some(leader);
        self.adjust_outstanding(leader, 1);
    }

    /// Records that `process` sent a response that only a leader can send. It becomes the known leader, unless there is one.
    pub fn note_leader_response(&mut self, process: u32) {
        self.known_leader.get_or_insert(process - self.first_backend);
    }

    /// The ID of the backend that is known to be the leader.
    #[inline]
    pub fn leader(&self) -> Option<u32> {
        Some(self.first_backend + self.known_leader?)
    }

    /// Records that the backend with ID `process` is unreachable or does not lead.
    pub fn distrust(&mut self, process: u32) {
        let process = process - self.first_backend;
        self.known_leader = self.known_leader.filter(|&leader| leader != process);
    }

    /// Records an outstanding request to a backend that was chosen outside the balancer, for example by reusing a connection.
    pub fn bind(&mut self, chosen: u32) {
        self.adjust_outstanding(chosen - self.first_backend, 1);
    }

    /// Records the end of an outstanding request to the backend with ID `chosen`.
    pub fn done(&mut self, chosen: u32, success: bool) {
        if !success {
            self.distrust(chosen);
        }
        let chosen = chosen - self.first_backend;
        debug_assert!(self.outstanding[chosen as usize] > 0, "answered more often than asked");
        self.adjust_outstanding(chosen, -1);
    }

    #[inline]
    fn adjust_outstanding(&mut self, process: u32, change: i32) {
        let count = &mut self.outstanding[process as usize];
        *count = count.saturating_add_signed(change);
        if let Some(min_tree) = &mut self.min_tree {
            min_tree.set(process, *count);
        }
    }

    /// The less loaded of two random processes, or the only candidate.
    fn better_of_two(&self, draw: Draw, avoid: &[u32]) -> u32 {
        let allowed_count = (self.outstanding.len() - avoid.len()) as u32;
        if allowed_count == 1 {
            return self.nth_allowed(avoid, 0);
        }
        let (first, second) = draw.two_below(allowed_count, allowed_count - 1);
        let second = second + u32::from(second >= first);
        let [first, second] = [first, second].map(|index| self.nth_allowed(avoid, index));
        if self.outstanding[second as usize] < self.outstanding[first as usize] {
            second
        } else {
            first
        }
    }

    fn pick_round_robin(&mut self, avoid: &[u32]) -> u32 {
        let backend_count = self.outstanding.len() as u32;
        let mut chosen = self.round_robin_cursor;
        while avoid.contains(&(self.first_backend + chosen)) {
            chosen = next_index(chosen, backend_count);
        }
        self.round_robin_cursor = next_index(chosen, backend_count);
        chosen
    }

    fn pick_nearest(&mut self, avoid: &[u32]) -> u32 {
        let first_id = self.first_backend;
        let is_allowed = |process: &u32| !avoid.contains(&(first_id + process));
        let mut groups = self.distance_groups.iter_mut();
        let nearest_allowed = groups.find_map(|group| {
            let chosen = group.remove(group.iter().position(is_allowed)?)?;
            group.push_back(chosen);
            Some(chosen)
        });
        nearest_allowed.unwrap_or_else(|| self.pick_round_robin(avoid))
    }

    fn pick_least_outstanding(&mut self, avoid: &[u32]) -> u32 {
        let count = self.outstanding.len() as u32;
        let first_id = self.first_backend;
        let outstanding = &self.outstanding;
        let min_tree = self.min_tree.get_or_insert_with(|| MinTree::build(outstanding));
        for avoided in avoid {
            min_tree.set(avoided - first_id, u32::MAX);
        }
        let least_loaded = min_tree.next_min_index(self.round_robin_cursor);
        for avoided in avoid {
            min_tree.set(avoided - first_id, outstanding[(avoided - first_id) as usize]);
        }
        self.round_robin_cursor = next_index(least_loaded, count);
        least_loaded
    }

    /// The process at index `index` among those not in `avoid`.
    fn nth_allowed(&self, avoid: &[u32], index: u32) -> u32 {
        avoid
            .iter()
            .fold(index, |index, avoided| index + u32::from(index >= avoided - self.first_backend))
    }
}

/// The next process in round-robin order. It avoids `%`, because a division costs more than the rest of a pick.
fn next_index(chosen: u32, count: u32) -> u32 {
    if chosen + 1 < count { chosen + 1 } else { 0 }
}

#[cfg(test)]
mod tests {
    use netsplit_base::random::{DrawKey, Entity, Purpose, Rng, Seed};

    use super::*;

    const POLICIES: [Policy; 5] = [
        Policy::Random,
        Policy::RoundRobin,
        Policy::TwoChoices,
        Policy::LeastOutstanding,
        Policy::Nearest,
    ];

    pub(super) fn draw(key: u64) -> Draw {
        Rng::new(Seed(1)).draw(Entity::named("test"), Purpose::Balance, DrawKey::ordinal(key))
    }

    fn picks(policy: Policy, avoid: &[u32], times: u64) -> Vec<u32> {
        let mut load_balancer = LoadBalancer::new(0..3);
        (0..times).map(|key| load_balancer.choose(policy, draw(key), avoid)).collect()
    }

    #[test]
    fn the_leader_is_picked_even_if_every_process_is_avoided() {
        let mut load_balancer = LoadBalancer::new(0..3);
        load_balancer.prefer(2);
        let chosen = load_balancer.choose(Policy::RoundRobin, draw(0), &[0, 1, 2]);
        assert_eq!(chosen, 2);
    }

    #[test]
    fn a_leader_is_remembered_from_its_first_response() {
        let mut load_balancer = LoadBalancer::new(4..6);
        let chosen = [0, 1, 2, 3, 4].map(|key| {
            let chosen = load_balancer.choose(Policy::RoundRobin, draw(key), &[]);
            load_balancer.done(chosen, chosen == 4);
            if chosen == 4 {
                load_balancer.note_leader_response(chosen);
            }
            chosen
        });
        assert_eq!(chosen, [4; 5]);
    }

    #[test]
    fn round_robin_takes_turns() {
        assert_eq!(picks(Policy::RoundRobin, &[], 7), [0, 1, 2, 0, 1, 2, 0]);
        assert_eq!(picks(Policy::RoundRobin, &[1], 4), [0, 2, 0, 2]);
    }

    #[test]
    fn least_outstanding_avoids_the_busy() {
        let mut load_balancer = LoadBalancer::new(0..3);
        for _ in 0..3 {
            load_balancer.choose(Policy::LeastOutstanding, draw(0), &[]);
        }
        load_balancer.done(1, true);
        assert_eq!(load_balancer.choose(Policy::LeastOutstanding, draw(0), &[]), 1);
    }

    /// Compares the picks with a linear scan, for small and large pools, including retries that avoid a process.
    #[test]
    fn least_outstanding_matches_a_linear_scan() {
        for count in [1_u32, 2, 3, 8, 13] {
            let mut load_balancer = LoadBalancer::new(0..count);
            let mut scan_start = 0;
            for key in 0..2_000 {
                let avoid = (key % 5 == 0).then(|| draw(key).below(count));
                let expected = (scan_start..count)
                    .chain(0..scan_start)
                    .filter(|index| count == 1 || avoid != Some(*index))
                    .min_by_key(|index| load_balancer.outstanding[*index as usize]);
                let chosen =
                    load_balancer.choose(Policy::LeastOutstanding, draw(key), avoid.as_slice());
                assert_eq!(Some(chosen), expected, "of {count}");
                scan_start = (chosen + 1) % count;
                let responder = draw(key + 5_000).below(count);
                if load_balancer.outstanding[responder as usize] > 0 {
                    load_balancer.done(responder, true);
                }
            }
        }
    }

    #[test]
    fn random_picks_every_backend_except_the_avoided() {
        let mut picked_backends = picks(Policy::Random, &[], 100);
        picked_backends.sort_unstable();
        picked_backends.dedup();
        assert_eq!(picked_backends, [0, 1, 2]);
        assert!(picks(Policy::Random, &[2], 100).iter().all(|pick| *pick != 2));
    }

    #[test]
    fn power_of_two_choices_never_picks_the_busiest_backend() {
        let mut load_balancer = LoadBalancer::new(0..3);
        load_balancer.outstanding = vec![2, 9, 1];
        let picks = |load_balancer: &LoadBalancer, avoid| -> Vec<u32> {
            let mut picks: Vec<_> = (0..100)
                .map(|key| load_balancer.clone().choose(Policy::TwoChoices, draw(key), avoid))
                .collect();
            picks.sort_unstable();
            picks
        };
        let unrestricted_picks = picks(&load_balancer, &[]);
        // The least loaded process wins two of the three pairs, and the second least loaded wins the third.
        let runner_up_picks = unrestricted_picks.iter().filter(|pick| **pick == 0).count();
        assert!((20..50).contains(&runner_up_picks), "{runner_up_picks}");
        assert_eq!(unrestricted_picks.iter().filter(|pick| **pick == 1).count(), 0);
        // If only two backends are allowed, they are always the pair that is compared.
        assert_eq!(picks(&load_balancer, &[2]), [0; 100]);
        assert_eq!(picks(&load_balancer, &[0]), [2; 100]);
    }

    #[test]
    fn power_of_two_choices_picks_the_only_allowed_backend() {
        for avoided in [0, 1] {
            let chosen = LoadBalancer::new(0..2).choose(Policy::TwoChoices, draw(0), &[avoided]);
            assert_eq!(chosen, 1 - avoided);
        }
    }

    #[test]
    fn backend_ids_need_not_start_at_zero() {
        let mut load_balancer = LoadBalancer::new(40..43);
        let turns = [(); 4].map(|()| load_balancer.choose(Policy::RoundRobin, draw(0), &[]));
        assert_eq!(turns, [40, 41, 42, 40]);
        load_balancer.prefer(42);
        assert_eq!(load_balancer.choose(Policy::Random, draw(0), &[41]), 42);
        load_balancer.done(42, false);
        assert_eq!(load_balancer.choose(Policy::RoundRobin, draw(0), &[41]), 42);
    }

    #[test]
    fn a_single_process_is_never_avoided() {
        for policy in POLICIES {
            assert_eq!(LoadBalancer::new(0..1).choose(policy, draw(0), &[0]), 0);
        }
    }
    #[test]
    fn a_request_counts_until_it_was_answered() {
        for policy in POLICIES {
            let mut load_balancer = LoadBalancer::new(0..3);
            let chosen: Vec<u32> =
                (0..6).map(|key| load_balancer.choose(policy, draw(key), &[])).collect();
            let request_count =
                |process| chosen.iter().filter(|pick| **pick == process).count() as u32;
            let expected: Vec<u32> = (0..3).map(request_count).collect();
            assert_eq!(load_balancer.outstanding, expected, "{policy:?}");
            for backend in chosen {
                load_balancer.done(backend, true);
            }
            assert_eq!(load_balancer.outstanding, [0; 3], "{policy:?}");
        }
    }

    #[test]
    fn the_leader_gets_all_requests_until_it_fails() {
        for policy in POLICIES {
            let mut load_balancer = LoadBalancer::new(0..3);
            load_balancer.prefer(2);
            assert_eq!(load_balancer.outstanding, [0, 0, 1], "the request that found it");
            for key in 0..5 {
                assert_eq!(load_balancer.choose(policy, draw(key), &[]), 2, "{policy:?}");
                load_balancer.done(2, true);
            }
            let picks = (0..20).map(|key| load_balancer.clone().spread(policy, draw(key), &[2]));
            assert!(picks.into_iter().all(|pick| pick != 2), "{policy:?}: whoever leads");
            let retry = load_balancer.choose(policy, draw(5), &[2]);
            assert_ne!(retry, 2, "{policy:?}: a retry goes elsewhere");
            load_balancer.done(retry, false);
            assert_eq!(load_balancer.choose(policy, draw(6), &[]), 2, "another failed");
            load_balancer.done(2, false);
            let picks = (0..20).map(|key| load_balancer.choose(policy, draw(key), &[]));
            assert!(picks.into_iter().any(|pick| pick != 2), "{policy:?}");
        }
    }

    #[test]
    fn power_of_two_choices_breaks_ties_by_draw_order() {
        for key in 0..20 {
            let (first, _) = draw(key).two_below(3, 2);
            let chosen = LoadBalancer::new(0..3).choose(Policy::TwoChoices, draw(key), &[]);
            assert_eq!(chosen, first);
        }
    }

    #[test]
    fn least_outstanding_breaks_ties_round_robin() {
        let mut load_balancer = LoadBalancer::new(0..3);
        for expected in [0, 1, 2, 0, 1, 2] {
            let chosen = load_balancer.choose(Policy::LeastOutstanding, draw(0), &[]);
            assert_eq!(chosen, expected);
            load_balancer.done(chosen, true);
        }
        let alternative = load_balancer.choose(Policy::LeastOutstanding, draw(0), &[0]);
        assert_eq!(alternative, 1);
    }
    #[test]
    fn the_nearest_backends_rotate_and_fail_over_to_farther_ones() {
        let mut load_balancer = LoadBalancer::new(10..14);
        load_balancer.place(&[2, 0, 1, 0]);
        let mut choose = |avoid: &[u32]| load_balancer.choose(Policy::Nearest, draw(0), avoid);
        assert_eq!([0; 4].map(|_| choose(&[])), [11, 13, 11, 13]);
        assert_eq!((choose(&[11]), choose(&[11]), choose(&[])), (13, 13, 11));
        assert_eq!((choose(&[11, 13]), choose(&[11, 12, 13])), (12, 10));
        assert_eq!(choose(&[10, 11, 12, 13]), 13, "as if there were none to avoid");
    }
}
