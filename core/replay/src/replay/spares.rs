//! Identifies spare processes: processes that a crash fault at time zero keeps from starting.

use netsplit_base::status::Status;
use netsplit_base::time::Instant;
use netsplit_engine::kernel::Effect;
use netsplit_engine::observer::RunSnapshot;
use netsplit_engine::plan::{FaultSchedule, Plan};

/// True while a crash at time zero keeps a process from starting.
pub(crate) fn is_unstarted(moment: &RunSnapshot<'_>, process: u32) -> bool {
    let faults = moment.plan.faults.iter().zip(&moment.state.active);
    let mut initial_faults =
        faults.filter(|(fault, active)| **active && fault.from == Instant::ZERO);
    initial_faults.any(|(fault, _)| {
        matches!(fault.effect, Some(Effect::Crash)) && fault.processes.contains(&process)
    })
}

/// True if a rollout targets the process. Such a process is a spare while a crash at time zero keeps it from starting.
pub(crate) fn is_rollout_target(plan: &Plan, process: u32) -> bool {
    plan.faults.iter().any(|fault| {
        matches!(fault.turns, Some(FaultSchedule::Rollout(_))) && fault.processes.contains(&process)
    })
}

/// The status of a process as pictures show it. A process that only a rollout would start is a spare, and so is absent.
pub(crate) fn shown_status(moment: &RunSnapshot<'_>, process: u32) -> Status {
    match moment.status(process) {
        Status::Crashed
            if is_unstarted(moment, process) && is_rollout_target(moment.plan, process) =>
        {
            Status::Absent
        }
        status => status,
    }
}
