//! Client workloads: request rates, operations and keys.

use std::collections::BTreeMap;

use netsplit_base::params::{Money, Rate, Ratio, choices, declare, tagged};
use netsplit_base::random::Distribution;
use netsplit_base::time::Span;

use super::defaults;

const DEFAULT_KEY_COUNT: u32 = 1000;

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
        /// The node to which this client sends its requests.
        to: String, @fixed;
        /// Request rate.
        rate: Rate = Rate(100.0), in 0.001..=1e6;
        /// The arrival process: whether requests arrive at even intervals or at random (Poisson).
        arrivals: Arrivals = Arrivals::Poisson;
        /// A load ramp: the request rate changes linearly to a new value over a period of time.
        ramp: Option<Ramp> = None;
        /// A traffic spike: a temporary change in the request rate.
        spike: Option<Spike> = None;
        /// Number of distinct users who send this workload's requests. Each request comes from a randomly chosen user. If `users` is
        /// omitted, each request comes from a new user with no session history.
        users: Option<u32> = None, in 1.0..=100_000.0, @fixed;
        /// The workload's request mix: its request types, read/write ratio and key distribution.
        mix: Mix = defaults();
    }
}

declare! {
    /// A closed-loop workload: each user sends a request, waits for the response, pauses and repeats.
    pub struct Closed {
        /// The node to which this client sends its requests.
        to: String, @fixed;
        /// Number of concurrent users.
        users: u32 = 10, in 1.0..=100_000.0, @fixed;
        /// Think time: the pause between a response and the user's next request.
        think: Distribution = Distribution::Constant(Span::from_millis(100));
        /// Number of requests that each user sends. Unlimited if omitted.
        requests: Option<u32> = None, in 1.0..=1e9, @fixed;
        /// A user journey: the sequence of reads and writes that each user repeats. Without a journey, each user picks operations at
        /// random according to `mix`.
        journey: Vec<RequestOperation> = Vec::new(), @fixed;
        /// Read-your-writes tokens: each read carries a token that identifies the user's last acknowledged write. A projection (read model) delays a read until the projection has applied the write that the read's token identifies. Only projections honour read-your-writes tokens;
        /// all other nodes ignore them.
        tokens: bool = false;
        /// The workload's request mix: its request types, read/write ratio and key distribution.
        mix: Mix = defaults();
    }
}

declare! {
    /// A linear change of the request rate.
    pub struct Ramp {
        /// Request rate at the end of the ramp and afterwards.
        to: Rate = Rate(300.0), in 0.001..=1e6;
        /// Time at which the request rate starts to ramp.
        at: Span = Span::ZERO, in 0.0..=86400.0;
        /// Time that the ramp takes to reach its final request rate.
        over: Span = Span::from_millis(10_000), in 0.001..=86400.0;
    }
}

declare! {
    /// A traffic spike.
    pub struct Spike {
        /// Request rate during the traffic spike.
        rate: Rate = Rate(500.0), in 0.001..=1e6;
        /// Time at which the traffic spike starts.
        at: Span = Span::from_millis(10_000), in 0.0..=86400.0;
        /// Duration of the traffic spike.
        lasts: Span = Span::from_millis(5_000), in 0.001..=86400.0;
    }
}

declare! {
    /// A request type, such as one page of a site.
    pub struct RequestType {
        /// Whether requests of this type are reads or writes. If a read would reach an orchestrator, the default is `write`.
        does: RequestOperation = RequestOperation::Read;
        /// Relative weight of this request type in a client's traffic.
        share: f64 = 1.0, in 0.0..=1e6;
        /// Number of distinct keys that requests of this type access. If it keeps its default, the client's `mix.keys` applies.
        keys: u32 = DEFAULT_KEY_COUNT, in 1.0..=1_000_000.0;
        /// Skew of key popularity, as a Zipf exponent: 0 gives a uniform distribution, and an exponent of 1 is typical of web traffic.
        /// If it keeps its default, the client's `mix.skew` applies.
        skew: f64 = 0.0, in 0.0..=5.0;
        /// Priority of this request type in a priority queue. A priority queue serves requests with a higher priority first.
        priority: u32 = 0, in 0.0..=9.0;
        /// Cost in dollars of one stale read, such as a refund to a customer who was charged an outdated price.
        stale_cost: Money = Money(0.0), in 0.0..=1e6, @fixed;
        /// Marks requests of this type as forged, meaning that they carry no valid credentials. Only a service with `authenticate`
        /// rejects forged requests; all other nodes execute them.
        forged: bool = false, @fixed;
    }
}

declare! {
    /// The read/write mix and the key distribution.
    pub struct Mix {
        /// The request types that the client sends, each in proportion to its `weight`. If no request types are listed, the client
        /// sends generic reads and writes.
        requests: Vec<String> = Vec::new(), @fixed;
        /// Percentage of requests that are reads rather than writes. If a read would reach an orchestrator, the default is 0 %.
        reads: Ratio = Ratio(0.8), in 0.0..=1.0;
        /// Number of distinct keys that this client's requests access.
        keys: u32 = DEFAULT_KEY_COUNT, in 1.0..=1_000_000.0;
        /// The lowest key that this client accesses, for all request types. To keep two clients from accessing the same keys, start
        /// the second client's key range after the end of the first client's range.
        first: u32 = 0, in 0.0..=1_000_000.0;
        /// Skew of key popularity, as a Zipf exponent: 0 gives a uniform distribution, and an exponent of 1 is typical of web traffic.
        skew: f64 = 0.0, in 0.0..=5.0;
    }
}

choices! {
    /// Operation of a request.
    pub enum RequestOperation {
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
        /// Poisson arrivals: requests arrive independently, with exponentially distributed inter-arrival times.
        Poisson = "poisson",
    }
}

impl Mix {
    /// Returns the key count and skew for a request type. Where the type has the default value, the mix's value applies.
    pub(crate) fn key_count_and_skew(&self, request_type: &RequestType) -> (u32, f64) {
        let keys =
            if request_type.keys == DEFAULT_KEY_COUNT { self.keys } else { request_type.keys };
        (keys, if request_type.skew > 0.0 { request_type.skew } else { self.skew })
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

    /// True if the workload sends any writes, given the scenario's request types.
    pub fn writes(&self, types: &BTreeMap<String, RequestType>) -> bool {
        let type_names = &self.mix().requests;
        match self {
            Self::Closed(Closed { journey, .. }) if !journey.is_empty() => {
                journey.contains(&RequestOperation::Write)
            }
            Self::Open(_) | Self::Closed(_) if type_names.is_empty() => self.mix().reads.0 < 1.0,
            Self::Open(_) | Self::Closed(_) => type_names
                .iter()
                .filter_map(|name| types.get(name))
                .any(|request_type| request_type.does == RequestOperation::Write),
        }
    }

    /// The workload's mix of operations and keys.
    pub fn mix(&self) -> &Mix {
        match self {
            Self::Open(open) => &open.mix,
            Self::Closed(closed) => &closed.mix,
        }
    }
}
