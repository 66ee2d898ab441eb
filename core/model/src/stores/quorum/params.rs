//! Parameters of the mode `quorum`.

use netsplit_base::params::declare;
use netsplit_base::time::Span;

declare! {
    /// Replicas without a leader: a write is confirmed by W of them, a read answered by R. Callers turn to any, or to coordinators.
    pub struct Quorum {
        /// N: how many processes keep the data.
        replicas: u32 = 3, in 1.0..=9.0, @fixed;
        /// Processes beside them that keep no data and coordinate what callers ask; without any, the replicas do that
        /// themselves. Their zones follow on those of the replicas.
        coordinators: u32 = 0, in 0.0..=9.0, @fixed;
        /// W: replicas that must have a write on disk before it is confirmed; N at most.
        write: u32 = 2, in 1.0..=9.0;
        /// R: replicas that must answer a read; N at most. With W + R > N it meets every write that was confirmed before it.
        read: u32 = 2, in 1.0..=9.0;
        /// Only replicas in the region of the coordinator count for W and R (`LOCAL_QUORUM`). Nobody waits for another region, and users of
        /// one miss for a while what was confirmed in another.
        local: bool = false, @fixed;
        /// After a read, replicas that were seen to be behind are sent the newest version.
        read_repair: bool = true;
        /// A read is answered only when W replicas have what it shows: one round trip more where they do not.
        write_back: bool = false;
        /// A write first asks R replicas for their versions, to be newer whatever the clocks say: one round trip more.
        read_before_write: bool = false;
        /// Users see their own writes and never less than before, even if W + R is not more than N: a read says what its user has seen of the
        /// key, and waits for a replica that has it.
        sessions: bool = false;
        /// Causal sessions, with all four guarantees: a write carries the versions of all keys that its user has written and
        /// read, and those that they depend on. Whoever reads it waits for them from then on.
        dependencies: bool = false, @fixed;
        /// Time that a coordinator waits for a quorum before it answers that there is none.
        timeout: Span = Span::from_millis(1_000), in 0.000_1..=60.0;
        /// Processes beside the replicas that take the writes of those that are away, and answer reads in their place (sloppy
        /// quorums). Without any, only the replicas count (strict quorums). Their zones follow on those of the replicas.
        spares: u32 = 0, in 0.0..=9.0, @fixed;
        /// Time without a word from a replica that was asked something, after which a spare is asked in its place.
        patience: Span = Span::from_millis(100), in 0.000_01..=60.0;
        /// Time between two attempts of a spare to hand a replica the writes that it took in its place (hinted handoff).
        /// Without it, it keeps them.
        handoff: Option<Span> = Some(Span::from_millis(1_000)), in 0.001..=3600.0, @fixed;
        /// Time between two comparisons of a replica with another one, from which it gets what it lacks (anti-entropy).
        /// Without it, they never compare.
        anti_entropy: Option<Span> = None, in 0.001..=3600.0, @fixed;
    }
}
