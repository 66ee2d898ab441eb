//! The conditions that active faults impose on processes and links.

use netsplit_base::time::{Instant, Span};

/// Effect of a fault on the processes or links that it hits.
#[derive(Clone, Copy, PartialEq, Debug)]
pub enum Effect {
    /// Processes crash; their hosts refuse connections.
    Crash,
    /// Hosts go down and drop packets silently.
    HostDown,
    /// Processes freeze, as in a GC pause.
    Pause,
    /// The targeted caches drop all their entries when the fault starts.
    Flush,
    /// Service times are multiplied by this factor.
    Slow(f64),
    /// This fraction of requests fails with an error.
    Errors(f64),
    /// Clocks are skewed or drift.
    Clock {
        /// Offset in nanoseconds; negative is behind.
        offset: i64,
        /// The clock's rate; 1 means no drift.
        rate: f64,
    },
    /// A network partition: no message passes.
    #[doc(alias = "partition")]
    Cut,
    /// This delay is added to the latency of each message.
    Latency(Span),
    /// Packet loss.
    Loss {
        /// The fraction of transmissions that are lost.
        share: f64,
        /// The planned end of the packet loss.
        until: Instant,
    },
}

impl Effect {
    /// True if the affected processes lose their volatile state.
    pub fn stops(self) -> bool {
        matches!(self, Self::Crash | Self::HostDown)
    }

    /// True if the effect changes anything; false for a no-op, such as a slowdown by a factor of 1.
    pub(crate) fn has_magnitude(self) -> bool {
        match self {
            Self::Crash | Self::HostDown | Self::Pause | Self::Flush | Self::Cut => true,
            Self::Slow(factor) => factor != 1.0,
            Self::Errors(share) | Self::Loss { share, .. } => share > 0.0,
            Self::Clock { offset, rate } => offset != 0 || rate != 1.0,
            Self::Latency(added) => added > Span::ZERO,
        }
    }
}

/// The combined effect of the active faults on a process.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct ProcessCondition {
    /// The process has crashed; its host refuses connections.
    pub crashed: bool,
    /// The host is down.
    pub host_down: bool,
    /// The process is paused.
    pub paused: bool,
    /// The multiplier for service times; 1 means no slowdown.
    pub slowness: f64,
    /// The fraction of requests that fail with an error.
    pub errors: f64,
    /// Offset of the clock in nanoseconds; negative is behind.
    pub clock_offset: i64,
    /// The clock's rate; 1 means no drift.
    pub clock_rate: f64,
}

/// The combined effect of the active faults on a link.
#[derive(Clone, Copy, PartialEq, Debug, Default)]
pub struct LinkCondition {
    /// True if a network partition blocks the link.
    pub cut: bool,
    /// The delay that faults add to the link's latency.
    pub extra: Span,
    /// The packet loss rate that faults impose, from 0 to 1. The link's own loss rate applies if it is higher.
    pub loss: f64,
    /// The time at which the injected packet loss ends. Retransmissions after that time are unaffected.
    pub lossy_until: Instant,
}

/// The combined effect of the active faults on every process and link.
#[derive(Clone, PartialEq, Debug)]
pub struct Conditions {
    /// The fault state of each process, by process index.
    pub processes: Vec<ProcessCondition>,
    /// The fault state of each link, by link index.
    pub links: Vec<LinkCondition>,
}

/// The effects of the active faults on each process and link.
///
/// A condition is recomputed from all effects on its process or link whenever one starts or ends, so overlapping faults cannot undo each
/// other. The cost of a fault depends only on its targets.
#[derive(Clone, PartialEq, Debug)]
pub(crate) struct ActiveEffects {
    processes: Vec<Effects>,
    links: Vec<Effects>,
}

/// The active effects on one process or link, as `(fault index, effect)` pairs sorted by fault index.
#[derive(Clone, PartialEq, Debug, Default)]
struct Effects(Vec<(u32, Effect)>);

impl Default for ProcessCondition {
    fn default() -> Self {
        Self {
            crashed: false,
            host_down: false,
            paused: false,
            slowness: 1.0,
            errors: 0.0,
            clock_offset: 0,
            clock_rate: 1.0,
        }
    }
}

impl ProcessCondition {
    /// True if the process has not crashed and its host is up. A paused process counts as running.
    pub fn is_running(&self) -> bool {
        !self.crashed && !self.host_down
    }

    /// True if the process is frozen by a pause fault. False if it has also crashed or its host is down.
    pub fn stands_still(&self) -> bool {
        self.paused && self.is_running()
    }

    /// Converts a duration on the local clock to simulation time.
    pub(crate) fn true_span(&self, local: Span) -> Span {
        if self.clock_rate == 1.0 {
            local
        } else {
            // Never round down to zero. The timer would fire before its local deadline and be set again in an endless loop.
            local.scaled(1.0 / self.clock_rate).max(Span(local.0.min(1)))
        }
    }
}

impl Conditions {
    /// Creates the fault-free state for the given numbers of processes and links.
    pub fn usual(processes: usize, links: usize) -> Self {
        Self {
            processes: vec![ProcessCondition::default(); processes],
            links: vec![LinkCondition::default(); links],
        }
    }

    /// Adds the effect of one active fault.
    pub fn add(&mut self, effect: Effect, processes: &[u32], links: &[u32]) {
        for process in processes {
            self.processes[*process as usize].add(effect);
        }
        for link in links {
            self.links[*link as usize].add(effect);
        }
    }
}

impl ActiveEffects {
    /// Removes every pause of a process.
    pub(crate) fn end_pauses(&mut self, process: u32) {
        let effects = &mut self.processes[process as usize].0;
        effects.retain(|(_, effect)| *effect != Effect::Pause);
    }

    /// Creates an empty set of effects for the given numbers of processes and links.
    pub(crate) fn none(processes: usize, links: usize) -> Self {
        Self {
            processes: vec![Effects::default(); processes],
            links: vec![Effects::default(); links],
        }
    }

    /// Adds the effect of a fault that begins.
    pub(crate) fn begin(&mut self, fault: u32, effect: Effect, processes: &[u32], links: &[u32]) {
        for process in processes {
            self.processes[*process as usize].begin(fault, effect);
        }
        for link in links {
            self.links[*link as usize].begin(fault, effect);
        }
    }

    /// Removes the effect of a fault that ends.
    pub(crate) fn end(&mut self, fault: u32, processes: &[u32], links: &[u32]) {
        for process in processes {
            self.processes[*process as usize].end(fault);
        }
        for link in links {
            self.links[*link as usize].end(fault);
        }
    }

    /// The combined effect of the active faults on a process.
    pub(crate) fn process(&self, process: u32) -> ProcessCondition {
        let mut condition = ProcessCondition::default();
        for (_, effect) in &self.processes[process as usize].0 {
            condition.add(*effect);
        }
        condition
    }

    /// The combined effect of the active faults on a link.
    pub(crate) fn link(&self, link: u32) -> LinkCondition {
        let mut condition = LinkCondition::default();
        for (_, effect) in &self.links[link as usize].0 {
            condition.add(*effect);
        }
        condition
    }
}

impl Effects {
    // Keeps the effects sorted by fault number, not by start time, because floating-point products depend on the order of their factors.
    fn begin(&mut self, fault: u32, effect: Effect) {
        let index = self.0.partition_point(|(active_fault, _)| *active_fault <= fault);
        self.0.insert(index, (fault, effect));
    }

    fn end(&mut self, fault: u32) {
        self.0.retain(|(active_fault, _)| *active_fault != fault);
    }
}

impl ProcessCondition {
    fn add(&mut self, effect: Effect) {
        match effect {
            Effect::Crash => self.crashed = true,
            Effect::HostDown => self.host_down = true,
            Effect::Pause => self.paused = true,
            Effect::Slow(factor) => self.slowness *= factor,
            Effect::Errors(share) => self.errors = 1.0 - (1.0 - self.errors) * (1.0 - share),
            Effect::Clock { offset, rate } => {
                self.clock_offset = self.clock_offset.saturating_add(offset);
                self.clock_rate *= rate;
            }
            Effect::Flush | Effect::Cut | Effect::Latency(_) | Effect::Loss { .. } => {}
        }
    }
}

impl LinkCondition {
    /// Adds a permanent packet loss that is independent of the faults' loss and of the link's own loss.
    pub(crate) fn add_independent_loss(&mut self, link_loss: f64, added: f64) {
        if added > 0.0 {
            let loss = self.loss.max(link_loss);
            (self.loss, self.lossy_until) = (loss + added - loss * added, Instant::NEVER);
        }
    }

    fn add(&mut self, effect: Effect) {
        match effect {
            Effect::Cut => self.cut = true,
            Effect::Latency(extra) => self.extra = self.extra + extra,
            Effect::Loss { share, until } => {
                self.loss = self.loss.max(share);
                self.lossy_until = self.lossy_until.max(until);
            }
            Effect::Crash
            | Effect::HostDown
            | Effect::Pause
            | Effect::Flush
            | Effect::Slow(_)
            | Effect::Errors(_)
            | Effect::Clock { .. } => {}
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const PROCESS_COUNT: usize = 3;
    const LINK_COUNT: usize = 2;

    /// Overlapping process and link faults. The floating-point product of their factors depends on the order of multiplication.
    fn faults() -> Vec<(Effect, Vec<u32>, Vec<u32>)> {
        let process_effects = [
            Effect::Crash,
            Effect::Slow(1.1),
            Effect::Slow(1.7),
            Effect::Slow(0.3),
            Effect::Pause,
            Effect::Errors(0.1),
            Effect::Errors(0.7),
            Effect::HostDown,
            Effect::Clock { offset: -5, rate: 1.3 },
        ];
        let link_effects = [
            Effect::Cut,
            Effect::Latency(Span(7)),
            Effect::Loss { share: 0.2, until: Instant::NEVER },
        ];
        let process_faults = process_effects.map(|effect| (effect, vec![0, 2], Vec::new()));
        let link_faults = link_effects.map(|effect| (effect, Vec::new(), vec![1]));
        process_faults.into_iter().chain(link_faults).collect()
    }

    fn recomputed_conditions(
        faults: &[(Effect, Vec<u32>, Vec<u32>)],
        active: &[bool],
    ) -> Conditions {
        let mut conditions = Conditions::usual(PROCESS_COUNT, LINK_COUNT);
        for ((effect, processes, links), _) in
            faults.iter().zip(active).filter(|(_, active)| **active)
        {
            conditions.add(*effect, processes, links);
        }
        conditions
    }

    fn current_conditions(effects: &ActiveEffects) -> Conditions {
        Conditions {
            processes: (0..PROCESS_COUNT as u32).map(|process| effects.process(process)).collect(),
            links: (0..LINK_COUNT as u32).map(|link| effects.link(link)).collect(),
        }
    }

    #[test]
    fn the_order_in_which_faults_start_and_end_does_not_matter() {
        let faults = faults();
        let mut effects = ActiveEffects::none(PROCESS_COUNT, LINK_COUNT);
        let mut active = vec![false; faults.len()];
        let mut rng_state = 1_u64;
        for _ in 0..1000 {
            rng_state = rng_state.wrapping_mul(6_364_136_223_846_793_005).wrapping_add(1);
            let fault = (rng_state >> 33) as usize % faults.len();
            let (effect, processes, links) = &faults[fault];
            if active[fault] {
                effects.end(fault as u32, processes, links);
            } else {
                effects.begin(fault as u32, *effect, processes, links);
            }
            active[fault] = !active[fault];
            assert_eq!(current_conditions(&effects), recomputed_conditions(&faults, &active));
        }
    }
}
