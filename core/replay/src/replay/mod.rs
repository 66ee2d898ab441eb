//! Reconstructs the state of a run at any instant by folding its trace.
//!
//! Keyframes every few thousand entries make seeking cheap; the entries after a keyframe are applied one by one. They are made only
//! up to the latest instant that has been asked for.

pub mod impairment;
mod log;
pub mod narration;
pub(crate) mod retries;
pub(crate) mod spares;

use std::cell::OnceCell;
use std::sync::{Arc, Mutex, MutexGuard, OnceLock, PoisonError};

use netsplit_base::frame::{Frame, InFlightMessage, ProcessFrame, RouteFrame};
use netsplit_base::panel::{Mark, StateTable, Tone};
use netsplit_base::summary::Summary;
use netsplit_base::time::Instant;
use netsplit_engine::kernel::Conditions;
use netsplit_engine::observer::{FlightState, NodeTable, RunSnapshot, State, TimeAxis, ratio};
use netsplit_engine::plan::{Capacity, Plan};
use netsplit_engine::recording::Recording;
use netsplit_engine::vocabulary::MessageKind;

use crate::figures::architecture::highlight::Highlight;
use crate::figures::causes::{CauseIndex, RequestCause};
use crate::figures::cursor::{Focus, Query};
use crate::figures::episode::Episode;
use crate::figures::example::{Example, Occurrence};
use crate::figures::{Figure, FigureName, Figures};
use impairment::RouteLinks;
use netsplit_scenario::evaluation;
use retries::{RepeatKind, RetryWindow};

/// The number of trace entries between two keyframes.
const KEYFRAME_INTERVAL: usize = 2048;

/// A seekable view of a recording, which reconstructs the state at any instant.
#[derive(Debug)]
pub struct Replay {
    plan: Arc<Plan>,
    recording: Arc<Recording>,
    /// State tables, each with its node; built on first use.
    tables: OnceLock<Vec<(u32, Box<dyn NodeTable>)>>,
    figures: Figures,
    request_causes: OnceLock<Arc<CauseIndex>>,
    keyframes: Mutex<Vec<State>>,
}

impl Clone for Replay {
    fn clone(&self) -> Self {
        Self {
            request_causes: self.request_causes.clone(),
            keyframes: Mutex::new(self.keyframes().clone()),
            ..Self::new(self.plan.clone(), self.recording.clone())
        }
    }
}

/// The tables of every node.
fn build_tables(plan: &Plan, recording: &Recording) -> Vec<(u32, Box<dyn NodeTable>)> {
    let nodes = 0..plan.shape.topology.nodes.len() as u32;
    let tables_of_node = |node| {
        let table_builders = evaluation::all().flat_map(|observer| observer.tables);
        table_builders.filter_map(move |table| Some((node, table(plan, recording, node)?)))
    };
    nodes.flat_map(tables_of_node).collect()
}

impl Replay {
    /// Indexes a recording for seeking.
    pub fn new(plan: Arc<Plan>, recording: Arc<Recording>) -> Self {
        Self {
            tables: OnceLock::new(),
            figures: Figures::of(&plan),
            request_causes: OnceLock::new(),
            keyframes: Mutex::new(vec![State::start(&plan)]),
            plan,
            recording,
        }
    }

    /// The system's state at `at`, without building a seekable replay. It reads the recording only up to `at`, so use it when one frame is enough.
    pub fn first_frame(plan: &Arc<Plan>, recording: &Arc<Recording>, at: Instant) -> Frame {
        Self::new(plan.clone(), recording.clone()).frame(at)
    }

    /// The frame and the figure of a run that may be unfinished, from one pass over its recording.
    pub fn first_picture(
        plan: &Arc<Plan>,
        recording: &Arc<Recording>,
        at: Instant,
        query: &Query,
    ) -> (Frame, Option<Figure>) {
        let replay = Self::new(plan.clone(), recording.clone());
        if let Some((example, _)) = query.example
            && let Some(found) = replay.occurrence(&query.id, example)
            && (example.moment != Some(found.still) || found.episode.is_excerpt)
        {
            // In an unfinished run, an operation may be incomplete, or seem to be missing.
            let is_over = recording.entries.last().is_some_and(|last| found.still < last.at);
            let is_final = is_over && !found.is_substitute;
            return (replay.frame(at), is_final.then(|| replay.figure_for(query, at)).flatten());
        }
        replay.with_moment(at, |moment| {
            (replay.frame_of(moment), replay.figures.at(query, moment, None))
        })
    }

    fn keyframes(&self) -> MutexGuard<'_, Vec<State>> {
        self.keyframes.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// The state after a number of whole intervals.
    fn keyframe(&self, index: usize) -> State {
        let mut keyframes = self.keyframes();
        while keyframes.len() <= index {
            let mut state = keyframes[keyframes.len() - 1].clone();
            for entry in &self.recording.entries[state.applied..][..KEYFRAME_INTERVAL] {
                state.apply(&self.plan, entry, Instant::ZERO);
            }
            keyframes.push(state);
        }
        keyframes[index].clone()
    }

    /// Tables of the internal state, such as replica logs, of the node with index `node` at time `at`. Events at exactly `at` are
    /// already applied.
    pub fn state_tables(&self, at: Instant, node: u32) -> Vec<StateTable> {
        let all_tables = self.tables.get_or_init(|| build_tables(&self.plan, &self.recording));
        let node_tables = all_tables.iter().filter(|(owner, _)| *owner == node);
        self.with_moment(at, |moment| node_tables.map(|(_, table)| table.at(moment)).collect())
    }

    /// The figures (visualisations of mechanisms) that are available for this run, the most specific first.
    pub fn figures(&self) -> Vec<FigureName> {
        self.figures.names()
    }

    /// The data of a figure at `at`. `id` is a full id such as `consensus:db`, or a family such as `consensus`, which
    /// selects that family's first figure.
    pub fn figure(&self, id: &str, at: Instant) -> Option<Figure> {
        self.figure_for(&id.into(), at)
    }

    /// The state of the mechanism from which [`Self::figure`] is drawn.
    pub fn figure_body(&self, id: &str, at: Instant) -> Option<crate::figures::Body> {
        self.with_moment(at, |moment| self.figures.body(id, moment))
    }

    /// The figure that a query asks for; `None` if the run lacks it.
    pub fn figure_for(&self, query: &Query, at: Instant) -> Option<Figure> {
        let causes = self.request_causes.get().map(Arc::as_ref);
        let drawn = self.figures.drawn_time(query, (&self.plan, &self.recording), at);
        let figure = self.with_moment(drawn, |moment| self.figures.at(query, moment, causes))?;
        Some(if drawn == at { figure } else { figure.standing_for(at) })
    }

    /// Gives the replay the failed checks and the causes that its figures may name, unless it has them already.
    pub fn set_causes(&self, summary: &Summary, measure: &dyn Fn() -> Vec<RequestCause>) {
        self.request_causes.get_or_init(|| {
            Arc::new(CauseIndex::new(&self.plan, &self.recording, summary, measure()))
        });
    }

    /// Gives the replay the diagnosis that its figures show, unless it has one already. This must follow [`Self::set_causes`].
    pub fn set_highlight(&self, highlight: &Highlight) {
        if let Some(causes) = self.request_causes.get() {
            causes.highlight.get_or_init(|| highlight.clone());
        }
    }

    /// The playback schedule with which the figure `id` shows `focus`; `None` if the figure cannot draw it.
    pub fn episode(&self, id: &str, focus: Focus) -> Option<Episode> {
        self.figures.episode(id, (&self.plan, &self.recording), focus)
    }

    /// An example as the figure `id` shows it in this run; `None` if the run lacks that figure.
    pub fn occurrence(&self, id: &str, example: Example) -> Option<Occurrence> {
        self.figures.occurrence(id, (&self.plan, &self.recording), example)
    }

    /// The recording that is being replayed.
    pub fn recording(&self) -> &Recording {
        &self.recording
    }

    /// The state of the whole system at `at`, including the effects of events at exactly that time.
    pub fn frame(&self, at: Instant) -> Frame {
        self.with_moment(at, |moment| self.frame_of(moment))
    }

    fn with_moment<T>(&self, at: Instant, callback: impl FnOnce(&RunSnapshot<'_>) -> T) -> T {
        let state = self.state_at(at);
        let conditions =
            self.plan.conditions(|fault| state.active[fault], &self.recording.resolved_targets);
        callback(&RunSnapshot {
            plan: &self.plan,
            recording: &self.recording,
            at,
            state: &state,
            conditions: &conditions,
        })
    }

    fn frame_of(&self, moment: &RunSnapshot<'_>) -> Frame {
        let RunSnapshot { at, state, conditions, .. } = *moment;
        let links = self.route_links(conditions);
        let window = OnceCell::new();
        Frame {
            at: at.as_secs(),
            window: TimeAxis::of(&self.recording).window().as_secs(),
            processes: (0..state.processes.len() as u32)
                .map(|process| process_frame(moment, process))
                .collect(),
            routes: (0..self.plan.shape.routes.len())
                .map(|index| self.route_frame(moment, &links[index], index, &window))
                .collect(),
            messages: state
                .flights
                .iter()
                .filter(|flight| flight.arrives > at)
                .map(|flight| flight_at(flight, at))
                .collect(),
            faults: (0..state.active.len() as u32)
                .filter(|fault| state.active[*fault as usize])
                .filter(|fault| self.recording.does_something(&self.plan, *fault))
                .collect(),
            cut: self.partitioned_peer_links(conditions),
        }
    }

    /// The partitioned links between processes of the same node.
    fn partitioned_peer_links(&self, conditions: &Conditions) -> Vec<u32> {
        let shape = &self.plan.shape;
        let links = shape.topology.links.iter().zip(&conditions.links).enumerate();
        let partitioned_links = links.filter(|(_, (link, condition))| {
            condition.cut && shape.is_between_peers(link.route as u16)
        });
        partitioned_links.map(|(index, _)| index as u32).collect()
    }

    fn state_at(&self, at: Instant) -> State {
        let entries = &self.recording.entries;
        let entry_count = entries.partition_point(|entry| entry.at <= at);
        let mut state = self.keyframe(entry_count / KEYFRAME_INTERVAL);
        for entry in &entries[state.applied..entry_count] {
            state.apply(&self.plan, entry, at);
        }
        state
    }

    /// The combined link condition of each route.
    fn route_links(&self, conditions: &Conditions) -> Vec<RouteLinks> {
        let shape = &self.plan.shape;
        let mut routes = vec![RouteLinks::default(); shape.routes.len()];
        let links = shape.topology.links.iter().zip(&conditions.links);
        // A replica needs no network to reach itself.
        for (link, condition) in links.filter(|(link, _)| link.from != link.to) {
            routes[link.route as usize].take(condition);
        }
        routes
    }

    fn route_frame(
        &self,
        moment: &RunSnapshot<'_>,
        links: &RouteLinks,
        index: usize,
        window: &OnceCell<RetryWindow>,
    ) -> RouteFrame {
        let series = &self.recording.routes[index];
        let time_bins = TimeAxis::of(&self.recording);
        let position = time_bins.before(moment.at);
        let window_sum = |counts: &[u32]| time_bins.sum(position, |bin| u64::from(counts[bin]));
        let zero_if_nan = |value: f64| if value.is_nan() { 0.0 } else { value };
        let retry_badge = || {
            let failures = window_sum(&series.failures);
            RepeatKind::for_route(&self.plan, index)
                .filter(|repeat| *repeat != RepeatKind::Hedge && failures > 0.0)?;
            window.get_or_init(|| RetryWindow::before(moment)).retry_badge(index, failures)
        };
        RouteFrame {
            rate: zero_if_nan(ratio(
                window_sum(&series.attempts),
                time_bins.time_before(position) / 1e9,
            )),
            failed: zero_if_nan(ratio(window_sum(&series.failures), window_sum(&series.ended))),
            cut: links.cut(),
            mark: evaluation::all()
                .flat_map(|observer| observer.route_marks)
                .find_map(|mark| mark(moment, index as u32))
                .or_else(retry_badge),
            impairments: links.impairments(),
        }
    }

    /// The time of the next trace entry after `at`, or of the previous entry if `forward` is false. If there is none, returns the end
    /// or the start of the run, respectively.
    pub fn step(&self, at: Instant, forward: bool) -> Instant {
        let entries = &self.recording.entries;
        if forward {
            let next = entries.partition_point(|entry| entry.at <= at);
            entries.get(next).map_or(self.recording.end, |entry| entry.at)
        } else {
            let next = entries.partition_point(|entry| entry.at < at);
            next.checked_sub(1).map_or(Instant::ZERO, |index| entries[index].at)
        }
    }
}

fn process_frame(moment: &RunSnapshot<'_>, process: u32) -> ProcessFrame {
    let state = &moment.state.processes[process as usize];
    let rows = evaluation::all().flat_map(|observer| observer.rows);
    let marks = evaluation::all().flat_map(|observer| observer.marks);
    ProcessFrame {
        status: spares::shown_status(moment, process),
        busy: state.busy,
        queued: state.queued,
        utilisation: utilisation(moment, process),
        rows: rows.flat_map(|rows| rows(moment, process)).collect(),
        mark: marks
            .filter_map(|mark| mark(moment, process))
            .reduce(|first, second| merge_marks(&first, &second)),
        impairments: impairment::of_process(&moment.conditions.processes[process as usize]),
    }
}

/// The thread utilisation of a process over the trailing window.
pub(crate) fn utilisation(moment: &RunSnapshot<'_>, process: u32) -> f64 {
    let node = moment.plan.shape.processes[process as usize].node as usize;
    let Some(capacity) = Capacity::of(moment.plan, node) else {
        return 0.0;
    };
    let time_bins = TimeAxis::of(moment.recording);
    let position = time_bins.before(moment.at);
    let bins = &moment.recording.processes[process as usize].bins;
    let busy_time = time_bins.sum(position, |bin| bins[bin].slot_area);
    let busy_ratio = capacity.utilisation(busy_time, 1, time_bins.range_before(position));
    busy_ratio.unwrap_or(0.0)
}

/// Combines two badges of a process, keeping the worse tone.
fn merge_marks(first: &Mark, second: &Mark) -> Mark {
    let severity = |tone: Tone| match tone {
        Tone::Plain => 0,
        Tone::Good => 1,
        Tone::Busy => 2,
        Tone::Bad => 3,
    };
    Mark {
        badges: [&*first.badges, &second.badges].concat(),
        says: format!("{}, {}", first.says, second.says),
        tone: if severity(first.tone) < severity(second.tone) { second.tone } else { first.tone },
    }
}

/// A message in flight at a moment.
fn flight_at(flight: &FlightState, at: Instant) -> InFlightMessage {
    let elapsed = (at - flight.sent).0 as f64;
    let transit_nanos = (flight.arrives - flight.sent).0 as f64;
    InFlightMessage {
        link: flight.link,
        progress: if transit_nanos > 0.0 { (elapsed / transit_nanos).clamp(0.0, 1.0) } else { 1.0 },
        tone: match flight.kind {
            MessageKind::Success | MessageKind::Acted | MessageKind::Compensated => Tone::Good,
            MessageKind::Failure | MessageKind::Refused => Tone::Bad,
            _ => Tone::Plain,
        },
        request: flight.request,
        attempt: flight.attempt,
    }
}
