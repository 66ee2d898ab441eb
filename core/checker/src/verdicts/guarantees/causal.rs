//! Checks causal consistency. If a read returns write W, every other write to that key in the read's causal past must be ordered before W.
//!
//! | model | these orders must be acyclic | typical store |
//! |---|---|---|
//! | causal convergence | for all sessions together | resolves conflicts by last-writer-wins |
//! | causal memory | for each session, where they also extend the past of its reads | applies writes as they arrive |
//!
//! Neither model implies the other. A history passes if it satisfies either model.
//!
//! Source: Bouajjani, Enea, Guerraoui and Hamza 2017, "On verifying causal consistency", section 3.

use netsplit_base::collections::SortedMap;

use super::graph::{CausalGraph, StepsExhausted, WriteOrderEdge};

/// The number of steps charged for each edge, so that the step limit also bounds memory.
const STEPS_PER_EDGE: usize = 8;

/// True if the history satisfies causal convergence.
pub(super) fn is_causally_convergent(graph: &CausalGraph<'_>) -> Result<bool, StepsExhausted> {
    let edges = implied_edges(graph, &graph.reads_by_session, &[])?;
    Ok(edges.is_some_and(|edges| graph.topological_ranks(&edges).is_some()))
}

/// True if the history satisfies causal memory.
pub(super) fn is_causal_memory(graph: &CausalGraph<'_>) -> Result<bool, StepsExhausted> {
    for session in graph.reads_by_session.chunks(1) {
        let has_past = session[0].iter().any(|read| graph.session_predecessor(*read).is_some());
        if has_past && !may_serialize(graph, session)? {
            return Ok(false);
        }
    }
    Ok(true)
}

/// False if no total order explains the reads of these sessions. The result is exact for one sequential session.
pub(super) fn may_serialize(
    graph: &CausalGraph<'_>,
    sessions: &[Vec<u32>],
) -> Result<bool, StepsExhausted> {
    let mut known_edges = Vec::new();
    while let Some(edges) = implied_edges(graph, sessions, &known_edges)? {
        if edges.len() == known_edges.len() {
            return Ok(true);
        }
        if graph.topological_ranks(&edges).is_none() {
            break;
        }
        known_edges = edges;
    }
    Ok(false)
}

/// Returns `known_edges` plus the edges that the reads imply, sorted. Returns `None` if a read returns an overwritten initial value.
fn implied_edges(
    graph: &CausalGraph<'_>,
    sessions: &[Vec<u32>],
    known_edges: &[WriteOrderEdge],
) -> Result<Option<Vec<WriteOrderEdge>>, StepsExhausted> {
    graph.spend_steps(graph.causal_predecessors.len() + known_edges.len())?;
    let mut edges = known_edges.to_vec();
    let mut stack = Vec::new();
    let mut visited = vec![0_u32; graph.causal_predecessors.len()];
    // Stores each read's session, and the number of writes to its key in its causal past.
    let mut past_by_read = vec![(0, 0); graph.causal_predecessors.len()];
    for (session, reads) in (1..).zip(sessions) {
        // Maps each key to the writes in the session's causal past, and the number of those writes that earlier reads have already ordered.
        let mut writes_by_key: SortedMap<u32, (Vec<u32>, usize)> = SortedMap::new();
        for &read in reads {
            stack.extend(graph.session_predecessor(read));
            while let Some(node) = stack.pop() {
                if std::mem::replace(&mut visited[node as usize], session) == session {
                    continue;
                }
                graph.spend_steps(1)?;
                stack.extend(graph.predecessors(node, known_edges));
                if graph.is_write(node) {
                    writes_by_key.entry(graph.access(node).key).or_default().0.push(node);
                }
                let (read_session, write_count) = past_by_read[node as usize];
                if read_session == session {
                    let (writes, ordered_count) =
                        writes_by_key.entry(graph.access(node).key).or_default();
                    *ordered_count = write_count.max(*ordered_count);
                    writes.extend(graph.source_write(node));
                }
            }
            let Some((writes, ordered_count)) = writes_by_key.get(&graph.access(read).key) else {
                continue;
            };
            let Some(source) = graph.source_write(read) else {
                return Ok(None);
            };
            graph.spend_steps(STEPS_PER_EDGE * (writes.len() - ordered_count))?;
            let older_writes = writes[*ordered_count..].iter().filter(|write| **write != source);
            edges.extend(older_writes.map(|write| (source, *write)));
            past_by_read[read as usize] = (session, writes.len());
        }
    }
    edges.sort_unstable();
    edges.dedup();
    Ok(Some(edges))
}
