//! Links between processes: latency by distance, loss, duplication, reordering, bandwidth.

use std::collections::BTreeMap;

use netsplit_base::luck::Distribution;
use netsplit_base::params::{Bytes, Share, choices, declare};
use netsplit_base::time::Span;

declare! {
    /// The network. All latencies are one-way.
    pub struct Network {
        /// One-way latency between hosts in the same zone.
        latency: Distribution = Distribution::Constant(Span(500_000));
        /// One-way latency between zones in the same region.
        zones: Distribution = Distribution::Constant(Span::from_millis(1));
        /// One-way latency between pairs of regions, keyed like `eu~us`.
        regions: BTreeMap<String, Distribution> = BTreeMap::new();
        /// Default one-way latency for any pair of regions that `regions` does not list.
        wide: Distribution = Distribution::Constant(Span::from_millis(40));
        /// Packet loss rate. A stream (TCP-like) link retransmits a lost message. On a datagram
        /// (UDP-like) link, a lost message never arrives.
        loss: Share = Share(0.0), in 0.0..=1.0;
        /// Percentage of datagrams that are delivered twice.
        duplicate: Share = Share(0.0), in 0.0..=1.0;
        /// Percentage of datagrams that are delayed, so that later ones arrive first.
        reorder: Share = Share(0.0), in 0.0..=1.0;
        /// Extra delay of a reordered datagram.
        reorder_by: Span = Span::from_millis(10), in 0.0..=3600.0;
        /// Bandwidth of each link in one direction, in bytes per second. Unlimited if omitted.
        bandwidth: Option<Bytes> = None, in 1.0..=1e12;
        /// Initial retransmission timeout of a stream (TCP-like) link. The timeout doubles after
        /// each loss.
        retransmit: Span = Span::from_millis(200), in 0.001..=60.0;
        /// Overrides for the links between two nodes, keyed by `caller->callee`. Each override
        /// applies in both directions.
        links: BTreeMap<String, Link> = BTreeMap::new();
    }
}

declare! {
    /// Network settings for the links between two nodes.
    pub struct Link {
        /// One-way latency. If omitted, the network's latency for the zones of the two nodes applies.
        latency: Option<Distribution> = None;
        /// Extra one-way delay for each message type. Use the type names from the event log, such
        /// as `write` or `vote`. The delay models processing or disk time at the sender.
        kinds: BTreeMap<String, Distribution> = BTreeMap::new();
        /// Packet loss rate. If omitted, the network's rate applies.
        loss: Option<Share> = None, in 0.0..=1.0;
        /// Bandwidth in one direction, in bytes per second. If omitted, the network's bandwidth applies.
        bandwidth: Option<Bytes> = None, in 1.0..=1e12;
        /// Whether messages use a stream (like TCP) or datagrams (like UDP).
        transport: Transport = Transport::Stream, @fixed;
    }
}

choices! {
    /// The transport protocol of a link.
    pub enum Transport {
        /// Like TCP: messages arrive in order, and a lost message is retransmitted after a delay.
        Stream = "stream",
        /// Like UDP: messages can be lost, duplicated or reordered.
        Datagram = "datagram",
    }
}

impl Default for Network {
    fn default() -> Self {
        crate::scenario::defaults()
    }
}
