//! Calls between nodes, and their policies.

use netsplit_base::params::{Bytes, Share, choices, declare};
use netsplit_base::time::Span;

use super::Limit;
use crate::policies::breaker::params::Breaker;
use crate::policies::bulkhead::params::Bulkhead;
use crate::policies::connections::params::Connections;

declare! {
    /// The policies of calls from one node to another; the map's key is written `caller->callee`.
    pub struct Call {
        /// Time that the caller waits for an answer before the attempt has failed; for ever if left out.
        timeout: Option<Span> = None, in 0.000_01..=3600.0;
        /// Time limit of the whole call with all its attempts; none if left out.
        deadline: Option<Span> = None, in 0.000_01..=3600.0;
        /// Requests say how long the caller will wait, and the callee works no longer on one. Its own calls say it if they propagate too.
        propagate: bool = false;
        /// The callee is told when nobody waits for an attempt any more, and stops working on it. It tells those whom it has called if those calls
        /// cancel too.
        cancel: bool = false;
        /// Further attempts after one that has failed.
        retry: Retry = Retry::none();
        /// Sends a second attempt while the first is still under way; none if left out.
        hedge: Option<Hedge> = None, @fixed;
        /// Limits which attempts are sent; no limit if left out.
        limit: Option<Limit> = None, @fixed;
        /// Limits the attempts that are under way at once; no limit if left out.
        bulkhead: Option<Bulkhead> = None, @fixed;
        /// Holds connections to the callee, which every attempt needs one of; if left out, connections cost nothing.
        connections: Option<Connections> = None, @fixed;
        /// Stops calling what keeps failing; none if left out.
        breaker: Option<Breaker> = None, @fixed;
        /// Leaves out processes of the callee that keep failing; none if left out.
        eject: Option<Eject> = None, @fixed;
        /// Has the processes of the callee from a registry; knows all of them, up or not, if left out.
        discovery: Option<Discovery> = None, @fixed;
        /// Answer that stands in when the call has failed or the breaker refuses it.
        fallback: Fallback = Fallback::None, @fixed;
        /// How the caller chooses among the processes of the callee.
        balance: Balance = Balance::RoundRobin;
        /// Size of a request on the wire.
        request_size: Bytes = Bytes(1000), in 0.0..=1e9;
        /// Size of a response on the wire.
        response_size: Bytes = Bytes(1000), in 0.0..=1e9;
    }
}

declare! {
    /// Further attempts after one that has failed.
    pub struct Retry {
        /// Attempts in all, the first included; 1 means that nothing is retried.
        attempts: u32 = 1, in 1.0..=100.0;
        /// How the wait before the next attempt grows.
        backoff: Growth = Growth::None;
        /// The first wait.
        base: Span = Span::from_millis(100), in 0.000_1..=3600.0;
        /// The longest wait.
        cap: Span = Span::from_millis(10_000), in 0.000_1..=3600.0;
        /// Factor by which each wait is longer than the one before.
        factor: f64 = 2.0, in 1.0..=100.0;
        /// How waits are spread, so that those who failed together do not come back together.
        jitter: Jitter = Jitter::None;
        /// Failures that are worth another attempt; those that may go another way, if left out.
        on: Vec<Failed> = Failed::usual();
        /// Repeat only what may be done twice: reads, and writes of stores that know a repetition from a new
        /// write. Other writes are repeated only if the failure shows that nothing was done.
        idempotent_only: bool = false;
        /// Waits at least as long as a callee says that has had too many requests (Retry-After).
        retry_after: bool = true;
        /// The share of retries that a caller allows itself; no limit if left out.
        budget: Option<Budget> = None;
        /// Tokens that failures take away, as in gRPC; no limit if left out.
        tokens: Option<Tokens> = None;
        /// The share of calls under way that may be retries, as in Envoy; no limit if left out.
        active: Option<Active> = None;
    }
}

declare! {
    /// Tokens that each failure takes away and successes give back. With half of them or fewer nothing is retried.
    pub struct Tokens {
        /// Tokens at first, and the most there can be.
        most: u32 = 10, in 1.0..=1000.0;
        /// Part of a token that a success gives back.
        ratio: f64 = 0.1, in 0.001..=1000.0;
    }
}

declare! {
    /// The share of calls under way that may be retries.
    pub struct Active {
        /// Retries for each call under way.
        share: Share = Share(0.2), in 0.0..=1.0;
        /// Retries that may be under way in any case.
        minimum: u32 = 3, in 0.0..=100_000.0;
    }
}

declare! {
    /// Leaves out single processes of the callee that keep failing, and lets them come back (outlier detection).
    pub struct Eject {
        /// Failures in a row after which a process is left out.
        failures: u32 = 5, in 1.0..=1000.0;
        /// Time for which it is left out; twice as long the second time, and so on.
        lasts: Span = Span::from_millis(30_000), in 0.001..=3600.0;
        /// The longest such time.
        longest: Span = Span::from_millis(300_000), in 0.001..=86400.0;
        /// Share of the processes that may be out at once; one may in any case, unless it is the only one.
        most: Share = Share(0.1), in 0.0..=1.0;
    }
}

declare! {
    /// The caller keeps a list of the processes of the callee, and asks a registry for it again and again. Until the first answer, and whenever there is
    /// none, it goes on with what it knows: at first all of them, after a crash the list that it had.
    pub struct Discovery {
        /// Name of the registry at which the callee registers.
        registry: String, @fixed;
        /// Time that the caller keeps a list before it asks again.
        refresh: Span = Span::from_millis(10_000), in 0.001..=86400.0;
    }
}

declare! {
    /// Sends a second attempt while the first is still under way, and takes the answer that comes first.
    pub struct Hedge {
        /// Time after the first attempt.
        after: Span = Span::from_millis(50), in 0.000_01..=3600.0;
        /// As long after it as this share of the last 200 attempts took; `after` holds until 20 are known.
        quantile: Option<Share> = None, in 0.0..=1.0;
        /// Second attempts for each call of the last ten seconds.
        budget: Share = Share(0.1), in 0.0..=1.0;
        /// The callee says when it begins to work on an attempt, and the other one leaves its queue, or is not sent at all (tied requests).
        tied: bool = false;
    }
}

declare! {
    /// The share of retries that a calling process allows itself.
    pub struct Budget {
        /// Retries for each call that was made lately.
        ratio: Share = Share(0.2), in 0.0..=1.0;
        /// Retries a second that are allowed with few calls, or none.
        minimum: u32 = 10, in 0.0..=100_000.0;
        /// Time for which a call and a retry are remembered.
        window: Span = Span::from_millis(10_000), in 0.01..=3600.0, @fixed;
    }
}

choices! {
    /// How an attempt can fail.
    pub enum Failed {
        /// The callee answered with an error.
        Error = "error",
        /// The queue of the callee was full.
        Rejected = "rejected",
        /// The connection was refused or broken.
        Refused = "refused",
        /// There was no answer in time.
        Timeout = "timeout",
        /// The process did not lead, and knew nobody who does.
        NotLeader = "not leader",
        /// The leader was deposed on the way.
        Deposed = "deposed",
        /// Too few replicas answered for a quorum.
        Unavailable = "unavailable",
        /// The caller's own breaker refused it.
        BreakerOpen = "breaker open",
        /// The caller's own bulkhead had no permit for it in time.
        BulkheadFull = "bulkhead full",
        /// The caller's own pool had no connection for it in time.
        NoConnection = "no connection",
        /// A compare-and-set found another value than the one read before: after another read it may succeed. HTTP 409.
        Conflict = "conflict",
        /// A limit was reached: HTTP 429, gRPC `RESOURCE_EXHAUSTED`.
        TooManyRequests = "too many requests",
        /// HTTP 400, gRPC `INVALID_ARGUMENT`: the next attempt is as wrong.
        BadRequest = "bad request",
        /// HTTP 401, gRPC `UNAUTHENTICATED`.
        Unauthorized = "unauthorized",
        /// HTTP 403, gRPC `PERMISSION_DENIED`.
        Forbidden = "forbidden",
        /// HTTP 404, gRPC `NOT_FOUND`.
        NotFound = "not found",
        /// HTTP 502.
        BadGateway = "bad gateway",
        /// HTTP 503, gRPC `UNAVAILABLE`.
        ServiceUnavailable = "service unavailable",
        /// HTTP 504, gRPC `DEADLINE_EXCEEDED`.
        GatewayTimeout = "gateway timeout",
    }
}

choices! {
    /// Answer that stands in when a call has failed.
    pub enum Fallback {
        /// Nothing: the failure is the caller's.
        None = "none",
        /// A fixed answer that needs nobody: the caller goes on with it, and what comes of that is counted apart.
        Static = "static",
    }
}

choices! {
    /// How the wait before the next attempt grows.
    pub enum Growth {
        /// No wait: the next attempt follows at once.
        None = "none",
        /// By a factor each time, up to a cap.
        Exponential = "exponential",
    }
}

choices! {
    /// How waits are spread.
    pub enum Jitter {
        /// Not at all.
        None = "none",
        /// Anything up to the wait.
        Full = "full",
        /// At least half of the wait.
        Equal = "equal",
        /// From the base to three times the last wait.
        Decorrelated = "decorrelated",
        /// The wait, and up to half of it more.
        Additive = "additive",
    }
}

choices! {
    /// How a caller chooses among the processes of a callee.
    pub enum Balance {
        /// Any, with equal chance.
        Random = "random",
        /// One after the other.
        RoundRobin = "round-robin",
        /// Of two at random, the one with fewer requests of this caller that are not answered yet.
        TwoChoices = "two-choices",
        /// The one with the fewest requests of this caller that are not answered yet.
        LeastOutstanding = "least-outstanding",
        /// One in the same zone; if there is none, one in the same region; else any. Among equals one after the other.
        Nearest = "nearest",
    }
}

impl Default for Call {
    fn default() -> Self {
        super::defaults()
    }
}

impl Retry {
    /// Nothing is retried.
    pub fn none() -> Self {
        super::defaults()
    }
}

impl Failed {
    /// Every failure of an attempt that may go another way: what the breaker refused would be refused again,
    /// and a value that has changed does not change back.
    fn usual() -> Vec<Self> {
        vec![
            Self::Error,
            Self::Rejected,
            Self::Refused,
            Self::Timeout,
            Self::NotLeader,
            Self::Deposed,
            Self::Unavailable,
            Self::TooManyRequests,
            Self::BadGateway,
            Self::ServiceUnavailable,
            Self::GatewayTimeout,
        ]
    }
}
