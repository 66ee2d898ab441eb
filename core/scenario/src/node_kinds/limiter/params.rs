//! Parameters of a limiter.

use netsplit_base::params::ExcludedKeys;
use netsplit_base::random::Distribution;
use netsplit_base::time::Span;

use crate::node_kinds::shared::node;
use crate::scenario::{Limit, TokenBucket, defaults};

const CALL_ONLY: ExcludedKeys =
    ExcludedKeys { keys: &["per_user"], owner: "the `limit` of a call; a limiter has `per_key`" };

node! {
    /// A global rate limiter, shared by all its callers. A handler calls it before doing other work. If the call to the limiter
    /// has a fallback, requests proceed even when that call fails (fail open).
    pub struct Limiter {
        /// The rate limiting algorithm, such as a token bucket or a sliding window.
        limit: Limit = Limit::TokenBucket(defaults::<TokenBucket>()), @fixed, without CALL_ONLY;
        /// Applies the rate limit to each request key separately, for example per customer.
        per_key: bool = false, @fixed;
        /// Time that the rate limiter takes to process one request.
        work: Distribution = Distribution::Constant(Span(200_000));
    }
    shared {
        threads: 64;
        connections;
        zone;
        price: 50.0;
    }
}
