//! Expands a `chaos` fault into many random faults, using its own seed.
//!
//! ```text
//! app/1   ----x====------------x==-------       after Exp(every) something goes wrong, and lasts Exp(each)
//! app/2   ---------------x=======--------       which of the kinds, is drawn too
//! ```
//!
//! The faults are drawn before the run, so each is an ordinary fault with a name, a timeline mark and a log line.

use netsplit_base::collections::SortedSet;
use netsplit_base::random::{self, DrawKey, Purpose, Rng, Seed};
use netsplit_base::time::Span;
use netsplit_engine::plan::Shape;

use super::target::{self, Lookup};
use crate::scenario::{
    Chaos, ChaosFault, Crash, Errors, Fault, FaultHeader, FaultKind, Latency, NetworkPartition,
    Pause, Scenario, Scope, Slow,
};

/// The maximum number of faults that chaos injects into one process.
const MAX_FAULTS_PER_PROCESS: u64 = 1000;

/// Every fault with its index in the scenario. Generated faults follow their `chaos` fault, so appending a fault renumbers no other.
pub(super) fn expand_faults(scenario: &Scenario, shape: &Shape) -> Vec<(usize, Fault)> {
    let mut faults = Vec::new();
    for (index, fault) in scenario.faults.iter().enumerate() {
        faults.push((index, fault.clone()));
        if let FaultKind::Chaos(chaos) = &fault.kind
            && fault.is_enabled()
        {
            let run_end = scenario.duration;
            let end = chaos.lasts.map_or(run_end, |duration| run_end.min(fault.at() + duration));
            let generated_faults = draw_faults(chaos, (fault.at(), end), shape);
            faults.extend(generated_faults.into_iter().map(|fault| (index, fault)));
        }
    }
    faults
}

fn draw_faults(chaos: &Chaos, (from, to): (Span, Span), shape: &Shape) -> Vec<Fault> {
    let processes_of = |target: &String| match target::find(shape, target) {
        Lookup::Processes(processes) => processes,
        Lookup::Leader { .. } | Lookup::MissingInstance | Lookup::Unknown => Vec::new(),
    };
    // A process that several targets match gets only one sequence of faults.
    let targets: SortedSet<u32> = chaos.targets.iter().flat_map(processes_of).collect();
    let servers = targets.into_iter().filter(|process| !target::is_client(shape, *process));
    let faults = servers.flat_map(|process| draw_for_process(chaos, (from, to), shape, process));
    faults.collect()
}

/// Draws the sequence of chaos faults for one process.
fn draw_for_process(
    chaos: &Chaos,
    (from, to): (Span, Span),
    shape: &Shape,
    process: u32,
) -> Vec<Fault> {
    let rng = Rng::new(Seed(u64::from(chaos.seed)));
    let entity = shape.processes[process as usize].entity;
    let name = &shape.topology.processes[process as usize].name;
    let mut draw_count = 0;
    let mut draw = || {
        draw_count += 1;
        rng.draw(entity, Purpose::Chaos, DrawKey::ordinal(draw_count)).uniform()
    };
    let mut faults = Vec::new();
    let mut now = from;
    while (faults.len() as u64) < MAX_FAULTS_PER_PROCESS && !chaos.kinds.is_empty() {
        now = now + chaos.every.scaled(-random::ln(draw()));
        let duration = chaos.each.scaled(-random::ln(draw())) + Span(1);
        let kind = chaos.kinds[(draw() * chaos.kinds.len() as f64) as usize % chaos.kinds.len()];
        // Every generated fault ends by the end of the chaos period.
        let duration = duration.min(to - now);
        if now >= to || duration == Span::ZERO {
            break;
        }
        // A managed service has no instance to crash.
        let crashes = matches!(kind, ChaosFault::Crash | ChaosFault::Host);
        let kind =
            if crashes && target::is_managed(shape, process) { ChaosFault::Errors } else { kind };
        faults.push(Fault {
            occasion: FaultHeader { name: None, at: now, enabled: true },
            kind: fault_kind(kind, name.clone(), duration),
        });
        now = now + duration;
    }
    faults
}

fn fault_kind(kind: ChaosFault, target: String, lasts: Span) -> FaultKind {
    let lasts = Some(lasts);
    match kind {
        ChaosFault::Crash => {
            FaultKind::Crash(Crash { lasts, target, scope: Scope::Process, wipe_disk: false })
        }
        ChaosFault::Host => {
            FaultKind::Crash(Crash { lasts, target, scope: Scope::Host, wipe_disk: false })
        }
        ChaosFault::Pause => FaultKind::Pause(Pause { lasts, target }),
        ChaosFault::Slow => FaultKind::Slow(Slow { lasts, target, factor: 10.0, disk: false }),
        ChaosFault::Errors => FaultKind::Errors(Errors {
            lasts,
            target,
            share: netsplit_base::params::Ratio(0.5),
            slider: false,
        }),
        ChaosFault::Latency => FaultKind::Latency(Latency {
            lasts,
            from: Some(vec![target]),
            to: None,
            add: Span::from_millis(200),
            slider: false,
        }),
        ChaosFault::Cut => {
            FaultKind::Cut(NetworkPartition { lasts, from: vec![target], to: None, one_way: false })
        }
    }
}
