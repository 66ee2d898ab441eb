//! Marks for the faults and settings that a figure would not otherwise show: wrong clocks, slow disks, impaired links and invisible policies.

use netsplit_base::time::{Instant, Span};
use netsplit_engine::kernel::Effect;
use netsplit_engine::observer::RunSnapshot;
use netsplit_engine::plan::PlannedFault;
use netsplit_engine::plan::timetable::settings_at;
use netsplit_machines::traffic::QueueDiscipline;
use netsplit_scenario::assumptions::custom_document;
use netsplit_scenario::scenario::fault_sentence::MESSAGE_LOSS;

use super::drawing::{Drawing, Tag};

/// A disk is slow if its mean fsync time, in seconds, is more than twice the default.
const SLOW_FSYNC: f64 = 0.002;

struct Marks<'a> {
    moment: &'a RunSnapshot<'a>,
    drawing: &'a Drawing,
    tags: &'a mut Vec<Tag>,
}

/// Adds the marks of a drawing to its other tags.
pub(super) fn add(moment: &RunSnapshot<'_>, drawing: &Drawing, tags: &mut Vec<Tag>) {
    let mut marks = Marks { moment, drawing, tags };
    marks.add_faults();
    if !drawing.cells.is_empty() && custom_document(moment.plan).is_none() {
        // The labels of a user's design name its policies.
        marks.add_policies();
    }
}

/// The note of a server whose disk is slow, such as `disk 5 ms`.
pub(super) fn slow_disk(moment: &RunSnapshot<'_>, process: u32) -> Option<String> {
    let node = usize::from(moment.plan.shape.processes[process as usize].node);
    let mean = settings_at(moment.plan, moment.at).nodes[node].fsync.as_ref()?.mean()?;
    (mean > SLOW_FSYNC).then(|| format!("disk {}", duration(mean)))
}

/// A duration without trailing zeros, such as `50 ms`.
pub(super) fn duration(seconds: f64) -> String {
    let (value, unit) = if seconds < 1.0 { (seconds * 1e3, "ms") } else { (seconds, "s") };
    format!("{} {unit}", (value * 100.0).round() / 100.0)
}

impl Marks<'_> {
    fn tag_processes(&mut self, ends: &[u32], text: &str) {
        if ends.iter().all(|end| self.is_drawn(*end)) {
            let processes = &self.moment.plan.shape.topology.processes;
            let ends = ends.iter().map(|end| &processes[*end as usize]);
            Tag::add(
                self.tags,
                &ends.map(|end| (&*end.name, &*end.label)).collect::<Vec<_>>(),
                text,
            );
        }
    }

    fn is_drawn(&self, process: u32) -> bool {
        let name = &self.moment.plan.shape.topology.processes[process as usize].name;
        self.drawing.lanes.iter().any(|lane| lane.id == *name)
            || self.drawing.cards.iter().any(|card| card.id == *name)
    }

    /// The time range of the operation that lanes show, or else the cursor.
    fn drawn_range(&self) -> (Instant, Instant) {
        match (self.drawing.focus, &self.drawing.time_map) {
            (Some(focus), Some(map)) => (focus.at, focus.at + Span::from_secs(map.duration)),
            _ => (self.moment.at, self.moment.at),
        }
    }

    fn add_faults(&mut self) {
        let RunSnapshot { plan, recording, .. } = *self.moment;
        let (from, to) = self.drawn_range();
        for (index, fault) in (0..).zip(&plan.faults) {
            if fault.to <= from || to < fault.from || !fault.does_something() {
                continue;
            }
            let resolved = recording.resolved_targets.iter().find(|target| target.fault == index);
            if let Some(Effect::Clock { offset, rate }) = fault.effect {
                for process in resolved.map_or(&fault.processes, |target| &target.processes) {
                    self.add_clock(*process, offset, rate);
                }
            } else if let Some(text) = self.link_text(fault) {
                self.add_links(resolved.map_or(&fault.links, |target| &target.links), &text);
            }
        }
    }

    fn add_clock(&mut self, process: u32, offset: i64, rate: f64) {
        if offset != 0 {
            let side = if offset > 0 { "ahead" } else { "behind" };
            let amount = duration(Span(offset.unsigned_abs()).as_secs());
            self.tag_processes(&[process], &format!("clock {amount} {side}"));
        }
        if rate != 1.0 {
            self.tag_processes(&[process], &format!("clock rate {rate}\u{d7}"));
        }
    }

    /// `None` if the figure shows the fault in another way, or if it is a background condition such as a slider's.
    fn link_text(&self, fault: &PlannedFault) -> Option<String> {
        let Drawing { cells, arrows, bands, .. } = self.drawing;
        let length = fault.to.min(self.moment.recording.end).since(fault.from);
        let is_background = fault.from == Instant::ZERO && fault.to == Instant::NEVER;
        match fault.effect.filter(|_| cells.is_empty() && !is_background)? {
            Effect::Latency(added) => Some(format!("+{}", duration(added.as_secs()))),
            Effect::Loss { share, .. } => Some(format!("{} % loss", (share * 1e4).round() / 100.0)),
            Effect::Cut if bands.is_empty() && length > MESSAGE_LOSS => {
                let has_loss = arrows.iter().any(|arrow| arrow.is_lost);
                has_loss.then(|| format!("partitioned for {}", duration(length.as_secs())))
            }
            _ => None,
        }
    }

    /// Tags the ends that all drawn links of a fault have in common: one link, or one process.
    fn add_links(&mut self, links: &[u32], text: &str) {
        let all = &self.moment.plan.shape.topology.links;
        let pairs = links.iter().map(|link| &all[*link as usize]).map(|link| [link.from, link.to]);
        let mut drawn = pairs.filter(|pair| pair.iter().all(|end| self.is_drawn(*end)));
        let mut common = drawn.next().map_or_else(Vec::new, Vec::from);
        for pair in drawn {
            common.retain(|end| pair.contains(end));
        }
        if !common.is_empty() {
            self.tag_processes(&common, text);
        }
    }

    /// Tags each node with the policies that it applies.
    fn add_policies(&mut self) {
        let RunSnapshot { plan, at, .. } = *self.moment;
        let settings = settings_at(plan, at);
        for (index, node) in plan.shape.topology.nodes.iter().enumerate() {
            let routes = plan.shape.routes_of[index].iter();
            let mut calls = routes.map(|route| &settings.routes[usize::from(*route)]);
            let mut limits = calls.clone().filter_map(|call| call.retry_limits.as_ref());
            for (text, applies) in [
                ("newest first", settings.nodes[index].pool.order == QueueDiscipline::Lifo),
                ("retry budget", limits.any(|limits| limits.budget.is_some())),
                ("sends deadline", calls.any(|call| call.propagate)),
            ] {
                if applies {
                    Tag::add(self.tags, &[(&node.name, &node.label)], text);
                }
            }
        }
    }
}
