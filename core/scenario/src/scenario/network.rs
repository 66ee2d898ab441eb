//! Links between processes: latency by distance, loss, duplication, reordering, bandwidth.

use std::collections::BTreeMap;

use netsplit_base::params::{Bytes, Ratio, choices, declare};
use netsplit_base::random::Distribution;
use netsplit_base::time::Span;

declare! {
    /// The network. All latencies are one-way.
    pub struct Network {
        /// One-way latency between hosts in the same zone.
        latency: Distribution = Distribution::Constant(Span(500_000));
        /// One-way latency between zones in the same region.
        zones: Distribution = Distribution::Constant(Span::from_millis(1));
        /// One-way latency between specific pairs of regions, keyed by a region pair such as `eu~us`.
        regions: BTreeMap<String, Distribution> = BTreeMap::new();
        /// One-way latency between any two regions that have no entry in `regions`.
        wide: Distribution = Distribution::Constant(Span::from_millis(40));
        /// Packet loss rate. A stream (TCP-like) link retransmits a lost message. On a datagram
        /// (UDP-like) link, a lost message never arrives.
        loss: Ratio = Ratio(0.0), in 0.0..=1.0;
        /// Percentage of messages on datagram (UDP-like) links that are delivered twice.
        duplicate: Ratio = Ratio(0.0), in 0.0..=1.0;
        /// Percentage of messages on datagram (UDP-like) links that are delayed so that they arrive out of order.
        reorder: Ratio = Ratio(0.0), in 0.0..=1.0;
        /// Extra delay added to each datagram that the network delivers out of order.
        reorder_by: Span = Span::from_millis(10), in 0.0..=3600.0;
        /// Bandwidth of each link in one direction, in bytes per second. Unlimited if omitted.
        bandwidth: Option<Bytes> = None, in 1.0..=1e12;
        /// Initial retransmission timeout of a stream (TCP-like) link. The retransmission timeout doubles each time the same message
        /// is lost.
        retransmit: Span = Span::from_millis(200), in 0.001..=60.0;
        /// Network settings for the link between two specific nodes, keyed by `caller->callee`. A link's settings apply to messages in
        /// both directions.
        links: BTreeMap<String, Link> = BTreeMap::new();
    }
}

declare! {
    /// Network settings for the links between two nodes.
    pub struct Link {
        /// One-way latency of this link. By default, a link's latency depends on the zones of its two nodes, as set in `network`.
        latency: Option<Distribution> = None;
        /// Extra one-way delay on this link for specific message types. Message types are named as in the event log, such as `write`
        /// or `vote`. Use a per-message-type delay to model the processing or disk time that the sender needs before it sends the message.
        kinds: BTreeMap<String, Distribution> = BTreeMap::new();
        /// Packet loss rate of this link. Defaults to `network.loss`.
        loss: Option<Ratio> = None, in 0.0..=1.0;
        /// Bandwidth of this link in each direction, in bytes per second. Defaults to `network.bandwidth`.
        bandwidth: Option<Bytes> = None, in 1.0..=1e12;
        /// Whether messages use a stream (like TCP) or datagrams (like UDP).
        transport: Transport = Transport::Stream, @fixed;
    }
}

choices! {
    /// The transport protocol of a link.
    pub enum Transport {
        /// Like TCP: the messages of one connection arrive in order, and a lost message is retransmitted after a delay.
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
