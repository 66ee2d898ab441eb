//! Shared by both sides of a transaction: outputs and facts that wait for a disk.

use netsplit_base::machine::Output;

use crate::driver::Runtime;
use crate::kernel::Disk;
use crate::vocabulary::Observed;

/// An effect that waits for a disk.
pub enum Waiting<O> {
    /// A fact, which is one once it is durable.
    Fact(Observed),
    /// An output, which may leave then.
    Output(O),
}

/// A disk, and what waits for it.
type DiskOf<M, P, T, R, V> = Disk<P, Waiting<Output<M, P, T, R, V>>>;

/// The next output whose records are durable. The facts before it are observed.
pub fn next_output<R, O>(disk: &mut Disk<R, Waiting<O>>, run: &mut dyn Runtime) -> Option<O> {
    loop {
        match disk.next_ready()? {
            Waiting::Fact(fact) => run.observe(fact),
            Waiting::Output(output) => return Some(output),
        }
    }
}

/// Puts what a machine persists on its disk, and keeps there what must wait for it. Returns the rest, to be
/// done at once. `fact` says what is to be observed once a record is durable.
pub fn part<M, P, T, R, V>(
    disk: &mut DiskOf<M, P, T, R, V>,
    doing: Vec<Output<M, P, T, R, V>>,
    mut fact: impl FnMut(&P) -> Option<Observed>,
) -> Vec<Output<M, P, T, R, V>> {
    let (mut now, mut waits) = (Vec::new(), false);
    // Nothing that waits can be ready: what it waits for was persisted a moment ago.
    for output in doing {
        match output {
            Output::Persist(record) => {
                let fact = fact(&record);
                disk.append(record);
                waits = true;
                if let Some(fact) = fact {
                    disk.wait(Waiting::Fact(fact));
                }
            }
            Output::Send { .. } | Output::Reply { .. } if waits => {
                disk.wait(Waiting::Output(output));
            }
            Output::Send { .. }
            | Output::Reply { .. }
            | Output::SetTimer { .. }
            | Output::CancelTimer(_) => now.push(output),
        }
    }
    now
}
