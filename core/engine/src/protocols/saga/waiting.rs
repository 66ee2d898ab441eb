//! Holds back the outputs and observations of coordinators and participants until a disk sync completes.

use netsplit_base::machine::Output;

use crate::driver::Runtime;
use crate::kernel::Disk;
use crate::vocabulary::Observed;

/// An effect that is held back until its log records are durable.
#[derive(Clone)]
pub enum DeferredEffect<O> {
    /// An observation to record.
    Fact(Observed),
    /// A state machine output to execute.
    Output(O),
}

/// A disk, with the outputs that wait for a sync.
type DiskOf<M, P, T, R, V> = Disk<P, DeferredEffect<Output<M, P, T, R, V>>>;

/// Takes the next output whose records are durable, and records the observations queued before it.
pub fn next_output<R, O>(
    disk: &mut Disk<R, DeferredEffect<O>>,
    run: &mut dyn Runtime,
) -> Option<O> {
    loop {
        match disk.next_ready()? {
            DeferredEffect::Fact(observation) => run.observe(observation),
            DeferredEffect::Output(output) => return Some(output),
        }
    }
}

/// Appends the `Persist` records among the state machine outputs `outputs` to `disk`, and returns the outputs that can be executed now.
///
/// Outputs that must wait for a record to become durable are queued on the disk. `observation` maps a log record to the protocol event, if any,
/// to report once the record is durable.
pub fn split_outputs<M, P, T, R, V>(
    disk: &mut DiskOf<M, P, T, R, V>,
    outputs: Vec<Output<M, P, T, R, V>>,
    mut observation: impl FnMut(&P) -> Option<Observed>,
) -> Vec<Output<M, P, T, R, V>> {
    let mut immediate_outputs = Vec::new();
    let mut has_new_record = false;
    for output in outputs {
        match output {
            Output::Persist(record) => {
                let observation = observation(&record);
                disk.append(record);
                has_new_record = true;
                if let Some(observation) = observation {
                    let ready = disk.wait(DeferredEffect::Fact(observation));
                    debug_assert!(ready.is_none(), "a record is durable before its sync");
                }
            }
            // A vote or decision is irrevocable once received, so it must be durable before it is sent.
            Output::Send { .. } | Output::Reply { .. } if has_new_record => {
                let ready = disk.wait(DeferredEffect::Output(output));
                debug_assert!(ready.is_none(), "a record is durable before its sync");
            }
            Output::Send { .. }
            | Output::Reply { .. }
            | Output::SetTimer { .. }
            | Output::CancelTimer(_) => immediate_outputs.push(output),
        }
    }
    immediate_outputs
}
