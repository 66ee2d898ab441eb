//! Sessions: what a user has seen of a log comes with the answers, through all nodes on their way, and goes along with the next
//! reads.
//!
//! ```text
//! user      -- read -->  app  -- read -->  db/2         nothing seen yet
//!           <-- 42, 7 --      <-- 42, 7 --              entry 7 wrote what was read
//!           -- read, 7 --> app -- read, 7 --> db/3      it answers once it has entry 7
//! ```
//!
//! Stores without such a log go by versions of single keys, which travel in the same way.

mod dependencies;

use std::collections::BTreeMap;

use super::{CallContext, Caller};
use crate::driver::{ReadPromise, TaskId};
use crate::packet::CallId;
use crate::plan::Plan;
use crate::simulation::event_loop::Simulation;
use crate::vocabulary::Outcome;
use dependencies::Dependencies;

/// True if a store makes a promise at any time.
fn promises(plan: &Plan, promise: ReadPromise) -> bool {
    let nodes = plan.settings.iter().flat_map(|settings| &settings.nodes);
    let mut machines = nodes.filter_map(|node| node.machine.as_ref());
    machines.any(|machine| machine.read_promise() == promise)
}

/// Versions of single keys that users have seen, each as its store says it. Packets have no room for them, so they are kept here, under the
/// number of the request that brings them along.
#[derive(Default)]
pub(in crate::simulation) struct Versions {
    /// By client, user, key and store: the newest one in any answer.
    seen: BTreeMap<(u16, u32, u32, u16), u64>,
    /// By request under way: what its user had seen of the key, and what stores have shown to it, each with the store.
    brought: BTreeMap<u32, Vec<(u16, u64)>>,
    /// Kept only if a store promises them.
    dependencies: Option<Dependencies>,
}

impl Versions {
    /// Nothing unless a store tells users which version of a key they have seen.
    pub(in crate::simulation) fn of_plan(plan: &Plan) -> Option<Self> {
        let dependencies = promises(plan, ReadPromise::Dependencies).then(Dependencies::default);
        (dependencies.is_some() || promises(plan, ReadPromise::Session)).then(|| Self {
            dependencies,
            ..Self::default()
        })
    }

    /// A store shows a version to a request. One that has ended is of no interest any more.
    fn show(&mut self, request: u32, store: u16, version: u64) {
        let Some(brought) = self.brought.get_mut(&request) else {
            return;
        };
        match brought.iter_mut().find(|(other, _)| *other == store) {
            Some((_, newest)) => *newest = version.max(*newest),
            None => brought.push((store, version)),
        }
    }

    /// The newest version that a request brings along for a store; 0 if none.
    fn of(&self, request: u32, store: u16) -> u64 {
        let brought = self.brought.get(&request).into_iter().flatten();
        let mut own = brought.filter(|(other, _)| *other == store);
        own.next().map_or(0, |(_, version)| *version)
    }
}

impl Simulation {
    /// An answer tells which position in a log later reads of the session must include. One to an attempt that was given up comes too late.
    pub(in crate::simulation) fn note_seen(&mut self, call: CallId, attempt: u16, position: u32) {
        let call = self.calls.get(call).filter(|call| call.is_at(attempt));
        let Some((caller, request)) = call.map(|call| (call.caller, call.request())) else {
            return;
        };
        if let Some(task) = caller.task() {
            return self.note_seen_by_task(task, position);
        }
        if let Caller::Client = caller {
            let (client, user, _) = self.recorder.sender_of(request);
            if let Some(own) = self.users[client as usize].get_mut(user as usize) {
                own.see(position);
            }
        }
    }

    /// The answer to a request tells the same to its caller.
    pub(in crate::simulation) fn note_seen_by_task(&mut self, task: TaskId, position: u32) {
        if let Some(task) = self.tasks.get_mut(task) {
            task.seen = task.seen.max(position);
        }
    }

    /// A request brings along what its user has seen of the key, if that is somebody who comes back.
    pub(in crate::simulation) fn bring_versions(
        &mut self,
        request: u32,
        user: (u16, u32),
        key: u32,
    ) {
        let comes_back = self.users[user.0 as usize].len() > user.1 as usize;
        if let Some(versions) = self.versions.as_mut().filter(|_| comes_back) {
            let of_key = (user.0, user.1, key, 0)..=(user.0, user.1, key, u16::MAX);
            let seen = versions.seen.range(of_key);
            let brought = seen.map(|((.., store), version)| (*store, *version));
            let brought = brought.collect();
            versions.brought.insert(request, brought);
            if let Some(dependencies) = &mut versions.dependencies {
                for (store, version) in dependencies.begin(request, user, key) {
                    versions.show(request, store, version);
                }
            }
        }
    }

    /// A request has ended. Its user remembers what the answer has shown.
    pub(in crate::simulation) fn keep_versions(
        &mut self,
        (client, user): (u16, u32),
        context: &CallContext,
        outcome: Outcome,
        value: u32,
    ) {
        let Some(versions) = &mut self.versions else {
            return;
        };
        let brought = versions.brought.remove(&context.request);
        for (store, version) in brought
            .into_iter()
            .flatten()
            .filter(|_| outcome.is_success())
        {
            if let Some(dependencies) = &mut versions.dependencies {
                dependencies.see(((client, user), context.key, store), version, value);
            }
            let place = (client, user, context.key, store);
            let newest = versions.seen.entry(place).or_default();
            *newest = version.max(*newest);
        }
    }

    /// A store shows a version to the request of a task.
    pub(in crate::simulation) fn note_version(&mut self, process: u32, task: TaskId, version: u64) {
        let store = self.processes[process as usize].node;
        let request = self.tasks.get(task).map(|task| task.request.request);
        if let (Some(versions), Some(request)) = (&mut self.versions, request) {
            versions.show(request, store, version);
        }
    }

    /// The newest version that the request of a task brings along for a store; 0 if none.
    pub(in crate::simulation) fn version_seen(&self, process: u32, task: TaskId) -> u64 {
        let store = self.processes[process as usize].node;
        let task = self.tasks.get(task);
        let versions = self.versions.as_ref().zip(task);
        versions.map_or(0, |(versions, task)| {
            versions.of(task.request.request, store)
        })
    }
}
