//! Starts the measurement window when every cluster has its first leader.
//!
//! The run is measured from time zero until then, so a cluster that never elects a leader is measured whole.

use netsplit_base::time::Instant;

use super::Recorder;
use crate::plan::Plan;
use crate::plan::sliders::injected_faults;
use crate::recording::CpuUsage;
use crate::recording::series::{NodeWindow, RouteWindow};

/// The elections that the measurement still waits for.
#[derive(Clone, Debug)]
pub(super) struct WarmUp {
    leaderless_nodes: Vec<u16>,
    /// The window cannot start at or after this time: it would be empty, or omit the harm of a temporary fault.
    deadline: Instant,
}

impl WarmUp {
    pub(super) fn of(plan: &Plan) -> Self {
        let end = Instant::ZERO + plan.duration;
        let temporary_faults =
            injected_faults(plan).filter(|fault| fault.does_something() && fault.to < end);
        Self {
            leaderless_nodes: plan.awaited_leaders.clone(),
            deadline: temporary_faults.map(|fault| fault.from).fold(plan.window.1, Instant::min),
        }
    }
}

impl Recorder {
    /// Takes the faults of a plan that continues this run into account.
    pub(crate) fn adopt(&mut self, plan: &Plan) {
        self.warm_up.deadline = WarmUp::of(plan).deadline;
    }

    /// Notes that a process has become the leader of its node.
    #[cold]
    pub(super) fn note_leader(&mut self, now: Instant, process: u32) {
        let node = self.node_by_process[process as usize];
        let nodes = &mut self.warm_up.leaderless_nodes;
        let was_last = *nodes == [node];
        nodes.retain(|other| *other != node);
        if was_last && now < self.warm_up.deadline {
            self.restart_window(now);
        }
    }

    /// Discards the totals of the window so far.
    fn restart_window(&mut self, now: Instant) {
        self.window.0 = now;
        self.bin_cursor = self.bin_cursor.with_window(self.window);
        let recording = &mut self.recording;
        recording.measured_from = now;
        recording.windows.fill(NodeWindow::default());
        for route in &mut recording.routes {
            route.window = RouteWindow::default();
        }
        for cpu in recording.cpus.values_mut() {
            cpu.window = CpuUsage::default();
        }
        if let Some(sampled) = &mut self.sampled_requests {
            sampled.totals.restart_window(now);
        }
    }
}
