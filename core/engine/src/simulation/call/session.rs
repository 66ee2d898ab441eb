//! Session tokens. Responses carry a log position back to the user, and the user's later reads include that position.
//!
//! ```text
//! user      -- read -->  app  -- read -->  db/2         nothing seen yet
//!           <-- 42, 7 --      <-- 42, 7 --              entry 7 wrote what was read
//!           -- read, 7 --> app -- read, 7 --> db/3      it answers once it has entry 7
//! ```
//!
//! Stores without a single log use per-key versions, which travel in the same way.

use crate::driver::TaskId;
use crate::packet::{CallId, LogPosition};
use crate::payload::SessionVersions;
use crate::simulation::run::Simulation;
use crate::simulation::state::call::Caller;

impl Simulation {
    /// Applies the session state (log position and key versions) from a response.
    #[inline]
    pub(in crate::simulation) fn receive_session(
        &mut self,
        (call, attempt): (CallId, u16),
        log_position: LogPosition,
        versions: SessionVersions,
    ) {
        if log_position.position() > 0 {
            self.advance_session(call, attempt, log_position.position());
        }
        if versions.is_some() {
            self.receive_versions(call, versions);
        }
    }

    /// Advances the session to the log position in a response. Responses to abandoned attempts are ignored.
    fn advance_session(&mut self, call: CallId, attempt: u16, position: u32) {
        let call = self.calls.get(call).filter(|call| call.has_attempt_in_flight(attempt));
        let Some((caller, request)) = call.map(|call| (call.caller, call.request())) else {
            return;
        };
        if let Some(task) = caller.task() {
            return self.tasks.advance_session(task, position);
        }
        if let Caller::Client = caller {
            let (client, user, _) = self.recorder.sender_of(request);
            self.clients.advance_session(client, user, position);
        }
    }

    /// Merges the versions in a response into the call and its task, which send them with later messages.
    #[inline(never)]
    fn receive_versions(&mut self, call: CallId, versions: SessionVersions) {
        let Some(call) = self.calls.get_mut(call) else {
            return;
        };
        let call_versions = &mut call.context.versions;
        *call_versions = self.clients.versions.merged(*call_versions, versions);
        if let Some(task) = call.caller.task() {
            self.merge_versions(task, versions);
        }
    }

    /// Merges key versions into a task's session state, which accompanies its calls and its response.
    pub(in crate::simulation) fn merge_versions(
        &mut self,
        task: TaskId,
        versions: SessionVersions,
    ) {
        if let Some(task) = self.tasks.get_mut(task) {
            let task_versions = &mut task.request.versions;
            *task_versions = self.clients.versions.merged(*task_versions, versions);
        }
    }

    /// Attaches a store's key version to a task's response, if the request has a session.
    pub(in crate::simulation) fn attach_version(
        &mut self,
        process: u32,
        task: TaskId,
        version: u64,
    ) {
        let store = self.processes[process].node;
        if let Some(task) = self.tasks.get_mut(task)
            && task.request.versions.is_some()
        {
            let task_versions = &mut task.request.versions;
            *task_versions =
                self.clients.versions.with_minimums(*task_versions, [(store, version)]);
        }
    }

    /// The version that the request of a task carries for a store; 0 if none.
    pub(in crate::simulation) fn session_version(&self, process: u32, task: TaskId) -> u64 {
        let store = self.processes[process].node;
        let task = self.tasks.get(task);
        task.map_or(0, |task| self.clients.versions.version_for_store(task.request.versions, store))
    }
}
