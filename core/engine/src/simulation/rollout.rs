//! Rolling updates: processes are replaced one after the other, as soon as enough others serve.

use std::collections::{BTreeSet, VecDeque};

use netsplit_base::time::Span;

use super::event::Event;
use super::event_loop::Simulation;
use crate::plan::Rollout;

/// A rolling update that is under way.
pub(super) struct Rolling {
    settings: Rollout,
    target: BTreeSet<u32>,
    /// Processes of the target that serve.
    serving: u32,
    /// Those that are still old.
    old: VecDeque<u32>,
}

impl Simulation {
    /// A fault begins: all processes that serve now are old.
    pub(super) fn begin_rollout(&mut self, fault: u32, settings: Rollout, processes: &[u32]) {
        let old = processes.iter().copied();
        let old: VecDeque<_> = old.filter(|process| self.serves(*process)).collect();
        let own = Rolling {
            settings,
            target: processes.iter().copied().collect(),
            serving: old.len() as u32,
            old,
        };
        self.rollouts.insert(fault, own);
        self.roll_on_later(fault);
    }

    fn serves(&self, process: u32) -> bool {
        let condition = &self.conditions.processes[process as usize];
        condition.is_running() && !self.is_starting(process)
    }

    /// A process serves from now on, or no more.
    pub(super) fn count_serving(&mut self, process: u32, change: i32) {
        let all = self.rollouts.iter_mut();
        let concerned = all.filter(|(_, own)| own.target.contains(&process));
        let concerned = concerned.map(|(fault, own)| {
            own.serving = own.serving.saturating_add_signed(change);
            *fault
        });
        for fault in concerned.collect::<Vec<_>>() {
            self.roll_on_later(fault);
        }
    }

    /// Not at once, but as the next event: the caller may still be changing other processes.
    fn roll_on_later(&mut self, fault: u32) {
        self.schedule(self.now, Event::RollOn { fault });
    }

    /// Replaces the next old processes, as long as enough others serve.
    pub(super) fn roll_on(&mut self, fault: u32) {
        while let Some((next, boot)) = self.next_to_replace(fault) {
            self.restart_after(next, boot);
        }
    }

    /// The next old process that may stop, and how long it takes to come back. An update without any is over.
    fn next_to_replace(&mut self, fault: u32) -> Option<(u32, Span)> {
        let own = self.rollouts.get(&fault)?;
        let Some(&next) = own.old.front() else {
            self.rollouts.remove(&fault);
            return None;
        };
        // One that is down by itself can be replaced at any time.
        let may = own.serving > own.settings.serve || !self.serves(next);
        let own = self.rollouts.get_mut(&fault).filter(|_| may)?;
        own.old.pop_front();
        Some((next, own.settings.boot))
    }
}
