//! Jobs: tasks that a driver starts for other replicas. A job queues for a thread like a request, but has no caller.

use netsplit_base::random::RandomKey;
use netsplit_machines::traffic::Admission;

use crate::driver::{Job, TaskId};
use crate::packet::Request;
use crate::simulation::run::Simulation;
use crate::simulation::state::task::Task;
use crate::vocabulary::{NO_REQUEST, Outcome};

impl Simulation {
    /// See [`crate::driver::Runtime::job_threads`].
    pub(in crate::simulation) fn job_threads(&self, process: u32, job: Job) -> u32 {
        let node = &self.settings.nodes[self.processes[process].node as usize];
        let program = node.handlers.of_type(job.kind());
        if program.is_some_and(|program| !program.ops().is_empty()) {
            node.pool.slots.unwrap_or(u32::MAX)
        } else {
            0
        }
    }

    /// See [`crate::driver::Runtime::start_job`].
    pub(in crate::simulation) fn start_job(
        &mut self,
        process: u32,
        job_id: u32,
        job: Job,
        random_key: Option<RandomKey>,
    ) -> bool {
        let entity = self.shape.processes[process as usize].entity;
        let stream_key =
            random_key.unwrap_or_else(|| RandomKey::of_request(entity, NO_REQUEST - 1, job_id));
        let request = Request { key: job_id, ..Request::synthetic(stream_key) };
        let mut pool = self.settings.nodes[self.processes[process].node as usize].pool;
        pool.queue = pool.queue.filter(|_| job != Job::Apply);
        let task = Task::new(process, request, job.kind(), stream_key, self.now);
        let priority = self.settings.priorities[0];
        match self.tasks.admit(task, self.now, priority, &pool) {
            (id, Admission::Started) => self.tasks.push_ready(id),
            (_, Admission::Queued) => {}
            (_, Admission::Displaced(displaced)) => self.shed(displaced),
            (_, Admission::Rejected) => return false,
        }
        self.recorder.entered(process);
        self.record_load(process);
        true
    }

    /// Fails a job that load shedding removed from the queue. The job ends via the run queue, because its driver may be in the middle of a step.
    pub(super) fn shed_job(&mut self, id: TaskId) {
        if let Some(task) = self.tasks.get_mut(id) {
            task.apply_reply(Outcome::Rejected, 0, None);
        }
        self.tasks.park_dequeued(id);
        self.tasks.push_ready(id);
    }

    /// Tells the driver that a job has ended.
    pub(super) fn end_job(&mut self, task: &Task, outcome: Outcome) {
        self.with_driver(task.process, |driver, run| {
            driver.job_ended(task.request.key, outcome.is_success(), run);
        });
    }
}
