//! The names for the place of a cause.

use netsplit_engine::plan::Shape;

use crate::cause::Place;
use crate::scenario::phrase::region_title;
use crate::sentence;
use crate::sentence::{Names, NodeName, Piece, Sentence};

/// The replicas of a node that a cause involves.
#[derive(Clone, Copy, Debug)]
pub enum Extent {
    /// Only the process of the cause's place.
    Process,
    /// Several replicas, or an unknown replica.
    SomeReplicas,
    /// This many replicas at once: more than one, but not all.
    Replicas(usize),
    /// Every replica at once.
    WholeNode,
}

impl Extent {
    /// The extent of a state that `count` of `total` replicas are in. `is_exact` is false if a process stands for its whole node.
    pub fn of([count, total]: [usize; 2], is_exact: bool) -> Self {
        match count {
            _ if count == total => Self::WholeNode,
            2.. => Self::Replicas(count),
            _ if is_exact => Self::Process,
            _ => Self::SomeReplicas,
        }
    }
}

/// A place in a design, and the replicas that are involved there.
#[derive(Clone, Copy)]
pub struct Site<'a> {
    shape: &'a Shape,
    place: Place,
    extent: Extent,
    /// The number of replicas whose threads are full, if the others are not.
    saturated_count: Option<usize>,
    is_implied: bool,
}

impl<'a> Site<'a> {
    /// `is_exact` is false if a process stands for its whole node.
    pub fn new(shape: &'a Shape, place: Place, is_exact: bool) -> Self {
        let extent = if is_exact { Extent::Process } else { Extent::SomeReplicas };
        Self { shape, place, extent, saturated_count: None, is_implied: false }
    }

    /// The same place with other replicas.
    #[must_use]
    pub fn with_extent(self, extent: Extent) -> Self {
        Self { extent, ..self }
    }

    /// Restricts the threads, CPU and queue of the node to `count` replicas, of which `busiest` is one.
    #[must_use]
    pub fn saturated(self, count: usize, busiest: u32) -> Self {
        let place = Place::Process(busiest);
        Self { place, extent: Extent::Process, saturated_count: Some(count), ..self }
    }

    /// Lets [`Self::of`] and [`Self::at`] omit the node, if it is the design's only store.
    #[must_use]
    pub fn implying_only_store(self) -> Self {
        let stores = self.shape.traits.iter().filter(|node| node.is_store);
        Self { is_implied: self.shape.traits[self.index()].is_store && stores.count() == 1, ..self }
    }

    fn names(self) -> Names<'a> {
        Names(&self.shape.topology)
    }

    fn index(self) -> usize {
        self.place.node(self.shape).into()
    }

    fn name(self) -> NodeName {
        self.names().node(self.index())
    }

    fn caller_index(self) -> Option<usize> {
        let Place::Call(route) = self.place else { return None };
        let route = &self.shape.routes[usize::from(route)];
        (route.from != route.to).then_some(route.from.into())
    }

    /// The node or the callee.
    pub fn node(self) -> Piece {
        match self.saturated_count {
            Some(1) => self.process(),
            Some(count) => Piece::Replicas(self.name(), count),
            None => Piece::Node(self.name()),
        }
    }

    /// The process if only one is involved, or else the node.
    pub fn process(self) -> Piece {
        match (self.place, self.extent) {
            (Place::Process(process), Extent::Process) => self.names().process(process),
            _ => Piece::Node(self.name()),
        }
    }

    /// Like [`Self::process`], but stands for a whole replicated node only if every replica is involved.
    pub fn replicas(self) -> Piece {
        match (self.place, self.extent) {
            _ if self.shape.topology.nodes[self.index()].replicas == 1 => Piece::Node(self.name()),
            (Place::Process(_), Extent::Process) | (_, Extent::WholeNode) => self.process(),
            (_, Extent::Replicas(count)) => Piece::Replicas(self.name(), count),
            _ => Piece::Replicas(self.name(), 1),
        }
    }

    /// The caller, or the node itself if the place is no call.
    pub fn caller(self) -> NodeName {
        self.names().node(self.caller_index().unwrap_or(self.index()))
    }

    /// "Between" and the two ends of the network path.
    pub fn between(self) -> Sentence {
        match self.caller_index() {
            Some(_) => sentence!["between", self.caller(), "and", self.node()],
            None => sentence!["between the replicas", self.of()],
        }
    }

    /// "Of" and the node, unless that goes without saying.
    pub fn of(self) -> Option<Sentence> {
        (!self.is_implied).then(|| sentence!["of", self.node()])
    }

    /// "At" and the node, unless that goes without saying.
    pub fn at(self) -> Option<Sentence> {
        (!self.is_implied).then(|| sentence!["at", self.node()])
    }

    /// The queue of the node, or of its saturated replicas.
    pub fn queue(self) -> Sentence {
        match self.node() {
            replicas @ Piece::Replicas(..) => sentence!["the queue at", replicas],
            owner => sentence![owner, Piece::Possessive, "queue"],
        }
    }

    /// The name of the region of a process; `None` for a call.
    pub fn region(self) -> Option<String> {
        let Place::Process(process) = self.place else { return None };
        let region = self.shape.topology.processes[process as usize].zone.split('/').next()?;
        Some(format!("the {} region", region_title(region)))
    }

    /// The rate limit that a node or a call policy enforces here.
    pub(super) fn rate_limit(self) -> Sentence {
        let preposition = if matches!(self.place, Place::Call(_)) { "for calls to" } else { "of" };
        sentence!["the rate limit", preposition, self.node()]
    }
}
