//! CPU scheduling for processes that have `cpu` settings. A throttled process behaves like a paused process: its events are deferred until the next
//! quota period.

use netsplit_base::time::{Instant, Span};

use crate::driver::TaskId;
use crate::kernel::ProcessCondition;
use crate::recording::{Annotation, StepEvent};
use crate::simulation::event::Event;
use crate::simulation::run::Simulation;
use crate::simulation::state::cpu::Cpu;
use crate::simulation::state::task::Task;
use crate::vocabulary::Outcome;

impl Simulation {
    /// The CPU time that a process has used since the start of the run. For a process without `cpu` settings, this is its threads' total busy time.
    pub(crate) fn cpu_time(&self, process: u32) -> Span {
        match &self.processes[process].cpu {
            Some(cpu) => cpu.used_time(self.now),
            None => self.recorder.busy_thread_time(self.now, process),
        }
    }

    pub(in crate::simulation) fn is_throttled(&self, process: u32) -> bool {
        let cpu = self.processes[process].cpu.as_ref();
        cpu.is_some_and(|cpu| cpu.holds_events)
    }

    /// Makes a task runnable until it has received `demand` of CPU time, or until its deadline.
    pub(super) fn start_on_cpu(&mut self, id: TaskId, task: &Task, demand: Span) {
        if let Some(task) = self.tasks.get_mut(id) {
            task.start_work(self.now, demand, demand);
        }
        if let Some(remaining) = self.time_left(task) {
            self.schedule(self.now + remaining, Event::CpuDeadline(id));
        }
        self.change_cpu(task.process, |cpu| cpu.add_thread(id, demand));
    }

    /// Takes a task off the CPU before its work is done. Returns false if it was not runnable.
    pub(super) fn leave_cpu(&mut self, id: TaskId) -> bool {
        let Some(process) = self.tasks.get(id).map(|task| task.process) else {
            return false;
        };
        let Some(remaining) = self.change_cpu(process, |cpu| cpu.remove_thread(id)).flatten()
        else {
            return false;
        };
        self.end_cpu_work(id, remaining);
        true
    }

    fn end_cpu_work(&mut self, id: TaskId, remaining: Span) {
        let Some(task) = self.tasks.get_mut(id) else {
            return;
        };
        let started_at = task.shorten_work(remaining);
        let until = self.now;
        let step = StepEvent::Works { task: id, until };
        self.recorder.step(started_at, task.request.request, step);
    }

    pub(in crate::simulation) fn on_cpu_deadline(&mut self, id: TaskId) {
        if self.leave_cpu(id) {
            self.record_step_work(id);
            self.finish_task(id, Outcome::Timeout, 0);
        }
    }

    /// Handles a CPU wake-up: a thread may have finished, the quota may have run out, or a period may have ended.
    pub(in crate::simulation) fn wake_cpu(&mut self, process: u32) {
        let now = self.now;
        let cpu = self.processes[process].cpu.as_mut();
        if cpu.is_none_or(|cpu| cpu.wake_at != now) {
            return;
        }
        self.advance_cpu(process, now);
        while let Some(id) = self.cpu(process).and_then(Cpu::pop_finished) {
            self.end_cpu_work(id, Span::ZERO);
            self.finish_instruction(id);
        }
        if let Some(cpu) = self.cpu(process) {
            cpu.wake_at = Instant::NEVER;
        }
        self.reschedule_cpu(process);
    }

    /// Applies new settings to all CPUs.
    pub(in crate::simulation) fn configure_cpus(&mut self) {
        for process in self.processes.ids() {
            let node = self.processes[process].node;
            if let Some(settings) = self.settings.nodes[node as usize].cpu {
                self.change_cpu(process, |cpu| cpu.settings = settings);
            }
        }
    }

    /// Applies a process's fault state to its CPU. A pause freezes the threads, and a crash drops them.
    pub(in crate::simulation) fn apply_to_cpu(
        &mut self,
        process: u32,
        condition: &ProcessCondition,
    ) {
        self.change_cpu(process, |cpu| {
            cpu.is_frozen = condition.paused || !condition.is_running();
            if !condition.is_running() {
                cpu.clear();
            }
        });
    }

    /// Records the CPU usage up to the end of the run.
    pub(in crate::simulation) fn record_final_cpu_usage(&mut self, end: Instant) {
        for process in self.processes.ids() {
            self.advance_cpu(process, end);
        }
    }

    fn cpu(&mut self, process: u32) -> Option<&mut Cpu> {
        self.processes[process].cpu.as_deref_mut()
    }

    /// Brings the CPU of a process up to date, changes it and plans its next wake-up. Returns `None` if the process has no CPU.
    fn change_cpu<T>(&mut self, process: u32, change: impl FnOnce(&mut Cpu) -> T) -> Option<T> {
        self.advance_cpu(process, self.now);
        let result = change(self.cpu(process)?);
        self.reschedule_cpu(process);
        Some(result)
    }

    fn advance_cpu(&mut self, process: u32, now: Instant) {
        let node = self.processes[process].node;
        let Some(cpu) = self.cpu(process) else {
            return;
        };
        let busy_cores = cpu.busy_cores();
        let last_update = cpu.advance(now);
        if !cpu.is_frozen {
            let capacity = cpu.settings.capacity();
            self.recorder.record_cpu_usage(node, (last_update, now), busy_cores, capacity);
        }
    }

    /// Starts or ends throttling, and schedules the next wake-up unless an earlier one is pending.
    fn reschedule_cpu(&mut self, process: u32) {
        let node = self.processes[process].node;
        let now = self.now;
        let Some(cpu) = self.cpu(process) else {
            return;
        };
        let next_change = cpu.next_change();
        let is_throttled = cpu.is_throttled();
        let is_earlier = next_change < cpu.wake_at;
        cpu.wake_at = cpu.wake_at.min(next_change);
        // Threads that finish at this instant must not be throttled, so leave the decision to the wake-up that removes them.
        if next_change == now {
            if is_earlier {
                self.schedule(next_change, Event::WakeCpu { process });
            }
            return;
        }
        let was_throttled = std::mem::replace(&mut cpu.holds_events, is_throttled);
        let period_changes = cpu.take_period_changes();
        self.recorder.record_cpu_period(node, now, period_changes);
        if is_earlier {
            self.schedule(next_change, Event::WakeCpu { process });
        }
        if was_throttled != is_throttled && self.recorder.has_detailed_traces() {
            let change = Annotation::Throttled(process, is_throttled);
            self.recorder.annotate(now, change);
        }
        match (was_throttled, is_throttled) {
            (false, true) => self.faults.count_pause(),
            (true, false) => {
                for event in self.faults.resume(process) {
                    self.schedule(now, event);
                }
            }
            (true, true) | (false, false) => {}
        }
    }
}
