//! Handler instructions that make random choices: weighted branches, correlated durations and poison messages.

use netsplit_base::random::{DrawKey, Entity, Purpose, Sampler};
use netsplit_base::time::Span;

use crate::simulation::run::Simulation;
use crate::simulation::state::task::Task;
use crate::vocabulary::NO_REQUEST;

/// The random stream of the shared factor that correlates a request's durations across nodes.
const COMMON_FACTOR: Entity = Entity::named("common factor");

impl Simulation {
    /// Picks a branch arm at random, and returns the index of its first instruction.
    pub(super) fn choose_arm(&self, task: &Task, arms: &[(f64, u16)]) -> u16 {
        let draw = self.rng.draw(self.entity_of(task), Purpose::Branch, task.draw_key());
        let uniform = draw.uniform();
        let index = arms.iter().position(|(cumulative_weight, _)| uniform < *cumulative_weight);
        let Some(index) = index.or(arms.len().checked_sub(1)) else {
            return task.op_index + 1;
        };
        let start = arms[index].1;
        if self.is_dead_pool(task, start) {
            return self.choose_live_pool(task, arms, index, uniform).unwrap_or(start);
        }
        start
    }

    /// True if the arm at `start` is a pool of a load balancer, and the pool's health checks all fail.
    fn is_dead_pool(&self, task: &Task, start: u16) -> bool {
        let node = self.processes[task.process].node;
        if !self.shape.traits[usize::from(node)].forwards {
            return false;
        }
        let route = self.program_of(task).op(start).and_then(|op| op.routes().first());
        route.is_some_and(|route| self.fails_all_health_checks(task.process, *route))
    }

    /// Shares the requests that `uniform` has sent to the arm `dead` among the other pools by weight, so that no other request changes its
    /// pool. Returns `None` if no live pool has a weight.
    #[cold]
    fn choose_live_pool(
        &self,
        task: &Task,
        arms: &[(f64, u16)],
        dead: usize,
        uniform: f64,
    ) -> Option<u16> {
        let lower_bound = |index: usize| index.checked_sub(1).map_or(0.0, |before| arms[before].0);
        let weight = |index: usize| arms[index].0 - lower_bound(index);
        let live = (0..arms.len())
            .filter(|index| weight(*index) > 0.0 && !self.is_dead_pool(task, arms[*index].1));
        let live_weight: f64 = live.clone().map(weight).sum();
        let mut remainder = (uniform - lower_bound(dead)) / weight(dead) * live_weight;
        let mut chosen = None;
        for index in live {
            chosen = Some(arms[index].1);
            remainder -= weight(index);
            if remainder < 0.0 {
                break;
            }
        }
        chosen
    }

    /// Samples the duration of a `wait` step or a correlated step, scaled by any slowdown fault on the process.
    pub(super) fn sample_duration(&self, task: &Task, time: &Sampler, correlation: f64) -> Span {
        if correlation == 0.0 {
            return self.sample_service_time(task.process, task.draw_key(), time);
        }
        let independent_draw = self.rng.draw(self.entity_of(task), Purpose::Work, task.draw_key());
        let common_draw = self.rng.draw(COMMON_FACTOR, Purpose::Work, task.origin_key());
        let slowness = self.faults.process_condition(task.process).slowness;
        time.sample_correlated(independent_draw, common_draw, correlation).scaled(slowness)
    }

    /// True if the task's client request is a poison message for this node. Probes are never poison messages.
    pub(super) fn is_poison(&self, task: &Task, ratio: f64) -> bool {
        let draw = self.rng.draw(self.entity_of(task), Purpose::Poison, task.origin_key());
        !task.request.is_probe() && draw.chance(ratio)
    }

    fn entity_of(&self, task: &Task) -> Entity {
        self.shape.entities[self.processes[task.process].node as usize]
    }
}

impl Task {
    /// The key for a draw of this attempt at the current instruction.
    #[inline]
    pub(super) fn draw_key(&self) -> DrawKey {
        DrawKey::leg(self.request.random_key, self.request.attempt, self.op_index)
    }

    /// A key that is the same for all calls, retries, events and redeliveries that one client request causes.
    fn origin_key(&self) -> DrawKey {
        DrawKey::ordinal(match self.request.request {
            NO_REQUEST => self.lineage.as_u64(),
            request => u64::from(request),
        })
    }
}
