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

use crate::driver::TaskId;
use crate::packet::CallId;
use crate::simulation::run::Simulation;
use crate::simulation::state::call::Caller;

impl Simulation {
    /// An answer tells which position in a log later reads of the session must include. One to an attempt that was given up comes too late.
    pub(in crate::simulation) fn note_seen(&mut self, call: CallId, attempt: u16, position: u32) {
        let call = self.calls.get(call).filter(|call| call.is_at(attempt));
        let Some((caller, request)) = call.map(|call| (call.caller, call.request())) else {
            return;
        };
        if let Some(task) = caller.task() {
            return self.tasks.see(task, position);
        }
        if let Caller::Client = caller {
            let (client, user, _) = self.recorder.sender_of(request);
            self.clients.see(client, user, position);
        }
    }

    /// A store shows a version to the request of a task.
    pub(in crate::simulation) fn note_version(&mut self, process: u32, task: TaskId, version: u64) {
        let store = self.processes[process].node;
        if let Some(task) = self.tasks.get(task) {
            self.clients
                .show_version(task.request.request, store, version);
        }
    }

    /// The newest version that the request of a task brings along for a store; 0 if none.
    pub(in crate::simulation) fn version_seen(&self, process: u32, task: TaskId) -> u64 {
        let store = self.processes[process].node;
        let task = self.tasks.get(task);
        task.map_or(0, |task| {
            self.clients.version_seen(task.request.request, store)
        })
    }
}
