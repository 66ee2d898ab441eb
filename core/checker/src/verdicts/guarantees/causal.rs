//! Causal consistency. A read orders every write of its key in its causal past before the write that it returns.
//!
//! | model | these orders must be acyclic | typical store |
//! |---|---|---|
//! | causal convergence | for all sessions together | resolves conflicts by last-writer-wins |
//! | causal memory | for each session, where they also extend the past of its reads | applies writes as they arrive |
//!
//! Neither model implies the other, and a history may satisfy either.
//!
//! Source: Bouajjani, Enea, Guerraoui and Hamza 2017, "On verifying causal consistency", section 3.

use netsplit_base::internal::SortedMap;

use super::graph::{Edge, Exhausted, Graph};

/// The steps that an edge costs, so that the step limit also bounds memory.
const EDGE_STEPS: usize = 8;

/// True if the history satisfies causal convergence.
pub(super) fn converges(graph: &Graph<'_>) -> Result<bool, Exhausted> {
    let edges = implied_edges(graph, &graph.reads, &[])?;
    Ok(edges.is_some_and(|edges| graph.sort(&edges).is_some()))
}

/// True if the history satisfies causal memory.
pub(super) fn is_causal_memory(graph: &Graph<'_>) -> Result<bool, Exhausted> {
    for session in graph.reads.chunks(1) {
        let has_past = session[0]
            .iter()
            .any(|read| graph.previous(*read).is_some());
        if has_past && !may_serialize(graph, session)? {
            return Ok(false);
        }
    }
    Ok(true)
}

/// False if no total order explains the reads of these sessions. The result is exact for one sequential session.
pub(super) fn may_serialize(graph: &Graph<'_>, sessions: &[Vec<u32>]) -> Result<bool, Exhausted> {
    let mut known = Vec::new();
    while let Some(edges) = implied_edges(graph, sessions, &known)? {
        if edges.len() == known.len() {
            return Ok(true);
        }
        if graph.sort(&edges).is_none() {
            break;
        }
        known = edges;
    }
    Ok(false)
}

/// The `known` edges and those that reads imply with them, sorted. `None` if a read returns an overwritten initial value.
fn implied_edges(
    graph: &Graph<'_>,
    sessions: &[Vec<u32>],
    known: &[Edge],
) -> Result<Option<Vec<Edge>>, Exhausted> {
    graph.spend(graph.after.len() + known.len())?;
    let (mut edges, mut stack) = (known.to_vec(), Vec::new());
    let mut visited = vec![0_u32; graph.after.len()];
    // For each read: its session, and the number of writes of its key in its past.
    let mut ordered = vec![(0, 0); graph.after.len()];
    for (session, reads) in (1..).zip(sessions) {
        // For each key: the writes in the session's past, and how many of them completed reads have ordered.
        let mut keys: SortedMap<u32, (Vec<u32>, usize)> = SortedMap::new();
        for &read in reads {
            stack.extend(graph.previous(read));
            while let Some(node) = stack.pop() {
                if std::mem::replace(&mut visited[node as usize], session) == session {
                    continue;
                }
                graph.spend(1)?;
                stack.extend(graph.predecessors(node, known));
                if graph.is_write(node) {
                    keys.entry(graph.access(node).key).or_default().0.push(node);
                }
                let (reader, count) = ordered[node as usize];
                if reader == session {
                    let (writes, settled) = keys.entry(graph.access(node).key).or_default();
                    *settled = count.max(*settled);
                    writes.extend(graph.source(node));
                }
            }
            let Some((writes, settled)) = keys.get(&graph.access(read).key) else {
                continue;
            };
            let Some(source) = graph.source(read) else {
                return Ok(None);
            };
            graph.spend(EDGE_STEPS * (writes.len() - settled))?;
            let older = writes[*settled..].iter().filter(|write| **write != source);
            edges.extend(older.map(|write| (source, *write)));
            ordered[read as usize] = (session, writes.len());
        }
    }
    edges.sort_unstable();
    edges.dedup();
    Ok(Some(edges))
}
