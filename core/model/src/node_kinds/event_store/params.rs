//! Parameters of an event store, and of projections of its events.

use netsplit_base::luck::Distribution;
use netsplit_base::params::{Money, Share, choices, declare};
use netsplit_base::time::Span;

use crate::scenario::{Queueing, defaults};

declare! {
    /// Keeps all that happened to its entities as events, and their state, which follows from these. Each key is an entity with a
    /// balance; a write is an event that adds 1 to 100 to it, and a compare-and-set one that is refused if another came first.
    pub struct EventStore {
        /// Events after which it writes a snapshot of the state of all entities; never if left out.
        snapshots: Option<u32> = None, in 1.0..=1e6;
        /// Time to write one entity to a snapshot, or to read it again after a restart. Events that come while a snapshot is written wait
        /// for the disk.
        save: Span = Span(20_000), in 0.0..=1.0;
        /// Time to replay one event after a restart. It serves no request until that is done.
        replay: Span = Span(100_000), in 0.0..=1.0;
        /// Share of the events that its code adds twice to the balance: a bug. The events themselves are right.
        bug: Share = Share(0.0), in 0.0..=1.0;
        /// The snapshot from which it begins after a restart.
        trusts: Trusts = Trusts::SameCode;
        /// Time of work for a read.
        read: Distribution = Distribution::Constant(Span::from_millis(1));
        /// Time of work for a write, before it is made durable.
        write: Distribution = Distribution::Constant(Span::from_millis(1));
        /// Time the disk takes to make events durable; those that come meanwhile share the next time.
        fsync: Distribution = Distribution::Constant(Span::from_millis(1));
        /// Requests that it works on at once.
        concurrency: u32 = 32, in 1.0..=100_000.0;
        /// Requests that may wait for a slot; without limit if left out.
        queue: Option<u32> = None, in 0.0..=10_000_000.0;
        /// Order of the queue, and whom it drops.
        queueing: Queueing = defaults();
        /// Zone of its host, written `region/zone`.
        zone: String = "home/a".to_owned(), @fixed;
        /// Price a month.
        price: Money = Money(200.0), in 0.0..=1e6;
    }
}

choices! {
    /// The snapshot from which an event store begins after a restart.
    pub enum Trusts {
        /// One that the same version of its code has computed from the first event on; otherwise it replays all events. Another
        /// `bug` is another version.
        SameCode = "same-code",
        /// The last one, whatever code has written it.
        Any = "any",
    }
}

declare! {
    /// Follows the events of an event store, and answers reads by what they come to, in a form of its own that is fast to read. It
    /// is always a little behind, and takes no writes.
    pub struct Projection {
        /// The event store.
        follows: String, @fixed;
        /// Number of processes. Each follows the events on its own.
        replicas: u32 = 1, in 1.0..=1000.0, @fixed;
        /// Pause before it asks for new events, once it has seen all.
        poll: Span = Span::from_millis(100), in 0.000_1..=3600.0;
        /// Events that it asks for at once.
        batch: u32 = 100, in 1.0..=100_000.0;
        /// Time that it waits for them before it asks again.
        timeout: Span = Span::from_millis(1_000), in 0.000_1..=3600.0;
        /// Time of work for each event. One process takes one after the other, and they need no slot.
        apply: Distribution = Distribution::Constant(Span(100_000));
        /// Storage of its state.
        keeps: Keeps = Keeps::Disk;
        /// Moment of the run from which it is rebuilt after a flush, or a crash that takes its state: at its first look from then on it saves
        /// its state and position to its disk, and later replays only the events after them. From the first event if left out.
        checkpoint: Option<Span> = None, in 0.0..=86400.0, @fixed;
        /// Time of work for a read.
        read: Distribution = Distribution::Constant(Span::from_millis(1));
        /// Requests that one process works on at once.
        concurrency: u32 = 32, in 1.0..=100_000.0;
        /// Requests that may wait for a slot in one process; without limit if left out.
        queue: Option<u32> = None, in 0.0..=10_000_000.0;
        /// Order of the queue, and whom it drops.
        queueing: Queueing = defaults();
        /// Zones of the processes, in turn, each written `region/zone`.
        zones: Vec<String> = vec!["home/a".to_owned()], @fixed;
        /// Price of one process a month.
        price: Money = Money(200.0), in 0.0..=1e6;
    }
}

choices! {
    /// Storage of a projection's state.
    pub enum Keeps {
        /// On disk, with its position among the events: after a restart it goes on from there.
        Disk = "disk",
        /// In memory: after a restart it begins with its checkpoint or the first event, and answers nobody until it has seen them all.
        Memory = "memory",
    }
}
