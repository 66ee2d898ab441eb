//! Workload of clients: the rate of requests, and their operations and keys.

use std::collections::BTreeMap;

use netsplit_base::luck::Distribution;
use netsplit_base::params::{Money, Rate, Share, choices, declare, tagged};
use netsplit_base::time::Span;

use super::defaults;

tagged! {
    /// Open or closed loop: requests come by themselves, or only after the last one was answered.
    pub enum Workload by "loop" {
        /// Requests come at a rate, whatever happens to them.
        Open(Open) = "open",
        /// Each of a number of users sends, waits for the answer, thinks, and sends again.
        Closed(Closed) = "closed",
    }
}

declare! {
    /// Requests come at a rate, whatever happens to them.
    pub struct Open {
        /// Node that the requests go to.
        to: String, @fixed;
        /// Requests a second.
        rate: Rate = Rate(100.0), in 0.001..=1e6;
        /// How requests are spaced.
        arrivals: Arrivals = Arrivals::Poisson;
        /// A rate that changes steadily to another.
        ramp: Option<Ramp> = None;
        /// A burst at another rate.
        spike: Option<Spike> = None;
        /// Number of users whom the requests come from, each from one of them by chance. Without it each comes from somebody new, who
        /// has seen and written nothing before.
        users: Option<u32> = None, in 1.0..=100_000.0, @fixed;
        /// Operations and keys.
        mix: Mix = defaults();
    }
}

declare! {
    /// Each of a number of users sends, waits for the answer, thinks, and sends again.
    pub struct Closed {
        /// Node that the requests go to.
        to: String, @fixed;
        /// Number of users.
        users: u32 = 10, in 1.0..=100_000.0, @fixed;
        /// Time a user thinks between an answer and the next request.
        think: Distribution = Distribution::Constant(Span::from_millis(100));
        /// Number of requests that each user sends; without end if left out.
        requests: Option<u32> = None, in 1.0..=1e9, @fixed;
        /// Operations of each user, in this order and again from the start; if empty, reads and writes by chance as the mix says.
        journey: Vec<Deed> = Vec::new(), @fixed;
        /// True if each read names the last write of its user that was confirmed. A projection answers once it shows that one; others
        /// take no notice.
        tokens: bool = false;
        /// Operations and keys.
        mix: Mix = defaults();
    }
}

declare! {
    /// A rate that changes steadily to another.
    pub struct Ramp {
        /// Rate at the end of the ramp, kept from then on.
        to: Rate = Rate(300.0), in 0.001..=1e6;
        /// Start of the ramp.
        at: Span = Span::ZERO, in 0.0..=86400.0;
        /// Duration of the ramp.
        over: Span = Span::from_millis(10_000), in 0.001..=86400.0;
    }
}

declare! {
    /// A burst at another rate.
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
    /// A type of requests, such as a page of a site.
    pub struct RequestType {
        /// Operation of such a request.
        does: Deed = Deed::Read;
        /// Weight among the types of requests that a client sends.
        share: f64 = 1.0, in 0.0..=1e6;
        /// Number of keys.
        keys: u32 = 1000, in 1.0..=1_000_000.0;
        /// Skew of the keys, the exponent of Zipf's law: 0 is uniform, 1 is typical of the web.
        skew: f64 = 0.0, in 0.0..=5.0;
        /// Priority in a queue that is ordered by it: greater ones go first.
        priority: u32 = 0, in 0.0..=9.0;
        /// Cost of a stale answer to such a read, such as the refund to somebody who was charged the old price.
        stale_cost: Money = Money(0.0), in 0.0..=1e6, @fixed;
    }
}

declare! {
    /// Operations and keys.
    pub struct Mix {
        /// Names of the types of requests that the client sends, by their shares; if empty, plain reads and writes.
        requests: Vec<String> = Vec::new(), @fixed;
        /// Share of requests that are reads; the rest are writes.
        reads: Share = Share(0.8), in 0.0..=1.0;
        /// Number of keys.
        keys: u32 = 1000, in 1.0..=1_000_000.0;
        /// The first of the keys that the client asks for, also by types of requests: clients may have ranges of their own.
        first: u32 = 0, in 0.0..=1_000_000.0;
        /// Skew of the keys, the exponent of Zipf's law: 0 is uniform, 1 is typical of the web.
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
    /// How requests are spaced.
    pub enum Arrivals {
        /// Evenly.
        Constant = "constant",
        /// Independently of each other (exponential gaps).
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
