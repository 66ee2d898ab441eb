//! The load on the cards of a design: busy threads and queues, the backlog of a topic, and a high utilisation.

use std::sync::OnceLock;

use netsplit_base::params::counted;
use netsplit_base::status::Status;
use netsplit_base::time::Instant;
use netsplit_engine::observer::EvaluationContext;
use netsplit_engine::plan::timetable::settings_at;
use netsplit_engine::plan::{Capacity, Plan};
use netsplit_engine::recording::Recording;
use netsplit_scenario::node_kinds::index_broker;
use netsplit_scenario::node_kinds::log_history::{LogHistory, SubscriptionHistory};
use netsplit_scenario::scenario::phrase::Phrase;

use super::SystemSource;
use crate::figures::architecture::path::Path;
use crate::figures::cursor::Cursor;
use crate::figures::design::{HIGH_UTILISATION, Involvement, Load, busy_label};
use crate::figures::drawing::Card;
use crate::figures::history::History;

/// Utilisation is measured in this many equal parts of a run, so that it does not flicker.
const PERIODS: usize = 10;

/// A queue that is never longer than this gets no line on its card.
const SHORT_QUEUE: u32 = 2;

/// The busy share of a node's threads or CPU, whichever is higher.
#[derive(Debug, Default)]
struct Utilisation {
    /// The mean of the periods.
    usual: f64,
    periods: Vec<f64>,
}

#[derive(Debug)]
pub(super) struct LoadIndex {
    /// By node.
    utilisations: Vec<Utilisation>,
    /// By node: the subscriptions of a broker, indexed once it is on the path.
    logs: Vec<OnceLock<LogHistory>>,
}

fn period_bins(recording: &Recording) -> usize {
    (recording.end.0.div_ceil(recording.bin.0.max(1)) as usize).div_ceil(PERIODS).max(1)
}

impl Utilisation {
    fn of((plan, recording): (&Plan, &Recording), history: &History, node: usize) -> Self {
        let Some(capacity) = Capacity::of(plan, node) else { return Self::default() };
        let length = period_bins(recording);
        let time = |bin: usize| Instant(recording.bin.0 * bin as u64).min(recording.end);
        let period = |first: usize| {
            let range = (time(first), time(first + length));
            let is_up = |process: &u32| {
                [range.0, range.1]
                    .iter()
                    .all(|at| history.process_state_at(*process, *at).status == Status::Up)
            };
            let running = plan.shape.topology.nodes[node].member_processes().filter(is_up);
            let shares = running.filter_map(|process| {
                let bins =
                    recording.processes[process as usize].bins.iter().skip(first).take(length);
                capacity.utilisation(bins.map(|bin| bin.slot_area as f64).sum(), 1, range)
            });
            // Idle followers do not relieve their leader.
            let threads = if plan.shape.traits[node].is_led {
                shares.fold(0.0, f64::max)
            } else {
                shares.clone().sum::<f64>() / shares.count().max(1) as f64
            };
            let cpu = recording.cpus.get(&(node as u16)).into_iter();
            let bins = cpu.flat_map(|cpu| cpu.bins.iter().skip(first).take(length));
            let (used, available) =
                bins.fold((0, 0), |sum, bin| (sum.0 + bin.used.0, sum.1 + bin.available.0));
            threads.max(used as f64 / available.max(1) as f64).min(1.0)
        };
        let firsts = (0..).step_by(length).take_while(|first| time(*first) < recording.end);
        let periods: Vec<_> = firsts.map(period).collect();
        Self { usual: periods.iter().sum::<f64>() / periods.len().max(1) as f64, periods }
    }
}

impl LoadIndex {
    pub(super) fn new(run: (&Plan, &Recording), history: &History) -> Self {
        let nodes = 0..run.0.shape.topology.nodes.len();
        Self {
            utilisations: nodes.clone().map(|node| Utilisation::of(run, history, node)).collect(),
            logs: nodes.map(|_| OnceLock::new()).collect(),
        }
    }

    /// The subscription of a broker that lags most, among those on the path if there are any.
    fn subscription(
        &self,
        cursor: &Cursor<'_>,
        path: &Path,
        node: usize,
    ) -> Option<&SubscriptionHistory> {
        let log = self.logs[node].get_or_init(|| {
            let mut log = LogHistory::new(&cursor.plan.shape.topology.nodes[node]);
            index_broker(&EvaluationContext::new(cursor.plan, cursor.recording), node, &mut log);
            log
        });
        log.subscriptions.iter().max_by_key(|subscription| {
            (
                subscription.route.is_some_and(|route| path.routes[usize::from(route)]),
                subscription.peak_lag,
            )
        })
    }
}

/// Such as `3 of 16 threads busy`.
fn usage(busy: u32, capacity: u32, noun: &str) -> Phrase {
    let [busy, widest] = [busy, capacity].map(|count| count.to_string());
    let phrase =
        |total: String| Phrase::with_value(["", &format!(" of {total} busy")], &busy, &widest);
    phrase(counted(capacity, noun)).or_short(phrase(capacity.to_string()))
}

/// Such as `17 waiting`, with room for the `peak`.
fn waiting(count: u32, peak: u32, noun: Option<&str>) -> Phrase {
    let phrase = |noun: Option<&str>| {
        let text = |count: u32| noun.map_or(count.to_string(), |noun| counted(count, noun));
        let mut phrase = Phrase::with_value(["", " waiting"], &text(count), &text(peak.max(100)));
        for wording in [&mut phrase.long, &mut phrase.short].into_iter().filter(|_| count == 0) {
            wording.text.clear();
        }
        phrase
    };
    if peak == 0 { Phrase::default() } else { phrase(noun).or_short(phrase(None)) }
}

fn backlog(cursor: &Cursor<'_>, subscription: &SubscriptionHistory) -> Load {
    let at = cursor.sampled_moment().at;
    let partitions = subscription.partitions.iter();
    let unsent = partitions
        .clone()
        .map(|partition| partition.lag.at(at).saturating_sub(partition.in_flight.at(at)));
    let queue = waiting(unsent.sum(), subscription.peak_lag, Some("event"));
    if !subscription.is_ordered {
        return Load { queue, ..Load::default() };
    }
    let capacity = partitions.len() as u32;
    let busy = partitions.filter(|partition| partition.in_flight.at(at) > 0).count() as u32;
    Load { busy, capacity, usage: usage(busy, capacity, "partition"), queue }
}

impl SystemSource {
    pub(super) fn add_load(
        &self,
        cursor: &Cursor<'_>,
        (index, path): (&LoadIndex, &Path),
        card: &mut Card,
    ) {
        let node = card.node as usize;
        let design = &mut card.design;
        if design.is_external {
            return card.notes.clear();
        }
        design.load = match path.nodes[node] {
            _ if card.kind != "broker" => self.thread_load(cursor, node, path.nodes[node]),
            Involvement::None => None,
            Involvement::OnPath | Involvement::Incident => index
                .subscription(cursor, path, node)
                .map(|subscription| backlog(cursor, subscription)),
        };
        let Utilisation { usual, periods } = &index.utilisations[node];
        let bin = (cursor.at.0 / cursor.recording.bin.0.max(1)) as usize;
        let recent = periods.get(bin / period_bins(cursor.recording)).or(periods.last());
        // A meter shows a passing peak more exactly.
        let has_meter = design.load.is_some() && path.nodes[node] != Involvement::None;
        let shown = [Some(*usual), recent.copied().filter(|_| !has_meter)];
        let high = shown.into_iter().flatten().find(|share| *share > HIGH_UTILISATION);
        design.busy = high.filter(|_| !card.is_down).map(busy_label);
        design.is_ever_notable = periods.iter().any(|share| *share > HIGH_UTILISATION);
    }

    /// The threads of a node's running replicas. The card of an incident says only what is wrong, unless requests queue there.
    fn thread_load(
        &self,
        cursor: &Cursor<'_>,
        node: usize,
        involvement: Involvement,
    ) -> Option<Load> {
        let shape = &cursor.plan.shape;
        let traits = shape.traits[node];
        let members = shape.topology.nodes[node].member_processes();
        let peak_queue =
            Some(self.peak_loads[node].1).filter(|peak| *peak > SHORT_QUEUE).unwrap_or(0);
        let stops = |process: u32| {
            let mut states = self.history.process_states[process as usize].iter();
            states.any(|state| state.status != Status::Up)
        };
        let is_quiet =
            involvement == Involvement::Incident && (peak_queue == 0 || members.clone().all(stops));
        let threads = settings_at(cursor.plan, cursor.at).nodes[node].pool.slots;
        let threads = threads.filter(|_| !is_quiet && !traits.sends && !traits.forwards)?;
        let (mut busy, mut queued, mut capacity) = (0, 0, 0_u32);
        for process in members.clone().filter(|process| cursor.condition(*process).is_running()) {
            let load = self.history.load_at(process, cursor);
            busy += load.1.min(threads);
            queued += load.2;
            capacity = capacity.saturating_add(threads);
        }
        let mut phrase = usage(busy, capacity, "thread");
        let widest = usage(0, threads.saturating_mul(members.len() as u32), "thread");
        (phrase.long.placeholder, phrase.short.placeholder) =
            (widest.long.placeholder, widest.short.placeholder);
        let queue = waiting(queued, peak_queue.saturating_mul(members.len() as u32), None);
        Some(Load { busy, capacity: capacity.max(1), usage: phrase, queue })
    }
}
