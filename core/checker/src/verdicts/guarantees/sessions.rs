//! The session guarantees. Each requires a read to reflect certain writes of its key.
//!
//! | guarantee | a read must not return a value older than |
//! |---|---|
//! | read your writes | a write of its session |
//! | monotonic reads | a write that its session had read |
//! | monotonic writes | an earlier write by the author of a write that its session had read |
//! | writes follow reads | a write that such an author had read before writing |
//! | causal consistency | any write that causally precedes it |
//!
//! A value is older than a write if it causally precedes that write. If the history declares [`WriteOrder::RealTime`], the session guarantees also
//! treat a value as older if it was acknowledged before that write began. A session's set of required writes only grows, so one traversal serves all
//! of its reads.
//!
//! Source: Terry, Demers, Petersen, Spreitzer, Theimer and Welch 1994, "Session guarantees for weakly consistent replicated data".

use netsplit_base::collections::SortedMap;

use super::graph::{CausalGraph, StepsExhausted};
use super::{Decision, Guarantee};
use crate::history::WriteOrder;

/// The relation of a node to the reading session.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Role {
    /// The node belongs to the session.
    InSession,
    /// A write that the session has read.
    Seen,
    /// A dependency of a write that the session has read.
    Dependency,
    /// A write that the session's reads must reflect.
    Required,
}

/// A traversal step: a node, its role, and the session's operation through which the node was reached.
type Visit = (u32, Role, u32);

/// Pushes the visited node's direct predecessors, following only the edges that matter to `guarantee`.
fn push_predecessors(
    graph: &CausalGraph<'_>,
    guarantee: Guarantee,
    visit: Visit,
    stack: &mut Vec<Visit>,
) {
    use Guarantee::{Causal, MonotonicReads, MonotonicWrites, ReadYourWrites, WritesFollowReads};
    let (node, role, via) = visit;
    let via = if role == Role::InSession { node } else { via };
    let [previous, source] = graph.causal_predecessors[node as usize];
    let mut push = |next: Option<u32>, role| stack.extend(next.map(|next| (next, role, via)));
    if matches!(role, Role::InSession | Role::Dependency) {
        push(previous, role);
    }
    if graph.is_join(node) {
        return push(source, role);
    }
    let write = graph.is_write(node).then_some(node);
    match (role, guarantee) {
        (Role::InSession | Role::Dependency, Causal) => {
            push(source, Role::Dependency);
            push(write, Role::Required);
        }
        (Role::InSession, ReadYourWrites) | (Role::Dependency, MonotonicWrites) => {
            push(write, Role::Required);
        }
        (Role::InSession, MonotonicReads) => push(source, Role::Required),
        (Role::InSession, _) => push(source, Role::Seen),
        (Role::Seen, MonotonicWrites) => push(previous, Role::Dependency),
        // A compare-and-set reads before it writes.
        (Role::Seen, _) => push(write, Role::Dependency),
        (Role::Dependency, WritesFollowReads) => {
            push(source, Role::Dependency);
            push(source, Role::Required);
        }
        (Role::Dependency | Role::Required, _) => {}
    }
}

/// A depth-first traversal. The caller identifies each pass with a mark, and nodes already visited with that mark are skipped.
struct Traversal<'g> {
    graph: &'g CausalGraph<'g>,
    guarantee: Guarantee,
    visit_marks: Vec<[u32; 4]>,
    stack: Vec<Visit>,
}

impl<'g> Traversal<'g> {
    fn new(graph: &'g CausalGraph<'g>, guarantee: Guarantee) -> Self {
        Self {
            graph,
            guarantee,
            visit_marks: vec![[0; 4]; graph.causal_predecessors.len()],
            stack: Vec::new(),
        }
    }

    fn advance(&mut self, mark: u32, min_rank: u32) -> Result<Option<Visit>, StepsExhausted> {
        while let Some(visit @ (node, role, _)) = self.stack.pop() {
            self.graph.spend_steps(1)?;
            let last_mark = &mut self.visit_marks[node as usize][role as usize];
            if *last_mark != mark && self.graph.ranks[node as usize] >= min_rank {
                *last_mark = mark;
                push_predecessors(self.graph, self.guarantee, visit, &mut self.stack);
                return Ok(Some(visit));
            }
        }
        Ok(None)
    }

    /// Finds a write in `writes` that depends on `old_write`.
    fn find_dependent_write(
        &mut self,
        writes: &[KnownWrite],
        old_write: u32,
    ) -> Result<Option<KnownWrite>, StepsExhausted> {
        let rank = self.graph.ranks[old_write as usize];
        for write in writes.iter().rev().take_while(|write| write.rank > rank) {
            self.stack.push((write.node, Role::Seen, 0));
            while let Some((node, role, _)) = self.advance(rank, rank)? {
                if (node, role) == (old_write, Role::Required) {
                    // Reset the marks, because later searches assume that a marked node does not lead to `old_write`.
                    *self = Self::new(self.graph, self.guarantee);
                    return Ok(Some(*write));
                }
            }
        }
        Ok(None)
    }
}

/// A write that a session has learned about through its operation `learned_via`.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct KnownWrite {
    rank: u32,
    node: u32,
    learned_via: u32,
}

/// The writes to one key that a session knows about, sorted by topological rank.
#[derive(Clone, Default)]
struct KeyState {
    session: u32,
    required_writes: Vec<KnownWrite>,
    seen_writes: Vec<KnownWrite>,
    /// The required write that was invoked last.
    newest_required: Option<KnownWrite>,
    /// The latest completed read, and the latest read that returned a different value.
    latest_reads: [Option<u32>; 2],
}

struct SessionScan<'g> {
    graph: &'g CausalGraph<'g>,
    /// The one-based number of the current session.
    session: u32,
    key_states: Vec<KeyState>,
    /// Maps each write to the session's first completed read of its value.
    first_reads: SortedMap<u32, u32>,
    past_traversal: Traversal<'g>,
    cause_traversal: Traversal<'g>,
    dependency_traversal: Traversal<'g>,
    /// The number of reads that had to reflect a write.
    constrained_reads: usize,
}

/// Finds the first read that violates a guarantee.
pub(super) fn check(
    graph: &CausalGraph<'_>,
    guarantee: Guarantee,
) -> Result<Decision, StepsExhausted> {
    let mut scan = SessionScan {
        graph,
        session: 0,
        key_states: vec![KeyState::default(); graph.accesses.initial_values.len()],
        first_reads: SortedMap::new(),
        past_traversal: Traversal::new(graph, guarantee),
        cause_traversal: Traversal::new(graph, Guarantee::Causal),
        dependency_traversal: Traversal::new(graph, guarantee),
        constrained_reads: 0,
    };
    let mut end = u32::MAX;
    let mut violation = None;
    for reads in &graph.reads_by_session {
        scan.session += 1;
        scan.first_reads.clear();
        for &read in &reads[..reads.partition_point(|read| *read < end)] {
            let contradiction = match scan.find_contradiction(read) {
                Ok(contradiction) => contradiction,
                Err(exhausted) => return violation.ok_or(exhausted),
            };
            if let Some([cause, via]) = contradiction {
                let evidence =
                    [graph.source_write(read), Some(cause), graph.source_write(via), Some(via)];
                violation = Some(Decision::violated(evidence.into_iter().flatten(), read));
                end = read;
                break;
            }
        }
    }
    Ok(violation.unwrap_or(Decision::Satisfied { cases: scan.constrained_reads }))
}

/// Returns false if ordering writes by real time cannot add a violation to a causally consistent history.
///
/// The search goes back from each read only as far as the writes that replaced the value read. It gives up and returns true once [`check`] would be
/// cheaper.
pub(super) fn may_fail_in_real_time(
    graph: &CausalGraph<'_>,
    guarantee: Guarantee,
) -> Result<bool, StepsExhausted> {
    if graph.accesses.write_order == WriteOrder::Causal {
        return Ok(false);
    }
    // Lists each key's writes from last to first. Each write is paired with the minimum rank of itself and all later writes.
    let mut writes_by_key: Vec<Vec<(u32, u32)>> =
        vec![Vec::new(); graph.accesses.initial_values.len()];
    for node in (0..graph.accesses.list.len() as u32).rev() {
        let rank = graph.ranks[node as usize];
        if rank > 0 && graph.is_write(node) {
            let writes = &mut writes_by_key[graph.access(node).key as usize];
            writes.push((node, writes.last().map_or(rank, |later| later.1.min(rank))));
        }
    }
    let mut traversal = Traversal::new(graph, guarantee);
    let mut steps = graph.causal_predecessors.len() as u64 * graph.reads_by_session.len() as u64;
    for &read in graph.reads_by_session.iter().flatten() {
        let (Some(previous), Some(source)) =
            (graph.session_predecessor(read), graph.source_write(read))
        else {
            continue;
        };
        let key = graph.access(read).key;
        let first_newer = graph.access(source).real_time_successor;
        let writes = &writes_by_key[key as usize];
        let newer_writes = &writes[..writes.partition_point(|(write, _)| *write >= first_newer)];
        let min_rank = newer_writes.last().map_or(u32::MAX, |(_, rank)| *rank);
        traversal.stack.push((previous, Role::InSession, previous));
        while let Some((node, role, _)) = traversal.advance(read + 1, min_rank)? {
            steps -= 1;
            if steps == 0
                || role == Role::Required && node >= first_newer && graph.access(node).key == key
            {
                return Ok(true);
            }
        }
    }
    Ok(false)
}

impl SessionScan<'_> {
    fn key_state(&mut self, operation: u32) -> &mut KeyState {
        let state = &mut self.key_states[self.graph.access(operation).key as usize];
        if state.session != self.session {
            (state.session, state.latest_reads) = (self.session, [None; 2]);
            state.required_writes.clear();
            state.seen_writes.clear();
            state.newest_required = None;
        }
        state
    }

    /// Adds everything that the session has learned since its previous read.
    fn add_learned_writes(&mut self, read: u32) -> Result<(), StepsExhausted> {
        let previous = self.graph.session_predecessor(read);
        self.past_traversal.stack.extend(previous.map(|node| (node, Role::InSession, node)));
        let mut writes = Vec::new();
        while let Some((node, role, via)) = self.past_traversal.advance(self.session, 0)? {
            let rank = self.graph.ranks[node as usize];
            match role {
                Role::Required | Role::Seen => {
                    writes.push((KnownWrite { rank, node, learned_via: via }, role == Role::Seen));
                }
                Role::InSession if self.past_traversal.guarantee == Guarantee::MonotonicReads => {
                    self.add_read(node);
                }
                Role::InSession | Role::Dependency => {}
            }
        }
        writes.sort_unstable();
        for (write, is_seen) in writes {
            let state = self.key_state(write.node);
            if !is_seen && state.newest_required.is_none_or(|newest| newest.node < write.node) {
                state.newest_required = Some(write);
            }
            let sorted_writes =
                if is_seen { &mut state.seen_writes } else { &mut state.required_writes };
            sorted_writes
                .insert(sorted_writes.partition_point(|other| other.rank < write.rank), write);
        }
        Ok(())
    }

    fn add_read(&mut self, node: u32) {
        let graph = self.graph;
        let Some(write) = graph.source_write(node).filter(|_| !graph.is_join(node)) else {
            return;
        };
        let first_read = self.first_reads.entry(write).or_insert(node);
        if graph.access(node).real_time_successor < graph.access(*first_read).real_time_successor {
            *first_read = node;
        }
        let [latest_read, latest_different_read] = &mut self.key_state(node).latest_reads;
        if latest_read.is_some_and(|last| graph.source_write(last) != Some(write)) {
            *latest_different_read = Some(node).min(*latest_read).max(*latest_different_read);
        }
        *latest_read = Some(node).max(*latest_read);
    }

    /// If `read` violates the guarantee, returns the operation that it contradicts and the session's operation that revealed that operation.
    fn find_contradiction(&mut self, read: u32) -> Result<Option<[u32; 2]>, StepsExhausted> {
        self.add_learned_writes(read)?;
        self.constrained_reads += usize::from(!self.key_state(read).required_writes.is_empty());
        let graph = self.graph;
        let state = &self.key_states[graph.access(read).key as usize];
        let evidence = |write: KnownWrite| [write.node, write.learned_via];
        let Some(source) = graph.source_write(read) else {
            return Ok(state.required_writes.last().copied().map(evidence));
        };
        if graph.accesses.write_order == WriteOrder::RealTime
            && self.past_traversal.guarantee != Guarantee::Causal
            && state
                .newest_required
                .is_some_and(|newest| graph.access(source).real_time_successor <= newest.node)
            && graph.completed.binary_search(&source).is_ok()
        {
            return Ok(state.newest_required.map(evidence));
        }
        let missed_write =
            self.cause_traversal.find_dependent_write(&state.required_writes, source)?;
        let replacing_write =
            self.dependency_traversal.find_dependent_write(&state.seen_writes, source)?;
        // A session that reads a, then b, then a goes back in time, whichever value is newer.
        let reverted_reads = self.first_reads.get(&source).and_then(|&first_read| {
            let mut reads = state.latest_reads.into_iter().flatten();
            let intervening_read =
                reads.find(|other| graph.source_write(*other) != Some(source))?;
            (graph.access(first_read).real_time_successor <= intervening_read)
                .then_some([first_read, intervening_read])
        });
        Ok(missed_write.or(replacing_write).map(evidence).or(reverted_reads))
    }
}
