//! Links spans to their parents. Ids may be shared or collide, so a parent is never found by id alone.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;

use super::span::{Name, NameInterner, Peer, Role, Span, SpanContext, SpanKind, Spans};

/// Maximum number of ancestors of a span.
const MAX_DEPTH: u32 = 1000;

/// Maximum number of spans with one id that are considered as a parent.
const MAX_CANDIDATES: usize = 16;

/// Maximum nesting of the spans that describe the transport of a call.
const TRANSPORT_DEPTH: u32 = 3;

/// If an operation has at least this many traced callers per missing caller, the missing callers are lost spans and the operation is not an entry
/// point.
const TRACED_PER_LOST: usize = 4;

/// The spans as trees. A span is identified by its index.
#[derive(Debug)]
pub(crate) struct SpanForest {
    pub(crate) spans: Vec<Span>,
    pub(crate) names: NameInterner,
    pub(crate) trace_count: u64,
    /// The number of duplicate spans that were merged.
    pub(crate) duplicate_count: u64,
    /// The number of spans whose parent is missing.
    pub(crate) orphan_count: u64,
    /// The number of server spans that are treated as roots because their caller exports no spans.
    pub(crate) assumed_roots: u64,
    /// The number of spans without a service name.
    pub(crate) unnamed_span_count: u64,
    pub(super) roots: Vec<u32>,
    /// Sorted `(parent, child)` pairs. A consumer span that links to a producer in another trace is that producer's child.
    parent_child_pairs: Vec<(u32, u32)>,
    /// The index of each span's first link.
    first_link: Vec<u32>,
    /// Maps `(calling service, peer name)` to the service that handles those calls; `None` if several services do.
    service_by_peer: BTreeMap<(Name, Name), Option<Name>>,
}

impl SpanForest {
    /// Fails if a trace has cyclic parents or is too deep.
    pub(crate) fn new(spans: Spans) -> Result<Self, String> {
        let mut names = spans.names;
        let span_links = spans.span_links;
        let mut spans = spans.all;
        let mut unnamed_span_count = 0;
        for span in spans.iter_mut().filter(|span| span.service.is_empty()) {
            span.service = names.intern("unknown");
            unnamed_span_count += 1;
        }
        let duplicate_count = deduplicate(&mut spans);
        let mut forest = Self {
            spans,
            names,
            trace_count: 0,
            duplicate_count,
            orphan_count: 0,
            assumed_roots: 0,
            unnamed_span_count,
            roots: Vec::new(),
            parent_child_pairs: Vec::new(),
            first_link: Vec::new(),
            service_by_peer: BTreeMap::new(),
        };
        let top_servers = forest.link_to_parents(&span_links)?;
        forest.drop_unlinked_consumers(&span_links);
        forest.promote_to_roots(&top_servers);
        forest.drop_transport_peers();
        forest.map_peers_to_services();
        forest.merge_topics();
        forest.merge_hosts();
        Ok(forest)
    }

    /// Promotes server spans whose caller is untraced, such as a proxy, to entry points.
    fn promote_to_roots(&mut self, top_spans: &[u32]) {
        let operation = |index: u32| {
            let span = &self.spans[index as usize];
            (span.service, span.operation, span.kind)
        };
        if top_spans.is_empty() {
            return;
        }
        // A trace with several top-level spans is incomplete if any of their operations has a traced caller elsewhere.
        let called_operations: BTreeSet<_> =
            self.parent_child_pairs.iter().map(|link| operation(link.1)).collect();
        let trace_id = |index: &u32| self.spans[*index as usize].trace_id;
        let is_complete = |trace_tops: &&[u32]| {
            trace_tops.len() == 1
                || trace_tops.iter().all(|top| !called_operations.contains(&operation(*top)))
        };
        let traces = top_spans.chunk_by(|left, right| trace_id(left) == trace_id(right));
        let mut top_servers: Vec<_> = traces.filter(is_complete).flatten().copied().collect();
        let mut entry_scores: BTreeMap<_, usize> = BTreeMap::new();
        for top in &top_servers {
            *entry_scores.entry(operation(*top)).or_default() += TRACED_PER_LOST;
        }
        for (_, child) in &self.parent_child_pairs {
            if let Some(score) = entry_scores.get_mut(&operation(*child)) {
                *score = score.saturating_sub(1);
            }
        }
        if !self.roots.is_empty() || entry_scores.values().any(|score| *score > 0) {
            top_servers.retain(|top| entry_scores[&operation(*top)] > 0);
        }
        self.assumed_roots = top_servers.len() as u64;
        self.orphan_count -= self.assumed_roots;
        self.roots.append(&mut top_servers);
    }

    /// Clears the peers of spans nested in a call to an untraced peer, because they are part of that call rather than separate calls.
    fn drop_transport_peers(&mut self) {
        let calls = self.parent_child_pairs.iter().map(|link| link.1);
        let is_client = |index: &u32| self.spans[*index as usize].kind == SpanKind::Client;
        let calls = calls.filter(is_client).filter(|call| self.is_leaf_call(*call));
        let mut descendants: Vec<_> = calls.flat_map(|call| self.children(call)).collect();
        while let Some(index) = descendants.pop() {
            self.spans[index as usize].peer = Peer::default();
            descendants.extend(self.children(index));
        }
    }

    /// True if a span below a client span only describes its transport: DNS, connection set-up, or the HTTP request of an SDK.
    fn is_transport(&self, index: u32, client: &Span, depth: u32) -> bool {
        let span = &self.spans[index as usize];
        let is_same_peer = span.peer.name.is_empty()
            || span.peer.is_from_url
            || span.peer.name == client.peer.name
            || client.peer.role != Role::Service;
        (span.service, span.peer.role) == (client.service, Role::Service)
            && matches!(span.kind, SpanKind::Internal | SpanKind::Client)
            && is_same_peer
            && depth < TRANSPORT_DEPTH
            && self.children(index).all(|child| self.is_transport(child, client, depth + 1))
    }

    /// Links each span to its parent. Returns the candidate entry points: the top-level spans of traces in which all such spans are server spans with
    /// a missing parent.
    fn link_to_parents(
        &mut self,
        span_links: &BTreeMap<SpanContext, SpanContext>,
    ) -> Result<Vec<u32>, String> {
        let mut trace_offset = 0;
        let mut top_servers = Vec::new();
        for trace in self.spans.chunk_by(|left, right| left.trace_id == right.trace_id) {
            let parents: Vec<_> = (0..trace.len()).map(|span| find_parent(trace, span)).collect();
            check_depth(trace, &parents)?;
            // A proxy may call several services for one request, such as an authoriser and a backend.
            let mut top_spans = trace.iter().zip(&parents).filter(|(_, parent)| parent.is_none());
            let is_behind_proxy =
                top_spans.all(|(span, _)| span.kind == SpanKind::Server && span.parent_id != 0);
            for (index, (span, parent)) in trace.iter().zip(parents).enumerate() {
                let child = trace_offset + index as u32;
                let linked_producer =
                    || find_producer(&self.spans, *span_links.get(&(span.trace_id, span.id))?);
                match parent.map(|parent| trace_offset + parent as u32).or_else(linked_producer) {
                    Some(parent) => self.parent_child_pairs.push((parent, child)),
                    None if span.parent_id == 0 && span.duration.is_some() => {
                        self.roots.push(child);
                    }
                    None => {
                        self.orphan_count += 1;
                        if is_behind_proxy && span.duration.is_some() {
                            top_servers.push(child);
                        }
                    }
                }
            }
            trace_offset += trace.len() as u32;
            self.trace_count += 1;
        }
        self.parent_child_pairs.sort_unstable();
        self.drop_nested_queries();
        let mut next_link = 0;
        let first_link = |span| {
            let earlier_links =
                self.parent_child_pairs[next_link..].iter().take_while(|link| link.0 < span);
            next_link += earlier_links.count();
            next_link as u32
        };
        self.first_link = (0..=trace_offset).map(first_link).collect();
        Ok(top_servers)
    }

    /// An internal database span under a client span for that database describes the same call, so only the client span counts.
    fn drop_nested_queries(&mut self) {
        let nested_queries = self.parent_child_pairs.iter().filter_map(|&(parent, child)| {
            let [client, query] = [parent, child].map(|span| &self.spans[span as usize]);
            let is_same_call = (client.kind, query.kind) == (SpanKind::Client, SpanKind::Internal)
                && (client.service, client.peer.role) == (query.service, query.peer.role)
                && !client.peer.name.is_empty()
                && !query.peer.name.is_empty();
            let is_leaf =
                || self.parent_child_pairs.binary_search_by_key(&child, |link| link.0).is_err();
            (is_same_call && is_leaf()).then_some(child)
        });
        let nested_queries: BTreeSet<_> = nested_queries.collect();
        self.parent_child_pairs.retain(|link| !nested_queries.contains(&link.1));
        for query in nested_queries {
            self.spans[query as usize].peer = Peer::default();
        }
    }

    /// Treats a consumer span whose producer was not recorded as an orphan, if other spans show the same subscription. Keeping it as a root would add
    /// false load.
    fn drop_unlinked_consumers(&mut self, span_links: &BTreeMap<SpanContext, SpanContext>) {
        let handler = |index: u32| {
            let span = &self.spans[index as usize];
            let has_link = span_links.contains_key(&(span.trace_id, span.id));
            has_link.then_some((span.service, span.operation))
        };
        let children = self.parent_child_pairs.iter().map(|link| link.1);
        let subscribers: BTreeSet<_> = children.filter_map(handler).collect();
        let previous_count = self.roots.len();
        (self.roots)
            .retain(|root| handler(*root).is_none_or(|consumer| !subscribers.contains(&consumer)));
        self.orphan_count += (previous_count - self.roots.len()) as u64;
    }

    fn map_peers_to_services(&mut self) {
        for (parent, child) in &self.parent_child_pairs {
            let [client, server] = [parent, child].map(|span| &self.spans[*span as usize]);
            let names_service = client.peer.role == Role::Service && !client.peer.name.is_empty();
            if names_service && server.service != client.service {
                let entry = self.service_by_peer.entry((client.service, client.peer.name));
                let known_server = entry.or_insert(Some(server.service));
                *known_server = known_server.filter(|service| *service == server.service);
            }
        }
    }

    /// The peer of a client span. A call whose server span is lost goes to the service that serves the other calls to its address.
    pub(super) fn peer_name(&self, client: &Span) -> Name {
        let server = self.service_by_peer.get(&(client.service, client.peer.name));
        let server = server.filter(|_| client.peer.role == Role::Service);
        server.copied().flatten().unwrap_or(client.peer.name)
    }

    pub(super) fn children(&self, span: u32) -> impl ExactSizeIterator<Item = u32> {
        let [from, to] = [span, span + 1].map(|span| self.first_link[span as usize] as usize);
        self.parent_child_pairs[from..to].iter().map(|link| link.1)
    }

    /// True if the span is a call to a peer that has no spans of its own in this trace.
    pub(super) fn is_leaf_call(&self, index: u32) -> bool {
        let span = &self.spans[index as usize];
        let peer = span.peer.name;
        let is_no_callee = |child: u32| {
            self.spans[child as usize].trace_id != span.trace_id
                || span.kind == SpanKind::Client
                    && span.parent_id != 0
                    && self.is_transport(child, span, 0)
        };
        !peer.is_empty() && peer != span.service && self.children(index).all(is_no_callee)
    }

    pub(crate) fn services(&self) -> Vec<String> {
        let services: BTreeSet<_> = self.spans.iter().map(|span| span.service).collect();
        let mut services: Vec<_> =
            (services.into_iter()).map(|service| self.names[service].to_owned()).collect();
        services.sort();
        services
    }

    /// Counts the calls between services: parent-child span pairs in the same trace but in different services.
    pub(crate) fn service_call_counts(&self) -> BTreeMap<String, u64> {
        self.count_pairs(self.parent_child_pairs.iter().filter_map(|(parent, child)| {
            let [parent, child] = [parent, child].map(|span| &self.spans[*span as usize]);
            let is_edge = parent.trace_id == child.trace_id && parent.service != child.service;
            is_edge.then_some((parent.service, child.service))
        }))
    }

    /// Counts calls to peers that have no spans of their own.
    pub(crate) fn leaf_call_counts(&self) -> BTreeMap<String, u64> {
        let leaves = (0..self.spans.len()).filter(|span| self.is_leaf_call(*span as u32));
        self.count_pairs(leaves.map(|span| (self.spans[span].service, self.spans[span].peer.name)))
    }

    fn count_pairs(&self, pairs: impl Iterator<Item = (Name, Name)>) -> BTreeMap<String, u64> {
        let mut counts = BTreeMap::new();
        for pair in pairs {
            *counts.entry(pair).or_default() += 1;
        }
        let name = |(from, to)| format!("{} -> {}", &self.names[from], &self.names[to]);
        (counts.into_iter().map(|(pair, count)| (name(pair), count))).collect()
    }
}

/// Sorts spans by trace and id, and merges duplicates and Zipkin's late span fragments. Returns the number of spans removed.
fn deduplicate(spans: &mut Vec<Span>) -> u64 {
    let previous_count = spans.len();
    spans.sort_unstable_by_key(|span| {
        let timing = (span.duration.is_none(), span.start, span.duration, span.kind);
        (span.trace_id, span.id, span.service, timing, span.file_index)
    });
    spans.dedup_by(|next, kept| {
        let is_copy =
            (next.start, next.duration, next.kind) == (kept.start, kept.duration, kept.kind);
        let is_same = (next.trace_id, next.id, next.service)
            == (kept.trace_id, kept.id, kept.service)
            && (is_copy || next.duration.is_none());
        kept.is_error |= is_same && next.is_error;
        is_same
    });
    (previous_count - spans.len()) as u64
}

/// The index of the producer span that a link names.
fn find_producer(spans: &[Span], link: SpanContext) -> Option<u32> {
    let index = spans.binary_search_by_key(&link, |span| (span.trace_id, span.id));
    let index = index.ok().filter(|index| spans[*index].kind == SpanKind::Producer);
    index.map(|index| index as u32)
}

fn spans_with_id(trace: &[Span], id: u64) -> Range<usize> {
    let start = trace.partition_point(|span| span.id < id);
    let candidates = trace[start..].iter().take(MAX_CANDIDATES);
    start..start + candidates.take_while(|span| span.id == id).count()
}

fn find_parent(trace: &[Span], index: usize) -> Option<usize> {
    let child = &trace[index];
    let covers_child_start =
        |span: usize| (trace[span].start..=trace[span].end()).contains(&child.start);
    if child.may_share_id && child.kind == SpanKind::Server {
        let clients =
            spans_with_id(trace, child.id).filter(|span| trace[*span].kind == SpanKind::Client);
        if let Some(client) = clients.min_by_key(|span| !covers_child_start(*span)) {
            return Some(client);
        }
    }
    let candidates = spans_with_id(trace, child.parent_id).filter(|_| child.parent_id != 0);
    candidates.min_by_key(|span| {
        let is_local = child.may_share_id && trace[*span].service == child.service;
        let is_server = child.may_share_id && trace[*span].kind == SpanKind::Server;
        (*span == index, !is_local, !is_server, !covers_child_start(*span))
    })
}

fn check_depth(trace: &[Span], parents: &[Option<usize>]) -> Result<(), String> {
    const VISITING: u32 = u32::MAX;
    let mut depths = vec![0; trace.len()];
    let mut path = Vec::new();
    for start in 0..trace.len() {
        let mut next = Some(start);
        while let Some(span) = next.filter(|span| depths[*span] == 0) {
            depths[span] = VISITING;
            path.push(span);
            next = parents[span];
        }
        let mut depth = next.map_or(0, |span| depths[span]);
        let id = trace[start].trace_id;
        if let Some(span) = next.filter(|_| depth == VISITING) {
            let span = trace[span].id;
            return Err(format!(
                "trace {id:x}: expected a tree of spans, found that span {span:x} is its own ancestor"
            ));
        }
        while let Some(span) = path.pop() {
            depth += 1;
            depths[span] = depth;
        }
        if depth > MAX_DEPTH {
            return Err(format!(
                "trace {id:x}: expected spans nested at most {MAX_DEPTH} deep, found deeper nesting"
            ));
        }
    }
    Ok(())
}
