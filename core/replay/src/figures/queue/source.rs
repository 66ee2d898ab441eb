//! Chooses the nodes of a figure, and reads their state at an instant.

use crate::figures::cursor::{Cursor, Focus};
use crate::figures::episode::Episode;
use crate::replay::spares::is_unstarted;
use netsplit_base::panel::Tone;
use netsplit_base::sort;
use netsplit_base::status::Status;
use netsplit_base::time::{Instant, Span};
use netsplit_base::unit::Unit;
use netsplit_engine::observer::{RunSnapshot, TimeAxis};
use netsplit_engine::plan::{Op, Plan, Settings};
use netsplit_engine::recording::{Recording, RouteSeries};
use netsplit_machines::traffic::QueueDiscipline;

use super::super::{Body, Source, Subject};
use super::attempts::Attempts;
use super::gate;
use super::traffic::RouteTraffic;
use super::{DEPENDENCIES, Message, Queue, Replica, Stage, text};
use crate::figures::drawing::Drawing;
use crate::figures::system::SystemSource;
use netsplit_engine::plan::timetable::settings_at;
use netsplit_scenario::planner::fault_label::NOT_STARTED;

/// The maximum number of replicas whose requests are shown one by one.
const MAX_DETAILED_REPLICAS: u32 = 8;

/// The maximum number of request ages sampled per queue, and of messages sampled per replica.
const MAX_SAMPLES: usize = 120;

/// The maximum number of recent arrivals to scan for the requests that a process is queueing or serving.
const MAX_SCANNED_ARRIVALS: usize = 20_000;

/// A message is visible for this fraction of the run.
const TRANSIT_FRACTION: f64 = 1.0 / 40.0;

/// The mean number of requests that are drawn in transit to a replica.
const MEAN_VISIBLE_REQUESTS: f64 = 4.0;

#[derive(Debug)]
pub(super) struct QueueSource {
    system: SystemSource,
    traffic: Option<RouteTraffic>,
    /// The node that is shown in detail.
    node: usize,
    /// The route on which the node's requests arrive.
    inbound_route: Option<u16>,
    /// The routes to the node's dependencies.
    outbound_routes: Vec<u16>,
    /// The routes from the clients to the node.
    client_path: Vec<u16>,
    /// The index of the figure's subject node, if that node is a cache or a limiter.
    cache_or_limiter: Option<usize>,
    has_queue: bool,
}

/// The route on which a node receives the most attempts.
fn busiest_route(plan: &Plan, recording: &Recording, node: usize) -> Option<u16> {
    let routes = plan.shape.routes.iter().zip(&recording.routes).enumerate();
    let inbound =
        routes.filter(|(_, (route, _))| usize::from(route.to) == node && route.from != route.to);
    let attempt_count = |series: &RouteSeries| series.outcomes.iter().sum::<u64>();
    let (index, _) = inbound.max_by_key(|(_, (_, series))| attempt_count(series))?;
    Some(index as u16)
}

/// The call that a cache or a limiter protects: its own call, or the next call of its caller.
fn protected_route(plan: &Plan, node: usize, incoming: Option<u16>) -> Option<u16> {
    if let Some(route) = plan.shape.routes_of[node].first() {
        return Some(*route);
    }
    let incoming = incoming?;
    let caller = plan.shape.routes[usize::from(incoming)].from;
    let mut programs = plan.settings[0].nodes[usize::from(caller)].handlers.all();
    programs.find_map(|program| {
        let routes = program.ops().iter().flat_map(Op::routes).copied();
        routes.skip_while(|route| *route != incoming).find(|route| *route != incoming)
    })
}

/// The rate of a route's events just before an instant, per second.
pub(in crate::figures) fn recent_rate(moment: &RunSnapshot<'_>, counts: &[u32]) -> f64 {
    let time_bins = TimeAxis::of(moment.recording);
    let position = time_bins.before(moment.at);
    let sum = time_bins.sum(position, |bin| counts.get(bin).map_or(0, |n| u64::from(*n)));
    sum * 1e9 / time_bins.time_before(position).max(1.0)
}

impl QueueSource {
    pub(super) fn new(plan: &Plan, recording: &Recording, subject: &Subject) -> Self {
        let shape = &plan.shape;
        let route_shape = |route: u16| shape.routes[usize::from(route)];
        let index = subject.index as usize;
        let is_node = shape.node(&subject.name).is_some();
        let kind = is_node.then(|| shape.topology.nodes[index].kind.as_str());
        let cache_or_limiter = matches!(kind, Some("cache" | "limiter")).then_some(index);
        let mut route =
            if is_node { busiest_route(plan, recording, index) } else { Some(index as u16) };
        if cache_or_limiter.is_some() {
            route = protected_route(plan, index, route).or(route);
        }
        let node = route.map_or(index, |route| usize::from(route_shape(route).to));
        let upstream_route = |route: &u16| {
            let caller = usize::from(route_shape(*route).from);
            busiest_route(plan, recording, caller).filter(|_| !shape.traits[caller].calls_later)
        };
        let calls = shape.routes_of[node].iter().copied();
        let calls = calls.filter(|route| !shape.is_between_peers(*route));
        let processes = shape.topology.nodes[node].processes();
        let mut bins = processes.flat_map(|process| &recording.processes[process as usize].bins);
        let mut system =
            SystemSource::new(plan, recording, Some(node), cache_or_limiter.as_slice());
        if let Some(route) = route.filter(|_| !is_node) {
            system.gated[usize::from(route)] = true;
        }
        Self {
            traffic: route.map(|route| RouteTraffic::new(plan, recording, &system.attempts, route)),
            system,
            has_queue: bins.any(|bin| bin.queue_max > 0),
            node,
            inbound_route: route,
            outbound_routes: calls.take(DEPENDENCIES).collect(),
            client_path: std::iter::successors(route, upstream_route).take(16).collect(),
            cache_or_limiter,
        }
    }

    /// Builds the state of one node. Its blocked threads are counted separately for each route in `calls`.
    fn node_stage(
        &self,
        moment: &RunSnapshot<'_>,
        settings: &Settings,
        node: usize,
        calls: &[u16],
    ) -> Stage {
        let node_info = &moment.plan.shape.topology.nodes[node];
        let pool = settings.nodes[node].pool;
        let replica = |process| {
            let mut state = replica_state(moment, process);
            fill_replica_requests(
                moment,
                &self.system.attempts,
                (moment.at, process),
                calls,
                &mut state,
            );
            if node == self.node && node_info.members() <= MAX_DETAILED_REPLICAS {
                state.messages = self.visible_messages(moment, process);
            } else {
                state.ages.clear();
            }
            state
        };
        let exists = |process: &u32| {
            moment.status(*process) != Status::Absent && self.system.history.ever_exists(*process)
        };
        let mut processes: Vec<_> = node_info.member_processes().filter(exists).collect();
        if processes.is_empty() {
            processes.push(node_info.first);
        }
        Stage {
            id: node_info.name.clone(),
            label: node_info.label.clone(),
            threads: pool.slots,
            replicas: processes.into_iter().map(replica).collect(),
            note: String::new(),
        }
    }

    fn visible_messages(&self, moment: &RunSnapshot<'_>, process: u32) -> Vec<(Message, f64)> {
        let at = moment.at;
        let transit_time = moment.plan.duration.scaled(TRANSIT_FRACTION);
        let processes = moment.plan.shape.topology.nodes[self.node].member_processes();
        let received_counts =
            processes.map(|member| self.system.attempts.received[member as usize].len());
        let stride = (received_counts.max().unwrap_or(0) as f64 * TRANSIT_FRACTION
            / MEAN_VISIBLE_REQUESTS) as usize
            + 1;
        // Retries often alternate with first attempts, and an even stride would show only one kind.
        let stride = stride | 1;
        let transit_progress = |span: Span| span.as_secs() / transit_time.as_secs();
        let sample = self.system.attempts.received_by(process, at + transit_time);
        let sample = sample.filter(|(position, _)| position % stride == 0);
        let visible = sample.filter_map(|(_, attempt)| {
            if attempt.arrived > at {
                let kind = if attempt.number > 1 { Message::Retry } else { Message::Request };
                return Some((kind, 1.0 - transit_progress(attempt.arrived - at)));
            }
            let kind = if attempt.has_succeeded() { Message::Success } else { Message::Failure };
            (attempt.left <= at && at - attempt.left < transit_time)
                .then(|| (kind, transit_progress(at - attempt.left)))
        });
        visible.take(MAX_SAMPLES).collect()
    }
}

/// Fills in `replica` from the requests that a process holds at an instant. Returns the IDs of the running requests and of the queued requests.
pub(in crate::figures) fn fill_replica_requests(
    moment: &RunSnapshot<'_>,
    attempts: &Attempts,
    (at, process): (Instant, u32),
    calls: &[u16],
    replica: &mut Replica,
) -> (Vec<u32>, Vec<u32>) {
    let node = usize::from(moment.plan.shape.processes[process as usize].node);
    let can_reconstruct = moment.plan.tracing.share >= 1.0
        && settings_at(moment.plan, at).nodes[node].pool.order != QueueDiscipline::Shares;
    if !can_reconstruct || replica.busy + replica.queued == 0 {
        return Default::default();
    }
    let blocking_calls = attempts.in_flight(process, at).filter_map(|outbound| {
        Some((outbound.request, calls.iter().position(|call| *call == outbound.route)?))
    });
    let mut blocking_calls: Vec<_> = blocking_calls.collect();
    sort::by_key(&mut blocking_calls, |(request, _)| *request);
    let mut busy = Vec::new();
    let mut queued = Vec::new();
    let mut ages = Vec::new();
    let recent_arrivals = attempts.received_by(process, at).take(MAX_SCANNED_ARRIVALS);
    for (_, attempt) in recent_arrivals.filter(|(_, attempt)| attempt.left > at) {
        let is_expired = attempt.expires <= at;
        if attempt.started > at && ages.len() < replica.queued as usize {
            ages.push(((at - attempt.arrived).as_secs(), is_expired));
            queued.push(attempt.request);
            replica.expired += u32::from(is_expired);
        } else if attempt.started <= at && busy.len() < replica.busy as usize {
            busy.push(attempt.request);
            match blocking_calls.binary_search_by_key(&attempt.request, |(request, _)| *request) {
                Ok(position) => replica.blocked[blocking_calls[position].1] += 1,
                Err(_) => replica.wasted += u32::from(is_expired),
            }
        }
        if busy.len() == replica.busy as usize && ages.len() == replica.queued as usize {
            break;
        }
    }
    if ages.len() == replica.queued as usize {
        let total = ages.len();
        let sample_size = ages.len().min(MAX_SAMPLES);
        replica.ages =
            (0..sample_size).map(|n| ages[total - 1 - n * total / sample_size]).collect();
    }
    (busy, queued)
}

pub(in crate::figures) fn replica_state(moment: &RunSnapshot<'_>, process: u32) -> Replica {
    let state = &moment.state.processes[process as usize];
    let condition = moment.condition(process);
    let links = moment.conditions.links.iter();
    let mut links = links.zip(&moment.plan.shape.topology.links);
    let (tone, fault) = match state.status {
        Status::Crashed if is_unstarted(moment, process) => (Tone::Busy, NOT_STARTED.to_owned()),
        Status::Crashed | Status::HostDown => (Tone::Bad, state.status.word().to_owned()),
        Status::Paused | Status::Starting | Status::Terminating | Status::Absent => {
            (Tone::Busy, state.status.word().to_owned())
        }
        Status::Up if condition.slowness > 1.0 => {
            (Tone::Busy, format!("{}\u{d7} slower", condition.slowness))
        }
        Status::Up
            if moment.state.active.contains(&true)
                && links.any(|(state, link)| state.cut && link.to == process) =>
        {
            (Tone::Bad, "partitioned".to_owned())
        }
        Status::Up if condition.errors > 0.0 => {
            (Tone::Busy, format!("{} errors", Unit::Share.print(condition.errors)))
        }
        Status::Up => (Tone::Plain, String::new()),
    };
    Replica {
        id: crate::figures::process_id(moment, process),
        label: moment.name(process).to_owned(),
        fault,
        tone,
        busy: state.busy,
        blocked: [0; DEPENDENCIES],
        wasted: 0,
        queued: state.queued,
        expired: 0,
        ages: Vec::new(),
        messages: Vec::new(),
    }
}

impl Source for QueueSource {
    fn at(&self, moment: &Cursor<'_>) -> (Body, String) {
        let settings = settings_at(moment.plan, moment.at);
        let route_shape = |route: u16| moment.plan.shape.routes[usize::from(route)];
        let gate_of =
            |route| self.system.gates.gate_at(moment, settings, &self.system.attempts, route);
        let dependency = |route: &u16| Stage {
            note: gate_of(*route).map_or(String::new(), |gate| text::describe_gate(&gate)),
            ..self.node_stage(moment, settings, usize::from(route_shape(*route).to), &[])
        };
        let caller =
            |route| self.node_stage(moment, settings, usize::from(route_shape(route).from), &[]);
        let cache =
            self.system.caches.iter().find(|cache| Some(cache.node) == self.cache_or_limiter);
        let gate = match (cache, self.cache_or_limiter) {
            (Some(cache), _) => cache.gate_at(moment, settings),
            (None, Some(node)) => gate::limiter_gate(moment, settings, &self.system.attempts, node),
            (None, None) => self.inbound_route.and_then(gate_of),
        };
        let timeout_of = |route: u16| settings.routes[usize::from(route)].timeout;
        let timeout = self.client_path.iter().copied().filter_map(timeout_of).min();
        let mut queue = Queue {
            node: self.node_stage(moment, settings, self.node, &self.outbound_routes),
            caller: self.inbound_route.map(caller),
            gate,
            dependencies: self.outbound_routes.iter().map(dependency).collect(),
            timeout: timeout.map(Span::as_secs),
            is_upstream_timeout: timeout != self.inbound_route.and_then(timeout_of),
            has_queue: self.has_queue,
            capacity: settings.nodes[self.node].pool.queue,
            traffic: "no traffic measured yet".to_owned(),
            failures: None,
            retry_label: String::new(),
            retried: Vec::new(),
            history: Vec::new(),
            bins: moment.plan.bins() as u32,
        };
        if let Some(traffic) = &self.traffic {
            traffic.add_to_figure(moment, &mut queue);
        }
        let description = text::describe(&queue);
        (Body::Queue(queue), description)
    }

    fn episode(&self, run: (&Plan, &Recording), focus: Focus) -> Option<Episode> {
        self.system.episode_of(run, focus)
    }

    fn draw(&self, moment: &Cursor<'_>, _: &Body) -> Drawing {
        self.system.drawing(moment)
    }
}
