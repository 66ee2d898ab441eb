//! Replica placement: which nodes store a key.

/// A token ring with one equal range per node. A key is stored on the owner of its range and the nodes that follow it, as by
/// Cassandra's `SimpleStrategy`.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct Ring {
    node_count: u32,
    replication_factor: u32,
}

impl Ring {
    /// A ring with this replication factor. It has at least as many nodes as replicas.
    pub fn new(nodes: u32, replicas: u32) -> Self {
        let nodes = nodes.max(replicas);
        Self { node_count: nodes, replication_factor: replicas }
    }

    /// The number of nodes that store data.
    pub fn nodes(self) -> u32 {
        self.node_count
    }

    /// True if each node stores only some of the keys.
    pub fn is_sharded(self) -> bool {
        self.node_count > self.replication_factor
    }

    /// The nodes that store a key.
    pub fn replicas_of(self, key: u32) -> impl Iterator<Item = u32> {
        // Fibonacci hashing spreads even a few consecutive keys evenly.
        let token = u64::from(key.wrapping_mul(0x9e37_79b9));
        let token_range_index = ((token * u64::from(self.node_count)) >> 32) as u32;
        self.replicas_of_range(if self.is_sharded() { token_range_index } else { 0 })
    }

    /// The nodes that store the token range of the node `owner`.
    pub fn replicas_of_range(self, owner: u32) -> impl Iterator<Item = u32> {
        (owner..owner + self.replication_factor).map(move |node| node % self.node_count)
    }

    /// True if a node is a replica of a key.
    pub fn stores(self, node: u32, key: u32) -> bool {
        self.replicas_of(key).any(|replica| replica == node)
    }

    /// The other nodes that have keys in common with a node, clockwise.
    pub(super) fn peers_of(self, node: u32) -> impl Iterator<Item = u32> {
        (1..self.node_count)
            .filter(move |steps| (self.node_count - steps).min(*steps) < self.replication_factor)
            .map(move |steps| (node + steps) % self.node_count)
    }
}
