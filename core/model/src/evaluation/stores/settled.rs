//! The time until a client's write has reached every store, including asynchronous writes.

use netsplit_base::internal::{SortedMap, SortedSet};
use netsplit_base::time::{Instant, Span};
use netsplit_engine::observer::{Facts, quantiles};
use netsplit_engine::vocabulary::{Outcome, RequestKind};

/// The p99 time from a write's acknowledgement until every store has it, in seconds.
pub(super) fn p99(facts: &Facts<'_>) -> Option<f64> {
    let written = written(facts);
    let stores = stores(facts, &written);
    let (from, to) = facts.window();
    let operations = (0..).zip(&facts.recording.operations);
    let measured = operations.filter(|(_, own)| {
        own.kind.mutates() && own.is_success() && (from..to).contains(&own.arrived)
    });
    let spans = measured.map(|(request, own)| {
        let reached = written.range((request, 0)..=(request, u16::MAX));
        let (count, last) = reached.fold((0, own.completed), |(count, last), (_, ended)| {
            (count + 1, last.max(*ended))
        });
        let is_done = count >= stores.get(&kind(facts, request)).map_or(0, SortedSet::len);
        let until = if is_done { last } else { Instant::NEVER };
        until.min(facts.recording.end) - own.completed
    });
    let [p99] = quantiles(&mut spans.collect::<Vec<_>>(), [0.99]);
    p99.map(Span::as_secs)
}

/// The end of the last write call, by request and store; `NEVER` if one is unfinished.
fn written(facts: &Facts<'_>) -> SortedMap<(u32, u16), Instant> {
    let mut written = SortedMap::new();
    let calls = facts.recording.store_calls.iter();
    let writes = calls.filter(|call| call.kind.mutates());
    for call in writes.filter(|call| matches!(call.outcome, None | Some(Outcome::Success))) {
        let last = written.entry((call.request, call.store)).or_default();
        *last = call.completed.max(*last);
    }
    written
}

/// The stores that writes of each type reach.
fn stores(
    facts: &Facts<'_>,
    written: &SortedMap<(u32, u16), Instant>,
) -> SortedMap<RequestKind, SortedSet<u16>> {
    let mut stores: SortedMap<_, SortedSet<_>> = SortedMap::new();
    for (request, store) in written.keys() {
        let reached = stores.entry(kind(facts, *request)).or_default();
        reached.insert(*store);
    }
    stores
}

fn kind(facts: &Facts<'_>, request: u32) -> RequestKind {
    let kind = facts.recording.kinds.get(request as usize);
    kind.copied().unwrap_or_default()
}

#[cfg(test)]
mod tests {
    use serde_json::{Value, json};

    use crate::runner;
    use crate::scenario::Document;

    /// Writes to one store, and later to another.
    fn settled(later: &Value) -> f64 {
        let value = json!({
            "v": 1, "duration": "10s", "cool_down": "2s", "network": { "latency": "0s" },
            "nodes": {
                "users": { "kind": "client" },
                "app": { "kind": "service", "handlers": { "any": [{ "call": "posts" }, { "async": ["worker"] }] } },
                "worker": { "kind": "service", "handlers": { "any": later } },
                "posts": { "kind": "store" },
                "feeds": { "kind": "store", "concurrency": 1, "write": "10ms", "fsync": "0s" }
            },
            "workload": { "users": {
                "loop": "open", "to": "app", "rate": "2/s", "arrivals": "constant", "mix": { "reads": "0%" }
            } },
            "objectives": [{ "want": "settled <= 1s" }]
        });
        let run = runner::run(&Document::from_value(value).unwrap(), 1).unwrap();
        run.summary.metric("settled").unwrap().value.unwrap()
    }

    #[test]
    fn a_write_is_done_when_the_last_store_has_it() {
        let once = settled(&json!([{ "work": "30ms" }, { "call": "feeds" }]));
        assert!((once - 0.04).abs() < 1e-9, "{once}");
        let often = settled(&json!([{ "fan_out": "feeds", "calls": 20 }]));
        assert!((often - 0.2).abs() < 1e-9, "{often}");
    }

    #[test]
    fn what_is_never_done_counts_until_the_end() {
        let some = settled(&json!([{ "fail": { "503": "50%" } }, { "call": "feeds" }]));
        assert!((some - 9.5).abs() < 0.6, "{some}");
    }
}
