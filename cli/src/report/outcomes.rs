//! Defines the outcome columns of the routes table.

use netsplit_engine::vocabulary::Outcome;

use crate::table::Table;

/// A line for each outcome other than success.
pub(super) fn format_legend(outcomes: &[Outcome]) -> String {
    let mut table = Table::new(0..0);
    for outcome in outcomes {
        if let Some(text) = definition(*outcome) {
            table.add_row(&[&format!("`{}`: {text}.", outcome.word())]);
        }
    }
    table.text()
}

#[rustfmt::skip]
fn definition(outcome: Outcome) -> Option<&'static str> {
    Some(match outcome {
        Outcome::Success => return None,
        Outcome::Fallback => "a downstream call failed, and the callee sent a degraded response",
        Outcome::Error => "the callee responded with an error, which may come from a failed downstream call",
        Outcome::Rejected => "the callee shed the request, for example because its queue was full",
        Outcome::Refused => "the connection was refused or reset, for example because the callee was down",
        Outcome::Timeout => "no response arrived in time. The callee may still execute the request",
        Outcome::NotLeader => "the replica was not the leader, and changed no data, though it may first spend its service time. A redirect to the leader counts as an attempt here, but not as a retry",
        Outcome::Deposed => "the leader lost its leadership during the request, which may still take effect",
        Outcome::BreakerOpen => "the caller's circuit breaker was open, so nothing was sent",
        Outcome::Unavailable => "too few replicas responded in time. A write may still take effect",
        Outcome::Compensated => "the saga failed and was rolled back, or failed at its first step and had nothing to undo",
        Outcome::Conflict => "a failed compare-and-set, a version conflict, a refused append, a serialization failure, a deadlock, HTTP 409, or a saga step whose earlier attempt was still running",
        Outcome::BulkheadFull => "the caller's bulkhead had no free permit, so nothing was sent",
        Outcome::Miss => "the cache did not have the key",
        Outcome::Cancelled => "another attempt won, or the caller gave up, crashed or lost leadership. The callee may still execute the request",
        Outcome::TooManyRequests => "a rate limit rejected the request (HTTP 429)",
        Outcome::BadRequest => "the callee returned HTTP 400 or a similar client error",
        Outcome::Unauthorized => "the callee returned HTTP 401",
        Outcome::Forbidden => "the callee returned HTTP 403",
        Outcome::NotFound => "the callee returned HTTP 404",
        Outcome::BadGateway => "the callee returned HTTP 502",
        Outcome::ServiceUnavailable => "the callee returned HTTP 503",
        Outcome::GatewayTimeout => "the callee returned HTTP 504",
        Outcome::Declined => "a precondition failed, such as sufficient funds, so nothing was written",
        Outcome::Aborted => "the transaction was aborted and had no effect",
        Outcome::NoConnection => "the caller's pool had no free connection in time, so nothing was sent",
    })
}
