//! What a broker knows of the consumers of its queues.

use netsplit_base::random::{DrawKey, Purpose};

use super::run::Simulation;
use crate::driver::Callee;
use crate::packet::Request;

impl Simulation {
    /// The state of each instance at the end of a route.
    pub(super) fn callees(&self, caller: u32, route: u16) -> Vec<Callee> {
        let plan = &self.shape.routes[usize::from(route)];
        let replica = self.shape.processes[caller as usize].replica;
        let unlisted = self.listings.unlisted(&self.shape, route);
        let callee = |instance: u32| {
            let link = plan.link(replica, instance);
            let process = self.receiver(link);
            let condition = self.faults.process_condition(process);
            let (running, queued, parked) = self.tasks.load_counts(process);
            Callee {
                is_connected: condition.is_running()
                    && !self.processes.refuses_connections(process)
                    && unlisted.binary_search(&instance).is_err()
                    && [link, link ^ 1].iter().all(|link| !self.faults.link_condition(*link).cut),
                up_since: self.processes[process].up_since,
                threads: self.settings.nodes[usize::from(plan.to)].pool.slots,
                requests: (!condition.stands_still()).then_some(running + queued + parked),
            }
        };
        (0..plan.endpoints.1).map(callee).collect()
    }

    /// Picks an instance by load balancing. Its request count rises only when the attempt is sent.
    pub(super) fn balance(
        &mut self,
        caller: u32,
        route: u16,
        request: &Request,
        excluded: &[u32],
    ) -> u32 {
        let entity = self.shape.routes[usize::from(route)].entity;
        let key = DrawKey::leg(request.random_key, request.attempt, 0);
        let draw = self.rng.draw(entity, Purpose::Balance, key);
        let balancer = self.policies.load_balancer(caller, route);
        let settings = &self.settings.routes[usize::from(route)];
        let instance = settings.pick_instance(balancer, request.key, draw, excluded);
        balancer.done(instance, true);
        instance
    }

    /// Lets every broker with queues look at its consumers again.
    pub(super) fn notify_brokers(&mut self) {
        if !self.shape.topics.is_empty() {
            self.processes.ids().for_each(|process| self.notify_broker(process));
        }
    }

    pub(super) fn notify_broker(&mut self, process: u32) {
        let condition = self.faults.process_condition(process);
        if self.shape.traits[usize::from(self.processes[process].node)].has_queues
            && condition.is_running()
            && !condition.stands_still()
        {
            self.with_driver(process, |driver, run| driver.callees_changed(run));
        }
    }
}
