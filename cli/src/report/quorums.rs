//! Notes on the stale reads of quorum stores.

use std::collections::BTreeSet;

use netsplit_core::experiment::Run;
use netsplit_core::internal::cause::{Harm, Mechanism, Part};
use netsplit_core::kernel::Effect;
use netsplit_core::observer::Facts;
use netsplit_core::params::counted;
use netsplit_core::topology::NodeShape;
use netsplit_core::unit::Unit;
use serde_json::Value;

use super::notes::value;

/// Explains why quorums that do not overlap returned no stale read.
pub(super) fn fresh_quorum_note(run: &Run, store: &NodeShape, effective: &Value) -> Option<String> {
    let size = |key: &str| effective["nodes"][&store.name]["replication"][key].as_u64();
    if size("read")? + size("write")? > size("replicas")?
        || value(&run.summary, "stale_reads")? > 0.0
    {
        return None;
    }
    let topology = &run.summary.topology;
    let mean_latency = |is_between_peers: bool| {
        let links = topology.links.iter().zip(&run.plan.shape.link_profiles);
        let latencies: Vec<_> = links
            .filter_map(|(link, profile)| {
                let route = &topology.routes[link.route as usize];
                let is_selected = topology.nodes[route.to as usize].name == store.name
                    && route.is_between_peers() == is_between_peers
                    && link.from != link.to;
                run.plan.settings[0].profiles[*profile as usize]
                    .latency
                    .mean()
                    .filter(|_| is_selected)
            })
            .collect();
        (!latencies.is_empty()).then(|| latencies.iter().sum::<f64>() / latencies.len() as f64)
    };
    Some(format!(
        "{} sends a write to all its replicas, whatever the write quorum. A read is stale only if it overtakes an acknowledged write to its key. \
         Without faults, the write takes a mean of {} to reach a peer, whereas its acknowledgement and the next read together travel for {}.",
        store.name,
        Unit::Seconds.print(mean_latency(true)?),
        Unit::Seconds.print(2.0 * mean_latency(false)?)
    ))
}

pub(super) fn clock_skew_note(run: &Run) -> Option<String> {
    let skews =
        run.plan.faults.iter().filter(|fault| matches!(fault.effect, Some(Effect::Clock { .. })));
    let end = skews.map(|fault| fault.to).max()?;
    let stale_reads = Harm::StaleReads.parts(&Facts::new(&run.plan, &run.recording));
    stale_reads.iter().any(|read| read.cause.mechanism == Mechanism::OlderTimestamp && read.witness.at > end).then(|| "Stale reads outlast the clock skew: a stored value keeps its timestamp, and wins until a write has a higher timestamp. A replica's timestamps never decrease, so its next write can end that early. The SLO `nothing-lost` checks for the writes that this loses.".to_owned())
}

/// Reports the stale reads of a quorum store that return the value of a write that ran twice.
pub(super) fn late_duplicate_note(run: &Run) -> Option<String> {
    run.summary.metric("lacking")?;
    value(&run.summary, "duplicates").filter(|count| *count > 0.0 && run.recording.sampled == 0)?;
    let facts = Facts::new(&run.plan, &run.recording);
    let request_of = |part: &Part| run.recording.operations.get(part.witness.request? as usize);
    let value_of = |part: &Part| Some(request_of(part)?.value);
    let duplicates: BTreeSet<_> =
        Harm::Duplicates.parts(&facts).iter().filter_map(value_of).collect();
    let mut reads = Harm::StaleReads.parts(&facts);
    reads.retain(|read| {
        read.cause.mechanism == Mechanism::Overwritten
            && value_of(read).is_some_and(|value| duplicates.contains(&value))
    });
    let first = reads.iter().filter_map(request_of).map(|read| read.completed).min()?;
    Some(format!(
        "From {}, {} returned the value of a write that ran twice. An attempt that timed out still runs once its replica resumes or is reachable. \
         It gets its timestamp only then, and so overwrites later writes. See `retry.idempotent_only`.",
        Unit::Seconds.print(first.as_secs()),
        counted(reads.len(), "stale read")
    ))
}

/// Reports when reads miss the writes that a sloppy quorum has stored as hints.
pub(super) fn sloppy_quorum_note(run: &Run) -> Option<String> {
    run.summary.metric("handed_over")?;
    let mut reads = Harm::StaleReads.parts(&Facts::new(&run.plan, &run.recording));
    reads.retain(|read| read.cause.mechanism == Mechanism::SloppyQuorum);
    let times = reads.iter().map(|read| read.witness.at);
    Some(format!(
        "From {:.2} to {:.2} s, {} missed a hinted write. A spare's acknowledgement counts towards the write quorum, so replicas that missed the write can form a read quorum, \
         for example when they return from a fault. The spare offers them its hints only every `hinted_handoff`.",
        times.clone().min()?.as_secs(),
        times.max()?.as_secs(),
        counted(reads.len(), "read")
    ))
}
