//! Paxos observations. A *decree* is one Paxos instance, which chooses the value of one log entry.

/// A Paxos ballot number, which packs a round and the index of the proposer within its node.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Default)]
pub struct BallotId(pub u32);

impl BallotId {
    /// The number of bits for the proposer's index. Five suffice, because a store has at most 18 processes.
    const PROPOSER_BITS: u32 = 5;

    /// Creates a proposer's ballot for a round.
    pub const fn new(round: u32, proposer: u32) -> Self {
        Self(round << Self::PROPOSER_BITS | proposer & ((1 << Self::PROPOSER_BITS) - 1))
    }

    /// The ballot's round, from 1; 0 means that there is no ballot.
    pub const fn round(self) -> u32 {
        self.0 >> Self::PROPOSER_BITS
    }

    /// Index of the proposer within its node, from 0.
    pub const fn proposer(self) -> u32 {
        self.0 & ((1 << Self::PROPOSER_BITS) - 1)
    }
}

/// A value proposed in a Paxos instance.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct DecreeValue {
    /// The ballot in which the value was first proposed. It serves as the value's unique id.
    pub proposed: BallotId,
    /// The value of the proposal's first write; 0 if the proposal has no write.
    pub writes: u32,
}

/// A process's step in a Paxos instance (a decree). Each step is durable when it is observed.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum DecreeChange {
    /// A proposer begins a ballot.
    Begun,
    /// An acceptor promises to take part in no lower ballot.
    Promised,
    /// An acceptor accepts a value.
    Accepted(DecreeValue),
    /// A process has learned which value was chosen.
    Learned(DecreeValue),
}
