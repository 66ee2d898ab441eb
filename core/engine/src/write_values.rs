//! Encodes the unique value of each write. The value identifies the client request and the write's ordinal (its index among that request's writes to
//! one store).

use crate::plan::Plan;
use crate::vocabulary::written_by;

/// The difference between the values of a request's consecutive writes. It is a power of ten, so the request is still recognisable in a printed value.
const ORDINAL_STRIDE: u32 = 100_000_000;

/// The highest ordinal that fits in a value.
pub(crate) const MAX_ORDINAL: u8 = (u32::MAX / ORDINAL_STRIDE - 1) as u8;

/// The value of a request's write. Ordinals start at 0.
pub(crate) const fn write_value(request: u32, ordinal: u8) -> u32 {
    written_by(request) + ordinal as u32 * ORDINAL_STRIDE
}

/// True if a request's id is small enough to be encoded together with an ordinal.
pub(crate) const fn can_encode_ordinal(request: u32) -> bool {
    request < ORDINAL_STRIDE - 1
}

/// The client request that wrote a value; `None` for the initial value.
pub fn writer_of(value: u32) -> Option<u32> {
    value.checked_sub(written_by(0)).map(|rest| rest % ORDINAL_STRIDE)
}

/// The ordinal of the write that wrote a value, from 0.
pub fn ordinal_of(value: u32) -> u32 {
    value.saturating_sub(written_by(0)) / ORDINAL_STRIDE
}

/// Maps a written value to the value of the same request's first write.
pub fn first_value(value: u32) -> u32 {
    writer_of(value).map_or(0, written_by)
}

/// True if a node uses idempotency keys, and so treats a request's later writes as retries of its first write.
pub fn has_idempotency_keys(plan: &Plan, node: usize) -> bool {
    let shape = &plan.shape;
    let traits = &shape.traits[node];
    let callees = shape.routes_of[node].iter();
    let mut callees = callees.map(|route| usize::from(shape.routes[usize::from(*route)].to));
    traits.remembers_requests && !plan.settings[0].deduplicates_attempts(node)
        // A router answers a repeated two-key transaction from its log.
        || traits.pairs_keys
        || traits.is_router && callees.any(|shard| shard != node && has_idempotency_keys(plan, shard))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::vocabulary::DROP;

    #[test]
    fn a_value_decodes_to_its_request_and_ordinal() {
        for request in [0, 7, ORDINAL_STRIDE - 2] {
            for ordinal in [0, 1, MAX_ORDINAL] {
                let value = write_value(request, ordinal);
                assert!(can_encode_ordinal(request) && value != DROP);
                assert_eq!((writer_of(value), ordinal_of(value)), (Some(request), ordinal.into()));
            }
        }
        assert_eq!((writer_of(0), first_value(0)), (None, 0));
    }
}
