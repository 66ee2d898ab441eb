//! Links spans to their parents. Ids may be shared or collide, so a parent is never found by id alone.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;

use super::span::{Kind, Names, Span, Spans};

/// Maximum number of ancestors of a span.
const MAX_DEPTH: u32 = 1000;

/// Maximum number of spans with one id that are considered as a parent.
const MAX_CANDIDATES: usize = 16;

/// The spans as trees. A span is identified by its index.
#[derive(Debug)]
pub(crate) struct Forest {
    pub(crate) spans: Vec<Span>,
    pub(crate) names: Names,
    pub(crate) traces: u64,
    /// Spans that were recorded twice.
    pub(crate) duplicates: u64,
    /// Spans whose parent is missing.
    pub(crate) orphans: u64,
    /// Spans that name no service.
    pub(crate) unnamed: u64,
    pub(super) roots: Vec<u32>,
    /// Parent and child, sorted.
    links: Vec<(u32, u32)>,
    /// The index of each span's first link.
    first_link: Vec<u32>,
}

impl Forest {
    /// Fails if a trace has cyclic parents or is too deep.
    pub(crate) fn new(spans: Spans) -> Result<Self, String> {
        let (mut names, mut spans) = (spans.names, spans.all);
        let mut unnamed = 0;
        for span in spans.iter_mut().filter(|span| span.service.is_empty()) {
            span.service = names.intern("unknown");
            unnamed += 1;
        }
        let duplicates = deduplicate(&mut spans);
        let mut forest = Self {
            spans,
            names,
            traces: 0,
            duplicates,
            orphans: 0,
            unnamed,
            roots: Vec::new(),
            links: Vec::new(),
            first_link: Vec::new(),
        };
        forest.link()?;
        Ok(forest)
    }

    fn link(&mut self) -> Result<(), String> {
        let mut first = 0;
        for trace in self.spans.chunk_by(|one, other| one.trace == other.trace) {
            let parents: Vec<_> = (0..trace.len()).map(|span| parent(trace, span)).collect();
            check_depth(trace, &parents)?;
            for (place, (span, parent)) in trace.iter().zip(parents).enumerate() {
                let child = first + place as u32;
                match parent {
                    Some(parent) => self.links.push((first + parent as u32, child)),
                    None if span.parent == 0 && span.duration.is_some() => self.roots.push(child),
                    None => self.orphans += 1,
                }
            }
            first += trace.len() as u32;
            self.traces += 1;
        }
        self.links.sort_unstable();
        let mut next = 0;
        let first_link = |span| {
            let earlier = self.links[next..].iter().take_while(|link| link.0 < span);
            next += earlier.count();
            next as u32
        };
        self.first_link = (0..=first).map(first_link).collect();
        Ok(())
    }

    pub(super) fn children(&self, span: u32) -> impl ExactSizeIterator<Item = u32> {
        let [from, to] = [span, span + 1].map(|span| self.first_link[span as usize] as usize);
        self.links[from..to].iter().map(|link| link.1)
    }

    /// True if the span is a call to a peer that has no spans of its own.
    pub(super) fn is_leaf_call(&self, place: u32) -> bool {
        let span = &self.spans[place as usize];
        let peer = span.peer.name;
        !peer.is_empty() && peer != span.service && self.children(place).len() == 0
    }

    pub(crate) fn services(&self) -> Vec<String> {
        let services: BTreeSet<_> = self.spans.iter().map(|span| span.service).collect();
        let mut services: Vec<_> = (services.into_iter())
            .map(|service| self.names[service].to_owned())
            .collect();
        services.sort();
        services
    }

    /// Counts parents and children in different services.
    pub(crate) fn edges(&self) -> BTreeMap<String, u64> {
        let service = |span: u32| self.spans[span as usize].service;
        let pairs = (self.links.iter()).map(|(parent, child)| (service(*parent), service(*child)));
        self.count(pairs.filter(|(caller, callee)| caller != callee))
    }

    /// Counts calls to peers that have no spans of their own.
    pub(crate) fn leaf_calls(&self) -> BTreeMap<String, u64> {
        let leaves = (0..self.spans.len()).filter(|span| self.is_leaf_call(*span as u32));
        self.count(leaves.map(|span| (self.spans[span].service, self.spans[span].peer.name)))
    }

    fn count(
        &self,
        pairs: impl Iterator<Item = (super::Name, super::Name)>,
    ) -> BTreeMap<String, u64> {
        let mut counts = BTreeMap::new();
        for pair in pairs {
            *counts.entry(pair).or_default() += 1;
        }
        let name = |(from, to)| format!("{} -> {}", &self.names[from], &self.names[to]);
        (counts.into_iter().map(|(pair, count)| (name(pair), count))).collect()
    }
}

/// Sorts by trace and id, merges copies and Zipkin's late fragments, and returns their number.
fn deduplicate(spans: &mut Vec<Span>) -> u64 {
    let before = spans.len();
    spans.sort_unstable_by_key(|span| {
        let timing = (
            span.duration.is_none(),
            span.start,
            span.duration,
            span.kind,
        );
        (span.trace, span.id, span.service, timing, span.file)
    });
    spans.dedup_by(|next, kept| {
        let is_copy =
            (next.start, next.duration, next.kind) == (kept.start, kept.duration, kept.kind);
        let is_same = (next.trace, next.id, next.service) == (kept.trace, kept.id, kept.service)
            && (is_copy || next.duration.is_none());
        kept.is_error |= is_same && next.is_error;
        is_same
    });
    (before - spans.len()) as u64
}

fn with_id(trace: &[Span], id: u64) -> Range<usize> {
    let first = trace.partition_point(|span| span.id < id);
    let same = trace[first..].iter().take(MAX_CANDIDATES);
    first..first + same.take_while(|span| span.id == id).count()
}

fn parent(trace: &[Span], place: usize) -> Option<usize> {
    let child = &trace[place];
    let is_open = |span: usize| (trace[span].start..=trace[span].end()).contains(&child.start);
    if child.may_share_id && child.kind == Kind::Server {
        let clients = with_id(trace, child.id).filter(|span| trace[*span].kind == Kind::Client);
        if let Some(client) = clients.min_by_key(|span| !is_open(*span)) {
            return Some(client);
        }
    }
    let candidates = with_id(trace, child.parent).filter(|_| child.parent != 0);
    candidates.min_by_key(|span| {
        let is_local = child.may_share_id && trace[*span].service == child.service;
        let is_server = child.may_share_id && trace[*span].kind == Kind::Server;
        (*span == place, !is_local, !is_server, !is_open(*span))
    })
}

fn check_depth(trace: &[Span], parents: &[Option<usize>]) -> Result<(), String> {
    const VISITING: u32 = u32::MAX;
    let (mut depths, mut path) = (vec![0; trace.len()], Vec::new());
    for start in 0..trace.len() {
        let mut next = Some(start);
        while let Some(span) = next.filter(|span| depths[*span] == 0) {
            depths[span] = VISITING;
            path.push(span);
            next = parents[span];
        }
        let (mut depth, id) = (next.map_or(0, |span| depths[span]), trace[start].trace);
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
