//! Workload of clients: the rate of requests, and their operations and keys.

use std::collections::BTreeMap;

use netsplit_base::luck::Distribution;
use netsplit_base::params::{Money, Rate, Share, choices, declare, tagged};
use netsplit_base::time::Span;

use super::defaults;

tagged! {
    /// Open loop (requests arrive at a given rate) or closed loop (each user waits for a response).
    pub enum Workload by "loop" {
        /// Open loop: requests arrive at a given rate, regardless of responses.
        Open(Open) = "open",
        /// Closed loop: each user sends a request, waits for the response, pauses and repeats.
        Closed(Closed) = "closed",
    }
}

declare! {
    /// An open-loop workload: requests arrive at a given rate, regardless of responses.
    pub struct Open {
        /// The node that receives the requests.
        to: String, @fixed;
        /// Request rate.
        rate: Rate = Rate(100.0), in 0.001..=1e6;
        /// The arrival process: evenly spaced or Poisson.
        arrivals: Arrivals = Arrivals::Poisson;
        /// Changes the request rate linearly to a new value.
        ramp: Option<Ramp> = None;
        /// A traffic spike: a different request rate for a limited time.
        spike: Option<Spike> = None;
        /// Number of returning users. Each request comes from a randomly chosen user. If omitted, each request comes from a new
        /// user with no
        /// session history.
        users: Option<u32> = None, in 1.0..=100_000.0, @fixed;
        /// The read/write mix and the key distribution.
        mix: Mix = defaults();
    }
}

declare! {
    /// A closed-loop workload: each user sends a request, waits for the response, pauses and repeats.
    pub struct Closed {
        /// The node that receives the requests.
        to: String, @fixed;
        /// Number of concurrent users.
        users: u32 = 10, in 1.0..=100_000.0, @fixed;
        /// Think time: the pause between a response and the user's next request.
        think: Distribution = Distribution::Constant(Span::from_millis(100));
        /// Number of requests that each user sends. Unlimited if omitted.
        requests: Option<u32> = None, in 1.0..=1e9, @fixed;
        /// A sequence of operations that each user repeats. If empty, operations are drawn from `mix`.
        journey: Vec<Deed> = Vec::new(), @fixed;
        /// Read-your-writes tokens: each read carries a token for the user's last acknowledged
        /// write, and a projection waits until it has applied that write. Other nodes ignore the
        /// token.
        tokens: bool = false;
        /// The read/write mix and the key distribution.
        mix: Mix = defaults();
    }
}

declare! {
    /// A linear change of the request rate.
    pub struct Ramp {
        /// Request rate at the end of the ramp and afterwards.
        to: Rate = Rate(300.0), in 0.001..=1e6;
        /// Start of the ramp.
        at: Span = Span::ZERO, in 0.0..=86400.0;
        /// Duration of the ramp.
        over: Span = Span::from_millis(10_000), in 0.001..=86400.0;
    }
}

declare! {
    /// A traffic spike.
    pub struct Spike {
        /// Rate during the spike.
        rate: Rate = Rate(500.0), in 0.001..=1e6;
        /// Start of the spike.
        at: Span = Span::from_millis(10_000), in 0.0..=86400.0;
        /// Duration of the spike.
        lasts: Span = Span::from_millis(5_000), in 0.001..=86400.0;
    }
}

declare! {
    /// A request type, such as one page of a site.
    pub struct RequestType {
        /// Whether the request reads or writes.
        does: Deed = Deed::Read;
        /// Relative weight of this type among a client's requests.
        share: f64 = 1.0, in 0.0..=1e6;
        /// Number of distinct keys.
        keys: u32 = 1000, in 1.0..=1_000_000.0;
        /// Key skew as a Zipf exponent: 0 is uniform, and 1 is typical of web traffic.
        skew: f64 = 0.0, in 0.0..=5.0;
        /// Priority in a priority queue. Higher values are served first.
        priority: u32 = 0, in 0.0..=9.0;
        /// Cost of one stale read, such as a refund to a customer who was charged an old price.
        stale_cost: Money = Money(0.0), in 0.0..=1e6, @fixed;
        /// Marks these requests as forged: their sender has no valid credentials. A service with `authenticate` rejects them, and
        /// every other node handles them like genuine requests.
        forged: bool = false, @fixed;
    }
}

declare! {
    /// The read/write mix and the key distribution.
    pub struct Mix {
        /// The request types that the client sends, in proportion to their weights. If empty, it sends plain reads and writes.
        requests: Vec<String> = Vec::new(), @fixed;
        /// Percentage of requests that are reads. The rest are writes.
        reads: Share = Share(0.8), in 0.0..=1.0;
        /// Number of distinct keys.
        keys: u32 = 1000, in 1.0..=1_000_000.0;
        /// The first key of this client's key range, for all request types. Set different first
        /// keys to give clients separate key ranges.
        first: u32 = 0, in 0.0..=1_000_000.0;
        /// Key skew as a Zipf exponent: 0 is uniform, and 1 is typical of web traffic.
        skew: f64 = 0.0, in 0.0..=5.0;
    }
}

choices! {
    /// Operation of a request.
    pub enum Deed {
        /// Reads a key.
        Read = "read",
        /// Writes a key.
        Write = "write",
    }
}

choices! {
    /// The arrival process of requests.
    pub enum Arrivals {
        /// Requests are evenly spaced.
        Constant = "constant",
        /// Requests arrive independently, with exponentially distributed gaps.
        Poisson = "poisson",
    }
}

impl Workload {
    /// The node that the requests go to.
    pub fn target(&self) -> &str {
        match self {
            Self::Open(open) => &open.to,
            Self::Closed(closed) => &closed.to,
        }
    }

    /// True if any request writes, given the types that there are.
    pub fn writes(&self, types: &BTreeMap<String, RequestType>) -> bool {
        let sent = &self.mix().requests;
        match self {
            Self::Closed(Closed { journey, .. }) if !journey.is_empty() => {
                journey.contains(&Deed::Write)
            }
            Self::Open(_) | Self::Closed(_) if sent.is_empty() => self.mix().reads.0 < 1.0,
            Self::Open(_) | Self::Closed(_) => sent
                .iter()
                .filter_map(|name| types.get(name))
                .any(|one| one.does == Deed::Write),
        }
    }

    /// Operations and keys.
    pub fn mix(&self) -> &Mix {
        match self {
            Self::Open(open) => &open.mix,
            Self::Closed(closed) => &closed.mix,
        }
    }
}
