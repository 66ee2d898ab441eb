//! How requests, calls and attempts end.

use netsplit_machines::resilience;

words! {
    /// How a request, a call or an attempt ended.
    pub enum Outcome {
        /// The request succeeded.
        Success = "success",
        /// A degraded response: a downstream call failed, and its caller used a fallback.
        Fallback = "fallback",
        /// The callee answered with an error.
        Error = "error",
        /// The queue of the callee was full.
        Rejected = "rejected",
        /// The connection was refused or reset, because the process was down.
        Refused = "refused",
        /// No response arrived within the timeout, or the deadline had already passed.
        Timeout = "timeout",
        /// The process is not the leader, and did nothing.
        NotLeader = "not leader",
        /// The leader was deposed during the request, which may or may not have taken effect.
        Deposed = "deposed",
        /// The caller's breaker was open: nothing was sent.
        BreakerOpen = "breaker open",
        /// Too few replicas responded in time. A write may or may not have taken effect.
        Unavailable = "unavailable",
        /// The saga failed, and its completed steps were compensated.
        Compensated = "compensated",
        /// A compare-and-set did not find the expected value, so nothing was written.
        Conflict = "conflict",
        /// The caller's bulkhead had no permit in time: nothing was sent.
        BulkheadFull = "bulkhead full",
        /// A cache does not have the key.
        Miss = "miss",
        /// The attempt was cancelled, because another attempt won or the caller gave up.
        Cancelled = "cancelled",
        /// A rate limit rejected the request (HTTP 429).
        TooManyRequests = "too many requests",
        /// The request is invalid (HTTP 400).
        BadRequest = "bad request",
        /// The caller is not authenticated (HTTP 401).
        Unauthorized = "unauthorized",
        /// The caller lacks permission (HTTP 403).
        Forbidden = "forbidden",
        /// The resource does not exist (HTTP 404).
        NotFound = "not found",
        /// The callee got an invalid response from its own dependency (HTTP 502).
        BadGateway = "bad gateway",
        /// The callee is overloaded or not ready (HTTP 503).
        ServiceUnavailable = "service unavailable",
        /// The callee's call to its own dependency timed out (HTTP 504).
        GatewayTimeout = "gateway timeout",
        /// A precondition of the transaction failed, such as sufficient funds. Nothing was written.
        Declined = "declined",
        /// The transaction was aborted and had no effect.
        Aborted = "aborted",
        /// The caller's pool had no connection in time: nothing was sent.
        NoConnection = "no connection",
    }
}

impl Outcome {
    /// True for a success or a fallback response.
    pub const fn is_success(self) -> bool {
        matches!(self, Self::Success | Self::Fallback)
    }

    /// True for a failure. Cache misses, declined requests and cancellations are not failures.
    pub const fn is_failure(self) -> bool {
        !self.is_success() && !matches!(self, Self::Miss | Self::Declined | Self::Cancelled)
    }

    /// True for a definitive result: a success, a fallback, a cache miss, or a compensated, aborted or declined transaction.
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

    /// True if the outcome is no sign of an unhealthy callee: a definitive result (see [`Self::is_settled`]), a client error or a cancellation.
    pub const fn is_sound(self) -> bool {
        self.is_settled() || self.is_of_asker() || matches!(self, Self::Cancelled)
    }

    /// True for a client error, such as HTTP 4xx, which intermediate callers pass on unchanged.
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

    /// The failure class that retry policies use; `None` if they do not treat the outcome as a failure.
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
            // The write may have taken effect before the connection broke or the quorum was missed.
            Self::Refused | Self::Unavailable | Self::BadGateway => Failure::BadGateway,
            Self::Timeout | Self::Deposed => Failure::Timeout,
            // The request had no effect.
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
