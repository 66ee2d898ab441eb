//! All controllers of a run, and the replicas that each one watches.

use super::controller::{Controller, Effect};
use crate::plan::Plan;

#[derive(Clone, Default)]
pub(crate) struct Deployments {
    /// The controllers of [`Plan::deployments`], in order, followed by one controller for each rollout that targets something other than a deployment.
    pub(crate) controllers: Vec<Controller>,
    /// The indices of the controllers that watch each process. The owning controller comes first.
    watchers: Vec<Vec<u32>>,
    /// A stack of the controller effects being executed. A nested step pushes its effects and pops them when it finishes.
    pub(crate) effects: Vec<Effect>,
}

impl Deployments {
    pub(crate) fn new(plan: &Plan) -> Self {
        let mut deployments = Self::default();
        for deployment in &plan.deployments {
            let processes: Vec<_> =
                plan.shape.topology.nodes[deployment.node as usize].processes().collect();
            deployments.add(Controller::new(&processes, Some(deployment)), plan);
        }
        deployments
    }

    #[inline]
    pub(crate) fn is_empty(&self) -> bool {
        self.controllers.is_empty()
    }

    /// Adds a controller and returns its index.
    pub(crate) fn add(&mut self, controller: Controller, plan: &Plan) -> u32 {
        let index = self.controllers.len() as u32;
        self.watchers.resize(plan.shape.processes.len(), Vec::new());
        for process in controller.processes() {
            self.watchers[process as usize].push(index);
        }
        self.controllers.push(controller);
        index
    }

    /// Stops notifying a controller.
    pub(crate) fn stop_notifying(&mut self, index: u32) {
        for process in self.controllers[index as usize].processes() {
            self.watchers[process as usize].retain(|watcher| *watcher != index);
        }
    }

    pub(crate) fn watchers(&self, process: u32) -> &[u32] {
        self.watchers.get(process as usize).map_or(&[], Vec::as_slice)
    }
}
