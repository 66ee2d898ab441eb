//! The state of the cards: faults, roles, queues, threads and outcomes.

use netsplit_base::status::Status;
use netsplit_base::unit::Unit;
use netsplit_engine::observer::RunSnapshot;
use netsplit_engine::plan::timetable::settings_at;
use netsplit_engine::vocabulary::ReportName;
use netsplit_scenario::cause::Place;

use super::SystemSource;
use super::callout::{LocatedSymptom, Symptom};
use super::gates::has_tokens_to_spare;
use crate::figures::architecture::graph::{Graph, Vertex};
use crate::figures::architecture::partition::Partition;
use crate::figures::architecture::replicas::Health;
use crate::figures::causes::was_killed;
use crate::figures::cursor::{Cursor, playback_second};
use crate::figures::drawing::{Card, Content, Label, Row, Style};
use crate::figures::history::ProcessState;
use crate::figures::queue::{GateState, gate};
use crate::figures::request::call_tree::outages;
use crate::replay::spares::shown_status;

/// The minimum number of undelivered events that a card reports.
const MIN_NOTED_LAG: u64 = 10;

/// The maximum number of replicas whose queues and threads a card adds up.
const MAX_SUMMED_REPLICAS: usize = 12;

/// Builds one card from the state at the cursor.
pub(super) struct CardBuilder<'a> {
    pub system: &'a SystemSource,
    pub moment: &'a Cursor<'a>,
    partition: &'a Partition,
    pub vertex: &'a Vertex,
    pub card: Card,
    pub row: Row,
    pub symptoms: Vec<(Symptom, Place)>,
}

pub(super) fn build_card(
    system: &SystemSource,
    moment: &Cursor<'_>,
    partition: &Partition,
    index: u32,
    symptoms: &mut Vec<LocatedSymptom>,
) -> Card {
    let vertex = &system.graph.vertices[index as usize];
    let topology = &moment.plan.shape.topology;
    let card = Graph::blank_card(topology, vertex);
    let mut builder = CardBuilder {
        system,
        moment,
        partition,
        vertex,
        card,
        row: Row::default(),
        symptoms: Vec::new(),
    };
    if moment.plan.shape.traits[vertex.node].sends {
        builder.show_client();
    } else if vertex.processes.len() > 1 {
        builder.show_group();
    } else {
        builder.show_process(vertex.processes[0]);
    }
    builder.note_fan_in();
    builder.finish_rows();
    for (symptom, place) in builder.symptoms {
        // Only the side that is cut off is to blame for a partition, and it is marked already.
        if builder.card.name.style != Style::Bad && symptom != Symptom::Partition {
            builder.card.name.style = symptom.part_style();
        }
        symptoms.push((symptom, place, index));
    }
    builder.card
}

pub(in crate::figures) fn is_down(moment: &RunSnapshot<'_>, process: u32) -> bool {
    matches!(shown_status(moment, process), Status::Crashed | Status::HostDown)
}

/// True for a process that is down or does not exist.
pub(super) fn is_gone(moment: &RunSnapshot<'_>, process: u32) -> bool {
    is_down(moment, process) || shown_status(moment, process) == Status::Absent
}

/// The fault of a process in a word or two, and as a symptom.
pub(in crate::figures) fn fault_status(
    moment: &RunSnapshot<'_>,
    process: u32,
) -> (Label, Option<Symptom>) {
    let status = shown_status(moment, process);
    let condition = moment.condition(process);
    let (text, symptom) = match status {
        Status::Crashed | Status::HostDown => (status.word().to_owned(), Symptom::Down),
        Status::Paused => ("paused".to_owned(), Symptom::Paused),
        Status::Starting => ("starting".to_owned(), Symptom::NotReady),
        Status::Terminating => return (Style::Idle.label("stopping"), None),
        Status::Absent => return (Style::Idle.label(""), None),
        Status::Up if condition.errors > 0.0 => {
            (format!("{} errors", Unit::Share.print(condition.errors)), Symptom::Errors)
        }
        Status::Up if condition.slowness > 1.0 => {
            (format!("{}\u{d7} slower", condition.slowness), Symptom::Slow)
        }
        Status::Up => return (Label::default(), None),
    };
    (symptom.part_style().label(text), Some(symptom))
}

/// Like [`fault_status`], but a harmless fault is quiet, and no symptom.
pub(super) fn diagnosed_status(cursor: &Cursor<'_>, process: u32) -> (Label, Option<Symptom>) {
    match fault_status(cursor, process) {
        (label, Some(_)) if cursor.highlight().mutes_process(process, cursor.at.as_secs()) => {
            (Style::Idle.label(label.text), None)
        }
        status => status,
    }
}

impl SystemSource {
    /// The health of a process; `None` if it does not exist at the moment.
    pub(super) fn health(
        &self,
        cursor: &Cursor<'_>,
        partition: &Partition,
        process: u32,
    ) -> Option<Health> {
        (shown_status(cursor, process) != Status::Absent).then(|| Health {
            style: diagnosed_status(cursor, process).0.style.or(Style::Good),
            is_down: is_down(cursor, process),
            is_cut_off: partition.cuts_off(process),
            leads: cursor.condition(process).is_running()
                && self.history.process_state_at(process, cursor.at).leads,
        })
    }
}

impl CardBuilder<'_> {
    /// Records a symptom of the card's process.
    pub(super) fn record_symptom(&mut self, symptom: Symptom) {
        self.symptoms.push((symptom, Place::Process(self.vertex.processes[0])));
    }

    pub(super) fn add_note(&mut self, style: Style, text: String) {
        self.card.notes.push(Label { style, text });
    }

    /// Notes that requests call a node many times each.
    fn note_fan_in(&mut self) {
        let shape = &self.moment.plan.shape;
        let recording = self.moment.recording;
        let routes = shape.topology.routes.iter().zip(&recording.routes);
        let inbound = routes.filter(|(route, _)| {
            route.to as usize == self.vertex.node && !route.is_between_peers()
        });
        let calls: u64 = inbound.map(|(_, series)| series.originals).sum();
        let per_request = calls / (recording.operations.len() as u64).max(1);
        if per_request >= 10 && recording.sampled == 0 && self.vertex.processes.len() > 1 {
            self.add_note(Style::Network, format!("avg {per_request} calls per request"));
        }
    }

    /// Shows a store replica's reads of the last playback second: stale data, or its version of the first key.
    fn show_reads(&mut self, process: u32) {
        let reads = &self.system.requests.reads;
        let (from, at) = self.moment.recent_time_range();
        let since =
            self.moment.recording.operations.partition_point(|request| request.arrived <= at)
                as u32;
        let recent =
            reads[..reads.partition_point(|read| read.request < since)].iter().rev().take(1000);
        let recent = recent.take_while(|read| from <= read.at);
        let served = recent.filter(|read| read.process == process && read.at <= at);
        let (stale, count) =
            served.clone().fold((0, 0), |sum, read| (sum.0 + u32::from(read.is_stale), sum.1 + 1));
        let is_stale = stale * 10 > count;
        if is_stale {
            self.add_note(Style::Bad, "serves stale data".to_owned());
            self.card.name.style = Style::Bad;
        }
        // Beside the note, the version is that of a stale read.
        let mut of_first_key = served.filter(|read| read.key == 0);
        let stale_read = of_first_key.clone().find(|read| is_stale && read.is_stale);
        let shown_read = stale_read.or_else(|| of_first_key.next());
        if let Some(read) = shown_read.filter(|_| self.row.places + self.row.queue_scale == 0) {
            let style = if is_stale || read.is_stale { Style::Idle } else { Style::Good };
            (self.row.content, self.row.chips) =
                (Content::Value, vec![style.label(format!("served v{}", read.version))]);
        }
    }

    /// Shows the faults of replicas that share a card, and their queues and threads taken together.
    fn show_group(&mut self) {
        let moment = self.moment;
        let processes = &self.vertex.processes;
        let mut running = Vec::new();
        let mut unready = 0;
        for &process in processes {
            let (fault, symptom) = diagnosed_status(moment, process);
            let is_unready = symptom == Some(Symptom::NotReady);
            unready += u32::from(is_unready);
            // The idle threads of a replica that gets no requests would look like spare capacity.
            let has_capacity = !is_unready || self.system.history.load_at(process, moment).1 > 0;
            if has_capacity && !is_gone(moment, process) {
                running.push(process);
            }
            self.symptoms.extend(symptom.zip(Some(Place::Process(process))));
            if matches!(symptom, Some(Symptom::Paused | Symptom::Errors | Symptom::Slow)) {
                self.card.status = fault;
            }
        }
        self.card.notes.extend(self.partition.inner_cut_note(processes));
        if self.partition.divides(processes)
            || processes.iter().any(|process| self.partition.cuts_off(*process))
        {
            self.record_symptom(Symptom::Partition);
        }
        if unready > 0 && self.system.design.is_none() {
            let total = processes
                .iter()
                .filter(|process| shown_status(moment, **process) != Status::Absent)
                .count();
            self.add_note(Style::Waiting, format!("{unready} of {total} not ready"));
        }
        let (peak_busy, peak_queue) = self.system.peak_loads[self.vertex.node];
        if (peak_queue > 2 || peak_busy > 12) && (1..=MAX_SUMMED_REPLICAS).contains(&running.len())
        {
            self.add_threads(&running);
        } else {
            let queued: u32 =
                running.iter().map(|process| self.system.history.load_at(*process, moment).2).sum();
            if queued > 0 {
                self.add_note(Style::Waiting, format!("{queued} queued"));
            }
        }
    }

    /// Puts the rows on the card. A group, and every server of a large system, has its replicas above them.
    fn finish_rows(&mut self) {
        let moment = self.moment;
        let system = self.system;
        let has_chips = self.vertex.processes.len() > 1
            || system.graph.is_dense && self.row.content != Content::Outcomes;
        let is_bare =
            self.row.content == Content::Work && self.row.places + self.row.queue_scale == 0;
        if self.card.rows.is_empty() && !(has_chips && is_bare) {
            self.card.rows.push(std::mem::take(&mut self.row));
        }
        let health = |process| system.health(moment, self.partition, process);
        if has_chips && system.design.is_none() {
            system.graph.show_replicas(
                &moment.plan.shape.topology,
                (self.vertex, &mut self.card),
                &health,
            );
        }
    }

    fn show_process(&mut self, process: u32) {
        let moment = self.moment;
        let node = self.vertex.node;
        let (fault, symptom) = diagnosed_status(moment, process);
        self.card.is_down = is_down(moment, process);
        self.symptoms.extend(symptom.zip(Some(Place::Process(process))));
        self.card.status = fault;
        if self.partition.cuts_off(process) && !is_gone(moment, process) {
            self.card.mark_cut_off();
        }
        let state = self.system.history.process_state_at(process, moment.at);
        self.set_tag(process, state);
        let settings = settings_at(moment.plan, moment.at);
        let cache = self.system.caches.iter().find(|cache| cache.process == process);
        let limiter = gate::limiter_gate(moment, settings, &self.system.attempts, node);
        match cache.and_then(|cache| cache.gate_at(moment, settings)).or(limiter) {
            Some(gate) => self.show_gate_state(
                gate.state,
                &gate.effect,
                cache.and_then(|cache| cache.recent_hit_ratio(moment)),
            ),
            None if self.system.limits_connections[node] => self.show_connections(process),
            None if moment.plan.shape.traits[node].forwards => {}
            None => self.add_threads(&[process]),
        }
        if let Some(lag @ MIN_NOTED_LAG..) = moment.report(process, ReportName::Backlog) {
            self.add_note(Style::Waiting, format!("{lag} events waiting"));
        }
        if !moment.condition(process).is_running() || state.status == Status::Absent {
            self.card.notes.clear();
            self.symptoms.truncate(usize::from(symptom.is_some()));
            let outages =
                self.system.outages.get_or_init(|| outages(moment.plan, moment.recording));
            if was_killed(moment.recording, &outages[process as usize], process, moment.at) {
                self.add_note(Style::Bad, "killed by liveness probe".to_owned());
                self.record_symptom(Symptom::Killed);
            }
            let misdirected = &self.system.misdirected_requests;
            let recent = misdirected[..misdirected.partition_point(|&(time, _)| time <= moment.at)]
                .iter()
                .rev()
                .take(20);
            if recent
                .take_while(|&&(time, _)| moment.at - time < playback_second(moment.plan))
                .any(|&(_, target)| target == process)
            {
                self.add_note(Style::Bad, "callers still list it".to_owned());
            }
        } else if moment.plan.shape.traits[node].is_store {
            self.show_reads(process);
        }
    }

    /// The role, the version or the zone of a process.
    fn set_tag(&mut self, process: u32, state: ProcessState) {
        let plan = self.moment.plan;
        let topology = &plan.shape.topology;
        let earlier_peers =
            &topology.processes[topology.nodes[self.vertex.node].first as usize..process as usize];
        let is_first_in_zone = earlier_peers
            .last()
            .is_none_or(|peer| peer.zone != topology.processes[process as usize].zone);
        let mut deployments = plan
            .deployments
            .iter()
            .filter(|deployment| usize::from(deployment.node) == self.vertex.node);
        let releases = deployments.next().map_or(&[][..], |deployment| &deployment.releases);
        if state.leads && self.moment.condition(process).is_running() {
            self.card.tag = Style::Good.label("leader");
        } else if state.version > 1 {
            self.card.tag = Style::Network.label(format!("version {}", state.version));
            if let Some(release) = releases
                .get(state.version as usize - 2)
                .filter(|release| release.errors > 0.0 && state.status == Status::Up)
            {
                self.card.status =
                    Style::Waiting.label(format!("{} errors", Unit::Share.print(release.errors)));
                self.record_symptom(Symptom::Errors);
            }
        } else if !releases.is_empty() {
            self.card.tag = Style::Plain.label("version 1");
        } else if let Some((_, zone)) = self
            .system
            .graph
            .zone_within_frame(topology, process)
            .filter(|_| !self.system.graph.is_dense && is_first_in_zone)
        {
            self.card.tag = Style::Plain.label(format!("zone {zone}"));
        }
    }

    /// The hottest entry of a cache, or the tokens of a rate limiter.
    fn show_gate_state(&mut self, state: GateState, effect: &str, hit_ratio: Option<f64>) {
        match state {
            GateState::Tokens(left, capacity) => {
                self.set_slots(Content::Pool, capacity, vec![(left, Style::Good)]);
                self.row.captions[1] = Style::Plain.label("tokens");
                if effect.is_empty() || has_tokens_to_spare(left, capacity) {
                    self.add_note(Style::Plain, format!("{left} left"));
                } else {
                    self.add_note(Style::Bad, "rejecting".to_owned());
                    self.record_symptom(Symptom::Rejecting);
                }
            }
            GateState::Entries(entries) => {
                if let [(_, left, state)] = &entries[..] {
                    self.card.timer = Some(*left).filter(|left| *left > 0.0);
                    if *left > 0.0 {
                        self.add_note(Style::Plain, state.clone());
                    } else {
                        let mostly_hits = hit_ratio.is_some_and(|ratio| ratio >= 0.5);
                        let style = if mostly_hits { Style::Plain } else { Style::Waiting };
                        self.add_note(style, format!("entry {state}"));
                    }
                }
                let chip = |(key, left, _): &(u32, f64, String)| {
                    if *left > 0.0 { Style::Good } else { Style::Idle }.label(format!("k{key}"))
                };
                self.row.chips = entries.iter().take(4).map(chip).collect();
                self.row.content = Content::Log;
                if let Some(ratio) = hit_ratio {
                    self.add_note(Style::Plain, format!("{:.0} % hits", ratio * 100.0));
                }
            }
            _ => {}
        }
    }

    pub(super) fn set_slots(&mut self, content: Content, places: u32, slots: Vec<(u32, Style)>) {
        (self.row.content, self.row.places, self.row.slots) = (content, places, slots);
    }

    fn show_connections(&mut self, process: u32) {
        let moment = self.moment;
        let limit =
            settings_at(moment.plan, moment.at).nodes[self.vertex.node].accepts.unwrap_or(0);
        let open = moment.report(process, ReportName::Connections).unwrap_or(0) as u32;
        let busy = self.system.history.load_at(process, moment).1.min(open);
        self.set_slots(
            Content::Pool,
            limit,
            vec![(busy, Style::Active), (open - busy, Style::Idle)],
        );
        let style = if open >= limit { Style::Bad } else { Style::Plain };
        self.add_note(style, format!("{open} of {limit} connections taken"));
        self.add_note(Style::Idle, format!("{} idle", open - busy));
        if open >= limit {
            self.record_symptom(Symptom::NoConnections);
        }
    }
}
