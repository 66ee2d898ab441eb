//! Outputs and observations that wait for a disk sync, for coordinators and participants.

use netsplit_base::machine::Output;

use crate::driver::Runtime;
use crate::kernel::Disk;
use crate::vocabulary::Observed;

/// An effect that is held back until its log records are durable.
pub enum Waiting<O> {
    /// An observation to record.
    Fact(Observed),
    /// A state machine output to execute.
    Output(O),
}

/// A disk, with the outputs that wait for a sync.
type DiskOf<M, P, T, R, V> = Disk<P, Waiting<Output<M, P, T, R, V>>>;

/// Takes the next output whose records are durable, and records the observations queued before it.
pub fn next_output<R, O>(disk: &mut Disk<R, Waiting<O>>, run: &mut dyn Runtime) -> Option<O> {
    loop {
        match disk.next_ready()? {
            Waiting::Fact(observation) => run.observe(observation),
            Waiting::Output(output) => return Some(output),
        }
    }
}

/// Appends the `Persist` records among the state machine outputs `outputs` to `disk`, and returns the outputs that can be executed now.
///
/// Outputs that must wait for a record to become durable are queued on the disk. `observation` maps a log record to the protocol event, if any,
/// to report once the record is durable.
pub fn part<M, P, T, R, V>(
    disk: &mut DiskOf<M, P, T, R, V>,
    outputs: Vec<Output<M, P, T, R, V>>,
    mut observation: impl FnMut(&P) -> Option<Observed>,
) -> Vec<Output<M, P, T, R, V>> {
    let (mut immediate, mut waits) = (Vec::new(), false);
    for output in outputs {
        match output {
            Output::Persist(record) => {
                let observation = observation(&record);
                disk.append(record);
                waits = true;
                if let Some(observation) = observation {
                    let ready = disk.wait(Waiting::Fact(observation));
                    debug_assert!(ready.is_none(), "a record is durable before its sync");
                }
            }
            // The receiver acts on a vote or decision for good, so the sender must still know it after a crash.
            Output::Send { .. } | Output::Reply { .. } if waits => {
                let ready = disk.wait(Waiting::Output(output));
                debug_assert!(ready.is_none(), "a record is durable before its sync");
            }
            Output::Send { .. }
            | Output::Reply { .. }
            | Output::SetTimer { .. }
            | Output::CancelTimer(_) => immediate.push(output),
        }
    }
    immediate
}
