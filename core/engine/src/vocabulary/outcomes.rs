//! How requests, calls and attempts end.

use netsplit_machines::resilience;

words! {
    /// How a request, a call or an attempt ended.
    pub enum Outcome {
        /// With what was asked for.
        Success = "success",
        /// With what a caller on the way makes do with when a call of its own fails.
        Fallback = "fallback",
        /// The callee answered with an error.
        Error = "error",
        /// The queue of the callee was full.
        Rejected = "rejected",
        /// The connection was refused or broken: the process was not there.
        Refused = "refused",
        /// No answer within the timeout, or no time left before the deadline.
        Timeout = "timeout",
        /// The process is not the leader, and did nothing.
        NotLeader = "not leader",
        /// The leader was deposed on the way: it may have taken effect or not.
        Deposed = "deposed",
        /// The caller's breaker was open: nothing was sent.
        BreakerOpen = "breaker open",
        /// Too few replicas have answered in time: a write may have taken effect or not.
        Unavailable = "unavailable",
        /// The saga failed, and what it had done was compensated: it was as if nothing had happened.
        Compensated = "compensated",
        /// A compare-and-set found another value than the expected one, and nothing was written.
        Conflict = "conflict",
        /// The caller's bulkhead had no permit in time: nothing was sent.
        BulkheadFull = "bulkhead full",
        /// A cache does not have the key.
        Miss = "miss",
        /// Nobody waits any more: another attempt was faster, or the caller gave up.
        Cancelled = "cancelled",
        /// A limit of calls was reached: nothing was done (HTTP 429).
        TooManyRequests = "too many requests",
        /// The request is wrong (HTTP 400).
        BadRequest = "bad request",
        /// The caller did not say who it is (HTTP 401).
        Unauthorized = "unauthorized",
        /// The caller may not do this (HTTP 403).
        Forbidden = "forbidden",
        /// The thing that was asked for does not exist (HTTP 404).
        NotFound = "not found",
        /// The callee got no sense out of what it calls itself (HTTP 502).
        BadGateway = "bad gateway",
        /// The callee is overloaded or not ready (HTTP 503).
        ServiceUnavailable = "service unavailable",
        /// The callee got no answer in time from what it calls itself (HTTP 504).
        GatewayTimeout = "gateway timeout",
        /// A requirement of a transaction does not hold, such as enough money: nothing was done.
        Declined = "declined",
        /// The transaction was given up, and none of it was done.
        Aborted = "aborted",
        /// The caller's pool had no connection in time: nothing was sent.
        NoConnection = "no connection",
    }
}

impl Outcome {
    /// True if the caller got an answer to go on with, if only a fallback's.
    pub const fn is_success(self) -> bool {
        matches!(self, Self::Success | Self::Fallback)
    }

    /// True if something went wrong; a miss or a no is an answer as good as any, and what was cancelled might have become one.
    pub const fn is_failure(self) -> bool {
        !self.is_success() && !matches!(self, Self::Miss | Self::Declined | Self::Cancelled)
    }

    /// True if it is settled for good: who asks again hears the same.
    pub const fn is_settled(self) -> bool {
        matches!(
            self,
            Self::Success
                | Self::Fallback
                | Self::Compensated
                | Self::Aborted
                | Self::Miss
                | Self::Declined
        )
    }

    /// True if the callee did what it should, if perhaps not what was asked for.
    pub const fn is_sound(self) -> bool {
        self.is_settled() || self.is_of_asker() || matches!(self, Self::Cancelled)
    }

    /// True if it is the asker's to deal with: callers on the way hand it on as it is.
    pub const fn is_of_asker(self) -> bool {
        matches!(
            self,
            Self::Conflict
                | Self::Declined
                | Self::TooManyRequests
                | Self::BadRequest
                | Self::Unauthorized
                | Self::Forbidden
                | Self::NotFound
        )
    }

    /// A failure in the words of the retry rules; a success is none.
    pub const fn failure(self) -> Option<resilience::Failure> {
        use resilience::Failure;
        Some(match self {
            Self::Success
            | Self::Fallback
            | Self::Compensated
            | Self::Miss
            | Self::Declined
            | Self::Aborted
            | Self::Cancelled => return None,
            Self::Error => Failure::Internal,
            // The connection may have broken, or the quorum been missed, after something was done.
            Self::Refused | Self::Unavailable | Self::BadGateway => Failure::BadGateway,
            Self::Timeout | Self::Deposed => Failure::Timeout,
            // Nothing was done.
            Self::Rejected
            | Self::NotLeader
            | Self::BreakerOpen
            | Self::BulkheadFull
            | Self::NoConnection => Failure::Refused,
            Self::Conflict => Failure::Conflict,
            Self::TooManyRequests => Failure::TooManyRequests,
            Self::BadRequest => Failure::BadRequest,
            Self::Unauthorized => Failure::Unauthorized,
            Self::Forbidden => Failure::Forbidden,
            Self::NotFound => Failure::NotFound,
            Self::ServiceUnavailable => Failure::Unavailable,
            Self::GatewayTimeout => Failure::GatewayTimeout,
        })
    }
}
