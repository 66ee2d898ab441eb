//! Identifies the runs that can be shared.

use netsplit_base::time::Instant;
use netsplit_engine::plan::{Plan, PlannedFault, RunLimits};
use serde_json::Value;

use crate::assumptions::custom_document;
use crate::scenario::POSITIONS;
use crate::scenario::settings::{Role, Setting};

/// The inputs of a run, apart from the faults that start after time zero.
#[derive(PartialEq)]
pub(super) struct Key {
    seed: u32,
    /// A fault may add processes.
    process_count: usize,
    window: (Instant, Instant),
    limits: RunLimits,
    /// Each slider with its index among the plan's faults.
    sliders: Vec<(usize, Value)>,
    /// The other faults that are active from the start, likewise.
    background: Vec<(usize, PlannedFault)>,
    sections: Vec<(String, Value)>,
}

impl Key {
    /// `None` for a lab, and if a fault changes settings or releases, which also shapes the plan.
    pub(super) fn of(plan: &Plan, seed: u32) -> Option<Self> {
        let has_release = plan.deployments.iter().any(|it| !it.releases.is_empty());
        let document =
            custom_document(plan).filter(|_| plan.settings.len() == 1 && !has_release)?;
        let sliders = plan.faults.iter().enumerate().filter(|(_, fault)| fault.is_slider);
        let is_background = |fault: &PlannedFault| !fault.is_slider && fault.from == Instant::ZERO;
        let background = plan.faults.iter().enumerate().filter(|(_, fault)| is_background(fault));
        let faults = &document.value()["faults"];
        let sections = document.value().as_object()?.iter().filter(|(key, _)| {
            !["faults", POSITIONS].contains(&key.as_str()) && !Setting::has_role(key, Role::Lesson)
        });
        Some(Self {
            seed,
            process_count: plan.shape.processes.len(),
            window: plan.window,
            limits: plan.limits,
            sliders: sliders.map(|(at, it)| (at, faults[it.origin as usize].clone())).collect(),
            background: background.map(|(at, it)| (at, it.clone())).collect(),
            sections: sections.map(|(key, value)| (key.clone(), value.clone())).collect(),
        })
    }
}
