//! Figures: the state of one mechanism at one instant, as plain data that `netsplit-picture` draws.
//!
//! A figure is derived from the plan and the recording, so any scenario that has the mechanism gets it. Its id is
//! `family:subject`, where the subject is a node or a call: `consensus:db`, `queue:users->app`.

pub mod abridge;
mod appends;
pub mod architecture;
pub mod axis;
pub mod beats;
pub mod causes;
pub mod consensus;
pub mod continuity;
pub mod cursor;
pub mod design;
pub mod drawing;
pub mod episode;
pub mod example;
mod harmless;
mod history;
pub mod log;
mod marks;
pub mod message;
pub mod opening;
pub mod queue;
pub mod replicas;
pub mod request;
pub mod ring;
pub mod scale;
pub mod system;
pub mod tags;
pub mod time_map;
mod timeline;
pub mod traffic;
pub mod transaction;
mod transmissions;
pub mod weak_points;

use std::fmt;
use std::sync::{Mutex, OnceLock, PoisonError};

use netsplit_base::time::Instant;
use netsplit_engine::observer::RunSnapshot;
use netsplit_engine::plan::Plan;
use netsplit_engine::recording::{ClientRequest, Recording};
use serde::{Deserialize, Serialize};

use cursor::{Cursor, Focus, Query};
use drawing::Drawing;
use episode::Episode;
use example::{Example, Occurrence, Partner};

/// The data for drawing one mechanism, such as a Raft cluster or a request queue, at one instant of a run.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Figure {
    /// The figure's id and title.
    pub name: FigureName,
    /// The simulated time shown, in seconds.
    pub at: f64,
    /// The text alternative: what the figure shows at this instant, in one to three sentences.
    pub description: String,
    /// What the drawing cannot hold.
    pub detail: Detail,
    drawing: Drawing,
}

/// The id and title of a figure (a visualisation of one mechanism) that is available for a scenario.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
#[non_exhaustive]
pub struct FigureName {
    /// The id, made of the figure's family (type) and the node or call that it shows: `consensus:db`, `queue:users->app`.
    pub id: String,
    /// A short title: `Raft: Database`.
    pub title: String,
}

/// The part of a [`Body`] that a painter or the page needs beside the drawing.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
pub enum Detail {
    /// The drawing is complete.
    None,
    /// The figure grows rather than leave out a participant.
    Transaction,
    /// The ring, which is painted among the cards.
    Ring(Box<ring::Ring>),
    /// The caption and the other examples of a waterfall.
    Request(Box<request::RequestTrace>),
}

impl From<Body> for Detail {
    fn from(body: Body) -> Self {
        match body {
            Body::Transaction(_) => Self::Transaction,
            Body::Ring(ring) => Self::Ring(Box::new(ring)),
            Body::Request(trace) => Self::Request(Box::new(trace)),
            _ => Self::None,
        }
    }
}

/// The state from which a figure is drawn, with one variant per type of figure.
#[derive(Clone, PartialEq, Debug)]
#[allow(clippy::large_enum_variant, reason = "it lives only while one figure is drawn")]
pub enum Body {
    /// A consensus cluster: roles, terms, votes and logs.
    Consensus(consensus::Consensus),
    /// A replicated store: versions, quorums and replication lag.
    Replicas(replicas::Replicas),
    /// Shards and their keys.
    Ring(ring::Ring),
    /// An event log: partitions, offsets and consumers.
    Log(log::Log),
    /// Two-phase commits and sagas.
    Transaction(transaction::Transaction),
    /// Queues, threads, limiters, circuit breakers and caches.
    Queue(queue::Queue),
    /// The trace waterfall of one request, or of two racing requests.
    Request(request::RequestTrace),
    /// Requests on their way through all nodes. It can only be drawn.
    System,
    /// Retries or replicas over time. It can only be drawn.
    Timeline,
}

/// A node or call of which a family can draw a figure.
#[derive(Clone, Debug)]
struct Subject {
    /// Name of the node or call.
    name: String,
    title: String,
    /// Index of the node or route.
    index: u32,
}

impl Subject {
    /// One subject for each node that has a figure. `kind` maps a node index to the name of its figure.
    fn of_nodes(plan: &Plan, kind: &dyn Fn(u32) -> Option<&'static str>) -> Vec<Self> {
        let nodes = (0..).zip(&plan.shape.topology.nodes);
        let subjects = nodes.filter_map(|(index, node)| {
            let title = format!("{}: {}", kind(index)?, node.label);
            Some(Self { name: node.name.clone(), title, index })
        });
        subjects.collect()
    }
}

/// An index of one recording that yields a figure at any instant.
trait Source: Send + Sync {
    /// The state at the cursor and its text alternative. An empty text is replaced by a description of the drawing.
    fn at(&self, moment: &Cursor<'_>) -> (Body, String);

    /// Draws the state that [`Self::at`] returned.
    fn draw(&self, moment: &Cursor<'_>, body: &Body) -> Drawing;

    /// The playback schedule for `focus`; `None` if the figure cannot draw it.
    fn episode(&self, run: (&Plan, &Recording), focus: Focus) -> Option<Episode>;

    /// Like [`Self::episode`], for an example that may come from another run. Only a figure of one operation can lack it.
    fn example_episode(
        &self,
        run: (&Plan, &Recording),
        focus: Focus,
        _: Option<Partner>,
    ) -> Option<Episode> {
        self.episode(run, focus).or(Some(Episode::at(focus, focus.at)))
    }

    /// The start of the first election from an instant on.
    fn next_election(&self, _: Instant) -> Option<Instant> {
        None
    }

    /// True during an election, and just after it.
    fn is_electing(&self, _: Instant) -> bool {
        false
    }
}

// As a supertrait, `Debug` would link every figure's formatting code into the page.
impl fmt::Debug for dyn Source {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("Source")
    }
}

#[derive(Debug)]
struct FigureFamily {
    id_prefix: &'static str,
    subjects: fn(&Plan) -> Vec<Subject>,
    build_source: fn(&Plan, &Recording, &Subject) -> Box<dyn Source>,
}

/// The most specific family comes first.
static FAMILIES: [FigureFamily; 9] = [
    consensus::FAMILY,
    transaction::FAMILY,
    log::FAMILY,
    ring::FAMILY,
    replicas::FAMILY,
    queue::FAMILY,
    request::FAMILY,
    system::FAMILY,
    timeline::FAMILY,
];

/// The figures of one run. Each is indexed on first use.
#[derive(Debug)]
pub(crate) struct Figures(Vec<LazyFigure>);

#[derive(Debug)]
struct LazyFigure {
    name: FigureName,
    family: &'static FigureFamily,
    subject: Subject,
    source: OnceLock<Box<dyn Source>>,
    /// Every frame of a loop asks for the same example.
    last_example: Mutex<Option<(Example, Occurrence)>>,
}

impl Figures {
    pub(crate) fn of(plan: &Plan) -> Self {
        let mut figures = Vec::new();
        for family in &FAMILIES {
            figures.extend((family.subjects)(plan).into_iter().map(|subject| LazyFigure {
                name: FigureName {
                    id: format!("{}:{}", family.id_prefix, subject.name),
                    title: subject.title.clone(),
                },
                family,
                subject,
                source: OnceLock::new(),
                last_example: Mutex::default(),
            }));
        }
        Self(figures)
    }

    pub(crate) fn names(&self) -> Vec<FigureName> {
        self.0.iter().map(|figure| figure.name.clone()).collect()
    }

    /// The figure with this id, or the first of this family.
    fn source(
        &self,
        id: &str,
        (plan, recording): (&Plan, &Recording),
    ) -> Option<(&LazyFigure, &dyn Source)> {
        let figure = self.0.iter().find(|offered| offered.name.matches(id))?;
        // Tracing needs a finished run that can be simulated again.
        if figure.family.id_prefix == request::FAMILY.id_prefix {
            recording.seed?;
        }
        let prepare = || (figure.family.build_source)(plan, recording, &figure.subject);
        Some((figure, &**figure.source.get_or_init(prepare)))
    }

    pub(crate) fn episode(
        &self,
        id: &str,
        run: (&Plan, &Recording),
        focus: Focus,
    ) -> Option<Episode> {
        self.source(id, run)?.1.episode(run, focus.within(run.1))
    }

    pub(crate) fn occurrence(
        &self,
        id: &str,
        run: (&Plan, &Recording),
        example: Example,
    ) -> Option<Occurrence> {
        let (figure, source) = self.source(id, run)?;
        let mut last = figure.last_example.lock().unwrap_or_else(PoisonError::into_inner);
        last.take_if(|(known, _)| *known != example);
        Some(last.get_or_insert_with(|| (example, example.find(source, run))).1.clone())
    }

    /// The instant to draw when a query asks for `at`.
    pub(crate) fn drawn_time(
        &self,
        query: &Query,
        run: (&Plan, &Recording),
        at: Instant,
    ) -> Instant {
        let Query { ref id, example, .. } = *query;
        let at_still =
            example.filter(|(_, still)| still.0.abs_diff(at.0) <= cursor::LINK_PRECISION);
        let found = at_still.and_then(|(example, _)| self.occurrence(id, run, example));
        found.map_or(at, |found| found.still)
    }

    /// Gives each card of a design the most specific figure of its node.
    fn offer_close_ups(&self, drawing: &mut Drawing) {
        for card in drawing.cards.iter_mut().filter(|_| drawing.design.is_some()) {
            let is_of_node = |figure: &&LazyFigure| {
                figure.subject.name == card.id
                    && ![request::FAMILY.id_prefix, system::SYSTEM]
                        .contains(&figure.family.id_prefix)
            };
            if let Some(figure) = self.0.iter().find(is_of_node) {
                card.design.close_up.clone_from(&figure.name.id);
            }
        }
    }

    pub(crate) fn body(&self, id: &str, moment: &RunSnapshot<'_>) -> Option<Body> {
        let (_, source) = self.source(id, (moment.plan, moment.recording))?;
        let cursor =
            Cursor { moment, causes: None, is_playing: false, focus: None, occurrence: None };
        Some(source.at(&cursor).0)
    }

    /// The figure that a query asks for.
    pub(crate) fn at(
        &self,
        query: &Query,
        moment: &RunSnapshot<'_>,
        causes: Option<&causes::CauseIndex>,
    ) -> Option<Figure> {
        let Query { ref id, is_playing, focus, example } = *query;
        let run = (moment.plan, moment.recording);
        let (LazyFigure { name, .. }, source) = self.source(id, run)?;
        let found = example.and_then(|(example, _)| self.occurrence(id, run, example));
        let occurrence = found.as_ref();
        let focus = occurrence.map(|found| found.episode.focus).or(focus);
        let focus = focus.map(|focus| focus.within(moment.recording));
        let cursor = Cursor { moment, causes, is_playing, focus, occurrence };
        let (body, mut description) = source.at(&cursor);
        let mut drawing = source.draw(&cursor, &body);
        drawing.example = Some(Example::of(source, &cursor, &drawing));
        transmissions::add_message_details(&cursor, &mut drawing);
        add_regions(moment, &mut drawing);
        self.offer_close_ups(&mut drawing);
        tags::add_to_drawing(moment, &mut drawing);
        let processes = &moment.plan.shape.topology.processes;
        let shows_cursor = axis::shows_cursor(&drawing);
        let request = drawing.focus.and_then(|focus| focus.request);
        for lane in &mut drawing.lanes {
            if let Some(request) = request.filter(|_| lane.id.is_empty() && lane.client.is_empty())
            {
                lane.client = client_name(moment, request);
            }
            if shows_cursor
                && let Some(process) = processes.iter().position(|process| process.name == lane.id)
            {
                lane.name.style = system::cards::fault_status(moment, process as u32).0.style;
            }
        }
        causes::violation::overrule_success(&cursor, &mut drawing);
        harmless::mute(&cursor, &mut drawing);
        // Lanes follow one operation, which need not be the one that the body describes.
        if description.is_empty() || !(drawing.lanes.is_empty() || matches!(body, Body::Request(_)))
        {
            description = drawing.describe();
        }
        Some(Figure {
            name: name.clone(),
            at: moment.at.as_secs(),
            description,
            detail: body.into(),
            drawing,
        })
    }
}

/// Names the region of each lane and cluster member, if they are in several. Cards have bands instead.
fn add_regions(moment: &RunSnapshot<'_>, drawing: &mut Drawing) {
    let processes = &moment.plan.shape.topology.processes;
    let lanes = drawing.lanes.iter_mut().map(|lane| (&lane.id, &mut lane.region));
    let members = drawing.cards.iter_mut().filter(|_| drawing.is_cluster);
    let located =
        lanes.chain(members.map(|card| (&card.id, &mut card.region))).filter_map(|(id, field)| {
            let process = processes.iter().find(|process| process.name == *id)?;
            Some((architecture::region(&process.zone), field))
        });
    let located: Vec<_> = located.collect();
    let has_regions = located.windows(2).any(|pair| pair[0].0 != pair[1].0);
    for (region, field) in located.into_iter().filter(|_| has_regions) {
        region.clone_into(field);
    }
    if has_regions || !drawing.cells.is_empty() && drawing.design.is_none() {
        drawing.latencies = architecture::latencies(moment.plan, moment.at);
    }
}

impl Figure {
    /// Makes a still frame the answer to a request for its earlier time.
    pub(crate) fn standing_for(mut self, cursor: Instant) -> Self {
        self.drawing.moved_still = Some(std::mem::replace(&mut self.at, cursor.as_secs()));
        self
    }
}

impl FigureName {
    /// True if `id` is this figure's full id, such as `consensus:db`, or its family prefix, such as `consensus`.
    pub fn matches(&self, id: &str) -> bool {
        self.id == id || self.id.split(':').next() == Some(id)
    }
}

/// The name of a process as the target of a fault, such as `db/2`.
fn process_id(moment: &RunSnapshot<'_>, process: u32) -> String {
    let processes = &moment.plan.shape.topology.processes;
    processes[process as usize].name.clone()
}

/// The name of the client that has sent a request.
fn client_name(moment: &RunSnapshot<'_>, request: u32) -> String {
    let request = moment.recording.operations.get(request as usize);
    let nodes = &moment.plan.shape.topology.nodes;
    request.map_or_else(String::new, |request| nodes[usize::from(request.client)].name.clone())
}

/// The figures (visualisations of mechanisms) that are available for `plan`, the most specific first.
pub fn names(plan: &Plan) -> Vec<FigureName> {
    Figures::of(plan).names()
}

/// The requests that arrive from `from` until just before `to`.
fn requests_between(recording: &Recording, from: Instant, to: Instant) -> &[ClientRequest] {
    let requests = &recording.operations;
    let [first, end] =
        [from, to].map(|at| requests.partition_point(|request| request.arrived < at));
    &requests[first..end]
}

fn has_clients(plan: &Plan) -> bool {
    plan.shape.client_routes.iter().any(Option::is_some)
}
